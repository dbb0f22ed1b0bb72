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

// Discount is what staff have taken off the fees of one service. It applies after the promotions, to each fee that
// begins at or after From and before Until. One that does not follow the service applies only to its offering.
type Discount struct {
	Offering string         `json:"offering"`
	From     int64          `json:"from"`
	Until    int64          `json:"until"`
	Percent  tariff.Percent `json:"ppm,omitempty"`
	Amount   money.Amount   `json:"amount_micro,omitempty"` // off the list price of the offering's highest fee
	SetUp    bool           `json:"set_up,omitempty"`       // it reduces the one-time charges instead

	// These are set if it follows the service: see Following.
	Yearly money.Amount `json:"yearly_micro,omitempty"` // what it took off a year's list prices when it was given
	Months int64        `json:"months,omitempty"`       // the longest period of those fees

	Imported bool `json:"imported,omitempty"` // it has also reduced the days that another billing system charged
}

// Following returns the discount as one that follows the service to every plan. On another plan it is never worth more a
// month than it is on o, which is the version that it is given on.
func (d Discount) Following(o *tariff.Offering) Discount {
	if len(o.Recurring) == 0 {
		return d
	}
	d.Yearly, d.Months = money.Amount(d.Percent.Of(int64(Yearly(o)))), LongestMonths(o)
	if d.Amount > 0 {
		p := Plan{Offering: o}
		fee := p.recurring(p.highestFee()).Listed()
		d.Yearly = yearly(&tariff.Recurring{Price: min(d.Amount, fee.Price), Every: fee.Every})
	}
	return d
}

// Follows reports whether the discount goes with the service to its next plan.
func (d Discount) Follows() bool { return d.Yearly > 0 }

// AppliesTo reports whether the discount reduces the charges of an offering.
func (d Discount) AppliesTo(offering string) bool { return d.Follows() || d.Offering == offering }

// BindToPlans makes discounts what they are below feature level 10, where each applies only to its own offering.
func BindToPlans(list []Discount) {
	for i := range list {
		list[i].Yearly, list[i].Months = 0, 0
	}
}

// name states the terms in a ledger entry, from which the charge is explained later.
func (d Discount) name() string {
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
	return f != nil && slices.ContainsFunc(f.Discounts, func(d Discount) bool { return d.AppliesTo(offering) })
}

func (p *Plan) highestFee() string {
	return slices.MaxFunc(p.Recurring, func(a, b tariff.Recurring) int { return cmp.Compare(yearly(&a), yearly(&b)) }).Name
}

// discount takes personal discounts off what the promotions have left of a charge: first the newest one that follows
// the service, and then one that is bound to the plan, such as a taper.
func (p *Plan) discount(f *Facts, c *Charge) error {
	if f == nil || c.Kind != Fee && c.Kind != OneTime {
		return nil
	}
	covers := func(d Discount) bool {
		return d.AppliesTo(p.ID) && d.SetUp == (c.Kind == OneTime) && d.From <= c.From && c.From < d.Until
	}
	for _, d := range slices.Backward(f.Discounts) {
		if d.Follows() && covers(d) {
			if err := p.takeOff(d, c); err != nil {
				return err
			}
			break
		}
	}
	bound := slices.IndexFunc(f.Discounts, func(d Discount) bool { return !d.Follows() && covers(d) })
	if bound < 0 {
		return nil
	}
	before := c.Amount
	err := p.takeOff(f.Discounts[bound], c)
	c.Tapered = before - c.Amount
	return err
}

// takeOff reduces a charge by one discount. A percentage that exceeds its ceiling gives way to that amount.
func (p *Plan) takeOff(d Discount, c *Charge) error {
	if c.Amount <= 0 || d.Amount > 0 && c.Component != p.highestFee() {
		return nil
	}
	most, limited, err := p.ceiling(d, c)
	if err != nil {
		return err
	}
	off, left, err := p.reduce(Discount{Amount: most}, c)
	if err != nil {
		return err
	}
	if !limited || d.Percent > 0 {
		asGiven, rest, err := p.reduce(d, c)
		if err != nil {
			return err
		}
		if !limited || rest >= left {
			off, left = asGiven, rest
		}
	}
	c.Off, c.Amount = append(c.Off, off...), left
	return nil
}

