package runs

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// pastCredits divides overcharges among the lines that have them, by invoice and at the ledger's prices. Those that are
// not invoiced yet have the empty id.
func pastCredits(overcharges []timeline.Overcharge) map[string]lineCredits {
	out := map[string]lineCredits{}
	for _, o := range overcharges {
		p := o.Period
		parts := p.Plan.Split(p.Component, 0, p.Paid)
		standing := make([]money.Amount, len(parts))
		for i, refund := range p.Plan.Split(p.Component, 0, p.Reduced(timeline.Refunded)-p.Pending(timeline.Refunded)) {
			standing[i] = parts[i].Amount - refund.Amount
		}
		for i, rest := range invoices.Spread(p.Plan.Currency.Round(o.Amount), standing, p.Plan.Currency.MinorUnit()) {
			for _, l := range slices.Backward(p.Lines) {
				amount := min(rest, l.Amount)
				if l.Part != parts[i].Name || amount == 0 {
					continue
				}
				if out[l.Invoice] == nil {
					out[l.Invoice] = lineCredits{}
				}
				out[l.Invoice].add(l.N, amount, p, o.Days)
				rest -= amount
			}
		}
	}
	return out
}

// difference is what a service stands charged beyond its end.
type difference struct {
	fees   []timeline.Overcharge
	extras []charged.Extra
}

func differenceTo(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, periods []*timeline.Period, end charged.End,
) (difference, error) {
	var carried []timeline.Overcharge
	if end.Imposed {
		var err error
		if carried, err = timeline.UnusedCarried(periods, end.At); err != nil {
			return difference{}, err
		}
		periods = asRefundable(periods, end)
	}
	fees, surplus, err := timeline.Overcharges(periods, end.At)
	fees = append(fees, carried...)
	if err != nil || !end.Backdated {
		return difference{fees: fees}, err
	}
	extras, err := invoices.ExtrasAfter(ctx, tx, sub, periods, end.At)
	for i := range extras {
		setOff := min(extras[i].Amount, surplus)
		extras[i].Amount -= setOff
		surplus -= setOff
	}
	return difference{fees, slices.DeleteFunc(extras, func(x charged.Extra) bool { return x.Amount == 0 })}, err
}

// asRefundable gives the fees in advance that have no refund the rule that refunds unused days. Unless the end is
// backdated, it leaves out the other periods, which the region settles.
func asRefundable(periods []*timeline.Period, end charged.End) (out []*timeline.Period) {
	for _, p := range periods {
		switch {
		case p.Fee.Due != tariff.Arrears && !contract.Refundable(p.Fee) && p.Until.After(end.At):
			out = append(out, p.AsRefundable())
		case end.Backdated:
			out = append(out, p)
		}
	}
	return out
}

// credits is pastCredits with the extras, which are credited for all the days of their lines.
func (d difference) credits() map[string]lineCredits {
	out := pastCredits(d.fees)
	for _, x := range d.extras {
		if out[x.Invoice] == nil {
			out[x.Invoice] = lineCredits{}
		}
		out[x.Invoice][x.Line] = &lineCredit{amount: x.Amount, whole: x.Whole}
	}
	return out
}

// withTax returns the credit of a line with the line's tax.
func (all lineCredits) withTax(v *invoices.Invoice, n int) money.Amount {
	c, l := all[n], &v.Lines[n-1]
	if c == nil || l.Amount <= 0 {
		return 0
	}
	return invoices.Spread(l.Net+l.Tax, []money.Amount{c.amount, cmp.Or(c.whole, l.Exact) - c.amount}, v.Currency.MinorUnit())[0]
}

// limit adds the tax to an invoice's credits, and leaves no more than is left of each line. refunds are those that
// the region has yet to make.
func (all lineCredits) limit(ctx context.Context, tx store.Tx, v *invoices.Invoice, refunds lineCredits) error {
	left, most, err := invoices.ChargesLeft(ctx, tx, v)
	if err != nil {
		return err
	}
	for n := range refunds {
		most -= refunds.withTax(v, n)
	}
	for _, n := range slices.Backward(slices.Sorted(maps.Keys(all))) {
		amount := min(all.withTax(v, n), left[n-1]-refunds.withTax(v, n), most)
		if amount <= 0 {
			delete(all, n)
			continue
		}
		c, l := all[n], &v.Lines[n-1]
		c.amount, most = amount, most-amount
		c.first = earlier(later(c.first, l.From), l.To)
		c.last = later(earlier(cmp.Or(c.last, l.To), l.To), c.first)
	}
	return nil
}

// eachPastCredit calls do for each invoice of which something can be credited.
func (s *Service) eachPastCredit(
	ctx context.Context, tx store.Tx, credits, refunds map[string]lineCredits, do func(*invoices.Invoice, lineCredits) error,
) error {
	for _, id := range slices.Sorted(maps.Keys(credits)) {
		if id == "" {
			continue
		}
		v, err := s.invoices.Load(ctx, tx, id)
		if err != nil {
			return err
		}
		if err := credits[id].limit(ctx, tx, v, refunds[id]); err != nil {
			return err
		}
		if len(credits[id]) == 0 {
			continue
		}
		if err := do(v, credits[id]); err != nil {
			return err
		}
	}
	return nil
}

// CreditPastDays issues the credit notes for a service whose end was backdated or imposed.
func (s *Service) CreditPastDays(ctx context.Context, tx store.Tx, sub *accounts.Subscription, end charged.End) error {
	if _, err := s.refund(ctx, tx, []string{sub.Account}); err != nil {
		return err
	}
	ctx, err := giveaway.Resume(ctx, tx, giveaway.Backdating, giveaway.EndOf(sub.ID), sub.Account)
	if err != nil {
		return err
	}
	plans, err := s.loadOfferings(ctx, tx, []string{sub.Offering})
	if err != nil {
		return err
	}
	if plan := plans[sub.Offering]; plan != nil {
		end.At = end.At.In(plan.zone)
	}
	find := func() (none difference, _ error) {
		periods, err := s.periodsOf(ctx, tx, sub.ID)
		if err != nil {
			return none, err
		}
		if err := s.netCompensation(ctx, tx, sub.Account, periods); err != nil {
			return none, err
		}
		return differenceTo(ctx, tx, sub, periods, end)
	}
	return s.creditOvercharges(ctx, tx, sub.Account, find, func(ctx context.Context) string {
		return web.T(ctx, "The last day of service was {date}.", web.Date(ctx, invoices.Day(end.At)))
	})
}

// creditOvercharges issues a note for each invoice that has some. If one is on no invoice yet, it invoices the account
// and finds them again.
func (s *Service) creditOvercharges(
	ctx context.Context, tx store.Tx, account string, find func() (difference, error), reason func(context.Context) string,
) error {
	found, err := find()
	if err != nil {
		return err
	}
	if found.credits()[""] != nil {
		if err := s.InvoiceNow(ctx, tx, account); err != nil {
			return err
		}
		if found, err = find(); err != nil {
			return err
		}
	}
	return s.eachPastCredit(ctx, tx, found.credits(), nil, func(v *invoices.Invoice, credits lineCredits) error {
		return s.issueForDays(ctx, tx, v, credits, web.Plain(reason(s.inLanguage(ctx, v.Language))))
	})
}

// namePastFee words the charge for a start in the past like the fee that its description names.
func (o *offering) namePastFee(ctx context.Context, l *invoices.Line) {
	name := l.Description
	if o.Part(name) != nil || slices.ContainsFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Name == name }) {
		l.Component, l.Description = name, describe(ctx, lineKey{kind: projection.Fee, component: name, late: true}, o)
	}
}
