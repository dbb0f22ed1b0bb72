package trial

import (
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/why"
)

// retryAfter notes the first day after an instant on which a lapsed subscription can pay, as a region's timer does.
func (c *contracted) retryAfter(failed int64) {
	c.retry, _ = c.plan().Affordable(c.state, &c.facts, money.Amount(c.p.money.Value), failed)
}

func (c *contracted) retriesBy(at int64) bool { return c.retry != 0 && c.retry <= at }

// refundPaused gives back the paused days of the periods that have ended during a pause by an instant.
func (t *Trial) refundPaused(e *Event, c *contracted, at int64, lang why.Language, out *[]Rated) {
	for due, ok := c.state.PausedDaysDue(); ok && due <= at; due, ok = c.state.PausedDaysDue() {
		list, err := c.plan().RefundPaused(c.state, c.withVolume(), max(due, c.state.Paused), false)
		if t.conclude(e, c, list, err, lang, out); len(list) == 0 {
			return
		}
	}
}

// recover goes on with a lapsed or paused subscription when what it owes, and what
// begins now, can be paid.
func (t *Trial) recover(e *Event, c *contracted, at int64, lang why.Language, out *[]Rated) {
	p := c.plan()
	p.Sync(c.state, at)
	c.retry = 0
	next, bill := c.state.Clone(), []contract.Charge(nil)
	if !t.bill(e, c, p, next, &bill, at, false) {
		return
	}
	p.Resume(next, at)
	if !t.bill(e, c, p, next, &bill, at, false) {
		return
	}
	if !c.p.affords(bill) {
		t.chargeUsed(e, c, p, bill, lang, out)
		c.retryAfter(at)
		return
	}
	c.state, c.lapsed = next, false
	t.renewWithFees(c.p, at)
	t.chargeDue(e, c, bill, lang, out)
}

// chargeUsed charges of a bill for which there is not enough what was used in arrears,
// fee by fee, up to the one that cannot be paid.
func (t *Trial) chargeUsed(e *Event, c *contracted, p *contract.Plan, bill []contract.Charge, lang why.Language, out *[]Rated) {
	for _, x := range bill[:p.Used(bill)] {
		if !c.p.affords([]contract.Charge{x}) {
			return
		}
		p.Take(c.state, &x)
		t.chargeDue(e, c, []contract.Charge{x}, lang, out)
	}
}

func (t *Trial) lapsed(e *Event, c *contracted, at int64) Rated {
	r := t.row(e, c, ratedLapsed, "", at)
	r.Barred = c.standing()
	return r
}
