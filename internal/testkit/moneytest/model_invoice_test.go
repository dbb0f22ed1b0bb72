package moneytest

import (
	"cmp"
	"slices"
)

// termDays is the time from a document's date to its due date.
const termDays = 14

// chargeKind is in the order of an invoice's lines.
type chargeKind int

const (
	oneTime chargeKind = iota
	fee
	refund
	usage
	burst
	manual
)

// charge is an amount for the days from one until another. Once it is invoiced, it is a line.
type charge struct {
	kind        chargeKind
	service     string
	plan        *plan // nil if it is manual
	code        string
	exact       amount
	from, until day
	booked      day     // at the centre
	reduces     *charge // of a refund
	after       *amount // the gifts that the account had been given by then

	terms        *recurring // of a fee or its refund
	begin, end   instant    // of the days that it covers, by the fee's calendar
	value        amount     // of those days: after discounts, and with what a carried amount paid
	billableFrom instant
	accrued      bool // it is charged after its days

	part  string    // the component's name, or the part of a bundle
	parts []*charge // of a bundle's fee or refund; they are booked in its place

	days     []*charge // of a line that sums daily fees
	summedIn *charge   // that line

	debt   *debt
	rate   rate
	billed amount // with tax
	left   amount // with tax, after what has been given back

	outages []*lostTime
	rest    *paidDays // of a fee and its refund, after a pause
	paused  bool      // of a refund: it is for paused days
	reduced amount    // what staff have credited of the line, at the ledger's prices
	carried amount    // the part of exact that a change of plan has carried away

	mostTax *amount // that a refund gives back, if a rounding line has taken some of this line's tax
}

func (c *charge) net() bool { return c.plan != nil && c.plan.net }

func (c *charge) line() *charge { return cmp.Or(c.summedIn, c) }

// paper is an issued invoice or note.
type paper struct {
	kind       string
	total, tax amount
	slack      amount // by which the tax of a note may differ, because a cent of it can be on either line
	id         string // in the product
	printedTax amount // within the slack; the books must have this
	debt       *debt
	refunded   map[rate]amount // the net prices that a note refunds; their tax is computed once for each rate
}

func (a *account) issue(kind string, total, tax amount) *paper {
	p := &paper{kind: kind, total: total, tax: tax, refunded: map[rate]amount{}}
	a.papers = append(a.papers, p)
	return p
}

func (a *account) taxIn(gross amount, r rate) amount {
	return a.share(gross, int64(r), hundred+int64(r), false)
}

func (a *account) taxOn(net amount, r rate) amount { return a.share(net, int64(r), hundred, false) }

// book enters a charge. The refund of an invoiced fee is a credit note, for no more than is left of the fee.
func (a *account) book(c *charge) {
	if c.parts != nil {
		a.bookParts(c)
		return
	}
	if c.kind == refund {
		c.reduces = c.reduces.line()
	}
	if c.kind != refund || c.reduces.debt == nil {
		a.unbilled = append(a.unbilled, c)
		if c.kind == manual || c.kind == burst {
			a.leaveCharge(c.exact)
		}
		if c.kind == refund {
			a.refunded(-c.exact)
		}
		if a.spend(c.exact); c.kind == manual || c.kind == burst {
			a.settle()
		}
		return
	}
	a.noteExcess(c)
	if sum := a.refundable(c); sum > 0 {
		a.creditNote(c.reduces.debt, map[*charge]amount{c.reduces: sum})
		if note := a.refundNotes[c.reduces.debt]; note != nil && c.net() {
			note.refunded[c.reduces.rate] += a.afterCredits(c)
		}
	}
}

// afterCredits is the amount of a refund. Paused days have the price that credit notes have left of their fee.
func (a *account) afterCredits(c *charge) amount {
	line, sum := c.reduces, -c.exact
	if !c.paused || line.reduced == 0 {
		return sum
	}
	return sum - a.share(sum, int64(min(line.reduced, line.exact)/a.coin), int64(line.exact/a.coin), false)
}

// creditByStaff issues a credit note for all the days of its lines.
func (a *account) creditByStaff(d *debt, amounts map[*charge]amount) {
	for line, sum := range amounts {
		line.reduced += sum - a.taxIn(sum, line.rate)*amount(count(line.net()))
	}
	a.correct(d, amounts, 0)
}

