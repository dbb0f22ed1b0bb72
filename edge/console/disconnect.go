package console

import (
	"net/http"
	"slices"
	"time"

	"meridian/internal/web"
)

// endPage shows what ending a session will do, and ends it once that is confirmed. With how=clear it closes the session
// in the region without asking the NAS.
func endPage(r *request) error {
	ctx, q := r.ctx, r.http.URL.Query()
	f, err := web.ReadForm(r.http)
	if err != nil {
		return &apiError{status: http.StatusBadRequest, Message: web.FormProblem(ctx, err)}
	}
	var list sessionList
	if err := r.get(web.URL("/v1/sessions", "nas", q.Get("nas"), "id", q.Get("id")), &list); err != nil {
		return err
	}
	i := slices.IndexFunc(list.Sessions, func(s openSession) bool {
		return s.NAS == q.Get("nas") && s.ID == q.Get("id") && s.Since.Format(time.RFC3339) == q.Get("since")
	})
	gone := func() error {
		web.Redirect(r.w, r.http, home+"sessions", web.Info, web.T(ctx, "This session has already ended."))
		return nil
	}
	if i < 0 {
		return gone()
	}
	s, clearIt, status := list.Sessions[i], q.Get("how") == "clear", http.StatusOK
	if f.Confirmed() {
		switch err := r.end(s, clearIt); code(err) {
		case "not_found":
			return gone()
		case "no_coa":
			f.Fail("", web.T(ctx, "This NAS has no CoA address, so it cannot be sent a Disconnect. End the session on the NAS."))
		case "unavailable", "busy":
			f.Fail("", web.T(ctx, "The region did not confirm the request. Check its alarms and try again."))
		default:
			return err
		}
		status = http.StatusConflict
	}
	title := web.T(ctx, "Disconnect {login}", s.Login)
	if clearIt {
		title = web.T(ctx, "Clear the session of {login}", s.Login)
	}
	return r.render(status, title, endView(r, title, f, s, clearIt))
}

// end calls the API and, if it succeeds, redirects to the subscriber's sessions with the outcome.
func (r *request) end(s openSession, clearIt bool) error {
	path := "/v1/sessions/disconnect"
	if clearIt {
		path = "/v1/sessions/clear"
	}
	var result struct{ Status string }
	if err := r.call(http.MethodPost, path, map[string]any{"nas": s.NAS, "id": s.ID, "since": s.Since}, &result); err != nil {
		return err
	}
	tone, message := web.OK, web.T(r.ctx, "The session of {login} has ended.", s.Login)
	switch result.Status {
	case "acknowledged":
		message = web.T(r.ctx, "The NAS has accepted the Disconnect of {login}. The session leaves the list when its Stop arrives.", s.Login)
	case "unconfirmed":
		tone, message = web.Warn,
			web.T(r.ctx, "The NAS has not accepted the Disconnect of {login} so far. If the session stays, check the CoA address and secret of the NAS.",
				s.Login)
	}
	web.Redirect(r.w, r.http, web.URL(home+"sessions", "q", s.Login), tone, message)
	return nil
}

func (r *request) sessionFacts(s openSession) []web.Fact {
	ctx := r.ctx
	return []web.Fact{
		{Label: web.T(ctx, "Login"), Value: web.Text(s.Login).WithNote(s.Station)},
		{Label: web.T(ctx, "Address"), Value: s.addresses()},
		{Label: web.T(ctx, "NAS"), Value: web.ID(s.NAS)},
		{Label: web.T(ctx, "Session id"), Value: web.ID(s.ID)},
		{Label: web.T(ctx, "Started"), Value: web.TimeCell(ctx, s.Since)},
		{Label: web.T(ctx, "Last update"), Value: web.Text(web.Ago(ctx, s.Seen))},
	}
}
