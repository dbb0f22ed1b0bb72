package contract

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// unit is the amount of which every charge is a multiple.
func (p *Plan) unit() money.Amount {
	if p.Before.Unrounded {
		return 1
	}
	return p.Currency.MinorUnit()
}

// rounding is the direction in which charges are rounded to the unit.
func (p *Plan) rounding() money.Rounding {
	if p.Before.Unrounded {
		return money.HalfEven
	}
	rule := p.Rounds()
	return rule.Money()
}

// Prorate returns the cost of some days, where price is for of days. It is rounded once, to the currency's minor unit,
// by the offering's rounding mode. The error is money.ErrOverflow, or says that an argument is negative.
func (p *Plan) Prorate(price money.Amount, days, of int64) (money.Amount, error) {
	unit := p.unit()
	n, err := money.MulDiv(int64(price), days, of*int64(unit), p.rounding())
	return money.Amount(n) * unit, err
}

// Refund returns what is given back for the unused ones of the days that were paid. It never exceeds the payment, which
// has fractions of a minor unit if it was made below feature level 7.
func (p *Plan) Refund(paid money.Amount, unused, of int64) (money.Amount, error) {
	if p.Before.Unrounded {
		used, err := p.Prorate(paid, of-unused, of)
		return paid - used, err
	}
	return p.share(paid, unused, of)
}

// share prorates an amount that has already been booked. All the days give exactly that amount.
func (p *Plan) share(booked money.Amount, days, of int64) (money.Amount, error) {
	if days == of {
		return booked, nil
	}
	amount, err := p.Prorate(booked, days, of)
	return min(amount, booked), err
}

// price returns the price of a span, which is days out of the period's of days.
func (p *Plan) price(r *tariff.Recurring, w *span) (amount money.Amount, days, of int64, err error) {
	if r.InShares() {
		day := *r
		if day.Price, err = p.dayShare(r.MonthlyPrice, w.begin); err != nil {
			return 0, 0, 0, err
		}
		r = &day
	}
	if amount, days, of, err = w.price(r); err != nil || p.Before.Unrounded {
		return amount, days, of, err
	}
	if days == of {
		amount, err = p.Prorate(r.Price, 1, 1)
	} else {
		amount, err = p.Prorate(r.Price, days, of)
	}
	return amount, days, of, err
}
