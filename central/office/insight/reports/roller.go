package reports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/projection/rollup"
)

// Limits of the roll-ups.
const (
	rollFrom     = 20_000 // accounts; a smaller installation's reports are fast from the source
	maxUnwanted  = 1000   // changes that such an installation keeps; it then discards them
	rollEvery    = 2 * time.Second
	busyFactor   = 20 // a day that keeps changing rests this many times as long as its sums took
	quietFactor  = 2  // any other has had no change for this many times as long
	sellersBatch = 100
	recheckEvery = 24 * time.Hour
	recheckDays  = 40
	refreshEvery = 5 * time.Minute
)

// roller is the state of the loops that keep the roll-ups current.
type roller struct {
	wake loop.Signal
	mu   sync.Mutex // held for a round of the days
	days map[string]*dayPace

	months    sync.Mutex // held for a batch of the monthly rows
	walksTurn bool       // it is a walk's turn, and not that of the changes
	rested    time.Time  // when the next refresh of those rows may begin
}

// dayPace is what a server remembers of a changed day.
type dayPace struct {
	took            time.Duration
	rolled, changed time.Time
	changes         int64
}

func (p *dayPace) due(changes int64, now time.Time) bool {
	if changes != p.changes {
		p.changes, p.changed = changes, now
	}
	return now.Sub(p.rolled) >= busyFactor*p.took || now.Sub(p.changed) >= quietFactor*p.took
}

func (s *Service) startRoller() {
	s.roller.wake, s.roller.days = loop.NewSignal(), map[string]*dayPace{}
	const services = `'` + corerows.ServicesChanged + `'`
	const months = `'` + corerows.MonthsChanged + `'`
	topics := append(db.Column(dailies(), func(d rollup.Daily) string { return d.Name }), corerows.SellerChanged)
	// The server that loses a race leaves the work to the other.
	yielding := func(step loop.Step) loop.Step {
		return func(ctx context.Context) error {
			if err := step(ctx); !errors.Is(err, rollup.ErrOvertaken) {
				return err
			}
			return nil
		}
	}
	loop.Start(s.env, loop.Loop{Name: "roll up days for reports", RealTime: true, Every: rollEvery, AtOnce: true, Wake: s.roller.wake,
		FirstOnly: true, Step: yielding(func(ctx context.Context) error { return s.rollDays(ctx, false) }),
		When: feature.Probe{Due: []string{rollup.Due(`topic IN (` + list(each(topics, `'%s'`)) + `)`),
			fmt.Sprintf(`SELECT 1 FROM %s AS c WHERE topic > '' LIMIT 1 OFFSET %d`, corerows.Changes, maxUnwanted)}}})
	loop.Start(s.env, loop.Loop{Name: "roll up services for reports", RealTime: true, Every: rollEvery, FirstOnly: true,
		Step: yielding(loop.Drain(s.rollServices)),
		When: feature.Probe{Due: []string{rollup.Due(`topic = ` + services), rollup.Walking}}})
	loop.Start(s.env, loop.Loop{Name: "roll up months for reports", RealTime: true, Every: rollEvery, FirstOnly: true,
		Step: yielding(s.followMonths), When: feature.Probe{Due: []string{rollup.Due(`topic = ` + months), rollup.Walking,
			`SELECT 1 FROM ` + corerows.Changes + ` AS c WHERE topic = '` + rollup.Requested + `'`}}})
	loop.Start(s.env, loop.Loop{Name: "refresh the months for reports", RealTime: true, Every: refreshEvery,
		FirstOnly: true, Step: yielding(s.refreshWhenRested)})
	s.env.Agenda.Add(agenda.Task{Name: "roll up for reports", Arrive: s.catchUp})
	loop.Start(s.env, loop.Loop{Name: "check the reports' roll-ups", RealTime: true, Every: recheckEvery, FirstOnly: true,
		Step: yielding(s.RecheckRollUps)})
}

// RollUp brings the roll-ups up to date now. It also starts them in an installation that is too small to need them.
func (s *Service) RollUp(ctx context.Context) error {
	for {
		err := s.rollDays(ctx, true)
		if err == nil {
			err = loop.Drain(s.rollServices)(ctx)
		}
		if err == nil {
			err = s.refreshMonths(ctx)
		}
		if !errors.Is(err, rollup.ErrOvertaken) {
			return err
		}
	}
}

// catchUp is RollUp for an installation that has roll-ups.
func (s *Service) catchUp(ctx context.Context) error {
	v, err := store.Read(ctx, s.env.DB, "reports.rollups", rollup.Read)
	if err != nil {
		return err
	}
	if len(v.States) == 0 {
		return nil
	}
	return s.RollUp(ctx)
}

// followMonths takes in changes, and serves rollup.Request. A sandbox's advance catches up when it has arrived.
func (s *Service) followMonths(ctx context.Context) error {
	if !s.env.Agenda.Begin() {
		return nil
	}
	defer s.env.Agenda.End()
	requests, err := rollup.Requests(ctx, s.env.DB)
	if err != nil {
		return err
	}
	if len(requests) == 0 {
		return loop.Drain(s.rollMonths)(ctx)
	}
	if err := s.RollUp(ctx); err != nil {
		return err
	}
	return s.env.DB.Do(ctx, "reports.served", func(ctx context.Context, tx store.Tx) error {
		return rollup.Forget(ctx, tx, requests)
	})
}

