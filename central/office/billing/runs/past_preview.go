package runs

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// EndCredits returns all that the centre will credit a running service, whose end has these lines. It leaves out the tax
// on net prices that are not invoiced yet.
func (s *Service) EndCredits(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, end charged.End, closing []care.PreviewLine,
) (out charged.EndCredits, _ error) {
	periods, err := s.periodsAfterEnd(ctx, tx, sub, end, closing)
	if err != nil {
		return out, err
	}
	for _, p := range periods {
		out.Outages += min(p.Pending(timeline.Credited), max(p.Value-p.Reduced(timeline.Refunded)-p.Reduced(timeline.Carried), 0))
	}
	spent, err := s.spentRefunds(ctx, tx, sub, s.env.Now(), periods)
	if err != nil {
		return out, err
	}
	for _, o := range spent {
		out.Spent += o.Amount
	}
	if end.Credits() {
		err = s.previewDifference(ctx, tx, sub, periods, end, &out)
	}
	return out, err
}

// previewDifference sets the credit of a backdated or imposed end, and how much each invoice is reduced with the end's refunds.
func (s *Service) previewDifference(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, periods []*timeline.Period, end charged.End,
	out *charged.EndCredits,
) error {
	disputed := func(p *timeline.Period) bool { return p.Disputed && p.Until.After(end.At) }
	if end.Backdated && slices.ContainsFunc(periods, disputed) {
		return fault.New(fault.Conflict, "date", "", web.Mark("a fee for this time is invoiced, but the region's records lack it"),
			web.Mark("terminate the service today, and issue a credit note for the past days"))
	}
	found, err := differenceTo(ctx, tx, sub, periods, end)
	if err != nil {
		return err
	}
	for _, x := range found.extras {
		if x.Invoice == "" {
			out.Unbilled += x.Amount
		}
	}
	for _, o := range found.fees {
		if p := o.Period; pastCredits([]timeline.Overcharge{o})[""] != nil {
			out.Unbilled += min(o.Amount, max(p.Paid-p.Reduced(timeline.Refunded)-p.Reduced(timeline.Credited), 0))
		}
	}
	refunds := pastCredits(pendingRefunds(periods))
	out.PastDays, out.ByInvoice = out.Unbilled, map[string]money.Amount{}
	return s.eachPastCredit(ctx, tx, found.credits(), refunds, func(v *invoices.Invoice, credits lineCredits) error {
		for _, c := range credits {
			out.PastDays += c.amount
			out.ByInvoice[v.ID] += c.amount
		}
		for n := range refunds[v.ID] {
			out.ByInvoice[v.ID] += refunds[v.ID].withTax(v, n)
		}
		return nil
	})
}

func pendingRefunds(periods []*timeline.Period) (refunds []timeline.Overcharge) {
	for _, p := range periods {
		if amount := p.Pending(timeline.Refunded); amount > 0 {
			refunds = append(refunds, timeline.Overcharge{Period: p, Amount: amount})
		}
	}
	return refunds
}

// periodsAfterEnd returns a running service's periods as an end with these lines will leave them. If that end is in a
// later period of a fee in arrears, it returns those that have begun.
func (s *Service) periodsAfterEnd(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, end charged.End, closing []care.PreviewLine,
) (periods []*timeline.Period, _ error) {
	x, err := care.Position(ctx, tx, s.env, sub)
	if err != nil {
		return nil, err
	}
	const skew = 60 // seconds between the region's clock and the centre's
	plan, charges := x.Plan.At(x.Now), chargesOf(closing)
	inArrears := slices.ContainsFunc(plan.Recurring, func(r tariff.Recurring) bool { return r.Due == tariff.Arrears })
	ahead := slices.ContainsFunc(charges, func(c contract.Charge) bool { return c.Kind == contract.Fee && c.From > x.Now+skew })
	if end.Imposed && end.At.Unix() > x.Now {
		coming, err := s.chargesUntil(ctx, tx, sub, end.At.Unix()-1)
		if err != nil {
			return nil, err
		}
		charges = append(coming, charges...)
	}
	if inArrears && ahead {
		periods, err = timeline.PastAndAccrued(ctx, tx, s.env, sub.ID, &x)
	} else {
		periods, err = timeline.PastAfter(ctx, tx, s.env, sub.ID, plan, charges)
	}
	if err != nil {
		return nil, err
	}
	return periods, s.netCompensation(ctx, tx, sub.Account, periods)
}

// chargesUntil returns a service's fees and refunds from now to an instant.
func (s *Service) chargesUntil(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, until int64,
) (charges []contract.Charge, _ error) {
	line, err := timeline.LoadOne(ctx, tx, s.env, sub)
	if err != nil {
		return nil, err
	}
	bills, err := line.Walk(until)
	for _, bill := range bills {
		for _, step := range bill.Steps {
			c := step.Charge
			if c.Offering == "" {
				c.Offering, c.Version = step.Plan.ID, step.Plan.Version
			}
			if c.Kind != contract.OneTime {
				charges = append(charges, c)
			}
		}
	}
	return charges, err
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

// netCompensation takes the tax off the pending credits and the goodwill of net prices, so that all amounts are at the
// ledger's prices.
func (s *Service) netCompensation(ctx context.Context, tx store.Tx, account string, periods []*timeline.Period) error {
	for _, p := range periods {
		var taxed []*timeline.Reduction
		for i := range p.Reductions {
			if r := &p.Reductions[i]; r.Pending && r.Kind == timeline.Credited {
				taxed = append(taxed, r)
			}
		}
		for i := range p.Goodwill {
			taxed = append(taxed, &p.Goodwill[i])
		}
		for _, r := range taxed {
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
