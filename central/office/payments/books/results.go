package books

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/projection"
)

const (
	// keptFrom is the number of customers from which a job computes the month ends and keeps them.
	keptFrom = 2000
	// restFactor is how much longer a month end is kept than it took, before a reader has it computed again.
	restFactor = 20
	// quietRest is the least rest while nothing is booked. Other things, such as tax settings, rarely change the figures.
	quietRest = time.Minute
	// endsWait is how long a report waits for that job. It then says that it is behind.
	endsWait  = time.Second
	pollEvery = 100 * time.Millisecond
)

// Kinds of results.
const (
	endResult    = "end"
	checksResult = "checks"
)

// result is a row of book_results: what the job last computed for an open month. Its zero value stands for none.
type result struct {
	Turnover         string // of the books up to its day, before it was computed
	BeganAt, EndedAt time.Time
	Result           struct {
		End    *monthEnd     `json:"end,omitempty"`
		Checks []periodCheck `json:"checks,omitempty"`
	}

	current bool // the books still have that turnover
}

func (r result) took() time.Duration { return r.EndedAt.Sub(r.BeganAt) }

// rested reports whether the result is old enough to be computed again.
func (r result) rested(now time.Time) bool {
	rest := restFactor * r.took()
	if r.current {
		rest = max(rest, quietRest)
	}
	return now.Sub(r.BeganAt) > rest
}

// endOf returns the month end of a day, or nil if it is not right any more. Today's figures change all the time, so any
// result of today will do.
func (r result) endOf(day, today string) *monthEnd {
	if e := r.Result.End; e != nil && e.Day == day && (r.current || day == today) {
		return e
	}
	return nil
}

// readTurnover returns a text that changes with everything that is booked up to a day, and when a region gets another
// legal entity.
func readTurnover(ctx context.Context, tx store.Tx, day string) (string, error) {
	directory, err := entities.All(ctx, tx)
	if err != nil {
		return "", err
	}
	regions := db.Column(directory, func(e entities.Entity) []string { return e.Regions })
	debits, err := db.Value[string](ctx, tx, "sum the turnover",
		`SELECT coalesce(sum(debit), 0)::TEXT FROM book_totals WHERE day <= $1`, day)
	return fmt.Sprint(debits, regions), err
}

func (s *service) turnover(ctx context.Context, day string) (string, error) {
	return store.Read(ctx, s.Reports, "books.turnover", func(ctx context.Context, tx store.Tx) (string, error) {
		return readTurnover(ctx, tx, day)
	})
}

// readResult returns the result of a kind for the month of a day.
func (s *service) readResult(ctx context.Context, kind, day string) (result, error) {
	return store.Read(ctx, s.Reports, "books.result", func(ctx context.Context, tx store.Tx) (result, error) {
		found, err := db.Rows[result](ctx, tx, "read a month's result", `SELECT turnover, began_at, ended_at, result
			FROM book_results WHERE month = $1 AND kind = $2`, monthOf(day), kind)
		if err != nil {
			return result{}, err
		}
		if len(found) == 0 {
			return result{}, nil
		}
		turnover, err := readTurnover(ctx, tx, day)
		found[0].current = found[0].Turnover == turnover
		return found[0], err
	})
}

func (s *service) saveResult(ctx context.Context, kind, day string, r result) error {
	return s.DB.Do(ctx, "books.keep", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "store a month's result", `INSERT INTO book_results
				(month, kind, turnover, began_at, ended_at, result) VALUES ($1, $2, $3, $4, $5, $6)
			ON CONFLICT (month, kind) DO UPDATE SET turnover = excluded.turnover, began_at = excluded.began_at,
				ended_at = excluded.ended_at, result = excluded.result`,
			monthOf(day), kind, r.Turnover, r.BeganAt, s.Wall(), r.Result)
		return err
	})
}

// forgetResults deletes the results up to a month.
func forgetResults(ctx context.Context, tx store.Tx, month string) error {
	_, err := db.Exec(ctx, tx, "delete months' results", `DELETE FROM book_results WHERE month <= $1`, month)
	return err
}

func (s *service) isLarge(ctx context.Context) (bool, error) {
	return store.Read(ctx, s.Reports, "books.size", func(ctx context.Context, tx store.Tx) (bool, error) {
		return db.Value[bool](ctx, tx, "count customers",
			`SELECT count(*) >= $1 FROM (SELECT 1 FROM `+corerows.CustomerTimes+` AS c LIMIT $1) AS few`, keptFrom)
	})
}

// openEnds returns the month ends of days in open months, or fewer if they are not ready in time.
func (s *service) openEnds(ctx context.Context, days []string, wait time.Duration) (out []*monthEnd, _ error) {
	if len(days) == 0 {
		return nil, nil
	}
	large, err := s.isLarge(ctx)
	if err != nil {
		return nil, err
	}
	if large {
		return s.keptEnds(ctx, days, wait)
	}
	patience, cancel := context.WithTimeout(ctx, max(wait, reportWait))
	defer cancel()
	if current := projection.Await(patience, s.DB) == nil; !current {
		return nil, ctx.Err()
	}
	if err := dayend.Carry(ctx, s.Env); err != nil {
		return nil, err
	}
	for _, day := range days {
		e, err := s.computeEnd(ctx, day)
		if err != nil {
			return nil, err
		}
		out = append(out, e)
	}
	return out, nil
}

// keptEnds is openEnds with the job's results. It starts the job for those that are missing or due. It waits for the
// missing ones, and for newer figures of today if those are quick to compute.
func (s *service) keptEnds(ctx context.Context, days []string, wait time.Duration) ([]*monthEnd, error) {
	patience, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	asked := s.Wall()
	for {
		var ends []*monthEnd
		var due []string
		awaited := false
		for _, day := range days {
			r, err := s.readResult(ctx, endResult, day)
			if err != nil {
				return nil, err
			}
			e := r.endOf(day, s.today())
			if e != nil {
				ends = append(ends, e)
			}
			if e == nil || r.rested(asked) {
				due = append(due, day)
				awaited = awaited || e == nil || !r.current && r.took() < wait
			}
		}
		if len(due) > 0 {
			if _, err := s.startJob(ctx, jobArgs{Days: due}); err != nil {
				return nil, err
			}
		}
		if !awaited || !loop.Sleep(patience, pollEvery) {
			return ends, ctx.Err()
		}
	}
}
