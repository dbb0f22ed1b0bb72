package runs

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
)

// sendDueDates tells the regions how their usage limits follow due dates. It writes only a change.
func (s *Service) sendDueDates(ctx context.Context, tx store.Tx, set Settings) error {
	ref := regionsettings.Ref{Kind: feed.SettingDueDates, Key: feed.SettingDueDates}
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

// SendSavedDueDates is the upgrade step that sends the settings which a release up to 0.5.0 has saved.
func (s *Service) SendSavedDueDates(ctx context.Context, tx store.Tx) error {
	if saved, err := isSaved(ctx, tx, runSettings); err != nil || !saved {
		return err
	}
	set, err := loadSettings(ctx, tx)
	if err != nil {
		return err
	}
	return s.sendDueDates(ctx, tx, set)
}
