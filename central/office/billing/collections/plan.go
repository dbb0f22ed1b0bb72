package collections

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/calendar"
	"meridian/internal/pure/money"
)

// Reasons for which an account takes no step. They are also the causes of EventRestored, with "paid".
const (
	HeldByPolicy  = "policy" // its class has no active policy
	HeldByPromise = "promise"
	HeldByStaff   = "hold"
	HeldByDispute = "dispute"
	HeldByMinimum = "minimum"
	causePaid     = "paid"
)

// overdueKey marks in collection_steps that invoices.EventOverdue was written.
const overdueKey = "overdue"

const day = 24 * time.Hour

// moment is the time of a decision. Its clock is the installation's wall clock, written as UTC like all dates here.
type moment struct {
	clock    time.Time
	calendar calendar.Calendar
}

func (m moment) today() time.Time { return invoices.Day(m.clock) }

// debt is an open item that is due.
type debt struct {
	ID, Account, Number string
	Kind                invoices.Kind
	Due                 time.Time
	Open                money.Amount

	disputed money.Amount
	services []string             // the subscriptions with something open on it
	done     map[string]time.Time // the days of its steps, by key
	feeOf    string               // the invoice whose late fee it is. A fee takes no steps of its own.
}

// owed is what can be collected.
func (v *debt) owed() money.Amount { return max(v.Open-v.disputed, 0) }

// restriction is what collections have done to a service.
type restriction struct {
	Account, Subscription string
	SpeedKbps             int64
	Pause                 string
	Terminating           bool
	AwaitsPayment         bool // a write-off or the suspension's own refund has settled debt, which must not lift it
}

func (r restriction) none() bool { return r.SpeedKbps == 0 && r.Pause == "" && !r.Terminating }

// unplaced stands for the id of a pause that a plan has yet to order.
const unplaced = "?"

// debtor is a paying account with all that its steps depend on.
type debtor struct {
	Account, Number, Customer, Name, Class string
	Currency                               money.Currency
	Promised                               bool

	policy       *CollectionPolicy // nil without an active one
	onHold       bool
	imported     bool    // it came from another billing system with a suspension
	debts        []*debt // by due date
	restrictions map[string]restriction
	live         map[string]bool // subscriptions that are not terminated
	withPlan     map[string]bool // add-ons that are suspended because their plan is
	problem      string          // the error of the last run
}

// totals returns what is overdue and can be collected, and what is disputed.
func (d *debtor) totals() (owed, disputed money.Amount) {
	for _, v := range d.debts {
		owed, disputed = owed+v.owed(), disputed+v.Open-v.owed()
	}
	return owed, disputed
}

// held returns why the account takes no step, or "".
func (d *debtor) held() string {
	var principal, disputed money.Amount
	for _, v := range d.debts {
		if v.feeOf == "" {
			principal, disputed = principal+v.owed(), disputed+v.disputed
		}
	}
	switch {
	case d.policy == nil:
		return HeldByPolicy
	case d.Promised:
		return HeldByPromise
	case d.onHold:
		return HeldByStaff
	case disputed > 0 && principal == 0:
		return HeldByDispute
	case principal > 0 && principal < d.policy.fixed(d.policy.Minimum, d.Currency):
		return HeldByMinimum
	}
	return ""
}

// mayBeCutOff reports whether a debt has taken a step that restricts services, or is old enough for one.
func (d *debtor) mayBeCutOff(today time.Time) bool {
	if d.policy == nil {
		return false
	}
	for i, s := range d.policy.Steps {
		reached := func(v *debt) bool {
			_, ran := v.done[d.policy.key(i)]
			return ran || !v.Due.AddDate(0, 0, s.Days).After(today)
		}
		if s.Action.cutsOff() && slices.ContainsFunc(d.debts, reached) {
			return true
		}
	}
	return false
}

// upcoming is an invoice's next step, and the earliest time for it.
type upcoming struct {
	step int
	at   time.Time
}

