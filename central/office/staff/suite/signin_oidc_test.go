package suite_test

import (
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/oauth2-proxy/mockoidc"

	"meridian/central"
	"meridian/central/office/kit/feature"
	"meridian/central/office/testkit"
)

const (
	providerPath = "/console/sign-in/oidc?next=/console/profile"
	callbackPath = "/console/sign-in/oidc/callback"
)

func startWithProvider(t *testing.T, claim string) (*signInWorld, *mockoidc.MockOIDC) {
	m, err := mockoidc.Run()
	testkit.Must(t, err)
	t.Cleanup(func() { m.Shutdown() })
	w := startSignIn(t, func(cfg *central.Config) {
		cfg.Security.OIDC = feature.OIDC{Issuer: m.Issuer(), ClientID: m.ClientID, ClientSecret: m.ClientSecret, Claim: claim}
		cfg.Logger = slog.New(slog.DiscardHandler)
	})
	w.Post("/v1/users", `{"login":"kate","role":"agent","email":"Kate@example.com"}`, nil)
	return w, m
}

// atProvider starts a flow, and returns the provider's address without going there.
func (v *visitor) atProvider() *url.URL {
	v.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	defer func() { v.client.CheckRedirect = nil }()
	u, err := url.Parse(v.get(providerPath).Header.Get("Location"))
	testkit.Must(v.t, err)
	return u
}

func TestSingleSignOnFindsOneExistingUser(t *testing.T) {
	w, m := startWithProvider(t, "")
	as := func(subject, email string, verified bool) page {
		m.QueueUser(&mockoidc.MockUser{Subject: subject, Email: email, EmailVerified: verified})
		return w.visitor(home).get(providerPath)
	}
	refused := func(p page, reason string) {
		t.Helper()
		if p.is(403, callbackPath, "no access to Meridian"); !strings.Contains(w.auditLog(), reason) {
			t.Errorf("the audit log lacks %q", reason)
		}
	}
	w.visitor(home).get(signInPath).is(200, signInPath, "Sign in with your company account")
	refused(as("1", "kate@example.com", false), "has not verified")
	refused(as("1", "", true), "has no claim email")
	refused(as("1", "\u212aate@example.com", true), "no enabled user matches")
	as("1", "kate@example.com", true).isProfile("kate", "Company account Linked")

	refused(as("2", "kate@example.com", true), "linked to another account")
	w.Post("/v1/users/kate/sign-in/reset", `{"oidc":true}`, nil)
	as("2", "kate@example.com", true).isProfile()

	v := w.visitor(home)
	m.QueueUser(&mockoidc.MockUser{Subject: "2", Email: "kate@example.com", EmailVerified: true})
	v.get(providerPath).isProfile()
	if w.Post("/v1/users/kate", `{"email":"kate@example.com"}`, nil); v.signedIn() {
		t.Error("a session outlives a change of the address that signs in")
	}

	w.Post("/v1/users", `{"login":"twin","role":"agent","email":"kate@example.com"}`, nil)
	refused(as("2", "kate@example.com", true), "several users")
	w.Post("/v1/users/twin/disable", nil, nil)
	w.Post("/v1/users/kate/disable", nil, nil)
	as("2", "kate@example.com", true).is(403, callbackPath)
}

func TestOneResetLinksEverybodyAgain(t *testing.T) {
	w, m := startWithProvider(t, "preferred_username")
	const reset = "/v1/sign-in/oidc/reset"
	w.Post("/v1/users", `{"login":"omar","role":"admin"}`, nil)
	w.Post("/v1/users/omar/sign-in/password", `{"password":"a long enough phrase"}`, nil)
	as := func(v *visitor, registration, login string) page {
		m.QueueUser(&mockoidc.MockUser{Subject: registration + login, PreferredUsername: login})
		return v.get(providerPath)
	}
	kate := w.visitor(home)
	as(kate, "old", "kate").isProfile("kate")
	as(w.visitor(home), "old", "omar").isProfile("omar")

	w.Post("/v1/roles", `{"name":"staffing","permissions":["staff:read","staff:manage"]}`, nil)
	w.User("hr", "staffing").Refused(403, "POST", reset, "{}")
	as(w.visitor(home), "new", "kate").is(403, callbackPath)

	var done struct{ Unlinked []string }
	w.Post(reset, "{}", &done)
	testkit.Want(t, "[kate omar] false", done.Unlinked, kate.signedIn())
	testkit.Contains(t, w.auditLog(), reset, `"unlinked":["kate","omar"]`)
	var omar struct{ Password, OIDC bool }
	w.Get("/v1/users/omar/sign-in", &omar)
	testkit.Want(t, "{true false}", omar)
	for _, login := range []string{"kate", "omar"} {
		as(w.visitor(home), "new", login).isProfile(login)
		as(w.visitor(home), "old", login).is(403, callbackPath)
	}
}

