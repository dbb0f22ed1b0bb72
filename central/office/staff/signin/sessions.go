package signin

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
)

const (
	codeLife   = 5 * time.Minute
	linkLife   = 24 * time.Hour
	deviceLife = 365 * 24 * time.Hour
	// touchEach keeps most requests from writing to the database.
	touchEach = time.Minute

	maxAgent = 200 // bytes of a User-Agent header that are kept
)

// browser is the other end of a request.
type browser struct {
	from, agent string
	device      string // the secret in its device cookie
}

// grant is the outcome of a successful step of signing in.
type grant struct {
	token    string // for the session cookie
	needCode bool   // the token is good only for entering the code
	user     access.Principal
}

// errNoTicket covers a token that is malformed, unknown, expired, or of a disabled user.
var errNoTicket = errors.New("no such ticket")

// issue stores a ticket with a new secret. The token is the user's id, a dot and the secret.
func (s *Service) issue(ctx context.Context, tx store.Tx, user, kind string, life time.Duration, b browser) (token string, err error) {
	secret := rand.Text()
	return user + "." + secret, corerows.SaveTicket(ctx, tx, s.newTicket(user, kind, secret, life, b))
}

func (s *Service) newTicket(user, kind, secret string, life time.Duration, b browser) ticket {
	now := s.env.Wall()
	agent := strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII || unicode.IsControl(r) {
			return -1
		}
		return r
	}, b.agent[:min(len(b.agent), maxAgent)])
	return ticket{UserID: user, Kind: kind, Hash: hashOf(secret), CreatedAt: now, SeenAt: now, ExpiresAt: now.Add(life), Origin: b.from, Agent: agent}
}

// redeem returns the ticket of a token and its user, or errNoTicket.
func (s *Service) redeem(ctx context.Context, tx store.Tx, kind, token string) (t ticket, user access.Principal, err error) {
	id, secret, _ := strings.Cut(token, ".")
	if !plausibleName(id) {
		return t, user, errNoTicket
	}
	if t, err = findTicket(ctx, tx, id, kind, secret, s.env.Wall()); err == nil {
		user, err = s.env.Core.Access.PrincipalByIDTx(ctx, tx, id)
	}
	if errors.Is(err, store.ErrNotFound) || (err == nil && (user.Revoked || user.Waiting || s.idle(t))) {
		return ticket{}, access.Principal{}, errNoTicket
	}
	return t, user, err
}

// plausibleName reports whether text could be a login or a user's id.
func plausibleName(text string) bool {
	return text != "" && len(text) <= 64 && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}

func (s *Service) idle(t ticket) bool {
	return t.Kind == kindSession && s.env.Wall().Sub(t.SeenAt) >= s.env.Security.SessionIdle
}

// peek is redeem in a transaction of its own.
func (s *Service) peek(ctx context.Context, kind, token string) (t ticket, user access.Principal, err error) {
	if token == "" {
		return t, user, errNoTicket
	}
	err = s.env.DB.View(ctx, "signin.ticket", func(ctx context.Context, tx store.Tx) (err error) {
		t, user, err = s.redeem(ctx, tx, kind, token)
		return err
	})
	return t, user, err
}

// resume returns the user of a session. An active request keeps the session alive.
func (s *Service) resume(ctx context.Context, token string, active bool) (access.Principal, error) {
	t, user, err := s.peek(ctx, kindSession, token)
	if now := s.env.Wall(); err == nil && active && now.Sub(t.SeenAt) >= touchEach {
		// Pages stay readable while the database refuses writes, which has its own alarm.
		_ = s.env.DB.Do(ctx, "signin.touch", func(ctx context.Context, tx store.Tx) error { return corerows.TouchTicket(ctx, tx, t, now) })
	}
	return user, err
}

// startSession signs a user in, and remembers the browser as theirs.
func (s *Service) startSession(ctx context.Context, tx store.Tx, user access.Principal, b browser) (grant, error) {
	if err := user.RefuseWaiting(); err != nil {
		return grant{}, err
	}
	if err := corerows.SaveTicket(ctx, tx, s.newTicket(user.ID, kindDevice, b.device, deviceLife, b)); err != nil {
		return grant{}, err
	}
	token, err := s.issue(ctx, tx, user.ID, kindSession, s.env.Security.SessionMax, b)
	return grant{token: token, user: user}, err
}

func (s *Service) signOut(ctx context.Context, token string, b browser) error {
	err := s.env.DB.Do(ctx, "signin.sign-out", func(ctx context.Context, tx store.Tx) error {
		t, user, err := s.redeem(ctx, tx, kindSession, token)
		if err != nil {
			return err
		}
		if err := corerows.DeleteTicket(ctx, tx, t); err != nil {
			return err
		}
		return s.audit(ctx, tx, user, b, "sign-out", nil)
	})
	if errors.Is(err, errNoTicket) {
		return nil
	}
	return err
}

// sessions lists a user's live sessions.
func (s *Service) sessions(ctx context.Context, tx store.Tx, user string) ([]ticket, error) {
	all, err := corerows.ListTickets(ctx, tx, user, kindSession, s.env.Wall())
	return slices.DeleteFunc(all, s.idle), err
}

func (s *Service) endSession(ctx context.Context, tx store.Tx, user, id string) error {
	all, err := s.sessions(ctx, tx, user)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(all, func(t ticket) bool { return t.ID() == id }); i >= 0 {
		return corerows.DeleteTicket(ctx, tx, all[i])
	}
	return fault.Missing("id", id, "the session", "it may have ended already")
}

// signOutDisabled is an access.Watcher. Without it, enabling a user would revive their sessions.
func signOutDisabled(ctx context.Context, tx store.Tx, users []access.Principal, newRegion string) error {
	for _, u := range users {
		if u.Revoked && newRegion == "" {
			if err := deleteAllTickets(ctx, tx, u.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// forgetUser keeps the earlier holder of a login from signing in with the new holder's role.
func (s *Service) forgetUser(ctx context.Context, tx store.Tx, id string) error {
	if err := s.changeCredentials(ctx, tx, id, credentials{}); err != nil {
		return err
	}
	return deleteAllTickets(ctx, tx, id)
}
