package pages

import (
	"cmp"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// PasswordOf returns the typed password or a generated one. The form carries the generated one, so that submitting
// it twice sets the same password.
func PasswordOf(f *web.Form) string {
	if f.Get("generated") == "" {
		f.Set("generated", care.NewPassword())
	}
	return cmp.Or(f.Values.Get("password"), f.Get("generated"))
}

// PasswordField asks for the password that PasswordOf reads.
func PasswordField(r *console.Request) templ.Component {
	return web.Group(r.Form.Hidden("generated"),
		r.Form.Input(web.Field{Name: "password", Label: web.T(r, "Password"), Code: true, Hint: web.T(r, "Leave it empty to have one generated.")}))
}

// ShowCredentials is the only page that ever shows a password.
func ShowCredentials(r *console.Request, o *status.Overview, title, login string, next ...web.Action) error {
	next = append(next, web.Action{Label: web.T(r, "Back to the customer"), Href: frame.Link(o.ID, "")})
	buttons := make([]templ.Component, len(next))
	for i, a := range next {
		buttons[i] = web.Button(a)
	}
	return r.Render(title, subHeader(r, o, title), panel(
		web.Notice(web.OK, "", web.T(r, "Give the password to the customer now. It is not shown again.")),
		web.Facts(web.Fact{Label: web.T(r, "Login"), Value: web.ID(login)},
			web.Fact{Label: web.T(r, "Password"), Value: web.Custom(web.Code(PasswordOf(r.Form)))}),
		row("row", buttons...)))
}

func passwordPage(r *console.Request, o *status.Overview, s *status.Service) error {
	password := PasswordOf(r.Form)
	if r.Submitted() && r.Submit("/v1/subscriptions/password", map[string]string{"subscription": s.ID, "password": password}, nil) {
		return ShowCredentials(r, o, web.T(r, "The password was reset"), s.Login)
	}
	title := web.T(r, "Reset password")
	return renderAction(r, o, s, title, inside(r.Form.Post(""),
		paragraph(web.T(r, "The old password stops working, so the customer must enter the new one in their router. Open sessions continue.")),
		PasswordField(r), web.Submit(title, frame.Link(o.ID, ""))))
}

func disconnectPage(r *console.Request, o *status.Overview, s *status.Service) error {
	overview := frame.Link(o.ID, "")
	var done care.Disconnection
	if r.Submitted() && r.Submit(web.Path("/v1/subscriptions", s.ID, "disconnect"), nil, &done) {
		switch {
		case len(done.NoCoA) > 0:
			return r.RedirectWith(overview, web.Bad,
				web.T(r, "{nas} cannot be told to disconnect, because it has no CoA address. Tell the NOC.",
					strings.Join(done.NoCoA, ", ")))
		case done.Failed > 0:
			return r.RedirectWith(overview, web.Bad, web.T(r, "The region could not disconnect every session. Try again, or tell the NOC."))
		case done.Queued == 0:
			return r.RedirectWith(overview, web.Info, web.T(r, "No session is open."))
		}
		return r.Redirect(overview, web.T(r, "The disconnect was sent. The session ends when the NAS confirms it."))
	}
	title, content := web.T(r, "Disconnect"), web.Empty(web.T(r, "No session is open."))
	open := make([]openSession, len(s.Sessions))
	for i, session := range s.Sessions {
		open[i] = openSession{session, s}
	}
	switch {
	case !s.OnlineSince.IsZero() || r.Form.Failed():
		content = inside(r.Form.Post(""), paragraph(web.T(r, "These sessions end. The customer can log in again at once; to prevent that, bar the service.")),
			when(len(open) > 0, web.Table(openColumns(r, o, false), open, "")), web.Submit(title, overview))
	case !s.Live:
		content = web.Empty(web.T(r, "The region does not respond. The NOC can disconnect the session in the console of one of the region's nodes."))
	}
	return r.Render(title, subHeader(r, o, title, s.Plan.Name, s.Login), panel(content))
}
