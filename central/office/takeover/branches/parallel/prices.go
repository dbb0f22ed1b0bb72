package parallel

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"meridian/central/office/customers/whatif"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
	"meridian/internal/trial"
)

// pricer is an offering that is ready for the replay.
type pricer struct {
	*whatif.Plan
	metered []tariff.Usage
	err     error
}

// newPricer prepares an offering as those have it who bought it long ago.
func newPricer(o *tariff.Offering) *pricer {
	standing := trial.Standing([]tariff.Offering{*o})[0]
	standing.Recurring = o.Recurring
	x := &pricer{}
	for _, u := range o.Usage {
		if o.MetersFor(&u, o.Service) {
			x.metered = append(x.metered, u)
		}
	}
	x.Plan, x.err = whatif.Compile(&standing, nil, false)
	return x
}

// mapped returns the pricer of a span's offering. A plan without one is charged as the package says.
func (r *Replay) mapped(s *span) *pricer {
	o := s.terms.Offering
	if o == nil {
		return r.drafted(s, s.way())
	}
	if r.offerings[o.ID] == nil {
		r.offerings[o.ID] = newPricer(o)
	}
	return r.offerings[o.ID]
}

// drafted returns the pricer of a span's old prices, charged in some way.
func (r *Replay) drafted(s *span, w Way) *pricer {
	old := &s.terms.Plan
	plan := w.Apply(pack.Plan{
		Price: old.Price, Period: old.Period, IncludedMB: old.IncludedMB, PricePerMB: old.PricePerMB,
		TaxRate: old.TaxRate, NetPrice: old.NetPrice,
	})
	if r.drafts[plan] == nil {
		if o, err := Draft("old", plan, r.currency, r.zone.String()); err != nil {
			r.drafts[plan] = &pricer{err: err}
		} else {
			r.drafts[plan] = newPricer(&o)
		}
	}
	return r.drafts[plan]
}

// usage rates the sessions that ended in a span, each at its end, which is when old systems charge for it.
func (x *pricer) usage(a *Account, s *span) (charges []Entry, _ error) {
	if len(x.metered) == 0 {
		return nil, nil
	}
	sessions := slices.DeleteFunc(slices.Clone(a.Sessions), func(one Session) bool {
		return one.Service != s.service || one.Open || !s.covers(one.Stop)
	})
	slices.SortFunc(sessions, func(a, b Session) int { return cmp.Compare(a.Stop, b.Stop) })
	var used []whatif.Use
	for _, one := range sessions {
		for i := range x.metered {
			use := whatif.Use{Component: x.metered[i].Name, Start: time.Unix(one.Stop, 0)}
			use.Quantity = strconv.FormatInt(one.Bytes, 10) + "B"
			if x.metered[i].Unit == tariff.Seconds { // its time of day may set its price
				use.Quantity = strconv.FormatInt(one.Stop-one.Start, 10) + "s"
				use.Start = time.Unix(max(one.Start, s.from), 0)
			}
			used = append(used, use)
		}
	}
	story := whatif.Story{
		Subscribers: []whatif.Subscriber{{Start: time.Unix(s.from, 0)}},
		Used:        slices.Values(used),
		Last:        time.Unix(s.until-1, 0),
	}
	for c, err := range x.Price(story) {
		if err != nil {
			return nil, err
		}
		if (c.Kind == "" || c.Kind == whatif.Minimum) && c.Net != 0 {
			charges = append(charges, Entry{At: c.At.Unix(), Amount: c.Net, Kind: Usage, Service: s.service})
		}
	}
	return charges, nil
}
