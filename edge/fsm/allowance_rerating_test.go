package fsm

import (
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// rerated replays the region's ledger with one version corrected. It returns what the sessions should have cost, and
// whether the replay had to guess an allowance's period.
func (r *region) rerated(wrong, right *tariff.Offering) (sum money.Amount, guessed bool) {
	r.t.Helper()
	versions := map[string]*replay.Version{}
	compiled := func(o *tariff.Offering) *replay.Version {
		key := feed.OfferingKey(o.ID, o.Version)
		if versions[key] == nil {
			v, err := replay.NewVersion(o)
			r.want("compiling "+key, err, nil)
			versions[key] = v
		}
		return versions[key]
	}
	life := replay.Life{Wrong: compiled(wrong), Right: compiled(right)}
	var records []*journal.Entry
	for i := range r.entries {
		var by *replay.Version
		e := &r.entries[i]
		if e.Kind == journal.KindUsage {
			by, records = compiled(r.s.OfferingVersion(e.Usage.Offering, e.Usage.OfferingVersion)), append(records, e)
		}
		life.Tell(e, by, i)
	}
	r.want("the replay", life.Until(r.now+1), nil)
	for _, e := range records {
		was, is := life.Costs(e)
		r.want("the original charge is reproduced", was.Same(e.Usage), true)
		sum, guessed = sum+is.Price, guessed || is.Guessed
	}
	return sum, guessed
}

// The wrong version has no allowance, and the corrected one has 20 MB for each period. A megabyte more costs 1.00.
// The service begins on 15 January. Each case also runs in a region that has the allowance from the start.
func TestReratingGivesANewAllowanceItsFeesDays(t *testing.T) {
	const day = 86400
	month := tariff.Period{Unit: tariff.Month, Count: 1}
	useOn := func(days ...int64) func(*region) {
		return func(r *region) {
			for _, n := range days {
				r.passTo(t0 + n*day + 3600)
				r.session(15 * megabyte)
			}
		}
	}
	paysLate := func(r *region) {
		useOn(0)(r)
		r.passTo(t0 + 50*day)
		r.grant(500*eur, 0, 0)
		useOn(55, 65)(r)
	}
	for _, c := range []struct {
		name  string
		terms func(*tariff.Recurring, *tariff.Allowance)
		money money.Amount
		story func(*region)
		want  money.Amount
	}{
		{"first used late in a period", func(*tariff.Recurring, *tariff.Allowance) {}, 500 * eur, useOn(20, 35), 0},
		{"twice in a period", func(*tariff.Recurring, *tariff.Allowance) {}, 500 * eur, useOn(20, 35, 55), 10 * eur},
		{"a late renewal", func(f *tariff.Recurring, _ *tariff.Allowance) { f.Proration, f.Cancel = "", "" }, 50 * eur,
			paysLate, 10 * eur},
		{"a late renewal for the rest of the period", func(*tariff.Recurring, *tariff.Allowance) {}, 50 * eur, paysLate, 0},
		{"a pause over a renewal", func(*tariff.Recurring, *tariff.Allowance) {}, 500 * eur, func(r *region) {
			r.pause("trip", t0+25*day, t0+35*day)
			useOn(20, 40, 45, 62)(r)
		}, 10 * eur},
		{"a fee in arrears", func(f *tariff.Recurring, _ *tariff.Allowance) { f.Due = tariff.Arrears }, 500 * eur,
			useOn(20, 35), 0},
		{"a calendar fee", func(f *tariff.Recurring, a *tariff.Allowance) {
			f.Every, f.Anchor, a.Every = month, tariff.Calendar, &month
		}, 500 * eur, useOn(10, 20), 0},
		{"a calendar fee, and a rollover of an unused month", func(f *tariff.Recurring, a *tariff.Allowance) {
			f.Every, f.Anchor, a.Every = month, tariff.Calendar, &month
			a.Rollover = &tariff.Rollover{Max: 5 * megabyte, Add: true}
		}, 500 * eur, useOn(20, 25), 5 * eur},
		{"a calendar allowance", func(f *tariff.Recurring, a *tariff.Allowance) {
			f.Every, a.Every, a.Anchor = month, &month, tariff.Calendar
		}, 500 * eur, useOn(10, 20), 10 * eur},
		{"a yearly fee", func(f *tariff.Recurring, a *tariff.Allowance) {
			f.Every, a.Every = tariff.Period{Unit: tariff.Year, Count: 1}, &month
		}, 500 * eur, useOn(20, 35), 0},
		{"a rollover", func(_ *tariff.Recurring, a *tariff.Allowance) {
			a.Rollover = &tariff.Rollover{Max: 5 * megabyte, Add: true}
		}, 500 * eur, useOn(35, 55), 5 * eur},
	} {
		t.Run(c.name, func(t *testing.T) {
			right := including("plan", "data", 20)
			c.terms(&right.Recurring[0], &right.Allowances[0])
			wrong := *right
			wrong.Allowances = nil
			live := func(o *tariff.Offering) *region {
				r := newRegion(t, c.money, o)
				c.story(r)
				r.passTo(t0 + 70*day)
				return r
			}
			r := live(right)
			r.want("charged by the corrected version", r.paidForUsage(), c.want)
			right.Version++
			sum, guessed := live(&wrong).rerated(&wrong, right)
			r.want("re-rated", sum, c.want)
			r.want("guessed", guessed, false)
		})
	}
}

func TestReratingSaysWhenItCannotTellAnAllowancesPeriod(t *testing.T) {
	const day = 86400
	for _, c := range []struct {
		name     string
		had      string // allowance of the wrong version
		anchor   tariff.Anchor
		due      tariff.Due
		changeOn int64 // from another plan; 0 = never
		useOn    int64
		want     bool
	}{
		{name: "a share of a calendar period", anchor: tariff.Calendar, changeOn: 5, useOn: 6, want: true},
		{name: "the calendar period after it", anchor: tariff.Calendar, changeOn: 5, useOn: 20},
		{name: "what the plan before has left", changeOn: 5, useOn: 6, want: true},
		{name: "the period after it", changeOn: 5, useOn: 40},
		{name: "a share of another amount", had: "data", changeOn: 5, useOn: 6, want: true},
		{name: "a fee that is not due yet", due: tariff.Arrears, useOn: 6, want: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			first, wrong, right := including("first", "data", 60), including("plan", c.had, 10), including("plan", "data", 20)
			right.Version++
			for _, o := range []*tariff.Offering{first, wrong, right} {
				fee := &o.Recurring[0] // the allowance has its Every
				fee.Every, fee.Anchor, fee.Due = tariff.Period{Unit: tariff.Month, Count: 1}, c.anchor, c.due
			}
			plans := []*tariff.Offering{first, wrong}
			if c.changeOn == 0 {
				plans = plans[1:]
			}
			r := newRegion(t, 500*eur, plans...)
			if c.changeOn != 0 {
				r.passTo(t0 + c.changeOn*day)
				r.switchTo("plan")
			}
			r.passTo(t0 + c.useOn*day)
			r.session(15 * megabyte)
			_, guessed := r.rerated(wrong, right)
			r.want("guessed", guessed, c.want)
		})
	}
}
