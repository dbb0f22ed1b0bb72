// Package regionlevel finds out a region's feature level, also while the region is offline.
package regionlevel

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/fleet"
)

// Punctual is the level from which a usage limit follows the flag Overdue without a setting. It repeats edge/command,
// which the centre does not import. Levels up to fleet.MinLevel need no check, because the link holds a lower region's feed.
const Punctual = 10

// Sold is the level from which a personal discount follows its service, and a pause leaves its period paid.
const Sold = 10

// Moves is the level whose service states a region of a lower level cannot take whole.
const Moves = 10

// Continued is the level from which a new subscription can continue the contract of a corrected one.
const Continued = 10

// Cashback is the level from which a region gives an account its own bonus for a payment.
const Cashback = 10

// How long a question to a region may take: for a decision, and for an estimate that a page waits for.
const (
	wait      = 2 * time.Second
	briefWait = 200 * time.Millisecond
)

// Reached reports whether a region is known to have a level. A level never falls, so it asks the region only if the
// ledger's hourly watermark does not state enough.
func Reached(ctx context.Context, tx store.Tx, env *feature.Env, region string, level uint64) (bool, error) {
	found, err := find(ctx, tx, env, question{region, level, wait})
	return found == reached, err
}

// Lacks reports whether a region has started, and is not known to have a level.
func Lacks(ctx context.Context, tx store.Tx, env *feature.Env, region string, level uint64) (bool, error) {
	found, err := find(ctx, tx, env, question{region, level, wait})
	return found == below, err
}

// Lagging lists the regions that lack a level, apart from closed ones.
func Lagging(ctx context.Context, tx store.Tx, env *feature.Env, level uint64) (lagging []string, _ error) {
	regions, err := db.Values[string](ctx, tx, "list open regions",
		`SELECT name FROM published.regions WHERE name > '' AND NOT revoked ORDER BY name`)
	if err != nil {
		return nil, err
	}
	for _, region := range regions {
		lacks, err := Lacks(ctx, tx, env, region, level)
		if err != nil {
			return nil, err
		}
		if lacks {
			lagging = append(lagging, region)
		}
	}
	return lagging, nil
}

// SeemsToLack is Lacks for estimates. It hardly waits for a region that is offline.
func SeemsToLack(ctx context.Context, tx store.Tx, env *feature.Env, region string, level uint64) (bool, error) {
	found, err := find(ctx, tx, env, question{region, level, briefWait})
	return found == below, err
}

type standing int

const (
	notStarted standing = iota
	below
	reached
)

func find(ctx context.Context, tx store.Tx, env *feature.Env, q question) (standing, error) {
	// Each row of a batch would otherwise wait for a region that is offline.
	return readahead.Once(ctx, tx, q, func() (standing, error) { return ask(ctx, tx, env, q) })
}

type question struct {
	region string
	level  uint64
	wait   time.Duration
}

func ask(ctx context.Context, tx store.Tx, env *feature.Env, q question) (standing, error) {
	region, level := q.region, q.level
	raw, err := corerows.LastEntry(ctx, tx, region, int16(journal.KindWatermark), int16(journal.KindEpoch))
	if err != nil || len(raw) == 0 {
		return notStarted, err
	}
	stated, err := journal.DecodeEntry(raw)
	if err != nil {
		return notStarted, fmt.Errorf("read the last watermark of region %s: %w", region, err)
	}
	if stated.Level() >= level {
		return reached, nil
	}
	ctx, cancel := context.WithTimeout(ctx, q.wait)
	defer cancel()
	status, _ := env.Core.Regions.Ask(ctx, region, feed.QueryStatus, "") // an offline region states no level
	if fleet.LevelOf(status) >= level {
		return reached, nil
	}
	return below, nil
}
