package changes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// maxBilledServices is the most running services of an account whose next bill is forecast.
const maxBilledServices = 200

// addAccount gives a card the account's balance, and its next bill with the change and without.
func (s *service) addAccount(ctx context.Context, tx store.Tx, p *pricing, card *change.CostCard, total money.Amount) error {
	if p.Account == "" { // a new account is prepaid
		if card.NextBill = nextDebit(ctx, p, p.Lines); card.NextBill != nil {
			card.Currency = card.NextBill.Currency
		}
		return nil
	}
	balance, err := s.Core.Payments.BalanceTx(ctx, tx, p.Account)
	if err != nil {
		return err
	}
	if p.line != nil { // the lines take those fees as paid
		balance.Balance -= p.line.Unreported
	}
	card.Currency, card.Balance = string(balance.Currency), balance.Balance.String()
	if card.At.IsZero() {
		card.BalanceAfter = (balance.Balance - total).String()
	}
	err = s.addBills(ctx, tx, p, card, balance.Postpaid)
	if len(fault.List(err)) > 0 { // billing would refuse the account too, and reports that itself
		card.NextBill, card.Without = nil, nil
		return nil
	}
	return err
}

func (s *service) addBills(ctx context.Context, tx store.Tx, p *pricing, card *change.CostCard, postpaid bool) error {
	asIs, metered, err := s.priceAccount(ctx, tx, p)
	if asIs == nil {
		return err
	}
	var upcoming *runs.Upcoming
	if postpaid {
		if upcoming, err = s.Billing.Upcoming(ctx, tx, p.Account); err != nil {
			return err
		}
	}
	next := func(services []string, lines []change.Line) (*change.NextBill, error) {
		slices.SortStableFunc(lines, func(a, b change.Line) int { return a.Due.Compare(b.Due) })
		if upcoming == nil {
			return nextDebit(ctx, p, lines), nil
		}
		v, err := upcoming.Invoice(ctx, tx, lines, cmp.Or(p.Until, p.At), lastEnd(services, lines))
		return billOfInvoice(v, metered), err
	}
	changed := func(l change.Line) bool { return slices.Contains(p.Services, l.Subscription) }
	with := append(slices.DeleteFunc(slices.Clone(asIs.Lines), changed), p.Lines...)
	services := asIs.Services
	for _, l := range p.Lines { // the change may start a service
		if !slices.Contains(services, l.Subscription) {
			services = append(slices.Clone(services), l.Subscription)
		}
	}
	if len(p.Services)+len(p.Lines) > 0 {
		if card.Without, err = next(asIs.Services, slices.Clone(asIs.Lines)); err != nil {
			return err
		}
	}
	if p.InvoicesNow && upcoming != nil {
		upcoming.Invoiced()
		with = slices.DeleteFunc(with, func(l change.Line) bool { return l.Kind != change.End && p.owns(&l) })
	}
	card.NextBill, err = next(services, with)
	return err
}

// priceAccount returns the lines of all services of a plan's account without the plan, or nil if it has too many.
// metered says that usage can add to them.
func (s *service) priceAccount(ctx context.Context, tx store.Tx, p *pricing) (asIs *pricing, metered bool, _ error) {
	subs, err := s.DB.Accounts(tx).SubscriptionsOf(ctx, p.Account)
	if err != nil {
		return nil, false, fmt.Errorf("list the services of account %s: %w", p.Account, err)
	}
	subs = slices.DeleteFunc(subs, func(sub accounts.Subscription) bool { return sub.Terminated })
	if len(subs) > maxBilledServices {
		return nil, false, nil
	}
	lines, err := timeline.Load(ctx, tx, s.Env, subs)
	if err != nil {
		return nil, false, err
	}
	asIs = &pricing{Plan: &change.Plan{}, until: p.until}
	if asIs.free, err = s.freeEnds(ctx, tx, p.Account); err != nil {
		return nil, false, err
	}
	for _, line := range lines {
		asIs.until = max(asIs.until, line.Horizon(1))
		metered = metered || slices.ContainsFunc(line.Versions(), chargesUsage)
	}
	for i := range subs {
		if err := asIs.addService(ctx, tx, lines[subs[i].ID]); err != nil {
			return nil, false, err
		}
		if err := s.addScheduledDebit(ctx, tx, asIs, lines[subs[i].ID]); err != nil {
			return nil, false, err
		}
	}
	return asIs, metered || slices.ContainsFunc(p.Lines, func(l change.Line) bool { return chargesUsage(l.Plan) }), nil
}

