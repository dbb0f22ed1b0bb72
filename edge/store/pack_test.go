package store

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"reflect"
	"sync"
	"testing"
	"testing/synctest"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/canon"
	"meridian/replication/raftnode"
)

func reports(n int) (raws [][]byte) {
	for i := range n {
		raws = append(raws, command.Encode(session(i, command.Stop, 1000)))
	}
	return raws
}

func TestAnEntryIsPackedWhereThatMakesItShorter(t *testing.T) {
	noise := make([]byte, 2*packFrom)
	rand.Read(noise)
	var r entryReader
	for _, c := range []struct {
		name      string
		commands  [][]byte
		may, want bool
	}{
		{"many", reports(300), true, true},
		{"fewer, in the same memory", reports(100), true, true},
		{"below the level", reports(300), false, false},
		{"few", reports(2), true, false},
		{"noise", [][]byte{command.Encode(&command.Configure{Region: string(noise)})}, true, false},
		{"the longest", [][]byte{command.Encode(&command.Configure{Region: string(make([]byte, canon.MaxBytes-100))})}, true, true},
	} {
		entry, plain := logEntry(c.commands, c.may), command.EncodeBatch(c.commands)
		if (entry[0] == packed) != c.want || c.want && len(entry) >= len(plain) {
			t.Errorf("%s: format %#x, %d octets of %d", c.name, entry[0], len(entry), len(plain))
		}
		got, err := r.read(entry)
		if want, _ := command.DecodeBatch(plain); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: read back as others: %v", c.name, err)
		}
	}
}

func FuzzEntry(f *testing.F) {
	whole := logEntry(reports(40), true)
	for _, entry := range [][]byte{nil, {packed}, whole, whole[:len(whole)-1], binary.AppendUvarint([]byte{packed}, 1<<31)} {
		f.Add(entry)
	}
	f.Fuzz(func(t *testing.T, entry []byte) {
		if _, err := new(entryReader).read(entry); err != nil && !errors.Is(err, canon.ErrCorrupt) && !errors.Is(err, command.ErrUnknown) {
			t.Fatal(err)
		}
	})
}

// Nodes that cannot do the level cannot read a packed entry. One that can reads both kinds at a restart,
// and so does who looks at its directory.
func TestEntriesArePackedFromTheirLevelOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		m := c.leader()
		m.found()
		stops := func(from int) {
			var wg sync.WaitGroup
			for i := range 500 {
				wg.Go(func() { m.do(session(from+i, command.Stop, 1000)) })
			}
			wg.Wait()
		}
		m.do(&command.SetLevel{Level: command.LevelPacked - 1})
		stops(0)
		m.do(&command.SetLevel{Level: command.LevelPacked})
		raised := m.store.Raft().LastIndex()
		stops(500)
		var hash [32]byte
		m.state(func(s *fsm.State) { hash = s.Hash() })
		m.stop()

		o, err := raftnode.OpenOffline(m.dir, testRing(t))
		if err != nil {
			t.Fatal(err)
		}
		long := map[[2]bool]int{} // by whether the level was raised, and it is packed
		err = o.Entries(1, func(index, _ uint64, entry []byte) error {
			if entry[0] == packed || len(entry) >= 2*packFrom {
				long[[2]bool{index > raised, entry[0] == packed}]++
			}
			return nil
		})
		if err = errors.Join(err, o.Close()); err != nil || len(long) != 2 || long[[2]bool{false, false}] == 0 || long[[2]bool{true, true}] == 0 {
			t.Fatalf("long entries: %v, %v", long, err)
		}
		if c.offline()[m.id].StateHash != hash {
			t.Error("its directory has another state")
		}
		c.start(m)
		c.leader()
		m.do(&command.Audit{})
		if spent, _ := m.spent(); spent != 1000*1000 {
			t.Errorf("spent %d after a restart", spent)
		}
	})
}
