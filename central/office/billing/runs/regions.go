package runs

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
	"meridian/internal/pure/feed"
)

// These are in real time, like the regions' clocks.
const (
	// silentAfter is the age of the last heartbeat from which a region is not asked.
	silentAfter = 2 * time.Minute
	// runWait and accountWait bound the wait for regions and projections, in a job's step and in a request.
	runWait     = 25 * time.Second
	accountWait = 5 * time.Second
	waitPoll    = 50 * time.Millisecond
)

// ledgerState is how far a region's current ledger is settled and projected.
type ledgerState struct {
	Region      string
	Epoch, Head int64
	Watermark   int64 // projected, Unix seconds
	HeardAt     *time.Time
}

// completeUntil is the last instant up to which all of the region's usage and fees are projected.
func (l *ledgerState) completeUntil() time.Time { return time.Unix(l.Watermark-1, 0).UTC() }

// readLedgers lists the regions that are not closed and have ever charged or been in contact.
func readLedgers(ctx context.Context, tx store.Tx) ([]ledgerState, error) {
	return db.Rows[ledgerState](ctx, tx, "read the regions' ledgers", `SELECT r.name AS region, r.epoch, coalesce(e.seq, 0) AS head, h.heard_at,
			coalesce((SELECT max(c.watermark) FROM published.projection_cursors AS c WHERE c.region = r.name), 0) AS watermark
		FROM published.regions AS r LEFT JOIN epochs AS e ON e.region = r.name AND e.epoch = r.epoch
		LEFT JOIN published.region_contacts AS h ON h.region = r.name
		WHERE r.name > '' AND NOT r.revoked AND (e.seq > 0 OR r.epoch > 1 OR h.heard_at IS NOT NULL) ORDER BY r.name`)
}

// collect brings the projections up to an instant, as far as that can be done in a short wait. It
// asks regions to close their open usage records, and returns those that may still have usage
// from before the instant. With accounts, it attends only to these and to their regions.
func (s *Service) collect(ctx context.Context, until time.Time, wait time.Duration, accounts []*account) (incomplete []string, err error) {
	ledgers, err := store.Read(ctx, s.env.DB, "billing.ledgers", readLedgers)
	if err != nil {
		return nil, err
	}
	if len(accounts) > 0 {
		ledgers = slices.DeleteFunc(ledgers, func(l ledgerState) bool {
			return !slices.ContainsFunc(accounts, func(a *account) bool { return a.Home == l.Region })
		})
	}
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	ids, complete := db.Column(accounts, func(a *account) string { return a.ID }), make([]bool, len(ledgers))
	var wg sync.WaitGroup
	for i := range ledgers {
		wg.Go(func() {
			l := &ledgers[i]
			closed := !l.completeUntil().Before(until) || s.closeRecords(waiting, l, ids)
			complete[i] = s.awaitProjection(waiting, l) && closed
		})
	}
	wg.Wait()
	behind := map[string]time.Time{}
	for i := range ledgers {
		if l := &ledgers[i]; !complete[i] {
			incomplete, behind[l.Region] = append(incomplete, l.Region), earlier(until, l.completeUntil())
		}
	}
	if s.collected != nil {
		err = s.collected(ctx, Collected{Until: earlier(until, s.now()), Accounts: ids, Behind: behind})
	}
	return incomplete, err
}

// closeRecords has a region close its open usage records, and moves l to the end of its ledger.
func (s *Service) closeRecords(ctx context.Context, l *ledgerState, accounts []string) (closed bool) {
	if l.HeardAt == nil || time.Since(*l.HeardAt) > silentAfter { //meridian:wallclock
		return false
	}
	request := feed.CutRequest{Accounts: accounts}
	for missed := 0; missed < 2; {
		subject, _ := json.Marshal(request) // numbers and strings always encode
		body, err := s.env.Core.Regions.Ask(ctx, l.Region, feed.QueryCut, string(subject))
		if errors.Is(err, regions.ErrNoAnswer) { // it may be electing a leader
			missed++
			continue
		}
		var result feed.CutResult
		if err != nil || json.Unmarshal(body, &result) != nil {
			return false
		}
		l.Epoch, l.Head, request.Before = result.Epoch, result.Seq, result.Before
		if result.Left == 0 {
			return true
		}
		loop.Sleep(ctx, waitPoll)
	}
	return false
}

// awaitProjection waits until a ledger is projected up to its head, and the corrections by re-rating too.
func (s *Service) awaitProjection(ctx context.Context, l *ledgerState) (done bool) {
	for ; ctx.Err() == nil; loop.Sleep(ctx, waitPoll) {
		done, err := store.Read(ctx, s.env.DB, "billing.projected", func(ctx context.Context, tx store.Tx) (bool, error) {
			return db.Value[bool](ctx, tx, "read a projection's cursor", `SELECT
				coalesce((SELECT seq FROM published.projection_cursors WHERE region = $1 AND epoch = $2), 0) >= $3
				AND NOT EXISTS (SELECT 1 FROM corrections WHERE projected < 1)`, l.Region, l.Epoch, l.Head)
		})
		if err == nil && done {
			return true
		}
	}
	return false
}