func (p *Plan) reduce(d Discount, c *Charge) (off []rating.Reduction, left money.Amount, _ error) {
	rule, err := plain(&tariff.Promotion{ID: DiscountID, Name: d.name(), Percent: d.Percent, Amount: d.Amount}, 0, c.Days, c.Of)
	if err != nil {
		return nil, 0, err
	}
	if err := p.ForDay(&rule, c.Component, c.From, c.Amount == c.Price && !c.Part()); err != nil {
		return nil, 0, err
	}
	facts := rating.Facts{At: c.Due, Component: c.Component, Unit: p.unit(), Rounding: p.rounding()}
	return rating.Reduce([]tariff.Promotion{rule}, &facts, c.Amount)
}

// ceiling returns the most that a discount may take off a whole period of a charge's fee, if it is limited there.
// The fees share the ceiling of a percentage by their prices. A fee for more months than the discount was given on gets
// only those that are left of it. On its own plan a discount has no limit, so a free line stays free after a rise.
func (p *Plan) ceiling(d Discount, c *Charge) (_ money.Amount, limited bool, _ error) {
	if d.Offering == p.ID {
		return 0, false, nil
	}
	fee, all := p.recurring(c.Component), int64(Yearly(p.Offering))
	price, whole := int64(fee.ListPrice()), all
	if d.Amount > 0 {
		whole = int64(yearly(fee))
	}
	most, err := money.MulDiv(int64(d.Yearly), price, max(whole, 1), money.HalfUp)
	if err != nil {
		return 0, false, err
	}
	limited = d.Amount > 0 || d.Percent.Of(all) > int64(d.Yearly)

	const longestMonth = 31 * secondsPerDay
	left := max((d.Until-c.From+longestMonth-1)/longestMonth, d.Months, 1) * c.Of
	if charged := monthsOf(fee) * c.Days; left < charged {
		if !limited {
			most = d.Percent.Of(price)
		}
		if most, err = money.MulDiv(most, left, charged, money.HalfUp); err != nil {
			return 0, false, err
		}
		limited = true
	}
	unit := p.unit()
	return (money.Amount(most) + unit/2) / unit * unit, limited, nil
}

// AfterDiscounts returns a copy of an offering whose fees have the prices that personal discounts leave of them at an instant.
func AfterDiscounts(o *tariff.Offering, discounts []Discount, at int64) (*tariff.Offering, error) {
	listed, out := *o, *o
	listed.Recurring, out.Recurring = slices.Clone(o.Recurring), slices.Clone(o.Recurring)
	for i := range listed.Recurring {
		listed.Recurring[i] = *o.Recurring[i].Listed()
	}
	p := Plan{Offering: &listed}
	for i := range out.Recurring {
		fee := &out.Recurring[i]
		c := Charge{Kind: Fee, Component: fee.Name, From: at, Due: at, Days: 1, Of: 1, Amount: fee.ListPrice()}
		if err := p.discount(&Facts{Discounts: discounts}, &c); err != nil {
			return o, err
		}
		fee.SetListPrice(c.Amount)
	}
	return &out, nil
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

// PersonalDiscount returns what personal discounts have taken off the charge.
func (c *Charge) PersonalDiscount() (sum money.Amount) {
	for _, r := range c.Off {
		if r.Promotion == DiscountID {
			sum += r.Amount
		}
	}
	return sum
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
	periods := periodsPerYear(p.recurring(p.highestFee()).Listed())
	if periods < monthly*9/10 { // 31 days still count as a month
		add(0, months+1, 2)
		return steps
	}
	for month := range months {
		add(month, (months-month)*monthly, months*periods)
	}
	return steps
}
