//meridian:norace

package doctor

import (
	"testing"

	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

func TestMain(m *testing.M) { testdb.Main(m) }

func TestReplication(t *testing.T) {
	for name, c := range map[string]struct {
		names, commit         string
		standbys, synchronous int64
		replication, commits  Level
	}{
		"a single server":                   {"", "on", 0, 0, Advice, OK},
		"an asynchronous standby":           {"", "on", 1, 0, Problem, OK},
		"the synchronous standby is gone":   {"*", "on", 0, 0, Problem, OK},
		"only another standby is left":      {"db2", "on", 1, 0, Problem, OK},
		"one standby":                       {"*", "on", 1, 1, Advice, OK},
		"two standbys":                      {"db2", "on", 2, 1, OK, OK},
		"the standbys' state is hidden":     {"db2", "on", 2, -1, Advice, OK},
		"commits do not wait for standbys":  {"db2", "local", 2, 1, OK, Problem},
		"commits do not wait for the disk":  {"", "off", 0, 0, Advice, Problem},
		"local commits without any standby": {"", "local", 0, 0, Advice, OK},
	} {
		f := facts{Standbys: c.standbys, Synchronous: c.synchronous,
			settings: map[string]string{"synchronous_standby_names": c.names, "synchronous_commit": c.commit}}
		if r, commit := f.replication(), f.commit(); r.Level != c.replication || commit.Level != c.commits {
			t.Errorf("%s: got %+v and %+v, want %s and %s", name, r, commit, c.replication, c.commits)
		}
	}
}

// The tests' server has the settings of the embedded one, except that it does not sync.
func TestExamineARealServer(t *testing.T) {
	db, err := cockroach.Open(t.Context(), testdb.New(t), cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	findings, err := Examine(t.Context(), db)
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]Level{"role": OK, "privileges": OK, "commit functions": OK, "server_encoding": OK, "collation": OK,
		"pooler": OK, "shared_buffers": OK, "max_pred_locks_per_page": OK, "fsync": Problem, "replication": Advice}
	for _, f := range findings {
		if level, listed := want[f.Check]; listed && f.Level != level || (f.Level == OK) != (f.Change == "") {
			t.Errorf("%+v, want %s", f, level)
		}
	}
	if len(findings) < len(want) && len(findings) != 1 { // CockroachDB gets one
		t.Errorf("only %d checks ran", len(findings))
	}
}
