package collector

import (
	"cmp"
	"maps"
	"math/bits"
	"net/netip"
	"slices"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
)

const (
	maxSums       = 2_000_000 // of all open batches; flows that need a further one are dropped
	maxAmbiguous  = 100       // addresses of a batch that changed hands during a flow; further bytes count as unattributed
	maxInterfaces = 1 << 16   // of one device
	maxSpread     = 86400     // seconds of a flow that become samples; its bytes before them make none
	maxSeconds    = 4096      // of export times that a batch or a device keeps apart
	meteredLife   = 3600      // seconds for which an interface counts as metered
	oldestFlow    = 7 * 86400 // seconds; the time of an older flow is wrong
)

// batch is what one device has sent in one round.
type batch struct {
	counts    journal.FlowCounts
	accounts  map[string]*account // by subscription
	ambiguous map[netip.Addr]*command.FlowUsage
	sums      int
	added     uint64           // records in the sums
	seconds   map[int64]uint64 // records by their second of export
	since     int64            // the earliest of them
	until     int64
	arrived   int64 // region time of the earliest datagram
}

// account has the sums of one subscription.
type account struct {
	sums    []sum
	samples []journal.Sample
	room    [2]sum
}

type sum struct {
	class    string
	fixed    netip.Prefix // zero for the address of a session
	from, to int64
	up, down uint64
}

func (c *Collector) batchOf(d *device) *batch {
	if d.batch == nil {
		d.batch = &batch{accounts: map[string]*account{}, ambiguous: map[netip.Addr]*command.FlowUsage{}, seconds: map[int64]uint64{}}
		if c.opened.IsZero() {
			c.opened = time.Now() //meridian:wallclock
		}
	}
	return d.batch
}

func note(seconds map[int64]uint64, second int64, records uint64) {
	if _, ok := seconds[second]; ok || len(seconds) < maxSeconds {
		seconds[second] += records
	}
}

// take adds the records of a datagram, or of an early set, to the device's batch.
func (c *Collector) take(d *device, p *parsed, k clock, datagrams uint64) {
	e, b, second, arrived := d.exporter, c.batchOf(d), p.export/1000, k.arrived/1000
	c.noteSamplers(d, p)
	n := journal.FlowCounts{Datagrams: datagrams, Records: uint64(len(p.records))}
	for i := range p.records {
		r := &p.records[i]
		if r.event != 0 || r.unread != 0 || r.natSource.IsValid() {
			n.Dropped += e.takeNAT(r, &k)
		}
		if r.phase == flowUpdated {
			d.updated = arrived
		}
		if r.direction == ingress {
			d.noteIngress(r, arrived)
		}
	}
	if d.mark.Covers(c.run, second, arrived) {
		if e.state.Repeated += datagrams; second > d.mark.Until {
			note(d.unclaimed, second, n.Records)
		}
		return
	}
	if len(b.seconds) == 0 {
		b.since, b.until, b.arrived = second, second, arrived
	}
	b.since, b.until, b.arrived = min(b.since, second), max(b.until, second), min(b.arrived, arrived)
	note(b.seconds, second, n.Records)
	holders, sampled := c.holders.At(e.nas), e.setting.Sampled || len(d.samplers) > 0
	for i := range p.records {
		switch r := &p.records[i]; {
		case !d.chargeable(r, arrived):
		case sampled || r.sampled:
			n.Sampled++
		case c.sums >= maxSums:
			n.Dropped++
		default:
			from, to := k.date(r.start, r.end)
			if to < arrived-oldestFlow {
				from, to = arrived-(to-from), arrived
				e.state.Redated++
			}
			if b.added++; !c.attribute(d, holders, r, from, to) {
				journal.AddCount(&n.Unattributed, r.bytes+r.reverse)
			}
		}
	}
	c.count(d, n)
}

// noteSamplers follows the reports of sampling. The first takes back the open batch, since its flows were samples too.
func (c *Collector) noteSamplers(d *device, p *parsed) {
	before := len(d.samplers)
	for _, s := range p.samplers {
		if _, known := d.samplers[s.key]; !s.on {
			delete(d.samplers, s.key)
		} else if known || len(d.samplers) < maxSamplers {
			d.samplers[s.key] = d.heard
		}
	}
	if c.dirty = c.dirty || len(d.samplers) != before; before > 0 || len(d.samplers) == 0 {
		return
	}
	c.addSides()
	b := d.batch
	c.count(d, journal.FlowCounts{Sampled: b.added})
	clear(b.accounts)
	clear(b.ambiguous)
	c.sums, b.sums, b.added = c.sums-b.sums, 0, 0
}

// subscribers chooses between the plain and the translated address of one end of a flow. Vendors differ in which of
// them is the subscriber's.
func (e *exporter) subscribers(holders *fsm.NASHolders, usual, other netip.Addr, from, to int64) netip.Addr {
	held := func(a netip.Addr) bool {
		h, changed := holders.Find(a, from, to)
		return (changed || h != nil && h.Subscription != "") && (e.networks == nil || e.networks.Find(a) != 0)
	}
	if usual != other && held(other) && !held(usual) {
		return other
	}
	return usual
}

