package mediation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/cdr"
)

// discardedFor is how long a discarded row stays out of the queue.
const discardedFor = cdr.DefaultMaxAgeDays * 24 * time.Hour

var errNoRow = fmt.Errorf("the row was %w in this node's error queue", ErrNotFound)

func (r *run) enqueue(row cdr.BadRow, p *cdr.Problem) error {
	if _, discarded := r.state.Closed[row.ID]; discarded {
		r.Skipped++
		return nil
	}
	if _, queued := r.state.Queue[row.ID]; !queued && len(r.state.Queue) >= MaxQueue {
		return fmt.Errorf("%w: line %d is a bad row, and the error queue has %d: replay or discard them", ErrUnavailable, row.Line, MaxQueue)
	}
	r.Errors++
	row.Problem, r.Replayed.Problem = *p, p
	r.change(func(s *state) { s.Queue[row.ID] = row })
	return nil
}

func (r *run) dequeue(id string) (queued bool) {
	if _, queued = r.state.Queue[id]; queued {
		r.change(func(s *state) { delete(s.Queue, id) })
	}
	return queued
}

// Queue lists bad rows, the oldest first. The caller must not change their values.
func (m *Importer) Queue(sel cdr.Selection) []cdr.BadRow {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows := []cdr.BadRow{}
	for _, row := range m.state.Queue {
		if (sel.ID == "" || sel.ID == row.ID) && (sel.NAS == "" || sel.NAS == row.NAS) && (sel.Code == "" || sel.Code == row.Problem.Code) {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, func(a, b cdr.BadRow) int { return cmp.Or(a.At.Compare(b.At), a.Line-b.Line, cmp.Compare(a.ID, b.ID)) })
	return rows
}

// Replay tries queued rows again, under their sources' present settings.
func (m *Importer) Replay(ctx context.Context, in cdr.Replay) (out cdr.Replayed, err error) {
	err = m.exclusively(func() error {
		if err := m.correct(in); err != nil {
			return err
		}
		bySource := map[string][]cdr.BadRow{}
		for _, row := range m.Queue(in.Selection) {
			bySource[row.NAS] = append(bySource[row.NAS], row)
		}
		var failures []error
		for nas, rows := range bySource {
			failures = append(failures, m.replay(ctx, nas, rows, in.ID != "" || in.Code != "", &out))
		}
		return errors.Join(failures...)
	})
	return out, err
}

// correct stores a row's new values before they are charged, so that a replay after a crash repeats the same record.
func (m *Importer) correct(in cdr.Replay) error {
	row, queued := m.state.Queue[in.ID]
	switch {
	case in.ID != "" && !queued:
		return errNoRow
	case len(in.Values) == 0:
		return nil
	case in.ID == "":
		return errors.New("values correct one row: give its id")
	}
	row.Values, row.Malformed = maps.Clone(row.Values), ""
	for field, value := range in.Values {
		if !slices.Contains(cdr.Fields(), field) || len(value) > cdr.MaxValue {
			return fmt.Errorf("values has %q: the fields are %s, each of at most %d bytes", field, strings.Join(cdr.Fields(), ", "), cdr.MaxValue)
		}
		row.Values[field] = strings.TrimSpace(value)
	}
	m.change(func(s *state) { s.Queue[row.ID] = row })
	return m.save()
}

func (m *Importer) replay(ctx context.Context, nas string, rows []cdr.BadRow, chosen bool, out *cdr.Replayed) error {
	l, err := m.layout(nas)
	if err != nil {
		return err
	}
	r, err := m.begin(ctx, l)
	if err != nil {
		return err
	}
	r.chosen = chosen
	for i := 0; i < len(rows) && err == nil; i++ {
		err = r.offer(ctx, rows[i])
	}
	err = cmp.Or(err, r.release(ctx), r.flush(ctx))
	out.Add(r.Counts)
	out.Problem = cmp.Or(r.Replayed.Problem, out.Problem)
	return err
}

// Discard removes rows from the queue without charging them.
func (m *Importer) Discard(in cdr.Discard) (n int, err error) {
	if in.ID == "" && !in.All {
		return 0, errors.New("no row is named: give an id, or all")
	}
	err = m.exclusively(func() error {
		rows := m.Queue(in.Selection)
		if n = len(rows); n == 0 && in.ID != "" {
			return errNoRow
		}
		m.change(func(s *state) {
			for _, row := range rows {
				delete(s.Queue, row.ID)
				s.Closed[row.ID] = closed{Until: time.Now().Add(discardedFor).Unix()} //meridian:wallclock
			}
		})
		return nil
	})
	return n, err
}
