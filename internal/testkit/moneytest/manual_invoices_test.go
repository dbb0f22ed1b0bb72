package moneytest

import "fmt"

// This file has the manual's examples of invoices and debts.

// runInvoicesAndHolds has data in place of the page's calls, which an invoice treats alike.
func runInvoicesAndHolds(e *example) {
	e.on("2027-02-01")
	c := e.postpaid(e.plan("30.00"+refunded, usageAt("0.10 per MB")))
	e.on("2027-03-10")
	e.download(c.id, 176)
	e.on("2027-04-01")
	april := c.newest("invoice")
	e.download(c.id, 1700)
	e.on("2027-05-01")
	may := c.newest("invoice")
	e.holds("the next invoice", may.State, "draft")
	e.says("a customer pays 30.00 a month in advance and makes calls for 17.60 in March. The run on 1 April invoices "+
		"April's fee and March's calls: %s, which includes %s of tax at 19%%. "+
		"If the next invoice came to %s, more than three times as much, the run would hold it.",
		april.Total, april.Tax, may.Total)
}

func creditNoteWithTax(e *example) {
	c := e.owing("119.00")
	c.do("/v1/invoices/"+c.invoice.ID+"/credit-notes", object{"amount": "23.80", "reason": "outage"}, nil)
	invoice := e.printed(c.invoice.ID)
	e.says("an unpaid invoice of 119.00 includes %s of tax. A credit note for 23.80 reverses %s of that tax, "+
		"and leaves %s to pay.", invoice.Tax, -c.newest("credit_note").Tax, invoice.Open)
}

// refundOfACreditedFee ends the service on the first of 31 days.
func refundOfACreditedFee(e *example) {
	e.on("2027-01-01")
	c := e.prepaid(e.plan("119.00"+refunded, ""), "119.00")
	c.bill()
	c.do("/v1/invoices/"+c.invoice.ID+"/credit-notes", object{"amount": "60.00", "reason": "outage"}, nil)
	back := -c.costOf(c.terminate)
	debited := -one(e, c.statementLines("refund_reduced"))
	e.says("you credit 60.00 of a paid fee of 119.00, and the region then refunds %s. Only %s of the fee is left, "+
		"so the second credit note is for %s, and %s is debited again.",
		one(e, c.statementLines("credit")), back, -c.newest("credit_note").Total, debited)
}

func roundingLine(e *example) {
	e.on("2027-01-10")
	plan := e.usagePlan("0.005 per MB")
	c := e.postpaid(plan)
	second := e.newID()
	c.subscribe(second, plan)
	e.site.settle()
	e.download(c.id, 999)
	e.download(second, 1001)
	e.on("2027-01-11")
	c.bill()
	lines := e.lineAmounts(c.invoice.ID)
	e.says("Charges of 4.995 and 5.005 print as %s, %s and %s.", lines...)
}

func (e *example) lineAmounts(invoice string) (sums []any) {
	for _, line := range e.printed(invoice).Lines {
		sums = append(sums, line.Amount)
	}
	return sums
}

func taxOfLines(e *example) {
	e.post("/v1/taxes", object{"code": "FIVE", "percent": "5%"}, nil)
	e.post("/v1/taxes", object{"code": "ODD", "percent": "9.975%"}, nil)
	row := func(format, plan string) {
		c := e.postpaid(plan)
		c.bill()
		invoice := e.printed(c.invoice.ID)
		e.says("| %s | %s | %s | %s |",
			fmt.Sprintf(format, e.lineAmounts(c.invoice.ID)...), invoice.Net, invoice.Tax, invoice.Total)
	}
	twoFees := "90.00, every: year}, {name: rent, tax: FIVE, price: 55.00, every: year"
	row("include 5 %% | %s and %s", e.plan(twoFees, "", "STD", "FIVE"))
	net := e.plan("8180.00, every: year", "", "STD", "ODD")
	e.post("/v1/billing/tax/net-prices", object{"offering": net, "net": true}, nil)
	row("net, 9.975 %% | %s", net)
}

