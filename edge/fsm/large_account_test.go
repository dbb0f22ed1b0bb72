package fsm

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

var indexSeeds = flag.Int("index-seeds", 3, "random histories of a large account")

// company is account "a" with as many add-ons as lines. It begins on 1 July.
type company struct {
	*region
	lines   int
	granted int64
	rows    []feed.Row
	after   func(command.Command) // optional
}

// newCompany publishes the lines home and fast, and the add-ons tv and films. One promotion asks what the account
// holds, and one has a limit for the whole account.
func newCompany(t testing.TB, lines int, spread int64, debt tariff.DebtRule) *company {
	c := &company{lines: lines}
	c.region = &region{t: t, s: New(), version: map[string]uint64{}, now: instant(t, "UTC", "2027-07-01")}
	policy := command.DefaultPolicy()
	policy.RenewalSpread = spread
	c.ok(&command.Configure{Region: "north", Policy: policy, Level: command.Level})
	c.ok(&command.OpenEpoch{Epoch: 1})
	c.ok(&command.SetMode{Mode: command.Connected})
	c.tick(0)
	home, fast := monthlyPlan("home", 62*eur), monthlyPlan("fast", 93*eur)
	tv, films := monthlyPlan("tv", 31*eur), monthlyPlan("films", 31*eur, "tv")
	tv.RequiresOneOf = []string{"home", "fast"}
	home.Promotions = []tariff.Promotion{{ID: "few", Name: "Few", Kind: tariff.Discount, Amount: eur, PerPerson: 50}}
	tv.Promotions = []tariff.Promotion{{ID: "duo", Name: "Duo", Kind: tariff.CrossSell, Amount: eur, With: []string{"fast"}}}
	for _, o := range []*tariff.Offering{home, fast, tv, films} {
		o.IntoDebt = debt
		c.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	}
	return c
}

// lineID and addOnID sort the add-ons before their lines.
func lineID(i int) string  { return fmt.Sprintf("line-%05d", i) }
func addOnID(i int) string { return fmt.Sprintf("extra-%05d", i) }

func (c *company) queue(kind feed.Kind, id string, entity any) {
	body, err := feed.Encode(entity)
	if err != nil {
		c.t.Fatal(err)
	}
	c.number++
	c.version[string(kind)+id]++
	c.rows = append(c.rows, feed.Row{Number: c.number, Kind: kind, ID: id, Version: c.version[string(kind)+id], Body: body})
}

func (c *company) do(cmd command.Command) {
	c.ok(cmd)
	if c.after != nil {
		c.after(cmd)
	}
}

// send applies the queued rows, 20 in a command.
func (c *company) send() {
	for rows := range slices.Chunk(c.rows, 20) {
		c.do(&command.Feed{Rows: rows})
	}
	c.rows = nil
}

// pass moves the time, and ticks until nothing is due.
func (c *company) pass(seconds int64) {
	c.now += seconds
	for more := true; more; more = len(c.s.timers) > 0 && c.s.timers[0].due <= c.now {
		c.do(&command.Tick{Clocks: []int64{c.now * 1_000_000}})
	}
}

// passMonth goes to the first of a month, and through the spread of its renewals.
func (c *company) passMonth(day string) {
	c.pass(instant(c.t, "UTC", day) - c.now)
	for range c.s.Policy.RenewalSpread + 3 {
		c.pass(1)
	}
}

func (c *company) pay(amount int64) {
	c.granted += amount
	c.queue(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: c.granted})
	c.send()
}

func (c *company) sell(id, offering string) {
	c.queue(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: "a", Login: id, Offering: offering})
}

func (c *company) sellAll() {
	for i := range c.lines {
		c.sell(lineID(i), "home")
		c.sell(addOnID(i), "tv")
	}
	c.send()
}

func (c *company) place(id string, o feed.Order) {
	o.ID, o.Subscription = fmt.Sprint("order-", c.number), id
	c.queue(feed.KindOrder, o.ID, &o)
}

func (c *company) orderLines(o feed.Order) {
	c.pass(60)
	for i := range c.lines {
		c.place(lineID(i), o)
	}
	c.send()
}

func (c *company) served() (n int) {
	for _, sub := range c.s.subscriptionsOf("a") {
		if c.s.inStanding(sub, c.s.inForce(sub, c.now)) {
			n++
		}
	}
	return n
}

// companySteps are the life of a large account. served is how many services for each line are served after a step.
var companySteps = []struct {
	name   string
	do     func(c *company)
	served int
}{
	{"sell", func(c *company) { c.pay(int64(c.lines) * 2 * 93 * eur); c.sellAll() }, 2},
	{"renew", func(c *company) { c.passMonth("2027-08-01") }, 2},
	{"lapse", func(c *company) { c.passMonth("2027-09-01"); c.passMonth("2027-10-01") }, 0},
	{"pay too little", func(c *company) { c.pay(1) }, 0},
	{"pay the lines", func(c *company) { c.pay(int64(c.lines)*62*eur - int64(c.available())) }, 1},
	{"pay", func(c *company) { c.pay(int64(c.lines) * 1000 * eur) }, 2},
	{"change", func(c *company) { c.orderLines(feed.Order{Action: feed.ActionChange, Offering: "fast"}) }, 2},
	{"pause", func(c *company) { c.orderLines(feed.Order{Action: feed.ActionPause, To: feed.PauseHoliday}) }, 0},
	{"resume", func(c *company) { c.orderLines(feed.Order{Action: feed.ActionResume}) }, 2},
	{"bar", func(c *company) { c.orderLines(feed.Order{Action: feed.ActionBar}) }, 0},
	{"terminate", func(c *company) { c.orderLines(feed.Order{Action: feed.ActionTerminate}); c.pass(1) }, 0},
}

