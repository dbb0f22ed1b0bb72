package collector

import (
	"bytes"
	"maps"
	"net/netip"
	"slices"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
)

// Limits of what is kept of the devices.
const (
	maxDevices     = fsm.MaxFlowDevices // of one NAS; datagrams of further ones are dropped
	maxTemplates   = 256                // of one device; the one heard longest ago makes room
	maxStreams     = 64                 // of one device; the gaps of further ones are not counted
	maxSamplers    = 1024               // of one device
	maxDeviceEarly = 16 << 20           // bytes that wait for a template; further ones are dropped
	maxEarly       = 64 << 20           // of all devices

	earlyLife   = 35 * time.Minute // some routers repeat their templates every half hour
	deviceLife  = time.Hour        // of one that is silent
	samplerLife = 24 * time.Hour   // of a report of sampling that is not repeated
)

// device is one source address of an exporter.
type device struct {
	exporter  *exporter
	addr      netip.Addr
	heard     time.Time
	templates map[templateKey]*template
	streams   map[streamKey]*stream
	samplers  map[string]time.Time // that sample, with their last report
	metered   map[meter]int64      // with the time of the last record
	updated   int64                // when a firewall last reported on a running flow
	behind    int64                // milliseconds by which its clock was behind in the last datagram

	early      []earlySet
	earlyBytes int

	batch     *batch
	sides     *sides
	mark      fsm.FlowMark
	unclaimed map[int64]uint64 // records that another node may have counted, by their second of export
	committed []stream         // as of the last batch that has its result
}

// earlySet is data that came before its template.
type earlySet struct {
	rawSet
	header  header
	wall    time.Time
	arrived int64
}

func (e *exporter) device(a netip.Addr) *device {
	d := e.devices[a]
	if d == nil && len(e.devices) < maxDevices {
		d = &device{exporter: e, addr: a, templates: map[templateKey]*template{}, streams: map[streamKey]*stream{},
			samplers: map[string]time.Time{}, metered: map[meter]int64{}, unclaimed: map[int64]uint64{}}
		e.devices[a] = d
	}
	return d
}

func (c *Collector) forget(d *device) {
	if c.earlyBytes -= d.earlyBytes; d.batch != nil {
		c.sums -= d.batch.sums
	}
	delete(d.exporter.devices, d.addr)
	c.dirty = true
}

func (c *Collector) readMarks() {
	c.cfg.Log.View(func(s *fsm.State) {
		for _, e := range c.exporters {
			e.marks = s.FlowMarks(e.nas)
		}
	})
}

// count adds to the counts of a device's batch and of its exporter.
func (c *Collector) count(d *device, n journal.FlowCounts) {
	c.batchOf(d).counts.Add(n)
	d.exporter.counts.Add(n)
	if !d.exporter.setting.Sampled {
		d.exporter.undeclared += n.Sampled
	}
	if n.Damaged+n.NoTemplate+n.Dropped > 0 {
		d.exporter.nat.broken = true
	}
}

func (c *Collector) decode(g *datagram) {
	e, p := g.exporter, &c.parsed
	if c.exporters[e.nas] != e {
		return
	}
	d := e.device(g.from)
	if d == nil {
		e.overflow.Add(1)
		e.nat.broken = true
		return
	}
	if d.heard = g.wall; c.seen.repeats(g) {
		e.state.Repeated++
		return
	}
	if p.datagram(d, g.data) != nil {
		c.count(d, journal.FlowCounts{Damaged: 1})
		return
	}
	e.state.LastHeard, d.mark = g.wall.UTC(), e.marks[d.addr.String()]
	c.followSequence(d, p)
	for _, set := range p.early {
		c.hold(d, earlySet{rawSet{set.id, bytes.Clone(set.body)}, p.header, g.wall, g.arrived})
	}
	learned := c.learn(d, p.templates, g.wall)
	clock := c.clockOf(p.export, g.arrived, g.wall)
	if clock.wrong {
		e.state.Misdated++
	}
	measured := clock.correctsEvents && abs(g.arrived-p.export-d.behind) <= clockJitter
	d.behind = g.arrived - p.export
	e.nat.hear(e.nat.reach(natStream{d.addr, streamKey{p.version, p.domain}}, g.arrived/1000))
	if clock.wrong && !measured || len(p.early) > 0 {
		e.nat.spoil()
	}
	c.take(d, p, clock, 1)
	if learned {
		c.replay(d)
	}
}

