package link

import (
	"strconv"
	"sync/atomic"
	"testing"
)

func withGate(c *ServerConfig) {
	c.Gate = Gate{Level: 9, Query: "status", Read: func(response []byte) uint64 {
		level, _ := strconv.ParseUint(string(response), 10, 64)
		return level
	}}
}

// The region's Hello has no level, like that of a release up to 0.5.0.
func TestTheFeedWaitsForTheRegionsLevel(t *testing.T) {
	for name, low := range map[string]string{"level 8": "8", "a release that does not know the query": ""} {
		t.Run(name, func(t *testing.T) {
			ca, sink, l := testCA(t), newBooks(), newLedger(3)
			sink.publish(2, []byte("row"))
			srv := startCentre(t, ca, sink, withGate)
			var asked atomic.Int64
			var risen atomic.Bool
			cfg := quickClient(t, ca, "north", "n1", srv.addr)
			cfg.Answer = func(Query) []byte {
				asked.Add(1)
				if risen.Load() {
					return []byte("9")
				}
				return []byte(low)
			}
			client, _ := runClient(t, cfg, l)
			eventually(t, "the ledger is taken", func() bool { return l.ackedSeq() == 3 })
			eventually(t, "the region is asked again", func() bool { return asked.Load() >= 3 })
			if sessions := srv.Sessions(); len(sessions) != 1 || !sessions[0].FeedHeld || srv.Stats().Rows != 0 {
				t.Fatalf("sessions %+v, %d rows sent", sessions, srv.Stats().Rows)
			}

			risen.Store(true)
			eventually(t, "the feed resumes", func() bool { return l.feedLen() == 2 })
			if srv.Sessions()[0].FeedHeld || client.Stats().Connects != 1 {
				t.Errorf("sessions %+v, %d streams", srv.Sessions(), client.Stats().Connects)
			}
		})
	}
}

func TestALevelInTheHelloNeedsNoQuery(t *testing.T) {
	ca, sink := testCA(t), newBooks()
	sink.publish(1, []byte("row"))
	srv := startCentre(t, ca, sink, withGate)
	s := openRaw(t, ca, "north", "n1", srv.addr)
	s.hello(Hello{Region: "north", Node: "n1", Epoch: 1, Term: 1, ProtocolVersion: ProtocolVersion, Level: 9})
	s.welcome()
	for down := s.next(); down.GetFeed() == nil; down = s.next() {
		if down.GetQuery() != nil {
			t.Fatal("the region was asked")
		}
	}
}
