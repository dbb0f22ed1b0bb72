package signin

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/tz"
	"meridian/internal/web"
)

func (s *Service) profilePage(r *console.Request) error {
	var p Profile
	if err := r.Get("/v1/profile", &p); err != nil {
		return err
	}
	if !r.Submitted() {
		r.Form.Fill(p.Preferences)
	} else if in := web.Bind(r, r.Form, Preferences{}); r.Submit("/v1/profile", in, nil) {
		web.SetLanguage(r.W, r.HTTP, in.Language)
		l := web.LocaleOf(r)
		l.Language = cmp.Or(in.Language, l.Language)
		return r.Redirect(profilePath, web.T(web.WithLocale(r, l), "Your settings are saved."))
	}
	_, secret, _ := strings.Cut(cookie(r.HTTP, SessionCookie), ".")
	current := ticket{Hash: hashOf(secret)}.ID()
	columns := append(sessionColumns(r), web.Column[Session]{Cell: func(t Session) web.Cell {
		if t.ID == current {
			return web.Tag(web.OK, web.T(r, "This browser"))
		}
		return web.Custom(web.TextButton(web.Action{Label: web.T(r, "Sign out"), Href: web.Path(profilePath+"/sessions", t.ID, "end"), Post: true}))
	}})
	return r.Render(web.T(r, "Profile"), profileView(r, p, tz.Of(s.env.Installation).String(), columns))
}

func languages(ctx context.Context) []web.Option {
	options := []web.Option{{Label: web.T(ctx, "As in the browser")}}
	for _, l := range web.Languages() {
		options = append(options, web.Option{Value: l.Code, Label: l.Name})
	}
	return options
}

func sessionColumns(ctx context.Context) []web.Column[Session] {
	return []web.Column[Session]{
		{Title: web.T(ctx, "Browser"), Cell: func(t Session) web.Cell { return web.Cell{Text: browserName(t.UserAgent), Title: t.UserAgent} }},
		{Title: web.T(ctx, "Address"), Cell: func(t Session) web.Cell { return web.ID(t.From) }},
		{Title: web.T(ctx, "Signed in"), Cell: func(t Session) web.Cell { return web.TimeCell(web.RealTime(ctx), t.StartedAt) }},
		{Title: web.T(ctx, "Last active"), Cell: func(t Session) web.Cell { return web.TimeCell(web.RealTime(ctx), t.SeenAt) }},
	}
}

// browserName shortens a User-Agent header. Browsers name their ancestors too, so the order matters.
func browserName(agent string) string {
	var names []string
	for _, marks := range [][][2]string{
		{{"Edg/", "Edge"}, {"YaBrowser/", "Yandex Browser"}, {"OPR/", "Opera"}, {"Firefox/", "Firefox"}, {"Chrome/", "Chrome"}, {"Safari/", "Safari"}},
		{{"Windows", "Windows"}, {"Android", "Android"}, {"iPhone", "iPhone"}, {"iPad", "iPad"}, {"Mac OS", "macOS"}, {"Linux", "Linux"}},
	} {
		if i := slices.IndexFunc(marks, func(m [2]string) bool { return strings.Contains(agent, m[0]) }); i >= 0 {
			names = append(names, marks[i][1])
		}
	}
	return cmp.Or(strings.Join(names, ", "), agent[:min(len(agent), 40)])
}

