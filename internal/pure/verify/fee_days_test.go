package verify_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// feeVersions are the versions that the entries below name. Each fee is for ten days.
func feeVersions() []*tariff.Offering {
	version := func(id string, n uint32, fees ...string) *tariff.Offering {
		o := &tariff.Offering{ID: id, Version: n, Currency: "EUR"}
		for _, name := range fees {
			o.Recurring = append(o.Recurring, tariff.Recurring{Name: name, Every: tariff.Period{Unit: tariff.Day, Count: 10}})
		}
		return o
	}
	return []*tariff.Offering{
		version("one", 1, "fee"), version("one", 2, "rental"), version("one", 3, "fee", "router"),
		version("two", 1, "line", "tv"), version("two", 2, "line", "box"), version("two", 3, "wire", "box"),
		version("one", 4, "fee"), version("other", 1, "fee"),
	}
}

func dayOf(n float64) int64 { return now + int64(n*86400) }

// feeOf charges whole euros for some days, at their start.
func feeOf(offering string, version uint32, component string, from, to float64, euros int64) journal.Entry {
	e := on(journal.KindRecurring, "bob", euros*1_000_000)
	e.Ref = "sub-bob/" + component + "/" + strconv.FormatInt(dayOf(from), 10)
	e.At, e.Quantity, e.Offering, e.Version = dayOf(from)*1_000_000, dayOf(to)-dayOf(from), offering, version
	return e
}

func refundOf(offering, component string, from float64, euros int64) journal.Entry {
	e := feeOf(offering, 1, component, from, from, euros)
	e.Kind = journal.KindCredit
	return e
}

func carryOf(component string, from float64, euros money.Amount) journal.Entry {
	e := feeOf("", 0, component, from, from, 0)
	e.Kind, e.Bucket, e.Detail = journal.KindBegun, "", journal.CarriedDetail(euros*1_000_000)
	return e
}

func counting(e journal.Entry, euros money.Amount) journal.Entry {
	e.Detail = journal.CountedDetail(euros * 1_000_000)
	return e
}

func paidFrom(bucket string, e journal.Entry) journal.Entry {
	e.Bucket = bucket
	return e
}

// ledgerAt is an epoch of a region at a feature level.
type ledgerAt struct {
	region  string
	level   uint64
	entries []journal.Entry
}

// checkFees returns V2 for some epochs.
func checkFees(t *testing.T, ledgers ...ledgerAt) verify.Finding {
	t.Helper()
	w := feeWorld(ledgers...)
	full := findingOf(w.check(t), "V2")
	for n := range len(w.entries["north"]) { // the verdict is the same from any checkpoint that has passed
		run, before := w.checkpointAt(t, n+1)
		findings, err := run.Check(t.Context(), w, nil, w.opt)
		if f := findingOf(findings, "V2"); findingOf(before, "V2").OK && (err != nil || f.OK != full.OK) {
			t.Errorf("after entry %d: %+v, %v, but the full check finds %+v", n+1, f, err, full)
		}
	}
	return full
}

func feeWorld(ledgers ...ledgerAt) *world {
	w := &world{entries: map[string][]stored{}, opt: verify.Options{Offerings: feeVersions()}}
	epochs := map[string]uint64{}
	for _, l := range ledgers {
		epochs[l.region]++
		first := journal.Entry{Kind: journal.KindEpoch}
		if l.level >= 8 {
			first.Detail = journal.LevelDetail(l.level)
		}
		for i, e := range append([]journal.Entry{first}, l.entries...) {
			e.Region, e.Epoch, e.Seq = l.region, epochs[l.region], uint64(i+1)
			w.entries[l.region] = append(w.entries[l.region], stored{epoch: e.Epoch, seq: e.Seq, raw: e.Encode()})
		}
	}
	for _, name := range []string{"north", "south"} {
		w.regions = append(w.regions, verify.Region{Name: name, Epoch: epochs[name]})
	}
	for i := range w.regions {
		if list := w.entries[w.regions[i].Name]; len(list) > 0 {
			w.regions[i].Seq = list[len(list)-1].seq
		}
	}
	return w
}

const earlierNote = "from before feature level 8, listed under revenue assurance: 1"

func TestWrongFeesFailFromLevel8AndAreNotedBelow(t *testing.T) {
	paid := feeOf("one", 1, "fee", 0, 10, 10)
	for _, c := range []struct {
		name, want string
		entries    []journal.Entry
	}{
		{"renamed", `entry north/1/3 charges "rental" of one@2`, []journal.Entry{paid, feeOf("one", 2, "rental", 3, 13, 10)}},
		{"added", `"router" of one@3`, []journal.Entry{paid, feeOf("one", 3, "router", 3, 10, 7)}},
		{"same name, later start", "a day is charged twice", []journal.Entry{paid, feeOf("one", 1, "fee", 9, 19, 10)}},
		{"another plan", `"fee" of other@1`, []journal.Entry{paid, feeOf("other", 1, "fee", 3, 13, 10)}},
		{"refunded too late", "a day is charged twice",
			[]journal.Entry{paid, feeOf("two", 1, "line", 3, 13, 10), refundOf("one", "fee", 5, 5)}},
		{"both of two fees renamed", "a day is charged twice", []journal.Entry{feeOf("two", 1, "line", 0, 10, 10),
			feeOf("two", 1, "tv", 0, 10, 10), feeOf("two", 3, "wire", 3, 13, 10), feeOf("two", 3, "box", 3, 13, 10)}},
		{"refund beyond its own period's fee", "brings the refunds of a fee to 11.00",
			[]journal.Entry{paid, feeOf("one", 1, "fee", 10, 20, 10), refundOf("one", "fee", 12, 11)}},
		{"refunded and carried over", "refunded and carried over of a fee to 14.00",
			[]journal.Entry{paid, refundOf("one", "fee", 3, 7), carryOf("fee", 3, 7)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if f := checkFees(t, ledgerAt{"north", 8, c.entries}); f.OK || !strings.Contains(f.Detail, c.want) {
				t.Errorf("level 8: %+v, want a failure with %q", f, c.want)
			}
			f := checkFees(t, ledgerAt{"north", 7, c.entries})
			if !f.OK || !strings.Contains(f.Detail, earlierNote) || !strings.Contains(f.Detail, c.want) {
				t.Errorf("level 7: %+v, want a note with %q", f, c.want)
			}
		})
	}
}

