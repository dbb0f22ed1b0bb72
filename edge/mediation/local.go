package mediation

import (
	"cmp"
	"context"
	"slices"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/cdr"
)

// A call through one of Asterisk's Local channels has two rows (cdr.Halves), and a subscriber pays for one of them.
// The onward half is preferred, because it has the number that was really called.
const (
	maxCallers = 10_000 // rows that a run holds back; at the limit it takes them
	// pairingLevel is the feature level from which every node gives halves their own ids. Below it, a node of an
	// older version would charge them again.
	pairingLevel = 7
)

// offer takes a row, but holds a caller's half back until the rows after it have been taken.
func (r *run) offer(ctx context.Context, row cdr.BadRow) error {
	if row.Halves().Into == "" || row.Unanswered {
		return r.take(ctx, row)
	}
	if len(r.callers) == maxCallers {
		if err := r.release(ctx); err != nil {
			return err
		}
	}
	r.callers = append(r.callers, row)
	return nil
}

// release takes the rows that were held back. A call can pass several Local channels, so the newest comes first.
func (r *run) release(ctx context.Context) error {
	rows := r.callers
	r.callers = nil
	slices.SortStableFunc(rows, func(a, b cdr.BadRow) int { return cmp.Compare(b.Halves().Order(), a.Halves().Order()) })
	for _, row := range rows {
		if err := r.take(ctx, row); err != nil {
			return err
		}
	}
	return nil
}

// pair gives the command of a half its id, and corrects check to match. covered says that the same subscriber has been
// charged for another half. A half that the region has under its ordinary id keeps that.
func (r *run) pair(
	row cdr.BadRow, rec *cdr.Record, who fsm.Holder, c *command.Accounting, check *fsm.ImportCheck,
) (own []string, covered bool) {
	halves := row.Halves()
	if halves == (cdr.Halves{}) || who.ID == "" {
		return nil, false
	}
	r.cfg.Log.View(func(s *fsm.State) {
		if s.Level < pairingLevel {
			return
		}
		var others []string
		if own, others = halves.IDs(rec, who.ID); known(*check) {
			return
		}
		c.SessionID = own[0]
		*check = s.CheckImport(c, r.layout.MaxAge())
		covered = !known(*check) && slices.ContainsFunc(others, func(id string) bool {
			other := *c
			other.SessionID = id
			return r.halves[id] || known(s.CheckImport(&other, r.layout.MaxAge()))
		})
	})
	if covered {
		r.noteHalves(own)
	}
	return own, covered
}

func known(check fsm.ImportCheck) bool {
	return check == fsm.ImportRepeated || check == fsm.ImportConflict
}

func (r *run) noteHalves(ids []string) {
	if len(r.halves) >= recentIDs {
		clear(r.halves)
	}
	for _, id := range ids {
		r.halves[id] = true
	}
}
