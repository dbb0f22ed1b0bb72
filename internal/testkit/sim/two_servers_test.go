package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"meridian/central/core"
	centralfeed "meridian/central/core/feed"
	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/replication/link"
	"meridian/replication/memnet"
)

// Two servers of the centre over one database, and a region whose connections are cut or go
// silent all the time: it goes from one server to the other while the first still takes in what
// it sent. Payments are made at both. Everything is in the books and in the region once.
func TestFlappingBetweenTwoServers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWired(t)
		var ids atomic.Int64
		var newest atomic.Pointer[memnet.Conn]
		other := core.NewServices(w.store, core.Deps{
			Now: func() time.Time { return epochStart.Add(time.Hour) }, NewID: func() string { return fmt.Sprint("other-", ids.Add(1)) },
			Sealer: anyRing{}, Feed: centralfeed.DefaultConfig(),
		})
		beside := memnet.New()
		_, stop := w.auth.serve(t, beside, other.Regions)
		t.Cleanup(stop)
		w.net.OnDial(newest.Store)
		beside.OnDial(newest.Store)
		servers := []*core.Services{w.site.services, other}
		for _, s := range servers {
			s.Sequencer.Start(t.Context())
			t.Cleanup(s.Sequencer.Close)
		}
		t.Cleanup(run(w.auth.client(t, w.net, w.site, "n1", 1, func(c *link.ClientConfig) {
			c.Addresses = []string{"centre:1", "centre:2"}
			c.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
				if addr == "centre:2" {
					return beside.Dial(ctx, "centre:1")
				}
				return w.net.Dial(ctx, addr)
			}
		})))
		within(t, time.Minute, "all is settled", w.site.settled)
		rng, paid, had := rand.New(rand.NewPCG(1, 2)), int64(0), w.granted("a-north")
		for i := range 60 {
			session := fmt.Sprint("s", i)
			w.site.do(&command.Accounting{NAS: "nas-north", SessionID: session, Login: "north", Status: command.Start, Event: epochStart.Unix()})
			w.site.do(&command.Accounting{NAS: "nas-north", SessionID: session, Login: "north", Status: command.Stop, Event: epochStart.Unix() + 1, Seconds: 1, Out: 1000})
			w.site.services = servers[i%2]
			w.pay("a-north")
			paid += int64(2 * money.Micro)
			time.Sleep(time.Duration(rng.IntN(700)) * time.Millisecond)
			if c := newest.Load(); i%3 == 0 {
				c.Freeze()
			} else {
				c.Cut()
			}
		}
		w.site.services = servers[0]
		within(t, time.Minute, "all payments come", func() bool { return w.granted("a-north") == had+paid })
		within(t, time.Minute, "all is settled again", func() bool {
			w.site.feedLast = servers[0].Sequencer.Head("north")
			return w.site.settled()
		})
		taken := servers[0].Regions.Stats().Entries.Load() + servers[1].Regions.Stats().Entries.Load()
		if taken != w.site.log.state.Seq || servers[1].Regions.Stats().Entries.Load() == 0 {
			t.Errorf("%d entries were taken in as new, the region wrote %d", taken, w.site.log.state.Seq)
		}
		if err := audit(t, servers[0], w.store.Reader(), w.site.report()); err != nil {
			t.Error(err)
		}
	})
}
