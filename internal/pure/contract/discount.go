package contract

import (
	"cmp"
	"slices"
	"strings"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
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
	SetUp    bool           `json:"set_up,omitempty"`       // it reduces the one-time charges instead

	Imported bool `json:"imported,omitempty"` // it has also reduced the days that another billing system charged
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
	if f == nil || c.Kind != Fee && c.Kind != OneTime || c.Amount <= 0 {
		return nil
	}
	i := slices.IndexFunc(f.Discounts, func(d Discount) bool {
		return d.Offering == p.ID && d.SetUp == (c.Kind == OneTime) && d.From <= c.From && c.From < d.Until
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
	f := cmp.Or(x.facts(x.inForce()), &Facts{})
	f.Discounts = []Discount{d}
	x.Facts = func(*Plan) *Facts { return f }
	charges, err := x.Charges(d.Until + forecastSeconds)
	for i := range charges {
		if off := charges[i].PersonalDiscount(); off > 0 {
			sum, fees = min(sum+off, tariff.MaxPrice), fees+1
		}
	}
	return sum, fees, err
}

// PersonalDiscount returns what one has taken off the charge.
func (c *Charge) PersonalDiscount() money.Amount {
	if n := len(c.Off); n > 0 && c.Off[n-1].Promotion == DiscountID {
		return c.Off[n-1].Amount
	}
	return 0
}

// Taper returns the discounts that spread a rise of the monthly bill over some months: all of it is taken off in the
// first, and one part less in each of the others. starts has the beginning of each month, and the end of the last. A fee
// for more than a month gets the sum at once.
func (p *Plan) Taper(rise money.Amount, starts []int64) (steps []Discount) {
	months := int64(len(starts) - 1)
	if rise <= 0 || months < 1 || len(p.Recurring) == 0 {
		return nil
	}
	add := func(month, parts, of int64) {
		unit := int64(p.Currency.MinorUnit())
		if n, err := money.MulDiv(int64(rise), parts, of*unit, money.HalfUp); err == nil && n > 0 {
			amount := min(money.Amount(n*unit), tariff.MaxPrice)
			steps = append(steps, Discount{Offering: p.ID, From: starts[month], Until: starts[month+1], Amount: amount})
		}
	}
	const monthly = monthsPerYear * money.Micro
	periods := periodsPerYear(p.recurring(p.highestFee()))
	if periods < monthly*9/10 { // 31 days still count as a month
		add(0, months+1, 2)
		return steps
	}
	for month := range months {
		add(month, (months-month)*monthly, months*periods)
	}
	return steps
}
