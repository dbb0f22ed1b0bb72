package fsm

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// twinBooks are the twins' ledger as a centre that has nothing else would have it.
type twinBooks struct {
	entries   []verify.RawEntry
	hashes    []journal.Hash
	offerings []*tariff.Offering
	honest    bool // the centre repeats no payment, and the region loses no epoch
}

func (b *twinBooks) take(list []verify.RawEntry) {
	for _, e := range list {
		previous := journal.Hash{}
		if n := len(b.hashes); n > 0 {
			previous = b.hashes[n-1]
		}
		b.entries = append(b.entries, e)
		b.hashes = append(b.hashes, journal.Chain(previous, e.Raw))
	}
}

func (b *twinBooks) publish(row *feed.Row) {
	if o, err := row.Decode(); err == nil {
		if o, ok := o.(*tariff.Offering); ok {
			b.offerings = append(b.offerings, o)
		}
	}
}

// broken runs a check over the ledger and the state.
func (w *twins) broken(ids ...string) error {
	report := w.a.Report()
	report.Node, report.OverrunBound = "a", -1
	for _, f := range verify.Check(context.Background(), twinReader{w}, []verify.EdgeReport{report}, nil, verify.Options{Offerings: w.offerings, TombstoneSeconds: w.a.Policy.TombstoneLife}) {
		for _, id := range ids {
			if f.ID == id && !f.OK {
				return fmt.Errorf("%s: %s", f.ID, f.Detail)
			}
		}
	}
	return nil
}

// longLived has closed sessions remembered, so that none begins a second time.
func (w *twins) longLived() error {
	w.honest = true
	p := w.a.Policy
	p.TombstoneLife = 1 << 30
	return w.do(&command.SetPolicy{Policy: p})
}

// Whatever comes, usage is charged once and at its price, as verify works it out a second time,
// and no more is spent than there is.
func TestBooksHoldWhateverComes(t *testing.T) {
	eachSeed(t, 60, func(t *testing.T, seed uint64) {
		w, err := newTwins(seed, false)
		if err == nil {
			err = w.longLived()
		}
		for i := 0; i < 500 && err == nil; i++ {
			if err = w.step(i); err == nil && i%250 == 249 {
				err = w.broken("V2", "V4")
			}
		}
		if err != nil {
			t.Error(err)
		}
	}, 1993)
}

var (
	seeds = flag.Uint64("seeds", 0, "how many seeds the tests of whatever comes take")
	after = flag.Uint64("after", 0, "they begin after this one")
)

// eachSeed runs so many seeds, or as many as the flags say, and those that once failed.
func eachSeed(t *testing.T, usually uint64, run func(*testing.T, uint64), failed ...uint64) {
	t.Helper()
	for n := range cmp.Or(*seeds, usually) {
		failed = append(failed, *after+1+n)
	}
	for _, seed := range failed {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			run(t, seed)
		})
	}
}

type twinReader struct{ *twins }

func (r twinReader) Regions(context.Context) ([]verify.Region, error) {
	return []verify.Region{{Name: r.a.Region, Epoch: r.a.Epoch, Seq: r.a.Seq, Hash: r.a.Head, FeedLast: r.number}}, nil
}

func (r twinReader) Entries(_ context.Context, _ string, fn func(epoch, seq uint64, raw []byte, hash journal.Hash) error) error {
	for i, e := range r.entries {
		if err := fn(e.Epoch, e.Seq, e.Raw, r.hashes[i]); err != nil {
			return err
		}
	}
	return nil
}

func (r twinReader) Late(context.Context, string, func(verify.LateEntry) error) error { return nil }
func (r twinReader) Heads(context.Context, string, func([]byte) error) error          { return nil }
func (r twinReader) Buckets(_ context.Context, fn func(verify.CentreBucket) error) error {
	for _, b := range r.a.buckets.sorted() {
		fn(verify.CentreBucket{ID: b.ID, Account: b.Account, Unit: b.Unit, Allowance: 1 << 50})
	}
	return nil
}
func (r twinReader) GrantedAt(context.Context, string, uint64, uint64) (map[string]int64, error) {
	return r.granted, nil
}
func (r twinReader) FeedRows(context.Context, string, func(uint64, string, string, uint64) error) error {
	return nil
}
func (r twinReader) Journals(context.Context, func(journal.Journal) error) error { return nil }
func (r twinReader) Revenue(context.Context, func(verify.Revenue) error) error   { return nil }
func (r twinReader) LedgerBalances(context.Context) (map[verify.BalanceKey]int64, error) {
	return nil, nil
}

// misdated is a report by a clock, or of a length, that cannot be.
func (w *twins) misdated() error {
	_, login := w.sub()
	nas, called := w.place()
	c := &command.Accounting{NAS: nas, Called: called, SessionID: pick(w, "x", "y", "z"), Login: login, Status: pick(w, command.Interim, command.Stop),
		Event: pick(w, w.now, int64(w.rng.Uint32())), Seconds: int64(w.rng.Uint32()), Out: uint64(w.rng.IntN(1_000_000_000)), Giga: true}
	return w.do(c)
}

// What was used at times that cannot be is in quarantine, whatever its tariff, and verify agrees.
func TestBooksHoldWhateverTheTime(t *testing.T) {
	t.Parallel()
	odd := 0
	for seed := uint64(1); seed <= 25; seed++ {
		w, err := newTwins(seed, false)
		if err == nil {
			err = w.longLived()
		}
		for i := 0; i < 200 && err == nil; i++ {
			if w.rng.IntN(8) == 0 {
				err = w.misdated()
			}
			err = errors.Join(err, w.step(i))
		}
		if err = errors.Join(err, w.broken("V2", "V4")); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		for _, raw := range w.entries {
			if e, err := journal.DecodeEntry(raw.Raw); err == nil && strings.HasPrefix(e.Detail, "no such time") {
				odd++
			}
		}
	}
	if odd < 25 {
		t.Errorf("%d records of impossible times", odd)
	}
}

// A session that says to have begun in 1910 has used 5 GB by then: nobody knows when, so it is
// recorded and not charged. What it uses from then on, 1 GB at 6.00, is.
func TestUsageOfNoTime(t *testing.T) {
	r := newRegion(t, 100*eur, nights())
	const century = 3_700_000_000
	for i, octets := range []uint64{5_000_000_000, 6_000_000_000} {
		r.apply(&command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Status: command.Interim, Event: r.now + int64(i), Seconds: century + int64(i), Out: octets, Giga: true})
	}
	r.ok(&command.CutAll{Limit: 9})
	r.want("recorded", r.last().Kind, journal.KindCharge)
	r.want("charged", r.sum(journal.KindCharge), 6*eur)
	e := lastOf(r, journal.KindQuarantine)
	r.want("in quarantine", e.Usage.OutOctets, 5_000_000_000)
	r.want("why", e.Detail, "no such time: more than 400 days between two reports, or a clock that is wrong")
}
