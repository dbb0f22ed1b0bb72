package rerating

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// contract is what the centre knows of when a subscription was served, and by what.
type contract struct {
	accounts.Subscription
	bars    []orders.Order // and their ends, as they were executed
	pauses  []orders.Pause
	changes []orders.Order  // of its offering
	first   string          // offering before those, which no order says; "" = not known
	ended   int64           // Unix seconds, 0 = it was not
	known   int64           // when its first entry was written, Unix seconds; 0 = none is known
	fees    []journal.Entry // and what else was done for it by periods
	began   []int64         // when regions that have served its account began new epochs, Unix seconds
	moved   bool            // there are several
}

// standing is whether something was so: it may not be known.
type standing uint8

const (
	unknown standing = iota
	no
	yes
)

// contracts reads those of an account, where periods cost something at least by any version, or
// promotions ask for them.
func (s *Service) contracts(ctx context.Context, tx store.Tx, x *run, account string) error {
	x.contracts = map[string]*contract{}
	if err := s.every(ctx, tx, x); err != nil {
		return err
	}
	if !x.promises() && !slices.ContainsFunc(x.versions, func(o *tariff.Offering) bool {
		return slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.MinPeriod > 0 })
	}) {
		return nil
	}
	subs, err := s.Accounts(tx).SubscriptionsOf(ctx, account)
	if err != nil {
		return fmt.Errorf("read subscriptions: %w", err)
	}
	began, moved, err := s.epochs(ctx, tx, account, subs)
	if err != nil {
		return err
	}
	ids := make([]string, len(subs))
	for i := range subs {
		ids[i] = subs[i].ID
		x.contracts[ids[i]] = &contract{Subscription: subs[i], began: began, moved: moved}
	}
	bars, err := s.Orders(tx).BarsOf(ctx, ids)
	if err != nil {
		return fmt.Errorf("read what barred subscriptions: %w", err)
	}
	for _, o := range bars {
		x.contracts[o.Subscription].bars = append(x.contracts[o.Subscription].bars, o)
	}
	pauses, err := orders.Pauses(ctx, s.Orders(tx), ids)
	if err != nil {
		return err
	}
	for _, p := range pauses {
		x.contracts[p.Subscription].pauses = append(x.contracts[p.Subscription].pauses, p)
	}
	changes, err := s.Orders(tx).ChangesOf(ctx, ids)
	if err != nil {
		return fmt.Errorf("read what changed subscriptions: %w", err)
	}
	for _, o := range changes {
		if k := x.contracts[o.Subscription]; o.Action == feed.ActionTerminate {
			k.ended = o.DoneAt / 1_000_000
		} else {
			k.changes = append(k.changes, o)
		}
	}
	fees, err := s.Ledger(tx).ServiceOf(ctx, ids)
	if err != nil {
		return fmt.Errorf("read fees: %w", err)
	}
	for _, e := range fees {
		k := x.contracts[e.Subscription]
		k.fees = append(k.fees, e)
		k.had(e.Offering, e.At)
	}
	if err := s.begun(ctx, tx, x, account); err != nil {
		return err
	}
	for _, k := range x.contracts {
		if err := s.firstOf(ctx, tx, x, k); err != nil {
			return err
		}
	}
	return nil
}

// firstOf looks for what a subscription was charged for before its offering changed first, where no fee
// says it: whichever part of its ledger a run reads.
func (s *Service) firstOf(ctx context.Context, tx store.Tx, x *run, k *contract) error {
	if len(k.changes) == 0 || k.first != "" {
		return nil
	}
	entries, err := ledger.Outline(ctx, s.Ledger(tx), k.Account, k.CreatedAt, k.changes[0].DoneAt, MaxEntries)
	if err != nil {
		return fmt.Errorf("read entries: %w", err)
	}
	x.read += len(entries)
	for i := range entries {
		if e := entries[i].Entry; e.Kind == journal.KindUsage && e.Subscription == k.ID {
			k.had(e.Usage.Offering, e.At)
		}
	}
	return nil
}

// every reads all versions of the offering.
func (s *Service) every(ctx context.Context, tx store.Tx, x *run) error {
	const page = 20
	for last, more := uint32(0), len(x.versions) == 0; more; {
		list, err := s.Catalog(tx).Versions(ctx, x.Offering, last, page)
		if err != nil {
			return fmt.Errorf("read versions of %s: %w", x.Offering, err)
		}
		more = len(list) == page
		for i := range list {
			o := &list[i].Offering
			if more = more && o.ID == x.Offering; o.ID == x.Offering {
				x.versions, last = append(x.versions, o), o.Version
			}
		}
	}
	return nil
}

