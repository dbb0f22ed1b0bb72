package portal

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/internal/web"
)

// SessionCookie holds the session's token.
const SessionCookie = "meridian_customer"

// Limits of sessions.
const (
	sessionIdle    = time.Hour
	sessionLife    = 12 * time.Hour
	rememberedLife = 30 * 24 * time.Hour // it has no idle limit
	viewLife       = 15 * time.Minute
	maxSessions    = 20 // of one customer; a further one ends the one that was idle longest
)

// Session is a new session.
type Session struct {
	Token     string    `doc:"Send it as Authorization: Bearer. It is shown once." json:"token"`
	ExpiresAt time.Time `json:"expires_at"`
	Device    string    `doc:"Keep it after signing out, and send it with later sign-ins and requests for a sign-in code." json:"device,omitempty"`
}

type sessionRow struct {
	TokenHash         []byte
	Customer, Viewer  string
	ByCode, Remember  bool
	CreatedAt, SeenAt time.Time
}

type session struct {
	sessionRow
	record records.Record // masked
	units  []string
	user   access.Principal
}

// visit is what one request from the network may do. The routes that a page calls share it.
type visit struct {
	audience Audience
	settings Settings
	session  *session // nil if nobody is signed in
	target   string   // the path and query of the route that is being called
}

type visitKey struct{}

func visitOf(ctx context.Context) visit {
	v, _ := ctx.Value(visitKey{}).(visit)
	return v
}

func (v visit) in(ctx context.Context) context.Context { return context.WithValue(ctx, visitKey{}, v) }

func (v visit) calling(ctx context.Context, target string) context.Context {
	v.target = target
	return v.in(ctx)
}

func (v visit) viewing() bool { return v.session != nil && v.session.Viewer != "" }

func (v visit) on(c Capability) bool {
	return !slices.Contains(v.settings.Off, c) && (!v.viewing() || v.session.user.Can(c.permission()))
}

// allow decides on a route or page.
func (v visit) allow(c Capability, public, private bool) error {
	switch {
	case !public && v.session == nil:
		return errSignedOut()
	case !v.on(c):
		return fault.New(fault.Forbidden, "capability", string(c), "this is not available in self-care", "contact support")
	case private && v.viewing():
		return fault.New(fault.Forbidden, "Authorization", "", "only the customer can do this", "use the console")
	}
	return nil
}

func tokenOf(r *http.Request) string {
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		return token
	}
	return cookie(r, SessionCookie)
}

func cookie(r *http.Request, name string) string {
	if c, err := r.Cookie(name); err == nil {
		return c.Value
	}
	return ""
}

// SetCookie gives a browser a session, or takes it away if token is empty. A life of zero lasts until it closes.
func SetCookie(w http.ResponseWriter, r *http.Request, token string, life time.Duration) {
	setCookie(w, r, SessionCookie, token, life)
}

func setCookie(w http.ResponseWriter, r *http.Request, name, token string, life time.Duration) {
	secure := r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" || strings.HasPrefix(r.Header.Get("Origin"), "https:")
	//nolint:gosec // Secure follows the connection: a local installation serves plain HTTP on loopback.
	c := &http.Cookie{Name: name, Value: token, Path: HomePath, MaxAge: int(life.Seconds()), HttpOnly: true, Secure: secure, SameSite: http.SameSiteLaxMode}
	if token == "" {
		c.MaxAge = -1
	}
	http.SetCookie(w, c)
}

// open reads the settings and the request's session. After an error, the visit still has settings.
func (p *Portal) open(r *http.Request) (visit, error) {
	v := visit{audience: visitOf(r.Context()).audience, settings: defaultSettings()}
	err := p.env.DB.View(r.Context(), "portal.session", func(ctx context.Context, tx store.Tx) (err error) {
		if v.settings, err = loadSettings(ctx, tx); err != nil || tokenOf(r) == "" {
			return err
		}
		if v.session, err = p.loadSession(ctx, tx, v, tokenOf(r)); errors.Is(err, store.ErrNotFound) ||
			fault.Is(err, fault.NotFound) || fault.Is(err, fault.Forbidden) {
			return nil
		}
		return err
	})
	s, now := v.session, p.env.Wall()
	if err != nil || s == nil || v.viewing() || web.Background(r) || now.Sub(s.SeenAt) < time.Minute {
		return v, err
	}
	return v, p.env.DB.Do(r.Context(), "portal.seen", func(ctx context.Context, tx store.Tx) error {
		n, err := db.Exec(ctx, tx, "prolong a session", `UPDATE portal_sessions SET seen_at = $3
			WHERE token_hash = $1 AND seen_at = $2`, s.TokenHash, s.SeenAt, now)
		if err != nil || n == 0 {
			return err
		}
		return p.count(ctx, tx, s.Customer, Day{Visits: 1})
	})
}

