package showcase

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"meridian/cmd/meridian/local/plant"
	"meridian/cmd/meridian/local/traffic"
	"meridian/internal/setting/simtraffic"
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

// crowdGateways serve the crowd and the acquired branch.
func crowdGateways(l plant.Layout) []gateway {
	next := func(a netip.AddrPort) []netip.AddrPort {
		return []netip.AddrPort{netip.AddrPortFrom(a.Addr().Next(), a.Port())}
	}
	all := append(gateways(l), gateway{east, traffic.NAS{Auth: next(l.SouthAuth()), Acct: next(l.SouthAcct())}})
	for i := range all {
		all[i].nas.ID, all[i].nas.CoA = crowdRouter(all[i].region), l.GatewayCoA(3+i)
	}
	return all
}

// crowdRouter is the id of a region's NAS for the crowd. The sessions of a history are on it too.
func crowdRouter(region string) string { return "bng-" + region + "-2" }

func (b *builder) addGateways(all []gateway) {
	for _, g := range all {
		b.post("noc", "/v1/nas", g.nas.ID, object{"id": g.nas.ID, "region": g.region, "vendor": "generic",
			"address": g.nas.CoA.Addr().String(), "coa": g.nas.CoA.String(), "secret": plant.Secret})
	}
}

// StartTrafficIn keeps the customers of the scenario's region, or of the others, online until stop. It includes a
// history's crowd, and first adds the last members of that to the scenario's region.
func StartTrafficIn(ctx context.Context, p *plant.Plant, scenario bool, log *slog.Logger) (stop func() error, err error) {
	if scenario && p.History.Steps > fullWeeks { // an earlier release's history has fewer steps, and other plans
		b := newBuilder(ctx, p)
		if b.addLastJoiners(); b.err != nil {
			return nil, b.err
		}
	}
	crowd, err := activeCrowd(ctx, p)
	if err != nil {
		return nil, err
	}
	return startTraffic(ctx, p.State, log, crowd, func(region string) bool { return (region == plant.Region) == scenario })
}

func startTraffic(
	ctx context.Context, s plant.State, log *slog.Logger, crowd map[string][]traffic.Subscriber, in func(region string) bool,
) (stop func() error, _ error) {
	var running []*traffic.Traffic
	stop = func() (err error) {
		for _, t := range running {
			err = errors.Join(err, t.Stop())
		}
		return err
	}
	named := gateways(s.Layout)
	for i, g := range slices.Concat(named, crowdGateways(s.Layout)) {
		c := plant.State{Layout: s.Layout}.Traffic()
		c.Subscribers, c.Interval = crowd[g.region], time.Minute
		if i < len(named) {
			c.Subscribers, c.Interval = subscribersOf(s, g.region, byte(i+1)), 4*time.Second
		}
		if !in(g.region) || len(c.Subscribers) == 0 {
			continue
		}
		c.NAS, c.Logger, c.Sessions = []traffic.NAS{g.nas}, log, len(c.Subscribers)
		c.MinReports, c.MaxReports = int(10*time.Minute/c.Interval), int(2*time.Hour/c.Interval)
		c.Disobey, c.GiveUp, c.Rest = 0, 3*time.Second, 5*time.Minute
		t, err := boot(ctx, c)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("traffic in region %s: %w", g.region, err), stop())
		}
		running = append(running, t)
	}
	return stop, nil
}

// activeCrowd returns by region nine in ten of the working lines that have no story, except those behind the outage.
func activeCrowd(ctx context.Context, p *plant.Plant) (map[string][]traffic.Subscriber, error) {
	crowd, address := map[string][]traffic.Subscriber{}, netip.MustParseAddr("100.65.0.1")
	for after, more := "", p.EastFounded; more; more = after != "" {
		var page struct {
			Items []struct{ Login, Home string }
			Next  string
		}
		if err := p.Read(ctx, "/v1/subscriptions?state=active&limit=500&after="+url.QueryEscape(after), &page); err != nil {
			return nil, err
		}
		for n, s := range page.Items {
			idle := n%10 == 0 && s.Login != lakesideLogin(tourCustomer)
			if prefix := strings.TrimRight(s.Login, "0123456789-"); idle || !isCrowd(prefix) || isCutOff(s.Home, s.Login) {
				continue
			}
			address = address.Next()
			crowd[s.Home] = append(crowd[s.Home], traffic.Subscriber{
				Login: s.Login, Password: "pw-" + s.Login, UpBps: 40_000, DownBps: int64(1+n%7) * 100_000, Address: address,
				MAC: fmt.Sprintf("02-4D-52-01-%02X-%02X", address.As4()[2], address.As4()[3]), PortID: simtraffic.Port(s.Login),
			})
		}
		after = page.Next
	}
	return crowd, nil
}

func isCrowd(prefix string) bool {
	return prefix == crowdPrefix || strings.HasPrefix(prefix, lakesidePrefix)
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
			//nolint:gosec // there are fewer than 200 lines
			MAC:     fmt.Sprintf("02-4D-52-00-%02X-%02X", subnet, n),
			Address: netip.AddrFrom4([4]byte{100, 64, subnet, byte(10 + n)}),
			PortID:  simtraffic.Port(l.login),
		}
		if l.story == wrongPassword {
			s.Password = "the-old-password"
		}
		out = append(out, s)
	}
	return out
}
