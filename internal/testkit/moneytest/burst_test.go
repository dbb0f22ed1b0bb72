package moneytest

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/internal/testkit/flowtest"
	"meridian/internal/testkit/loopback"
)

// A burstable plan commits to so many kbit/s, and each further Mbit/s costs so many coins a month.
const committedKbit, coinsPerMbit = 10_000, 173

// leasedLines are the burstable plans, and the router that exports their flows.
type leasedLines struct {
	plans  map[string][]*plan // by currency
	router string

	mu   sync.Mutex
	sent uint32 // datagrams
}

func newLeasedLines(w *world) *leasedLines {
	l := &leasedLines{plans: map[string][]*plan{}}
	l.router, _, _ = net.SplitHostPort(loopback.Free(w.t))
	w.post("/v1/nas", object{"id": "leased", "region": mainRegion, "address": l.router, "vendor": "mikrotik", "secret": forecastSecret})
	w.post("/v1/nas/leased/flows", object{"charge": false})
	for _, money := range currencies() {
		for _, base := range w.plans[money.code][:2] { // with gross and with net prices
			p := *base
			p.name = "leased-" + p.name
			l.plans[money.code] = append(l.plans[money.code], &p)
			w.post("/v1/offerings", strings.Replace(p.yaml(p.versions[0]), "usage: [", fmt.Sprintf(
				"services: [burst]\nusage: [{name: burst, service: burst, unit: units, free: {units: %d}, tax: %s, rates: [{price: %s}]}, ",
				committedKbit/1000, p.code, coinsPerMbit*money.coin), 1))
			w.post("/v1/billing/tax/net-prices", object{"offering": p.id(), "net": p.net})
		}
	}
	return l
}

// peak is the model of a line's running period.
type peak struct {
	since day
	kbit  int64 // a rate that it has had for two days, which is more than 5 % of any month
}

// endPeriod returns the charge of the days before one on a plan, and begins the next period.
func (s *service) endPeriod(until day) (charged []*charge) {
	if excess := s.peak.kbit - committedKbit; excess > 0 {
		first := s.peak.since.firstOfMonth()
		next := first.plusMonths(1)
		whole := coinsPerMbit * s.plan.currency.coin * amount(excess) / 1000
		if sum := s.plan.currency.share(whole, int64(until-s.peak.since), int64(next-first), true); sum > 0 {
			charged = append(charged, &charge{kind: burst, service: s.id, plan: s.plan, code: s.plan.code, exact: sum, from: until - 1, until: until})
		}
	}
	s.peak = peak{since: until}
	return charged
}

// useLeasedLine sells a burstable plan, or has a line on one run at a steady rate for the last two days.
func useLeasedLine(t *turn) string {
	plans := t.world.leased.plans[t.code]
	switch s := t.service; {
	case s == nil:
		return t.subscribeTo(plans)
	case !t.changeable():
		return ""
	case !slices.Contains(plans, s.plan):
		p := pick(t, plans, s.canTake)
		t.order(object{"action": "change_offering", "offering": p.id()})
		s.change(p, nil)
		return "change to " + p.name
	case t.home != mainRegion || s.peak.kbit > 0 || t.today < s.peak.since+3:
		return ""
	}
	l := t.world.leased
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sent++
	line, kbit := netip.AddrFrom4([4]byte{198, 18, byte(l.sent >> 8), byte(l.sent)}), 5000+t.dice.Int64N(60_000)
	t.post("/v1/subscriptions/address", object{"subscription": t.service.id, "address": line.String()}, nil)
	t.service.peak.kbit = kbit
	t.then = func() { l.export(t, line, kbit) }
	return fmt.Sprintf("run at %d kbit/s for two days", kbit)
}

// export sends a line's flows twice, and waits until the centre has their samples.
func (l *leasedLines) export(t *turn, line netip.Addr, kbit int64) {
	from, to := netip.MustParseAddr("203.0.113.10"), line
	if t.dice.IntN(2) == 0 {
		from, to = to, from
	}
	var flows []flowtest.Flow
	for end := t.world.now.Truncate(5 * time.Minute); len(flows) < 2; end = end.Add(-24 * time.Hour) {
		flows = append(flows, flowtest.Flow{From: from, To: to, Bytes: uint64(kbit) * 125 * 86400, Start: end.Add(-24 * time.Hour), End: end})
	}
	dialer := net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(l.router)}}
	conn, err := dialer.DialContext(t.world.t.Context(), "udp", net.JoinHostPort(t.world.host, "2055"))
	if err != nil {
		t.err = err
		return
	}
	defer func() { _ = conn.Close() }()
	datagram := flowtest.IPFIX(t.world.now, 0, flowtest.Templates(10), flowtest.Data(flows...))
	for range 2 {
		_, _ = conn.Write(datagram) // the wait shows whether it arrived
	}
	var got struct {
		Measured int
		Bps      int64 `json:"percentile_bps"`
	}
	for deadline := time.Now().Add(patience / 20); t.err == nil && got.Measured < 2*288 && time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		t.get("/v1/subscriptions/"+t.service.id+"/burst", &got)
	}
	t.same("the 95th percentile", got.Bps, kbit*1000)
}
