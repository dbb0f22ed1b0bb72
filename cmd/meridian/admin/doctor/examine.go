// Package doctor examines the centre's database, and says what to change. It only reads.
package doctor

import (
	"context"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
)

// facts are what the database says about itself.
type facts struct {
	settings map[string]string // in their base units
	pooled   bool

	Collation     string
	Standby       bool
	MayCreate     bool
	MayGuard      bool  // the user may call the functions that run before each commit
	Standbys      int64 // connected ones
	Synchronous   int64 // of those; -1 if the user may not see that
	IdleSlots     int64
	OldestXID     int64
	Clock         time.Time
	clockDistance time.Duration
}

const readFacts = `SELECT d.datcollate::TEXT AS collation, pg_is_in_recovery() AS standby,
	has_database_privilege(d.datname, 'CREATE') AND coalesce(has_schema_privilege(current_schema(), 'CREATE'), false) AS may_create,
	(SELECT count(DISTINCT proname) = 3 FROM pg_proc WHERE has_function_privilege(oid, 'EXECUTE')
		AND proname IN ('pg_logical_emit_message', 'pg_last_wal_replay_lsn', 'pg_current_wal_insert_lsn')) AS may_guard,
	(SELECT count(*) FROM pg_stat_replication) AS standbys,
	(SELECT CASE WHEN count(sync_state) < count(*) THEN -1 ELSE count(*) FILTER (WHERE sync_state IN ('sync', 'quorum')) END
		FROM pg_stat_replication) AS synchronous,
	(SELECT count(*) FROM pg_replication_slots WHERE NOT active) AS idle_slots,
	age(d.datfrozenxid)::INT8 AS oldest_xid, clock_timestamp() AS clock
	FROM pg_database AS d WHERE d.datname = current_database()`

// Examine returns a finding for each check.
func Examine(ctx context.Context, database *cockroach.DB) ([]Finding, error) {
	findings, err := examineServer(ctx, database)
	if err != nil {
		return nil, err
	}
	regions, err := store.Read(ctx, database, "doctor", examineRegions)
	return append(findings, regions...), err
}

func examineServer(ctx context.Context, database *cockroach.DB) ([]Finding, error) {
	ask := func(sql string) (string, error) { // in its own transaction, because the user may lack the privilege
		return store.Read(ctx, database, "doctor", func(ctx context.Context, tx store.Tx) (string, error) {
			return db.Value[string](ctx, tx, "examine the database", sql)
		})
	}
	version, err := ask(`SELECT version()`)
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(version, "CockroachDB") {
		return examineCockroach(version, ask), nil
	}
	return store.Read(ctx, database, "doctor", func(ctx context.Context, tx store.Tx) ([]Finding, error) {
		before := time.Now()
		f, err := db.Row[facts](ctx, tx, "examine the database", readFacts)
		if err != nil {
			return nil, err
		}
		f.pooled, f.clockDistance = database.Pooled(), max(before.Sub(f.Clock), time.Until(f.Clock), 0)
		rows, err := db.Rows[struct{ Name, Setting string }](ctx, tx, "read the settings", `SELECT name, setting FROM pg_settings`)
		f.settings = map[string]string{}
		for _, r := range rows {
			f.settings[r.Name] = r.Setting
		}
		return f.judge(), err
	})
}
