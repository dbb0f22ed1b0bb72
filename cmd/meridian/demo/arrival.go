package demo

import (
	"fmt"

	"meridian/central/core/statements/statement"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/internal/pure/money"
)

// booked is an account as its statement has it.
type booked struct {
	paid    money.Amount // the sum of its payments
	closing money.Amount // its money, after usage and after the overrun that it has paid
}

func bookedIn(s *apiclient.Statement) (b booked, err error) {
	if err := s.AddsUp(); err != nil {
		return b, err
	}
	for i := range s.Lines {
		if l := &s.Lines[i]; l.Kind == string(statement.LinePayment) {
			amount, err := money.Parse(l.Amount)
			if err != nil {
				return b, err
			}
			b.paid += amount
		}
	}
	b.closing, err = money.Parse(s.Closing)
	return b, err
}

// arrived checks that the centre has booked the payment once, and that the region has exactly the money that the
// statement leaves. The region's grant may rise by less than the payment, because a payment clears overrun first.
func (p payment) arrived(b booked, atEdge money.Amount) error {
	if b.paid != p.before+p.amount {
		return fmt.Errorf("account %s had paid %s before the payment of %s, and has paid %s now",
			p.who.Account(), p.before, p.amount, b.paid)
	}
	if atEdge != b.closing {
		return fmt.Errorf("account %s: after the payment of %s the statement closes at %s, but the region has %s",
			p.who.Account(), p.amount, b.closing, atEdge)
	}
	return nil
}