func (s *Service) refreshWhenRested(ctx context.Context) error {
	began := s.env.Wall()
	if began.Before(s.roller.rested) {
		return nil
	}
	err := s.refreshMonths(ctx)
	s.roller.rested = began.Add(min(busyFactor*s.env.Wall().Sub(began), recheckEvery))
	return err
}

// renew begins the roll-ups that are missing or outdated, and reports whether the installation has any.
// A small one has them once a BI tool has a login.
func (s *Service) renew(ctx context.Context, always bool) (wanted bool, _ error) {
	var v rollup.View
	var settings map[string]string
	err := s.env.DB.View(ctx, "reports.rollups", func(ctx context.Context, tx store.Tx) (err error) {
		if v, err = rollup.Read(ctx, tx); err != nil {
			return err
		}
		if wanted = always || len(v.States) > 0; !wanted {
			wanted, err = db.Value[bool](ctx, tx, "size the base", `SELECT EXISTS (SELECT 1 FROM published.accounts
				WHERE id > '' LIMIT 1 OFFSET $1) OR EXISTS (SELECT 1 FROM pg_catalog.pg_roles
				WHERE left(rolname::TEXT, 3) = 'bi_' AND has_schema_privilege(oid, 'analytics', 'USAGE'))`, rollFrom-1)
		}
		if err != nil || !wanted {
			return err
		}
		c, err := s.readCatalog(ctx, tx)
		if err == nil {
			settings, err = s.settings(ctx, tx, c)
		}
		return err
	})
	begin := func(name string, renew func(context.Context, store.Tx, rollup.View, string) error) {
		if err == nil && wanted && v.Outdated(name, settings[name]) {
			err = s.env.DB.Do(ctx, "reports.renew", func(ctx context.Context, tx store.Tx) error { return renew(ctx, tx, v, settings[name]) })
		}
	}
	begin(corerows.ServicesChanged, renewServices)
	begin(corerows.MonthsChanged, renewMonths)
	for _, d := range dailies() {
		begin(d.Name, d.Renew)
	}
	return wanted && !v.Rebuilding(), err
}

// rollDays sums the changed days that are due, or all of them.
func (s *Service) rollDays(ctx context.Context, all bool) error {
	s.roller.mu.Lock()
	defer s.roller.mu.Unlock()
	wanted, err := s.renew(ctx, all)
	if err != nil {
		return err
	}
	if !wanted {
		return loop.Drain(func(ctx context.Context) (bool, error) { return rollup.Discard(ctx, s.env.DB, maxUnwanted) })(ctx)
	}
	if err := loop.Drain(func(ctx context.Context) (bool, error) { return rollup.SpreadSellers(ctx, s.env.DB, sellersBatch) })(ctx); err != nil {
		return err
	}
	var failed error // a day that fails does not hold up the others
	for _, d := range dailies() {
		backlog, err := store.Read(ctx, s.env.DB, "reports.backlog", d.Backlog)
		if err != nil {
			return err
		}
		for _, b := range backlog {
			key := d.Name + b.Day.Format(time.DateOnly)
			pace, began := cmp.Or(s.roller.days[key], &dayPace{}), time.Now() //meridian:wallclock
			if !pace.due(b.Changes, began) && !all {
				continue
			}
			err := d.Roll(ctx, s.env.Reports, s.env.DB, b.Day)
			if errors.Is(err, rollup.ErrOvertaken) || ctx.Err() != nil {
				return err
			}
			now := time.Now() //meridian:wallclock
			s.roller.days[key], failed = &dayPace{took: now.Sub(began), rolled: now}, cmp.Or(failed, err)
		}
	}
	return failed
}

// RecheckRollUps repairs what has changed without a note: it compares the last days with
// their source, has their months refreshed, and starts a walk over the accounts.
// Reports keep using the roll-ups meanwhile.
func (s *Service) RecheckRollUps(ctx context.Context) error {
	v, err := store.Read(ctx, s.env.DB, "reports.rollups", rollup.Read)
	if err != nil || len(v.States) == 0 {
		return err
	}
	for _, d := range dailies() {
		wrong, _, err := d.Differing(ctx, s.env.Reports, s.today().AddDate(0, 0, -recheckDays))
		if err == nil && len(wrong) > 0 {
			s.env.Log.Warn("a roll-up of the reports differed from its source, and is summed again", "rollup", d.Name, "days", len(wrong))
			err = s.env.DB.Do(ctx, "reports.recheck", func(ctx context.Context, tx store.Tx) error { return corerows.NoteDays(ctx, tx, wrong, d.Name) })
		}
		if err != nil {
			return err
		}
	}
	return s.env.DB.Do(ctx, "reports.walk", func(ctx context.Context, tx store.Tx) error {
		oldest := []time.Time{s.today().AddDate(0, 0, -recheckDays)}
		if err := corerows.NoteDays(ctx, tx, oldest, corerows.MonthsStale); err != nil {
			return err
		}
		v, err := rollup.Read(ctx, tx)
		state := v.States[corerows.ServicesChanged]
		if err != nil || !state.Ready || state.Walk != nil {
			return err
		}
		state.Walk = new("")
		return state.Save(ctx, tx)
	})
}
