package collector

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/netip"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/flowrule"
	"meridian/internal/testkit/flowtest"
)

const (
	granted = 1000 * money.Micro
	cent    = money.Micro / 100
)

var (
	router  = netip.MustParseAddr("127.0.0.1")
	near    = netip.MustParseAddr(flowtest.Subscriber4)
	far     = netip.MustParseAddr("203.0.113.10")
	morning = time.Date(2027, 2, 1, 10, 0, 0, 0, time.UTC)
	known   = flowtest.Known(morning.Add(-2 * time.Minute))
)

// region is a state machine with a clock that tests move. A megabyte is free if local, 0.10 by peering and 1.00 else.
type region struct {
	testing.TB
	mu       sync.Mutex
	state    *fsm.State
	now      time.Time
	rows     uint64
	lose     int // results that the proposer does not get
	behind   error
	proposed []command.Command
}

func (r *region) View(fn func(*fsm.State)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fn(r.state)
}

func (r *region) Do(_ context.Context, c command.Command) (command.Result, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c, err := command.Decode(command.Append(nil, c))
	r.must(err)
	result := r.state.Apply(c)
	if r.lose > 0 {
		r.lose--
		return command.Result{}, errors.New("the leader died")
	}
	if result.Code != command.Refused {
		r.proposed = append(r.proposed, c)
	}
	return result, nil
}

func (r *region) must(err error) {
	if r.Helper(); err != nil {
		r.Fatal(err)
	}
}

func (r *region) apply(c command.Command) { r.View(func(s *fsm.State) { s.Apply(c) }) }

func (r *region) put(kind feed.Kind, id string, entity any) {
	body, err := feed.Encode(entity)
	r.must(err)
	r.rows++
	r.apply(&command.Feed{Rows: []feed.Row{{Number: r.rows, Kind: kind, ID: id, Version: r.rows, Body: body}}})
}

func (r *region) set(kind feed.SettingKind, key string, value any) {
	text, err := json.Marshal(value)
	if r.must(err); value == nil {
		text = nil
	}
	ref := feed.SettingRef{Kind: kind, Region: "north", Key: key}
	r.put(feed.KindOperator, ref.ID(), ref.Row(string(text)))
}

func (r *region) at(now time.Time) {
	r.View(func(*fsm.State) { r.now = now })
	r.apply(&command.Tick{Clocks: []int64{now.UnixMicro()}})
}

func (r *region) pass(d time.Duration) { r.at(r.now.Add(d)) }

func (r *region) subscribe(id, address string, attributes ...string) {
	r.put(feed.KindLease, id+"/cash", &feed.Lease{Bucket: id + "/cash", Account: id, Unit: "EUR", Epoch: 1, Granted: granted})
	r.put(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: id, Login: id, Offering: "classes", Address: address})
	if len(attributes) > 0 {
		r.set("reply-subscription", id, map[string]any{"attributes": attributes})
	}
}

func (r *region) table(key string, from time.Time, local ...string) {
	r.set(flowrule.KindTable, key, flowrule.Table{From: from.Unix(), Default: "world",
		Classes: map[string][]string{"local": append(local, "192.0.2.0/24"), "peering": {"198.51.100.0/24"}}})
}

func (r *region) offer(version uint32, more ...tariff.Usage) {
	class := func(name string, price money.Amount) tariff.Usage {
		return tariff.Usage{Name: name, Service: name, Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: tariff.Price{Amount: price, Per: 1e6}}}}
	}
	r.put(feed.KindOffering, feed.OfferingKey("classes", version), &tariff.Offering{ID: "classes", Version: version, Name: "Classes", Currency: "EUR",
		Service: "world", Services: []string{"local", "peering", tariff.BurstService},
		Usage:       append(more, class("world", 100*cent), class("peering", 10*cent), class("local", 0)),
		Reservation: tariff.Reservation{Quota: 1e6, TTLSeconds: 600}, Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Overrun: tariff.Owed})
}

