package runs

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

// Settlement is what a correction credits and charges to one service.
type Settlement struct {
	Subscription string               `json:"subscription"`
	Fees         *timeline.Divergence `json:"fees,omitempty"`   // of a service that ends
	Paused       []timeline.Delay     `json:"paused,omitempty"` // days that should have been paused

	ExitFee       string       `json:"exit_fee,omitempty"` // the manual charge
	ExitFeeCredit money.Amount `json:"exit_fee_credit_micro,omitempty"`
}

// find returns a settlement's credits and charges by the ledger and the documents as they are now.
func (s *Service) find(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, x *Settlement,
) (found difference, charges []timeline.Owed, _ error) {
	periods, err := s.periodsOf(ctx, tx, sub.ID)
	if err != nil {
		return found, nil, err
	}
	for _, days := range x.Paused {
		found.fees = append(found.fees, days.OfPause(periods)...)
	}
	if x.Fees == nil {
		return found, nil, nil
	}
	found.fees, charges = x.Fees.Settle(periods)
	since := x.Fees.Since.Truncate(time.Second).Add(-time.Microsecond)
	if found.extras, err = invoices.ExtrasAfter(ctx, tx, sub, periods, since); err != nil || x.ExitFeeCredit == 0 {
		return found, charges, err
	}
	fee := charged.Extra{Amount: x.ExitFeeCredit}
	if fee.Invoice, err = postpaid.InvoiceOf(ctx, tx, sub.Account, x.ExitFee); err != nil {
		return found, nil, err
	}
	if fee.Invoice != "" {
		v, err := s.invoices.Load(ctx, tx, fee.Invoice)
		if err != nil {
			return found, nil, err
		}
		fee.Line = 1 + slices.IndexFunc(v.Lines, func(l invoices.Line) bool { return l.Ref == x.ExitFee })
		if fee.Line == 0 {
			fee.Invoice = "" // its invoice is still a draft
		}
	}
	found.extras = append(found.extras, fee)
	return found, charges, nil
}

// Settle issues a correction's credit notes, and books its charges. The service must have ended, unless only paused
// days are credited.
func (s *Service) Settle(ctx context.Context, tx store.Tx, x *Settlement) error {
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", x.Subscription)
	if err != nil {
		return err
	}
	if _, err := s.refund(ctx, tx, []string{sub.Account}); err != nil {
		return err
	}
	var charges []timeline.Owed
	find := func() (found difference, err error) {
		found, charges, err = s.find(ctx, tx, &sub, x)
		return found, err
	}
	reason := func(ctx context.Context) string { return web.T(ctx, "Correction of an order") }
	if err := s.creditOvercharges(ctx, tx, sub.Account, find, reason); err != nil {
		return err
	}
	lines, err := chargeLines(ctx, tx, charges)
	if err != nil {
		return err
	}
	for _, l := range lines {
		zone, err := zones.Load(zones.Latest, l.Plan.Zone)
		if err != nil {
			return err
		}
		fee := timeline.PastFee{Plan: l.Plan, Component: l.Component, Amount: l.Amount, First: invoices.Day(l.From.In(zone))}
		fee.Last = later(fee.First, invoices.Day(l.To.In(zone)).AddDate(0, 0, -1))
		if err := s.BookPastFee(ctx, tx, sub.Account, sub.ID, fee); err != nil {
			return err
		}
	}
	return nil
}

// BookPastFee books a fee for earlier days, which no region charges.
func (s *Service) BookPastFee(ctx context.Context, tx store.Tx, account, subscription string, fee timeline.PastFee) error {
	for _, part := range fee.Plan.Split(fee.Component, 0, fee.Amount) {
		if part.Amount == 0 {
			continue
		}
		charge := postpaid.UsageCharge{
			ID: s.env.NewID(), Account: account, Subscription: subscription, Offering: fee.Plan.ID,
			Amount: part.Amount, Currency: fee.Plan.Currency, FirstDay: fee.First, LastDay: fee.Last,
			Due: s.env.Now().Truncate(time.Second), Description: part.Name, // the invoice translates it
		}
		charge.TaxCode, _ = fee.Plan.Earning(part.Name)
		if err := postpaid.BookUsage(ctx, tx, s.env, &charge); err != nil {
			return err
		}
	}
	return nil
}

func chargeLines(ctx context.Context, tx store.Tx, charges []timeline.Owed) (lines []change.Line, _ error) {
	var catalog timeline.Catalog
	if err := catalog.Read(ctx, tx, db.Column(charges, func(x timeline.Owed) string { return x.Offering })...); err != nil {
		return nil, err
	}
	for _, x := range charges {
		lines = append(lines, change.Line{Kind: change.Fee, Plan: catalog.Version(x.Offering, x.Version),
			Component: x.Component, From: x.From, To: x.Until, Supplied: x.From, Amount: x.Amount})
	}
	return lines, nil
}

