package suite_test

import (
	"testing"

	"meridian/central/office/testkit"
)

func TestThePlansViewHasSpeedsAndTheMonthsPrice(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	for _, c := range []struct{ id, terms, want string }{
		{"monthly", "profile: {down: 50Mbit, up: 10Mbit}\nrecurring: [{name: fee, price: 310, every: month}]", "50000000 10000000 310.00"},
		{"shares", "recurring: [{name: fee, monthly_price: 310}]", "310.00"},
		{"daily", "recurring: [{name: fee, price: 1, every: day}]", "30.42"},
		{"weeks", "recurring: [{name: fee, price: 14, every: 2 weeks}]", "30.42"},
		{"two-fees", "recurring: [{name: fee, price: 120, every: year}, {name: box, price: 6, every: 3 months}]", "12.00"},
	} {
		w.Post("/v1/offerings", "id: "+c.id+"\nname: "+c.id+"\ncurrency: EUR\nzone: UTC\n"+c.terms+"\n", nil)
		w.Equal(c.id, w.Text(`SELECT concat_ws(' ', down_bps, up_bps, round(monthly_price, 2))
			FROM analytics.plans WHERE offering = $1`, c.id), c.want)
	}
}
