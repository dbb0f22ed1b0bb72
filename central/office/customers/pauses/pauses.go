// Package pauses stops a service and its fees for a time: for a customer's holiday, or for debt.
//
// It has no table. A pause is stored as its orders (orders.Pause), and the region starts and ends it by its own clock.
package pauses

import (
	"cmp"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/orders"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// Limits of a pause.
const (
	MaxDays      = 180 // of a holiday pause
	MaxDaysAhead = 365 // until it starts
	MaxLive      = 5   // running and scheduled pauses of one subscription
)

// Pause is a pause of a subscription. Its dates are in the time zone of the subscription's plan.
type Pause struct {
	ID           string `json:"id"`
	Subscription string `json:"subscription"`
	Cause        string `enum:"holiday,debt" json:"cause"`
	Reason       string `json:"reason,omitempty" needs:"personal:read"`
	From         string `doc:"The first day without service." format:"date" json:"from"`
	Until        string `doc:"The day on which service resumes. Absent if the end is open." format:"date" json:"until,omitempty"`
	Days         int    `doc:"The planned number of days without service." json:"days,omitempty"`

	State     string    `doc:"As far as the region has reported." enum:"scheduled,active,ended,cancelled,refused" json:"state"`
	Ending    bool      `doc:"It was ended or cancelled, and the region has not responded yet." json:"ending,omitempty"`
	Result    string    `doc:"Why the region refused to start or end it." json:"result,omitempty"`
	StartedAt time.Time `json:"started_at,omitzero"`
	EndedAt   time.Time `json:"ended_at,omitzero"`
}

// Live reports whether the pause is running or is yet to start.
func (p *Pause) Live() bool {
	return p.State == orders.PauseScheduled || p.State == orders.PauseActive
}

// Request asks for a pause.
type Request struct {
	Subscription string `json:"-" path:"id"`
	From         string `doc:"The first day without service, as 2027-07-01. Today, the default, starts the pause at once." help:"the first {day} without service, as 2027-07-01 (default: at once)" json:"from,omitempty"`
	Until        string `doc:"The day on which service resumes. Only a suspension for debt may omit it." help:"the {day} on which service resumes; only a suspension for debt may omit it" json:"until,omitempty"`
	Cause        string `default:"holiday" doc:"The default is holiday." enum:"holiday,debt" help:"the {cause}: holiday or debt" json:"cause,omitempty"`
	Reason       string `help:"a {text} for colleagues" json:"reason,omitempty" maxLength:"200"`
}

// Plan checks a request against the limits and the subscription's other pauses. Now is in the plan's time zone.
func Plan(in Request, others []orders.Pause, now time.Time) (orders.Pause, error) {
	var c fault.Collector
	p := orders.Pause{Subscription: in.Subscription, Cause: cmp.Or(in.Cause, feed.PauseHoliday), Reason: in.Reason}
	today := now.Format(time.DateOnly)
	date := func(field, text string) time.Time {
		t, err := time.ParseInLocation(time.DateOnly, text, now.Location())
		c.Need(err == nil, field, text, "this is not a date", "write it as 2027-07-01")
		if err == nil && t.Format(time.DateOnly) != text { // the clocks skip midnight
			t = t.Add(time.Hour)
		}
		return t
	}
	from, until := date("from", cmp.Or(in.From, today)), time.Time{}
	if in.Until != "" {
		until = date("until", in.Until)
	}
	c.Need(in.Until != "" || p.Cause != feed.PauseHoliday, "until", "", "a holiday pause needs an end", "give the day on which service resumes")
	if err := c.Err(); err != nil {
		return p, err
	}
	ahead := contract.Days(now, from, tariff.Calendar)
	c.Need(ahead >= 0, "from", in.From, "the day is in the past", "give "+today+" or a later day")
	c.Need(ahead <= MaxDaysAhead, "from", in.From, "the day is too far ahead", fmt.Sprintf("give a day within the next %d days", MaxDaysAhead))
	if ahead > 0 {
		p.From = from.Unix()
	}
	if in.Until != "" {
		days := contract.Days(from, until, tariff.Calendar)
		c.Need(days > 0, "until", in.Until, "the pause would end before it starts", "give a day after the first day")
		c.Need(days <= MaxDays || p.Cause != feed.PauseHoliday, "until", in.Until,
			fmt.Sprintf("the pause would last %d days", days), fmt.Sprintf("pause for at most %d days", MaxDays))
		p.Until = until.Unix()
	}
	if err := c.Err(); err != nil {
		return p, err
	}
	return p, conflict(p, others, now)
}

// conflict refuses a pause that overlaps another of the same cause, or that is one too many.
func conflict(p orders.Pause, others []orders.Pause, now time.Time) error {
	live := 0
	for _, o := range others {
		if !o.Live() || o.Until != 0 && o.Until <= now.Unix() {
			continue
		}
		live++
		if o.Cause == p.Cause && !o.Ending && (o.Until == 0 || p.From < o.Until) && (p.Until == 0 || o.From < p.Until) {
			return fault.New(fault.Conflict, "from", "", "the service already has a pause in these days, from "+
				view(o, now.Location()).From, "end or cancel that pause first, or choose other days")
		}
	}
	if live >= MaxLive {
		return fault.New(fault.Conflict, "from", "", fmt.Sprintf("the service has %d pauses running or scheduled", live), "end or cancel one first")
	}
	return nil
}

func view(p orders.Pause, zone *time.Location) Pause {
	from := time.Unix(cmp.Or(p.From, p.PlacedAt/1_000_000), 0).In(zone)
	out := Pause{ID: p.ID, Subscription: p.Subscription, Cause: p.Cause, Reason: p.Reason, From: from.Format(time.DateOnly),
		State: p.State, Ending: p.Ending, Result: refusal(p.Detail), StartedAt: instant(p.StartedAt), EndedAt: instant(p.EndedAt)}
	if p.Until != 0 {
		until := time.Unix(p.Until, 0).In(zone)
		out.Until, out.Days = until.Format(time.DateOnly), int(contract.Days(from, until, tariff.Calendar))
	}
	return out
}

func instant(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return time.UnixMicro(micros).UTC()
}
