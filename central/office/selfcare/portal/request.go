package portal

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/internal/web"
)

// Request is one request for a page. It is also the context for web.T and the formats.
// It is not safe for concurrent use, except for Get.
type Request struct {
	context.Context
	HTTP *http.Request
	W    http.ResponseWriter
	Form *web.Form // the submitted form; on a GET, an empty one to fill with initial values
	// Status is the status of Render. If zero, it is 200, or 422 when Form has errors.
	Status int

	Customer, Name string // empty if nobody is signed in
	Viewing        bool   // an agent looks on

	portal *Portal
	visit  visit
	member bool // the page has the navigation
	keys   derivedKeys
	codes  *web.Form // see takeCodes
}

// Param returns a wildcard of the page's path.
func (r *Request) Param(name string) string { return r.HTTP.PathValue(name) }

// Query returns a parameter of the page's address.
func (r *Request) Query(name string) string { return strings.TrimSpace(r.HTTP.URL.Query().Get(name)) }

// On reports whether a capability is available.
func (r *Request) On(c Capability) bool { return r.visit.on(c) }

// Submitted reports whether the request submits a form.
func (r *Request) Submitted() bool { return r.HTTP.Method == http.MethodPost }

// From returns the client's network address.
func (r *Request) From() string { return feature.ClientAddr(r.HTTP).String() }

func (r *Request) do(l api.Local, out any) error {
	l.From = r.From()
	_, err := r.portal.api.Do(r.visit.calling(r.Context, l.Target), access.Principal{}, l, out)
	return err
}

// Get reads a route under APIPath. Build the target with web.Path and web.URL.
func (r *Request) Get(target string, out any) error {
	return r.do(api.Local{Method: http.MethodGet, Target: target}, out)
}

// Post calls a route under APIPath. The idempotency key comes from the form, so a form that is submitted twice has
// one effect. While serving a GET there is no key, and writes are refused.
func (r *Request) Post(target string, in, out any) error {
	l := api.Local{Method: http.MethodPost, Target: target, Body: in}
	if r.Submitted() {
		l.Key = r.keys.next(r.Form.Key, target)
	}
	return r.do(l, out)
}

// Relay hands over the response of a file route.
func (r *Request) Relay(target string) error {
	return r.portal.api.Relay(r.visit.calling(r.Context, target), access.Principal{}, target, r.From(), r.W)
}

// Submit is Post for a form, and reports success. A refusal becomes errors of Form. If Form already has errors,
// nothing is sent.
func (r *Request) Submit(target string, in, out any) bool {
	return !r.Form.Failed() && r.Check(r.Post(target, in, out))
}

// Check adds err to the errors of Form, and reports whether err is nil.
func (r *Request) Check(err error) bool {
	if err == nil {
		return true
	}
	for _, f := range r.faults(err) {
		if f.Field == "Idempotency-Key" && f.Code == fault.Conflict {
			r.Form.Key = web.NewForm().Key
		}
		if f.Code != fault.Invalid {
			r.Status = api.StatusOf(f.Code)
		}
		r.Form.Fail(f.Field, r.explain(f))
	}
	return false
}

// Render writes a page: the frame around content. The title is for the browser's tab.
func (r *Request) Render(title string, content ...templ.Component) error {
	status := r.Status
	if status == 0 {
		if status = http.StatusOK; r.Form.Failed() {
			status = http.StatusUnprocessableEntity
		}
	}
	return web.Render(r.W, r.HTTP, status, layout(r, &r.visit.settings.Branding, title, web.Group(content...)))
}

// Redirect sends the browser to a page, which shows message unless it is empty.
func (r *Request) Redirect(path, message string) error { return r.RedirectWith(path, web.OK, message) }

// RedirectWith is Redirect with a message of any tone.
func (r *Request) RedirectWith(path string, tone web.Tone, message string) error {
	web.Redirect(r.W, r.HTTP, path, tone, message)
	return nil
}

// faults returns the faults in err. Any other error is logged, and replaced by a fault that reveals nothing.
func (r *Request) faults(err error) []*fault.Error {
	if list := fault.List(err); len(list) > 0 {
		return list
	}
	if !errors.Is(r.Err(), context.Canceled) {
		r.portal.env.Log.ErrorContext(r, "a self-care page failed", slog.String("page", r.HTTP.Pattern), slog.Any("error", err))
	}
	if errors.Is(err, store.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) {
		return fault.List(errBusy())
	}
	return []*fault.Error{fault.New(fault.Internal, "", "", "", "")}
}

// Explain turns an error into sentences for the customer, in their language where a translation exists.
func (r *Request) Explain(err error) string {
	var texts []string
	for _, f := range r.faults(err) {
		texts = append(texts, r.explain(f))
	}
	return strings.Join(texts, " ")
}

// explain replaces what is meant for programs or staff.
func (r *Request) explain(f *fault.Error) string {
	remedy := web.T(r, f.Remedy)
	var minutes int
	switch _, noWait := fmt.Sscanf(f.Remedy, "try again in %d min", &minutes); {
	case f.Field == "Idempotency-Key" && f.Code == fault.Conflict:
		return web.T(r, "This form was already submitted with other values, and that took effect. Submit it again only to do this a second time.")
	case f.Code == fault.Internal, strings.Contains(f.Remedy, "Idempotency-Key"):
		return web.T(r, "Something went wrong on our side. Please try again in a moment.")
	case f.Message == "this field is required":
		return web.T(r, "Fill in this field.")
	case f.Message == NotYours:
		return web.T(r, "We could not find this in your account.")
	case noWait == nil:
		remedy = web.T(r, "Try again in {minutes} min.", minutes)
	case strings.Contains(f.Remedy, "/v1/"), strings.Contains(f.Remedy, "admin"), strings.Contains(f.Remedy, "configuration"):
		remedy = web.T(r, "contact support")
	}
	return strings.TrimSpace(web.Isolate(r, web.Sentence(web.T(r, f.Message))) + " " + web.Isolate(r, web.Sentence(remedy)))
}

// fail responds with the page for err.
func (r *Request) fail(err error) {
	first := r.faults(err)[0]
	if first.Code == fault.Unauthenticated {
		next := ""
		if !r.Submitted() && r.HTTP.URL.Path != HomePath {
			next = r.HTTP.URL.RequestURI()
		}
		web.Redirect(r.W, r.HTTP, web.URL(SignInPath, "next", next), web.Info, "")
		return
	}
	title := web.T(r, "This could not be done")
	if r.Status = api.StatusOf(first.Code); r.Status == http.StatusNotFound {
		title = web.T(r, "Not found")
	}
	notice := web.Notice(web.Bad, "", r.explain(first), web.Action{Label: web.T(r, "Home"), Href: HomePath})
	if r.Render(title, web.Header(web.Head{Title: title}), web.Group(notice, web.RequestID(r))) != nil {
		http.Error(r.W, title, r.Status)
	}
}
