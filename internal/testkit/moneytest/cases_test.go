package moneytest

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"
)

// workedCase begins on 27 December with a monthly fee of 119.00, which includes 19 % tax. The fee is charged in
// advance for 31 days and invoiced. Unused days are refunded, and a termination leaves 30 of them.
type workedCase struct {
	name     string
	offering string // if it is not "gross"
	unbilled bool   // the fee is not invoiced
	today    func(*customer)
	later    func(*customer) // on 24 January: the invoice is 14 days overdue, and the next fee is not due
}

func refundCases() []workedCase {
	return []workedCase{
		{name: "never paid, written off, terminated", today: func(c *customer) {
			before := c.badDebt()
			c.writeOff()
			c.terminate()
			c.wantMoney("0.00", "0.00")
			c.want("bad debt", c.badDebt()-before, "3.84")
		}},
		{name: "paid, credited, terminated", today: func(c *customer) {
			c.pay("119.00", "")
			c.creditInvoice()
			c.terminate()
			c.wantMoney("119.00", "119.00")
		}},
		{name: "never paid, credited, changed to a cheaper plan", today: func(c *customer) {
			c.creditInvoice()
			c.do("/v1/orders", object{"subscription": c.id, "action": "change_offering", "offering": "small"}, nil)
			c.wantMoney("-10.00", "0.00")
		}},
		{name: "changed and back on one invoice, terminated", unbilled: true, later: func(c *customer) {
			for _, offering := range []string{"small", "gross"} {
				c.do("/v1/orders", object{"subscription": c.id, "action": "change_offering", "offering": offering}, nil)
			}
			c.bill()
			c.terminate()
			c.want("the refund of two days", c.newest("credit_note").Total, "-7.68")
		}},
		{name: "never paid, manual credit, dispute credited", today: func(c *customer) {
			c.adjust("manual_credit", "119.00")
			var ticket struct{ ID string }
			if c.try("/v1/tickets/disputes", object{"invoice": c.invoice.ID, "line": 1, "text": "too much"}, &ticket) {
				c.try("/v1/tickets/"+ticket.ID+"/dispute/credit", object{}, nil)
			}
			c.site.settle()
			c.want("payable", c.payable(c.id), "0.00")
			owed, _ := c.openItems(c.id)
			c.want("owed", owed, "0.00")
		}},
		{name: "written off, then paid", today: func(c *customer) {
			before := c.badDebt()
			c.writeOff()
			c.pay("119.00", c.invoice.Number)
			c.wantMoney("0.00", "0.00")
			c.want("bad debt", c.badDebt()-before, "0.00")
			c.want("the invoice", c.newest("invoice").State, "paid")
		}},
		{name: "goodwill is not freed by a refund that is taken back", today: func(c *customer) {
			c.pay("119.00", "")
			c.creditInvoice()
			c.payOut("100.00")
			c.pay("300.00", "")
			c.do("/v1/invoices/"+c.invoice.ID+"/debit-notes", object{"amount": "319.00", "reason": "damage"}, nil)
			c.adjust("manual_credit", "50.00")
			c.terminate()
			c.wantMoney("50.00", "0.00")
		}},
		{name: "goodwill is not freed by transferring a part of it", today: func(c *customer) {
			c.pay("119.00", "")
			c.adjust("manual_credit", "50.00")
			c.post("/v1/accounts", object{"id": "friend", "customer": c.id, "currency": "EUR"}, nil)
			c.do("/v1/orders", object{"subscription": c.id, "action": "transfer", "to": "friend", "amount": "10.00"}, nil)
			c.wantMoney("40.00", "0.00")
			c.want("the recipient's payable", c.payable("friend"), "0.00")
		}},
		{name: "a final credit note", today: func(c *customer) {
			c.pay("119.00", "")
			c.terminate()
			note := c.newest("credit_note")
			c.want("the note corrects", note.Corrects, c.invoice.ID)
			c.want("the note's days", note.From+" "+note.To, "2027-12-28 2028-01-26")
			c.wantMoney("115.16", "115.16")
		}},
	}
}

