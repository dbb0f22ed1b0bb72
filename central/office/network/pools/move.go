package pools

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/pool"
	"meridian/internal/web"
)

// Routers are the NAS of a region, divided by a move to another one.
type Routers struct {
	From, To        string
	Moving, Staying []string
}

// Moving is a pool that a move concerns.
type Moving struct {
	Name string      // in the old region
	Next AddressPool // as the new region gets it

	Obstacle, Detail string // why it keeps the routers from moving
}

// PlanMove lists the pools that serve the moving NAS, and those of the new region that would begin to.
func PlanMove(ctx context.Context, tx store.Tx, r Routers) (list []Moving, _ error) {
	all, err := regionsettings.List[pool.Pool](ctx, tx, pool.Kind)
	if err != nil {
		return nil, err
	}
	here, there := inRegion(all, r.From), inRegion(all, r.To)
	for _, p := range here {
		m := Moving{Name: p.Key, Next: AddressPool{PoolName{r.To, p.Key}, p.Value}}
		if m.Next.NAS = served(&p.Value, here, r.Moving); len(m.Next.NAS) == 0 {
			continue
		}
		if hasName(there, p.Key) {
			m.Next.Name = r.From + "-" + p.Key
			m.Next.Name = m.Next.Name[:min(len(m.Next.Name), maxName)]
		}
		err := check(&m.Next, there)
		switch others, faults := served(&p.Value, here, r.Staying), fault.List(err); {
		case len(others) > 0:
			m.Obstacle, m.Detail = web.Mark("the pool also serves a router that stays, so move that too, or divide the pool"), others[0]
		case hasName(there, m.Next.Name):
			m.Obstacle, m.Detail = web.Mark("the new region has a pool of this name"), m.Next.Name
		case len(faults) > 0:
			m.Obstacle, m.Detail = web.Mark("the pool conflicts with those of the new region"), faults[0].Message
		case err != nil:
			return nil, err
		}
		list = append(list, m)
		there = append(there, regionsettings.Item[pool.Pool]{Ref: m.Next.ref(), Value: m.Next.Pool})
	}
	for _, p := range there {
		if taken := served(&p.Value, there, r.Moving); len(p.Value.NAS) == 0 && len(taken) > 0 {
			list = append(list, Moving{Name: r.To + "/" + p.Key, Detail: taken[0],
				Obstacle: web.Mark("this pool of the new region would change the router's addresses, so list its own routers in it")})
		}
	}
	return list, nil
}

const maxName = 64

func inRegion(all []regionsettings.Item[pool.Pool], region string) []regionsettings.Item[pool.Pool] {
	return slices.DeleteFunc(slices.Clone(all), func(p regionsettings.Item[pool.Pool]) bool { return p.Region != region })
}

func hasName(list []regionsettings.Item[pool.Pool], name string) bool {
	return slices.ContainsFunc(list, func(p regionsettings.Item[pool.Pool]) bool { return p.Key == name })
}

// served returns those of some NAS that a pool serves among the pools of its region.
func served(p *pool.Pool, region []regionsettings.Item[pool.Pool], nas []string) []string {
	return slices.DeleteFunc(slices.Clone(nas), func(id string) bool {
		if len(p.NAS) > 0 {
			return !slices.Contains(p.NAS, id)
		}
		return slices.ContainsFunc(region, func(other regionsettings.Item[pool.Pool]) bool {
			return other.Value.Serves == p.Serves && slices.Contains(other.Value.NAS, id)
		})
	})
}
