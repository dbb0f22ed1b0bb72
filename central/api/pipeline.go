package api

import (
	"encoding/json"
	"net/http"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/process/requests"
)

// serve is the one way into every route: authenticate, authorise, run, hide fields, respond.
func (a *API) serve(route *Route, w http.ResponseWriter, r *http.Request) {
	requests.Route(r.Context(), route.Pattern())
	if route.MediaType != "" {
		a.serveFile(route, w, r)
		return
	}
	status, body, err := a.respond(route, w, r)
	if err != nil {
		a.fail(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(body) //nolint:gosec // it is JSON; a client that has gone retries with its key
}

func (a *API) respond(route *Route, w http.ResponseWriter, r *http.Request) (status int, body []byte, err error) {
	user, token, err := a.authenticate(r)
	if err != nil {
		return 0, nil, a.refuseToken(r, err)
	}
	if err := route.permit(user); err != nil {
		return 0, nil, err
	}
	r = r.WithContext(access.WithPrincipal(r.Context(), user))
	if route.Unpacks && a.Unpacking != nil && (r.ContentLength < 0 || r.ContentLength > largeBody) {
		defer a.Unpacking()()
	}
	defer a.memory.bodies.Limit(w, r, route.MaxBody)()
	req, err := readRequest(route, w, r, user)
	if err != nil {
		return 0, nil, err
	}
	if route.Unpacks && len(req.body) > 0 {
		done, err := a.memory.unpack(r.Context())
		if err != nil {
			return 0, nil, err
		}
		defer done()
	}
	if route.Snapshot {
		r = r.WithContext(store.WithSnapshot(r.Context()))
	}
	if route.write != nil {
		record := access.NewAnswer(a.AuditKey, user.ID, token, req.key, r.Method+" "+r.URL.RequestURI(), req.body)
		answer, err := a.changeInGroup(r, route, req, record)
		if err != nil {
			return 0, nil, err
		}
		body, err = route.hide(answer.Body, user)
		return answer.Status, body, err
	}
	if err := a.admitRead(r, route, req); err != nil {
		return 0, nil, err
	}
	out, err := route.read(r, req)
	if err != nil {
		return 0, nil, err
	}
	if body, err = json.Marshal(out); err != nil {
		return 0, nil, err
	}
	body, err = route.hide(append(body, '\n'), user)
	if route.Changes {
		return http.StatusCreated, body, err
	}
	return http.StatusOK, body, err
}

func readRequest(route *Route, w http.ResponseWriter, r *http.Request, user access.Principal) (req request, err error) {
	req = request{user: user, from: clientOf(r), query: r.URL.Query(), path: r.PathValue}
	if !storable(r.URL) {
		return req, fault.Bad("path", r.URL.RequestURI(), "the URL contains a NUL character or is not UTF-8", "remove the invalid characters")
	}
	if route.Changes {
		req.key = r.Header.Get("Idempotency-Key")
		if req.key == "" || len(req.key) > maxKey || strings.IndexFunc(req.key, func(c rune) bool { return c <= ' ' || c > '~' }) >= 0 {
			return req, fault.Bad("Idempotency-Key", req.key, "a write needs an idempotency key",
				"send 1 to 128 printable ASCII characters, and reuse the same key when you retry")
		}
	}
	if route.Method == http.MethodPost {
		req.body, err = readBody(w, r, route.MaxBody)
	}
	if err == nil && route.upload == "" {
		err = checkJSON(req.body)
	}
	return req, err
}
