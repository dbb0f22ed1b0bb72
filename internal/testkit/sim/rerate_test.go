package sim

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/rerating"
	"meridian/central/core/statements/statement"
	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
	"meridian/internal/pure/why"
)

// oneDay is a component's period in these runs.
var oneDay = &tariff.Period{Unit: tariff.Day, Count: 1}

// perDay is data at a price a GB, counted by day.
func perDay(price money.Amount) tariff.Offering {
	return tariff.Offering{
		ID: "wrong", Name: "Wrong", Currency: "EUR", ValidFrom: epochStart.Unix() - 1, Service: "internet",
		Usage:       []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Every: oneDay, Rates: []tariff.Rate{{Price: tariff.Price{Amount: price, Per: perGB}}}}},
		Reservation: tariff.Reservation{Quota: perGB / 10, TTLSeconds: 3600},
		Profile:     tariff.Profile{SessionLimit: 2, InterimSeconds: 600}, Overrun: tariff.Owed,
	}
}

func with(o tariff.Offering, edit func(u *tariff.Usage)) tariff.Offering {
	o.Usage = slices.Clone(o.Usage)
	o.Usage[0].Rates = slices.Clone(o.Usage[0].Rates)
	edit(&o.Usage[0])
	return o
}

func bySession(u *tariff.Usage) { u.Counted, u.Every = "", nil }

func bounded(free int64) func(*tariff.Usage) {
	return func(u *tariff.Usage) { u.Free.Units, u.MaxPeriod = free, 6_000_000 }
}

func dearest(u *tariff.Usage) { u.Counted, u.Every, u.MaxEvent = "", nil, 900_000 }

// falls is a price that is less for all usage beyond half a gigabyte.
func falls(u *tariff.Usage) {
	u.Rates = []tariff.Rate{{Mode: tariff.Volume, Fee: 7, Tiers: []tariff.Tier{{UpTo: perGB / 2, Price: tariff.Price{Amount: 1_900_001, Per: perGB}}, {Price: tariff.Price{Amount: 700_000, Per: perGB}}}}}
}

// allowing is a price with octets that are free each day.
func allowing(octets int64) tariff.Offering {
	o := with(perDay(2_000_003), bySession)
	o.Allowances = []tariff.Allowance{{Name: "daily", Unit: tariff.Bytes, Amount: octets, Every: oneDay, Anchor: tariff.Calendar}}
	return o
}

// kept is an offering with another allowance.
func kept(o tariff.Offering, edit func(a *tariff.Allowance)) tariff.Offering {
	o.Allowances = slices.Clone(o.Allowances)
	edit(&o.Allowances[0])
	return o
}

// giving has each session that reaches a threshold bring something, once it has used much.
func giving(o tariff.Offering, balance string, amount int64) tariff.Offering {
	o.Thresholds = []tariff.Threshold{{Name: "much", On: "data", Metric: tariff.Used, Value: perGB / 4, Recurring: true,
		Actions: []tariff.Action{{Do: tariff.Credit, Balance: balance, Amount: amount}}}}
	return o
}

func late(a *tariff.Allowance) { a.Priority = 1 }

func ofMoney(a *tariff.Allowance) { a.Unit = tariff.Money }

