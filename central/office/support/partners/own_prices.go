package partners

import (
	"context"
	"reflect"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/entitlement"
)

// ownPrice is a company's own price for a plan, by its newest version that names one.
type ownPrice struct{ ID, Plan string }

func readOwnPrices(ctx context.Context, tx store.Tx) ([]ownPrice, error) {
	return db.Rows[ownPrice](ctx, tx, "read own prices", `SELECT DISTINCT ON (id) id, body::JSONB ->> 'price_of' AS plan
		FROM published.offerings WHERE id > '' AND strpos(body, '"price_of":') > 0 AND body::JSONB ->> 'price_of' <> ''
		ORDER BY id, version DESC`)
}

// applyWithOwnPrices starts the jobs for an offering whose packages have changed, and for its own prices.
func (s *service) applyWithOwnPrices(ctx context.Context, tx store.Tx, offering string) error {
	prices, err := readOwnPrices(ctx, tx)
	if err != nil {
		return err
	}
	requests := []jobs.Request{{Kind: applyJob, Args: offering}}
	for _, price := range prices {
		if price.Plan == offering {
			requests = append(requests, jobs.Request{Kind: applyJob, Args: price.ID})
		}
	}
	_, err = s.Jobs.Enqueue(ctx, tx, requests...)
	return err
}

// inheritOnPublish gives the own prices that are being published their plans' packages.
func (s *service) inheritOnPublish(ctx context.Context, tx store.Tx, published []tariff.Offering) error {
	var prices []ownPrice
	for i := range published {
		if o := &published[i]; o.PriceOf != "" {
			prices = append(prices, ownPrice{o.ID, o.PriceOf})
		}
	}
	return s.inherit(ctx, tx, prices)
}

// InheritPackages returns the upgrade step for the own prices of releases up to 0.5.0, which had no packages.
func InheritPackages(env *feature.Env) jobs.Step {
	const batch = 1000
	s := &service{Env: env}
	return func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		prices, err := readOwnPrices(ctx, tx)
		if err != nil {
			return err
		}
		prices = prices[slices.IndexFunc(prices, func(x ownPrice) bool { return x.ID == p.Checkpoint })+1:]
		p.Finished = len(prices) <= batch
		if !p.Finished {
			prices = prices[:batch]
			p.Checkpoint = prices[batch-1].ID
		}
		return s.inherit(ctx, tx, prices)
	}
}

// inherit brings the subscribers of some own prices and the regions' media servers up to date.
func (s *service) inherit(ctx context.Context, tx store.Tx, prices []ownPrice) error {
	if len(prices) == 0 {
		return nil
	}
	grants, err := readGrants(ctx, tx)
	if err != nil || len(grants) == 0 {
		return err
	}
	if _, err := s.Jobs.Enqueue(ctx, tx, db.Column(prices, func(p ownPrice) jobs.Request {
		return jobs.Request{Kind: applyJob, ID: applyJob + "@" + p.ID + "@" + p.Plan, Args: p.ID}
	})...); err != nil {
		return err
	}
	platforms, err := readPlatforms(ctx, tx)
	if err != nil {
		return err
	}
	for i := range platforms {
		p := &platforms[i]
		told, err := regionsettings.Get[entitlement.MediaServer](ctx, tx, regionsettings.Ref{Kind: entitlement.KindServer, Key: p.ID})
		if err != nil {
			return err
		}
		if told == nil || reflect.DeepEqual(told.Grants, grants[p.ID]) {
			continue
		}
		if err := s.tellRegions(ctx, tx, p); err != nil {
			return err
		}
	}
	return nil
}
