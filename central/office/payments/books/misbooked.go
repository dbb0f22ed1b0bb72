package books

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/bookregion"
)

// Misbooked lists the journals that went to the default entity for lack of a region, although another entity had served
// their account. Releases up to 0.4.0 did that once an account's last service was closed. The oldest comes first.
// It leaves out journals that only move amounts between a customer's own ledger accounts.
func Misbooked(ctx context.Context, tx store.Tx) (_ []bookregion.Journal, err error) {
	var v ledgerView
	if v.directory, err = entities.All(ctx, tx); err != nil {
		return nil, err
	}
	if len(v.directory) < 2 {
		return nil, nil
	}
	if v.periods, err = readPeriods(ctx, tx); err != nil {
		return nil, err
	}
	found, err := db.Rows[bookregion.Journal](ctx, tx, "find journals without a region", `SELECT l.source, l.day,
			l.account, a.customer, l.currency, l.amount, j.at_us, `+bookregion.Before(`l.account`, `j.at_us`)+` AS region
		FROM (SELECT source, day, currency, max(owner) AS account,
				abs(sum(CASE WHEN owner = '' THEN debit - credit ELSE 0 END))::INT8 AS amount
			FROM book_lines WHERE day > '' AND region = '' GROUP BY day, source, currency) AS l
		JOIN published.accounts AS a ON a.id = l.account JOIN journals AS j ON j.source = l.source
		WHERE l.amount > 0 ORDER BY j.at_us, l.source`)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(found, func(j bookregion.Journal) bool {
		return v.entityOf(monthOf(j.Day), j.Region) == entities.DefaultID
	}), nil
}
