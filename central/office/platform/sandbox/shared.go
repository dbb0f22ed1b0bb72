package sandbox

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/settings"
)

// StateRow is where another feature keeps a document that only a sandbox has.
func StateRow(name string) settings.Row {
	return settings.Row{Table: "sandbox_state", Column: "body", Key: settings.Key{"name": name}}
}

// AwaitedRegions lists the regions that take part in the running advance.
func AwaitedRegions(ctx context.Context, tx store.Tx, env *feature.Env) (regions []string, _ error) {
	r, err := loadRecord(ctx, tx)
	if err != nil {
		return nil, err
	}
	ledgers, err := (&service{Env: env}).ledgers(ctx, tx)
	for _, l := range ledgers {
		if !slices.Contains(r.Without, l.Region) {
			regions = append(regions, l.Region)
		}
	}
	return regions, err
}

// AwaitLedger returns when the centre has booked a region's ledger up to an entry.
func AwaitLedger(ctx context.Context, env *feature.Env, region string, epoch, seq uint64) error {
	return await(ctx, "its ledger", func() (bool, error) {
		ledgers, err := store.Read(ctx, env.DB, "sandbox.ledgers", (&service{Env: env}).ledgers)
		return slices.ContainsFunc(ledgers, func(l cursor) bool {
			return l.Region == region && l.Epoch == epoch && l.Seq >= seq
		}), err
	})
}
