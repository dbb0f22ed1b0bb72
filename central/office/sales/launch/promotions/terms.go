package promotions

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/database/db"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/timeline"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

// The charges that a promotion reduces.
const (
	onFees  = "fees"
	onSetup = "setup"
	onBoth  = "both"
)

// PromotionTerms is what a promotion gives, to whom and when. A day begins at midnight in each plan's time zone.
type PromotionTerms struct {
	Name  string              `doc:"Invoices show it." example:"Three months at half price" json:"name" maxLength:"200"`
	Names tariff.Translations `doc:"The name in each language." json:"names,omitzero"`
	Plans []string            `doc:"The ids of published plans in one currency." json:"plans" maxItems:"200"`

	Percent    string `doc:"The percentage off each charge." example:"50" form:"decimal" json:"percent,omitempty" maxLength:"20"`
	Amount     string `doc:"The amount off each charge." form:"decimal" json:"amount,omitempty" maxLength:"40"`
	Periods    *int   `doc:"How many periods of each fee are discounted, or 0 for all. The default is 3." example:"3" json:"periods,omitempty" maximum:"120" minimum:"0"`
	PartPeriod string `doc:"Whether a first partial period comes on top of them, which is the default." enum:"extra,counts" json:"part_period,omitempty"`
	Applies    string `doc:"The default is the recurring fees." enum:"fees,setup,both" json:"applies,omitempty"`

	To       string   `doc:"The default is anyone who takes one of the plans." enum:"anyone,new-customers" json:"to,omitempty"`
	Segments []string `doc:"Absent means all." json:"segments,omitempty" maxItems:"100"`
	Regions  []string `doc:"Absent means all." json:"regions,omitempty" maxItems:"100"`
	Code     string   `doc:"That the customer must give, in any letter case." json:"code,omitempty" maxLength:"40"`
	From     string   `doc:"The first day on which it is offered. Absent means at once." json:"from,omitempty" maxLength:"30"`
	Until    string   `doc:"The first day on which it is no longer offered." json:"until,omitempty" maxLength:"30"`
	Budget   string   `doc:"The most that is promised to all customers. Absent means no limit." form:"decimal" json:"budget,omitempty" maxLength:"40"`

	TermMonths int    `doc:"The minimum term, in place of the plan's. It cannot change later." json:"term_months,omitempty" maximum:"120" minimum:"0"`
	ExitFee    string `doc:"For leaving within the term, with tax." form:"decimal" json:"exit_fee,omitempty" maxLength:"40"`
	Declining  bool   `doc:"That fee falls in equal steps with each completed month." json:"declining,omitempty"`
}

func zoneOf(o *tariff.Offering) *time.Location {
	if zone, err := zones.Load(zones.Latest, o.Zone); err == nil { // it was validated with the offering
		return zone
	}
	return time.UTC
}

func unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}

// termsOf reads a promotion back from its first plan.
func termsOf(f *found) PromotionTerms {
	o, p := f.plans[0], f.rule()
	day := func(at int64) string {
		t := time.Unix(at, 0).In(zoneOf(o))
		switch {
		case at == 0:
			return ""
		case t.Format(time.TimeOnly) == "00:00:00":
			return t.Format(time.DateOnly)
		}
		return t.Format(time.RFC3339)
	}
	x := p.Offer
	t := PromotionTerms{
		Name: p.Name, Names: p.Names, Plans: db.Column(f.plans, func(o *tariff.Offering) string { return o.ID }),
		Amount: unlessZero(p.Amount), Periods: new(p.Periods),
		PartPeriod: string(cmp.Or(p.PartPeriod, tariff.PartCounts)), Applies: onBoth,
		To: string(x.To), Segments: x.Segments, Regions: x.Regions, Code: x.Code, From: day(x.From), Until: day(x.Until), Budget: unlessZero(x.Budget),
		TermMonths: p.Term.Months, ExitFee: unlessZero(p.Term.ExitFee), Declining: p.Term.Declining,
	}
	if percent := percentOf(p); percent > 0 {
		t.Percent = strings.TrimSpace(strings.TrimSuffix(percent.Text(), "%"))
	}
	for _, applies := range []string{onFees, onSetup} {
		if names := charges(o, applies); !slices.ContainsFunc(p.Applies, func(name string) bool { return !slices.Contains(names, name) }) {
			t.Applies = applies
		}
	}
	return t
}

func percentOf(p *tariff.Promotion) tariff.Percent {
	if p.Kind == tariff.Trial {
		return tariff.Hundred
	}
	return p.Percent
}

// charges returns the names of a plan's recurring fees, of its setup fees, or of both.
func charges(o *tariff.Offering, applies string) (names []string) {
	if applies != onSetup {
		names = db.Column(o.Recurring, func(r tariff.Recurring) string { return r.Name })
	}
	if applies == onSetup || applies == onBoth {
		names = append(names, db.Column(o.OneTime, func(x tariff.OneTime) string { return x.Name })...)
	}
	return names
}

// defaultPeriods ends a promotion for which nobody has asked that it lasts.
const defaultPeriods = 3

func (t *PromotionTerms) periods() int { return *cmp.Or(t.Periods, new(defaultPeriods)) }

