package moneytest

import (
	"strings"
	"time"
)

// This file has the givenBackCases in which a change of plan meets a credit or imported days.

// creditFees credits 20.00 or all of some fees of 25.20.
func (w givenBackCases) creditFees() {
	w.of["scheduled"].changeService(object{"process": "plan_change", "offering": "double", "date": "2028-04-12"})
	for id, sum := range map[string]string{
		"fitted": "20.00", "moved": "20.00", "leaver": "20.00", "ordered": "24.20", "scheduled": "25.20",
	} {
		w.of[id].bill()
		w.post("/v1/invoices/"+w.of[id].invoice.ID+"/credit-notes", object{"reason": "sorry", "amount": sum})
	}
}

// chargedAgainBy returns that amount of customer care's preview.
func (c *customer) chargedAgainBy(query string) amount {
	var shown changePreview
	c.get("/v1/subscriptions/"+c.id+"/order-preview?"+query, &shown)
	return shown.ChargedAgain
}

func (w givenBackCases) carryCreditedFees() {
	c := w.of["ordered"]
	c.want("the previewed debit", c.chargedAgainBy("offering=double"), "21.80")
	c.do("/v1/orders", object{"subscription": c.id, "action": "change_offering", "offering": "double"}, nil)
	moved := c.mass(object{"action": "change_plan", "offering": "double", "force": true}, "subscriptions", "moved")
	c.want("a fee of 22.80 and a debit of 17.60", moved.Totals, "[{40.40}]")
	for _, id := range []string{"fitted", "billed"} {
		w.of[id].changeService(object{"process": "plan_change", "offering": "fitted"})
	}
	c.want("only the difference, because the old fee was forgiven", c.balance("scheduled"), "-22.80")
	for _, id := range []string{"ordered", "moved"} {
		c.want("19 days of the new plan for "+id, c.balance(id), "-45.60")
	}
}

// creditCarriedFee asks for more than the 2.40 that an upgrade leaves of a fee.
func (w givenBackCases) creditCarriedFee() {
	c := w.of["disputed"]
	c.bill()
	c.changeService(object{"process": "plan_change", "offering": "double"})
	var ticket struct{ ID string }
	c.post("/v1/tickets/disputes", object{"invoice": c.invoice.ID, "line": 1, "text": "too much"}, &ticket)
	credit := "/v1/tickets/" + ticket.ID + "/dispute/credit"
	c.wantRefused(credit, object{}, "credit at most 2.40 of line 1")
	c.post(credit, object{"amount": "1.00"}, nil)

	w.slaPolicies = map[string]string{}
	w.addSLAPolicy(currencies()[0])
	c.post("/v1/accounts/"+c.id+"/sla-policy", object{"policy": w.slaPolicies["EUR"]}, nil)
	c.post("/v1/tickets", object{"customer": c.id, "account": c.id, "subject": "no service", "text": "none"}, &ticket)
	w.moveTo(april(13, 9, 0))
	c.do("/v1/tickets/"+ticket.ID+"/penalties/response/grant", object{"amount": "5.00"}, nil)
	c.want("goodwill, the rest of the fee, and the dispute", c.credited(), "[3.60 1.40 1.00]")
}

// laterCharges backdates two ends to the day before a change of plan with a set-up charge.
func (w givenBackCases) laterCharges() {
	c := w.of["fitted"]
	c.want("with the set-up charge and a debit note", c.balance(c.id), "-94.60")
	c.leaveOwing("2028-04-11", "5.20")

	c.want("a day that a debit note has paid", w.of["ordered"].lose(april(13, 0, 0), april(14, 0, 0)).Notes,
		"[{a debit note has paid for this time, so credit that note by hand}]")

	w.of["billed"].bill()
	w.of["billed"].leaveOwing("2028-04-11", "2.40")
}

// refundCreditedFee ends a service whose refund is 16.80, while 5.20 is left of its fee.
func (w givenBackCases) refundCreditedFee() {
	c := w.of["leaver"]
	c.want("the previewed debit", c.chargedAgainBy("action=terminate"), "11.60")
	ended := c.mass(object{"action": "terminate", "cause": "moving"}, "subscriptions", c.id)
	w.settle()
	c.want("the mass preview, and the note", []any{ended.Totals, c.credited()}, "[[{-5.20}] [5.20 20.00]]")
}

func (w givenBackCases) importTwo() {
	file := w.writePackage(map[string]string{
		"branch":    "name,currency,time_zone,extracted_at\nold,EUR,UTC," + w.now.Format(time.RFC3339) + "\n",
		"plans":     "id,name,price,down_kbps,up_kbps\nold,old,36.00,20000,5000\n",
		"customers": "id,name\n1,cheaper\n2,gone\n",
		"accounts":  "id,customer,balance\n1,1,0\n2,2,50\n",
		"subscriptions": "id,account,login,plan,password,since,paid_until\n" +
			"1,1,cheaper,old,secret,2028-01-01,2028-05-01\n2,2,gone,old,secret,2028-01-01,2028-04-14\n",
	})
	for _, step := range []string{"create old --region main", "upload old " + file, "map old --plan old=unused",
		"check old", "wave old --override test --count 2"} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
}

// imported returns an imported line by its login and by its service's id, and its account.
func (w givenBackCases) imported(login string) (line, service *customer, account string) {
	var found struct {
		Items []struct{ ID, Account string }
	}
	line = &customer{client: w.client(), site: w.sandbox, t: w.t, id: login}
	line.get("/v1/subscriptions?login="+login, &found)
	if len(found.Items) != 1 {
		w.t.Fatalf("the services of %s: %v (error: %v)", login, found.Items, line.err)
	}
	return line, &customer{client: line.client, site: w.sandbox, t: w.t, id: found.Items[0].ID}, found.Items[0].Account
}

func (w givenBackCases) importedDays() {
	c, service, account := w.imported("cheaper")
	service.do("/v1/orders", service.planOrder("half"), nil) // it does not wait
	service.wantChangeRefused("unused", "paid elsewhere would count only")
	service.wantChangeAt("unused", "", april(30, 23, 45))
	c.lose(april(12, 0, 0), april(13, 0, 0))
	c.want("a day at the price before the downgrade", c.balance(account), "1.20")

	c, service, account = w.imported("gone")
	c.lose(april(11, 0, 0), april(15, 0, 0)) // three imported days, and one that was charged here
	service.changeService(object{"process": "termination", "reason": "moving", "date": "2028-04-12"})
	c.want("as on time: no fee, and goodwill for two days", c.balance(account), "52.40")
}
