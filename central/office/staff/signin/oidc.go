package signin

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/throttle"
)

const providerTimeout = 10 * time.Second

// provider is an OpenID Connect provider, used with the authorization code flow and PKCE.
type provider struct {
	feature.OIDC
	client *http.Client
	now    func() time.Time
	// discovered is read on first use, so that a provider that is down does not stop the centre.
	discovered atomic.Pointer[oidc.Provider]
}

func newProvider(env *feature.Env) *provider {
	if env.Security.OIDC.Issuer == "" || env.Sandbox != nil {
		return nil
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true}
	return &provider{OIDC: env.Security.OIDC, now: env.Wall, client: &http.Client{Timeout: providerTimeout, Transport: shortAnswers{transport}}}
}

// shortAnswers limits the provider's responses, which the OIDC library reads whole, and after unpacking.
type shortAnswers struct{ http.RoundTripper }

func (s shortAnswers) RoundTrip(r *http.Request) (*http.Response, error) {
	const maxAnswer = 256 << 10
	resp, err := s.RoundTripper.RoundTrip(r)
	if err == nil {
		resp.Body = http.MaxBytesReader(nil, resp.Body, maxAnswer)
	}
	return resp, err
}

// flow is what a browser keeps in a cookie while it visits the provider.
type flow struct {
	State    string `json:"State"`
	Nonce    string `json:"Nonce"`
	Verifier string `json:"Verifier"`
	Next     string `json:"Next"`
}

func newFlow(next string) flow {
	return flow{State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier(), Next: next}
}

func (p *provider) discover(ctx context.Context, callback string) (*oidc.Provider, *oauth2.Config, error) {
	d := p.discovered.Load()
	if d == nil {
		var err error
		if d, err = oidc.NewProvider(oidc.ClientContext(ctx, p.client), p.Issuer); err != nil {
			return nil, nil, fmt.Errorf("read the discovery document: %w", err)
		}
		p.discovered.Store(d)
	}
	return d, &oauth2.Config{ClientID: p.ClientID, ClientSecret: p.ClientSecret, Endpoint: d.Endpoint(), RedirectURL: callback,
		Scopes: []string{oidc.ScopeOpenID, "profile", "email"}}, nil
}

// identity is a person as the provider knows them.
type identity struct {
	subject  string // the issuer and the provider's permanent id
	name     string // the configured claim
	verified bool   // the provider has verified the e-mail address
}

// identify exchanges an authorization code, and checks the ID token's signature, issuer, audience,
// expiry and nonce.
func (p *provider) identify(ctx context.Context, f flow, callback, code string) (identity, error) {
	d, config, err := p.discover(ctx, callback)
	if err != nil {
		return identity{}, err
	}
	ctx = oidc.ClientContext(ctx, p.client)
	tokens, err := config.Exchange(ctx, code, oauth2.VerifierOption(f.Verifier))
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // its description may repeat the code or the secret
		return identity{}, fmt.Errorf("the provider refused the code: %s %q", refused.Response.Status, refused.ErrorCode)
	} else if err != nil {
		return identity{}, fmt.Errorf("exchange the code: %w", err)
	}
	raw, _ := tokens.Extra("id_token").(string)
	token, err := d.Verifier(&oidc.Config{ClientID: p.ClientID, Now: p.now}).Verify(ctx, raw)
	if err != nil {
		return identity{}, fmt.Errorf("verify the ID token: %w", err)
	}
	if f.Nonce == "" || !same(token.Nonce, f.Nonce) || token.Subject == "" {
		return identity{}, errors.New("the ID token has no subject, or the nonce of another sign-in")
	}
	var claims map[string]any
	if err := token.Claims(&claims); err != nil {
		return identity{}, fmt.Errorf("read the ID token: %w", err)
	}
	name, _ := claims[p.Claim].(string)
	verified, said := claims["email_verified"]
	if !said { // Microsoft Entra ID has an optional claim instead: the owner of the address's domain is verified
		verified = claims["xms_edov"]
		if verified == "1" {
			verified = true
		}
	}
	return identity{subject: fmt.Sprintf("%q %q", token.Issuer, token.Subject), name: name, verified: verified == true || verified == "true"}, nil
}