// next returns an invoice's next step. A step that ran late delays the following ones as much, so that the customer
// always has the time between two steps that the policy promises.
func (d *debtor) next(v *debt, m moment) (upcoming, bool) {
	p := d.policy
	if p == nil || v.feeOf != "" || v.owed() == 0 {
		return upcoming{}, false
	}
	i, start := 0, v.Due
	for k := range p.Steps {
		if ran, ok := v.done[p.key(k)]; ok {
			i, start = k+1, later(v.Due, ran.AddDate(0, 0, -p.Steps[k].Days))
		}
	}
	for v.Kind == invoices.KindDeposit && i < len(p.Steps) && p.Steps[i].Action != Remind { // it is a security, and no charge
		i++
	}
	if i == len(p.Steps) || p.Steps[i].Action.final() && v.disputed > 0 {
		return upcoming{}, false
	}
	at := later(m.clock, start.AddDate(0, 0, p.Steps[i].Days))
	if p.Steps[i].Action.cutsOff() {
		at = m.calendar.Next(at)
	}
	return upcoming{i, at}, true
}

// changesNothing reports whether a step would only restrict services that have ended, or are restricted as much already.
func (d *debtor) changesNothing(s CollectionStep, v *debt) bool {
	imported := d.importedSuspensions()
	affected := func(id string) bool {
		r := d.restrictions[id]
		switch {
		case !d.live[id] || r.Terminating:
			return false
		case s.Action == Terminate:
			return true
		case r.Pause != "" || d.withPlan[id] || !imported[id].none():
			return false
		}
		return s.Action == Suspend || r.SpeedKbps == 0 || s.SpeedKbps < r.SpeedKbps
	}
	return s.Action.cutsOff() && !slices.ContainsFunc(v.services, affected)
}

// nextNoticed is next without the steps that change nothing. A run still takes those, because they time the later ones.
func (d *debtor) nextNoticed(v *debt, m moment) (upcoming, bool) {
	u, ok := d.next(v, m)
	if !ok || !d.changesNothing(d.policy.Steps[u.step], v) {
		return u, ok
	}
	taken := *v
	taken.done = maps.Clone(v.done)
	taken.done[d.policy.key(u.step)] = invoices.Day(u.at)
	return d.nextNoticed(&taken, m)
}

