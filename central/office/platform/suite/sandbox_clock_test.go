package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/sandbox"
	"meridian/central/office/testkit"
	"meridian/internal/process/clockfile"
)

func newClockFile(t *testing.T) *clockfile.Clock {
	path := filepath.Join(t.TempDir(), "clock")
	testkit.Must(t, clockfile.Create(path, time.Date(2028, time.February, 27, 10, 0, 0, 0, time.UTC)))
	clock, err := clockfile.Open(path)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, clock.Close()) })
	return clock
}

func refusesToStart(t *testing.T, cfg central.Config, reason string) {
	t.Helper()
	s, err := central.New(cfg)
	testkit.Must(t, err)
	defer s.Close()
	testkit.Contains(t, fmt.Sprint(s.Start(t.Context())), reason)
}

func TestProductionsClockCannotBeMoved(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	var clock sandbox.Clock
	w.Get("/v1/clock", &clock)
	w.Want("false UTC false", clock.Sandbox, clock.Zone, clock.Now.IsZero())
	w.Contains(w.Refused(http.StatusConflict, "POST", "/v1/clock/advance", `{"by":"1day"}`).Message, "production installation")

	cfg := w.Config
	cfg.Sandbox = newClockFile(t)
	refusesToStart(t, cfg, "holds production data")
}

//meridian:deep
func TestAnAdvanceRunsJobsInOrderAndWaitsForRegions(t *testing.T) {
	t.Parallel()
	file := newClockFile(t)
	w := testkit.Start(t, func(cfg *central.Config) { cfg.Sandbox = file })
	clock := func() (c sandbox.Clock) {
		w.Get("/v1/clock", &c)
		return c
	}
	reaches := func(state string) { w.Await(state, func() bool { return clock().Advance.State == state }) }

	w.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := w.Env.Jobs.Enqueue(ctx, tx,
			jobs.Request{Kind: "jobs.purge", ID: "test-b", RunAt: time.Date(2028, time.February, 28, 7, 1, 0, 0, time.UTC)},
			jobs.Request{Kind: "jobs.purge", ID: "test-a", RunAt: time.Date(2028, time.February, 29, 12, 30, 0, 0, time.UTC)},
			jobs.Request{Kind: "jobs.purge", ID: "test-c", RunAt: time.Date(2028, time.March, 2, 0, 0, 0, 0, time.UTC)})
		return err
	})
	w.Post("/v1/clock/advance", `{"to":"2028-03-01"}`, nil)
	reaches(sandbox.Done)
	w.Equal("jobs", w.Texts(`SELECT id || ' ' || to_char(finished_at AT TIME ZONE 'UTC', 'MM-DD HH24:MI') FROM jobs
		WHERE id LIKE 'test-%' AND state = 'done' ORDER BY finished_at`), "[test-b 02-28 07:15 test-a 02-29 12:30]")
	w.Equal("daily runs", w.Number(`SELECT count(*) FROM jobs WHERE kind = 'invoices.allocate' AND state = 'done'`), 4)
	w.Want("false 2028-03-01", file.Held(), clock().Now.Format(time.DateOnly))

	// This region has a ledger and no node, so it never responds.
	w.Ledger("north").Ingest()
	w.Post("/v1/clock/advance", `{"to":"2028-03-03"}`, nil)
	w.Await("the reason", func() bool { return clock().Advance.Waiting != "" })
	w.Contains(clock().Advance.Waiting, "region north", "without")
	w.Contains(w.Refused(http.StatusConflict, "POST", "/v1/clock/advance", `{"by":"1day"}`).Message, "is advancing")
	w.Post("/v1/clock/stop", `{}`, nil)
	reaches(sandbox.Stopped)
	w.Want("false 2028-03-01", file.Held(), clock().Now.Format(time.DateOnly))
	w.Post("/v1/clock/advance", `{"without":["north"]}`, nil)
	reaches(sandbox.Done)
	w.Want("2028-03-03 done", clock().Now.Format(time.DateOnly), w.Text(`SELECT state FROM jobs WHERE id = 'test-c'`))

	runs := func(kind string) any {
		return w.Number(`SELECT count(*) FROM jobs WHERE kind = '` + kind + `' AND created_at > '2028-03-03 12:00+00'`)
	}
	w.Post("/v1/clock/advance", `{"to":"2028-03-18","stride_days":7,"postpone_chores":true,"without":["north"]}`, nil)
	reaches(sandbox.Done)
	w.Want("3 0", runs("invoices.allocate"), runs("leads.purge")) // on the 9th, the 16th and the 18th
	w.Post("/v1/clock/advance", `{"to":"2028-03-20","without":["north"]}`, nil)
	reaches(sandbox.Done)
	w.Want("5 1", runs("invoices.allocate"), runs("leads.purge"))

	cfg := w.Config
	cfg.Sandbox = nil
	refusesToStart(t, cfg, "belongs to a sandbox")
}
