// Package signin lets staff users into the console: passwords, TOTP codes, OpenID Connect, sessions,
// set-password links and the profile page. See docs/admin/sign-in.md.
//
// Unlike other pages, those that handle a user's own password and code call the Service directly.
// They have no API routes, because an API token must not change how its user signs in.
package signin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/revocation"
	"meridian/central/office/kit/throttle"
)

// Service signs users in.
type Service struct {
	env    *feature.Env
	guard  *throttle.Guard
	hasher hasher
	oidc   *provider // nil without single sign-on
}

// Register adds the routes and pages, and gives the console its sessions.
func Register(env *feature.Env, guard *throttle.Guard) {
	s := &Service{env: env, guard: guard, hasher: make(hasher, maxHashing), oidc: newProvider(env)}
	env.Core.Access.Watch(signOutDisabled)
	env.Core.Access.OnTakeOver(s.forgetUser)
	revocation.On(env.Revocations, revokedCredentials, saveCredentials)
	env.Core.Access.OnReset(s.voidIssuedLinks)
	if s.oidc != nil && s.oidc.Claim == "email" { // only then does the address sign in
		env.Core.Access.OnNewEmail(deleteAllTickets)
	}
	s.routes()
	s.pages()
}

func wrongPassword() error {
	return fault.New(fault.Unauthenticated, "", "", "the login or password is wrong", "check both, or ask an admin for a link to set a new password")
}

// account is a user with their credentials.
type account struct {
	access.Principal
	credentials
	device string // names the browser for the throttle if the user has signed in with it
}

// account returns a zero account for an unknown login.
func (s *Service) account(ctx context.Context, tx store.Tx, login string, b browser) (a account, err error) {
	if !plausibleName(login) {
		return a, nil
	}
	if a.Principal, err = s.env.Core.Access.PrincipalByLoginTx(ctx, tx, login); errors.Is(err, store.ErrNotFound) {
		return account{}, nil
	} else if err != nil {
		return a, err
	}
	if a.credentials, err = loadCredentials(ctx, tx, a.ID); err != nil {
		return a, err
	}
	known, err := findTicket(ctx, tx, a.ID, kindDevice, b.device, s.env.Wall())
	if errors.Is(err, store.ErrNotFound) {
		return a, nil
	} else if err == nil {
		a.device = a.ID + "/" + known.ID()
	}
	return a, err
}

// withPassword checks a password under the throttle. If it is right, then runs in a transaction in
// which it still is. Otherwise the failure is audited and wrong is returned.
func (s *Service) withPassword(ctx context.Context, login, password string, b browser, wrong error, then func(context.Context, store.Tx, account) error) error {
	a, err := store.Read(ctx, s.env.DB, "signin.account", func(ctx context.Context, tx store.Tx) (account, error) {
		return s.account(ctx, tx, login, b)
	})
	if err != nil {
		return err
	}
	attempt, err := s.guard.Begin(ctx, throttle.Attempt{Login: login, From: b.from, Device: a.device})
	if err != nil {
		return err
	}
	right, err := s.hasher.matches(ctx, a.Password, password)
	if err != nil {
		return err
	}
	if reason := a.refusal(right); reason != "" {
		return cmp.Or(s.guard.Failed(ctx, attempt, a.Login, reason), wrong)
	}
	return s.env.DB.Do(ctx, "signin.password", func(ctx context.Context, tx store.Tx) error {
		now, err := s.account(ctx, tx, login, b)
		if err != nil {
			return err
		}
		if now.Revoked || now.Password != a.Password {
			return wrong
		}
		if err := s.guard.Succeeded(ctx, tx, attempt); err != nil {
			return err
		}
		return then(ctx, tx, now)
	})
}

// refusal is the audit log's reason for not letting the user in, or "".
func (a account) refusal(rightPassword bool) string {
	switch {
	case a.ID == "":
		return "unknown login"
	case a.Revoked:
		return "the user is disabled"
	case a.Password == "":
		return "the user has no password"
	case !rightPassword:
		return "wrong password"
	}
	return ""
}

