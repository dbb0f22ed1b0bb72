package billing

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/accounts"
	"meridian/central/office/care"
	"meridian/central/office/db"
	"meridian/central/office/internal/charges"
	"meridian/central/office/invoices"
	"meridian/central/office/projection"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/money"
	"meridian/internal/rating"
	"meridian/internal/tariff"
	"meridian/internal/web"
)

// pastFee is a fee that a service's end in the past reduces. All amounts are at the ledger's prices.
type pastFee struct {
	projection.Unbilled
	credit   money.Amount
	refunded bool
	pending  money.Amount // the refund that the region has yet to make
}

// pastFees returns what each fee would have cost less had the service ended at an instant, beyond its refunds. pending
// are the charges and refunds of the real end, if the ledger does not have them yet.
func (s *Service) pastFees(
	ctx context.Context, tx store.Tx, account, subscription string, at time.Time, pending []projection.Unbilled,
) (fees []*pastFee, _ error) {
	rows, err := projection.FeesSince(ctx, tx, account, subscription, at)
	if err != nil {
		return nil, err
	}
	for i, row := range slices.Concat(rows, pending) {
		if row.Kind == projection.Fee {
			fee := &pastFee{Unbilled: row}
			if fee.credit, err = s.unused(ctx, tx, &row, at); err != nil {
				return nil, err
			}
			fees = append(fees, fee)
		} else if fee := refundedFee(fees, &row); fee != nil {
			if fee.credit, fee.refunded = fee.credit+row.Amount, true; row.PeriodEnd.Before(at) && row.Day.After(fee.Day) {
				fee.credit = 0 // a pause or a plan change had ended it
			}
			if i >= len(rows) {
				fee.pending -= row.Amount
			}
		}
	}
	return slices.DeleteFunc(fees, func(f *pastFee) bool { return f.credit <= 0 }), nil
}

// refundedFee returns the oldest fee for a refund's instant that has had no refund, or else the newest.
func refundedFee(fees []*pastFee, r *projection.Unbilled) (found *pastFee) {
	for _, f := range fees {
		covers := !f.PeriodStart.After(r.PeriodEnd) && f.PeriodEnd.After(r.PeriodStart)
		if covers && f.Component == r.Component && (r.Offering == "" || f.Offering == r.Offering) {
			if found = f; !f.refunded {
				break
			}
		}
	}
	return found
}

// unused applies the cancellation rule that a fee had when its period began.
func (s *Service) unused(ctx context.Context, tx store.Tx, fee *projection.Unbilled, at time.Time) (money.Amount, error) {
	version, err := s.env.Core.Catalog.SoldAtTx(ctx, tx, fee.Offering, fee.PeriodStart.Unix())
	if err != nil {
		return 0, err
	}
	prices, err := rating.Compile(version, rating.Env{NoTables: true})
	if err != nil {
		return 0, fmt.Errorf("compile offering %s: %w", version.ID, err)
	}
	plan := contract.Plan{Offering: version, Rating: prices}
	return plan.Unused(fee.Component, fee.Amount, fee.PeriodStart.Unix(), fee.PeriodEnd.Unix(), at.Unix())
}

// pastCredits returns what to credit of an invoice's lines, with tax, and no more than is left of each.
func pastCredits(
	ctx context.Context, tx store.Tx, v *invoices.Invoice, fees []*pastFee,
) (out []invoices.LineCredit, _ error) {
	unit, most := v.Currency.MinorUnit(), v.Creditable()
	for i, l := range slices.Backward(v.Lines) {
		var credit, pending money.Amount
		for _, f := range fees {
			if f.Invoice == v.ID && f.isOn(&l) {
				part := min(f.credit, l.Exact-credit) // a change of the tax rate divides a fee in arrears
				credit, pending, f.credit = credit+part, pending+f.pending, f.credit-part
			}
		}
		if credit <= 0 || l.Amount <= 0 {
			continue
		}
		left, err := invoices.LineLeft(ctx, tx, v, i+1)
		if err != nil {
			return nil, err
		}
		withTax := func(a money.Amount) money.Amount {
			return invoices.Spread(l.Net+l.Tax, []money.Amount{a, l.Exact - a}, unit)[0]
		}
		most -= withTax(pending)
		if amount := min(withTax(credit), left-withTax(pending), most); amount > 0 {
			out, most = append(out, invoices.LineCredit{Line: i + 1, Amount: amount}), most-amount
		}
	}
	return out, nil
}

