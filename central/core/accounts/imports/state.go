package imports

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// maxPaidYears bounds paid_until. A later date stands for "never" in most systems.
const maxPaidYears = 3

const secondsPerDay = 24 * 60 * 60

// status is the state in which the old system has left a service.
type status int

const (
	unknownStatus status = iota
	active
	suspended // until a payment
	blocked   // until staff lift it
	closed
)

// statusOf reads a row's status. It takes no 0 or 1, because systems use them in opposite senses.
func statusOf(r *Row) status {
	switch strings.ToLower(r.Status) {
	case "", "active", "enabled", "aktiv", "активен", "активна", "активный", "включен", "включён", "نشط", "مفعل":
		return active
	case "suspended", "unpaid", "expired", "приостановлен", "موقوف":
		return suspended
	case "blocked", "barred", "disabled", "inactive", "paused", "frozen", "gesperrt",
		"заблокирован", "заблокирована", "отключен", "отключён", "заморожен", "محظور", "معطل":
		return blocked
	case "closed", "terminated", "cancelled", "canceled", "deleted", "archived", "расторгнут", "закрыт", "ملغى":
		return closed
	}
	return unknownStatus
}

// checkState checks a row's status and paid time.
func (b *batch) checkState(c *fault.Collector, r *Row) {
	switch statusOf(r) {
	case unknownStatus:
		c.Add(refusal("status", "unknown status", "write active, suspended (until a payment) or blocked (until staff lift it)"))
	case closed:
		c.Add(refusal("status", "an import takes no ended service", "remove the row, or write blocked to keep its balance"))
	case active, suspended, blocked:
	}
	if r.PaidUntil == "" {
		return
	}
	last, err := time.Parse(time.DateOnly, r.PaidUntil)
	switch {
	case err != nil:
		c.Add(refusal("paid_until", "not a date", "write a date such as 2027-01-31, or leave it empty"))
	case last.After(time.UnixMicro(b.now).AddDate(maxPaidYears, 0, 0)):
		c.Add(refusal("paid_until", "the day is more than three years ahead", "write the last day that was really paid"))
	}
}

// continueService makes a new subscription continue the old system's service. Its region then charges no set-up, and
// no fee before the paid time ends. balance is the account's opening balance.
func (b *batch) continueService(sub *accounts.Subscription, r *Row, a *account, balance money.Amount) {
	o, now := b.offerings[r.Offering], time.UnixMicro(b.now)
	sub.CutOver, sub.PaidUntil = now.Unix(), paidEnd(r, o)
	switch state := statusOf(r); {
	case state == suspended && advanceFees(o) > 0 && balance <= 0 && sub.PaidUntil <= sub.CutOver && !a.cash.Terms.Postpaid:
		// Its unpaid fee stops it, and a payment resumes it.
	case state != active:
		sub.Barred = true
		b.result.Blocked++
	case r.PaidUntil == "" && advanceFees(o) > 0 && balance < advanceFees(o)+b.feesDue(a) && !a.cash.Terms.Postpaid:
		// A subscriber who is online with less than a fee has been charged for the running period.
		sub.PaidUntil = runningPeriodEnd(o, sub.Since, now)
		b.result.AssumedPaid++
	}
}

// feesDue sums the fees that an account's other services take from its opening balance.
func (b *batch) feesDue(a *account) (sum money.Amount) {
	for i := range a.subscriptions {
		sub := &a.subscriptions[i]
		if o := b.offerings[sub.Offering]; o != nil && !sub.Terminated && !sub.Barred && sub.PaidUntil <= sub.CutOver {
			sum += advanceFees(o)
		}
	}
	return sum
}

func inAdvance(fee tariff.Recurring) bool { return fee.Due != tariff.Arrears && fee.Price > 0 }

func advanceFees(o *tariff.Offering) (sum money.Amount) {
	for _, fee := range o.Recurring {
		if inAdvance(fee) {
			sum += fee.Price
		}
	}
	return sum
}

// paidEnd returns the end of a row's last paid day in Unix seconds, or 0 if the row names none. o may be nil.
func paidEnd(r *Row, o *tariff.Offering) int64 {
	last, err := time.Parse(time.DateOnly, r.PaidUntil)
	if err != nil || o == nil || last.Year() <= 1970 {
		return 0
	}
	day := dayNumber(last)
	// A fee that cannot be prorated would skip a whole period for its first day, so that day is the first unpaid one.
	skips := slices.ContainsFunc(o.Recurring, func(fee tariff.Recurring) bool {
		begin, next := rating.Billing(&fee, day, day)
		return fee.Anchor == tariff.Calendar && !contract.Prorates(&fee) && begin == day && next > day+1
	})
	if !skips {
		day++
	}
	return midnight(day, zoneOf(o))
}

// runningPeriodEnd returns when the next fee in advance falls due. An anniversary counts from since. Without since,
// the billing day is not known, and the period ends within a month.
func runningPeriodEnd(o *tariff.Offering, since int64, now time.Time) int64 {
	zone := zoneOf(o)
	now = now.In(zone)
	today := dayNumber(now)
	start := min(dayNumber(time.Unix(cmp.Or(since, now.Unix()), 0).In(zone)), today)
	var ends []int64
	for _, fee := range o.Recurring {
		if !inAdvance(fee) {
			continue
		}
		_, next := rating.Billing(&fee, start, today)
		if fee.Anchor != tariff.Calendar && since == 0 {
			next = min(next, dayNumber(now.AddDate(0, 1, 0)))
		}
		ends = append(ends, next)
	}
	return midnight(slices.Min(ends), zone)
}

// dayNumber counts the days from 1970-01-01 to the date of t in its own zone.
func dayNumber(t time.Time) int64 {
	year, month, day := t.Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / secondsPerDay
}

func midnight(day int64, zone *time.Location) int64 {
	return time.Date(1970, time.January, 1+int(day), 0, 0, 0, 0, zone).Unix()
}

// zoneOf returns an offering's time zone, which was validated when it was published.
func zoneOf(o *tariff.Offering) *time.Location {
	zone, err := zones.Load(zones.Latest, cmp.Or(o.Zone, "UTC"))
	if err != nil {
		return time.UTC
	}
	return zone
}
