// Package pools has the routes and pages of the regions' address pools. The regions give out the addresses.
package pools

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/pool"
	"meridian/internal/web"
)

const textContext = web.Context("pools")

// Path is where the API has the pools.
const Path = "/v1/address-pools"

const (
	maxPools   = 200                     // of one region
	askTimeout = 1500 * time.Millisecond // for a region's figures
)

// PoolName names an address pool.
type PoolName struct {
	Region string `json:"region" minLength:"1"`
	Name   string `flag:",required" help:"the pool's {name}" json:"name" pattern:"^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$" patternDescription:"up to 64 letters, digits, dots, hyphens and underscores"`
}

func (n PoolName) ref() regionsettings.Ref {
	return regionsettings.Ref{Kind: pool.Kind, Region: n.Region, Key: n.Name}
}

// AddressPool is a pool of a region.
type AddressPool struct {
	PoolName
	pool.Pool
}

// PoolState is a pool and how full it is.
type PoolState struct {
	AddressPool
	Use []pool.Use `doc:"As the region counts now. Empty if it is offline or does not have the pool yet." json:"use" nullable:"false"`
}

type service struct{ *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s, region := service{env}, api.Refs{"region": api.RegionRef}
	api.Get(env.API, api.Op{Path: Path, ID: "list-address-pools", Summary: "List address pools and their use", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.Filtered, Refs: region}, s.list)
	api.Post(env.API, api.Op{Path: Path, ID: "set-address-pool", Summary: "Create or replace an address pool", Tag: "Network",
		Permission: access.RadiusConfigure, Scope: api.ByRef, Refs: region}, s.set)
	api.Post(env.API, api.Op{Path: Path + "/remove", ID: "remove-address-pool", Summary: "Remove an address pool", Tag: "Network",
		Description: "Running sessions keep their addresses.", Permission: access.RadiusConfigure, Scope: api.ByRef, Refs: region}, s.remove)
	registerPages(env.Console)
}

type listRequest struct {
	Region string `json:"-" query:"region"`
}

func (s service) list(ctx context.Context, c *api.Call, in listRequest) (api.List[PoolState], error) {
	out := api.List[PoolState]{Items: []PoolState{}}
	var all []regionsettings.Item[pool.Pool]
	err := s.DB.Do(ctx, "pools.list", func(ctx context.Context, tx store.Tx) (err error) {
		all, err = regionsettings.List[pool.Pool](ctx, tx, pool.Kind)
		return err
	})
	if err != nil {
		return out, err
	}
	byRegion := map[string][]int{}
	slices.SortStableFunc(all, func(a, b regionsettings.Item[pool.Pool]) int { return cmp.Compare(a.Region, b.Region) })
	for _, p := range all {
		if c.User.InRegion(p.Region) && (in.Region == "" || in.Region == p.Region) {
			byRegion[p.Region] = append(byRegion[p.Region], len(out.Items))
			out.Items = append(out.Items, PoolState{AddressPool{PoolName{p.Region, p.Key}, p.Value}, []pool.Use{}})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var wg sync.WaitGroup
	for region, items := range byRegion {
		wg.Go(func() {
			var use []pool.Use
			if body, err := s.Core.Regions.Ask(ctx, region, pool.Query, ""); err != nil || json.Unmarshal(body, &use) != nil {
				return
			}
			for _, i := range items {
				p := &out.Items[i]
				p.Use = slices.DeleteFunc(append(p.Use, use...), func(u pool.Use) bool { return u.Pool != p.Name })
			}
		})
	}
	wg.Wait()
	return out, nil
}

func (s service) set(ctx context.Context, tx store.Tx, c *api.Call, in AddressPool) (AddressPool, error) {
	c.Object = "address-pool/" + in.Region + "/" + in.Name
	if _, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return in, err
	}
	known, err := db.Values[string](ctx, tx, "NAS of a pool", `SELECT id FROM nas WHERE id = ANY($1::TEXT[]) AND region = $2`, in.NAS, in.Region)
	if err != nil {
		return in, err
	}
	for _, id := range in.NAS {
		if !slices.Contains(known, id) {
			return in, fault.Bad("nas", id, "the region has no such NAS", "register it first, or check its name")
		}
	}
	all, err := regionsettings.List[pool.Pool](ctx, tx, pool.Kind)
	if err != nil {
		return in, err
	}
	all = slices.DeleteFunc(all, func(p regionsettings.Item[pool.Pool]) bool { return p.Region != in.Region })
	if err := check(&in, all); err != nil {
		return in, err
	}
	return in, regionsettings.Put(ctx, s.Env, tx, in.ref(), in.Pool)
}

// check validates a pool among those of its region.
func check(in *AddressPool, region []regionsettings.Item[pool.Pool]) error {
	spaces, err := in.Spaces()
	if f := (*pool.Fault)(nil); errors.As(err, &f) {
		return fault.Bad(f.Field, f.Value, f.Message, f.Remedy)
	}
	others := 0
	for _, other := range region {
		theirs, err := other.Value.Spaces()
		if err != nil {
			return fmt.Errorf("stored pool %s: %w", other.Key, err)
		}
		for f, space := range spaces {
			for g, their := range theirs {
				switch {
				case !space.Overlaps(their):
				case other.Key != in.Name:
					return fault.Bad(pool.Family(f).String(), "", "it overlaps the pool "+other.Key, "use other addresses")
				case f != g || space.At(0).Bits() != their.At(0).Bits():
					return fault.Bad(pool.Family(f).String(), "", "subscribers may hold other prefixes of this network",
						"use another network for a new prefix length")
				}
			}
		}
		if other.Key == in.Name {
			continue
		}
		others++
		nas := other.Value.NAS
		if other.Value.Serves == in.Serves && (len(nas)+len(in.NAS) == 0 ||
			slices.ContainsFunc(nas, func(id string) bool { return slices.Contains(in.NAS, id) })) {
			return fault.Bad("serves", in.Serves, "the pool "+other.Key+" serves the same logins",
				"add the ranges to that pool, or choose other offerings or NAS")
		}
	}
	if others >= maxPools {
		return fault.Bad("name", in.Name, fmt.Sprintf("the region has %d pools already", maxPools), "remove one first")
	}
	return nil
}

func (s service) remove(ctx context.Context, tx store.Tx, c *api.Call, in PoolName) (PoolName, error) {
	c.Object = "address-pool/" + in.Region + "/" + in.Name
	old, err := regionsettings.Get[pool.Pool](ctx, tx, in.ref())
	if err != nil {
		return in, err
	}
	if old == nil {
		return in, fault.Missing("name", in.Name, "the pool", "check its name and region")
	}
	return in, regionsettings.Delete(ctx, s.Env, tx, in.ref())
}
