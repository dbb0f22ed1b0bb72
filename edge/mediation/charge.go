package mediation

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/cdr"
)

const (
	inFlight    = 128     // commands at once; RADIUS keeps the rest of the log's queue
	recentIDs   = 100_000 // that a run remembers, because a follower's replica lags behind what it has proposed
	userRequest = 1       // Acct-Terminate-Cause, RFC 2866 section 5.10
)

var errNoRoom = fmt.Errorf("%w: the region has no epoch, or its backlog or session table is nearly full", ErrUnavailable)

// run charges rows of one source. Its user holds Importer.work.
type run struct {
	*Importer
	layout *cdr.Layout
	cdr.Replayed
	pending []proposal
	recent  map[string]usage // by session id
	callers []cdr.BadRow     // see offer
	halves  map[string]bool  // the ids of the halves that are charged, or whose call is
	chosen  bool             // staff have picked the rows by their id or problem
}

type usage struct {
	login        string
	end, seconds int64
	in, out      uint64
}

type proposal struct {
	row  cdr.BadRow
	done chan outcome
}

type outcome struct {
	command.Result
	err error
}

func (m *Importer) begin(ctx context.Context, l *cdr.Layout) (*run, error) {
	if err := m.cfg.Ready(ctx); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return &run{Importer: m, layout: l, recent: map[string]usage{}, halves: map[string]bool{}}, nil
}

// rowID is the same for the same row in any file.
func rowID(nas string, row cdr.Row) string {
	parts := []string{nas, row.Text, row.Malformed}
	for _, field := range cdr.Fields() {
		if field != cdr.Channel && field != cdr.DstChannel { // stored ids are older than these
			parts = append(parts, row.Values[field])
		}
	}
	return cdr.Digest(parts...)
}

// read charges the rows after line done, notes the outcome in file, and returns the last line.
func (m *Importer) read(ctx context.Context, l *cdr.Layout, file *cdr.File, src io.Reader, done int) (line int, err error) {
	r, err := m.begin(ctx, l)
	if err == nil {
		line, err = l.Read(ctx, file.Name, src, done, func(row cdr.Row) error {
			if row.Line <= done {
				return nil
			}
			return r.offer(ctx, cdr.BadRow{ID: rowID(file.NAS, row), NAS: file.NAS, File: file.Name, At: file.At, Row: row})
		})
		err = cmp.Or(err, r.release(ctx), r.flush(ctx))
		file.Counts = r.Counts
	}
	if err != nil {
		file.Problem = err.Error()
	}
	return line, err
}

// take proposes a row, counts it or queues it.
func (r *run) take(ctx context.Context, row cdr.BadRow) error {
	if r.state.Closed[row.ID].Fixed {
		r.Repeated++
		return nil
	}
	rec, problem := r.layout.Parse(row.Row)
	if rec == nil && problem == nil && rowID(row.NAS, row.Row) != row.ID {
		problem = &cdr.Problem{
			Code: cdr.Invalid, Message: "the corrected row has nothing to charge",
			Remedy: "check its seconds, time and filter column, or discard it",
		}
	}
	if rec == nil && problem == nil {
		r.Skipped++
		r.dequeue(row.ID)
		return nil
	}
	if rec == nil {
		return r.enqueue(row, problem)
	}
	c, who, check := r.check(row, rec)
	own, covered := r.pair(row, rec, who, c, &check)
	check = r.refine(row, rec, who, check)
	if covered || check == fsm.ImportBilled {
		r.settle(row, &r.Skipped)
		return nil
	}
	used := usage{c.Login, c.Event, c.Seconds, c.In, c.Out}
	if before, seen := r.recent[c.SessionID]; seen && before != used {
		check = fsm.ImportConflict
	}
	switch _, queued := r.state.Queue[row.ID]; {
	case check == fsm.ImportWait:
		return errNoRoom
	case check == fsm.ImportRepeated:
		r.noteHalves(own)
		r.settle(row, &r.Repeated)
	case check == fsm.ImportTooOld && !queued:
		r.TooOld++
	case check != fsm.ImportOK || problem != nil:
		return r.enqueue(row, cmp.Or(problem, explain(check, rec, who)))
	default:
		if len(r.recent) == recentIDs {
			clear(r.recent)
		}
		r.recent[c.SessionID] = used
		r.noteHalves(own)
		p := proposal{row, make(chan outcome, 1)}
		r.cfg.Log.Propose(c, func(res command.Result, err error) { p.done <- outcome{res, err} })
		if r.pending = append(r.pending, p); len(r.pending) == inFlight {
			return r.flush(ctx)
		}
	}
	return nil
}

// check makes a record's command. It has no Details, with which the region would take an old date for a wrong clock.
func (r *run) check(row cdr.BadRow, rec *cdr.Record) (c *command.Accounting, who fsm.Holder, check fsm.ImportCheck) {
	c = &command.Accounting{Meta: r.cfg.Meta(), NAS: row.NAS, Status: command.Stop, Cause: userRequest, Called: rec.Called,
		Event: rec.Start.Unix() + rec.Seconds, Seconds: rec.Seconds, In: rec.Up, Out: rec.Down, Giga: true}
	// Staff answer an unknown name by giving it to a subscription, which is always after the record's time.
	confirmed := row.Problem.Code == cdr.Unknown || r.confirms(row, cdr.NoHolder)
	r.cfg.Log.View(func(s *fsm.State) {
		who = s.HolderAt(rec.Subscriber, rec.Start.Unix(), confirmed)
		c.Login, c.SessionID = who.Login, rec.SessionID(who.ID)
		check = s.CheckImport(c, r.layout.MaxAge())
	})
	return c, who, check
}