// liveSQL selects the sessions that have not ended. $2 is now, and $3 is sessionIdle ago.
const liveSQL = `ends_at > $2 AND (remember OR seen_at > $3)`

func (p *Portal) loadSession(ctx context.Context, tx store.Tx, v visit, token string) (*session, error) {
	hash, now := access.HashToken(token), p.env.Wall()
	row, err := db.Row[sessionRow](ctx, tx, "read a session", `SELECT token_hash, customer, viewer, by_code, remember, created_at, seen_at
		FROM portal_sessions WHERE token_hash = $1 AND `+liveSQL, hash[:], now, now.Add(-sessionIdle))
	if err != nil {
		return nil, err
	}
	s := &session{sessionRow: row, units: []string{row.Customer}, user: principalOf(row.Customer)}
	if s.record, err = p.people.Masked(ctx, tx, s.Customer); err != nil {
		return nil, err
	}
	if s.record.ErasedAt != nil || s.Viewer != "" && v.audience == CustomersOnly {
		return nil, store.ErrNotFound
	}
	if v.on(Branches) {
		if s.units, err = records.WithUnits(ctx, tx, s.Customer); err != nil {
			return nil, err
		}
	}
	if s.Viewer == "" {
		return s, nil
	}
	if s.user, err = p.env.Core.Access.PrincipalByIDTx(ctx, tx, s.Viewer); err != nil {
		return nil, err
	}
	if s.user.Revoked || slices.ContainsFunc(viewPermissions(), func(need access.Permission) bool { return !s.user.Can(need) }) {
		return nil, store.ErrNotFound
	}
	if err := records.NeedAllRegions(ctx, tx, s.user, "id", s.Customer); err != nil {
		return nil, err
	}
	return s, nil
}

// startSession also deletes the customer's sessions that have ended or are too many.
func (p *Portal) startSession(ctx context.Context, tx store.Tx, s sessionRow) (Session, error) {
	now, life := p.env.Wall(), sessionLife
	if s.Viewer != "" {
		life = viewLife
	} else if s.Remember {
		life = rememberedLife
	}
	_, err := db.Exec(ctx, tx, "delete old sessions", `DELETE FROM portal_sessions WHERE customer = $1 AND (NOT (`+liveSQL+`) OR token_hash IN (
		SELECT token_hash FROM portal_sessions WHERE customer = $1 AND viewer = $4 AND `+liveSQL+` ORDER BY seen_at DESC OFFSET $5))`,
		s.Customer, now, now.Add(-sessionIdle), s.Viewer, maxSessions-1)
	if err != nil {
		return Session{}, err
	}
	out := Session{Token: rand.Text(), ExpiresAt: now.Add(life).UTC()}
	hash := access.HashToken(out.Token)
	_, err = db.Exec(ctx, tx, "start a session", `INSERT INTO portal_sessions (token_hash, customer, viewer, by_code, remember, created_at, seen_at, ends_at)
		VALUES ($1, $2, $3, $4, $5, $6, $6, $7)`, hash[:], s.Customer, s.Viewer, s.ByCode, s.Remember, now, out.ExpiresAt)
	return out, err
}

// EndSessions deletes all sessions and codes. A restored database has some that were ended or used after its backup.
func EndSessions(ctx context.Context, tx store.Tx) error {
	if _, err := db.Exec(ctx, tx, "end self-care sessions", `DELETE FROM portal_sessions`); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "void self-care codes", `DELETE FROM portal_codes`)
	return err
}
