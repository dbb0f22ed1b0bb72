package store

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
	"meridian/replication/disk"
)

// Who takes the ledger in small portions gets what is in it, and has each frame read once.
func TestEntriesInPortions(t *testing.T) { synctest.Test(t, entriesInPortions) }

func entriesInPortions(t *testing.T) {
	var reads atomic.Int64
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			if op == disk.Read && strings.HasSuffix(path, segmentSuffix) {
				reads.Add(1)
			}
			return do()
		}
	})
	m := c.leader()
	m.found()
	for i := range 10 {
		m.do(session(i, command.Stop, 10))
	}
	all, end, err := m.store.Entries(0, journal.Hash{}, 1000, 1<<20)
	if err != nil || len(all) < 20 {
		t.Fatalf("%d entries, %v", len(all), err)
	}
	frames := 0
	if err := m.store.live.Load().adapter.segments.frames(1, 1, func(frame, []byte, []verify.RawEntry) (bool, error) { frames++; return true, nil }); err != nil {
		t.Fatal(err)
	}
	reads.Store(0)
	var got []verify.RawEntry
	var head journal.Hash
	take := func(after uint64, most int) {
		t.Helper()
		part, next, err := m.store.Entries(after, head, most, 1<<20)
		if err != nil || len(part) == 0 || len(part) > most {
			t.Fatalf("after entry %d: %d entries, %v", after, len(part), err)
		}
		got, head = append(got[:after], part...), next
	}
	for len(got) < len(all) {
		take(uint64(len(got)), 1)
	}
	same := func() bool {
		return head == end && slices.EqualFunc(got, all, func(a, b verify.RawEntry) bool { return a.Seq == b.Seq && string(a.Raw) == string(b.Raw) })
	}
	if n := reads.Load(); !same() || n > int64(2*frames) { // a file is opened, and read
		t.Errorf("one by one: the same %t, %d reads for %d frames", same(), n, frames)
	}
	head = journal.Hash{}
	take(0, 2) // a stream that begins anew goes back
	for len(got) < len(all) {
		take(uint64(len(got)), 3)
	}
	if !same() {
		t.Error("from the beginning again, by threes: other entries")
	}
}
