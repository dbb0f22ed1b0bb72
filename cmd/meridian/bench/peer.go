package bench

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"meridian/cmd/meridian/local/plant"
	"meridian/radius/radtest"
)

const (
	stormSubscribers = 20_000
	stormSockets     = 32  // of each NAS, for 256 requests each
	provisionStep    = 500 // subscribers in one request; several at once can time out on a busy machine
)

// peerBench measures a region and FreeRADIUS by turns, with the same generator.
func peerBench(ctx context.Context, cfg Config) ([]Result, error) {
	if err := checkFreeRADIUS(); err != nil {
		return nil, err
	}
	return inPlant(func(ctx context.Context, p *plant.Plant, cfg Config) (_ []Result, err error) {
		dir, err := os.MkdirTemp("", "meridian-peer-")
		if err != nil {
			return nil, err
		}
		c := &contest{plant: p, cfg: cfg, peer: &freeRADIUS{addr: netip.MustParseAddr(cfg.Network + ".9.1")}}
		defer func() { err = errors.Join(err, c.peer.close(), os.RemoveAll(dir)) }()
		if err := c.setUp(ctx, dir); err != nil {
			return nil, err
		}
		if err := c.outside(ctx, dir); err != nil || cfg.Part == outsidePart {
			return c.results, err
		}
		return c.run(ctx)
	})(ctx, cfg)
}

// contest is a region and a FreeRADIUS with the same subscribers.
type contest struct {
	plant   *plant.Plant
	peer    *freeRADIUS
	cfg     Config
	results []Result
}

// sides are the loads on the region and on FreeRADIUS.
type sides [2]*region

var sideNames = [2]string{"meridian", "freeradius"}

func (c *contest) setUp(ctx context.Context, dir string) error {
	subscribers := benchSubscribers + stormSubscribers
	if c.cfg.Part == outsidePart {
		subscribers = provisionStep
	}
	if err := c.plant.StartNodes(); err != nil {
		return err
	}
	if _, err := c.plant.Leader(ctx); err != nil {
		return err
	}
	c.cfg.say("%d subscribers are created", subscribers)
	for upTo := provisionStep; upTo <= subscribers; upTo += provisionStep {
		if err := c.plant.Provision(ctx, upTo, func(int64) {}); err != nil {
			return err
		}
	}
	return errors.Join(c.plant.FeedApplied(ctx), c.plant.PeriodsPaid(ctx), c.peer.start(ctx, dir, subscribers))
}

// open starts the NAS of both sides. They try each request three times, 3 s apart.
func (c *contest) open(ctx context.Context, authPort uint16, sockets int) (both sides, err error) {
	both = sides{{plant: c.plant, cfg: c.cfg}, {plant: c.plant, cfg: c.cfg, used: c.peer.cpu}}
	for _, n := range c.plant.Traffic().NAS {
		nc := radtest.DefaultNASConfig()
		nc.Identifier, nc.Addr, nc.Secret, nc.Sockets = n.ID, n.CoA.Addr(), []byte(plant.Secret), sockets
		nc.Auth, nc.Acct, nc.Timeout, nc.Tries, nc.Rounds = n.Auth[:1], n.Acct[:1], 3*time.Second, 3, 1
		for _, side := range both {
			nas, err := radtest.NewNAS(nc, c.cfg.Logger)
			if err == nil {
				err = nas.Start(ctx)
			}
			if err != nil {
				return both, err
			}
			side.nas = append(side.nas, nas)
			nc.Auth = []netip.AddrPort{netip.AddrPortFrom(c.peer.addr, authPort)}
			nc.Acct = []netip.AddrPort{netip.AddrPortFrom(c.peer.addr, peerAcctPort)}
		}
	}
	return both, nil
}

// with opens the NAS for one piece of work.
func (c *contest) with(ctx context.Context, authPort uint16, sockets int, work func(sides) error) error {
	both, err := c.open(ctx, authPort, sockets)
	defer both[0].close()
	defer both[1].close()
	if err != nil {
		return err
	}
	return work(both)
}