// refundable is what the refund of an invoiced fee gives back, with tax.
func (a *account) refundable(c *charge) amount {
	line, sum := c.reduces, a.afterCredits(c)
	if line.net() {
		var before amount
		if note := a.refundNotes[line.debt]; note != nil {
			before = note.refunded[line.rate]
		}
		tax := a.taxOn(before+sum, line.rate) - a.taxOn(before, line.rate)
		if sum == line.exact { // a whole line takes all of its tax along
			tax = line.left
		}
		sum += min(tax, *cmp.Or(line.mostTax, &tax))
	}
	return min(sum, line.left)
}

// chargesLeft is creditable as if the invoice had no goodwill.
func (d *debt) chargesLeft() amount {
	var total, goodwill amount
	for _, line := range d.lines {
		if total += line.billed; line.kind == manual && line.plan == nil {
			goodwill -= min(line.left, 0)
		}
	}
	return d.creditable() + min(total, 0) + goodwill
}

// creditable is what a person can still credit of an invoice.
func (d *debt) creditable() amount { return d.total - d.credited - d.writtenOff }

// feeLinesFor returns the printed lines of fees that cover a day, the largest first. What one fee charges on one day
// shares a line, such as the rest of a period and the period that begins a few hours later.
func (d *debt) feeLinesFor(on day) (lines [][]*charge) {
	for _, c := range d.lines {
		if c.kind != fee {
			continue
		}
		i := slices.IndexFunc(lines, func(l []*charge) bool {
			return l[0].service == c.service && l[0].plan == c.plan && l[0].part == c.part && l[0].from == c.from && l[0].rate == c.rate
		})
		if i < 0 {
			lines = append(lines, []*charge{c})
		} else {
			lines[i] = append(lines[i], c)
		}
	}
	size := func(l []*charge) (sum amount) {
		for _, c := range l {
			sum += c.exact
		}
		return sum
	}
	slices.SortStableFunc(lines, func(x, y []*charge) int { return cmp.Compare(size(y), size(x)) })
	return slices.DeleteFunc(lines, func(l []*charge) bool {
		return !slices.ContainsFunc(l, func(c *charge) bool { return c.from <= on && on < c.until })
	})
}

// debitNote charges an amount with tax.
func (a *account) debitNote(sum amount, r rate, due day) *debt {
	d := a.owe("debit_note", sum, due)
	d.lines, a.issue("debit_note", sum, a.taxIn(sum, r)).debt = []*charge{{kind: manual, debt: d, rate: r, left: sum}}, d
	a.leaveCharge(sum)
	a.spend(sum)
	a.settle()
	return d
}

// creditNote gives back amounts with tax, each at the rate of its line.
func (a *account) creditNote(d *debt, amounts map[*charge]amount) {
	note := a.refundNotes[d]
	if note == nil {
		note = a.issue("credit_note", 0, 0)
	}
	if a.refundNotes != nil {
		a.refundNotes[d] = note
	}
	before := note.total
	for line, sum := range amounts {
		line.left -= sum
		note.total, note.tax, note.slack = note.total-sum, note.tax-a.taxIn(sum, line.rate), note.slack+a.coin
		if line.left == 0 && slices.ContainsFunc(d.lines, func(l *charge) bool { return l.kind == manual && l.plan != nil }) {
			note.slack += a.coin // a rounding line may have given back a cent of this line's tax
		}
		if line.left == 0 && slices.ContainsFunc(d.lines, func(l *charge) bool { return l.reduces == line }) {
			note.slack += a.coin // the tax of its refund on the same invoice is rounded too
		}
	}
	a.cancel(d, before-note.total)
}

// spread divides an amount among the lines of an invoice, in proportion to what is left of them.
func (a *account) spread(d *debt, sum amount) map[*charge]amount {
	var all, positive, running, given amount
	for _, line := range d.lines {
		all, positive = all+line.left, positive+max(line.left, 0)
	}
	amounts := map[*charge]amount{}
	for _, line := range d.lines {
		if sum == all {
			amounts[line] = line.left
		} else if line.left > 0 {
			running += line.left
			upTo := a.share(sum, int64(running/a.coin), int64(positive/a.coin), false)
			amounts[line], given = upTo-given, upTo
		}
	}
	return amounts
}

