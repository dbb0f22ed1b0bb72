package billing

import (
	"context"
	"slices"
	"time"

	"meridian/central/accounts"
	"meridian/central/fault"
	"meridian/central/office/care"
	"meridian/central/office/internal/losttime"
	"meridian/central/office/internal/timeline"
	"meridian/central/office/invoices"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/money"
	"meridian/internal/tariff"
	"meridian/internal/web"
)

// PastDaysEffect returns what CreditPastDays will credit for a running service, whose end has these lines. It leaves out
// the tax on net prices that are not invoiced yet. For the zero time it returns 0.
func (s *Service) PastDaysEffect(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, at time.Time, closing []care.PreviewLine,
) (total money.Amount, _ error) {
	total, _, err := s.PastDaysByInvoice(ctx, tx, sub, at, closing)
	return total, err
}

// PastDaysByInvoice is PastDaysEffect. It also returns how much each invoice is reduced, with the end's refunds.
func (s *Service) PastDaysByInvoice(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, at time.Time, closing []care.PreviewLine,
) (total money.Amount, byInvoice map[string]money.Amount, _ error) {
	if at.IsZero() {
		return 0, nil, nil
	}
	periods, err := s.periodsAfterEnd(ctx, tx, sub, closing)
	if err != nil {
		return 0, nil, err
	}
	if slices.ContainsFunc(periods, func(p *timeline.Period) bool { return p.Disputed && p.Until.After(at) }) {
		return 0, nil, fault.New(fault.Conflict, "date", "", web.Mark("a fee for this time is invoiced, but the region's records lack it"),
			web.Mark("terminate the service today, and issue a credit note for the past days"))
	}
	found, err := timeline.Overcharges(periods, at)
	if err != nil {
		return 0, nil, err
	}
	for _, o := range found {
		if p := o.Period; pastCredits([]timeline.Overcharge{o})[""] != nil {
			total += min(o.Amount, max(p.Paid-p.Reduced(timeline.Refunded)-p.Reduced(timeline.Credited), 0))
		}
	}
	refunds := pastCredits(pendingRefunds(periods))
	byInvoice = map[string]money.Amount{}
	err = s.eachPastCredit(ctx, tx, pastCredits(found), refunds, func(v *invoices.Invoice, credits lineCredits) error {
		for _, c := range credits {
			total += c.amount
			byInvoice[v.ID] += c.amount
		}
		for n := range refunds[v.ID] {
			byInvoice[v.ID] += refunds[v.ID].withTax(v, n)
		}
		return nil
	})
	return total, byInvoice, err
}

func pendingRefunds(periods []*timeline.Period) (refunds []timeline.Overcharge) {
	for _, p := range periods {
		if amount := p.Pending(timeline.Refunded); amount > 0 {
			refunds = append(refunds, timeline.Overcharge{Period: p, Amount: amount})
		}
	}
	return refunds
}

// PendingCreditsEffect returns the compensation for outages that the next invoice brings a running service, whose end has
// these lines. It leaves out the tax on net prices.
func (s *Service) PendingCreditsEffect(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, closing []care.PreviewLine,
) (total money.Amount, _ error) {
	pending, err := losttime.Pending(ctx, tx, []string{sub.Account})
	if err != nil {
		return 0, err
	}
	if len(pending) == 0 {
		return 0, nil
	}
	periods, err := s.periodsAfterEnd(ctx, tx, sub, closing)
	for _, p := range periods {
		total += min(p.Pending(timeline.Credited), p.Value-p.Reduced(timeline.Refunded)-p.Reduced(timeline.Carried))
	}
	return total, err
}

// periodsAfterEnd returns a running service's periods as an end with these lines will leave them. If that end is in a
// later period, it returns those that have begun.
func (s *Service) periodsAfterEnd(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, closing []care.PreviewLine,
) (periods []*timeline.Period, _ error) {
	x, err := care.Position(ctx, tx, s.env, sub)
	if err != nil {
		return nil, err
	}
	const skew = 60 // seconds between the region's clock and the centre's
	charges := chargesOf(closing)
	if slices.ContainsFunc(charges, func(c contract.Charge) bool { return c.Kind == contract.Fee && c.From > x.Now+skew }) {
		periods, err = timeline.PastAndAccrued(ctx, tx, s.env, sub.ID, &x)
	} else {
		periods, err = timeline.PastAfter(ctx, tx, s.env, sub.ID, x.Plan.At(x.Now), charges)
	}
	if err != nil {
		return nil, err
	}
	return periods, s.netPendingCredits(ctx, tx, sub.Account, periods)
}

// chargesOf reads the amounts that care has written into a preview.
func chargesOf(lines []care.PreviewLine) []contract.Charge {
	charges := make([]contract.Charge, len(lines))
	for i := range lines {
		l, c := &lines[i], &charges[i]
		c.Kind, c.Component, c.From, c.To = contract.Fee, l.Component, l.From.Unix(), l.To.Unix()
		c.Counted, _ = money.Parse(l.Counted)
		if c.Amount, _ = money.Parse(l.Amount); c.Amount < 0 {
			c.Kind, c.Amount = contract.Credit, -c.Amount
		}
	}
	return charges
}

// netPendingCredits takes the tax off the pending credits of net prices, so that all amounts are at the ledger's prices.
func (s *Service) netPendingCredits(ctx context.Context, tx store.Tx, account string, periods []*timeline.Period) error {
	for _, p := range periods {
		for i := range p.Reductions {
			r := &p.Reductions[i]
			if !r.Pending || r.Kind != timeline.Credited {
				continue
			}
			rate, err := s.rateToAdd(ctx, tx, account, p, p.Plan.Split(p.Component, 0, p.Value)[0].Name)
			if err != nil {
				return err
			}
			net := timeline.Apportion(r.Amount, []money.Amount{money.Amount(tariff.Hundred), money.Amount(rate)})[0]
			r.Amount = p.Plan.Currency.Round(net)
		}
	}
	return nil
}
