package cashdesk

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

type payoutRequest struct {
	Account string `json:"account"`
	Amount  string `json:"amount"`
	Reason  string `doc:"It appears on the statement, so leave personal data out." json:"reason" maxLength:"200" minLength:"1"`
}

// payOut books a payout, and takes its cash from the user's drawer.
func (s *service) payOut(ctx context.Context, tx store.Tx, c *api.Call, in payoutRequest) (Receipt, error) {
	h, err := lockOpenShift(ctx, tx, c.User)
	if err != nil {
		return Receipt{}, err
	}
	paid, err := s.intake.PayOutTx(ctx, tx, c, in.Account, in.Amount, in.Reason)
	if err != nil {
		return Receipt{}, err
	}
	d := h.drawer(paid.Currency)
	if paid.Amount > d.expected() {
		return Receipt{}, fault.New(fault.Conflict, "amount", in.Amount, "the drawer holds only "+d.Currency.Show(d.expected())+" "+string(d.Currency),
			"pay out by bank transfer, or open a shift with a larger float")
	}
	seller, err := payeeOf(ctx, tx, in.Account)
	if err != nil {
		return Receipt{}, err
	}
	d.PaidOut, h.Entries = d.PaidOut+paid.Amount, h.Entries+1
	_, err = db.Exec(ctx, tx, "store a cash payout",
		`INSERT INTO cash_entries (payment, reversal, shift, seq, at, tendered, seller, payout_account, payout_amount)
		VALUES ($1, false, $2, $3, $4, 0, $5, $6, $7)`, paid.ID, h.Number, h.Entries, s.Now(), seller, in.Account, int64(paid.Amount))
	if err != nil {
		return Receipt{}, err
	}
	if err := h.save(ctx, tx); err != nil {
		return Receipt{}, err
	}
	entries, err := readEntries(ctx, tx, `e.payment = $1`, paid.ID)
	if err != nil {
		return Receipt{}, err
	}
	entries[0].Name = "" // the response of a write is stored
	return entries[0], nil
}

// Payouts returns those of the ids that are payouts from a drawer.
func Payouts(ctx context.Context, tx store.Tx, ids []string) ([]string, error) {
	return db.Values[string](ctx, tx, "find cash payouts", `SELECT payment FROM cash_entries
		WHERE payment = ANY($1::TEXT[]) AND payout_account IS NOT NULL`, ids)
}
