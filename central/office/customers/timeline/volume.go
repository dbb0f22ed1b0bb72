package timeline

import (
	"context"
	"fmt"

	"meridian/central/core/buckets"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// allocation is the running period of an allowance that follows its fee.
type allocation struct {
	bucket      string
	left, until int64
}

// allocations returns the line's running allocations by allowance, without what is left of them.
func (l *Line) allocations() map[string]allocation {
	var running map[string]allocation
	for i := range l.entries {
		e := &l.entries[i]
		if e.Kind != journal.KindGiven {
			continue
		}
		if grant, _ := e.Grant(); grant.Until > l.now {
			if running == nil {
				running = map[string]allocation{}
			}
			running[e.Detail] = allocation{bucket: e.Bucket, until: grant.Until}
		}
	}
	return running
}

// readVolume reads what the lines have left of their allowances, as far as their regions have reported it.
func (l *loader) readVolume(ctx context.Context, lines map[string]*Line) error {
	var ids []string
	for _, line := range lines {
		line.volume = line.allocations()
		for _, x := range line.volume {
			ids = append(ids, x.bucket)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	states, err := l.env.DB.Buckets(l.tx).Load(ctx, distinct(ids))
	if err != nil {
		return fmt.Errorf("read %d allowances: %w", len(ids), err)
	}
	left := make(map[string]int64, len(states))
	for i := range states {
		left[states[i].ID] = leftAtHome(&states[i])
	}
	for _, line := range lines {
		for name, x := range line.volume {
			x.left = left[x.bucket]
			line.volume[name] = x
		}
	}
	return nil
}

// leftAtHome is what the newest lease of a bucket's home region holds.
func leftAtHome(b *buckets.State) (left int64) {
	var newest uint64
	for _, lease := range b.Leases {
		if lease.Region == b.Home && lease.Epoch > newest {
			newest, left = lease.Epoch, lease.Totals.Out()
		}
	}
	return left
}

// volumeOf is what the line has left of its allowances under a plan. Nothing is known of those of a plan that it does
// not have yet, but its present period may run on under that one.
func (l *Line) volumeOf(p *contract.Plan) (list []contract.Volume) {
	if len(l.volume) == 0 {
		return nil
	}
	held := func(a *tariff.Allowance) (contract.Volume, bool) {
		x, ok := l.volume[a.Name]
		return contract.Volume{Allowance: a, Left: x.left, Until: x.until}, ok
	}
	present, earlier := p, (*contract.Plan)(nil)
	if p.ID != l.Offering {
		present = l.recovered.Plan.At(l.now)
		earlier = present
	}
	for i := range present.Allowances {
		if v, ok := held(&present.Allowances[i]); ok {
			v.Of = earlier
			list = append(list, v)
		}
	}
	seller := func(x *contract.Former) (found *contract.Plan) {
		if o := l.Catalog.Version(x.Offering, x.Version); o != nil {
			found, _ = l.Catalog.Compile(o) // a published version compiles
		}
		return found
	}
	return append(list, present.FormerVolume(l.recovered.State, seller, held)...)
}
