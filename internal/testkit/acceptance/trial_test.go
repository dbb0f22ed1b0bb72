package acceptance

import (
	"net/url"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/embedded"
)

const trialPatience = 10 * time.Minute

// wantLines requires a line that matches each pattern from its start.
func wantLines(t *testing.T, output string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(`(?m)^` + pattern).MatchString(output) {
			t.Errorf("no line matches %s", pattern)
		}
	}
}

// The installation has the RADIUS ports on every address, and the shell has variables for its servers.
func TestTrialPassesBesideAnInstallation(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.serveNew("--radius 0.0.0.0")
	h.run("mkdir tmp")
	trial := h.start("env TMPDIR=tmp MERIDIAN_EDGE_DIR=$PWD/own MERIDIAN_CENTRAL_HTTP=127.0.0.1:8080 meridian doctor --dir billing --trial")
	if status := trial.wait(t, trialPatience); status != 0 {
		t.Fatalf("the exit status is %d", status)
	}
	wantLines(t, trial.output(), ` +migrate +1 of \d+$`, `ok +migrate`, `ok +import +30 `, `ok +sale .* 20.00 EUR`, `ok +usage`,
		`ok +payment .*forced retry`, `ok +billing`, `ok +mass change +10 `, `ok +close`, `ok +reports +\d\d reports, \d\d of them`,
		`ok +BI login +it reads \d\d views`, `ok +verify +\d\d checks`, `ok +clean-up`, `The trial passed`)
	if files := h.run("find . -mindepth 1 -path ./billing -prune -o -print"); files != "./tmp\n" {
		t.Errorf("the trial has left files:\n%s", files)
	}
}

// trialCluster is a PostgreSQL on which the user anna owns the database billing, and has a BI login.
type trialCluster struct {
	t      *testing.T
	store  *embedded.Store
	tmp    string
	before string
}

func newTrialCluster(t *testing.T) *trialCluster {
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer, cfg.NoSync = t.TempDir(), embedded.Postgres, true
	store, err := embedded.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	})
	c := &trialCluster{t: t, store: store, tmp: t.TempDir()}
	c.exec("postgres", `CREATE ROLE anna LOGIN PASSWORD 'secret'`, `CREATE ROLE bi_trial`, `CREATE DATABASE billing OWNER anna`)
	return c
}

// connect calls use as the superuser.
func (c *trialCluster) connect(database string, use func(*pgx.Conn) error) {
	c.t.Helper()
	config, err := pgx.ParseConfig(c.store.URL())
	if err != nil {
		c.t.Fatal(err)
	}
	config.Database = database
	conn, err := pgx.ConnectConfig(c.t.Context(), config)
	if err != nil {
		c.t.Fatal(err)
	}
	defer conn.Close(c.t.Context())
	if err := use(conn); err != nil {
		c.t.Fatal(err)
	}
}

func (c *trialCluster) exec(database string, statements ...string) {
	c.t.Helper()
	for _, sql := range statements {
		c.connect(database, func(conn *pgx.Conn) error {
			_, err := conn.Exec(c.t.Context(), sql)
			return err
		})
	}
}

// contents describes the cluster's databases and roles, and what the user's database holds.
func (c *trialCluster) contents() (text string) {
	c.connect("billing", func(conn *pgx.Conn) error {
		return conn.QueryRow(c.t.Context(), `SELECT string_agg(line, E'\n' ORDER BY line) FROM (
			SELECT concat(datname, datacl) FROM pg_database UNION ALL SELECT r::TEXT FROM pg_roles AS r
			UNION ALL SELECT concat(nspname, nspacl) FROM pg_namespace
			UNION ALL SELECT count(*) || ' relations' FROM pg_class) AS t (line)`).Scan(&text)
	})
	return text
}

// start begins a trial as anna.
func (c *trialCluster) start() *process {
	u, err := url.Parse(c.store.URL())
	if err != nil {
		c.t.Fatal(err)
	}
	u.User, u.Path = url.UserPassword("anna", "secret"), "/billing"
	c.before = c.contents()
	return startBuild(c.t, "env", "TMPDIR="+c.tmp, binary, "doctor", "--trial", "--store-url", u.String())
}

