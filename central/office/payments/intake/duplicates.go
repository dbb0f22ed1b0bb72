package intake

import (
	"context"
	"errors"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// How long a payment without a channel's id counts as a probable duplicate of one with the same account and amount.
const (
	sameReferenceWithin = 20 * 24 * time.Hour // less than a month, because a standing order repeats its reference
	noReferenceWithin   = 10 * time.Minute
)

// Unreversed is the SQL condition that no part of the payment p has been reversed.
const Unreversed = `NOT EXISTS (SELECT 1 FROM claims AS cl WHERE cl.payment = p.id)`

// FlagRepeatedCash is flagDuplicate for a receipt of the cash desk. Its reference does not count, because that has the
// receipt's own number.
func FlagRepeatedCash(ctx context.Context, tx store.Tx, p payments.Payment) (string, error) {
	p.Reference = ""
	return flagDuplicate(ctx, tx, &p)
}

// flagDuplicate notes the earlier payment that p probably repeats, and returns its id or "".
func flagDuplicate(ctx context.Context, tx store.Tx, p *payments.Payment) (string, error) {
	within := sameReferenceWithin
	if p.Reference == "" {
		within = noReferenceWithin
	}
	earlier, err := db.Value[string](ctx, tx, "look for a duplicate payment", `SELECT p.id FROM published.payments AS p
		WHERE p.account = $1 AND p.at_us >= $2 AND p.id <> $3 AND p.amount = $4
			AND (lower(p.reference) = lower($5::TEXT) OR $5::TEXT = '' AND p.key LIKE $7)
			AND ($5::TEXT <> '' OR p.method = $6) AND `+Unreversed+` ORDER BY p.at_us DESC LIMIT 1`,
		p.Account, p.At-within.Microseconds(), p.ID, int64(p.Amount), p.Reference, p.Method, Key("cashdesk", "%"))
	if errors.Is(err, store.ErrNotFound) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	_, err = db.Exec(ctx, tx, "flag a duplicate payment", `INSERT INTO payment_duplicates (payment, earlier)
		VALUES ($1, $2) ON CONFLICT (payment) DO NOTHING`, p.ID, earlier)
	return earlier, err
}

// Duplicate is a payment that probably repeats an earlier one.
type Duplicate struct {
	Payment   string    `json:"payment"`
	Earlier   string    `doc:"The id of the earlier payment." json:"earlier"`
	Customer  string    `json:"customer"`
	Name      string    `json:"name,omitempty" needs:"personal:read"`
	Amount    string    `json:"amount,omitempty" needs:"money:read"`
	Currency  string    `json:"currency"`
	Reference string    `json:"reference,omitempty" needs:"personal:read"`
	At        time.Time `json:"at"`
	EarlierAt time.Time `json:"earlier_at"`
}

func (s *Service) listDuplicates(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[Duplicate], error) {
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Duplicate]{}, err
	}
	type row struct {
		Duplicate
		Sum          money.Amount
		Paid, Before int64
	}
	rows, err := db.Rows[row](ctx, tx, "list duplicate payments", `SELECT d.payment, d.earlier, a.customer, c.name, p.amount AS sum, p.currency, p.reference,
			p.at_us AS paid, e.at_us AS before
		FROM payment_duplicates AS d JOIN published.payments AS p ON p.id = d.payment JOIN published.payments AS e ON e.id = d.earlier
			JOIN published.accounts AS a ON a.id = p.account JOIN published.customers AS c ON c.id = a.customer
		WHERE d.payment > $1 AND `+Unreversed+` AND NOT EXISTS (SELECT 1 FROM published.claims AS cl WHERE cl.payment = e.id)
		ORDER BY d.payment LIMIT $2`, after, in.Limit+1)
	return api.ListOf(db.Column(rows, func(r row) Duplicate {
		r.Amount, r.At, r.EarlierAt = r.Sum.String(), time.UnixMicro(r.Paid).UTC(), time.UnixMicro(r.Before).UTC()
		return r.Duplicate
	}), in.Limit, func(d Duplicate) string { return db.Cursor(d.Payment) }), err
}

type dismissal struct {
	Payment string `json:"payment"`
}

func dismissDuplicate(ctx context.Context, tx store.Tx, c *api.Call, in dismissal) (dismissal, error) {
	n, err := db.Exec(ctx, tx, "dismiss a duplicate payment", `DELETE FROM payment_duplicates WHERE payment = $1`, in.Payment)
	if err == nil && n == 0 {
		err = fault.Missing("payment", in.Payment, "the probable duplicate", "reload the list")
	}
	c.Object = "payment/" + in.Payment
	return in, err
}
