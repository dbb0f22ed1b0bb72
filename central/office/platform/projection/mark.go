package projection

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// spanEntries is the most entries of a Span.
const spanEntries = 20_000

// Mark is how far the projections have come. A job stores it, to find what they have taken in since.
type Mark struct {
	Generation int64  `json:"generation"`
	Extras     int64  `json:"extras"` // corrections and late entries, which have no order
	Ledgers    []Span `json:"ledgers"`
}

// Span is the entries of a ledger after one number and up to another.
type Span struct {
	Region  string `json:"region"`
	Epoch   int64  `json:"epoch"`
	After   int64  `json:"-"`
	Through int64  `json:"through"`
}

// InSpan is the condition on ledger_entries for the arguments of Span.Args.
const InSpan = `region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4`

// Args returns the arguments of InSpan.
func (s Span) Args() []any { return []any{s.Region, s.Epoch, s.After, s.Through} }

// ReadMark returns the mark of a transaction's snapshot.
func ReadMark(ctx context.Context, tx store.Tx) (p Mark, err error) {
	if p.Generation, err = Generation(ctx, tx); err != nil {
		return p, err
	}
	p.Extras, err = db.Value[int64](ctx, tx, "count corrections and late entries",
		`SELECT (SELECT count(*) FROM corrections WHERE projected > 0)
			+ (SELECT count(*) FROM late_entries WHERE projected > 0)`)
	if err != nil {
		return p, err
	}
	p.Ledgers, err = db.Rows[Span](ctx, tx, "read the projections' cursors",
		`SELECT region, epoch, seq AS through FROM projection_cursors`)
	return p, err
}

// Since returns the entries that were projected after an earlier mark. If complete is false, the projections have
// changed in other ways too, such as by a rebuild or by re-rating.
func (p Mark) Since(earlier Mark) (spans []Span, complete bool) {
	if p.Generation == 0 || p.Generation != earlier.Generation || p.Extras != earlier.Extras {
		return nil, false
	}
	for _, l := range p.Ledgers {
		same := func(s Span) bool { return s.Region == l.Region && s.Epoch == l.Epoch }
		if i := slices.IndexFunc(earlier.Ledgers, same); i >= 0 {
			l.After = earlier.Ledgers[i].Through
		}
		if l.After > l.Through {
			return nil, false
		}
		for after := l.After; after < l.Through; after += spanEntries {
			spans = append(spans, Span{l.Region, l.Epoch, after, min(after+spanEntries, l.Through)})
		}
	}
	return spans, true
}

// SessionStart names the sessions that a service began at one instant.
type SessionStart struct {
	Subscription string
	At           time.Time
}

// Sessions returns the sessions that have entries in the span.
func (s Span) Sessions(ctx context.Context, tx store.Tx) (starts []SessionStart, _ error) {
	rows, err := db.Rows[struct{ Subscription, Session string }](ctx, tx, "list the sessions of new entries",
		`SELECT DISTINCT subscription, session FROM ledger_entries WHERE `+InSpan+` AND session <> ''`, s.Args()...)
	for _, r := range rows {
		start, err := strconv.ParseInt(r.Session[strings.LastIndexByte(r.Session, '@')+1:], 10, 64)
		if err == nil {
			starts = append(starts, SessionStart{r.Subscription, time.Unix(max(start, 0), 0).UTC()})
		}
	}
	return starts, err
}
