package fsm

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// withClasses costs 1.00 for a megabyte and 0.10 for one of peering. Local traffic is free.
func withClasses() *tariff.Offering {
	o := convergent()
	o.Usage[0].Rates[0].Price.Amount = money.Micro
	o.Services = append(o.Services, "local", "peering")
	o.Usage = append(o.Usage, tariff.Usage{
		Name: "peering", Service: "peering", Unit: tariff.Bytes,
		Rates: []tariff.Rate{{Price: tariff.Price{Amount: 10 * oneCent, Per: megabyte}}},
	})
	return o
}

const charged = `{"charge":true}`

func exporting(t testing.TB, balance money.Amount) *region {
	r := newRegion(t, balance, withClasses())
	r.putSetting(KindFlows, "nas", charged)
	return r
}

func flow(class string, at int64, down uint64) command.FlowUsage {
	return command.FlowUsage{Subscription: "sub", Service: class, From: at - 1, To: at, Down: down}
}

// capture is 1 330 000 bytes that cost 0.85. The offering has no class world, so its main service prices that.
func capture(at, world int64) []command.FlowUsage {
	return []command.FlowUsage{flow("local", at, 300_000), flow("peering", at, 200_000), flow("world", world, 700_000),
		{Subscription: "sub", Service: "world", From: world, To: world, Up: 10_000, Down: 120_000}}
}

func (r *region) batch(usage ...command.FlowUsage) *command.Flows {
	r.version["batch"]++
	return &command.Flows{Run: "north-1/x", Number: r.version["batch"], Made: r.now, NAS: "nas", Usage: usage}
}

func (r *region) addressed(status command.Status, login, address string, start, seconds int64, octets uint64) {
	r.apply(&command.Accounting{
		NAS: "nas", SessionID: login, Login: login, Status: status, Event: start + seconds, Seconds: seconds,
		Out: octets, Giga: true, FramedIP: address,
	})
}

func (r *region) flowTotals() (sum journal.FlowTotals) {
	for i := range r.entries {
		if e := &r.entries[i]; e.Kind == journal.KindFlowTotals {
			t, err := e.FlowTotals()
			r.want("totals", err, nil)
			sum.Add(t.FlowCounts)
			sum.Bytes, sum.Fixed, sum.Charged, sum.Ambiguous = sum.Bytes+t.Bytes, sum.Fixed+t.Fixed, sum.Charged+t.Charged, sum.Ambiguous+t.Ambiguous
		}
	}
	return sum
}

func (r *region) holders() *Holders {
	list, cursor := r.s.Holdings(nil, 0)
	for cursor != 0 {
		list, cursor = r.s.Holdings(list, cursor)
	}
	return NewHolders(list)
}

func (r *region) heldBy(nas, address string, from, to int64, want string) {
	r.t.Helper()
	got := "nobody"
	if h, changed := r.holders().At(nas).Find(netip.MustParseAddr(address), from, to); h != nil {
		got = h.Subscription
	} else if changed {
		got = "changed"
	}
	r.want(fmt.Sprintf("%s at %s from %d to %d", address, nas, from-t0, to-t0), got, want)
}

func TestFlowsAreChargedOnceAndRADIUSIsNot(t *testing.T) {
	r := exporting(t, 10*money.Micro)
	r.want("limit", r.login("u").LimitUnits, 0)
	start := r.now
	r.addressed(command.Start, "u", "100.64.0.7", start, 0, 0)
	r.tick(60)
	b := r.batch(capture(r.now, r.now)...)
	b.Counts.LostRecords = 1
	r.ok(b)
	r.reload()
	r.want("again", r.apply(b).Code, command.Repeated)
	r.addressed(command.Interim, "u", "100.64.0.7", start, 60, 1_330_000)
	r.want("online", len(r.s.OnlineOf("sub")), 1)
	r.s.EachUncharged(func(u *UnchargedSession) bool { t.Errorf("listed as uncharged: %+v", u); return true })
	r.spent(85*oneCent, 0)
	r.tick(3600)
	r.want("totals", r.flowTotals(), journal.FlowTotals{FlowCounts: journal.FlowCounts{LostRecords: 1}, Bytes: 1_330_000, Charged: 1_330_000})
	for i := range r.entries {
		switch e := &r.entries[i]; e.Kind {
		case journal.KindNASTotals:
			r.want("by RADIUS", e.Usage.OutOctets, 1_330_000)
		case journal.KindQuarantine:
			r.want("the session's record", e.Detail, journal.DetailFlows)
		}
	}
	r.want("meters", r.s.Count().Meters, 0)
	r.tick(2 * batchAge)
	r.want("records", len(r.s.records), 1) // the source
	r.want("after its run is forgotten", r.apply(b).Reason, command.ReasonEventTime)
	r.spent(85*oneCent, 0)
}