// lines returns what the next invoice would have, with the rates, and the carry that it would leave.
func (a *account) lines() (lines []*charge, carry amount) {
	for _, c := range a.unbilled {
		if c.billableFrom > a.now {
			continue
		}
		for _, line := range a.taxed(c) {
			i := slices.IndexFunc(lines, func(l *charge) bool {
				summed := c.kind == usage || c.kind == fee && c.terms.daily()
				return summed && l.kind == c.kind && l.service == c.service && l.plan == c.plan && l.part == c.part && l.rate == line.rate
			})
			if i < 0 {
				lines = append(lines, line)
			} else {
				sum := *lines[i]
				sum.exact += line.exact
				sum.carried += line.carried
				sum.until = line.until
				sum.days = slices.Concat(sum.days, []*charge{lines[i], line})
				lines[i] = &sum
			}
		}
	}
	slices.SortStableFunc(lines, func(x, y *charge) int {
		if x.kind == manual || y.kind == manual {
			return cmp.Compare(count(x.kind == manual), count(y.kind == manual))
		}
		return cmp.Or(cmp.Compare(x.service, y.service), cmp.Compare(x.plan.id(), y.plan.id()), cmp.Compare(x.kind, y.kind),
			cmp.Compare(x.part, y.part), cmp.Compare(x.from, y.from))
	})
	carry = a.carry
	var largest *charge
	for _, line := range lines {
		line.left = a.share(line.exact, 1, 1, false)
		if carry += line.exact - line.left; largest == nil || max(line.left, -line.left) > max(largest.left, -largest.left) {
			largest = line
		}
	}
	if rounding := a.floor(carry); rounding != 0 && largest != nil {
		lines, carry = append(lines, &charge{kind: manual, plan: largest.plan, rate: largest.rate, left: rounding}), carry-rounding
	}
	return lines, carry
}

// taxed sets the rate of a charge. A refund has that of its fee, and a fee in arrears is split where the rate changes.
func (a *account) taxed(c *charge) []*charge {
	rateOn := func(d day) rate { return a.taxes.on(c.code, d) * rate(count(!a.exempt)) }
	if c.rate = rateOn(c.from); c.kind == refund {
		c.rate = rateOn(c.reduces.from)
	}
	for d := c.from; c.accrued && d < c.until; d++ {
		if rateOn(d) != c.rate {
			before, after := *c, *c
			before.until, before.exact = d, a.share(c.exact, int64(d-c.from), int64(c.until-c.from), false)
			after.from, after.exact = d, c.exact-before.exact
			return append([]*charge{&before}, a.taxed(&after)...)
		}
	}
	return []*charge{c}
}

// addTax computes the tax once for each rate. It adds to each net line its step in that sum.
func (a *account) addTax(lines []*charge) (total, tax, added amount) {
	gross, net := map[rate]amount{}, map[rate]amount{}
	taxes, largest := map[*charge]amount{}, map[rate]*charge{}
	for _, line := range lines {
		line.mostTax, taxes[line] = nil, a.taxIn(line.left, line.rate)
		if r := line.rate; line.net() {
			step := a.taxOn(net[r]+line.left, r) - a.taxOn(net[r], r)
			if taxes[line] = step; line.kind == manual && step < 0 && largest[r] != nil { // the rounding line
				largest[r].mostTax = new(taxes[largest[r]] + step)
			}
			net[r] += line.left
			line.left, added = line.left+step, added+step
		} else {
			gross[r] += line.left
			net[r] += 0
		}
		if total += line.left; taxes[line] > taxes[largest[line.rate]] {
			largest[line.rate] = line
		}
	}
	for r := range net {
		tax += a.taxIn(gross[r], r) + a.taxOn(net[r], r)
	}
	return total, tax, added
}

// taxToAdd is the tax on net prices that the next invoice will debit.
func (a *account) taxToAdd() amount {
	lines, _ := a.lines()
	_, _, added := a.addTax(lines)
	return added
}

// invoice bills the unbilled charges, and reports whether there is a document. Charges that sum to zero wait.
func (a *account) invoice() bool {
	lines, carry := a.lines()
	total, tax, added := a.addTax(lines)
	if total == 0 {
		return false
	}
	a.unbilled, a.carry = slices.DeleteFunc(a.unbilled, func(c *charge) bool { return c.billableFrom <= a.now }), carry
	a.leaveCharge(added)
	a.spend(added)
	d, p := a.owe("invoice", max(total, 0), a.today+termDays), a.issue("invoice", total, tax)
	d.lines, p.debt = lines, d
	for _, line := range lines {
		if line.debt, line.billed = d, line.left; line.net() != lines[0].net() { // gross and net prices at one rate are rounded together
			p.slack = 2 * a.coin
		}
		for _, c := range line.days {
			c.summedIn = line
		}
		if line.kind == refund { // the fee is on this invoice too
			line.reduces = line.reduces.line()
			line.reduces.left, line.left = line.reduces.left+line.left, 0
		}
	}
	if total < 0 {
		p.kind = "credit_note"
		a.addFund(noteFund, -total)
	}
	a.settle()
	for _, line := range lines {
		a.creditLostHours(line)
	}
	return true
}
