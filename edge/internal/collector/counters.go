package collector

import (
	"meridian/internal/pure/journal"
	"meridian/internal/setting/flowrule"
)

// Values in IANA's IPFIX registry.
const (
	flowCreated      = 1 // firewallEvent
	flowDeleted      = 2
	flowDenied       = 3
	flowUpdated      = 5
	statusDropped    = 2 // the upper two bits of forwardingStatus
	reverseInitiator = 2 // biflowDirection
)

// readCounters reads a record's bytes. It returns false if the record should have a counter and has none that is read.
// Running totals (85) and layer 2 counters (352) are not read, because they would charge too much.
func (r *record) readCounters(f fields) bool {
	var event uint64
	if f.has(firewallEvent) || f.has(forwardingStatus) {
		event = f.number(firewallEvent)
		r.discarded = event == flowDenied || f.number(forwardingStatus)>>6 == statusDropped
	}
	switch {
	case f.has(octets) && f.has(reverseOctets):
		r.bytes, r.reverse = f.number(octets), f.number(reverseOctets)
	case f.has(octets):
		r.bytes, r.second = f.number(octets), f.number(postOctets)
	case f.has(initiatorOctets) || f.has(responderOctets):
		r.bytes, r.reverse = f.number(initiatorOctets), f.number(responderOctets)
		r.phase = uint8(event)
		if f.number(biflowDirection) == reverseInitiator {
			r.bytes, r.reverse = r.reverse, r.bytes
		}
	case f.has(postOctets) || f.has(reverseOctets):
		r.bytes, r.reverse = f.number(postOctets), f.number(reverseOctets)
	default:
		return event == flowCreated || r.discarded
	}
	return true
}

// chargeable reports whether a record has bytes to charge. It counts those that it leaves out under their reason.
func (d *device) chargeable(r *record, now int64) bool {
	state, setting := &d.exporter.state, d.exporter.setting
	if setting.Reverse {
		r.reverse += r.second
	} else if r.second != 0 && r.second != r.bytes {
		journal.AddCount(&state.Ignored, r.second)
	}
	switch bytes := r.bytes + r.reverse; {
	case r.unread != 0:
		state.Unread++
		state.UnreadTemplate = r.unread
	case bytes == 0:
	case r.discarded:
		journal.AddCount(&state.Discarded, bytes)
	case r.phase == flowDeleted && now-d.updated <= meteredLife: // Cisco ASA repeats the bytes of a flow's updates
		journal.AddCount(&state.Duplicate, bytes)
	case r.direction != unstated && !d.counts(r, now):
		journal.AddCount(&state.Duplicate, bytes)
	default:
		return true
	}
	return false
}

// meter is a place at which a device counts packets. An interface of 0 stands for any.
type meter struct {
	In        uint32 `json:"In"`
	Out       uint32 `json:"Out"`
	Direction uint8  `json:"Direction"`
	IPv6      bool   `json:"IPv6"`
	NoOutput  bool   `json:"NoOutput"`
}

func (d *device) noteMeter(m meter, now int64) {
	if len(d.metered) < maxInterfaces || d.metered[m] != 0 {
		d.metered[m] = now
	}
}

// noteIngress remembers that a record's input interface is metered.
func (d *device) noteIngress(r *record, now int64) {
	if r.in != 0 && r.in != r.out && !r.discarded && r.bytes != 0 {
		d.noteMeter(meter{In: r.in, Direction: ingress, IPv6: r.source.Is6(), NoOutput: r.noOutput}, now)
	}
}

// counts reports whether a record is of the direction that counts. For two interfaces, auto takes the direction that
// was reported first. A record that names only its own interface always wins, since its copies alone can be recognised.
func (d *device) counts(r *record, now int64) bool {
	active := func(m meter) bool {
		m.IPv6 = r.source.Is6()
		return now-d.metered[m] <= meteredLife
	}
	path := meter{In: r.in, Out: r.out, Direction: egress, IPv6: r.source.Is6()}
	switch want := d.exporter.setting.Direction; {
	case want == flowrule.Ingress:
		return r.direction == ingress
	case want == flowrule.Egress:
		return r.direction == egress
	case r.in == r.out:
		return true
	case r.direction == ingress:
		return r.out == 0 || !active(path) && !active(meter{Out: r.out, Direction: egress})
	case active(meter{In: r.in, Direction: ingress, NoOutput: true}):
		return false
	case (r.out == 0 || !active(path)) && active(meter{In: r.in, Direction: ingress}):
		return false
	}
	d.noteMeter(path, now)
	return true
}
