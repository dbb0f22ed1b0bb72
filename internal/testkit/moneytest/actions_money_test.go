package moneytest

import (
	"cmp"
	"fmt"
	"slices"
)

// transferLimit is the centre's default for one transfer. A day has too few steps to reach the daily one.
const transferLimit = 25 * whole

// document picks an invoice or debit note that fits.
func (t *turn) document(fits func(*debt) bool) *debt {
	return pick(t, t.debts, func(d *debt) bool { return d.lines != nil && d.total > 0 && fits(d) })
}

func (d *debt) String() string { return fmt.Sprintf("the %s of %s due %s", d.kind, d.total, d.due) }

// pay pays a part of the debt, all of it or too much, by one of the methods. It may name an invoice.
func pay(t *turn) string {
	sum, request, text := t.upTo(max(t.owed(), -t.floor(t.account.balance), 1000*t.coin)), object{"account": t.id}, ""
	named := t.document(func(d *debt) bool { return d.open+d.writtenOff > 0 })
	if t.dice.IntN(2) == 0 {
		named = nil
	}
	if named != nil {
		sum, request["invoice"], text = t.upTo(named.open+named.writtenOff), named.id, " for "+named.String()
	}
	if t.dice.IntN(3) == 0 {
		sum += t.upTo(20_000 * t.coin)
	}
	f := &payment{left: sum, fund: t.receive(sum, sum, named)}
	t.payments = append(t.payments, f)
	var booked struct{ ID string }
	request["amount"], f.method = sum, []string{"bank", "card", "cash"}[t.dice.IntN(3)]
	request["not_duplicate"] = t.world.restored
	switch f.method {
	case "cash":
		t.post("/v1/cash/receipts", request, &booked)
	case "card":
		request["channel"], request["channel_payment_id"] = "acquirer", fmt.Sprint(t.id, "-", len(t.payments))
		fallthrough
	default:
		request["method"], request["currency"] = f.method, t.code
		if !t.strict { // payOnTime has the accounts with late fees
			request["received_on"] = t.recentDay(10).String()
		}
		t.post("/v1/deposits", request, &booked)
	}
	f.id = booked.ID
	return fmt.Sprintf("pay %s by %s%s", sum, f.method, text)
}

func redeemVoucher(t *turn) string {
	var batch struct {
		Number   int
		Vouchers []struct{ Code string }
	}
	sum := t.upTo(5000 * t.coin)
	t.post("/v1/voucher-batches", object{"name": t.id, "amount": sum, "currency": t.code, "size": 1, "expires": (t.today + 30).String()}, &batch)
	t.post(fmt.Sprintf("/v1/voucher-batches/%d/issue", batch.Number), object{}, &batch)
	for _, v := range batch.Vouchers {
		t.post("/v1/vouchers/redeem", object{"account": t.id, "code": v.Code}, nil)
	}
	t.receive(sum, 0, nil)
	return "redeem a voucher of " + sum.String()
}

func chargeBack(t *turn) string {
	f := pick(t, t.payments, func(f *payment) bool { return f.left > 0 })
	if f == nil {
		return ""
	}
	sum, before := f.left, f.left
	if f.method == "cash" {
		t.post("/v1/cash/receipts/"+f.id+"/reverse", object{"reason": "mistyped"}, nil)
	} else {
		sum = t.upTo(sum)
		t.post("/v1/chargebacks", object{"payment": f.id, "amount": sum, "reason": "recalled"}, nil)
	}
	f.left -= sum
	t.chargeBack(sum, f.fund)
	return fmt.Sprintf("charge back %s of the %s payment of %s", sum, f.method, before)
}

