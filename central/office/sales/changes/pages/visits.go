package pages

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

// VisitsCard returns the card of a ticket's page that lists its repair visits and orders another.
func VisitsCard() func(*console.Request, *tickets.Detail) templ.Component {
	return func(r *console.Request, t *tickets.Detail) templ.Component {
		if t.Customer == "" || t.Dispute != nil || !r.Can(access.SalesRead) {
			return nil
		}
		locale := web.LocaleOf(r)
		locale.Context = textContext
		return visitsCard(web.WithLocale(r, locale), r, t)
	}
}

func visitsCard(ctx context.Context, r *console.Request, t *tickets.Detail) templ.Component {
	var list api.List[changes.Item]
	if err := r.Get(web.URL(ordersAPI, "customer", t.Customer, "ticket", t.ID, "limit", "10"), &list); err != nil {
		return problem(r, err)
	}
	order := web.Action{Label: web.T(ctx, "Send a technician"), Href: web.Path("/console/tickets", t.ID, "visit"),
		Hide: t.State == tickets.Closed || t.Erased || !r.Can(access.SalesWrite) || !r.Can(access.TicketsWrite)}
	var facts []web.Fact
	for _, item := range list.Items {
		var o changes.Detail
		if err := r.Get(web.Path(ordersAPI, item.ID), &o); err != nil {
			return problem(r, err)
		}
		link := web.Link(orderName(ctx, &o.Order), web.Path(ordersPath, o.ID))
		facts = append(facts, fact(stateTag(ctx, &o.Order).Text,
			link.WithNote(web.Join(ctx, web.TimeCell(ctx, o.Appointment).Text, o.Installer))))
	}
	return when(len(facts) > 0 || !order.Hide,
		panel(web.T(ctx, "Repair visit"), when(len(facts) > 0, web.Facts(facts...)), buttons(order)))
}

func repairPage(r *console.Request) error {
	var t tickets.Detail
	if err := r.Get(web.Path("/v1/tickets", r.Param("id")), &t); err != nil {
		return err
	}
	f, back := r.Form, web.Path("/console/tickets", t.ID)
	in := changes.StartRequest{Process: changes.Repair, Ticket: t.ID, Subscription: f.Get("subscription"),
		ApplicationData: web.Bind(r, f, changes.ApplicationData{})}
	var started changes.Order
	if r.Submitted() && r.Submit(ordersAPI, in, &started) {
		return r.Redirect(web.Path(ordersPath, started.ID), "")
	}
	known, err := readCustomer(r, t.Customer)
	if err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Repair visit"), Details: []string{t.CustomerName},
		Back: web.Action{Label: web.T(r, "Ticket"), Href: back}}
	var services []web.Option
	for i := 0; known != nil && i < len(known.Subscriptions); i++ {
		if s := &known.Subscriptions[i]; !s.Terminated {
			services = append(services, web.Option{Value: s.ID, Label: cmp.Or(s.Login, s.Offering)})
		}
	}
	if len(services) == 0 {
		return r.Render(head.Title, web.Header(head), web.Empty(web.T(r, "A visit needs a customer with a running service.")))
	}
	prefill(r, "note", t.Subject)
	prefillContacts(r, t.Customer)
	return r.Render(head.Title, web.Header(head), narrow(panel("", inside(f.Post(""),
		f.Select(web.Field{Name: "subscription", Label: web.T(r, "Login"), Options: services, Required: true}),
		addressFields(r, true), f.Input(web.Field{Name: "phone", Label: web.T(r, "Phone"), Type: "tel", Code: true}),
		f.TextArea(web.Field{Name: "note", Label: web.T(r, "Note"), Rows: 2}), web.Submit(web.T(r, "Continue"), back)))))
}

// prefillContacts reveals the profile, which is audited. A user who may not do that asks the customer.
func prefillContacts(r *console.Request, customer string) {
	var p records.Personal
	if r.Submitted() || !r.Can(access.CustomersReveal) || r.Get(web.Path("/v1/customers", customer, "personal"), &p) != nil {
		return
	}
	a := cmp.Or(p.Addresses...)
	if i := slices.IndexFunc(p.Addresses, func(a records.Address) bool { return a.Kind == "service" }); i >= 0 {
		a = p.Addresses[i]
	}
	prefill(r, "phone", cmp.Or(p.Phones...), "address.street", a.Street, "address.city", a.City, "address.postcode",
		a.Postcode)
}

// visitsPage is a technician's day. It has cards in place of a table, for a phone.
func visitsPage(r *console.Request) error {
	var list api.List[changes.Visit]
	if err := r.Get(web.URL("/v1/visits", "day", r.Query("day"), "installer", r.Query("installer")), &list); err != nil {
		return err
	}
	locale := web.LocaleOf(r)
	day, _ := time.Parse(time.DateOnly, cmp.Or(r.Query("day"),
		locale.Now.In(locale.Zone).Format(time.DateOnly))) // checked above
	other := func(label string, days int) web.Action {
		return web.Action{Label: label, Href: web.Here(r, "day", day.AddDate(0, 0, days).Format(time.DateOnly))}
	}
	head := web.Head{Title: web.T(r, "My visits"), Details: []string{web.Day(r, day.Format(time.DateOnly))},
		Back:    web.Action{Label: web.T(r, "Orders"), Href: ordersPath},
		Actions: []web.Action{other(web.T(r, "Previous day"), -1), other(web.T(r, "Next day"), 1)}}
	cards := []templ.Component{when(len(list.Items) == 0, web.Empty(web.T(r, "No visits are left on this day.")))}
	for _, v := range list.Items {
		cards = append(cards, panel(web.Join(r, web.DateTime(r, v.Appointment), processName(r, v.Process)),
			web.Facts(fact(web.T(r, "Service address"), web.Text(v.Address.String())),
				fact(web.T(r, "Customer"), web.Text(v.CustomerName)),
				fact(web.T(r, "Phone"), web.Cell{Text: v.Phone, Href: "tel:" + v.Phone, Code: true}),
				fact(web.T(r, "Login"), web.ID(v.Login)), fact(web.T(r, "Note"), web.Text(v.Note))),
			buttons(web.Action{Label: orderName(r, &v.Order), Href: web.Path(ordersPath, v.ID), Primary: true})))
	}
	return r.Render(head.Title, web.Header(head), narrow(inside(web.Stack(), cards...)))
}
