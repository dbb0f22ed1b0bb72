package iplookup

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/pool"
	"meridian/internal/setting/reply"
)

// addFixedNetworks adds the subscriptions whose own reply attributes have the address, where no session shows it in use.
// Earlier attributes are not kept, so "nobody" is incomplete for a time before their last change.
func (l *Lookup) addFixedNetworks(ctx context.Context, tx store.Tx, ip netip.Addr) error {
	if len(l.Holders) > 0 {
		return nil
	}
	all, err := regionsettings.List[reply.Extra](ctx, tx, reply.KindSubscription)
	if err != nil {
		return err
	}
	changedSince := false
	for _, own := range all {
		networks := pool.NetworksIn(own.Value.Attributes)
		i := slices.IndexFunc(networks, func(p netip.Prefix) bool { return p.Contains(ip) })
		if i < 0 {
			continue
		}
		found, err := db.Rows[Holder](ctx, tx, "the holder of a fixed network", `SELECT id AS subscription, account, home AS region
			FROM published.subscriptions WHERE id = $1 AND home = ANY($2::TEXT[]) AND (closed_at = 0 OR closed_at > $3)`,
			own.Key, l.searched(), l.At.UnixMicro())
		if err != nil {
			return err
		}
		for _, h := range found {
			h.Match, h.Network, h.From = Assigned, networks[i].String(), new(own.Changed.Truncate(time.Second))
			if h.From.After(l.At) {
				changedSince = true
			} else {
				l.Holders = append(l.Holders, h)
			}
		}
	}
	l.incompleteIf(changedSince && len(l.Holders) == 0, cgnat.GivenLater)
	return nil
}
