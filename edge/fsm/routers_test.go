package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/uptime"
)

func (r *region) usageEntries() (list []*journal.Entry) {
	for i := range r.entries {
		if r.entries[i].Kind == journal.KindUsage {
			list = append(list, &r.entries[i])
		}
	}
	return list
}

func TestADeadUplinkIsNoServiceAndNoRecord(t *testing.T) {
	r := newRegion(t, 20*eur, flat())
	c := command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Status: command.Start, Event: r.now}
	r.ok(&c)
	start := r.now
	for _, letter := range "bbbbbbuubddbbb" { // ten minutes of traffic both ways, only up, or only down
		r.tick(600)
		c.Status, c.Event, c.Seconds = command.Interim, r.now, r.now-start
		c.In += map[rune]uint64{'b': 1000, 'u': 20}[letter]
		c.Out += map[rune]uint64{'b': 9000, 'd': 20}[letter]
		r.ok(&c)
	}
	r.reloaded()
	r.want("records of the first hour alone", len(r.usageEntries()), 1)
	c.Status = command.Stop
	r.apply(&c)
	var worked []uptime.Span
	for _, e := range r.usageEntries() {
		spans, _ := uptime.Worked(e)
		worked = append(worked, spans...)
	}
	r.want("lost", uptime.Union(uptime.Span{From: start, To: r.now}).Without(worked...),
		uptime.Spans{{From: start + 3600, To: start + 4800}, {From: start + 5400, To: start + 6600}})
}

func TestARecordSaysWhenTheOverrunBoundDoesNotApply(t *testing.T) {
	for _, c := range []struct {
		name            string
		seconds, bytes  int64 // of a second report
		disconnectFails bool
		want            bool
	}{
		{"it stops at once", 5, megabyte, false, false},
		{"it goes on", 60, megabyte, false, true},
		{"it has no CoA", 60, megabyte, true, true},
		{"it is too fast", 5, 500 * megabyte, false, true},
	} {
		r := newRegion(t, 10*oneCent, perGigabyte())
		start := r.now
		r.acct(command.Start, "s", start, 0, 0)
		r.tick(60)
		r.acct(command.Interim, "s", start, 60, 100*megabyte)
		if c.disconnectFails {
			r.ok(&command.EffectsDone{Done: []command.EffectResult{{ID: r.s.nextEffect, Outcome: command.EffectFailed}}})
		}
		r.tick(c.seconds)
		r.acct(command.Stop, "s", start, 60+c.seconds, uint64(100*megabyte+c.bytes)) //nolint:gosec // positive
		records := r.usageEntries()
		r.want(c.name, records[len(records)-1].Remarks().Unbounded, c.want)
	}
}

func TestAFixedAddressIsChargedByOneExporter(t *testing.T) {
	r := exporting(t, 10*eur)
	r.feed(feed.KindNAS, "border", &feed.NAS{ID: "border", Address: "127.0.2.2", Vendor: "generic"})
	r.putSetting(KindFlows, "border", charged)
	export := func(nas string, up, down uint64) {
		u := flow("world", r.now, down)
		u.Fixed, u.Address, u.Up = true, "192.0.2.1/32", up
		batch := r.batch(u)
		batch.NAS = nas
		r.ok(batch)
	}
	for range 3 {
		r.tick(60)
		export("nas", 0, megabyte)
		export("border", 0, megabyte)
	}
	r.want("both see the downloads", r.available(), 7*eur)
	export("border", megabyte, 0)
	r.want("the uploads take another way", r.available(), 6*eur)
	r.tick(600)
	export("border", 0, megabyte)
	export("nas", 0, megabyte)
	r.want("the second has taken over", r.available(), 5*eur)
	r.want("what was left out", []uint64{r.s.OverlappingBytes("nas") / megabyte, r.s.OverlappingBytes("border") / megabyte},
		[]uint64{1, 3})

	const sharing = `{"charge":true,"shares_load":true}`
	r.putSetting(KindFlows, "nas", sharing)
	export("nas", 0, megabyte)
	r.want("the other may still see all packets", r.available(), 5*eur)
	r.putSetting(KindFlows, "border", sharing)
	export("nas", 0, megabyte)
	export("border", 0, megabyte)
	r.want("both share the load", r.available(), 3*eur)
	r.want("the count since the setting was saved", r.s.OverlappingBytes("border"), 0)
}
