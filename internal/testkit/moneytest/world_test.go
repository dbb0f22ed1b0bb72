package moneytest

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	_ "time/tzdata" // the machine may have none
)

const mainRegion, otherRegion = "main", "south"

// round is an instant at which sequences may take a step.
type round struct {
	at     time.Time
	cut    bool   // the main region is cut off from this round until the next one has begun
	ending ending // of the outage before this round
}

// calendar is what the sequences of a run share.
type calendar struct {
	rounds []round
	taxes  taxTable
	seed   uint64 // of the catalog
	span   int    // in days
}

// zone has daylight saving.
const zone = "Europe/Berlin"

func berlin() *time.Location {
	location, _ := time.LoadLocation(zone) // it is embedded
	return location
}

// Each round has a time of day of its own, because an anniversary keeps that of its sale, and the sandbox's clock runs
// during a round. A round begins and ends shortly before other rounds' times.
const (
	slotMinutes = 20
	roundBegins = -25 * time.Minute
	roundEnds   = 75 * time.Minute // long enough for a final invoice and the hourly collections
)

// slots orders the times of day so that two rounds of one day do not overlap.
func slots(dice *rand.Rand, days []int) []int {
	all := dice.Perm(len(days))
	for i := 1; i < len(days); i++ {
		if days[i] != days[i-1] {
			continue
		}
		slices.Sort(all[i-1 : i+1])
		if time.Duration(all[i]-all[i-1])*slotMinutes*time.Minute <= roundEnds-roundBegins {
			return slots(dice, days)
		}
	}
	return all
}

// newCalendar spreads rounds over some days of 2028. Often there are several on one day.
func newCalendar(seed uint64, span int) calendar {
	dice := rand.New(rand.NewPCG(seed, 0))
	first := dayOf(time.Date(2028, time.January, 2, 0, 0, 0, 0, time.UTC))
	c := calendar{seed: seed, span: span, taxes: taxTable{{"STD", 0, 19_000}, {"LOW", 0, 7_000}}}
	for i, r := range []rate{16_000, 9_975, 21_000, 5_500, 19_000} {
		c.taxes = append(c.taxes, taxRate{[]string{"STD", "LOW"}[i%2], first + day(3+(span*i+dice.IntN(span))/5), r})
	}
	days := dice.Perm(span)[:rounds]
	for i := 1; i < rounds; i += 3 {
		days[i] = days[i-1]
	}
	slices.Sort(days)
	for i := 2; i < len(c.taxes); i++ { // a new rate needs three days of notice
		c.taxes[i].from = max(c.taxes[i].from, first+day(days[0]+i+2))
	}
	for i, slot := range slots(dice, days) {
		year, month, date := (first + day(days[i])).time().Date()
		c.rounds = append(c.rounds, round{at: time.Date(year, month, date, 4, 1+slot*slotMinutes, 0, 0, berlin())})
	}
	// An outage ends within its month, so that no billing run waits for it.
	for i, outages := 3, ending(0); i < rounds-2; i++ {
		if c.rounds[i].at.Month() == c.rounds[i+2].at.Month() && dice.IntN(6) == 0 {
			c.rounds[i].cut, c.rounds[i+1].cut = true, true
			c.rounds[i+2].ending = outages % endings
			i, outages = i+2, outages+1
		}
	}
	return c
}

// world is a sandbox with two regions and the plans. The main region reaches the centre through a relay.
type world struct {
	*sandbox
	plans       map[string][]*plan // by currency
	addOns      map[string][]*plan // by currency
	bundles     map[string][]*plan // by currency
	slaPolicies map[string]string  // by currency
	regions     int
	launched    day // when the promotions gave the plans a new version
	link        *relay
	leased      *leasedLines
	peers       *peers
	now         time.Time
	cut         bool
	restored    bool     // clerks then confirm their payments, whose amounts may by chance be a voucher's
	opened      sync.Map // of account ids
}

func newWorld(t *testing.T, c calendar) *world {
	w := &world{sandbox: newSandbox(t, c.rounds[0].at.Add(-2*time.Hour)), plans: map[string][]*plan{}, slaPolicies: map[string]string{}, regions: 2}
	w.launched = dayOf(c.rounds[0].at)
	w.post("/v1/regions", object{"name": otherRegion})
	w.connectThroughRelay()

	for _, x := range c.taxes {
		request := object{"code": x.code, "percent": fmt.Sprintf("%d.%03d%%", x.rate/1000, x.rate%1000)}
		if x.from != 0 {
			request["from"] = x.from.String()
		}
		w.post("/v1/taxes", request)
	}
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	w.post("/v1/nas", object{"id": "hotspot", "region": mainRegion, "address": w.host, "vendor": "mikrotik", "secret": forecastSecret})
	w.peers = newPeers(w.sandbox)
	var cash []object
	w.bundles, w.addOns = map[string][]*plan{}, map[string][]*plan{}
	dice := rand.New(rand.NewPCG(c.seed, 4))
	for _, money := range currencies() {
		cash = append(cash, object{"currency": money.code, "amount": "0"})
		w.plans[money.code] = append(plans(money), randomPlans(dice, money, dayOf(c.rounds[0].at), dayOf(c.rounds[rounds-1].at))...)
		w.addSLAPolicy(money)
		w.bundles[money.code] = bundles(w.plans[money.code])
		w.addOns[money.code] = addOns(dice, slices.Concat(w.plans[money.code], w.bundles[money.code]))
		w.publish(slices.Concat(w.plans[money.code], w.bundles[money.code], w.addOns[money.code]))
		w.publish([]*plan{unsoldPlan(money)})
		w.launchPromotions(money)
	}
	w.leased = newLeasedLines(w)
	w.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	w.post("/v1/collections/policies", object{"class": "standard", "active": true, "minimum": "0",
		"steps": []object{{"days": lateDays, "action": "late_fee", "percent": fmt.Sprint(latePercent)}}})
	w.post("/v1/emergency-credit", object{
		"currency": "EUR", "per_account": emergencyLimit, "per_staff": 1_000_000 * whole,
		"per_region": 1_000_000 * whole, "days": emergencyDays,
	})
	w.post("/v1/own-fields", object{"key": "port", "of": "service", "kind": "text", "name": "Port"})
	w.post("/v1/cash/shifts", object{"desk": "front", "float": cash})
	return w
}

