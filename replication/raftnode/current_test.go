package raftnode

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// A follower is current as of the last time that its leader named an index which it has applied.
func TestAFollowerIsCurrentOnceItHasWhatWasCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLed(t, nil)
		says := func(committed uint64) time.Time {
			var out raft.AppendEntriesResponse
			if err := l.by.AppendEntries("n1", "n1", &raft.AppendEntriesRequest{RPCHeader: l.head, Term: 1, LeaderCommitIndex: committed}, &out); err != nil {
				t.Fatal(err)
			}
			return time.Now()
		}
		want := func(when string, at time.Time) {
			t.Helper()
			time.Sleep(time.Second + time.Millisecond) // virtual time; off the member's 50 ms beat, so that it sees no half-done step
			if got := l.CurrentAt(); !got.Equal(at) {
				t.Errorf("%s: current at %v, want %v", when, got, at)
			}
		}
		l.snapshot(12)
		says(0)
		want("after a heartbeat", time.Time{})
		first := says(20)
		want("with 12 of 20", time.Time{})
		l.sends(12, 19)
		second := says(22)
		want("with 19 of 20", time.Time{})
		l.sends(19, 20)
		says(25)
		want("with 20 of 25", first)
		l.sends(20, 23)
		says(25)
		want("with 23 of 25", second)
		l.sends(23, 25)
		last := says(25)
		want("with all", last)
		says(0)
		want("after another heartbeat", last)
	})
}

func TestALeaderIsCurrentOnceItHasAppliedItsLog(t *testing.T) {
	c := newCluster(t, 1, nil)
	m := c.leader()
	c.apply(m, "a")
	c.stop(m)
	g := &gated{open: make(chan struct{})}
	n, err := Open(m.cfg, g)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	var seen *word
	for range 3 {
		eventually(t, "it leads, and looks again", func() bool { return n.currency.told.Load() != seen })
		seen = n.currency.told.Load()
	}
	if at := n.CurrentAt(); !at.IsZero() {
		t.Errorf("current at %v, and the state machine has nothing", at)
	}
	close(g.open)
	eventually(t, "it is current", func() bool { return n.CurrentAt().After(seen.at) })
}
