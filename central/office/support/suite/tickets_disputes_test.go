package suite_test

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/support/tickets"
	"meridian/central/office/testkit"
)

func (f ticketWorld) dispute(by tickets.Actor, invoice string, line int, amount string) string {
	f.T.Helper()
	t, result := call(f, f.s.Dispute, by, tickets.NewDispute{Invoice: invoice, Line: line, Amount: amount, Text: "Nobody came."})
	f.Want("ok", result)
	return t.ID
}

func (f ticketWorld) debt(account string) (a collections.AccountCollections) {
	f.Get("/v1/accounts/"+account+"/collections", &a)
	return a
}

func (f ticketWorld) holds(account string) (amounts []string) {
	for _, h := range f.debt(account).Holds {
		if h.Active {
			amounts = append(amounts, h.Amount)
		}
	}
	return amounts
}

func creditedDispute(f ticketWorld) {
	s, me := f.customer("credit")
	invoice := f.bill(s)
	f.pass(48 * time.Hour)
	for _, amount := range []string{"50.01", "0", "-1", "1.005", "ten"} {
		f.Want("amount", f.agent.Refused(400, "POST", "/v1/tickets/disputes", tickets.NewDispute{Invoice: invoice, Line: 1, Amount: amount, Text: "x"}).Field)
	}
	id := f.dispute(me, invoice, 1, "40")
	f.Want("60.00 40.00 billing", f.debt(s.Account).Overdue, f.get(id).Dispute.Held, f.get(id).Queue)
	f.agent.Refused(409, "POST", route(id, "close"), body{})
	f.agent.Refused(409, "POST", route(id, "messages"), body{"text": "x", "state": "closed"})
	credit := route(id, "dispute/credit")
	f.agent.Refused(403, "POST", credit, body{})
	f.finance.Refused(400, "POST", credit, body{"amount": "40.01"})
	f.Want("[201 409]", f.twice(credit, body{"amount": "15"}))
	d := f.get(id)
	f.Want("closed credited 15.00 true", d.State, d.Dispute.State, d.Dispute.Credited,
		strings.Contains(d.Messages[1].Text, "credit note "+d.Dispute.CreditNoteNumber+" for"))
	f.Want("ok", code(call(f, f.s.Reopen, me, id)))
	f.finance.Refused(409, "POST", credit, body{})
	f.Want("85.00 -85.00 []", f.debt(s.Account).Overdue, f.balance(s.Account), f.holds(s.Account))

	f.Post("/v1/deposits", body{"account": s.Account, "amount": "85", "method": "bank"}, nil)
	paid := f.dispute(me, invoice, 2, "")
	f.Want("[]", f.holds(s.Account))
	f.finance.Post(route(paid, "dispute/credit"), body{}, nil)
	f.Want("30.00", f.balance(s.Account))
}

func refusedDispute(f ticketWorld) {
	s, me := f.customer("refuse")
	invoice := f.bill(s)
	again := func(by tickets.Actor, line int) fault.Code {
		return code(call(f, f.s.Dispute, by, tickets.NewDispute{Invoice: invoice, Line: line, Text: "x"}))
	}
	first, second := f.dispute(me, invoice, 1, ""), f.dispute(me, invoice, 2, "")
	f.agent.Refused(403, "POST", route(first, "dispute/refuse"), body{"text": "No"})
	f.Want("303 [30.00]", f.SubmitPage(f.finance, "/console/tickets/"+first+"/refuse", "text", "You signed for the visit.").Status, f.holds(s.Account))
	f.Want("ok withdrawn", code(call(f, f.s.Close, me, second)), f.get(second).Dispute.State)
	f.Want("conflict conflict conflict invalid ok", again(me, 1), again(me, 2),
		again(tickets.Staff(f.agent.Principal), 1), again(me, 4), code(call(f, f.s.Reopen, me, first)))
	f.pass(tickets.DisputePeriod + time.Second)
	f.Want("conflict 100.00 []", again(me, 3), f.debt(s.Account).Overdue, f.holds(s.Account))
	manager := tickets.Staff(f.finance.Principal)
	f.Want("ok conflict", again(manager, 1), again(manager, 1))
}

func creditFromInvoice(f ticketWorld) {
	s, me := f.customer("direct")
	invoice := f.bill(s)
	credit := func(line int, amount string) {
		f.finance.Post("/v1/invoices/"+invoice+"/credit-notes", body{"reason": "Goodwill", "lines": []body{{"line": line, "amount": amount}}}, nil)
	}
	credit(1, "5")
	part, whole := f.dispute(me, invoice, 1, "20"), f.dispute(me, invoice, 2, "10")
	credit(1, "8")
	credit(2, "10")
	f.finance.Refused(409, "POST", route(whole, "dispute/credit"), body{})
	f.pass(0)
	f.Want("closed credited 12.00", f.get(whole).State, f.get(whole).Dispute.State, f.get(part).Dispute.Creditable)
	f.finance.Post(route(part, "dispute/credit"), body{}, nil)
	f.Want("-65.00 []", f.balance(s.Account), f.holds(s.Account))
}

