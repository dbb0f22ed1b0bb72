package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

func TestAPlanChangeSendsItsSpeeds(t *testing.T) {
	for _, c := range []struct {
		name, coa string
		up, down  int64
		want      string
	}{
		{"faster", "127.0.0.1:3799", 100e6, 500e6, "100000000/500000000"},
		{"slower", "127.0.0.1:3799", 1e6, 2e6, "1000000/2000000"},
		{"without a limit", "127.0.0.1:3799", 0, 0, fmt.Sprint(int64(NoLimit), "/", int64(NoLimit))},
		{"the same speeds", "127.0.0.1:3799", 100e6, 100e6, ""},
		{"a NAS without CoA", "", 1e6, 2e6, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			from, to := hundred(), hundred()
			to.ID, to.Profile.UpBps, to.Profile.DownBps = "other", c.up, c.down
			r := newRegion(t, 10*eur, from, to)
			r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.0.1", CoA: c.coa})
			report := func(status command.Status) {
				r.quirky(command.Quirks{}, status, r.now-t0, 0, 0)
				r.tick(60)
			}
			report(command.Start)
			r.feed(feed.KindOrder, "o", &feed.Order{ID: "o", Subscription: "sub", Action: feed.ActionChange, Offering: to.ID})
			r.want("at once", r.sentSpeeds(command.EffectFailed), c.want)
			report(command.Interim)
			r.want("again after a failure", r.sentSpeeds(command.EffectDone), c.want)
			report(command.Interim)
			r.want("then no more", r.sentSpeeds(command.EffectDone), "")
		})
	}
}
