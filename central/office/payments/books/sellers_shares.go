package books

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/statements/revenue"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/bookregion"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// saleDay groups the charges that one entity sold in a region of another.
type saleDay struct {
	Day            time.Time
	Region, Seller string
}

// readDivisions returns the parts of bundles and the partners' shares in the charges that move to another entity.
func (s *service) readDivisions(ctx context.Context, tx store.Tx, through time.Time, moved []sale) (out []sale, _ error) {
	if len(moved) == 0 {
		return nil, nil
	}
	days, err := s.readMovedCharges(ctx, tx, through, moved)
	if err != nil {
		return nil, err
	}
	for at, charges := range days {
		const secondsPerDay = 24 * 60 * 60
		parts, shares, err := s.Core.Revenue.Divide(ctx, int32(at.Day.Unix()/secondsPerDay), charges)
		if err != nil {
			return nil, err
		}
		for kind, postings := range map[string][]journal.Posting{sellerKind: parts.Postings, sellerShareKind: shares.Postings} {
			for _, p := range postings {
				out = append(out, sale{Account: rolledUp(p.Account), Currency: string(p.Unit), Amount: sumOf(p.Amount),
					Month: at.Day.Format("2006-01"), Region: at.Region, Seller: at.Seller, SellerRegion: at.Region, Kind: kind})
			}
		}
	}
	return out, nil
}

// readMovedCharges sums the charges by plan. Where a plan's versions can differ in their shares, it keeps each service
// apart, and finds its version.
func (s *service) readMovedCharges(
	ctx context.Context, tx store.Tx, through time.Time, moved []sale,
) (map[saleDay][]revenue.Sum, error) {
	varying, err := plansWithVaryingShares(ctx, tx)
	if err != nil {
		return nil, err
	}
	type row struct {
		Day, At                                                     time.Time
		Region, Seller, Offering, Component, Currency, Subscription string
		Amount                                                      int64
	}
	rows, err := db.Rows[row](ctx, tx, "sum the charges of other sellers", `SELECT x.day, x.region,
			coalesce(x.entity, tp.entity) AS seller, x.offering, x.component, x.currency,
			CASE WHEN x.offering = ANY($3::TEXT[]) THEN x.subscription ELSE '' END AS subscription,
			max(x.last_at) AS at, sum(x.amount)::INT8 AS amount
		FROM `+bookregion.Charges+` AS x LEFT JOIN `+runs.AccountTaxes+` AS tp ON tp.account = x.account
		WHERE x.day <= $1::DATE AND x.component <> ''
			AND substr(x.day::TEXT, 1, 7) || '/' || x.region || '/' || coalesce(x.entity, tp.entity) = ANY($2::TEXT[])
		GROUP BY 1, 2, 3, 4, 5, 6, 7 ORDER BY 7`,
		through, db.Column(moved, func(x sale) string { return x.Month + "/" + x.Region + "/" + x.Seller }), varying)
	if err != nil {
		return nil, err
	}
	const batch = 1000
	days := map[saleDay][]revenue.Sum{}
	for some := range slices.Chunk(rows, batch) {
		charges := db.Column(some, func(r row) timeline.DayCharge {
			return timeline.DayCharge{Subscription: r.Subscription, Offering: r.Offering, Day: r.Day, At: r.At}
		})
		// tx may belong to the reports' pool, which cannot read the ledger.
		versions, err := store.Read(ctx, s.DB, "books.versions", func(ctx context.Context, tx store.Tx) ([]uint32, error) {
			return timeline.ChargedVersions(ctx, tx, s.Env, charges)
		})
		if err != nil {
			return nil, err
		}
		for i, r := range some {
			at := saleDay{r.Day, r.Region, r.Seller}
			key := revenue.Key{Region: r.Region, Offering: r.Offering, Version: versions[i], Component: r.Component,
				Unit: journal.Unit(r.Currency)}
			days[at] = append(days[at], revenue.Sum{Key: key, Amount: r.Amount})
		}
	}
	return days, nil
}

// plansWithVaryingShares lists the offerings in which two versions give partners different shares of one component.
func plansWithVaryingShares(ctx context.Context, tx store.Tx) ([]string, error) {
	ids, err := db.Values[string](ctx, tx, "list plans with several versions",
		`SELECT DISTINCT id FROM published.offerings WHERE version > 1`)
	if err != nil {
		return nil, err
	}
	var catalog timeline.Catalog
	if err := catalog.Read(ctx, tx, ids...); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(ids, func(id string) bool {
		return len(slices.Compact(db.Column(catalog.Versions(id), sharesText))) == 1
	}), nil
}

func sharesText(o *tariff.Offering) string {
	shares := map[string][]tariff.Share{}
	for _, fee := range o.BookedFees() {
		shares[fee.Name] = fee.Shares
	}
	for _, usage := range o.Usage {
		shares[usage.Name] = usage.Shares
	}
	for _, once := range o.OneTime {
		shares[once.Name] = once.Shares
	}
	maps.DeleteFunc(shares, func(_ string, list []tariff.Share) bool { return len(list) == 0 })
	return fmt.Sprint(shares)
}
