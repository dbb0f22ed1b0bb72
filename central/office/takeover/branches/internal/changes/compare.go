package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
)

// Statement is what an extract says about one account.
type Statement struct {
	Account string
	Facts   []Fact
}

// Remember stores the facts with which accounts move. at is the time of the extract, in its zone.
func (s Service) Remember(ctx context.Context, tx store.Tx, branch string, at time.Time, said []Statement) error {
	return s.save(ctx, tx, branch, db.Column(said, func(x Statement) *record {
		entries := db.Column(x.Facts, func(f Fact) entry { return entry{Fact: f} })
		return &record{Account: x.Account, AsOf: at, Zone: at.Location().String(), Entries: entries}
	})...)
}

// Compare records a later extract, and returns the accounts' open changes. It ignores an extract older than the last.
func (s Service) Compare(ctx context.Context, tx store.Tx, branch string, at time.Time, said []Statement) (open []Item, _ error) {
	records, err := s.load(ctx, tx, branch, db.Column(said, func(x Statement) string { return x.Account }))
	if err != nil {
		return nil, err
	}
	var all []*record
	for _, x := range said {
		r := records[x.Account]
		if r == nil {
			r = &record{Account: x.Account}
		}
		if r.open() { // what was applied since the last run is the base of this comparison
			if _, err := s.settle(ctx, tx, r); err != nil {
				return nil, err
			}
		}
		if !at.Before(r.AsOf) {
			r.update(x.Facts, Day(r.AsOf, at))
			r.AsOf, r.Zone = at, at.Location().String()
		}
		items, err := s.settle(ctx, tx, r)
		if err != nil {
			return nil, err
		}
		all, open = append(all, r), append(open, items...)
	}
	return open, s.save(ctx, tx, branch, all...)
}

// update takes the facts of a later extract. A fact that it does not mention keeps its value.
// after is the day of the extract before.
func (r *record) update(facts []Fact, after string) {
	same := func(a, b *Fact) bool { return a.Kind == b.Kind && a.Service == b.Service }
	r.Entries = slices.DeleteFunc(r.Entries, func(e entry) bool {
		gone := !slices.ContainsFunc(facts, func(f Fact) bool { return same(&f, &e.Fact) })
		return e.Kind == NewService && gone && len(facts) > 0
	})
	for _, f := range facts {
		switch i := slices.IndexFunc(r.Entries, func(e entry) bool { return same(&f, &e.Fact) }); {
		case i >= 0:
			r.Entries[i].update(f, after)
		case f.Hashed, (f.Kind == DaysToPay || addedLater(f.Kind)) && f.Now.Text == "":
			r.Entries = append(r.Entries, entry{Fact: f})
		default:
			r.Entries = append(r.Entries, entry{Fact: f, Was: &Value{Text: unknown}})
		}
	}
}

func (e *entry) update(f Fact, after string) {
	endedEarlier := f.Undated && e.Now.Text != "" && e.Now.Text < f.Now.Text
	samePlan := f.Kind == Plan && f.PlanKey == e.PlanKey && e.Was == nil
	sameOrder := f.Kind == NextPlan && f.PlanKey == e.PlanKey && f.Now.Until == e.Now.Until && e.Was == nil
	notStated := (f.Kind == DaysToPay || f.Kind == Language) && f.Now.Text == ""
	if endedEarlier || samePlan || sameOrder || notStated {
		f.Now = e.Now
	}
	if f.Now != e.Now {
		if e.Was == nil || e.Applied {
			e.Was, e.After = new(e.Now), after
		}
		e.Seen, e.Applied, e.Command = nil, false, ""
	}
	e.Fact = f
}

// settle closes the changes that are applied or with which Meridian agrees, and returns the others.
func (s Service) settle(ctx context.Context, tx store.Tx, r *record) (open []Item, _ error) {
	if !r.open() {
		return nil, nil
	}
	a, err := s.readAccount(ctx, tx, r.Account, r.Zone)
	if err != nil {
		return nil, err
	}
	if err := s.readValues(ctx, tx, a); err != nil {
		return nil, err
	}
	if err := a.readSalesOrders(ctx, tx, r); err != nil {
		return nil, err
	}
	for i := range r.Entries {
		e := &r.Entries[i]
		if e.Was == nil || e.Applied && a.commands[e.Command] == orders.Open {
			continue
		}
		e.Applied = e.Applied && a.commands[e.Command] != orders.Refused && a.commands[e.Command] != dropped
		here := a.value(e.Service, e.Kind)
		if e.Seen == nil {
			e.Seen = &here
		}
		if e.Was.Text == unknown && a.asMoved(e) {
			e.Was = &here
		}
		if e.Applied || a.agrees(e) {
			*e = entry{Fact: e.Fact}
		} else if e.Kind == End || !r.ended(e.Service, a.today) {
			open = append(open, a.item(r, e))
		}
	}
	return open, nil
}

func (r *record) find(service, kind string) entry {
	for i := range r.Entries {
		if e := &r.Entries[i]; e.Service == service && e.Kind == kind {
			return *e
		}
	}
	return entry{}
}

// ended reports whether the old system has ended a service, so that its other changes no longer matter.
func (r *record) ended(service, today string) bool {
	last := r.find(service, End).Now.Text
	return last != "" && last < today
}

// agrees reports whether nothing is left to do about a change.
func (a *account) agrees(e *entry) bool {
	here, now := a.value(e.Service, e.Kind), e.Now.on(a.today)
	switch {
	case e.Kind == NewService:
		return slices.Contains(a.sold, now)
	case e.Was.on(a.today) == now:
		return !a.ranOut(e)
	case e.Service != "" && a.running[e.Service] == nil:
		hadEnd := e.Kind == End && e.Was.Text != unknown && e.Was.Text != ""
		continues := now.Text == "" || now.Text > a.today
		return !hadEnd || !continues
	case (e.Kind == Cashback || e.Kind == Equipment) && here != *e.Seen: // staff have done what they can
		return true
	case personal(e.Kind) && here != *e.Seen: // staff have entered it, perhaps in another spelling
		return true
	}
	return a.has(e, now)
}

// asMoved reports whether Meridian's value is known to be the one with which the account moved. It then stands in for
// the earlier extract, which releases up to 0.4.0 did not record.
func (a *account) asMoved(e *entry) bool {
	line := a.running[e.Service]
	if line == nil {
		return false
	}
	return e.Kind == End && line.end.At == 0 || e.Kind == Status && !line.statusOrdered
}

// Open returns the open changes of accounts.
func (s Service) Open(ctx context.Context, tx store.Tx, branch string, accounts []string) (open []Item, _ error) {
	records, err := s.load(ctx, tx, branch, accounts)
	if err != nil {
		return nil, err
	}
	for _, id := range accounts {
		items, err := s.settle(ctx, tx, cmp.Or(records[id], &record{}))
		if err != nil {
			return nil, err
		}
		open = append(open, items...)
	}
	return open, nil
}