// attribute gives a flow to the holders of its two addresses, now or by addSides. It returns false if it has none.
func (c *Collector) attribute(d *device, holders *fsm.NASHolders, r *record, from, to int64) bool {
	if !r.source.IsValid() || !r.destination.IsValid() {
		return false
	}
	near := r.destination
	if r.natDestination.IsValid() {
		near = d.exporter.subscribers(holders, r.natDestination, near, from, to)
	}
	if r.natSource.IsValid() {
		r.source = d.exporter.subscribers(holders, r.source, r.natSource, from, to)
	}
	if r.source.Is4() && near.Is4() {
		switch sent, received := c.blocks.has(r.source), c.blocks.has(near); {
		case !sent && !received:
			return false
		case !sent:
			c.putAside(d, side{near.As4(), r.source.As4(), from, to, r.reverse, r.bytes})
			return true
		case !received:
			c.putAside(d, side{r.source.As4(), near.As4(), from, to, r.bytes, r.reverse})
			return true
		}
	}
	sent := c.add(d, holders, r.source, near, &sum{from: from, to: to, up: r.bytes, down: r.reverse})
	return c.add(d, holders, near, r.source, &sum{from: from, to: to, up: r.reverse, down: r.bytes}) || sent
}

func (c *Collector) add(d *device, holders *fsm.NASHolders, near, far netip.Addr, flow *sum) bool {
	if networks := d.exporter.networks; networks != nil && networks.Find(near) == 0 {
		return false
	}
	b := d.batch
	h, changed := holders.Find(near, flow.from, flow.to)
	if changed {
		return b.addAmbiguous(near, c.classes.of(far, flow.to), flow)
	}
	if h == nil || h.Subscription == "" {
		return false
	}
	if flow.class = c.classes.of(far, flow.to); h.NAS == "" {
		flow.fixed = h.Prefix
	}
	a := b.accounts[h.Subscription]
	if a == nil {
		a = &account{}
		a.sums, b.accounts[h.Subscription] = a.room[:0], a
	}
	before := len(a.sums) + len(a.samples)
	if a.add(flow); h.Burstable {
		a.spread(flow)
	}
	grown := len(a.sums) + len(a.samples) - before
	b.sums, c.sums = b.sums+grown, c.sums+grown
	return true
}

func (a *account) add(flow *sum) {
	for i := len(a.sums) - 1; i >= 0; i-- {
		if s := &a.sums[i]; s.to/60 == flow.to/60 && s.class == flow.class && s.fixed == flow.fixed {
			s.from, s.to = min(s.from, flow.from), max(s.to, flow.to)
			journal.AddCount(&s.up, flow.up)
			journal.AddCount(&s.down, flow.down)
			return
		}
	}
	a.sums = append(a.sums, *flow)
}

// spread divides a flow's bytes among the slots of its duration, so that a long flow is no peak.
func (a *account) spread(flow *sum) {
	length := uint64(max(flow.to-flow.from, 1))
	share := func(bytes uint64, until int64) uint64 {
		hi, lo := bits.Mul64(bytes, min(uint64(max(until-flow.from, 0)), length))
		part, _ := bits.Div64(hi, lo, length)
		return part
	}
	first := max(flow.from, flow.to-maxSpread)
	for slot := first - first%journal.SlotSeconds; slot < flow.from+int64(length); slot += journal.SlotSeconds {
		i := len(a.samples) - 1
		for i >= 0 && a.samples[i].Slot != slot {
			i--
		}
		if i < 0 {
			i, a.samples = len(a.samples), append(a.samples, journal.Sample{Slot: slot})
		}
		journal.AddCount(&a.samples[i].Up, share(flow.up, slot+journal.SlotSeconds)-share(flow.up, slot))
		journal.AddCount(&a.samples[i].Down, share(flow.down, slot+journal.SlotSeconds)-share(flow.down, slot))
	}
}

func (b *batch) addAmbiguous(near netip.Addr, class string, flow *sum) bool {
	u := b.ambiguous[near]
	if u == nil {
		if len(b.ambiguous) == maxAmbiguous {
			return false
		}
		u = &command.FlowUsage{Service: class, Address: near.String(), From: flow.from, To: flow.to}
		b.ambiguous[near] = u
	}
	u.From, u.To = min(u.From, flow.from), max(u.To, flow.to)
	journal.AddCount(&u.Up, flow.up)
	journal.AddCount(&u.Down, flow.down)
	return true
}

// fill puts the sums into a command: by minute, so that each subscription's are in the order of time.
func (b *batch) fill(c *command.Flows) {
	minutes := map[int64][]command.FlowUsage{}
	for _, id := range slices.Sorted(maps.Keys(b.accounts)) {
		a := b.accounts[id]
		slices.SortFunc(a.sums, func(x, y sum) int { return cmp.Compare(x.to, y.to) })
		for _, s := range a.sums {
			u := command.FlowUsage{Subscription: id, Service: s.class, Fixed: s.fixed.IsValid(), From: s.from, To: s.to, Up: s.up, Down: s.down}
			if s.fixed.IsSingleIP() {
				u.Address = s.fixed.Addr().String()
			} else if u.Fixed {
				u.Address = s.fixed.String()
			}
			minutes[s.to/60] = append(minutes[s.to/60], u)
		}
		for _, s := range a.samples {
			if s.Subscription = id; s.Up|s.Down != 0 {
				c.Samples = append(c.Samples, s)
			}
		}
	}
	c.Usage = make([]command.FlowUsage, 0, b.sums+len(b.ambiguous))
	for _, minute := range slices.Sorted(maps.Keys(minutes)) {
		c.Usage = append(c.Usage, minutes[minute]...)
	}
	for _, a := range slices.SortedFunc(maps.Keys(b.ambiguous), netip.Addr.Compare) {
		c.Usage = append(c.Usage, *b.ambiguous[a])
	}
}
