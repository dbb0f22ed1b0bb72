package feed

import (
	"context"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
)

// Change is a row of one region's feed that has no number yet. Body is the JSON
// of the entity's whole new state, as internal/pure/feed describes it.
type Change struct {
	Region  string
	Kind    feed.Kind
	ID      string
	Version uint64 // of the entity, rising; an order's only one is when it was placed, in Unix microseconds
	Body    []byte
	Class   Class
	Account string // that it is of: nothing of an account passes what is Spare of it
}

// Head is the last number given in a region's feed.
type Head struct {
	Region string
	Last   uint64
}

// Number is the place of an entity's row in a region's feed.
type Number struct {
	Region string
	ID     string
	Number uint64
}

// Order names an order in a region's feed.
type Order struct{ Region, ID string }

// Store keeps changes until they are numbered, and numbered rows until they are pruned.
type Store interface {
	// CreateHead starts the feed of a region; store.ErrExists when it has one.
	CreateHead(ctx context.Context, region string) error
	// Heads lists all feeds by region.
	Heads(ctx context.Context) ([]Head, error)
	// Last returns the last number of one region's feed and keeps others from
	// numbering until the transaction ends; store.ErrNotFound without a feed.
	Last(ctx context.Context, region string) (uint64, error)
	// Append adds changes; store.ErrExists for a version that is waiting already.
	// The caller takes versions from a row that it changes in the same transaction.
	Append(ctx context.Context, changes []Change) error
	// Waiting lists the regions that have changes without a number, by name.
	Waiting(ctx context.Context) ([]string, error)
	// Pending lists the first changes of a class and region by (Rank, kind, version, id): at
	// most limit, and fewer when they are long; more tells that there may be others.
	Pending(ctx context.Context, region string, class Class, limit int) (changes []Change, more bool, err error)
	// Hasten makes urgent what is Spare of accounts in a region.
	Hasten(ctx context.Context, region string, accounts []string) error
	// Withdraw drops the changes without a number of orders, each named with its region.
	Withdraw(ctx context.Context, orders []Order) error
	// Waits tells for each of what is named whether a change of it waits among a region's bulk.
	Waits(ctx context.Context, region string, refs []Ref) ([]bool, error)
	// Number gives the changes the numbers last+1… and moves the head there, also of those that
	// were hastened since they were read; store.ErrConflict when the head is not at last.
	Number(ctx context.Context, region string, last uint64, changes []Change) error
	// Numbers finds the numbered rows of entities of one kind in all feeds, by
	// (region, id); of several versions of one the newest.
	Numbers(ctx context.Context, kind feed.Kind, ids []string) ([]Number, error)
	// NextOrder is the number of the first order after a number, 0 when there is none.
	NextOrder(ctx context.Context, region string, after uint64) (uint64, error)
	// Overtaken tells, for each of the rows, whether a newer version of its entity has a
	// number up to upto.
	Overtaken(ctx context.Context, region string, upto uint64, rows []feed.Row) ([]bool, error)
	// Rows lists numbered rows after a number, in order: at most limit, and fewer when they
	// are long. Skipped counts pruned rows.
	Rows(ctx context.Context, region string, after uint64, limit int) ([]feed.Row, error)
}

// Rank orders kinds so that what others refer to comes first: a table before
// the offering that names it, an offering before the subscription that does, a lease and a
// subscription before an order. Rows are numbered by (rank, kind, version, id), so an entity's
// versions are in order, and so are orders, whose version is when they were placed; and a
// home comes before what has changed of its subscriptions since, which would be new ones else.
// The bulk comes last, in the same order. Servers of the build before know ranks alone.
func Rank(c *Change) int16 {
	if c.Class == Bulk {
		return bulkRank + rank(c)
	}
	return rank(c)
}

func rank(c *Change) int16 {
	if c.Kind == feed.KindLease && feed.IsBudget(c.ID) { // what a promotion may give is there before the offering that has it
		return -1
	}
	if c.Kind == feed.KindOperator && c.ID == (feed.SettingRef{Kind: local.DecidedSetting, Region: c.Region, Key: local.DecidedKey}).ID() {
		return 4 // it ends a region's repairs, so it follows the passwords and bindings that replace them
	}
	switch c.Kind {
	case feed.KindTable:
		return -1
	case feed.KindOffering:
		return 0
	case feed.KindNAS, feed.KindOperator:
		return 1
	case feed.KindLease:
		return 2
	case feed.KindHome, feed.KindSubscription:
		return 3
	default:
		return 4
	}
}
