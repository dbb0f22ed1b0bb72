package live

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/regionlevel"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// oldestReleased is the feature level of 0.1.0. A region reports a lower one only while it is being founded.
const oldestReleased = 5

// guardLevels refuses what a region's feature level cannot execute. In its feed, that would hold up all later rows.
func (s service) guardLevels() {
	s.Core.Catalog.Guard(s.regionsCanRead)
	s.Core.Orders.MayMove = s.regionCanTake
}

// levelOf returns a region's level, or any level that it has from enough on. It is 0 if the level is not known.
func (s service) levelOf(ctx context.Context, tx store.Tx, region string, enough uint64) (uint64, error) {
	reported, err := db.Value[int64](ctx, tx, "read a region's reported level", `SELECT coalesce((
		SELECT (report->>'level')::INT8 FROM fleet_reports WHERE name = $1 AND kind = $2), 0)`, region, kindRegion)
	if err != nil || uint64(reported) >= enough {
		return uint64(reported), err
	}
	level, err := regionlevel.AtLeast(ctx, tx, s.Env, region, enough)
	if level = max(level, uint64(reported)); level < oldestReleased {
		level = 0
	}
	return level, err
}

func (s service) regionsCanRead(ctx context.Context, tx store.Tx, published []tariff.Offering) error {
	var needs uint64
	var offering string
	for i := range published {
		if level := feed.LevelOfOffering(&published[i]); level > needs {
			needs, offering = level, published[i].ID
		}
	}
	if needs == 0 {
		return nil
	}
	all, err := s.Core.Registry.ListTx(ctx, tx)
	if err != nil {
		return err
	}
	for _, region := range all {
		if region.Revoked {
			continue
		}
		level, err := s.levelOf(ctx, tx, region.Name, needs)
		if err != nil {
			return err
		}
		if level != 0 && level < needs {
			return fault.New(fault.Conflict, "offering", offering,
				fmt.Sprintf("its bundle or promotion needs feature level %d, and region %s has level %d", needs, region.Name, level),
				"upgrade the nodes of that region first")
		}
	}
	return nil
}

func (s service) regionCanTake(ctx context.Context, tx store.Tx, from, to string) error {
	const needs = regionlevel.PaidDays
	level, err := s.levelOf(ctx, tx, to, needs)
	if err != nil || level == 0 || level >= needs {
		return err
	}
	if home, err := s.levelOf(ctx, tx, from, needs); err != nil || home < needs {
		return err
	}
	return fault.New(fault.Conflict, "to", to,
		fmt.Sprintf("accounts from region %s need feature level %d, and this region has level %d", from, needs, level),
		"upgrade the nodes of that region first")
}