func TestFlowsAreDatedByTheirEnd(t *testing.T) {
	newYear := time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC).Unix()
	for _, reversed := range []bool{false, true} {
		r := exporting(t, 10*money.Micro)
		r.tick(newYear + 30 - r.now)
		usage := append(capture(newYear-5, newYear+5), flow("peering", newYear+1, 0), flow("local", newYear+1, 5))
		if reversed {
			slices.Reverse(usage)
		}
		r.ok(r.batch(usage...))
		r.ok(r.batch(flow("peering", newYear+2, 100_000), flow("world", newYear-2, 10_000)))
		r.spent(87*oneCent, 0)
		months, month := map[time.Month]int64{}, time.Month(0)
		for _, e := range r.entries {
			if e.Kind == journal.KindUsage {
				month = time.Unix(e.Usage.From, 0).UTC().Month()
			}
			months[month] += e.Amount
		}
		r.want("December", months[time.December], 3*oneCent)
		r.want("January", months[time.January], 84*oneCent)
	}
}

func TestFlowsWriteARecordAnHour(t *testing.T) {
	r := exporting(t, 10*money.Micro)
	for range 180 {
		r.tick(60)
		r.ok(r.batch(flow("peering", r.now, 10_000), flow("peering", r.now-50, 10_000)))
	}
	r.spent(36*oneCent, 0)
	r.want("records", strings.Count(r.kinds(), "usage"), 3)
}

func TestWhoHadAnAddress(t *testing.T) {
	r := exporting(t, money.Micro)
	r.manySubscribers(2)
	const address = "100.64.0.7"
	start := r.now
	ten := start + 600
	r.addressed(command.Start, "u", address, start, 0, 0)
	r.tick(620)
	r.addressed(command.Stop, "u", address, start, 600, 0)
	r.addressed(command.Start, "u0", address, ten+20, 0, 0)
	r.tick(1800)
	r.reload()
	r.heldBy("nas", address, ten-60, ten-2, "sub")
	r.heldBy("nas", address, ten-10, ten+40, "changed")
	r.heldBy("nas", address, ten+5, ten+10, "nobody")
	r.heldBy("nas", address, ten+20, ten+40, "s0")
	r.heldBy("other", address, ten+20, ten+40, "nobody")
	r.addressed(command.Start, "u1", address, r.now, 0, 0) // the Stop of s0 is lost
	r.heldBy("nas", address, r.now+1, r.now+2, "s1")

	r.ok(r.batch(command.FlowUsage{Service: "world", Address: address, From: ten - 10, To: ten + 40, Down: 500}))
	r.want("recorded", r.entries[len(r.entries)-1].Detail, "address 100.64.0.7 changed its holder during the flow")
	r.spent(0, 0)
}

func TestFixedAddressesWithoutRADIUS(t *testing.T) {
	r := exporting(t, 50*oneCent)
	row := feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "volume", Address: "192.0.2.1"}
	r.feed(feed.KindSubscription, "sub", &row)
	r.putSetting(kindSubscription, "sub", `{"attributes":["Framed-Route += \"198.18.0.0/29 0.0.0.0 1\"","Delegated-IPv6-Prefix = 2001:db8:7::/48"]}`)
	r.tick(100)
	for _, address := range []string{"192.0.2.1", "198.18.0.7", "2001:db8:7::1"} {
		r.heldBy("nas", address, t0, r.now, "sub")
	}
	r.heldBy("nas", "198.18.0.8", t0, r.now, "nobody")
	u := flow("world", r.now, megabyte)
	u.Fixed, u.Address = true, "192.0.2.1/32"
	r.ok(r.batch(u))
	r.spent(50*oneCent, 0)
	r.want("overrun", r.sum(journal.KindOverrun), 50*oneCent)
	r.want("address", r.entries[len(r.entries)-3].Usage.FramedIP, "192.0.2.1")

	moved := r.now
	row.Address = ""
	r.feed(feed.KindSubscription, "sub", &row)
	r.feed(feed.KindSubscription, "next", &feed.Subscription{ID: "next", Account: "b", Login: "v", Offering: "volume", Address: "192.0.2.1"})
	r.tick(60)
	r.reload()
	r.heldBy("nas", "192.0.2.1", moved-20, moved-1, "sub")
	r.heldBy("nas", "192.0.2.1", moved-20, moved+5, "changed")
	r.heldBy("nas", "192.0.2.1", moved+1, moved+5, "next")

	r.ok(r.batch(flow("local", r.now, 5)))
	r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "sub", Action: feed.ActionTerminate})
	r.tick(1)
	r.want("meters of a terminated subscription", r.s.Count().Meters, 0)
	r.heldBy("nas", "198.18.0.7", r.now, r.now, "nobody")
}

