package changes

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// priceCorrection finds what a correction charges and credits at once.
func (s *service) priceCorrection(ctx context.Context, tx store.Tx, c *correction) error {
	if c.mistake != change.WrongPause && c.hasNext() {
		c.away = c.keepPauses()
	}
	for _, x := range c.services {
		x.settlement.Subscription = x.old.ID
		lines, invoices, err := s.Billing.PreviewSettlement(ctx, tx, &x.settlement)
		if err != nil {
			return err
		}
		held, err := timeline.OnSale(ctx, tx, x.old.Offering, c.now)
		if err != nil {
			return err
		}
		if more := x.exitFee.Right.Amount - x.exitFee.Charged; more > 0 {
			lines = append(lines, change.Line{Subscription: x.old.ID, Kind: change.ExitFee, Plan: held, Due: c.now, Amount: more})
		}
		opening, err := c.feesOfNext(ctx, tx, x, c.now.Unix())
		if err != nil {
			return err
		}
		accrues := !x.old.Terminated && x.settlement.Fees != nil && slices.ContainsFunc(held.Recurring, inArrears)
		c.lines, c.invoicesNow = slices.Concat(c.lines, lines, opening), c.invoicesNow || invoices || accrues
	}
	tax, err := s.Billing.TaxOf(ctx, tx, c.sub.Account)
	if err != nil {
		return err
	}
	for _, l := range c.lines {
		if c.total += l.Amount; tax == nil {
			continue
		}
		added, err := tax(l)
		if err != nil {
			return err
		}
		c.total += added
	}
	return nil
}

func inArrears(fee tariff.Recurring) bool { return fee.Due == tariff.Arrears }

// feesOfNext returns what a service's new subscription is charged up to an instant. Its earlier days are due now.
func (c *correction) feesOfNext(ctx context.Context, tx store.Tx, x *corrected, until int64) ([]change.Line, error) {
	if x.next == nil {
		return nil, nil
	}
	position := *x.next
	for _, p := range c.away {
		position.Pauses = append(position.Pauses, contract.Pause{From: max(p.From, c.now.Unix()+1), Until: p.Until})
	}
	lines, err := timeline.ChargesOfContinued(ctx, tx, x.old.ID, position, until)
	for i := range lines {
		if lines[i].Due.Before(c.now) {
			lines[i].Due = c.now
		}
	}
	return lines, err
}

// planOf returns a correction with its lines, as Card takes it.
func (s *service) planOf(ctx context.Context, tx store.Tx, c *correction) (*change.Plan, error) {
	ctx, p := s.newPricing(ctx, &change.Plan{Account: c.sub.Account, Lines: c.lines, InvoicesNow: c.invoicesNow})
	if c.mistake == change.WrongPause {
		return p.Plan, s.addRightPause(ctx, tx, c, p)
	}
	for _, x := range c.services {
		p.Services = append(p.Services, x.old.ID)
		if x.next == nil {
			continue
		}
		last := c.now
		if c.later != nil {
			last = c.later.at
		}
		const longestCycle = 12 // months
		until := last.AddDate(0, int(contract.LongestMonths(x.next.Plan.Offering))+longestCycle, 0)
		lines, err := c.feesOfNext(ctx, tx, x, until.Unix())
		if err != nil {
			return nil, err
		}
		p.Lines = append(p.Lines, slices.DeleteFunc(lines, func(l change.Line) bool { return !l.Due.After(c.now) })...)
		if c.later == nil || c.later.Process != Termination {
			continue
		}
		fee, err := termination.SettledFeeAt(ctx, tx, x.old.ID, last)
		if err != nil {
			return nil, err
		}
		end := change.Line{Subscription: x.old.ID, Kind: change.End, Plan: x.next.Plan.Offering, Due: last}
		p.Lines = append(p.Lines, end)
		end.Kind, end.Amount = change.ExitFee, fee.Right.Amount
		if end.Amount > 0 {
			p.Lines = append(p.Lines, end)
		}
	}
	return p.Plan, nil
}

// addRightPause adds the lines of the service and its add-ons, with the right pause in place of the wrong one.
func (s *service) addRightPause(ctx context.Context, tx store.Tx, c *correction, p *pricing) error {
	account, err := addons.Read(ctx, tx, s.Env, c.sub.Account)
	if err != nil {
		return err
	}
	following := account.Ending(nil, c.sub.ID)
	lines, err := timeline.Load(ctx, tx, s.Env, append([]accounts.Subscription{c.sub}, following...))
	if err != nil {
		return err
	}
	changed := lines[c.sub.ID].Resumed(c.pause.ID)
	for _, right := range c.away {
		if changed, err = changed.WithPause(ctx, tx, s.Env, contract.Pause{From: right.From, Until: right.Until}); err != nil {
			return err
		}
	}
	p.until = changed.Horizon(1)
	err = p.addService(ctx, tx, changed)
	for i := 0; i < len(following) && err == nil; i++ {
		err = p.addService(ctx, tx, lines[following[i].ID].Beside(changed))
	}
	return err
}

// priceAsCorrection gives a plan the lines of its correction.
func (s *service) priceAsCorrection(ctx context.Context, tx store.Tx, p *change.Plan) error {
	c, err := s.planCorrection(ctx, tx, &p.Request)
	if err != nil || !p.Priced {
		return err
	}
	priced, err := s.planOf(ctx, tx, c)
	if err == nil {
		priced.Request = p.Request
		*p = *priced
	}
	return err
}
