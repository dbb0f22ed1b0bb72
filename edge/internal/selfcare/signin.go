package selfcare

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/region/local"
	"meridian/internal/web"
)

const (
	cookieName  = "meridian_subscriber"
	sessionLife = 15 * time.Minute
	maxLogin    = 253 // of a RADIUS User-Name
)

// How often each may be tried within guessWindow.
const (
	passwordsFromAddress = 5 // for one login
	passwordsOfLogin     = 50
	lookupsFromAddress   = 10
	codesOfAccount       = 5
)

// ticket is the cookie of a subscriber. It names the subscription, because a login can pass to somebody else.
func (s *site) ticket(who *local.Standing, ends int64) string {
	mac := hmac.New(sha256.New, s.key[:])
	_, _ = fmt.Fprintf(mac, "%q %q %q %d", who.Login, who.Subscription, who.Account, ends) // a hash takes every write
	text := base64.RawURLEncoding.EncodeToString
	return fmt.Sprintf("%d.%s.%s", ends, text([]byte(who.Login)), text(mac.Sum(nil)))
}

func setCookie(w http.ResponseWriter, r *http.Request, value string, maxAge int) {
	//nolint:gosec // Secure follows the connection: a local installation serves plain HTTP on loopback.
	http.SetCookie(w, &http.Cookie{
		Name: cookieName, Value: value, Path: "/", MaxAge: maxAge, HttpOnly: true, Secure: r.TLS != nil,
		SameSite: http.SameSiteLaxMode,
	})
}

// signedIn returns the subscriber whose cookie a request has.
func (s *site) signedIn(r *http.Request) (*local.Standing, bool) {
	cookie, err := r.Cookie(cookieName)
	if err != nil {
		return nil, false
	}
	first, rest, _ := strings.Cut(cookie.Value, ".")
	second, _, _ := strings.Cut(rest, ".")
	ends, _ := strconv.ParseInt(first, 10, 64)             // a malformed cookie differs from the ticket
	login, _ := base64.RawURLEncoding.DecodeString(second) // the same
	who, ok := s.Standing(string(login))
	return &who, ok && time.Now().Unix() < ends && hmac.Equal([]byte(cookie.Value), []byte(s.ticket(&who, ends))) //meridian:wallclock
}

// sourceOf is the address that a request came from. Headers are never believed.
func sourceOf(r *http.Request) string {
	source, _ := netip.ParseAddrPort(r.RemoteAddr) // all unreadable addresses count as one
	return source.Addr().Unmap().String()
}

// identify returns the login that a submitted sign-in form proves, or adds the problem to the form.
func (s *site) identify(r *http.Request, f *web.Form) (login string, status int) {
	ctx, source := r.Context(), sourceOf(r)
	if f.Get("do") == "connection" && s.At != nil {
		if !s.Guesses.Try("lookup/"+source, lookupsFromAddress) {
			f.Fail("", web.T(ctx, "There were too many attempts. Try again in 15 minutes."))
			return "", http.StatusTooManyRequests
		}
		s.lookups.Lock()
		defer s.lookups.Unlock()
		if login, ok := s.At(source); ok {
			return login, http.StatusOK
		}
		f.Fail("", web.T(ctx, "We cannot recognise this connection. Enter your login and password."))
		return "", http.StatusUnauthorized
	}
	if !f.Require(ctx, "login", "password") {
		return "", http.StatusBadRequest
	}
	login = f.Get("login")[:min(len(f.Get("login")), maxLogin+1)]
	here, anywhere := "password/"+source+"/"+login, "login/"+login
	if !s.Guesses.Try(here, passwordsFromAddress) || !s.Guesses.Try(anywhere, passwordsOfLogin) {
		f.Fail("", web.T(ctx, "There were too many attempts. Try again in 15 minutes."))
		return "", http.StatusTooManyRequests
	}
	ok, err := s.Proves(login, f.Values.Get("password"))
	if err != nil {
		s.Logger.Warn("self-care cannot check a password", "error", err)
	}
	if !ok {
		f.Fail("password", web.T(ctx, "The login or the password is wrong."))
		return "", http.StatusUnauthorized
	}
	s.Guesses.Right(here)
	s.Guesses.Right(anywhere)
	return login, http.StatusOK
}

func (s *site) signIn(w http.ResponseWriter, r *http.Request, f *web.Form) {
	ctx, status := r.Context(), http.StatusOK
	switch do := f.Get("do"); {
	case do == "voucher" || do == "credit":
		f.Fail("", web.T(ctx, "Nothing was done, because you are no longer signed in. Sign in and try again."))
		status = http.StatusUnauthorized
	case r.Method == http.MethodPost:
		var login string
		if login, status = s.identify(r, f); status != http.StatusOK {
			break
		}
		if who, ok := s.Standing(login); ok {
			setCookie(w, r, s.ticket(&who, time.Now().Add(sessionLife).Unix()), 0) //meridian:wallclock
			web.Redirect(w, r, "/", web.OK, "")
			return
		}
		f.Fail("", web.T(ctx, "This service has ended. Please contact us."))
		status = http.StatusUnauthorized
	}
	s.render(w, r, status, signInView(f, s.At != nil))
}
