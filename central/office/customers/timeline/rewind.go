package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Earlier is a running service at an instant in the past.
type Earlier struct {
	At                  time.Time
	Offering, Promotion string
	Changed             int64 // when it had last changed its plan, in Unix microseconds; 0 = never
	Unsold              bool  // it begins at that instant, so nothing that it was charged counts
}

// Rewind returns a service's contract as its ledger had it before an instant. The service may have ended since. Credit
// notes from before another instant have made its paid periods cheaper.
func Rewind(
	ctx context.Context, tx store.Tx, env *feature.Env, sub accounts.Subscription, e Earlier, credited time.Time,
) (x contract.Position, _ error) {
	sub.Terminated, sub.Offering, sub.Promotion = false, e.Offering, e.Promotion
	if e.Unsold {
		sub.FirstDay, sub.CreatedAt = 0, e.At.UnixMicro()
	}
	l := newLoader(ctx, env, tx)
	l.now = e.At.Unix()
	if err := l.readSchedules(ctx, []accounts.Subscription{sub}, func(*tariff.Offering) bool { return true }); err != nil {
		return x, err
	}
	s := l.wanted[0]
	s.changed, s.lapsed, s.stopped, s.orders, s.pauses = e.Changed, false, 0, nil, nil
	s.bought = l.catalog.Bought(s.Offering, time.UnixMicro(max(s.changed, s.CreatedAt)))
	l.entries[s.ID] = slices.DeleteFunc(l.entries[s.ID], func(entry journal.Entry) bool {
		return e.Unsold || time.UnixMicro(entry.At).Unix() >= l.now
	})
	s.learnVersion(l.entries[s.ID])
	account := s.account
	s.account = newGroup([]*Schedule{s}, l.now) // an add-on does not follow what its plan has done since
	lines, err := l.readLines(ctx)
	if err != nil {
		return x, err
	}
	line := lines[s.ID]
	line.account, line.volume = account, nil
	x = line.recovered
	x.Facts = line.facts(nil)
	if e.Unsold {
		return x, nil
	}
	past, err := Past(ctx, tx, env, []string{s.ID})
	for _, p := range past[s.ID] {
		p.cheapen(&x, credited)
	}
	return x, err
}

// cheapen lowers what a contract has paid for the period, if its unused days are worth more than earlier credit notes
// have left.
func (p *Period) cheapen(x *contract.Position, before time.Time) {
	from, until := p.From.Unix(), p.Until.Unix()
	if x.Now >= until {
		return
	}
	left, unused := p.leftBefore(before), fractionOf(p.Paid, p.days.Count(max(x.Now, from), until), p.days.Count(from, until))
	if left >= unused {
		return
	}
	reduce := func(offering string, part *contract.Part) {
		if offering == p.Plan.ID && part.Component == p.Component && part.To == p.Until.Unix() {
			part.Paid -= p.Plan.Currency.Round(fractionOf(part.Paid-part.Counted, int64(unused-left), int64(unused)))
		}
	}
	for i := range x.State.Parts {
		reduce(x.Plan.ID, &x.State.Parts[i])
	}
	for i := range x.State.Former {
		reduce(x.State.Former[i].Offering, &x.State.Former[i].Part)
	}
}

// ContinuedRef names the setting with the contract that a subscription continues. All regions get it, so that it
// follows a move.
func ContinuedRef(subscription string) regionsettings.Ref {
	return regionsettings.Ref{Kind: contract.ContinuedSetting, Key: subscription}
}

// HeldPlan returns a service's plan. A corrected service has had it since the contract that it continues bought it.
func HeldPlan(ctx context.Context, tx store.Tx, subscription string) (corerows.HeldPlan, error) {
	plan, err := corerows.PlanOf(ctx, tx, subscription)
	if err != nil || plan.Changed {
		return plan, err
	}
	continued, err := regionsettings.Get[contract.Continued](ctx, tx, ContinuedRef(subscription))
	if had := continued.State(); had != nil && had.Bought != 0 {
		plan.Since = min(plan.Since, had.Bought*1e6)
	}
	return plan, err
}

// readContinued gives the lines that began with a correction their contracts.
func (l *loader) readContinued(ctx context.Context, lines map[string]*Line) (err error) {
	for id, line := range lines {
		if line.FirstDay == 0 {
			continue
		}
		if line.continued, err = regionsettings.Get[contract.Continued](ctx, l.tx, ContinuedRef(id)); err != nil {
			return err
		}
		if had := line.continued.State(); had != nil && line.changed == 0 && len(line.history.Periods) == 0 {
			line.bought = had.Version
		}
	}
	return nil
}

// BoughtPack reports whether a service has bought a pack.
func (l *Line) BoughtPack() bool {
	return slices.ContainsFunc(l.entries, func(e journal.Entry) bool {
		grant, _ := e.Grant()
		return e.Kind == journal.KindGiven && grant.Offering != ""
	})
}

// FirstPlan returns the plan of a service's first fee, or "".
func FirstPlan(periods []*Period) string {
	if len(periods) == 0 {
		return ""
	}
	return periods[0].Plan.ID
}
