package fsm

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// closed is a region with a session of 60 s and 100 MB (0.50 EUR) that its NAS stopped,
// and after which so many seconds passed.
func closed(t testing.TB, after int64) (*region, int64) {
	r := newRegion(t, 100*eur, perGigabyte())
	start := r.now
	r.acct(command.Start, "s", start, 0, 0)
	r.tick(60)
	r.acct(command.Stop, "s", start, 60, 100_000_000)
	r.tick(after)
	return r, start
}

// What comes of a closed session after its Stop, by when it comes. A tombstone answers
// a repetition as the whole session did; what it lacks to price is recorded once.
func TestReportsOfAClosedSession(t *testing.T) {
	const day = 86400
	for _, c := range []struct {
		name       string
		after      int64
		status     command.Status
		seconds    int64
		octets     uint64
		code       command.Code
		charged    money.Amount
		quarantine uint64 // octets recorded without a charge
	}{
		{"the same Stop, at once", 1, command.Stop, 60, 100e6, command.Repeated, eur / 2, 0},
		{"a Stop with more, at once", 1, command.Stop, 70, 120e6, command.OK, eur * 6 / 10, 0},
		{"a Stop with more, 14 minutes later", 14 * 60, command.Stop, 70, 120e6, command.OK, eur * 6 / 10, 0},
		{"the same Stop, a quarter of an hour later", 900, command.Stop, 60, 100e6, command.Repeated, eur / 2, 0},
		{"the same Stop, six days later", 6 * day, command.Stop, 60, 100e6, command.Repeated, eur / 2, 0},
		{"its Start, six days later", 6 * day, command.Start, 0, 0, command.Repeated, eur / 2, 0},
		{"an Interim of before, six days later", 6 * day, command.Interim, 30, 50e6, command.Repeated, eur / 2, 0},
		{"a Stop with more, an hour later", 3600, command.Stop, 70, 120e6, command.Quarantined, eur / 2, 20e6},
		{"an Interim with more, six days later", 6 * day, command.Interim, 70, 120e6, command.Quarantined, eur / 2, 20e6},
	} {
		r, start := closed(t, c.after)
		for i, want := range []command.Code{c.code, command.Repeated} { // and all of it once more
			got := r.acct(c.status, "s", start, c.seconds, c.octets).Code
			r.want(fmt.Sprintf("%s: answer %d", c.name, i+1), got, want)
		}
		r.want(c.name+": charged", r.sum(journal.KindCharge), c.charged)
		var recorded uint64
		for _, e := range r.entries {
			if e.Kind == journal.KindQuarantine {
				recorded += e.Usage.OutOctets
			}
		}
		r.want(c.name+": recorded", recorded, c.quarantine)
		loaded, err := Load(r.s.Dump())
		if err != nil || loaded.Hash() != r.s.Hash() {
			t.Errorf("%s: the state differs after a round trip: %v", c.name, err)
		}
	}
}

// A session that the region closed by inference stays whole, since it may be its NAS
// that is cut off; for a day while there are many: one that lives is then told to log in
// anew.
func TestClosedByInference(t *testing.T) {
	for _, c := range []struct {
		remembered int64 // at most
		silent     int64
		charged    money.Amount
		disconnect int
	}{{1000, 6 * 86400, eur, 0}, {99, 86400 - 7200, eur, 0}, {99, 86400 + 7200, eur / 2, 1}} {
		r := newRegion(t, 100*eur, perGigabyte())
		p := r.s.Policy
		p.MaxTombstones = c.remembered
		r.ok(&command.SetPolicy{Policy: p})
		start := r.now
		r.acct(command.Interim, "s", start, 60, 100_000_000)
		r.tick(3600) // stale
		r.tick(c.silent - 3600)
		r.want("closed", r.s.Count().Open, 0)
		r.acct(command.Interim, "s", start, c.silent, 200_000_000)
		r.want("charged", r.sum(journal.KindCharge)+money.Amount(r.s.buckets.get("a/cash").U), c.charged)
		n := 0
		for _, e := range r.s.Effects(100) {
			if e.Kind == EffectDisconnect {
				n++
			}
		}
		r.want("told to log in anew", n, c.disconnect)
	}
}

func TestTombstonesAreForgottenAtTheirTime(t *testing.T) {
	r, start := closed(t, 900)
	r.want("remembered", r.s.Count().Tombstones, 1)
	r.want("whole", r.s.Count().Sessions, 0)
	r.tick(7*86400 - 900)
	r.tick(1)
	r.want("charged nothing after their life", r.acct(command.Stop, "s", start, 60, 100_000_000).Code, command.Quarantined)
	r.want("for a week", r.sum(journal.KindCharge), eur/2)
	r.tick(3600)
	r.want("forgotten", r.s.Count().Tombstones, 0)
	for range 10 {
		r.tick(1)
	}
	r.want("taken away", len(r.s.tombs.leaves), 0)
}

