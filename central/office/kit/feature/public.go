package feature

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"meridian/internal/process/requests"
	"meridian/internal/pure/invariant"
)

// PublicPath is the prefix of everything that outsiders call, so a reverse proxy needs to expose only this.
const PublicPath = "/public/"

// publicAtOnce is how many requests one public handler serves at once. Others wait for their turn.
const publicAtOnce = 16

// Outside holds the settings for dealing with payers, gateways and other systems.
type Outside struct {
	// PublicURL is the scheme and host by which outsiders reach PublicPath. See Env.PublicURL.
	PublicURL string
	// PrivateTargets are the private networks that the centre may call (webhook.Guard).
	PrivateTargets []netip.Prefix
	// TestGateway allows the card gateway that takes no money.
	TestGateway bool
}

// PublicURL returns the absolute address of a path for outsiders, or "" if the installation has none.
func (e *Env) PublicURL(path string) string {
	base := e.Outside.PublicURL
	if base == "" && e.ChosenPublicURL != nil {
		base = e.ChosenPublicURL()
	}
	if base = cmp.Or(base, e.Security.ConsoleURL); base != "" {
		return base + path
	}
	return ""
}

type publicRoute struct {
	pattern string
	maxBody int64
	handler http.Handler
}

// Public serves h on the API's listener without staff authentication, so h must check its caller itself.
// The pattern is as in http.ServeMux, with a path under PublicPath. A body above maxBody bytes gets 413;
// h reads any other from memory. The request's context ends at the request timeout.
func (e *Env) Public(pattern string, maxBody int64, h http.Handler) {
	path := pattern[strings.LastIndex(pattern, " ")+1:]
	invariant.Check(strings.HasPrefix(path, PublicPath), "the public route %s is not under %s", pattern, PublicPath)
	e.public = append(e.public, publicRoute{pattern, maxBody, h})
}

// PublicHandler serves the routes that were registered with Public.
func (e *Env) PublicHandler(timeout time.Duration) http.Handler {
	mux := http.NewServeMux()
	for _, route := range e.public {
		mux.Handle(route.pattern, route.limited(timeout))
	}
	return mux
}

// limited reads the body before it takes a turn, so that slow senders cannot keep others out.
func (p publicRoute) limited(timeout time.Duration) http.Handler {
	turns := make(chan struct{}, publicAtOnce)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Route(r.Context(), p.pattern)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, p.maxBody))
		if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
			http.Error(w, fmt.Sprintf("the body is larger than %d bytes", p.maxBody), http.StatusRequestEntityTooLarge)
			return
		} else if err != nil {
			http.Error(w, "the body could not be read: send the request again", http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		select {
		case turns <- struct{}{}:
			defer func() { <-turns }()
		case <-ctx.Done():
			http.Error(w, "the server is busy: send the request again later", http.StatusServiceUnavailable)
			return
		}
		r = r.WithContext(ctx)
		r.Body = io.NopCloser(bytes.NewReader(body))
		p.handler.ServeHTTP(w, r)
	})
}

// ClientAddr returns the address of a request's client: behind trusted proxies, the one that they forwarded.
// It is the zero Addr, which no network contains, if the request has none.
func ClientAddr(r *http.Request) netip.Addr {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{}
	}
	return peer.Addr().Unmap().WithZone("")
}