func (c *contest) run(ctx context.Context) ([]Result, error) {
	err := c.with(ctx, peerAuthPort, 1, func(both sides) error {
		if err := errors.Join(both[0].openSessions(ctx), both[1].openSessions(ctx)); err != nil {
			return err
		}
		return errors.Join(
			c.compare(ctx, both, "pap", "a PAP login; FreeRADIUS has a users file", func(r *region) operation { return r.login(radtest.PAP) }),
			c.compare(ctx, both, "mschapv2", "an MS-CHAPv2 login; FreeRADIUS has a users file", func(r *region) operation { return r.login(radtest.MSCHAP2) }),
			c.compare(ctx, both, "accounting", "a durable Interim-Update; FreeRADIUS writes to PostgreSQL", func(r *region) operation { return r.interim }))
	})
	if err == nil {
		err = c.addPool(ctx)
	}
	if err != nil {
		return nil, err
	}
	err = c.with(ctx, peerPoolPort, 1, func(both sides) error {
		return c.compare(ctx, both, "pool", "a login that gets its pool address again; FreeRADIUS has an SQL pool", func(r *region) operation {
			return func(ctx context.Context, nas, worker int) error {
				_, err := r.takeAddress(ctx, nas, plant.Person(3*(nas*loginWorkers+worker+1)))
				return err
			}
		})
	})
	if err == nil {
		err = c.with(ctx, peerPoolPort, stormSockets, func(both sides) error { return c.storm(ctx, both) })
	}
	return c.results, err
}

func (c *contest) addPool(ctx context.Context) error {
	pool := map[string]any{"region": plant.Region, "name": "main", "ipv4": []string{"100.64.0.0/17"}}
	if _, err := c.plant.Centre.Send(ctx, "/v1/address-pools", "bench-pool", pool); err != nil {
		return err
	}
	return c.plant.FeedApplied(ctx)
}

func (c *contest) compare(ctx context.Context, both sides, name, what string, op func(*region) operation) error {
	c.cfg.say("%s", what)
	var cpu [2][]float64
	for i, side := range both {
		var err error
		if cpu[i], _, err = side.repeat(ctx, loginWorkers, op(side)); err != nil {
			return fmt.Errorf("%s at %s: %w", name, sideNames[i], err)
		}
		c.results = append(c.results, newResult("peer/"+name+"_"+sideNames[i]+"_cpu_us", "us", what+"; "+machine(), cpu[i]))
	}
	ratios := make([]float64, len(cpu[0]))
	for run := range ratios {
		ratios[run] = cpu[1][run] / cpu[0][run]
	}
	c.results = append(c.results, newResult("peer/"+name+"_ratio", "ratio", "CPU of FreeRADIUS and its database to that of three edge nodes", ratios))
	return nil
}

func (r *region) takeAddress(ctx context.Context, nas int, who plant.Person) (*radtest.Session, error) {
	s, err := r.nas[nas].Login(ctx, radtest.Login{User: who.Login(), Password: who.Password(), CallingStation: who.Subscription(), Port: uint32(who)})
	if err == nil && !s.Profile.FramedIP.IsValid() {
		err = fmt.Errorf("%s got no address", who.Login())
	}
	return s, err
}

// storm has all subscribers log in, take an address and start accounting at the same moment. Whoever fails tries again
// after a second, as a router does, for up to two minutes.
func (c *contest) storm(ctx context.Context, both sides) error {
	for i, side := range both {
		c.cfg.say("%d subscribers reconnect to %s", stormSubscribers, sideNames[i])
		limited, cancel := context.WithTimeout(ctx, 2*time.Minute)
		var wg sync.WaitGroup
		var online, failed atomic.Int64
		var addresses sync.Map
		began := time.Now()
		for n := range stormSubscribers {
			wg.Go(func() {
				for first := true; limited.Err() == nil; first = false {
					s, err := side.takeAddress(limited, n%len(side.nas), plant.Person(benchSubscribers+1+n))
					if err == nil && s.Start(limited, time.Now()) == nil {
						if _, twice := addresses.LoadOrStore(s.Profile.FramedIP, n); !twice {
							online.Add(1)
						}
						return
					}
					if first {
						failed.Add(1)
					}
					time.Sleep(time.Second)
				}
			})
		}
		wg.Wait()
		cancel()
		name := "peer/storm_" + sideNames[i]
		c.results = append(c.results,
			newResult(name+"_s", "s", fmt.Sprintf("until %d subscribers were online, or two minutes", stormSubscribers),
				[]float64{time.Since(began).Seconds()}),
			newResult(name+"_redials", "subscribers", "whose first login or Start failed", []float64{float64(failed.Load())}),
			newResult(name+"_lost", "subscribers", "not online with an address of their own at the end", []float64{float64(stormSubscribers - online.Load())}))
	}
	return ctx.Err()
}
