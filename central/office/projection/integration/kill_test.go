package integration_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	osexec "os/exec"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/cockroach"
	"meridian/central/office/db"
	"meridian/central/office/jobs"
	"meridian/central/office/officetest"
	"meridian/central/store"
	"meridian/internal/journal"
	"meridian/replication/identity"
)

const (
	victimEnv = "PROJECTION_TEST_VICTIM" // "<operation> <before|during> <clock offset in minutes> <database URL>"
	jobSteps  = 40
)

// tally is a job whose step n adds n to a row.
func tally(database store.Runner, now func() time.Time) *jobs.Queue {
	q := jobs.New(jobs.DefaultConfig(), jobs.Deps{DB: database, Now: now, NewID: rand.Text, Log: slog.New(slog.DiscardHandler)})
	q.Register(jobs.Kind{Name: "tally", Run: jobs.Steps(func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Done++
		p.Finished = p.Done == jobSteps
		_, err := db.Exec(ctx, tx, "tally", `INSERT INTO feed_heads AS h (region, last) VALUES ('tally', $1) ON CONFLICT (region) DO UPDATE SET last = h.last + excluded.last`, p.Done)
		return err
	})})
	return q
}

// victim is the process of a centre that gets SIGKILL at its second commit of an operation: just
// before it, or while the commit is under way.
func victim(spec string) error {
	var op, when, url string
	var minutes int
	if _, err := fmt.Sscan(spec, &op, &when, &minutes, &url); err != nil {
		return err
	}
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		return err
	}
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	if err != nil {
		return err
	}
	cfg := central.DefaultConfig()
	if cfg.LinkTLS, err = bundle.TLS(identity.AnyRegion()); err != nil {
		return err
	}
	cfg.Cluster, cfg.StoreURL, cfg.HTTPListen, cfg.LinkListen, cfg.Logger = "test", url, "127.0.0.1:0", "127.0.0.1:0", slog.New(slog.DiscardHandler)
	cfg.OfficeClock = func() time.Time { return time.Now().Add(time.Duration(minutes) * time.Minute) } // past the last victim's leases
	var commits atomic.Int64
	kill := func() { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) }
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		switch {
		case name != op || commits.Add(1) != 2:
		case when == "before":
			kill()
		default:
			time.AfterFunc(100*time.Microsecond, kill)
		}
		return nil
	}
	server, err := central.New(cfg)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := server.Start(ctx); err != nil {
		return err
	}
	if op == "jobs.step" {
		tally(server.Office().Env.DB, cfg.OfficeClock).Serve(ctx)
	}
	<-ctx.Done()
	return errors.New("the operation never came")
}

// stoppedCentre returns a centre that has stopped, with its subscribers, and the core alone on its database.
func stoppedCentre(tb testing.TB, subscribers int) (*officetest.Centre, []officetest.Subscriber, *cockroach.DB, *central.Services) {
	tb.Helper()
	c := officetest.Start(tb)
	var all []officetest.Subscriber
	for len(all) < subscribers {
		var rows []map[string]string
		for i := len(all); i < min(subscribers, len(all)+400); i++ {
			rows = append(rows, map[string]string{"name": "Customer", "login": "u" + strconv.Itoa(i), "password": "secret", "offering": "metered", "region": "north", "balance": "1000.00"})
		}
		var out struct{ Imported []officetest.Subscriber }
		c.Post("/v1/imports/subscribers", map[string]any{"rows": rows}, &out)
		if len(out.Imported) != len(rows) {
			tb.Fatalf("%d of %d subscribers were imported", len(out.Imported), len(rows))
		}
		all = append(all, out.Imported...)
	}
	c.Server.Close()
	database, err := cockroach.Open(tb.Context(), c.Config.StoreURL, cockroach.DefaultConfig())
	must(tb, err)
	tb.Cleanup(database.Close)
	return c, all, database, central.NewServices(database, central.Deps{Now: time.Now, NewID: rand.Text, Sealer: central.Rings{}, Feed: c.Config.Feed, Catalog: c.Config.Catalog})
}

