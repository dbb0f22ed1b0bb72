//go:build release

package acceptance

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/cockroach"
	"meridian/central/database/embedded"
	"meridian/central/office/testkit"
)

// startPgBouncer returns the URL of a pooler with default settings. It has fewer connections than the centre.
func startPgBouncer(t *testing.T, db *embedded.Store, ip, mode string) string {
	t.Helper()
	u, _ := url.Parse(db.URL())
	password, _ := u.User.Password()
	dir, size := postgresDir(t), map[string]int{"session": 40, "transaction": 6}[mode]
	for name, text := range map[string]string{
		"users": fmt.Sprintf("%q %q\n", u.User.Username(), password),
		"pgbouncer.ini": fmt.Sprintf("[databases]\n* = host=127.0.0.1 port=%d\n[pgbouncer]\nlisten_addr = %s\nunix_socket_dir =\n"+
			"auth_type = scram-sha-256\nauth_file = users\npool_mode = %s\ndefault_pool_size = %d\n", db.Port(), ip, mode, size),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil { //nolint:gosec // the user postgres reads it
			t.Fatal(err)
		}
	}
	startBuild(t, "setpriv", asPostgres("env", "-C", dir, "/usr/sbin/pgbouncer", "pgbouncer.ini")...).prints(t, "process up", patience)
	u.Host = ip + ":6432"
	return u.String()
}

func TestReleasePgBouncer(t *testing.T) {
	for n, mode := range []string{"session", "transaction"} {
		t.Run(mode, func(t *testing.T) {
			net, dir := network(121+n), t.TempDir()
			cfg := embedded.DefaultConfig()
			cfg.Dir, cfg.Prefer, cfg.NoSync = t.TempDir(), embedded.Postgres, true
			db, err := embedded.Start(t.Context(), cfg)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = db.Close() })
			store := startPgBouncer(t, db, net+".3.1", mode)
			wantWatcherReadsCommitted(t, store)
			mustRun(t, 5*time.Minute, binary, "demo", "--once", "--no-story", "--nodes", "1", "--dir", dir, "--network", net,
				"--subscribers", "100", "--store-url", store)
			parts := []*process{
				startEdited(t, "central", dir, "centre.yaml"),
				startEdited(t, "edge", dir, "north-1.yaml", net+".0.1:7100", net+".0.1:7000"),
			}
			parts[0].prints(t, "the centre serves", patience)
			witness, token := filepath.Join(dir, "witness.jsonl"), readFile(t, dir, "keys", "admin.token")
			load := start(t, "load", "--dir", dir, "--witness", witness, "--seconds", "0", "--sessions", "12")
			acks, cashiers := &ackCounter{path: witness}, startCashiers(t, []string{net + ".0.1"}, token)
			eventually(t, patience, func() error {
				if cashiers.paid.Load() < 200 || acks.count(t) < 100 {
					return fmt.Errorf("%d payments so far", cashiers.paid.Load())
				}
				return nil
			})
			cashiers.stop()
			load.stop(t, time.Minute)
			if n := cashiers.retried.Load(); n > 0 {
				t.Errorf("%d payments had to be repeated", n)
			}
			api := testkit.NewClient(t, "http://"+net+".0.1:8080", token)
			api.Get("/v1/reports/revenue", nil)
			wantLockTimeout(t, db, api)
			if log := parts[0].output(); strings.Contains(log, "level=WARN") {
				t.Errorf("the centre has warned:\n%s", log)
			}
			drainAndVerify(t, net, dir, witness, parts)
		})
	}
}

// wantLockTimeout holds a row. Without its lock timeout, a payment would wait until the request's own time is over.
func wantLockTimeout(t *testing.T, db *embedded.Store, api *testkit.Client) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), db.URL())
	if err == nil {
		defer func() { _ = conn.Close(t.Context()) }()
		_, err = conn.Exec(t.Context(), `BEGIN; SELECT 1 FROM accounts WHERE id = 'acc000001' FOR UPDATE;
			SELECT 1 FROM buckets WHERE id = 'acc000001/cash' FOR UPDATE`)
	}
	if err != nil {
		t.Fatal(err)
	}
	got := api.Do(http.MethodPost, "/v1/deposits", "held", `{"account":"acc000001","amount":"1.00","currency":"EUR","method":"bank"}`)
	if !strings.Contains(got.Body, `"value":"contended"`) {
		t.Errorf("a payment to a locked account got %d %s", got.Status, got.Body)
	}
}

// wantWatcherReadsCommitted checks the watcher's isolation level on a server whose default is serializable. At that
// level, its reads and the payments would fail each other.
func wantWatcherReadsCommitted(t *testing.T, store string) {
	t.Helper()
	db, err := cockroach.Open(t.Context(), store, cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	w, err := db.StartWatcher(t.Context(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	var woken atomic.Int64
	w.Add(cockroach.Probe{Due: []string{`SELECT 1 WHERE current_setting('transaction_isolation') = 'read committed'`}}, func() {
		if w.Well() {
			woken.Add(1)
		}
	})
	eventually(t, patience, func() error {
		if woken.Load() < 3 {
			return errors.New("the watcher has another isolation level")
		}
		return nil
	})
}
