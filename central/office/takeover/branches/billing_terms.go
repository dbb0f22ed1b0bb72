package branches

import (
	"context"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

const (
	maxBillingDay = 31
	maxDaysToPay  = 365
)

// isPostpaid reports whether an account becomes postpaid, as lasting credit makes it.
func isPostpaid(a *pack.Account) bool {
	return a.Postpaid || a.CreditUntil.IsZero() && (a.Unlimited || a.CreditLimit != 0)
}

func (l *loader) readBillingRules(ctx context.Context, tx store.Tx) (err error) {
	l.taxes, err = l.readTaxes(ctx, tx, l.branch.Region)
	return err
}

func (w *worker) midnight(t time.Time) time.Time {
	year, month, day := t.In(w.pack.Location()).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, w.pack.Location())
}

// byMonths reports whether an offering's first fee falls due on a day of the month.
func byMonths(o *tariff.Offering) bool {
	if o == nil || len(o.Recurring) == 0 {
		return false
	}
	return o.Recurring[0].Every.Unit == tariff.Month || o.Recurring[0].Every.Unit == tariff.Year
}

// keepPeriods makes a service's periods continue those of the old system. If its next period has begun, as it has for
// a fee in arrears, the region charges it like a backdated start.
func (l *loader) keepPeriods(u *unit, sub *oldSubscription, out *imports.MigratedSubscription, o *tariff.Offering) {
	invoiced := u.Postpaid || u.BillingDay != 0 || sub.Terms.Arrears
	if !invoiced || len(o.Recurring) == 0 {
		return
	}
	if byMonths(o) && out.PaidUntil != 0 { // a fee after midnight would miss that day's invoice; 23:59 means the next day
		out.PaidUntil = l.midnight(time.Unix(out.PaidUntil, 0).Add(time.Minute)).Unix()
	}
	next, extracted := time.Unix(out.PaidUntil, 0).In(l.pack.Location()), l.midnight(l.pack.Branch.ExtractedAt)
	if next.After(l.Now()) || sub.StartsAt.After(l.Now()) {
		return
	}
	running := statusOf(&sub.Subscription) == "active" && (sub.EndsAt.IsZero() || sub.EndsAt.After(l.Now()))
	switch {
	case !sub.Terms.Arrears:
		if running && len(o.OneTime) == 0 && !next.Before(extracted) {
			out.FirstDay = out.PaidUntil
		}
	case !running:
		if l.ranSinceExtract(&sub.Subscription, next) {
			u.note(Error, sub.Origin, "the service has ended or resumed since the extract, so some days in arrears would never be charged",
				"charge those days in the old system, and extract again")
		}
	case periodEnd(next, sub.Terms.Period).Before(extracted):
		u.note(Error, sub.Origin, "the fee is in arrears, and paid_until is missing or more than a period ago",
			"give the first day that the old system has not charged")
	case len(o.OneTime) > 0:
		u.note(Error, sub.Origin, "the fee is in arrears, and its offering has a set-up charge",
			"map the plan to an offering without one, or grandfather it")
	default:
		out.FirstDay = out.PaidUntil
	}
}

// ranSinceExtract reports whether a stopped service has uncharged days because it ended or resumed after the extract.
// The check finds the uncharged days of services that had stopped before it.
func (w *worker) ranSinceExtract(sub *pack.Subscription, paidUntil time.Time) bool {
	extracted := w.pack.Branch.ExtractedAt
	resumed := sub.PausedUntil.After(extracted) && sub.PausedUntil.Before(w.midnight(w.Now()))
	ended := sub.EndsAt.After(later(extracted, paidUntil)) && !sub.EndsAt.After(w.Now())
	return resumed || ended
}

// keepBasis converts a subscription's discount to the tax basis of its offering.
func (l *loader) keepBasis(u *unit, sub *oldSubscription, o *tariff.Offering) {
	if l.taxes.net(o) && !isPostpaid(&u.Account) {
		u.note(Error, sub.Origin, "the offering has net prices, and the account is prepaid",
			"map the plan to an offering whose prices include tax, or make the account postpaid")
	}
	l.taxes.convertDiscount(&sub.Subscription, &sub.Terms, o)
}