// publish publishes plans with all their versions.
func (s *sandbox) publish(plans []*plan) {
	var files []string
	for _, p := range plans {
		for _, v := range p.versions {
			files = append(files, p.withParts(p.yaml(v)))
		}
	}
	s.post("/v1/offerings", strings.Join(files, "---\n"))
	for _, p := range plans {
		if p.net {
			s.post("/v1/billing/tax/net-prices", object{"offering": p.id(), "net": true})
		}
	}
}

func (w *world) connectThroughRelay() {
	w.stop()
	centre := w.host + ":7000"
	w.link = newRelay(w.sandbox, centre)
	w.edit("node.yaml", centre, w.link.Addr().String())
	w.up()
	w.awaitLinks(w.regions)
}

// slaPenalty is in coins.
const slaPenalty = 6000

// addSLAPolicy adds a policy that is breached five minutes after a ticket is opened.
func (w *world) addSLAPolicy(money currency) {
	var targets []object
	for _, priority := range []string{"low", "normal", "high", "urgent"} {
		targets = append(targets, object{"priority": priority, "response_minutes": 5, "resolution_minutes": 600,
			"around_the_clock": true, "response_penalty": slaPenalty * money.coin})
	}
	var policy struct{ ID string }
	c := w.client()
	c.post("/v1/sla-policies", object{"name": money.code, "currency": money.code, "targets": targets, "tax_code": noTax,
		"calendar": object{"weekend": []string{}, "holidays": []string{}, "from_hour": 0, "until_hour": 24}}, &policy)
	w.must(c.err)
	w.slaPolicies[money.code] = policy.ID
}

// open creates an account and its customer, unless they exist.
func (w *world) open(c *client, a *account) {
	if _, exists := w.opened.LoadOrStore(a.id, true); !exists {
		c.post("/v1/customers", object{"id": a.id, "kind": "individual", "name": a.id}, nil)
		c.post("/v1/accounts", object{"id": a.id, "customer": a.id, "currency": a.code}, nil)
		if !a.strict {
			c.post("/v1/accounts/"+a.id+"/collection-holds", object{"reason": "a good customer"}, nil)
		}
	}
}

// node returns a client of a region's node.
func (w *world) node(region string) *client {
	port := map[string]string{mainRegion: "8090", otherRegion: "8190"}[region]
	return &client{url: "http://" + net.JoinHostPort(w.host, port), token: w.token}
}

func (w *world) moveTo(at time.Time) {
	request := object{"to": at.Format(time.RFC3339)}
	if w.now = at; w.cut {
		request["without"] = []string{mainRegion}
	}
	w.advance(request)
}

// setCut cuts the main region off, or connects it again.
func (w *world) setCut(cut bool) {
	w.cut = cut
	w.link.block(cut)
	w.awaitLinks(w.regions - count(cut))
}

func (w *world) awaitOutage(node *client) {
	w.await("the region to notice the outage", func() bool {
		var status struct{ Mode string }
		node.get("/status", &status)
		return node.err != nil || status.Mode != "connected"
	})
}

func (w *world) awaitLinks(want int) {
	w.await("the regions' links", func() bool {
		var list struct {
			Regions []struct{ Link struct{ Connected bool } }
		}
		w.client().get("/v1/regions", &list)
		var n int
		for _, r := range list.Regions {
			n += count(r.Link.Connected)
		}
		return n == want
	})
}

// relay passes TCP connections on, unless it is blocked.
type relay struct {
	net.Listener
	mu      sync.Mutex
	blocked bool
	open    []net.Conn
}

func newRelay(s *sandbox, to string) *relay {
	listener, err := new(net.ListenConfig).Listen(s.t.Context(), "tcp", s.host+":0")
	s.must(err)
	r := &relay{Listener: listener}
	s.t.Cleanup(func() { _ = r.Close() })
	go func() {
		for in, err := r.Accept(); err == nil; in, err = r.Accept() {
			r.pass(in, to)
		}
	}()
	return r
}

func (r *relay) pass(in net.Conn, to string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.blocked {
		_ = in.Close()
		return
	}
	out, err := net.Dial("tcp", to)
	if err != nil {
		_ = in.Close()
		return
	}
	r.open = append(r.open, in, out)
	for _, ends := range [][2]net.Conn{{in, out}, {out, in}} {
		go func() {
			_, _ = io.Copy(ends[0], ends[1])
			_ = ends[0].Close()
		}()
	}
}

func (r *relay) block(blocked bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, conn := range r.open {
		_ = conn.Close()
	}
	r.blocked, r.open = blocked, nil
}