// entraUser gets the claims of Microsoft Entra ID, which never sends email_verified.
type entraUser struct {
	mockoidc.MockUser
	domainVerified any // the optional claim xms_edov
}

func (u *entraUser) Claims(_ []string, base *mockoidc.IDTokenClaims) (jwt.Claims, error) {
	return &struct {
		*mockoidc.IDTokenClaims
		Email          string `json:"email"`
		DomainVerified any    `json:"xms_edov,omitempty"`
	}{base, u.Email, u.domainVerified}, nil
}

func TestSingleSignOnWithEntraID(t *testing.T) {
	w, m := startWithProvider(t, "")
	as := func(domainVerified any) page {
		m.QueueUser(&entraUser{mockoidc.MockUser{Subject: "1", Email: "KATE@example.com"}, domainVerified})
		return w.visitor(home).get(providerPath)
	}
	as(nil).is(403, callbackPath)
	as(false).is(403, callbackPath)
	testkit.Contains(t, w.auditLog(), "xms_edov")
	as("0").is(403, callbackPath)
	as("1").isProfile("kate")
	as(true).isProfile("kate")
}

func TestSingleSignOnIgnoresTheCaseOfLogins(t *testing.T) {
	w, m := startWithProvider(t, "preferred_username")
	as := func(name string) page {
		m.QueueUser(&mockoidc.MockUser{Subject: "1", PreferredUsername: name})
		return w.visitor(home).get(providerPath)
	}
	as("\u212aate").is(403, callbackPath)
	as("Kate").isProfile("kate")
	w.Post("/v1/users", `{"login":"other","role":"agent"}`, nil)
	w.Exec(`UPDATE operators SET login = 'Kate' WHERE login = 'other'`) // earlier releases allowed it
	as("KATE").is(403, callbackPath)
	as("kate").isProfile("kate")
	w.Post("/v1/users/Kate/disable", nil, nil)
	as("Kate").is(403, callbackPath)
}

func TestSingleSignOnChecksTheFlow(t *testing.T) {
	w, m := startWithProvider(t, "preferred_username")
	kate := &mockoidc.MockUser{Subject: "1", PreferredUsername: "kate"}
	v := w.visitor(home)
	m.QueueError(&mockoidc.ServerError{Code: http.StatusServiceUnavailable, Error: "down"})
	v.get(providerPath).is(503, "/console/sign-in/oidc", "Single sign-on failed")

	for _, c := range []struct {
		parameter, path string
		status          int
	}{{"state", signInPath, 200}, {"nonce", callbackPath, 503}, {"code_challenge", callbackPath, 503}} {
		m.QueueUser(kate)
		u := v.atProvider()
		query := u.Query()
		if query.Get("code_challenge_method") != "S256" || query.Get(c.parameter) == "" {
			t.Fatalf("the request is %s", u)
		}
		query.Set(c.parameter, "of-another-sign-in")
		u.RawQuery = query.Encode()
		if v.get(u.String()).is(c.status, c.path); v.signedIn() {
			t.Fatalf("signed in with another %s", c.parameter)
		}
	}
	m.QueueUser(kate)
	w.visitor(home).get(v.atProvider().String()).is(200, signInPath) // another browser
	v.get(callbackPath+"?error=access_denied&state="+v.atProvider().Query().Get("state")).is(200, signInPath, "cancelled or refused")

	m.QueueUser(kate)
	v.get(providerPath).isProfile("kate")

	w.wait(time.Hour) // the provider's tokens have expired when they arrive
	m.QueueUser(kate)
	w.visitor(home).get(providerPath).is(503, callbackPath)
}
