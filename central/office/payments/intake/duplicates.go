package intake

import (
	"context"
	"math"
	"slices"
	"strings"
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

// FlagRepeatedCash notes the earlier payment that a receipt of the cash desk probably repeats, and returns its id or "".
// Its reference does not count, because that has the receipt's own number.
func FlagRepeatedCash(ctx context.Context, tx store.Tx, p payments.Payment) (string, error) {
	p.Reference = ""
	rows, err := readRecent(ctx, tx, []string{p.Account}, duplicatesSince(&p))
	if err != nil {
		return "", err
	}
	duplicateOf, err := flagDuplicates(ctx, tx, []payments.Payment{p}, rows)
	return duplicateOf[p.ID], err
}

// checkRepeats compares payments that the transaction has booked with the accounts' earlier ones, in one read. It
// applies flagDuplicates to those without a channel's id, and refuseRepeats to those that staff have not confirmed.
func (s *Service) checkRepeats(
	ctx context.Context, tx store.Tx, withoutID, unconfirmed []payments.Payment,
) (duplicateOf map[string]string, _ error) {
	unconfirmed = slices.DeleteFunc(unconfirmed, func(p payments.Payment) bool { return !mayBeTransfer(p.Key, p.Method) })
	all := slices.Concat(withoutID, unconfirmed)
	if len(all) == 0 {
		return map[string]string{}, nil
	}
	since := int64(math.MaxInt64)
	if len(unconfirmed) > 0 {
		since = transfersSince(s.env.Now().AddDate(0, 0, -maxDaysBack-1))
	}
	for i := range withoutID {
		since = min(since, duplicatesSince(&withoutID[i]))
	}
	rows, err := readRecent(ctx, tx, db.Column(all, func(p payments.Payment) string { return p.Account }), since)
	if err != nil {
		return nil, err
	}
	if err := refuseRepeats(unconfirmed, transfersAmong(s.env, rows)); err != nil {
		return nil, err
	}
	return flagDuplicates(ctx, tx, withoutID, rows)
}

// duplicatesSince returns the first instant of a payment that p may repeat.
func duplicatesSince(p *payments.Payment) int64 {
	if p.Reference == "" {
		return p.At - noReferenceWithin.Microseconds()
	}
	return p.At - sameReferenceWithin.Microseconds()
}

// repeatedBy reports whether p probably repeats r.
func (r *recent) repeatedBy(p *payments.Payment) bool {
	switch {
	case r.Account != p.Account || r.Amount != p.Amount || r.At < duplicatesSince(p):
		return false
	case p.Reference != "":
		return strings.EqualFold(r.Reference, p.Reference)
	}
	return r.Method == p.Method && (r.Reference == "" || strings.HasPrefix(r.Key, Key("cashdesk", "")))
}

// flagDuplicates notes the last of rows that each new payment probably repeats, and returns those by the new payments'
// ids. Of two new payments, only the second is flagged.
func flagDuplicates(ctx context.Context, tx store.Tx, made []payments.Payment, rows []recent) (map[string]string, error) {
	duplicateOf := map[string]string{}
	for i := range made {
		p := &made[i]
		for k := range rows {
			r := &rows[k]
			if r.repeatedBy(p) && !slices.ContainsFunc(made[i:], func(n payments.Payment) bool { return n.ID == r.ID }) {
				duplicateOf[p.ID] = r.ID
			}
		}
		if duplicateOf[p.ID] == "" {
			continue
		}
		if _, err := db.Exec(ctx, tx, "flag a duplicate payment", `INSERT INTO payment_duplicates (payment, earlier)
			VALUES ($1, $2) ON CONFLICT (payment) DO NOTHING`, p.ID, duplicateOf[p.ID]); err != nil {
			return nil, err
		}
	}
	return duplicateOf, nil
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
