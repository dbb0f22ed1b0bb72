package tariff

import "meridian/internal/pure/money"

// DailyShares returns a fee that takes a month's price in shares, one at each midnight.
func DailyShares(name string, monthly money.Amount) Recurring {
	return Recurring{
		Name: name, Price: AverageDay(monthly), MonthlyPrice: monthly, Every: Period{Day, 1}, Anchor: Calendar,
	}
}

// AverageDay returns what a day of a monthly price costs over a year. It rounds up, so a price never becomes free.
func AverageDay(monthly money.Amount) money.Amount {
	const months, days = 12, 365
	return (min(max(monthly, 0), MaxPrice)*months + days - 1) / days
}

// InShares reports whether the fee is a monthly price that is taken daily.
func (r *Recurring) InShares() bool { return r.MonthlyPrice != 0 }

// Listed returns the fee as a price list states it. For daily shares, that is a fee for a month.
func (r *Recurring) Listed() *Recurring {
	if !r.InShares() {
		return r
	}
	monthly := *r
	monthly.Price, monthly.MonthlyPrice, monthly.Every, monthly.Anchor = r.MonthlyPrice, 0, Period{Month, 1}, ""
	return &monthly
}

// ListPrice is the price of Listed.
func (r *Recurring) ListPrice() money.Amount { return r.Listed().Price }

// SetListPrice changes the price of Listed.
func (r *Recurring) SetListPrice(price money.Amount) {
	if r.InShares() {
		r.MonthlyPrice, price = price, AverageDay(price)
	}
	r.Price = price
}

func (r *Recurring) validateShares(c check) {
	if !r.InShares() {
		return
	}
	c.need(amount(r.MonthlyPrice), "monthly_price", r.MonthlyPrice, amountRemedy)
	c.need(r.Price == AverageDay(r.MonthlyPrice), "price", r.Price, "monthly_price sets it: leave it out")
	c.need(r.Every == Period{Day, 1}, "every", r.Every.Unit, "monthly_price is taken every day: leave it out")
	c.need(r.Anchor == Calendar, "anchor", r.Anchor, "monthly_price is taken at midnight: leave it out")
}
