package admin

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/database/cockroach"
	"meridian/central/database/storetest"
	"meridian/central/database/testdb"
	"meridian/central/office/platform/restored"
	"meridian/cmd/meridian/audit"
	"meridian/cmd/meridian/audit/verified"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// dailyBooks is a centre with one subscriber, whose history grows day by day.
type dailyBooks struct {
	*storetest.World
	db        *cockroach.DB
	edge      *storetest.Edge
	url, file string
	payments  int
}

func newDailyBooks(t *testing.T) *dailyBooks {
	t.Helper()
	b := &dailyBooks{url: testdb.Used(t), edge: storetest.NewEdge("north"), file: filepath.Join(t.TempDir(), "checkpoint")}
	var err error
	if b.db, err = cockroach.Open(t.Context(), b.url, cockroach.DefaultConfig()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.db.Close)
	if err := b.db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	b.World = storetest.NewWorld(t, func(*testing.T) (core.Backend, func() verify.CentreReader) { return b.db, nil })
	b.Subscriber("u1", "north")
	b.edge.Add(storetest.Epoch())
	b.Ingest(b.edge, b.edge.All())
	b.add(1, 5)
	return b
}

// add books payments at the centre, and entries of the region.
func (b *dailyBooks) add(payments, entries int) {
	for range payments {
		b.payments++
		b.Deposit("u1", fmt.Sprint("key", b.payments), money.Micro)
	}
	b.Drain()
	first := uint64(len(b.edge.Raw)) + 1
	for range entries {
		b.edge.Add(storetest.Moved(journal.KindTaken, "u1", 100))
	}
	b.Ingest(b.edge, b.edge.Batch(first, uint64(len(b.edge.Raw))))
}

func (b *dailyBooks) exec(sql string) {
	b.T.Helper()
	err := b.db.Do(b.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		_, err := cockroach.Exec(ctx, tx, "change a table", sql)
		return err
	})
	if err != nil {
		b.T.Fatal(err)
	}
}

// vacuum removes the dead rows, which would count as read.
func (b *dailyBooks) vacuum() {
	b.T.Helper()
	conn, err := pgx.Connect(b.Ctx, b.url)
	if err != nil {
		b.T.Fatal(err)
	}
	defer conn.Close(b.Ctx)
	if _, err := conn.Exec(b.Ctx, `VACUUM (INDEX_CLEANUP ON) journals, feed_pending`); err != nil {
		b.T.Fatal(err)
	}
}

// verify runs the command, and expects an exit status and parts of its output.
func (b *dailyBooks) verify(status int, says ...string) {
	b.T.Helper()
	var out bytes.Buffer
	got := run([]string{"verify", "--store-url", b.url, "--checkpoint", b.file}, &out, &out)
	for _, want := range says {
		if got != status || !strings.Contains(out.String(), want) {
			b.T.Fatalf("want status %d and %q, got %d:\n%s", status, want, got, &out)
		}
	}
}

func (b *dailyBooks) write(data []byte) {
	b.T.Helper()
	if err := os.WriteFile(b.file, data, 0o600); err != nil {
		b.T.Fatal(err)
	}
}

func (b *dailyBooks) read() []byte {
	b.T.Helper()
	data, err := os.ReadFile(b.file)
	if err != nil {
		b.T.Fatal(err)
	}
	return data
}

const continuedRun = "continued from the checkpoint"