// Two centres live through the same days: one sold a wrong version and corrects it, the
// other had the right one from the start. In the end everybody has, and owes, the same to the
// micro-unit, a second run corrects nothing, each correction can be asked why, and what
// must always hold does.
func TestRerateComesToWhatTheRightVersionWouldHaveCharged(t *testing.T) {
	t.Parallel()
	least := func(min money.Amount) func(*tariff.Usage) { return func(u *tariff.Usage) { u.MinPeriod = min } }
	once := kept(allowing(perGB/5), func(a *tariff.Allowance) { a.Every, a.Anchor = nil, "" })
	for n, c := range []struct {
		name         string
		wrong, right tariff.Offering
	}{
		{"a lower price and minimum", with(perDay(2_000_003), least(11_000_000)), with(perDay(1_000_000), least(4_500_000))},
		{"a higher price, the same minimum", with(perDay(1_000_000), least(4_500_000)), with(perDay(1_700_001), least(4_500_000))},
		{"a minimum too much", with(perDay(1_000_000), least(4_500_000)), perDay(1_000_000)},
		{"free units that lacked, up to a maximum", with(perDay(2_000_003), bounded(0)), with(perDay(1_500_000), bounded(perGB))},
		{"a minimum that lacked", perDay(1_000_000), with(perDay(1_000_000), least(4_500_000))},
		{"free units too much, up to a maximum", with(perDay(1_500_000), bounded(perGB)), with(perDay(2_000_003), bounded(0))},
		{"a session up to a maximum", with(perDay(2_000_003), dearest), with(perDay(1_000_000), dearest)},
		{"volume tiers by session instead of a price", with(perDay(2_000_003), bySession), with(with(perDay(0), bySession), falls)},
		{"a price by session instead of volume tiers", with(with(perDay(0), bySession), falls), with(perDay(900_001), bySession)},
		{"volume tiers by day instead of a price", perDay(2_000_003), with(perDay(0), falls)},
		{"a price by day instead of volume tiers", with(perDay(0), falls), perDay(900_001)},
		{"a greater allowance", allowing(perGB / 5), allowing(perGB / 2)},
		{"an allowance too much", allowing(perGB / 5), with(perDay(2_000_003), bySession)},
		{"a lesser allowance", allowing(perGB / 2), allowing(perGB / 5)},
		{"an allowance that lacked", with(perDay(2_000_003), bySession), allowing(perGB / 5)},
		{"what is left is kept", allowing(perGB / 5), kept(allowing(perGB/5), func(a *tariff.Allowance) { a.Rollover = &tariff.Rollover{Min: perGB / 2, Max: perGB} })},
		{"what is used ahead", allowing(perGB / 5), kept(allowing(perGB/5), func(a *tariff.Allowance) { a.CarryOverage = true })},
		{"once instead of each day", allowing(perGB), kept(allowing(3*perGB), func(a *tariff.Allowance) { a.Every, a.Anchor = nil, "" })},
		{"after money, and more", kept(allowing(perGB/5), late), kept(allowing(perGB/2), late)},
		{"a bonus each day that lacked, and a price", perDay(2_000_003), kept(with(allowing(700_000), func(u *tariff.Usage) { u.Rates[0].Price.Amount = 1_000_000 }), ofMoney)},
		{"a lesser price beside a bonus", kept(allowing(300_000), ofMoney), kept(with(allowing(300_000), func(u *tariff.Usage) { u.Rates[0].Price.Amount = 1_000_000 }), ofMoney)},
		{"a greater allowance, to which a threshold gives", giving(allowing(perGB/5), "daily", perGB/10), giving(allowing(perGB/2), "daily", perGB/10)},
		{"an allowance after money, to which a threshold gives", giving(kept(allowing(perGB/5), late), "money", 100_003), giving(kept(allowing(perGB/2), late), "money", 100_003)},
		{"shared", allowing(perGB / 5), kept(allowing(perGB/2), func(a *tariff.Allowance) { a.Shared = &tariff.Shared{Pool: "all", PerChild: perGB / 3} })},
		{"by day instead of by session", with(with(perDay(2_000_003), bySession), dearest), with(perDay(2_000_003), bounded(perGB/3))},
		{"an allowance and a minimum instead of a price by session", with(perDay(2_000_003), bySession), with(allowing(perGB/5), func(u *tariff.Usage) { u.Counted, u.Every, u.MinPeriod = tariff.ByPeriod, oneDay, 4_500_000 })},
		{"by session instead of by day", with(perDay(2_000_003), bounded(perGB/3)), with(with(perDay(2_000_003), bySession), dearest)},
		{"a minimum by day instead of a price by session", with(perDay(2_000_003), bySession), with(perDay(1_000_000), least(4_500_000))},
		{"a minimum of two days, up to a maximum, instead of a price by session", with(perDay(2_000_003), bySession), with(perDay(1_000_000), func(u *tariff.Usage) {
			u.Every, u.MinPeriod, u.MaxPeriod = &tariff.Period{Unit: tariff.Day, Count: 2}, 3_700_000, 4_000_000
		})},
		{"a minimum by the week, which had begun before the offering, instead of a price by session", with(perDay(2_000_003), bySession), with(perDay(1_000_000), func(u *tariff.Usage) {
			u.Every, u.MinPeriod = &tariff.Period{Unit: tariff.Week, Count: 1}, 14_500_000
		})},
		{"a price by session instead of a minimum by day", with(perDay(1_000_000), least(4_500_000)), with(perDay(2_000_003), bySession)},
		{"free nights that lacked", with(perDay(2_000_003), bySession), with(with(windows(perDay(2_000_003)), bySession), cheapAt("night", 0))},
		{"cheap noons that lacked, by day", perDay(2_000_003), with(windows(perDay(2_000_003)), cheapAt("noon", 300_007))},
		{"destinations that lacked", with(perDay(2_000_003), bySession), with(with(perDay(2_000_003), bySession), abroad(3_000_001))},
		{"a minimum by day instead of an allowance once", once, with(perDay(1_000_000), least(3_400_000))},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !comesToTheSame(t, n, c.wrong, c.right) {
				t.Error("nothing was corrected")
			}
		})
	}
}

