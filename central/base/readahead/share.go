package readahead

import (
	"context"
	"errors"
	"iter"

	"meridian/central/base/store"
)

// Under Run each row is a coroutine. At a shared step it waits until the other rows have reached a step too. The step
// then runs once for all its rows, so a row continues only when its write is done, as it does outside a batch.
//
// Two rules keep the rows from seeing each other's unfinished work:
//   - Rows of one customer never run side by side.
//   - A row that has sent a statement of its own waits no more, and runs to its end. So no other row comes between its
//     reading and its writing of something that customers share, such as the places of a promotion.

// errStopped ends the rows that wait when Run stops. Run returns the cause instead.
var errStopped = errors.New("the batch has stopped")

// Run calls do for each row, and lets the rows share their steps. Rows of one customer run in their order, each after
// the end of the one before it. Run stops at the first error of a row or of a step, and tx must then be rolled back.
func (b *Batch) Run(rows []Row, do func(i int) error) error {
	var waves [][]int // the first row of each customer, then the second, and so on
	seen := map[string]int{}
	for i, r := range rows {
		n := seen[r[Customer]]
		seen[r[Customer]]++
		if n == len(waves) {
			waves = append(waves, nil)
		}
		waves[n] = append(waves[n], i)
	}
	for _, wave := range waves {
		if err := b.runWave(rows, wave, do); err != nil {
			return err
		}
	}
	return nil
}

func (b *Batch) runWave(rows []Row, wave []int, do func(i int) error) error {
	b.wave++
	clear(b.alone)
	var running []func() bool // each runs a row up to its next step, and reports whether it waits there
	for _, i := range wave {
		t := &turn{Row: rows[i]}
		b.alone[t.Row] = true
		next, stop := iter.Pull(func(yield func(struct{}) bool) {
			t.wait = yield
			b.fail(do(i))
		})
		defer func() {
			b.row = &turn{}
			stop()
		}()
		running = append(running, func() bool {
			b.resume(t)
			_, waits := next()
			return waits
		})
	}
	for len(running) > 0 {
		unfinished := running[:0]
		for _, advance := range running {
			if b.failed == nil && advance() {
				unfinished = append(unfinished, advance)
			}
		}
		running = unfinished
		b.runSteps()
	}
	return b.failed
}

func (b *Batch) fail(err error) {
	if b.failed == nil {
		b.failed = err
	}
}

// runSteps runs the steps at which rows wait. No row is present meanwhile, so a step within a step just runs.
func (b *Batch) runSteps() {
	steps := b.steps
	b.steps, b.row = nil, &turn{}
	for _, s := range steps {
		if b.failed == nil {
			b.fail(s.run(b.tx))
		}
	}
}

func (b *Batch) mayWait() bool {
	return b != nil && b.row.wait != nil && b.tx.Sent() == b.row.sent && !b.tx.Pipelining()
}

// waiting is a step of any type.
type waiting interface{ run(transaction) error }

// step is a call of Share, with the rows that wait for it.
type step[In, Out any] struct {
	name any
	all  func([]In) (Out, error)
	rows []*turn
	in   []In
	out  Out
}

func (s *step[In, Out]) run(tx transaction) (err error) {
	writes := tx.Writes()
	s.out, err = s.all(s.in)
	for _, t := range s.rows {
		t.wrote = t.wrote || tx.Writes() != writes
	}
	return err
}

// Share returns all(in). Under Run, all is called once with the inputs of the rows that ask under the same name, and
// they share its result. It is the first row's function, so name must be comparable and cover all its other arguments.
// The inputs must concern only the row's own customer.
func Share[In, Out any](ctx context.Context, tx store.Tx, name any, in []In, all func([]In) (Out, error)) (Out, error) {
	b := of(ctx, tx)
	if len(in) == 0 || !b.mayWait() {
		return all(in)
	}
	var s *step[In, Out]
	for _, other := range b.steps {
		if same, ok := other.(*step[In, Out]); ok && same.name == name {
			s = same
		}
	}
	if s == nil {
		s = &step[In, Out]{name: name, all: all}
		b.steps = append(b.steps, s)
	}
	s.rows, s.in = append(s.rows, b.row), append(s.in, in...)
	if !b.row.wait(struct{}{}) {
		var none Out
		return none, errStopped
	}
	return s.out, nil
}

// ShareOwn is Share for an input that may also concern something else than the present row. It is shared only if id is
// the row's own.
func ShareOwn[In, Out any](
	ctx context.Context, tx store.Tx, name any, kind Kind, id string, in In, all func([]In) (Out, error),
) (Out, error) {
	if !of(ctx, tx).owns(kind, id) {
		return all([]In{in})
	}
	return Share(ctx, tx, name, []In{in}, all)
}

// Write is Share for a step without a result.
func Write[In any](ctx context.Context, tx store.Tx, name any, in []In, all func([]In) error) error {
	_, err := Share(ctx, tx, name, in, func(in []In) (struct{}, error) { return struct{}{}, all(in) })
	return err
}
