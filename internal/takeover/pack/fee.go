package pack

import (
	"cmp"
	"time"

	"meridian/internal/pure/money"
)

// NeedsLogin reports whether the plan's subscribers sign in to the network.
func (p Plan) NeedsLogin() bool { return !p.AddOn && cmp.Or(p.Service, "internet") == "internet" }

// WithTax returns what a customer pays for one of the plan's prices. A net price without a tax rate stays as it is.
func (p Plan) WithTax(price money.Amount, currency string) money.Amount {
	if !p.NetPrice {
		return price
	}
	return money.Currency(currency).Round(price + percentOf(price, p.TaxRate))
}

// OldPrice returns the old system's price of a period that begins at a time, after the discount. It is without tax if
// the plan's prices are.
func (s Subscription) OldPrice(p Plan, at time.Time, currency string) money.Amount {
	price := *cmp.Or(s.Price, &p.Price)
	discount := percentOf(price, s.DiscountPercent) + s.DiscountAmount
	if discount == 0 || !s.DiscountUntil.IsZero() && !at.Before(s.DiscountUntil) {
		return price
	}
	return money.Currency(currency).Round(max(price-discount, 0))
}

// OldFee is OldPrice with tax.
func (s Subscription) OldFee(p Plan, at time.Time, currency string) money.Amount {
	return p.WithTax(s.OldPrice(p, at, currency), currency)
}

func percentOf(a money.Amount, percent string) money.Amount {
	rate, _ := money.Parse(cmp.Or(percent, "0"))                                                 // Normal has checked it
	part, _ := money.MulDiv(int64(max(a, 0)), int64(rate), int64(100*money.Micro), money.HalfUp) // it is at most a
	return money.Amount(part)
}
