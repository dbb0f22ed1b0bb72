package partners

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/kit/feature"
	"meridian/central/office/network/loginrules"
	"meridian/internal/pure/tariff"
)

// SIMState is the part of a wanted state that only a mobile core gets.
type SIMState struct {
	DownBps int64 `doc:"Absent for no limit." json:"down_bps,omitempty"`
	UpBps   int64 `json:"up_bps,omitempty"`
	Version int64 `doc:"Changes with the subscription's IMSIs." json:"version,omitempty"`
}

// readSIMs returns the states of subscriptions, by id. A speed is the plan's, or a lower cap.
func readSIMs(
	ctx context.Context, env *feature.Env, tx store.Tx, subs []accounts.Subscription,
) (map[string]SIMState, error) {
	_, versions, err := loginrules.IMSIs(ctx, tx, db.Column(subs, func(s accounts.Subscription) string { return s.ID }))
	if err != nil {
		return nil, err
	}
	out, plans := map[string]SIMState{}, map[string]*tariff.Offering{}
	for i := range subs {
		sub := &subs[i]
		if plans[sub.Offering] == nil {
			if plans[sub.Offering], err = bundles.InForce(ctx, tx, env, sub.Offering); err != nil {
				return nil, err
			}
		}
		profile := &plans[sub.Offering].Profile
		out[sub.ID] = SIMState{capped(profile.DownBps, sub.SpeedCap), capped(profile.UpBps, sub.SpeedCap), versions[sub.ID]}
	}
	return out, nil
}

// capped returns the lower of two speeds, where 0 is no limit.
func capped(a, b int64) int64 {
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, b)
}

func addIMSIs(ctx context.Context, tx store.Tx, list []viewer) error {
	imsis, _, err := loginrules.IMSIs(ctx, tx, db.Column(list, func(v viewer) string { return v.Subscription }))
	for i := range list {
		list[i].imsis = imsis[list[i].Subscription]
	}
	return err
}

// queueServices queues the accounts of subscriptions.
func (s *service) queueServices(ctx context.Context, tx store.Tx, ids []string) error {
	if !s.inUse() {
		return nil
	}
	subs, err := s.DB.Accounts(tx).Subscriptions(ctx, ids)
	if err != nil {
		return err
	}
	return s.queue(ctx, tx, db.Column(subs, func(sub accounts.Subscription) string { return sub.Account }))
}
