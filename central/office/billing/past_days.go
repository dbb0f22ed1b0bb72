package billing

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/office/internal/timeline"
	"meridian/central/office/internal/valuedate"
	"meridian/central/office/invoices"
	"meridian/central/office/jobs"
	"meridian/central/office/projection"
	"meridian/central/store"
	"meridian/internal/money"
	"meridian/internal/tariff"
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

// withTax returns the credit of a line with the line's tax.
func (all lineCredits) withTax(v *invoices.Invoice, n int) money.Amount {
	c, l := all[n], &v.Lines[n-1]
	if c == nil || l.Amount <= 0 {
		return 0
	}
	return invoices.Spread(l.Net+l.Tax, []money.Amount{c.amount, l.Exact - c.amount}, v.Currency.MinorUnit())[0]
}

// limit adds the tax to an invoice's credits, and leaves no more than is left of each line. refunds are those that
// the region has yet to make.
func (all lineCredits) limit(ctx context.Context, tx store.Tx, v *invoices.Invoice, refunds lineCredits) error {
	most := v.Creditable()
	for n := range refunds {
		most -= refunds.withTax(v, n)
	}
	for _, n := range slices.Backward(slices.Sorted(maps.Keys(all))) {
		left, err := invoices.LineLeft(ctx, tx, v, n)
		if err != nil {
			return err
		}
		amount := min(all.withTax(v, n), left-refunds.withTax(v, n), most)
		if amount <= 0 {
			delete(all, n)
			continue
		}
		c, l := all[n], &v.Lines[n-1]
		c.amount, most = amount, most-amount
		c.first = earlier(later(c.first, l.From), l.To)
		c.last = later(earlier(c.last, l.To), c.first)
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

// CreditPastDays issues the credit notes for ended services whose last day ended at an earlier instant.
func (s *Service) CreditPastDays(
	ctx context.Context, tx store.Tx, account string, subscriptions []string, at time.Time,
) error {
	if _, err := s.refund(ctx, tx, []string{account}); err != nil {
		return err
	}
	reason := func(ctx context.Context, p *timeline.Period) string {
		return web.T(ctx, "The last day of service was {date}.", web.Date(ctx, p.Date(at)))
	}
	for _, id := range subscriptions {
		find := func() ([]timeline.Overcharge, error) {
			periods, err := s.periodsOf(ctx, tx, id)
			if err != nil {
				return nil, err
			}
			if err := s.netPendingCredits(ctx, tx, account, periods); err != nil {
				return nil, err
			}
			return timeline.Overcharges(periods, at)
		}
		if err := s.creditOvercharges(ctx, tx, account, find, reason); err != nil {
			return err
		}
	}
	return nil
}

// creditOvercharges issues a note for each invoice that has some. If one is on no invoice yet, it invoices the account
// and finds them again. The late fees of those invoices are then reviewed.
func (s *Service) creditOvercharges(
	ctx context.Context, tx store.Tx, account string,
	find func() ([]timeline.Overcharge, error), reason func(context.Context, *timeline.Period) string,
) error {
	found, err := find()
	if err != nil {
		return err
	}
	if pastCredits(found)[""] != nil {
		if err := s.InvoiceNow(ctx, tx, account); err != nil {
			return err
		}
		if found, err = find(); err != nil {
			return err
		}
	}
	return s.eachPastCredit(ctx, tx, pastCredits(found), nil, func(v *invoices.Invoice, credits lineCredits) error {
		if _, err := s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: valuedate.ReviewJob, Args: v.Account}); err != nil {
			return err
		}
		return s.issueForDays(ctx, tx, v, credits, web.Plain(reason(s.inLanguage(ctx, v.Language), found[0].Period)))
	})
}

// namePastFee words the charge for a start in the past like the fee that its description names.
func (o *offering) namePastFee(ctx context.Context, l *invoices.Line) {
	name := l.Description
	if o.Part(name) != nil || slices.ContainsFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Name == name }) {
		l.Component, l.Description = name, describe(ctx, lineKey{kind: projection.Fee, component: name, late: true}, o)
	}
}
