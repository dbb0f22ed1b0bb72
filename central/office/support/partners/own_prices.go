package partners

import (
	"context"
	"reflect"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/regionsettings"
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

// watchOwnPrices passes inherited packages on at the start and after each publication.
func (s *service) watchOwnPrices() {
	loop.Start(s.Env, loop.Loop{Name: "give own prices their plans' packages", Every: poll,
		When: feature.Probe{State: `SELECT count(*)::TEXT FROM published.offerings
			WHERE id > '' AND EXISTS (SELECT 1 FROM partner_packages WHERE platform > '')`},
		Step: func(ctx context.Context) error { return s.DB.Do(ctx, "partners.inherit", s.inherit) }})
}

// inherit brings the subscribers of own prices and the regions' media servers up to date.
func (s *service) inherit(ctx context.Context, tx store.Tx) error {
	grants, err := readGrants(ctx, tx)
	if err != nil || len(grants) == 0 {
		return err
	}
	prices, err := readOwnPrices(ctx, tx)
	if err != nil || len(prices) == 0 {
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
