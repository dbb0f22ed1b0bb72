package feed

import (
	"slices"
	"strconv"
	"strings"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// FeesOf sums up a subscription's fee entries, in the order in which they were made.
func FeesOf(entries []journal.Entry) (fees Fees) {
	for i := range entries {
		e := &entries[i]
		switch component, start, ok := feeOf(e); {
		case !ok, e.BeginsPause(), e.EndsPause(), e.ReturnsPausedDays():
		case e.Kind == journal.KindCredit:
			fees.Credit(component, start, money.Amount(e.Amount))
		case e.Kind == journal.KindBegun:
			if e.Carried() > 0 {
				fees.bringForward(start)
			}
			fees.Begin(component, start)
		default:
			fees.Charge(component, start, e.Quantity, money.Amount(e.Amount))
		}
	}
	return fees
}

// bringForward moves the fees in arrears that were to begin after a paid period to the instant that has cut it short.
func (f *Fees) bringForward(at int64) {
	for i := range *f {
		if c := &(*f)[i]; c.Last == c.Until && c.Last > at {
			c.First, c.Last, c.Until = min(c.First, at), at, at
		}
	}
}

// feeOf reads the Ref of a fee entry, which is "subscription/component/start". What usage lacked of its minimum is no
// fee of the contract: its period may have begun before the contract did.
func feeOf(e *journal.Entry) (component string, start int64, ok bool) {
	first, last := strings.IndexByte(e.Ref, '/'), strings.LastIndexByte(e.Ref, '/')
	if _, least := journal.ReadLeast(e.Detail); least || first == last || e.Kind == journal.KindGiven {
		return "", 0, false
	}
	start, err := strconv.ParseInt(e.Ref[last+1:], 10, 64)
	return e.Ref[first+1 : last], start, err == nil && start >= 0
}

// HistoryOf folds a subscription's fee entries, in the order in which they were made.
func HistoryOf(entries []journal.Entry) (h contract.History) {
	seen := map[string]bool{} // several balances may have paid one charge
	for i := range entries {
		e := &entries[i]
		component, start, ok := feeOf(e)
		if !ok {
			continue
		}
		amount := money.Amount(e.Amount)
		k := slices.IndexFunc(h.Periods, func(x contract.PaidPeriod) bool {
			return x.Offering == e.Offering && x.Component == component
		})
		switch key := e.Offering + "/" + e.Ref; {
		case e.BeginsPause(), e.EndsPause():
			if k = newest(h.Periods, component); k >= 0 {
				notePause(&h.Periods[k], e, start)
			}
		case e.ReturnsPausedDays():
			h.Carry += e.Carried()
		case e.Carried() > 0:
			h.Carry += e.Carried()
			if k = newest(h.Periods, component); k >= 0 {
				cut(&h.Periods[k], start, 0, e.Carried())
			}
		case e.Kind == journal.KindCredit:
			if k >= 0 {
				cut(&h.Periods[k], start, amount, 0)
			}
		case !e.Kind.Fee():
		case !seen[key]:
			seen[key] = true
			addCharge(&h, e, k, start)
		case k >= 0:
			h.Periods[k].Paid += amount
		}
	}
	h.Carry = max(h.Carry, 0)
	return h
}

// newest returns the index of a component's last period under any offering, or -1.
func newest(periods []contract.PaidPeriod, component string) int {
	k := -1
	for i := range periods {
		if periods[i].Component == component && (k < 0 || periods[i].From >= periods[k].From) {
			k = i
		}
	}
	return k
}

// notePause notes the start or the end of a period's paused days.
func notePause(x *contract.PaidPeriod, e *journal.Entry, at int64) {
	if e.BeginsPause() {
		x.Paused = at
		return
	}
	x.Paused, x.From = 0, at
	x.Paid, x.Counted = e.StaysPaid()
}

// NoteOf returns the detail of the KindBegun entry for a charge that moves no money. It is not ok for any other charge.
func NoteOf(c *contract.Charge) (detail string, ok bool) {
	switch c.Kind {
	case contract.Carried:
		return journal.CarriedDetail(c.Amount), true
	case contract.PauseBegins:
		return journal.PausedDetail, true
	case contract.PauseEnds:
		return journal.ResumedDetail(c.Price, c.Counted), true
	default:
		return "", false
	}
}

// PausedSeconds returns the Quantity of the entry for a refund or a carried amount.
func PausedSeconds(c *contract.Charge) int64 {
	if !c.Paused {
		return 0
	}
	return c.To - c.From
}

// cut notes that a period's days from an instant on were refunded or carried over.
func cut(x *contract.PaidPeriod, at int64, refunded, carried money.Amount) {
	x.Cut, x.Back, x.Paused = at, x.Back+refunded+carried, 0
	x.Paid = max(x.Paid-refunded-carried, 0)
	x.Counted = min(x.Counted, x.Paid)
}

// addCharge notes the first entry of a charge. k is the index of its component's period before, or -1.
func addCharge(h *contract.History, e *journal.Entry, k int, start int64) {
	h.Carry -= e.Counted()
	if e.Quantity == 0 { // a one-time charge
		addDiscounts(h, e, 0)
		return
	}
	addDiscounts(h, e, start)
	x := contract.PaidPeriod{Offering: e.Offering, Version: e.Version, Component: e.Component(), From: start}
	x.Until, x.Paid, x.Counted = start+e.Quantity, money.Amount(e.Amount)+e.Counted(), e.Counted()
	if k < 0 {
		h.Periods = append(h.Periods, x)
		return
	}
	if was := &h.Periods[k]; was.Cut != 0 && was.Until == x.Until && strings.Contains(e.Detail, contract.AfterPause) {
		x.Version = was.Version // the rest of a period keeps the price of the version that began it
	}
	h.Periods[k] = x
}

func addDiscounts(h *contract.History, e *journal.Entry, start int64) {
	for part := range strings.SplitSeq(e.Detail, "; ") {
		r, ok := journal.Off(part)
		if !ok {
			continue
		}
		k := slices.IndexFunc(h.Discounts, func(d contract.Discounted) bool {
			return d.Promotion == r.Promotion && d.Component == e.Component()
		})
		if k < 0 {
			k = len(h.Discounts)
			d := contract.Discounted{Promotion: r.Promotion, Component: e.Component(), First: start}
			h.Discounts = append(h.Discounts, d)
		}
		h.Discounts[k].Times++
		h.Discounts[k].Given += r.Amount
	}
}
