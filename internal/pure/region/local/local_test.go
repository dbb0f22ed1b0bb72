//meridian:norace

package local

import (
	"bytes"
	"testing"

	"meridian/internal/pure/journal"
)

func FuzzAction(f *testing.F) {
	f.Add((&Action{ID: "1", Kind: Voucher, By: Staff, User: "u", Reason: "why", Amount: 5, Data: "1234", Offline: true}).Entry().State)
	f.Fuzz(func(t *testing.T, raw []byte) {
		if a, err := Of(&journal.Entry{State: raw}); err == nil && !bytes.Equal(a.Entry().State, raw) {
			t.Errorf("%x has a second encoding", raw)
		}
	})
}

func TestDigits(t *testing.T) {
	for typed, want := range map[string]string{" 12-34 ": "1234", "١٢٣٤": "1234", "12a4": "", "": ""} {
		if got := Digits(typed); got != want {
			t.Errorf("Digits(%q) = %q, want %q", typed, got, want)
		}
	}
}
