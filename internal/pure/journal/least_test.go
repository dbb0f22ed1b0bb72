package journal

import "testing"

func TestALeastReadsWhatItWrites(t *testing.T) {
	for _, l := range []Least{{"part", 1, 1_940_000, 0, 3, 31}, {"basic", 3, 2_000_000, 700_000, 0, 0}, {"home 100 of @town; usage 1", 1, 1, 0, 0, 0}, {"a", 4_294_967_295, 1 << 52, 1 << 52, 0, 0}} {
		if got, ok := ReadLeast(l.String()); !ok || got != l {
			t.Errorf("%q is read as %+v, %t", l, got, ok)
		}
	}
	for _, other := range []string{"", "minimum", "21 of 31 days; price 21.00", "minimum 2.00 of a@x; usage 1.00", "minimum 2.00 of a; usage 1.00", "minimum x of a@1; usage 1.00", "minimum 2.00 of a@1; usage "} {
		if l, ok := ReadLeast(other); ok {
			t.Errorf("%q is read as %+v", other, l)
		}
	}
}
