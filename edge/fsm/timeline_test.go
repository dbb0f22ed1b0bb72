package fsm

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// reported tells the reports of each usage record as from-to:octets, in seconds since t0.
func (r *region) reported() string {
	var records []string
	for _, e := range r.entries {
		if e.Kind != journal.KindUsage {
			continue
		}
		var reports []string
		for x := range e.Usage.Reports() {
			reports = append(reports, fmt.Sprintf("%d-%d:%d", x.From-t0, x.To-t0, x.Octets))
		}
		records = append(records, strings.Join(reports, " "))
	}
	return strings.Join(records, " | ")
}

// Whatever an offering meters, its records say what each report added: once, and each in the
// record of the version that rated it.
func TestRecordsHaveTheirReports(t *testing.T) {
	for _, offering := range []func() *tariff.Offering{flat, perGigabyte, perMinute} {
		next := offering()
		next.Version, next.ValidFrom = 2, t0+150
		r := newRegion(t, 100*eur, offering(), next)
		r.acct(command.Start, "s", t0, 0, 0)
		r.tick(300)
		r.acct(command.Interim, "s", t0, 60, 10)
		r.acct(command.Interim, "s", t0+2, 60, 10) // again, and dated later
		r.reloaded()
		r.acct(command.Interim, "s", t0, 180, 500)
		r.acct(command.Interim, "s", t0, 120, 30) // late
		r.acct(command.Interim, "s", t0, 240, 500)
		r.acct(command.Stop, "s", t0, 300, 507)
		r.want(next.ID, r.reported(), "0-60:10 62-180:490 | 180-240:0 240-300:7") // a flat rate keeps idle time apart too
	}
}

// A NAS that reports each second has its session cut early, and no report is lost by it.
func TestATimelineIsBounded(t *testing.T) {
	r := newRegion(t, 100*eur, perGigabyte())
	for n := range int64(1200) {
		r.acct(command.Interim, "s", t0, n+1, uint64(n))
	}
	r.ok(&command.CutAll{Limit: 1})
	var reports []int
	for _, e := range r.entries {
		if e.Kind == journal.KindUsage {
			reports = append(reports, len(slices.Collect(e.Usage.Reports())))
		}
	}
	r.want("reports of two octets in each record", reports, "[500 500 200]")
}

// A month without the centre fits into a session's part of the backlog when 200 000 are open, however
// often they report: timelines take no room of its second half, and are back with the centre.
func TestTimelinesLeaveRoomForAMonth(t *testing.T) {
	const sessions = 20
	r := newRegion(t, 100*eur, flat())
	p := r.s.Policy
	p.CutAge = dailyFromCutAge - 1 // daily records would never fill half of it
	p.MaxBacklogBytes = p.MaxBacklogBytes / 200_000 * sessions
	r.ok(&command.SetPolicy{Policy: p})
	r.ok(&command.SetMode{Mode: command.Isolated})
	use := func(seconds int64) (timeline bool) {
		for range seconds / 300 {
			r.tick(300)
			for i := range sessions {
				r.acct(command.Interim, fmt.Sprint(i), t0, r.now-t0, uint64(r.now-t0)*100_000)
			}
		}
		r.ok(&command.CutAll{Limit: sessions})
		return len(r.entries[len(r.entries)-1].Usage.Timeline) > 0
	}
	r.want("timelines after five days", use(5*86400), true)
	r.want("after a month", use(25*86400), false)
	r.want("room is left", int64(r.s.BacklogBytes()) < p.MaxBacklogBytes, true)
	r.acked()
	r.want("when the centre has it all", use(600), true)
}

// The level rises in mid-session and in mid-snapshot. The snapshot is what the version before reads,
// and the record of which some reports were not kept says its sum alone.
func TestTimelinesBeginWithTheirLevel(t *testing.T) {
	r := newRegion(t, 100*eur, perGigabyte())
	r.lowerLevel(command.LevelTimelines - 1)
	r.acct(command.Interim, "s", t0, 60, 1)
	was, frozen := r.s.Dump(), r.s.Freeze()
	r.ok(&command.SetLevel{Level: command.LevelTimelines})
	r.acct(command.Interim, "s", t0, 120, 2)
	r.acct(command.Interim, "s", t0, 180, 3)
	var dumped []byte
	if err := frozen.Dump(alone{}, func(b []byte) error { dumped = append(dumped, b...); return nil }); err != nil || !bytes.Equal(dumped, was) || was[0] != 7 {
		t.Errorf("a snapshot that was begun before is not of before: %v", err)
	}
	frozen.Thaw()
	r.ok(&command.CutAll{Limit: 1})
	r.acct(command.Interim, "s", t0, 240, 4)

	const path = "testdata/dump-8.golden"
	if *rewrite {
		r.want("written", os.WriteFile(path, r.s.Dump(), 0o644), nil)
	}
	golden, err := os.ReadFile(path)
	if err != nil || !bytes.Equal(golden, r.s.Dump()) {
		t.Fatalf("the dump is not %s (%v): see TestDumpGolden", path, err)
	}
	r.s, err = Load(golden)
	r.want("loaded", err, nil)
	r.acct(command.Stop, "s", t0, 300, 9)
	r.want("records", r.reported(), "0-180:3 | 180-240:1 240-300:5")
}
