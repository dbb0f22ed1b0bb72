package contract

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/tariff"
)

func halfPrice(t *testing.T, r tariff.Recurring, rule tariff.PartPeriod) *Plan {
	t.Helper()
	return plan(t, tariff.Offering{Recurring: []tariff.Recurring{r},
		Promotions: []tariff.Promotion{{ID: "half", Name: "Half", Kind: tariff.Discount, Percent: 500_000, Periods: 3, PartPeriod: rule}}})
}

func TestForecastFollowsPromotions(t *testing.T) {
	whole := with(fee("31.00"), func(r *tariff.Recurring) { r.Proration = tariff.NoProrate })
	arrears := with(fee("31.00"), func(r *tariff.Recurring) { r.Due = tariff.Arrears })
	anniversary := with(fee("31.00"), func(r *tariff.Recurring) { r.Anchor = tariff.Anniversary })
	changed := func(periods int) *Plan {
		p := halfPrice(t, fee("31.00"), "")
		p.Promotions[0].Periods = periods
		return p
	}
	for name, c := range map[string]struct {
		plan *Plan
		want string
	}{
		"the part counts":         {halfPrice(t, fee("31.00"), ""), "2.00, 15.50, 1×15.50, 10×31.00, Half until 2027-03-01"},
		"the part is extra":       {halfPrice(t, fee("31.00"), tariff.PartExtra), "2.00, 15.50, 2×15.50, 9×31.00, Half until 2027-04-01"},
		"a part at a whole price": {halfPrice(t, whole, tariff.PartExtra), "15.50, 15.50, 2×15.50, 9×31.00, Half until 2027-04-01"},
		"in arrears":              {halfPrice(t, arrears, tariff.PartExtra), "0.00, 2.00, 3×15.50, 8×31.00, Half until 2027-04-01"},
		"there is no part":        {halfPrice(t, anniversary, tariff.PartExtra), "15.50, 15.50, 1×15.50, 10×31.00, Half until 2027-03-28"},
		"longer than a year":      {changed(24), "2.00, 15.50, 22×15.50, 1×31.00, Half until 2028-12-01"},
		"for ever":                {changed(0), "2.00, 15.50, 11×15.50, Half"},
	} {
		q, err := Position{Plan: c.plan, State: &State{}, Now: instant(t, "2026-12-28T10:00Z")}.Resume()
		got := []string{Total(q.Opening).String(), Total(q.Next).String()}
		for _, run := range q.Later {
			got = append(got, fmt.Sprintf("%d×%s", run.Count, run.Amount))
		}
		for _, x := range q.Promotions {
			if x.Until != 0 {
				x.Name += " until " + time.Unix(x.Until, 0).UTC().Format(time.DateOnly)
			}
			got = append(got, x.Name)
		}
		if text := strings.Join(got, ", "); err != nil || text != c.want {
			t.Errorf("%s: %s, %v; want %s", name, text, err, c.want)
		}
	}
}

// Otherwise a customer who always pays late would keep the promotion for ever.
func TestOnlyTheFirstPartPeriodIsExtra(t *testing.T) {
	p := halfPrice(t, fee("31.00"), tariff.PartExtra)
	p.Promotions[0].Periods = 1
	got := play(t, nil, []string{"2026-12-28T00:00Z activate", "2026-12-31T00:00Z pause", "2027-01-30T00:00Z resume", "2027-02-01T00:00Z run"}, p)
	if want := "fee 2.00 2026-12-28..2027-01-01 4/31 (half -2.00); " +
		"fee 1.00 2027-01-30..2027-02-01 2/31 (half -1.00); fee 31.00 2027-02-01..2027-03-01"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestAnOfferAppliesOnlyWhereItWasSold(t *testing.T) {
	p := halfPrice(t, fee("31.00"), tariff.PartExtra)
	p.Promotions[0].Offer = &tariff.Offer{To: tariff.Anyone, Until: 1} // its end takes nothing from those who have it
	now := time.Date(2026, time.December, 28, 12, 0, 0, 0, time.UTC).Unix()
	for sold, want := range map[string]string{"half": "15.50", "other": "31.00", "": "31.00"} {
		var w canon.Writer
		(&State{Promotion: sold}).Append(&w)
		state := Read(canon.NewReader(w.B), func(text string) string { return text })
		q, err := Position{Plan: p, State: &state, Now: now}.Resume()
		if got := Total(q.Next).String(); err != nil || got != want {
			t.Errorf("sold with %q: the next fee is %s, want %s (%v)", sold, got, want, err)
		}
	}
	if worth, err := p.Worth(&p.Promotions[0], now); err != nil || worth.String() != "48.50" {
		t.Errorf("four days and three months at half price are worth %s (%v)", worth, err)
	}
}
