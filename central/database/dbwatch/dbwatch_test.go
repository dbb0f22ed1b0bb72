package dbwatch

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/embedded"
	"meridian/replication/identity"
)

// server is a PostgreSQL of the test's own, because roles, slots and certificates belong to a whole server.
type server struct {
	t     *testing.T
	data  string
	store *embedded.Store
	admin *pgx.Conn
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T) *server {
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer, cfg.NoSync = t.TempDir(), embedded.Postgres, true
	store, err := embedded.Start(t.Context(), cfg)
	check(t, err)
	t.Cleanup(func() { store.Close() })
	admin, err := pgx.Connect(t.Context(), store.URL())
	check(t, err)
	t.Cleanup(func() { admin.Close(context.Background()) })
	return &server{t, filepath.Join(cfg.Dir, "postgres", "data"), store, admin}
}

func (s *server) exec(statements ...string) {
	s.t.Helper()
	for _, sql := range statements {
		_, err := s.admin.Exec(s.t.Context(), sql)
		check(s.t, err)
	}
}

// watch connects as a user without privileges.
func (s *server) watch(query string) *Watch {
	url := fmt.Sprintf("postgresql://centre:secret@127.0.0.1:%d/meridian?%s", s.store.Port(), query)
	w, err := New(url, "", slog.New(slog.DiscardHandler))
	check(s.t, err)
	return w
}

// says wants a look to succeed with these alarms. It waits for the server to reload its settings.
func (s *server) says(w *Watch, want string) {
	s.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; <-time.After(20 * time.Millisecond) {
		_, err := w.read(s.t.Context())
		w.Look(s.t.Context())
		got := fmt.Sprint(w.Expiring(time.Now()), " / ", w.Filling())
		if err == nil && strings.Contains(got, want) {
			return
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("got %q and %v, want %q", got, err, want)
		}
	}
}

// serve gives the server a certificate of a year, of which some days are left.
func (s *server) serve(ca *identity.CA, days int) {
	bundle, err := ca.Issue(identity.Centre(), time.Now().AddDate(0, 0, days-365), 365*day, "127.0.0.1")
	check(s.t, err)
	info, err := os.Stat(s.data)
	check(s.t, err)
	for name, text := range map[string][]byte{"server.crt": bundle.CertPEM, "server.key": bundle.KeyPEM} {
		check(s.t, os.WriteFile(filepath.Join(s.data, name), text, 0o600))
		check(s.t, os.Chown(filepath.Join(s.data, name), int(info.Sys().(*syscall.Stat_t).Uid), -1))
	}
	s.exec(`ALTER SYSTEM SET ssl = on`, `SELECT pg_reload_conf()`)
}

const quiet = "<nil> / <nil>"

// Each part passes an end, and then does what its runbook says.
func TestWatch(t *testing.T) {
	s := start(t)
	s.exec(`CREATE ROLE centre LOGIN PASSWORD 'secret'`)
	s.password()
	s.slots()
	s.certificates()
}

func (s *server) password() {
	w := s.watch("sslmode=disable")
	s.says(w, quiet)
	until := func(days int) {
		s.exec(`ALTER ROLE centre VALID UNTIL '` + time.Now().AddDate(0, 0, days).Format(time.RFC3339) + `'`)
	}
	until(31)
	s.says(w, quiet)
	until(29)
	s.says(w, `the password of "centre" expires at`)
	until(-1)
	if _, err := w.read(s.t.Context()); err == nil {
		s.t.Error("an expired password was accepted")
	}
	if w.Look(s.t.Context()); w.Expiring(time.Now()) == nil {
		s.t.Error("a refused login ended the alarm")
	}
	s.exec(`ALTER ROLE centre VALID UNTIL 'infinity'`)
	s.says(w, quiet)
}

func (s *server) slots() {
	const write = `SELECT pg_logical_emit_message(true, 'test', repeat('x', 2 << 20))`
	w := s.watch("sslmode=disable")
	w.slotBytes = 1 << 20
	s.exec(`CHECKPOINT`, `SELECT pg_create_physical_replication_slot('db3', true)`)
	s.says(w, quiet)
	s.exec(write)
	s.says(w, "over 1 MiB behind, or lost: db3")
	w.slotBytes = maxSlotBytes
	s.says(w, quiet)
	s.exec(`ALTER SYSTEM SET max_slot_wal_keep_size = 0`, `SELECT pg_reload_conf()`)
	for range 3 {
		s.exec(write, `SELECT pg_switch_wal()`, `CHECKPOINT`)
	}
	s.says(w, "or lost: db3")
	s.exec(`SELECT pg_drop_replication_slot('db3')`)
	s.says(w, quiet)
}

func (s *server) certificates() {
	ca, err := identity.NewCA("database", time.Now().AddDate(-2, 0, 0), 10*365*day)
	check(s.t, err)
	dir := s.t.TempDir()
	file := func(name string, text []byte) string {
		check(s.t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
		return filepath.Join(dir, name)
	}
	root := "&sslrootcert=" + file("root.crt", ca.Certificate())
	full, byCA := s.watch("sslmode=verify-full"+root), s.watch("sslmode=verify-ca"+root)
	s.serve(ca, 29)
	s.says(full, `the server certificate "`)
	s.says(byCA, `the server certificate "`)
	s.says(s.watch("sslmode=require"), quiet) // it would accept an expired one
	s.serve(ca, 31)
	s.says(full, quiet)
	if err := full.Expiring(time.Now().AddDate(8, 0, 0)); !strings.Contains(fmt.Sprint(err), `'s CA "CN=database`) {
		s.t.Errorf("at the CA's end: %v", err)
	}

	client, err := ca.Issue(identity.Centre(), time.Now().AddDate(0, 0, -366), 365*day)
	check(s.t, err)
	own := "&sslcert=" + file("client.crt", client.CertPEM) + "&sslkey=" + file("client.key", client.KeyPEM)
	s.says(s.watch("sslmode=verify-full"+root+own), `the client certificate "`)
}

func TestDiskTrend(t *testing.T) {
	for _, c := range []struct {
		name string
		gib  []int64 // free on each day
		want string
	}{
		{"steady", []int64{10, 10, 10}, "<nil>"},
		{"one import", []int64{100, 50}, "<nil>"},
		{"40 days left", []int64{42, 41, 40}, "<nil>"},
		{"28 days left", []int64{30, 29, 28}, "a day, and is full in 28 days"},
		{"enlarged", []int64{30, 29, 28, 200}, "<nil>"},
		{"an import of last week", []int64{500, 10, 10, 10, 10, 10, 10, 10, 10}, "<nil>"},
		{"nearly full", []int64{1}, "1024 MiB are free"},
	} {
		d, began := disk{dir: "store"}, time.Now()
		for i, free := range c.gib {
			d.add(sample{began.Add(time.Duration(i) * day), free << 30})
		}
		if got := fmt.Sprint(d.problem()); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
	d := disk{dir: t.TempDir()}
	if err := d.measure(); err != nil || d.samples[0].free <= 0 {
		t.Errorf("a real disk: %v, %v", d.samples, err)
	}
}
