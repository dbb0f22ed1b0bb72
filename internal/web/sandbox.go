package web

import (
	"context"
	"net/http"
	"time"
)

// Sandbox describes an installation whose clock can be moved.
type Sandbox struct {
	Now  func() time.Time
	Zone *time.Location // of the banner's date, where the page has none
}

type sandboxKey struct{}

// Handler puts all pages that next serves into the sandbox: they show its banner, and "today" is its day.
func (s Sandbox) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), sandboxKey{}, s)))
	})
}

// InSandbox reports whether the request is for a page of a sandbox.
func InSandbox(ctx context.Context) bool { return ctx.Value(sandboxKey{}) != nil }

// businessNow returns the sandbox's time, or else the real time.
func businessNow(ctx context.Context) time.Time {
	if s, ok := ctx.Value(sandboxKey{}).(Sandbox); ok {
		return s.Now()
	}
	return time.Now()
}

// RealTime returns a context for formatting instants that are not on a sandbox's clock, such as a heartbeat or the end
// of a session. Outside a sandbox it returns ctx.
func RealTime(ctx context.Context) context.Context {
	if !InSandbox(ctx) {
		return ctx
	}
	l := LocaleOf(ctx)
	l.Now = time.Now()
	return WithLocale(ctx, l)
}

// sandboxDate formats the sandbox's time, always with the year and the zone.
func sandboxDate(ctx context.Context) string {
	s, _ := ctx.Value(sandboxKey{}).(Sandbox)
	l := LocaleOf(ctx)
	if own, _ := ctx.Value(localeKey{}).(Locale); own.Zone == nil && s.Zone != nil {
		l.Zone = s.Zone
	}
	now := l.Now.In(l.Zone)
	l.Now = time.Unix(0, 0) // the formats leave out the current year
	ctx = WithLocale(ctx, l)
	return Date(ctx, now) + " " + LTR(ctx, now.Format("15:04 MST"))
}