// payOut first asks for one coin too much.
func payOut(t *turn) string {
	most := t.account.payable()
	if t.try("/v1/payouts", object{"account": t.id, "amount": most + t.coin, "reason": "asked for"}, nil) {
		t.err = fmt.Errorf("%s was paid out, and only %s is payable", most+t.coin, most)
	}
	if most = t.leastPayable(); most == 0 {
		return "ask for a payout in vain"
	}
	sum := t.upTo(most)
	t.post("/v1/payouts", object{"account": t.id, "amount": sum, "reason": "asked for"}, nil)
	t.account.send(sum, sum)
	return "pay out " + sum.String()
}

// transfer sends free credit to the other account. It is real money there as far as it could have been paid out here.
func transfer(t *turn) string {
	most := min(t.floor(t.account.balance-t.taxToAdd()), transferLimit)
	if !t.served() || most <= 0 || t.other.offline {
		return ""
	}
	sum := t.upTo(most)
	cash := min(sum, t.account.payable())
	if cash > t.leastPayable() {
		return ""
	}
	t.world.open(t.client, t.other)
	t.order(object{"action": "transfer", "to": t.other.id, "amount": sum})
	t.account.send(sum, cash)
	t.other.receive(sum, cash, nil)
	return "transfer " + sum.String() + " to the other account"
}

func invoiceNow(t *turn) string {
	if t.offline || !t.invoice() {
		return ""
	}
	t.post(t.path("invoices"), object{}, nil)
	return "invoice"
}

func creditInvoice(t *turn) string {
	d := t.document(func(d *debt) bool { return d.creditable() > 0 })
	if d == nil {
		return ""
	}
	sum := t.upTo(d.creditable())
	if !t.try("/v1/invoices/"+d.id+"/credit-notes", object{"amount": sum, "reason": "outage"}, nil) {
		t.same("a refused note reaches value that was carried away", t.reachesCarried(t.spread(d, sum)), true)
		return fmt.Sprintf("try to credit %s of %s in vain", sum, d)
	}
	t.creditByStaff(d, t.spread(d, sum))
	return fmt.Sprintf("credit %s of %s", sum, d)
}

// dispute disputes the first line of an invoice, and credits it.
func dispute(t *turn) string {
	d := t.document(func(d *debt) bool { return d.kind == "invoice" && d.creditable() > 0 && d.lines[0].left > 0 })
	if d == nil {
		return ""
	}
	var ticket struct{ ID string }
	sum := t.upTo(min(d.lines[0].left, d.chargesLeft()))
	t.post("/v1/tickets/disputes", object{"invoice": d.id, "line": 1, "amount": sum, "text": "too much"}, &ticket)
	parts := map[*charge]amount{d.lines[0]: sum}
	if !t.try("/v1/tickets/"+ticket.ID+"/dispute/credit", object{}, nil) {
		t.same("a refused dispute reaches value that was carried away", t.reachesCarried(parts), true)
		t.post("/v1/tickets/"+ticket.ID+"/dispute/withdraw", object{}, nil)
		return fmt.Sprintf("dispute %s of line 1 of %s in vain", sum, d)
	}
	t.creditByStaff(d, parts)
	return fmt.Sprintf("dispute and credit %s of line 1 of %s", sum, d)
}

// breachSLA leaves a ticket without a response, and grants the penalty. It reduces the invoiced fees of the day, the
// newest invoice first. The rest is goodwill.
func breachSLA(t *turn) string {
	var ticket struct{ ID string }
	sum := t.upTo(slaPenalty * t.coin)
	for _, d := range t.debts {
		for _, c := range slices.Concat(d.feeLinesFor(t.today)...) {
			if t.reachesCarried(map[*charge]amount{c: sum}) { // the model does not follow which days that value pays
				return ""
			}
		}
	}
	t.post(t.path("sla-policy"), object{"policy": t.world.slaPolicies[t.code]}, nil)
	t.post("/v1/tickets", object{"customer": t.id, "account": t.id, "subject": "no service", "text": "since the morning"}, &ticket)
	t.then = func() {
		t.post("/v1/tickets/"+ticket.ID+"/penalties/response/grant", object{"amount": sum}, nil)
		t.post("/v1/tickets/"+ticket.ID+"/close", object{}, nil)
		rest := sum
		for _, d := range slices.Backward(t.debts) {
			for _, line := range d.feeLinesFor(t.today) {
				parts, most := map[*charge]amount{}, min(rest, d.chargesLeft())
				for _, c := range line {
					if part := min(most, c.left); part > 0 {
						parts[c], most, rest = part, most-part, rest-part
					}
				}
				if len(parts) > 0 {
					t.creditByStaff(d, parts)
				}
			}
		}
		if rest > 0 {
			t.give(rest)
		}
	}
	return "grant an SLA credit of " + sum.String()
}

