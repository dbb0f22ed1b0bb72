// Package regionactions keeps what the regions have done on their own authority, has each action booked once,
// and shows it for review.
// See docs/development/design/local-actions.md.
package regionactions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// Action is a row of region_actions.
type Action struct {
	Region     string
	Epoch, Seq int64
	At         time.Time // by the region's time
	Late       bool      // it came from an ended epoch's late entries

	ID           string
	Kind         local.Kind
	Actor        local.Actor
	UserID       string
	UserLogin    string
	Node         string
	Reason       string
	Account      string
	Subscription string
	Target       string
	Amount       money.Amount
	Currency     money.Currency
	EndsAt       int64 // Unix seconds; 0 if it does not end
	Data         string
	Offline      bool

	Booked     bool
	Conflict   string // a code for what the centre could not simply accept; empty if there was nothing
	ReviewedBy string
	ReviewedAt *time.Time
}

// Booker does at the centre what follows from an action, in the transaction that marks it as booked. It returns a
// conflict's code or "". After an error it is called again, and later actions of the region wait, so whatever cannot
// succeed must be a conflict.
type Booker func(ctx context.Context, tx store.Tx, a *Action) (conflict string, err error)

// Unreadable is the conflict of an entry whose action cannot be read.
const Unreadable = "unreadable"

// bookBatch is how many actions one transaction books.
const bookBatch = 50

// Service books the actions.
type Service struct {
	env     *feature.Env
	bookers map[local.Kind]Booker
	wake    loop.Signal
}

// Register follows the regions' ledgers, and adds the review.
func Register(env *feature.Env, projector *projection.Projector) *Service {
	s := &Service{env: env, bookers: map[local.Kind]Booker{}, wake: loop.NewSignal()}
	projector.OnActions(s.store)
	s.bookRepairs()
	s.routes()
	registerPages(env.Console)
	loop.Start(env, loop.Loop{Name: "book the regions' actions", Every: time.Second, AtOnce: true, Awaited: true, Wake: s.wake,
		Step: loop.Drain(s.book), When: feature.Probe{Due: []string{`SELECT 1 FROM region_actions WHERE booked = FALSE`}}})
	return s
}

// Book names the Booker of a kind, which is nil if the kind needs none. Call it while the server starts. An action of
// a kind that was not named waits for a server that knows it.
func (s *Service) Book(kind local.Kind, b Booker) { s.bookers[kind] = b }

// List reads actions. where is the rest of the statement after WHERE.
func List(ctx context.Context, tx store.Tx, where string, args ...any) ([]Action, error) {
	return db.Rows[Action](ctx, tx, "read the regions' actions", `SELECT region, epoch, seq, at, late, id, kind, actor, user_id, user_login, node, reason,
		account, subscription, target, amount, currency, ends_at, data, offline, booked, conflict, reviewed_by, reviewed_at
		FROM region_actions WHERE `+where, args...)
}

// store implements projection.ActionObserver.
func (s *Service) store(ctx context.Context, tx store.Tx, entries []projection.ActionEntry) error {
	for i := range entries {
		e, conflict := &entries[i], ""
		a, err := local.Of(&e.Entry)
		if err != nil {
			a, conflict = local.Action{ID: e.Ref, Kind: local.Kind(e.Detail), Account: e.Account, Subscription: e.Subscription}, Unreadable
		}
		if _, err := db.Exec(ctx, tx, "store a region's action", `INSERT INTO region_actions (region, epoch, seq, at, late, id, kind, actor, user_id,
				user_login, node, reason, account, subscription, target, amount, currency, ends_at, data, offline, booked, conflict, reviewed_by)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, $22, '')
			ON CONFLICT (region, epoch, seq) DO NOTHING`,
			//nolint:gosec // counters
			e.Region, int64(e.Epoch), int64(e.Seq), time.UnixMicro(min(max(e.At, 0), lastMicro)), e.Late, a.ID,
			string(a.Kind), string(a.By), a.User,
			a.Login, a.Node, a.Reason, a.Account, a.Subscription, a.Target, int64(a.Amount), string(a.Currency), a.Until, a.Data, a.Offline,
			conflict != "", conflict); err != nil {
			return err
		}
	}
	tx.AfterCommit(s.wake.Poke)
	return nil
}

// lastMicro is a time in the year 9000, which the database can still store.
const lastMicro = 222e15

// book books the next actions of each region in ledger order, and reports whether more may be waiting.
func (s *Service) book(ctx context.Context) (more bool, _ error) {
	kinds := db.Column(slices.Sorted(maps.Keys(s.bookers)), func(k local.Kind) string { return string(k) })
	regions, err := store.Read(ctx, s.env.DB, "regionactions.waiting", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "regions with actions to book", `SELECT DISTINCT region FROM region_actions
			WHERE booked = FALSE AND kind = ANY($1::TEXT[]) ORDER BY region`, kinds)
	})
	failures := []error{err}
	for _, region := range regions {
		err := s.env.DB.Do(ctx, "regionactions.book", func(ctx context.Context, tx store.Tx) error { return s.bookSome(ctx, tx, region, kinds) })
		more, failures = more || err == nil, append(failures, err)
	}
	return more, errors.Join(failures...)
}

func (s *Service) bookSome(ctx context.Context, tx store.Tx, region string, kinds []string) error {
	list, err := List(ctx, tx, `booked = FALSE AND region = $1 AND kind = ANY($2::TEXT[]) ORDER BY epoch, seq LIMIT $3 FOR UPDATE`, region, kinds, bookBatch)
	if err != nil {
		return err
	}
	for i := range list {
		a := &list[i]
		if book := s.bookers[a.Kind]; book != nil {
			if a.Conflict, err = book(ctx, tx, a); err != nil {
				return fmt.Errorf("book entry %s/%d/%d: %w", a.Region, a.Epoch, a.Seq, err)
			}
		}
		if _, err := db.Exec(ctx, tx, "mark an action as booked", `UPDATE region_actions SET booked = TRUE, conflict = $4
			WHERE region = $1 AND epoch = $2 AND seq = $3`, a.Region, a.Epoch, a.Seq, a.Conflict); err != nil {
			return err
		}
	}
	return nil
}
