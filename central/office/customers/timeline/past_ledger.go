package timeline

import (
	"cmp"
	"time"

	"meridian/central/database/db"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// periods gives the ledger's periods their plans, and puts the days that were paid elsewhere before them.
func (s *pastService) periods(plans pastPlans) ([]*Period, error) {
	out, err := s.paidElsewhere(plans)
	if err != nil {
		return nil, err
	}
	byIndex := map[int]*Period{}
	if len(out) > 0 {
		byIndex[feed.NoPeriod] = out[0]
	}
	anchors := map[[2]string]int64{}             // of fees in arrears, by offering and component
	ends := map[int64]bool{s.elsewhere.At: true} // the instants at which periods were cut
	for i, e := range s.charged {
		plan, err := plans.find(cmp.Or(e.Offering, s.Offering), e.Version, e.From)
		if err != nil {
			return nil, err
		}
		if plan == nil {
			continue
		}
		p := newPeriod(plan, e)
		p.discounts = s.Discounts
		if p.Fee.Due == tariff.Arrears {
			key := [2]string{e.Offering, e.Component}
			if contract.Prorates(p.Fee) {
				anchors[key] = s.charged[0].From
			} else if anchors[key] == 0 || e.Of == 0 {
				anchors[key] = e.From
			}
			p.Day, p.days = p.Date(p.Until), plan.DaysOf(p.Fee, anchors[key], e.From)
		}
		if ends[e.From] {
			p.start = p.firstDay()
		}
		p.link(byIndex)
		p.applyGaps()
		p.applyCut(e.Cut)
		byIndex[i], ends[e.Cut.At] = p, true
		out = append(out, p)
	}
	return out, nil
}

func newPeriod(plan *pastPlan, e feed.Period) *Period {
	p := &Period{Origin: Charged, Plan: &plan.Plan, Component: e.Component, Zone: plan.zone, entry: e, start: e.From}
	p.From, p.Until = time.Unix(e.From, 0).UTC(), time.Unix(e.Until, 0).UTC()
	p.Stop, p.Day = p.Until, p.Date(p.From)
	p.Value, p.Paid = e.Paid+e.Counted, e.Paid
	p.Discount, p.Personal = e.Off, e.OwnOff
	if p.Fee = feeNamed(plan.Offering, e.Component); p.Fee == nil { // the centre has lost the version that charged it
		p.Fee = &tariff.Recurring{Name: e.Component, Every: tariff.Period{Unit: tariff.Month, Count: 1}}
	}
	p.days = plan.DaysOf(p.Fee, e.Until, e.From)
	return p
}

// link resolves the ledger's references to earlier periods.
func (p *Period) link(byIndex map[int]*Period) {
	if p.entry.Continues != feed.NoPeriod {
		p.Continues = byIndex[p.entry.Continues]
	}
	for _, s := range p.entry.Sources {
		if from := byIndex[s.Period]; from != nil {
			p.Sources = append(p.Sources, CarriedValue{from, s.Amount})
		}
	}
}

// applyCut finds the days that the region has given back. A pause or a change of plan returns the day that has begun,
// and a termination does not.
func (p *Period) applyCut(c feed.Cut) {
	if c.At == 0 {
		return
	}
	from, until := p.From.Unix(), p.Until.Unix()
	stop := p.days.Ceil(c.At)
	switch {
	case c.Refunded+c.Carried >= p.Value:
		stop = from
	case c.Carried > 0 && p.returnsByDate(c):
		stop = p.days.OnDate(c.At)
	case c.Carried > 0 || c.Days == p.days.Count(c.At, until):
		stop = p.days.Floor(c.At)
	case c.Days > 0 && c.Days < p.days.Count(stop, until) && p.days.OnDate(c.At) > c.At: // an end before the fee's hour
		stop = p.days.Ceil(stop + 1)
	}
	p.Stop = time.Unix(min(max(stop, from), until), 0).UTC()
	if stop <= from {
		p.start = from
	}
	p.addReturned(c, Reduction{From: p.Stop, Until: p.Until})
}

// returnsByDate reports whether a cut has returned less than the days that begin at the fee's hour before it.
func (p *Period) returnsByDate(c feed.Cut) bool {
	until := p.Until.Unix()
	days, all := p.days.Count(c.At, until), p.days.Count(p.firstDay(), until)
	return c.Refunded+c.Carried < fractionOf(p.Value, 2*days-1, 2*all)
}

// addReturned adds what the region has refunded and carried over, for the days of r.
func (p *Period) addReturned(c feed.Cut, r Reduction) {
	add := func(kind ReductionKind, amount money.Amount) {
		r.Kind, r.Amount, r.Pending = kind, amount, c.BookedAt == 0
		if !r.Pending {
			r.Day = p.Date(time.Unix(c.BookedAt, 0))
		}
		if amount > 0 {
			p.Reductions = append(p.Reductions, r)
		}
	}
	add(Refunded, c.Refunded)
	add(Carried, c.Carried)
}

// paidElsewhere returns a period for each fee that another billing system or holder had paid beyond the service's
// start. They have the service's first plan. Without a record of it, the first one that charged a fee stands in.
func (s *pastService) paidElsewhere(plans pastPlans) (out []*Period, _ error) {
	if s.CutOver == 0 || s.PaidUntil <= s.CutOver {
		return nil, nil
	}
	offering := s.Offering
	if len(s.charged) > 0 {
		offering = cmp.Or(s.charged[0].Offering, offering)
	}
	plan, err := plans.find(cmp.Or(s.firstPlan, offering), 0, s.CutOver)
	if err != nil {
		return nil, err
	}
	if plan == nil {
		return nil, nil
	}
	var state contract.State
	plan.Activate(&state, s.CutOver)
	plan.TakeOver(&state, s.PaidUntil)
	for _, part := range state.Parts {
		p := newPeriod(plan, feed.Period{Component: part.Component, From: s.CutOver, Until: part.Next})
		p.Origin = Imported
		if s.Since == s.CutOver { // a handover starts the tenure again
			p.Origin = Inherited
		}
		if p.Value, err = p.importedValue(&contract.Facts{Discounts: s.Discounts}); err != nil {
			return nil, err
		}
		if part.Next > s.CutOver {
			out = append(out, p)
		}
	}
	s.carryElsewhere(out)
	return out, nil
}

// carryElsewhere cuts the days that were paid elsewhere. The carried amount shows the price of their plan.
func (s *pastService) carryElsewhere(periods []*Period) {
	c := s.elsewhere
	for i, carried := range Apportion(c.Carried, db.Column(periods, func(p *Period) money.Amount { return p.Value })) {
		if carried == 0 {
			continue
		}
		p := periods[i]
		all := contract.Days(p.From.In(p.Zone), p.Until, p.Fee.Anchor)
		unused := contract.Days(time.Unix(c.At, 0).In(p.Zone), p.Until, p.Fee.Anchor)
		if value, err := p.Plan.Prorate(carried, all, max(unused, 1)); err == nil {
			p.Value = value
		}
		p.applyCut(feed.Cut{At: c.At, BookedAt: c.BookedAt, Carried: carried})
	}
}

// importedValue prices the period's days, which may lie in several periods of its fee.
func (p *Period) importedValue(facts *contract.Facts) (sum money.Amount, _ error) {
	for from, until := p.From.Unix(), p.Until.Unix(); from < until; {
		days := p.Plan.DaysOf(p.Fee, until, from)
		price, err := p.Plan.ImportedValue(facts, p.Fee, from, days.Count(from, min(days.End(), until)), days.Length())
		if err != nil {
			return 0, err
		}
		sum, from = sum+price, days.End()
	}
	return sum, nil
}