func limitOnUsage(e *example) {
	e.on("2027-01-01")
	c := e.account("EUR")
	e.post("/v1/accounts/"+c.id+"/credit-limit", object{"amount": "50.00"}, nil)
	e.post("/v1/accounts/"+c.id+"/billing-profile", object{"term_days": 30}, nil)
	c.subscribe(c.id, e.plan("59.90"+refunded, usageAt("0.10 per MB")))
	e.site.settle()
	var credit struct {
		Balance, Available amount
		Limit              amount `json:"credit_limit"`
		Uncounted          amount `json:"uncounted_fees"`
	}
	read := func() {
		credit.Uncounted = 0
		e.get("/v1/accounts/"+c.id+"/credit", &credit)
	}
	row := func(event, wantState string) {
		e.t.Helper()
		read()
		e.says("| %s | %s | %s | %s | %s |",
			e.due.Format("2 January"), event, credit.Balance, credit.Uncounted, credit.Available)
		state, _ := c.shownState()
		e.holds("the service after "+event, state, wantState)
	}
	invoiced := func() string {
		invoice := e.printed(c.newest("invoice").ID)
		return fmt.Sprintf("fee; an invoice of %s is due on %s", invoice.Total, spoken(invoice.Due))
	}
	e.says("with a monthly fee of 59.90, a usage limit of 50.00 and 30 days to pay:")
	row("fee", "ready")

	e.on("2027-01-10")
	e.download(c.id, 200)
	e.at("2027-01-10 15:00")
	row("usage of 20.00", "ready")
	e.says("an account with no money gets a limit of 50.00 On usage only. After a fee of 59.90 and usage of 20.00, "+
		"its balance is %s, and %s is still available for usage.", credit.Balance, credit.Available)

	e.on("2027-02-01")
	row(invoiced(), "ready")
	e.on("2027-03-01")
	row(invoiced(), "ready")
	e.on("2027-03-09")
	e.holds("overdue a day earlier", dueDates{c}.eventsOf(c.id, "account.overdue"), "0")
	e.on("2027-03-10")
	e.holds("overdue", dueDates{c}.eventsOf(c.id, "account.overdue"), "1")
	row("the account is overdue", "ready")
	e.on("2027-04-01")
	read()
	excess := -credit.Balance - credit.Uncounted - credit.Limit
	row(fmt.Sprintf("the fee counts, and exceeds the limit by %s: the service stops", excess), "over_limit")
	e.on("2027-04-05")
	c.pay("139.80", "")
	row("payment of 139.80: the service resumes", "ready")
}

// lateFeeAfterAWeek has a credit class to itself.
func lateFeeAfterAWeek(e *example) {
	e.post("/v1/collections/policies", object{"class": "trusted", "active": true,
		"steps": []object{{"days": 7, "action": "late_fee", "fee": "5.00", "percent": "2"}}}, nil)
	e.on("2027-03-01")
	c := e.owing("100.00")
	e.post("/v1/accounts/"+c.id+"/credit-limit", object{"amount": "200", "class": "trusted"}, nil)
	e.on("2027-04-01")
	fee := e.printed(c.newest("debit_note").ID)
	e.says("a step charges 5.00 plus 2%% after 7 days. An unpaid invoice of 100.00 that was due on %s "+
		"gets a late fee of %s on %s.", spoken(e.printed(c.invoice.ID).Due), fee.Total, spoken(fee.Date))
}

func disputeIsCredited(e *example) {
	e.on("2027-03-01")
	c := e.owing("50.00")
	var ticket struct{ ID, State string }
	e.post("/v1/tickets/disputes",
		object{"invoice": c.invoice.ID, "line": 1, "amount": "20.00", "text": "too much"}, &ticket)
	e.on("2027-03-20")
	var debtor struct{ Overdue, Disputed amount }
	e.get("/v1/accounts/"+c.id+"/collections", &debtor)
	c.do("/v1/tickets/"+ticket.ID+"/dispute/credit", object{"amount": "15.00"}, &ticket)
	e.holds("the ticket", ticket.State, "closed")
	owed, _ := e.openItems(c.id)
	e.says("a customer disputes %s of an unpaid invoice of 50.00, so collections pursue only %s. "+
		"You issue a credit note for 15.00. The ticket closes, and the customer owes %s.",
		debtor.Disputed, debtor.Overdue, owed)
}
