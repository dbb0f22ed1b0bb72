package bench

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"golang.org/x/sync/errgroup"

	"meridian/central/database/cockroach"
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
		_, err := g.each(ctx, scaleNAS, g.isMetered, func(n int) error {
			for i := range sessionsEach {
				s, err := of[g.regionOf(n)].Adopt(fmt.Sprintf("%d-%d", n, i), g.customer(n).login, vendor.Profile{})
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
	return len(g.members(g.isMetered)) * sessionsEach, g.awaitLedgers(ctx)
}

func (g *growth) isOnline(n int) bool {
	return g.paysFee(n) && !g.hasLeft(n) && g.place(n) < linesPerNAS
}

// adoptLine gives a customer a session with an address of its own.
func (g *growth) adoptLine(nas *radtest.NAS, n int) (*radtest.Session, error) {
	address := netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)}) //nolint:gosec // the low bytes are wanted
	return nas.Adopt(fmt.Sprintf("%016X", n), g.customer(n).login, vendor.Profile{FramedIP: address})
}

// connect reports the first second of each flat-rate line, because usage from before the import or the region's epoch
// is quarantined. The sessions stay open.
func (g *growth) connect(ctx context.Context) (int, error) {
	return len(g.members(g.isOnline)), g.withNAS(ctx, func(of []*radtest.NAS) error {
		_, err := g.each(ctx, 4*scaleNAS, g.isOnline, func(n int) error {
			s, err := g.adoptLine(of[g.regionOf(n)], n)
			if err != nil {
				return err
			}
			return s.Interim(ctx, time.Now().Truncate(time.Second), radtest.Usage{SessionS: 1, In: 4e5, Out: 4e6})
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
	return len(g.members(g.isOnline)), g.awaitLedgers(ctx)
}

// checkSessions fails if a session of the stages is missing. It is not timed, because it counts those of the history too.
func (g *growth) checkSessions(ctx context.Context, since time.Time) error {
	want := len(g.members(g.isMetered))*sessionsEach + len(g.members(g.isOnline))
	return withStore(ctx, g.Plant, func(database *cockroach.DB) error {
		got, err := workload.SessionsSince(since).Read(ctx, database)
		if err == nil && got < int64(want) {
			err = fmt.Errorf("%d sessions were sent, and the centre has %d", want, got)
		}
		return err
	})
}
