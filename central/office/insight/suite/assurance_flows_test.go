package suite_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/journal"
)

const captured = 1_330_000

// exporter registers a NAS's flows, and records their totals in the first hour of w.day.
func (w *assuranceWorld) exporter(t journal.FlowTotals) {
	ref := regionsettings.Ref{Kind: "nas-flows", Region: w.region, Key: t.NAS}
	if err := w.Env.DB.Do(w.T.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		return regionsettings.Put(ctx, w.Env, tx, ref, body{"charge": true})
	}); err != nil {
		w.T.Fatal(err)
	}
	t.Hour = w.day.Unix()
	e := t.Entry()
	e.At = w.day.Add(time.Hour).UnixMicro()
	w.entries = append(w.entries, e)
}

// record adds an hour's record of a session, which the NAS's totals do not have.
func (w *assuranceWorld) record(name, nas, id, address string, seconds int64, bytes uint64) *journal.Entry {
	from := w.day.Unix()
	w.entries = append(w.entries, journal.Entry{Kind: journal.KindUsage, At: (from + 3600) * 1e6, Account: name, Subscription: name,
		Session: journal.SessionKey{NAS: nas, ID: id, Start: from}, Cut: 1, Usage: &journal.UsageRecord{Number: 1, From: from, To: from + 3600,
			Seconds: seconds, CumulativeSeconds: seconds, OutOctets: bytes, CumulativeOut: bytes, Service: "internet", FramedIP: address,
			TerminateCause: 3, Offering: "home", OfferingVersion: 1}})
	return &w.entries[len(w.entries)-1]
}

// online records a line whose bytes are charged from flows, a leased line behind two routers, and a mobile session with
// three rating groups. Each has an hour or no time, and the bytes of the capture.
func (w *assuranceWorld) online() {
	for _, name := range []string{"dsl", "leased", "mobile"} {
		w.line(name, "home", 10)
	}
	radius := w.record("dsl", "bng", "81a00003", "100.64.0.7", 3600, captured)
	radius.Kind, radius.Detail, radius.Usage.Offering, radius.Usage.OfferingVersion = journal.KindQuarantine, journal.DetailFlows, "", 0
	w.total("bng", captured)
	w.record("dsl", "bng", "flows/local/dsl/1.1", "", 0, 300_000)
	w.record("dsl", "bng", "flows/internet/dsl/1.2", "", 0, 1_030_000)
	w.record("leased", "bng", "flows/internet/leased/1.3", "192.0.2.1", 0, 1_000_000)
	w.record("leased", "border", "flows/internet/leased/1.4", "192.0.2.1", 0, 330_000)
	unowned := w.record("", "bng", "flows/100.64.0.9", "", 0, 500)
	unowned.Kind, unowned.Cut, unowned.Usage.Number, unowned.Detail = journal.KindQuarantine, 0, 0, "address 100.64.0.9 changed its holder during the flow"
	w.exporter(journal.FlowTotals{NAS: "bng", Bytes: captured + 1_000_000, Fixed: 1_000_000, Charged: captured + 1_000_000, Ambiguous: 500})
	for id, bytes := range map[string]uint64{"gw;1;2": 1_000_000, "gw;1;2#2": 300_000, "gw;1;2#3": 30_000} {
		w.record("mobile", "gateway", id, "", 3600, bytes)
	}
	w.total("gateway", captured)
}

func TestFlowsAndRatingGroupsCountOnce(t *testing.T) {
	t.Parallel()
	w := newAssuranceWorld(t)
	w.online()
	w.total("gap", captured)
	w.exporter(journal.FlowTotals{NAS: "gap", Bytes: 1_000_000})
	w.exporter(journal.FlowTotals{NAS: "lossy", FlowCounts: journal.FlowCounts{Records: 4, LostRecords: 1}})
	w.exporter(journal.FlowTotals{NAS: "outside", FlowCounts: journal.FlowCounts{Unattributed: 7000}})
	w.exporter(journal.FlowTotals{NAS: "sampling", FlowCounts: journal.FlowCounts{Sampled: 5}})
	w.settle()

	var got []string
	for _, c := range w.run() {
		if got = append(got, fmt.Sprint(c.Rule, " ", c.Subject, " ", c.Bytes)); c.Rule == assurance.FlowGap {
			if text := w.Page(w.finance, "/console/assurance-cases/"+c.ID).Text(); !strings.Contains(text, "Flows without a holder") {
				t.Errorf("the case's page lacks the comparison: %s", text)
			}
		}
	}
	slices.Sort(got)
	const cases = "flow-gap gap 330000, flow-gap lossy 0, flow-gap outside 7000, flow-gap sampling 0, nas-totals gap 1330000" // that NAS has no records
	if strings.Join(got, ", ") != cases {
		t.Errorf("cases: %q", got)
	}
	var o assurance.AssuranceOverview
	w.Get("/v1/assurance", &o)
	want := assurance.FlowComparison{
		Region: "north", NAS: "bng", Since: w.day.UTC(), RADIUS: captured, Flows: captured, Fixed: 1_000_000,
		Charged: captured + 1_000_000, Unowned: 500,
	}
	if len(o.Flows) != 5 || o.Flows[0] != want {
		t.Errorf("comparisons: %+v", o.Flows)
	}
	if text := w.Page(w.finance, "/console/assurance").Text(); !strings.Contains(text, "RADIUS has more") {
		t.Errorf("the overview lacks the gap: %s", text)
	}
	w.wantTrafficOnce()
}

func (w *assuranceWorld) wantTrafficOnce() {
	days := fmt.Sprintf("from=%s&through=%s", w.day.Add(-day).Format(time.DateOnly), w.day.Add(day).Format(time.DateOnly))
	for report, want := range map[string]map[string]string{
		"traffic?by=none":            {"traffic": "3990000", "sessions": "2", "peak_sessions": "2"},
		"top-users?by=none":          {"traffic": "3990000", "online": "7200"},
		"connection-quality?by=none": {"sessions": "2", "drops": "2"},
	} {
		var out struct{ Items []map[string]string }
		w.Get("/v1/reports/"+report+"&"+days, &out)
		for column, value := range want {
			if len(out.Items) != 1 || out.Items[0][column] != value {
				w.T.Errorf("%s: %v, want %s of %s", report, out.Items, column, value)
			}
		}
	}
	for name, rows := range map[string]int{"dsl": 1, "leased": 2, "mobile": 3} {
		var list struct{ Items []projection.Session }
		w.Get("/v1/customers/"+name+"/sessions", &list)
		var bytes int64
		for i := range list.Items {
			bytes += list.Items[i].BytesOut
		}
		if len(list.Items) != rows || bytes != captured {
			w.T.Errorf("the sessions of %s: %+v", name, list.Items)
		}
	}
	if _, err := projection.Verify(w.T.Context(), w.Env.DB); err != nil {
		w.T.Error(err)
	}
}