func (c *Collector) followSequence(d *device, p *parsed) {
	key := streamKey{p.version, p.domain}
	s := d.streams[key]
	if s == nil {
		if s = (&stream{streamKey: key}); len(d.streams) < maxStreams {
			d.streams[key] = s
		}
	}
	n, options, complete := uint32(len(p.records)), uint32(p.options), len(p.early) == 0
	missing := &c.batchOf(d).counts.LostRecords
	if p.version == 9 {
		n, options, complete, missing = 1, 0, true, &d.batch.counts.LostDatagrams
	}
	lost, continues := s.follow(p.sequence, n, options, complete)
	*missing = uint64(max(int64(*missing)+lost, 0)) // an earlier batch cannot be corrected
	s.Boot = p.boot
	if !continues {
		d.exporter.nat.broken = true
	}
}

// learn stores templates, and reports whether one of them is new.
func (c *Collector) learn(d *device, list []*template, now time.Time) (learned bool) {
	for _, t := range list {
		old := d.templates[t.templateKey]
		if old == nil && len(d.templates) >= maxTemplates {
			oldest := slices.MinFunc(slices.Collect(maps.Values(d.templates)), func(a, b *template) int { return a.heard.Compare(b.heard) })
			delete(d.templates, oldest.templateKey)
		}
		if old == nil || !slices.Equal(old.Fields, t.Fields) || !slices.Equal(old.Scopes, t.Scopes) {
			c.dirty = true
		}
		t.heard, d.templates[t.templateKey], learned = now, t, learned || old == nil
	}
	return learned
}

func (c *Collector) hold(d *device, set earlySet) {
	size := len(set.body) + overhead
	if d.earlyBytes+size > maxDeviceEarly || c.earlyBytes+size > maxEarly {
		c.count(d, journal.FlowCounts{NoTemplate: 1})
		return
	}
	d.early, d.earlyBytes, c.earlyBytes = append(d.early, set), d.earlyBytes+size, c.earlyBytes+size
}

// release removes the early sets for which done returns true, in their order.
func (c *Collector) release(d *device, done func(*earlySet) bool) {
	d.early = slices.DeleteFunc(d.early, func(set earlySet) bool {
		if !done(&set) {
			return false
		}
		d.earlyBytes -= len(set.body) + overhead
		c.earlyBytes -= len(set.body) + overhead
		return true
	})
}

// replay decodes the early sets that have their template now.
func (c *Collector) replay(d *device) {
	p := &c.parsed
	c.release(d, func(set *earlySet) bool {
		if d.templates[templateKey{set.header.version, set.header.domain, set.id}] == nil {
			return false
		}
		d.exporter.nat.spoil()
		if p.reset(set.header, d); p.set(d, set.id, set.body) != nil {
			c.count(d, journal.FlowCounts{Damaged: 1})
			return true
		}
		c.take(d, p, c.clockOf(p.export, set.arrived, set.wall), 0)
		return true
	})
}

func (c *Collector) expire(now time.Time) {
	for _, e := range c.exporters {
		for _, d := range e.devices {
			if len(d.early) > 0 && now.Sub(d.early[0].wall) > earlyLife {
				before := len(d.early)
				c.release(d, func(set *earlySet) bool { return now.Sub(set.wall) > earlyLife })
				c.count(d, journal.FlowCounts{NoTemplate: uint64(before - len(d.early))})
			}
			maps.DeleteFunc(d.samplers, func(_ string, at time.Time) bool { return now.Sub(at) > samplerLife })
			if len(d.metered) == maxInterfaces {
				oldest := c.cfg.Time(now).Unix() - meteredLife
				maps.DeleteFunc(d.metered, func(_ meter, at int64) bool { return at < oldest })
			}
			if d.batch == nil && len(d.samplers) == 0 && now.Sub(d.heard) > deviceLife {
				c.forget(d)
			}
		}
	}
}
