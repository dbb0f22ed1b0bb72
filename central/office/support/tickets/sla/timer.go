package sla

import (
	"time"

	"meridian/central/office/kit/calendar"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// Names of the clocks.
const (
	Response   = "response"
	Resolution = "resolution"
)

// Levels of an alert.
const (
	Warning = "warning"
	Breach  = "breach"
)

// States of a clock.
const (
	Running  = "running"
	Paused   = "paused"
	Met      = "met"
	Breached = "breached"
)

// warnPercent is the part of a target after which a clock warns.
const warnPercent = 75

// Clock is a deadline as staff and the customer see it.
type Clock struct {
	State   string     `enum:"running,paused,met,breached" json:"state"`
	Due     *time.Time `doc:"Of a running or breached clock." json:"due,omitempty"`
	Warning bool       `doc:"It runs, and three quarters of its time are used." json:"warning,omitempty"`
	Stopped bool       `doc:"The ticket was answered or closed." json:"stopped,omitempty"`
}

// Deadline is the stored state of one clock.
type Deadline struct {
	WarnAt time.Time `json:"warn_at"`
	Due    time.Time `json:"due"`
	Level  string    `json:"level,omitempty"` // the last alert that was reported
	Done   bool      `json:"done,omitempty"`
}

// Timer is the two clocks of a ticket, with the policy as it was when they started. It is stored as JSON.
// Call Advance before any other change, so that a change cannot hide a breach.
type Timer struct {
	Policy     Policy        `json:"policy"`
	Priority   string        `json:"priority"`
	Used       time.Duration `json:"used_ns"` // before Since
	Since      time.Time     `json:"since"`   // the last start or pause
	Paused     bool          `json:"paused,omitempty"`
	Response   Deadline      `json:"response"`
	Resolution Deadline      `json:"resolution"`
}

// Alert is a clock that has reached a level.
type Alert struct{ Clock, Level string }

// Start starts both clocks. The policy must have passed Checked.
func Start(p Policy, priority string, now time.Time) Timer {
	t := Timer{Policy: p, Priority: priority, Since: now}
	t.plan()
	return t
}

// hours returns the calendar that the clocks follow, and Since in its zone.
func (t *Timer) hours() (calendar.Calendar, time.Time) {
	if t.Policy.Target(t.Priority).AroundTheClock {
		return calendar.Calendar{UntilHour: 24}, t.Since.UTC()
	}
	zone, err := zones.Load(zones.Latest, t.Policy.Zone)
	if err != nil { // only a server with older zone data can lack a checked zone
		zone = time.UTC
	}
	return t.Policy.Calendar, t.Since.In(zone)
}

func (t *Timer) plan() {
	hours, since := t.hours()
	set := func(d *Deadline, minutes int) {
		if all := time.Duration(minutes) * time.Minute; !d.Done && d.Level != Breach {
			d.WarnAt, d.Due = hours.Add(since, all*warnPercent/100-t.Used).UTC(), hours.Add(since, all-t.Used).UTC()
		}
	}
	target := t.Policy.Target(t.Priority)
	set(&t.Response, target.ResponseMinutes)
	set(&t.Resolution, target.ResolutionMinutes)
}

// Pause stops both clocks until Resume.
func (t *Timer) Pause(now time.Time) {
	if !t.Paused {
		hours, since := t.hours()
		t.Used += hours.Between(since, now)
	}
	t.Since, t.Paused = now, true
}

// Resume continues paused clocks with the time that they had left.
func (t *Timer) Resume(now time.Time) {
	if t.Paused {
		t.Since, t.Paused = now, false
		t.plan()
	}
}

// Change applies another policy or priority. The time used so far counts against the new targets, and a breach stays.
func (t *Timer) Change(p Policy, priority string, now time.Time) {
	if !t.Paused {
		t.Pause(now)
		defer t.Resume(now)
	}
	t.Policy, t.Priority = p, priority
}

// level returns what a clock has reached at an instant. An answer exactly at the deadline is in time.
func (t *Timer) level(d *Deadline, now time.Time) string {
	switch {
	case t.Paused || d.Done:
		return ""
	case d.Level == Breach || now.After(d.Due):
		return Breach
	case now.After(d.WarnAt):
		return Warning
	}
	return ""
}

// Advance returns the alerts that are new. A clock reports each level at most once.
func (t *Timer) Advance(now time.Time) (alerts []Alert) {
	check := func(name string, d *Deadline) {
		if level := t.level(d, now); level != "" && level != d.Level {
			d.Level, alerts = level, append(alerts, Alert{name, level})
		}
	}
	check(Response, &t.Response)
	check(Resolution, &t.Resolution)
	return alerts
}

func (t *Timer) nearest() *Deadline {
	if t.Response.Done {
		return &t.Resolution
	}
	return &t.Response
}

// Due is the deadline that staff must meet next.
func (t *Timer) Due() time.Time { return t.nearest().Due }

// Level is what the clock of Due has reached, or "".
func (t *Timer) Level(now time.Time) string { return t.level(t.nearest(), now) }

// NextCheck is the instant after which a running clock reaches its next level, or nil.
func (t *Timer) NextCheck(now time.Time) (next *time.Time) {
	for _, d := range []Deadline{t.Response, t.Resolution} {
		at := d.WarnAt
		if d.Level == Warning && now.After(at) {
			at = d.Due
		}
		if !t.Paused && !d.Done && d.Level != Breach && (next == nil || at.Before(*next)) {
			next = &at
		}
	}
	return next
}

// Clocks describes both clocks. closed says that the pause is the ticket's end.
func (t *Timer) Clocks(now time.Time, closed bool) (response, resolution Clock) {
	show := func(d Deadline) Clock {
		level, stopped := t.level(&d, now), d.Done || closed
		switch {
		case d.Level == Breach || level == Breach:
			return Clock{State: Breached, Due: &d.Due, Stopped: stopped}
		case stopped:
			return Clock{State: Met, Stopped: true}
		case t.Paused:
			return Clock{State: Paused}
		}
		return Clock{State: Running, Due: &d.Due, Warning: level == Warning}
	}
	return show(t.Response), show(t.Resolution)
}

// Penalty is what a breach of a clock costs, in the policy's currency.
func (t *Timer) Penalty(clock string) money.Amount {
	target := t.Policy.Target(t.Priority)
	text := target.ResolutionPenalty
	if clock == Response {
		text = target.ResponsePenalty
	}
	amount, _ := money.Parse(text) // empty means none
	return amount
}
