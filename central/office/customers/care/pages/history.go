package pages

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/observe"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

func historyPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	var history api.List[care.HistoryEntry]
	if err := r.Get(web.URL(web.Path("/v1/customers", o.ID, "history"), "limit", "50", "after", r.Query("after"),
		"topic", r.Query("topic")), &history); err != nil {
		return err
	}
	topics := []web.Option{{Value: "notes", Label: web.T(r, "Notes")}, {Value: "services", Label: web.T(r, "Services")}}
	if r.Can(access.MoneyRead) {
		topics = append(topics, web.Option{Value: "payments", Label: web.T(r, "Payments")})
	}
	if r.Can(access.InvoicesRead) {
		topics = append(topics, web.Option{Value: "invoices", Label: web.T(r, "Invoices")})
	}
	if r.Can(access.SalesRead) {
		topics = append(topics, web.Option{Value: "sales", Label: web.T(r, "Orders")})
	}
	if r.Can(access.TicketsRead) {
		topics = append(topics, web.Option{Value: "tickets", Label: web.T(r, "Tickets")})
	}
	return r.Render(web.Join(r, frame.Title(r, o), web.T(r, "History")), frame.Top(r, o), inside(web.Card(web.T(r, "History"), addNote(r, o)),
		web.Filters(web.Field{Name: "topic", Label: web.T(r, "Topic"), Options: topics}), timeline(r, o, history.Items), web.Pager(history.Next, false)))
}

func addNote(r *console.Request, o *status.Overview) web.Action {
	return web.Action{Label: web.T(r, "Add note"), Href: frame.Link(o.ID, "note"), Hide: !r.Can(access.CustomersWrite) || o.Erased}
}

func notePage(r *console.Request) error {
	id := r.Param("id")
	if r.Submitted() && r.Submit(web.Path("/v1/customers", id, "notes"), map[string]string{"text": r.Form.Get("text")}, nil) {
		return r.Redirect(frame.Link(id, ""), web.T(r, "The note was added."))
	}
	o, err := frame.Load(r, "limit", "1")
	if err != nil {
		return err
	}
	title := web.T(r, "Add note")
	return r.Render(title, subHeader(r, o, title), panel(inside(r.Form.Post(""),
		r.Form.TextArea(web.Field{Name: "text", Label: web.T(r, "Note"), Rows: 5, Required: true, Autofocus: true,
			Hint: web.T(r, "A note cannot be edited. It is part of the customer's data export, and is deleted when the customer is erased.")}),
		web.Submit(title, frame.Link(id, "")))))
}

// timeline shows entries, and among them the refused logins that the regions still remember.
func timeline(r *console.Request, o *status.Overview, entries []care.HistoryEntry) templ.Component {
	list := make([]web.Event, 0, len(entries))
	for i := range entries {
		if strings.HasSuffix(entries[i].ID, feed.PauseEnd("")) { // the planned end of a pause is placed with its start
			continue
		}
		e := eventOf(r, o, &entries[i])
		if i > 0 && entries[i].Kind == string(events.ServiceResumed) && entries[i-1].At.Sub(e.At) < care.RegionLag {
			e.At = entries[i-1].At.Add(time.Microsecond) // after the payment that resumed the service
		}
		list = append(list, e)
	}
	for i := range o.Services {
		s := &o.Services[i]
		if len(s.Refusals) == 0 || r.Query("after") != "" || r.Query("topic") != "" {
			continue
		}
		x := s.Refusals[0]
		text := web.N(r, x.Count, "Login refused {n} time: {reason}", "Login refused {n} times: {reason}", frame.RefusalText(r, x))
		list = append(list, web.Event{Text: text, At: x.At, Note: web.Join(r, loginIfSeveral(o, s.Login), x.NAS)})
	}
	if len(list) == 0 {
		return web.Empty(web.T(r, "Nothing is recorded yet."))
	}
	slices.SortStableFunc(list, func(a, b web.Event) int { return b.At.Compare(a.At) })
	return web.Timeline(list)
}

func loginIfSeveral(o *status.Overview, login string) string {
	if o.Total < 2 {
		return ""
	}
	return login
}

