// Package warnings emits the events that warn customers: a low balance, a balance that will not cover the next fee, a
// usage threshold, and a change of price. Package notify turns them into messages. See docs/office/notifications.md.
//
// It follows the ledgers with cursors of its own, so a rebuild of the projections does not concern it. A rise in price
// is always announced. Every other warning is off until staff turn it on.
package warnings

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
)

// Kinds of events. Amounts in their data are decimals, and dates are as 2027-01-31.
const (
	BalanceLow     events.Kind = "balance.low"     // Amount is the balance; data: threshold
	BalanceShort   events.Kind = "balance.short"   // Amount is what to pay; data: due, fee, balance, since
	UsageThreshold events.Kind = "usage.threshold" // data: threshold, on, offering, metric, quantity, unit, percent
	PriceChanged   events.Kind = "price.changed"   // Amount is the new fee; data: offering, plan, old, from, leave_by
)

// Kinds of rows in warning_marks.
const (
	markSettings = "settings" // body has the settings; mark is when the last version before price changes were turned on was published
	markCursor   = "cursor"   // by region/epoch: the last entry that was read
	markLow      = "low"      // by account: the time of its last payment before the warning
	markShort    = "short"    // by account: when the fee of the last warning is due
	markVersion  = "version"  // by offering@version: its subscribers have been told
)

const (
	pollEvery = 5 * time.Second
	// staleAfter is the age from which a ledger entry gives no warning.
	staleAfter = time.Hour
)

type service struct {
	*feature.Env
	wake    loop.Signal
	scanned time.Time // the last hour whose scan this server has enqueued

	reminded time.Time // the last hour in which this server has looked for coming rises
}

// Register adds the routes, the page, the jobs and the loop.
func Register(env *feature.Env) {
	s := &service{Env: env, wake: loop.NewSignal()}
	env.Jobs.Register(jobs.Kind{Name: shortJob, Run: s.scanShort})
	env.Jobs.Register(jobs.Kind{Name: priceJob, Run: jobs.Steps(s.announcePrice)})
	loop.Start(env, loop.Loop{Name: "find warnings for customers", Every: pollEvery, Wake: s.wake, Step: s.step,
		When: feature.Probe{ // the settings, the ledgers, the offerings and the hour
			State: `SELECT coalesce((SELECT mark::TEXT || body || coalesce((SELECT sum(seq) FROM epochs WHERE region > ''), 0)::TEXT
					FROM warning_marks WHERE kind = $1 AND object = ''), '') || ' ' ||
				(SELECT count(*) FROM published.offerings WHERE id > '')::TEXT || $2::TEXT`,
			Args: func() []any { return []any{markSettings, s.Now().Truncate(time.Hour).String()} }}})
	s.routes()
	registerPage(env.Console, string(env.Installation.Currency))
}

func (s *service) step(ctx context.Context) error {
	set, err := store.Read(ctx, s.DB, "warnings.settings", loadSettings)
	if err != nil {
		return err
	}
	var failures []error
	if set.followsLedger() {
		failures = append(failures, s.readLedgers(ctx, &set.WarningSettings))
	}
	failures = append(failures, s.findVersions(ctx, &set))
	hour := s.Now().Truncate(time.Hour)
	if !hour.Equal(s.reminded) {
		err := s.remind(ctx, s.Now())
		if err == nil {
			s.reminded = hour
		}
		failures = append(failures, err)
	}
	if set.DaysAhead > 0 && !hour.Equal(s.scanned) {
		err := s.DB.Do(ctx, "warnings.schedule", func(ctx context.Context, tx store.Tx) error {
			_, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: shortJob, ID: shortJob + "@" + hour.UTC().Format("20060102T15Z")})
			return err
		})
		if failures = append(failures, err); err == nil {
			s.scanned = hour
		}
	}
	return errors.Join(failures...)
}

// occurrence is an account's event, and the mark that tells it from the account's other occurrences.
type occurrence struct {
	mark  int64
	event events.Event
}

// report emits the events of the occurrences that are not marked yet, and marks them.
func (s *service) report(ctx context.Context, tx store.Tx, kind string, found []occurrence) error {
	if len(found) == 0 {
		return nil
	}
	fresh, err := db.Values[string](ctx, tx, "mark warnings", `INSERT INTO warning_marks AS m (kind, object, mark)
		SELECT $1::TEXT, object, mark FROM unnest($2::TEXT[], $3::INT8[]) AS t (object, mark)
		ON CONFLICT (kind, object) DO UPDATE SET mark = excluded.mark WHERE m.mark <> excluded.mark RETURNING object`,
		kind, db.Column(found, func(o occurrence) string { return o.event.Account }), db.Column(found, func(o occurrence) int64 { return o.mark }))
	if err != nil {
		return err
	}
	var list []events.Event
	for i := range found {
		if slices.Contains(fresh, found[i].event.Account) {
			list = append(list, found[i].event)
		}
	}
	return s.Events.Emit(ctx, tx, list...)
}
