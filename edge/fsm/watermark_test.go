package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
)

// marks are the watermarks that the region wrote, as seconds after t0.
func (r *region) marks() (out []int64) {
	for _, e := range r.entries {
		if e.Kind == journal.KindWatermark {
			out = append(out, e.Quantity-t0)
		}
	}
	return out
}

func (r *region) wantMarks(want ...int64) {
	r.t.Helper()
	got := r.marks()
	if len(got) != len(want) {
		r.t.Fatalf("watermarks %v after t0, want %v", got, want)
	}
	for i := range got {
		if got[i] != want[i] {
			r.t.Fatalf("watermarks %v after t0, want %v", got, want)
		}
	}
}

// t0 is a full hour. A period is closed an hour after its end, and not before the session
// that was online at the boundary is cut past it.
func TestPeriodClosesOnceEverySessionReportedPastIt(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	r.login("s1")
	r.acct(command.Start, "s1", t0+1, 0, 0)
	for minute := int64(10); minute <= 110; minute += 10 { // cut at 70 minutes, when the first usage is an hour old
		r.tick(600)
		r.acct(command.Interim, "s1", t0+1, minute*60, uint64(minute)*1_000_000)
	}
	r.wantMarks(0)
	r.tick(600) // 2:00; its next record begins at 1:00
	r.wantMarks(0, 3600)
	r.tick(3500) // 2:58 and silent for 68 minutes: it is stale, its last record ends at 1:50
	r.wantMarks(0, 3600)
	r.tick(100) // 3:00
	r.wantMarks(0, 3600, 7200)
	for i, e := range r.entries {
		if e.Kind == journal.KindUsage && e.Detail != "" {
			t.Errorf("entry %d, usage from %d, is an adjustment", i+1, e.Usage.From-t0)
		}
	}
}

// A session that reports again after it went stale, and one whose first report comes
// hours late, adjust periods that are closed; what they use later does not.
func TestUsageOfAClosedPeriodIsAnAdjustment(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	r.login("s1")
	r.acct(command.Start, "s1", t0+1, 0, 0)
	r.acct(command.Interim, "s1", t0+1, 600, 1_000_000)
	r.tick(4 * 3600)
	r.wantMarks(3 * 3600)
	r.acct(command.Interim, "s1", t0+1, 4*3600, 2_000_000) // reopened: 0:10 to 4:00
	r.acct(command.Interim, "lost", t0+7200, 7200, 3_000_000)
	r.tick(3600)
	r.wantMarks(3*3600, 4*3600) // both are cut now
	r.acct(command.Stop, "s1", t0+1, 5*3600, 4_000_000)
	r.acct(command.Stop, "lost", t0+7200, 3*3600, 5_000_000)
	got := map[string][]string{}
	for _, e := range r.entries {
		if e.Kind == journal.KindUsage {
			got[e.Session.ID] = append(got[e.Session.ID], e.Detail)
		}
	}
	for _, id := range []string{"s1", "lost"} {
		list := got[id]
		if n := len(list); n < 2 || list[n-2] != journal.Adjustment || list[n-1] != "" {
			t.Errorf("session %s has records %q: want an adjustment, then none", id, list)
		}
	}
}

// A region that was off for days closes them by one entry, after what its sessions had
// used, and goes on from there after a restart.
func TestWatermarkAfterDays(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	r.login("s1")
	r.acct(command.Start, "s1", t0+1, 0, 0)
	r.acct(command.Interim, "s1", t0+1, 600, 1_000_000)
	r.tick(3*86400 + 60)
	r.wantMarks(3*86400 - 3600)
	if last := r.entries[len(r.entries)-1]; last.Kind != journal.KindWatermark {
		t.Errorf("%s follows the watermark", last.Kind)
	}
	loaded, err := Load(r.s.Dump())
	if err != nil {
		t.Fatal(err)
	}
	r.s = loaded
	r.tick(3500)
	r.wantMarks(3*86400 - 3600)
	r.tick(100)
	r.wantMarks(3*86400-3600, 3*86400)
}

// The index of hours is what a count of all sessions says, after a restart too.
func TestHoursCountOpenSessions(t *testing.T) {
	r := newRegion(t, 1000*eur, perGigabyte())
	check := func() {
		t.Helper()
		var want hours
		for _, k := range r.s.sessionKeys() {
			if sess := r.s.sessions[k]; sess.Open {
				want.add(sess.CutMeter.Event)
			}
		}
		if len(want) != len(r.s.behind) {
			t.Fatalf("hours %v, counted %v", r.s.behind, want)
		}
		for i := range want {
			if want[i] != r.s.behind[i] {
				t.Fatalf("hours %v, counted %v", r.s.behind, want)
			}
		}
	}
	for i := range int64(400) {
		id := string(rune('a' + i%7))
		status := []command.Status{command.Start, command.Interim, command.Interim, command.Stop}[i%4]
		r.acct(status, id, t0+1+i/28*3700, (i%28)*120, uint64(i)*1000)
		r.tick(130)
		check()
	}
	loaded, err := Load(r.s.Dump())
	if err != nil {
		t.Fatal(err)
	}
	r.s = loaded
	check()
}

func TestWatermarksStateTheLevelFromLevel8(t *testing.T) {
	for level, want := range map[uint64]uint64{7: 0, 8: 8} {
		r := newRegion(t, 10*eur, perGigabyte())
		r.s.Level = level
		r.tick(7200)
		if last := r.entries[len(r.entries)-1]; last.Kind != journal.KindWatermark || last.Level() != want {
			t.Errorf("level %d: the last entry is %s %q", level, last.Kind, last.Detail)
		}
	}
}
