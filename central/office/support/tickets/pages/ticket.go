package pages

import (
	"context"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/staff/inbox"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/internal/web"
)

// view is a request for one of a ticket's pages.
type view struct {
	*console.Request
	t       tickets.Detail
	choices choices
}

func onTicket(page func(*view) error) console.Handler {
	return func(r *console.Request) (err error) {
		v := &view{Request: r}
		if err := r.Get(web.Path("/v1/tickets", r.Param("id")), &v.t); err != nil {
			return err
		}
		if v.choices, err = loadChoices(r); err != nil {
			return err
		}
		return page(v)
	}
}

func (v *view) link(page ...string) string { return web.Path(web.Path(listPath, v.t.ID), page...) }

func (v *view) route(name string) string { return web.Path("/v1/tickets", v.t.ID) + "/" + name }

// act serves a button.
func (v *view) act(route string, in any) error {
	if err := v.Post(v.route(route), in, nil); err != nil {
		return v.RedirectWith(v.link(), web.Bad, v.Explain(err))
	}
	return v.Redirect(v.link(), "")
}

func (p *Pages) ticketPage(v *view) error {
	if v.Submitted() {
		if done := v.submitReply(); done != "" {
			return v.Redirect(v.link(), done)
		}
	}
	talk := []templ.Component{inside(web.Live("conversation", refresh), conversation(v))}
	if v.t.Erased {
		talk = append(talk, web.Notice(web.Info, "", web.T(v, "The ticket's texts and files were erased.")))
	} else if v.Can(access.TicketsWrite) {
		talk = append(talk, replyForm(v))
	}
	requests := inbox.About(v.Request, v.t.Customer, "tickets/"+v.t.ID)
	side := []templ.Component{inside(web.Live("facts", refresh), v.disputeCard(requests), v.lineCard(),
		v.clocksCard(requests), v.factsCard())}
	for _, card := range p.cards {
		side = append(side, card(v.Request, &v.t))
	}
	return v.Render(title(v, &v.t.Ticket), v.header(), requests.Notices(v.Request),
		inside(web.Columns(), inside(web.Stack(), talk...), inside(web.Stack(), side...)))
}

// submitReply returns what was done, or "" if the form must be shown again.
func (v *view) submitReply() string {
	f := v.Form
	if id := f.Get("canned"); id != "" {
		f.Set("text", strings.TrimSpace(f.Get("text")+"\n\n"+v.cannedText(id)))
		return ""
	}
	in := tickets.Reply{Text: f.Get("text"), Files: uploads(v.Request), Internal: f.Get("as") == "note", FromCustomer: f.Get("as") == "customer"}
	done := web.T(v, "The message was added.")
	if f.Get("as") == "" {
		in.State, done = f.Get("state"), web.T(v, "The reply was sent.")
	}
	if !v.Submit(v.route("messages"), in, nil) {
		return ""
	}
	return done
}

// cannedText fills in a canned reply. A built-in one comes in the customer's language, if that is known.
func (v *view) cannedText(id string) string {
	var c records.Record
	locale := web.LocaleOf(v)
	if v.t.Customer != "" && v.Get(web.Path("/v1/customers", v.t.Customer), &c) == nil && web.IsLanguage(c.Language) {
		locale.Language = c.Language
	}
	text := strings.NewReplacer("{name}", v.t.CustomerName, "{ticket}", v.t.ID).Replace(v.choices.find(tickets.CannedReply, id).Text)
	return web.Plain(web.T(web.WithLocale(v, locale), text))
}

func (v *view) stateField() web.Field {
	options := []web.Option{{Label: web.T(v, "Keep the status")}, {Value: tickets.Waiting, Label: web.T(v, "Wait for the customer, and pause the clock")}}
	if !v.t.Disputed {
		options = append(options, web.Option{Value: tickets.Closed, Label: web.T(v, "Close ticket")})
	}
	return web.Field{Name: "state", Label: web.T(v, "After the reply"), Options: options}
}