func TestFlowsEndASessionWhoseMoneyIsUsed(t *testing.T) {
	r := exporting(t, 50*oneCent)
	r.login("u")
	r.addressed(command.Start, "u", "100.64.0.7", r.now, 0, 0)
	r.tick(60)
	r.ok(r.batch(flow("world", r.now, 400_000)))
	r.want("effects", len(r.s.Effects(10)), 0)
	r.ok(r.batch(flow("peering", r.now, 1_100_000)))
	r.want("disconnected", r.s.Effects(10)[0].Session.ID, "u")
	r.addressed(command.Stop, "u", "100.64.0.7", r.now-60, 60, 0)
	r.want("login", r.login("again").Reason, command.ReasonNoBalance)
	r.want("by a replica", r.s.FindLogin("u", "nas", "").Reason, command.ReasonNoBalance)
	r.grant(money.Micro, 0, 0)
	r.want("after a top-up", r.login("again").Code, command.OK)
	r.spent(50*oneCent, 0)
	r.want("overrun", r.sum(journal.KindOverrun), oneCent)
}

// RADIUS and flows both report 0.10 for each minute. The minutes in which the source changes are charged by neither.
func TestSwitchingTheSourceChargesNothingTwice(t *testing.T) {
	r := newRegion(t, 100*money.Micro, withClasses())
	r.putSetting(KindFlows, "nas", `{}`)
	r.login("u")
	start := r.now
	r.addressed(command.Start, "u", "100.64.0.7", start, 0, 0)
	for minute := int64(1); minute <= 9; minute++ {
		r.tick(30)
		if value := map[int64]string{4: charged, 7: `{"charge":false}`}[minute]; value != "" {
			r.putSetting(KindFlows, "nas", value)
		}
		r.tick(30)
		r.addressed(command.Interim, "u", "100.64.0.7", start, 60*minute, uint64(minute)*100_000)
		r.ok(r.batch(command.FlowUsage{Subscription: "sub", Service: "world", From: r.now - 60, To: r.now, Down: 100_000}))
		r.want("money is held", r.s.buckets.get("a/cash").H > 0, minute < 4 || minute >= 7)
		r.reload()
	}
	r.addressed(command.Stop, "u", "100.64.0.7", start, 540, 900_000)
	r.spent(70*oneCent, 0)
}

func TestSamplesAndPortBlocksReachTheLedger(t *testing.T) {
	r := newRegion(t, 0, withClasses())
	b := r.batch()
	for i := range 2*command.MaxFlowItems + 1 {
		b.Samples = append(b.Samples, journal.Sample{Subscription: "sub", Slot: t0 - int64(i%2), Down: 7})
	}
	r.want("too large", r.apply(b).Reason, command.ReasonMalformed)
	for _, part := range b.Split() {
		r.ok(part)
	}
	r.want("entries", strings.Count(r.kinds(), "samples"), 3)
	samples, err := r.entries[len(r.entries)-1].Samples()
	r.want("samples", fmt.Sprint(samples, err),
		fmt.Sprint([]journal.Sample{{Account: "a", Offering: "volume", Version: 1, Subscription: "sub", Slot: t0,
			Down: 7}}, nil))

	sent := journal.PortBlocks{NAS: "nas", From: 1, To: 2, Unbroken: true,
		Events: []journal.BlockEvent{{At: t0, Op: journal.BlockAllocated, Public: "203.0.113.5", Private: "100.64.0.7", First: 2048, Last: 2559}}}
	r.ok(&command.PortBlocks{Blocks: sent})
	blocks, err := r.entries[len(r.entries)-1].PortBlocks()
	r.want("port blocks", fmt.Sprint(blocks, err), fmt.Sprint(sent, nil))
}

// randomOnline makes a request or batch that may be a repeat, out of order or for nothing, or lets time or money come.
func (r *region) randomOnline(rng *rand.Rand, step int) command.Command {
	id := fmt.Sprint("s", step/40+rng.IntN(3))
	switch rng.IntN(10) {
	case 0:
		r.now += []int64{1, 7, 100, 1000, 4000}[rng.IntN(5)]
		return &command.Tick{Clocks: []int64{r.now * 1_000_000}}
	case 1:
		return r.batch(flow([]string{"local", "peering", "world"}[rng.IntN(3)], r.now-rng.Int64N(9000), rng.Uint64N(50_000)))
	case 2:
		return ccr(command.CreditDebit+command.CreditKind(rng.IntN(4)), id, 0, texts1())
	case 3:
		r.number++
		body, err := feed.Encode(&feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(step+100) * 5000})
		r.want("lease", err, nil)
		return &command.Feed{Rows: []feed.Row{{Number: r.number, Kind: feed.KindLease, ID: "a/cash", Version: r.number, Body: body}}}
	case 4:
		return &command.EffectsDone{Done: []command.EffectResult{{ID: r.s.nextEffect, Outcome: command.EffectOutcome(rng.IntN(3))}}}
	}
	groups := []command.CreditGroup{talks(rng.Int64N(3), rng.Int64N(30)), surfs(1, rng.Int64N(megabyte), rng.Int64N(3)*megabyte), surfs(2, 0, 9*megabyte)}
	return ccr([]command.CreditKind{ccI, ccI, ccU, ccU, ccU, ccU, ccT}[rng.IntN(7)], id, uint32(step/4+rng.IntN(3)), groups[:rng.IntN(4)]...)
}

