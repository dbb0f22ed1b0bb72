package moneytest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// This file has the manual's examples of payments.

// colleague creates a user, and returns their client.
func (e *example) colleague(role string) *client {
	var made struct{ Token string }
	e.post("/v1/users", object{"login": e.newID(), "role": role, "new_token": true}, &made)
	return &client{url: e.url, token: made.Token}
}

func paymentLimitOfAnAgent(e *example) {
	anna, c := e.colleague("agent"), e.account("EUR")
	take := func(sum string) (waits bool) {
		var out struct{ Proposal *struct{ ID string } }
		anna.post("/v1/deposits", object{"account": c.id, "amount": sum, "method": "cash"}, &out)
		e.site.must(anna.err)
		return out.Proposal != nil
	}
	e.holds("which payment waits", []bool{take("150.00"), take("100.00")}, "[false true]")
	booked := e.balance(c.id)
	c = e.account("EUR")
	e.holds("the limit is 200", []bool{take("200.00"), take("0.01")}, "[false true]")
	e.says("Anna has the role `agent`, whose payment limit is 200. She takes %s from a customer, and it is booked at "+
		"once. Another 100.00 on that account on the same day would make %s, so that payment waits for approval.",
		booked, booked+100*whole)
}

func shiftWithAShortage(e *example) {
	cashier, c := e.colleague("cashier"), e.account("EUR")
	var shift struct {
		Number  int
		Drawers []struct{ Expected, Difference amount }
	}
	var receipt struct{ Change amount }
	cashier.post("/v1/cash/shifts", object{"float": []object{{"currency": "EUR", "amount": "100.00"}}}, &shift)
	cashier.post("/v1/cash/receipts", object{"account": c.id, "amount": "30.00", "tendered": "50.00"}, &receipt)
	cashier.post(fmt.Sprintf("/v1/cash/shifts/%d/close", shift.Number),
		object{"counted": []object{{"currency": "EUR", "amount": "129.00"}}, "note": "counted twice"}, &shift)
	e.site.must(cashier.err)
	drawer := one(e, shift.Drawers)
	e.says("the float is 100.00. A customer pays %s with a 50.00 note, and gets %s in change. If you close with 129.00 "+
		"instead of %s, the shift records a shortage of %s.",
		e.balance(c.id), receipt.Change, drawer.Expected, -drawer.Difference)
}

func linkAfterCash(e *example) {
	e.post("/v1/card-gateways", object{"id": "test", "kind": "test"}, nil)
	c := e.owing("59.90")
	var link struct{ URL string }
	e.post("/v1/accounts/"+c.id+"/payment-links", object{"gateway": "test", "invoice": c.invoice.ID}, &link)
	c.do("/v1/deposits", object{"account": c.id, "amount": "20.00", "method": "cash"}, nil)
	open := e.printed(c.invoice.ID).Open
	paid := -c.costOf(func() {
		checkout := e.submit(link.URL)
		e.submit(checkout)
		e.site.settle()
	})
	e.says("you create a link for an invoice of 59.90, and the customer then pays 20.00 in cash. A link's amount is "+
		"fixed, so the card still pays %s: %s settles the invoice, and %s stays as credit.",
		paid, open-e.printed(c.invoice.ID).Open, e.balance(c.id))
}

// submit presses the button of one of the sandbox's public pages, and returns the address to which that leads.
func (e *example) submit(address string) string {
	e.site.must(e.err)
	request, err := http.NewRequestWithContext(e.t.Context(), http.MethodPost, address, nil)
	e.site.must(err)
	if request.URL.Hostname() != e.site.host {
		e.t.Fatalf("%s is not a page of the sandbox", address)
	}
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	e.site.must(err)
	e.site.must(response.Body.Close())
	e.holds("the response of "+address, response.Status, "200 OK")
	return response.Request.URL.String()
}

func (e *example) importStatement(name, text string) {
	e.site.must(e.err)
	file := filepath.Join(e.t.TempDir(), name)
	e.site.must(os.WriteFile(file, []byte(text), 0o600))
	e.site.run("ctl", "bank", "import", file)
	e.site.settle()
}

