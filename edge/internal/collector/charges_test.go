package collector

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/flowrule"
	"meridian/internal/testkit/flowtest"
)

func TestTheKnownFlowsCostTheSameInEveryVersion(t *testing.T) {
	for version, c := range map[string]struct {
		datagram []byte
		cents    int64
	}{
		"v5":                  {flowtest.V5(morning, 1e6, 0, known[:4]...), 73},
		"v5, uptime wrapping": {flowtest.V5(morning, 20_000, 0, known[:4]...), 73},
		"v9":                  {flowtest.V9(morning, 1e6, 1, flowtest.Templates(9), flowtest.Data(known...)), 85},
		"IPFIX":               {flowtest.IPFIX(morning, 0, flowtest.Templates(10), flowtest.Data(known...)), 85},
	} {
		t.Run(version, func(t *testing.T) {
			r := newRegion(t, morning)
			r.lose = 2 // the batch is proposed three times
			n := r.node().charge(c.datagram, c.datagram).charge(c.datagram)
			r.paid("ann", c.cents)
			equal(t, "repeated", n.state().Repeated, 2)
			equal(t, "start of the first flow", r.proposed[0].(*command.Flows).Usage[0].From, known[0].Start.Unix())
		})
	}
}

func TestADatagramForTwoNodesIsChargedOnce(t *testing.T) {
	r := newRegion(t, morning)
	a, b, first := r.node(), r.node(), r.ipfix(0, known...)
	b.hear(first)
	a.charge(first)
	b.charge()
	r.node().charge(first)
	r.paid("ann", 85)

	r.pass(30 * time.Second)
	second := r.ipfix(5, r.download(100))
	b.hear(second)
	a.charge(second) // and dies
	r.pass(30 * time.Second)
	b.charge(r.ipfix(6, r.download(7))) // the batch overlaps, so this flow is lost
	r.paid("ann", 185)
	r.pass(time.Minute)
	b.charge(r.ipfix(7, r.download(10)))
	r.paid("ann", 195)
	equal(t, "lost in the takeover", r.counts().Dropped, 1)

	r.pass(time.Minute)
	c := r.node().charge(r.ipfix(8, r.download(5)))
	c.charge(first, second)
	r.paid("ann", 200)
}

func TestANodeThatWasCutOffAddsNothingThatAnotherHasCounted(t *testing.T) {
	r := newRegion(t, morning)
	a, b, datagram := r.node(), r.node(), r.ipfix(0, known...)
	r.behind = errors.New("no leader")
	a.charge(datagram)
	r.paid("ann", 0)
	r.behind = nil
	b.charge(datagram)
	r.pass(20 * time.Minute)
	a.charge()
	r.paid("ann", 85)
}

func TestEarlyDataWaitsForItsTemplate(t *testing.T) {
	r := newRegion(t, morning)
	n := r.node().charge(flowtest.IPFIX(r.now, 0, flowtest.Data(known...)))
	equal(t, "waiting", n.state().Waiting, 2)
	r.pass(30 * time.Second)
	n.charge(r.ipfix(5))
	r.paid("ann", 85)

	n.hear(flowtest.IPFIX(r.now, 5, flowtest.Set(300, uint64(1))))
	n.expire(time.Now().Add(earlyLife + time.Second))
	n.charge()
	equal(t, "sets without a template", r.counts().NoTemplate, 1)
	equal(t, "bytes that wait", n.earlyBytes, 0)
}

func TestARestartKeepsTemplatesAndCountsTheLostBatch(t *testing.T) {
	r := newRegion(t, morning)
	n := r.node().charge(r.ipfix(0, known...))
	r.pass(time.Minute)
	n.hear(flowtest.IPFIX(r.now, 5, flowtest.Data(r.download(50), r.download(50))))
	r.pass(time.Minute)
	r.start(n.cfg).charge(flowtest.IPFIX(r.now, 7, flowtest.Data(r.download(15))))
	r.paid("ann", 100)
	equal(t, "lost", r.counts().LostRecords, 2)
}

