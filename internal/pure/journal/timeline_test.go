package journal

import (
	"errors"
	"math"
	"reflect"
	"slices"
	"testing"

	"meridian/internal/pure/canon"
)

func timelineOf(reports ...Report) (t Timeline) {
	for _, r := range reports {
		t = t.Append(r)
	}
	return t
}

// detailedEntries have a timeline, without and with parts, or a number alone.
func detailedEntries() []Entry {
	plain, parts, call := sampleEntry(), samplePartsEntry(), sampleEntry()
	plain.Usage.Timeline = timelineOf(Report{1, 1, 1, 3}, Report{1, 2, 0, 4})
	parts.Usage.Timeline = plain.Usage.Timeline
	call.Usage.CalledStation = "+4930123"
	return []Entry{plain, parts, call}
}

func TestDetailedEntriesRoundTrip(t *testing.T) {
	for _, want := range detailedEntries() {
		b := want.Encode()
		if got, err := DecodeEntry(b); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%v\n got %+v\nwant %+v", err, got.Usage, want.Usage)
		}
		for i := range b {
			if _, err := DecodeEntry(b[:i]); !errors.Is(err, canon.ErrCorrupt) {
				t.Fatalf("cut at %d: got %v", i, err)
			}
		}
	}
}

func TestReportsOfARecord(t *testing.T) {
	u := &UsageRecord{From: 100, To: 702, Seconds: 601, InOctets: 5, OutOctets: 50_000_000}
	if got, want := slices.Collect(u.Reports()), []Report{{100, 702, 601, 50_000_005}}; !slices.Equal(got, want) {
		t.Errorf("without a timeline: got %v, want %v", got, want)
	}
	first, again, last := Report{100, 400, 300, 50_000_000}, Report{From: 400, To: 402}, Report{402, 702, 301, 5}
	u.Timeline = timelineOf(first, again, last)
	if got, want := slices.Collect(u.Reports()), []Report{first, last}; !slices.Equal(got, want) || !u.Timeline.Divides(u) {
		t.Errorf("got %v, want %v", got, want)
	}
	if n := len(timelineOf(first)); n != 6 {
		t.Errorf("50 MB in five minutes take %d octets, want 6", n)
	}
}

// The sample's record is of 1 s and 7 octets, from 1 to 2.
func TestTimelineIsRefused(t *testing.T) {
	for name, timeline := range map[string]Timeline{
		"one report":        timelineOf(Report{1, 2, 1, 7}),
		"an octet less":     timelineOf(Report{1, 1, 0, 3}, Report{1, 2, 1, 3}),
		"a second more":     timelineOf(Report{1, 1, 1, 3}, Report{1, 2, 1, 4}),
		"another end":       timelineOf(Report{1, 2, 0, 3}, Report{2, 3, 1, 4}),
		"octets that wrap":  timelineOf(Report{1, 1, 0, math.MaxUint64}, Report{1, 2, 1, 8}),
		"seconds that wrap": timelineOf(Report{1, 1, -1, 3}, Report{1, 2, 2, 4}),
		"seconds twice":     {0, 3, 3, 1, 4},
		"half a report":     {0, 3, 2, 4, 0},
	} {
		e := sampleEntry()
		e.Usage.Timeline = timeline
		if _, err := DecodeEntry(e.Encode()); !errors.Is(err, ErrEntry) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
