package help

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/support/outages"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

const textContext = web.Context("selfcare/help")

const (
	home        = "/my/help"
	ticketsPath = home + "/tickets"
)

func (s *Service) pages() {
	pages := s.portal.Pages(textContext)
	pages.Get(home, portal.Tickets, listPage)
	pages.Form(home+"/new", portal.Tickets, newPage)
	pages.Form(ticketsPath+"/{ticket}", portal.Tickets, with(ticketPage))
	pages.Form(ticketsPath+"/{ticket}/close", portal.Tickets, with(closePage))
	pages.Form(ticketsPath+"/{ticket}/rating", portal.Tickets, with(ratingPage))
	pages.Get(ticketsPath+"/{ticket}/files/{file}", portal.Tickets, func(r *portal.Request) error {
		return r.Relay(web.Path(ticketsAPI, r.Param("ticket"), "files", r.Param("file")))
	})
	pages.Form("/my/invoices/{invoice}/lines/{line}/dispute", portal.Tickets, disputePage)
	pages.Public(http.MethodGet, surveyPath+"/{token}", s.surveyPage)
	pages.Public(http.MethodPost, surveyPath+"/{token}", s.surveyPage)
	pages.Nav(portal.Entry{Label: web.Mark("Help"), Path: home, Capability: portal.Tickets, Order: 40, Icon: portal.IconHelp})
	pages.Home(70, portal.Tickets, homeCard)
	pages.Banner(portal.Always, func(r *portal.Request) (templ.Component, error) {
		var list api.List[outages.Banner]
		err := r.Get("/my/api/outages", &list)
		return bannerView(list.Items, r.HTTP.URL.Path == home+"/new"), err
	})
}

func with(page func(*portal.Request, *tickets.Detail) error) func(*portal.Request) error {
	return func(r *portal.Request) error {
		var t tickets.Detail
		if err := r.Get(web.Path(ticketsAPI, r.Param("ticket")), &t); err != nil {
			return err
		}
		return page(r, &t)
	}
}

func stateTag(ctx context.Context, state string) web.Cell {
	if state == tickets.Waiting {
		return web.Tag(web.Warn, web.T(ctx, "Waiting for you"))
	}
	return tickets.StateTag(ctx, state)
}

func rows(r *portal.Request, list []tickets.Ticket) templ.Component {
	items := make([]portal.Item, len(list))
	for i, t := range list {
		if t.Customer == r.Customer {
			t.CustomerName = ""
		}
		items[i] = portal.Item{
			Title: cmp.Or(t.Subject, t.ID), Note: web.Join(r, t.ID, t.CustomerName, web.DateTime(r, t.UpdatedAt)),
			Href: web.Path(ticketsPath, t.ID), Tag: stateTag(r, t.State),
		}
	}
	return portal.List(items...)
}

func listPage(r *portal.Request) error {
	var list api.List[tickets.Ticket]
	if err := r.Get(web.URL(ticketsAPI, "limit", "20", "after", r.Query("after")), &list); err != nil {
		return err
	}
	return r.Render(web.T(r, "Help"), listView(r, list))
}

func homeCard(r *portal.Request) (templ.Component, error) {
	var list api.List[tickets.Ticket]
	err := r.Get(web.URL(ticketsAPI, "limit", "5"), &list)
	if list.Items = slices.DeleteFunc(list.Items, func(t tickets.Ticket) bool { return t.State == tickets.Closed }); len(list.Items) == 0 {
		return nil, err
	}
	return ticketsCard(r, list.Items), nil
}

func messageOf(r *portal.Request) Message {
	files, err := tickets.FormFiles(r.HTTP)
	r.Check(err)
	return Message{r.Form.Get("text"), files}
}

func newPage(r *portal.Request) error {
	var t tickets.Ticket
	if r.Submitted() && r.Submit(ticketsAPI, web.Bind(r, r.Form, newTicket{Message: messageOf(r)}), &t) {
		return r.Redirect(web.Path(ticketsPath, t.ID), web.T(r, "We have received your request."))
	}
	var kinds api.List[Category]
	var accounts api.List[struct{ ID, Number, Branch string }]
	if err := r.Get("/my/api/ticket-categories", &kinds); err != nil {
		return err
	}
	if err := r.Get("/my/api/accounts", &accounts); err != nil {
		return err
	}
	var about, whose []web.Option
	for _, c := range kinds.Items {
		about = append(about, web.Option{Value: c.ID, Label: web.T(r, c.Name)})
	}
	for _, a := range accounts.Items {
		whose = append(whose, web.Option{Value: a.ID, Label: web.Join(r, a.Branch, cmp.Or(a.Number, a.ID))})
	}
	return r.Render(web.T(r, "New request"), newView(r.Form, about, whose))
}

func ticketPage(r *portal.Request, t *tickets.Detail) error {
	if r.Submitted() && r.Submit(web.Path(ticketsAPI, t.ID, "messages"), messageOf(r), nil) {
		return r.Redirect(web.Path(ticketsPath, t.ID), web.T(r, "Your reply was sent."))
	}
	return r.Render(cmp.Or(t.Subject, t.ID), ticketView(r.Form, t))
}

func closePage(r *portal.Request, t *tickets.Detail) error {
	if r.Form.Confirmed() && r.Submit(web.Path(ticketsAPI, t.ID, "close"), struct{}{}, nil) {
		return r.Redirect(web.Path(ticketsPath, t.ID), "")
	}
	return r.Render(web.T(r, "Close this request"), closeView(r.Form, t))
}

func disputePage(r *portal.Request) error {
	line, _ := strconv.Atoi(r.Param("line")) // there is no line 0
	target := web.Path("/my/api/invoices", r.Param("invoice"), "lines", strconv.Itoa(line), "dispute")
	var c Charge
	if err := r.Get(target, &c); err != nil {
		return err
	}
	var t tickets.Ticket
	if r.Submitted() && r.Submit(target, newDispute{Amount: r.Form.Decimal("amount"), Message: messageOf(r)}, &t) {
		return r.Redirect(web.Path(ticketsPath, t.ID), web.T(r, "We have received your request."))
	}
	if !r.Submitted() && c.Ticket != "" {
		return r.RedirectWith(web.Path(ticketsPath, c.Ticket), web.Info, web.T(r, "You have already disputed this charge."))
	}
	return r.Render(web.T(r, "Dispute a charge"), disputeView(r.Form, c, web.Path("/my/invoices", r.Param("invoice"))))
}