// PreviewSettlement returns the lines of Settle. They include what the end of a running service will refund and charge.
// invoicesNow says that something must be invoiced before it can be credited.
func (s *Service) PreviewSettlement(
	ctx context.Context, tx store.Tx, x *Settlement,
) (lines []change.Line, invoicesNow bool, _ error) {
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", x.Subscription)
	if err != nil {
		return nil, false, err
	}
	found, owed, err := s.find(ctx, tx, &sub, x)
	if err != nil {
		return nil, false, err
	}
	err = s.eachPastCredit(ctx, tx, found.credits(), nil, func(v *invoices.Invoice, credits lineCredits) error {
		for _, n := range slices.Sorted(maps.Keys(credits)) {
			l, err := s.creditLine(ctx, tx, &sub, &v.Lines[n-1], credits[n], x.ExitFee)
			if err != nil {
				return err
			}
			lines = append(lines, l)
		}
		return nil
	})
	if err != nil {
		return nil, false, err
	}
	unbilled, err := s.unbilledCredits(ctx, tx, &sub, found)
	if err != nil {
		return nil, false, err
	}
	charges, err := chargeLines(ctx, tx, owed)
	lines = slices.Concat(lines, unbilled, charges)
	for i := range lines {
		lines[i].Subscription, lines[i].Due = sub.ID, s.env.Now().Truncate(time.Second).UTC()
	}
	return lines, len(unbilled) > 0, err
}

// creditLine describes the credit of an invoice's line. The credit includes tax.
func (s *Service) creditLine(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, l *invoices.Line, c *lineCredit, exitFee string,
) (change.Line, error) {
	plan, err := timeline.OnSale(ctx, tx, cmp.Or(l.Offering, sub.Offering), s.env.Now())
	if err != nil {
		return change.Line{}, err
	}
	zone, err := zones.Load(zones.Latest, plan.Zone)
	if err != nil {
		return change.Line{}, err
	}
	midnight := func(day time.Time) time.Time { return time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone) }
	out := change.Line{Kind: change.Credit, Plan: plan, Component: l.Component, Amount: -c.amount}
	switch {
	case exitFee != "" && l.Ref == exitFee:
		out.Kind = change.ExitFee
	case l.Kind == string(projection.OneTime):
		out.Kind, out.Supplied = change.OneTime, midnight(l.From)
		if l.NetPrice { // the card adds the tax
			out.Amount = -invoices.Spread(c.amount, []money.Amount{l.Net, l.Tax}, plan.Currency.MinorUnit())[0]
		}
	default:
		out.From, out.To = midnight(c.first), midnight(c.last.AddDate(0, 0, 1))
	}
	return out, nil
}

// unbilledCredits returns the lines for the credits of charges that are on no invoice yet.
func (s *Service) unbilledCredits(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, found difference,
) (lines []change.Line, _ error) {
	tax, err := s.TaxOf(ctx, tx, sub.Account)
	if err != nil {
		return nil, err
	}
	for _, o := range found.fees {
		p, c := o.Period, pastCredits([]timeline.Overcharge{o})[""][0]
		if c == nil {
			continue
		}
		l := change.Line{Kind: change.Refund, Plan: p.Plan.Offering, Component: p.Component,
			From: time.Unix(o.Days.From, 0), To: time.Unix(o.Days.To, 0), Supplied: p.From, Amount: -c.amount}
		if tax != nil {
			added, err := tax(l)
			if err != nil {
				return nil, err
			}
			l.Amount += added
		}
		l.Kind = change.Credit
		lines = append(lines, l)
	}
	for _, x := range found.extras {
		if x.Invoice != "" {
			continue
		}
		l := change.Line{Kind: change.OneTime, Component: x.Component, Supplied: s.env.Now(), Amount: -x.Amount}
		if x.Offering == "" {
			l.Kind = change.ExitFee
		}
		if l.Plan, err = timeline.OnSale(ctx, tx, cmp.Or(x.Offering, sub.Offering), s.env.Now()); err != nil {
			return nil, err
		}
		lines = append(lines, l)
	}
	return lines, nil
}

// OpenSince returns what is open of the invoices that an account has got since an instant, and when that is due.
func (s *Service) OpenSince(
	ctx context.Context, tx store.Tx, account string, since time.Time,
) (open money.Amount, due time.Time, _ error) {
	ids, err := invoices.IssuedSince(ctx, tx, account, since)
	if err != nil || len(ids) == 0 {
		return 0, due, err
	}
	found, err := s.invoices.LoadMany(ctx, tx, ids)
	for _, v := range found {
		if v.Account == account && v.Open > 0 {
			open, due = open+v.Open, later(due, v.Due)
		}
	}
	return open, due, err
}
