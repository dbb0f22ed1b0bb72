package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/replication/forward"
)

// The longest row that the centre sends fits a message to the leader, in its command.
func TestTheLongestRowReachesTheLeader(t *testing.T) {
	c := &command.Feed{Rows: []feed.Row{{Number: 1 << 62, Kind: feed.KindOffering, ID: strings.Repeat("x", 1024), Version: 1 << 62, Body: make([]byte, feed.MaxBody)}}}
	if n, most := len(command.Encode(c)), forward.DefaultConfig().MaxBytes; n > most {
		t.Fatalf("%d octets, a message takes %d", n, most)
	}
}

// TestCloseUnderLoad: whatever raft's queues hold when the store is closed, every
// command ends, and ends once.
func TestCloseUnderLoad(t *testing.T) { synctest.Test(t, closeUnderLoad) }

func closeUnderLoad(t *testing.T) {
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Raft.Heartbeat, cfg.Raft.Election, cfg.Raft.LeaderLease = 50*time.Millisecond, 50*time.Millisecond, 50*time.Millisecond
	})
	m := c.members[0]
	for round := range 8 {
		c.leader()
		st := m.store
		var asked, answered, applied atomic.Int64
		var wg sync.WaitGroup
		for range 64 {
			wg.Go(func() {
				for over := false; !over; {
					once := make(chan error, 2)
					asked.Add(1)
					st.Propose(&command.Audit{}, func(_ command.Result, err error) {
						answered.Add(1)
						once <- err
					})
					switch err := <-once; {
					case err == nil:
						applied.Add(1)
					case errors.Is(err, ErrClosed):
						over = true
					default:
						t.Errorf("round %d: %v", round, err)
						over = true
					}
				}
			})
		}
		eventually(t, "the load is on", func() bool { return applied.Load() > 500 })
		m.stop()
		wg.Wait()
		if asked.Load() != answered.Load() {
			t.Fatalf("round %d: %d commands, %d answers", round, asked.Load(), answered.Load())
		}
		c.start(m)
	}
}

// closes is a store's context that ends between the first look at it and the next.
type closes struct {
	context.Context
	looks int
}

func (c *closes) Err() error {
	if c.looks++; c.looks > 1 {
		return context.Canceled
	}
	return nil
}

func TestCommandThatComesAsTheStoreClosesIsAnswered(t *testing.T) {
	s := &Store{cfg: DefaultConfig(), queue: make(chan *pending, 1), ctx: &closes{Context: t.Context()}}
	var got []error
	s.Propose(&command.Audit{}, func(_ command.Result, err error) { got = append(got, err) })
	if len(got) != 1 || got[0] != ErrClosed {
		t.Fatalf("answers: %v", got)
	}
}

func TestBatchIsBoundedByOctets(t *testing.T) {
	s := &Store{cfg: DefaultConfig(), queue: make(chan *pending, 10), slots: make(chan struct{}, 4), ctx: t.Context()}
	const half = batchBytes / 2
	sizes := []int{100, half, half - 100, 1, 2 * batchBytes, batchBytes, 7}
	for _, n := range sizes {
		s.enqueue(&pending{raw: make([]byte, n)})
	}
	var got [][]int
	for first := <-s.queue; first != nil; {
		items, rest := s.gather(first)
		var batch []int
		for _, p := range items {
			batch = append(batch, len(p.raw))
		}
		if first = rest; first == nil && len(s.queue) > 0 {
			first = <-s.queue
		}
		got = append(got, batch)
	}
	want := [][]int{{100, half, half - 100}, {1}, {2 * batchBytes}, {batchBytes}, {7}}
	if !slices.EqualFunc(got, want, slices.Equal[[]int]) {
		t.Fatalf("batches of %v, want %v", got, want)
	}
}

// strict refuses batches with a command of its liking, as a limit on messages does.
type strict struct {
	Forwarder
	refuses []byte
	calls   int
	taken   [][]byte
}

func (f *strict) Propose(_ context.Context, _ string, cmds [][]byte) ([]forward.Result, error) {
	f.calls++
	for _, c := range cmds {
		if bytes.Equal(c, f.refuses) {
			return nil, fmt.Errorf("%w: %w", forward.ErrNotSent, forward.ErrInvalid)
		}
	}
	f.taken = append(f.taken, cmds...)
	out := forward.Same(len(cmds), forward.Result{Value: command.Result{}.Encode()})
	for i, c := range cmds {
		switch string(c) {
		case "unreadable":
			out[i] = forward.Result{Code: forward.CodeInvalid}
		case "busy":
			out[i] = forward.Result{Code: forward.CodeBusy}
		}
	}
	return out, nil
}

func TestOnlyTheCommandToBlameForARefusalFails(t *testing.T) {
	f := &strict{refuses: []byte("too long")}
	s := &Store{cfg: DefaultConfig(), forward: f}
	answers := map[string]error{}
	var items []*pending
	for _, raw := range []string{"a", "b", "too long", "c", "unreadable", "d", "busy"} {
		items = append(items, &pending{raw: []byte(raw), done: func(_ command.Result, err error) {
			if _, again := answers[raw]; again {
				t.Errorf("%s was answered twice", raw)
			}
			answers[raw] = err
		}})
	}
	if err := s.passTo(t.Context(), "leader", items); !errors.Is(err, forward.ErrBusy) {
		t.Fatalf("what is left: %v", err)
	}
	for raw, want := range map[string]error{"a": nil, "b": nil, "c": nil, "d": nil, "too long": forward.ErrInvalid, "unreadable": forward.ErrInvalid} {
		if got, ok := answers[raw]; !ok || !errors.Is(got, want) {
			t.Errorf("%s: answered %v with %v, want %v", raw, ok, got, want)
		}
	}
	if len(answers) != 6 || items[6].done == nil {
		t.Errorf("answers %v: only the one that is busy is to be tried again", answers)
	}
	if len(f.taken) != 6 {
		t.Errorf("the leader was asked for %q", f.taken)
	}
}

