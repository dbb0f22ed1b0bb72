package verify_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
	"meridian/internal/testkit/sim/daily"
)

func findingOf(findings []verify.Finding, id string) verify.Finding {
	for _, f := range findings {
		if f.ID == id {
			return f
		}
	}
	return verify.Finding{}
}

func failed(findings []verify.Finding) (ids []string) {
	for _, f := range findings {
		if !f.OK {
			ids = append(ids, f.ID)
		}
	}
	return ids
}

// upTo returns the world when north had n entries, with their journals. The feed and the centre's own journals come
// with the eighth entry.
func (w *world) upTo(n int) *world {
	past := &world{regions: slices.Clone(w.regions), buckets: w.buckets, opt: w.opt}
	list := w.entries["north"][:min(n, len(w.entries["north"]))]
	past.entries = map[string][]stored{"north": list}
	if n >= 8 {
		past.rows = w.rows
	}
	sources := map[string]bool{}
	for _, e := range list {
		sources[fmt.Sprintf("entry/north/%d/%d", e.epoch, e.seq)] = true
	}
	for _, j := range w.journals {
		if sources[j.Source] || n >= 8 && !strings.HasPrefix(j.Source, "entry/") {
			past.journals = append(past.journals, j)
		}
	}
	return past
}

func (w *world) checkpointAt(t testing.TB, n int) (daily.Run, []verify.Finding) {
	past := w.upTo(n)
	from, findings := verify.CheckpointOf(t.Context(), past, w.opt)
	run := daily.Run{From: from, Journals: map[string]bool{}}
	for _, j := range past.journals {
		run.Journals[j.Source] = true
	}
	return run, findings
}

func TestCorrectBooksPassFromAnyCheckpoint(t *testing.T) {
	drained := newWorld()
	drained.drain()
	for name, w := range map[string]*world{"in transit": newWorld(), "drained": drained} {
		for n := range len(w.entries["north"]) + 1 {
			run, _ := w.checkpointAt(t, n)
			for range 2 { // the second has nothing new
				findings, err := run.Check(t.Context(), w, w.edges, w.opt)
				if err != nil || len(findings) != 9 || failed(findings) != nil {
					t.Errorf("%s, after entry %d: %+v, %v", name, n, findings, err)
				}
			}
		}
	}
}

func TestEveryMutationAfterACheckpointIsFound(t *testing.T) {
	correct := newWorld()
	var runs [acked + 1]daily.Run
	for n := range runs {
		runs[n], _ = correct.checkpointAt(t, n)
	}
	for _, m := range mutations() {
		t.Run(m.name, func(t *testing.T) {
			w := newWorld()
			m.mutate(w)
			full := verify.Check(t.Context(), w, w.edges, nil, w.opt)
			want, cuts := failed(full), 0
			if strings.Contains(findingOf(full, "V7").Detail, "its days sum to") {
				return // the line of V7 leaves it to the full check
			}
			for n, run := range runs {
				if !w.changesOnlyAfter(correct, n) {
					continue
				}
				findings, err := run.Check(t.Context(), w, w.edges, w.opt)
				if errors.Is(err, verify.ErrMisfit) {
					continue // the full check runs
				}
				if cuts++; err != nil || !slices.Equal(failed(findings), want) {
					t.Errorf("after entry %d %v fail, want %v; %v", n, failed(findings), want, err)
				}
			}
			if cuts == 0 {
				t.Error("no checkpoint comes before it")
			}
		})
	}
}

// changesOnlyAfter reports whether the world had the same past as another, when north had n entries.
func (w *world) changesOnlyAfter(other *world, n int) bool {
	a, b := w.upTo(n), other.upTo(n)
	heads := slices.Clone(w.heads["north"])
	for _, r := range w.edges {
		heads = append(heads, r.Heads...)
	}
	old := slices.ContainsFunc(heads, func(raw []byte) bool {
		h, err := journal.DecodeSignedHead(raw)
		return err == nil && h.Seq < uint64(n)
	})
	repeated := slices.ContainsFunc(w.entries["north"][len(a.entries["north"]):], func(e stored) bool {
		return e.epoch <= 1 && e.seq <= uint64(n)
	})
	return !old && !repeated && reflect.DeepEqual(a.entries, b.entries) && reflect.DeepEqual(a.journals, b.journals) &&
		reflect.DeepEqual(a.rows, b.rows)
}

