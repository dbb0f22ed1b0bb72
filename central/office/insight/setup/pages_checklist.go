package setup

import (
	"context"
	"net/http"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// stepCookie names the step that the user has started. With it, the pages of other features lead back to the
// checklist without knowing of it.
const stepCookie = "first_step"

const (
	payForm     = "POST /console/customers/{id}/pay"
	invoiceForm = "POST /console/accounts/{id}/invoice-now"
)

// lastForms are the forms that end each step.
var lastForms = map[string][]string{
	"company":   {"POST /console/billing/tax/default", "POST /console/entities/{id}/edit"},
	"plan":      {"POST /console/catalog/drafts/{id}/review"},
	"router":    {"POST /console/regions/{name}/add-nas"},
	"customers": {"POST " + importPath, payForm, invoiceForm},
	"invoice":   {payForm, invoiceForm},
	"retention": {"POST " + retentionPath},
}

func setStep(r *console.Request, key string) {
	seconds := 3600
	if key == "" {
		seconds = -1
	}
	//nolint:gosec // Secure follows the connection: a local installation serves plain HTTP on loopback.
	http.SetCookie(r.W, &http.Cookie{Name: stepCookie, Value: key, Path: console.HomePath, MaxAge: seconds,
		HttpOnly: true, Secure: r.HTTP.TLS != nil, SameSite: http.SameSiteLaxMode})
}

func startedStep(r *console.Request) string {
	if c, err := r.HTTP.Cookie(stepCookie); err == nil && lastForms[c.Value] != nil && r.CanOpen(checklistPath) {
		return c.Value
	}
	return ""
}

func startStep(r *console.Request) error {
	if lastForms[r.Query("name")] != nil {
		setStep(r, r.Query("name"))
	}
	return r.Redirect(r.Query("page"), "")
}

// afterStep returns to the checklist when a step is done. The first payment leads on to its invoice, and the invoice
// is shown.
func (s *service) afterStep(r *console.Request, path string) string {
	form := r.HTTP.Pattern
	if !slices.Contains(lastForms[startedStep(r)], form) {
		return path
	}
	if form == payForm {
		return invoicePage(r.Form.Get("account"))
	}
	setStep(r, "")
	if form == invoiceForm {
		return path
	}
	if p, err := s.progress(r); err == nil && p.Hidden {
		return checklistPath
	}
	return console.HomePath
}

// wayBack is a link in the top bar of a step's pages.
func wayBack(r *console.Request) []web.Cell {
	if here := r.HTTP.URL.Path; startedStep(r) == "" || here == console.HomePath || here == checklistPath {
		return nil
	}
	return []web.Cell{{Tone: web.Info, Text: web.T(r, "Back to the first steps"), Href: checklistPath}}
}

// leaveStep ends the step of a user who has come back to the checklist.
func leaveStep(r *console.Request) {
	if startedStep(r) != "" && !web.Background(r.HTTP) {
		setStep(r, "")
	}
}

func (s *service) homeSection(r *console.Request) templ.Component {
	leaveStep(r)
	p, err := s.progress(r)
	if err != nil || p.Hidden || r.User.Limited() {
		return nil
	}
	c, err := s.checklist(r, p)
	switch {
	case err != nil: // such as a role without the steps' permissions; the checklist's own page shows the error
		return nil
	case c.finished() && !web.Background(r.HTTP):
		return web.Notice(web.OK, "", web.T(r, "Meridian is set up."), laterSteps(r)...)
	}
	return checklistView(c, web.T(r, "First steps"), web.Action{Label: web.T(r, "Hide"), Href: checklistPath + "?hide=1", Post: true})
}

func (s *service) checklistPage(r *console.Request) error {
	leaveStep(r)
	p, err := s.progress(r)
	if err != nil {
		return err
	}
	c, err := s.checklist(r, p)
	if err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "First steps"), Actions: []web.Action{
		{Label: web.T(r, "Show on the home page"), Href: checklistPath, Post: true, Hide: !p.Hidden || c.finished()},
	}}
	return r.Render(head.Title, web.Header(head), checklistView(c, ""))
}

func hidePage(r *console.Request) error {
	hide := r.Query("hide") != ""
	if err := r.Post(settingsRoute, installationChange{ChecklistHidden: &hide}, nil); err != nil {
		return err
	}
	if hide {
		return r.Redirect(console.HomePath, web.T(r, "The first steps are hidden. You find them under Settings."))
	}
	return r.Redirect(console.HomePath, "")
}

// laterSteps are what the first invoice does not need, but a working installation does.
func laterSteps(ctx context.Context) []web.Action {
	return []web.Action{
		{Label: web.T(ctx, "Public address"), Href: publicURLPath},
		{Label: web.T(ctx, "Add colleagues"), Href: "/console/users"},
	}
}

func (st *step) tag(ctx context.Context) web.Cell {
	switch {
	case st.done:
		return web.Tag(web.OK, web.T(ctx, "Done"))
	case st.details != nil:
		return web.Tag(web.Warn, web.T(ctx, "Waiting"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "To do"))
}
