package collector

import (
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/testkit/flowtest"
)

func TestNATEventsOfAWrongClockAreCorrected(t *testing.T) {
	for _, c := range []struct {
		name          string
		first, second time.Duration // by which two datagrams are dated ahead
		unbroken      bool
	}{
		{"fast", 4 * time.Minute, 4 * time.Minute, true},
		{"slow", -4 * time.Minute, -4 * time.Minute, true},
		{"set, or late", 0, -4 * time.Minute, false},
	} {
		r := newRegion(t, morning)
		template := flowtest.Template(10, 300, 323, 8, 230, 1, 8, 4, 225, 4, 361, 2, 362, 2)
		n := r.node().hear(flowtest.IPFIX(r.now.Add(c.first), 0, template))
		r.pass(20 * time.Second)
		happened := r.now.Add(-10 * time.Second)
		n.charge(flowtest.IPFIX(r.now.Add(c.second), 0,
			flowtest.Set(300, happened.Add(c.second), uint8(blockAllocated), near, far, uint16(2048), uint16(2559))))
		events := 0
		for _, proposed := range r.proposed {
			if p, ok := proposed.(*command.PortBlocks); ok && len(p.Blocks.Events) > 0 {
				events += len(p.Blocks.Events)
				equal(t, c.name+": time", p.Blocks.Events[0].At, happened.Unix())
				equal(t, c.name+": complete", p.Blocks.Unbroken, c.unbroken)
			}
		}
		equal(t, c.name+": events", events, 1)
	}
}
