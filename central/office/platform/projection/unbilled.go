package projection

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// CutOff says up to which instant an account is billed. It must not be earlier than the account's last one.
type CutOff struct {
	Account string
	Until   time.Time
	Invoice string // for CloseCharges
	// FeeRate, for CloseCharges, is the tax rate of all the account's fees on the invoice, as in invoices.LineRates. It
	// spares reports the lookup of their lines, and may be nil.
	FeeRate *int64
}

// Unbilled is an open row of daily_charges, or the part of it before a cut-off.
type Unbilled struct {
	Charge
	Discount               money.Amount // what promotions took off; Amount is after it
	Quantity               int64        // of usage, in counts of Unit
	Unit, TaxCode          string
	FirstAt, LastAt        time.Time // when the first and the last usage record began or fee fell due
	PeriodStart, PeriodEnd time.Time

	rest *Share // the part after the cut-off
}

// billableRows joins the open rows c to the cut-offs t. It agrees with ChargeKind.Billable.
const billableRows = `c.account = t.account AND c.invoice = '' AND (c.first_at < t.until OR c.first_at = t.until AND c.kind <> 'usage')`

// UnbilledCharges reads the charges of accounts up to their cut-offs, by account.
func UnbilledCharges(ctx context.Context, tx store.Tx, cuts []CutOff) (map[string][]Unbilled, error) {
	type row struct {
		Unbilled
		Until    time.Time
		Timeline []byte
	}
	// OFFSET keeps PostgreSQL from reading all open rows, which its statistics say are few until it has seen the new fees.
	rows, err := db.Rows[row](ctx, tx, "unbilled charges",
		`SELECT c.account, day, subscription, kind, offering, component, currency, amount, discount, quantity,
			unit, tax_code, first_at, last_at, period_start, period_end, t.until, CASE WHEN last_at >= t.until THEN timeline END AS timeline
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[]) AS t (account, until), LATERAL (
			SELECT `+chargeKey+`, amount, discount, quantity, unit, tax_code, first_at, last_at, period_start, period_end, timeline
			FROM daily_charges AS c WHERE `+billableRows+` OFFSET 0) AS c`,
		db.Column(cuts, func(c CutOff) string { return c.Account }), db.Column(cuts, func(c CutOff) time.Time { return c.Until }))
	out := make(map[string][]Unbilled, len(cuts))
	for i := range rows {
		r := &rows[i]
		if rest, found := shareAfter(r.Kind, r.Timeline, r.Until); found {
			rest := rest // only a divided row allocates
			r.rest = &rest
			r.Amount, r.Discount, r.Quantity = r.Amount-rest.Amount, r.Discount-rest.Discount, r.Quantity-rest.Quantity
			r.LastAt = r.Until
		}
		out[r.Account] = append(out[r.Account], r.Unbilled)
	}
	return out, err
}

// CloseCharges puts the charges that UnbilledCharges has returned in the same transaction on the
// cut-offs' invoices. The part of a row after its cut-off becomes a new open row.
func CloseCharges(ctx context.Context, tx store.Tx, cuts []CutOff, unbilled map[string][]Unbilled) error {
	if len(cuts) == 0 {
		return nil
	}
	changed, err := db.Rows[chargeDay](ctx, tx, "close charges", `WITH closed AS (UPDATE daily_charges AS c SET invoice = t.invoice, timeline = '',
			line_rate = CASE WHEN c.kind = 'fee' THEN t.rate END
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TEXT[], $4::INT8[]) AS t (account, until, invoice, rate) WHERE `+billableRows+`
		RETURNING c.day, c.kind, c.account)
		SELECT DISTINCT day, kind, CASE WHEN kind = 'usage' THEN '' ELSE account END AS account FROM closed`,
		db.Column(cuts, func(c CutOff) string { return c.Account }), db.Column(cuts, func(c CutOff) time.Time { return c.Until }),
		db.Column(cuts, func(c CutOff) string { return c.Invoice }), db.Column(cuts, func(c CutOff) *int64 { return c.FeeRate }))
	if err != nil {
		return err
	}
	if err := noteCharges(ctx, tx, changed); err != nil {
		return err
	}
	var closed, open []chargeRow
	for _, cut := range cuts {
		for _, u := range unbilled[cut.Account] {
			if u.rest == nil {
				continue
			}
			open = append(open, chargeRow{Charge: u.Charge, Share: *u.rest, unit: u.Unit, taxCode: u.TaxCode, from: u.rest.FirstAt, to: u.PeriodEnd})
			u.Invoice = cut.Invoice
			closed = append(closed, chargeRow{Charge: u.Charge, unit: u.Unit, taxCode: u.TaxCode, from: u.PeriodStart, to: u.PeriodEnd,
				Share: Share{
					Amount: -u.rest.Amount, Discount: -u.rest.Discount, Quantity: -u.rest.Quantity, FirstAt: u.FirstAt,
					LastAt: u.FirstAt, Timeline: []byte{},
				}})
		}
	}
	return addToCharges(ctx, tx, append(closed, open...))
}

