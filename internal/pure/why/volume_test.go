package why

import (
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

func TestVolumeIsWrittenInUnitsOfThePricesKind(t *testing.T) {
	for _, c := range []struct {
		bytes, per int64
		want       string
	}{
		{3007046 << 10, 1e9, "3.079215104 GB"}, {500e6, 1e9, "500 MB"}, {1 << 20, 1e6, "1.048576 MB"}, {12, 1e9, "12 B"},
		{3e9, 1 << 30, "≈2.793968 GiB"}, {512 << 20, 1 << 30, "512 MiB"},
	} {
		f := Facts{Unit: tariff.Bytes}
		f.Price.Per = c.per
		if got := english().priced(English, c.bytes, &f); got != c.want {
			t.Errorf("%d at a price per %d: got %s, want %s", c.bytes, c.per, got, c.want)
		}
	}
}

func TestTimesNameTheOfferingsZone(t *testing.T) {
	v := homeVersion(t)
	v.Zone = "Europe/Moscow"
	e := &journal.Entry{Kind: journal.KindUsage, Usage: &journal.UsageRecord{From: 1795219200, To: 1795219260}}
	for want, versions := range map[string][]*replay.Version{"03:01:00 MSK": {v}, "00:01:00 UTC": nil} {
		if got := Explain(English, &Question{Entry: e, Versions: versions}).Sentence; !strings.Contains(got, want) {
			t.Errorf("want %s in: %s", want, got)
		}
	}
}

func TestSessionPayableIsLeftOutWithRatedBy(t *testing.T) {
	for ratedBy, want := range map[string]string{"": "0.00", "other": ""} {
		v := homeVersion(t)
		v.Allowances = []tariff.Allowance{{RatedBy: ratedBy}}
		x := explain{l: English, w: english(), a: &Answer{Rounding: &Rounding{}}}
		x.tell(v, &replay.Result{Parts: []replay.Part{{}}})
		if got := x.a.Rounding.Payable; got != want {
			t.Errorf("rated_by %q: got %q, want %q", ratedBy, got, want)
		}
	}
}
