package sim

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
	"meridian/internal/testkit/sim/memstore"
)

// x4Life is an offering's allowance of a kind that the language has.
type x4Life struct {
	name string
	edit func(rng *rand.Rand, o *tariff.Offering, a *tariff.Allowance)
}

// x4Lives are all kinds of allowances. What is not said is given each day, from when the
// subscription began, and pays before money.
func x4Lives() []x4Life {
	day := &tariff.Period{Unit: tariff.Day, Count: 1}
	half := func(a *tariff.Allowance) int64 { return max(a.Amount/2, 1) }
	return []x4Life{
		{"each day", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) {}},
		{"each day of the calendar", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) { a.Anchor = tariff.Calendar }},
		{"once", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) { a.Every = nil }},
		{"once for a day", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) { a.Every, a.ValidFor = nil, day }},
		{"each day for two", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) {
			a.ValidFor = &tariff.Period{Unit: tariff.Day, Count: 2}
		}},
		{"rolling over", func(rng *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) {
			if a.Rollover = (&tariff.Rollover{Max: half(a), Add: rng.IntN(2) == 0}); !a.Rollover.Add {
				a.Rollover.Min = half(a) / 7
			}
		}},
		{"carrying overage", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) { a.CarryOverage = true }},
		{"after money", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) { a.Priority = 1 }},
		{"of money", func(rng *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) {
			a.Unit, a.Amount, a.Priority = tariff.Money, rng.Int64N(money.Micro), rng.IntN(2)
		}},
		{"shared", func(_ *rand.Rand, _ *tariff.Offering, a *tariff.Allowance) {
			a.Shared = &tariff.Shared{Pool: "family", PerChild: half(a)}
		}},
		{"sold", func(_ *rand.Rand, o *tariff.Offering, a *tariff.Allowance) {
			o.Usage = append(o.Usage, tariff.Usage{Name: "pack", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 100_000, Per: 1}}}})
			a.Every, a.ValidFor, a.SoldBy = nil, day, "pack"
		}},
		{"to which a threshold gives", func(rng *rand.Rand, o *tariff.Offering, a *tariff.Allowance) {
			act := func(do tariff.ActionKind, balance string) tariff.Threshold {
				return tariff.Threshold{Name: balance, On: o.Usage[0].Name, Metric: tariff.Used, Value: 1 + rng.Int64N(a.Amount), Recurring: true,
					Actions: []tariff.Action{{Do: do, Balance: balance, Amount: 1 + rng.Int64N(half(a))}}}
			}
			o.Thresholds = []tariff.Threshold{act(tariff.Credit, a.Name), act(tariff.Debit, tariff.MoneyBalance)}
		}},
		{"at prices of its own", func(rng *rand.Rand, o *tariff.Offering, a *tariff.Allowance) {
			a.Factor, a.Step, a.Filter.Usage = tariff.Ratio{}, 0, []string{"use"}
			o.Allowances = []tariff.Allowance{*a}
			for o.Allowances[0].RatedBy == "" {
				x4Priced(rng, o)
			}
			*a = o.Allowances[0]
		}},
	}
}

// x4Living is a region in which everybody has an allowance of a kind, by twos in an account.
func x4Living(t *testing.T, life x4Life, rounds int, edit func(o *tariff.Offering)) (*x4Edge, []journal.Entry) {
	const offerings = 12
	e := newX4Edge(t, offerings, offerings, func(i int, rng *rand.Rand, o *tariff.Offering) {
		x4Timeless(o)
		u, scale := &o.Usage[0], int64(300)
		if u.Unit == tariff.Bytes {
			scale = 50 << 20
		}
		a := tariff.Allowance{Name: "gift", Unit: u.Unit, Amount: 1 + rng.Int64N(10*scale), Every: &tariff.Period{Unit: tariff.Day, Count: 1}, Priority: -rng.IntN(2)}
		switch rng.IntN(3) {
		case 0:
			a.Factor = tariff.Ratio{Num: 1 + rng.Int64N(3), Den: 1 + rng.Int64N(3)}
		case 1:
			a.Step = 1 + rng.Int64N(60)
		}
		life.edit(rng, o, &a)
		if o.Allowances = []tariff.Allowance{a}; a.Unit == tariff.Money {
			o.Allowances[0].Factor, o.Allowances[0].Step = tariff.Ratio{}, 0
		}
		edit(o)
	})
	if life.name == "sold" { // everybody can pay for each: at other prices nobody buys others
		for i := 0; i < offerings; i += 10 {
			id := fmt.Sprintf("s%d", i)
			e.feed(feed.KindLease, id+"/more", &feed.Lease{Bucket: id + "/more", Account: id, Unit: "EUR", Epoch: 1, Granted: 1 << 50})
		}
	}
	if life.name == "shared" {
		for i := range offerings {
			id := fmt.Sprintf("s%d-child", i)
			e.feed(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: fmt.Sprintf("s%d", i), Login: id, Offering: fmt.Sprintf("o%d", i)})
			e.lines = append(e.lines, x4Line{login: id, nas: "nas"})
		}
	}
	for n := range rounds {
		e.do(&command.Tick{Clocks: []int64{e.now * 1e6}})
		for i := range offerings {
			if life.name == "sold" && (n+i*97)%700 == 0 {
				e.state.Apply(&command.Event{ID: fmt.Sprint(n, "-", i), Subscription: fmt.Sprintf("s%d", i), Usage: "pack", Quantity: 1, Event: e.now})
			}
		}
		e.live()
	}
	return e, e.ledger()
}

