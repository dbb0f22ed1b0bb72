// Package regionlevel finds out a region's feature level, also while the region is offline.
package regionlevel

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// The levels from which regions have a rule. They repeat edge/command, which the centre does not import.
const (
	PaidDays = 8 // an account that moves can bring carried amounts and periods that run on
	DueDates = 9 // a usage limit follows the flag Overdue
	FirstDay = 9 // a subscription can begin on an earlier day
	Stopped  = 9 // a contract that begins while its service is barred is paused
	Retry    = 9 // an unpaid service restarts on the first day on which its money is enough

	Punctual = 10 // a usage limit follows the flag Overdue without a setting
)

// wait bounds a question to a region.
const wait = 2 * time.Second

// Reached reports whether a region is known to have a level.
func Reached(ctx context.Context, tx store.Tx, env *feature.Env, region string, level uint64) (bool, error) {
	known, err := AtLeast(ctx, tx, env, region, level)
	return known >= level, err
}

// AtLeast returns a level that a region is known to have, or 0. A level never falls, so it asks the region only if the
// ledger's hourly watermark does not state enough.
func AtLeast(ctx context.Context, tx store.Tx, env *feature.Env, region string, enough uint64) (uint64, error) {
	raw, err := corerows.LastEntry(ctx, tx, region, int16(journal.KindWatermark), int16(journal.KindEpoch))
	if err != nil || len(raw) == 0 { // it has not started
		return 0, err
	}
	stated, err := journal.DecodeEntry(raw)
	if err != nil {
		return 0, fmt.Errorf("read the last watermark of region %s: %w", region, err)
	}
	if stated.Level() >= enough {
		return stated.Level(), nil
	}
	return max(stated.Level(), ask(ctx, env, region)), nil
}

// ask returns 0 for a region that is offline, or too old to know the question.
func ask(ctx context.Context, env *feature.Env, region string) uint64 {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	body, err := env.Core.Regions.Ask(ctx, region, feed.QueryStatus, "")
	if err != nil {
		return 0
	}
	var status struct {
		Level uint64 `json:"feature_level"`
	}
	if err := json.Unmarshal(body, &status); err != nil {
		return 0
	}
	return status.Level
}
