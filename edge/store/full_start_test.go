package store

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/replication/disk"
)

// A node that is started while its disk is full starts, and goes on once there is room with all
// that it had acknowledged.
//
//meridian:deep
func TestStartOnAFullDisk(t *testing.T) { synctest.Test(t, startOnAFullDisk) }

func startOnAFullDisk(t *testing.T) {
	c := newClusterOf(t, 1, small(t))
	m := c.leader()
	m.found()
	b := &tally{c: c}
	for range 50 {
		if !b.try(m, 15*time.Second) {
			t.Fatal("not acknowledged")
		}
	}
	m.stop()
	free := fillUp(t, m)
	if err := c.open(m); err != nil {
		t.Fatalf("it does not start: %v", err)
	}
	free()
	eventually(t, "it goes on", func() bool { return m.cause() == disk.None && b.try(m, 5*time.Second) })
	b.settle()
}

// A node that is started below the reserve cannot commit anything, and still shows all that its log holds.
func TestStartBelowTheReserve(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		virtual(t, fmt.Sprint(nodes), func(t *testing.T) {
			var full atomic.Value
			full.Store("")
			c := newClusterOf(t, nodes, func(cfg *Config) {
				cfg.Disk.Room = func(dir string) (uint64, uint64, error) {
					if full.Load() == dir {
						return 0, 1 << 41, nil
					}
					return 1 << 40, 1 << 41, nil
				}
			})
			m := c.leader()
			m.found()
			b := &tally{c: c}
			for i := range 20 {
				if i == 10 {
					m.snapshot()
				}
				if !b.try(m, 15*time.Second) {
					t.Fatal("not acknowledged")
				}
			}
			seq := func() (seq uint64) {
				m.state(func(s *fsm.State) { seq = s.Seq })
				return seq
			}
			want := seq()
			m.stop()
			full.Store(m.dir)
			if err := c.open(m); err != nil {
				t.Fatalf("it does not start: %v", err)
			}
			eventually(t, "the replica has the whole log", func() bool { return seq() == want && m.store.ShortOfDisk() != nil })
			full.Store("")
			eventually(t, "it goes on", func() bool { return m.store.ShortOfDisk() == nil && b.try(m, 5*time.Second) })
			b.settle()
		})
	}
}

// A follower with room learns that the leader has none.
func TestFollowerKnowsOfALowLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Store
		s.noteRefusal(toForward(command.Result{}, ErrBusy))
		if err := s.ShortOfDisk(); err != nil {
			t.Errorf("after a full queue: %v", err)
		}
		s.noteRefusal(toForward(command.Result{}, fmt.Errorf("%w; free space", ErrDiskLow)))
		if s.ShortOfDisk() == nil {
			t.Error("the leader's refusal was not noticed")
		}
		time.Sleep(leaderLowFor)
		if err := s.ShortOfDisk(); err != nil {
			t.Errorf("later: %v", err)
		}
	})
}
