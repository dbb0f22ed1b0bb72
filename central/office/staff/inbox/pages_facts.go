package inbox

import (
	"cmp"
	"context"
	"strings"
	"time"

	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// facts say for whom a proposal is, what it asks for and why, and who has asked and decided.
func (a Approval) facts(r *console.Request) []web.Fact {
	q := cmp.Or(a.Request, &Request{})
	sum := func(label, amount string) web.Fact {
		return web.Fact{Label: label, Value: web.MoneyCell(r, amount, q.Currency), Hide: amount == ""}
	}
	text := func(label, value string) web.Fact {
		return web.Fact{Label: label, Value: web.Text(value), Hide: value == ""}
	}
	facts := []web.Fact{
		{Label: web.T(r, "Customer"), Value: q.Payer.link(r), Hide: q.Payer == nil},
		{Label: web.T(r, "Receiver"), Value: q.To.link(r), Hide: q.To == nil},
	}
	for _, s := range a.About {
		facts = append(facts, s.fact(r))
	}
	facts = append(facts, sum(web.T(r, "Amount"), q.Amount), text(web.T(r, "Payment method"), methodName(r, q.Method)))
	for _, f := range a.Fields {
		facts = append(facts, f.fact(r))
	}
	facts = append(facts, text(web.T(r, "Reference or reason"), a.why(r)))
	if a.Reason != q.Note {
		facts = append(facts, text(web.T(r, "Reason"), a.Reason))
	}
	facts = append(facts, text(web.T(r, "Asked by"), web.Join(r, a.ProposedBy, web.DateTime(r, a.ProposedAt))),
		sum(web.T(r, "Sender's limit"), q.Limit), sum(web.T(r, "Already booked that day"), q.Used))
	for _, rule := range a.Rules {
		facts = append(facts, text(web.T(r, "Rule for approval"), web.T(r, strings.TrimSuffix(web.Sentence(rule), "."))))
	}
	return append(facts,
		web.Fact{Label: web.T(r, "Waits until"), Value: web.TimeCell(r, a.ExpiresAt), Hide: a.Status != waiting},
		web.Fact{Label: web.T(r, "Decided by"), Value: web.Text(web.Join(r, a.DecidedBy, web.DateTime(r, a.DecidedAt))), Hide: a.DecidedBy == ""},
		text(web.T(r, "Reason for the decision"), a.Answer))
}

// why returns a request's reference or reason. That of a termination is a code.
func (a Approval) why(ctx context.Context) string {
	if a.Request == nil {
		return ""
	}
	words := map[string]string{
		"moving": web.Mark("Moving away"), "price": web.Mark("Too expensive"), "quality": web.Mark("Poor connection"),
		"support": web.Mark("Poor support"), "competitor": web.Mark("Went to a competitor"), "not_needed": web.Mark("No longer needed"),
		"non_payment": web.Mark("Does not pay"), "other": web.Mark("Another reason"),
	}[a.Request.Note]
	if words == "" || a.Kind != "backdating" && a.Kind != "service_change" {
		return a.Request.Note
	}
	return web.T(ctx, words)
}

func methodName(ctx context.Context, method string) string {
	return cmp.Or(map[string]string{
		"cash": web.T(ctx, "Cash"), "card": web.T(ctx, "Card"), "bank": web.T(ctx, "Bank transfer"), "voucher": web.T(ctx, "Voucher"),
	}[method], method)
}

// fact links to the subject's page, if the user may open it.
func (s Subject) fact(r *console.Request) web.Fact {
	label, name, page := "", cmp.Or(s.Name, web.T(r, "Open the page")), "/console/"+s.Kind+"/{id}"
	href := web.Path("/console/"+s.Kind, s.ID)
	switch s.Kind {
	case "accounts":
		label, page = web.T(r, "Account"), "/console/customers/{id}/statement"
		href = web.URL(web.Path("/console/customers", s.Customer, "statement"), "account", s.ID)
	case "subscriptions":
		label, page = web.T(r, "Service"), "/console/customers/{id}/service"
		href = web.URL(web.Path("/console/customers", s.Customer, "service"), "service", s.ID)
	case "invoices":
		label = web.T(r, "Document")
	case "tickets":
		label, name = web.T(r, "Ticket"), s.ID
	case "sales-orders":
		label = web.T(r, "Order")
	case "cash/receipts":
		label = web.T(r, "Receipt")
	case "branches":
		label = web.T(r, "Branch")
	case "mass-changes":
		label, name = web.T(r, "Mass change"), web.T(r, "See who is changed, and how")
	}
	if !r.CanOpen(page) {
		return web.Fact{Label: label, Value: web.Text(s.Name), Hide: label == "" || s.Name == ""}
	}
	return web.Fact{Label: label, Value: web.Link(name, href), Hide: label == ""}
}

func (f Field) fact(ctx context.Context) web.Fact {
	value := cmp.Or(map[string]string{"true": web.T(ctx, "Yes"), "false": web.T(ctx, "No")}[f.Value], f.Value)
	if _, err := time.Parse(time.DateOnly, f.Value); err == nil {
		value = web.Day(ctx, f.Value)
	} else if at, err := time.Parse(time.RFC3339, f.Value); err == nil {
		value = web.DateTime(ctx, at)
	}
	label := strings.NewReplacer("_", " ", ".", ": ").Replace(f.Name)
	return web.Fact{Label: web.T(ctx, cmp.Or(fieldLabels()[f.Name], label)), Value: web.Text(value)}
}

// givenRows has a total after the kinds of each currency.
func (a Approval) givenRows() (rows []Given) {
	var sum money.Amount
	var count int
	for i, g := range a.Given {
		amount, _ := money.Parse(g.Amount) // written by the route
		rows, sum, count = append(rows, g), sum+amount, count+g.Count
		if i+1 == len(a.Given) || a.Given[i+1].Currency != g.Currency {
			rows, sum, count = append(rows, Given{Count: count, Amount: sum.String(), Currency: g.Currency}), 0, 0
		}
	}
	return rows
}

func givenColumns(ctx context.Context) []web.Column[Given] {
	return []web.Column[Given]{
		{Title: web.T(ctx, "Kind"), Cell: func(g Given) web.Cell {
			return web.Text(web.T(ctx, cmp.Or(giftNames()[g.Kind], g.Kind, web.Mark("Total"))))
		}},
		{Title: web.T(ctx, "Count"), Numeric: true, Cell: func(g Given) web.Cell { return web.Text(web.Number(ctx, g.Count)) }},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(g Given) web.Cell { return web.MoneyCell(ctx, g.Amount, g.Currency) }},
	}
}
