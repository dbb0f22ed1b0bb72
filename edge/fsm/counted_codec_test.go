package fsm

import (
	"fmt"
	"testing"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/charging"
)

// A count without a ledger is written as it was before there were any, and a version has
// one spelling.
func TestACountHasOneSpelling(t *testing.T) {
	payers := []charging.Payer{{Bucket: "a/cash", Amount: 5}}
	for _, c := range []struct {
		bears charging.Ledger
		flip  uint64 // in the version
		ok    bool
	}{
		{charging.Ledger{}, 0, true},
		{charging.Ledger{Owed: 3}, 0, true},
		{charging.Ledger{Owed: 3, Payers: payers}, 0, true},
		{charging.Ledger{}, hasLedger, false},
		{charging.Ledger{}, isOwed, true},
		{charging.Ledger{Payers: payers}, isOwed, true},
		{charging.Ledger{}, isOwed << 1, false},
		{charging.Ledger{Payers: payers}, isOwed << 1, false},
	} {
		w, list := &canon.Writer{}, []counted{{offering: "o", version: 1 << 31, component: "data", from: 1, until: 2, bears: c.bears}}
		appendCounted(w, list)
		if c.flip != 0 { // behind the list's length and the offering's name
			r := canon.NewReader(w.B[3:])
			version := r.Uvarint()
			head := &canon.Writer{B: append([]byte(nil), w.B[:3]...)}
			head.Uvarint(version ^ c.flip)
			w.B = append(head.B, w.B[3+5:]...)
			if c.flip == hasLedger {
				w.B = append(w.B, 0, 0) // an empty one
			}
		}
		r := canon.NewReader(w.B)
		got := readCounted(r, &texts{})
		list[0].owed = c.flip == isOwed
		if err := r.Close(); (err == nil) != c.ok || c.ok && fmt.Sprint(got) != fmt.Sprint(list) {
			t.Errorf("%+v, flipped %x: %v, %+v", c.bears, c.flip, err, got)
		}
	}
}
