package storetest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// signed tells what signed heads say of the late entries of epoch 1.
func (w *World) signed() string {
	w.T.Helper()
	r, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.LateReport, error) {
		return w.Regions.LateReportTx(ctx, tx, "north", 1, "")
	})
	w.must(err)
	out := fmt.Sprintf("up to %d:", r.Heads.UpTo)
	for _, n := range r.Heads.Nodes {
		out += fmt.Sprintf(" %s %d", n.Node, n.Seq)
	}
	for _, h := range r.Heads.Contradicted {
		out += fmt.Sprintf(", not %s %d", h.Node, h.Seq)
	}
	return out + fmt.Sprintf(", missing %d", r.Heads.Missing)
}

// mayApprove asks whether late entries up to one may be settled.
func (w *World) mayApprove(e *Edge, through uint64, contradicted int) error {
	_, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.LateLedger, error) {
		l, _, err := w.Regions.CheckLateTx(ctx, tx, "north", 1, through, e.Hashes[through], contradicted)
		return l, err
	})
	return err
}

// A thief has the disk of a region that burnt down, with its node's keys. He takes out a
// charge, chains what follows anew to the last accepted entry, and signs it. What the
// nodes signed before, here or on another node's disk, tells.
func testLateSigned(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	e := w.ledger()
	n1, n2 := w.Signer("north", "north-1"), w.Signer("north", "north-2")
	w.Ingest(e, e.Batch(1, 3))
	if r := w.sent("north", n1.Sign(e, 5, 50), n2.Sign(e, 8, 80)); r != nil {
		t.Fatal(r)
	}
	w.closed()
	if got := w.signed(); got != "up to 0:, missing 8" {
		t.Errorf("before anything is found: %s", got)
	}
	forged := NewEdge("north")
	for i, raw := range e.Raw {
		if i == 6 { // entry 7
			forged.Add(Charge("u1", 1))
		} else {
			forged.AddRaw(raw)
		}
	}
	upload := func(disk *Edge, first, last uint64, heads ...[]byte) error {
		_, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.Taken, error) {
			return w.Regions.TakeLateTx(ctx, tx, regions.LateBatch{Region: "north", Epoch: 1, First: first, Previous: disk.Hashes[first-1], Entries: disk.Raw[first-1 : last], Heads: heads})
		})
		return err
	}
	w.must(upload(forged, 4, 10))
	if got := w.signed(); got != "up to 5: north-1 5, not north-2 8, missing 0" {
		t.Errorf("the forged disk: %s", got)
	}
	for _, c := range []struct {
		through      uint64
		contradicted int
		ok           bool
	}{{10, 0, false}, {7, 0, false}, {6, 0, false}, {5, 0, true}, {5, 1, false}, {10, 1, true}, {10, 2, false}} {
		err := w.mayApprove(forged, c.through, c.contradicted)
		if c.ok != (err == nil) || !c.ok && !fault.Is(err, fault.Conflict) || !c.ok && c.contradicted == 0 && !strings.Contains(err.Error(), "node north-2 of region north at entry 1/8, log index 80 signed hash") {
			t.Errorf("up to %d, %d contradict: %v", c.through, c.contradicted, err)
		}
	}
	torn := n1.Sign(e, 9, 90)
	torn[len(torn)-1] ^= 1
	if err := upload(e, 11, 10, torn); !fault.Is(err, fault.Invalid) || !strings.Contains(err.Error(), "signed checkpoint") {
		t.Errorf("a head that nobody signed: %v", err)
	}
	// He signs with the key that he has, at the log index of what was signed before.
	w.must(upload(forged, 11, 10, n1.Sign(forged, 9, 90), n1.Sign(forged, 10, 100)))
	beyond := n2.Sign(e, 10, 120, func(h *journal.Head) { h.Seq = 12 })
	for range 2 {
		w.must(upload(forged, 11, 10, n1.Sign(e, 9, 90), n2.Sign(e, 10, 100), n2.Sign(e, 3, 30), beyond)) // another disk's book
	}
	want := "up to 10: north-1 10, not north-2 8, not north-1 9, not north-2 10, missing 12"
	if got := w.signed(); got != want {
		t.Errorf("with what another disk has: %s, want %s", got, want)
	}
	o, err := w.open(1, regions.Heir{})
	w.must(err)
	w.prepare(o)
	if r := w.sent("north", n2.Sign(e, 6, 60), n2.Sign(e, 2, 20)); r != nil { // a node of before that serves the next epoch
		t.Error(r)
	}
	if got := w.signed(); got != strings.Replace(want, "north-1 10,", "north-1 10 north-2 6,", 1) {
		t.Errorf("with what came by the link: %s", got)
	}
	w.doubted()
}

// doubted: V5 names what contradicts, and leaves the judgement to two persons.
func (w *World) doubted() {
	w.T.Helper()
	w.Drain()
	for _, f := range verify.Check(w.Ctx, w.Reader(), nil, nil, verify.Options{}) {
		if f.ID == "V5" && (!f.OK || !strings.Contains(f.Detail, "3 signed checkpoints contradict late entries, which need dual approval: late entry north/1/8: node north-2 signed hash")) {
			w.T.Errorf("%+v", f)
		}
	}
}
