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

// netTax is the tax that invoices add to the net prices of a preview. Between a net price and a price with tax it goes
// into all amounts, so that they can be added up. Otherwise it is stated apart.
type netTax struct {
	on       change.Tax
	from, to *tariff.Offering
	mixed    bool
	ahead    []change.Line // the service's charges with the order
	added    money.Amount  // to the total of the last quote
}

// netTaxOf returns nil unless one of two plans has net prices.
func (s *service) netTaxOf(ctx context.Context, tx store.Tx, account, region string, from, to *tariff.Offering) (*netTax, error) {
	on, mixed, err := s.AddedTax(ctx, tx, account, region, from.ID, to.ID)
	if on == nil {
		return nil, err
	}
	return &netTax{on: on, from: from, to: to, mixed: mixed}, err
}

// apart is the tax that the last quote's total lacks.
func (t *netTax) apart() money.Amount {
	if t == nil || t.mixed {
		return 0
	}
	return t.added
}

// addTax adds the tax to an estimate. line has the order among its own.
func (s *service) addTax(ctx context.Context, tx store.Tx, f *orderFacts, line *timeline.Line) (err error) {
	if f.tax, err = s.netTaxOf(ctx, tx, f.sub.Account, f.sub.Home, f.from, f.to); f.tax == nil {
		return err
	}
	if f.tax.ahead, err = line.Charges(line.Horizon(1)); err != nil {
		return err
	}
	for _, l := range f.tax.ahead {
		var sum *money.Amount
		switch due := l.Due.Unix(); {
		case !f.tax.mixed:
			continue
		case due < f.at:
			sum = &f.feesUntil
		case f.following != nil && due == f.following.At:
			sum = &f.following.Total
		default:
			continue
		}
		added, err := f.tax.on(l)
		if err != nil {
			return err
		}
		*sum += added
	}
	return f.tax.addTo(&f.estimate)
}

// addTo taxes the lines of a quote. A nil netTax adds nothing.
func (t *netTax) addTo(q *contract.Quote) error {
	if t == nil {
		return nil
	}
	if !t.mixed {
		q = &contract.Quote{Closing: slices.Clone(q.Closing), Opening: slices.Clone(q.Opening)}
	}
	before := contract.Total(q.Closing) + contract.Total(q.Opening)
	err := cmp.Or(t.addToLines(q.Closing, t.from), t.addToLines(q.Opening, t.to), t.addToLines(q.Next, t.to))
	t.added = contract.Total(q.Closing) + contract.Total(q.Opening) - before
	if q.Short == 0 {
		q.Left = max(q.Left-t.added, 0)
	}
	return err
}

func (t *netTax) addToLines(lines []contract.QuoteLine, plan *tariff.Offering) error {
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
