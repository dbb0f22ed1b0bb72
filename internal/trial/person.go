package trial

import (
	"fmt"
	"math"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// moneyID stands behind the allowances of the same priority in charging order, and so
// does what is drawn ahead of an allowance's next period.
const (
	moneyID = "~money"
	aheadID = "~ahead "

	onAccount = math.MaxInt // has no end: whatever else there is pays first

	mostAhead = charging.MaxValue / 2 // leaves room for what comes back once the next period has made up for it
)

// person is a subscription's state in a trial.
type person struct {
	v        *version
	since    int64 // from when the version is in force, Unix seconds
	past     []stint
	under    *contracted // nil = the file does not activate it
	given    map[string]Balance
	began    time.Time
	wallet   *charging.Wallet
	money    *charging.Bucket
	limited  bool // the money was given; else all is paid on account
	owed     money.Amount
	turbo    int64 // until when it is on, Unix seconds
	overdue  int64 // since when an invoice is, Unix seconds; 0 = none
	latest   int64 // its latest usage, Unix seconds
	renewals []renewal
	watches  []*charging.Watch
	sessions map[string]*sitting // by component and session
	periods  map[string]*counted // by component
}

// renewal is when an allowance is given anew.
type renewal struct {
	bucket    *charging.Bucket
	allowance *tariff.Allowance
	until     time.Time
	pool      *pool            // nil = not shared
	period    int              // of the pool, for which the child's limit is
	ahead     *charging.Bucket // what may be used ahead of the next period; nil = nothing
	base      time.Time        // from which periods are counted that are not the calendar's
	begins    int64            // takes effect then; 0 = it has
	ends      int64            // is not given anew from then on; 0 = for ever
	pinned    bool             // the file has set its days, so that it follows no fee
	overdrawn int64            // used beyond what a plan change has left of the period
	seller    *version         // that gave it, if the version in force lacks it
}

// pool is an allowance that subscriptions share: it is given anew once, whoever of
// them comes first.
type pool struct {
	value, given int64
	owed         int64 // was used ahead of its next period
	began, until time.Time
	ends         int64 // Unix seconds: it is not given from here on; 0 = always
	period       int
	watches      map[string]*charging.Watch // thresholds on it, which fire once for all
}

// sitting is a session's state by a component, and the version that rates it.
type sitting struct {
	charging.Session
	version uint32
	plan    *rating.Plan // the version's
}

// counted is the state of a component that is counted by period.
type counted struct {
	version uint32
	plan    *rating.Plan // the version's
	session charging.Session
	until   time.Time
	beside  charging.Beside[string] // sessions that go on in it
	begun   map[string]bool         // those that have begun
	ended   string                  // the last one that has ended
}

func (t *Trial) person(e *Event, v *version, at int64) *person {
	key := [2]string{e.Subscription, v.ID}
	if p := t.people[key]; p != nil {
		t.renew(p, time.Unix(at, 0).In(v.zone))
		t.adopt(p, v, at)
		return p
	}
	p := &person{v: v, since: at, given: t.balances[e.Subscription], began: time.Unix(at, 0).In(v.zone), sessions: map[string]*sitting{}, periods: map[string]*counted{}}
	var buckets []*charging.Bucket
	for i := range v.Allowances {
		buckets = append(buckets, t.include(p, &v.Allowances[i], at)...)
	}
	p.money = &charging.Bucket{ID: moneyID, Name: tariff.MoneyBalance, Unit: tariff.Money, Priority: onAccount, Value: charging.MaxValue, Given: charging.MaxValue}
	if start, has := p.given[tariff.MoneyBalance]; has {
		p.limited, p.money.Priority = true, 0
		p.money.Value, _ = sheet.ParseQuantity(start.Value, tariff.Money)
		p.money.From, _ = instant(start.From)
		p.money.Expires, _ = instant(start.Expires)
		p.money.Given = p.money.Value
	}
	p.wallet = charging.NewWallet(at, append(buckets, p.money)...)
	for _, x := range v.Thresholds {
		p.watches = append(p.watches, p.watch(x))
	}
	t.people[key] = p
	return p
}

// include gives an allowance of the version in force for the first time.
func (t *Trial) include(p *person, a *tariff.Allowance, at int64) []*charging.Bucket {
	v, began := p.v, time.Unix(at, 0).In(p.v.zone)
	b := &charging.Bucket{ID: a.Name, Name: a.Name, Unit: a.Unit, Priority: a.Priority, Value: a.Amount, Given: a.Amount, Terms: charging.NewTerms(&v.Offering, v.plan, a)}
	if a.SoldBy != "" {
		b.Value, b.Given = 0, 0
	}
	start, has := p.given[a.Name]
	if has {
		b.Value, _ = sheet.ParseQuantity(start.Value, a.Unit) // Start has read it
		b.From, _ = instant(start.From)
		b.Expires, _ = instant(start.Expires)
	} else if a.ValidFor != nil {
		b.Expires = v.after(at, *a.ValidFor)
	}
	r := renewal{bucket: b, allowance: a, base: began, ends: b.Expires}
	if b.From > at {
		r.base, r.begins = time.Unix(b.From, 0).In(v.zone), b.From
	}
	r.pinned = start.From != "" || start.Renews != ""
	if a.Every != nil {
		r.until = p.periodEnd(&r, r.base)
	}
	if next, err := instant(start.Renews); err == nil {
		r.base = time.Unix(next, 0).In(v.zone)
		r.until = r.base
	}
	if s := a.Shared; s != nil {
		key := s.Pool + "/" + a.Name
		if t.pools[key] == nil {
			t.pools[key] = &pool{value: b.Value, given: b.Given, began: began, until: r.until, ends: r.ends, watches: map[string]*charging.Watch{}}
		}
		r.pool, r.period, r.until, r.ends = t.pools[key], t.pools[key].period, t.pools[key].until, t.pools[key].ends
		if s.PerChild > 0 {
			b.Limit = &charging.Limit{Left: s.PerChild}
		}
	}
	if a.Every != nil {
		r.expire()
	}
	r.carry(a, mostAhead)
	p.renewals = append(p.renewals, r)
	return r.buckets()
}

// carry lets an allowance that carries overage on be used ahead of its next period, as far as
// it was not.
func (r *renewal) carry(a *tariff.Allowance, left int64) {
	if !a.CarryOverage {
		return
	}
	r.ahead = &charging.Bucket{ID: fmt.Sprintf("%s%04d %s", aheadID, a.Priority+1000, a.Name), Name: a.Name, Unit: a.Unit, Priority: max(a.Priority, 0), Value: left, Given: mostAhead, Terms: r.bucket.Terms, Limit: r.bucket.Limit}
}

// buckets are the allowance's in the wallet.
func (r *renewal) buckets() []*charging.Bucket {
	if r.ahead == nil {
		return []*charging.Bucket{r.bucket}
	}
	return []*charging.Bucket{r.bucket, r.ahead}
}

// giveAnew gives allowances anew whose period has ended by at.
func (t *Trial) giveAnew(p *person, at time.Time) {
	defer p.wallet.Resort() // of those alike in rank the one that ends first pays first
	for i := range p.renewals {
		r := &p.renewals[i]
		if r.pool != nil {
			t.share(p, r, at)
			continue
		}
		if r.begins != 0 && at.Unix() >= r.begins {
			r.begins = 0
			r.makeUp()
		}
		for r.allowance.Every != nil && !at.Before(r.until) && (r.ends == 0 || r.until.Unix() < r.ends) {
			r.bucket.Value, r.bucket.Since = kept(t.givenAt(p, r, r.until), r.bucket.Value), r.until.Unix()
			r.bucket.Given, r.overdrawn = r.bucket.Value, 0
			r.makeUp()
			r.until = p.periodEnd(r, r.until)
			r.expire()
			p.rearm(r.allowance.Name, false)
		}
		if r.ahead != nil && r.allowance.ValidFor != nil && r.ends != 0 && r.until.Unix() >= r.ends {
			r.ahead.From = math.MaxInt64 // no period to come makes up for more
		}
	}
}

// expire lets what was given end with its period, or before with the allowance.
func (r *renewal) expire() {
	if r.bucket.Expires = r.until.Unix(); r.ends != 0 {
		r.bucket.Expires = min(r.bucket.Expires, r.ends)
	}
}

// makeUp takes out of what was given, or came back, what had been used ahead of it.
func (r *renewal) makeUp() {
	if r.ahead == nil || r.begins != 0 {
		return
	}
	n := min(r.ahead.Given-r.ahead.Value, r.bucket.Value)
	r.bucket.Value -= n
	r.ahead.Value += n
}

// share gives the pool anew when its period has ended, and lets the child see what
// it holds.
func (t *Trial) share(p *person, r *renewal, at time.Time) {
	q := r.pool
	for r.allowance.Every != nil && !at.Before(q.until) && (q.ends == 0 || q.until.Unix() < q.ends) {
		q.value = kept(t.givenAt(p, r, q.until), q.value)
		q.given = q.value
		n := min(q.owed, q.value)
		q.value, q.owed = q.value-n, q.owed-n
		_, q.until = p.v.within(*r.allowance.Every, r.allowance.Anchor, q.began, q.until)
		q.period++
		p.rearm(r.allowance.Name, false)
	}
	if r.period != q.period {
		r.period, r.until = q.period, q.until
		r.expire()
		r.bucket.Since = int64(q.period)
		if r.bucket.Limit != nil {
			r.bucket.Limit.Left = r.allowance.Shared.PerChild
		}
	}
	if r.allowance.Every == nil { // a bonus may have been given since
		r.ends, r.bucket.Expires = q.ends, q.ends
	}
	r.bucket.Value, r.bucket.Given = q.value, q.given
	if r.ahead != nil {
		r.ahead.Value = r.ahead.Given - q.owed
	}
}

// kept is a renewed allowance: the new amount, with what the rollover keeps.
func kept(a *tariff.Allowance, left int64) int64 {
	r := a.Rollover
	if r == nil {
		return a.Amount
	}
	keep := min(r.Max, max(r.Min, left))
	if r.Add {
		return min(a.Amount+keep, charging.MaxValue)
	}
	return keep
}

// watch has a threshold looked at: one on a pool is the same for all who share it.
func (p *person) watch(x tariff.Threshold) *charging.Watch {
	w := &charging.Watch{Threshold: x}
	for i := range p.renewals {
		if r := &p.renewals[i]; r.pool != nil && r.allowance.Name == x.On && x.Metric != tariff.Used {
			if r.pool.watches[x.Name] == nil {
				r.pool.watches[x.Name] = w
			}
			return r.pool.watches[x.Name]
		}
	}
	return w
}

// rearm lets the thresholds on an allowance that was given anew, or on a component whose
// period is over, fire again.
func (p *person) rearm(on string, component bool) {
	for i := range p.watches {
		if w := p.watches[i]; w.On == on && w.Recurring && component == (w.Metric == tariff.Used) {
			w.Rearm()
		}
	}
}

// session is the charging state that an event goes on with.
func (p *person) session(e *Event, component int, u *rating.Use) *charging.Session {
	c := &p.v.Usage[component]
	if c.Counted != tariff.ByPeriod {
		if e.Session == "" {
			return &charging.Session{Context: rating.Context{Component: component, Start: u.From}}
		}
		key := c.Name + "/" + e.Session
		k := p.sessions[key]
		switch {
		case k == nil:
			k = &sitting{Session: charging.Session{Context: rating.Context{Component: component, Start: u.From}}}
		case k.version != p.v.Version: // as at the edge
			k = &sitting{Session: p.follow(component, k.plan, &k.Session, u.From)}
		}
		k.version, k.plan, p.sessions[key] = p.v.Version, p.v.plan, k
		return &k.Session
	}
	every := tariff.Period{Unit: tariff.Month, Count: 1}
	if c.Every != nil {
		every = *c.Every
	}
	at := time.Unix(u.From, 0).In(p.v.zone)
	k := p.periods[c.Name]
	if k == nil || !at.Before(k.until) {
		_, until := p.v.within(every, tariff.Calendar, p.began, at)
		k = &counted{plan: p.v.plan, until: until, session: charging.Session{Context: rating.Context{Component: component}}}
		k.version, p.periods[c.Name] = p.v.Version, k
		p.rearm(c.Name, true)
	}
	if k.version != p.v.Version {
		if _, until := p.v.within(every, tariff.Calendar, p.began, k.until.Add(-time.Second)); !until.Equal(k.until) || !p.v.plan.Same(component, k.plan) {
			_, until = p.v.within(every, tariff.Calendar, p.began, at)
			k = &counted{until: until, session: charging.Session{Context: rating.Context{Component: component, Start: u.From}}}
			p.periods[c.Name] = k
		} else {
			draws := k.session.Draws
			if k.session = p.follow(component, k.plan, &k.session, u.From); !p.v.plan.Falls(component) {
				k.session.Draws = draws
			}
			k.beside.Follow(p.v.plan, component, k.plan)
		}
		k.version, k.plan = p.v.Version, p.v.plan
	}
	u.New = e.Session == "" || !k.begun[e.Session]
	others := k.beside.Turn(p.v.plan, component, e.Session, u.New, &k.session.State, &k.session.Draws)
	switch {
	case u.New:
		k.session.Context.Start = u.From
	case others: // have gone on beside it
		k.session.Context.Start = u.From - (k.session.State.Quantity - k.session.State.Base)
	}
	if u.New && e.Session != "" {
		if k.begun == nil {
			k.begun = map[string]bool{}
		}
		k.begun[e.Session] = true
	}
	p.weigh(e, component, k.until.Unix(), u)
	return &k.session
}

// follow is the state by which the version in force goes on with what another has rated.
func (p *person) follow(component int, old *rating.Plan, have *charging.Session, from int64) charging.Session {
	next := charging.Session{Context: rating.Context{Component: component, Start: from}, State: p.v.plan.Continue(component, old, have.State), Draws: charging.Kept(p.v.plan, component, have.Draws)}
	if next.State != (rating.Tally{}) { // what is timed goes on from its beginning
		next.Context.Start = have.Context.Start
		for _, x := range have.Others {
			if x.Seller != nil { // as in a region, a kept pack's prices go on only in a period of the same offering
				if old.ID == p.v.ID && p.v.Usage[component].Counted == tariff.ByPeriod {
					next.Others = append(next.Others, x)
				}
			} else if k := p.v.plan.Component(old.Name(x.Component)); k >= 0 {
				next.Others = append(next.Others, charging.Other{Component: k, State: charging.Follow(p.v.plan, k, old, x.State)})
			}
		}
		if p.v.plan.Weighted(component) { // what units have cost comes back when they go, whichever version charged it
			next.Ledger = have.Ledger
		}
	}
	return next
}
