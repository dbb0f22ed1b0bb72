package acceptance

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/embedded"
)

// Two centre servers work on a primary with a synchronous standby. The primary is killed while
// payments and RADIUS traffic flow, and the standby is promoted. Nothing is restarted.
func TestDatabaseFailover(t *testing.T) {
	t.Parallel()
	net, dir := network(110), t.TempDir()
	primary, standby := replicatedDatabase(t)
	both, _ := url.Parse(primary.URL())
	both.Host = fmt.Sprintf("127.0.0.1:%d,127.0.0.1:%d", standby.Port(), primary.Port()) // the standby first
	setUp := start(t, "demo", "--once", "--no-story", "--nodes", "1", "--dir", dir, "--network", net, "--subscribers", "100", "--store-url", both.String())
	if code := setUp.wait(t, 3*time.Minute); code != 0 {
		t.Fatalf("set-up ended with status %d", code)
	}
	servers := []string{net + ".0.1", net + ".0.2"}
	parts := []*process{
		startEdited(t, "central", dir, "centre.yaml"),
		startEdited(t, "central", dir, "centre.yaml", servers[0], servers[1], "audit.checkpoint", "audit2.checkpoint"),
		startEdited(t, "edge", dir, "north-1.yaml", servers[0]+":7100", servers[0]+":7000"),
	}
	witness := filepath.Join(dir, "witness.jsonl")
	load := start(t, "load", "--dir", dir, "--witness", witness, "--seconds", "0", "--sessions", "24")
	acks := &ackCounter{path: witness}
	cashiers := startCashiers(t, servers, readFile(t, dir, "keys", "admin.token"))
	progress := func() {
		paid, acked := cashiers.paid.Load()+60, acks.count(t)+200
		eventually(t, 2*time.Minute, func() error {
			if cashiers.paid.Load() < paid || acks.count(t) < acked {
				return errors.New("payments or accounting do not advance")
			}
			return nil
		})
	}

	progress()
	if err := primary.Kill(); err != nil {
		t.Fatal(err)
	}
	queryOne[bool](t, standby, `SELECT pg_promote()`)
	progress()
	cashiers.stop()
	load.stop(t, time.Minute)

	const count = `SELECT count(*)::TEXT || ' ' || count(DISTINCT reference)::TEXT FROM payments WHERE method = 'failover'`
	if got, n := queryOne[string](t, standby, count), cashiers.paid.Load(); got != fmt.Sprintf("%d %d", n, n) {
		t.Errorf("%d payments were acknowledged; booked and distinct: %s", n, got)
	}
	if cashiers.retried.Load() == 0 {
		t.Error("no payment met the failover")
	}
	drainAndVerify(t, net, dir, witness, parts)
}

// drainAndVerify waits for the region's backlog, stops the parts, and requires every check of verify to pass.
func drainAndVerify(t *testing.T, net, dir, witness string, parts []*process) {
	t.Helper()
	eventually(t, 2*time.Minute, func() error {
		var s struct{ Backlog uint64 }
		if _, err := ask(t, http.MethodGet, "http://"+net+".1.1:8090/status", "", "", &s); err != nil || s.Backlog > 0 {
			return fmt.Errorf("the region's backlog is %d: %w", s.Backlog, err)
		}
		return nil
	})
	for _, p := range parts {
		p.stop(t, time.Minute) // fails if it had ended before
	}
	for id, f := range findings(t, 0, "--dir", dir, "--witness", witness) {
		if !f.OK || (id == "V3" && f.Checked == 0) {
			t.Errorf("%s, %d checked: %s", id, f.Checked, f.Detail)
		}
	}
}

// startEdited starts a part with a copy of its configuration, in which pairs of texts are replaced.
func startEdited(t *testing.T, command, dir, config string, pairs ...string) *process {
	t.Helper()
	file, err := os.CreateTemp(dir, "*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, err = file.WriteString(strings.NewReplacer(pairs...).Replace(readFile(t, dir, config)))
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	return start(t, command, "--config", file.Name())
}

func replicatedDatabase(t *testing.T) (primary, standby *embedded.Store) {
	t.Helper()
	run := func(dir string) *embedded.Store {
		cfg := embedded.DefaultConfig()
		cfg.Dir, cfg.Prefer = dir, embedded.Postgres
		s, err := embedded.Start(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	first, second := t.TempDir(), t.TempDir()
	primary = run(first)
	queryOne[string](t, primary, `ALTER ROLE meridian SET default_transaction_isolation = 'read committed'`) // a standby refuses serializable
	const clone = `mkdir "$2/postgres" && cp -p "$1/postgres/password" "$2/postgres/" &&
		pg_basebackup --dbname "$3" --pgdata "$2/postgres/data" --write-recovery-conf --checkpoint fast --no-sync &&
		chown -R --reference "$1/postgres/data" "$2/postgres"`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", clone, "sh", first, second, primary.URL()).CombinedOutput(); err != nil {
		t.Fatalf("copy the primary: %v\n%s", err, out)
	}
	standby = run(second)
	queryOne[string](t, primary, `ALTER SYSTEM SET synchronous_standby_names = '*'`)
	queryOne[bool](t, primary, `SELECT pg_reload_conf()`)
	eventually(t, time.Minute, func() error {
		if state := queryOne[string](t, primary, `SELECT sync_state FROM pg_stat_replication`); state != "sync" {
			return fmt.Errorf("the standby is %q", state)
		}
		return nil
	})
	return primary, standby
}

// queryOne returns the first value of a statement's result, or zero if it has no rows.
func queryOne[T any](t *testing.T, s *embedded.Store, sql string) (out T) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), s.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close(t.Context()) }()
	if err := conn.QueryRow(t.Context(), sql).Scan(&out); err != nil && !errors.Is(err, pgx.ErrNoRows) {
		t.Fatalf("%s: %v", sql, err)
	}
	return out
}

// cashiers take payments. Each is repeated with its key, at the other server, until it is acknowledged.
type cashiers struct {
	paid, retried atomic.Int64
	stop          func()
}

func startCashiers(t *testing.T, servers []string, token string) *cashiers {
	t.Helper()
	c := &cashiers{}
	var wg sync.WaitGroup
	var stopping atomic.Bool
	c.stop = func() { stopping.Store(true); wg.Wait() }
	t.Cleanup(c.stop)
	pay := func(server, key string, account int) bool {
		body := fmt.Sprintf(`{"account":"acc%06d","amount":"1.00","currency":"EUR","method":"failover","reference":%q}`, account, key)
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+server+":8080/v1/deposits", strings.NewReader(body))
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header.Set("Idempotency-Key", key)
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			return false
		}
		_ = resp.Body.Close()
		if resp.StatusCode != http.StatusCreated && resp.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("payment %s: status %d", key, resp.StatusCode)
		}
		return resp.StatusCode == http.StatusCreated
	}
	for desk := range 4 {
		wg.Go(func() {
			for n := 0; !stopping.Load(); n++ {
				for try := 0; !pay(servers[(desk+try)%len(servers)], fmt.Sprintf("%d-%d", desk, n), 1+(desk*25+n)%100); try++ {
					if t.Context().Err() != nil {
						return
					}
					if c.paid.Load() > 0 {
						c.retried.Add(1)
					}
					time.Sleep(50 * time.Millisecond)
				}
				c.paid.Add(1)
			}
		})
	}
	return c
}
