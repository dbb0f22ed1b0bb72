package billing

import (
	"context"

	"meridian/central/office/regionsettings"
	"meridian/central/store"
	"meridian/internal/feed"
)

const defaultIsolationDays = 60

// sendDueDates lets the regions' usage limits follow due dates while billing is scheduled. It writes only a change.
func (s *Service) sendDueDates(ctx context.Context, tx store.Tx, set Settings) error {
	ref := regionsettings.Ref{Kind: feed.SettingDueDates, Key: feed.SettingDueDates}
	if !set.Scheduled {
		return regionsettings.Delete(ctx, s.env, tx, ref)
	}
	sent, err := regionsettings.Get[feed.DueDates](ctx, tx, ref)
	if err != nil {
		return err
	}
	rule := feed.DueDates{IsolationDays: int64(set.IsolationDays)}
	if sent != nil && *sent == rule {
		return nil
	}
	return regionsettings.Put(ctx, s.env, tx, ref, rule)
}

// repairDueDates sends the settings that a server of release 0.4.0 or earlier has saved.
func (s *Service) repairDueDates(ctx context.Context) error {
	return s.env.DB.Do(ctx, "billing.due_dates", func(ctx context.Context, tx store.Tx) error {
		set, err := loadSettings(ctx, tx)
		if err != nil {
			return err
		}
		return s.sendDueDates(ctx, tx, set)
	})
}
