package parallel

import (
	"cmp"
	"slices"
	"time"

	"meridian/central/office/kit/calendar"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// The functions that begin a span set its from. It is never if the span cannot be replayed.

// afterLastChange returns the position of the first fee after the last change that the fees show: two odd fees in a row,
// or one at another plan's price. Any other odd fee between two right ones is a difference, and so are those at the end.
func (r *Replay) afterLastChange(fees []Entry, right func(*Entry) bool) int {
	for i, later := len(fees)-1, false; i >= 0; i-- {
		is := right(&fees[i])
		if !is && later && (i == 0 || !right(&fees[i-1]) || r.listed(&fees[i])) {
			return i + 1
		}
		later = is
	}
	return 0
}

// listed reports whether a fee has the price of any plan.
func (r *Replay) listed(e *Entry) bool {
	return slices.ContainsFunc(r.prices, func(price money.Amount) bool { return r.near(e.Amount, price) || r.isShare(e, price) })
}

func (r *Replay) near(a, b money.Amount) bool { return max(a-b, b-a) <= r.currency.MinorUnit() }

// isShare reports whether a fee is its day's share of a monthly price, in a month of its real length or of 30 days.
func (r *Replay) isShare(e *Entry, price money.Amount) bool {
	const shortest, usual, longest = 28, 30, 31
	if unit := r.currency.MinorUnit(); e.Amount < price/longest-unit || e.Amount > price/shortest+unit || r.near(e.Amount, price) {
		return false
	}
	year, month, _ := time.Unix(e.At+hour, 0).In(r.zone).Date()
	days := money.Amount(time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day())
	return r.near(e.Amount, price/days) || r.near(e.Amount, price/usual)
}

// beginWithoutFee begins the span of a service that the old system has not charged since the period began.
func (r *Replay) beginWithoutFee(a *Account, x *span, t tenure) {
	s := &a.Services[x.service]
	x.from = r.billingDay(s, x, max(x.from, unix(s.Since), unix(s.StartsAt)))
	if !t.present || a.closed(s) || unix(s.FreeUntil) > x.from {
		x.from = never
	}
}

// beginWithFee begins a span with the first of its tenure's fees since the last change.
func (r *Replay) beginWithFee(a *Account, x *span, t tenure, all []Entry) {
	s, fees := &a.Services[x.service], between(all, t.interval)
	daily := func(e *Entry) bool { return x.monthly() && r.isShare(e, x.price) }
	right := func(e *Entry) bool { return r.near(e.Amount, x.price) || daily(e) }
	if fees = between(fees[r.afterLastChange(fees, right):], interval{x.from, never}); len(fees) == 0 {
		x.from = never
		return
	}
	first, last := &fees[0], &fees[len(fees)-1]
	changedSince := !right(last) && r.listed(last) && unix(s.PaidUntil) < r.extracted
	if changedSince || !t.present && !right(first) {
		x.from = never
		return
	}
	if x.from = first.At; right(first) {
		x.known, x.shown = Daily, x.shown.with(Daily, daily(first))
	}
	r.seeArrears(s, x, all[len(all)-1].At)
	if x.adapt(0).Has(Arrears) {
		x.from = r.addPeriods(x.from, x.every, -1)
	}
}

// seeArrears notes whether a service's last fee was for the days before it, or for those after it.
func (r *Replay) seeArrears(s *Service, x *span, lastFee int64) {
	const margin = 3 * day
	paidUntil, next := unix(s.PaidUntil), r.addPeriods(lastFee, x.every, 1)
	running := statusIs(s.Status, "", "active") && s.EndsAt.IsZero() && next > r.extracted
	switch {
	case x.shown.Has(Daily), paidUntil > lastFee+margin && s.FreeUntil.IsZero():
		x.known |= Arrears
	case running && next-lastFee > 4*margin && paidUntil <= lastFee+hour && paidUntil > lastFee-margin:
		x.known, x.shown = x.known|Arrears, x.shown|Arrears
	}
}

// beginWithSharedFee finds the start of a span whose account is charged for several services at once. It is the
// service's first billing day since the last change of the sum.
func (r *Replay) beginWithSharedFee(a *Account, x *span, t tenure, fees []Entry) {
	right := func(e *Entry) bool {
		var all, frequent money.Amount
		for i := range a.Services {
			s := &a.Services[i]
			terms := r.termsOf(&s.Subscription, time.Unix(e.At, 0))
			if terms == nil {
				continue
			}
			served := e.At + day/2
			if terms.Plan.Arrears {
				served = r.addPeriods(served, tariff.Period{Unit: tariff.Month, Count: 1}, -1)
			}
			if unix(s.Since) > served || cmp.Or(a.end(s), never) <= served {
				continue
			}
			price := terms.Plan.WithTax(terms.Plan.Price, string(r.currency))
			if all += price; isMonthly(&terms.Plan) {
				frequent += price
			}
		}
		return r.near(e.Amount, all) || r.near(e.Amount, frequent)
	}
	const early = 5 * day // an invoice may be issued some days after its period begins
	s, first := &a.Services[x.service], fees[r.afterLastChange(fees, right)].At-early
	first = max(first, x.from)
	if x.way().Has(Arrears) {
		first = r.addPeriods(first, x.every, -1)
	}
	x.from = r.billingDay(s, x, max(first, unix(s.Since), unix(s.FreeUntil)))
	if end := a.end(s); end != 0 && x.way().Has(Arrears) { // its last fee is on an invoice that is replayed
		x.until, x.terminated = min(end, r.until), end < r.until
	}
	if a.closed(s) && a.end(s) == 0 {
		x.until = min(x.until, unix(s.PaidUntil)-day)
	}
	if !t.present {
		x.from = never
	}
}

func isMonthly(p *pack.Plan) bool {
	every, _ := period(p.Period)
	return every == tariff.Period{Unit: tariff.Month, Count: 1}
}

// billingDay returns the first start of a period, counted back from paid_until, that is not before an instant.
func (r *Replay) billingDay(s *Service, x *span, notBefore int64) int64 {
	const farthest = 50 * 366 * day
	paidUntil := min(unix(s.PaidUntil), r.extracted+farthest)
	start := max(paidUntil, notBefore)
	for n := 1; r.addPeriods(paidUntil, x.every, -n) >= notBefore; n++ {
		start = r.addPeriods(paidUntil, x.every, -n)
	}
	return start
}

func (r *Replay) addPeriods(at int64, every tariff.Period, n int) int64 {
	t, n := time.Unix(at, 0).In(r.zone), n*every.Count
	switch every.Unit {
	case tariff.Day:
		return t.AddDate(0, 0, n).Unix()
	case tariff.Week:
		return t.AddDate(0, 0, 7*n).Unix()
	case tariff.Year:
		n *= 12
	}
	return calendar.AddMonths(t, n).Unix()
}