// hourlyRecords gives each subscriber one session with a usage record of 1000 bytes in each hour.
func hourlyRecords(subscribers []officetest.Subscriber, hours int) (entries []journal.Entry) {
	lines := make([]line, len(subscribers))
	for i, s := range subscribers {
		lines[i] = line{Subscriber: s, id: strconv.Itoa(i), ip: fmt.Sprintf("10.0.%d.%d", i/250, i%250+1), start: at("01 00:00")}
	}
	for h := range hours {
		for i := range lines {
			entries = append(entries, lines[i].record(at("01 01:00").Add(time.Duration(h)*time.Hour), 1000, 0)...)
		}
	}
	return entries
}

func TestKillingTheCentreLosesAndRepeatsNothing(t *testing.T) {
	c, subscribers, database, core := stoppedCentre(t, 50)
	newLedger(t, core.Regions, "north").settle(hourlyRecords(subscribers, 110)...) // six batches, settled as by a version without projections
	must(t, database.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := tally(database, time.Now).Enqueue(ctx, tx, jobs.Request{Kind: "tally", ID: "tally"})
		return err
	}))

	rounds := []string{"projection.write before", "projection.write during", "jobs.step before", "jobs.step during", "jobs.step during"}
	for i, round := range rounds {
		cmd := osexec.CommandContext(t.Context(), os.Args[0])
		cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%s %d %s", victimEnv, round, i+1, c.Config.StoreURL))
		out, _ := cmd.CombinedOutput()
		if status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGKILL {
			t.Fatalf("%s: the centre ended with %v: %s", round, cmd.ProcessState, out)
		}
		if seq := number(t, database, `SELECT sum(seq)::INT8 FROM projection_cursors`); i == 0 && seq != 2000 {
			t.Errorf("after the first kill the cursor is at %d, want one batch", seq)
		}
	}

	c.Config.Database.BeforeCommit = cockroach.FailFirstCommit
	c = officetest.Serve(t, c.Config)
	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		tally(c.Env.DB, func() time.Time { return time.Now().Add(time.Hour) }).Serve(ctx)
	}()
	defer func() { cancel(); <-stopped }()
	var job jobs.Job
	officetest.Eventually(t, "the job is done", func() bool {
		c.Get("/v1/jobs/tally", &job)
		return job.State == jobs.Done
	})
	if got := number(t, database, `SELECT last FROM feed_heads WHERE region = 'tally'`); got != jobSteps*(jobSteps+1)/2 || job.Attempt < 2 {
		t.Errorf("the job's steps sum to %d after %d attempts", got, job.Attempt)
	}
	caughtUp(t, c)
	matchesTheBooks(t, database)
	if got := number(t, database, `SELECT sum(bytes_in + bytes_out)::INT8 FROM daily_traffic`); got != 50*110*1000 {
		t.Errorf("the traffic sums to %d", got)
	}
}

// BenchmarkSettlement settles a backlog of 5000 sessions' usage records, with and without a server that projects them meanwhile.
func BenchmarkSettlement(b *testing.B) {
	for _, projected := range []bool{false, true} {
		b.Run("projected="+strconv.FormatBool(projected), func(b *testing.B) {
			c, subscribers, _, core := stoppedCentre(b, 5000)
			entries, north := hourlyRecords(subscribers, 5*b.N), newLedger(b, core.Regions, "north")
			if projected {
				c = officetest.Serve(b, c.Config)
			}
			north.Add(entries...)
			b.ResetTimer()
			north.settle()
			b.StopTimer()
			b.ReportMetric(float64(len(entries))/b.Elapsed().Seconds(), "entries/s")
			if projected {
				b.ReportMetric(float64(int64(len(north.Raw))-number(b, c.Env.DB, `SELECT coalesce(sum(seq), 0)::INT8 FROM projection_cursors`)), "lag-entries")
				caughtUp(b, c)
			}
		})
	}
}
