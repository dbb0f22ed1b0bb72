//meridian:norace

package uptime

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/journal"
)

func TestSpansAgreeWithCountingSeconds(t *testing.T) {
	spans := rapid.SliceOf(rapid.Custom(func(t *rapid.T) Span {
		return Span{rapid.Int64Range(0, 40).Draw(t, "from"), rapid.Int64Range(0, 40).Draw(t, "to")}
	}))
	rapid.Check(t, func(t *rapid.T) {
		all, holes := spans.Draw(t, "all"), spans.Draw(t, "holes")
		var want int64
		for second := int64(5); second < 35; second++ {
			has := func(s Span) bool { return s.From <= second && second < s.To }
			if slices.ContainsFunc(all, has) && !slices.ContainsFunc(holes, has) {
				want++
			}
		}
		if got := Union(all...).Without(holes...).Within(5, 35); got.Seconds() != want {
			t.Fatalf("%v should have %d seconds", got, want)
		}
	})
}

func TestAPrefixNamesAPlace(t *testing.T) {
	fibre := Place{Port: "vlan100", Circuit: Circuit("olt-12 pon 1/3", "")}
	copper := Place{Circuit: Circuit("0x000400070001", "switch-1")}
	for _, c := range []struct {
		place  Place
		prefix string
		want   bool
	}{
		{fibre, "olt-12", true}, {fibre, "olt-", true}, {fibre, "olt-1", false}, {fibre, "vlan100", true},
		{fibre, "vlan10", false}, {fibre, "-", false}, {copper, "switch-1", true}, {copper, "0x00040007", true},
		{copper, "switch-1 / 0x0004", true}, {copper, "switch-2", false}, {Place{}, "", true}, {Place{}, "olt", false},
	} {
		if got := c.place.Under(c.prefix); got != c.want {
			t.Errorf("%+v under %q: %t", c.place, c.prefix, got)
		}
	}
}

func FuzzGroupsCountEachNameOnce(f *testing.F) {
	f.Add("olt-1 pon 1/3,olt-1 pon 2/3,olt-12 pon 1/1,olt-1,/,", "olt")
	f.Fuzz(func(t *testing.T, list, prefix string) {
		names := strings.Split(list, ",")
		var sum int
		for _, g := range Groups(names, prefix) {
			sum += g.Sessions
		}
		under := slices.DeleteFunc(names, func(name string) bool { return name == "" || !HasPrefix(name, prefix) })
		if sum != len(under) {
			t.Errorf("the groups have %d of %q", sum, under)
		}
	})
}

func TestWorked(t *testing.T) {
	for _, c := range []struct {
		name   string
		record journal.UsageRecord
		want   int64
	}{
		{"traffic", journal.UsageRecord{From: 100, To: 400, InOctets: 1, CumulativeIn: 9}, 300},
		{"an idle session", journal.UsageRecord{From: 100, To: 400, Seconds: 300, CumulativeOut: 9}, 0},
		{"nothing sent", journal.UsageRecord{From: 100, To: 400, OutOctets: 1, CumulativeIn: 9, CumulativeOut: 9}, 0},
		{"nothing received", journal.UsageRecord{From: 100, To: 400, InOctets: 1, CumulativeIn: 9, CumulativeOut: 9}, 0},
		{"no counters", journal.UsageRecord{From: 100, To: 400, Seconds: 300}, 300},
		{"a silence", journal.UsageRecord{From: 100, To: 9000, InOctets: 1, CumulativeIn: 9}, 0},
		{"no Interim-Updates", journal.UsageRecord{To: 9000, InOctets: 9, CumulativeIn: 9}, 9000},
	} {
		if got, _ := Worked(&journal.Entry{Usage: &c.record}); got.Seconds() != c.want {
			t.Errorf("%s: %d seconds, want %d", c.name, got.Seconds(), c.want)
		}
	}
}

// A session has used 2 GB in an hour. Its next report comes two hours later.
func TestASilenceCountsByItsTraffic(t *testing.T) {
	const gb = 1_000_000_000
	for bytes, want := range map[uint64]int64{54 * gb / 10: 7200, 21 * gb / 10: 7200, gb / 5: 0} {
		e := journal.Entry{Usage: &journal.UsageRecord{From: 3600, To: 10800, Seconds: 7200, InOctets: 1000, OutOctets: bytes,
			CumulativeIn: 2000, CumulativeOut: 2*gb + bytes}}
		if worked, proven := Worked(&e); worked.Seconds() != want || !proven {
			t.Errorf("with %d bytes it worked for %d s, want %d", bytes, worked.Seconds(), want)
		}
	}
}
