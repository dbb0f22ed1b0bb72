package signin

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"time"

	"meridian/central/office/db"
	"meridian/central/store"
)

// credentials is a row of staff_credentials.
type credentials struct {
	Password    string
	TOTPSeed    []byte
	TOTPStep    int64
	OIDCSubject string
}

func (c credentials) twoStep() bool { return len(c.TOTPSeed) > 0 }

// loadCredentials returns zero credentials for a user without a row.
func loadCredentials(ctx context.Context, tx store.Tx, user string) (credentials, error) {
	rows, err := db.Rows[credentials](ctx, tx, "read credentials",
		`SELECT password, totp_seed, totp_step, oidc_subject FROM staff_credentials WHERE user_id = $1`, user)
	if len(rows) == 0 {
		return credentials{}, err
	}
	return rows[0], err
}

func saveCredentials(ctx context.Context, tx store.Tx, user string, c credentials) error {
	_, err := db.Exec(ctx, tx, "save credentials", `INSERT INTO staff_credentials (user_id, password, totp_seed, totp_step, oidc_subject)
		VALUES ($1, $2, $3, $4, $5) ON CONFLICT (user_id) DO UPDATE
		SET password = excluded.password, totp_seed = excluded.totp_seed, totp_step = excluded.totp_step, oidc_subject = excluded.oidc_subject`,
		user, c.Password, c.TOTPSeed, c.TOTPStep, c.OIDCSubject)
	return err
}

func deleteCredentials(ctx context.Context, tx store.Tx, user string) error {
	_, err := db.Exec(ctx, tx, "delete credentials", `DELETE FROM staff_credentials WHERE user_id = $1`, user)
	return err
}

// Kinds of ticket.
const (
	kindSession = "session"
	kindCode    = "code"   // the password was right, and the code is awaited
	kindDevice  = "device" // a browser in which the user has signed in
	kindLink    = "link"   // lets its holder set the password
)

// maxTickets is how many tickets of a kind a user keeps. The least recently used ones go first.
const maxTickets = 20

// ticket is a row of staff_tickets.
type ticket struct {
	UserID, Kind                 string
	Hash                         []byte
	CreatedAt, SeenAt, ExpiresAt time.Time
	Origin, Agent                string
}

// id names a ticket in public.
func (t ticket) id() string { return hex.EncodeToString(t.Hash[:8]) }

func hashOf(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

const ticketColumns = `user_id, kind, hash, created_at, seen_at, expires_at, origin, agent`

// findTicket returns an unexpired ticket, or store.ErrNotFound.
func findTicket(ctx context.Context, tx store.Tx, user, kind, secret string, now time.Time) (ticket, error) {
	return db.Row[ticket](ctx, tx, "find a ticket", `SELECT `+ticketColumns+` FROM staff_tickets
		WHERE user_id = $1 AND kind = $2 AND hash = $3 AND expires_at > $4`, user, kind, hashOf(secret), now)
}

// listTickets returns the unexpired tickets, the most recently used first.
func listTickets(ctx context.Context, tx store.Tx, user, kind string, now time.Time) ([]ticket, error) {
	return db.Rows[ticket](ctx, tx, "list tickets", `SELECT `+ticketColumns+` FROM staff_tickets
		WHERE user_id = $1 AND kind = $2 AND expires_at > $3 ORDER BY seen_at DESC, hash`, user, kind, now)
}

// saveTicket stores or renews a ticket, after deleting the expired and surplus ones of its kind.
func saveTicket(ctx context.Context, tx store.Tx, t ticket) error {
	kept, err := listTickets(ctx, tx, t.UserID, t.Kind, t.CreatedAt)
	if err != nil {
		return err
	}
	hashes := db.Column(kept[:min(len(kept), maxTickets-1)], func(t ticket) []byte { return t.Hash })
	if _, err := db.Exec(ctx, tx, "delete old tickets", `DELETE FROM staff_tickets
		WHERE user_id = $1 AND kind = $2 AND NOT (hash = ANY($3::BYTEA[]))`, t.UserID, t.Kind, hashes); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "save a ticket", `INSERT INTO staff_tickets (`+ticketColumns+`) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
		ON CONFLICT (user_id, kind, hash) DO UPDATE SET seen_at = excluded.seen_at, expires_at = excluded.expires_at`,
		t.UserID, t.Kind, t.Hash, t.CreatedAt, t.SeenAt, t.ExpiresAt, t.Origin, t.Agent)
	return err
}

func touchTicket(ctx context.Context, tx store.Tx, t ticket, now time.Time) error {
	_, err := db.Exec(ctx, tx, "keep a session alive", `UPDATE staff_tickets SET seen_at = $4
		WHERE user_id = $1 AND kind = $2 AND hash = $3 AND seen_at < $4`, t.UserID, t.Kind, t.Hash, now)
	return err
}

func deleteTicket(ctx context.Context, tx store.Tx, t ticket) error {
	_, err := db.Exec(ctx, tx, "delete a ticket", `DELETE FROM staff_tickets WHERE user_id = $1 AND kind = $2 AND hash = $3`, t.UserID, t.Kind, t.Hash)
	return err
}

func deleteTickets(ctx context.Context, tx store.Tx, user string, kinds ...string) error {
	_, err := db.Exec(ctx, tx, "delete tickets", `DELETE FROM staff_tickets WHERE user_id = $1 AND kind = ANY($2::TEXT[])`, user, kinds)
	return err
}

// deleteAllTickets signs a user out everywhere, and voids their link and known devices.
func deleteAllTickets(ctx context.Context, tx store.Tx, user string) error {
	return deleteTickets(ctx, tx, user, kindSession, kindCode, kindDevice, kindLink)
}