// addScheduledDebit adds the debit for unused days that a service's scheduled change or end will return a second time.
func (s *service) addScheduledDebit(ctx context.Context, tx store.Tx, p *pricing, line *timeline.Line) error {
	tenures := line.Tenures()
	if tenures[0].Until == 0 {
		return nil
	}
	at, target := time.Unix(tenures[0].Until, 0).UTC(), ""
	if len(tenures) > 1 {
		target = tenures[1].Offering
	}
	reuse, err := timeline.ReusedByOrder(ctx, tx, s.Env, line.ID, target, at)
	if reuse.Amount > 0 {
		again := change.Line{Subscription: line.ID, Kind: change.ChargedAgain, Plan: line.Held(), Due: at, Amount: reuse.Amount}
		p.Lines = append(p.Lines, again)
	}
	return err
}

func chargesUsage(o *tariff.Offering) bool { return len(o.Usage) > 0 }

// lastEnd returns when the last of some services ends, or the zero time if one of them goes on. The lines are by time.
func lastEnd(services []string, lines []change.Line) (last time.Time) {
	ended := 0
	for i := range lines {
		if lines[i].Kind == change.End {
			ended, last = ended+1, lines[i].Due
		}
	}
	if ended < len(services) {
		return time.Time{}
	}
	return last
}

// nextDebit returns what a prepaid account pays on the first day after a change on which it pays anything, or nil.
// The lines are by time.
func nextDebit(ctx context.Context, p *pricing, lines []change.Line) *change.NextBill {
	lines = slices.DeleteFunc(slices.Clone(lines), func(l change.Line) bool {
		earlier := l.Due.Before(cmp.Or(p.Until, p.at))
		return l.Kind == change.End || earlier || p.owns(&l) && slices.Contains(p.Lines, l)
	})
	first := slices.IndexFunc(lines, func(l change.Line) bool { return l.Amount > 0 && l.Kind != change.ChargedAgain })
	if first < 0 {
		return nil
	}
	bill := &change.NextBill{Prepaid: true, Date: dayOfLine(&lines[first], lines[first].Due)}
	var total money.Amount
	for i := range lines {
		if l := &lines[i]; dayOfLine(l, l.Due) == bill.Date {
			total, bill.Lines = total+l.Amount, append(bill.Lines, costLine(ctx, l))
		}
	}
	bill.Total, bill.Currency = total.String(), string(lines[first].Plan.Currency)
	return bill
}

// billOfInvoice returns nil for nil.
func billOfInvoice(v *invoices.Invoice, metered bool) *change.NextBill {
	if v == nil {
		return nil
	}
	bill := &change.NextBill{
		Date: v.Date.Format(time.DateOnly), Total: v.Total.String(), Currency: string(v.Currency), PlusUsage: metered,
	}
	added := v.Total
	for i := range v.Lines {
		l := &v.Lines[i]
		line := change.CostLine{Kind: change.Invoiced, Plan: l.Service, Text: l.Description, Amount: l.Amount.String()}
		if !l.From.IsZero() {
			line.First, line.Last = l.From.Format(time.DateOnly), l.To.Format(time.DateOnly)
		}
		added, bill.Lines = added-l.Amount, append(bill.Lines, line)
	}
	if added != 0 {
		bill.Lines = append(bill.Lines, change.CostLine{Kind: change.AddedTax, Amount: added.String()})
	}
	return bill
}
