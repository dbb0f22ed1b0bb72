package recovery

import (
	"context"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// KindSetting is a finding about a setting of the regions, such as an address pool or a login rule.
const KindSetting = "setting"

// SettingFunc resolves a setting that a region holds and the restored centre does not know. It reports whether it took
// the region's value.
type SettingFunc func(ctx context.Context, tx store.Tx, region string, ref feed.SettingRef, value string, version uint64) (adopted bool, err error)

// OnLostSetting names the owner of the regions' settings. Call it before regions are served.
func (s *Service) OnLostSetting(fn SettingFunc) { s.lostSetting = fn }

func (p *page) setting(ctx context.Context, ref feed.SettingRef, value string, version uint64) error {
	if p.lostSetting == nil {
		return nil
	}
	adopted, err := p.lostSetting(ctx, p.tx, p.region, ref, value, version)
	if name := string(ref.Kind) + " " + ref.Key; adopted {
		p.report(KindSetting, name, "It changed after the backup, and was adopted from the region.")
	} else {
		p.report(KindSetting, name, "It changed after the backup. The centre's value applies: make the change again.")
	}
	return err
}
