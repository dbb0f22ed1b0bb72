package store

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
)

// hash is that of the member's whole state.
func (m *member) hash() (h journal.Hash) {
	m.state(func(s *fsm.State) { h = s.Report().StateHash })
	return h
}

// rotten changes some octets of a file, or cuts it off, anywhere.
func rotten(r *rand.Rand, path string) (what string, err error) {
	b, err := os.ReadFile(path)
	if err != nil || len(b) == 0 {
		return "is empty", err
	}
	if at := r.IntN(len(b)); r.IntN(3) == 0 {
		return fmt.Sprint("cut off at ", at), os.Truncate(path, int64(at))
	}
	n := 1 + r.IntN(8)
	what = "changed at"
	for range n {
		at := r.IntN(len(b))
		b[at] ^= byte(1 + r.IntN(255))
		what = fmt.Sprint(what, " ", at)
	}
	return what, os.WriteFile(path, b, 0o600)
}

// Whatever rots in a stopped node's directory, the node heals or is refused by name, with what
// to do. It never has other money than the others.
//
//meridian:deep
func TestRotHealsOrIsRefusedByName(t *testing.T) { synctest.Test(t, rotHealsOrIsRefusedByName) }

func rotHealsOrIsRefusedByName(t *testing.T) {
	c, lead := backlogged(t, 3)
	m := c.followers(lead)[0]
	for i := range 30 {
		lead.do(session(100+i, command.Stop, 1_000_000))
	}
	sameApplied(t, c.members...)
	m.stop()
	whole := m.dir
	rounds := 4
	if testing.Short() {
		rounds = 2
	}
	for _, kind := range []string{"segments/*.seg", "snapshots/*/state.bin", "snapshots/*/meta.json", "log/*.wal", "log/wal-meta.?", "log/end.mark", "node.json"} {
		healed := 0
		for seed := range uint64(rounds) {
			r := rand.New(rand.NewPCG(seed, 7))
			m.dir = t.TempDir()
			if err := os.CopyFS(m.dir, os.DirFS(whole)); err != nil {
				t.Fatal(err)
			}
			names, err := filepath.Glob(filepath.Join(m.dir, kind))
			if err != nil || len(names) == 0 {
				t.Fatalf("%s: %v", kind, err)
			}
			name := names[r.IntN(len(names))]
			what, err := rotten(r, name)
			if err != nil {
				t.Fatal(err)
			}
			what = fmt.Sprintf("seed %d: %s %s", seed, strings.TrimPrefix(name, m.dir), what)
			if err := c.open(m); err != nil {
				refusedByName(t, what, m.dir, err)
				continue
			}
			healed++
			eventually(t, what+": it has the ledger and the state of the others", func() bool { return m.whole() && m.hash() == lead.hash() })
			m.stop()
		}
		t.Logf("%s: %d of %d healed", kind, healed, rounds)
	}
}

// refusedByName wants the part of the directory that is damaged, and what to do.
func refusedByName(t *testing.T, what, dir string, err error) {
	t.Helper()
	for _, remedy := range []string{"empty this node's directory", "let it join again", "restore the", "use the program that wrote it", "give each node its own directory", "set raft_log to"} {
		if strings.Contains(err.Error(), remedy) {
			return
		}
	}
	t.Errorf("%s: %v\nsays nothing of what to do", what, err)
}