// live is a minute: whoever is offline begins a session, the others report, one after the other.
func (e *x4Edge) live() {
	from := e.now
	for i := range e.lines {
		l := &e.lines[i]
		e.now = from + 1 + int64(i)
		e.do(&command.Tick{Clocks: []int64{e.now * 1e6}})
		c := command.Accounting{NAS: l.nas, Login: l.login, Status: command.Interim, Event: e.now, Giga: true}
		if l.left == 0 {
			l.sessions++
			*l = x4Line{nas: l.nas, login: l.login, id: fmt.Sprintf("%s-%d", l.login, l.sessions), start: e.now, sessions: l.sessions, left: 1 + e.rng.IntN(50), pace: 1 << e.rng.IntN(24)}
			c.Status = command.Start
		} else {
			l.in, l.out = l.in+e.rng.Uint64N(uint64(l.pace)), l.out+e.rng.Uint64N(uint64(l.pace))
			if l.left--; l.left == 0 {
				c.Status, c.Cause = command.Stop, 1
			}
		}
		c.SessionID, c.Seconds, c.In, c.Out = l.id, e.now-l.start, l.in, l.out
		e.do(&c)
	}
	e.now = from + 60
}

// The same reports are rated by two regions: in one allowances bring less than they should, or
// are not there, and prices are other ones. The centre plays the first one's ledger anew: by its
// own versions it gets what each record was charged, by the right ones what the second region has
// charged in all.
func TestPlayedUsageComesToWhatTheEdgeWouldHaveCharged(t *testing.T) {
	t.Parallel()
	for _, life := range x4Lives() {
		for _, lacking := range []bool{false, true} {
			if lacking && life.name == "to which a threshold gives" {
				continue // nothing was given, and is not by a correction
			}
			t.Run(fmt.Sprintf("%s, lacking %t", life.name, lacking), func(t *testing.T) {
				x4Played(t, life, func(o *tariff.Offering) {
					x4Reprice(o)
					if o.Allowances[0].Amount = o.Allowances[0].Amount/3 + 1; lacking {
						o.Allowances = nil
					}
				})
			})
		}
	}
}

