package contract

import (
	"cmp"
	"fmt"
	"testing"

	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

func TestPersonalDiscounts(t *testing.T) {
	fees := func(list ...tariff.Recurring) *Plan { return plan(t, tariff.Offering{Recurring: list}) }
	arrears := with(fee("31.00"), func(r *tariff.Recurring) { r.Due = tariff.Arrears })
	router := with(fee("3.10"), func(r *tariff.Recurring) { r.Name = "router" })
	tenth, amount := Discount{Percent: 100_000}, Discount{Amount: 6_200_000}
	for _, c := range []struct {
		name     string
		plan     *Plan
		discount Discount
		want     string // off 4 days of December, January and February
	}{
		{"a percentage", fees(fee("31.00")), tenth, "6.60 off 3"},
		{"in arrears", fees(arrears), tenth, "6.60 off 3"},
		{"after a promotion", halfPrice(t, fee("31.00"), ""), tenth, "3.30 off 3"},
		{"a percentage of each fee", fees(router, fee("31.00")), tenth, "7.26 off 6"},
		{"an amount off the highest fee, by days", fees(router, fee("31.00")), amount, "13.20 off 3"},
		{"never more than the fee", fees(router), amount, "6.60 off 3"},
		{"another plan", fees(fee("31.00")), Discount{Offering: "other", Percent: 100_000}, "0.00 off 0"},
	} {
		d := c.discount
		d.Offering = cmp.Or(d.Offering, c.plan.ID)
		d.From, d.Until = instant(t, "2026-12-28T10:00Z"), instant(t, "2027-03-01T00:00Z")
		sum, n, err := Position{Plan: c.plan, State: &State{}, Now: d.From}.Saving(d)
		if got := fmt.Sprint(sum, " off ", n); err != nil || got != c.want {
			t.Errorf("%s: %s, %v; want %s", c.name, got, err, c.want)
		}
	}
}

func TestALedgerEntryStatesItsDiscount(t *testing.T) {
	for _, d := range []Discount{{Percent: 1}, {Percent: 125_000}, {Percent: tariff.Hundred}, {Amount: 5_500_000}} {
		rule := DiscountRule(rating.Reduction{Promotion: DiscountID, Name: d.name()})
		if rule == nil || rule.Percent != d.Percent || rule.Amount != d.Amount {
			t.Errorf("%q is read as %+v", d.name(), rule)
		}
	}
}

// Each discount is given on a fee of 62.00 a month, and lasts for January to March.
func TestADiscountFollowsAndKeepsItsWorth(t *testing.T) {
	fees := func(list ...tariff.Recurring) *Plan { return plan(t, tariff.Offering{Recurring: list}) }
	router := with(fee("24.00"), func(r *tariff.Recurring) { r.Name = "router" })
	year := with(fee("744.00"), func(r *tariff.Recurring) { r.Every.Unit = tariff.Year })
	most, ten := Discount{Percent: 700_000}, Discount{Amount: 10_000_000}
	for _, c := range []struct {
		name     string
		plan     *Plan
		discount Discount
		want     string
	}{
		{"an equal plan", fees(fee("62.00")), most, "130.20 off 3"},
		{"a cheaper plan", fees(fee("30.00")), most, "63.00 off 3"},
		{"a dearer plan", fees(fee("124.00")), most, "130.20 off 3"},
		{"two fees share the limit", fees(fee("100.00"), router), most, "130.20 off 6"},
		{"a year gets three months", fees(year), most, "130.20 off 1"},
		{"an amount", fees(fee("124.00"), router), ten, "30.00 off 3"},
		{"an amount off a year", fees(year), ten, "30.00 off 1"},
	} {
		d := c.discount.Following(fees(fee("62.00")).Offering)
		d.Offering, d.From, d.Until = "other", instant(t, "2027-01-01T00:00Z"), instant(t, "2027-04-01T00:00Z")
		sum, n, err := Position{Plan: c.plan, State: &State{}, Now: d.From}.Saving(d)
		if got := fmt.Sprint(sum, " off ", n); err != nil || got != c.want {
			t.Errorf("%s: %s, %v; want %s", c.name, got, err, c.want)
		}
	}
}

func TestAFreeLineStaysFreeAfterARise(t *testing.T) {
	before := plan(t, tariff.Offering{Recurring: []tariff.Recurring{fee("62.00")}})
	after := plan(t, tariff.Offering{Recurring: []tariff.Recurring{fee("70.00")}})
	d := Discount{Offering: before.ID, Percent: tariff.Hundred}.Following(before.Offering)
	d.From, d.Until = instant(t, "2027-01-01T00:00Z"), instant(t, "2027-02-01T00:00Z")
	if off, _, err := (Position{Plan: after, State: &State{}, Now: d.From}).Saving(d); err != nil || off.String() != "70.00" {
		t.Errorf("it takes off %s, %v; want 70.00", off, err)
	}
}