//meridian:deep
//meridian:norace
func TestVerifyContinuesFromItsCheckpoint(t *testing.T) {
	b := newDailyBooks(t)
	b.verify(exitcode.Done, "this was the full check", "the file does not exist yet", "P1 ok")
	b.add(2, 3)
	b.verify(exitcode.Done, continuedRun, "the hash chain of 3 entries", "5 journals balance",
		"P1 -             -  not checked: left to the full check")
	b.verify(exitcode.Done, continuedRun, "the hash chain of 0 entries")

	t.Log("a journal that was committed long after its transaction began")
	b.add(1, 1)
	b.exec(`UPDATE journals SET stored_at = '2000-01-01T00:00:00Z' WHERE source > ''`)
	b.verify(exitcode.Done, "this was the full check", "check V1 failed from it")

	t.Log("checkpoints that do not fit")
	b.write(b.read()[:100])
	b.verify(exitcode.Done, "this was the full check", "the file is damaged")
	err := b.db.Do(b.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		return restored.Record(ctx, tx, time.Now(), restored.Restore{})
	})
	if err != nil {
		t.Fatal(err)
	}
	b.verify(exitcode.Done, "this was the full check", "database was restored")
	other, err := verified.Read(b.file, cli.Version())
	if err != nil {
		t.Fatal(err)
	}
	other.Mark.Installation++
	if err := other.Write(b.file); err != nil {
		t.Fatal(err)
	}
	b.verify(exitcode.Done, "this was the full check", "another installation")
	good := b.read()
	b.write([]byte("somebody's notes"))
	b.verify(exitcode.Usage, "is not a checkpoint")
	b.write(good)

	t.Log("a wrong journal after the checkpoint")
	b.add(0, 1)
	b.exec(`UPDATE postings SET amount = amount * 2 WHERE source = 'entry/north/1/11'`)
	b.verify(exitcode.Failed, "V7 BROKEN", "the checkpoint was not written")
	if !bytes.Equal(b.read(), good) {
		t.Error("a failed check replaced the checkpoint")
	}
}

// The full check alone cannot see this change: no node is asked, and the hashes were computed again.
func TestVerifyFailsIfTheLedgerChangedUnderItsCheckpoint(t *testing.T) {
	b := newDailyBooks(t)
	b.verify(exitcode.Done, "this was the full check")
	e, err := journal.DecodeEntry(b.edge.Raw[5])
	if err != nil {
		t.Fatal(err)
	}
	e.Detail = "changed"
	var hash journal.Hash
	for _, raw := range append(b.edge.Raw[:5:5], e.Encode()) {
		hash = journal.Chain(hash, raw)
	}
	b.exec(fmt.Sprintf(`UPDATE ledger_entries SET raw = '\x%x', hash = '\x%x' WHERE region = 'north' AND epoch = 1 AND seq = 6`,
		e.Encode(), hash))
	b.exec(fmt.Sprintf(`UPDATE epochs SET hash = '\x%x' WHERE region = 'north'`, hash))
	for range 2 {
		b.verify(exitcode.Failed, "V5 BROKEN", "the ledger was changed after it was verified: entry north/1/6")
	}
	if err := os.Remove(b.file); err != nil {
		t.Fatal(err)
	}
	b.verify(exitcode.Done, "V5 ok")
}

//meridian:deep
//meridian:norace
func TestDailyVerifyReadsNoMoreAfterALongHistory(t *testing.T) {
	b := newDailyBooks(t)
	rowsRead := func(file string) int64 {
		var meter cockroach.Meter
		v := &verifyFlags{checkpointFile: file}
		result, err := v.compare(cockroach.WithMeter(t.Context(), &meter), b.url, "", audit.Fixed(nil), nil, slog.Default())
		if err != nil || !result.OK() {
			t.Fatalf("%+v, %v", result, err)
		}
		return meter.Rows.Load()
	}
	dayAfter := func(payments, entries int) int64 {
		for ; entries > 0; entries -= 500 {
			b.add(0, 500)
		}
		b.add(payments, 1)
		b.exec(`UPDATE journals SET stored_at = '2000-01-01T00:00:00Z' WHERE source LIKE 'payment/%'`)
		b.file += "x"             // a new checkpoint, by the full check
		if rowsRead(b.file) > 0 { // CockroachDB counts no rows
			b.vacuum()
		}
		b.add(5, 20)
		return rowsRead(b.file)
	}
	young, old := dayAfter(10, 500), dayAfter(100, 5000)
	t.Logf("rows read: %d after 500 entries, %d after 5500, %d by the full check", young, old, rowsRead(""))
	if old > young+young/2 {
		t.Errorf("a day reads %d rows after 500 entries, and %d after 5500", young, old)
	}
}