func TestCarriedAmountsAreBounded(t *testing.T) {
	paid, carried := feeOf("one", 1, "fee", 0, 10, 10), carryOf("fee", 3, 7)
	next := counting(feeOf("other", 1, "fee", 3, 13, 5), 5)
	for want, entries := range map[string][]journal.Entry{
		"counts 3.00 towards a fee, but only 2.00": {paid, carried, next, counting(feeOf("other", 1, "fee", 13, 23, 7), 3)},
		"counts 5.00 towards a fee, but only 0.00": {next},
		"brings the refunds of a fee to 6.00":      {paid, carried, next, refundOf("other", "fee", 7, 6)},
		"refunds a fee of other, but":              {paid, refundOf("other", "fee", 3, 7)},
	} {
		if f := checkFees(t, ledgerAt{"north", 8, entries}); f.OK || !strings.Contains(f.Detail, want) {
			t.Errorf("%+v, want a failure with %q", f, want)
		}
	}
}

func TestRightFeesPass(t *testing.T) {
	paid, line := feeOf("one", 1, "fee", 0, 10, 10), feeOf("two", 1, "line", 0, 30, 30)
	tv, half := feeOf("two", 1, "tv", 0, 10, 10), counting(feeOf("other", 1, "fee", 3, 13, 1), 7)
	for name, entries := range map[string][]journal.Entry{
		"renamed at the period's end": {paid, feeOf("one", 2, "rental", 10, 20, 10)},
		"the day of a change":         {paid, feeOf("other", 1, "fee", 9.1, 19, 10)},
		"refunded":                    {paid, refundOf("one", "fee", 3, 7), feeOf("other", 1, "fee", 3, 13, 10)},
		"carried, and two balances":   {paid, carryOf("fee", 3, 7), half, paidFrom("bob/bonus", half)},
		"carried at once":             {paid, carryOf("fee", 0, 10), counting(feeOf("other", 1, "fee", 0, 10, 0), 10)},
		"carried from another system": {carryOf("fee", 3, 7), half},
		"a free period":               {feeOf("one", 1, "fee", 0, 10, 0), feeOf("other", 1, "fee", 3, 13, 10)},
		"side by side":                {line, tv, feeOf("two", 1, "tv", 10, 20, 10)},
		"one of two fees renamed":     {line, tv, feeOf("two", 2, "box", 10, 20, 10), feeOf("two", 3, "box", 20, 30, 10)},
		"a removed fee after a pause": {feeOf("one", 4, "fee", 0, 10, 10), feeOf("one", 3, "router", 0, 10, 10)},
		"two changes in one second": {paid, refundOf("one", "fee", 3, 7), feeOf("other", 1, "fee", 3, 10, 7),
			refundOf("other", "fee", 3, 7), feeOf("one", 1, "fee", 3, 10, 7)},
	} {
		if f := checkFees(t, ledgerAt{"north", 8, entries}); !f.OK || strings.Contains(f.Detail, "revenue assurance") {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

func TestFeesAreComparedAcrossHomesEpochsAndLevels(t *testing.T) {
	paid := []journal.Entry{feeOf("one", 1, "fee", 0, 10, 10)}
	again := []journal.Entry{feeOf("one", 2, "rental", 3, 13, 10)}
	raised := []journal.Entry{{Kind: journal.KindWatermark, At: now * 1_000_000, Quantity: now - now%3600 - 3600,
		Detail: journal.LevelDetail(8)}}
	for _, c := range []struct {
		name    string
		ledgers []ledgerAt
		ok      bool
	}{
		{"another home", []ledgerAt{{"south", 8, paid}, {"north", 8, again}}, false},
		{"another epoch", []ledgerAt{{"north", 8, paid}, {"north", 8, again}}, false},
		{"raised before both", []ledgerAt{{"north", 7, slices.Concat(raised, paid, again)}}, false},
		{"raised after both", []ledgerAt{{"north", 7, slices.Concat(paid, again, raised)}}, true},
		{"the new home is at level 7", []ledgerAt{{"south", 8, paid}, {"north", 7, again}}, true},
		{"restored at level 7", []ledgerAt{{"north", 8, paid}, {"north", 7, again}}, true},
	} {
		if f := checkFees(t, c.ledgers...); f.OK != c.ok || !strings.Contains(f.Detail, "a day is charged twice") {
			t.Errorf("%s: %+v, want OK %t and the day that is charged twice", c.name, f, c.ok)
		}
	}
}
