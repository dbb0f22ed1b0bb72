package partners

import (
	"context"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("partners")

const (
	home = "/console/partner-platforms"
	// shown is how many rows a card has.
	shown = "20"
)

func (s *service) registerPages() {
	p, need := s.Console.Pages(textContext), access.WebhooksManage
	p.Get(home, need, platformsPage)
	p.Form(home+"/new", need, newPage)
	p.Get(home+"/{id}", need, onPlatform(platformPage))
	p.Get(home+"/{id}/export", need, func(r *console.Request) error { return r.Relay(web.Path(route, r.Param("id"), "export")) })
	p.Form(home+"/{id}/edit", need, onPlatform(editPage))
	p.Form(home+"/{id}/secret", need, onPlatform(secretPage))
	p.Form(home+"/{id}/delete", need, onPlatform(deletePage))
	p.Post(home+"/{id}/test", need, onPlatform(sendTest))
	p.Post(home+"/{id}/compare", need, onPlatform(compareNow))
	p.Form("/console/catalog/{id}/on/{platform}/packages", access.CatalogWrite, packagesPage)
	p.Form("/console/customers/{id}/viewer-tokens/{subscription}", access.ServicesWrite, tokensPage)
	console.Extend(p, offerings.PageCard(s.packagesCard))
	console.Extend(p, frame.Card(s.viewersCard))
}

func onPlatform(serve func(*console.Request, *PartnerPlatform) error) console.Handler {
	return func(r *console.Request) error {
		var p PartnerPlatform
		if err := r.Get(web.Path(route, r.Param("id")), &p); err != nil {
			return err
		}
		return serve(r, &p)
	}
}

func driverName(ctx context.Context, driver string) string {
	return map[string]string{
		HTTP: web.T(ctx, "Signed HTTP requests"), File: web.T(ctx, "File export"),
		Flussonic: web.T(ctx, "Media server (Flussonic)"),
	}[driver]
}

func healthTag(ctx context.Context, p *PartnerPlatform) web.Cell {
	switch {
	case p.Driver == Flussonic:
		return web.Tag(web.Neutral, web.T(ctx, "Asks the region"))
	case p.Driver == File:
		return web.Tag(web.Neutral, web.T(ctx, "Fetches the export"))
	case p.Paused:
		return web.Tag(web.Warn, web.T(ctx, "Paused"))
	case p.FailedAt != nil && (p.RespondedAt == nil || p.FailedAt.After(*p.RespondedAt)):
		return web.Tag(web.Bad, web.T(ctx, "Failing"))
	case p.RespondedAt == nil:
		return web.Tag(web.Neutral, web.T(ctx, "Not tried yet"))
	}
	return web.Tag(web.OK, web.T(ctx, "Working"))
}

func platformsPage(r *console.Request) error {
	return console.List[PartnerPlatform]{
		Title: web.T(r, "Partner platforms"), Path: route, NoExport: true,
		Actions: []web.Action{{Label: web.T(r, "Add platform"), Href: home + "/new", Primary: true}},
		Empty:   web.T(r, "Add a platform to switch TV or another partner's service on and off with the customer's plan."),
		Columns: []web.Column[PartnerPlatform]{
			{Title: web.T(r, "Name"), Cell: func(p PartnerPlatform) web.Cell {
				return web.Link(p.Name, web.Path(home, p.ID)).WithNote(driverName(r, p.Driver))
			}},
			{Title: web.T(r, "Status"), Cell: func(p PartnerPlatform) web.Cell { return healthTag(r, &p) }},
			{Title: web.T(r, "Last error"), Cell: func(p PartnerPlatform) web.Cell { return lastError(r, &p) }},
			{Title: web.T(r, "Waiting"), Numeric: true, Cell: func(p PartnerPlatform) web.Cell { return web.Text(web.Number(r, p.Waiting)) }},
		},
	}.Serve(r)
}

func lastError(ctx context.Context, p *PartnerPlatform) web.Cell {
	if p.FailedAt == nil {
		return web.Cell{}
	}
	return web.Text(p.Error).WithNote(web.DateTime(ctx, *p.FailedAt))
}

func backHome(ctx context.Context) web.Action {
	return web.Action{Label: web.T(ctx, "Partner platforms"), Href: home}
}

func platformPage(r *console.Request, p *PartnerPlatform) error {
	var differences api.List[PartnerDifference]
	if err := r.Get(web.URL(web.Path(route, p.ID, "differences"), "limit", shown), &differences); err != nil {
		return err
	}
	sent, link := p.Driver == HTTP, func(page string) string { return web.Path(home, p.ID, page) }
	head := web.Head{
		Title: p.Name, Tags: []web.Cell{healthTag(r, p)}, Details: []string{driverName(r, p.Driver)}, Back: backHome(r),
		Actions: []web.Action{
			{Label: web.T(r, "Send a test"), Href: link("test"), Post: true, Hide: !sent},
			{Label: web.T(r, "Export viewers"), Href: link("export")},
			{Label: web.T(r, "Edit"), Href: link("edit")},
		},
		More: []web.Action{
			{Label: web.T(r, "Compare now"), Href: link("compare"), Post: true, Hide: !sent},
			{Label: web.T(r, "Replace secret"), Href: link("secret"), Hide: p.Driver == File},
			{Label: web.T(r, "Delete platform"), Href: link("delete"), Danger: true},
		},
	}
	plans := web.Text(web.Join(r, p.Offerings...))
	if len(p.Offerings) == 0 {
		plans = web.Text(web.T(r, "None yet. Name its packages on a plan's page in the catalog."))
	}
	facts := []web.Fact{
		{Label: web.T(r, "Platform's URL"), Value: web.ID(p.URL), Hide: !sent},
		{Label: web.T(r, "Plans"), Value: plans},
		{Label: web.T(r, "Waiting"), Value: web.Text(web.Number(r, p.Waiting)), Hide: p.Driver == Flussonic},
		{Label: web.T(r, "Last error"), Value: lastError(r, p), Hide: p.FailedAt == nil},
	}
	if p.RespondedAt != nil {
		facts = append(facts, web.Fact{Label: web.T(r, "Last response"), Value: web.TimeCell(r, *p.RespondedAt)})
	}
	if p.ComparedAt != nil {
		facts = append(facts, web.Fact{Label: web.T(r, "Last comparison"), Value: web.TimeCell(r, *p.ComparedAt).WithNote(p.CompareError)})
	}
	service := web.Column[PartnerViewer]{Title: web.T(r, "Service"), Cell: func(v PartnerViewer) web.Cell { return web.ID(v.Subscription) }}
	return console.List[PartnerViewer]{
		Title: p.Name, Path: web.Path(route, p.ID, "viewers"), NoExport: true, Header: web.Header(head),
		Above:   web.Group(factsCard(facts), differencesCard(differences.Items, differenceColumns(r))),
		Filters: []web.Field{{Name: "waiting", Label: web.T(r, "Status"), Options: []web.Option{{Value: "true", Label: web.T(r, "Waiting")}}}},
		Empty:   web.T(r, "No service has packages on this platform yet."),
		Columns: append([]web.Column[PartnerViewer]{service}, stateColumns(r)...),
	}.Serve(r)
}

func differenceColumns(ctx context.Context) []web.Column[PartnerDifference] {
	words := map[string]string{
		NotPaidFor: web.T(ctx, "On at the platform without service"), NotServed: web.T(ctx, "Off at the platform despite service"),
		OtherTerms: web.T(ctx, "Other packages or terms at the platform"), Unknown: web.T(ctx, "On at the platform, and unknown here"),
		Unconfirmed: web.T(ctx, "Not confirmed for over an hour"), NotCompared: web.T(ctx, "The platform's list could not be read"),
	}
	return []web.Column[PartnerDifference]{
		{Title: web.T(ctx, "Service"), Cell: func(d PartnerDifference) web.Cell { return web.ID(d.Subscription) }},
		{Title: web.T(ctx, "Difference"), Cell: func(d PartnerDifference) web.Cell { return web.Text(words[d.Kind]) }},
		{Title: web.T(ctx, "Found"), Cell: func(d PartnerDifference) web.Cell { return web.TimeCell(ctx, d.FoundAt) }},
	}
}

func newPage(r *console.Request) error {
	driver, title := r.Query("driver"), web.T(r, "Add platform")
	if driverName(r, driver) == "" {
		driver = HTTP
	}
	var p PartnerPlatform
	if r.Submitted() && r.Form.Require(r, "name") && r.Submit(route, web.Bind(r, r.Form, PartnerSettings{Driver: driver}), &p) {
		if driver == File {
			return r.Redirect(web.Path(home, p.ID), web.T(r, "The platform was saved."))
		}
		return showSecret(r, &p)
	}
	views := db.Column([]string{HTTP, File, Flussonic}, func(d string) web.NavLink {
		return web.NavLink{Label: driverName(r, d), Href: web.URL(home+"/new", "driver", d), Current: d == driver}
	})
	return r.Render(title, web.Header(web.Head{Title: title, Back: backHome(r)}), web.Tabs(title, views...), settingsForm(r.Form, driver, home))
}

func subHead(title string, p *PartnerPlatform) web.Head {
	return web.Head{Title: title, Back: web.Action{Label: p.Name, Href: web.Path(home, p.ID)}}
}

func showSecret(r *console.Request, p *PartnerPlatform) error {
	back := web.Path(home, p.ID)
	if p.Secret == "" { // the form was submitted again
		return r.RedirectWith(back, web.Warn, web.T(r, "The secret is shown only once. If you did not copy it, replace it."))
	}
	title, use, text := web.T(r, "Secret"), web.T(r, "The platform checks signatures with it."), p.Secret
	if p.Driver == Flussonic {
		use, text = web.T(r, "This is the media server's auth backend. Replace NODE with the HTTP address of a node of its region."),
			"https://NODE/v1/play/"+p.Secret
	}
	return r.Render(title, web.Header(subHead(title, p)), secretCard(use, text, back))
}

func editPage(r *console.Request, p *PartnerPlatform) error {
	f, back := r.Form, web.Path(home, p.ID)
	if !r.Submitted() {
		f.Fill(p.PartnerSettings)
	} else if f.Require(r, "name") && r.Submit(web.Path(route, p.ID), web.Bind(r, f, PartnerSettings{}), nil) {
		return r.Redirect(back, web.T(r, "The platform was saved."))
	}
	title := web.T(r, "Edit platform")
	return r.Render(title, web.Header(subHead(title, p)), settingsForm(f, p.Driver, back))
}

func secretPage(r *console.Request, p *PartnerPlatform) error {
	if r.Form.Confirmed() && r.Submit(web.Path(route, p.ID, "secret"), struct{}{}, p) {
		return showSecret(r, p)
	}
	title := web.T(r, "Replace secret")
	return r.Render(title, web.Header(subHead(title, p)), confirmation(r.Form, web.Confirmation{Label: title, Danger: true, Cancel: web.Path(home, p.ID)},
		web.T(r, "The old secret stops working at once. A media server lets nobody watch until it has the new one.")))
}

func deletePage(r *console.Request, p *PartnerPlatform) error {
	if r.Form.Confirmed() && r.Submit(web.Path(route, p.ID, "delete"), struct{}{}, nil) {
		return r.Redirect(home, web.T(r, "The platform was deleted."))
	}
	title := web.T(r, "Delete platform")
	return r.Render(title, web.Header(subHead(title, p)), confirmation(r.Form, web.Confirmation{Label: title, Danger: true, Cancel: web.Path(home, p.ID)},
		web.T(r, "Changes that still wait are never sent. Waiting now: {count}.", web.Number(r, p.Waiting))))
}

func sendTest(r *console.Request, p *PartnerPlatform) error {
	var result PartnerTest
	if err := r.Post(web.Path(route, p.ID, "test"), struct{}{}, &result); err != nil {
		return err
	}
	if !result.OK {
		return r.RedirectWith(web.Path(home, p.ID), web.Bad, web.T(r, "The test failed: {error}", result.Error))
	}
	return r.Redirect(web.Path(home, p.ID), web.T(r, "The platform accepted the test."))
}

func compareNow(r *console.Request, p *PartnerPlatform) error {
	if err := r.Post(route+"/compare", struct{}{}, nil); err != nil {
		return err
	}
	return r.Redirect(web.Path(home, p.ID), web.T(r, "The comparison has started. Reload this page to see its result."))
}
