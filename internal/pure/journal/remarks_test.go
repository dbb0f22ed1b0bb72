package journal

import (
	"reflect"
	"slices"
	"testing"
)

func FuzzRemarks(f *testing.F) {
	f.Add("was=,, one-way=1+,+2,3+4 bound circuit=zz", int64(-5))
	f.Fuzz(func(t *testing.T, ref string, from int64) {
		e := Entry{Ref: ref, Usage: &UsageRecord{From: from}}
		e.Remarks()
		want := Remarks{Readdressed: true, Since: from, Former: []string{"10.0.0.5", "2001:db8::/56"},
			OneWay: [][2]int64{{from, from + 300}, {from + 900, from + 960}}, Unbounded: true}
		e.Ref = WithCircuit(want.Append("2001:db8::1", from), "olt / 1")
		if got := e.Remarks(); !reflect.DeepEqual(got, want) {
			t.Errorf("%s gives %+v", e.Ref, got)
		}
		if !slices.Equal(e.IPv6(), []string{"2001:db8::1"}) || e.Circuit() != "olt / 1" {
			t.Errorf("%s has the addresses %v and the circuit %q", e.Ref, e.IPv6(), e.Circuit())
		}
	})
}
