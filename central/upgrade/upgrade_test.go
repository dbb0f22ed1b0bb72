package upgrade_test

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
	"meridian/central/upgrade"
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

// settled starts a centre, and waits for its own steps.
func settled(t *testing.T) *testkit.World {
	t.Helper()
	w := testkit.Start(t)
	awaitJobs(w)
	return w
}

func awaitJobs(w *testkit.World) {
	w.T.Helper()
	w.Await("the steps are done", func() bool {
		return w.Number(`SELECT count(*) FROM jobs WHERE kind = 'upgrade.steps' AND state <> 'done'`) == 0
	})
}

// bare is a database on which servers run only the steps of a test.
type bare struct {
	t  *testing.T
	db *cockroach.DB
}

// counting is a step of three batches. Each adds a row to a log.
func counting(name string, until cockroach.Release, fail *atomic.Bool) upgrade.Step {
	run := func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Checkpoint += "x"
		p.Finished = len(p.Checkpoint) == 3
		_, err := db.Exec(ctx, tx, "log a batch", `INSERT INTO sandbox_state (name, body)
			SELECT lpad(count(*)::TEXT, 3, '0'), $1::JSONB FROM sandbox_state`, strconv.Quote(name+strconv.Itoa(len(p.Checkpoint))))
		if fail != nil && fail.Load() && len(p.Checkpoint) == 2 {
			return errors.New("broken")
		}
		return err
	}
	return upgrade.Step{Name: name, Until: until, Run: run}
}

// serve starts two servers, and stops them when the job is done or has failed. It returns the batches that they did.
func (b bare) serve(steps ...upgrade.Step) []string {
	b.t.Helper()
	b.exec(`DELETE FROM sandbox_state`)
	ctx, stop := context.WithCancel(b.t.Context())
	var servers sync.WaitGroup
	for range 2 {
		env := b.env()
		upgrade.Register(ctx, env, steps)
		servers.Go(func() { env.Jobs.Serve(ctx) })
	}
	testkit.Eventually(b.t, "the job has ended", func() bool {
		return testkit.Value[int64](b.t, b.db, `SELECT count(*) FROM jobs WHERE finished_at IS NULL`) == 0
	})
	stop()
	servers.Wait()
	return testkit.Values[string](b.t, b.db, `SELECT body #>> '{}' FROM sandbox_state ORDER BY name`)
}

func (b bare) env() *feature.Env {
	env := &feature.Env{DB: b.db, Log: slog.New(slog.DiscardHandler)}
	cfg := jobs.DefaultConfig()
	cfg.MaxFailures = 1
	env.Jobs = jobs.New(cfg, jobs.Deps{DB: b.db, Now: time.Now, NewID: rand.Text, Log: env.Log})
	return env
}

func (b bare) exec(sql string) {
	b.t.Helper()
	testkit.Must(b.t, b.db.Do(b.t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "test", sql)
		return err
	}))
}

func openBare(t *testing.T) bare {
	t.Helper()
	database, err := cockroach.Open(t.Context(), testdb.Used(t), cockroach.DefaultConfig())
	testkit.Must(t, err)
	t.Cleanup(database.Close)
	testkit.Must(t, database.Migrate(t.Context()))
	return bare{t, database}
}

const reportOf050 = `INSERT INTO fleet_reports (name, kind, at, report)
	VALUES ('old', 'server', now(), '{"nodes": [{"name": "old", "version": "0.5.0-dev+32284e87"}]}')`

func TestStepsRunInOrderAndResume(t *testing.T) {
	b := openBare(t)
	var broken atomic.Bool
	broken.Store(true)
	steps := []upgrade.Step{counting("a", 0, nil), counting("b", 0, &broken), counting("c", 0, nil)}
	testkit.Equal(t, "until the failure", b.serve(steps...), "[a1 a2 a3 b1]")
	testkit.Equal(t, "after a restart", b.serve(steps...), "[]")
	testkit.Equal(t, "the failed jobs", testkit.Values[string](t, b.db, `SELECT error FROM jobs WHERE state = 'failed'`),
		"[upgrade step b: broken]")

	broken.Store(false)
	b.exec(`UPDATE jobs SET state = 'cancelled' WHERE state = 'failed'`)
	testkit.Equal(t, "the rest", b.serve(steps...), "[b2 b3 c1 c2 c3]")
	testkit.Equal(t, "afterwards", b.serve(steps...), "[]")
}

