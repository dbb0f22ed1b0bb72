package leads

import (
	"cmp"
	"context"
	"net/url"
	"slices"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("leads")

const (
	listPath     = "/console/leads"
	settingsPath = "/console/lead-settings"
	ordersPath   = "/console/sales-orders"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.SalesRead, listPage)
	p.Form(listPath+"/new", access.SalesWrite, newPage)
	p.Get(listPath+"/{lead}", access.SalesRead, leadPage)
	p.Post(listPath+"/{lead}", access.SalesWrite, leadPage)
	p.Form(listPath+"/{lead}/edit", access.SalesWrite, editPage)
	p.Form(listPath+"/{lead}/lose", access.SalesWrite, losePage)
	p.Form(listPath+"/{lead}/win", access.SalesWrite, winPage)
	p.Form(listPath+"/{lead}/delete", access.CustomersErase, deletePage)
	p.Form(settingsPath, access.SalesConfigure, settingsPage)
}

func stateTag(ctx context.Context, state string) web.Cell {
	return map[string]web.Cell{
		stateNew: web.Tag(web.Warn, web.T(ctx, "New")), stateContacted: web.Tag(web.Info, web.T(ctx, "Contacted")),
		stateOrdered: web.Tag(web.Info, web.T(ctx, "Order started")),
		stateWon:     web.Tag(web.OK, web.T(ctx, "Won")), stateLost: web.Tag(web.Neutral, web.T(ctx, "Lost")),
	}[state]
}

func sourceName(ctx context.Context, source string) string {
	return map[string]string{sourceForm: web.T(ctx, "Public form"), "call": web.T(ctx, "Call or visit"), "api": "API"}[source]
}

func reasons(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: "no_coverage", Label: web.T(ctx, "No coverage")}, {Value: "price", Label: web.T(ctx, "Too expensive")},
		{Value: "competitor", Label: web.T(ctx, "Chose a competitor")}, {Value: "unreachable", Label: web.T(ctx, "Cannot be reached")},
		{Value: "duplicate", Label: web.T(ctx, "Duplicate")}, {Value: "spam", Label: web.T(ctx, "Spam")}, {Value: "other", Label: web.T(ctx, "Another reason")},
	}
}

func reasonName(ctx context.Context, reason string) string {
	for _, o := range reasons(ctx) {
		if o.Value == reason {
			return o.Label
		}
	}
	return ""
}

func (l *Lead) title(ctx context.Context) string { return cmp.Or(l.Name, web.T(ctx, "Lead")) }

func (l *Lead) link(page ...string) string { return web.Path(web.Path(listPath, l.ID), page...) }

func (l *Lead) nextCall(ctx context.Context) (cell web.Cell) {
	if l.NextCall != nil {
		if cell = web.TimeCell(ctx, *l.NextCall); l.NextCall.Before(web.LocaleOf(ctx).Now) {
			cell.Note = web.T(ctx, "Call now")
		}
	}
	return cell
}

func listPage(r *console.Request) error {
	states := []web.Option{{Label: web.T(r, "In progress")}, {Value: "due", Label: web.T(r, "Call now")}}
	for _, state := range []string{stateNew, stateContacted, stateOrdered, stateWon, stateLost} {
		states = append(states, web.Option{Value: state, Label: stateTag(r, state).Text})
	}
	return console.List[Lead]{Title: web.T(r, "Leads"), Personal: true,
		Empty: web.T(r, "No lead is waiting. Add one after a call, or turn on the public form in the settings."),
		Actions: []web.Action{
			{Label: web.T(r, "New lead"), Href: listPath + "/new", Primary: true, Hide: !r.Can(access.SalesWrite)},
			{Label: web.T(r, "Settings"), Href: settingsPath, Hide: !r.Can(access.SalesConfigure) || r.User.Limited()},
		},
		Filters: []web.Field{
			{Name: "q", Label: web.T(r, "Name or phone"), Type: "search"},
			{Name: "state", Label: web.T(r, "Status"), Options: append(states, web.Option{Value: "all", Label: web.T(r, "Any")})},
			{Name: "owner", Label: web.T(r, "Owner"),
				Options: []web.Option{{Value: r.User.Login, Label: web.T(r, "Me")},
					{Value: "-", Label: web.T(r, "Nobody")}}},
			{Name: "code", Label: web.T(r, "Dealer or referral code"), Code: true},
		},
		Fetch: func(query url.Values) (page api.List[Lead], err error) {
			query.Set("state", cmp.Or(query.Get("state"), "open"))
			err = r.Get(leadsRoute+"?"+query.Encode(), &page)
			return page, err
		},
		Columns: []web.Column[Lead]{
			{Title: web.T(r, "Lead"), Cell: func(l Lead) web.Cell {
				return web.Link(l.title(r), l.link()).WithNote(web.LTR(r, cmp.Or(l.Phone, l.Email)))
			}},
			{Title: web.T(r, "Status"), Cell: func(l Lead) web.Cell {
				tag := stateTag(r, l.State).WithNote(reasonName(r, l.Reason))
				tag.Export = web.Plain(web.Join(r, tag.Text, tag.Note))
				return tag
			}},
			{Title: web.T(r, "Next call"), Cell: func(l Lead) web.Cell { return l.nextCall(r) }},
			{Title: web.T(r, "Owner"), Cell: func(l Lead) web.Cell { return web.Text(l.Owner) }},
			{Title: web.T(r, "Source"), Cell: func(l Lead) web.Cell { return web.Text(web.Join(r, sourceName(r, l.Source), cmp.Or(l.Dealer, l.Code))) }},
			{Title: web.T(r, "Region"), Cell: func(l Lead) web.Cell { return web.Text(l.Region) }},
			{Title: web.T(r, "Date"), Cell: func(l Lead) web.Cell { return web.TimeCell(r, l.CreatedAt) }},
		}}.Serve(r)
}

