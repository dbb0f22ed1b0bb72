package doctor

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/fleet"
)

// examineRegions has a finding on the feature level of each region that has connected. It reads the schema of any
// release, because it runs before an upgrade.
func examineRegions(ctx context.Context, tx store.Tx) ([]Finding, error) {
	installed, err := hasTable(ctx, tx, "ledger_entries")
	if err != nil || !installed {
		return nil, err
	}
	regions, err := db.Values[string](ctx, tx, "list the regions", `SELECT r.name FROM regions AS r
		JOIN epochs AS e ON e.region = r.name AND e.epoch = r.epoch WHERE NOT r.revoked AND e.seq > 0 ORDER BY r.name`)
	if err != nil {
		return nil, err
	}
	var out []Finding
	for _, region := range regions {
		level, known, err := lastLevel(ctx, tx, region)
		if err != nil {
			return nil, err
		}
		out = append(out, judgeLevel(region, level, known))
	}
	return out, nil
}

func hasTable(ctx context.Context, tx store.Tx, name string) (bool, error) {
	return db.Value[bool](ctx, tx, "look for a table", `SELECT EXISTS (SELECT 1 FROM information_schema.tables
		WHERE table_schema = current_schema() AND table_name = $1)`, name)
}

// lastLevel returns the highest level in a region's last report and last watermark. A watermark states no level
// below 8, so a known level can be 0.
func lastLevel(ctx context.Context, tx store.Tx, region string) (level uint64, known bool, _ error) {
	level, err := reportedLevel(ctx, tx, region)
	if err != nil {
		return 0, false, err
	}
	raw, err := corerows.LastEntry(ctx, tx, region, int16(journal.KindWatermark))
	if err != nil || len(raw) == 0 {
		return level, level > 0, err
	}
	watermark, err := journal.DecodeEntry(raw)
	if err != nil {
		return 0, false, fmt.Errorf("read the last watermark of region %s: %w", region, err)
	}
	return max(level, watermark.Level()), true, nil
}

// reportedLevel is 0 if the region has no report. Releases before 0.5.0 stored none.
func reportedLevel(ctx context.Context, tx store.Tx, region string) (uint64, error) {
	stored, err := hasTable(ctx, tx, "fleet_reports")
	if err != nil || !stored {
		return 0, err
	}
	level, err := db.Value[int64](ctx, tx, "read a region's reported level", `SELECT coalesce((
		SELECT (report->>'level')::INT8 FROM fleet_reports WHERE name = $1 AND kind = 'region'), 0)`, region)
	return uint64(level), err
}

func judgeLevel(region string, level uint64, known bool) Finding {
	name := "region " + region
	if !known {
		return check(name, false, Advice, "it has not reported its feature level yet",
			fmt.Sprintf("Check that meridian ctl edge members shows level %d or higher on one of its nodes.", fleet.MinLevel))
	}
	found := fmt.Sprintf("feature level %d, as last reported", level)
	if level == 0 {
		found = "a feature level below 8, as last reported"
	}
	return check(name, level >= fleet.MinLevel, Problem, found, fmt.Sprintf(
		"Raise it to level %d before you upgrade the centre, or no payment will reach it. "+
			"Upgrade every node, remove a voter that is gone, and remove a lower hold_level.", fleet.MinLevel))
}