// had notes an offering that was charged at an instant, Unix microseconds.
func (k *contract) had(offering string, at int64) {
	if offering != "" && len(k.changes) > 0 && at < k.changes[0].DoneAt {
		k.first = offering
	}
}

// epochs lists when the regions that have served an account began each epoch but their first, and tells
// whether there are several.
func (s *Service) epochs(ctx context.Context, tx store.Tx, account string, subs []accounts.Subscription) (began []int64, moved bool, err error) {
	var homes []string
	for i := range subs {
		homes = append(homes, subs[i].Home)
	}
	held, err := s.Buckets(tx).OfAccount(ctx, account)
	if err != nil {
		return nil, false, fmt.Errorf("read where account %s was served: %w", account, err)
	}
	for i := range held {
		for _, l := range held[i].Leases {
			homes = append(homes, l.Region)
		}
	}
	slices.Sort(homes)
	homes = slices.Compact(homes)
	for _, region := range homes {
		r, err := s.Places(tx).Get(ctx, region, false)
		if err != nil {
			return nil, false, fmt.Errorf("read region %s: %w", region, err)
		}
		for e := r.Epoch; e > 1; e-- {
			o, err := s.Places(tx).Opening(ctx, region, e)
			if err != nil {
				return nil, false, fmt.Errorf("read epoch %d of region %s: %w", e, region, err)
			}
			began = append(began, o.At/1_000_000)
		}
	}
	return began, len(homes) > 1, nil
}

// offering is the one that it had at an instant, and since when; "" when that is not known.
func (k *contract) offering(at int64) (id string, since int64) {
	for i := len(k.changes) - 1; i >= 0; i-- {
		if o := &k.changes[i]; o.DoneAt/1_000_000 <= at {
			return o.Offering, o.DoneAt / 1_000_000
		}
	}
	if len(k.changes) > 0 {
		return k.first, k.CreatedAt / 1_000_000
	}
	return k.Offering, k.CreatedAt / 1_000_000
}

// inForceAt is the version that who has had an offering since an instant has at another: see
// edge/fsm.
func (x *run) inForceAt(since, at int64) *tariff.Offering {
	bought := tariff.OnSale(x.versions, since)
	if bought == nil {
		return nil
	}
	return tariff.Held(x.versions, bought.Version, max(at, since))
}

// leastIn is the version by which who has had an offering since an instant owes what a period costs at
// least: that in force when it began or, where none was, when it ended.
func (x *run) leastIn(since, from, until int64) *tariff.Offering {
	in := x.inForceAt(since, from)
	if in != nil && in.ValidFrom > from {
		in = x.inForceAt(since, until)
	}
	return in
}

// served tells whether a subscription was served when a period of the offering ended, as far as
// the edge charged a minimum for it: who is barred, has not paid for his time, or has another
// offering by then owes none, nor does anybody for the period in which an epoch began.
func (x *run) served(k *contract, from, until int64) standing {
	if k == nil {
		return unknown
	}
	id, since := k.offering(until - 1)
	switch {
	case id == "":
		return unknown
	case id != x.Offering, k.CreatedAt/1_000_000 >= until, k.ended != 0 && k.ended < until:
		return no
	case slices.ContainsFunc(k.began, func(at int64) bool { return at > from && at <= until }):
		if k.moved { // it may have been elsewhere
			return unknown
		}
		return no
	}
	barred := false
	for i := range k.bars {
		switch at := k.bars[i].DoneAt / 1_000_000; {
		case at < until:
			barred = k.bars[i].Action == feed.ActionBar
		case at < until+silent/1_000_000: // the edge may have come to the period before, or not
			return unknown
		}
	}
	if barred {
		return no
	}
	return k.paidOrPaused(x.inForceAt(since, until), until)
}

// paidOrPaused is as paid, but judges a paused subscription by the time before its pause. No fee falls due during a
// pause, and the minimum is due for the days that were not paused.
func (k *contract) paidOrPaused(o *tariff.Offering, at int64) standing {
	paid := k.paid(o, at, at)
	if paid == yes {
		return yes
	}
	before, soon := at, at+silent/1_000_000
	for _, p := range slices.Backward(slices.SortedFunc(slices.Values(k.pauses), byStart)) {
		switch from, to := p.StartedAt/1_000_000, p.EndedAt/1_000_000; {
		case from == 0, from >= soon:
		case from >= at, to >= at && to < soon: // the edge may have found a fee unpaid before it came to the period
			return unknown
		case to == 0 || to >= before:
			before = from - 1
		}
	}
	if before == at {
		return paid
	}
	return k.paid(o, before, before-24*3600) // a fee in arrears leaves out the day on which a pause begins
}

