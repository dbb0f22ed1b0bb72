package verify_test

import (
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/verify"
)

// lateWorld is the world after south was closed, with two late entries of its epoch: 40
// used, settled: 30 of it from what was in suspense, 10 are the operator's; and one that
// waits.
func lateWorld(t *testing.T) *world {
	t.Helper()
	w := newWorld()
	var region *verify.Region
	for i := range w.regions {
		if w.regions[i].Name == "south" {
			region = &w.regions[i]
		}
	}
	if region == nil {
		t.Fatal("the world has no south")
	}
	region.Closed = true
	hash, seq := region.Hash, region.Seq
	add := func(e journal.Entry, settled bool, counted, lost, void int64) {
		seq++
		e.Region, e.Epoch, e.Seq, e.At = "south", region.Epoch, seq, now*1_000_000
		raw := e.Encode()
		hash = journal.Chain(hash, raw)
		if w.late == nil {
			w.late = map[string][]verify.LateEntry{}
		}
		w.late["south"] = append(w.late["south"], verify.LateEntry{RawEntry: verify.RawEntry{Epoch: region.Epoch, Seq: seq, Raw: raw}, Hash: hash,
			Settled: settled, Counted: counted, Lost: lost, Void: void})
	}
	b := &w.buckets[0]
	used := journal.Entry{Kind: journal.KindCharge, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: 40}
	add(used, true, 30, 10, 0)
	add(used, false, 0, 0, 0)
	b.Credited, b.Debited = b.Credited+30, b.Debited+30 // what was in suspense, as a payment here
	w.journals = append(w.journals,
		journal.Transfer("payment/late", now, "deposit", journal.Cash, journal.CustomerPrepaid+b.Account, b.Unit, 30),
		journal.Journal{Source: lateSource(w), Kind: "charge", Postings: []journal.Posting{
			{Account: journal.CustomerPrepaid + b.Account, Unit: b.Unit, Amount: 30}, {Account: journal.RevenueUsage, Unit: b.Unit, Amount: -30},
			{Account: journal.EpochLoss, Unit: b.Unit, Amount: 10}, {Account: journal.RevenueUsage, Unit: b.Unit, Amount: -10}}})
	w.rebalance()
	return w
}

func lateSource(w *world) string {
	e, err := journal.DecodeEntry(w.late["south"][0].Raw)
	if err != nil {
		panic(err)
	}
	return strings.Replace(e.OwnBucket(), "south", "late/south", 1)
}

// What is wrong with a late entry is found, by the check that it belongs to.
func TestLateEntriesAreChecked(t *testing.T) {
	posted := func(w *world) *journal.Journal {
		for i := range w.journals {
			if strings.HasPrefix(w.journals[i].Source, "late/") {
				return &w.journals[i]
			}
		}
		panic("no journal")
	}
	for _, c := range []struct {
		name   string
		change func(w *world)
		id     string // "" = nothing is wrong
		says   string
	}{
		{"as it is", func(*world) {}, "", ""},
		{"of another ledger", func(w *world) { w.late["south"][0].Hash[0] ^= 1 }, "V5", "belongs to another ledger"},
		{"one is missing", func(w *world) { w.late["south"] = w.late["south"][1:] }, "V5", "have a gap"},
		{"of an epoch that lives", func(w *world) {
			for i := range w.regions {
				w.regions[i].Closed = false
			}
		}, "V5", "has not ended"},
		{"counts for more than it is", func(w *world) { w.late["south"][0].Lost = 11 }, "V1", "do not add up to that amount"},
		{"counts before it is settled", func(w *world) { w.late["south"][1].Counted = 40 }, "V1", "but it was never settled"},
		{"posted for the owner whole", func(w *world) { posted(w).Postings[2].Account = journal.CustomerPrepaid + w.buckets[0].Account }, "V7", "should post"},
		{"settled and not posted", func(w *world) { posted(w).Source = "payment/x" }, "V7", "has no journal"},
		{"posted and not settled", func(w *world) {
			w.late["south"][0] = verify.LateEntry{RawEntry: w.late["south"][0].RawEntry, Hash: w.late["south"][0].Hash}
		}, "V7", "has no ledger entry"},
	} {
		w := lateWorld(t)
		c.change(w)
		w.rebalance()
		found := ""
		for _, f := range verify.Check(t.Context(), w, nil, nil, verify.Options{}) {
			if f.ID == "V6" || f.ID == "V2" { // of what the world's live nodes would say
				continue
			}
			if !f.OK {
				found += f.ID + ": " + f.Detail + "\n"
			}
		}
		if c.id == "" && found != "" || c.id != "" && (!strings.Contains(found, c.id+": ") || !strings.Contains(found, c.says)) {
			t.Errorf("%s: found %q, want %s and %q", c.name, found, c.id, c.says)
		}
	}
}

