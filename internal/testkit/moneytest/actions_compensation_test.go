package moneytest

import (
	"fmt"
	"slices"
	"time"
)

// compensateOutage credits some whole days of the paid period, in which the account took no step.
func compensateOutage(t *turn) string {
	if f := t.onlyFee(); f == nil || f.paid == nil || t.limit.tight || t.service.lapsed || t.service.paused {
		return ""
	}
	if t.service.inDebt || t.service.plan.intoDebt != "" {
		return ""
	}
	paid := t.service.fees[0].paid
	first := max(t.recentDay(20), t.lastStep+1, paid.from+1, paid.unused().begin.day()+1)
	if first >= t.today || paid.exact == 0 || t.chargedTwiceOn(paid) {
		return ""
	}
	from, to := first.inBerlin(), t.today.inBerlin()
	id := t.pastOutage(object{"customers": []string{t.service.login}}, from, to)
	m := t.mass(object{"action": "compensate", "outage": id, "declared_time": first%2 == 0}, "") // both are the same here
	t.same(fmt.Sprint("the rows that failed ", m.Notes), m.Rows["failed"], 0)
	paid.outages = append(paid.outages, &lostTime{from: first, until: t.today})
	if paid.debt != nil {
		t.creditLostHours(paid)
	} else if t.prepaid {
		t.invoice()
	} else { // a change today could move hours of the outage to another fee, as in TestTheRulesOfCompensation
		t.quietUntil = (t.today + 1).start()
	}
	return "compensate an outage since " + first.String()
}

// chargedTwiceOn reports whether another fee of the service shares a fee's line, or pays for its days too.
func (a *account) chargedTwiceOn(paid *charge) bool {
	return paid.value != paid.exact || slices.ContainsFunc(a.history, func(c *charge) bool {
		refunded := slices.ContainsFunc(a.history, func(r *charge) bool { return r.reduces == c })
		return c != paid && c.service == paid.service && c.kind == fee &&
			(c.from == paid.from || c.end > paid.begin && !refunded)
	})
}

func (d day) inBerlin() time.Time {
	year, month, date := d.time().Date()
	return time.Date(year, month, date, 0, 0, 0, 0, berlin())
}

// lostTime is an outage of whole days.
type lostTime struct {
	from, until day
	given       *amount // at the ledger's prices; nil until the fee is invoiced
}

func (l *lostTime) hoursFrom(d day) int64 {
	return max(int64(l.until.inBerlin().Sub(max(d, l.from).inBerlin())/time.Hour), 0)
}

// worth is the price of the lost hours with a tax on top, rounded once.
func (l *lostTime) worth(money currency, c *charge, tax rate) amount {
	hours := int64(24 * (c.end - c.begin) / oneDay)
	price := c.exact / money.coin * amount(hundred+tax) // in thousandths of a percent of a coin
	return currency{coin: 1}.share(price, l.hoursFrom(l.from), hours*hundred, false) * money.coin
}

// creditLostHours issues a note for each outage that waits for an invoiced fee.
func (a *account) creditLostHours(c *charge) {
	for _, l := range c.outages {
		if l.given != nil {
			continue
		}
		worth := l.worth(a.currency, c, c.rate*rate(count(c.net())))
		sum := max(min(worth, c.left, c.debt.chargesLeft()), 0)
		if sum > 0 {
			a.correct(c.debt, map[*charge]amount{c: sum}, l.from)
		}
		if c.net() {
			sum -= a.taxIn(sum, c.rate)
		}
		l.given = &sum
	}
}

// compensatedFrom is the compensation for a fee's days from one on.
func (a *account) compensatedFrom(c *charge, first day) (sum amount) {
	for _, l := range c.outages {
		given := l.worth(a.currency, c, 0)
		if l.given != nil {
			given = *l.given
		}
		sum += a.share(given, l.hoursFrom(first), l.hoursFrom(l.from), false)
	}
	return sum
}
