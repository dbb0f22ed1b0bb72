package suite_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

const jobSteps = 40

// tally is a job whose step n adds n to a row.
func tally(database store.Runner, now func() time.Time) *jobs.Queue {
	q := jobs.New(jobs.DefaultConfig(), jobs.Deps{DB: database, Now: now, NewID: rand.Text, Log: slog.New(slog.DiscardHandler)})
	q.Register(jobs.Kind{Name: "tally", Run: jobs.Steps(func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Done++
		p.Finished = p.Done == jobSteps
		_, err := db.Exec(ctx, tx, "tally", `INSERT INTO feed_heads AS h (region, last) VALUES ('tally', $1)
			ON CONFLICT (region) DO UPDATE SET last = h.last + excluded.last`, p.Done)
		return err
	})})
	return q
}

// killAtSecond returns a hook that kills the process at its second commit of an operation.
func killAtSecond(op string, round int) func(string, int) error {
	var commits atomic.Int64
	return func(name string, _ int) error {
		if name == op && commits.Add(1) == 2 {
			testkit.KillAtCommit(round)
		}
		return nil
	}
}

func killProjection(cfg *central.Config, round int) {
	cfg.Database.BeforeCommit = killAtSecond("projection.write", round)
}

// killJob runs the tally beside the centre. Its clock is past the lease of the round before.
func killJob(cfg *central.Config, round int) {
	cfg.OfficeClock = func() time.Time { return time.Now().Add(time.Duration(round) * time.Minute) }
	armed := cfg.Database
	armed.BeforeCommit = killAtSecond("jobs.step", round)
	database, err := cockroach.Open(context.Background(), cfg.StoreURL, armed)
	if err != nil {
		panic(err)
	}
	serve := sync.OnceFunc(func() { go tally(database, cfg.OfficeClock).Serve(context.Background()) })
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		if strings.HasPrefix(name, "jobs.") { // the centre's own queue runs, so its start is complete
			serve()
		}
		return nil
	}
}

// stoppedCentre returns a centre that has stopped, with its subscribers, and the core alone on its database.
func stoppedCentre(tb testing.TB, subscribers int) (*testkit.World, []testkit.Subscriber, *cockroach.DB, *core.Services) {
	tb.Helper()
	c := testkit.Start(tb)
	var all []testkit.Subscriber
	for len(all) < subscribers {
		var rows []map[string]string
		for i := len(all); i < min(subscribers, len(all)+400); i++ {
			rows = append(rows, map[string]string{
				"name": "Customer", "login": "u" + strconv.Itoa(i), "password": "secret", "offering": "metered",
				"region": "north", "balance": "1000.00",
			})
		}
		var out struct{ Imported []testkit.Subscriber }
		c.Post("/v1/imports/subscribers", map[string]any{"rows": rows}, &out)
		if len(out.Imported) != len(rows) {
			tb.Fatalf("%d of %d subscribers were imported", len(out.Imported), len(rows))
		}
		all = append(all, out.Imported...)
	}
	c.Server.Close()
	database, err := cockroach.Open(tb.Context(), c.Config.StoreURL, cockroach.DefaultConfig())
	testkit.Must(tb, err)
	tb.Cleanup(database.Close)
	return c, all, database, core.NewServices(database, core.Deps{
		Now: time.Now, NewID: rand.Text, Sealer: core.Rings{}, Feed: c.Config.Feed, Catalog: c.Config.Catalog,
	})
}

// hourlyRecords gives each subscriber one session with a usage record of 1000 bytes in each hour.
func hourlyRecords(subscribers []testkit.Subscriber, hours int) (entries []journal.Entry) {
	lines := make([]line, len(subscribers))
	for i, s := range subscribers {
		lines[i] = line{Subscriber: s, id: strconv.Itoa(i), ip: fmt.Sprintf("10.0.%d.%d", i/250, i%250+1), start: march("01 00:00")}
	}
	for h := range hours {
		for i := range lines {
			entries = append(entries, lines[i].record(march("01 01:00").Add(time.Duration(h)*time.Hour), 1000, 0)...)
		}
	}
	return entries
}

