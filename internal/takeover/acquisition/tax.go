package acquisition

import (
	"cmp"

	"meridian/internal/pure/money"
)

// taxShare is a tax rate, as an amount without and with the tax.
type taxShare struct{ net, gross money.Amount }

func (t taxShare) deduct(amount money.Amount) money.Amount {
	return scale(amount, int64(t.net), int64(t.gross))
}

func (b *Book) taxOf(s *Service) taxShare {
	const hundred = 100 * money.Micro
	percent, _ := money.Parse(cmp.Or(s.TaxPercent, b.head.Rule.TaxPercent)) // both have been checked
	return taxShare{hundred, hundred + percent}
}

// taxOfAccount weighs the rates of an account's services by their prices, because its history has no rates. Closed
// services count only if no other has a price.
func (b *Book) taxOfAccount(a *Account) taxShare {
	var open, closed taxShare
	for i := range a.Services {
		s, sum := &a.Services[i], &open
		if s.Closed {
			sum = &closed
		}
		price := max(scale(s.Price, Month, s.Period), 0)
		sum.net += b.taxOf(s).deduct(price)
		sum.gross += price
	}
	return cmp.Or(open, closed, b.taxOf(&Service{}))
}
