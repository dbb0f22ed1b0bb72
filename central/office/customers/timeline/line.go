package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"meridian/central/core/regions"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Line is a running service with its contract, as the centre knows it. It lacks recent usage, and what is left of
// promotions' budgets. Its methods change nothing.
type Line struct {
	Schedule
	Unreported money.Amount // the fees that its region has taken by now, and has not reported yet

	entries   []journal.Entry
	history   contract.History
	continued *contract.Continued   // see rewind.go
	volume    map[string]allocation // by allowance
	credited  []*Period             // its past, if it has a pause and a credit note: see walk
	recovered contract.Position     // by the ledger
	present   contract.Position     // with the fees that have fallen due since
}

// recoverContract rebuilds the contract from its fees, as a region does in a new epoch.
func (l *Line) recoverContract() error {
	plan, err := l.Catalog.Link(l.Catalog.versions[l.Offering], l.bought, l.now)
	if err != nil {
		return err
	}
	plan = plan.Under(l.before)
	from := contract.Recovery{History: l.history, Find: l.Catalog.Version, Now: l.now, Continued: l.continued}
	from.Changed = time.UnixMicro(l.changed).Unix()
	for _, fee := range regions.ContractFees(&l.Subscription, l.entries) {
		from.Charged = append(from.Charged, contract.Charged(fee))
	}
	_, pauses := l.Ahead()
	for _, p := range pauses {
		if p.From <= l.now {
			from.Paused = min(cmp.Or(from.Paused, p.From), p.From)
		}
	}
	state := plan.Recover(&from)
	takenOver := l.CutOver != 0 && l.FirstDay == 0 // with a first day, it begins like a backdated start
	neverServed := state.Activated == 0 && takenOver && from.Paused != 0 && !l.lapsed
	if paidUntil := cmp.Or(l.PaidUntil, l.CutOver); neverServed && paidUntil <= l.now {
		plan.TakeOverPaused(&state, paidUntil, l.now)
	}
	if state.Activated == 0 && takenOver { // its only fees were charged by another billing system
		plan.Activate(&state, l.now)
		plan.TakeOver(&state, l.PaidUntil)
	}
	plan.ChangedInPause(&state, &from)
	state.Since, state.Promotion = l.Since, l.Promotion
	if over := state.Over(plan); l.Barred && over != 0 {
		state.Pause(min(over, l.stoppedSince()))
	}
	if from.Paused != 0 {
		plan.Interrupt(&state, from.Paused)
	}
	if from.Paused != 0 && plan.WholePeriods && l.waitsForFee() {
		plan.Lapse(&state, from.Paused)
	}
	l.recovered = contract.Position{Plan: plan, State: &state, Barred: l.Barred, Now: l.now, Pauses: pauses}
	if state.Activated == 0 && l.FirstDay != 0 && l.changed == 0 {
		l.recovered.Earlier, err = l.earlierStart()
	}
	return err
}

func (l *Line) renew(available, debt money.Amount) (err error) {
	x := l.recovered
	x.Money, x.Debt, x.Facts = available, debt, l.facts(nil)
	l.present, err = x.Renewed()
	return err
}

func crossSells(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Promotions, func(p tariff.Promotion) bool { return p.Kind == tariff.CrossSell })
}

// facts returns what promotions ask about the service, if its account holds some plans. nil means the present ones.
func (l *Line) facts(held *holding) func(*contract.Plan) *contract.Facts {
	month, day, _ := tariff.MonthDay(l.Birthday)
	return func(p *contract.Plan) *contract.Facts {
		f := &contract.Facts{BirthMonth: month, BirthDay: day, Discounts: l.Discounts, Holds: []string{p.ID, p.PriceOf}}
		f.Volume = l.volumeOf(p)
		if l.CutOver != 0 && p.ID == l.Offering {
			f.Imported = tariff.Held(l.Catalog.versions[p.ID], l.bought, l.CutOver)
		}
		f.Others = usedBy(l.account.members, p.Offering, l.ID)
		if held == nil && crossSells(p.Offering) {
			held = &l.holdings()[0]
		}
		if held != nil {
			f.Holds = append(f.Holds, held.beside(l.ID)...)
		}
		return f
	}
}

func (l *Line) holdings() []holding { return l.account.with(&l.Schedule).holdings() }

