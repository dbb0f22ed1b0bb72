package regions

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/ledger"
	feedrow "meridian/internal/pure/feed"
)

const (
	recordedWithin = 26 * 3600 // seconds; a session that reports gets a usage record at least once a day
	mostRecorded   = 64        // sessions of one subscription
)

// recordedSessions returns, by subscription, how far the ledger has counted the sessions that a NAS may still report.
// That includes ended ones, whose Stop it may repeat. known is the time of the region's newest entry, Unix seconds.
func (s *Service) recordedSessions(
	ctx context.Context, tx store.Tx, subs []accounts.Subscription, known int64,
) (map[string][]feedrow.Recorded, error) {
	out := map[string][]feedrow.Recorded{}
	if known == 0 {
		return out, nil
	}
	ids := make([]string, len(subs))
	for i := range subs {
		ids[i] = subs[i].Account
	}
	slices.Sort(ids)
	records, err := s.Ledger(tx).LastRecordsOf(ctx, slices.Compact(ids), (known-recordedWithin)*1_000_000)
	if err != nil {
		return nil, fmt.Errorf("read the sessions of %d subscriptions: %w", len(subs), err)
	}
	slices.SortFunc(records, func(a, b ledger.Record) int { // open sessions first, then the newest
		endedA, endedB := min(a.Entry.Usage.TerminateCause, 1), min(b.Entry.Usage.TerminateCause, 1)
		return cmp.Or(cmp.Compare(endedA, endedB), cmp.Compare(b.Entry.At, a.Entry.At), cmp.Compare(b.Seq, a.Seq))
	})
	for i := range records {
		e := records[i].Entry
		list := out[e.Subscription]
		sameID := func(x feedrow.Recorded) bool { return x.NAS == e.Session.NAS && x.ID == e.Session.ID }
		if len(list) == mostRecorded || e.Session.OfFlows() || slices.ContainsFunc(list, sameID) {
			continue
		}
		out[e.Subscription] = append(list, feedrow.Recorded{
			NAS: e.Session.NAS, ID: e.Session.ID,
			In: e.Usage.CumulativeIn, Out: e.Usage.CumulativeOut, Seconds: e.Usage.CumulativeSeconds,
		})
	}
	return out, nil
}
