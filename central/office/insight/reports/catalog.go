package reports

import (
	"cmp"
	"context"
	"math"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/runs"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// catalog has the versions of each offering, oldest first, and how they are taxed.
type catalog struct {
	offerings map[string][]*tariff.Offering
	tax       *runs.TaxSchedule
}

func (s *Service) readCatalog(ctx context.Context, tx store.Tx) (catalog, error) {
	versions, err := s.env.DB.Catalog(tx).Versions(ctx, "", 0, math.MaxInt32)
	if err != nil {
		return catalog{}, err
	}
	out := catalog{offerings: map[string][]*tariff.Offering{}}
	for i := range versions {
		o := &versions[i].Offering
		if out.offerings[o.ID] == nil { // imported history is older than the first version
			o.ValidFrom = 0
		}
		out.offerings[o.ID] = append(out.offerings[o.ID], o)
	}
	out.tax, err = runs.LoadTaxSchedule(ctx, tx, s.env)
	return out, err
}

// addLookups adds the parameters that describe offerings. A component's key is its offering, a space and its name.
func (c catalog) addLookups(to parameters, at time.Time) {
	services, speeds, shared := map[string]string{}, map[string]int64{}, map[[2]string]bool{}
	var referrals, components, partners, lines, withFee, addOns []string
	longest := 0 // days of a fee's period
	for id, versions := range c.offerings {
		if versions[len(versions)-1].Access() {
			lines = append(lines, id)
		}
		if versions[len(versions)-1].IsAddOn() {
			addOns = append(addOns, id)
		}
		if len(versions[0].Recurring) > 0 {
			withFee = append(withFee, id)
		}
		share := func(component string, shares []tariff.Share) {
			for _, s := range shares {
				shared[[2]string{id + " " + component, s.Partner}] = true
			}
		}
		if speed := tariff.OnSale(versions, secondBefore(at)).Profile.DownBps; speed > 0 {
			speeds[id] = speed
		}
		for _, o := range versions {
			services[id] = o.Service
			for _, u := range o.Usage {
				if share(u.Name, u.Shares); u.Service != "" {
					services[id+" "+u.Name] = u.Service
				}
			}
			for _, r := range o.BookedFees() {
				longest = max(longest, mostDays(r.Every))
				if share(r.Name, r.Shares); o.Part(r.Name) != nil {
					services[id+" "+r.Name] = o.Part(r.Name).Service
				}
			}
			for _, r := range o.OneTime {
				share(r.Name, r.Shares)
			}
			for _, p := range o.Promotions {
				if p.Kind == tariff.Referral || p.Kind == tariff.Welcome {
					referrals = append(referrals, p.ID)
				}
			}
		}
	}
	for pair := range shared {
		components, partners = append(components, pair[0]), append(partners, pair[1])
	}
	to["access_plans"], to["fee_plans"] = texts(lines), texts(withFee)
	to["add_on_plans"] = texts(addOns)
	to["fee_codes"] = parameter{"JSONB", jsonOf(c.feeCodes())}
	to["longest_fee"] = parameter{"INT4", longest + 31}
	to["services"], to["speeds"] = parameter{"JSONB", jsonOf(services)}, parameter{"JSONB", jsonOf(speeds)}
	to["referral_promotions"], to["shared_components"], to["partners"] = texts(referrals), texts(components), texts(partners)
}

// mostDays is at least the length of a period.
func mostDays(p tariff.Period) int {
	return p.Count * cmp.Or(map[tariff.PeriodUnit]int{tariff.Day: 1, tariff.Week: 7, tariff.Year: 366}[p.Unit], 31)
}

// secondBefore returns the Unix second of the last moment before an instant.
func secondBefore(at time.Time) int64 { return at.Add(-time.Nanosecond).Unix() }

func texts(values []string) parameter { return parameter{"TEXT[]", append([]string{}, values...)} }

// monthlyFees returns an offering's recurring fees by name, without tax and for an average month.
// Their sum has the empty name.
func monthlyFees(o *tariff.Offering, tax *runs.TaxSchedule, day time.Time) map[string]int64 {
	fees := map[string]int64{"": 0}
	for _, r := range o.BookedFees() {
		r = *r.Listed()
		net := r.Price - o.Currency.Round(money.Amount(tax.Included(o.ID, r.Tax, day).Included(int64(r.Price))))
		fee := int64(o.Currency.Round(contract.PerMonth(net, r.Every)))
		fees[r.Name] += fee
		fees[""] += fee
	}
	return fees
}
