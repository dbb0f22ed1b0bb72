// Package auditchain makes the audit log tamper-evident.
//
// A Sealer gives each committed row a link in a chain of HMACs under the audit key, and Verify
// checks the log against that chain. API writes never touch the chain, so they do not wait for
// each other. docs/development/design/security.md has the design, and docs/admin/operations.md its limits.
package auditchain

import (
	"context"
	"crypto/hmac"
	"encoding/binary"
	"errors"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// batch is the most rows or links that one statement handles.
const batch = 200

// Link seals one row of the audit log. It can be checked after the row has expired.
type Link struct {
	Seq    int64 // from 1, without gaps
	RowID  string
	At     int64  // of the row, in Unix microseconds
	Digest []byte // HMAC of the row
	MAC    []byte // HMAC of the fields above and the previous link's MAC
}

// Position is a link's number and MAC. The zero value comes before the first link.
type Position struct {
	Seq int64  `json:"seq"`
	MAC []byte `json:"mac"`
}

// Head states where the chain starts and ends, so that neither end can be cut off.
type Head struct {
	Base, Last Position // links up to Base have been deleted with their expired rows
	// ExpiredBefore is a time in Unix microseconds. Older rows may have been deleted under keep_audit_log.
	ExpiredBefore int64
	MAC           []byte
}

// Store keeps the chain and reads the audit log.
type Store interface {
	// Head returns store.ErrNotFound before the chain has started.
	Head(ctx context.Context) (Head, error)
	// SaveHead replaces the head whose MAC is old, or inserts the first if old is nil. It returns
	// store.ErrConflict if another server was faster.
	SaveHead(ctx context.Context, old []byte, h Head) error
	// Links lists the links after a number, in order.
	Links(ctx context.Context, after int64, limit int) ([]Link, error)
	// Append adds links and marks their rows as sealed.
	Append(ctx context.Context, links []Link) error
	// DeleteLinks deletes the links with after < Seq <= last.
	DeleteLinks(ctx context.Context, after, last int64) error
	// Rows returns the rows of those links that still have one.
	Rows(ctx context.Context, links []Link) ([]access.Audit, error)
	// Unsealed lists rows that are not marked as sealed, oldest first.
	Unsealed(ctx context.Context, limit int) ([]access.Audit, error)
	// CountUnsealed counts them.
	CountUnsealed(ctx context.Context) (int64, error)
	// Unlinked lists the ids of rows that are marked as sealed but have no link.
	Unlinked(ctx context.Context, limit int) ([]string, error)
}

// Chain is the chain of one database, as one machine sees it.
type Chain struct {
	Runner store.Runner
	Stores func(store.Tx) Store
	Key    *access.Key
	// CheckpointFile remembers the newest link outside the database. It may be empty.
	CheckpointFile string
}

// ErrBroken means that the log or its chain is not as the servers left it.
var ErrBroken = errors.New("the audit log fails its check")

func broken(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrBroken, fmt.Sprintf(format, args...))
}

func number(n int64) []byte {
	return binary.AppendVarint(nil, n)
}

func (c Chain) digest(r access.Audit) []byte {
	return c.Key.Sum("audit row", []byte(r.ID), number(r.At), []byte(r.Operator), []byte(r.From), []byte(r.Action), []byte(r.Object), r.Before, r.After)
}

func (c Chain) linkMAC(previous Position, l Link) []byte {
	return c.Key.Sum("audit link", previous.MAC, number(l.Seq), []byte(l.RowID), number(l.At), l.Digest)
}

func (c Chain) headMAC(h Head) []byte {
	return c.Key.Sum("audit head", number(h.Base.Seq), h.Base.MAC, number(h.Last.Seq), h.Last.MAC, number(h.ExpiredBefore))
}

func (p Position) equal(q Position) bool { return p.Seq == q.Seq && hmac.Equal(p.MAC, q.MAC) }

// follow checks that l is the link after p, and returns its position.
func (c Chain) follow(p Position, l Link) (Position, error) {
	switch {
	case l.Seq > p.Seq+1:
		return p, broken("link %d was deleted; the next is that of %s", p.Seq+1, rowName(l))
	case !hmac.Equal(l.MAC, c.linkMAC(p, l)):
		return p, broken("link %d, of %s, was edited", l.Seq, rowName(l))
	}
	return Position{l.Seq, l.MAC}, nil
}

// head reads and authenticates the head.
func (c Chain) head(ctx context.Context, s Store) (Head, error) {
	h, err := s.Head(ctx)
	if err == nil && !hmac.Equal(h.MAC, c.headMAC(h)) {
		err = broken("the chain was sealed with another audit key, or its head was edited")
	}
	return h, err
}

func rowsByID(ctx context.Context, s Store, links []Link) (map[string]access.Audit, error) {
	rows, err := s.Rows(ctx, links)
	byID := make(map[string]access.Audit, len(rows))
	for _, r := range rows {
		byID[r.ID] = r
	}
	return byID, err
}