// Position returns the contract as it is now, with everything that is scheduled for it.
func (l *Line) Position() (x contract.Position, err error) {
	kinds := map[feed.Action]contract.EventKind{feed.ActionChange: contract.Changes, feed.ActionTerminate: contract.Ends,
		feed.ActionBar: contract.Bars, feed.ActionUnbar: contract.Unbars}
	orders, pauses := l.Ahead()
	x = l.present
	x.Pauses, x.Facts = pauses, l.facts(nil)
	if l.anyVersion(crossSells) {
		for _, held := range l.holdings()[1:] {
			x.Events = append(x.Events, contract.Event{At: held.at, Kind: contract.Learns, Facts: l.facts(&held)})
		}
	}
	for _, o := range orders {
		e := contract.Event{At: o.At, Kind: kinds[o.Action], Sold: o.Promotion}
		if e.Kind == contract.Changes {
			if e.To, err = l.sold(o.Offering, o.At); err != nil {
				return x, err
			}
		}
		if x.Events = append(x.Events, e); e.Kind == contract.Ends {
			break
		}
	}
	slices.SortStableFunc(x.Events, func(a, b contract.Event) int { return cmp.Compare(a.At, b.At) })
	return x, nil
}

// Without returns the line without some of its orders.
func (l *Line) Without(drop func(Order) bool) *Line {
	out := *l
	out.orders = slices.DeleteFunc(slices.Clone(l.orders), drop)
	return &out
}

// Staying returns the line as if no plan change and no termination were ordered for it.
func (l *Line) Staying() *Line { return l.Without(Order.leavesPlan) }

// With returns the line with one more order, whose plan the catalog must have read. The order takes the place of an
// imposed one, and of one that asks for the same.
func (l *Line) With(o Order) *Line {
	out := l.Without(func(had Order) bool {
		same := had.ID == o.ID || had.Action == o.Action && had.Offering == o.Offering
		return same || had.Imposed && o.leavesPlan()
	})
	out.order(o)
	return out
}

// Beside returns the line with another service of its account as a preview has changed it.
func (l *Line) Beside(other *Line) *Line {
	out := *l
	out.account = l.account.with(&other.Schedule)
	return &out
}

// Discounted lists the promotions and the personal discount that have reduced a running period of the present plan.
func (l *Line) Discounted() (running []contract.Running) {
	for i := range l.entries {
		e := &l.entries[i]
		from, err := journal.PeriodOf(e.Ref)
		if err != nil || !e.Kind.Fee() || e.Offering != l.Offering || from+e.Quantity <= l.now {
			continue
		}
		for _, r := range DiscountsOf(e) {
			if p := cmp.Or(l.Held().Promotion(r.Promotion), contract.DiscountRule(r)); p != nil {
				r.Name = p.Name // in the reader's language
			}
			running = append(running, contract.Running{ID: r.Promotion, Name: r.Name, Until: from + e.Quantity})
		}
	}
	return running
}

// DiscountsOf returns what promotions and a personal discount have taken off a ledger entry.
func DiscountsOf(e *journal.Entry) (off []rating.Reduction) {
	for part := range strings.SplitSeq(e.Detail, "; ") {
		if r, ok := journal.Off(part); ok {
			off = append(off, r)
		}
	}
	return off
}

// feeKey names a charged period by its fee and its start.
type feeKey struct {
	component string
	from      int64
}

func discountsByFee(entries []journal.Entry) map[feeKey][]rating.Reduction {
	out := map[feeKey][]rating.Reduction{}
	for i := range entries {
		e := &entries[i]
		from, err := journal.PeriodOf(e.Ref)
		if off := DiscountsOf(e); err == nil && e.Kind.Fee() && len(off) > 0 {
			out[feeKey{e.Component(), from}] = off
		}
	}
	return out
}

// Sale is a service that does not exist yet.
type Sale struct {
	Plan      *contract.Plan
	At        int64 // its start, in Unix seconds
	Promotion string
	Since     int64 // from when tenure counts; 0 = from the start
	Facts     contract.Facts
	Money     money.Amount // that can pay its fees
}

// Position returns the sale's contract just before its first fee.
func (s Sale) Position() contract.Position {
	state := &contract.State{Promotion: s.Promotion, Since: s.Since}
	facts := func(*contract.Plan) *contract.Facts { return new(s.Facts) }
	return contract.Position{Plan: s.Plan, State: state, Facts: facts, Money: s.Money, Now: s.At}
}
