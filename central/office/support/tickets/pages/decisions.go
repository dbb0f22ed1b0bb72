package pages

import (
	"cmp"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/support/tickets"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

type body = map[string]string

// decide serves a form that sends in to one of the ticket's routes. effect says what that will do.
func (v *view) decide(label, effect, route string, in any, fields ...templ.Component) error {
	if v.Submitted() && v.Submit(v.route(route), in, nil) {
		return v.Redirect(v.link(), web.T(v, "The ticket was updated."))
	}
	return formPage(v.Request, label, web.Action{Label: title(v, &v.t.Ticket), Href: v.link()}, v.Form.Post(""),
		web.Group(fields...), web.Notice(web.Info, "", effect), web.Submit(label, v.link()))
}

func changePage(v *view) error {
	f, t := v.Form, &v.t
	if !v.Submitted() {
		f.Values = web.NewForm("queue", t.Queue, "category", t.Category, "priority", t.Priority, "assignee", t.Assignee).Values
	}
	assignee, err := assigneeField(v.Request, t.Assignee)
	if err != nil {
		return err
	}
	return v.decide(web.T(v, "Change ticket"), web.T(v, "Another priority moves the deadlines. The time used so far still counts."), "change",
		web.Bind(v, f, tickets.Routing{Assignee: new(f.Get("assignee"))}),
		f.Select(v.choices.field(v, tickets.Queue, t.Queue)),
		f.Select(v.choices.field(v, tickets.Category, t.Category)), f.Select(priorityField(v)), f.Select(assignee))
}

func attachPage(v *view) error {
	label := web.T(v, "Attach to a customer")
	if v.Query("customer") == "" {
		return chooseCustomer(v.Request, label, func(id string) string { return web.URL(v.link("attach"), "customer", id) })
	}
	var c records.Customer
	if err := v.Get(web.Path("/v1/customers", v.Query("customer")), &c); err != nil {
		return err
	}
	return v.decide(label, web.T(v, "{name} will see this ticket in self-care. This cannot be undone.", cmp.Or(c.Name, c.ID)), "attach",
		body{"customer": c.ID, "account": v.Form.Get("account")}, accountSelect(v.Request, &c))
}

func erasePage(v *view) error {
	return v.decide(web.T(v, "Erase ticket"), web.T(v, "The sender's address, the texts and the files are destroyed. This cannot be undone."), "erase", nil)
}

// amountInput asks for an amount up to most, and names the user's limit if that is lower.
func (v *view) amountInput(most, currency string, need access.Permission) templ.Component {
	if v.Submitted() {
		v.Form.Require(v, "amount")
	} else {
		v.Form.Set("amount", most)
	}
	field := web.Field{Name: "amount", Label: web.T(v, "Amount with tax"), Type: "decimal", Unit: currency, Required: true}
	if amount, err := money.Parse(most); err == nil && !v.User.Within(need, amount) {
		field.Hint = web.T(v, "More than {amount} waits for a second person's approval.", web.Money(v, v.User.Limits[need].String(), currency))
	}
	return v.Form.Input(field)
}

func creditPage(v *view) error {
	d := cmp.Or(v.t.Dispute, &tickets.Dispute{})
	return v.decide(web.T(v, "Issue credit note"), web.T(v, "The account is credited and the ticket is closed. What is not credited is collected again."),
		"dispute/credit", body{"amount": v.Form.Decimal("amount")}, v.disputeFacts(), v.amountInput(d.Creditable, d.Currency, access.InvoicesCorrect))
}

func (v *view) reasonInput(hint string) templ.Component {
	return v.Form.TextArea(web.Field{Name: "text", Label: web.T(v, "Reason"), Required: true, Autofocus: true, Hint: hint})
}

func refusePage(v *view) error {
	return v.decide(web.T(v, "Refuse dispute"), web.T(v, "The amount is collected again, and the ticket is closed."),
		"dispute/refuse", body{"text": v.Form.Get("text")}, v.disputeFacts(), v.reasonInput(web.T(v, "The customer sees this text.")))
}

func withdrawPage(v *view) error {
	return v.decide(web.T(v, "Withdraw dispute"), web.T(v, "Do this only if the customer asks for it.")+" "+
		web.T(v, "The amount is collected again, and the ticket is closed."),
		"dispute/withdraw", nil, v.disputeFacts())
}

func grantPage(v *view) error {
	var penalty tickets.Penalty
	for _, p := range v.t.Penalties {
		if p.Clock == v.Param("clock") {
			penalty = p
		}
	}
	return v.decide(web.T(v, "Grant credit"), web.T(v, "The account is credited at once, by a credit note if the fee is already invoiced."),
		web.Path("penalties", v.Param("clock"), "grant"), body{"amount": v.Form.Decimal("amount")},
		v.amountInput(penalty.Amount, penalty.Currency, access.BalancesAdjust))
}

func declinePage(v *view) error {
	return v.decide(web.T(v, "Decline credit"), web.T(v, "The credit is not proposed again. The customer does not see the reason."),
		web.Path("penalties", v.Param("clock"), "decline"), body{"text": v.Form.Get("text")}, v.reasonInput(""))
}