func TestWorkOnAnAccountGrowsInStepWithItsServices(t *testing.T) {
	allocations := func(lines int, spread int64) (counts []uint64) {
		c := newCompany(t, lines, spread, "")
		c.unrecorded = true
		for _, step := range companySteps {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			step.do(c)
			runtime.ReadMemStats(&after)
			counts = append(counts, after.Mallocs-before.Mallocs)
			c.want("served after "+step.name, c.served(), step.served*lines)
		}
		return counts
	}
	for _, spread := range []int64{0, 60} {
		small, large := allocations(60, spread), allocations(600, spread)
		for i, step := range companySteps {
			// An add-on waits for the spread renewals of its plans about log(n) times.
			if large[i] > 25*small[i] {
				t.Errorf("%s, spread %d: 60 lines take %d allocations, and 600 take %d", step.name, spread, small[i], large[i])
			}
		}
	}
}

// BenchmarkLargeAccount is the life of an account at two sizes.
func BenchmarkLargeAccount(b *testing.B) {
	for _, lines := range []int{250, 2500} {
		b.Run(fmt.Sprint(2*lines, "-services"), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				c := newCompany(b, lines, 0, "")
				for _, step := range companySteps {
					step.do(c)
				}
			}
		})
	}
}

// act does something at random to one service, or to all lines.
func (c *company) act(rng *rand.Rand, sold *int) {
	orders := []feed.Order{
		{Action: feed.ActionPause, To: feed.PauseHoliday}, {Action: feed.ActionResume}, {Action: feed.ActionResume},
		{Action: feed.ActionBar}, {Action: feed.ActionUnbar}, {Action: feed.ActionUnbar},
		{Action: feed.ActionChange, Offering: "fast"}, {Action: feed.ActionTerminate},
	}
	switch rng.IntN(8) {
	case 0:
		c.pay(rng.Int64N(int64(c.lines)*150) * eur)
	case 1:
		c.orderLines(orders[rng.IntN(len(orders)-1)])
	case 2:
		*sold++
		c.sell(fmt.Sprint([]string{"a", "z"}[rng.IntN(2)], *sold), []string{"home", "tv", "films"}[rng.IntN(3)])
	case 3:
		c.place(lineID(rng.IntN(c.lines)), orders[rng.IntN(len(orders))])
	case 4:
		c.place(addOnID(rng.IntN(c.lines)), orders[rng.IntN(len(orders))])
	case 5:
		o := monthlyPlan("home", money.Amount(31+rng.IntN(62))*eur)
		*sold++
		o.Version, o.ValidFrom = uint32(1+*sold), c.now+rng.Int64N(3*86400)
		c.queue(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	default:
		for range 1 + rng.IntN(20) {
			c.pass(86400 - c.now%86400)
			c.pass(1)
		}
	}
	c.send()
	c.pass(1)
	c.pass(1)
}

// A replica that is restored after each command has a new index. The walk over all services needs none.
func TestTheIndexOfALargeAccountChangesNoCharge(t *testing.T) {
	for seed := range uint64(*indexSeeds) {
		debt := []tariff.DebtRule{"", "", tariff.DebtAlways}[seed%3]
		indexed, walked := newCompany(t, largeAccount/2+1, 0, debt), newCompany(t, largeAccount/2+1, 0, debt)
		walked.s.large.disabled, walked.unrecorded, indexed.unrecorded = true, true, seed > 0
		dump := indexed.s.Dump()
		indexed.after = func(cmd command.Command) {
			restored, err := Load(dump)
			if err != nil {
				t.Fatal(err)
			}
			restored.Apply(cmd)
			restored.TakeEntries()
			if dump = indexed.s.Dump(); !slices.Equal(restored.Dump(), dump) {
				t.Fatalf("seed %d: a restored replica differs after %T", seed, cmd)
			}
		}
		var results [2][]string
		for i, c := range []*company{indexed, walked} {
			rng, sold := rand.New(rand.NewPCG(seed, 1)), 0
			c.pay(int64(c.lines) * 150 * eur)
			c.sellAll()
			for step := range 30 {
				c.act(rng, &sold)
				results[i] = append(results[i], c.results(step)...)
			}
		}
		indexed.want("indexes", len(indexed.s.large.of), 1)
		for i, got := range results[0] {
			if got != results[1][i] {
				t.Errorf("seed %d: got %s, but the walk gives %s", seed, got, results[1][i])
				break
			}
		}
	}
}

// results says of each service what it has cost, and whether it is served.
func (c *company) results(step int) (list []string) {
	net := map[string]int64{}
	for _, e := range c.entries {
		switch e.Kind {
		case journal.KindRecurring, journal.KindOwed:
			net[e.Subscription] += e.Amount
		case journal.KindCredit:
			net[e.Subscription] -= e.Amount
		default:
		}
	}
	for _, sub := range c.s.subscriptionsOf("a") {
		served := c.s.inStanding(sub, c.s.inForce(sub, c.now))
		list = append(list, fmt.Sprintf("step %d, %s: cost %d, served %v", step, sub.ID, net[sub.ID], served))
	}
	return list
}
