package cockroach_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/auditchain"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

// releasedInsert names only the columns that the released version knows.
const releasedInsert = `INSERT INTO audit_log (id, at_us, operator, origin, action, object, before, after)
	SELECT $1::TEXT || i::TEXT, $2::INT8 + i, 'ann', '192.0.2.1', 'POST /v1/deposits', 'payment/1', 'null', '{"amount":"800.00"}'
	FROM generate_series(1, $3::INT8) AS i`

// resetChain is the procedure of docs/admin/operations.md for starting a new chain.
const resetChain = `DELETE FROM audit_chain_head; DELETE FROM audit_chain; UPDATE audit_log SET chain_seq = 0`

type sealedLog struct {
	auditchain.Chain
	t   *testing.T
	url string
	db  *cockroach.DB
	now time.Time
}

func newAuditKey(t *testing.T) *access.Key {
	t.Helper()
	file := filepath.Join(t.TempDir(), "audit.key")
	if err := os.WriteFile(file, access.NewKeyFile(), 0o600); err != nil {
		t.Fatal(err)
	}
	key, err := access.LoadKey(file)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// newSealedLog returns an empty log on a database where each first commit fails.
func newSealedLog(t *testing.T) *sealedLog {
	t.Helper()
	cfg := cockroach.DefaultConfig()
	cfg.BeforeCommit = cockroach.FailFirstCommit
	l := &sealedLog{t: t, url: testdb.Used(t), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	l.db = open(t, l.url, cfg)
	if err := l.db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	l.Chain = auditchain.Chain{Runner: l.db, Stores: l.db.AuditChain, Key: newAuditKey(t), CheckpointFile: filepath.Join(t.TempDir(), "checkpoint")}
	return l
}

// add writes rows with the ids prefix1, prefix2 and so on.
func (l *sealedLog) add(prefix string, n int, age time.Duration) {
	l.t.Helper()
	execSQL(l.t, l.url, releasedInsert, prefix, l.now.Add(-age).UnixMicro(), n)
}

func (l *sealedLog) sql(statements string) {
	l.t.Helper()
	for statement := range strings.SplitSeq(statements, ";") {
		execSQL(l.t, l.url, statement)
	}
}

func (l *sealedLog) trySeal(chain auditchain.Chain, keep time.Duration) error {
	s := auditchain.NewSealer(chain, keep, func() time.Time { return l.now }, slog.New(slog.DiscardHandler))
	for {
		if more, err := s.Step(l.t.Context()); err != nil || !more {
			return err
		}
	}
}

func (l *sealedLog) seal(keep time.Duration) {
	l.t.Helper()
	if err := l.trySeal(l.Chain, keep); err != nil {
		l.t.Fatal(err)
	}
}

// purge deletes expired rows as every release does, without regard to the chain.
func (l *sealedLog) purge(keep time.Duration) {
	l.t.Helper()
	err := l.db.Do(l.t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := l.db.Access(tx).PurgeAudit(ctx, l.now.Add(-keep).UnixMicro(), 10_000)
		return err
	})
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *sealedLog) intact(checked, unsealed int64) {
	l.t.Helper()
	if r, err := l.Verify(l.t.Context()); err != nil || r.Checked != checked || r.Unsealed != unsealed {
		l.t.Fatalf("got %+v, %v; want %d checked and %d unsealed", r, err, checked, unsealed)
	}
}

func (l *sealedLog) broken(says string) {
	l.t.Helper()
	if _, err := l.Verify(l.t.Context()); !errors.Is(err, auditchain.ErrBroken) || !strings.Contains(err.Error(), says) {
		l.t.Fatalf("got %v; want a violation that says %q", err, says)
	}
}

//meridian:deep
//meridian:norace
func TestAuditChainDetectsTampering(t *testing.T) {
	const edited = `row "r2" of 2027-01-01T00:00:00Z was edited`
	for _, c := range []struct{ name, sql, says string }{
		{"value", `UPDATE audit_log SET after = '{"amount":"1.00"}' WHERE id = 'r2'`, edited},
		{"earlier value", `UPDATE audit_log SET before = '{}' WHERE id = 'r2'`, edited},
		{"user", `UPDATE audit_log SET operator = 'bob' WHERE id = 'r2'`, edited},
		{"action", `UPDATE audit_log SET action = '' WHERE id = 'r2'`, edited},
		{"object", `UPDATE audit_log SET object = '' WHERE id = 'r2'`, edited},
		{"field boundary", `UPDATE audit_log SET operator = 'ann1', origin = '92.0.2.1' WHERE id = 'r2'`, edited},
		{"time", `UPDATE audit_log SET at_us = 1 WHERE id = 'r2'`, edited},
		{"offered for sealing again", `UPDATE audit_log SET operator = 'bob', chain_seq = 0 WHERE id = 'r2'`, edited},
		{"deleted row", `DELETE FROM audit_log WHERE id = 'r2'`, `row "r2" of 2027-01-01T00:00:00Z was deleted`},
		{"first row and link", `DELETE FROM audit_log WHERE id = 'r1'; DELETE FROM audit_chain WHERE seq = 1`, "link 1 was deleted"},
		{"last row and link", `DELETE FROM audit_log WHERE id = 'r3'; DELETE FROM audit_chain WHERE seq = 3`, "its head names link 3"},
		{"made to look expired", `DELETE FROM audit_log WHERE id = 'r1'; UPDATE audit_chain SET at_us = 1 WHERE seq = 1`, "link 1, of"},
		{"retention", `DELETE FROM audit_log; UPDATE audit_chain_head SET expired_before_us = 9000000000000000`, "head was edited"},
		{"deleted head", `DELETE FROM audit_chain_head`, "head was deleted"},
		{"forged sealed row", `INSERT INTO audit_log VALUES ('x', 1, '', '', '', '', '', '', 2)`, `row "x" is marked as sealed`},
		{"everything deleted", resetChain + `; DELETE FROM audit_log`, "no longer contains link 3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newSealedLog(t)
			l.add("r", 3, 0)
			l.seal(access.MinAuditLog)
			l.intact(3, 0)
			l.sql(c.sql)
			l.broken(c.says)
			_ = l.trySeal(l.Chain, access.MinAuditLog) // it may refuse, and must not hide anything
			l.broken(c.says)
		})
	}
}

