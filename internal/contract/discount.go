package contract

import (
	"cmp"
	"slices"
	"strings"

	"meridian/internal/money"
	"meridian/internal/rating"
	"meridian/internal/tariff"
)

// Names of personal discounts.
const (
	DiscountSetting = "discount"          // the kind of region setting that lists them; its key is a subscription
	DiscountID      = "personal:discount" // stands where a promotion's id would; no catalog id has a colon
	DiscountName    = "Personal discount"
)

// Discount is what staff have taken off the fees of one service. It applies after the promotions, to each fee of its
// offering that begins at or after From and before Until.
type Discount struct {
	Offering string         `json:"offering"`
	From     int64          `json:"from"`
	Until    int64          `json:"until"`
	Percent  tariff.Percent `json:"ppm,omitempty"`
	Amount   money.Amount   `json:"amount_micro,omitempty"` // off a whole period of the offering's highest fee
}

// name states the terms in a ledger entry, from which the charge is explained later.
func (d *Discount) name() string {
	if d.Percent > 0 {
		return DiscountName + " " + d.Percent.Text()
	}
	return DiscountName + " " + d.Amount.String()
}

// DiscountRule returns the promotion that equals a personal discount of a ledger entry, or nil for anything else.
func DiscountRule(r rating.Reduction) *tariff.Promotion {
	text, percent := strings.CutSuffix(strings.TrimPrefix(r.Name, DiscountName+" "), "%")
	n, err := money.Parse(text)
	if r.Promotion != DiscountID || err != nil {
		return nil
	}
	rule := &tariff.Promotion{ID: DiscountID, Name: DiscountName, Kind: tariff.Discount, Amount: n}
	if percent {
		rule.Percent, rule.Amount = tariff.Percent(n/100), 0
	}
	return rule
}

// discounted reports whether the service has had a personal discount on an offering.
func (f *Facts) discounted(offering string) bool {
	return f != nil && slices.ContainsFunc(f.Discounts, func(d Discount) bool { return d.Offering == offering })
}

func (p *Plan) highestFee() string {
	return slices.MaxFunc(p.Recurring, func(a, b tariff.Recurring) int { return cmp.Compare(yearly(&a), yearly(&b)) }).Name
}

// discount takes a personal discount off what the promotions have left of a fee.
func (p *Plan) discount(f *Facts, c *Charge) error {
	if f == nil || c.Kind != Fee || c.Amount <= 0 {
		return nil
	}
	i := slices.IndexFunc(f.Discounts, func(d Discount) bool {
		return d.Offering == p.ID && d.From <= c.From && c.From < d.Until
	})
	if i < 0 || f.Discounts[i].Amount > 0 && c.Component != p.highestFee() {
		return nil
	}
	d := &f.Discounts[i]
	rule, err := plain(&tariff.Promotion{ID: DiscountID, Name: d.name(), Percent: d.Percent, Amount: d.Amount}, 0, c.Days, c.Of)
	if err != nil {
		return err
	}
	facts := rating.Facts{At: c.Due, Component: c.Component, Unit: p.unit(), Rounding: p.rounding()}
	off, left, err := rating.Reduce([]tariff.Promotion{rule}, &facts, c.Amount)
	c.Off, c.Amount = append(c.Off, off...), left
	return err
}

// Saving returns what a discount will take off, and off how many fees, if the service runs from now on.
func (x Position) Saving(d Discount) (sum money.Amount, fees int, _ error) {
	x.Plan = x.inForce()
	p, s, f := x.Plan, x.begun(), cmp.Or(x.facts(x.Plan), &Facts{})
	f.Discounts = []Discount{d}
	if s.Paused != 0 {
		p.Resume(s, x.Now)
	}
	for range maxWorth {
		var at int64
		var due bool
		if p, at, due = p.nextRenewal(s); !due || at > d.Until+forecastSeconds {
			break
		}
		charges, err := p.takeDue(s, f.ahead(), at)
		if err != nil {
			return 0, 0, err
		}
		for i := range charges {
			if off := charges[i].Off; len(off) > 0 && off[len(off)-1].Promotion == DiscountID {
				sum, fees = min(sum+off[len(off)-1].Amount, tariff.MaxPrice), fees+1
			}
		}
	}
	return sum, fees, nil
}
