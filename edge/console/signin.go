package console

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"

	"meridian/internal/setting/grant"
	"meridian/internal/web"
)

const (
	// sessionLife is how long a sign-in lasts: one shift.
	sessionLife = 12 * time.Hour
	// sessionsPerUser is how many browsers one user may have signed in to a node. One more signs the oldest out.
	sessionsPerUser = 10
)

// sessions are the signed-in browsers of this node. They are kept in memory, so that signing in writes nothing and
// works without a leader. The zero value is empty.
type sessions struct {
	mu       sync.Mutex
	byCookie map[[sha256.Size]byte]session
}

type session struct {
	user   string
	secret [sha256.Size]byte // of the credential, which is checked again on every request
	ends   time.Time
}

func (s *sessions) open(user string, secret [sha256.Size]byte, now time.Time) (cookie string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byCookie == nil {
		s.byCookie = map[[sha256.Size]byte]session{}
	}
	maps.DeleteFunc(s.byCookie, func(_ [sha256.Size]byte, old session) bool { return !now.Before(old.ends) })
	var oldest [sha256.Size]byte
	count := 0
	for key, old := range s.byCookie {
		if old.user != user {
			continue
		}
		if count++; count == 1 || old.ends.Before(s.byCookie[oldest].ends) {
			oldest = key
		}
	}
	if count >= sessionsPerUser {
		delete(s.byCookie, oldest)
	}
	cookie = rand.Text()
	s.byCookie[sha256.Sum256([]byte(cookie))] = session{user: user, secret: secret, ends: now.Add(sessionLife)}
	return cookie
}

func (s *sessions) find(cookie string, now time.Time) (session, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	found, ok := s.byCookie[sha256.Sum256([]byte(cookie))]
	return found, ok && now.Before(found.ends)
}

func (s *sessions) close(cookie string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byCookie, sha256.Sum256([]byte(cookie)))
}

// cookieName names the node, because browsers share cookies between the ports of a host.
func (c *console) cookieName() string { return "meridian_noc_" + c.Region + "_" + c.Node }

func (c *console) setCookie(w http.ResponseWriter, r *http.Request, value string, maxAge int) {
	//nolint:gosec // Secure follows the connection: a local installation serves plain HTTP on loopback.
	http.SetCookie(w, &http.Cookie{Name: c.cookieName(), Value: value, Path: home, MaxAge: maxAge,
		HttpOnly: true, Secure: r.TLS != nil, SameSite: http.SameSiteLaxMode})
}

// signedIn returns the user of a request, with the rights that the region knows now.
func (c *console) signedIn(r *http.Request) (grant.Grant, bool) {
	cookie, err := r.Cookie(c.cookieName())
	if err != nil {
		return grant.Grant{}, false
	}
	s, ok := c.sessions.find(cookie.Value, time.Now()) //meridian:wallclock
	if !ok {
		return grant.Grant{}, false
	}
	user, err := c.Grant(s.secret)
	return user, err == nil
}

func (c *console) signIn(w http.ResponseWriter, r *http.Request) {
	ctx, code := r.Context(), http.StatusOK
	web.OpenToAll(w, r)
	f, err := web.ReadForm(r)
	switch {
	case err != nil:
		http.Error(w, web.FormProblem(ctx, err), http.StatusBadRequest)
		return
	case r.Method != http.MethodPost:
	case !f.Require(ctx, "login", "credential"):
		code = http.StatusBadRequest
	default:
		secret := sha256.Sum256([]byte(f.Get("credential")))
		user, err := c.SignIn(r, f.Get("login"), secret)
		if err == nil {
			c.setCookie(w, r, c.sessions.open(user.User, secret, time.Now()), 0) //meridian:wallclock
			next := r.URL.Query().Get("next")
			if !strings.HasPrefix(next, home) {
				next = home
			}
			web.Redirect(w, r, next, web.OK, "")
			return
		}
		code = http.StatusUnauthorized
		switch {
		case errors.Is(err, ErrThrottled):
			code = http.StatusTooManyRequests
			f.Fail("credential", web.T(ctx, "Wrong again, after many failures from your address. The right credential still works."))
		case errors.Is(err, ErrExpired):
			f.Fail("credential", web.T(ctx, "This credential has expired. Get a new one at the centre."))
		case !strings.HasPrefix(f.Get("credential"), grant.CredentialPrefix):
			f.Fail("credential",
				web.T(ctx, "A regional credential begins with {prefix}. Your password and API token do not work here.",
					grant.CredentialPrefix))
		default:
			f.Fail("credential", web.T(ctx, "The login or credential is wrong, or the credential is for another region."))
		}
	}
	if err := web.Render(w, r, code, web.Bare(web.T(ctx, "NOC console of {region}", c.Region), signInView(f, c.Node))); err != nil {
		c.Logger.ErrorContext(r.Context(), "console page failed", "path", r.URL.Path, "error", err)
		http.Error(w, web.T(ctx, "The page failed. The node's log has the cause."), http.StatusInternalServerError)
	}
}

func (c *console) signOut(w http.ResponseWriter, r *http.Request) {
	if cookie, err := r.Cookie(c.cookieName()); err == nil {
		c.sessions.close(cookie.Value)
	}
	c.setCookie(w, r, "", -1)
	web.Redirect(w, r, signInPath, web.OK, web.T(r.Context(), "You are signed out."))
}
