package moneytest

import (
	"cmp"
	"slices"
)

// account is the model of an account at the centre.
type account struct {
	currency
	id, home string
	taxes    taxTable
	now      instant
	today    day
	exempt   bool
	prepaid  bool
	strict   bool // collections charges it late fees
	offline  bool // its region is cut off

	hasRandomID bool // on a service. Ids order the lines of invoices, so with a second one a run could not be replayed.
	paidOnTime  bool
	lateFees    []*lateFee
	reviewDue   bool // of the late fees
	lastStep    day
	quietUntil  instant // it takes no step before, such as in days that a previous holder has paid

	hotspotCards []*hotspotCard

	services []*service // that are running
	sales    int        // how many services it has had
	written  []*charge  // by its region, and not booked
	history  []*charge  // of the region's charges that are booked
	limit    creditLimit
	deposit  *debt // of the equipment that it rents
	rental   string
	outage

	balance     amount
	credit      amount             // of payments and notes, as far as it has settled nothing and is still there
	cash        amount             // money that came in, less what went out
	gifts       amount             // goodwill and vouchers that are not spent
	giftsBack   amount             // the most that refunds have returned of spent ones, beside those
	given       amount             // all gifts so far
	givenUntil  map[instant]amount // the same at the end of each earlier instant
	reversed    bool               // it has had a chargeback
	unbilled    []*charge
	carry       amount // less than a coin, left by the last invoice
	debts       []*debt
	payments    []*payment
	funds       []*fund // in the order in which they pay
	papers      []*paper
	refundNotes map[*debt]*paper // while charges are booked: refunds that arrive together share a note

	earned map[string]amount // by the parts of bundles, by service

	carriedLines []*charge // invoiced, and carried away by a change that is not booked
}

// debt is something that is or was owed.
type debt struct {
	kind                 string
	id                   string // in the product
	issued, due          day
	total, open          amount
	credited, writtenOff amount
	lines                []*charge
	dunned               bool // it has had its late fee, or is one
	lateFee              *debt
	lateAmount           amount // that was open then
	returned             *fund  // of a deposit
}

// payment is money that can be charged back.
type payment struct {
	id, method string
	left       amount
	fund       *fund
}

// payOrder is the oldest due first, and deposits last.
func payOrder(x, y *debt) int {
	return cmp.Or(cmp.Compare(count(x.kind == "deposit"), count(y.kind == "deposit")), cmp.Compare(x.due, y.due))
}