func TestGapsAreCounted(t *testing.T) {
	type sent struct{ number, records uint32 }
	for name, c := range map[string]struct {
		version            int
		sent               []sent
		records, datagrams uint64
	}{
		"v5":                         {5, []sent{{0, 4}, {4, 1}, {8, 2}}, 3, 0},
		"v9":                         {9, []sent{{1, 4}, {2, 1}, {5, 2}}, 0, 2},
		"IPFIX":                      {10, []sent{{0, 4}, {5, 1}}, 1, 0},
		"IPFIX from the middle":      {10, []sent{{70, 4}, {74, 2}, {76, 3}, {80, 1}}, 1, 0},
		"softflowd":                  {10, []sent{{5, 5}, {7, 2}, {14, 4}}, 3, 0},
		"softflowd from the middle":  {10, []sent{{70, 5}, {72, 2}, {76, 4}, {80, 1}}, 3, 0},
		"softflowd, first one large": {10, []sent{{70, 2}, {75, 5}, {79, 4}}, 0, 0},
		"reordered":                  {10, []sent{{0, 4}, {6, 1}, {4, 2}, {7, 1}}, 0, 0},
		"wrapping":                   {10, []sent{{1<<32 - 3, 2}, {1<<32 - 1, 3}, {3, 1}}, 1, 0},
		"restart":                    {9, []sent{{9000, 1}, {1, 1}, {2, 1}}, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, morning)
			n, cents := r.node(), int64(0)
			for _, s := range c.sent {
				flows := make([]flowtest.Flow, s.records)
				for i := range flows {
					flows[i], cents = r.download(1), cents+1
				}
				n.hear(map[int][]byte{5: flowtest.V5(r.now, 1e6, s.number, flows...), 10: r.ipfix(s.number, flows...),
					9: flowtest.V9(r.now, 1e6, s.number, flowtest.Templates(9), flowtest.Data(flows...))}[c.version])
			}
			n.charge()
			r.paid("ann", cents)
			equal(t, "lost records", r.counts().LostRecords, c.records)
			equal(t, "lost datagrams", r.counts().LostDatagrams, c.datagrams)
		})
	}
}

func TestSamplesAreNeverCharged(t *testing.T) {
	r := newRegion(t, morning)
	rate := func(n uint32) []byte {
		return flowtest.Join(flowtest.Set(3, []uint16{400, 2, 1, 143, 4, 34, 4}), flowtest.Set(400, n, n))
	}
	n := r.node().hear(r.ipfix(0, known...)).charge(flowtest.IPFIX(r.now, 5, rate(10))) // the rate comes after the data
	r.pass(time.Minute)
	n = r.start(n.cfg).charge(r.ipfix(6, known...))
	r.paid("ann", 0)
	equal(t, "sampled", r.counts().Sampled, 10)
	equal(t, "for the alarm", n.Status().Exporters["bng"].Undeclared, 5)
	n.charge(flowtest.IPFIX(r.now, 11, rate(1), flowtest.Data(known...)))
	r.paid("ann", 85)
	r.set(flowrule.KindExporter, "bng", flowrule.Exporter{Charge: true, Sampled: true})
	n.charge(r.ipfix(17, known...))
	r.paid("ann", 85)
}

func TestClassesAreDatedAndTheLongestPrefixWins(t *testing.T) {
	r := newRegion(t, morning)
	r.table("later", known[1].End.Add(time.Second), "198.51.100.8/29")
	n := r.node().charge(r.ipfix(0, known...))
	r.paid("ann", 85)
	r.pass(2 * time.Minute)
	n.charge(r.ipfix(5, flowtest.Known(morning)...))
	r.paid("ann", 85+83)
}

func TestFlowsAreDatedByTheirEnd(t *testing.T) {
	newYear := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	r := newRegion(t, newYear.Add(time.Minute))
	r.node().charge(r.ipfix(0, flowtest.Known(newYear.Add(-time.Minute))...))
	months, month := map[time.Month]int64{}, time.Month(0)
	for _, e := range r.ledger() {
		if e.Kind == journal.KindUsage {
			month = time.Unix(e.Usage.From, 0).UTC().Month()
		}
		if e.Kind == journal.KindCharge {
			months[month] += e.Amount
		}
	}
	equal(t, "charges", fmt.Sprint(months), "map[January:830000 December:20000]")
}

func TestAFlowBelongsToTheHolderAtItsTime(t *testing.T) {
	start := morning.Add(-10 * time.Minute)
	r := emptyRegion(t, start)
	r.subscribe("a", "")
	r.subscribe("b", "")
	r.report("a", command.Start, start, start, 0)
	r.report("a", command.Stop, start, morning, 1_330_000) // RADIUS is not the source
	next := morning.Add(20 * time.Second)
	r.report("b", command.Start, next, next, 0)
	r.at(morning.Add(time.Minute))
	flow := func(cents uint64, from, to int) flowtest.Flow {
		return flowtest.Flow{
			From: far, To: near, Bytes: cents * 10_000, Start: morning.Add(time.Duration(from) * time.Second),
			End: morning.Add(time.Duration(to) * time.Second),
		}
	}
	r.node().charge(r.ipfix(0, flow(70, -60, -2), flow(9, -10, 40), flow(3, 25, 50), flow(1, 5, 10)))
	r.paid("a", 70)
	r.paid("b", 3)
	usage := r.proposed[0].(*command.Flows).Usage
	equal(t, "the flow across the change", usage[len(usage)-1],
		command.FlowUsage{Service: "world", Address: near.String(), From: morning.Unix() - 10, To: morning.Unix() + 40, Down: 90_000})
	equal(t, "nobody's", r.counts().Unattributed, 10_000)
}

