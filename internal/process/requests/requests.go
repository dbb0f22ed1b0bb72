// Package requests gives each HTTP request an id, and measures requests by route.
//
// The id is in the response's header, and in each log line that is written with the request's context.
package requests

import (
	"context"
	"crypto/rand"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// Header carries the id. A caller's own id is kept, so that it matches the log of a proxy.
const Header = "X-Request-Id"

const maxID = 64

type request struct {
	id    string
	route atomic.Pointer[string] // a handler may still run after its request has timed out
}

type key struct{}

// ID returns the id of the context's request, or "".
func ID(ctx context.Context) string {
	if r, ok := ctx.Value(key{}).(*request); ok {
		return r.id
	}
	return ""
}

// Route names the request's route for the metrics. The first name counts, because a page calls other routes.
func Route(ctx context.Context, pattern string) {
	if r, ok := ctx.Value(key{}).(*request); ok {
		r.route.CompareAndSwap(nil, &pattern)
	}
}

func idOf(r *http.Request) string {
	const allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."
	if given := r.Header.Get(Header); given != "" && len(given) <= maxID && strings.Trim(given, allowed) == "" {
		return given
	}
	return rand.Text()[:16]
}

// Handler gives each request its id. m may be nil.
func Handler(m *Meter, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		own := &request{id: idOf(r)}
		w.Header().Set(Header, own.id)
		r = r.WithContext(context.WithValue(r.Context(), key{}, own))
		if m == nil {
			next.ServeHTTP(w, r)
			return
		}
		began, seen := time.Now(), &statusWriter{ResponseWriter: w}
		next.ServeHTTP(seen, r)
		route := "other"
		if named := own.route.Load(); named != nil {
			route = *named
		}
		m.add(route, seen.status, time.Since(began))
	})
}

type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Logger returns a logger that adds request_id to the lines that are written with a request's context.
func Logger(log *slog.Logger) *slog.Logger { return slog.New(logHandler{log.Handler()}) }

type logHandler struct{ slog.Handler }

func (h logHandler) Handle(ctx context.Context, line slog.Record) error {
	if id := ID(ctx); id != "" {
		line = line.Clone()
		line.AddAttrs(slog.String("request_id", id))
	}
	return h.Handler.Handle(ctx, line)
}

func (h logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return logHandler{h.Handler.WithAttrs(attrs)}
}

func (h logHandler) WithGroup(name string) slog.Handler { return logHandler{h.Handler.WithGroup(name)} }