func comesToTheSame(t *testing.T, n int, wrong, right tariff.Offering) (corrected bool) {
	t.Helper()
	return days{seed: uint64(n % 2)}.comeToTheSame(t, n, wrong, right)
}

// days are how people live through a wrong version.
type days struct {
	seed   uint64
	cutOff bool // the region is without the centre
	twice  bool // one has two sessions at once, and money for both

	// What keeps the ledger from telling all.
	poor   bool   // that one has no more money than for one
	silent bool   // sessions go stale between reports
	level  uint64 // an old one of the region; 0 = the highest
}

func (d days) comeToTheSame(t *testing.T, n int, wrong, right tariff.Offering) (corrected bool) {
	t.Helper()
	wronged, model := livedThrough(t, d, wrong, right), livedThrough(t, d, right, right)
	before := wronged.purse(t)
	done := wronged.rerated(t, n)
	if got, want := wronged.purse(t), model.purse(t); got != want {
		t.Errorf("%+v: everybody has\n%s, with the right version from the start\n%s, before the run\n%s: %+v", d, got, want, before, done)
	}
	if !d.twice && slices.ContainsFunc(done, func(r rerating.Report) bool { return len(r.Estimated) > 0 }) {
		t.Errorf("%+v: the ledger tells all, and a run has doubts: %+v", d, done)
	}
	// What a bonus would have paid is given back, and so not earned.
	bonus := slices.ContainsFunc(right.Allowances, func(a tariff.Allowance) bool { return a.Unit == tariff.Money })
	if got, want := wronged.earned(t), model.earned(t); !maps.Equal(got, want) && !bonus {
		t.Errorf("%+v: components have earned %v, with the right version from the start %v", d, got, want)
	}
	if again := wronged.rerate(t, rerating.Request{Version: 1, Corrected: 2}); again.Records != 0 || len(again.Skipped) != 0 || len(again.Lines) != 0 {
		t.Errorf("%+v: a second run %+v", d, again)
	}
	wronged.explained(t)
	wronged.holds(t)
	return wronged.purse(t) != before
}