func TestTombstonesAreBounded(t *testing.T) {
	r, start := closed(t, 900)
	p := r.s.Policy
	p.MaxTombstones = 1
	r.ok(&command.SetPolicy{Policy: p})
	r.want("at the bound", r.acct(command.Start, "t", r.now, 0, 0).Code, command.Quarantined)
	r.want("told", r.s.SessionsFull(), "the region remembers as many closed sessions as max_tombstones")
	r.want("none is forgotten for it", r.acct(command.Stop, "s", start, 60, 100_000_000).Code, command.Repeated)
}

// Sessions that a tombstone cannot hold stay whole: counters beyond 48 bits, and the
// rare one whose key and start are another's.
func TestWhatATombstoneCannotHoldStaysWhole(t *testing.T) {
	r := newRegion(t, 100*eur, flat())
	start := r.now
	r.acct(command.Stop, "s", start-7*86400+1000, 7*86400-1000, 1<<50)
	r.want("counters", r.s.tombs.live, 0)
	r.acct(command.Stop, "t", start, 0, 0)
	r.s.tombs.put(tombstone{key: verify.TombstoneKey("nas", "t"), start: uint32(start), forget: [3]byte{0xff}})
	r.tick(1000)
	r.want("both are whole", r.s.Count().Sessions, 2)
	r.tick(8 * 86400)
	r.want("and forgotten in time", r.s.Count().Sessions, 0)
}

// Tombstones do what a plain map would, in the canonical order, and what a Frozen has
// stays as it was.
func TestTombstonesAreASortedMap(t *testing.T) {
	type place struct {
		key   uint64
		start uint32
	}
	rng := rand.New(rand.NewPCG(1, 2))
	x, model := newTombstones(), map[place]tombstone{}
	list := func(f frozenTombstones) (out []tombstone) {
		f.each(func(t *tombstone) { out = append(out, *t) })
		return out
	}
	sorted := func(low, top uint64) (out []tombstone) {
		for _, t := range model {
			if t.hour() > x.hour && t.key >= low && t.key <= top {
				out = append(out, t)
			}
		}
		slices.SortFunc(out, func(a, b tombstone) int { return a.compare(b.key, b.start) })
		return out
	}
	var held frozenTombstones
	var was []tombstone
	for i := range 20_000 {
		n := tombstone{key: rng.Uint64N(3000) << 52, start: rng.Uint32N(3), seconds: uint32(i)}
		n.setHour(x.hour + 1 + rng.Uint32N(200))
		x.put(n)
		model[place{n.key, n.start}] = n
		if got := x.get(n.key, n.start); got == nil || *got != n {
			t.Fatalf("step %d: %+v was put, %+v found", i, n, got)
		}
		if i%50 == 0 {
			x.pass(int64(x.hour+rng.Uint32N(2)) * 3600)
		}
		if i%1000 == 500 {
			in := uint32(1 + rng.IntN(3))
			held = x.freeze(rng.Uint32N(in), in)
			if was = list(held); !slices.Equal(was, sorted(held.low, held.top)) {
				t.Fatalf("step %d: keys %x to %x: %d tombstones", i, held.low, held.top, len(was))
			}
		}
		if i%1000 == 999 && !slices.Equal(list(held), was) {
			t.Fatalf("step %d: a frozen tombstone changed", i)
		}
	}
	for k, want := range model {
		if got := x.get(k.key, k.start); (got != nil) != (want.hour() > x.hour) || got != nil && *got != want {
			t.Fatalf("%+v: %+v", want, got)
		}
	}
	if all := sorted(0, ^uint64(0)); len(all) != x.live || x.live < 1000 {
		t.Fatalf("%d are live, %d are counted", len(all), x.live)
	}
}

// A dump whose tombstones are out of order, twice there or forgotten already is refused.
func TestTombstonesOfADumpAreChecked(t *testing.T) {
	r, _ := closed(t, 900)
	dump := r.s.Dump()
	if len(dump) < 30 || dump[len(dump)-1] != 0 {
		t.Fatal("the dump does not end with the tombstone")
	}
	gone := bytes.Clone(dump)
	copy(gone[len(gone)-4:], []byte{0, 0, 1, 0})
	if _, err := Load(gone); err == nil {
		t.Error("a forgotten tombstone was taken")
	}
}

// A region remembers ten million closed sessions: a tombstone has at most 40 octets of live
// memory, with all that finds and ends it, when sessions end evenly over a week.
//
//meridian:deep
func TestATombstoneIsSmall(t *testing.T) {
	const n = 1_000_000
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	rng, before := rand.New(rand.NewPCG(1, 2)), heap()
	x := newTombstones()
	for i := range n {
		dead := tombstone{key: rng.Uint64(), start: t0}
		dead.setHour(uint32(1 + i*168/n))
		x.put(dead)
	}
	each := float64(heap()-before) / float64(x.live)
	t.Logf("%.1f octets each", each)
	if each > 40 {
		t.Errorf("a tombstone has %.1f octets, at most 40 are promised", each)
	}
	runtime.KeepAlive(&x)
}
