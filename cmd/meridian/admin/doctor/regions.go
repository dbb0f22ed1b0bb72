package doctor

import (
	"context"
	"encoding/json"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/fleet"
)

// examineRegions has findings on the feature level and the sites of each region that has connected. It reads the
// schema of any release, because it runs before an upgrade.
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
		report, err := lastReport(ctx, tx, region)
		if err != nil {
			return nil, err
		}
		level, known, err := lastLevel(ctx, tx, region, report.Level)
		if err != nil {
			return nil, err
		}
		out = append(out, judgeLevel(region, level, known))
		if len(report.Nodes) > 0 {
			out = append(out, judgeSites(region, report.Survival()))
		}
	}
	return out, nil
}

func hasTable(ctx context.Context, tx store.Tx, name string) (bool, error) {
	return db.Value[bool](ctx, tx, "look for a table", `SELECT EXISTS (SELECT 1 FROM information_schema.tables
		WHERE table_schema = current_schema() AND table_name = $1)`, name)
}

// lastLevel returns the highest level in a region's last report and last watermark. A watermark states no level
// below 8, so a known level can be 0.
func lastLevel(ctx context.Context, tx store.Tx, region string, reported uint64) (level uint64, known bool, _ error) {
	raw, err := corerows.LastEntry(ctx, tx, region, int16(journal.KindWatermark))
	if err != nil || len(raw) == 0 {
		return reported, reported > 0, err
	}
	watermark, err := journal.DecodeEntry(raw)
	if err != nil {
		return 0, false, fmt.Errorf("read the last watermark of region %s: %w", region, err)
	}
	return max(reported, watermark.Level()), true, nil
}

// lastReport is empty if the region has no report. Releases before 0.5.0 stored none.
func lastReport(ctx context.Context, tx store.Tx, region string) (report fleet.Region, _ error) {
	stored, err := hasTable(ctx, tx, "fleet_reports")
	if err != nil || !stored {
		return report, err
	}
	text, err := db.Value[string](ctx, tx, "read a region's report", `SELECT coalesce((
		SELECT report::TEXT FROM fleet_reports WHERE name = $1 AND kind = 'region'), '{}')`, region)
	if err == nil {
		err = json.Unmarshal([]byte(text), &report)
	}
	return report, err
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