//meridian:deep
//meridian:norace
func TestKillingTheCentreLosesAndRepeatsNothing(t *testing.T) {
	c, subscribers, database, core := stoppedCentre(t, 1200)
	testkit.NewLedger(t, core.Regions, "north").Ingest(hourlyRecords(subscribers, 5)...) // eight batches, settled as by a version without projections
	testkit.Must(t, database.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := tally(database, time.Now).Enqueue(ctx, tx, jobs.Request{Kind: "tally", ID: "tally"})
		return err
	}))

	c.RunVictim("projection", 0)
	// A record and its charge write five rows, so 800 of them fill a batch. They follow the ledger's first entry.
	if seq := testkit.Value[int64](t, database, `SELECT sum(seq)::INT8 FROM projection_cursors`); seq != 1+2*800 {
		t.Errorf("after the first kill the cursor is at %d, want one batch", seq)
	}
	c.RunVictim("projection", 1)
	for _, round := range []int{2, 3, 5} { // once before a commit, and twice during one
		c.RunVictim("job", round)
	}

	c.Config.Database.BeforeCommit = cockroach.FailFirstCommit
	c.Centre = testkit.Serve(t, c.Config)
	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		tally(c.Env.DB, func() time.Time { return time.Now().Add(time.Hour) }).Serve(ctx)
	}()
	defer func() { cancel(); <-stopped }()
	var job jobs.Job
	testkit.Eventually(t, "the job is done", func() bool {
		c.Get("/v1/jobs/tally", &job)
		return job.State == jobs.Done
	})
	if got := testkit.Value[int64](t, database, `SELECT last FROM feed_heads WHERE region = 'tally'`); got != jobSteps*(jobSteps+1)/2 || job.Attempt < 2 {
		t.Errorf("the job's steps sum to %d after %d attempts", got, job.Attempt)
	}
	caughtUp(t, c)
	matchesTheBooks(t, database)
	if got := testkit.Value[int64](t, database, `SELECT sum(bytes_in + bytes_out)::INT8 FROM daily_traffic`); got != 1200*5*1000 {
		t.Errorf("the traffic sums to %d", got)
	}
}

//meridian:deep
//meridian:norace
func TestBacklogOfFewRowsIsProjectedInOneTransaction(t *testing.T) {
	t.Parallel()
	c, subscribers, database, core := stoppedCentre(t, 50)
	testkit.NewLedger(t, core.Regions, "north").Ingest(hourlyRecords(subscribers, 50)...) // three reads
	var writes atomic.Int64
	c.Config.Database.BeforeCommit = func(name string, attempt int) error {
		if name == "projection.write" && attempt == 1 {
			writes.Add(1)
		}
		return nil
	}
	c.Centre = testkit.Serve(t, c.Config)
	caughtUp(t, c)
	matchesTheBooks(t, database)
	if got := c.Number(`SELECT sum(bytes_in + bytes_out)::INT8 FROM daily_traffic`); got != 50*50*1000 || writes.Load() > 1 {
		t.Errorf("the traffic sums to %d after %d transactions", got, writes.Load())
	}
}

// BenchmarkSettlement settles a backlog of 5000 sessions' usage records, with and without a server that projects them meanwhile.
func BenchmarkSettlement(b *testing.B) {
	for _, projected := range []bool{false, true} {
		b.Run("projected="+strconv.FormatBool(projected), func(b *testing.B) {
			c, subscribers, _, core := stoppedCentre(b, 5000)
			entries, north := hourlyRecords(subscribers, 5*b.N), testkit.NewLedger(b, core.Regions, "north")
			if projected {
				c.Centre = testkit.Serve(b, c.Config)
			}
			north.Add(entries...)
			b.ResetTimer()
			north.Ingest()
			b.StopTimer()
			b.ReportMetric(float64(len(entries))/b.Elapsed().Seconds(), "entries/s")
			if projected {
				b.ReportMetric(float64(int64(len(north.Raw))-c.Number(`SELECT coalesce(sum(seq), 0)::INT8 FROM projection_cursors`)), "lag-entries")
				caughtUp(b, c)
			}
		})
	}
}