func openItemCases() []workedCase {
	undisturbed := func(c *customer) { c.want("collection steps", c.collectionSteps(), "[]") }
	return []workedCase{
		{name: "a manual credit settles the invoice", later: undisturbed, today: func(c *customer) {
			c.adjust("manual_credit", "119.00")
			c.wantMoney("0.00", "0.00")
		}},
		{name: "partly paid, then suspended for the rest", today: func(c *customer) {
			c.pay("100.00", "")
			c.wantMoney("-19.00", "0.00", "invoice 19.00")
		}, later: func(c *customer) {
			// The suspension of 17 January leaves the period paid, so the rest and the late fee stay open.
			c.want("collection steps", c.collectionSteps(), "[late_fee suspend]")
			c.wantMoney("-24.00", "0.00", "invoice 19.00", "debit_note 5.00")
			var pauses struct{ Items []struct{ State string } }
			c.get("/v1/subscriptions/"+c.id+"/pauses", &pauses)
			c.want("suspensions", pauses.Items, "[{active}]")
		}},
		{name: "a payment settles the invoice before a deposit", today: func(c *customer) {
			c.rentRouter()
			c.pay("119.00", "")
			c.wantMoney("-150.00", "0.00", "deposit 150.00")
			c.want("the invoice", c.newest("invoice").State, "paid")
		}, later: func(c *customer) {
			var pauses struct{ Items []struct{ State string } }
			c.get("/v1/subscriptions/"+c.id+"/pauses", &pauses)
			c.want("suspensions", pauses.Items, "[]")
		}},
		{name: "paid, credited, paid out, charged back", today: func(c *customer) {
			c.pay("119.00", "")
			c.creditInvoice()
			c.payOut("119.00")
			c.chargeBack()
			c.wantMoney("-119.00", "0.00", "chargeback 119.00")
		}, later: func(c *customer) {
			c.want("collections has acted", len(c.collectionSteps()) > 0, "true")
		}},
		{name: "overpaid, paid out, charged back, paid again", today: func(c *customer) {
			c.pay("200.00", "")
			c.payOut("81.00")
			c.chargeBack()
			c.pay("119.00", c.invoice.Number)
			c.wantMoney("-81.00", "0.00", "chargeback 81.00")
			c.want("the invoice", c.newest("invoice").State, "paid")
		}},
		{name: "a deposit is returned and paid out, and its payment charged back", today: func(c *customer) {
			c.pay("119.00", "")
			rental := c.rentRouter()
			c.pay("150.00", "")
			c.do("/v1/equipment-rentals/"+rental+"/return", object{"condition": "returned"}, nil)
			c.payOut("150.00")
			c.chargeBack()
			c.wantMoney("-150.00", "0.00", "chargeback 150.00")
		}},
		{name: "written off on the account and on the invoice", today: func(c *customer) {
			c.rentRouter()
			c.adjust("write_off", "119.00")
			c.want("the second write-off is accepted", c.try("/v1/invoices/"+c.invoice.ID+"/write-off", object{"reason": "again"}, nil), "false")
			c.wantMoney("-150.00", "0.00", "deposit 150.00")
		}},
	}
}

