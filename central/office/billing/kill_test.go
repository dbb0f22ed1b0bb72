package billing_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/cockroach"
	"meridian/central/office/billing"
	"meridian/central/office/db"
	"meridian/central/office/officetest"
	"meridian/central/store"
	"meridian/internal/journal"
	"meridian/replication/identity"
)

const (
	victimEnv = "BILLING_TEST_VICTIM" // "<before|during> <the office's time, Unix seconds> <database URL>"
	crowd     = 700                   // four parts
)

// victim is the process of a centre. Once it has issued a batch, it gets SIGKILL at the next commit of a
// job: just before it, or while the commit is under way.
func victim(spec string) error {
	var when, url string
	var now int64
	if _, err := fmt.Sscan(spec, &when, &now, &url); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	cfg, err := victimConfig(url, time.Until(time.Unix(now, 0)))
	if err != nil {
		return err
	}
	watcher, err := cockroach.Open(ctx, url, cockroach.DefaultConfig())
	if err != nil {
		return err
	}
	issued := func() int64 {
		n, _ := store.Read(ctx, watcher, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
			return db.Value[int64](ctx, tx, "test", `SELECT count(*) FROM invoices`)
		})
		return n
	}
	before, kill := issued(), func() { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) }
	cfg.Database.BeforeCommit = func(name string, _ int) error {
		switch {
		case name != "jobs.step" || issued() <= before:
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
	if err := server.Start(ctx); err != nil {
		return err
	}
	if _, err := server.Office().Billing.Schedule(ctx); err != nil {
		return err
	}
	<-ctx.Done()
	return errors.New("no batch was issued")
}

func victimConfig(url string, offset time.Duration) (cfg central.Config, err error) {
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		return cfg, err
	}
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	if err != nil {
		return cfg, err
	}
	cfg = central.DefaultConfig()
	cfg.Cluster, cfg.StoreURL, cfg.HTTPListen, cfg.LinkListen, cfg.Logger = "test", url, "127.0.0.1:0", "127.0.0.1:0", slog.New(slog.DiscardHandler)
	cfg.OfficeClock = func() time.Time { return time.Now().Add(offset) }
	cfg.LinkTLS, err = bundle.TLS(identity.AnyRegion())
	return cfg, err
}

// populate gives many accounts a fee of 12.00 in April.
func (w *world) populate() {
	var fees [][]journal.Entry
	for len(fees) < crowd {
		var rows []map[string]string
		for i := range crowd / 2 {
			rows = append(rows, map[string]string{"name": "Customer", "login": "u" + strconv.Itoa(len(fees)+i), "password": "secret", "offering": "fibre", "region": "north", "balance": "100.00"})
		}
		var out struct{ Imported []officetest.Subscriber }
		if w.Post("/v1/imports/subscribers", map[string]any{"rows": rows}, &out); len(out.Imported) != len(rows) {
			w.t.Fatalf("%d of %d subscribers were imported", len(out.Imported), len(rows))
		}
		for _, s := range out.Imported {
			fees = append(fees, fee(s, "04-10", "12.00"))
		}
	}
	w.settle(fees...)
}

// billedOnce checks that each account has one invoice, and that the numbers have no gap.
func (w *world) billedOnce() {
	w.t.Helper()
	for _, what := range []string{"count(*)", "count(DISTINCT account)", "count(DISTINCT seq)", "max(seq)", "count(*) FILTER (WHERE total = 12000000)"} {
		if n := number(w.t, w.Env.DB, `SELECT `+what+` FROM invoices`); n != crowd {
			w.t.Errorf("%s is %d, want %d", what, n, crowd)
		}
	}
	w.consistent()
}

//meridian:deep
func TestDeepKilledRun(t *testing.T) {
	w := newWorld(t)
	w.populate()
	w.exec(`INSERT INTO billing_settings (name, value) VALUES ('scheduled_until', $1)`, at("04-01").Format(`"`+time.RFC3339+`"`))
	w.Post("/v1/billing/settings", `{"scheduled":true}`, nil)
	w.Server.Close()
	database, err := cockroach.Open(t.Context(), w.Config.StoreURL, cockroach.DefaultConfig())
	must(t, err)
	defer database.Close()
	for i, when := range []string{"before", "during"} {
		now := at("05-05").Add(time.Duration(i) * time.Hour) // past the last victim's leases
		cmd := exec.CommandContext(t.Context(), os.Args[0])
		cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%s %d %s", victimEnv, when, now.Unix(), w.Config.StoreURL))
		if out, err := cmd.CombinedOutput(); err == nil || cmd.ProcessState.ExitCode() != -1 {
			t.Fatalf("the server was not killed: %v: %s", err, out)
		}
		if n := number(t, database, `SELECT count(*) FROM invoices`); n == 0 || i == 0 && n == crowd {
			t.Fatalf("%d invoices were issued before kill %d", n, i)
		}
	}
	w.setClock("05-06")
	w.Centre = officetest.Serve(t, w.Config)
	var runs struct{ Items []billing.Run }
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
	w := newWorld(t)
	w.populate()
	w.setClock("05-02")
	other := officetest.Serve(t, w.Config)
	var first, second billing.Run
	w.Post("/v1/billing/runs", `{"cycles":true}`, &first)
	other.Post("/v1/billing/runs", `{"cycles":true}`, &second)
	first, second = await(t, other, first.ID), await(t, w.Centre, second.ID)
	if first.Invoices+second.Invoices != crowd || first.Failed+second.Failed != 0 {
		t.Errorf("the runs are %+v and %+v", first, second)
	}
	w.billedOnce()
}
