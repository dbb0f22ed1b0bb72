package collector

import (
	"bytes"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/netsampler/goflow2/v2/decoders/netflow"

	"meridian/internal/setting/flowrule"
	"meridian/internal/testkit/flowtest"
)

// unusual has a field of variable length, a vendor's field with the number of octetDeltaCount, a biflow's reverse
// bytes, a counter of three bytes, and times by an uptime that has wrapped. It costs 0.07.
func unusual() []byte {
	template := flowtest.Set(2, []uint16{300, 9, 8, 4, 12, 4, 82, variableLength, 0x8001, 4, 0, 9, 0x8001, 4, 0, reversePEN, 1, 3, 22, 4, 21, 4, 160, 8})
	boot := morning.Add(-(1<<32 + 10_000) * time.Millisecond)
	return flowtest.IPFIX(morning, 0, template, flowtest.Set(300, far, near, []byte{3, 'e', 't', 'h'}, uint32(1e9), uint32(20_000),
		[]byte{0, 0xc3, 0x50}, uint32(1<<32-5000), uint32(5000), boot, []byte{0, 0}))
}

func TestUnusualFieldsAreRead(t *testing.T) {
	r := newRegion(t, morning)
	n := r.node().charge(unusual())
	r.paid("ann", 7)
	equal(t, "start", n.parsed.records[0].start, morning.UnixMilli()-15_000)
	equal(t, "end", n.parsed.records[0].end, morning.UnixMilli()-5000)
}

func TestADamagedDatagramIsDroppedAsAWhole(t *testing.T) {
	r := newRegion(t, morning)
	good, data := flowtest.Join(flowtest.Templates(10), flowtest.Data(known...)), flowtest.Data(known[0])
	damaged := [][]byte{
		{}, {0, 7, 1, 1}, r.ipfix(0, known...)[:200], flowtest.V5(r.now, 0, 0, known[:4]...)[:100],
		flowtest.V9(r.now, 0, 0, flowtest.Templates(9), data[:30]),
		flowtest.IPFIX(r.now, 0, good, []uint16{256, 2}),
		flowtest.IPFIX(r.now, 0, good, flowtest.Set(256, data[4:], uint64(7))),
		flowtest.IPFIX(r.now, 0, good, flowtest.Template(10, 300, 1, 0)),
		flowtest.IPFIX(r.now, 0, good, flowtest.Set(2, []uint16{300, 60000})),
		r.ipfix(0, r.download(1), flowtest.Flow{From: far, To: near, Bytes: 1 << 63}),
	}
	n := r.node().charge(damaged...)
	r.paid("ann", 0)
	equal(t, "damaged", r.counts().Damaged, uint64(len(damaged)))
	equal(t, "templates", len(n.exporters["bng"].devices[router].templates), 0)
}

func TestStoresAreBounded(t *testing.T) {
	r := newRegion(t, morning)
	r.set(flowrule.KindExporter, "bng", flowrule.Exporter{Source: "127.0.0.0/8"})
	n := r.node()
	for i := range uint16(300) {
		n.hear(flowtest.IPFIX(r.now, 0, flowtest.Template(10, 1000+i, 1, 4), flowtest.Set(2000+i, make([]byte, 60_000))))
		n.receive(netip.AddrFrom4([4]byte{127, 1, byte(i >> 8), byte(i)}), r.ipfix(0), time.Now())
	}
	n.charge()
	d := n.exporters["bng"].devices[router]
	equal(t, "templates", len(d.templates), maxTemplates)
	equal(t, "devices", len(n.exporters["bng"].devices), maxDevices)
	equal(t, "early sets", len(d.early), maxDeviceEarly/(60_000+overhead))
	equal(t, "lost", n.state().Lost, uint64(300-len(d.early)+301-maxDevices))
}

// What the collector accepts, goflow2's own decoder reads with the same bytes.
func FuzzDatagram(f *testing.F) {
	f.Add(unusual())
	f.Add(flowtest.V5(morning, 1e6, 0, known[:4]...))
	f.Add(flowtest.V9(morning, 1e6, 1, flowtest.Set(1, []uint16{400, 4, 4, 2, 4, 34, 4}),
		flowtest.Set(400, []uint32{1, 1}), flowtest.Templates(9), flowtest.Data(known...)))
	f.Add(flowtest.IPFIX(morning, 0, flowtest.Data(known[0]), flowtest.Templates(10), flowtest.Data(known...)))
	r := newRegion(f, morning)
	cfg := r.node().cfg
	f.Fuzz(func(t *testing.T, b []byte) {
		n := r.start(cfg)
		n.receive(router, b, time.Now())
		n.step(t.Context())
		var p parsed
		var v9 netflow.NFv9Packet
		var ipfix netflow.IPFIXPacket
		if p.datagram(&device{}, b) != nil || netflow.DecodeMessageVersion(bytes.NewBuffer(b), netflow.CreateTemplateSystem(), &v9, &ipfix) != nil {
			return
		}
		i := 0
		for _, set := range append(v9.FlowSets, ipfix.FlowSets...) {
			switch set := set.(type) {
			case netflow.TemplateFlowSet:
				for _, x := range set.Records {
					if x.FieldCount == 0 { // goflow2 takes a withdrawal for a template
						return
					}
				}
			case netflow.DataFlowSet:
				for _, record := range set.Records {
					want := p.records[i].bytes
					for _, field := range record.Values {
						if value := field.Value.([]byte); field.Type == 1 && !field.PenProvided && p.fixedOctets(set.Id, len(value)) {
							want = number(value)
						}
					}
					equal(t, "bytes", p.records[i].bytes, want)
					i++
				}
			}
		}
	})
}

// fixedOctets reports whether every template of an id has one counter of bytes, of a usable size.
func (p *parsed) fixedOctets(id uint16, size int) bool {
	for _, t := range p.templates {
		if t.ID == id &&
			(!slices.Contains(t.roles, octets) ||
				len(slices.DeleteFunc(slices.Clone(t.Fields), func(f netflow.Field) bool {
					return f.Type != 1 ||
						f.PenProvided
				})) != 1) {
			return false
		}
	}
	return size >= 1 && size <= 8
}

// BenchmarkRecord is one record's way from the queue to its sum, among 100 000 addresses and as many prefixes.
func BenchmarkRecord(b *testing.B) {
	const lines, inDatagram = 100_000, 28
	r, random := emptyRegion(b, morning), rand.New(rand.NewPCG(1, 2))
	address := func(first byte, i int) netip.Addr {
		return netip.AddrFrom4([4]byte{first, byte(i >> 16), byte(i >> 8), byte(i)})
	}
	var local []string
	for i := range lines {
		r.subscribe("line"+strconv.Itoa(i), address(100, i).String())
		local = append(local, address(11, 128*i).String()+"/26")
	}
	r.table("large", morning.Add(-time.Minute), local...)
	var sets [][]byte
	for range 1_000_000 / inDatagram {
		flows := make([]flowtest.Flow, inDatagram)
		for i := range flows {
			flows[i] = flowtest.Flow{From: address(11, random.IntN(128*lines)), To: address(100, random.IntN(lines)), Bytes: 1500, Start: morning, End: morning}
		}
		sets = append(sets, flowtest.Data(flows...))
	}
	n := r.node().hear(r.ipfix(0, known...))
	b.ResetTimer()
	for i := 0; i*inDatagram < b.N; i++ {
		if n.receive(router, flowtest.IPFIX(morning, uint32(5+i*inDatagram), sets[i%len(sets)]), time.Now()); i%len(sets) == len(sets)-1 {
			n.step(b.Context())
		}
	}
	n.step(b.Context())
}
