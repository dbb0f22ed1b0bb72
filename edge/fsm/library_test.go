package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/deploy/catalog"
	"meridian/edge/command"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// onAccount is the money of who has no starting balance: more than is used.
const onAccount = 100_000 * eur

// play is a sheet's offerings in a region, with the events of a file.
type play struct {
	*region
	offerings []tariff.Offering
	money     map[string]money.Amount // by subscription, in all
	accounts  map[string]string       // by subscription, where one is named
	open      map[string]int64        // sessions that go on: when they began
	used      map[string]int64        // and what they have used
	seen      int                     // entries
}

// newPlay founds a region shortly before the first event, with a NAS for each service.
func newPlay(t testing.TB, offerings []tariff.Offering, balances []trial.Balance, from int64) *play {
	p := &play{region: &region{t: t, s: New(), version: map[string]uint64{}, now: from - 10}, offerings: offerings,
		money: map[string]money.Amount{}, accounts: map[string]string{}, open: map[string]int64{}, used: map[string]int64{}}
	p.ok(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	p.ok(&command.OpenEpoch{Epoch: 1})
	p.ok(&command.SetMode{Mode: command.Connected})
	p.tick(0)
	for i := range offerings {
		o := &offerings[i]
		if err := o.Publishable(); err != nil {
			t.Fatal(err)
		}
		p.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
		p.limits(o)
	}
	for i, service := range append([]string{""}, offerings[0].Services...) {
		p.feed(feed.KindNAS, "nas/"+service, &feed.NAS{ID: "nas/" + service, Address: fmt.Sprint("127.0.2.", i+1), Vendor: "generic", Service: service})
	}
	for _, b := range balances {
		n, err := sheet.ParseQuantity(b.Value, tariff.Money)
		if err != nil {
			t.Fatal(err)
		}
		p.money[b.Subscription] = money.Amount(n)
	}
	return p
}

// account is a subscription's: those that share a pool are of one account.
func (p *play) account(sub string) string {
	for i := range p.offerings {
		for _, a := range p.offerings[i].Allowances {
			if a.Shared != nil {
				return "a"
			}
		}
	}
	return cmp.Or(p.accounts[sub], "a/"+sub)
}

func (p *play) pay(sub string, more money.Amount) {
	p.money[sub] += more
	a := p.account(sub)
	p.feed(feed.KindLease, a+"/cash", &feed.Lease{Bucket: a + "/cash", Account: a, Unit: journal.Unit(p.offerings[0].Currency), Epoch: 1, Granted: int64(p.money[sub])})
}

// reach moves region time to an instant, in steps by which everything comes in its order.
func (p *play) to(at int64) {
	for p.now < at {
		p.tick(min(at-p.now, 6*3600))
		p.apply(&command.Acked{Epoch: 1, Seq: p.s.Seq, Hash: p.s.Head})
	}
	p.tick(0)
}

func (p *play) offering(e *trial.Event) *tariff.Offering {
	for i := range p.offerings {
		if p.offerings[i].ID == e.Offering {
			return &p.offerings[i]
		}
	}
	return &p.offerings[0]
}

func (p *play) order(id, sub string, o feed.Order) {
	o.ID, o.Subscription, o.NotBefore, o.Epoch = id, sub, p.now, 1
	p.feed(feed.KindOrder, id, &o)
}

// event carries out one event and tells what it and what fell due before it came to.
func (p *play) event(i int, e *trial.Event) string {
	at := seconds(p.t, e.Start)
	if at < p.now {
		p.t.Fatalf("event %d is of %s, and one before it lasted longer: sort them", i, e.Start)
	}
	p.to(at)
	id := fmt.Sprint("e", i)
	switch e.Event {
	case "activate":
		if e.Account != "" {
			p.accounts[e.Subscription] = e.Account
		}
		if _, given := p.money[e.Subscription]; !given {
			p.money[e.Subscription] = onAccount
		}
		p.pay(e.Subscription, 0)
		row := feed.Subscription{ID: e.Subscription, Account: p.account(e.Subscription), Login: e.Subscription, Offering: p.offering(e).ID}
		if e.Since != "" {
			row.Since = seconds(p.t, e.Since)
		}
		if e.Born != "" {
			row.Birthday = e.Born[len("2006-"):]
		}
		p.feed(feed.KindSubscription, e.Subscription, &row)
	case "cancel":
		p.order(id, e.Subscription, feed.Order{Action: feed.ActionTerminate})
	case "top-up":
		n, _ := sheet.ParseQuantity(e.Quantity, tariff.Money)
		p.pay(e.Subscription, money.Amount(n))
		p.order(id, e.Subscription, feed.Order{Action: feed.ActionTopUp, Payment: id, Amount: money.Amount(n)})
	case "":
		if said := p.use(id, e, at); said != "" {
			return said
		}
	}
	p.ok(&command.CutAll{Limit: 100})
	p.tick(0)
	p.reloaded()
	return p.came()
}

// use sells an event, or reports a session: of one that goes on, what was used since.
func (p *play) use(id string, e *trial.Event, at int64) (refused string) {
	o := p.offering(e)
	u := &o.Usage[0]
	for i := range o.Usage {
		if o.Usage[i].Name == e.Usage {
			u = &o.Usage[i]
		}
	}
	n := int64(1)
	if e.Quantity != "" {
		var err error
		text, goes := strings.CutPrefix(e.Quantity, "-")
		if n, err = sheet.ParseQuantity(text, u.Unit); err != nil {
			p.t.Fatal(err)
		}
		if goes {
			n = -n
		}
	}
	if u.Sold() {
		c := &command.Event{ID: id, Subscription: e.Subscription, Usage: u.Name, Quantity: n, Parts: u.Unit.Scale() > 1, Event: at, Destination: e.Destination}
		if c.Weighed = e.Weight != ""; c.Weighed {
			c.Weight, _ = sheet.ParseQuantity(e.Weight, tariff.Events)
		}
		res := p.apply(c)
		if res.Code != command.OK {
			return "not served"
		}
		return ""
	}
	id = cmp.Or(e.Session, id)
	nas := "nas/" + u.Service
	report := func(status command.Status) {
		a := &command.Accounting{NAS: nas, SessionID: id, Login: e.Subscription, Status: status, Event: p.now, Seconds: p.now - p.open[id], Giga: true, Called: e.Destination}
		if u.Unit == tariff.Bytes {
			a.Out = uint64(p.used[id])
		}
		p.ok(a)
	}
	if _, on := p.open[id]; !on {
		res := p.apply(&command.Reserve{NAS: nas, Key: ReserveKey(nas, id, "", "", e.Subscription), SessionID: id, Login: e.Subscription, Called: e.Destination})
		if res.Code != command.OK {
			return "not served"
		}
		p.open[id] = at
		report(command.Start)
	}
	end := at
	if e.End != "" {
		end = seconds(p.t, e.End)
	} else if u.Unit == tariff.Seconds {
		end = at + n
	}
	before := p.used[id]
	for p.now < end { // a NAS reports at least so often
		p.tick(min(end-p.now, 600))
		p.used[id] = before + n*(p.now-at)/(end-at)
		if p.now < end {
			report(command.Interim)
		}
	}
	p.used[id] = before + n
	if e.Session != "" {
		report(command.Interim)
	} else {
		report(command.Stop)
	}
	return ""
}

// came is what the entries since the last event came to, by balance.
func (p *play) came() string {
	sums := map[string]int64{}
	for _, e := range p.entries[p.seen:] {
		name := tariff.MoneyBalance
		if b := p.s.buckets.get(e.Bucket); b != nil && b.Made != nil {
			name = b.Made.Allowance
		}
		switch e.Kind {
		case journal.KindCharge, journal.KindRecurring, journal.KindOneTime:
			sums[name] += e.Amount
		case journal.KindRefund, journal.KindCredit:
			sums[name] -= e.Amount
		case journal.KindBonus:
			sums[name+" given"] += e.Amount
		case journal.KindOverrun, journal.KindOwed:
			sums["overrun"] += e.Amount
		case journal.KindQuarantine:
			p.t.Errorf("%s: %s", e.Kind, e.Detail)
		}
	}
	p.seen = len(p.entries)
	return told(sums)
}

// tried is what the trial's results of one event come to, the same way.
func tried(t testing.TB, rows []trial.Rated) string {
	sums := map[string]int64{}
	amount := func(text string, unit tariff.Unit) int64 {
		n, err := sheet.ParseQuantity(strings.TrimPrefix(text, "-"), unit)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(text, "-") {
			return -n
		}
		return n
	}
	for _, r := range rows {
		if r.Barred != "" && r.Event == "" {
			return "not served"
		}
		for _, x := range r.Payments {
			sums[x.Balance] += x.Counts
		}
		for _, x := range r.Promotions {
			if x.Gives != "" {
				sums[x.Gives+" given"] += amount(x.Amount, tariff.Money)
			}
		}
		if r.Overrun != "" {
			sums["overrun"] += amount(r.Overrun, tariff.Money)
		}
	}
	return told(sums)
}

func seconds(t testing.TB, text string) int64 {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return at.Unix()
}

// activated puts an activation before the first event of each subscription that has none.
func activated(events []trial.Event) (out []trial.Event) {
	known := map[string]bool{}
	for _, e := range events {
		e.Subscription = cmp.Or(e.Subscription, "sub")
		if !known[e.Subscription] && e.Event != "activate" {
			out = append(out, trial.Event{Event: "activate", Subscription: e.Subscription, Offering: e.Offering, Start: e.Start})
		}
		known[e.Subscription] = true
		out = append(out, e)
	}
	for i := range out {
		out[i].Line = i
	}
	return out
}

// together has time pass for all subscriptions with each event, as it does in a region. What
// that brings belongs to the event.
func together(events []trial.Event) (out []trial.Event) {
	var live []string
	for _, e := range events {
		for _, sub := range live {
			out = append(out, trial.Event{Event: "renew", Line: e.Line, Subscription: sub, Start: e.Start})
		}
		switch e.Event {
		case "activate":
			live = append(live, e.Subscription)
		case "cancel":
			live = slices.DeleteFunc(live, func(sub string) bool { return sub == e.Subscription })
		}
		out = append(out, e)
	}
	return out
}

// same plays events at the edge and in a trial, and compares what each came to.
func same(t *testing.T, offerings []tariff.Offering, balances []trial.Balance, events []trial.Event) (all []string) {
	t.Helper()
	events = activated(events)
	x, err := trial.New(offerings, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := x.Start("balances", balances); err != nil {
		t.Fatal(err)
	}
	rated, err := x.Rate("events", together(events), why.Language(""))
	if err != nil {
		t.Fatal(err)
	}
	of := make([][]trial.Rated, len(events))
	for _, r := range rated {
		of[r.Line] = append(of[r.Line], r)
	}
	p := newPlay(t, offerings, balances, seconds(t, events[0].Start))
	for i := range events {
		want, got := tried(t, of[i]), p.event(i, &events[i])
		if want != got {
			t.Errorf("event %d, %+v:\nthe trial says %q\nthe edge       %q", i, events[i], want, got)
		}
		all = append(all, got)
	}
	return all
}

// Each offering of the library charges at the edge, by each row of its usage and its life,
// what `meridian rate` says, which deploy/catalog holds against sums computed independently.
func TestLibraryAtTheEdge(t *testing.T) {
	files, err := fs.Sub(catalog.Library, "library")
	if err != nil {
		t.Fatal(err)
	}
	sheets, err := fs.Glob(files, "*.yaml")
	if err != nil || len(sheets) != 17 {
		t.Fatalf("sheets %v, %v; want 17", sheets, err)
	}
	read := func(t *testing.T, name string) []byte {
		data, err := fs.ReadFile(files, name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		return data
	}
	for _, name := range sheets {
		for _, kind := range []string{"usage", "life"} {
			name := strings.TrimSuffix(name, ".yaml")
			t.Run(name+"/"+kind, func(t *testing.T) {
				t.Parallel()
				offerings, err := sheet.Read(name+".yaml", read(t, name+".yaml"), files)
				if err != nil {
					t.Fatal(err)
				}
				for i := range offerings {
					offerings[i].Version, offerings[i].TZData = 1, zones.Latest
				}
				events, err := trial.ReadUsage(name, read(t, name+"."+kind+".csv"))
				if err != nil {
					t.Fatal(err)
				}
				in := &trial.Input{}
				if data := read(t, name+".balances.csv"); data != nil && kind == "usage" {
					if in.Balances, err = trial.ReadBalances(name, data); err != nil {
						t.Fatal(err)
					}
				}
				if all := same(t, offerings, in.Balances, events.Usage); kind == "usage" && strings.Join(all, "") == "" {
					t.Error("no row of the usage comes to anything")
				}
			})
		}
	}
}

// Allowances of every period and anchor are given at the same instants in a trial, whoever
// begins when; and so is what is valid for a time.
//
//meridian:deep
func TestAllowancesArePeriodicAlike(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(11, 4))
	one := func(unit tariff.PeriodUnit, most int) tariff.Period {
		return tariff.Period{Unit: unit, Count: 1 + rng.IntN(most)}
	}
	paid := map[tariff.PeriodUnit]int{}
	for run := range 80 {
		o := perMinute()
		o.Zone, o.TZData = "Europe/Berlin", zones.Latest
		every := []tariff.Period{one(tariff.Day, 40), one(tariff.Week, 5), one(tariff.HalfMonth, 1), one(tariff.Month, 4), one(tariff.Year, 2)}[rng.IntN(5)]
		a := tariff.Allowance{Name: "free", Unit: tariff.Seconds, Amount: 60 + rng.Int64N(100), Every: &every, Anchor: []tariff.Anchor{"", tariff.Calendar}[rng.IntN(2)]}
		switch {
		case every.Unit == tariff.HalfMonth:
			a.Anchor = tariff.Calendar
		case rng.IntN(4) == 0:
			a.Every, a.ValidFor, a.Anchor = nil, &every, ""
		case rng.IntN(3) == 0:
			a.Rollover = &tariff.Rollover{Max: rng.Int64N(100), Add: true}
		}
		o.Allowances = []tariff.Allowance{a}
		if err := o.Validate(); err != nil {
			t.Fatal(err)
		}
		at := int64(t0) + rng.Int64N(400*86400)
		events := []trial.Event{{Event: "activate", Subscription: "sub", Start: instantOf(at)}}
		for range 25 {
			at += 40 + rng.Int64N(12*86400)
			events = append(events, trial.Event{Subscription: "sub", Start: instantOf(at), Quantity: fmt.Sprint(1 + rng.Int64N(40))})
		}
		all := same(t, []tariff.Offering{*o}, nil, events)
		if t.Failed() {
			t.Fatalf("run %d: %+v every %+v", run, a, every)
		}
		paid[every.Unit] += strings.Count(strings.Join(all, ", "), "free")
	}
	if len(paid) != 5 || slices.Min(slices.Collect(maps.Values(paid))) < 10 {
		t.Errorf("the allowance paid %v times: too seldom", paid)
	}
}

func instantOf(at int64) string { return time.Unix(at, 0).UTC().Format(time.RFC3339) }