// confirms reports whether staff have picked a queued row with a problem, to have it charged all the same.
func (r *run) confirms(row cdr.BadRow, code string) bool { return r.chosen && row.Problem.Code == code }

// refine adds to a command's check what only its record shows.
func (r *run) refine(row cdr.BadRow, rec *cdr.Record, who fsm.Holder, check fsm.ImportCheck) fsm.ImportCheck {
	if check == fsm.ImportUnknown {
		return max(check, who.Check)
	}
	if check == fsm.ImportOK && !r.confirms(row, cdr.OtherSource) {
		r.cfg.Log.View(func(s *fsm.State) {
			if s.ChargedLive(row.NAS, rec.Start.Unix()) {
				check = fsm.ImportOtherSource
			}
		})
	}
	return check
}

func explain(check fsm.ImportCheck, rec *cdr.Record, who fsm.Holder) *cdr.Problem {
	problem := func(code, field, message, remedy string) *cdr.Problem {
		return &cdr.Problem{Code: code, Field: field, Message: message, Remedy: remedy}
	}
	switch check {
	case fsm.ImportConflict:
		return problem(cdr.Conflict, cdr.ID, "a record with this id was charged with other values",
			"discard the row or, if it is another call, give it another id")
	case fsm.ImportTooOld:
		return problem(cdr.TooOld, cdr.Start, "the region can no longer tell whether this record was charged",
			"book an adjustment if it was not, and discard the row")
	case fsm.ImportFuture:
		return problem(cdr.Future, cdr.Start, "the record ends in the future", "check the source's time zone and the switch's clock")
	case fsm.ImportUnknown:
		return problem(cdr.Unknown, cdr.Subscriber, fmt.Sprintf("%q is no login, alias, MSISDN or IMSI in this region",
			rec.Subscriber), "correct it, or give it to a subscription")
	case fsm.ImportVacant:
		return problem(cdr.NoHolder, cdr.Subscriber, fmt.Sprintf("no subscription had %q at the record's time", rec.Subscriber),
			"discard the row, or replay it by its id or problem to charge the next holder")
	case fsm.ImportNotInService:
		return problem(cdr.NoHolder, cdr.Subscriber,
			fmt.Sprintf("subscription %s had not begun at the record's time, or had ended", who.ID),
			"correct the subscriber or the time, or discard the row")
	case fsm.ImportClosed:
		return problem(cdr.Closed, cdr.Subscriber,
			fmt.Sprintf("the record is of subscription %s, which is closed or has left this region", who.ID),
			"book an adjustment on its account, and discard the row")
	case fsm.ImportOtherSource:
		return problem(cdr.OtherSource, cdr.Start, "RADIUS or Diameter charged the usage of this NAS at the record's time",
			"discard the row or, if that did not charge it, replay it by its id or problem")
	case fsm.ImportNoService:
		return problem(cdr.NoService, cdr.Subscriber, "the subscriber's plan did not price this service then",
			"check the subscriber, and the service of the NAS")
	case fsm.ImportDestination:
		return problem(cdr.Destination, cdr.Called, fmt.Sprintf("the subscriber's plan had no price for %q then",
			rec.Called), "correct the number, or discard the row")
	case fsm.ImportBadCounters:
		return problem(cdr.Invalid, cdr.Seconds,
			"the record has more bytes than the subscriber's line can carry in its time",
			"correct its bytes or seconds, or discard the row")
	}
	return nil
}

// flush waits for the proposed rows.
func (r *run) flush(ctx context.Context) (err error) {
	pending := r.pending
	r.pending = nil
	for _, p := range pending {
		var got outcome
		select {
		case got = <-p.done:
		case <-ctx.Done():
			got.err = ctx.Err()
		}
		switch {
		case got.err != nil:
			err = fmt.Errorf("%w: %w", ErrUnavailable, got.err)
		case got.Code == command.OK:
			r.settle(p.row, &r.Charged)
		case got.Code == command.Repeated:
			r.settle(p.row, &r.Repeated)
		case got.Code == command.Quarantined:
			err = cmp.Or(err, r.enqueue(p.row, &cdr.Problem{Code: cdr.Quarantined, Message: "the region recorded the usage without a charge",
				Remedy: "see meridian ctl edge uncharged, book an adjustment, and discard the row"}))
		default:
			err = errNoRoom
		}
	}
	return err
}

// settle counts a row that the region has charged.
func (r *run) settle(row cdr.BadRow, count *int) {
	*count++
	if r.dequeue(row.ID) && rowID(row.NAS, row.Row) != row.ID {
		r.change(func(s *state) {
			s.Closed[row.ID] = closed{Until: time.Now().Unix() + r.layout.MaxAge() + 86400, Fixed: true} //meridian:wallclock
		})
	}
}
