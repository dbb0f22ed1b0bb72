package suite_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

func TestAFullLaneDelaysNoOther(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	q := jobs.New(jobs.DefaultConfig(), c.Env.Jobs.Deps)
	var running [4]atomic.Int64
	var requests []jobs.Request
	for i, kind := range []string{"archive.test", "notify.test", "billing.test", "other.test"} {
		q.Register(jobs.Kind{Name: kind, Run: func(ctx context.Context, _ *jobs.Run) error {
			running[i].Add(1)
			<-ctx.Done()
			return ctx.Err()
		}})
		for range 6 {
			requests = append(requests, jobs.Request{Kind: kind, RunAt: c.Env.Now().Add(time.Duration(i-5) * time.Minute)})
		}
	}
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := q.Enqueue(ctx, tx, requests...)
		return err
	})
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(func() { q.Serve(t.Context()) })
	c.Await("each lane runs four jobs", func() bool {
		return fmt.Sprint(running[0].Load(), running[1].Load(), running[2].Load(), running[3].Load()) == "4 4 4 4"
	})
}

// attempts counts the transactions of some operations that reach their commit, and their repeats.
type attempts struct{ first, repeated atomic.Int64 }

func (a *attempts) of(ops ...string) func(*central.Config) {
	return func(cfg *central.Config) {
		cfg.Database.BeforeCommit = func(op string, attempt int) error {
			switch {
			case !slices.Contains(ops, op):
			case attempt == 1:
				a.first.Add(1)
			default:
				a.repeated.Add(1)
			}
			return nil
		}
	}
}

//meridian:deep
func TestASecondServerTakesHalfTheRegions(t *testing.T) {
	t.Parallel()
	var byFirst, bySecond attempts
	c := testkit.Start(t, byFirst.of("projection.write"))
	cfg := c.Config
	bySecond.of("projection.write")(&cfg)
	second := testkit.Serve(t, cfg)
	c.Await("each region has one server", func() bool {
		a, b := c.Env.Roster, second.Env.Roster
		return a.Owns("north") != a.Owns("south") && a.Owns("north") != b.Owns("north") && a.Owns("south") != b.Owns("south")
	})
	both := func(hour int) {
		for _, region := range []string{"north", "south"} {
			c.Settle(region, testkit.Watermark(time.Unix(int64(hour)*3600, 0)))
		}
	}
	both(1)
	if byFirst.first.Load() == 0 || bySecond.first.Load() == 0 {
		t.Error("one server has projected both regions")
	}

	second.Server.Close()
	c.Equal("servers after a stop", c.Number(`SELECT count(*) FROM roster`), 1)
	both(2)

	// As a killed server leaves it.
	c.Exec(`INSERT INTO roster (server, has_key, leased_until) VALUES ('killed', true, now() + INTERVAL '1 hour')`)
	c.Await("it has a region", func() bool { return !c.Env.Roster.Owns("north") || !c.Env.Roster.Owns("south") })
	c.Exec(`UPDATE roster SET leased_until = now() WHERE server = 'killed'`)
	both(3)
}

func importInto(c *testkit.World, region string, n int) []testkit.Subscriber {
	rows := make([]testkit.Body, n)
	for i := range rows {
		rows[i] = testkit.Body{"name": "Ann", "login": fmt.Sprint(region, "-", i), "password": "secret",
			"offering": "home", "region": region, "balance": "100.00"}
	}
	var out struct {
		Imported []testkit.Subscriber
		Errors   []testkit.Body
	}
	c.Post("/v1/imports/subscribers", testkit.Body{"rows": rows}, &out)
	if len(out.Imported) != n {
		c.T.Fatalf("the import refused rows: %v", out.Errors)
	}
	return out.Imported
}

