package doctor

import (
	"context"
	"fmt"
	"maps"
	"testing"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
	"meridian/internal/pure/journal"
)

// The tables have only the columns of 0.1.0 that the check reads.
func TestRegionsBelowTheGateAreAProblem(t *testing.T) {
	database, err := cockroach.Open(t.Context(), testdb.New(t), cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer database.Close()
	exec := func(sql string, args ...any) {
		t.Helper()
		err := database.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
			_, err := db.Exec(ctx, tx, "set up", sql, args...)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	expect := func(when string, want map[string]Level) {
		t.Helper()
		findings, err := store.Read(t.Context(), database, "test", examineRegions)
		got := map[string]Level{}
		for _, f := range findings {
			got[f.Check] = f.Level
		}
		if err != nil || !maps.Equal(got, want) {
			t.Errorf("%s: %+v, %v; want %v", when, findings, err, want)
		}
	}
	expect("before meridian init", nil)

	exec(`CREATE TABLE regions (name TEXT, epoch INT8, revoked BOOL)`)
	exec(`CREATE TABLE epochs (region TEXT, epoch INT8, seq INT8)`)
	exec(`CREATE TABLE ledger_entries (region TEXT, epoch INT8, seq INT8, kind INT2, raw BYTEA)`)
	exec(`INSERT INTO regions VALUES ('five', 1, false), ('eight', 1, false), ('nine', 1, false), ('new', 1, false),
		('closed', 1, true), ('unheard', 1, false)`)
	exec(`INSERT INTO epochs SELECT name, 1, CASE name WHEN 'unheard' THEN 0 ELSE 2 END FROM regions`)
	for region, detail := range map[string]string{
		"five": "", "closed": "", "eight": journal.LevelDetail(8), "nine": journal.LevelDetail(9),
	} {
		mark := journal.Entry{
			Region: region, Epoch: 1, Seq: 2, At: 7200e6, Kind: journal.KindWatermark, Quantity: 3600, Detail: detail,
		}
		exec(`INSERT INTO ledger_entries VALUES ($1, 1, 2, $2, $3)`, region, int16(mark.Kind), mark.Encode())
	}
	want := map[string]Level{"region five": Problem, "region eight": Problem, "region nine": OK, "region new": Advice}
	expect("without reports", want)

	exec(`CREATE TABLE fleet_reports (name TEXT, kind TEXT, report JSONB)`)
	exec(`INSERT INTO fleet_reports VALUES ('eight', 'region', '{"level":9}'), ('new', 'region', '{"level":8}')`)
	want["region eight"], want["region new"] = OK, Problem
	expect("with reports", want)

	const nodes = `{"level":9,"nodes":[{"name":"a","site":"east","responds":true},{"name":"b","site":"west","responds":true},
		{"name":"c","site":"%s","responds":true}]}`
	exec(`UPDATE fleet_reports SET report = $1::JSONB WHERE name = 'eight'`, fmt.Sprintf(nodes, "centre"))
	exec(`INSERT INTO fleet_reports VALUES ('nine', 'region', $1::JSONB)`, fmt.Sprintf(nodes, "east"))
	want["sites of eight"], want["sites of nine"] = OK, Advice
	expect("with sites", want)
}
