package cockroach_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"meridian/central/database/cockroach"
	"meridian/central/database/internal/seam"
	"meridian/central/database/testdb"
)

const unlockTables = "SET create_table_with_schema_locked = off"

// disguised returns a URL at which PostgreSQL says that it is CockroachDB. The server gets instead for unlockTables.
func disguised(t *testing.T, dbURL, instead string) string {
	u, err := url.Parse(dbURL)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	version, _ := (&pgproto3.ParameterStatus{Name: "crdb_version", Value: "CockroachDB CCL v26.2.0"}).Encode(nil)
	original, _ := (&pgproto3.Query{String: unlockTables}).Encode(nil)
	replaced, _ := (&pgproto3.Query{String: instead}).Encode(nil)
	go func(target string) {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", target)
			if err != nil {
				client.Close()
				continue
			}
			go relay(client, server, 0, func(m []byte) []byte { return bytes.Replace(m, original, replaced, 1) })
			go relay(server, client, 1, func(m []byte) []byte {
				if m[0] == 'K' { // the key for cancelling, which comes once, among the parameters
					return append(m, version...)
				}
				return m
			})
		}
	}(u.Host)
	query := u.Query()
	query.Set("sslmode", "disable")
	u.Host, u.RawQuery = listener.Addr().String(), query.Encode()
	return u.String()
}

// relay passes edited messages on. A message has one byte for its kind, except a client's first, which has none.
func relay(from, to net.Conn, kind int, edit func([]byte) []byte) {
	defer to.Close()
	for ; ; kind = 1 {
		head := make([]byte, kind+4)
		if _, err := io.ReadFull(from, head); err != nil {
			return
		}
		body := make([]byte, binary.BigEndian.Uint32(head[kind:])-4)
		if _, err := io.ReadFull(from, body); err != nil {
			return
		}
		if _, err := to.Write(edit(append(head, body...))); err != nil {
			return
		}
	}
}

// migrateFiles applies statements as the migrations a.sql, b.sql and so on.
func migrateFiles(t *testing.T, db *cockroach.DB, statements ...string) error {
	files := fstest.MapFS{}
	for i, sql := range statements {
		files["migrations/"+string(rune('a'+i))+".sql"] = &fstest.MapFile{Data: []byte(sql)}
	}
	return db.MigrateWith(t.Context(), seam.Migration{Files: files, Lease: time.Minute, Before: func(string) {}})
}

func TestMigrationsLeaveNewTablesUnlocked(t *testing.T) {
	for name, c := range map[string]struct{ instead, seen, failure string }{
		"the setting exists":     {instead: "SET disguise.locked = off", seen: "off"},
		"the setting is unknown": {instead: unlockTables, seen: "unset"},
		"the setting is refused": {instead: "SET statement_timeout = off", failure: "22023"},
	} {
		t.Run(name, func(t *testing.T) {
			dbURL := testdb.New(t)
			if testdb.Cockroach(t) {
				t.Log("only PostgreSQL can play the three kinds of server")
				return
			}
			execSQL(t, dbURL, `CREATE TABLE seen (locked TEXT NOT NULL PRIMARY KEY CHECK (locked = '`+c.seen+`'))`)
			db := open(t, disguised(t, dbURL, c.instead), cockroach.DefaultConfig())
			err := migrateFiles(t, db, `INSERT INTO seen (locked) VALUES (coalesce(current_setting('disguise.locked', true), 'unset'))`)
			if (err == nil) != (c.failure == "") || err != nil && !strings.Contains(err.Error(), c.failure) {
				t.Errorf("got %v, want the failure %q", err, c.failure)
			}
		})
	}
}

// logLines receives each record of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func TestTheWatcherWaitsLongerForCockroachDB(t *testing.T) {
	dbURL := testdb.New(t)
	if testdb.Cockroach(t) {
		t.Log("only PostgreSQL can play both servers")
		return
	}
	// On PostgreSQL, this is longer than both the statement's time-out and the wait for an answer.
	execSQL(t, dbURL, `CREATE VIEW slow AS SELECT 1 AS n FROM pg_sleep(2.1)`)
	watch := func(dbURL string) (well chan bool, log logLines) {
		well, log = make(chan bool, 1), make(logLines, 10)
		w, err := open(t, dbURL, cockroach.DefaultConfig()).StartWatcher(t.Context(), slog.New(slog.NewTextHandler(log, nil)))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(w.Close)
		w.Add(cockroach.Probe{Due: []string{`SELECT n FROM slow`}}, func() {
			select {
			case well <- w.Well():
			default:
			}
		})
		return well, log
	}
	near, log := watch(dbURL)
	far, _ := watch(disguised(t, dbURL, unlockTables))
	deadline := time.After(2 * time.Minute)
	for answered, logged := false, false; !answered || !logged; {
		select {
		case well := <-far:
			answered = answered || well
		case line := <-log:
			logged = logged || strings.Contains(line, "timed out")
		case well := <-near:
			if well {
				t.Fatal("the watcher has waited for the slow probe on PostgreSQL")
			}
		case <-deadline:
			t.Fatalf("the probe was answered on CockroachDB: %t; its time-out was logged on PostgreSQL: %t", answered, logged)
		}
	}
}