//meridian:deep
//meridian:norace
func TestDeepTwentyRegionsRepeatNoBatch(t *testing.T) {
	t.Parallel()
	const regions, each, batches = 20, 50, 4
	var ingested attempts
	c := testkit.Start(t, ingested.of("regions.ingest"), func(cfg *central.Config) {
		for n := range regions {
			cfg.RegionKeys[fmt.Sprint("r", n)] = cfg.RegionKeys["north"]
		}
	})
	start := time.Now().Add(-24 * time.Hour).Truncate(time.Hour)
	lines := map[*testkit.Ledger][]*line{}
	for n := range regions {
		name := fmt.Sprint("r", n)
		c.Post("/v1/regions", testkit.Body{"name": name}, nil)
		for _, s := range importInto(c, name, each) {
			lines[c.Ledger(name)] = append(lines[c.Ledger(name)], &line{Subscriber: s, id: s.Subscription, start: start})
		}
		c.Ledger(name).Ingest()
	}
	ingested.repeated.Store(0)
	var wg sync.WaitGroup
	for ledger, online := range lines {
		wg.Go(func() {
			for hour := range batches {
				var entries []journal.Entry
				for _, l := range online {
					entries = append(entries, l.record(start.Add(time.Duration(hour+1)*time.Hour), 1000, 0)...)
				}
				ledger.Ingest(entries...)
			}
		})
	}
	wg.Wait()
	c.Equal("stored journals of charges", c.Number(`SELECT count(*) FROM journals WHERE source LIKE 'entry/%'`), 0)
	c.Equal("repeated batches", ingested.repeated.Load(), 0)
	caughtUp(t, c)
	c.Equal("charges", c.Number(`SELECT sum(amount)::INT8 FROM daily_charges`), regions*each*batches*1000)
}

// Snapshot isolation must still keep out a batch whose region is closed after the batch has begun.
func TestABatchNoticesThatItsRegionWasClosed(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	l := c.Ledger("north")
	l.Ingest()
	l.Add(testkit.Watermark(time.Unix(3600, 0)))
	var wg sync.WaitGroup
	var begin sync.Once
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		if _, err := c.Env.DB.Regions(tx).Get(ctx, "north", true); err != nil {
			return err
		}
		begin.Do(func() {
			wg.Go(func() {
				if _, refused, err := c.Env.Core.Regions.Ingest(t.Context(), "north", l.Batch(2, 2)); refused == nil {
					t.Errorf("the batch was not refused: %v", err)
				}
			})
			c.Await("the batch waits", func() bool {
				return testdb.Cockroach(t) || c.Number(`SELECT count(*) FROM pg_stat_activity
					WHERE datname = current_database() AND wait_event_type = 'Lock' AND query LIKE '%FOR UPDATE OF e%'`) > 0
			})
		})
		_, err := db.Exec(ctx, tx, "close", `UPDATE regions SET revoked = true WHERE name = 'north'`)
		return err
	})
	wg.Wait()
}

//meridian:deep
//meridian:norace
func TestDeepPaymentsOfManyClientsReadFewKeys(t *testing.T) {
	t.Parallel()
	const clients, each = 32, 12
	var commits atomic.Int64
	c, database := behindProxy(t, func(cfg *central.Config) {
		cfg.Database.BeforeCommit = func(op string, _ int) error {
			if op == "POST /v1/deposits" && commits.Add(1) <= 40 {
				time.Sleep(2100 * time.Millisecond) // longer than a group may take, so its payments run alone
			}
			return nil
		}
	})
	payers := importInto(c, "north", clients*each)
	payAll := func() {
		var wg sync.WaitGroup
		for some := range slices.Chunk(payers, each) {
			wg.Go(func() {
				for _, s := range some {
					c.Post("/v1/deposits", testkit.Body{"account": s.Account, "amount": "1.00", "method": "card",
						"channel": "gateway", "channel_payment_id": s.Account}, nil)
				}
			})
		}
		wg.Wait()
	}
	recorded := database.Record()
	payAll()
	// Each read of an absent key makes the payments with neighbouring keys start again.
	if reads := strings.Count(fmt.Sprint(recorded()), "FROM idempotency WHERE operator"); reads > len(payers)/4 {
		t.Errorf("%d payments have read %d keys", len(payers), reads)
	}
	payAll()
	c.Equal("payments after a repeat of each", c.Number(`SELECT count(*) FROM payments WHERE method = 'card'`), len(payers))
}
