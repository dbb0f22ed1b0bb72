package pages

import (
	"cmp"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/web"
)

// handoverPage asks for the new holder, then for the terms, and then shows both sides before it is confirmed.
func handoverPage(r *console.Request, o *status.Overview, s *status.Service) error {
	f, title, back := r.Form, web.T(r, "Hand over to another customer"), frame.Link(o.ID, "")
	if r.Query("to") == "" {
		found, err := holderSearch(r, o, s)
		if err != nil {
			return err
		}
		return carepages.RenderAction(r, o, s, title, found)
	}
	var next status.Overview
	if err := r.Get(web.Path("/v1/customers", r.Query("to"), "overview"), &next); err != nil {
		return err
	}
	in := changes.ChangeRequest{Process: "handover", Subscription: s.ID, Customer: next.ID, Account: f.Get("account"),
		Password: carepages.PasswordOf(f), TakeOverTerm: f.Checked("take_over_term"),
		KeepIdentifiers: strings.Join(f.List("keep_identifiers"), ",")}
	var made changes.Change
	var p changes.Preview
	switch {
	case !r.Submitted() || f.WentBack():
	case f.Confirmed():
		if r.Submit(changesAPI, in, &made) {
			pay := web.Action{Label: web.T(r, "Take payment"), Href: frame.Link(next.ID, "pay", "account", made.Account),
				Hide: !r.Can(access.PaymentsTake)}
			return carepages.ShowCredentials(r, &next, web.T(r, "The service was handed over"), s.Login,
				contractAction(r, &made), pay)
		}
	case r.Submit(changesAPI+"/preview", in, &p):
		confirm := f.Confirm(web.Confirmation{Label: title, Back: true, Cancel: back, Danger: true})
		barred := when(s.Barred, web.Notice(web.Warn, "",
			web.T(r, "The service stays barred. The new holder pays no fee until it is unbarred.")))
		return carepages.RenderAction(r, o, s, title, inside(confirm, barred, handoverView(r, o, &next, &p)))
	}
	outlook, err := readOutlook(r, o.ID)
	if err != nil {
		return err
	}
	identifiers, err := personalIdentifiers(r, s.ID)
	if err != nil {
		return err
	}
	accounts := append(carepages.AccountOptions(r, &next), web.Option{Label: web.T(r, "A new account")})
	prefill(r, "account", accounts[0].Value)
	return carepages.RenderAction(r, o, s, title, inside(f.Post(""),
		web.Facts(fact(web.T(r, "New holder"), web.Text(frame.Title(r, &next)))),
		f.Select(web.Field{Name: "account", Label: web.T(r, "Account"), Options: accounts}), carepages.PasswordField(r),
		when(slices.ContainsFunc(outlook.Terms, func(t changes.Term) bool { return t.Subscription == s.ID }),
			f.Checkbox(web.Field{Name: "take_over_term", Label: web.T(r, "The new holder takes over the minimum term")})),
		when(len(identifiers) > 0, f.Checkboxes(web.Field{Name: "keep_identifiers", Options: identifiers,
			Label: web.T(r, "Identifiers that pass to the new holder"),
			Hint:  web.T(r, "Tick only those of devices and numbers that stay with the line.")})),
		web.Submit(web.T(r, "Show the cost"), back)))
}

// personalIdentifiers offers each type of the service's identifiers that may belong to its holder.
func personalIdentifiers(r *console.Request, service string) (options []web.Option, _ error) {
	if !r.Can(access.PersonalRead) {
		return nil, nil
	}
	var list api.List[loginrule.Identifier]
	if err := r.Get(web.Path("/v1/subscriptions", service, "identifiers"), &list); err != nil {
		return nil, err
	}
	for _, kind := range []web.Option{
		{Value: loginrule.MAC, Label: web.T(r, "MAC address")},
		{Value: loginrule.IMSI, Label: web.T(r, "SIM card (IMSI)")},
		{Value: loginrule.MSISDN, Label: web.T(r, "Phone number (MSISDN)")},
		{Value: loginrule.Alias, Label: web.T(r, "Another login or a SIP address (alias)")},
	} {
		var values []string
		for _, id := range list.Items {
			if id.Type == kind.Value {
				values = append(values, id.Value)
			}
		}
		if len(values) > 0 {
			kind.Label += ": " + web.LTR(r, strings.Join(values, ", "))
			options = append(options, kind)
		}
	}
	return options, nil
}

func holderSearch(r *console.Request, o *status.Overview, s *status.Service) (templ.Component, error) {
	type row = records.Summary
	var found records.Page
	if q := r.Query("q"); q != "" {
		if err := r.Get(web.URL("/v1/customers", "q", q, "limit", "20"), &found); err != nil {
			return nil, err
		}
	}
	others := slices.DeleteFunc(found.Items, func(c row) bool { return c.ID == o.ID })
	return web.Group(
		web.Filters(web.Field{Name: "service", Type: "hidden", Required: true},
			web.Field{Name: "q", Label: web.T(r, "New holder"), Type: "search"}),
		web.Table([]web.Column[row]{
			{Title: web.T(r, "Customer"), Cell: func(c row) web.Cell {
				return web.Link(cmp.Or(c.Name, c.ID), frame.Link(o.ID, "hand-over", "service", s.ID, "to", c.ID))
			}},
			{Title: web.T(r, "Account"), Cell: func(c row) web.Cell { return web.ID(cmp.Or(c.Accounts...).Number) }},
		}, others, web.T(r, "Find the new holder. If they are no customer yet, create the customer first."))), nil
}

func handoverView(r *console.Request, old, next *status.Overview, p *changes.Preview) templ.Component {
	facts := []web.Fact{
		fact(web.T(r, "Password"), web.Text(web.T(r, "It changes at once. Enter the new one in the router."))),
		{Label: web.T(r, "Already paid until"), Value: web.TimeCell(r, p.PaidUntil), Hide: p.PaidUntil.IsZero()},
	}
	for _, item := range p.Termination.Equipment {
		if item.Subscription == p.Termination.Services[0].Subscription {
			facts = append(facts, fact(web.T(r, "Equipment"), web.Text(item.Model).WithNote(item.Serial)))
		}
	}
	if t := p.Term; t != nil {
		cell := web.Text(web.T(r, "Until {date}", web.Date(r, t.EndsAt)))
		if t.ExitFee != "" {
			cell.Note = web.T(r, "Leaving early costs {amount}.", web.Money(r, t.ExitFee, t.Currency))
		}
		facts = append(facts, fact(web.T(r, "Minimum term"), cell))
	}
	p.Termination.Equipment = nil         // nothing is to be taken back
	fee, _ := money.Parse(p.Cost.NextFee) // either is absent if there is none
	left, _ := money.Parse(p.Cost.Left)
	return web.Group(
		panel(web.Join(r, web.T(r, "Previous holder"), frame.Title(r, old)), termination.View(r, p.Termination, p.Card)),
		panel(web.Join(r, web.T(r, "New holder"), frame.Title(r, next)), web.Facts(facts...), termNotice(r, p),
			carepages.Costs(r, next.ID, r.Form.Get("account"), p.Cost),
			when(!p.Cost.Short && left < fee, web.Notice(web.Warn, "",
				web.T(r, "The balance does not cover the next fee. A prepaid service stops then, unless it is paid.")))),
		web.Notice(web.Warn, "", web.T(r, "This cannot be undone.")))
}