func eventOf(r *console.Request, o *status.Overview, e *care.HistoryEntry) web.Event {
	out := web.Event{At: e.At, Text: eventText(r, e), Note: web.Join(r, loginIfSeveral(o, e.Login), e.Text, e.Result, actor(r, e))}
	for _, words := range console.Extensions[care.EventText](r) {
		out.Text = cmp.Or(words.Part(words.Words(r), e), out.Text)
	}
	switch {
	case e.Object != "":
		out.Text, out.Href = web.Join(r, out.Text, e.Number), objectPage(r, e)
	case e.InvoiceNumber != "":
		out.Href = web.Path("/console/invoices", e.Invoice)
	case e.Kind == string(care.NoteAdded):
		out.Tag, out.Note = web.Tag(web.Info, web.T(r, "Note")), e.Actor
	case e.Action == string(feed.ActionPause) && e.Status == orders.Open:
		out.Tag = web.Tag(web.Info, web.T(r, "Scheduled"))
	case e.Result == feed.Cancelled:
		out.Tag, out.Note = web.Tag(web.Neutral, web.T(r, "Cancelled")), web.Join(r, loginIfSeveral(o, e.Login), e.Text, actor(r, e))
	case e.Status == orders.Open:
		out.Tag = web.Tag(web.Warn, web.T(r, "Waits for the region"))
	case e.Status == orders.Refused:
		out.Tag = web.Tag(web.Bad, web.T(r, "Refused"))
	}
	return out
}

func eventText(ctx context.Context, e *care.HistoryEntry) string {
	if e.Cause != "" {
		return cutOffText(ctx, e)
	}
	sum := web.Money(ctx, e.Amount, e.Currency)
	switch kind := observe.Kind(e.Kind); kind {
	case care.NoteAdded:
		return cmp.Or(e.Text, web.T(ctx, "The text is no longer available."))
	case observe.SubscriptionCreated:
		if e.Imported {
			return web.T(ctx, "Imported with {plan}", e.Plan)
		}
		return web.T(ctx, "Service added: {plan}", e.Plan)
	case observe.PaymentReceived:
		return web.Join(ctx, web.T(ctx, "Payment of {amount}", sum), methodName(ctx, e.Method))
	case observe.PaymentReversed:
		return web.T(ctx, "Payment of {amount} reversed", sum)
	case observe.AdjustmentPosted, observe.CreditLimitChanged, observe.PromiseChanged:
		return creditEventText(ctx, e)
	case "balance.low", "balance.short", "usage.threshold", "price.changed":
		return warningText(ctx, e)
	case observe.OrderPlaced:
		switch {
		case e.Action == string(feed.ActionChange):
			return web.T(ctx, "Plan change to {plan}", e.Plan)
		case e.Amount != "":
			return web.Join(ctx, frame.OrderName(ctx, e.Action), sum)
		}
		return frame.OrderName(ctx, e.Action)
	default:
		return web.T(ctx, cmp.Or(map[observe.Kind]string{
			observe.CustomerCreated: web.Mark("Became a customer"), observe.CustomerChanged: web.Mark("Details changed"),
			observe.AccountOpened: web.Mark("Account opened"), observe.PasswordReset: web.Mark("Password reset"),
			observe.AddressChanged: web.Mark("Fixed IP address changed"), records.Erased: web.Mark("Personal data erased"),
			records.PayerChanged: web.Mark("Payer changed"),
			events.PauseStarted:  web.Mark("Pause started"), events.PauseEnded: web.Mark("Pause ended"),
			events.ServiceSuspended: web.Mark("Service stopped: the fee is not paid"), events.ServiceResumed: web.Mark("Service resumed: the fee is paid"),
			discounts.Given: web.Mark("Personal discount given"), discounts.Ended: web.Mark("Personal discount ended"),
			"card.saved": web.Mark("Card saved for automatic payments"), "card.removed": web.Mark("Saved card removed"),
			"card.declined":   web.Mark("Automatic card payment declined"),
			"balance.used_up": web.Mark("Service stopped: no money is left for usage"),
			"account.overdue": web.Mark("Payment overdue: fees count against the credit limit"),
			"collection.step": web.Mark("Debt collection step taken"), "collection.restored": web.Mark("Restriction for debt lifted"),
		}[kind], journeyText(e.Kind), e.Kind))
	}
}

// actor names who caused an event. In self-care the user is "customer ID".
func actor(ctx context.Context, e *care.HistoryEntry) string {
	if strings.HasPrefix(e.Actor, "customer ") {
		return web.T(ctx, "Customer")
	}
	return e.Actor
}
