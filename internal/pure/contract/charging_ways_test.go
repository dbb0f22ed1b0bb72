package contract

import (
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestEveryMonthOfDailySharesCostsItsPrice(t *testing.T) {
	const forEver = 1 << 40
	for name, c := range map[string]struct {
		discount   Discount
		promotions []tariff.Promotion
		want       [3]string // January, February, March
	}{
		"list price": {want: [3]string{"310.00", "310.00", "310.00"}},
		"a percentage": {
			discount: Discount{Percent: 70_000}, want: [3]string{"288.30", "288.30", "288.30"},
		},
		"an amount for a month": {
			discount: Discount{Amount: amount("50.00")}, want: [3]string{"260.00", "260.00", "260.00"},
		},
		"a promotion for two months": {
			promotions: []tariff.Promotion{{ID: "p", Name: "P", Kind: tariff.Discount, Amount: amount("100.00"), Periods: 2}},
			want:       [3]string{"210.00", "210.00", "310.00"},
		},
	} {
		shares := []tariff.Recurring{tariff.DailyShares("fee", amount("310.00"))}
		p := plan(t, tariff.Offering{Zone: "Europe/Berlin", Recurring: shares, Promotions: c.promotions})
		c.discount.Offering, c.discount.Until = p.ID, forEver
		f, s := &Facts{Discounts: []Discount{c.discount}}, &State{}
		p.Activate(s, instant(t, "2028-01-01T00:00+01:00"))
		var got [3]string
		for i, end := range []string{"2028-01-31T23:00+01:00", "2028-02-29T23:00+01:00", "2028-03-31T23:00+02:00"} {
			charges, err := p.takeDue(s, f, instant(t, end))
			if err != nil {
				t.Fatal(err)
			}
			got[i] = Total(linesOf(charges)).String()
		}
		if got != c.want {
			t.Errorf("%s: the months cost %v, want %v", name, got, c.want)
		}
	}
}

func TestWaysOfCharging(t *testing.T) {
	monthly := []tariff.Recurring{with(fee("300.00"), func(r *tariff.Recurring) { r.Proration, r.Cancel = "", "" })}
	shares := []tariff.Recurring{tariff.DailyShares("fee", amount("310.00"))}
	const start, january = "2027-01-01T00:00Z activate", "fee 300.00 2027-01-01..2027-02-01; "
	const march, freeRest = "fee 300.00 2027-03-01..2027-04-01", "fee 0.00 2027-02-10T12:00..2027-03-01; "
	late := []string{start, "2027-02-01T00:00Z lapse", "2027-02-10T12:00Z resume", "2027-03-01T00:00Z run"}
	for name, c := range map[string]struct {
		plan   tariff.Offering
		script []string
		want   string
	}{
		"days without service cost nothing": {
			tariff.Offering{Recurring: shares},
			[]string{"2027-09-01T09:00Z activate", "2027-09-03T00:00Z lapse", "2027-09-20T15:00Z resume"},
			"fee 10.33 2027-09-01T09:00..2027-09-02; fee 10.34 2027-09-20T15:00..2027-09-21",
		},
		"a pause within a whole period": {
			tariff.Offering{Recurring: monthly, WholePeriods: true},
			[]string{start, "2027-01-05T00:00Z suspend", "2027-01-20T00:00Z resume", "2027-02-01T00:00Z run"},
			january + "fee 300.00 2027-02-01..2027-03-01",
		},
		"a pause that ends in a later period": {
			tariff.Offering{Recurring: monthly, WholePeriods: true},
			[]string{start, "2027-01-05T00:00Z suspend", "2027-02-10T12:00Z resume", "2027-03-01T00:00Z run"},
			january + freeRest + march,
		},
		"a pause that ends as a period begins": {
			tariff.Offering{Recurring: monthly, WholePeriods: true},
			[]string{start, "2027-01-05T00:00Z suspend", "2027-02-01T00:01Z resume"},
			january + "fee 300.00 2027-02-01T00:01..2027-03-01",
		},
		"a whole period that waited for money is not free": {
			tariff.Offering{Recurring: monthly, WholePeriods: true}, late,
			january + "fee 300.00 2027-02-10T12:00..2027-03-01; " + march,
		},
		"a period that was skipped for debt is charged after the payment": {
			tariff.Offering{Recurring: monthly, IntoDebt: tariff.DebtOnce}, late,
			january + "fee 300.00 2027-02-10T12:00..2027-03-01; " + march,
		},
		"a whole period that was skipped for debt is free": {
			tariff.Offering{Recurring: monthly, IntoDebt: tariff.DebtOnce, WholePeriods: true}, late,
			january + freeRest + march,
		},
	} {
		if got := play(t, nil, c.script, plan(t, c.plan)); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestDebtRules(t *testing.T) {
	type outcome struct{ Pays, Stops bool }
	for name, c := range map[string]struct {
		rule    tariff.DebtRule
		balance money.Amount
		want    outcome
	}{
		"no rule, too little": {"", 299, outcome{}},
		"no rule, enough":     {"", 300, outcome{Pays: true}},
		"no rule, in debt":    {"", -1, outcome{}},
		"always, at zero":     {tariff.DebtAlways, 0, outcome{Pays: true}},
		"always, in debt":     {tariff.DebtAlways, -1, outcome{Pays: true, Stops: true}},
		"once, at zero":       {tariff.DebtOnce, 0, outcome{Pays: true}},
		"once, in debt":       {tariff.DebtOnce, -1, outcome{Stops: true}},
	} {
		p := Plan{Offering: &tariff.Offering{IntoDebt: c.rule}}
		if got := (outcome{p.Pays(c.balance, 300), p.StopsAt(c.balance)}); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
