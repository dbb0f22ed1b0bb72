package feed

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// direct runs closures at once.
type direct struct{}

func (direct) Do(ctx context.Context, _ string, fn func(context.Context, store.Tx) error) error {
	return fn(ctx, nil)
}

func (direct) View(ctx context.Context, _ string, fn func(context.Context, store.Tx) error) error {
	return fn(ctx, nil)
}

// longRows has rows of a megabyte waiting, and knows how much was read and has no number.
type longRows struct {
	Store
	names      []string
	left       map[string]int
	last       map[string]uint64
	held, most int
}

var megabyte = make([]byte, 1<<20)

func (s *longRows) Heads(context.Context) ([]Head, error) { return nil, nil }

func (s *longRows) Last(_ context.Context, region string) (uint64, error) {
	return s.last[region], nil
}

func (s *longRows) Waiting(context.Context) (out []string, err error) {
	for _, name := range s.names {
		if s.left[name] > 0 {
			out = append(out, name)
		}
	}
	return out, nil
}

func (s *longRows) Pending(_ context.Context, region string, class Class, limit int) ([]Change, bool, error) {
	if class != Urgent {
		return nil, false, nil
	}
	out := make([]Change, min(limit, s.left[region]))
	for i := range out {
		out[i] = Change{Region: region, Kind: feed.KindTable, Body: megabyte}
	}
	s.held += len(out)
	s.most = max(s.most, s.held)
	return out, false, nil
}

func (s *longRows) Number(_ context.Context, region string, last uint64, in []Change) error {
	s.held -= len(in)
	s.last[region] = last + uint64(len(in))
	if region != "r00" { // to which more comes all the time
		s.left[region] -= len(in)
	}
	return nil
}

// TestLongChangesAreHeldForFewRegions: a table of 20 MB for each of 50 regions would be a
// gigabyte at once. After two regions 40 MB are held, which is beyond 32: the others wait
// for their turn, and get it though the first region never ends.
func TestLongChangesAreHeldForFewRegions(t *testing.T) {
	rows := &longRows{left: map[string]int{}, last: map[string]uint64{}}
	for i := range 50 {
		name := "r" + string(rune('0'+i/10)) + string(rune('0'+i%10))
		rows.names, rows.left[name] = append(rows.names, name), 20
	}
	s := NewSequencer(DefaultConfig(), direct{}, func(store.Tx) Store { return rows }, slog.New(slog.DiscardHandler))
	for range 30 {
		if _, err := s.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if rows.most != 40 {
		t.Errorf("%d MB were held at once, want 40", rows.most)
	}
	if waiting, _ := rows.Waiting(t.Context()); len(waiting) != 1 {
		t.Errorf("still waiting: %v, want r00 alone", waiting)
	}
}

// counted counts how often changes are looked for.
type counted struct {
	queue
	head   atomic.Uint64
	looked atomic.Int64
}

func (s *counted) Heads(context.Context) ([]Head, error) {
	return []Head{{"north", s.head.Load()}}, nil
}

func (s *counted) Waiting(ctx context.Context) ([]string, error) {
	s.looked.Add(1)
	return s.queue.Waiting(ctx)
}

// A quiet feed is asked for its heads; changes are looked for when somebody was woken, when
// another server numbers some, and now and then.
func TestAQuietFeedIsLeftAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := &counted{queue: queue{pending: map[Class][]Change{}}}
		cfg := DefaultConfig()
		s := NewSequencer(cfg, direct{}, func(store.Tx) Store { return st }, slog.New(slog.DiscardHandler))
		s.Start(t.Context())
		defer s.Close()
		pass := func(polls int) int64 {
			before := st.looked.Load()
			time.Sleep(time.Duration(polls)*cfg.Poll + cfg.Poll/2)
			synctest.Wait()
			return st.looked.Load() - before
		}
		pass(strayPolls)
		if n := pass(10*strayPolls - 1); n < 9 || n > 10 {
			t.Errorf("in %d polls changes were looked for %d times", 10*strayPolls, n)
		}
		for what, happens := range map[string]func(){"woken": s.Wake, "another server numbers": func() { st.head.Add(1) }} {
			for pass(0) == 0 { // until it was looked just now
			}
			before := st.looked.Load() // the sequencer may look before pass begins to count
			happens()
			if pass(1); st.looked.Load() == before {
				t.Errorf("%s, and nobody looks", what)
			}
		}
	})
}

// arriving is a queue to which changes come while the sequencer runs.
type arriving struct {
	counted
	arrived atomic.Int64
}

func (s *arriving) Waiting(ctx context.Context) ([]string, error) {
	for range s.arrived.Swap(0) {
		s.pending[Urgent] = append(s.pending[Urgent], Change{Region: "north", Kind: feed.KindNAS})
	}
	return s.counted.Waiting(ctx)
}

func TestAStreamOfChangesSharesItsSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := &arriving{}
		st.pending = map[Class][]Change{}
		s := NewSequencer(DefaultConfig(), direct{}, func(store.Tx) Store { return st }, slog.New(slog.DiscardHandler))
		s.Watched()
		s.Start(t.Context())
		defer s.Close()
		synctest.Wait()
		send := func(changes int, apart time.Duration) (steps int64) {
			before := st.looked.Load()
			for range changes {
				time.Sleep(apart)
				st.arrived.Add(1)
				s.Wake()
				synctest.Wait()
			}
			return st.looked.Load() - before
		}
		if steps := send(10, time.Millisecond); steps != 10 || s.Stats().Rows.Load() != 10 {
			t.Errorf("%d of 10 changes were numbered at once, in %d steps", s.Stats().Rows.Load(), steps)
		}
		if steps := send(1000, 5*time.Millisecond); steps > 150 {
			t.Errorf("a stream of 1000 changes took %d steps", steps)
		}
		time.Sleep(time.Second)
		if got := s.Stats().Rows.Load(); got != 1010 {
			t.Errorf("%d of 1010 changes have numbers", got)
		}
	})
}

func TestAStreamOfSpareMoneySharesItsSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := &counted{queue: queue{pending: map[Class][]Change{}}}
		s := NewSequencer(DefaultConfig(), direct{}, func(store.Tx) Store { return st }, slog.New(slog.DiscardHandler))
		s.Watched()
		s.Start(t.Context())
		defer s.Close()
		steps := func(wake func(), times int, apart time.Duration) int64 {
			synctest.Wait()
			before := st.looked.Load()
			for range times {
				wake()
				time.Sleep(apart)
				synctest.Wait()
			}
			return st.looked.Load() - before
		}
		if n := steps(s.WakeSoon, 20, time.Millisecond); n != 20 {
			t.Errorf("the first 20 payments got %d steps", n)
		}
		if n := steps(s.WakeSoon, 1000, 10*time.Millisecond); n != 40 {
			t.Errorf("ten seconds of payments got %d steps, want 40", n)
		}
		if n := steps(s.Wake, 1, time.Millisecond); n != 1 {
			t.Errorf("an urgent change among them got %d steps", n)
		}
		if n := steps(func() {}, 1, time.Second); n != 1 {
			t.Errorf("the last payments got %d steps", n)
		}
	})
}
