package rating

import (
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func day(t *testing.T, d tariff.Date) int64 {
	t.Helper()
	n, ok := d.Days()
	if !ok {
		t.Fatal(d)
	}
	return n
}

func TestBilling(t *testing.T) {
	month := func(n int) tariff.Period { return tariff.Period{Unit: tariff.Month, Count: n} }
	for _, c := range []struct {
		name        string
		r           tariff.Recurring
		start, day  tariff.Date
		begin, next tariff.Date
	}{
		{"weeks of the calendar begin on Monday", tariff.Recurring{Every: tariff.Period{Unit: tariff.Week, Count: 1}, Anchor: tariff.Calendar}, "2026-11-25", "2026-11-25", "2026-11-23", "2026-11-30"},
		{"half months", tariff.Recurring{Every: tariff.Period{Unit: tariff.HalfMonth, Count: 1}, Anchor: tariff.Calendar}, "2026-02-10", "2026-02-20", "2026-02-16", "2026-03-01"},
		{"anniversary on the 31st", tariff.Recurring{Every: month(1)}, "2026-01-31", "2026-03-30", "2026-02-28", "2026-03-31"},
		{"three months from the start", tariff.Recurring{Every: month(3)}, "2026-11-15", "2027-03-01", "2027-02-15", "2027-05-15"},
		{"quarters of the calendar", tariff.Recurring{Every: month(3), Anchor: tariff.Calendar}, "2026-01-01", "2026-11-15", "2026-10-01", "2027-01-01"},
		{"quarters that begin with February", tariff.Recurring{Every: month(3), Anchor: tariff.Calendar, Month: 11}, "2026-01-01", "2027-01-31", "2026-11-01", "2027-02-01"},
		{"years that begin in April", tariff.Recurring{Every: tariff.Period{Unit: tariff.Year, Count: 1}, Anchor: tariff.Calendar, Month: 4}, "2026-01-01", "2027-03-31", "2026-04-01", "2027-04-01"},
		{"months that begin on the 10th", tariff.Recurring{Every: month(1), Anchor: tariff.Calendar, Day: 10}, "2026-01-10", "2026-03-09", "2026-02-10", "2026-03-10"},
		{"years", tariff.Recurring{Every: tariff.Period{Unit: tariff.Year, Count: 1}}, "2026-03-01", "2028-02-29", "2027-03-01", "2028-03-01"},
		{"days", tariff.Recurring{Every: tariff.Period{Unit: tariff.Day, Count: 30}}, "2026-01-01", "2026-02-01", "2026-01-31", "2026-03-02"},
	} {
		if begin, next := Billing(&c.r, day(t, c.start), day(t, c.day)); begin != day(t, c.begin) || next != day(t, c.next) {
			t.Errorf("%s: from day %d to %d, want %d to %d", c.name, begin, next, day(t, c.begin), day(t, c.next))
		}
	}
}

// On whichever day they begin, months of thirty days have thirty, and their parts too.
func TestMonthsOfThirtyDays(t *testing.T) {
	for begins := 1; begins <= 31; begins++ {
		r := tariff.Recurring{Every: tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar, Day: begins}
		for d, end := day(t, "2027-01-01"), day(t, "2029-01-01"); d < end; d++ {
			begin, next := Billing(&r, 0, d)
			used, left := Days(tariff.Fixed30, begin, next, begin, d), Days(tariff.Fixed30, begin, next, d, next)
			if used < 0 || left < 0 || used+left != 30 {
				t.Fatalf("months that begin on the %dth: day %d of %d to %d has %d before and %d left", begins, d, begin, next, used, left)
			}
		}
	}
}

func TestReduce(t *testing.T) {
	half := tariff.Promotion{ID: "half", Name: "Half", Kind: tariff.Discount, Percent: 500_000, Periods: 3, Applies: []string{"fee"}}
	two := tariff.Promotion{ID: "two", Name: "Two off", Kind: tariff.Discount, Amount: 2_000_000, Order: 1}
	loyal := tariff.Promotion{ID: "loyal", Name: "Loyal", Kind: tariff.Loyalty, Tenure: []tariff.TenureTier{{Months: 12, Percent: 100_000}, {Months: 36, Percent: 250_000}}, Order: 2}
	trial := tariff.Promotion{ID: "trial", Name: "Trial", Kind: tariff.Trial, Periods: 1, Exclusive: true}
	group := func(p tariff.Promotion) tariff.Promotion { p.Group = "g"; return p }
	for _, c := range []struct {
		name string
		list []tariff.Promotion
		f    Facts
		want string
	}{
		{"in order, each on what is left", []tariff.Promotion{loyal, two, half}, Facts{Component: "fee", Period: 1, TenureMonths: 40}, "half 5.00 two 2.00 loyal 0.75 = 2.25"},
		{"after its periods", []tariff.Promotion{half}, Facts{Component: "fee", Period: 4}, "= 10.00"},
		{"another component", []tariff.Promotion{half}, Facts{Component: "calls", Period: 1}, "= 10.00"},
		{"the best of a group", []tariff.Promotion{group(half), group(two)}, Facts{Component: "fee", Period: 1}, "half 5.00 = 5.00"},
		{"exclusive", []tariff.Promotion{half, trial}, Facts{Component: "fee", Period: 1}, "trial 10.00 = 0.00"},
		{"budget", []tariff.Promotion{{ID: "b", Kind: tariff.Discount, Percent: 500_000, Budget: 100}}, Facts{Left: func(string) (money.Amount, int64) { return 3, 1 }}, "b 0.000003 = 9.999997"},
		{"no times left", []tariff.Promotion{{ID: "b", Kind: tariff.Discount, Percent: 500_000, Count: 9}}, Facts{Left: func(string) (money.Amount, int64) { return 3, 0 }}, "= 10.00"},
		{"over", []tariff.Promotion{{ID: "b", Kind: tariff.Discount, Percent: 500_000, Until: 7}}, Facts{At: 7}, "= 10.00"},
		{"cross-sell", []tariff.Promotion{{ID: "tv", Kind: tariff.CrossSell, Amount: 1_000_000, With: []string{"tv"}}}, Facts{Holds: []string{"tv"}}, "tv 1.00 = 9.00"},
	} {
		list, left, err := Reduce(c.list, &c.f, 10_000_000)
		got := ""
		for _, x := range list {
			got += x.Promotion + " " + x.Amount.String() + " "
		}
		if got += "= " + left.String(); got != c.want || err != nil {
			t.Errorf("%s: %s, want %s, %v", c.name, got, c.want, err)
		}
	}
	bonus := tariff.Promotion{Kind: tariff.TopUpBonus, Bonus: []tariff.BonusTier{{From: 10_000_000, Percent: 100_000}, {From: 50_000_000, Amount: 10_000_000}}}
	for paid, want := range map[money.Amount]money.Amount{9_999_999: 0, 10_000_000: 1_000_000, 50_000_000: 10_000_000} {
		if got, err := Bonus(&bonus, paid); err != nil || got != want {
			t.Errorf("bonus of %s: %s, %v", paid, got, err)
		}
	}
}

func TestExplain(t *testing.T) {
	p := compile(t, offering(tariff.Usage{Name: "calls", Unit: tariff.Seconds, Rates: []tariff.Rate{{Fee: 9, First: 60, Next: 1, Price: tariff.Price{Amount: 100_000, Per: 60}}}}), Env{})
	list, _, err := p.Rate(nil, Context{}, Tally{}, Use{Quantity: 65})
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range list {
		if why, ok := p.Explain(x.Rule); !ok || why.Price != x.Price || why.Step != x.Step {
			t.Errorf("%+v is explained by %+v", x, why)
		}
	}
}
