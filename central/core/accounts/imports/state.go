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

// assumesPaid reports whether a row's running period counts as paid. The old system has charged it unless the row
// says otherwise, by a paid_until or as suspended for an unpaid fee. The balance says nothing about that.
func assumesPaid(r *Row, o *tariff.Offering) bool {
	return r.PaidUntil == "" && (statusOf(r) != suspended || o != nil && o.IntoDebt == tariff.DebtAlways)
}

// checkPaidTime refuses a new row whose paid time is neither given nor can be derived.
func (b *batch) checkPaidTime(c *fault.Collector, r *Row) {
	o := b.offerings[r.Offering]
	if o == nil || !assumesPaid(r, o) {
		return
	}
	since, _ := time.Parse(time.RFC3339, r.Since) // zero for an empty cell; checkFormats reports a bad one
	if _, known := RunningPeriodEnd(o, since.Unix(), time.UnixMicro(b.now)); !known {
		c.Add(refusal("paid_until", "the row does not say when the offering's fee is next due",
			"add the column paid_until with the last day that the old system has charged"))
	}
}

// continueService makes a new subscription continue the old system's service. Its region then charges no set-up, and
// no fee before the paid time ends. balance is the account's opening balance.
func (b *batch) continueService(sub *accounts.Subscription, r *Row, a *account, balance money.Amount) {
	o, now := b.offerings[r.Offering], time.UnixMicro(b.now)
	sub.CutOver, sub.PaidUntil = now.Unix(), paidEnd(r, o)
	hasFee := slices.ContainsFunc(o.Recurring, inAdvance)
	if hasFee && assumesPaid(r, o) {
		sub.PaidUntil, _ = RunningPeriodEnd(o, sub.Since, now) // checkPaidTime has refused an unknown end
		due := time.Unix(sub.PaidUntil, 0).In(zoneOf(o)).Format(time.DateOnly)
		b.result.AssumedPaid++
		b.result.FirstFeesBy = max(b.result.FirstFeesBy, due)
	}
	switch state := statusOf(r); {
	case state == suspended && hasFee && balance <= 0 && sub.PaidUntil <= sub.CutOver && !a.cash.Terms.Postpaid:
		// Its unpaid fee stops it, and a payment resumes it.
	case state == suspended && o.IntoDebt != "" && balance < 0 && !a.cash.Terms.Postpaid:
		// Its debt stops it.
	case state != active:
		sub.Barred = true
		b.result.Blocked++
	}
}

func inAdvance(fee tariff.Recurring) bool { return fee.Due != tariff.Arrears && fee.Price > 0 }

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

// RunningPeriodEnd returns the paid time of an imported service that states none: the end of the period that runs at
// now, or 0 if the offering has no fee in advance. Times are Unix seconds.
//
// An anniversary counts from since. known is false if it needs since and has none, or if the fees end on different
// days: any guess would then charge days twice, or give them away.
func RunningPeriodEnd(o *tariff.Offering, since int64, now time.Time) (end int64, known bool) {
	zone := zoneOf(o)
	today := dayNumber(now.In(zone))
	start := today
	if since > 0 {
		start = min(dayNumber(time.Unix(since, 0).In(zone)), today)
	}
	for _, fee := range o.Recurring {
		if !inAdvance(fee) {
			continue
		}
		_, next := rating.Billing(&fee, start, today)
		needsSince := fee.Anchor != tariff.Calendar && next > today+1
		if needsSince && since <= 0 || end != 0 && end != midnight(next, zone) {
			return 0, false
		}
		end = midnight(next, zone)
	}
	return end, true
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
