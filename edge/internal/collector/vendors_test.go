package collector

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/flowrule"
	"meridian/internal/testkit/flowtest"
)

// network makes traffic, writes it as different vendors do, and knows what has to be charged and counted.
type network struct {
	*rand.Rand
	sets  [][]byte
	bytes map[string][2]uint64 // up and down, by subscription
	state flowrule.ExporterState
}

// write adds a record. elements are pairs of number and size, after those of the two addresses.
func (n *network) write(id uint16, elements []uint16, values ...any) {
	template := flowtest.Template(10, id, append([]uint16{8, 4, 12, 4}, elements...)...)
	n.sets = append(n.sets, flowtest.Join(template, flowtest.Set(id, values...)))
}

// report writes one connection in some vendor's way, and returns the bytes that are to be charged.
func (n *network) report(own netip.Addr, up, down uint64, reverse bool) (_, _ uint64) {
	public := netip.MustParseAddr("203.0.113.99")
	switch n.IntN(10) {
	case 0:
		n.write(300, []uint16{1, 8, 89, 1}, own, far, up, uint8(64))
		n.write(300, []uint16{1, 8, 89, 1}, far, own, down, uint8(128+n.IntN(64)))
		n.state.Discarded += down
		return up, 0
	case 1:
		n.write(301, []uint16{1, 8, 233, 1}, far, own, down, uint8(3))
		n.state.Discarded += down
		return 0, 0
	case 2: // Cisco ASA: a creation, and an update that the deletion repeats
		n.write(302, []uint16{233, 1}, own, far, uint8(1))
		n.write(303, []uint16{231, 8, 232, 8, 233, 1}, own, far, up, down, uint8(5), own, far, up, down, uint8(2))
		n.state.Duplicate += up + down
	case 3:
		n.write(304, []uint16{[]uint16{85, 352}[n.IntN(2)], 8}, own, far, up)
		n.state.Unread, n.state.UnreadTemplate = n.state.Unread+1, 304
		return 0, 0
	case 4:
		n.write(305, []uint16{225, 4, 226, 4, 1, 8}, own, far, public, far, up, far, public, far, own, down)
	case 5:
		n.write(305, []uint16{225, 4, 226, 4, 1, 8}, public, far, own, far, up, far, own, far, public, down)
	case 6:
		inside, outside := uint8(1+n.IntN(3)), uint8(4+n.IntN(3))
		for direction := range uint8(2) {
			n.write(306, []uint16{1, 8, 61, 1, 10, 1, 14, 1}, own, far, up, direction, inside, outside)
			n.write(306, []uint16{1, 8, 61, 1, 10, 1, 14, 1}, far, own, down, direction, outside, inside)
		}
		n.state.Duplicate += up + down
	case 7:
		if n.write(307, []uint16{1, 8, 23, 8}, own, far, up, down); !reverse {
			n.state.Ignored += down
			return up, 0
		}
	case 8:
		n.write(308, []uint16{231, 8, 232, 8, 153, 8}, far, own, down, up, morning.Add(-time.Millisecond<<32))
		n.state.Redated++
	case 9: // Ixia
		template := flowtest.Set(2, []uint16{309, 4, 8, 4, 12, 4, 1, 8, 0x8000 | 176, 8, 0, 3054})
		n.sets = append(n.sets, flowtest.Join(template, flowtest.Set(309, own, far, up, down)))
	}
	return up, down
}

func TestEveryByteIsChargedOrCountedUnderAReason(t *testing.T) {
	for seed := range uint64(40) {
		r, reverse := emptyRegion(t, morning), seed%2 == 0
		r.set(flowrule.KindExporter, "bng", flowrule.Exporter{Charge: true, Reverse: reverse})
		n := network{Rand: rand.New(rand.NewPCG(seed, 1)), bytes: map[string][2]uint64{}}
		for i, id := range []string{"ann", "bob", "eve", ""} {
			own := netip.AddrFrom4([4]byte{100, 64, 0, byte(i + 1)})
			var sum [2]uint64
			for range 20 {
				up, down := n.report(own, 1+n.Uint64N(1000), 2000+n.Uint64N(1e6), reverse)
				sum = [2]uint64{sum[0] + up, sum[1] + down}
			}
			if id == "" {
				n.state.Unattributed = sum[0] + sum[1]
				continue
			}
			r.subscribe(id, own.String())
			n.bytes[id] = sum
		}
		var datagrams [][]byte
		for i, k := range n.Perm(len(n.sets)) {
			datagrams = append(datagrams, flowtest.IPFIX(r.now, uint32(i), n.sets[k]))
		}
		state := r.node().charge(datagrams...).state()
		state.Charge, state.LastHeard, state.Records, state.Lost = false, time.Time{}, 0, 0
		equal(t, fmt.Sprint("the counts of seed ", seed), state, n.state)
		charged := map[string][2]uint64{}
		for _, e := range r.ledger() {
			if sum := charged[e.Subscription]; e.Kind == journal.KindUsage {
				charged[e.Subscription] = [2]uint64{sum[0] + e.Usage.InOctets, sum[1] + e.Usage.OutOctets}
			}
		}
		equal(t, fmt.Sprint("the bytes of seed ", seed), fmt.Sprint(charged), fmt.Sprint(n.bytes))
		for id, sum := range n.bytes {
			equal(t, "micro-units of "+id, r.spent(id), int64(sum[0]+sum[1]))
		}
	}
}

func TestNATEventsAreStoredOrMarked(t *testing.T) {
	for _, c := range []struct {
		event uint8
		ports []uint16 // start, step and count
		want  string
	}{
		{1, []uint16{2048, 1, 512}, fmt.Sprint(journal.BlockAllocated, 2048, 2559)},
		{2, []uint16{2048, 1, 512}, fmt.Sprint(journal.BlockReleased, 2048, 2559)},
		{16, []uint16{2048, 4, 512}, fmt.Sprint(journal.MarkUnread, 0, 0)},
		{16, []uint16{65000, 1, 1024}, fmt.Sprint(journal.MarkUnread, 0, 0)},
		{4, []uint16{0, 0, 0}, fmt.Sprint(journal.MarkUnread, 0, 0)},
		{0, []uint16{0, 0, 0}, fmt.Sprint(journal.MarkTranslated, 0, 0)},
		{13, []uint16{0, 0, 0}, ""},
	} {
		r, got := newRegion(t, morning), ""
		template := flowtest.Template(10, 300, 230, 1, 8, 4, 225, 4, 361, 2, 363, 2, 364, 2)
		r.node().charge(flowtest.IPFIX(r.now, 0, template, flowtest.Set(300, c.event, near, far, c.ports)))
		for _, proposed := range r.proposed {
			if p, ok := proposed.(*command.PortBlocks); ok {
				for _, x := range p.Blocks.Events {
					equal(t, "public address", x.Public, far.String())
					got += fmt.Sprint(x.Op, x.First, x.Last)
				}
			}
		}
		equal(t, fmt.Sprint(c.event, c.ports), got, c.want)
	}
}
