package corerows

import (
	"context"
	"encoding/hex"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// maxTickets is how many tickets of one kind a user keeps. The least recently used ones go first.
const maxTickets = 20

// Ticket is a staff user's session, sign-in link or known device. The core ends them all after a restore.
type Ticket struct {
	UserID, Kind                 string
	Hash                         []byte
	CreatedAt, SeenAt, ExpiresAt time.Time
	Origin, Agent                string
}

// ID names a ticket in public.
func (t Ticket) ID() string { return hex.EncodeToString(t.Hash[:8]) }

const ticketColumns = `user_id, kind, hash, created_at, seen_at, expires_at, origin, agent`

// FindTicket returns an unexpired ticket, or store.ErrNotFound.
func FindTicket(ctx context.Context, tx store.Tx, user, kind string, hash []byte, now time.Time) (Ticket, error) {
	return db.Row[Ticket](ctx, tx, "find a ticket", `SELECT `+ticketColumns+` FROM staff_tickets
		WHERE user_id = $1 AND kind = $2 AND hash = $3 AND expires_at > $4`, user, kind, hash, now)
}

// ListTickets returns the unexpired tickets, the most recently used first.
func ListTickets(ctx context.Context, tx store.Tx, user, kind string, now time.Time) ([]Ticket, error) {
	return db.Rows[Ticket](ctx, tx, "list tickets", `SELECT `+ticketColumns+` FROM staff_tickets
		WHERE user_id = $1 AND kind = $2 AND expires_at > $3 ORDER BY seen_at DESC, hash`, user, kind, now)
}

// SaveTicket stores or renews a Ticket, after deleting the expired and surplus ones of its kind.
func SaveTicket(ctx context.Context, tx store.Tx, t Ticket) error {
	kept, err := ListTickets(ctx, tx, t.UserID, t.Kind, t.CreatedAt)
	if err != nil {
		return err
	}
	hashes := db.Column(kept[:min(len(kept), maxTickets-1)], func(t Ticket) []byte { return t.Hash })
	if _, err := db.Exec(ctx, tx, "delete old tickets", `DELETE FROM staff_tickets
		WHERE user_id = $1 AND kind = $2 AND NOT (hash = ANY($3::BYTEA[]))`, t.UserID, t.Kind, hashes); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "save a ticket", `INSERT INTO staff_tickets (`+ticketColumns+`) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
		ON CONFLICT (user_id, kind, hash) DO UPDATE SET seen_at = excluded.seen_at, expires_at = excluded.expires_at`,
		t.UserID, t.Kind, t.Hash, t.CreatedAt, t.SeenAt, t.ExpiresAt, t.Origin, t.Agent)
	return err
}

// TouchTicket records that a ticket was used.
func TouchTicket(ctx context.Context, tx store.Tx, t Ticket, now time.Time) error {
	_, err := db.Exec(ctx, tx, "keep a session alive", `UPDATE staff_tickets SET seen_at = $4
		WHERE user_id = $1 AND kind = $2 AND hash = $3 AND seen_at < $4`, t.UserID, t.Kind, t.Hash, now)
	return err
}

// DeleteTicket ends one ticket.
func DeleteTicket(ctx context.Context, tx store.Tx, t Ticket) error {
	_, err := db.Exec(ctx, tx, "delete a ticket", `DELETE FROM staff_tickets WHERE user_id = $1 AND kind = $2 AND hash = $3`, t.UserID, t.Kind, t.Hash)
	return err
}

// DeleteTickets ends a user's tickets of some kinds.
func DeleteTickets(ctx context.Context, tx store.Tx, user string, kinds ...string) error {
	_, err := db.Exec(ctx, tx, "delete tickets", `DELETE FROM staff_tickets WHERE user_id = $1 AND kind = ANY($2::TEXT[])`, user, kinds)
	return err
}