// rerated corrects what the first version charged: by one run, or by runs that follow each other.
// The ledger is read by pages that end anywhere.
func (w *World) rerated(t *testing.T, n int) (done []rerating.Report) {
	const day = 24 * 3600 * 1_000_000
	rng, now := rand.New(rand.NewPCG(uint64(n), 11)), w.clock().UnixMicro()
	w.office.services.Rerating.Page = 20 + rng.IntN(80)
	for from := int64(0); from < now; {
		to := now
		if n%3 > 0 {
			to = max(from, epochStart.UnixMicro()) + rng.Int64N(2*day)
			if to = min(to, now); rng.IntN(2) == 0 {
				to -= to % day
			}
		}
		if to > from {
			done = append(done, w.corrects(t, rerating.Request{Version: 1, Corrected: 2, From: from, To: to}))
			from = to
		}
	}
	w.runUntil(w.now + 30*time.Second)
	return done
}

// livedThrough is a world in which five people use the first version for days, the next one
// comes, and all that was used by the first is over.
func livedThrough(t *testing.T, d days, first, next tariff.Offering) *World {
	t.Helper()
	w := newCalmWorldAt(t, d.level)
	ctx, rng, r := context.Background(), rand.New(rand.NewPCG(d.seed, 7)), w.regions[0]
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{first}))
	policy, usual := r.lead().state.Policy, command.DefaultPolicy()
	policy.StaleAfter, policy.CutAge = usual.StaleAfter, usual.CutAge // a record has the reports of an hour
	if d.silent {
		policy.StaleAfter = 700
	}
	must(r.do(&command.SetPolicy{Policy: policy}))
	type line struct {
		login, id string
		start     int64
		octets    uint64
	}
	var lines []*line
	for i := range 5 {
		id := fmt.Sprintf("w%d", i)
		must(w.office.services.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: id, Customer: "cust", Currency: "EUR"}))
		must(w.office.services.Accounts.Subscribe(ctx, accounts.NewSubscription{ID: id, Account: id, Home: r.name, Login: id, Password: "a long password", Offering: first.ID,
			Since: epochStart.AddDate(0, -i*7, 0).Format(time.RFC3339), Birthday: epochStart.AddDate(0, 0, i).Format("01-02")}))
		w.office.deposit(&subscriber{w: w, region: r, account: id, id: id, login: id}, 50*money.Micro>>(i*2)) // the last has little
		if i > 0 {                                                                                            // the first uses nothing
			lines = append(lines, &line{login: id})
		}
	}
	if d.twice {
		lines = append(lines, &line{login: "w1"})
	}
	if d.twice && !d.poor {
		w.office.deposit(&subscriber{w: w, region: r, account: "w1", id: "w1", login: "w1"}, 100*money.Micro)
	}
	w.runUntil(w.now + 5*time.Second)
	w.slow = true
	if d.cutOff {
		w.calm = false
		r.cut(100 * time.Hour)
	}
	publish := func() {
		w.calm = true
		next.ValidFrom = w.unix() + 900
		must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{next}))
	}
	for n := range 301 {
		w.runUntil(w.now + time.Duration(60+rng.IntN(700))*time.Second)
		if n == 300-100*int(d.seed%2) { // usage goes on by the next version, for every other seed
			publish()
			w.slow = false // it comes into force at its second
			w.runUntil(w.now + 905*time.Second)
			w.slow = true
		}
		r.tick(r.nodes[r.leader]) // as each second, which slow time leaves out
		for i, l := range lines {
			if i == 4 { // which of two reports of one second came first, no record says
				w.runUntil(w.now + time.Second)
				r.tick(r.nodes[r.leader])
			}
			c := command.Accounting{NAS: r.nas, Login: l.login, Status: command.Interim, Event: w.unix(), Giga: true}
			switch {
			case l.id == "":
				*l = line{login: l.login, id: fmt.Sprintf("%d-%d", i, n), start: w.unix()}
				c.Status = command.Start
			case rng.IntN(30) == 0 || n == 300:
				c.Status, c.Cause, l.octets = command.Stop, 1, l.octets+rng.Uint64N(perGB/20)
			default:
				l.octets += rng.Uint64N(perGB / 20)
			}
			c.Called = []string{"+4930", "+4366", "+1555"}[l.start%3]
			c.SessionID, c.Seconds, c.Out = l.id, w.unix()-l.start, l.octets
			must(r.do(&c))
			if c.Status == command.Stop {
				l.id = ""
			}
		}
	}
	last := next // nobody owes a minimum for the days on which nothing is used
	last.Usage = slices.Clone(next.Usage)
	for i := range last.Usage {
		last.Usage[i].MinPeriod = 0
	}
	last.ValidFrom = w.unix() + 901
	must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{last}))
	w.runUntil(w.now + 80*time.Hour)
	w.slow = false
	w.runUntil(w.now + 11*time.Minute)
	return w
}

