package assurance

import (
	"maps"
	"slices"
	"time"

	"meridian/central/core/catalog"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
	"meridian/internal/pure/zones"
)

const secondsPerDay = int64(day / time.Second)

// version is a published version of an offering.
type version struct {
	*tariff.Offering
	since int64 // when it took effect, Unix seconds
	zone  *time.Location
}

// versions has each offering's versions, oldest first.
type versions map[string][]version

func (all versions) add(v *catalog.Version) {
	o := &v.Offering
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil { // an amount may then be off by a day's fee
		zone = time.UTC
	}
	all[o.ID] = append(all[o.ID], version{o, max(o.ValidFrom, time.UnixMicro(v.PublishedAt).Unix()), zone})
}

// numbered returns a version, or nil.
func (all versions) numbered(id string, number uint32) *tariff.Offering {
	return all.of(&tariff.Offering{ID: id, Version: number}).Offering
}

func (all versions) of(o *tariff.Offering) version {
	for _, v := range all[o.ID] {
		if v.Version == o.Version {
			return v
		}
	}
	return version{}
}

// at returns the newest version that was in force at an instant, or else the first. It is nil for an unknown id.
func (all versions) at(id string, t int64) *tariff.Offering {
	var known []*tariff.Offering
	for i, v := range all[id] {
		if i == 0 || v.since <= t {
			known = append(known, v.Offering)
		}
	}
	return tariff.OnSale(known, t)
}

// atRisk lists the add-ons, and the offerings of which a version has changed more than the price of a fee in advance.
func (all versions) atRisk() []string {
	alike := func(a, b tariff.Recurring) bool {
		return a.Name == b.Name && a.Due == b.Due && a.Cancel == b.Cancel && (a.Due != tariff.Arrears || yearly(a) == yearly(b))
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(id string) bool {
		first := all[id][0]
		return !slices.ContainsFunc(all[id], func(v version) bool {
			return v.IsAddOn() || len(v.OneTime) != len(first.OneTime) || !slices.EqualFunc(v.Recurring,
				first.Recurring, alike)
		})
	})
}

// feeNamed returns a version's recurring fee, or nil.
func feeNamed(o *tariff.Offering, name string) *tariff.Recurring {
	if i := slices.IndexFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Name == name }); i >= 0 {
		return &o.Recurring[i]
	}
	return nil
}

// counterpart returns the fee of another version that has the name of a fee of o, or else has taken its place. It is
// nil if there is none. Of several renamed fees, one with the same price is preferred.
func counterpart(other, o *tariff.Offering, r *tariff.Recurring) (found *tariff.Recurring) {
	if same := feeNamed(other, r.Name); same != nil {
		return same
	}
	for i := range other.Recurring {
		x := &other.Recurring[i]
		if x.Every == r.Every && feeNamed(o, x.Name) == nil && (found == nil || x.Price == r.Price) {
			found = x
		}
	}
	return found
}

// yearly is the list price of some fees for a year.
func yearly(fees ...tariff.Recurring) money.Amount {
	return contract.Yearly(&tariff.Offering{Recurring: fees})
}

// listPrice is what a yearly price comes to for some days.
func listPrice(yearly money.Amount, days int64) money.Amount { return scale(yearly, days, 365) }

func refundable(r *tariff.Recurring) bool {
	return r.Cancel == tariff.PartCredit || r.Cancel == tariff.FullCredit
}

// dayEnds returns the ends of the days that a fee was charged for. The last may lie after the fee's own end.
func (all versions) dayEnds(f *verify.Fee) []int64 {
	zone := all.of(f.Offering).zone
	from, to := time.Unix(f.From, 0).In(zone), time.Unix(f.To, 0).In(zone)
	ends := make([]int64, max(contract.Days(from, to, f.Terms.Anchor), 1))
	for i := range ends {
		if f.Terms.Anchor == tariff.Calendar {
			ends[i] = time.Date(from.Year(), from.Month(), from.Day()+i+1, 0, 0, 0, 0, zone).Unix()
		} else {
			ends[i] = to.AddDate(0, 0, i+1-len(ends)).Unix()
		}
	}
	return ends
}

// share returns the part of a fee's value for the days that are chosen by their ends, and the number of these days.
func (all versions) share(f *verify.Fee, chosen func(end int64) bool) (value money.Amount, days int64) {
	ends := all.dayEnds(f)
	for _, end := range ends {
		if chosen(end) {
			days++
		}
	}
	return scale(f.Value(), days, int64(len(ends))), days
}

// between is share for the days from the one of an instant to the one before that of another.
func (all versions) between(f *verify.Fee, from, to int64) (value money.Amount, days int64) {
	if to <= f.From || from >= f.To {
		return 0, 0
	}
	return all.share(f, func(end int64) bool { return from < end && min(end, f.To) <= to })
}
