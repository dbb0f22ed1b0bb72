package intake

import (
	"cmp"
	"context"
	"errors"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/internal/pure/money"
)

// Reversal is a refund or chargeback that a channel reports.
type Reversal struct {
	Channel   string
	PaymentID string       // the channel's id of the payment
	ID        string       // the channel's id of the reversal; default: PaymentID, which allows one reversal
	Amount    money.Amount // 0 for all that is not reversed yet
	Reason    string
	Day       string // on which it took effect at the bank or agent, as YYYY-MM-DD; default: today
}

// Reversed is a booked reversal.
type Reversed struct {
	Claim    string
	Payment  payments.Payment
	Amount   money.Amount
	Repeated bool // it was booked by an earlier report
}

// Reverse is ReverseTx in a transaction of its own.
func (s *Service) Reverse(ctx context.Context, r Reversal) (Reversed, error) {
	return once(ctx, s.env.DB, "intake.reverse", func(ctx context.Context, tx store.Tx) (Reversed, error) { return s.ReverseTx(ctx, tx, r) })
}

// ReverseTx takes a payment back, once for each id of a reversal. It returns a fault.NotFound if the payment has
// not arrived, so that the caller can hold the reversal.
func (s *Service) ReverseTx(ctx context.Context, tx store.Tx, r Reversal) (Reversed, error) {
	var c fault.Collector
	checkChannel(&c, "channel", r.Channel)
	checkID(&c, "channel_payment_id", r.PaymentID)
	if r.ID != "" {
		checkID(&c, "reversal_id", r.ID)
	}
	if err := c.Err(); err != nil {
		return Reversed{}, err
	}
	p, err := s.Find(ctx, tx, r.Channel, r.PaymentID)
	if err != nil {
		return Reversed{}, err
	}
	id := cmp.Or(r.ID, r.PaymentID)
	before, err := db.Row[struct {
		Payment, Claim string
		Amount         money.Amount
	}](ctx, tx, "look up a reversal", `SELECT payment, claim, amount FROM channel_reversals WHERE id = $1 AND channel = $2`, id, r.Channel)
	switch {
	case errors.Is(err, store.ErrNotFound):
	case err != nil:
		return Reversed{}, err
	case before.Payment != p.ID || r.Amount != 0 && r.Amount != before.Amount:
		return Reversed{},
			fault.New(fault.Conflict, "reversal_id", id,
				"the channel has already reported this reversal with another payment or amount",
				"give each reversal its own id")
	default:
		return Reversed{Claim: before.Claim, Payment: p, Amount: before.Amount, Repeated: true}, nil
	}
	claim, err := s.env.Core.Payments.ChargebackTx(ctx, tx, payments.Taken{Payment: p.ID, Amount: r.Amount, Reason: r.Reason})
	if err != nil {
		return Reversed{}, err
	}
	date := valuedate.Date{Payment: p.ID, Claim: claim.ID, Day: r.Day, At: claim.At}
	if _, err := valuedate.Record(ctx, tx, s.env, date); err != nil {
		return Reversed{}, err
	}
	_, err = db.Exec(ctx, tx, "store a reversal", `INSERT INTO channel_reversals (id, channel, payment, claim, amount) VALUES ($1, $2, $3, $4, $5)`,
		id, r.Channel, p.ID, claim.ID, claim.Amount)
	return Reversed{Claim: claim.ID, Payment: p, Amount: money.Amount(claim.Amount)}, err
}