func TestContinuedCheckSaysWhatItLeavesOut(t *testing.T) {
	w := newWorld()
	run, _ := w.checkpointAt(t, 10)
	findings, err := run.Check(t.Context(), w, w.edges, w.opt)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range findings {
		if !strings.Contains(f.Detail, "the checkpoint") && !strings.HasPrefix(f.Detail, "not checked") {
			t.Errorf("%+v", f)
		}
	}
}

func TestCheckpointAheadOfTheCentreOrANodeDoesNotFit(t *testing.T) {
	for want, change := range map[string]func(w *world){
		"less of region north":                  func(w *world) { w.regions[0].Seq-- },
		"less of region south":                  func(w *world) { w.regions[1].FeedLast-- },
		"no region south":                       func(w *world) { w.regions = w.regions[:1] },
		"north-1 of region north is behind the": func(w *world) { w.edges[0].FeedVersion-- },
		"north-2 of region north is behind the": func(w *world) { w.edges[1].Seq = acked - 1 },
		"new late entries": func(w *world) {
			e := record(annSession, 1, 0, 1, 1)
			e.Region, e.Epoch, e.Seq = "south", 1, 3
			w.late = map[string][]verify.LateEntry{"south": {{RawEntry: verify.RawEntry{Epoch: 1, Seq: 3, Raw: e.Encode()}}}}
		},
	} {
		w := newWorld()
		var run daily.Run
		if _, err := run.Check(t.Context(), w, w.edges, w.opt); err != nil || run.From == nil {
			t.Fatalf("no checkpoint: %v", err)
		}
		change(w)
		if _, err := run.Check(t.Context(), w, w.edges, w.opt); !errors.Is(err, verify.ErrMisfit) ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestCheckpointKeepsOnlyRecentFees(t *testing.T) {
	// after checks one more fee, from a checkpoint after some periods. An amount was carried over before the first.
	after := func(periods int, fee func(day float64) journal.Entry) (size int, v2 verify.Finding) {
		entries := []journal.Entry{carryOf("fee", 0, 3)}
		for i := range periods {
			entries = append(entries, feeOf("one", 1, "fee", float64(10*i), float64(10*i+10), 10))
		}
		w := feeWorld(ledgerAt{"north", 8, append(entries, fee(float64(10*periods)))})
		for i := range periods {
			w.journals = append(w.journals, journal.Transfer(fmt.Sprint("entry/north/1/", i+3), now, "test",
				journal.CustomerPrepaid+"bob", journal.RevenueRecurring, "EUR", 10_000_000))
		}
		run, _ := w.checkpointAt(t, len(entries)+1)
		findings, err := run.Check(t.Context(), w, nil, w.opt)
		if err != nil {
			t.Fatal(err)
		}
		return len(run.From.State), findingOf(findings, "V2")
	}
	next := func(day float64) journal.Entry { return counting(feeOf("one", 1, "fee", day, day+10, 7), 3) }
	young, _ := after(100, next)
	old, f := after(400, next)
	if old > young+young/100 || !f.OK {
		t.Errorf("%d bytes after 100 fees, %d after 400; %+v", young, old, f)
	}
	_, f = after(100, func(day float64) journal.Entry { return feeOf("two", 1, "line", day-60, day-50, 10) })
	if f.OK || !strings.Contains(f.Detail, "a day is charged twice") {
		t.Errorf("%+v", f)
	}
}

func FuzzCheckpointState(f *testing.F) {
	w := newWorld()
	run, _ := w.checkpointAt(f, 5)
	f.Add(run.From.State)
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, state []byte) {
		changed := daily.Run{From: &verify.Checkpoint{Positions: run.From.Positions, State: state}, Journals: run.Journals}
		findings, err := changed.Check(t.Context(), w, w.edges, w.opt)
		if len(findings) != 9 && !errors.Is(err, verify.ErrMisfit) {
			t.Errorf("%d findings, %v", len(findings), err)
		}
	})
}
