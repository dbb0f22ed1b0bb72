package trial

import (
	"cmp"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Events of balances. Time passes up to them, and they tell what each balance has.
const (
	eventBalances = "balances" // nothing else changes
	eventReset    = "reset"    // the periods of the allowances end, and begin anew
	eventOverdue  = "overdue"  // an invoice is unpaid from then on
	eventPaid     = "paid"     // all invoices are
)

// Left is what a balance has. Money that is paid on account has no Left, but is owed.
type Left struct {
	Balance string      `json:"balance"`
	Unit    tariff.Unit `json:"unit"`
	Left    string      `json:"left,omitempty"`
	Counts  int64       `json:"counts"`         // what is left in counts of the unit
	Owed    string      `json:"owed,omitempty"` // what was used beyond it and is to be made up for
	From    string      `json:"from,omitempty"` // it does not pay before
	Expires string      `json:"expires,omitempty"`
}

// showBalances is an event balances, reset, overdue or paid.
func (t *Trial) showBalances(e *Event, at int64, out *[]Rated) {
	versions := t.offerings[cmp.Or(e.Offering, t.inForce(e.Subscription), t.only)]
	if len(versions) == 0 {
		t.faults.add(e.Line, "offering", e.Offering, "is not an offering of the catalog file", "write the id of one of its offerings")
		return
	}
	v := validAt(versions, at)
	if p := t.people[[2]string{e.Subscription, v.ID}]; p != nil {
		v = t.following(p.v, at)
	}
	p := t.person(e, v, at)
	now := time.Unix(at, 0).In(v.zone)
	t.renew(p, now)
	switch e.Event {
	case eventOverdue:
		p.overdue = cmp.Or(p.overdue, at)
	case eventPaid:
		p.overdue = 0
	case eventReset:
		for i := range p.renewals {
			if x := &p.renewals[i]; x.allowance.Every != nil && x.pool == nil && x.begins == 0 {
				x.base, x.until, x.pinned = now, now, true
			}
		}
		t.renew(p, now)
	}
	p.wallet.Advance(at)
	r := t.row(e, &contracted{p: p}, e.Event, "", at)
	for i := range p.renewals {
		x := &p.renewals[i]
		b := x.bucket
		l := Left{Balance: x.allowance.Name, Unit: b.Unit, Left: sheet.Quantity(b.Value, b.Unit), Counts: b.Value}
		if x.ahead != nil && x.ahead.Value < x.ahead.Given {
			l.Owed = sheet.Quantity(x.ahead.Given-x.ahead.Value, b.Unit)
		}
		if b.From > at {
			l.From = time.Unix(b.From, 0).In(v.zone).Format(time.RFC3339)
		}
		if b.Expires > at {
			l.Expires = time.Unix(b.Expires, 0).In(v.zone).Format(time.RFC3339)
		}
		r.Balances = append(r.Balances, l)
	}
	l := Left{Balance: tariff.MoneyBalance, Unit: tariff.Money}
	owed := p.owed
	if p.limited {
		l.Left, l.Counts = money.Amount(p.money.Value).String(), p.money.Value
	} else {
		owed += money.Amount(charging.MaxValue - p.money.Value)
	}
	if owed != 0 || !p.limited {
		l.Owed = owed.String()
	}
	r.Balances = append(r.Balances, l)
	*out = append(*out, r)
}

// tellLeft says of the balances that paid what they have left.
func (p *person) tellLeft(r *Rated) {
	for i := range r.Payments {
		x := &r.Payments[i]
		b := p.wallet.Bucket(x.Balance)
		if x.Balance == tariff.MoneyBalance {
			if b = p.money; !p.limited {
				continue
			}
		}
		if b != nil {
			x.Left = sheet.Quantity(b.Value, b.Unit)
		}
	}
}
