package fsm

import (
	"fmt"
	"strings"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// gather is what buckets can pay of a price, the offline allowance included while
// the region is isolated.
func (s *State) gather(buckets []*balance.Bucket, price int64) (have int64) {
	for _, b := range buckets {
		have += b.Available()
	}
	for _, b := range buckets {
		if have >= price || s.Mode != command.Isolated {
			break
		}
		have += s.borrow(b, price-have)
	}
	return have
}

// payCharge spends a charge by entries that name it and say for how long it is, one for each
// bucket. A charge that promotions made nothing has an entry too: where there is no bucket,
// nothing is owed. What buckets cannot pay is owed when owe is set. What promotions with a
// limit took off comes from the region's slices.
func (s *State) payCharge(sub *Subscription, p *contract.Plan, buckets []*balance.Bucket, c *contract.Charge, owe bool) {
	p = s.chargedBy(p, c)
	s.spendCharge(sub, p, buckets, c, owe)
	s.draw(sub, p.Offering, chargeRef(sub.ID, c), c.Off)
	if len(c.Dry) > 0 {
		s.dried(p.Offering)
	}
}

func (s *State) spendCharge(sub *Subscription, p *contract.Plan, buckets []*balance.Bucket, c *contract.Charge, owe bool) {
	e := journal.Entry{Kind: journal.KindRecurring, Account: sub.Account, Subscription: sub.ID,
		Unit: journal.Unit(p.Currency), Quantity: c.To - c.From,
		Ref: chargeRef(sub.ID, c), Detail: chargeDetail(c), Offering: p.ID, Version: p.Version}
	if c.Kind == contract.OneTime {
		e.Kind = journal.KindOneTime
	}
	fee := p.Bundle()
	s.payEntry(buckets, e, c.Amount, len(c.Off) > 0 || c.Counted > 0 || c.Waived, owe, fee != nil && fee.Name == c.Component)
}

// payEntry spends an amount by entries like e, one for each bucket. tell wants one also
// when the amount is nothing. The entries of a bundle's fee say what was paid before them,
// so that the centre divides the fee as a whole.
func (s *State) payEntry(buckets []*balance.Bucket, e journal.Entry, amount money.Amount, tell, owe, bundle bool) {
	left, detail := int64(amount), e.Detail
	for i, b := range buckets {
		if left == 0 && (amount != 0 || !tell || i > 0) {
			return
		}
		s.beforeBucket(b)
		n := b.Charge(left)
		if n == 0 && left > 0 {
			continue
		}
		left -= n
		b.Cut(n)
		e.Bucket, e.Amount = b.ID, n
		if s.emit(e); bundle {
			e.Detail = journal.WithPaidBefore(detail, amount-money.Amount(left))
		}
	}
	if owe && left > 0 || len(buckets) == 0 && amount == 0 && tell {
		e.Kind, e.Bucket, e.Amount = journal.KindOwed, "", left
		s.emit(e)
	}
}

// chargeRef names what a charge is for: subscription/component/start.
func chargeRef(subscription string, c *contract.Charge) string {
	return feeRef(subscription, c.Component, c.From)
}

func feeRef(subscription, component string, from int64) string {
	return fmt.Sprintf("%s/%s/%d", subscription, component, from)
}

// chargeDetail says what is not plain of a charge: the part of a period, and what
// each promotion took off.
func chargeDetail(c *contract.Charge) string {
	var parts []string
	if c.Part() {
		parts = append(parts, fmt.Sprintf("%d of %d days", c.Days, c.Of))
	}
	if c.Resumed {
		parts = append(parts, contract.AfterPause)
	}
	if c.Waived {
		parts = append(parts, contract.FreeRest)
	}
	if len(c.Off) > 0 || c.Counted > 0 {
		parts = append(parts, "price "+c.Price.String())
	}
	for _, r := range c.Off {
		parts = append(parts, fmt.Sprintf("%s (%s) -%s", r.Name, r.Promotion, r.Amount))
	}
	for _, promotion := range c.Dry {
		parts = append(parts, promotion+contract.NotGiven)
	}
	if c.Counted > 0 {
		parts = append(parts, journal.CountedDetail(c.Counted))
	}
	return strings.Join(parts, "; ")
}
