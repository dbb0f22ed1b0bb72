package books

import (
	"context"
	"fmt"
	"sync"
	"time"

	"meridian/central/internal/corerows"
	"meridian/central/office/db"
	"meridian/central/office/entities"
	"meridian/central/office/projection"
	"meridian/central/store"
)

const (
	// keptFrom is the number of customers from which month ends are computed in the background, and kept.
	keptFrom = 2000
	// restFactor is how much longer a month end is kept than it took, before a reader has it computed again.
	restFactor = 20
)

// keptEnd is the last result for an open month.
type keptEnd struct {
	end      *monthEnd
	turnover string // of the books up to its day, before it was computed
	err      error
	renewAt  time.Time
	done     chan struct{} // nil unless it is being computed
}

type keptEnds struct {
	sync.Mutex
	byMonth map[string]*keptEnd
	queue   chan string // of days
}

// openEnds returns the month ends of days in open months, or fewer if they are not ready in time.
func (s *service) openEnds(ctx context.Context, days []string, wait time.Duration) (out []*monthEnd, _ error) {
	if len(days) == 0 {
		return nil, nil
	}
	size, err := store.Read(ctx, s.Reports, "books.size", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Value[int64](ctx, tx, "count customers",
			`SELECT count(*) FROM (SELECT 1 FROM `+corerows.CustomerTimes+` AS c LIMIT $1) AS few`, keptFrom)
	})
	if err != nil {
		return nil, err
	}
	patience, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	get := s.computeEnd
	if size >= keptFrom {
		get = func(ctx context.Context, day string) (*monthEnd, error) { return s.keptEnd(ctx, day, patience.Done()) }
	} else if current := projection.Await(patience, s.DB) == nil; !current {
		return nil, ctx.Err()
	}
	for _, day := range days {
		e, err := get(ctx, day)
		if err != nil {
			return nil, err
		}
		if e != nil {
			out = append(out, e)
		}
	}
	return out, nil
}

// turnover changes with everything that is booked up to a day, and when a region gets another legal entity.
func (s *service) turnover(ctx context.Context, day string) (string, error) {
	return store.Read(ctx, s.Reports, "books.turnover", func(ctx context.Context, tx store.Tx) (string, error) {
		directory, err := entities.All(ctx, tx)
		if err != nil {
			return "", err
		}
		regions := db.Column(directory, func(e entities.Entity) []string { return e.Regions })
		debits, err := db.Value[string](ctx, tx, "sum the turnover",
			`SELECT coalesce(sum(debit), 0)::TEXT FROM book_totals WHERE day <= $1`, day)
		return fmt.Sprint(debits, regions), err
	})
}

// keptEnd returns a result that is still right, or nil if there is none by the timeout. Today's figures change all the
// time, so any result of today will do.
func (s *service) keptEnd(ctx context.Context, day string, timeout <-chan struct{}) (*monthEnd, error) {
	turnover, err := s.turnover(ctx, day)
	if err != nil {
		return nil, err
	}
	s.kept.Lock()
	defer s.kept.Unlock()
	k := s.kept.byMonth[monthOf(day)]
	if k == nil {
		k = &keptEnd{}
		s.kept.byMonth[monthOf(day)] = k
	}
	usable := func() bool { return k.end != nil && k.end.Day == day && (k.turnover == turnover || day == s.today()) }
	if k.done == nil && (!usable() || s.Wall().After(k.renewAt)) {
		k.done = make(chan struct{})
		s.kept.queue <- day // it has room for every month
	}
	if done := k.done; done != nil && (!usable() || k.turnover != turnover) {
		s.kept.Unlock()
		select {
		case <-done:
		case <-timeout:
		}
		s.kept.Lock()
	}
	if !usable() {
		return nil, k.err
	}
	return k.end, nil
}

// renewEnds computes one month end at a time.
func (s *service) renewEnds(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case day := <-s.kept.queue:
			began := s.Wall()
			fresh, err := s.renewEnd(ctx, day)
			fresh.err, fresh.renewAt = err, began.Add(restFactor*s.Wall().Sub(began))
			s.kept.Lock()
			k := s.kept.byMonth[monthOf(day)]
			close(k.done)
			*k = fresh
			s.kept.Unlock()
		}
	}
}

func (s *service) renewEnd(ctx context.Context, day string) (k keptEnd, err error) {
	if k.turnover, err = s.turnover(ctx, day); err != nil {
		return k, err
	}
	if err := projection.Await(ctx, s.DB); err != nil {
		return k, err
	}
	k.end, err = s.computeEnd(ctx, day)
	return k, err
}