func TestAuditChainSealedAgainIsDetected(t *testing.T) {
	l := newSealedLog(t)
	l.intact(0, 0)
	l.add("r", 3, 0)
	l.seal(0)
	l.sql(resetChain + `; UPDATE audit_log SET operator = 'bob' WHERE id = 'r2'`)
	l.broken("rows but no chain")
	l.add("s", 3, -time.Second)
	if err := l.trySeal(l.Chain, 0); !errors.Is(err, auditchain.ErrBroken) {
		t.Errorf("the sealer reports %v", err)
	}
	l.broken("no longer contains link 3")

	if err := os.Remove(l.CheckpointFile); err != nil { // the administrator accepts the new chain
		t.Fatal(err)
	}
	l.seal(0)
	l.intact(6, 0)
}

func TestAuditChainRefusesAnotherKey(t *testing.T) {
	l := newSealedLog(t)
	l.seal(0)
	l.add("r", 1, 0)
	other := l.Chain
	other.Key = newAuditKey(t)
	if err := l.trySeal(other, 0); err == nil || !strings.Contains(err.Error(), "another audit key") {
		t.Errorf("the sealer reports %v", err)
	}
	l.intact(0, 1)
}

func TestAuditChainSurvivesRetention(t *testing.T) {
	const keep, day = access.MinAuditLog, 24 * time.Hour
	l := newSealedLog(t)
	l.add("old", 450, 300*day)
	l.seal(keep)
	stale := l.Chain // a server that is switched off from now on
	l.CheckpointFile += "2"
	l.add("older", 2, 300*day)
	l.add("new", 2, 0)
	l.seal(keep)
	l.add("late", 1, 301*day) // its server's clock is behind, so time order and chain order differ
	l.seal(keep)
	l.intact(455, 0)

	l.now = l.now.Add(100 * day)
	l.seal(keep)
	l.intact(455, 0)
	l.now = l.now.Add(10 * time.Minute) // another server's purger is ahead
	l.purge(keep)
	l.intact(2, 0)
	l.seal(keep)
	l.intact(2, 0)
	links, err := store.Read(t.Context(), l.db, "test", func(ctx context.Context, tx store.Tx) ([]auditchain.Link, error) {
		return l.db.AuditChain(tx).Links(ctx, 0, 1000)
	})
	if err != nil || len(links) != 3 {
		t.Errorf("%d links are left, want those of the new rows and the late one: %v", len(links), err)
	}
	if _, err := stale.Verify(t.Context()); err != nil {
		t.Errorf("with a checkpoint that has expired: %v", err)
	}
	if err := l.trySeal(stale, keep); err != nil {
		t.Errorf("with a checkpoint that has expired: %v", err)
	}

	l.sql(`DELETE FROM audit_log WHERE id = 'new1'`) // the oldest row, but not expired
	l.seal(keep)
	l.broken(`row "new1"`)
}

func TestAuditChainWithSeveralServers(t *testing.T) {
	l := newSealedLog(t)
	var servers sync.WaitGroup
	for n := range 3 {
		chain := l.Chain
		chain.CheckpointFile += fmt.Sprint(n)
		servers.Go(func() {
			for round := range 4 {
				err := l.db.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
					return l.db.Access(tx).AppendAudit(ctx, []access.Audit{{ID: fmt.Sprint(n, "/", round), At: l.now.UnixMicro()}})
				})
				if err == nil {
					err = l.trySeal(chain, access.MinAuditLog)
				}
				if err == nil {
					_, err = chain.Verify(t.Context())
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	servers.Wait()
	l.intact(12, 0)
}

func TestAuditChainIsCheckedAfterAPosition(t *testing.T) {
	l := newSealedLog(t)
	l.add("old", 3, 0)
	l.seal(0)
	first, err := l.Verify(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	l.add("new", 2, 0)
	l.seal(0)
	if r, err := l.VerifyAfter(t.Context(), first.Last); err != nil || r.Checked != 2 || r.Last.Seq != 5 {
		t.Errorf("got %+v, %v; want the two new rows", r, err)
	}
	l.sql(`UPDATE audit_log SET operator = 'bob' WHERE id = 'new1'`)
	if _, err := l.VerifyAfter(t.Context(), first.Last); !errors.Is(err, auditchain.ErrBroken) {
		t.Errorf("an edited row: %v", err)
	}
	l.sql(`UPDATE audit_log SET operator = 'bob' WHERE id = 'old1';` + resetChain)
	l.CheckpointFile = ""
	l.seal(0)
	if _, err := l.VerifyAfter(t.Context(), first.Last); !errors.Is(err, auditchain.ErrBroken) {
		t.Errorf("a chain that was sealed again: %v", err)
	}
}
