package branches

import (
	"slices"
	"time"

	"meridian/central/office/takeover/branches/internal/bills"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// lastBill returns the invoices of the last day that has any or, without invoices, the last month of charges. It is
// zero if the account has neither.
func (l *loader) lastBill(u *unit) (last bill) {
	side, entries := charge, withoutCancelled(u.entries)
	if slices.ContainsFunc(entries, func(e oldEntry) bool { return e.Side == invoice }) {
		side = invoice
	}
	var from time.Time
	for _, e := range entries {
		if e.Side != side {
			continue
		}
		if last.at.IsZero() {
			last.at = l.midnight(e.At)
			if from = last.at; side == charge {
				from = monthUpTo(last.at)
			}
		}
		if !e.At.Before(from) {
			last.total += e.Amount
		}
	}
	return last
}

// withoutCancelled leaves out each invoice that a later credit note of the same amount has cancelled. The newest
// entry comes first.
func withoutCancelled(entries []oldEntry) (kept []oldEntry) {
	notes := map[money.Amount]int{}
	for _, e := range entries {
		switch {
		case e.Side == creditNote:
			notes[e.Amount]++
		case e.Side == invoice && notes[e.Amount] > 0:
			notes[e.Amount]--
		default:
			kept = append(kept, e)
		}
	}
	return kept
}

// monthUpTo returns the first day of the month that ends with a day.
func monthUpTo(day time.Time) time.Time { return day.AddDate(0, 0, 1).AddDate(0, -1, 0) }

// causeOf explains how an account's next bills differ from its last one.
func (l *loader) causeOf(u *unit, last bill, next []bill) string {
	anyService := func(test func(oldSubscription) bool) bool { return slices.ContainsFunc(u.subscriptions, test) }
	horizon := l.Now().AddDate(0, billsShown+1, 0)
	if len(next) == billsShown {
		horizon = next[billsShown-1].at.AddDate(0, 0, 1)
	}
	all := func(expected func(bill) money.Amount) bool {
		return !slices.ContainsFunc(next, func(b bill) bool { return b.total != expected(b) })
	}
	agreed := func(b bill) money.Amount { return l.agreedFees(u, b.at) }
	asAgreed := all(agreed) && (len(next) > 0 || l.agreedFees(u, l.Now()) == 0)
	switch missed := l.missedFees(u, l.Now()); {
	case anyService(l.otherPrice), anyService(l.otherNextPrice):
		return bills.Price
	case anyService(l.otherTax):
		return bills.Tax
	case anyService(func(s oldSubscription) bool {
		return statusOf(&s.Subscription) != "active" || s.StartsAt.After(l.Now())
	}):
		return bills.Stopped
	case anyService(func(s oldSubscription) bool { return !s.EndsAt.IsZero() && s.EndsAt.Before(horizon) }):
		return bills.Leaving
	case last.at.IsZero() && len(next) > 0:
		return bills.First
	case u.Postpaid && u.lastInvoice() != nil && len(next) > 0 && !sameDay(last.at, next[0].at) && !u.began(last):
		return bills.Day
	case all(func(bill) money.Amount { return last.total }) && (len(next) > 0 || last.total == 0):
		return bills.Same
	case l.unevenPeriods(u):
		return bills.Periods
	case missed > 0 && len(next) > 0 && next[0].total == agreed(next[0])+missed:
		return bills.Day
	case !asAgreed:
		return bills.Unexplained
	case anyService(func(s oldSubscription) bool { return s.Next != nil && s.Next.From.Before(horizon) }):
		return bills.NextPlan
	case agreed(last) == last.total:
		return bills.Discount
	case u.began(last) || agreed(last)+u.extras(last) == last.total:
		return bills.Extras
	}
	return bills.Unexplained
}

// agreedFees returns one period's fees of each service by the old system's rules, for a bill on a day.
func (l *loader) agreedFees(u *unit, day time.Time) (sum money.Amount) {
	for i := range u.subscriptions {
		sub, begins := &u.subscriptions[i], day
		if sub.Terms.Arrears {
			begins = day.AddDate(0, -1, 0)
		}
		sum += l.agreedFee(sub, begins)
	}
	return sum
}

func (l *loader) agreedFee(sub *oldSubscription, begins time.Time) money.Amount {
	switch {
	case begins.Before(sub.FreeUntil):
		return 0
	case sub.Steps.Change.Offering != "" && !begins.Before(l.midnight(sub.Steps.Change.day())):
		discounted := sub.Subscription
		discounted.Price = nil
		return discounted.OldFee(sub.Next.Terms, begins, l.pack.Branch.Currency)
	case sub.DiscountUntil.IsZero() || begins.Before(sub.DiscountUntil):
		return sub.Pays
	}
	return sub.Terms.WithTax(sub.Terms.Price, l.pack.Branch.Currency)
}

func (l *loader) otherPrice(sub oldSubscription) bool {
	o := l.offeringOf[sub.Key]
	old, err := parallel.Draft("old", sub.Terms, o.Currency, o.Zone)
	if err != nil {
		return true
	}
	if len(old.Recurring) > 0 && len(o.Recurring) > 0 {
		fee := &o.Recurring[0]
		if fee.Every != old.Recurring[0].Every || (fee.Due == tariff.Arrears) != sub.Terms.Arrears {
			return true
		}
	}
	return l.taxes.gross(o, fees(o)) != sub.Terms.WithTax(sub.Terms.Price, l.pack.Branch.Currency)
}

func (l *loader) otherNextPrice(sub oldSubscription) bool {
	return sub.Steps.Change.Offering != "" && l.otherPrice(oldSubscription{Key: sub.Next.Key, Terms: sub.Next.Terms})
}

func (l *loader) otherTax(sub oldSubscription) bool {
	o := l.offeringOf[sub.Key]
	return sub.Terms.TaxRate != "" && len(o.Recurring) > 0 && taxRate(sub.Terms.TaxRate) != l.taxes.rateOf(o)
}

// unevenPeriods reports whether the account's bills do not each have every fee once.
func (l *loader) unevenPeriods(u *unit) bool {
	return slices.ContainsFunc(u.subscriptions, func(sub oldSubscription) bool {
		o := l.offeringOf[sub.Key]
		if !byMonths(o) {
			return len(o.Recurring) > 0
		}
		return len(u.subscriptions) > 1 && o.Recurring[0].Every != tariff.Period{Unit: tariff.Month, Count: 1}
	})
}

// sameDay reports whether two dates have one billing day. A short month uses its last day.
func sameDay(a, b time.Time) bool {
	if a.Day() > b.Day() {
		a, b = b, a
	}
	return a.Day() == b.Day() || a.AddDate(0, 0, 1).Day() == 1
}

// began reports whether a service is so new that the last bill cannot have had a regular period of it.
func (u *unit) began(last bill) bool {
	return slices.ContainsFunc(u.subscriptions, func(s oldSubscription) bool { return !s.Since.Before(monthUpTo(last.at)) })
}

// extras sums the charges other than fees in the month up to a bill.
func (u *unit) extras(last bill) (sum money.Amount) {
	for _, e := range u.entries {
		billed := !e.At.Before(monthUpTo(last.at)) && e.At.Before(last.at.AddDate(0, 0, 1))
		if e.Side == charge && e.Kind != "fee" && billed {
			sum += e.Amount
		}
	}
	return sum
}