func (v *view) header() templ.Component {
	t := &v.t.Ticket
	locked, closed := !v.Can(access.TicketsWrite) || t.Erased, t.State == tickets.Closed
	channel := map[string]string{
		tickets.ByAgent: web.Mark("Entered by an agent"), tickets.ByAPI: "API",
		tickets.ByPortal: web.Mark("From self-care"), tickets.ByEmail: web.Mark("By e-mail"),
	}
	return web.Header(web.Head{
		Title: title(v, t), Tags: []web.Cell{tickets.StateTag(v, t.State)}, Back: web.Action{Label: web.T(v, "Tickets"), Href: listPath},
		Details: []string{web.T(v, "Ticket {number}", t.ID), web.T(v, channel[t.Channel]), web.DateTime(v, t.CreatedAt)},
		Actions: []web.Action{
			{Label: web.T(v, "Attach to a customer"), Href: v.link("attach"), Primary: true, Hide: locked || t.Customer != ""},
			{Label: web.T(v, "Assign to me"), Href: v.link("take"), Post: true, Hide: locked || closed || t.Assignee == v.User.Login},
			{Label: web.T(v, "Return to the queue"), Href: v.link("reopen"), Post: true, Hide: locked || t.State == tickets.Open},
			{Label: web.T(v, "Close ticket"), Href: v.link("close"), Post: true, Hide: locked || closed || t.Disputed},
			{Label: web.T(v, "Erase ticket"), Href: v.link("erase"), Danger: true, Hide: !v.Can(access.CustomersErase) || t.Erased || t.Customer != ""},
		},
	})
}

func heading(ctx context.Context, m tickets.Message) web.Cell {
	switch {
	case m.Kind == tickets.KindNote:
		return web.Tag(web.Warn, web.T(ctx, "Internal note"))
	case m.Kind == tickets.KindReply && m.Value == tickets.ByEmail:
		return web.Tag(web.Neutral, web.T(ctx, "By e-mail, sender not verified"))
	case m.Kind == tickets.KindReply && m.FromCustomer:
		return web.Tag(web.Neutral, web.T(ctx, "Customer"))
	case m.Kind == tickets.KindReply:
		return web.Tag(web.Info, web.T(ctx, "Reply to the customer"))
	case m.Kind == tickets.StepPriority:
		m.Value = priorityCell(ctx, m.Value).Text
	case m.Kind == tickets.Queue, m.Kind == tickets.Category:
		m.Value = web.T(ctx, m.Value)
	}
	text := tickets.StepText(ctx, m.Kind)
	if m.Value != "" {
		text += ": " + web.Isolate(ctx, m.Value)
	}
	return web.Tag(web.Neutral, text)
}

func byline(ctx context.Context, m tickets.Message) string {
	return web.Join(ctx, web.DateTime(ctx, m.At), m.Author)
}

func (v *view) factsCard() templ.Component {
	t := &v.t.Ticket
	return inside(web.Card(web.T(v, "Details"), web.Action{Label: web.T(v, "Change"), Href: v.link("change"), Hide: !v.Can(access.TicketsWrite)}), web.Facts(
		web.Fact{Label: web.T(v, "Customer"), Value: customerCell(v, t)},
		web.Fact{Label: web.T(v, "Queue"), Value: web.Text(v.choices.name(v, tickets.Queue, t.Queue))},
		web.Fact{Label: web.T(v, "Category"), Value: web.Text(v.choices.name(v, tickets.Category, t.Category))},
		web.Fact{Label: web.T(v, "Priority"), Value: priorityCell(v, t.Priority)},
		web.Fact{Label: web.T(v, "Assignee"), Value: web.Text(t.Assignee)},
		web.Fact{Label: web.T(v, "Satisfaction"), Value: web.Text(web.T(v, "{score} of 5", web.Number(v, t.Rating))), Hide: t.Rating == 0}))
}