func same(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// providerFailed logs the cause, which is for an admin, and returns what the user can do.
func (s *Service) providerFailed(ctx context.Context, err error) error {
	s.env.Log.WarnContext(ctx, "single sign-on failed", slog.String("issuer", s.oidc.Issuer), slog.Any("error", err))
	return fault.New(fault.Unavailable, "", "", "single sign-on failed", "try again, or use your password; the centre's log has the cause")
}

// providerURL is where a browser starts a flow.
func (s *Service) providerURL(ctx context.Context, f flow, callback string) (string, error) {
	_, config, err := s.oidc.discover(ctx, callback)
	if err != nil {
		return "", s.providerFailed(ctx, err)
	}
	return config.AuthCodeURL(f.State, oidc.Nonce(f.Nonce), oauth2.S256ChallengeOption(f.Verifier)), nil
}

// signInByProvider finishes a flow. Second factors are the provider's concern, so no code is asked.
func (s *Service) signInByProvider(ctx context.Context, f flow, callback, code string, b browser) (grant, error) {
	// The flow takes the place of the login, so that only the address's limit applies.
	attempt, err := s.guard.Begin(ctx, throttle.Attempt{Login: "flow " + f.State, From: b.from})
	if err != nil {
		return grant{}, err
	}
	who, err := s.oidc.identify(ctx, f, callback, code)
	if err != nil {
		return grant{}, cmp.Or(s.guard.Failed(ctx, attempt, "", "single sign-on: the provider's response was refused"), s.providerFailed(ctx, err))
	}
	users, err := s.env.Core.Access.Operators(ctx)
	if err != nil {
		return grant{}, err
	}
	login, reason := s.oidc.match(who, users)
	var g grant
	if reason == "" {
		err = s.env.DB.Do(ctx, "signin.oidc", func(ctx context.Context, tx store.Tx) (err error) {
			if g, reason, err = s.admitIdentity(ctx, tx, who, login, b); err != nil || reason != "" {
				return err
			}
			return s.guard.Succeeded(ctx, tx, attempt)
		})
	}
	if err != nil || reason == "" {
		return g, err
	}
	return grant{}, cmp.Or(s.guard.Failed(ctx, attempt, login, "single sign-on: "+reason),
		error(fault.New(fault.Forbidden, "", "", "your company account has no access to Meridian", "ask an admin; the audit log has the reason")))
}

// match finds the one enabled user that an identity names, or gives the reason why there is none.
func (p *provider) match(who identity, users []access.Operator) (login, reason string) {
	byEmail := p.Claim == "email"
	switch {
	case who.name == "":
		return "", "the ID token has no claim " + p.Claim
	case byEmail && !who.verified:
		return "", fmt.Sprintf("the provider has not verified %.254q: the ID token needs email_verified, or from Entra ID xms_edov", who.name)
	}
	// Logins may differ only in case. The exact one wins, even if it is disabled.
	exact := slices.ContainsFunc(users, func(u access.Operator) bool { return u.Login == who.name })
	for _, u := range users {
		named := u.Login == who.name || !exact && sameName(u.Login, who.name)
		if byEmail {
			named = sameName(u.Profile.Email, who.name)
		}
		if u.Revoked || !named {
			continue
		}
		if login != "" {
			return "", fmt.Sprintf("several users match %.254q", who.name)
		}
		login = u.Login
	}
	if login == "" {
		return "", fmt.Sprintf("no enabled user matches %.254q", who.name)
	}
	return login, ""
}

// sameName ignores the case of ASCII letters only. Unicode would equate the Kelvin sign with k.
func sameName(a, b string) bool { return a == b || (isASCII(a+b) && strings.EqualFold(a, b)) }

func isASCII(s string) bool { return !strings.ContainsFunc(s, func(r rune) bool { return r > '~' }) }

// admitIdentity ties a user to the provider's subject at their first sign-in. A person who is later
// given the same name at the provider does not become this user.
func (s *Service) admitIdentity(ctx context.Context, tx store.Tx, who identity, login string, b browser) (g grant, reason string, err error) {
	a, err := s.account(ctx, tx, login, b)
	switch {
	case err != nil:
		return g, "", err
	case a.ID == "" || a.Revoked:
		return g, "the user is disabled", nil
	case a.OIDCSubject == "":
		a.OIDCSubject = who.subject
		if err := s.changeCredentials(ctx, tx, a.ID, a.credentials); err != nil {
			return g, "", err
		}
	case a.OIDCSubject != who.subject:
		return g, "the user is linked to another account at the provider", nil
	}
	g, err = s.admit(ctx, tx, a.Principal, b, "single sign-on")
	return g, "", err
}
