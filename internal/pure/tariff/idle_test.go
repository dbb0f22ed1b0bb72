package tariff

import (
	"fmt"
	"testing"
)

// What the kind of a part does not use is refused by name, not ignored.
func TestNothingIsIgnored(t *testing.T) {
	promotion := func(p Promotion) func(*Offering) {
		return func(o *Offering) {
			p.ID, p.Name, p.Applies = "p", "P", append(p.Applies, "fee")
			if p.Kind.Gives() {
				p.Applies, p.Bonus = p.Applies[:len(p.Applies)-1], []BonusTier{{Amount: 1}}
			}
			o.Promotions = []Promotion{p}
		}
	}
	threshold := func(a Action) func(*Offering) {
		return func(o *Offering) {
			o.Thresholds = []Threshold{{Name: "t", On: MoneyBalance, Metric: Left, Recurring: true, Actions: []Action{a}}}
		}
	}
	for _, c := range []struct {
		name   string
		change func(*Offering)
		want   string
	}{
		{"as it is", func(*Offering) {}, "[]"},
		{"a discount", promotion(Promotion{Kind: Discount, Percent: 1, Periods: 3}), "[]"},
		{"days of a discount", promotion(Promotion{Kind: Discount, Percent: 1, Days: 3}), "[promotions[0].days]"},
		{"a birthday", promotion(Promotion{Kind: Birthday, Percent: 1, Days: 3}), "[]"},
		{"a window and offerings of a birthday", promotion(Promotion{Kind: Birthday, Percent: 1, Days: 3, Window: "w", With: []string{"x"}}), "[promotions[0].window promotions[0].with]"},
		{"a part of a trial", promotion(Promotion{Kind: Trial, Periods: 1, Percent: 1, Amount: 1}), "[promotions[0].percent promotions[0].amount]"},
		{"loyalty has its own percentages", promotion(Promotion{Kind: Loyalty, Percent: 1, Tenure: []TenureTier{{1, 1}}}), "[promotions[0].percent]"},
		{"a discount gives nothing", promotion(Promotion{Kind: Discount, Percent: 1, Gives: MoneyBalance}), "[promotions[0].gives]"},
		{"a bonus", promotion(Promotion{Kind: TopUpBonus, Applies: []string{"fee"}, Gives: MoneyBalance}), "[promotions[0].applies]"},
		{"a bonus of no hours", promotion(Promotion{Kind: Welcome, Days: 14, Window: "w", Amount: 1}), "[promotions[0].percent promotions[0].window]"},
		{"a condition", func(o *Offering) {
			o.Profiles = []NamedProfile{{Name: "off", Profile: Profile{BarService: true}}}
			o.Switches = []Switch{{When: []Condition{{Kind: BalanceZero, Days: 3, Allowance: "a", Window: "w"}}, Profile: "off"}}
		}, "[switches[0].when[0].allowance switches[0].when[0].window switches[0].when[0].days]"},
		{"an action", threshold(Action{Do: ResetAll, Balance: MoneyBalance, Amount: 1, Profile: "x"}), "[thresholds[0].actions[0].balance thresholds[0].actions[0].amount thresholds[0].actions[0].profile]"},
		{"an anchor of nothing", func(o *Offering) {
			o.Allowances = []Allowance{{Name: "a", Unit: Bytes, Amount: 1, Anchor: Calendar}}
		}, "[allowances[0].anchor]"},
		{"what is paid in arrears is not given back", func(o *Offering) { o.Recurring[0].Due, o.Recurring[0].Cancel = Arrears, PartCredit }, "[recurring[0].cancel]"},
	} {
		o := mobile()
		o.Recurring = []Recurring{{Name: "fee", Price: 1, Every: Period{Month, 1}}}
		c.change(o)
		var got []string
		for _, f := range Faults(o.Publishable()) {
			got = append(got, f.Path)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", c.name, got, c.want)
		}
	}
}

// Money that may be used ahead without a bound is published, with a warning.
func TestMoneyAheadIsWarnedOf(t *testing.T) {
	for _, c := range []struct {
		change func(*Offering)
		warns  int
	}{
		{func(*Offering) {}, 1},
		{func(o *Offering) { o.Allowances[0].CarryOverage = false }, 0},
		{func(o *Offering) { o.Allowances[0].Shared = &Shared{Pool: "p", PerChild: 5} }, 0},
		{func(o *Offering) { o.Usage[1].Counted, o.Usage[1].MaxPeriod = ByPeriod, 5 }, 0},
	} {
		o := mobile()
		o.Allowances = []Allowance{{Name: "talk", Unit: Money, Amount: 5, Every: &Period{Month, 1}, CarryOverage: true, Filter: Filter{Usage: []string{"calls"}}}}
		c.change(o)
		if err := o.Publishable(); err != nil || len(Faults(o.Warnings())) != c.warns {
			t.Errorf("%+v: %v; warned of %v, want %d", o.Allowances[0], err, o.Warnings(), c.warns)
		}
	}
}
