package reports

import (
	"slices"
	"strconv"
	"testing"

	"meridian/central/base/fault"
)

func TestDifferencesFromTheListPriceAreHeldAsSums(t *testing.T) {
	d := differenceSums{sums: map[string]differenceSum{}}
	for range 1000 {
		part := []differenceSum{{[]string{"EUR", "north"}, []int64{3, -1}}, {[]string{"EUR", "south"}, []int64{0, 2}}}
		d.merge(part)
	}
	if err := d.checkSize(); err != nil {
		t.Fatal(err)
	}
	if north := d.sums["EUR\x1fnorth"].Amounts; len(d.sums) != 2 || !slices.Equal(north, []int64{3000, -1000}) {
		t.Errorf("the sums are %v", d.sums)
	}
	customers := make([]differenceSum, maxDifferences)
	for i := range customers {
		customers[i].Keys = []string{strconv.Itoa(i)}
	}
	d.merge(customers)
	if err := d.checkSize(); !fault.Is(err, fault.Invalid) {
		t.Errorf("too many sums: %v", err)
	}
}
