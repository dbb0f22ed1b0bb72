package console

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"mime"
	"net"
	"net/http"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/internal/web"
)

// Request is one request for a page. It is also the context for web.T and the formats.
// It is not safe for concurrent use, except for Get.
type Request struct {
	context.Context
	HTTP *http.Request
	W    http.ResponseWriter
	User access.Principal
	Form *web.Form // the submitted form; on a GET, an empty one to fill with initial values

	// Proposed is true after a write that was not carried out, because it waits for a second person.
	Proposed bool
	// Status is the status of Render. If zero, it is 200, or 422 when Form has errors.
	Status int

	console  *Console
	signedIn bool
	posts    map[string]int // by API path
}

// Param returns a wildcard of the page's path.
func (r *Request) Param(name string) string { return r.HTTP.PathValue(name) }

// Query returns a parameter of the page's address.
func (r *Request) Query(name string) string { return strings.TrimSpace(r.HTTP.URL.Query().Get(name)) }

// Can reports whether the user holds a permission.
func (r *Request) Can(need access.Permission) bool { return r.User.Can(need) }

// Submitted reports whether the request submits a form.
func (r *Request) Submitted() bool { return r.HTTP.Method == http.MethodPost }

// From returns the user's network address.
func (r *Request) From() string {
	host, _, err := net.SplitHostPort(r.HTTP.RemoteAddr)
	if err != nil {
		return r.HTTP.RemoteAddr
	}
	return host
}

// Get reads from the API as the user. Build the target with web.Path and web.URL.
func (r *Request) Get(target string, out any) error {
	_, err := r.console.cfg.API.Do(r.Context, r.User, api.Local{Method: http.MethodGet, Target: target, From: r.From()}, out)
	return err
}

// Post sends in to the API as the user. The idempotency key comes from the form, so a form that is submitted
// twice has one effect. While serving a GET there is no key, and only routes that change nothing succeed.
// If the write waits for approval, Post sets Proposed and leaves out untouched.
func (r *Request) Post(target string, in, out any) error {
	if r.Submitted() {
		if _, readOnly := r.announcements(); readOnly != "" {
			return fault.New(fault.Conflict, "", "", readOnly, "")
		}
	}
	if in == nil {
		in = struct{}{}
	}
	var body json.RawMessage
	status, err := r.console.cfg.API.Do(r.Context, r.User,
		api.Local{Method: http.MethodPost, Target: target, Body: in, Key: r.key(target), From: r.From()}, &body)
	switch {
	case err != nil:
		return err
	case status == http.StatusAccepted:
		r.Proposed = true
	case out != nil:
		if err := json.Unmarshal(body, out); err != nil {
			return fmt.Errorf("decode the response of %s: %w", target, err)
		}
	}
	return nil
}

// key gives each write of one form its own idempotency key.
func (r *Request) key(target string) string {
	if !r.Submitted() {
		return ""
	}
	if r.posts == nil {
		r.posts = map[string]int{}
	}
	r.posts[target]++
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %d", r.Form.Key, target, r.posts[target]))
	return fmt.Sprintf("console-%x", sum[:16])
}

// Submit is Post for a form, and reports success. A refusal becomes errors of Form, which the page shows again.
// If Form already has errors, nothing is sent.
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
	if !r.signedIn {
		return r.Fragment(web.Bare(title, web.Group(content...)))
	}
	notices, _ := r.announcements()
	return r.Fragment(web.Layout(r.frame(title), web.Group(append(notices, content...)...)))
}

// Fragment writes content without the frame, as for web.Suggestions.
func (r *Request) Fragment(content templ.Component) error {
	status := r.Status
	if status == 0 {
		if status = http.StatusOK; r.Form.Failed() {
			status = http.StatusUnprocessableEntity
		}
	}
	return web.Render(r.W, r.HTTP, status, content)
}

// Suggesting reports whether the search box asks for web.Suggestions instead of a page.
func (r *Request) Suggesting() bool { return r.Query("suggest") != "" }

// Redirect sends the browser to a page, which shows message unless it is empty. After a write that waits for
// approval, the page says that instead.
func (r *Request) Redirect(path, message string) error {
	if r.Proposed {
		return r.RedirectWith(path, web.Warn, web.T(r, "Sent for approval. Nothing changes until a second person approves it."))
	}
	if r.Submitted() && message != "" {
		for _, d := range Extensions[Detour](r) {
			path = d.Part(r, path)
		}
	}
	return r.RedirectWith(path, web.OK, message)
}

// Detour is the extension of Redirect after a form that has succeeded. It returns path, or another page to show
// instead, such as the checklist that the user came from.
type Detour func(r *Request, path string) string

// RedirectWith is Redirect with a message of any tone.
func (r *Request) RedirectWith(path string, tone web.Tone, message string) error {
	web.Redirect(r.W, r.HTTP, path, tone, message)
	return nil
}

// Relay hands over the response of a file route (see api.GetFile), which the page's time limit does not apply to.
func (r *Request) Relay(target string) error {
	return r.console.cfg.API.Relay(context.WithoutCancel(r.Context), r.User, target, r.From(), r.W)
}

// Download hands over a file.
func (r *Request) Download(name, contentType string, data []byte) error {
	r.W.Header().Set("Content-Type", contentType)
	r.W.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	_, _ = r.W.Write(data) //nolint:gosec // an attachment is not shown; a failure means that the user has gone
	return nil
}