// emptyRegion has an exporter whose flows are charged, and no subscriber.
func emptyRegion(t testing.TB, now time.Time, more ...tariff.Usage) *region {
	r := &region{TB: t, state: fsm.New()}
	r.apply(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	r.at(now.Add(-2 * time.Hour))
	r.apply(&command.OpenEpoch{Epoch: 1})
	r.offer(1, more...)
	r.put(feed.KindNAS, "bng", &feed.NAS{ID: "bng", Address: router.String(), Secret: []byte("s")})
	r.set(flowrule.KindExporter, "bng", flowrule.Exporter{Charge: true})
	r.table("first", now.Add(-time.Hour))
	r.at(now)
	return r
}

// newRegion has the leased line "ann", with the addresses of flowtest.Known.
func newRegion(t testing.TB, now time.Time, more ...tariff.Usage) *region {
	r := emptyRegion(t, now.Add(-10*time.Minute), more...) // flows from before a subscription are not charged
	r.subscribe("ann", flowtest.Subscriber4, "Delegated-IPv6-Prefix = 2001:db8:7::/48")
	r.at(now)
	return r
}

func (r *region) report(login string, status command.Status, start, at time.Time, bytes uint64) {
	r.at(at)
	r.apply(&command.Accounting{NAS: "bng", SessionID: login, Login: login, Status: status, Event: at.Unix(), Seconds: at.Unix() - start.Unix(),
		Out: bytes, FramedIP: flowtest.Subscriber4})
}

func (r *region) spent(account string) (micro int64) {
	r.View(func(s *fsm.State) { micro = granted - s.Account(account)[0].Available })
	return micro
}

func (r *region) paid(account string, cents int64) {
	if r.Helper(); r.spent(account) != cents*int64(cent) {
		r.Fatalf("%s has paid %d micro-units, want %d cents; counts %+v", account, r.spent(account), cents, r.counts())
	}
}

// ledger returns the entries that have been written three hours later.
func (r *region) ledger() (all []journal.Entry) {
	for range 3 {
		r.pass(time.Hour)
	}
	for _, raw := range r.state.TakeEntries() {
		e, err := journal.DecodeEntry(raw.Raw)
		r.must(err)
		all = append(all, e)
	}
	return all
}

// counts adds up those of the batches that the region has taken.
func (r *region) counts() (sum journal.FlowCounts) {
	for _, c := range r.proposed {
		if f, ok := c.(*command.Flows); ok {
			sum.Add(f.Counts)
		}
	}
	return sum
}

// node is a collector whose steps the test takes.
type node struct {
	*Collector
	r *region
}

func (r *region) node() node {
	return r.start(Config{Node: "n", StateFile: filepath.Join(r.TempDir(), "flows.state"), Step: time.Millisecond, Log: r,
		Ready: func(context.Context) error { return r.behind }, Logger: slog.New(slog.DiscardHandler),
		Time: func(time.Time) (now time.Time) {
			r.View(func(*fsm.State) { now = r.now })
			return now
		}})
}

func (r *region) start(cfg Config) node {
	n := node{New(cfg), r}
	n.refresh()
	return n
}

// hear decodes datagrams without ending the batch.
func (n node) hear(datagrams ...[]byte) node {
	n.refresh()
	for _, b := range datagrams {
		n.receive(router, b, time.Now())
	}
	n.step(n.r.Context())
	n.save()
	return n
}

// charge decodes datagrams and proposes the batch.
func (n node) charge(datagrams ...[]byte) node {
	n.hear(datagrams...).flush(n.r.Context())
	return n
}

func (n node) state() flowrule.ExporterState { return n.Status().Exporters["bng"].State }

// ipfix returns a datagram of now with the templates.
func (r *region) ipfix(sequence uint32, flows ...flowtest.Flow) []byte {
	return flowtest.IPFIX(r.now, sequence, flowtest.Templates(10), flowtest.Data(flows...))
}

// download is a flow of the class world that costs so many cents, and has just ended.
func (r *region) download(cents uint64) flowtest.Flow {
	return flowtest.Flow{From: far, To: near, Bytes: cents * 10_000, Start: r.now.Add(-time.Second), End: r.now}
}

func equal[T comparable](t testing.TB, what string, got, want T) {
	if t.Helper(); got != want {
		t.Fatalf("%s: %+v, want %+v", what, got, want)
	}
}
