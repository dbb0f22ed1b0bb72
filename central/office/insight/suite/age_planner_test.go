package suite_test

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/db"
)

// What a statement reads depends on its plan. For tables of a few pages, PostgreSQL chooses the plan by dead rows and
// by the order of random ids, which differ from run to run. Here it plans for many customers, and by rows alone.

// plannerSettings makes the cost of a plan the number of rows that it reads through indexes.
func plannerSettings() map[string]string {
	return map[string]string{
		"enable_seqscan": "off", "enable_hashjoin": "off", "enable_mergejoin": "off", "jit": "off",
		"seq_page_cost": "0", "random_page_cost": "0", "cpu_tuple_cost": "1", "cpu_index_tuple_cost": "1",
		"max_parallel_workers_per_gather": "0",
	}
}

const (
	ofCentre = `relnamespace = 'public'::REGNAMESPACE`

	// forgetIDs leaves of a column of ids only the share of distinct values, which stays the same as customers are added.
	forgetIDs = `UPDATE pg_statistic SET stakind1 = 0, stakind2 = 0, stakind3 = 0, stakind4 = 0, stakind5 = 0,
			stadistinct = CASE WHEN stadistinct > 0 THEN -stadistinct / reltuples ELSE stadistinct END
		FROM pg_attribute JOIN pg_class AS c ON c.oid = attrelid
		WHERE (attrelid, attnum) = (starelid, staattnum) AND ` + ofCentre + ` AND atttypid = 'TEXT'::REGTYPE
			AND (stadistinct < 0 OR attname IN ('account', 'customer', 'subscription'))`

	multiplyRows = `UPDATE pg_class SET reltuples = reltuples * 10000 WHERE reltuples > 0 AND ` + ofCentre
)

// administer runs statements that are not the product's, on a connection of their own.
func (w *ageWorld) administer(statements ...string) {
	conn := must(pgx.Connect(w.T.Context(), w.Config.StoreURL))
	defer func() { _ = conn.Close(context.WithoutCancel(w.T.Context())) }()
	for _, sql := range statements {
		must(conn.Exec(w.T.Context(), sql))
	}
}

func (w *ageWorld) tables() []string {
	return w.Texts(`SELECT table_name::TEXT FROM information_schema.tables
		WHERE table_schema = 'public' AND table_type = 'BASE TABLE'`)
}

// stopAutovacuum keeps it from replacing the statistics.
func (w *ageWorld) stopAutovacuum() {
	w.administer(db.Column(w.tables(), func(table string) string {
		return `ALTER TABLE ` + table + ` SET (autovacuum_enabled = false)`
	})...)
}

// analyze gives the planner the statistics of 10 000 times as many customers.
func (w *ageWorld) analyze() {
	w.administer(`DELETE FROM pg_statistic WHERE starelid IN (SELECT oid FROM pg_class WHERE `+ofCentre+`)`,
		`ANALYZE `+strings.Join(w.tables(), ", "), forgetIDs, multiplyRows)
}
