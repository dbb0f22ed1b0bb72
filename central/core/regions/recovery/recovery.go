// Package recovery brings a centre whose database was restored from a backup back in step with its regions.
//
// It stands between the link and central/core/regions. It notes how far each feed was sent before the rows leave, so a region
// that is past that mark proves that the database has lost history. The region then sends an inventory of what it
// holds. The centre adopts it, lists it for a person, and moves its own feed past the region's. Only then are ledger
// entries accepted again. See docs/development/design/recovery.md.
package recovery

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/internal/setting/grant"
	"meridian/replication/link"
)

// Tables gives the stores of the domains whose data a region holds.
type Tables interface {
	Accounts(store.Tx) accounts.Store
	Buckets(store.Tx) buckets.Store
	Catalog(store.Tx) catalog.Store
	Feed(store.Tx) feed.Store
	Orders(store.Tx) orders.Store
}

// Deps are what the service works with.
type Deps struct {
	Runner    store.Runner
	Stores    func(store.Tx) Store
	Tables    Tables
	Access    *access.Service
	Accounts  *accounts.Service
	Budgets   catalog.Budgets
	Books     *ledger.Books
	Changes   *feed.Appender
	Observers *observe.Hub
	Wake      func() // the sequencer
	Now       func() time.Time
	NewID     func() string
	Log       *slog.Logger
}

// GrantFunc sends a region a known user's grant with a version above the given one.
type GrantFunc func(ctx context.Context, tx store.Tx, region string, kind grant.Kind, user string, version uint64) error

// Service is the link's Sink. It passes everything to the wrapped Sink while the histories agree.
type Service struct {
	link.Sink
	Deps
	lostGrant   GrantFunc
	lostSetting SettingFunc
	restored    func()
}

var _ link.InventorySink = (*Service)(nil)

// New wraps a Sink.
func New(sink link.Sink, d Deps) *Service { return &Service{Sink: sink, Deps: d, restored: func() {}} }

// OnLostGrant names the owner of staff grants. Call it before regions are served.
func (s *Service) OnLostGrant(fn GrantFunc) { s.lostGrant = fn }

// OnRestore has fn called whenever a region has shown that the database lost history. Call it before regions are served.
func (s *Service) OnRestore(fn func()) { s.restored = fn }

// Hello implements link.Sink.
func (s *Service) Hello(ctx context.Context, region string, h link.Hello) (link.Welcome, *link.Refused, error) {
	w, refused, err := s.Sink.Hello(ctx, region, h)
	if err != nil || refused != nil {
		return w, refused, err
	}
	err = s.Runner.Do(ctx, "recovery.hello", func(ctx context.Context, tx store.Tx) (err error) {
		w.WantsInventory, refused, err = s.compare(ctx, s.Stores(tx), region, h, w)
		return err
	})
	if err != nil {
		return link.Welcome{}, nil, fmt.Errorf("compare the history of region %s: %w", region, unavailable(err))
	}
	if h.Epoch == w.Epoch && h.AckedSeq > w.CursorSeq {
		s.restored()
	}
	return w, refused, nil
}

// compare decides whether the region has seen history that this database lacks.
func (s *Service) compare(ctx context.Context, st Store, region string, h link.Hello, w link.Welcome) (inventory bool, _ *link.Refused, _ error) {
	mark, err := st.Mark(ctx, region)
	if err != nil {
		return false, nil, err
	}
	if h.Epoch != w.Epoch { // a new epoch reads the feed from its first row
		return false, nil, st.SetMark(ctx, region, Mark{Sent: mark.Sent})
	}
	behind := h.AckedSeq > w.CursorSeq
	if behind {
		detail := fmt.Sprintf("The centre lost %d entries that it had acknowledged (%d to %d). The region resends them if it still has them.",
			h.AckedSeq-w.CursorSeq, w.CursorSeq+1, h.AckedSeq)
		if err := st.Report(ctx, []Finding{s.finding(region, KindRestore, "ledger", detail)}); err != nil {
			return false, nil, err
		}
	}
	switch {
	case h.FeedVersion <= mark.Sent:
		return false, nil, nil
	case h.HasInventory:
		return true, nil, nil
	case !behind && !mark.Diverged && h.FeedVersion <= w.FeedLast: // a server of the first release sends rows without a mark
		return false, nil, st.SetMark(ctx, region, Mark{Sent: h.FeedVersion})
	}
	refused := &link.Refused{Code: link.CodeHeld, Remedy: "upgrade the region's nodes; they then resynchronise by themselves",
		Detail: fmt.Sprintf("the centre was restored from a backup: the region has applied feed row %d, but this database has sent only %d",
			h.FeedVersion, mark.Sent)}
	if err := st.SetMark(ctx, region, Mark{Sent: mark.Sent, Diverged: true}); err != nil {
		return false, nil, err
	}
	return false, refused, st.Report(ctx, []Finding{
		s.finding(region, KindRestore, "feed",
			"The link is refused because "+refused.Detail+". Upgrade the region's nodes."),
	})
}

func (s *Service) finding(region, kind, subject, detail string) Finding {
	return Finding{Region: region, Kind: kind, Subject: subject, Detail: detail, At: s.Now().UnixMicro()}
}

// Feed implements link.Sink.
func (s *Service) Feed(ctx context.Context, region string, after uint64, most int) ([]link.Row, error) {
	rows, err := s.Sink.Feed(ctx, region, after, most)
	if err != nil {
		return nil, err
	}
	return s.mark(ctx, region, after, rows)
}

// FeedNewest implements link.Sink.
func (s *Service) FeedNewest(ctx context.Context, region string, after uint64, most int) ([]link.Row, error) {
	rows, err := s.Sink.FeedNewest(ctx, region, after, most)
	if err != nil {
		return nil, err
	}
	return s.mark(ctx, region, after, rows)
}

// errRestored ends a stream under which the database went back in time.
var errRestored = errors.New("the database has no record of rows that this stream has sent")

// mark records that rows are about to be sent.
func (s *Service) mark(ctx context.Context, region string, after uint64, rows []link.Row) ([]link.Row, error) {
	run, last := s.Runner.View, uint64(0)
	if len(rows) > 0 {
		run, last = s.Runner.Do, rows[len(rows)-1].Number
	}
	err := run(ctx, "recovery.mark", func(ctx context.Context, tx store.Tx) error {
		mark, err := s.Stores(tx).Mark(ctx, region)
		switch {
		case err != nil:
			return err
		case mark.Sent < after:
			return errRestored
		case mark.Sent >= last:
			return nil
		}
		return s.Stores(tx).SetMark(ctx, region, Mark{Sent: last})
	})
	if err != nil {
		return nil, fmt.Errorf("mark the feed of region %s: %w", region, unavailable(err))
	}
	return rows, nil
}

// unavailable names a failure of the database for the link, which tells the region.
func unavailable(err error) error {
	if errors.Is(err, store.ErrUnavailable) {
		return &link.Unavailable{Reason: "database_" + string(store.CauseOf(err)), Err: err}
	}
	return err
}
