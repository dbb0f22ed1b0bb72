//meridian:norace

package archive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

func charge(at int64) journal.Entry {
	return journal.Entry{
		Region: "north", Epoch: 1, Seq: 1, At: at, Kind: journal.KindCharge, Account: "a", Subscription: "s",
		Bucket: "a/cash", Unit: "EUR", Amount: 7, Cut: 1,
	}
}

// sample has a session's two records with their charges, a record in parts, and two entries that are stored whole.
func sample() *Content {
	c := &Content{Region: "north", Epoch: 1, FirstSeq: 7, PrevFile: [32]byte{1}, PrevHash: journal.Hash{2}}
	hash := c.PrevHash
	add := func(raw []byte, j *journal.Journal) {
		hash = journal.Chain(hash, raw)
		c.Items = append(c.Items, Item{Raw: raw, Hash: hash, Moved: j != nil, Journal: j})
	}
	for i := range int64(3) {
		paid := charge(1e15 + i*3600e6)
		paid.Seq, paid.Cut, paid.Session = uint64(8+2*i), uint32(i+1), journal.SessionKey{NAS: "bng", ID: "s1", Start: 1e9 - 3600}
		record := paid
		record.Kind, record.Seq, record.Bucket, record.Unit, record.Amount = journal.KindUsage, paid.Seq-1, "", "", 0
		u := &journal.UsageRecord{Number: paid.Cut, From: 1e9 + (i-1)*3600, To: 1e9 + i*3600, Seconds: 3600, InOctets: 10, OutOctets: 90, CumulativeIn: 1 << 63,
			FramedIP: "10.0.0.7", Offering: "home", OfferingVersion: 1, Before: rating.State{Quantity: i, Charged: -5},
			Slices: []rating.Slice{{Rule: "r", Quantity: 60, Amount: 7}}}
		if record.Usage = u; i == 1 {
			u.Timeline = journal.Timeline{}.Append(journal.Report{From: u.From, To: u.From + 600, Seconds: 600, Octets: 30}).
				Append(journal.Report{From: u.From + 600, To: u.To, Seconds: 3000, Octets: 70})
		} else if i == 2 {
			u.CalledStation, u.Parts = "+4930123", []journal.UsagePart{{Component: "calls", Slices: []journal.PaidSlice{{Amount: 7}}}}
		}
		add(record.Encode(), nil)
		add(paid.Encode(), new(journal.Transfer(c.source(len(c.Items)), paid.At, "charge", "liability/prepaid:a", "income/usage", "EUR", 7)))
	}
	add([]byte("unreadable"), nil)
	add(new(charge(1)).Encode(), nil) // it names another place
	return c
}

// The file in testdata was written from sample. Every later version must read it.
func TestFormat1(t *testing.T) {
	data, err := os.ReadFile("testdata/format1")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := decode(data); err != nil || !reflect.DeepEqual(got, sample()) {
		t.Errorf("%+v, %v", got, err)
	}
}

func FuzzDecode(f *testing.F) {
	data, _ := sample().encode()
	f.Add(data)
	f.Add(EncodeSums(sumsOf(new(charge(1)), time.Time{})))
	f.Fuzz(func(t *testing.T, data []byte) {
		if c, err := decode(data); err == nil {
			written, _ := c.encode()
			if again, err := decode(written); err != nil || !reflect.DeepEqual(again, c) {
				t.Errorf("%+v is read back as %+v: %v", c, again, err)
			}
			c.Change(time.Time{}) // it may fail, but not panic
		}
		if sums, err := DecodeSums(data, time.Time{}); err == nil {
			if again, err := DecodeSums(EncodeSums(sums), time.Time{}); err != nil || !slices.Equal(again, sums) {
				t.Errorf("%+v is read back as %+v: %v", sums, again, err)
			}
		}
	})
}

func TestWhereAFileEnds(t *testing.T) {
	const day = 86_400_000_000
	record := func(at int64) ledger.Record {
		return ledger.Record{Entry: &journal.Entry{At: at, Kind: journal.KindUsage, Cut: 1, Usage: &journal.UsageRecord{}}}
	}
	paid := func(at int64) ledger.Record { return ledger.Record{Entry: new(charge(at))} }
	for name, c := range map[string]struct {
		records []ledger.Record
		want    int
	}{
		"the last entry stays":            {[]ledger.Record{record(1)}, 0},
		"a record stays with its charges": {[]ledger.Record{record(1), paid(1), record(1), paid(1), paid(1)}, 2},
		"at the end of the day":           {[]ledger.Record{record(1), paid(1), record(day), paid(day), record(day + 1)}, 2},
		"before what is too young":        {[]ledger.Record{record(2 * day), paid(2 * day), record(2*day + 9), paid(2*day + 9), record(2*day + 10)}, 2},
		"nothing is old enough":           {[]ledger.Record{record(3 * day), record(3*day + 1)}, 0},
		"suspense has no time":            {[]ledger.Record{record(1), {Entry: new(charge(9 * day)), Suspense: true}, {}, record(2), record(3)}, 4},
	} {
		r := run{Service: &Service{Zone: time.UTC}, before: 2*day + 5}
		if got, _ := r.due(c.records); len(got) != c.want {
			t.Errorf("%s: the file has %d entries, want %d", name, len(got), c.want)
		}
	}
}

func TestFilesAreEncryptedAndOldOnesStillOpen(t *testing.T) {
	key, c := datakey.New(), sample()
	f := File{Region: c.Region, Epoch: c.Epoch, FirstSeq: c.FirstSeq, LastSeq: c.FirstSeq + uint64(len(c.Items)) - 1,
		LastHash: c.Items[len(c.Items)-1].Hash, Dir: t.TempDir()}
	opens := func(key *datakey.Key) error {
		got, err := Read(key, "", f)
		if err == nil && !reflect.DeepEqual(got, c) {
			t.Errorf("got %+v", got)
		}
		return err
	}
	if err := errors.Join(write(nil, &f, c), opens(nil), opens(key)); err != nil { // as the releases wrote it
		t.Fatal(err)
	}
	plain, err := os.ReadFile(filepath.Join(f.Dir, f.Name()))
	if err != nil || sha256.Sum256(plain) != f.Digest {
		t.Fatalf("the file is not in the released format: %v", err)
	}
	for _, step := range []func() error{
		func() error { return errors.Join(encrypt(key, f.Dir, f), encrypt(key, f.Dir, f)) },
		func() error { return write(key, &f, c) },
	} {
		if err := errors.Join(step(), opens(key)); err != nil {
			t.Fatal(err)
		}
		if data, err := os.ReadFile(filepath.Join(f.Dir, f.Name())); err != nil || bytes.Contains(data, plain[:16]) {
			t.Errorf("the file is in clear text: %v", err)
		}
		if err := opens(nil); err == nil || errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "--data-key") {
			t.Errorf("without a key: %v", err)
		}
		if err := opens(datakey.New()); !errors.Is(err, ErrDamaged) {
			t.Errorf("with another key: %v", err)
		}
	}
}
