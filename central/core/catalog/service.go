// Package catalog owns what is sold: it reads offerings from YAML or JSON,
// publishes their versions and sends each to every region.
//
// A published version never changes. The package does not own what an offering
// may say (internal/pure/tariff) and prices nothing.
package catalog

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// Feed is what publishing needs of central/core/feed.
type Feed interface {
	Broadcast(ctx context.Context, tx store.Tx, kind feedrow.Kind, id string, version uint64, entity any) error
	BroadcastAll(ctx context.Context, tx store.Tx, changes []feed.Change) error
}

// Budgets keeps what promotions may give to all customers together.
type Budgets interface {
	// SetAsideTx sets aside what promotions of published offerings may give.
	SetAsideTx(ctx context.Context, tx store.Tx, published []tariff.Offering) error
	// CheckTx tells what SetAsideTx would refuse.
	CheckTx(ctx context.Context, tx store.Tx, published []tariff.Offering) error
}

// Taxes keeps the table of tax codes.
type Taxes interface {
	// CheckTaxesTx tells which components name a code that has no rate.
	CheckTaxesTx(ctx context.Context, tx store.Tx, offerings []tariff.Offering) error
}

// Service publishes offerings.
type Service struct {
	cfg     Config
	runner  store.Runner
	stores  func(store.Tx) Store
	feed    Feed
	budgets Budgets
	taxes   Taxes
	now     func() time.Time

	leadTime *atomic.Int64 // a time.Duration

	staffPlans func(ctx context.Context, tx store.Tx) ([]string, error)
	lagging    func(ctx context.Context, tx store.Tx, level uint64) ([]string, error)
	onPublish  func(ctx context.Context, tx store.Tx, published []tariff.Offering) error
}

// New builds the service.
func New(cfg Config, runner store.Runner, stores func(store.Tx) Store, feed Feed, budgets Budgets, taxes Taxes, now func() time.Time) *Service {
	s := &Service{cfg: cfg, runner: runner, stores: stores, feed: feed, budgets: budgets, taxes: taxes, now: now, leadTime: new(atomic.Int64)}
	s.SetLeadTime(cfg.LeadTime)
	return s
}

// Publish is PublishTx in a transaction of its own.
func (s *Service) Publish(ctx context.Context, drafts []tariff.Offering) ([]tariff.Offering, error) {
	return store.Run(ctx, s.runner, "catalog.publish", func(ctx context.Context, tx store.Tx) ([]tariff.Offering, error) {
		return s.PublishTx(ctx, tx, drafts)
	})
}

// LeadTime is the least time from publishing to valid-from.
func (s *Service) LeadTime() time.Duration { return time.Duration(s.leadTime.Load()) }

// SetLeadTime replaces the lead time of the configuration on this server.
func (s *Service) SetLeadTime(d time.Duration) { s.leadTime.Store(int64(d)) }

// OnPublish sets a function that is called in the transaction of each publication. Call it before the service is used.
func (s *Service) OnPublish(fn func(ctx context.Context, tx store.Tx, published []tariff.Offering) error) {
	s.onPublish = fn
}

// PublishTx publishes each draft as the next version of its offering and sends
// it to every region. A draft's Version and TZData are ignored, and which version of
// a table it names: it is counted by the newest zone data, its destinations are found
// in the newest tables; ValidFrom 0 means now. It
// returns what was published, in the order given. Whether a second person is needed
// is the caller's to ask, by ReviewTx.
func (s *Service) PublishTx(ctx context.Context, tx store.Tx, drafts []tariff.Offering) ([]tariff.Offering, error) {
	published, versions, err := s.numberTx(ctx, tx, drafts)
	if err != nil {
		return nil, err
	}
	if err := s.stores(tx).Insert(ctx, versions); err != nil {
		return nil, fmt.Errorf("store %d offering versions: %w", len(versions), err)
	}
	if err := s.budgets.SetAsideTx(ctx, tx, published); err != nil {
		return nil, err
	}
	for i := range published {
		o := &published[i]
		if err := s.feed.Broadcast(ctx, tx, feedrow.KindOffering, feedrow.OfferingKey(o.ID, o.Version), 1, o); err != nil {
			return nil, fmt.Errorf("send offering %s version %d: %w", o.ID, o.Version, err)
		}
	}
	if s.onPublish == nil {
		return published, nil
	}
	return published, s.onPublish(ctx, tx, published)
}

// CheckTx tells what PublishTx would refuse.
func (s *Service) CheckTx(ctx context.Context, tx store.Tx, drafts []tariff.Offering) error {
	published, _, err := s.numberTx(ctx, tx, drafts)
	if err != nil {
		return err
	}
	return s.budgets.CheckTx(ctx, tx, published)
}

func (s *Service) numberTx(ctx context.Context, tx store.Tx, drafts []tariff.Offering) ([]tariff.Offering, []Version, error) {
	drafts, _, err := s.KeepSoldTx(ctx, tx, drafts)
	if err != nil {
		return nil, nil, err
	}
	var ids []string
	for i := range drafts {
		ids = append(ids, drafts[i].ID)
		for _, x := range drafts[i].Others() {
			ids = append(ids, x.ID)
		}
	}
	slices.Sort(ids)
	latest, err := s.stores(tx).Latest(ctx, slices.Compact(ids))
	if err != nil {
		return nil, nil, fmt.Errorf("read the latest versions: %w", err)
	}
	known := make(map[string]tariff.Offering, len(latest))
	for _, v := range latest {
		known[v.Offering.ID] = v.Offering
	}
	tables, err := s.tablesOf(ctx, tx, drafts)
	if err != nil {
		return nil, nil, err
	}
	published, versions, err := number(drafts, known, tables, s.now())
	if err == nil {
		err = s.taxes.CheckTaxesTx(ctx, tx, published)
	}
	if err == nil {
		err = s.checkLevels(ctx, tx, published)
	}
	return published, versions, err
}