func (a *account) openDebts() []*debt {
	return slices.SortedStableFunc(slices.Values(slices.DeleteFunc(slices.Clone(a.debts), func(d *debt) bool { return d.open == 0 })), payOrder)
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (a *account) owed() (sum amount) {
	for _, d := range a.debts {
		sum += d.open
	}
	return sum
}

// payable is the free credit without gifts, as far as money came in.
func (a *account) payable() amount {
	return a.floor(max(min(a.balance-max(a.taxToAdd(), 0)-a.gifts, a.cash), 0))
}

// leastPayable is payable if refunds have returned as many gifts as they can. The model does not keep what paid each
// charge. TestGoodwillThatPaidAChargeComesBackAsGoodwill has exact amounts.
func (a *account) leastPayable() amount {
	return a.floor(max(min(a.balance-max(a.taxToAdd(), 0)-a.gifts-a.giftsBack, a.cash), 0))
}

// refunded notes that an amount of a charge is given back.
func (a *account) refunded(sum amount) { a.giftsBack = max(min(a.giftsBack+sum, a.given-a.gifts), 0) }

// spend debits a charge. Gifts are spent before money.
func (a *account) spend(sum amount) {
	a.giftsBack = max(a.giftsBack-max(sum-a.gifts, 0), 0)
	a.balance, a.gifts = a.balance-sum, max(a.gifts-max(sum, 0), 0)
}

// limitGifts lets gifts pay a negative balance. A deposit is still the customer's.
func (a *account) limitGifts() {
	held := a.balance
	if a.deposit != nil {
		held += a.deposit.total
	}
	a.gifts = max(min(a.gifts, held), 0)
	a.giftsBack = max(min(a.giftsBack, held-a.gifts), 0)
}

// give credits goodwill.
func (a *account) give(sum amount) {
	a.gifts, a.given = a.gifts+sum, a.given+sum
	a.book(&charge{kind: manual, exact: -sum, from: a.today})
}

func (a *account) unbilledSum() (sum amount) {
	for _, c := range a.unbilled {
		sum += c.exact
	}
	return sum
}

// settle lets the credit pay what is open. Goodwill waits for the next invoice only while nothing is open.
func (a *account) settle() {
	if short := a.floor(min(a.unbilledSum(), 0) - a.credit); short > 0 { // waiting goodwill has been sent away
		a.owe(map[bool]string{false: "other_debt", true: "chargeback"}[a.reversed], short, a.today)
		a.credit += short
	}
	for _, d := range a.openDebts() {
		a.use(d, nil)
	}
	a.orderFunds()
	a.limitGifts()
	if a.owed() > 0 && slices.ContainsFunc(a.unbilled, isGoodwill) {
		a.noteGoodwill()
		a.settle()
	}
}

func isGoodwill(c *charge) bool { return c.kind == manual && c.exact < 0 }

// noteGoodwill issues the credit notes for goodwill that has waited.
func (a *account) noteGoodwill() {
	for _, c := range a.unbilled {
		if isGoodwill(c) {
			a.issue("credit_note", c.exact, 0)
			a.addFund(noteFund, -c.exact)
		}
	}
	a.unbilled = slices.DeleteFunc(a.unbilled, isGoodwill)
}

// owe adds a debt. The caller changes the balance.
func (a *account) owe(kind string, sum amount, due day) *debt {
	d := &debt{kind: kind, issued: a.today, due: due, total: sum, open: sum}
	a.debts = append(a.debts, d)
	return d
}

// receive books a payment, of which cash is real money. It pays the debt that it names first, also a written-off one.
// A former customer who owes nothing else pays what was written off.
func (a *account) receive(sum, cash amount, named *debt) *fund {
	f := a.addFund(paymentFund, sum)
	a.balance, a.cash, a.gifts = a.balance+sum, a.cash+cash, a.gifts+sum-cash
	a.given += sum - cash
	if named != nil {
		a.revive(named, min(sum, a.credit)-named.open)
		sum -= named.open
		a.use(named, f)
	}
	if a.settle(); len(a.services) == 0 {
		a.recover(sum, f)
	}
	return f
}

// recover lets up to an amount of the free credit pay what was written off, the oldest first.
func (a *account) recover(most amount, f *fund) {
	for _, d := range slices.SortedStableFunc(slices.Values(a.debts), payOrder) {
		most -= a.revive(d, min(most, a.floor(a.credit-max(a.unbilledSum(), 0))))
		a.use(d, f)
	}
	a.settle()
}

// revive reverses up to an amount of a debt's write-off, and returns how much.
func (a *account) revive(d *debt, most amount) amount {
	sum := max(min(d.writtenOff, most), 0)
	if a.refundNotes != nil { // the note of a refund follows all that the region has charged with it
		a.limit.excess += sum
		a.limit.reversed += sum
	} else {
		a.leaveReversal(sum)
	}
	d.writtenOff, d.open, a.balance = d.writtenOff-sum, d.open+sum, a.balance-sum
	return sum
}

func (a *account) writeOff(d *debt, sum amount) {
	d.writtenOff, d.open, a.balance = d.writtenOff+sum, d.open-sum, a.balance+sum
}

// send takes a payout or a transfer out of the account, of which cash is real money.
func (a *account) send(sum, cash amount) {
	a.balance, a.credit, a.cash, a.gifts = a.balance-sum, a.credit-sum, a.cash-cash, a.gifts-(sum-cash)
	a.settle()
}

// chargeBack reverses a payment. What the account's other credit cannot cover, because it has left, becomes a debt.
func (a *account) chargeBack(sum amount, f *fund) {
	a.balance, a.cash, a.reversed = a.balance-sum, a.cash-sum, true
	a.withdraw(f, sum)
	a.settle()
}

// cancel takes an amount off a debt: first off what is open, then off what was written off. The rest is credit.
func (a *account) cancel(d *debt, sum amount) {
	a.balance += sum
	a.refunded(sum)
	a.revive(d, sum-d.open)
	open := min(d.open, sum)
	d.credited, d.open = d.credited+sum, d.open-open
	if d.kind == "deposit" {
		d.returned = a.addFund(depositFund, sum-open)
	} else {
		a.addFund(noteFund, a.free(d, sum-open))
	}
	a.settle()
}

// runTo lets time pass. A month begins with a billing run.
func (a *account) runTo(end instant) {
	for a.now < end {
		midnight := (a.today + 1).start()
		next := min(end, midnight)
		for _, s := range a.services {
			next = s.nextEvent(next)
		}
		a.givenUntil[a.now] = a.given
		newHour := next/60 != a.now/60
		a.now, a.today = next, next.day()
		a.serve()
		if a.collect(); newHour {
			a.flagOverdue()
		}
		if next != midnight {
			continue
		}
		if a.dun(); a.today == a.today.firstOfMonth() {
			a.invoice()
		}
	}
}

// givenBefore sums the gifts that came before a new charge. A fee in arrears counts at the end of its days.
func (a *account) givenBefore(c *charge) amount {
	if !c.accrued || c.end >= a.now {
		return a.given
	}
	return a.givenBy(c.end)
}

// givenBy sums the gifts that came before an earlier instant.
func (a *account) givenBy(end instant) (sum amount) {
	for at, given := range a.givenUntil {
		if at < end {
			sum = max(sum, given)
		}
	}
	return sum
}

// collect books what the region has charged, unless it is cut off. A charge spends only the gifts that came before it.
func (a *account) collect() {
	a.limitUncounted()
	defer a.limitUncounted()
	a.refundNotes = map[*debt]*paper{}
	defer func() { a.refundNotes = nil }()
	refunds := slices.ContainsFunc(a.written, func(c *charge) bool { return c.kind == refund })
	if l := &a.limit; refunds && !a.offline && !l.overdue { // they pay the region's fees before the centre's charges
		l.excess, l.charges = l.excess+l.charges, 0
	}
	for _, c := range a.written {
		if c.after == nil {
			c.after = new(a.givenBefore(c))
		}
		if !a.offline {
			later, back := min(a.gifts, a.given-*c.after), min(a.giftsBack, a.given-*c.after)
			c.booked, a.history = a.today, append(a.history, c)
			a.leaveUncounted(c)
			a.book(c)
			a.limitUncounted()
			a.gifts, a.giftsBack = max(a.gifts, later), max(a.giftsBack, back)
			a.limitGifts()
		}
	}
	if a.offline {
		return
	}
	if refunds && len(a.papers)+len(a.debts) > 0 { // before the first document, they wait for the next invoice
		a.settle() // a plan change's refund and new fee arrive together
	}
	a.leaveCharge(a.limit.excess - a.limit.reversed)
	a.limit.excess = a.limit.reversed
	a.leaveReversal(a.limit.reversed)
	a.written, a.limit.excess, a.limit.reversed, a.limit.taxBack = nil, 0, 0, 0
	a.debitReused()
}
