package reports

import (
	"slices"
	"strconv"
	"testing"

	"meridian/central/base/fault"
)

func TestDifferencesFromTheListPriceAreHeldAsSums(t *testing.T) {
	sums := map[string]differenceSum{}
	for range 1000 {
		part := []differenceSum{{[]string{"EUR", "north"}, []int64{3, -1}}, {[]string{"EUR", "south"}, []int64{0, 2}}}
		if err := mergeDifferences(sums, part); err != nil {
			t.Fatal(err)
		}
	}
	if north := sums["EUR\x1fnorth"].Amounts; len(sums) != 2 || !slices.Equal(north, []int64{3000, -1000}) {
		t.Errorf("the sums are %v", sums)
	}
	customers := make([]differenceSum, maxDifferences)
	for i := range customers {
		customers[i].Keys = []string{strconv.Itoa(i)}
	}
	if err := mergeDifferences(sums, customers); !fault.Is(err, fault.Invalid) {
		t.Errorf("too many sums: %v", err)
	}
}
