package command

import (
	"reflect"
	"testing"

	"meridian/internal/pure/journal"
)

func onlineSamples() []Command {
	m := Meta{At: 1_700_000_000_000_000, Node: "north-1"}
	return []Command{
		&Credit{Meta: m, NAS: "n", SessionID: "gw;1", Number: 3, Kind: CreditUpdate, Identities: []Identity{{ByIMSI, "262010000000001"}},
			Groups: []CreditGroup{{ID: 7, Service: "voice", Wants: true, Want: Units{30, 2, 1}, Seconds: 6, In: 1 << 40, Out: 2}},
			Called: "+49", Calling: "+44", FramedIP: "10.0.0.1", Origin: "gw realm", Cause: 4, Receipt: "gw;0"},
		&Flows{Meta: m, Run: "north-1/x", Number: 9, Made: 100, NAS: "n", Counts: journal.FlowCounts{Records: 5, Unattributed: 1 << 40},
			Usage:   []FlowUsage{{Subscription: "s", Service: "world", Fixed: true, Address: "192.0.2.1", From: 40, To: 101, Up: 1, Down: 2}},
			Samples: []journal.Sample{{Subscription: "s", Slot: 300, Up: 3, Down: 4}}},
		&PortBlocks{Meta: m, Blocks: journal.PortBlocks{NAS: "n", From: 1, To: 2, Unbroken: true,
			Events: []journal.BlockEvent{
				{At: 5, Op: journal.BlockHeld, Public: "203.0.113.5", Private: "100.64.0.7", First: 2048, Last: 65535,
					SessionID: "s"},
			}}},
	}
}

func TestOnlineCommandsRoundTrip(t *testing.T) {
	for _, c := range onlineSamples() {
		b := Encode(c)
		if got, err := Decode(b); err != nil || !reflect.DeepEqual(got, c) || LevelOf(c) != 7 {
			t.Errorf("%+v is read as %+v, %v, and needs level %d", c, got, err, LevelOf(c))
		}
		for i := range b {
			if _, err := Decode(b[:i]); err == nil {
				t.Errorf("%T cut at %d is read", c, i)
			}
		}
	}
}

func FuzzAnswer(f *testing.F) {
	a := Answer{Grants: []Grant{{ID: 7, Units: Units{Bytes: 10}, Final: true, Validity: 60, Threshold: 2}, {Reason: ReasonNoBalance}},
		Cost: 30_000, Currency: "EUR", Enough: true, Receipt: "gw;0"}
	res := Result{Code: Refused, Reason: ReasonNoDebit, Credit: a.Encode()}
	if got, err := DecodeResult(res.Encode()); err != nil || got != res || !reflect.DeepEqual(got.Answer(), a) {
		f.Fatalf("%+v is read as %+v, %v", a, got.Answer(), err)
	}
	f.Add(res.Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		res, err := DecodeResult(b)
		if err != nil {
			return
		}
		if a := res.Answer(); string(res.Encode()) != string(b) || len(a.Grants) > 0 && a.Encode() != res.Credit {
			t.Fatalf("%+v has two encodings: %x", res, b)
		}
	})
}

func TestSplitKeepsEverythingOnce(t *testing.T) {
	c := &Flows{Run: "r", Number: 5, NAS: "n", Usage: make([]FlowUsage, 100_001), Samples: make([]journal.Sample, 700), Counts: journal.FlowCounts{Records: 3}}
	usage, samples, records := 0, 0, uint64(0)
	for i, part := range c.Split() {
		if !part.Valid() || part.Number != c.Number+uint64(i) {
			t.Fatalf("part %d has number %d and %d items", i, part.Number, len(part.Usage))
		}
		usage, samples, records = usage+len(part.Usage), samples+len(part.Samples), records+part.Counts.Records
	}
	if usage != len(c.Usage) || samples != len(c.Samples) || records != 3 {
		t.Errorf("the parts have %d items, %d samples and %d records", usage, samples, records)
	}
}