func taxCases() []workedCase {
	refunded := func(c *customer) {
		c.pay("119.00", "")
		c.terminate()
		note := c.newest("credit_note")
		c.want("the refund and its tax", []amount{note.Total, note.Tax}, "[-115.16 -18.39]")
		c.wantMoney("115.16", "115.16")
	}
	return []workedCase{
		{name: "net price, the rate falls, terminated", offering: "net-falling", today: func(c *customer) {
			c.post("/v1/billing/tax/rates", object{"entity": "default", "code": "FALLING", "from": "2027-12-27", "percent": "16"}, nil)
			refunded(c)
		}},
		{name: "net price, an exemption begins, terminated", offering: "net", today: func(c *customer) {
			c.post("/v1/accounts/"+c.id+"/billing-profile", object{"tax_exemption": "diplomatic mission"}, nil)
			refunded(c)
		}},
		{name: "net price, paid before the invoice", offering: "net", unbilled: true, today: func(c *customer) {
			c.pay("119.00", "")
			c.wantMoney("19.00", "0.00")
			c.bill()
			c.wantMoney("0.00", "0.00")
		}},
		{name: "net price, leaving before the invoice", offering: "net", unbilled: true, today: func(c *customer) {
			c.leaveOwing("now", "3.84") // one day of 3.23, and its tax
		}},
		{name: "net price in arrears, leaving", offering: "net-arrears", unbilled: true, today: func(c *customer) {
			c.leaveOwing("now", "119.00")
		}},
		{name: "a fee in arrears, the rate falls on its due day", offering: "arrears", unbilled: true, later: func(c *customer) {
			c.bill()
			invoice := c.newest("invoice")
			c.want("the fee and its tax", []amount{invoice.Total, invoice.Tax}, "[119.00 19.00]")
		}},
	}
}

func setUpCases(s *sandbox) {
	for _, code := range []string{"STD", "FALLING", "LATER"} {
		s.post("/v1/taxes", object{"code": code, "percent": "19%"})
	}
	s.post("/v1/billing/tax/rates", object{"entity": "default", "code": "LATER", "from": "2027-12-28", "percent": "16"})
	const advance = "day: 27, proration: actual-days, cancel: unused"
	for id, fee := range map[string]string{
		"gross": "price: 119.00, tax: STD, " + advance, "small": "price: 10.00, tax: STD, " + advance,
		"net": "price: 100.00, tax: STD, " + advance, "net-falling": "price: 100.00, tax: FALLING, " + advance,
		"net-arrears": "price: 100.00, tax: STD, day: 27, due: arrears", "net-kept": "price: 50.00, tax: STD, day: 27",
		"arrears": "price: 119.00, tax: LATER, day: 28, due: arrears", "net-20th": "price: 50.00, tax: STD, day: 20",
	} {
		s.post("/v1/offerings", fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nservice: internet\noverrun: owed\n"+
			"profile: {session_limit: 1, interim: 60s}\nrecurring: [{name: fee, every: month, anchor: calendar, %s}]\n", id, fee))
	}
	for _, id := range []string{"net", "net-falling", "net-arrears", "net-kept", "net-20th"} {
		s.post("/v1/billing/tax/net-prices", object{"offering": id, "net": true})
	}
	s.post("/v1/collections/calendar", object{"weekend": []string{}, "holidays": []string{}, "from_hour": 0, "until_hour": 24})
	s.post("/v1/collections/policies", object{"class": "standard", "active": true, "steps": []object{
		{"days": 3, "action": "late_fee", "fee": "5.00"}, {"days": 7, "action": "suspend"},
	}})
}

// TestCases runs each case on an account of its own, in one sandbox.
func TestCases(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2027, time.December, 27, 14, 0, 0, 0, time.UTC))
	setUpCases(s)
	cases := slices.Concat(refundCases(), openItemCases(), taxCases(), carriedTaxCases())
	customers := make([]*customer, len(cases))
	run := func(t *testing.T, c *customer, steps func(*customer)) {
		outer := s.t
		defer func() { s.t = outer }()
		if c.t, s.t = t, t; steps != nil {
			steps(c)
		}
		s.must(c.err)
	}
	for i, w := range cases {
		t.Run(w.name, func(t *testing.T) {
			customers[i] = &customer{client: s.client(), site: s, id: fmt.Sprint("case", i)}
			if customers[i].open(cmp.Or(w.offering, "gross")); !w.unbilled {
				customers[i].bill()
			}
			run(t, customers[i], w.today)
		})
	}
	s.advance(object{"to": "2028-01-24"})
	for i, w := range cases {
		if w.later != nil && customers[i] != nil {
			t.Run(w.name+", later", func(t *testing.T) { run(t, customers[i], w.later) })
		}
	}
	s.verify()
}
