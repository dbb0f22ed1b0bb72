package verify_test

import (
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/verify"
)

// A tombstone in a session's place says what the ledger says; one octet less would be
// charged again, one more is lost. One of a session without usage is all that knows it.
func TestTombstonesAreHeldAgainstTheLedger(t *testing.T) {
	said := func(change func(w *world, x *verify.EdgeTombstone)) string {
		w := newWorld()
		s := w.edges[0].Sessions[1]
		x := verify.EdgeTombstone{Key: verify.TombstoneKey(s.Key.NAS, s.Key.ID), Start: s.Key.Start, In: s.In, Out: s.Out, Seconds: s.Seconds}
		change(w, &x)
		for i := range w.edges {
			r := &w.edges[i]
			if len(r.Sessions) > 1 {
				r.Sessions = slices.Delete(slices.Clone(r.Sessions), 1, 2)
				r.Tombstones = append([]verify.EdgeTombstone{x}, r.Tombstones...)
			}
		}
		var out string
		for _, f := range w.check(t) {
			if !f.OK {
				out += f.ID + " " + f.Detail + "\n"
			}
		}
		return out
	}
	quiet := func(w *world) {
		w.witness.Add(verify.WitnessRecord{Acked: &verify.WitnessAcct{NAS: "nas-1", ID: "quiet", Start: now - 9000, Status: verify.StatusStart, Event: now - 9000}})
	}
	for name, c := range map[string]struct {
		change func(w *world, x *verify.EdgeTombstone)
		want   string
	}{
		"as the ledger":      {func(*world, *verify.EdgeTombstone) {}, ""},
		"an octet less":      {func(_ *world, x *verify.EdgeTombstone) { x.In-- }, "V2 closed session nas-1/s-carl"},
		"a second more":      {func(_ *world, x *verify.EdgeTombstone) { x.Seconds++ }, "V2 closed session nas-1/s-carl"},
		"of another session": {func(_ *world, x *verify.EdgeTombstone) { x.Key++ }, "usage is lost or may be counted twice"},
		"a sale":             {func(_ *world, x *verify.EdgeTombstone) { *x = verify.EdgeTombstone{Key: 1, Start: 1, Sale: true} }, ""},
		"without usage":      {func(w *world, _ *verify.EdgeTombstone) { quiet(w) }, "V3 session nas-1/quiet@"},
		"without usage, remembered": {func(w *world, _ *verify.EdgeTombstone) {
			quiet(w)
			for i := range w.edges {
				w.edges[i].Tombstones = []verify.EdgeTombstone{{Key: verify.TombstoneKey("nas-1", "quiet"), Start: now - 9000}}
			}
		}, ""},
	} {
		if got := said(c.change); (c.want == "") != (got == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