// importTransfers imports today's transfers, which each have an amount, a payer and a text.
func (e *example) importTransfers(rows ...string) {
	text := "date,currency,amount,name,text\n"
	for _, row := range rows {
		text += fmt.Sprintf("%s,EUR,%s\n", dayOf(e.due), row)
	}
	e.importStatement("statement.csv", text)
}

type queuedTransfer struct {
	ID          string
	Amount      amount
	Suggestions []struct{ Account string }
}

func (e *example) queued(sum string) (transfer queuedTransfer) {
	var queue struct{ Items []queuedTransfer }
	e.get("/v1/bank/unidentified?amount="+sum, &queue)
	e.get("/v1/bank/transactions/"+one(e, queue.Items).ID, &transfer)
	return transfer
}

func transfersOfAStatement(e *example) {
	e.on("2027-03-10")
	c := e.owing("59.90")
	e.importTransfers("70.00,Ann Lee,"+c.invoice.Number, "30.00,John Doe,internet")
	e.holds("the invoice", c.newest("invoice").State, "paid")
	e.says("a transfer of 70.00 names an open invoice of 59.90. It pays that invoice, and %s stays as credit. "+
		`A transfer of %s from an unknown payer says only "internet", so it waits in the queue.`,
		e.balance(c.id), e.queued("30.00").Amount)
}

func transferForAnOldInvoice(e *example) {
	e.on("2027-03-20")
	b := e.newBranch(map[string]string{
		"plans":         "id,price\np,73.80\n",
		"customers":     "id,name\npawel,Paweł Wójcik\n",
		"accounts":      "id,customer,balance,postpaid\npawel,pawel,-147.60,yes\n",
		"subscriptions": "id,account,login,password,plan,paid_until\npawel,pawel,pawel,secret,p,2027-04-01\n",
		"invoices": "id,account,number,date,due,total,open\n1,pawel,1/03/2026,2026-03-01,2026-03-15,73.80,73.80\n" +
			"2,pawel,1/04/2026,2026-04-01,2026-04-15,73.80,73.80\n",
	}, "--grandfather")
	b.cutOver()
	account := e.importedAccount("pawel")
	e.importTransfers("70.00,JAN NOWAK,FV 1/04/2026")
	e.holds("the suggestion for a stranger", one(e, e.queued("70.00").Suggestions).Account, account)
	e.importTransfers("73.80,WOJCIK PAWEL,FV 1/04/2026")
	_, open := e.openItems(account)
	e.holds("the due date of what stays open", one(e, open).Due, "2026-03-15")
	e.says("`WOJCIK PAWEL` sends %s for `FV 1/04/2026`. The payment settles Paweł Wójcik's old invoice `1/04/2026`, "+
		"even if an older one is open.", 147_600_000+e.balance(account))
}

// restoreLosesTheMorning is the last example, because it takes the whole sandbox back.
func restoreLosesTheMorning(e *example) {
	e.on("2028-02-01")
	c := e.prepaid(e.usagePlan("0.01 per MB"), "5.00")
	e.at("2028-02-02 03:00")
	backup := filepath.Join(e.t.TempDir(), "daily.backup")
	e.site.run("backup", "--to", backup, "--clear-text")
	atThree := e.balance(c.id)
	e.at("2028-02-02 10:00")
	c.pay("30.00", "")
	e.download(c.id, 100)
	e.on("2028-02-02")
	e.holds("the change until noon", e.balance(c.id)-atThree, "29.00")

	e.site.stop()
	e.site.must(os.RemoveAll(e.site.dir))
	e.site.run("restore", "--from", backup)
	e.site.up()
	e.holds("the restored balance", e.balance(c.id), atThree.String())
	c.pay("30.00", "")
	e.says("the daily backup runs at 03:00, a customer pays 30.00 at 10:00, and the disk fails at noon. A restore "+
		"returns every balance to 03:00. You enter the %s again, and nine hours of usage are not charged.",
		e.balance(c.id)-atThree)
}