func paymentDuringDispute(f ticketWorld) {
	s, me := f.customer("payer")
	id := f.dispute(me, f.bill(s), 2, "")
	f.pass(24 * time.Hour)
	f.bill(s)
	f.pass(48 * time.Hour)
	f.Post("/v1/deposits", body{"account": s.Account, "amount": "160", "method": "bank"}, nil)
	f.Want("10.00 30.00", f.debt(s.Account).Overdue, f.debt(s.Account).Disputed)
	f.agent.Post(route(id, "dispute/withdraw"), body{}, nil)
	f.Want("40.00", f.debt(s.Account).Overdue)
	f.Want("", f.debt(s.Account).Disputed)
}

// consolidated disputes a taxed line of a branch in another region.
func consolidated(f ticketWorld) {
	head, me := f.customer("head")
	branch, north := f.Subscriber("Branch", "branch", "south", ""), f.User("finance-north", access.Finance, "north")
	id := f.dispute(me, f.bill(head, invoices.Line{
		Kind: invoices.LineManual, Account: branch.Account, Description: "Cable", Amount: 10e6, NetPrice: true,
		TaxRate: 200_000,
	}), 4, "")
	var d tickets.Detail
	north.Get("/v1/tickets/"+id, &d)
	f.Want("<nil> 12.00 -12.00", d.Dispute, f.get(id).Dispute.Amount, f.balance(branch.Account))
	north.Refused(403, "POST", route(id, "dispute/refuse"), body{"text": "No"})
	north.Refused(403, "POST", route(id, "dispute/credit"), body{})
	f.finance.Post(route(id, "dispute/credit"), body{}, nil)
	f.Want("0.00 -100.00 []", f.balance(branch.Account), f.balance(head.Account), f.holds(head.Account))
}

func approvals(f ticketWorld) {
	f.Post("/v1/roles", body{"name": "junior", "permissions": []string{"tickets:read", "invoices:read", "money:read", "invoices:correct", "balances:adjust"},
		"limits": body{"invoices:correct": "5", "balances:adjust": "5"}}, nil)
	junior := f.User("junior", "junior")
	s, me := f.customer("approve")
	f.gold(s.Account)
	invoice := f.bill(s)
	disputed, late := f.dispute(me, invoice, 1, ""), f.open(s.Customer, "urgent")
	f.pass(2 * time.Hour)
	var decisions []body
	for _, path := range []string{route(disputed, "dispute/credit"), route(late, "penalties/response/grant")} {
		var held struct{ Proposal struct{ ID string } }
		got := junior.Do("POST", path, "", body{})
		testkit.Must(f.T, json.Unmarshal([]byte(got.Body), &held))
		f.Want("202", got.Status)
		decisions = append(decisions, body{"id": held.Proposal.ID, "outcome": "approved"})
		junior.Refused(409, "POST", path, body{})
	}
	agent := f.User("reader", access.Agent)
	pages := []string{"/console/tickets/" + disputed, "/console/invoices/" + invoice, "/console/customers/" + s.Customer}
	for _, page := range pages {
		f.Contains(f.Page(agent, page).Text(), "Waits for approval:", "Issue a credit note of 50.00", "Asked by junior")
	}
	f.Contains(f.Page(agent, "/console/tickets/"+late).Text(), "Waits for approval:", "Credit 10.00")
	f.Equal("the search", f.Page(agent, "/console/search?q=%23"+disputed).Header.Get("Location"), pages[0])
	decisions = slices.Repeat(decisions, 2)
	f.Want("-100.00 [50.00]", f.balance(s.Account), f.holds(s.Account))
	f.Want("[201 201 409 409]", db.Column(decisions, func(d body) int { return f.Do("POST", "/v1/proposals/decide", "", d).Status }))
	f.Want("-40.00 []", f.balance(s.Account), f.holds(s.Account))
	for _, page := range pages {
		text := f.Page(agent, page).Text()
		f.Contains(text, "Approved by ", "Issue a credit note of 50.00")
		f.Lacks(text, "Waits for approval")
	}
	findings, err := invoices.Verify(f.T.Context(), f.Env.DB)
	testkit.Must(f.T, err)
	for _, finding := range findings {
		f.Want(finding.ID+" true", finding.ID, finding.OK)
	}
}
