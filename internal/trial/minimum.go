package trial

import (
	"cmp"
	"slices"
	"time"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// openMinimums begins the periods of the components that cost something at least.
func (p *person) openMinimums(at time.Time) {
	for i := range p.v.Usage {
		if u := &p.v.Usage[i]; u.MinPeriod > 0 && p.periods[u.Name] == nil {
			_, until := p.v.within(u.CountedEvery(), tariff.Calendar, p.began, at)
			p.periods[u.Name] = &counted{version: p.v.Version, plan: p.v.plan, until: until, session: charging.Session{Context: rating.Context{Component: i}}}
		}
	}
}

// least is what some days of a component's period cost at least, if the period begins at a time.
func (t *Trial) least(p *person, component string, at time.Time, days, of int64) money.Amount {
	return t.following(p.at(at.Unix()), at.Unix()).Minimum(component, days, of)
}

// beginMinimums notes the minimums that begin with a plan change, because the old plan lacks them.
func (c *contracted) beginMinimums(from, to *version, at int64) {
	if c.minimumSince == nil {
		c.minimumSince = map[string]int64{}
	}
	for i := range to.Usage {
		if name := to.Usage[i].Name; from.Minimum(name, 1, 1) == 0 {
			c.minimumSince[name] = at
		}
	}
}

func (c *contracted) paused() bool { return len(c.pauses) > 0 && c.pauses[len(c.pauses)-1].Until == 0 }

func (c *contracted) beginPause(at int64) {
	if !c.paused() {
		c.pauses = append(c.pauses, contract.Pause{From: at})
	}
}

func (c *contracted) endPause(at int64) {
	if c.paused() {
		c.pauses[len(c.pauses)-1].Until = at
	}
}

// daysPaused counts the paused days of a period.
func (c *contracted) daysPaused(from, until int64) (days int64) {
	for _, p := range c.pauses {
		days += c.p.v.plan.DaysOff(p.From, cmp.Or(p.Until, until), from, until)
	}
	return days
}

// owesMinimum reports whether the service is served, or was until its pause began.
func (c *contracted) owesMinimum() bool {
	return c.served() || c.paused() && c.state.Ended == 0 && c.state.Paused >= c.pauses[len(c.pauses)-1].From
}

// byPeriod are the components that are counted by period, those of versions before among them:
// the last period of one that is left out is charged once it is over.
func (p *person) byPeriod() (list []*tariff.Usage) {
	add := func(v *version) {
		for i := range v.Usage {
			if u := &v.Usage[i]; (u.Counted == tariff.ByPeriod || u.MinPeriod > 0) && !slices.ContainsFunc(list, func(o *tariff.Usage) bool { return o.Name == u.Name }) {
				list = append(list, u)
			}
		}
	}
	add(p.v)
	for _, x := range slices.Backward(p.past) {
		add(x.v)
	}
	return list
}

// minimums charges, of periods that have ended by an instant, the difference to
// what they cost at least.
func (t *Trial) minimums(e *Event, c *contracted, at int64, lang why.Language, out *[]Rated) {
	now := time.Unix(at, 0).In(c.p.v.zone)
	for _, u := range c.p.byPeriod() {
		for range maxDue {
			k := c.p.periods[u.Name]
			if k == nil || now.Before(k.until) {
				break
			}
			begin, until := c.p.v.within(u.CountedEvery(), tariff.Calendar, c.p.began, k.until.Add(-time.Second))
			since := max(c.state.Activated, c.minimumSince[u.Name])
			days, of := c.p.v.plan.DaysSince(since, begin.Unix(), until.Unix())
			days -= c.daysPaused(max(since, begin.Unix()), until.Unix())
			least := t.least(c.p, u.Name, begin, days, of)
			if least == 0 && u.MinPeriod == 0 {
				break // the next usage begins anew
			}
			if short := least - k.session.State.Charged; short > 0 && c.owesMinimum() {
				r := t.row(e, c, ratedMinimum, u.Name, k.until.Unix())
				r.From, r.Until = begin.Format(time.RFC3339), until.Format(time.RFC3339)
				t.pay(c.p, &r, short)
				r.explain(lang, ratedMinimum, &why.Charge{Kind: why.Minimum, Component: u.Name, Currency: c.p.v.Currency, From: begin.Format(time.DateOnly), To: until.Format(time.DateOnly), Amount: short})
				*out = append(*out, r)
			}
			_, next := c.p.v.within(u.CountedEvery(), tariff.Calendar, c.p.began, k.until)
			c.p.periods[u.Name] = &counted{version: c.p.v.Version, plan: c.p.v.plan, until: next, session: charging.Session{Context: rating.Context{Component: c.p.v.plan.Component(u.Name)}}}
			if t.least(c.p, u.Name, k.until, 1, 1) == 0 {
				delete(c.p.periods, u.Name)
			}
			c.p.rearm(u.Name, true)
		}
	}
}