func TestRADIUSAndFlowsAreChargedOnceAndAgree(t *testing.T) {
	for _, charge := range []bool{true, false} {
		start := morning.Add(5 * time.Minute)
		r := emptyRegion(t, start.Add(-time.Minute))
		r.set(flowrule.KindExporter, "bng", flowrule.Exporter{Charge: charge})
		r.subscribe("ann", "")
		r.report("ann", command.Start, start, start, 0)
		r.report("ann", command.Stop, start, start.Add(3*time.Minute), 1_210_000)
		r.node().charge(r.ipfix(0, flowtest.Known(start)[:4]...))
		r.paid("ann", map[bool]int64{true: 73, false: 121}[charge])
		var bytes uint64
		for _, e := range r.ledger() {
			if totals, err := e.FlowTotals(); e.Kind == journal.KindFlowTotals && err == nil {
				bytes += totals.Bytes - totals.Fixed
			}
		}
		equal(t, "bytes to compare with RADIUS", bytes, 1_210_000)
	}
}

func TestWhichRecordsCount(t *testing.T) {
	const in, out = uint8(0), uint8(1)
	template := flowtest.Template(10, 300, 8, 4, 12, 4, 226, 4, 1, 4, 61, 1, 10, 2, 14, 2)
	record := func(cents uint32, direction uint8, interfaces ...uint16) []byte {
		return flowtest.Join(far, netip.MustParseAddr("203.0.113.5"), near, cents*10_000, direction, interfaces) // behind the router's NAT
	}
	for _, c := range []struct {
		setting flowrule.Exporter
		cents   int64
	}{
		{flowrule.Exporter{}, 1 + 4 + 8},
		{flowrule.Exporter{Direction: flowrule.Ingress}, 1},
		{flowrule.Exporter{Direction: flowrule.Egress}, 1 + 4 + 8},
		{flowrule.Exporter{Networks: []string{"100.64.0.0/24"}}, 1 + 4 + 8},
		{flowrule.Exporter{Networks: []string{"100.65.0.0/24"}}, 0},
		{flowrule.Exporter{Source: "127.0.0.0/30"}, 1 + 4 + 8},
		{flowrule.Exporter{Source: "127.0.0.2"}, 0},
	} {
		r := newRegion(t, morning)
		c.setting.Charge = true
		r.set(flowrule.KindExporter, "bng", c.setting)
		r.node().charge(flowtest.IPFIX(r.now, 0, template,
			flowtest.Set(300, record(1, out, 1, 2), record(1, in, 1, 2), record(4, out, 3, 2), record(8, out, 1, 1))))
		r.paid("ann", c.cents)
	}
}

func TestTrafficBetweenSubscribersIsAnUploadAndADownload(t *testing.T) {
	r := newRegion(t, morning)
	r.subscribe("bob", "", `Framed-Route += "203.0.113.8/29"`)
	r.node().charge(r.ipfix(0, r.download(5)))
	r.paid("ann", 5)
	r.paid("bob", 5)
}

func TestWrongClocks(t *testing.T) {
	for name, c := range map[string]struct {
		export, end, want time.Duration // from now
		sandbox, wrong    bool
	}{
		"right":                  {-2 * time.Second, -time.Minute, -time.Minute, false, false},
		"ahead":                  {time.Hour, time.Hour - time.Minute, -time.Minute, false, true},
		"unset":                  {-400_000 * time.Hour, -400_000*time.Hour - time.Minute, -time.Minute, false, true},
		"a little behind":        {-time.Minute, -2 * time.Minute, -2 * time.Minute, false, true},
		"a flow from the future": {0, 48 * time.Hour, 0, false, false},
		"live in a sandbox":      {-100 * time.Hour, -100*time.Hour - time.Minute, -time.Minute, true, false},
		"a capture in a sandbox": {-100 * time.Hour, -time.Minute, -time.Minute, true, false},
	} {
		wall := morning
		if c.sandbox {
			wall = morning.Add(c.export)
		}
		k := (&Collector{cfg: Config{Sandbox: c.sandbox}}).clockOf(morning.Add(c.export).UnixMilli(), morning.UnixMilli(), wall)
		_, end := k.date(morning.Add(c.end).UnixMilli(), morning.Add(c.end).UnixMilli())
		equal(t, name, fmt.Sprint(end, k.wrong), fmt.Sprint(morning.Add(c.want).Unix(), c.wrong))
	}
}

