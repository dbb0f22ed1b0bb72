package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// What was used while the link was away is cut at each session's next report, once.
func TestUsageOfAnOutageIsCutAtTheNextReport(t *testing.T) {
	r := newRegion(t, 100*eur, perMinute())
	r.login("s1")
	r.acct(command.Start, "s1", r.now, 0, 0)
	start := r.now
	records := func() (n int) {
		for _, e := range r.entries {
			if e.Kind == journal.KindUsage {
				n++
			}
		}
		return n
	}
	report := func(what string, want int) {
		t.Helper()
		r.tick(60)
		r.acct(command.Interim, "s1", start, r.now-start, 0)
		r.want("usage records "+what, records(), want)
	}
	report("while connected", 0)
	r.ok(&command.SetMode{Mode: command.Degraded})
	report("while cut off", 0)
	r.tick(1)
	r.ok(&command.SetMode{Mode: command.Connected})
	r.want("usage records when the link is back", records(), 0)
	report("at the next report", 1)
	report("after it", 1)
	r.want("charged", r.sum(journal.KindCharge), 181*eur/60)
}

// What has cost much is cut at the report that brings it there.
func TestUsageIsCutAtAnAmount(t *testing.T) {
	r := newRegion(t, 3*eur, perMinute())
	p := r.s.Policy
	p.CutAmount = int64(2 * eur)
	r.ok(&command.SetPolicy{Policy: p})
	r.login("s1")
	start := r.now
	r.acct(command.Start, "s1", start, 0, 0)
	var got []money.Amount
	for minutes := range int64(5) { // 3.00 paid, 2.00 overrun
		r.acct(command.Interim, "s1", start, (minutes+1)*60, 0)
		got = append(got, (r.sum(journal.KindCharge)+r.sum(journal.KindOverrun))/eur)
	}
	r.want("in the ledger after each minute at 1.00", fmt.Sprintf("%d", got), "[0 2 2 4 4]")
}

// A NAS that restarts with many sessions does not hold up the region: some are closed
// in each second.
func TestARestartedNASIsSweptInParts(t *testing.T) {
	r := newRegion(t, 100*eur, perMinute())
	const sessions = 2*bootSweep + 10
	for i := range sessions {
		r.apply(&command.Accounting{NAS: "nas", SessionID: fmt.Sprint(i), Login: fmt.Sprint("nobody", i), Status: command.Start, Event: r.now})
	}
	r.ok(&command.Accounting{NAS: "nas", Status: command.On, Event: r.now + 1})
	for _, want := range []int{sessions - bootSweep, sessions - 2*bootSweep, 0} {
		r.tick(1)
		r.want("open", len(r.s.nas["nas"].open), want)
	}
}

func TestLeast(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		all := map[int]bool{}
		for range rng.IntN(60) {
			all[rng.IntN(100)] = true
		}
		n := 1 + rng.IntN(20)
		even := func(x int) bool { return x%2 == 0 }
		got := least(maps.Keys(all), n, even, func(a, b int) int { return a - b })
		want := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(x int) bool { return !even(x) })
		if want = want[:min(n, len(want))]; !slices.Equal(got, want) {
			t.Fatalf("the least %d of %v: got %v, want %v", n, all, got, want)
		}
	}
}

// A session that lives through a month without the centre writes some sixty records, not
// one each hour: the backlog's room is for 30 days, also with many subscribers online.
func TestAMonthAloneFitsTheBacklog(t *testing.T) {
	r := newRegion(t, 100*eur, perGigabyte())
	r.acct(command.Start, "s1", r.now, 0, 0)
	start := r.now
	use := func(seconds int64) (records int) {
		r.entries = nil
		for range seconds / 600 {
			r.tick(600)
			r.acct(command.Interim, "s1", start, r.now-start, uint64(r.now-start)*1000)
		}
		for _, e := range r.entries {
			if e.Kind == journal.KindUsage {
				records++
			}
		}
		return records
	}
	between := func(what string, n, least, most int) {
		t.Helper()
		if n < least || n > most {
			t.Errorf("%s: %d records, want %d to %d", what, n, least, most)
		}
	}
	between("half a day with the centre", use(43200), 10, 12)
	r.ok(&command.SetMode{Mode: command.Isolated})
	between("half a day without it", use(43200), 10, 12)
	between("the rest of the month", use(30*86400-43200), 40, 55)
	r.ok(&command.SetMode{Mode: command.Connected})
	between("the next report with it", use(600), 1, 1)
	between("half a day with it again, which goes over the end of a day", use(43200), 10, 14)
}
