package care

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// mixedTax states a change between a net price and a price with tax in amounts with tax, so that they can be added up.
type mixedTax struct {
	on       change.Tax
	from, to *tariff.Offering
	ahead    []change.Line // the service's charges with the change
}

// addTax adds the tax to the estimate of such a change. line has the change among its orders.
func (s *service) addTax(ctx context.Context, tx store.Tx, f *orderFacts, line *timeline.Line) error {
	tax, err := s.TaxOfChange(ctx, tx, &f.sub, f.from.ID, f.to.ID)
	if err != nil || tax == nil {
		return err
	}
	f.tax = &mixedTax{on: tax, from: f.from, to: f.to}
	if f.tax.ahead, err = line.Charges(line.Horizon(1)); err != nil {
		return err
	}
	for _, l := range f.tax.ahead {
		var sum *money.Amount
		switch due := l.Due.Unix(); {
		case due < f.at:
			sum = &f.feesUntil
		case f.following != nil && due == f.following.At:
			sum = &f.following.Total
		default:
			continue
		}
		added, err := tax(l)
		if err != nil {
			return err
		}
		*sum += added
	}
	return f.tax.addTo(&f.estimate)
}

// addTo adds the tax to the lines of a quote. A nil mixedTax adds none.
func (t *mixedTax) addTo(q *contract.Quote) error {
	if t == nil {
		return nil
	}
	before := contract.Total(q.Closing) + contract.Total(q.Opening)
	err := cmp.Or(t.addToLines(q.Closing, t.from), t.addToLines(q.Opening, t.to), t.addToLines(q.Next, t.to))
	if q.Short == 0 {
		q.Left = max(q.Left+before-contract.Total(q.Closing)-contract.Total(q.Opening), 0)
	}
	return err
}

func (t *mixedTax) addToLines(lines []contract.QuoteLine, plan *tariff.Offering) error {
	for i := range lines {
		l := &lines[i]
		line := change.Line{
			Kind: timeline.KindOf(l.Kind), Plan: plan, Component: l.Component, From: unix(l.From), To: unix(l.To),
			Due: unix(l.Due), Supplied: unix(l.Due), Amount: l.Amount,
		}
		refunded := func(x change.Line) bool {
			return x.Kind == change.Refund && x.Component == l.Component && x.To.Equal(line.To)
		}
		if k := slices.IndexFunc(t.ahead, refunded); k >= 0 && l.Kind == contract.Credit {
			line.Plan, line.Supplied = t.ahead[k].Plan, t.ahead[k].Supplied
		}
		added, err := t.on(line)
		if err != nil {
			return err
		}
		l.Amount += added
	}
	return nil
}