// fails requires a trial to fail with these lines, and to leave nothing behind.
func (c *trialCluster) fails(trial *process, lines ...string) {
	c.t.Helper()
	if status := trial.wait(c.t, trialPatience); status != 1 {
		c.t.Errorf("the exit status is %d", status)
	}
	wantLines(c.t, trial.output(), lines...)
	if strings.Contains(trial.output(), "The trial passed") || strings.Contains(trial.output(), "secret") {
		c.t.Error("the output has the wrong verdict, or the password")
	}
	if after := c.contents(); after != c.before {
		c.t.Errorf("the cluster had\n%s\nand has\n%s", c.before, after)
	}
	if files, err := os.ReadDir(c.tmp); err != nil || len(files) > 0 {
		c.t.Errorf("temporary files are left: %v, %v", files, err)
	}
}

// A new database is a copy of template0, so it gets the refusals from there.
func TestTrialListsRefusalsAndContinues(t *testing.T) {
	t.Parallel()
	c := newTrialCluster(t)
	c.exec("postgres", `ALTER ROLE anna CREATEDB CREATEROLE`, `ALTER DATABASE template0 ALLOW_CONNECTIONS true`)
	c.exec("template0", `CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
			IF current_query() ~ 'INDEX IF NOT EXISTS (payments_at|orders_placed)\s' THEN
				RAISE 'no such index here' USING ERRCODE = '0A000';
			ELSIF current_query() ~ 'CREATE TABLE IF NOT EXISTS mass_changes\s' AND tg_tag = 'CREATE TABLE' THEN
				REVOKE INSERT ON mass_changes FROM CURRENT_USER;
			END IF;
		END $$`,
		`CREATE EVENT TRIGGER refuse ON ddl_command_end EXECUTE FUNCTION refuse()`,
		`REVOKE EXECUTE ON FUNCTION row_number() FROM public`)
	const index = ` ON .*\n  ERROR: no such index here \(SQLSTATE 0A000\)`
	c.fails(c.start(), `FAILED +migrate .*payments_at.sql.*and 1 more`, `ok +import`, `ok +payment`,
		`FAILED +mass change .*permission denied`, `FAILED +reports +revenue, `, `\w+ +BI login +(it reads|read )`, `\w+ +verify`, `ok +clean-up`,
		`Refused during migrate:\n  CREATE INDEX IF NOT EXISTS payments_at`+index,
		`Refused during migrate:\n  CREATE INDEX IF NOT EXISTS orders_placed`+index,
		`Refused during mass change:\n  INSERT INTO mass_changes .*\n  ERROR: permission denied for table mass_changes`,
		`Refused during reports:\n  .*\n  ERROR: permission denied for function row_number`,
		`meridian: the trial failed at: migrate, .*mass change, .*reports`)
}

func TestTrialNamesMissingPrivilegesAndCleansUpAfterCtrlC(t *testing.T) {
	t.Parallel()
	c := newTrialCluster(t)
	c.fails(c.start(), `meridian: create the scratch database: the user "anna" needs CREATEDB: run .ALTER ROLE "anna" CREATEDB`)

	c.exec("postgres", `ALTER ROLE anna CREATEDB`)
	trial := c.start()
	trial.prints(t, "a centre and a region", trialPatience)
	trial.signal(syscall.SIGINT)
	c.fails(trial, `ok +clean-up`, `meridian: the trial was interrupted`)

	// Without this table the centre cannot start, which keeps the run short.
	c.exec("postgres", `ALTER DATABASE template0 ALLOW_CONNECTIONS true`)
	c.exec("template0", `CREATE TABLE data_key (other INT8)`)
	c.fails(c.start(), `FAILED +start`, `skipped +import +it needs the step start`, `FAILED +BI login +the user "anna" needs CREATEROLE`)
}