// rule returns the terms as a promotion of a plan.
func (t *PromotionTerms) rule(id string, o *tariff.Offering) (tariff.Promotion, error) {
	var c fault.Collector
	sum := func(field, text string) money.Amount {
		a, err := money.Parse(cmp.Or(text, "0"))
		c.Need(err == nil && (a > 0 || text == "") && a <= tariff.MaxPrice && a%o.Currency.MinorUnit() == 0, field, text,
			web.Mark("this is not an amount above zero"), web.Mark("write a number such as 5 or 19.90"))
		return a
	}
	day := func(field, text string) int64 {
		at, err := time.ParseInLocation(time.DateOnly, text, zoneOf(o))
		if err != nil {
			at, err = time.Parse(time.RFC3339, text)
		}
		if c.Need(text == "" || err == nil && at.Unix() > 0, field, text, web.Mark("this is not a date"), web.Mark("write it as 2027-07-01")); err != nil {
			return 0
		}
		return at.Unix()
	}
	percent, err := sheet.ParsePercent(cmp.Or(strings.TrimSuffix(t.Percent, "%"), "0") + "%")
	c.Need(err == nil && percent >= 0 && percent <= int64(tariff.Hundred), "percent", t.Percent,
		web.Mark("this is not a percentage"), web.Mark("write a number up to 100"))
	p := tariff.Promotion{
		ID: id, Name: strings.TrimSpace(t.Name), Names: t.Names, Kind: tariff.Discount, Applies: charges(o, t.Applies),
		Percent: tariff.Percent(percent), Amount: sum("amount", t.Amount), Periods: t.periods(),
		Term: tariff.Term{Months: t.TermMonths, ExitFee: sum("exit_fee", t.ExitFee), Declining: t.Declining &&
			t.ExitFee != ""},
		Offer: &tariff.Offer{
			To: cmp.Or(tariff.Audience(t.To), tariff.Anyone), Segments: t.Segments, Regions: t.Regions, Code: strings.TrimSpace(t.Code),
			From: day("from", t.From), Until: day("until", t.Until), Budget: sum("budget", t.Budget),
		},
	}
	if t.Applies == onSetup {
		p.Periods = 1
	} else if p.Periods > 0 && t.PartPeriod != string(tariff.PartCounts) {
		p.PartPeriod = tariff.PartExtra
	}
	x := p.Offer
	c.Need(p.Name != "", "name", "", "this field is required", "fill it in")
	c.Need(err != nil || t.Amount != "" || p.Percent != 0, "percent", t.Percent,
		web.Mark("the promotion gives nothing"), web.Mark("enter a percentage or an amount"))
	c.Need(len(p.Applies) > 0, "plans", o.ID, web.Mark("a plan has no fee of this kind"), web.Mark("leave that plan out, or apply the promotion to other fees"))
	c.Need(!strings.ContainsAny(x.Code, " \t\r\n") && len(x.Code) <= 40, "code", x.Code, web.Mark("this is not a code"), web.Mark("write one short word"))
	c.Need(x.Until == 0 || x.Until > x.From, "until", t.Until, web.Mark("the offer would end before it begins"), web.Mark("choose a later day"))
	c.Need(x.Budget == 0 || p.Periods > 0, "periods", "", web.Mark("a discount without an end cannot keep to a budget"),
		web.Mark("enter the number of periods"))
	c.Need(t.ExitFee == "" || t.TermMonths > 0, "term_months", "", "this field is required", "fill it in")
	return p, c.Err()
}

// PromotedPlan is what a promotion makes of a plan for a customer who joins on a day.
type PromotedPlan struct {
	ID      string    `json:"id"`
	Name    string    `json:"name"`
	At      time.Time `doc:"When the customer joins." json:"at"`
	Price   string    `doc:"The fees of a whole period with the discount." json:"price,omitempty"`
	Until   time.Time `doc:"The end of the last discounted period." json:"until,omitzero"`
	LastDay string    `doc:"The last day of that period." json:"last_day,omitempty"`
	After   string    `doc:"The fees of the first period after it." json:"after,omitempty"`
	Worth   string    `doc:"All discounts that the customer gets; for a year if they have no end." json:"worth"`
}

// price asks the contract's code, which the regions run too.
func price(ctx context.Context, o *tariff.Offering, id string, at int64) (out PromotedPlan, worth money.Amount, _ error) {
	version := *o
	version.Version, version.TZData = max(o.Version, 1), cmp.Or(o.TZData, zones.Latest) // a draft has neither
	plan, err := new(timeline.Catalog).Compile(&version)
	if err != nil {
		return out, 0, err
	}
	if worth, err = plan.Worth(o.Promotion(id), at); err != nil {
		return out, 0, err
	}
	out = PromotedPlan{ID: o.ID, Name: naming.Of(ctx, o.Name, o.Names), At: time.Unix(at, 0).UTC(), Worth: worth.String()}
	q, err := timeline.Sale{Plan: plan, Promotion: id, At: at}.Position().Resume()
	for _, x := range q.Promotions {
		if x.ID == id && x.Price != nil {
			out.Price = x.Price.String()
		}
		if x.ID == id && x.After != nil {
			out.Until, out.LastDay, out.After = time.Unix(x.Until, 0).UTC(), discounts.LastDay(o, x.Until), x.After.String()
		}
	}
	return out, worth, err
}
