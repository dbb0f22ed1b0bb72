package console

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/web"
)

func (r *Request) forbidden(need access.Permission) error {
	return fault.New(fault.Forbidden, "", "", web.T(r, "Your role does not allow this. Ask an admin for the permission {permission}.", need), "")
}

// faults returns the faults in err. Any other error is logged, and replaced by a fault that reveals nothing.
func (r *Request) faults(err error) []*fault.Error {
	if list := fault.List(err); len(list) > 0 {
		return list
	}
	if !errors.Is(r.Err(), context.Canceled) {
		r.console.cfg.Log.ErrorContext(r, "a page failed", slog.String("path", r.HTTP.URL.Path), slog.Any("error", err))
	}
	if errors.Is(err, store.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) {
		return []*fault.Error{fault.New(fault.Unavailable, "", "", "the database is not available", "")}
	}
	return []*fault.Error{fault.New(fault.Internal, "", "", "", "")}
}

// Explain turns an error into sentences for the user, in their language where a translation exists.
func (r *Request) Explain(err error) string {
	var texts []string
	for _, f := range r.faults(err) {
		texts = append(texts, r.explain(f))
	}
	return strings.Join(texts, " ")
}

// explain replaces the remedies that are meant for programs.
func (r *Request) explain(f *fault.Error) string {
	message, remedy := web.T(r, f.Message), r.remedy(f.Remedy)
	need, lacksPermission := strings.CutPrefix(f.Remedy, "ask an admin for a role with the permission ")
	switch {
	case f.Code == fault.Internal:
		return web.T(r, "Something went wrong. Try again; if it fails again, ask an admin to check the centre's log.")
	case f.Field == "Idempotency-Key" && f.Code == fault.Conflict:
		return web.T(r, "This form was already submitted with other values, and that took effect. Submit it again only to do this a second time.")
	case lacksPermission:
		return fault.List(r.forbidden(access.Permission(need)))[0].Message
	case f.Message == "this field is required":
		return web.T(r, "Fill in this field.")
	case strings.Contains(f.Remedy, "Idempotency-Key"):
		remedy = web.T(r, "Try again in a moment. Submitting the same form again has only one effect.")
	case strings.Contains(f.Remedy, "/v1/"):
		remedy = ""
	}
	return strings.TrimSpace(web.Isolate(r, web.Sentence(message)) + " " + web.Isolate(r, web.Sentence(remedy)))
}

// remedy translates a remedy. One that has figures in it is not in the catalogs as it stands.
func (r *Request) remedy(text string) string {
	var amount string
	var line int
	if _, err := fmt.Sscanf(text, "credit at most %s of line %d", &amount, &line); err == nil {
		return web.T(r, "credit at most {amount} of line {line}, and give any more as goodwill", amount, strconv.Itoa(line))
	}
	return web.T(r, text)
}

// fail responds with the page for err.
func (r *Request) fail(err error) {
	faults := r.faults(err)
	if faults[0].Code == fault.Unauthenticated && r.HTTP.URL.Path != SignInPath {
		next := ""
		if !r.Submitted() && r.HTTP.URL.Path != HomePath {
			next = r.HTTP.URL.RequestURI()
		}
		web.Redirect(r.W, r.HTTP, web.URL(SignInPath, "next", next), web.Info, "")
		return
	}
	r.Status = api.StatusOf(faults[0].Code)
	title := web.T(r, "This could not be done")
	switch r.Status {
	case http.StatusForbidden:
		title = web.T(r, "Not allowed")
	case http.StatusNotFound:
		title = web.T(r, "Not found")
	case http.StatusServiceUnavailable:
		title = web.T(r, "Temporarily unavailable")
	}
	var texts []string
	for _, f := range faults {
		texts = append(texts, r.explain(f))
	}
	notice := web.Notice(web.Bad, "", strings.Join(texts, " "), web.Action{Label: web.T(r, "Home"), Href: HomePath})
	notice = web.Group(notice, web.RequestID(r))
	if r.signedIn {
		notice = web.Group(web.Header(web.Head{Title: title}), notice)
	}
	if r.Render(title, notice) != nil {
		http.Error(r.W, title, r.Status)
	}
}