// paid tells whether the fees of a version that are for an instant were. Of one that was paid
// before and is not for that time nothing is known where it is paid in arrears, or an epoch has
// begun: then time passes that nobody owes. Fees in arrears have an instant of their own.
func (k *contract) paid(o *tariff.Offering, inAdvance, inArrears int64) standing {
	for i := range o.Recurring {
		r := &o.Recurring[i]
		if r.Price == 0 {
			continue
		}
		at, before, now := inAdvance, false, false
		if r.Due == tariff.Arrears {
			at = inArrears
		}
		for j := range k.fees {
			e := &k.fees[j]
			from, err := journal.PeriodOf(e.Ref)
			if _, least := journal.ReadLeast(e.Detail); least || err != nil || e.Kind != journal.KindRecurring && e.Kind != journal.KindOwed || e.Offering != o.ID || e.Component() != r.Name || from > at {
				continue
			}
			before, now = true, now || at < from+e.Quantity
		}
		if !now && before && r.Due != tariff.Arrears && len(k.began) == 0 {
			return no
		}
		if !now {
			return unknown
		}
	}
	for i := range o.OneTime {
		x := &o.OneTime[i]
		if x.Price > 0 && !slices.ContainsFunc(k.fees, func(e journal.Entry) bool {
			return e.Kind == journal.KindOneTime && e.Offering == o.ID && e.Component() == x.Name
		}) {
			return unknown
		}
	}
	return yes
}

// idle corrects the periods that cost something at least by the corrected version alone, and in which
// nothing was used. It comes after all parts of the run's time, as any of them may have used a period.
// Each is of the run in whose time it ends.
func (s *Service) idle(ctx context.Context, tx store.Tx, x *run, made, fresh []Correction) ([]Correction, error) {
	var homes []string
	for _, k := range x.contracts {
		homes = append(homes, k.Home)
	}
	if err := s.hear(ctx, tx, x, homes); err != nil {
		return nil, err
	}
	x.heard = min(x.heard, x.seen-silent)
	for _, id := range slices.Sorted(maps.Keys(x.contracts)) {
		k := x.contracts[id]
		for i := range x.new.Usage {
			u := &x.new.Usage[i]
			if u.MinPeriod == 0 || x.old.Minimum(u.Name, 1, 1) > 0 {
				continue
			}
			for at := max(k.CreatedAt/1_000_000, x.From/1_000_000, x.old.ValidFrom); ; {
				from, until := x.new.plan.Around(u.CountedEvery(), true, at, at)
				if at = until; until*1_000_000 > x.To {
					break
				}
				if len(fresh) > MaxFresh {
					x.report.Skipped[runAgain]++
					return fresh, nil
				}
				if l := x.unused(k, u.Name, from, until); l != nil {
					w := whole{minima: []*least{l}, until: until}
					if c, ok := w.correct(x, made); ok {
						made, fresh = append(made, c), append(fresh, c)
					}
				}
			}
		}
	}
	return fresh, nil
}

// unused is a component's period, if nothing was used in it and its minimum is due by the corrected version.
func (x *run) unused(k *contract, component string, from, until int64) *least {
	ref := fmt.Sprintf("%s/%s/%d", k.ID, component, from)
	if x.used[ref] {
		return nil
	}
	_, since := k.offering(until - 1)
	if in := x.leastIn(since, from, until); in == nil || in.Version != x.Version {
		return nil
	}
	served := x.served(k, from, until)
	switch {
	case served == no:
		return nil
	case max(from*1_000_000, k.CreatedAt) < x.since:
		x.report.Skipped[tooLong]++
		return nil
	case served == unknown:
		x.report.Skipped[unserved]++
		return nil
	}
	l := &least{ref: ref, subscription: k.ID, component: component, from: from, until: until, idle: true}
	l.countDays(x)
	if l.ask(x, x.Version, 0); l.right == 0 { // all of it was paused
		return nil
	}
	l.fee.Place, l.fee.Entry = ledger.Place{Region: ref}, nothing(k.Account, k.ID, ref, x.Offering, x.Version, until)
	return l
}

// nothing stands for the entry that a correction names, where nothing was used in a period and
// nothing charged.
func nothing(account, subscription, ref, offering string, version uint32, at int64) *journal.Entry {
	return &journal.Entry{Kind: journal.KindRecurring, At: at * 1_000_000, Account: account, Subscription: subscription, Ref: ref,
		Detail: journal.Least{Offering: offering, Version: version}.String(), Offering: offering, Version: version}
}
