package sandbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/loop"
	"meridian/internal/pure/feed"
)

const (
	lookEvery = time.Millisecond
	// patience is how long a wait may last before the API reports it. The advance then tries again.
	patience = 10 * time.Second
)

// cursor is how far the centre has a region's ledger.
type cursor struct {
	Region string `json:"region"`
	Epoch  uint64 `json:"epoch"`
	Seq    uint64 `json:"seq"`
}

// ledgers lists the regions that are open and have ever had a node.
func (s *service) ledgers(ctx context.Context, tx store.Tx) (out []cursor, _ error) {
	all, err := s.Core.Registry.ListTx(ctx, tx)
	for i := range all {
		if r := &all[i]; !r.Revoked && (r.Seq > 0 || r.Epoch > 1) {
			out = append(out, cursor{r.Name, r.Epoch, r.Seq})
		}
	}
	return out, err
}

// feeds returns the ends of the feeds of the regions that are waited for, or nil while a change has no number yet.
// moved says that a region has not been settled with all of its feed.
func (p *pass) feeds(ctx context.Context) (ends map[string]uint64, moved bool, err error) {
	ends, err = store.Read(ctx, p.DB, "sandbox.feeds", func(ctx context.Context, tx store.Tx) (map[string]uint64, error) {
		ledgers, err := p.ledgers(ctx, tx)
		if err != nil {
			return nil, err
		}
		waiting, err := p.DB.Feed(tx).Waiting(ctx)
		ends := map[string]uint64{}
		for _, l := range ledgers {
			switch {
			case err != nil, slices.Contains(p.without, l.Region):
			case slices.Contains(waiting, l.Region):
				return nil, nil
			default:
				ends[l.Region], err = p.DB.Feed(tx).Last(ctx, l.Region)
			}
		}
		return ends, err
	})
	return ends, ends == nil || !maps.Equal(ends, p.fed), err
}

// settleRegions returns when the regions have done what is due and applied their feeds, and the centre has booked the
// result. Booking can add to a feed, so it may take several rounds.
func (p *pass) settleRegions(ctx context.Context) error {
	for {
		var ends map[string]uint64
		var moved bool
		err := await(ctx, "the regions' feeds", func() (_ bool, err error) {
			ends, moved, err = p.feeds(ctx)
			return ends != nil, err
		})
		if err != nil || !moved {
			return err
		}
		regions := slices.Sorted(maps.Keys(ends))
		p.renewal = make([]time.Time, len(regions))
		failures := make([]error, len(regions))
		var wg sync.WaitGroup
		for i, region := range regions {
			wg.Go(func() {
				var err error
				if p.renewal[i], err = p.settleRegion(ctx, region, ends[region]); err != nil {
					failures[i] = fmt.Errorf("region %s: %w: start its nodes, or advance without it", region, err)
				}
			})
		}
		wg.Wait()
		if err := cmp.Or(failures...); err != nil {
			return err
		}
		p.fed = ends
	}
}

// settleRegion returns when the region will next have a renewal or an order to attend to.
func (p *pass) settleRegion(ctx context.Context, region string, feedEnd uint64) (next time.Time, _ error) {
	subject, _ := json.Marshal(feed.SettleRequest{Feed: feedEnd}) // a number always encodes
	var settled feed.Settled
	err := await(ctx, "its due work", func() (bool, error) {
		body, err := p.Core.Regions.Ask(ctx, region, feed.QuerySettle, string(subject))
		if err == nil && json.Unmarshal(body, &settled) != nil {
			err = errOwnClock
		}
		return settled.Done, err
	})
	if err != nil {
		return next, err
	}
	if settled.Next != 0 {
		next = time.Unix(settled.Next, 0)
	}
	return next, AwaitLedger(ctx, p.Env, region, settled.Epoch, settled.Seq)
}

var errOwnClock = errors.New("its leader does not follow the sandbox's clock")

// await repeats done until it returns true or fails.
func await(ctx context.Context, what string, done func() (bool, error)) error {
	timeout := time.After(patience)
	for pause := lookEvery; ; pause = min(pause+pause/4, 50*lookEvery) {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-timeout:
			return fmt.Errorf("still waiting for %s", what)
		default:
			if !loop.Sleep(ctx, pause) {
				return ctx.Err()
			}
		}
	}
}
