package contract

import (
	"fmt"
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestATaperFollowsTheFeesPeriod(t *testing.T) {
	for name, x := range map[string]struct {
		every tariff.Period
		want  string
	}{
		"a month":                            {tariff.Period{Unit: tariff.Month, Count: 1}, "[7.30 4.87 2.43]"},
		"a day, of which a month has 365/12": {tariff.Period{Unit: tariff.Day, Count: 1}, "[0.24 0.16 0.08]"},
		"a year gets the sum":                {tariff.Period{Unit: tariff.Year, Count: 1}, "[14.60]"},
	} {
		fees := []tariff.Recurring{{Name: "fee", Price: 100 * money.Micro, Every: x.every}}
		p := Plan{Offering: &tariff.Offering{Currency: "EUR", Recurring: fees}}
		var got []money.Amount
		for _, d := range p.Taper(7_300_000, []int64{0, 1, 2, 3}) {
			got = append(got, d.Amount)
		}
		if fmt.Sprint(got) != x.want {
			t.Errorf("%s: %v, want %s", name, got, x.want)
		}
	}
}
