package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// BenchmarkInterim is a report of a metered session with a plain price: session
// delta, rating, payment, hold.
func BenchmarkInterim(b *testing.B) {
	r := newRegion(b, 900_000_000*money.Micro, perGigabyte())
	r.login("s1")
	r.acct(command.Start, "s1", t0, 0, 0)
	c := &command.Accounting{NAS: "nas", SessionID: "s1", Login: "u", Status: command.Interim, Giga: true}
	b.ReportAllocs()
	for i := range b.N {
		c.Seconds = int64(i+1) * 60
		c.Event, c.Out = t0+c.Seconds, uint64(i+1)*10_000_000
		r.s.Apply(c)
	}
}

// BenchmarkInterims is the same of 20 000 subscribers in turn, in no order of their own: what one
// needs has left the processor's caches when it is his turn again.
func BenchmarkInterims(b *testing.B) {
	for _, mode := range []command.Mode{command.Connected, command.Isolated} {
		b.Run(map[command.Mode]string{command.Connected: "connected", command.Isolated: "isolated"}[mode], func(b *testing.B) {
			const many = 20_000
			r := newRegion(b, 0, perGigabyte())
			var reports []command.Command
			for i := range many {
				id := fmt.Sprintf("%06d", i)
				row := func(kind feed.Kind, key string, entity any) feed.Row {
					body, err := feed.Encode(entity)
					if err != nil {
						b.Fatal(err)
					}
					r.number++
					return feed.Row{Number: r.number, Kind: kind, ID: key, Version: 1, Body: body}
				}
				r.s.Apply(&command.Feed{Rows: []feed.Row{
					row(feed.KindSubscription, "s"+id, &feed.Subscription{ID: "s" + id, Account: "a" + id, Login: "u" + id, Offering: "volume"}),
					row(feed.KindLease, "a"+id+"/cash", &feed.Lease{Bucket: "a" + id + "/cash", Account: "a" + id, Unit: "EUR", Epoch: 1, Granted: 1 << 50}),
				}})
				c := &command.Accounting{NAS: "nas", SessionID: id, Login: "u" + id, Status: command.Start, Event: t0, Giga: true}
				r.s.Apply(c)
				c.Status = command.Interim
				reports = append(reports, c)
			}
			rand.New(rand.NewPCG(1, 2)).Shuffle(many, func(i, k int) { reports[i], reports[k] = reports[k], reports[i] })
			r.s.Apply(&command.SetMode{Mode: mode})
			r.s.TakeEntries()
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if i%WarmBatch == 0 {
					r.s.Warm(reports[i%many:])
				}
				c := reports[i%many].(*command.Accounting)
				c.Seconds++
				c.Event, c.Out = c.Event+1, c.Out+10_000
				r.s.Apply(c)
			}
		})
	}
}
