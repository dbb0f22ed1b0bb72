package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

const blocks = `id: blocks
name: Blocks
currency: EUR
service: internet
usage: [{name: data, unit: bytes, counted: period, min_event: "0.25", rates: [{price: 0.10 per 10MB, next: 10MB}]}]
profile: {session_limit: 3, interim: 60s}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
`

// Sessions beside each other go on with one count, and each has its own steps and minimum. By
// hand: 4 MB are a block of 10 MB and at least 0.25, as are 12 MB of another session; 14 MB more of
// the first come to three blocks, 0.30, and 20 MB more of the other to four.
func TestSessionsBesideEachOtherInAPeriod(t *testing.T) {
	t.Parallel()
	var events []trial.Event
	for i, x := range [][2]string{{"a", "4MB"}, {"b", "12MB"}, {"a", "6MB"}, {"a", "18MB"}, {"b", "20MB"}} {
		at := t0 + int64(i)*60
		events = append(events, trial.Event{Session: x[0], Start: instantOf(at), End: instantOf(at + 60), Quantity: x[1]})
	}
	if got, want := same(t, []tariff.Offering{*read(t, blocks)}, nil, events)[1:], []string{"money 250000", "money 250000", "", "money 50000", "money 150000"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// Another version without blocks and minimum comes into force while they go on: what each was charged
// counts for what follows. By hand, of 4 MB and 12 MB that cost 0.25 each for one block and two: the first has
// 6 MB of its block left, 10 MB more make 0.14. The other has 8 MB left, with 10 MB more it comes to 0.22, and with 10 MB
// more again to 0.32; the first with 20 MB to 0.34.
func TestSessionsBesideEachOtherGoOnByAnotherVersion(t *testing.T) {
	t.Parallel()
	old, plain := read(t, blocks), read(t, blocks)
	plain.Version, plain.ValidFrom = 2, t0+150
	plain.Usage[0].MinEvent, plain.Usage[0].Rates[0].Next = 0, 0
	var events []trial.Event
	for _, x := range []struct {
		session, used string
		from, to      int64
	}{{"a", "4MB", 0, 60}, {"b", "12MB", 60, 120}, {"a", "0", 150, 150}, {"b", "0", 150, 150}, {"a", "10MB", 200, 260}, {"b", "10MB", 300, 360}, {"b", "10MB", 400, 460}, {"a", "20MB", 500, 560}} {
		events = append(events, trial.Event{Session: x.session, Start: instantOf(t0 + x.from), End: instantOf(t0 + x.to), Quantity: x.used})
	}
	if got, want := same(t, []tariff.Offering{*old, *plain}, nil, events)[1:], []string{"money 250000", "money 250000", "", "", "", "", "money 70000", "money 90000"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// Random calls beside each other, with all that each has of its own, come to the same by a
// trial, at the edge, and again from its records.
func TestCallsBesideEachOtherCostTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(4, 4))
	records := 0
	for run := range 40 {
		some := func(n int64) int64 { return rng.Int64N(2) * rng.Int64N(n) }
		o := voice()
		u := &o.Usage[0]
		u.Counted, o.Profile.SessionLimit, u.MinEvent, u.MaxEvent = tariff.ByPeriod, 9, money.Amount(some(300_000)), money.Amount(some(3)*eur)
		for i := range u.Rates {
			x := &u.Rates[i]
			x.Fee, x.First, x.Next = money.Amount(some(50_000)), 0, some(70)
			x.Price = tariff.Price{Amount: money.Amount(rng.Int64N(200_000)), Per: []int64{1, 7, 60}[rng.IntN(3)]}
		}
		if rng.IntN(2) == 0 {
			o.Promotions = []tariff.Promotion{{ID: "a", Name: "A", Kind: tariff.Discount, Percent: tariff.Percent(rng.Int64N(500_000)), Amount: money.Amount(1 + rng.Int64N(eur)), PerPerson: some(5)}}
		}
		sessions := randomSessions(rng, 12, "+4930123", "+49151", "0151", "030", "+88161")
		for i := range sessions {
			sessions[i].start = t0 + 10 + rng.Int64N(3000)
		}
		if want, got := asTrial(t, o, 1_000_000*eur, sessions), asEdge(t, o, 1_000_000*eur, sessions); want != got {
			t.Fatalf("run %d: the trial says %s, the edge %s\n%+v\n%+v", run, want, got, o.Usage, sessions)
		}
		r := calledBeside(t, o, sessions)
		records += r.explained(o)
		if len(o.Promotions) > 0 && o.Promotions[0].PerPerson > 0 {
			continue // what it takes off a call hangs on the others: records do not say all
		}
		dearer := *o
		dearer.Version, dearer.Usage = 2, slices.Clone(o.Usage)
		dearer.Usage[0].Rates, dearer.Usage[0].MinEvent = slices.Clone(u.Rates), u.MinEvent/2
		for i := range u.Rates {
			dearer.Usage[0].Rates[i].Price.Amount = money.Amount(rng.Int64N(200_000))
		}
		more := r.corrected(o, &dearer)
		if want := calledBeside(t, &dearer, sessions).sum(journal.KindCharge) - r.sum(journal.KindCharge); more != want {
			t.Fatalf("run %d: a correction charges %s more, the other version %s", run, more, want)
		}
	}
	if records < 500 {
		t.Errorf("%d records: too few", records)
	}
}

// calledBeside is a region that has charged calls beside each other.
func calledBeside(t testing.TB, o *tariff.Offering, sessions []spoken) *region {
	r := newRegion(t, 1_000_000*eur, o)
	for _, h := range inTime(sessions) {
		s, n := &sessions[h.i], int64(0)
		r.tick(max(h.at-r.now, 0))
		if h.k >= 0 {
			n = s.reports[h.k]
		}
		r.call(command.Interim, fmt.Sprint(h.i), s.called, s.start, n)
	}
	r.ok(&command.CutAll{Limit: 100})
	return r
}

// corrected is by how much all records cost more by another version.
func (r *region) corrected(old, new *tariff.Offering) (sum money.Amount) {
	r.t.Helper()
	var versions [2]*replay.Version
	for i, o := range [...]*tariff.Offering{old, new} {
		v, err := replay.NewVersion(o)
		if err != nil {
			r.t.Fatal(err)
		}
		versions[i] = v
	}
	change, err := replay.NewChange(versions[0], versions[1])
	if err != nil {
		r.t.Fatal(err)
	}
	for i := range r.entries {
		if e := &r.entries[i]; e.Kind == journal.KindUsage {
			more, _, err := change.Record(e, nil, false)
			if err != nil {
				r.t.Fatal(err)
			}
			sum += more
		}
	}
	return sum
}