// isOn reports whether a line of the fee's invoice has it, or a part of it.
func (f *pastFee) isOn(l *invoices.Line) bool {
	if l.Kind != string(projection.Fee) || l.Subscription != f.Subscription || l.Offering != f.Offering ||
		l.Component != f.Component {
		return false
	}
	if l.Unit == invoices.UnitDays { // short periods share a line
		return !l.From.After(f.Day) && !l.To.AddDate(0, 0, 1).Before(f.Day)
	}
	const slack = 24 * time.Hour // the line has dates of the plan's time zone
	return l.From.After(f.PeriodStart.Add(-2*slack)) && l.To.Before(f.PeriodEnd.Add(slack))
}

func invoicesOf(fees []*pastFee) []string {
	return slices.Compact(slices.Sorted(slices.Values(db.Column(fees, func(f *pastFee) string { return f.Invoice }))))
}

// PastDaysEffect returns what CreditPastDays will credit for a running service, whose end has these lines. It leaves out
// the tax on net prices that are not invoiced yet. For the zero time it returns 0.
func (s *Service) PastDaysEffect(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, at time.Time, closing []care.PreviewLine,
) (total money.Amount, _ error) {
	if at.IsZero() {
		return 0, nil
	}
	plan, err := s.env.Core.Catalog.Latest(ctx, tx, "offering", sub.Offering)
	if err != nil {
		return 0, err
	}
	var pending []projection.Unbilled
	for _, l := range closing {
		amount, _ := money.Parse(l.Amount) // care has written it
		row := charges.New(&plan, projection.Fee, l.Component, amount, l.From)
		if row.PeriodStart, row.PeriodEnd = l.From, l.To; amount < 0 {
			row.Kind, row.Offering, row.PeriodEnd = projection.FeeRefund, "", l.From
		}
		pending = append(pending, charges.Split(&plan, row)...)
	}
	fees, err := s.pastFees(ctx, tx, sub.Account, sub.ID, at, pending)
	if err != nil {
		return 0, err
	}
	for _, f := range fees {
		if f.Invoice == "" {
			total += f.credit
		}
	}
	err = s.eachPastCredit(ctx, tx, fees, func(_ *invoices.Invoice, lines []invoices.LineCredit) error {
		for _, l := range lines {
			total += l.Amount
		}
		return nil
	})
	return total, err
}

func (s *Service) eachPastCredit(
	ctx context.Context, tx store.Tx, fees []*pastFee, do func(*invoices.Invoice, []invoices.LineCredit) error,
) error {
	for _, id := range slices.DeleteFunc(invoicesOf(fees), func(id string) bool { return id == "" }) {
		v, err := s.invoices.Load(ctx, tx, id)
		if err != nil {
			return err
		}
		lines, err := pastCredits(ctx, tx, v, fees)
		if err == nil && len(lines) > 0 {
			err = do(v, lines)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// CreditPastDays issues the credit notes for ended services whose last day ended at an earlier instant. A note names its
// invoice, so the account is invoiced first if one of the fees needs that.
func (s *Service) CreditPastDays(
	ctx context.Context, tx store.Tx, account string, subscriptions []string, at time.Time,
) error {
	if _, err := s.refund(ctx, tx, []string{account}); err != nil {
		return err
	}
	for _, id := range subscriptions {
		fees, err := s.pastFees(ctx, tx, account, id, at, nil)
		if err == nil && slices.Contains(invoicesOf(fees), "") {
			if err := s.InvoiceNow(ctx, tx, account); err != nil {
				return err
			}
			fees, err = s.pastFees(ctx, tx, account, id, at, nil)
		}
		if err != nil {
			return err
		}
		err = s.eachPastCredit(ctx, tx, fees, func(v *invoices.Invoice, lines []invoices.LineCredit) error {
			return s.issuePastCredit(ctx, tx, v, lines, at)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) issuePastCredit(
	ctx context.Context, tx store.Tx, v *invoices.Invoice, lines []invoices.LineCredit, at time.Time,
) error {
	id := v.Lines[lines[0].Line-1].Offering
	plans, err := s.loadOfferings(ctx, tx, []string{id})
	if err != nil {
		return err
	}
	words, lastDay := s.inLanguage(ctx, v.Language), invoices.Day(at.In(plans[id].zone))
	reason := web.Plain(web.T(words, "The last day of service was {date}.", web.Date(words, lastDay)))
	note, err := invoices.CreditNote(ctx, tx, v, invoices.Credit{Reason: reason, Lines: lines})
	if err != nil {
		return err
	}
	return s.invoices.Issue(ctx, tx, []*invoices.Invoice{note})
}

// namePastFee words the charge for a start in the past like the fee that its description names.
func (o *offering) namePastFee(ctx context.Context, l *invoices.Line) {
	name := l.Description
	if o.Part(name) != nil || slices.ContainsFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Name == name }) {
		l.Component, l.Description = name, describe(ctx, lineKey{kind: projection.Fee, component: name, late: true}, o)
	}
}