func TestAnExporterWhoseClockIsSetBackIsStillCharged(t *testing.T) {
	r := newRegion(t, morning)
	r.node().charge(r.ipfix(0, known...))
	r.pass(20 * time.Minute)
	unset := time.Unix(500, 0)
	r.node().charge(flowtest.V5(unset, 500_000, 0, flowtest.Flow{From: far, To: near, Bytes: 150_000, Start: unset, End: unset}))
	r.paid("ann", 100)
	r.View(func(s *fsm.State) { equal(t, "last batch", s.LastFlows("bng"), r.now.Unix()) })
}

func TestALongFlowIsSpreadOverItsSlots(t *testing.T) {
	r := newRegion(t, morning, tariff.Usage{
		Name: "burst", Service: tariff.BurstService, Unit: tariff.Units,
		Rates: []tariff.Rate{{Price: tariff.Price{Amount: 1, Per: 1}}},
	})
	r.node().charge(r.ipfix(0, flowtest.Flow{From: far, To: near, Bytes: 7001, Start: morning.Add(-700 * time.Second), End: morning}))
	var got []string
	for _, s := range r.proposed[0].(*command.Flows).Samples {
		got = append(got, fmt.Sprint(s.Subscription, s.Slot-morning.Unix(), s.Down))
	}
	equal(t, "samples", fmt.Sprint(got), "[ann-900 1000 ann-600 3000 ann-300 3001]")
}

func TestPortBlocksSayWhereEventsMayBeMissing(t *testing.T) {
	r := newRegion(t, morning)
	n := r.node()
	for i, sequence := range []uint32{0, 1, 5} {
		n.hear(blockEvent(r.now, sequence, uint8(16+i%2)))
		r.pass(10 * time.Second)
	}
	n.charge()
	equal(t, "spans", r.spans(), `["0 0 false 0" "0 10 true 2" "10 20 false 0" "20 20 true 1"]`)
	equal(t, "release", r.proposed[1].(*command.PortBlocks).Blocks.Events[1],
		journal.BlockEvent{At: morning.Unix() + 10, Op: journal.BlockReleased, Public: far.String(), Private: near.String(), First: 2048, Last: 2559})
}

func blockEvent(at time.Time, sequence uint32, event uint8) []byte {
	return flowtest.IPFIX(at, sequence, flowtest.Template(10, 300, 323, 8, 230, 1, 8, 4, 225, 4, 361, 2, 362, 2),
		flowtest.Set(300, at, event, near, far, []uint16{2048, 2559}))
}

func (r *region) spans() string {
	var got []string
	for _, c := range r.proposed {
		if p, ok := c.(*command.PortBlocks); ok {
			got = append(got, fmt.Sprint(p.Blocks.From-morning.Unix(), p.Blocks.To-morning.Unix(), p.Blocks.Unbroken, len(p.Blocks.Events)))
		}
	}
	return fmt.Sprintf("%q", got)
}

func TestAnotherStreamDoesNotHideLostPortBlocks(t *testing.T) {
	r := newRegion(t, morning)
	n := r.node()
	n.hear(flowtest.V9(r.now, 1000, 0, flowtest.Templates(9)))
	n.hear(blockEvent(r.now, 0, 16))
	for i := range uint32(3) {
		r.pass(10 * time.Second)
		n.hear(flowtest.V9(r.now, 11000+10000*i, i+1, flowtest.Templates(9)))
	}
	n.hear(blockEvent(r.now, 5, 16))
	n.charge()
	if got := r.spans(); !strings.HasSuffix(got, `"0 0 true 1" "0 30 false 0" "30 30 true 1"]`) {
		t.Errorf("the spans are %s", got)
	}
}

func TestEachPartOfALongSpanReachesItsEvents(t *testing.T) {
	r := newRegion(t, morning)
	n := r.node()
	for i := range uint32(1200) {
		if i > 0 && i%100 == 0 {
			r.pass(4 * time.Second)
		}
		n.hear(blockEvent(r.now, i, 16))
	}
	n.charge()
	equal(t, "spans", r.spans(), `["0 0 false 0" "0 20 true 500" "0 40 true 500" "0 44 true 200"]`)
}