// convertDiscount keeps a percentage unless rounding twice has given the old system another cent.
func (t *taxes) convertDiscount(sub *pack.Subscription, old *pack.Plan, o *tariff.Offering) {
	if sub.DiscountAmount < 0 || t.net(o) == old.NetPrice {
		return
	}
	if t.net(o) {
		sub.DiscountAmount = o.Currency.Round(scaled(sub.DiscountAmount, tariff.Hundred, tariff.Hundred+t.rateOf(o)))
		return
	}
	currency := string(o.Currency)
	list, paid := old.WithTax(old.Price, currency), sub.OldFee(*old, time.Time{}, currency)
	sub.DiscountAmount = old.WithTax(sub.DiscountAmount, currency)
	if fees(o) == list && discounted(*sub, list, time.Time{}, o.Currency) != paid {
		sub.DiscountPercent, sub.DiscountAmount = "", list-paid
	}
}

// discounted applies a subscription's discount to another price, as the old system would.
func discounted(sub pack.Subscription, price money.Amount, at time.Time, currency money.Currency) money.Amount {
	sub.Price = &price
	return sub.OldPrice(pack.Plan{}, at, string(currency))
}

// lastInvoice returns nil if there is none. The entries are sorted, newest first.
func (u *unit) lastInvoice() *oldEntry {
	if i := slices.IndexFunc(u.entries, func(e oldEntry) bool { return e.Side == invoice }); i >= 0 {
		return &u.entries[i]
	}
	return nil
}

// keepProfile decides on an account's billing day and days to pay. Where the package does not state them, a postpaid
// account has the day of its first monthly fee, and the term of its last invoice.
func (l *loader) keepProfile(u *unit) runs.KeptProfile {
	p := runs.KeptProfile{Account: u.target.ID, Day: int(u.BillingDay), TermDays: -1}
	if u.BillingDay < 0 || u.BillingDay > maxBillingDay {
		u.note(Error, u.Origin, "billing_day is not a day of the month", "write a number from 1 to 31")
	}
	for i, sub := range u.target.Subscriptions {
		o := l.offeringOf[u.subscriptions[i].Key]
		continues := sub.PaidUntil > l.Now().Unix() || sub.FirstDay != 0
		if p.Day == 0 && u.Postpaid && continues && byMonths(o) && o.Recurring[0].Anchor != tariff.Calendar {
			p.Day = time.Unix(sub.PaidUntil, 0).In(l.pack.Location()).Day()
		}
	}
	if p.Day != 0 {
		p.Zone = l.pack.Branch.Zone
	}
	if u.DaysToPay != "" {
		days, err := strconv.ParseUint(u.DaysToPay, 10, 16)
		if p.TermDays = int(days); err != nil || days > maxDaysToPay {
			u.note(Error, u.Origin, "days_to_pay is not a payment term", "write a whole number from 0 to 365")
		}
	} else if last := u.lastInvoice(); last != nil && u.Postpaid {
		day := func(t time.Time) time.Time { return invoices.Day(t.In(l.pack.Location())) }
		if days := day(last.Due).Sub(day(last.At)) / (24 * time.Hour); days > 0 && days <= maxDaysToPay {
			p.TermDays = int(days)
		}
	}
	return p
}

// termDays returns the days to pay of the debts that have no due date.
func (u *unit) termDays() int {
	if u.profile.TermDays < 0 {
		return invoices.DefaultTermDays
	}
	return u.profile.TermDays
}

func writeProfiles(ctx context.Context, tx store.Tx, units []unit) error {
	var kept []runs.KeptProfile
	for i := range units {
		if p := units[i].profile; p.Day != 0 || p.TermDays >= 0 {
			kept = append(kept, p)
		}
	}
	return runs.KeepProfiles(ctx, tx, kept)
}