func TestAStepIsRepeatedBehindThePreviousRelease(t *testing.T) {
	b := openBare(t)
	once, behind := counting("a", cockroach.PreviousRelease-1, nil), counting("b", cockroach.PreviousRelease, nil)
	testkit.Equal(t, "the first start", b.serve(once, behind), "[a1 a2 a3 b1 b2 b3]")
	testkit.Equal(t, "without an older server", b.serve(once, behind), "[]")

	b.exec(reportOf050)
	b.exec(`UPDATE upgrade_steps SET finished = false, checkpoint = 'xx' WHERE name = 'b'`)
	upgrade.Register(t.Context(), b.env(), []upgrade.Step{once, behind})
	b.exec(`DELETE FROM fleet_reports`)
	testkit.Equal(t, "an older server has run during a pass", b.serve(once, behind), "[b3 b1 b2 b3]")

	behind.Until-- // as the next release sees it
	testkit.Equal(t, "the final pass", b.serve(once, behind), "[b1 b2 b3]")
	b.exec(reportOf050)
	upgrade.Register(t.Context(), b.env(), []upgrade.Step{once, behind})
	testkit.Equal(t, "after the final pass", b.serve(once, behind), "[]")
}

func TestAServerRepairsBehindTheOneThatItReplaces(t *testing.T) {
	w := settled(t)
	w.Post("/v1/billing/settings", `{}`, nil)
	const sent = `SELECT count(*) FROM region_settings WHERE kind = 'due-dates'`
	w.Equal("the setting", w.Number(sent), 1)
	w.Exec(`DELETE FROM region_settings WHERE kind = 'due-dates'`) // 0.5.0 sends none
	w.Await("the server has reported", func() bool { return w.Number(`SELECT count(*) FROM fleet_reports WHERE kind = 'server'`) == 1 })
	w.Exec(`UPDATE fleet_reports SET report = '{"nodes": [{"version": "0.5.0-dev"}]}' WHERE kind = 'server'`)
	testkit.Serve(t, w.Config)
	awaitJobs(w)
	w.Equal("the setting after the start", w.Number(sent), 1)
}

func TestMigrationsWaitOnlyForStepsThatEnd(t *testing.T) {
	w := settled(t)
	w.Equal("finished steps", w.Number(`SELECT count(*) FROM upgrade_steps WHERE finished`), len(upgrade.Steps(w.Server.Office())))
	final := w.Texts(`SELECT name FROM upgrade_steps WHERE final`)
	migrations := os.DirFS("../database/cockroach/migrations")
	names, err := fs.Glob(migrations, "*.sql")
	if err != nil || len(names) == 0 {
		t.Fatalf("found no migrations: %v", err)
	}
	for _, name := range names {
		sql, err := fs.ReadFile(migrations, name)
		testkit.Must(t, err)
		for _, step := range cockroach.AwaitedSteps(string(sql)) {
			if !slices.Contains(final, step) {
				t.Errorf("%s waits for the step %s, which is unknown or still repeated", name, step)
			}
		}
	}
}

func TestARunningServerObeysTheSchemaFloor(t *testing.T) {
	w := testkit.Start(t)
	w.Exec(`INSERT INTO schema_floor (id, oldest) VALUES (1, 102) ON CONFLICT (id) DO UPDATE SET oldest = 102`)
	w.Await("the server has failed", func() bool { return len(w.Server.Failed()) > 0 })
	w.Contains((<-w.Server.Failed()).Error(), "needs 1.2.0 or later")

	cfg := w.Config
	cfg.Migrate = false
	server, err := central.New(cfg)
	testkit.Must(t, err)
	if err := server.Start(t.Context()); !errors.Is(err, cockroach.ErrMigration) {
		server.Close()
		t.Errorf("the start: %v", err)
	}
}