func (v *view) clocksCard(requests inbox.Requests) templ.Component {
	parts := []templ.Component{web.Facts(
		web.Fact{Label: clockName(v, sla.Response), Value: tickets.ClockCell(v, v.t.Response)},
		web.Fact{Label: clockName(v, sla.Resolution), Value: tickets.ClockCell(v, v.t.Resolution)},
		web.Fact{Label: web.T(v, "SLA policy"), Value: web.Text(web.T(v, v.t.Policy))})}
	texts := map[string]string{
		tickets.Proposed: web.Mark("Proposed credit: {amount}"), tickets.Granted: web.Mark("Granted credit: {amount}"),
		tickets.Declined: web.Mark("Declined credit: {amount}"),
	}
	for _, p := range v.t.Penalties {
		hide := p.State != tickets.Proposed || !v.Can(access.BalancesAdjust)
		parts = append(parts, web.Notice(web.Info, "", web.Join(v, clockName(v, p.Clock), web.T(v, texts[p.State], web.Money(v, p.Amount, p.Currency))),
			web.Action{Label: web.T(v, "Grant credit"), Href: v.link("penalties", p.Clock, "grant"), Hide: hide || requests.Wait("manual_credit")},
			web.Action{Label: web.T(v, "Decline credit"), Href: v.link("penalties", p.Clock, "decline"), Hide: hide}))
	}
	return inside(web.Card(web.T(v, "Deadlines")), inside(web.Stack(), parts...))
}

func (v *view) disputeFacts() templ.Component {
	d := v.t.Dispute
	if d == nil {
		return nil
	}
	amount := func(label, text string) web.Fact {
		return web.Fact{Label: label, Value: web.MoneyCell(v, text, d.Currency), Hide: text == ""}
	}
	return web.Facts(
		web.Fact{Label: web.T(v, "Status"), Value: tickets.DisputeTag(v, d.State)},
		web.Fact{Label: web.T(v, "Invoice"), Value: web.Link(d.InvoiceNumber, web.Path("/console/invoices", d.Invoice))},
		web.Fact{Label: web.T(v, "Invoice line"), Value: web.Text(web.Join(v, web.Number(v, d.Line), v.disputedLine()))},
		amount(web.T(v, "Disputed"), d.Amount), amount(web.T(v, "Held from collections"), d.Held), amount(web.T(v, "Credited"), d.Credited),
		web.Fact{Label: web.T(v, "Credit note"), Value: web.Link(d.CreditNoteNumber, web.Path("/console/invoices", d.CreditNote)), Hide: d.CreditNote == ""})
}

// disputedLine returns the line's text, if the user may read the invoice.
func (v *view) disputedLine() string {
	var invoice invoices.InvoiceDetail
	if d := v.t.Dispute; v.Get(web.Path("/v1/invoices", d.Invoice), &invoice) == nil && d.Line <= len(invoice.Lines) {
		return invoice.Lines[d.Line-1].Description
	}
	return ""
}

func (v *view) disputeCard(requests inbox.Requests) templ.Component {
	if v.t.Dispute == nil {
		return nil
	}
	parts := []templ.Component{v.disputeFacts()}
	if hide := !v.Can(access.InvoicesCorrect); v.t.Disputed {
		if hide {
			parts = append(parts, web.Notice(web.Info, "", web.T(v, "A colleague who may issue credit notes decides this dispute.")))
		}
		parts = append(parts, buttons(web.Action{Label: web.T(v, "Issue credit note"), Href: v.link("credit"), Hide: hide || requests.Wait("credit_note")},
			web.Action{Label: web.T(v, "Refuse dispute"), Href: v.link("refuse"), Hide: hide},
			web.Action{Label: web.T(v, "Withdraw dispute"), Href: v.link("withdraw"), Hide: !v.Can(access.TicketsWrite)}))
	}
	return inside(web.Card(web.T(v, "Dispute")), inside(web.Stack(), parts...))
}
