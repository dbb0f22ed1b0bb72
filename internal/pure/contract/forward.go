package contract

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Pause is a suspension from one instant until another, which is 0 if it has no planned end.
type Pause struct{ From, Until int64 }

// Covers reports whether an instant lies in the pause.
func (p Pause) Covers(at int64) bool { return p.From <= at && (p.Until == 0 || at < p.Until) }

// EventKind is what an Event does to a contract.
type EventKind uint8

// Kinds of events.
const (
	Changes EventKind = iota + 1
	Ends
	Bars
	Unbars
	Learns // what promotions know of the account has changed
)

// Event is something that is scheduled for a contract. One whose time has passed happens in the next second.
type Event struct {
	At    int64
	Kind  EventKind
	To    *Plan              // of Changes: the version that is on sale then
	Sold  string             // of Changes: the promotion that comes with it
	Facts func(*Plan) *Facts // of Learns
}

// Step is a charge or a refund on a contract's way.
type Step struct {
	Charge
	At   int64
	Plan *tariff.Offering // that is in force
}

// Net is what the step takes from the balance. It is negative for a refund.
func (s *Step) Net() money.Amount {
	switch s.Kind {
	case Credit:
		return -s.Amount
	case Carried:
		return 0
	default:
		return s.Amount
	}
}

// Discount is what promotions and a personal discount have taken off a charge.
func (s *Step) Discount() (sum money.Amount) {
	for _, r := range s.Off {
		sum += r.Amount
	}
	return sum
}

// plenty is the money of a forecast, which assumes that every fee is paid on time.
const plenty = tariff.MaxPrice

func (x Position) paused() bool {
	return slices.ContainsFunc(x.Pauses, func(p Pause) bool { return p.Covers(x.Now) })
}

func (x Position) stopped() bool { return x.Barred || x.paused() }

// inForce returns the version that is in force now, linked to the one that the contract is on.
func (x Position) inForce() *Plan {
	p := x.Plan.At(x.Now)
	if p == x.Plan {
		return p
	}
	return p.Follow(x.Plan.current(x.State), p.Since)
}

// Forward is Walk with the sum of its steps.
func (x Position) Forward(at int64) (_ Position, fees money.Amount, _ error) {
	x, steps, err := x.Walk(at)
	for i := range steps {
		fees += steps[i].Net()
	}
	return x, fees, err
}

// Walk returns the position at a later instant, and every charge and refund up to it. It follows the events, the pauses
// and the versions, and assumes that each fee is paid on time. An unpaid contract is charged only after a pause or a bar,
// or once Retry pays for its restart.
func (x Position) Walk(until int64) (Position, []Step, error) {
	w := walker{x: x}
	w.x.State, w.x.Money = x.State.Clone(), plenty
	for w.x.Now < until && w.err == nil {
		w.stepTo(w.next(until))
	}
	return w.x, w.steps, w.err
}

// walker does to a copy of a contract what its region will do. It keeps the first error.
type walker struct {
	x     Position
	steps []Step
	err   error
}

// next returns the next instant at which something happens, or else limit.
func (w *walker) next(limit int64) int64 {
	x, next := &w.x, limit
	if x.State.Ended != 0 {
		return limit
	}
	if len(x.Events) > 0 {
		next = min(next, x.Events[0].At)
	}
	for _, p := range x.Pauses {
		for _, at := range [...]int64{p.From, p.Until} {
			if at > x.Now {
				next = min(next, at)
			}
		}
	}
	if due, ok := x.State.PausedDaysDue(); ok && x.paused() && due > x.Now {
		next = min(next, due)
	}
	if (!x.Unpaid || x.retries()) && !x.stopped() {
		w.sync()
		if due, ok := w.due(); ok {
			next = min(next, due)
		}
		if x.Plan.Coming != nil {
			next = min(next, x.Plan.Coming.Since)
		}
	}
	return max(next, x.Now+1)
}

// retries reports whether the region may restart an unpaid contract without a payment. An earlier start never gets cheaper.
func (x Position) retries() bool { return x.Retry > 0 && x.Earlier == nil }

