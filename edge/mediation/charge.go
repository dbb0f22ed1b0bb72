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
	"meridian/internal/loginrule"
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
	c, check := r.check(row.NAS, rec)
	own, covered := r.pair(row, rec, c, &check)
	if covered {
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
		return r.enqueue(row, cmp.Or(problem, explain(check, rec)))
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
func (r *run) check(nas string, rec *cdr.Record) (c *command.Accounting, check fsm.ImportCheck) {
	c = &command.Accounting{Meta: r.cfg.Meta(), NAS: nas, Status: command.Stop, Cause: userRequest, Called: rec.Called,
		Event: rec.Start.Unix() + rec.Seconds, Seconds: rec.Seconds, In: rec.Up, Out: rec.Down, Giga: true}
	r.cfg.Log.View(func(s *fsm.State) {
		who := subscriber(s, rec.Subscriber)
		c.Login, c.SessionID = who.Login, rec.SessionID(who.ID)
		check = s.CheckImport(c, r.layout.MaxAge())
	})
	return c, check
}

// subscriber looks for a login or alias, an MSISDN, then an IMSI. A terminated subscription comes last.
func subscriber(s *fsm.State, name string) fsm.Subscriber {
	who := s.Named(name)
	for _, kind := range []string{loginrule.MSISDN, loginrule.IMSI} {
		if who.ID == "" || who.Terminated {
			who = cmp.Or(s.Identified(loginrule.Identifier{Type: kind, Value: loginrule.ParseNumber(name)}), who)
		}
	}
	return who
}

func explain(check fsm.ImportCheck, rec *cdr.Record) *cdr.Problem {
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
	case fsm.ImportNoService:
		return problem(cdr.NoService, cdr.Subscriber, "the subscriber's plan did not price this service then",
			"check the subscriber, and the service of the NAS")
	case fsm.ImportDestination:
		return problem(cdr.Destination, cdr.Called, fmt.Sprintf("the subscriber's plan had no price for %q then",
			rec.Called), "correct the number, or discard the row")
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
