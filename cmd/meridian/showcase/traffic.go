package showcase

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"time"

	"meridian/cmd/meridian/plant"
	"meridian/cmd/meridian/traffic"
	"meridian/radius/radtest"
)

// gateway is the simulated NAS of one region.
type gateway struct {
	region string
	nas    traffic.NAS
}

func gateways(l plant.Layout) []gateway {
	north := traffic.NAS{ID: "bng-north", CoA: l.GatewayCoA(1)}
	for n := 1; n <= l.Nodes; n++ {
		north.Auth, north.Acct = append(north.Auth, l.Auth(n)), append(north.Acct, l.Acct(n))
	}
	south := traffic.NAS{ID: "bng-south", CoA: l.GatewayCoA(2), Auth: []netip.AddrPort{l.SouthAuth()}, Acct: []netip.AddrPort{l.SouthAcct()}}
	return []gateway{{plant.Region, north}, {plant.South, south}}
}

// StartTraffic keeps the showcase's customers online, in sessions of a few minutes, until stop.
func StartTraffic(ctx context.Context, s plant.State, log *slog.Logger) (stop func() error, err error) {
	var running []*traffic.Traffic
	stop = func() (err error) {
		for _, t := range running {
			err = errors.Join(err, t.Stop())
		}
		return err
	}
	for i, g := range gateways(s.Layout) {
		c := plant.State{Layout: s.Layout}.Traffic()
		c.NAS, c.Subscribers, c.Logger = []traffic.NAS{g.nas}, subscribersOf(s, g.region, byte(i+1)), log
		c.Sessions, c.Interval, c.MinReports, c.MaxReports, c.Disobey, c.GiveUp = len(c.Subscribers), 4*time.Second, 3, 150, 0, 3*time.Second
		t, err := boot(ctx, c)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("traffic in region %s: %w", g.region, err), stop())
		}
		running = append(running, t)
	}
	return stop, nil
}

// boot starts a NAS, and again while its Accounting-On gets no response: the region may not have learnt of it yet.
func boot(ctx context.Context, c traffic.Config) (*traffic.Traffic, error) {
	for {
		t, err := traffic.New(c)
		if err != nil {
			return nil, err
		}
		err = t.Start(context.WithoutCancel(ctx)) // stop still has to send the Stops
		if !errors.Is(err, radtest.ErrTimeout) || ctx.Err() != nil {
			return t, err
		}
	}
}

func subscribersOf(state plant.State, region string, subnet byte) (out []traffic.Subscriber) {
	for n, l := range historicLines() {
		if l.region != region || l.story == leaver && state.History.Done {
			continue
		}
		s := traffic.Subscriber{
			Login: l.login, Password: l.password(), UpBps: int64(1+n%3) * 400_000, DownBps: int64(1+n%7) * 3_000_000,
			MAC: fmt.Sprintf("02-4D-52-00-%02X-%02X", subnet, n), Address: netip.AddrFrom4([4]byte{100, 64, subnet, byte(10 + n)}), //nolint:gosec // there are fewer than 200 lines
		}
		if l.story == wrongPassword {
			s.Password = "the-old-password"
		}
		out = append(out, s)
	}
	return out
}