// due returns when the next fee is charged: at its renewal, or when an unpaid contract restarts.
func (w *walker) due() (at int64, ok bool) {
	switch x := &w.x; {
	case !x.Unpaid:
		return x.Plan.Due(x.State)
	case w.affordsRestart():
		return x.Now, true
	default:
		return x.Plan.Affordable(x.State, x.facts(x.Plan), x.Retry, x.Now)
	}
}

func (w *walker) affordsRestart() bool {
	x := &w.x
	w.sync()
	price, err := x.Plan.resumePrice(x.State.Clone(), x.facts(x.Plan), x.Now)
	w.note(nil, err)
	return price <= x.Retry
}

// stepTo handles one instant. Pauses and events come before a renewal of the same instant.
func (w *walker) stepTo(at int64) {
	x := &w.x
	paused, stopped := x.paused(), x.stopped()
	x.Now = at
	if x.paused() && !paused && x.State.Ended == 0 {
		w.suspend()
	}
	if _, ok := x.State.PausedDaysDue(); ok && (paused || x.paused()) {
		w.sync()
		w.note(x.Plan.RefundPaused(x.State, x.facts(x.Plan), x.Now, !x.paused()))
	}
	for len(x.Events) > 0 && x.Events[0].At <= at && x.State.Ended == 0 {
		w.execute(x.Events[0])
		x.Events = x.Events[1:]
	}
	switch {
	case x.State.Ended != 0, x.stopped():
	case stopped:
		w.resume()
	case !x.Unpaid:
		w.renew()
	case x.retries() && w.affordsRestart():
		w.resume()
	}
}

// catchUp charges an earlier start that still waits. That takes all the money, or the start would not have waited.
func (w *walker) catchUp() {
	if w.x.Earlier == nil {
		return
	}
	x, charges, err := w.x.CaughtUp()
	x.Retry = 0
	w.x = x
	w.note(charges, err)
}

func (w *walker) sync() {
	w.x.Plan = w.x.inForce()
	w.x.State = w.x.begun()
}

func (w *walker) note(charges []Charge, err error) {
	for i := range charges {
		if !charges[i].MarksPause() {
			w.steps = append(w.steps, Step{Charge: charges[i], At: w.x.Now, Plan: w.x.Plan.Offering})
		}
	}
	if w.err == nil {
		w.err = err
	}
}

func (w *walker) renew() {
	x := &w.x
	w.sync()
	w.note(x.Plan.takeDue(x.State, x.facts(x.Plan), x.Now))
}

func (w *walker) suspend() {
	x := &w.x
	w.catchUp()
	w.sync()
	w.note(x.Plan.Suspend(x.State, x.facts(x.Plan), x.Now))
}

func (w *walker) resume() {
	x := &w.x
	w.catchUp()
	if x.State.Paused != 0 {
		w.renew() // fees in arrears for the days before the stop
	}
	w.sync()
	x.Plan.Resume(x.State, x.Now)
	x.Unpaid = false
	w.renew()
}

func (w *walker) execute(e Event) {
	x := &w.x
	if e.Kind == Changes || e.Kind == Ends {
		w.catchUp()
	}
	w.sync()
	switch e.Kind {
	case Changes:
		w.change(e.To, e.Sold)
	case Ends:
		w.note(x.Plan.Cancel(x.State, x.facts(x.Plan), x.Now))
	case Bars:
		x.Barred = true
		x.State.Pause(x.Now)
	case Unbars:
		x.Barred = false
	case Learns:
		x.Facts = e.Facts
	}
}

func (w *walker) change(to *Plan, sold string) {
	switch x := &w.x; {
	case to.ID != x.Plan.ID:
		w.note(Change(x.Plan, to, x.State, x.facts(x.Plan), x.Now))
		x.Plan, x.State.Promotion = to, sold
	case to.Version != x.Plan.Version: // it gives up a grandfathered version
		x.Plan = to.Follow(x.Plan, x.Now)
	}
}

// Running returns the position if the service runs from now on, whatever stops it or is scheduled. The steps are what
// starting it charges.
func (x Position) Running() (Position, []Step, error) {
	x.Barred, x.Unpaid, x.Pauses, x.Events = false, false, nil, nil
	w := walker{x: x}
	w.catchUp()
	if w.x.State.Paused != 0 {
		w.resume()
	} else {
		w.renew()
	}
	return w.x, w.steps, w.err
}
