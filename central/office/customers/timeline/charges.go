package timeline

import (
	"cmp"
	"slices"
	"time"

	"meridian/central/office/kit/change"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// Charges returns the lines of Walk, without tax. Carried value is no line, because it moves no money.
func (l *Line) Charges(until int64) ([]change.Line, error) {
	bills, err := l.Walk(until)
	return linesOf(l.ID, l.Catalog, l.present.State, bills), err
}

// Quoted returns the lines of a quote that a plan charges at an instant.
func (c *Catalog) Quoted(subscription string, plan *tariff.Offering, quoted []contract.QuoteLine, at time.Time) (lines []change.Line) {
	for _, q := range quoted {
		l := change.Line{
			Subscription: subscription, Kind: KindOf(q.Kind), Plan: plan, Component: q.Component,
			From: time.Unix(q.From, 0).UTC(), To: time.Unix(q.To, 0).UTC(), Due: at, Supplied: at,
			Amount: contract.Total([]contract.QuoteLine{q}), Discount: q.Discount, Counted: q.Counted,
		}
		if versions := c.Versions(q.Offering); q.Offering != plan.ID && len(versions) > 0 {
			l.Plan = tariff.OnSale(versions, q.From)
		}
		lines = append(lines, l)
	}
	return lines
}

func linesOf(subscription string, plans *Catalog, state *contract.State, bills []Bill) (lines []change.Line) {
	began := map[string]int64{} // the start of each fee's running period
	for _, f := range state.Former {
		began[f.Component] = f.From
	}
	for _, p := range state.Parts {
		began[p.Component] = cmp.Or(p.From, began[p.Component])
	}
	instant := func(seconds int64) time.Time { return time.Unix(seconds, 0).UTC() }
	for _, b := range bills {
		for i := range b.Steps {
			s := &b.Steps[i]
			supplied := s.At
			switch s.Kind {
			case contract.Carried:
				continue
			case contract.Credit:
				supplied = cmp.Or(began[s.Component], s.At)
			default:
				began[s.Component] = s.At
			}
			lines = append(lines, change.Line{
				Subscription: subscription, Kind: KindOf(s.Kind), Plan: cmp.Or(plans.Version(s.Offering, s.Version), s.Plan),
				Component: s.Component, From: instant(s.From), To: instant(s.To), Due: instant(s.At),
				Supplied: instant(supplied), Amount: s.Net(), Discount: s.Discount(), Counted: s.Counted,
			})
		}
	}
	return lines
}

// KindOf names the kind of a charge for a change.Line.
func KindOf(kind contract.Kind) string {
	switch kind {
	case contract.OneTime:
		return change.OneTime
	case contract.Credit:
		return change.Refund
	default:
		return change.Fee
	}
}

// Lost lists the promotions and the personal discount that reduce the line's fees in the year after an instant, and
// that reduce none of a changed line's.
func (l *Line) Lost(changed *Line, at time.Time) ([]change.Loss, error) {
	had, err := l.discountsAfter(at)
	if err != nil {
		return nil, err
	}
	has, err := changed.discountsAfter(at)
	return slices.DeleteFunc(had, func(x change.Loss) bool {
		return slices.ContainsFunc(has, func(kept change.Loss) bool { return kept.ID == x.ID })
	}), err
}

func (l *Line) discountsAfter(at time.Time) (list []change.Loss, _ error) {
	bills, err := l.Walk(at.AddDate(1, 0, 0).Unix() - 1)
	for _, b := range bills {
		for _, s := range b.Steps {
			if s.Kind != contract.Fee || s.At < at.Unix() || s.Arrears && s.To <= at.Unix()+1 {
				continue
			}
			for _, off := range s.Off {
				i := slices.IndexFunc(list, func(x change.Loss) bool { return x.ID == off.Promotion })
				if i < 0 {
					i, list = len(list), append(list, change.Loss{Kind: change.Discount, ID: off.Promotion, Name: off.Name})
				}
				list[i].Value += off.Amount
			}
		}
	}
	return list, err
}
