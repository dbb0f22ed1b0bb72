package signin

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"meridian/central/office/kit/console"
	"meridian/internal/format/bounded"
	"meridian/internal/web"
)

// SessionCookie holds the session's token.
const SessionCookie = "meridian_session"

const (
	deviceCookie = "meridian_device"
	flowCookie   = "meridian_oidc"

	flowLife = 10 * time.Minute
	// maxNext keeps the flow's cookie within what browsers store.
	maxNext = 1500
)

func cookie(r *http.Request, name string) string {
	c, err := r.Cookie(name)
	if err != nil {
		return ""
	}
	return c.Value
}

// setCookie deletes the cookie if value is empty. A life of zero lasts until the browser closes.
// SameSite is Lax, so that links from mail and the provider's redirect find the user signed in.
func (s *Service) setCookie(r *console.Request, name, value string, life time.Duration) {
	//nolint:gosec // Secure follows the connection: a local installation serves plain HTTP on loopback.
	c := &http.Cookie{Name: name, Value: value, Path: console.HomePath, MaxAge: int(life.Seconds()),
		HttpOnly: true, Secure: strings.HasPrefix(s.site(r), "https:"), SameSite: http.SameSiteLaxMode}
	if value == "" {
		c.MaxAge = -1
	}
	http.SetCookie(r.W, c)
}

// site is the scheme and host by which the browser reached the console.
func (s *Service) site(r *console.Request) string {
	scheme := "http://"
	if r.HTTP.TLS != nil || r.HTTP.Header.Get("X-Forwarded-Proto") == "https" {
		scheme = "https://"
	}
	return cmp.Or(s.env.Security.ConsoleURL, scheme+r.HTTP.Host)
}

// browserOf gives a browser without a device cookie a new secret, which finish stores.
func browserOf(r *console.Request) browser {
	b := browser{from: r.From(), agent: r.HTTP.UserAgent(), device: cookie(r.HTTP, deviceCookie)}
	if fresh := rand.Text(); len(b.device) != len(fresh) {
		b.device = fresh
	}
	return b
}

// safeNext returns next if it is a page of the console other than a step of signing in, and otherwise "".
func safeNext(next string) string {
	u, err := url.Parse(next)
	if err != nil || len(next) > maxNext || !web.IsLocal(next) || !strings.HasPrefix(path.Clean(u.Path), console.HomePath) ||
		!strings.HasPrefix(next, console.HomePath) || strings.HasPrefix(u.Path, console.SignInPath) || u.Path == setPasswordPath {
		return ""
	}
	return next
}

func (f flow) encode() string {
	text, _ := json.Marshal(f) // strings always encode
	return base64.RawURLEncoding.EncodeToString(text)
}

// decodeFlow returns the zero flow for anything malformed.
func decodeFlow(value string) (f flow) {
	text, err := base64.RawURLEncoding.DecodeString(value)
	if err != nil || bounded.JSON(text, &f) != nil {
		return flow{}
	}
	return f
}
