package budgets

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/feed"
	"meridian/central/core/regions"
	"meridian/internal/pure/tariff"
)

// page is how many versions of offerings are read at once.
const page = 500

// Seed gives a region that is new, or begins a new epoch, its first slices of all budgets,
// and returns the rows that tell it. Repeated in the same epoch it gives nothing.
func (s *Service) Seed(ctx context.Context, tx store.Tx, region string) ([]feed.Change, error) {
	all, err := s.Regions(tx).List(ctx)
	if err != nil {
		return nil, fmt.Errorf("list regions: %w", err)
	}
	all = slices.DeleteFunc(all, func(r regions.Region) bool { return r.Name != region })
	sold, err := s.offerings(ctx, tx, "")
	if err != nil {
		return nil, err
	}
	var rows []feed.Change
	for i := range sold {
		for _, x := range limitsOf(&sold[i]) {
			found, err := s.Buckets(tx).Load(ctx, []string{x.bucket})
			if err != nil {
				return nil, fmt.Errorf("read budget %s: %w", x.bucket, err)
			}
			if len(found) == 0 {
				continue
			}
			var w writing
			if err := w.open(&found[0], x.offering, all, false); err != nil {
				return nil, err
			}
			if err := s.Buckets(tx).SaveLeases(ctx, w.leases); err != nil { // the next version may name it too
				return nil, fmt.Errorf("grant slices of %s: %w", x.bucket, err)
			}
			rows = append(rows, w.rows...)
		}
	}
	return rows, nil
}

// offerings lists the published versions that have promotions with a budget or count, of
// one offering or, with "", of all.
func (s *Service) offerings(ctx context.Context, tx store.Tx, only string) (out []tariff.Offering, err error) {
	for after, version := only, uint32(0); ; {
		list, err := s.Catalog(tx).Versions(ctx, after, version, page)
		if err != nil {
			return nil, fmt.Errorf("list offerings: %w", err)
		}
		for i := range list {
			o := &list[i].Offering
			if only != "" && o.ID != only {
				return out, nil
			}
			if len(limitsOf(o)) > 0 {
				out = append(out, *o)
			}
			after, version = o.ID, o.Version
		}
		if len(list) < page {
			return out, nil
		}
	}
}

// Budget is what is set aside for a promotion, as its newest version is named.
type Budget struct {
	Offering, Promotion, Name string
	buckets.State
}

// OfTx lists the budgets and counts of an offering's promotions by (promotion, bucket),
// with each region's slice.
func (s *Service) OfTx(ctx context.Context, tx store.Tx, offering string) ([]Budget, error) {
	versions, err := s.offerings(ctx, tx, offering)
	if err != nil {
		return nil, err
	}
	var out []Budget
	for i := len(versions) - 1; i >= 0; i-- { // the newest first
		for _, x := range limitsOf(&versions[i]) {
			if slices.ContainsFunc(out, func(b Budget) bool { return b.ID == x.bucket }) {
				continue
			}
			found, err := s.Buckets(tx).Load(ctx, []string{x.bucket})
			if err != nil {
				return nil, fmt.Errorf("read budget %s: %w", x.bucket, err)
			}
			for _, state := range found {
				out = append(out, Budget{Offering: offering, Promotion: x.promotion.ID, Name: x.promotion.Name, State: state})
			}
		}
	}
	slices.SortFunc(out, func(a, b Budget) int { return strings.Compare(a.ID, b.ID) })
	return out, nil
}
