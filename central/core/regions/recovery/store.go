package recovery

import (
	"context"

	"meridian/internal/pure/feed"
)

// Mark is how far this database has sent a region's feed.
type Mark struct {
	Sent     uint64 // number of the last row that was given to the link
	Diverged bool   // a region that has no inventory was found to be past it
}

// Unsent is a feed row after the mark.
type Unsent struct {
	Number  uint64 // 0 while it has none
	Kind    feed.Kind
	ID      string
	Version uint64
	Over    bool // an answered order, or a subscription that is gone: no inventory lists it
}

// Kinds of findings.
const (
	KindRestore      = "restore"
	KindExcess       = "excess"
	KindChargeback   = "chargeback"
	KindAccount      = "account"
	KindSubscription = "subscription"
	KindOrder        = "order"
	KindStaff        = "staff"
	KindNAS          = "nas"
	KindCatalog      = "catalog"
	KindBucket       = "bucket"
	KindCredit       = "credit"
)

// Finding is something that a region holds and the restored centre could not explain.
type Finding struct {
	Region  string
	Kind    string
	Subject string // the id of the account, subscription, order, …
	Detail  string // what was done, and what a person should do
	At      int64  // Unix microseconds
}

// Store keeps the marks and the findings, and edits the feed.
type Store interface {
	// Mark returns a region's mark, which is zero at first.
	Mark(ctx context.Context, region string) (Mark, error)
	// SetMark replaces it.
	SetMark(ctx context.Context, region string, m Mark) error
	// Unsent lists the rows after a number and those without one, in no order.
	Unsent(ctx context.Context, region string, after uint64) ([]Unsent, error)
	// Versions returns the bodies of an entity's rows, numbered or not, by version.
	Versions(ctx context.Context, region string, kind feed.Kind, id string) (map[uint64][]byte, error)
	// Vacate moves the rows after a number up by n, and the head with them. Copies of filler take the numbers that
	// become free, each with its number as its version.
	Vacate(ctx context.Context, region string, after, n uint64, filler feed.Row) error
	// Report stores findings. One with the region, kind and subject of an earlier one replaces it.
	Report(ctx context.Context, findings []Finding) error
}
