package branches

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
)

const (
	// askAttempts is how often a wave asks a silent region, which may be busy or reconnecting, before it gives up.
	askAttempts = 10
	askTimeout  = 5 * time.Second
)

// regionResponds reports whether the branch's region is online.
func (w *worker) regionResponds(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	never, _ := store.Read(ctx, w.DB, "branches.contact", func(ctx context.Context, tx store.Tx) (bool, error) { // after an error, ask
		return db.Value[bool](ctx, tx, "find a region's contact", `SELECT NOT EXISTS (SELECT 1 FROM published.region_contacts WHERE region = $1)
			AND NOT EXISTS (SELECT 1 FROM epochs WHERE region = $1 AND seq > 0)`, w.branch.Region)
	})
	if never {
		return false
	}
	_, err := w.Core.Regions.Ask(ctx, w.branch.Region, feed.QueryStatus, "")
	return err == nil
}

// checkRegion refuses a branch's first wave into a region that is offline, because its subscribers could not log in.
func (w *worker) checkRegion(ctx context.Context) error {
	settled := w.run.nextAccount > 0 || slices.ContainsFunc(w.branch.Waves, func(r Run) bool {
		return r.Result.loaded() > 0 && r.Request.Wave.Override == ""
	})
	if settled || w.regionResponds(ctx) {
		return nil
	}
	if w.run.Request.Wave.Override != "" {
		w.run.Result.Notes = append(w.run.Result.Notes, "The region was offline. It serves these accounts once it has connected.")
		return nil
	}
	for range askAttempts - 1 {
		if w.regionResponds(ctx) {
			return nil
		}
	}
	return conflict("region "+w.branch.Region+" is offline, so it cannot serve the wave's accounts",
		"connect it and continue the wave, or start a new wave with a reason to override")
}
