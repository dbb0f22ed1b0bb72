// Package effects says what a new version of an offering does to its present subscribers: what they pay, and from
// which day.
package effects

import (
	"fmt"
	"strings"
	"time"

	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// VersionEffects is what a version does to those who have the version before.
type VersionEffects struct {
	Fees []FeeEffect `doc:"The recurring fees that differ. Days that are paid are not charged again." json:"fees,omitempty"`

	SmallLimits   int      `doc:"Accounts whose fixed credit limit would be too small for their fees." json:"small_limits,omitempty"`
	SmallAccounts []string `doc:"The first of those accounts." json:"small_limit_accounts,omitempty"`
	Partial       bool     `doc:"The plan is so large that only some of its accounts were examined." json:"partial,omitempty"`
}

// FeeEffect is a recurring fee that a version adds, changes or removes.
type FeeEffect struct {
	Before *FeeTerms `doc:"Absent if the fee is added." json:"before,omitempty"`
	After  *FeeTerms `doc:"Absent if the fee is removed." json:"after,omitempty"`

	FirstDay string `doc:"When it reaches the first subscribers, such as 2027-03-01." json:"first_day"`
	LastDay  string `doc:"When it has reached all. It is later where each has their own anniversary." json:"last_day"`
}

// FeeTerms is a recurring fee of one version.
type FeeTerms struct {
	Name  string `json:"name"`
	Price string `json:"price"`
	Count int    `doc:"The period is count units." json:"count"`
	Unit  string `enum:"day,week,half-month,month,year" json:"unit"`
}

// OfFees lists the fees that differ in a version which replaces another at since. Days are those of zone.
func OfFees(old, next *tariff.Offering, since int64, zone *time.Location) ([]FeeEffect, error) {
	var plans [2]*contract.Plan
	for i, o := range []*tariff.Offering{old, next} {
		plan, err := new(timeline.Catalog).Compile(o)
		if err != nil {
			return nil, err
		}
		plans[i] = plan
	}
	list, err := contract.Effects(plans[0], plans[1], since)
	day := func(at int64) string { return time.Unix(at, 0).In(zone).Format(time.DateOnly) }
	var out []FeeEffect
	for _, e := range list {
		out = append(out, FeeEffect{Before: termsOf(e.Old), After: termsOf(e.New), FirstDay: day(e.From), LastDay: day(e.By)})
	}
	return out, err
}

func termsOf(r *tariff.Recurring) *FeeTerms {
	if r == nil {
		return nil
	}
	r = r.Listed()
	return &FeeTerms{Name: r.Name, Price: r.Price.String(), Count: r.Every.Count, Unit: string(r.Every.Unit)}
}

// Sentences words the effects in English, for the API and for a proposal. who names the subscribers.
func (v *VersionEffects) Sentences(who string) (out []string) {
	for _, f := range v.Fees {
		when := "from " + f.FirstDay
		if f.LastDay != f.FirstDay {
			when = fmt.Sprintf("as each paid period ends, between %s and %s", f.FirstDay, f.LastDay)
		}
		switch {
		case f.Before == nil:
			out = append(out, fmt.Sprintf("%s also pay %s, %s", who, f.After, when))
		case f.After == nil:
			out = append(out, fmt.Sprintf("%s no longer pay %s, %s", who, f.Before, when))
		default:
			out = append(out, fmt.Sprintf("%s pay %s in place of %s, %s", who, f.After, f.Before, when))
		}
	}
	if v.SmallLimits > 0 {
		out = append(out, fmt.Sprintf(
			"accounts whose fixed credit limit would be too small: at least %d (%s); raise it, or make it a limit on usage",
			v.SmallLimits, strings.Join(v.SmallAccounts, ", ")))
	}
	return out
}

// String writes a fee as `31.00 a month ("fee")`.
func (f *FeeTerms) String() string {
	if f.Count == 1 {
		return fmt.Sprintf("%s a %s (%q)", f.Price, f.Unit, f.Name)
	}
	return fmt.Sprintf("%s every %d %ss (%q)", f.Price, f.Count, f.Unit, f.Name)
}
