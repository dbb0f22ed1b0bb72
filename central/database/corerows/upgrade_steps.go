package corerows

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// UpgradeStep is the latest pass of a step of central/upgrade.
type UpgradeStep struct {
	Name, Checkpoint string
	Finished         bool
	Final            bool // the pass began when no server could write the old form any more
	Again            bool // a server of an earlier release may have written since the pass began
}

// UpgradeSteps returns the steps that have begun, by name.
func UpgradeSteps(ctx context.Context, tx store.Tx) (map[string]UpgradeStep, error) {
	rows, err := db.Rows[UpgradeStep](ctx, tx, "read the upgrade steps",
		`SELECT name, checkpoint, finished, final, again FROM upgrade_steps WHERE name > ''`)
	steps := make(map[string]UpgradeStep, len(rows))
	for _, row := range rows {
		steps[row.Name] = row
	}
	return steps, err
}

// SaveUpgradeStep stores a step's progress.
func SaveUpgradeStep(ctx context.Context, tx store.Tx, s UpgradeStep) error {
	return exec(ctx, tx, "store an upgrade step", `INSERT INTO upgrade_steps (name, checkpoint, finished, final, again)
		VALUES ($1, $2, $3, $4, $5) ON CONFLICT (name) DO UPDATE SET checkpoint = excluded.checkpoint,
			finished = excluded.finished, final = excluded.final, again = excluded.again`,
		s.Name, s.Checkpoint, s.Finished, s.Final, s.Again)
}

// RepeatUpgradeSteps asks for another pass of each step whose latest pass is not final.
func RepeatUpgradeSteps(ctx context.Context, tx store.Tx) error {
	return exec(ctx, tx, "repeat upgrade steps", `UPDATE upgrade_steps SET again = true WHERE name > '' AND NOT final`)
}