func debitInvoice(t *turn) string {
	d := t.document(func(*debt) bool { return true })
	if d == nil {
		return ""
	}
	sum := t.upTo(1500 * t.coin)
	t.post("/v1/invoices/"+d.id+"/debit-notes", object{"amount": sum, "reason": "too little"}, nil)
	var first rate // of a line that has tax
	for _, l := range d.lines {
		first = cmp.Or(first, l.rate)
	}
	t.debitNote(sum, first, t.today+termDays)
	return fmt.Sprintf("debit %s on %s", sum, d)
}

func writeOffInvoice(t *turn) string {
	d := t.document(func(d *debt) bool { return d.open > 0 })
	if d == nil || t.withinShortfall(d.open) <= 0 {
		return ""
	}
	sum := t.upTo(t.withinShortfall(d.open))
	t.post("/v1/invoices/"+d.id+"/write-off", object{"amount": sum, "reason": "hopeless"}, nil)
	t.writeOff(d, sum)
	return fmt.Sprintf("write off %s of %s", sum, d)
}

// withinShortfall cuts a write-off so that it frees no credit limit that is used up. That would suspend the services
// until a payment, which the model does not follow: see TestAWriteOffLeavesAServiceOverItsLimitOff.
func (a *account) withinShortfall(most amount) amount {
	shortfall := -a.balance - a.limit.sum - a.limit.leftOut()
	if a.prepaid || len(a.services) == 0 || shortfall < 0 {
		return most
	}
	return min(most, a.floor(shortfall)-a.coin)
}

// writeOffAccount writes off open items in their order, and never a deposit.
func writeOffAccount(t *turn) string {
	most := t.owed()
	if t.deposit != nil {
		most = min(most-t.deposit.open, -t.floor(t.account.balance)-t.deposit.total)
	}
	if most = t.withinShortfall(most); most <= 0 {
		return ""
	}
	sum := t.upTo(most)
	t.adjust("write_off", sum, "")
	rest := sum
	for _, d := range t.openDebts() {
		part := min(rest, d.open)
		rest -= part
		t.writeOff(d, part)
	}
	return "write off " + sum.String() + " on the account"
}

func (t *turn) adjust(kind string, sum amount, code string) {
	request := object{"kind": kind, "amount": sum, "reason": "by hand"}
	if code != "" {
		request["tax_code"] = code
	}
	t.post(t.path("adjustments"), request, nil)
}

func goodwill(t *turn) string {
	sum := t.upTo(11_900 * t.coin)
	t.adjust("manual_credit", sum, noTax)
	t.give(sum)
	return "give goodwill of " + sum.String()
}

func manualCharge(t *turn) string {
	sum := t.upTo(1500 * t.coin)
	asked, code := t.taxOfACharge()
	t.adjust("manual_charge", sum, asked)
	t.book(&charge{kind: manual, exact: sum, code: code, from: t.today})
	return fmt.Sprintf("charge %s manually, with the tax code %q", sum, asked)
}

// noTax is the code by which a request asks for no tax.
const noTax = "none"

// taxOfACharge returns the tax code that staff give, and the one that the charge must get. The default is STD.
func (t *turn) taxOfACharge() (asked, code string) {
	asked = oneOf(t.dice, "", "", "LOW", noTax)
	return asked, map[string]string{"": "STD", "LOW": "LOW"}[asked]
}
