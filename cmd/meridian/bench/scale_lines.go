package bench

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"golang.org/x/sync/errgroup"

	"meridian/central/office/insight/reports/workload"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

const (
	flatOffering = "home"
	flatPlan     = `id: home
name: Home
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 24.90, every: month, anchor: calendar, proration: none}]
profile: {down: 100Mbit, up: 50Mbit, session_limit: 1, interim: 300s}
overrun: absorbed
`
	// cutAtOnce is how many records a node closes for one request.
	cutAtOnce = 500
	// linesPerNAS stays below max_nas_sessions. Each region has one NAS, so a larger region has no more lines online.
	linesPerNAS = 190_000
)

// withNAS runs the NAS of each region while send does.
func (g *growth) withNAS(ctx context.Context, send func(of []*radtest.NAS) error) error {
	var all []*radtest.NAS
	defer func() {
		for _, nas := range all {
			_ = nas.Close() // sockets of a client that is done
		}
	}()
	for _, r := range g.regions {
		nas, err := newNAS(r.nas, *g.cfg)
		if err == nil {
			err = nas.Start(ctx)
		}
		if err != nil {
			return err
		}
		all = append(all, nas)
	}
	return send(all)
}

func (g *growth) use(ctx context.Context) (int, error) {
	now := time.Now().Truncate(time.Second)
	err := g.withNAS(ctx, func(of []*radtest.NAS) error {
		_, err := g.each(ctx, meteredOneIn, meteredAt, scaleNAS, func(n int) error {
			for i := range sessionsEach {
				s, err := of[g.regionOf(n)].Adopt(fmt.Sprintf("%d-%d", n, i), importRow(n).Login, vendor.Profile{})
				if err == nil {
					err = s.Stop(ctx, now, radtest.Usage{SessionS: 1, In: 50e6, Out: 450e6}, attr.CauseUserRequest)
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
		return err
	})
	if err != nil {
		return 0, err
	}
	metered, _ := g.withoutFee()
	return metered * sessionsEach, g.await(ctx, workload.SessionsProjected, metered*sessionsEach)
}

func (g *growth) isOnline(n int) bool {
	return n%meteredOneIn != meteredAt && n%debtorOneIn != debtorAt && n < linesPerNAS*len(g.regions)
}

func (g *growth) linesOnline() (count int) {
	for n := range g.size {
		if g.isOnline(n) {
			count++
		}
	}
	return count
}

// adoptLine gives a customer a session with an address of its own.
func adoptLine(nas *radtest.NAS, n int) (*radtest.Session, error) {
	address := netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)}) //nolint:gosec // the low bytes are wanted
	return nas.Adopt(fmt.Sprintf("%016X", n), importRow(n).Login, vendor.Profile{FramedIP: address})
}

// connect reports the first five minutes of each flat-rate line. The sessions stay open.
func (g *growth) connect(ctx context.Context) (int, error) {
	return g.linesOnline(), g.withNAS(ctx, func(of []*radtest.NAS) error {
		_, err := g.each(ctx, 1, 0, 4*scaleNAS, func(n int) error {
			if !g.isOnline(n) {
				return nil
			}
			s, err := adoptLine(of[g.regionOf(n)], n)
			if err != nil {
				return err
			}
			return s.Interim(ctx, time.Now().Truncate(time.Second), radtest.Usage{SessionS: 300, In: 4e6, Out: 40e6})
		})
		return err
	})
}

// closeRecords has all regions write a record for each line at once, as they do after midnight.
func (g *growth) closeRecords(ctx context.Context) (int, error) {
	var all errgroup.Group
	for _, r := range g.regions {
		all.Go(func() (err error) {
			for left := min(g.size/len(g.regions), linesPerNAS) + meteredOneIn; left > 0 && err == nil; left -= cutAtOnce {
				err = r.node.Cut(ctx)
			}
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return 0, err
	}
	metered, _ := g.withoutFee()
	return g.linesOnline(), g.await(ctx, workload.SessionsProjected, metered*sessionsEach+g.linesOnline())
}
