// Package agenda lists the office's work that depends on time, so that a sandbox can do it in order while its clock
// advances. Production has no agenda.
package agenda

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Next returns when there will be work again, or the zero time if none is planned.
type Next func(ctx context.Context, tx store.Tx) (time.Time, error)

// Earliest is the Next of a query that returns one timestamp, or NULL.
func Earliest(sql string) Next {
	return func(ctx context.Context, tx store.Tx) (time.Time, error) {
		at, err := db.Value[*time.Time](ctx, tx, "find the next due time", sql)
		if err != nil || at == nil {
			return time.Time{}, err
		}
		return *at, nil
	}
}

// Task is one kind of timed work.
type Task struct {
	Name string
	// Step does all that is due, and returns when that is done. It is called at least once at every stop of the clock,
	// so it must be cheap when nothing is due. It may be nil.
	Step func(ctx context.Context) error
	// Next makes the clock stop. It may be nil: the clock stops at every midnight anyway.
	Next Next
	// Arrive is called once, after the last stop of an advance. It may be nil.
	Arrive func(ctx context.Context) error
}

// Agenda holds the tasks in the order in which they were added. A nil Agenda keeps none and pauses nothing.
type Agenda struct {
	tasks []Task
	gate  sync.RWMutex
	pace  atomic.Pointer[Pace]
}

// Pace says what an advance leaves out to be faster. The zero Pace leaves out nothing.
type Pace struct {
	StrideDays     int  `doc:"Above 1, stop only at every n-th midnight and not for renewals, so daily work is late." json:"stride_days,omitempty" maximum:"7" minimum:"0"`
	PostponeChores bool `doc:"Clean-up, revenue assurance and churn scoring wait for an advance without this." json:"postpone_chores,omitempty"`
}

// Days is the number of days from one midnight at which the clock stops to the next.
func (p Pace) Days() int { return max(p.StrideDays, 1) }

// SetPace sets the pace of the advance that begins. It stays in force until the next one. It is no method, because
// released packages expose Agenda.
func SetPace(a *Agenda, p Pace) { a.pace.Store(&p) }

// PaceOf returns the pace of the running advance, or else of the last one.
func PaceOf(a *Agenda) Pace {
	if a == nil || a.pace.Load() == nil {
		return Pace{}
	}
	return *a.pace.Load()
}

// Add adds a task. Call it while the features register.
func (a *Agenda) Add(t Task) {
	if a != nil {
		a.tasks = append(a.tasks, t)
	}
}

// Tasks lists the tasks.
func (a *Agenda) Tasks() []Task { return a.tasks }

// Begin asks to do background work. Unless it returns false, End must follow.
func (a *Agenda) Begin() bool { return a == nil || a.gate.TryRLock() }

// End ends what Begin allowed.
func (a *Agenda) End() {
	if a != nil {
		a.gate.RUnlock()
	}
}

// Pause waits for the background work that has begun, and allows no more until Resume.
func (a *Agenda) Pause() { a.gate.Lock() }

// Resume ends Pause.
func (a *Agenda) Resume() { a.gate.Unlock() }
