package books

import (
	"context"
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/bank/continuity"
	"meridian/internal/pure/journal"
)

// bankRows has, for the days $1 to $2, the ledger's bank transfers, and of those the ones that staff have entered.
// Such a payment is confirmed by a line of its amount that a person has dismissed as booked already. n and lines keep
// one line from confirming two payments. Nothing of the month was booked before its start, $4.
const bankRows = `WITH transfers AS (SELECT j.payment, j.customer, j.entered, l.dated, l.currency, l.debit - l.credit AS amount
		FROM book_lines AS l JOIN ` + bank.Journals + ` AS j ON j.source = l.source
		WHERE l.day BETWEEN $1::TEXT AND $2::TEXT AND l.owner = '' AND j.at_us >= $4),
	entered AS (SELECT payment, customer, currency, min(dated) AS day, sum(amount) AS amount FROM transfers
		WHERE entered AND dated >= $1::TEXT GROUP BY payment, customer, currency HAVING sum(amount) <> 0),
	near AS (SELECT e.payment, e.currency, e.amount, t.id FROM entered AS e JOIN ` + bank.Transactions + ` AS t
		ON t.dismissed AND t.currency = e.currency AND t.amount = e.amount AND e.day::DATE - t.day::DATE BETWEEN -3 AND 7
			AND t.day BETWEEN ($1::TEXT::DATE - 7)::TEXT AND ($2::TEXT::DATE + 3)::TEXT),
	confirmed AS (SELECT DISTINCT r.payment, r.currency, r.amount
		FROM (SELECT payment, currency, amount, dense_rank() OVER (PARTITION BY currency, amount ORDER BY payment) AS n FROM near) AS r
		JOIN (SELECT currency, amount, count(DISTINCT id) AS lines FROM near GROUP BY currency, amount) AS k
			ON k.currency = r.currency AND k.amount = r.amount AND r.n <= k.lines) `

// checkBank compares customers' transfers. The bank's balance has much else, which Meridian does not book, so it is
// only compared from one statement to the next.
func (c *checker) checkBank(ctx context.Context) error {
	gaps, err := continuity.Missing(ctx, c.tx, startOf(c.month, time.UTC))
	if err != nil {
		return err
	}
	found, err := db.Rows[foundRow](ctx, c.tx, "agree the bank", bankRows+`
		SELECT kind, '' AS id, '' AS customer, '' AS day, currency, sum(amount)::TEXT AS micro FROM (
			SELECT 'ledger' AS kind, currency, amount FROM transfers
			UNION ALL SELECT 'earlier', currency, amount FROM transfers WHERE dated < $1::TEXT
			UNION ALL SELECT 'entered', currency, amount FROM confirmed
			UNION ALL SELECT 'statements', currency, amount::DECIMAL FROM `+bank.Transactions+` AS t
				WHERE of_customer AND day BETWEEN $1::TEXT AND $2::TEXT) AS u GROUP BY kind, currency
		UNION ALL SELECT kind, id, customer, day, currency, amount FROM (
			SELECT kind, id, customer, day, currency, amount,
				row_number() OVER (PARTITION BY currency ORDER BY day, id) AS n FROM (
				SELECT 'unidentified' AS kind, id, '' AS customer, day, currency, amount::TEXT AS amount
					FROM `+bank.Transactions+` AS t WHERE waits AND day BETWEEN $1::TEXT AND $2::TEXT
				UNION ALL SELECT 'unconfirmed', payment, customer, day, currency, amount::TEXT FROM entered AS e
					WHERE NOT EXISTS (SELECT 1 FROM confirmed AS k WHERE k.payment = e.payment)) AS u) AS listed
			WHERE n <= $3
		ORDER BY day, id`, c.dates.From, c.dates.Through, monthend.MaxRows+1, c.start.UnixMicro())
	seen := db.Column(found, func(r foundRow) string { return r.Currency })
	seen = append(seen, db.Column(gaps, func(r monthend.CheckRow) string { return r.Currency })...)
	for _, currency := range distinct(append(seen, c.currencies...)) {
		var rows []foundRow
		sums := map[string]sum{}
		for _, r := range found {
			if r.Currency == currency && r.ID != "" {
				rows = append(rows, r)
			} else if r.Currency == currency {
				sums[r.Kind] = r.Micro
			}
		}
		missing := slices.DeleteFunc(slices.Clone(gaps), func(r monthend.CheckRow) bool { return r.Currency != currency })
		check := c.list("bank", append(missing, shownRows(rows)...))
		check.compare(currency, sums["ledger"], part{"statements", sums["statements"]}, part{"entered", sums["entered"]},
			part{"earlier", sums["earlier"]})
		cash := c.debits(currency, func(t total) bool { return !t.Before && t.Account == journal.Cash })
		check.note("other_cash", cash.minus(sums["ledger"]))
	}
	return err
}
