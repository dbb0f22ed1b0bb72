// Package budgets is what promotions may give to all customers together: their budgets
// and counts.
//
// It owns how much is set aside for a promotion, and which regions have a slice of it. How
// large slices are is central/core/buckets' policy; what a region gives of its slice is the
// region's.
package budgets

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/feed"
	"meridian/central/core/regions"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Books posts journals.
type Books interface {
	Post(ctx context.Context, tx store.Tx, writer string, journals []journal.Journal) error
}

// Feed is what the service needs of central/core/feed.
type Feed interface {
	Append(ctx context.Context, tx store.Tx, changes ...feed.Change) error
}

// Regions lists the regions.
type Regions interface {
	List(ctx context.Context) ([]regions.Region, error)
}

// Deps are what the service works with.
type Deps struct {
	Buckets func(store.Tx) buckets.Store
	Catalog func(store.Tx) catalog.Store
	Regions func(store.Tx) Regions
	Books   Books
	Feed    Feed
	Now     func() time.Time
}

// Service sets budgets aside. It implements catalog.Budgets.
type Service struct{ Deps }

// New builds the service.
func New(d Deps) *Service { return &Service{Deps: d} }

// limit is one bucket that a promotion needs.
type limit struct {
	bucket, account string
	unit            journal.Unit
	amount          int64
	offering        *tariff.Offering
	promotion       *tariff.Promotion
}

// limitsOf lists the buckets that an offering's promotions need.
func limitsOf(o *tariff.Offering) (out []limit) {
	for i := range o.Promotions {
		p := &o.Promotions[i]
		x := limit{account: feedrow.BudgetAccount(o.ID, p.ID), offering: o, promotion: p}
		if p.Budget > 0 {
			x.bucket, x.unit, x.amount = feedrow.BudgetBucket(o.ID, p.ID), journal.Unit(o.Currency), int64(p.Budget)
			out = append(out, x)
		}
		if p.Count > 0 {
			x.bucket, x.unit, x.amount = feedrow.CountBucket(o.ID, p.ID), journal.Unit(tariff.Events), p.Count
			out = append(out, x)
		}
	}
	return out
}

// CheckTx tells what SetAsideTx would refuse.
func (s *Service) CheckTx(ctx context.Context, tx store.Tx, published []tariff.Offering) error {
	_, _, err := s.load(ctx, tx, published)
	return err
}

// load reads the buckets that offerings' promotions have already. A budget may be raised by
// a newer version and not lowered: a region that is cut off may have given it.
func (s *Service) load(ctx context.Context, tx store.Tx, published []tariff.Offering) ([]limit, map[string]*buckets.State, error) {
	var limits []limit
	for i := range published {
		limits = append(limits, limitsOf(&published[i])...)
	}
	if len(limits) == 0 {
		return nil, nil, nil
	}
	slices.SortStableFunc(limits, func(a, b limit) int { return cmp.Compare(a.bucket, b.bucket) })
	ids := make([]string, len(limits))
	for i := range limits {
		ids[i] = limits[i].bucket
	}
	found, err := s.Buckets(tx).Load(ctx, slices.Compact(ids))
	if err != nil {
		return nil, nil, fmt.Errorf("read what is set aside for promotions: %w", err)
	}
	known := map[string]*buckets.State{}
	for i := range found {
		known[found[i].ID] = &found[i]
	}
	var c fault.Collector
	had := map[string]int64{} // by the version before, which may be published with this one
	for _, x := range limits {
		field, what := "budget", money.Amount(x.amount).String()
		if x.unit == journal.Unit(tariff.Events) {
			field, what = "count", fmt.Sprint(x.amount)
		}
		if b := known[x.bucket]; b != nil {
			had[x.bucket] = max(had[x.bucket], b.Credited)
		}
		c.Need(x.amount <= buckets.MaxTotal, x.account+"."+field, what, "the promotion's budget is too large", "use a smaller value, or omit it")
		c.Need(x.amount >= had[x.bucket], x.account+"."+field, what, "a promotion's budget cannot be lowered, because regions may already have used it",
			"keep the budget and end the promotion earlier, or give the promotion a new id")
		had[x.bucket] = x.amount
	}
	return limits, known, c.Err()
}

