package journal

import (
	"testing"

	"meridian/internal/pure/money"
)

func FuzzPaidBefore(f *testing.F) {
	for _, detail := range []string{"", "10 of 31 days; price 10.00; Half (half) -5.00", "x paid before", "-1 paid before; "} {
		f.Add(detail, uint32(3_141_592))
	}
	f.Fuzz(func(t *testing.T, detail string, n uint32) {
		if rest, paid := CutPaidBefore(detail); paid < 0 || paid == 0 && rest != detail {
			t.Fatalf("%q is read as %q after %s", detail, rest, paid)
		}
		want := money.Amount(n) + 1
		if rest, paid := CutPaidBefore(WithPaidBefore(detail, want)); rest != detail || paid != want {
			t.Fatalf("%q after %s is read as %q after %s", detail, want, rest, paid)
		}
	})
}
