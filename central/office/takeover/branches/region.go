package branches

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
)

const (
	// cutOverLevel is the feature level from which a region knows what the old system has charged.
	cutOverLevel = 6
	// levelAttempts is how often a wave asks a silent region, which may be busy or reconnecting, before it gives up.
	levelAttempts = 10
	askTimeout    = 5 * time.Second
)

// regionLevel asks the branch's region for its feature level. A release that does not know the question gives 0.
func (w *worker) regionLevel(ctx context.Context) (level int, online bool) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	never, _ := store.Read(ctx, w.DB, "branches.contact", func(ctx context.Context, tx store.Tx) (bool, error) { // after an error, ask
		return db.Value[bool](ctx, tx, "find a region's contact", `SELECT NOT EXISTS (SELECT 1 FROM published.region_contacts WHERE region = $1)
			AND NOT EXISTS (SELECT 1 FROM epochs WHERE region = $1 AND seq > 0)`, w.branch.Region)
	})
	if never {
		return 0, false
	}
	var status struct {
		Level int `json:"feature_level"`
	}
	body, err := w.Core.Regions.Ask(ctx, w.branch.Region, feed.QueryStatus, "")
	_ = json.Unmarshal(body, &status) // an empty body leaves 0
	return status.Level, err == nil
}

// checkRegion refuses a wave into a region that may charge paid periods again. A feature level never falls, so a
// region that has confirmed it for an earlier wave may be offline.
func (w *worker) checkRegion(ctx context.Context) error {
	settled := w.run.nextAccount > 0 || slices.ContainsFunc(w.branch.Waves, func(r Run) bool {
		return r.Result.loaded() > 0 && r.Request.Wave.Override == ""
	})
	overridden := w.run.Request.Wave.Override != ""
	level, online := w.regionLevel(ctx)
	for n := 1; n < levelAttempts && !online && !settled && !overridden; n++ {
		level, online = w.regionLevel(ctx)
	}
	w.level = level
	switch {
	case online && level < cutOverLevel:
		return conflict("region "+w.branch.Region+" runs an older release, which would charge paid periods again", "upgrade all its nodes first")
	case online || settled:
		return nil
	case !overridden:
		return conflict("region "+w.branch.Region+" is offline, and would charge paid periods again if it runs an older release",
			"connect it and continue the wave, or start a new wave with a reason to override")
	}
	w.run.Result.Notes = append(w.run.Result.Notes, "The region was offline. It must run this release before it connects, or it charges paid periods again.")
	return nil
}