// first returns the account's earliest next step.
func (d *debtor) first(m moment) (best upcoming, found bool) {
	for _, v := range d.debts {
		if u, ok := d.nextNoticed(v, m); ok && (!found || u.at.Before(best.at) || u.at.Equal(best.at) && u.step < best.step) {
			best, found = u, true
		}
	}
	return best, found
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// wanted returns the restrictions that the steps taken and the present debts call for.
func (d *debtor) wanted() map[string]restriction {
	out := d.importedSuspensions()
	if d.held() != "" {
		return out
	}
	for _, v := range d.debts {
		var own restriction
		for i, s := range d.policy.Steps {
			if _, ran := v.done[d.policy.key(i)]; !ran || v.owed() == 0 {
				continue
			}
			switch s.Action {
			case SlowDown:
				own.SpeedKbps = s.SpeedKbps
			case Suspend:
				own.Pause = unplaced
			case Terminate:
				own.Terminating = true
			}
		}
		for _, id := range v.services {
			r := out[id]
			if own.SpeedKbps != 0 && (r.SpeedKbps == 0 || own.SpeedKbps < r.SpeedKbps) {
				r.SpeedKbps = own.SpeedKbps
			}
			r.Pause, r.Terminating = max(r.Pause, own.Pause), r.Terminating || own.Terminating
			if d.live[id] && !r.none() {
				out[id] = r
			}
		}
	}
	return out
}

// act is one thing that a run does to an account.
type act struct {
	action   Action
	key      string         // of the step; empty when a restriction is lifted or comes back
	debts    []*debt        // the invoices that take the step
	amounts  []money.Amount // for each of them: the fee, or what is owed
	services []restriction  // those that change: as they become, or for Restore the part that is lifted
	overdue  money.Amount   // of the account afterwards
	next     *upcoming      // of the account afterwards
	silent   bool           // the customer notices nothing, so there is no event
}

// plan returns the steps that are due, and changes d as if they were taken.
func (d *debtor) plan(m moment) []act {
	out := d.lift()
	if d.held() != "" {
		return append(out, d.restrictAgain(m)...) // an imported suspension needs no policy
	}
	for i := range d.policy.Steps {
		a := act{action: d.policy.Steps[i].Action, key: d.policy.key(i)}
		for _, v := range d.debts {
			if u, ok := d.next(v, m); ok && u.step == i && u.at.Equal(m.clock) {
				a.debts, a.amounts, v.done[a.key] = append(a.debts, v), append(a.amounts, v.owed()), m.today()
			}
		}
		if len(a.debts) > 0 {
			d.take(&a, d.policy.Steps[i])
			out = append(out, d.conclude(a, m))
		}
	}
	return append(out, d.restrictAgain(m)...)
}

// restrictAgain brings restrictions back after a hold, a promise or a chargeback.
func (d *debtor) restrictAgain(m moment) (out []act) {
	if m.calendar.Open(m.clock) {
		for _, action := range []Action{SlowDown, Suspend} {
			a := act{action: action}
			if d.restrict(&a); len(a.services) > 0 {
				out = append(out, d.conclude(a, m))
			}
		}
	}
	return out
}

// take works out a step's effect.
func (d *debtor) take(a *act, s CollectionStep) {
	switch s.Action {
	case LateFee:
		a.silent = true
		for i, v := range a.debts {
			if a.amounts[i] = d.policy.fee(s, v.owed(), d.Currency); a.amounts[i] > 0 {
				d.debts, a.silent = append(d.debts, &debt{Due: v.Due, Open: a.amounts[i], feeOf: v.ID}), false
			}
		}
	case SlowDown, Suspend, Terminate:
		d.restrict(a)
	case WriteOff:
		d.debts = slices.DeleteFunc(d.debts, func(v *debt) bool {
			return slices.ContainsFunc(a.debts, func(gone *debt) bool { return v == gone || v.feeOf == gone.ID })
		})
	}
}

// restrict applies the wanted restrictions of the act's kind. Only the services of the act's own invoices are terminated.
func (d *debtor) restrict(a *act) {
	wanted := d.wanted()
	a.silent = true
	for _, id := range slices.Sorted(maps.Keys(wanted)) {
		r, want := d.restrictions[id], wanted[id]
		r.Account, r.Subscription = d.Account, id
		switch {
		case r.Terminating:
			continue
		case a.action == SlowDown && want.SpeedKbps != 0 && want.SpeedKbps != r.SpeedKbps:
			r.SpeedKbps, a.silent = want.SpeedKbps, a.silent && want.Pause != ""
		case a.action == Suspend && want.Pause != "" && r.Pause == "":
			r.Pause, a.silent = unplaced, false
		case a.action == Terminate && slices.ContainsFunc(a.debts, func(v *debt) bool { return slices.Contains(v.services, id) }):
			r.Terminating, a.silent = true, false
		default:
			continue
		}
		a.services, d.restrictions[id] = append(a.services, r), r
	}
}

// conclude adds what the act's message tells the customer.
func (d *debtor) conclude(a act, m moment) act {
	a.overdue, _ = d.totals()
	if u, ok := d.first(m); ok {
		a.next = &u
	}
	return a
}

// lift returns the act, if any, that removes the restrictions which are no longer wanted.
func (d *debtor) lift() []act {
	a, wanted := act{action: Restore, silent: true}, d.wanted()
	for _, id := range slices.Sorted(maps.Keys(d.restrictions)) {
		r, want := d.restrictions[id], wanted[id]
		kept, lifted := r, restriction{Account: r.Account, Subscription: id}
		if want.SpeedKbps == 0 {
			kept.SpeedKbps, lifted.SpeedKbps = 0, r.SpeedKbps
		}
		reprieved := d.Promised || d.onHold || d.held() == HeldByDispute
		if want.Pause == "" && (!r.AwaitsPayment || !d.live[id] || reprieved) {
			kept.Pause, kept.AwaitsPayment, lifted.Pause = "", false, r.Pause
		}
		if !want.Terminating {
			kept.Terminating = false
		}
		if kept != r {
			a.services, d.restrictions[id] = append(a.services, lifted), kept
			a.silent = a.silent && (r.Terminating || !d.live[id] || kept.Pause != "")
		}
	}
	if len(a.services) == 0 {
		return nil
	}
	a.overdue, _ = d.totals()
	return []act{a}
}

// newlyOverdue lists the invoices that have no invoices.EventOverdue yet.
func (d *debtor) newlyOverdue(m moment) (out []*debt) {
	for _, v := range d.debts {
		if _, told := v.done[overdueKey]; !told && d.policy != nil && v.feeOf == "" && v.Due.Before(m.today()) {
			out = append(out, v)
		}
	}
	return out
}

// cause says why restrictions are lifted.
func (d *debtor) cause() string {
	switch held := cmp.Or(d.reprieve(), d.held()); {
	case held == "" && slices.ContainsFunc(d.debts, func(v *debt) bool { return v.owed() == 0 }):
		return HeldByDispute
	case held == "" || held == HeldByMinimum || len(d.debts) == 0:
		return causePaid
	default:
		return held
	}
}
