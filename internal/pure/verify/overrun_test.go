package verify

import (
	"strings"
	"testing"

	"meridian/internal/format/cdr"
	"meridian/internal/pure/journal"
)

// A call of an hour at 0.60 a minute overruns a balance of 21.00 by 15.00. The bound of a live session is 0.82.
func TestWhatMayExceedTheOverrunBound(t *testing.T) {
	const overrun, bound = 15_000_000, 820_000
	imported := (&cdr.Record{ID: "1"}).SessionID("sub")
	halves := journal.Timeline{}.Append(journal.Report{To: 1800, Seconds: 1800})
	halves = halves.Append(journal.Report{From: 1800, To: 3600, Seconds: 1800})
	for _, c := range []struct {
		name, id string
		records  uint32
		timeline journal.Timeline
		remarks  journal.Remarks
		upgraded bool   // the region has since reached level 9
		beside   int64  // the overrun of a live session of the same region
		want     string // "" = V4 passes
	}{
		{name: "a record of a file", id: imported, records: 1},
		{name: "a RADIUS session", id: "81000001", records: 1, want: "81000001@0 of region north overran by 15000000"},
		{name: "one whose NAS has no CoA", id: "81000001", records: 1, remarks: journal.Remarks{Unbounded: true}},
		{name: "one from before the remarks", id: "81000001", records: 1, upgraded: true},
		{name: "such an id with two reports", id: imported, records: 1, timeline: halves, want: "overran by 15000000"},
		{name: "such an id with two records", id: imported, records: 2, want: "overran by 15000000"},
		{name: "a live session within the bound", id: imported, records: 1, beside: bound},
		{name: "a live session beyond it", id: imported, records: 1, beside: bound + 1, want: "live@0 of region north overran"},
	} {
		key := journal.SessionKey{NAS: "switch", ID: c.id}
		r := &report{EdgeReport: &EdgeReport{}}
		r.Region, r.OverrunSum, r.OverrunWorst, r.OverrunBound = "north", overrun+c.beside, overrun, bound
		r.Sessions = []EdgeSession{{Key: journal.SessionKey{NAS: "bras", ID: "live"}, PendingOverrun: c.beside}}
		w := &walk{a: &audit{}, region: &Region{Name: "north"}, reports: []*report{r}, nas: map[string]*nasOctets{},
			sessions: map[journal.SessionKey]*ledgerSession{}}
		for n := uint32(1); n <= c.records; n++ {
			u := &journal.UsageRecord{Number: n, To: 3600, Seconds: 3600, CumulativeSeconds: 3600 * int64(n),
				Timeline: c.timeline}
			w.usage(&journal.Entry{Kind: journal.KindUsage, Session: key, Cut: n, Usage: u, Ref: c.remarks.Append("", 0)})
		}
		w.charge(&journal.Entry{Kind: journal.KindOverrun, Session: key, Cut: c.records, Unit: "EUR", Amount: overrun})
		if c.upgraded {
			w.followFees(&journal.Entry{Kind: journal.KindWatermark, Detail: journal.LevelDetail(remarksLevel)})
		}
		w.compareOverrun(r)
		if noted := strings.Contains(w.a.v4.finding().Detail, "FINDING"); noted != (c.remarks.Unbounded || c.upgraded) {
			t.Errorf("%s: V4 says %q", c.name, w.a.v4.finding().Detail)
		}
		if got := w.a.v4.first; (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: V4 found %q, want %q", c.name, got, c.want)
		}
	}
}