func onOff(ctx context.Context, on bool) web.Cell {
	if on {
		return web.Tag(web.OK, web.T(ctx, "On"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Off"))
}

func statusFacts(ctx context.Context, st Status) []web.Fact {
	password := web.Tag(web.Neutral, web.T(ctx, "Not set"))
	if st.Password {
		password = web.Tag(web.OK, web.T(ctx, "Set"))
	}
	facts := []web.Fact{
		{Label: web.T(ctx, "Password"), Value: password},
		{Label: web.T(ctx, "Two-step sign-in"), Value: onOff(ctx, st.TOTP)},
		{Label: web.T(ctx, "Company account"), Value: web.Tag(web.OK, web.T(ctx, "Linked")), Hide: !st.OIDC},
	}
	if st.LinkExpires != nil {
		facts = append(facts, web.Fact{Label: web.T(ctx, "Unused link expires"), Value: web.TimeCell(web.RealTime(ctx), *st.LinkExpires)})
	}
	return facts
}

func endSessionPage(r *console.Request) error {
	if err := r.Post(web.Path("/v1/profile/sessions", r.Param("id"), "end"), nil, nil); err != nil && !fault.Is(err, fault.NotFound) {
		return err
	}
	return r.Redirect(profilePath, web.T(r, "That browser is signed out."))
}

func (s *Service) passwordPage(r *console.Request) error {
	if r.Submitted() && r.Form.Require(r, "current") && repeated(r) {
		b := browserOf(r)
		g, err := s.changePassword(r, r.User.Login, r.Form.Values.Get("current"), r.Form.Values.Get("password"), b)
		if check(r, err) {
			return s.finish(r, g, b, profilePath, web.T(r, "Your password is changed. Your other browsers are signed out."))
		}
	}
	return r.Render(web.T(r, "Change password"), passwordForm(r.Form))
}

func (s *Service) twoStepPage(r *console.Request) error {
	var host string
	if site, err := url.Parse(s.site(r)); err == nil {
		host = site.Hostname()
	}
	o, err := s.offerSeed(r.User, r.Form.Get("seed"), host)
	if err != nil {
		return err
	}
	if r.Submitted() && r.Form.Require(r, "code", "current") {
		b := browserOf(r)
		g, err := s.enableCodes(r, r.User, r.Form.Values.Get("current"), o.sealed, r.Form.Get("code"), b)
		if check(r, err) {
			return s.finish(r, g, b, profilePath, web.T(r, "Two-step sign-in is on. Your other browsers are signed out."))
		}
	}
	r.Form.Set("seed", o.sealed)
	return r.Render(web.T(r, "Two-step sign-in"), twoStepForm(r.Form, o))
}

func (s *Service) twoStepOffPage(r *console.Request) error {
	if r.Submitted() && r.Form.Require(r, "current") {
		b := browserOf(r)
		g, err := s.disableCodes(r, r.User, r.Form.Values.Get("current"), b)
		if check(r, err) {
			return s.finish(r, g, b, profilePath, web.T(r, "Two-step sign-in is off."))
		}
	}
	return r.Render(web.T(r, "Turn off two-step sign-in"), twoStepOffForm(r.Form))
}

// userPage is where an admin helps another user to sign in.
func (s *Service) userPage(r *console.Request) error {
	route := web.Path("/v1/users", r.Param("login"), "sign-in")
	var link Link
	switch f := r.Form; {
	case !r.Submitted():
	case f.Get("do") == "link":
		if r.Submit(route+"/link", nil, &link) && link.Path == "" {
			return r.RedirectWith(web.Here(r), web.Warn, web.T(r, "A link is shown only once. Create a new one if you did not copy it."))
		}
	case r.Submit(route+"/reset", web.Bind(r, f, Reset{}), nil):
		return r.Redirect(web.Here(r), web.T(r, "Done. The user is signed out everywhere."))
	}
	var st Status
	if err := r.Get(route, &st); err != nil {
		return err
	}
	if link.Path != "" {
		link.URL = s.site(r) + link.Path
	}
	// The page has two forms. Errors are shown in the one that was submitted.
	issue, undo := web.NewForm("do", "link"), web.NewForm()
	if r.Form.Failed() && r.Form.Get("do") == "link" {
		issue = r.Form
	} else if r.Form.Failed() {
		undo = r.Form
	}
	return r.Render(web.T(r, "Sign-in of {login}", st.Login), userView(st, link, issue, undo, r.Can(access.StaffManage)))
}
