package verify

import (
	"fmt"

	"meridian/internal/pure/feed"
)

// feedState is what a region's feed rows say so far.
type feedState struct {
	last   uint64
	newest map[feedEntity]uint64 // versions
	orders map[string]bool
}

type feedEntity struct{ kind, id string }

// readFeed checks a region's numbered rows, compares them with what its nodes
// have applied, and returns the orders that the feed holds; nil when it could not
// be read.
func (a *audit) readFeed(region *Region, state *feedState) map[string]bool {
	v := &a.v9
	newest, orders, last := state.newest, state.orders, state.last
	err := a.centre.FeedRows(a.ctx, region.Name, func(number uint64, kind, id string, version uint64) error {
		v.checked++
		row := fmt.Sprintf("feed row %s/%d (%s %s version %d)", region.Name, number, kind, id, version)
		if number != last+1 {
			v.fail("%s follows row %d: the feed has a gap, at which a region would stop", row, last)
		}
		last = number
		e := feedEntity{kind, id}
		if before, ok := newest[e]; ok && version <= before {
			v.fail("%s comes after version %d, so a region would skip it", row, before)
		}
		newest[e] = version
		if kind == string(feed.KindOrder) {
			orders[id] = true
		}
		return nil
	})
	if a.unread("the feed of "+region.Name, err, v) {
		return nil
	}
	state.last = last
	if last != region.FeedLast {
		v.fail("feed of region %s: the sequencer's last number is %d, but the last row is %d: %d rows are missing", region.Name, region.FeedLast, last, int64(region.FeedLast)-int64(last))
	}
	for _, r := range a.reports[region.Name] {
		v.checked++
		if r.FeedVersion > region.FeedLast {
			v.fail("%s is at feed row %d, but the centre numbered only %d: it has %d that the centre never sent", r.label, r.FeedVersion, region.FeedLast, r.FeedVersion-region.FeedLast)
		}
		if r.FeedApplied != r.FeedVersion {
			v.fail("%s is at feed row %d, but applied %d rows: %d were skipped or applied twice", r.label, r.FeedVersion, r.FeedApplied, int64(r.FeedVersion)-int64(r.FeedApplied))
		}
	}
	return orders
}