// purse is what everybody has, less what he owes.
func (w *World) purse(t *testing.T) string {
	t.Helper()
	var out []string
	for i := range 5 {
		s, err := w.office.services.Statement.Of(context.Background(), fmt.Sprintf("w%d", i), 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, (s.Closing - s.DebtClosing).String())
	}
	return strings.Join(out, " ")
}

// earned is what each component has charged, by all versions and corrections: partners have their part of it.
func (w *World) earned(t *testing.T) map[string]int64 {
	t.Helper()
	sums := map[string]int64{}
	if err := w.office.store.Reader().Revenue(t.Context(), func(r verify.Revenue) error {
		if r.Day == 0 {
			sums[r.Component] += r.Amount
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	maps.DeleteFunc(sums, func(_ string, n int64) bool { return n == 0 })
	return sums
}

// rerate corrects all that lies before now, and lets the region hear of it.
func (w *World) rerate(t *testing.T, r rerating.Request) rerating.Report {
	t.Helper()
	out := w.corrects(t, r)
	w.runUntil(w.now + 30*time.Second)
	return out
}

func (w *World) corrects(t *testing.T, r rerating.Request) (out rerating.Report) {
	t.Helper()
	r.Offering, r.Undercharge = "wrong", rerating.Owe
	out.Estimated = map[string]string{}
	if r.To == 0 {
		r.To = w.clock().UnixMicro()
	}
	for after, more := "", true; more; more = after != "" {
		err := w.office.store.Do(context.Background(), "rerate", func(ctx context.Context, tx store.Tx) error {
			page, err := w.office.services.Rerating.PageTx(ctx, tx, r, "run", after, false)
			after = page.NextAfter
			out.Accounts, out.Records, out.Before, out.Over, out.Under = out.Accounts+page.Accounts, out.Records+page.Records, out.Before+page.Before, out.Over+page.Over, out.Under+page.Under
			out.Refunded, out.Owed, out.Absorbed, out.Lines = out.Refunded+page.Refunded, out.Owed+page.Owed, out.Absorbed+page.Absorbed, append(out.Lines, page.Lines...)
			maps.Copy(out.Estimated, page.Estimated)
			for why, n := range page.Skipped {
				if out.Skipped == nil {
					out.Skipped = map[string]int{}
				}
				out.Skipped[why] += n
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return out
}

// explained asks of some corrections of everybody why: each is worked out anew.
func (w *World) explained(t *testing.T) {
	t.Helper()
	for i := range 5 {
		s, err := w.office.services.Statement.Of(context.Background(), fmt.Sprintf("w%d", i), 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		s.Lines = slices.DeleteFunc(s.Lines, func(l statement.Line) bool { return !strings.HasPrefix(l.Source, "correction/") })
		for k := 0; k < len(s.Lines); k += 1 + len(s.Lines)/3 {
			l := &s.Lines[k]
			if a, err := w.office.services.Explain.Of(context.Background(), l.Source, why.English); err != nil || !a.Explained {
				t.Errorf("%s: %v, %s: %s", l.Source, err, a.Reason, a.Sentence)
			}
		}
	}
}

// holds checks V1 to V10.
func (w *World) holds(t *testing.T) {
	t.Helper()
	reports, err := w.audit.reports()
	if err != nil {
		t.Fatal(err)
	}
	offerings, err := w.audit.offerings()
	if err != nil {
		t.Fatal(err)
	}
	for _, broken := range w.audit.verify(reports, offerings) {
		t.Error(broken)
	}
}