func (s *Service) signIn(ctx context.Context, login, password string, b browser) (g grant, err error) {
	err = s.withPassword(ctx, login, password, b, wrongPassword(), func(ctx context.Context, tx store.Tx, a account) (err error) {
		g, err = s.passwordAccepted(ctx, tx, a, b)
		return err
	})
	return g, err
}

// passwordAccepted starts a session, or asks for the code.
func (s *Service) passwordAccepted(ctx context.Context, tx store.Tx, a account, b browser) (grant, error) {
	if a.twoStep() {
		token, err := s.issue(ctx, tx, a.ID, kindCode, codeLife, b)
		return grant{token: token, needCode: true}, err
	}
	return s.admit(ctx, tx, a.Principal, b, "password")
}

// admit starts a session and audits the sign-in.
func (s *Service) admit(ctx context.Context, tx store.Tx, user access.Principal, b browser, method string) (grant, error) {
	if err := s.audit(ctx, tx, user, b, "sign-in", map[string]string{"method": method}); err != nil {
		return grant{}, err
	}
	return s.startSession(ctx, tx, user, b)
}

func wrongCurrentPassword() error {
	return fault.Bad("current", "", "this is not your current password", "enter it again")
}

// changePassword ends all sessions, and starts a new one for this browser.
func (s *Service) changePassword(ctx context.Context, login, current, password string, b browser) (g grant, err error) {
	hash, err := s.newHash(ctx, password, login)
	if err != nil {
		return g, err
	}
	err = s.withPassword(ctx, login, current, b, wrongCurrentPassword(), func(ctx context.Context, tx store.Tx, a account) (err error) {
		if err := s.replacePassword(ctx, tx, a, hash); err != nil {
			return err
		}
		if err := s.audit(ctx, tx, a.Principal, b, "password changed", nil); err != nil {
			return err
		}
		g, err = s.startSession(ctx, tx, a.Principal, b)
		return err
	})
	return g, err
}

// useLink sets the password of a link's user. It does not spare them the code.
func (s *Service) useLink(ctx context.Context, token, password string, b browser) (grant, error) {
	_, user, err := s.peek(ctx, kindLink, token)
	if err != nil {
		return grant{}, err
	}
	hash, err := s.newHash(ctx, password, user.Login)
	if err != nil {
		return grant{}, err
	}
	return store.Run(ctx, s.env.DB, "signin.link", func(ctx context.Context, tx store.Tx) (grant, error) {
		_, a, err := s.redeemAccount(ctx, tx, kindLink, token, b)
		if err != nil {
			return grant{}, err
		}
		if err := s.replacePassword(ctx, tx, a, hash); err != nil {
			return grant{}, err
		}
		if err := s.audit(ctx, tx, a.Principal, b, "password set by link", nil); err != nil {
			return grant{}, err
		}
		return s.passwordAccepted(ctx, tx, a, b)
	})
}

func (s *Service) redeemAccount(ctx context.Context, tx store.Tx, kind, token string, b browser) (ticket, account, error) {
	t, user, err := s.redeem(ctx, tx, kind, token)
	if err != nil {
		return t, account{}, err
	}
	a, err := s.account(ctx, tx, user.Login, b)
	return t, a, err
}

func (s *Service) newHash(ctx context.Context, password, login string) (string, error) {
	if err := checkNewPassword("password", password, login); err != nil {
		return "", err
	}
	return s.hasher.hash(ctx, password)
}

// audit records what a user did to their own sign-in. details must hold no secret.
func (s *Service) audit(ctx context.Context, tx store.Tx, user access.Principal, b browser, action string, details map[string]string) error {
	after, err := json.Marshal(details)
	if err != nil {
		return err
	}
	return s.env.Core.Access.Record(ctx, tx, access.Audit{
		Operator: user.Login, From: b.from, Action: action, Object: objectOf(user.Login), Before: []byte("null"), After: after,
	})
}

func objectOf(login string) string { return "user/" + login }