// A replica that goes through a snapshot after each command, and one that is dumped while it is applied, agree with one
// that does neither.
func TestCreditAndFlowsSurviveSnapshots(t *testing.T) {
	for seed := range uint64(6) {
		rng, r := rand.New(rand.NewPCG(seed, 44)), exporting(t, 0)
		twin, err := Load(r.s.Dump())
		for step := 0; step < 400 && err == nil; step++ {
			c, before, frozen := r.randomOnline(rng, step), r.s.Dump(), r.s.Freeze()
			got, want := twin.Apply(c), r.apply(c)
			twin.TakeEntries()
			var dumped []byte
			err = frozen.Dump(alone{}, func(b []byte) error { dumped = append(dumped, b...); return nil })
			frozen.Thaw()
			if err != nil || got != want || !bytes.Equal(dumped, before) || twin.Hash() != r.s.Hash() {
				t.Fatalf("seed %d, step %d, %+v: results %v and %v, frozen state kept: %t, %v", seed, step, c, got, want, bytes.Equal(dumped, before), err)
			}
			twin, err = Load(twin.Dump())
		}
		r.want("load", err, nil)
		r.tick(3 * r.s.Policy.TombstoneLife)
		r.tick(3 * r.s.Policy.TombstoneLife)
		r.want("left", fmt.Sprint(len(r.s.sessions), len(r.s.heads), r.s.meters.n, len(r.s.effects), len(r.s.behind),
			r.s.buckets.get("a/cash").H), "0 0 0 0 0 0")
	}
}

// BenchmarkFlows is the flows of one subscriber and class in a minute, of 20 000 subscribers in turn.
func BenchmarkFlows(b *testing.B) {
	const many = 20_000
	r := exporting(b, 0)
	r.manySubscribers(many)
	usage := make([]command.FlowUsage, many)
	for i := range usage {
		usage[i] = command.FlowUsage{Subscription: fmt.Sprint("s", i*7919%many), Service: []string{"world", "peering"}[i%2], Down: 100_000}
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		at := i % many
		if at == 0 {
			r.now += 60
			r.s.Apply(&command.Tick{Clocks: []int64{r.now * 1_000_000}})
			r.s.TakeEntries()
		}
		if usage[at].From, usage[at].To = r.now-60, r.now; (at+1)%command.MaxFlowItems == 0 {
			r.s.Apply(r.batch(usage[at+1-command.MaxFlowItems : at+1]...))
		}
	}
}

func TestASessionMovesToAnAddressThatAnotherHad(t *testing.T) {
	r := exporting(t, money.Micro)
	r.manySubscribers(1)
	const address = "100.64.0.7"
	start := r.now
	r.addressed(command.Start, "u", "100.64.0.6", start, 0, 0)
	r.tick(100)
	r.addressed(command.Start, "u0", address, start+100, 0, 0)
	r.tick(100)
	r.addressed(command.Stop, "u0", address, start+100, 100, 0)
	r.tick(100)
	r.addressed(command.Interim, "u", address, start, 300, 0)
	r.tick(60)
	r.heldBy("nas", address, start+120, start+180, "s0")
	r.heldBy("nas", address, start+310, start+350, "sub")
}

func TestOnlyTheExporterThatCarriesALineMeasuresIt(t *testing.T) {
	r := exporting(t, money.Micro)
	r.addressed(command.Start, "u", "192.0.2.1", r.now, 0, 0)
	r.feed(feed.KindNAS, "border", &feed.NAS{ID: "border", Address: "192.0.2.200"})
	r.putSetting(KindFlows, "border", `{}`)
	for _, nas := range []string{"border", "nas"} {
		b := r.batch()
		b.NAS, b.Samples = nas, []journal.Sample{{Subscription: "sub", Slot: t0, Down: 7}}
		r.ok(b)
	}
	r.want("entries", strings.Count(r.kinds(), "samples"), 1)
	r.want("exporter", r.entries[len(r.entries)-1].Session.NAS, "nas")
}
