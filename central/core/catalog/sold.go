package catalog

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// lateStartMonths is how long after its sale a promotion may still reduce its first fee, as when a service is unpaid.
const lateStartMonths = 12

// SoldPromotion sums up the sales of a promotion with one offering, without those whose service has ended.
type SoldPromotion struct {
	ID      string
	Last    int64 // the newest sale, in Unix microseconds
	Waiting bool  // an order has it whose service does not exist yet
}

// SalesStore is a Store that knows the sales of promotions.
type SalesStore interface {
	// SoldPromotions returns those of an offering's promotions that have such sales, by id.
	SoldPromotions(ctx context.Context, offering string, promotions []string) ([]SoldPromotion, error)
}

// KeepSoldTx returns the drafts with the promotions that customers have been sold and may still have. One that a draft
// lacks is added and no longer offered; kept lists those by offering. A draft that would alter one is refused.
// Publishing does this by itself, so only a preview needs to call it.
func (s *Service) KeepSoldTx(
	ctx context.Context, tx store.Tx, drafts []tariff.Offering,
) (_ []tariff.Offering, kept map[string][]string, _ error) {
	drafts, kept = slices.Clone(drafts), map[string][]string{}
	var faults fault.Collector
	for i := range drafts {
		o := &drafts[i]
		var versions []*tariff.Offering
		err := s.eachVersion(ctx, tx, o.ID, func(v *tariff.Offering) bool {
			versions = append(versions, v)
			return true
		})
		if err != nil {
			return nil, nil, err
		}
		checkTemporary(o, versions, &faults)
		offered := newestOffers(versions)
		running, err := s.running(ctx, tx, o.ID, offered)
		if err != nil {
			return nil, nil, err
		}
		o.Promotions = slices.Clone(o.Promotions)
		for _, id := range running {
			if keep(o, offered[id], id, s.now().Unix(), &faults) {
				kept[o.ID] = append(kept[o.ID], id)
			}
		}
	}
	return drafts, kept, faults.Err()
}

// newestOffers returns, for each promotion that some version offers, the newest such version.
func newestOffers(versions []*tariff.Offering) map[string]*tariff.Offering {
	offered := map[string]*tariff.Offering{}
	for _, v := range versions {
		for i := range v.Promotions {
			if v.Promotions[i].Offer != nil {
				offered[v.Promotions[i].ID] = v
			}
		}
	}
	return offered
}

// running returns the ids of the offered promotions that may still reduce somebody's charges.
func (s *Service) running(
	ctx context.Context, tx store.Tx, offering string, offered map[string]*tariff.Offering,
) (ids []string, _ error) {
	sales, ok := s.stores(tx).(SalesStore)
	if !ok || len(offered) == 0 {
		return nil, nil
	}
	sold, err := sales.SoldPromotions(ctx, offering, slices.Sorted(maps.Keys(offered)))
	if err != nil {
		return nil, fmt.Errorf("read the sold promotions of offering %s: %w", offering, err)
	}
	for _, x := range sold {
		periods := offered[x.ID].Promotion(x.ID).Periods
		months := (periods+1)*int(contract.LongestMonths(offered[x.ID])) + lateStartMonths
		if x.Waiting || periods == 0 || s.now().Before(time.UnixMicro(x.Last).AddDate(0, months, 0)) {
			ids = append(ids, x.ID)
		}
	}
	return ids, nil
}

// keep gives a draft a promotion as an earlier version has sold it, and reports whether the draft lacked it.
func keep(o, earlier *tariff.Offering, id string, now int64, faults *fault.Collector) (added bool) {
	sold := *earlier.Promotion(id)
	sold.Applies = o.ChargesFor(earlier, &sold)
	if len(sold.Applies) == 0 { // the charges that it reduced are gone
		return false
	}
	field := o.ID + ".promotions"
	for i := range o.Promotions {
		p := &o.Promotions[i]
		was := earlier.Promotion(p.ID)
		newlyAlone := p.Exclusive && p.Offer == nil && !p.Kind.Gives() && (was == nil || !was.Exclusive)
		overlaps := len(p.Applies) == 0 || slices.ContainsFunc(p.Applies, func(name string) bool {
			return slices.Contains(sold.Applies, name)
		})
		faults.Need(!newlyAlone || !overlaps, field, p.ID,
			"an exclusive promotion would displace one that customers have been sold", "remove exclusive")
	}
	if p := o.Promotion(id); p != nil {
		faults.Need(p.SameDiscount(&sold), field, id,
			"the discount of a promotion that customers have been sold cannot change", "give the new promotion another id")
		for _, name := range sold.Applies {
			if len(p.Applies) > 0 && !slices.Contains(p.Applies, name) {
				p.Applies = append(slices.Clip(p.Applies), name)
			}
		}
		return false
	}
	if offer := *sold.Offer; !offer.Over(now) {
		offer.From, offer.Until = min(offer.From, now-1), now
		sold.Offer = &offer
	}
	o.Promotions = append(o.Promotions, sold)
	return true
}

// checkTemporary refuses an offer that only a temporary version has, because its customers would lose it at the end.
func checkTemporary(o *tariff.Offering, versions []*tariff.Offering, faults *fault.Collector) {
	if o.ValidUntil == 0 || o.Grandfathered || len(versions) == 0 {
		return
	}
	after := tariff.OnSale(versions, o.ValidUntil)
	for i := range o.Promotions {
		p := &o.Promotions[i]
		outlasts := p.Offer != nil && after.Promotion(p.ID) == nil
		faults.Need(!outlasts, o.ID+".promotions", p.ID, "a temporary version cannot launch a promotion",
			"remove valid_until, and limit the sales with offer.until")
	}
}
