package outages

import (
	"context"
	"slices"
	"time"

	"meridian/central/office/kit/console"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/web"
)

const ruleHome = "/console/compensation-rule"

// fillTime shows an instant in a form. at may be nil.
func fillTime(r *console.Request, name string, at *time.Time) {
	if at != nil {
		r.Form.Set(name, at.In(web.LocaleOf(r).Zone).Format("2006-01-02T15:04"))
	}
}

// changedTime returns nil for a time that the user has left as it was, because a form does not show seconds.
func changedTime(typed, stored *time.Time) *time.Time {
	if typed != nil && stored != nil && typed.Equal(stored.Truncate(time.Minute)) {
		return nil
	}
	return typed
}

func fillScope(r *console.Request, o Outage) {
	if o.Scope != nil {
		r.Form.Fill(*o.Scope)
	}
	r.Form.Set("keep_list", "true")
	fillTime(r, "started_at", &o.StartedAt)
}

func readScope(r *console.Request, o Outage) *impact.OutageScope {
	scope := web.Bind(r, r.Form, impact.OutageScope{})
	if o.Scope != nil && r.Form.Checked("keep_list") {
		scope.Listed = o.Scope.Listed
	}
	return &scope
}

func editPage(r *console.Request, o Outage) error {
	f, title, target := r.Form, web.T(r, "Announce an outage"), apiPath
	if o.ID != "" {
		title, target = web.T(r, "Post an update"), web.Path(apiPath, o.ID)
	}
	affected := web.Group()
	switch {
	case r.Submitted() && f.Get("show") != "":
		in, found := web.Bind(r, f, Announcement{}), impact.OutagePreview{}
		draft := outageDraft{in.Regions, in.AllRegions, in.StartedAt, readScope(r, o), in.Customers}
		if !f.Failed() && r.Check(r.Post(apiPath+"/preview", draft, &found)) {
			affected = affectedView(found, lineColumns(r, Outage{}))
		}
	case r.Submitted():
		in := web.Bind(r, f, Announcement{Scope: readScope(r, o), Notify: new(f.Checked("notify"))})
		in.StartedAt = changedTime(in.StartedAt, &o.StartedAt)
		if r.Submit(target, in, &o) {
			return r.Redirect(web.Path(home, o.ID), web.T(r, "The affected customers now see it in self-care."))
		}
	case o.ID != "":
		f.Fill(Announcement{Title: o.Title, Regions: o.Regions, AllRegions: len(o.Regions) == 0, Notice: o.Notice})
		fillScope(r, o)
		fillTime(r, "expected_at", o.ExpectedAt)
	default:
		f.Fill(impact.OutageScope{NAS: r.Query("nas"), Prefix: r.Query("prefix")})
		f.Set("notify", "true")
	}
	var names RegionNames
	if err := r.Get(apiPath+"/regions", &names); err != nil {
		return err
	}
	return r.Render(title, editView(title, f, o, names, !r.User.Limited(), affected))
}

func correctPage(r *console.Request, o Outage) error {
	if r.Submitted() {
		in := web.Bind(r, r.Form, outageCorrection{Scope: readScope(r, o)})
		in.StartedAt, in.EndedAt = changedTime(in.StartedAt, &o.StartedAt), changedTime(in.EndedAt, o.ResolvedAt)
		if r.Submit(web.Path(apiPath, o.ID, "correct"), in, nil) {
			return r.Redirect(web.Path(home, o.ID), "")
		}
	} else {
		fillScope(r, o)
		fillTime(r, "ended_at", o.ResolvedAt)
	}
	var names RegionNames
	if err := r.Get(apiPath+"/regions", &names); err != nil {
		return err
	}
	title := web.T(r, "Correct the outage")
	return r.Render(title, correctView(title, r.Form, o, names))
}

// routerField offers the routers by name, and keeps a chosen one that is not among them.
func routerField(ctx context.Context, names RegionNames, chosen string) web.Field {
	options := []web.Option{{Label: web.T(ctx, "Any router")}}
	for _, router := range names.Routers {
		options = append(options, web.Option{Value: router.ID, Label: web.Plain(web.Join(ctx, router.ID, router.Region))})
	}
	if !slices.ContainsFunc(options, func(o web.Option) bool { return o.Value == chosen }) {
		options = append(options, web.Option{Value: chosen, Label: chosen})
	}
	return web.Field{Name: "nas", Label: web.T(ctx, "Router (NAS)"), Options: options, Hint: web.T(ctx, "It decides the region.")}
}

func resolvePage(r *console.Request, o Outage) error {
	if r.Submitted() && r.Submit(web.Path(apiPath, o.ID, "resolve"), web.Bind(r, r.Form, resolution{}), nil) {
		return r.Redirect(web.Path(home, o.ID), "")
	}
	return r.Render(o.resolveLabel(r), answerView(o.resolveLabel(r), r.Form, o, !o.ahead(r)))
}

func answerPage(r *console.Request, o Outage) error {
	if r.Submitted() && r.Submit(web.Path(apiPath, o.ID, "answer"), web.Bind(r, r.Form, Answer{}), nil) {
		return r.Redirect(web.Path(home, o.ID), "")
	}
	title := web.T(r, "Reply to all tickets")
	return r.Render(title, answerView(title, r.Form, o, false))
}

func rulePage(r *console.Request) error {
	var rule impact.CompensationRule
	if !r.Submitted() {
		if err := r.Get(apiPath+rulePath, &rule); err != nil {
			return err
		}
		r.Form.Fill(rule)
	} else if r.Submit(apiPath+rulePath, web.Bind(r, r.Form, rule), nil) {
		return r.Redirect(ruleHome, web.T(r, "The settings were saved."))
	}
	title := web.T(r, "Compensation for outages")
	return r.Render(title, web.Header(web.Head{Title: title}), ruleView(r.Form))
}
