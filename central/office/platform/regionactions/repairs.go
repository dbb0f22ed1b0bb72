package regionactions

import (
	"context"
	"encoding/json"

	"meridian/central/base/store"
	"meridian/central/core/regions/repairs"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
)

func (s *Service) bookRepairs() {
	for _, kind := range repairs.Kinds() {
		s.Book(kind, func(ctx context.Context, tx store.Tx, a *Action) (string, error) {
			centre := repairs.Centre{Accounts: s.env.Core.Accounts, Settings: settings{s.env}}
			return centre.Book(ctx, tx, &repairs.Entry{Region: a.Region, Epoch: uint64(a.Epoch), Seq: uint64(a.Seq), Late: a.Late, //nolint:gosec // counters
				Kind: a.Kind, Subscription: a.Subscription, Target: a.Target, Data: a.Data})
		})
	}
}

// settings implements repairs.Settings.
type settings struct{ env *feature.Env }

// Get implements repairs.Settings.
func (settings) Get(ctx context.Context, tx store.Tx, ref feed.SettingRef, value any) error {
	text, err := regionsettings.Get[json.RawMessage](ctx, tx, ref)
	if err != nil || text == nil {
		return err
	}
	return json.Unmarshal(*text, value)
}

// Put implements repairs.Settings.
func (s settings) Put(ctx context.Context, tx store.Tx, ref feed.SettingRef, value any) error {
	return regionsettings.Put(ctx, s.env, tx, ref, value)
}