// number gives drafts their versions and validates them; all faults at once.
func number(drafts []tariff.Offering, known map[string]tariff.Offering, tables map[string]Table, now time.Time) ([]tariff.Offering, []Version, error) {
	var faults fault.Collector
	faults.Need(len(drafts) > 0, "offerings", "", "no offering was given", "send at least one")
	published := slices.Clone(drafts)
	versions := make([]Version, 0, len(drafts))
	for i := range published {
		o := &published[i]
		before, has := known[o.ID]
		o.Version, o.TZData = before.Version+1, zones.Latest
		if o.ValidFrom == 0 {
			o.ValidFrom = now.Unix()
		}
		faults.Need(!has || before.Currency == o.Currency, o.ID+".currency", string(o.Currency),
			"an offering's currency cannot change", "use "+string(before.Currency)+", or publish under another id")
		for _, x := range o.Others() {
			other, published := known[x.ID]
			if k := slices.IndexFunc(drafts, func(d tariff.Offering) bool { return d.ID == x.ID }); k >= 0 {
				other, published = drafts[k], true
			}
			faults.Need(published, o.ID+"."+x.Path, x.ID, "no offering with this id is published", "correct the id, or publish both at once")
			faults.Need(!published || x.Path != "price_of" || other.Currency == o.Currency && other.PriceOf == "", o.ID+"."+x.Path, x.ID,
				"a company's special price must be based on a general offering in the same currency", "give the offering that the company would otherwise have, and use its currency")
		}
		for _, x := range o.Recounted(&before) {
			faults.Need(!has, o.ID+"."+x.Path, x.ID, "the component's billing periods differ from the previous version, and running periods cannot be shortened",
				"keep the same periods (every, and the offering's zone), or give the component a new name")
		}
		checkBundle(o, &before, func(id string) tariff.Offering {
			if k := slices.IndexFunc(drafts, func(d tariff.Offering) bool { return d.ID == id }); k >= 0 {
				return drafts[k]
			}
			return known[id]
		}, &faults)
		pin(o, tables, &faults)
		if err := o.Validate(); err != nil {
			faults.Add(fault.Bad(o.ID, "", err.Error(), "correct the listed fields and publish again"))
		} else if err := cmp.Or(o.Publishable(), feedrow.CheckOffering(o)); err != nil {
			faults.Add(fault.Bad(o.ID, "", err.Error(), "correct the listed fields, and remove features that the regions do not support"))
		} else if _, err := feed.NewChange("", feedrow.KindOffering, feedrow.OfferingKey(o.ID, o.Version), 1, o); err != nil {
			faults.Add(err)
		}
		known[o.ID] = *o
		versions = append(versions, Version{Offering: *o, Hash: o.Hash(), PublishedAt: now.UnixMicro()})
	}
	return published, versions, faults.Err()
}

// Latest returns the newest version of an offering, or a not-found fault that
// names field.
func (s *Service) Latest(ctx context.Context, tx store.Tx, field, id string) (tariff.Offering, error) {
	found, err := s.stores(tx).Latest(ctx, []string{id})
	if err != nil {
		return tariff.Offering{}, fmt.Errorf("read offering %s: %w", id, err)
	}
	if len(found) == 0 {
		return tariff.Offering{}, fault.Missing(field, id, "the offering", "check the offering id, or publish the offering first")
	}
	return found[0].Offering, nil
}

// seedPage is how many versions are read at once for a new region.
const seedPage = 500

// offeringPage is how many versions are read at once of one offering; most have few.
const offeringPage = 8

// Seed returns the feed rows that a new region starts with: all versions, and the
// tables that they name.
func (s *Service) Seed(ctx context.Context, tx store.Tx, region string) ([]feed.Change, error) {
	out, err := s.seedTables(ctx, tx, region, nil)
	if err != nil {
		return nil, err
	}
	after, version := "", uint32(0)
	for {
		page, err := s.stores(tx).Versions(ctx, after, version, seedPage)
		if err != nil {
			return nil, fmt.Errorf("list offerings: %w", err)
		}
		for i := range page {
			o := &page[i].Offering
			c, err := feed.NewChange(region, feedrow.KindOffering, feedrow.OfferingKey(o.ID, o.Version), 1, o)
			if err != nil {
				return nil, err
			}
			out = append(out, c)
			after, version = o.ID, o.Version
		}
		if len(page) < seedPage {
			return out, nil
		}
	}
}

// HasTx tells whether a version of an offering has a promotion of a kind: subscribers may
// hold an old one.
func (s *Service) HasTx(ctx context.Context, tx store.Tx, offering string, kind tariff.PromotionKind) (has bool, err error) {
	err = s.eachVersion(ctx, tx, offering, func(o *tariff.Offering) bool {
		has = slices.ContainsFunc(o.Promotions, func(p tariff.Promotion) bool { return p.Kind == kind })
		return !has
	})
	return has, err
}

// List returns published versions by (id, version) after a key, at most limit.
func (s *Service) List(ctx context.Context, afterID string, afterVersion uint32, limit int) ([]Version, error) {
	return store.Read(ctx, s.runner, "catalog.list", func(ctx context.Context, tx store.Tx) ([]Version, error) {
		return s.stores(tx).Versions(ctx, afterID, afterVersion, limit)
	})
}
