package api

import (
	"net/http"
	"sync"

	"meridian/central/base/fault"
	"meridian/central/core/access"
)

// Gate authenticates and admits a request, before its body is read. The request's Pattern names the route.
type Gate func(r *http.Request) (access.Principal, error)

// Separate returns an API without routes, for callers who are not staff. It has the same validation, errors and
// OpenAPI description. It knows no staff token: every request passes gate, also those of Do and Relay.
func (a *API) Separate(gate Gate) *API {
	s := &API{
		Deps: a.Deps, mux: http.NewServeMux(), inFlight: make(chan struct{}, MaxInFlight),
		memory: newMemory(customerBodies), schemas: newSchemas(), localSecret: a.localSecret, gate: gate,
	}
	s.BadToken, s.spec = nil, sync.OnceValues(s.OpenAPI)
	s.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		s.fail(w, r, fault.Missing("path", r.URL.Path, "the resource or method", "check the path and the HTTP method"))
	})
	return s
}

// Command adds a write whose handler opens its own transactions, and so does its own audit and replay by Call.Key.
func Command[In, Out any](a *API, op Op, fn Reader[In, Out]) {
	route := a.readRoute(http.MethodPost, op, fn)
	route.Changes = true
	a.add(route)
}

// Refuse responds with the error body.
func (a *API) Refuse(w http.ResponseWriter, r *http.Request, err error) { a.fail(w, r, err) }

// StatusOf returns the HTTP status of a fault.
func StatusOf(code fault.Code) int { return statusOf(code) }
