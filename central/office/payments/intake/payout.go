package intake

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/office/kit/hold"
	"meridian/internal/pure/money"
)

type accountRef struct {
	ID string `path:"id"`
}

// Payable is what an account could be paid back.
type Payable struct {
	Amount   string         `doc:"The free credit, as far as it is money that came in. Rounded down." json:"amount"`
	Currency money.Currency `json:"currency"`
}

func (s *Service) getPayable(ctx context.Context, tx store.Tx, _ *api.Call, in accountRef) (Payable, error) {
	account, err := s.env.Core.Accounts.Account(ctx, tx, "id", in.ID)
	if err != nil {
		return Payable{}, err
	}
	sum, err := s.env.Core.Payments.PayableTx(ctx, tx, in.ID)
	return Payable{Amount: (sum - sum%account.Currency.MinorUnit()).String(), Currency: account.Currency}, err
}

type payoutRequest struct {
	Account string `json:"account"`
	Amount  string `json:"amount"`
	Reason  string `doc:"Why and how the money is returned. It appears on the statement, so leave personal data out." json:"reason" maxLength:"200" minLength:"1"`
}

type payoutResponse struct {
	ID       string         `json:"id"`
	Account  string         `json:"account"`
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
	At       time.Time      `json:"at"`
}

func (s *Service) payOut(ctx context.Context, tx store.Tx, c *api.Call, in payoutRequest) (payoutResponse, error) {
	p, err := s.PayOutTx(ctx, tx, c, in.Account, in.Amount, in.Reason)
	return payoutResponse{ID: p.ID, Account: in.Account, Amount: p.Amount.String(), Currency: p.Currency, At: p.At}, err
}

// Payout is a booked payout.
type Payout struct {
	ID       string // of its centre movement
	Amount   money.Amount
	Currency money.Currency
	At       time.Time
}

// PayOutTx books the payout that a request asks for, once for the request's idempotency key.
func (s *Service) PayOutTx(ctx context.Context, tx store.Tx, c *api.Call, id, amount, reason string) (out Payout, _ error) {
	sum, err := ParseAmount("amount", amount)
	if err != nil {
		return out, err
	}
	account, err := s.env.Core.Accounts.Account(ctx, tx, "account", id)
	if err != nil {
		return out, err
	}
	if sum%account.Currency.MinorUnit() != 0 {
		return out, fault.Bad("amount", amount, "the amount has too many decimals for its currency", "round it down")
	}
	if err := s.env.Holds.Refuse(ctx, tx, hold.Payouts); err != nil {
		return out, err
	}
	m, err := s.env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{
		Key: "payout/" + c.User.ID + "/" + c.Key, Account: id, Kind: payments.Payout, Amount: sum, Reason: reason,
	})
	c.Object = "account/" + id
	return Payout{ID: m.ID, Amount: sum, Currency: account.Currency, At: time.UnixMicro(m.At).UTC()}, err
}