// SetAsideTx sets aside what promotions of published offerings may give in all, and gives
// each region that sells the offering its first slice, before the offering is there. A
// newer version's promotion of the same id goes on with what is left.
func (s *Service) SetAsideTx(ctx context.Context, tx store.Tx, published []tariff.Offering) error {
	limits, known, err := s.load(ctx, tx, published)
	if err != nil || len(limits) == 0 {
		return err
	}
	all, err := s.Regions(tx).List(ctx)
	if err != nil {
		return fmt.Errorf("list regions: %w", err)
	}
	var w writing
	for _, x := range limits {
		b := known[x.bucket]
		if b == nil {
			b = &buckets.State{Bucket: buckets.Bucket{ID: x.bucket, Account: x.account, Unit: x.unit}}
			known[x.bucket] = b
			w.made = append(w.made, b.Bucket)
		}
		more := x.amount - b.Credited
		if more > 0 {
			if err := b.Credit(more); err != nil {
				return err
			}
			w.change(b)
			w.journals = append(w.journals, journal.Transfer(fmt.Sprintf("set-aside/%s/%d", b.ID, b.Credited), s.Now().UnixMicro(), "set_aside",
				journal.Promotions, journal.CustomerPrepaid+b.Account, b.Unit, more))
		}
		if err := w.open(b, x.offering, all, more > 0); err != nil {
			return err
		}
	}
	if err := s.save(ctx, tx, &w); err != nil {
		return err
	}
	if err := s.Books.Post(ctx, tx, "set-aside", w.journals); err != nil {
		return err
	}
	return s.Feed.Append(ctx, tx, w.rows...)
}

// writing is what a change of budgets has to store.
type writing struct {
	made, changed []buckets.Bucket
	leases        []buckets.Lease
	rows          []feed.Change
	journals      []journal.Journal
}

// open gives regions that sell an offering and have no slice yet their first, all of one
// size. If that, or a greater budget, changes anything, those that want more are served.
func (w *writing) open(b *buckets.State, o *tariff.Offering, all []regions.Region, more bool) error {
	var fresh []string
	for _, r := range all {
		if r.Revoked || !sells(o, r.Name) {
			continue
		}
		if _, opened := b.Open(r.Name, r.Epoch); opened {
			fresh = append(fresh, r.Name)
		}
	}
	if len(fresh) == 0 && !more {
		return nil
	}
	out, err := b.Begin(fresh)
	for _, l := range out.Leases {
		w.leases = slices.DeleteFunc(w.leases, func(o buckets.Lease) bool { return o.Bucket == l.Bucket && o.Region == l.Region })
	}
	w.leases, w.rows = append(w.leases, out.Leases...), append(w.rows, out.Rows...)
	return err
}

// change notes a bucket that was credited; the batch may have several versions of an
// offering.
func (w *writing) change(b *buckets.State) {
	w.changed = append(slices.DeleteFunc(w.changed, func(o buckets.Bucket) bool { return o.ID == b.ID }), b.Bucket)
}

func (s *Service) save(ctx context.Context, tx store.Tx, w *writing) error {
	if len(w.made) > 0 {
		if err := s.Buckets(tx).InsertBuckets(ctx, w.made); err != nil {
			return fmt.Errorf("open %d budgets: %w", len(w.made), err)
		}
	}
	if err := s.Buckets(tx).SaveBuckets(ctx, w.changed); err != nil {
		return fmt.Errorf("set %d budgets aside: %w", len(w.changed), err)
	}
	if err := s.Buckets(tx).SaveLeases(ctx, w.leases); err != nil {
		return fmt.Errorf("grant %d slices: %w", len(w.leases), err)
	}
	return nil
}

// sells tells whether an offering is sold in a region.
func sells(o *tariff.Offering, region string) bool {
	return len(o.Eligibility.Regions) == 0 || slices.Contains(o.Eligibility.Regions, region)
}