// TestFollowerDoesNotPassOnWhatCameFromAnother: two nodes that each take the other
// for the leader would send a command to and fro until its time is over.
func TestFollowerDoesNotPassOnWhatCameFromAnother(t *testing.T) {
	synctest.Test(t, followerDoesNotPassOnWhatCameFromAnother)
}

func followerDoesNotPassOnWhatCameFromAnother(t *testing.T) {
	c := newCluster(t, 3)
	c.leader().found()
	var follower *member
	eventually(t, "a follower knows the leader", func() bool {
		lead := c.leader()
		follower = c.followers(lead)[0]
		id, _ := follower.store.Raft().Leader()
		return id == lead.id
	})
	var own, foreign error
	raw := command.Encode(&command.Audit{})
	follower.store.send([]*pending{
		{raw: raw, local: true, done: func(_ command.Result, err error) { foreign = err }},
		{raw: raw, done: func(_ command.Result, err error) { own = err }},
	})
	if own != nil || !errors.Is(foreign, forward.ErrNotLeader) {
		t.Fatalf("own: %v, from another node: %v", own, foreign)
	}
	unknown := errors.New("leadership lost while committing")
	follower.store.retry(&pending{local: true, deadline: time.Now().Add(time.Minute), done: func(_ command.Result, err error) { foreign = err }}, unknown)
	if toForward(command.Result{}, foreign).Code != forward.CodeOutcomeUnknown {
		t.Fatalf("its outcome is unknown, and it ended with %v", foreign)
	}
}

func TestTooLongCommandIsRefused(t *testing.T) {
	s := &Store{cfg: DefaultConfig(), queue: make(chan *pending, 1), ctx: t.Context()}
	var got error
	s.Propose(&command.Configure{Region: string(make([]byte, 17<<20))}, func(_ command.Result, err error) { got = err })
	if !errors.Is(got, forward.ErrInvalid) || len(s.queue) != 0 {
		t.Fatalf("got %v, %d in the queue", got, len(s.queue))
	}
}

// A batch leaves at once while nothing is on the way. Behind others it fills until they
// are through, it is full, or its time is over; and for some time behind one of many commands.
func TestBatchFillsWhileOthersAreOnTheWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := DefaultConfig()
		cfg.BatchMax = 10
		s := &Store{cfg: cfg, queue: make(chan *pending, 100), slots: make(chan struct{}, 4), wake: make(chan struct{}, 1), ctx: t.Context()}
		next := func(during func()) (int, time.Duration) {
			began := time.Now()
			go during()
			first := &pending{raw: []byte("first")}
			s.linger(first)
			items, _ := s.gather(first)
			synctest.Wait()
			s.wakeBatch() // what is left of another time does no harm
			return len(items), time.Since(began)
		}
		come := func(n int) {
			for range n {
				time.Sleep(time.Millisecond)
				s.enqueue(&pending{raw: []byte("more")})
			}
		}
		s.slots <- struct{}{} // its own
		if n, took := next(func() {}); n != 1 || took != 0 {
			t.Errorf("alone: %d after %s", n, took)
		}
		s.slots <- struct{}{} // another's, of many commands, which is through at once
		if n, took := next(func() { go s.free(crowd, time.Now()); come(3) }); n < 2 || n > 3 || took != cfg.Spacing {
			t.Errorf("on a busy node: %d after %s", n, took)
		}
		time.Sleep(cfg.Linger)
		for len(s.queue) > 0 {
			<-s.queue
		}
		for commands, want := range map[int]time.Duration{3 * crowd: cfg.Spacing * 3 / 2, 100 * crowd: cfg.Linger} {
			s.slots <- struct{}{}
			began := time.Now()
			if s.free(commands, began); time.Since(began) != want {
				t.Errorf("behind %d commands: after %s", commands, time.Since(began))
			}
		}
		s.slots <- struct{}{} // another's, of few
		if n, took := next(func() { come(2); time.Sleep(time.Millisecond / 2); s.free(crowd-1, time.Now()) }); n != 3 || took != 5*time.Millisecond/2 {
			t.Errorf("until the other is through: %d after %s", n, took)
		}
		s.slots <- struct{}{}
		s.writing.Store(true)
		if n, took := next(func() { s.free(1, time.Now()) }); n != 1 || took != cfg.Spacing {
			t.Errorf("beside a snapshot: %d after %s", n, took)
		}
		s.slots <- struct{}{}
		if n, took := next(func() { come(3) }); n != 4 || took != cfg.Linger {
			t.Errorf("behind a slow one: %d after %s", n, took)
		}
		if n, took := next(func() {
			for range 9 {
				s.enqueue(&pending{raw: []byte("more")})
			}
		}); n != 10 || took != 0 {
			t.Errorf("full: %d after %s", n, took)
		}
	})
}
