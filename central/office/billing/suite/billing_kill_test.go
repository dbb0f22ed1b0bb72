package suite_test

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

const crowd = 700 // four parts

// killedRun sets up a centre that gets SIGKILL at the next commit of a job, once it has issued a batch.
func killedRun(cfg *central.Config, round int) {
	offset := time.Until(at("05-05").Add(time.Duration(round) * time.Hour)) // past the last victim's leases
	cfg.OfficeClock = func() time.Time { return time.Now().Add(offset) }
	watcher, err := cockroach.Open(context.Background(), cfg.StoreURL, cockroach.DefaultConfig())
	if err != nil {
		panic(err)
	}
	issued := func() int64 {
		n, _ := store.Read(context.Background(), watcher, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
			return db.Value[int64](ctx, tx, "test", `SELECT count(*) FROM invoices`)
		})
		return n
	}
	before := issued()
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		if name == "jobs.step" && issued() > before {
			testkit.KillAtCommit(round)
		}
		return nil
	}
}

// populate gives many accounts a fee of 12.00 in April.
func (w *billingWorld) populate() {
	var fees [][]journal.Entry
	for len(fees) < crowd {
		var rows []map[string]string
		for i := range crowd / 2 {
			rows = append(rows, map[string]string{
				"name": "Customer", "login": "u" + strconv.Itoa(len(fees)+i), "password": "secret", "offering": "fibre",
				"region": "north", "balance": "100.00",
			})
		}
		var out struct{ Imported []testkit.Subscriber }
		if w.Post("/v1/imports/subscribers", map[string]any{"rows": rows}, &out); len(out.Imported) != len(rows) {
			w.T.Fatalf("%d of %d subscribers were imported", len(out.Imported), len(rows))
		}
		for _, s := range out.Imported {
			fees = append(fees, fee(s, "04-10", "12.00"))
		}
	}
	w.settle(fees...)
}

// billedOnce checks that each account has one invoice, and that the numbers have no gap.
func (w *billingWorld) billedOnce() {
	w.T.Helper()
	for _, what := range []string{"count(*)", "count(DISTINCT account)", "count(DISTINCT seq)", "max(seq)", "count(*) FILTER (WHERE total = 12000000)"} {
		if n := w.Number(`SELECT ` + what + ` FROM invoices`); n != crowd {
			w.T.Errorf("%s is %d, want %d", what, n, crowd)
		}
	}
	w.consistent()
}

//meridian:deep
func TestDeepKilledRun(t *testing.T) {
	var paused atomic.Bool // this server must leave the run to the victims
	w := startBilling(t, func(c *central.Config) {
		c.Database.BeforeCommit = func(name string, _ int) error {
			if name == "jobs.claim" && paused.Load() {
				return errors.New("not yet")
			}
			return nil
		}
	})
	schedule := func(now string) {
		w.setClock(now)
		_, err := w.Server.Office().Billing.Schedule(t.Context())
		testkit.Must(t, err)
	}
	w.populate()
	w.Exec(`INSERT INTO billing_settings (name, value) VALUES ('scheduled_until', $1)`, at("04-01").Format(`"`+time.RFC3339+`"`))
	w.Post("/v1/billing/settings", `{"scheduled":true}`, nil)
	paused.Store(true)
	schedule("05-04 12:00")
	w.Server.Close()
	database, err := cockroach.Open(t.Context(), w.Config.StoreURL, cockroach.DefaultConfig())
	testkit.Must(t, err)
	defer database.Close()
	for i := range 2 {
		w.RunVictim("run", i)
		if n := testkit.Value[int64](t, database, `SELECT count(*) FROM invoices`); n == 0 || i == 0 && n == crowd {
			t.Fatalf("%d invoices were issued before kill %d", n, i)
		}
	}
	w.setClock("05-06")
	paused.Store(false)
	w.Centre = testkit.Serve(t, w.Config)
	schedule("05-06") // starts no second run
	var runs struct{ Items []runs.Run }
	if w.Get("/v1/billing/runs", &runs); len(runs.Items) != 1 {
		t.Fatalf("runs: %+v", runs.Items)
	}
	if run := await(t, w.Centre, runs.Items[0].ID); run.Invoices != crowd || run.Failed != 0 {
		t.Errorf("the run is %+v", run)
	}
	w.billedOnce()
}

// Each server starts a run of its own, so the two compete for the same accounts, jobs and numbers.
//
//meridian:deep
func TestDeepTwoServers(t *testing.T) {
	w := startBilling(t)
	w.populate()
	w.setClock("05-02")
	other := testkit.Serve(t, w.Config)
	var first, second runs.Run
	w.Post("/v1/billing/runs", `{"cycles":true}`, &first)
	other.Post("/v1/billing/runs", `{"cycles":true}`, &second)
	first, second = await(t, other, first.ID), await(t, w.Centre, second.ID)
	if first.Invoices+second.Invoices != crowd || first.Failed+second.Failed != 0 {
		t.Errorf("the runs are %+v and %+v", first, second)
	}
	w.billedOnce()
}