// A life that begins at any instant with the balances of then, and with sessions that had begun
// before, comes to what was charged, as it does from its beginning.
func TestALifeBeginsInItsMidst(t *testing.T) {
	t.Parallel()
	all := 0
	for n, life := range x4Lives() {
		t.Run(life.name, func(t *testing.T) {
			edge, ledger := x4Living(t, life, 3000, func(*tariff.Offering) {})
			versions, others := newX4Centre(t, edge.bodies).parts, newX4Centre(t, edge.bodies).parts
			from := (1_800_000_000 + 3600 + rand.New(rand.NewPCG(uint64(n), 3)).Int64N(40*3600)) * 1_000_000
			accounts := map[string][]*journal.Entry{}
			for i := range ledger {
				if e := &ledger[i]; strings.HasPrefix(e.Account, "s") {
					accounts[e.Account] = append(accounts[e.Account], e)
				}
			}
			records, after := 0, 0
			for account, entries := range accounts {
				number, _ := strconv.Atoi(account[1:])
				o := "o" + strconv.Itoa(number)
				if a := versions[o].Allowances[0]; a.Priority > 0 || a.RatedBy != "" || a.Shared != nil || len(versions[o].Thresholds) > 0 {
					continue // balances do not tell all of it
				}
				cut := slices.IndexFunc(entries, func(e *journal.Entry) bool { return e.At >= from })
				l := &replay.Life{Wrong: others[o], Right: others[o]}
				if !l.Begin(from/1_000_000, memstore.Totals(entries[:cut]), x4Gave(entries[:cut])) {
					t.Errorf("account %s does not tell its balances", account)
				}
				for i, e := range entries[cut:] {
					l.Tell(e, versions[o], i)
				}
				used := l.Used
				if err := l.Until(math.MaxInt64); err != nil {
					t.Fatal(err)
				}
				for i := range used {
					e := used[i].Entry
					was, is := l.Costs(e)
					if records++; !was.Same(e.Usage) || is.Price != was.Price {
						if after++; after < 4 {
							t.Errorf("record %d of %s comes to %+v\n%+v\n%+v\n%+v", e.Cut, e.Session, was, e.Usage, l.Had, versions[o].Offering)
						}
						break
					}
				}
			}
			t.Logf("%d records", records)
			if all += records; after > 0 {
				t.Errorf("%d lives do not come out", after)
			}
		})
	}
	if all < 10_000 {
		t.Errorf("%d records are too few", all)
	}
}

// x4Gave are the entries that gave each allowance first and last.
func x4Gave(entries []*journal.Entry) (out []*journal.Entry) {
	last := map[string]*journal.Entry{}
	for _, e := range entries {
		if e.Kind == journal.KindGiven && journal.ReadActed(e.Detail).Threshold == "" {
			if last[e.Bucket] == nil {
				out = append(out, e)
			}
			last[e.Bucket] = e
		}
	}
	for _, e := range out {
		if last[e.Bucket] != e {
			out = append(out, last[e.Bucket])
		}
	}
	return out
}

func x4Played(t *testing.T, life x4Life, wronged func(o *tariff.Offering)) {
	const rounds = 3000
	edge, ledger := x4Living(t, life, rounds, wronged)
	other, truth := x4Living(t, life, rounds, func(*tariff.Offering) {})
	wrong, right := newX4Centre(t, edge.bodies).parts, newX4Centre(t, other.bodies).parts
	lives := map[string]*replay.Life{}
	for i := range ledger {
		e := &ledger[i]
		if !strings.HasPrefix(e.Account, "s") {
			continue
		}
		l := lives[e.Account]
		if l == nil {
			n, _ := strconv.Atoi(e.Account[1:])
			o := "o" + strconv.Itoa(n)
			l = &replay.Life{Wrong: wrong[o], Right: right[o], Limited: true, Since: map[string]int64{e.Account: 1_800_000_000, e.Account + "-child": 1_800_000_000}}
			l.Moved = []replay.Moved{{Amount: 1 << 50}}
			if n%10 == 0 && life.name != "sold" {
				l.Moved[0].Amount = money.Micro
			}
			lives[e.Account] = l
		}
		l.Tell(e, l.Wrong, i)
	}
	got, want := map[string]money.Amount{}, map[string]money.Amount{}
	records, differ, off := 0, 0, 0
	for account, l := range lives {
		used := l.Used
		if err := l.Until(math.MaxInt64); err != nil {
			t.Fatal(err)
		}
		for i := range used {
			u := used[i].Entry.Usage
			was, is := l.Costs(used[i].Entry)
			if records++; is.Price != was.Price {
				differ++
			}
			got[account] += is.Price
			if !was.Same(u) {
				if off++; off < 2 {
					t.Errorf("%s, record %d of %s comes to %+v by its own version\n%+v\n%+v", account, u.Number, used[i].Entry.Session, was, u, l.Wrong.Offering)
				}
				break
			}
		}
	}
	for i := range truth {
		e := &truth[i]
		if e.Unit.IsMoney() && (e.Kind == journal.KindOverrun || e.Kind == journal.KindCharge && strings.HasPrefix(e.Bucket, "s")) {
			want[e.Account] += money.Amount(e.Amount)
		}
	}
	wide := 0
	for account, sum := range got {
		if sum != want[account] {
			if wide++; wide < 5 {
				t.Errorf("account %s comes to %s, the edge would have charged %s", account, sum, want[account])
			}
		}
	}
	t.Logf("%d lives, %d records, %d at another price, %d not as they were, %d come to something else", len(got), records, differ, off, wide)
}
