package iplookup

import (
	"context"
	"encoding/json"
	"net/netip"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
)

// lostSessionLife is how long after its last report a region may close a session that got no Stop.
const lostSessionLife = 24 * time.Hour

// addUnreported adds the subscriber to whom a pool gave an address, if no accounting followed that login. The ledger has
// no entry for it, so only the region knows, and only until it gives the address out again.
func (p *finder) addUnreported(ctx context.Context, l *Lookup, ip netip.Addr) error {
	regions, err := store.Read(ctx, p.env.DB, "projection.pools", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return l.regionsWithPool(ctx, tx, ip)
	})
	if err != nil {
		return err
	}
	for _, region := range regions {
		var given pool.Holder
		body, err := p.env.Core.Regions.Ask(ctx, region, pool.HolderQuery, ip.String())
		if err != nil || json.Unmarshal(body, &given) != nil || l.At.Unix() < given.Since {
			continue
		}
		written := &feed.AddressHolders{Epoch: given.Epoch, Seq: given.Seq}
		if err := p.awaitEntries(ctx, map[string]*feed.AddressHolders{region: written}); err != nil {
			return err
		}
		found, err := store.Read(ctx, p.env.DB, "projection.unreported", func(ctx context.Context, tx store.Tx) ([]Holder, error) {
			return unreported(ctx, tx, region, given, written)
		})
		if err != nil {
			return err
		}
		if len(found) > 0 {
			l.Holders = append(l.Holders, found...)
			l.doubt(cgnat.NoAccounting)
		}
	}
	return nil
}

// regionsWithPool returns the searched regions that have a pool with the address, and all records of the time.
func (l *Lookup) regionsWithPool(ctx context.Context, tx store.Tx, ip netip.Addr) (regions []string, err error) {
	pools, err := regionsettings.List[pool.Pool](ctx, tx, pool.Kind)
	for _, p := range pools {
		spaces, _ := p.Value.Spaces() // it was validated when it was set
		has := slices.ContainsFunc(spaces[:], func(s pool.Space) bool {
			_, found := s.Around(ip)
			return found
		})
		if has && slices.ContainsFunc(l.Regions, func(c Coverage) bool { return c.Region == p.Region && c.Complete }) {
			regions = append(regions, p.Region)
		}
	}
	return regions, err
}

// unreported returns a pool's holder, unless a session explains it, or may have been deleted or not have arrived yet.
func unreported(
	ctx context.Context, tx store.Tx, region string, given pool.Holder, written *feed.AddressHolders,
) ([]Holder, error) {
	since := projection.Instant(given.Since)
	pos, err := projection.ReadPosition(ctx, tx)
	if err != nil || !pos.Has(region, written) {
		return nil, err
	}
	keptSince, err := projection.SessionsKeptSince(ctx, tx)
	if err != nil || since.Before(keptSince) {
		return nil, err
	}
	reported, err := db.Values[int](ctx, tx, "a session since a login", `SELECT 1 FROM published.network_sessions
		WHERE subscription = $1 AND (last_seen >= $2 OR cause IN ($4, $5) AND last_seen >= $3) LIMIT 1`,
		given.Subscription, since, since.Add(-lostSessionLife), causeLostService, causeNASReboot)
	if err != nil || len(reported) > 0 {
		return nil, err
	}
	l := Lookup{Holders: []Holder{{
		Match: Probable, Region: region, Network: given.Network, Account: given.Account,
		Subscription: given.Subscription, From: &since,
	}}}
	return l.Holders, l.identify(ctx, tx)
}