// Usage of settled late entries is held to what accepted usage is held to; what nobody has
// settled counts for nobody.
func TestLateUsageIsChecked(t *testing.T) {
	record := func(number uint32, total, octets uint64, before, amount int64) journal.Entry {
		e := journal.Entry{Kind: journal.KindUsage, Account: "a", Session: journal.SessionKey{NAS: "nas-9", ID: "found", Start: now}, Cut: number}
		e.Usage = &journal.UsageRecord{Number: number, InOctets: octets, CumulativeIn: total, Before: rating.State{Quantity: int64(total - octets), Charged: money.Amount(before)},
			Slices: []rating.Slice{{Rule: "usage", Quantity: int64(octets), Amount: money.Amount(amount)}}}
		return e
	}
	charge := func(number uint32, amount int64) journal.Entry {
		e := record(number, 0, 0, 0, 0)
		e.Kind, e.Usage, e.Bucket, e.Unit, e.Amount = journal.KindCharge, nil, "a/cash", "EUR", amount
		return e
	}
	for _, c := range []struct {
		name      string
		entries   []journal.Entry
		unsettled bool
		says      string // "" = nothing is wrong
	}{
		{"two cuts", []journal.Entry{record(1, 100, 100, 0, 50), charge(1, 50), record(2, 160, 60, 50, 30), charge(2, 30)}, false, ""},
		{"a charge that never came is not the last one's fault", []journal.Entry{record(1, 100, 100, 0, 50)}, false, ""},
		{"a record is missing", []journal.Entry{record(2, 160, 60, 50, 30), charge(2, 30)}, false, "usage record 2 of session nas-9/found"},
		{"octets twice", []journal.Entry{record(1, 100, 100, 0, 50), charge(1, 50), record(2, 160, 70, 50, 35)}, false, "usage is missing or counted twice"},
		{"charged less", []journal.Entry{record(1, 100, 100, 0, 50), charge(1, 49), record(2, 160, 60, 50, 30)}, false, "off by -1"},
		{"charged twice", []journal.Entry{record(1, 100, 100, 0, 50), charge(1, 50), charge(1, 50), record(2, 160, 60, 50, 30)}, false, "off by 50"},
		{"charged without a record", []journal.Entry{charge(1, 50)}, false, "does not follow that usage record"},
		{"but it was never settled", []journal.Entry{charge(1, 50)}, true, ""},
	} {
		w := newWorld()
		w.late = map[string][]verify.LateEntry{}
		for i := range w.regions {
			region := &w.regions[i]
			if region.Name != "south" {
				continue
			}
			region.Closed = true
			for n, e := range c.entries {
				e.Region, e.Epoch, e.Seq, e.At = "south", region.Epoch, region.Seq+uint64(n)+1, now*1_000_000
				w.late["south"] = append(w.late["south"], verify.LateEntry{RawEntry: verify.RawEntry{Epoch: e.Epoch, Seq: e.Seq, Raw: e.Encode()}, Settled: !c.unsettled, Counted: e.Amount})
			}
		}
		found := ""
		for _, f := range verify.Check(t.Context(), w, nil, nil, verify.Options{}) {
			if f.ID == "V2" && strings.Contains(f.Detail, "late entry south") {
				found = f.Detail
			}
		}
		if c.says == "" && found != "" || !strings.Contains(found, c.says) {
			t.Errorf("%s: found %q, want %q", c.name, found, c.says)
		}
	}
}