// loadPage returns the page's lead and its route.
func loadPage(r *console.Request) (*Details, string, error) {
	d, route := new(Details), web.Path(leadsRoute, r.Param("lead"))
	return d, route, r.Get(route, d)
}

func leadPage(r *console.Request) error {
	d, route, err := loadPage(r)
	if err != nil {
		return err
	}
	f, revealed := r.Form, false
	if !f.Values.Has("next_call") && d.NextCall != nil && d.NextCall.After(web.LocaleOf(r).Now) {
		f.Set("next_call", d.NextCall.In(web.LocaleOf(r).Zone).Format("2006-01-02T15:04"))
	}
	switch do := r.Query("do"); {
	case !r.Submitted():
	case do == "reveal":
		if err := r.Get(route+"/contact", &d.Applicant); err != nil {
			return err
		}
		revealed = true
	case do == "reopen":
		if err := r.Post(route+"/reopen", nil, nil); err != nil {
			return err
		}
		return r.Redirect(d.link(), "")
	default:
		if r.Submit(route+"/notes", web.Bind(r, f, noteRequest{}), nil) {
			return r.Redirect(d.link(), web.T(r, "Saved."))
		}
	}
	works := r.Can(access.SalesWrite) && d.open()
	head := web.Head{Title: d.title(r), Tags: []web.Cell{stateTag(r, d.State)}, Back: web.Action{Label: web.T(r, "Leads"), Href: listPath},
		Actions: []web.Action{
			{Label: web.T(r, "Start an order"), Href: web.URL(ordersPath+"/new", "lead", d.ID), Primary: true, Hide: !works},
			{Label: web.T(r, "Plan advisor"), Href: web.URL("/console/advisor", "region", d.Region, "kind", d.Kind), Hide: !works},
			{Label: web.T(r, "Edit"), Href: d.link("edit"), Hide: !works},
			{Label: web.T(r, "Open the order"), Href: web.Path(ordersPath, d.Order), Hide: d.Order == ""},
			{Label: web.T(r, "Customer page"), Href: web.Path("/console/customers", d.Customer), Hide: d.Customer == ""},
			{Label: web.T(r, "Reopen"), Href: d.link() + "?do=reopen", Post: true, Hide: d.State != stateLost || !r.Can(access.SalesWrite)},
		},
		More: []web.Action{
			{Label: web.T(r, "Close as lost"), Href: d.link("lose"), Hide: !works},
			{Label: web.T(r, "Close as won"), Href: d.link("win"), Hide: !works || !r.Can(access.CustomersWrite)},
			{Label: web.T(r, "Delete"), Href: d.link("delete"), Danger: true, Hide: !r.Can(access.CustomersErase)},
		}}
	reveal := web.Action{Label: web.T(r, "Show the contacts"), Href: d.link() + "?do=reveal", Post: true,
		Hide: revealed || d.State == stateWon || !r.Can(access.SalesWrite) || !r.Can(access.PersonalRead)}
	return r.Render(head.Title, web.Header(head), leadView(d, f, works || f.Failed(), reveal))
}

func (l *Lead) facts(ctx context.Context) []web.Fact {
	var consent, language web.Cell
	if l.ConsentAt != nil {
		consent = web.TimeCell(ctx, *l.ConsentAt)
	}
	for _, known := range web.Languages() {
		if known.Code == l.Language {
			language = web.Text(known.Name)
		}
	}
	return slices.DeleteFunc([]web.Fact{
		{Label: web.T(ctx, "Phone"), Value: web.ID(l.Phone)}, {Label: web.T(ctx, "E-mail"), Value: web.ID(l.Email)},
		{Label: web.T(ctx, "Address"), Value: web.Text(l.Address)}, {Label: web.T(ctx, "Language"), Value: language},
		{Label: web.T(ctx, "Region"), Value: web.Text(l.Region)}, {Label: web.T(ctx, "Plan"), Value: web.Text(l.Offering)},
		{Label: web.T(ctx, "Code"), Value: web.ID(l.Code).WithNote(l.Dealer)}, {Label: web.T(ctx, "Owner"), Value: web.Text(l.Owner)},
		{Label: web.T(ctx, "Next call"), Value: l.nextCall(ctx)}, {Label: web.T(ctx, "Consent"), Value: consent},
	}, func(f web.Fact) bool { return f.Value.Text == "" })
}

func (d *Details) timeline(ctx context.Context) (out []web.Event) {
	for _, e := range slices.Backward(d.History) {
		what := map[string]string{
			stateNew: sourceName(ctx, e.Detail), stateLost: reasonName(ctx, e.Detail), entryChanged: web.T(ctx, "Details changed"),
			entryAssigned: web.T(ctx, "Owner: {login}", cmp.Or(e.Detail, web.T(ctx, "Nobody"))),
			entryReopened: web.T(ctx, "Reopened"), entryCancelled: web.T(ctx, "Order cancelled"),
		}[e.Kind]
		out = append(out, web.Event{At: e.At, Tag: stateTag(ctx, e.Kind), Text: web.Join(ctx, what, e.Text), Note: e.Actor})
	}
	return out
}