// CloseParts moves amounts out of open rows. Each part has the key of its row, with the document that it goes on as
// Invoice. The rows lose their timelines, and one that is left empty is removed.
func CloseParts(ctx context.Context, tx store.Tx, parts []Charge) error {
	if len(parts) == 0 {
		return nil
	}
	const (
		key  = `account, day, subscription, kind, offering, component, currency`
		same = `c.invoice = '' AND (c.account, c.day, c.subscription, c.kind, c.offering, c.component, c.currency) =
			(t.account, t.day, t.subscription, t.kind, t.offering, t.component, t.currency)`
		given = `unnest($1::TEXT[], $2::DATE[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[], $8::TEXT[], $9::INT8[])
			AS p (` + chargeKey + `, amount)`
		sums = `(SELECT ` + key + `, sum(amount)::INT8 AS amount FROM ` + given + ` GROUP BY ` + key + `) AS t`
	)
	text := func(get func(Charge) string) []string { return db.Column(parts, get) }
	args := []any{text(func(c Charge) string { return c.Account }), db.Column(parts, func(c Charge) time.Time { return c.Day }),
		text(func(c Charge) string { return c.Subscription }), text(func(c Charge) string { return string(c.Kind) }),
		text(func(c Charge) string { return c.Offering }), text(func(c Charge) string { return c.Component }),
		text(func(c Charge) string { return string(c.Currency) }), text(func(c Charge) string { return c.Invoice }),
		db.Column(parts, func(c Charge) int64 { return int64(c.Amount) })}
	for _, statement := range []string{
		`INSERT INTO daily_charges AS d (` + chargeKey + `, amount, tax_code, first_at, last_at, period_start, period_end)
			SELECT c.account, c.day, c.subscription, c.kind, c.offering, c.component, c.currency, t.invoice, t.amount, c.tax_code,
				c.first_at, c.last_at, c.period_start, c.period_end
			FROM (SELECT ` + chargeKey + `, sum(amount)::INT8 AS amount FROM ` + given + ` GROUP BY ` + chargeKey + `) AS t
			JOIN daily_charges AS c ON ` + same + ` ON CONFLICT (` + chargeKey + `) DO UPDATE SET amount = d.amount + excluded.amount`,
		`DELETE FROM daily_charges AS c USING ` + sums + ` WHERE ` + same + ` AND c.amount = t.amount`,
		`UPDATE daily_charges AS c SET amount = c.amount - t.amount, timeline = '' FROM ` + sums + ` WHERE ` + same,
	} {
		if _, err := db.Exec(ctx, tx, "close parts of charges", statement, args...); err != nil {
			return err
		}
	}
	return noteCharges(ctx, tx, db.Column(parts, func(c Charge) chargeDay {
		return chargeDay{c.Day, string(c.Kind), c.Account}
	}))
}

// Rebuilding reports whether a rebuild is under way. The open charges are then incomplete, and must not be billed.
func Rebuilding(ctx context.Context, tx store.Tx) (bool, error) {
	return db.Value[bool](ctx, tx, "the projections' state", `SELECT EXISTS (SELECT 1 FROM projection_state WHERE id = 1 AND rebuilding)`)
}

// resetCharges prepares the charges of some accounts for a rebuild, and reports whether any were left.
// Closed rows stay. Each open row starts at minus the closed rows of its key, so that projecting the
// whole ledger again leaves the unbilled amount in it.
func resetCharges(ctx context.Context, tx store.Tx) (more bool, err error) {
	after, err := db.Value[string](ctx, tx, "the cleared account", `SELECT cleared_account FROM projection_state WHERE id = 1`)
	if err != nil {
		return false, err
	}
	last, err := db.Value[*string](ctx, tx, "accounts to clear", `SELECT max(account) FROM (
		SELECT account FROM daily_charges WHERE account > $1 ORDER BY account LIMIT $2) AS c`, after, batchSize)
	if err != nil {
		return false, err
	}
	if last == nil { // rows without an account are never closed
		_, err := db.Exec(ctx, tx, "clear charges", `DELETE FROM daily_charges WHERE account = ''`)
		return false, err
	}
	if _, err := db.Exec(ctx, tx, "clear charges", `DELETE FROM daily_charges
		WHERE account > $1 AND account <= $2 AND invoice = ''`, after, *last); err != nil {
		return false, err
	}
	const key = `account, day, subscription, kind, offering, component, currency`
	if _, err := db.Exec(ctx, tx, "offset closed charges", `INSERT INTO daily_charges (`+chargeKey+
		`, amount, discount, quantity, first_at, last_at, period_start, period_end)
		SELECT `+key+`, '', (-sum(amount))::INT8, (-sum(discount))::INT8, (-sum(quantity))::INT8, min(first_at),
		min(first_at), min(period_start), min(period_end)
		FROM daily_charges WHERE account > $1 AND account <= $2 GROUP BY `+key, after, *last); err != nil {
		return false, err
	}
	_, err = db.Exec(ctx, tx, "note the cleared account", `UPDATE projection_state SET cleared_account = $1 WHERE id = 1`, *last)
	return true, err
}
