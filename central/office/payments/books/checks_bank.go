package books

import (
	"context"
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/bank/continuity"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/journal"
)

// bankRows compares each payment's journals with its lines, for the days $1 to $2. Nothing of the month was booked before
// its start, $4. A payment that is tied to a line counts in the month of its own journal. One of a closed month is only
// compared if no statement has it.
const bankRows = `WITH transfers AS (SELECT j.payment, j.customer, l.dated, l.currency, l.debit - l.credit AS amount,
			j.paid AND tie.line IS NOT NULL AS tied, tie.line,
			l.dated < $1::TEXT AND NOT (j.entered AND j.paid AND tie.line IS NULL) AS earlier
		FROM book_lines AS l JOIN ` + bank.Journals + ` AS j ON j.source = l.source
			LEFT JOIN ` + intake.Ties + ` AS tie ON tie.payment = j.payment
		WHERE l.day BETWEEN $1::TEXT AND $2::TEXT AND l.owner = '' AND j.at_us >= $4),
	lines AS (SELECT id, day, amount::DECIMAL AS amount, currency, waits, of_customer FROM ` + bank.Transactions + ` AS t
		WHERE day BETWEEN $1::TEXT AND $2::TEXT),
	bookings AS (SELECT b.line, b.day, b.currency, b.payment, b.amount,
			b.amount > 0 AND EXISTS (SELECT 1 FROM ` + intake.Ties + ` AS tie WHERE tie.payment = b.payment) AS tied
		FROM ` + bank.Bookings + ` AS b WHERE b.day BETWEEN $1::TEXT AND $2::TEXT),
	differences AS (SELECT payment, currency, max(customer) AS customer, max(line) AS line, min(day) AS day, sum(amount) AS amount
		FROM (SELECT payment, currency, customer, coalesce(line, '') AS line, dated AS day,
				CASE WHEN tied THEN 0 ELSE amount END AS amount FROM transfers WHERE NOT earlier
			UNION ALL SELECT payment, currency, '', line, day, -amount FROM bookings WHERE NOT tied) AS u
		GROUP BY payment, currency HAVING sum(amount) <> 0) `

const bankFindings = bankRows + `
	SELECT kind, '' AS id, '' AS customer, '' AS day, currency, sum(amount)::TEXT AS micro FROM (
		SELECT 'ledger' AS kind, currency, amount FROM transfers
		UNION ALL SELECT 'earlier', currency, amount FROM transfers WHERE earlier
		UNION ALL SELECT 'entered', currency, amount FROM transfers WHERE tied AND NOT earlier
		UNION ALL SELECT CASE WHEN of_customer THEN 'of_customers' ELSE 'not_customers' END, currency, amount FROM lines
		UNION ALL SELECT 'tied', currency, amount FROM bookings WHERE tied
		UNION ALL SELECT 'unidentified', currency, amount FROM lines WHERE waits
		UNION ALL SELECT 'unconfirmed', currency, amount FROM differences) AS u GROUP BY kind, currency
	UNION ALL SELECT kind, id, customer, day, currency, amount FROM (
		SELECT kind, id, customer, day, currency, amount, row_number() OVER (PARTITION BY currency ORDER BY day, id) AS n FROM (
			SELECT 'unidentified' AS kind, id, '' AS customer, day, currency, amount::TEXT AS amount FROM lines WHERE waits
			UNION ALL SELECT 'unconfirmed', payment, customer, day, currency, amount::TEXT FROM differences
				WHERE line = '' OR amount > 0
			UNION ALL SELECT 'unbooked', line, customer, day, currency, amount::TEXT FROM differences
				WHERE line <> '' AND amount < 0) AS u) AS listed
		WHERE n <= $3
	ORDER BY day, id`

// checkBank compares customers' transfers, one by one.
func (c *checker) checkBank(ctx context.Context) error {
	statements, err := continuity.Read(ctx, c.tx, startOf(c.month, time.UTC))
	if err != nil {
		return err
	}
	found, err := db.Rows[foundRow](ctx, c.tx, "agree the bank", bankFindings,
		c.dates.From, c.dates.Through, monthend.MaxRows+1, c.start.UnixMicro())
	seen := db.Column(found, func(r foundRow) string { return r.Currency })
	seen = append(seen, db.Column(statements.Gaps, func(r monthend.CheckRow) string { return r.Currency })...)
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
		missing := slices.DeleteFunc(slices.Clone(statements.Gaps), func(r monthend.CheckRow) bool { return r.Currency != currency })
		check := c.list("bank", append(missing, shownRows(rows)...))
		check.compare(currency, sums["ledger"], part{"statements", sums["of_customers"].minus(sums["tied"])},
			part{"entered", sums["entered"]}, part{"earlier", sums["earlier"]})
		cash := c.debits(currency, func(t total) bool { return !t.Before && t.Account == journal.Cash })
		check.note("other_cash", cash.minus(sums["ledger"]))
		if balances, known := statements.Balances[currency]; known {
			check.Bridge = bridge(currency, balances, sums)
		}
	}
	return err
}

// bridge leads from the bank's closing balance to the month's transfers in the ledger. Its figures add up to the last.
func bridge(currency string, b continuity.Balances, sums map[string]sum) []checkFigure {
	closing, opening := sumOf(int64(b.Closing)), sumOf(int64(b.Opening))
	uncovered := closing.minus(opening).minus(sums["of_customers"]).minus(sums["not_customers"])
	return db.Column([]part{
		{"closing_balance", closing},
		{"opening_balance", opening.negated()},
		{"uncovered", uncovered.negated()},
		{"not_customers", sums["not_customers"].negated()},
		{"not_identified", sums["unidentified"].negated()},
		{"not_on_statements", sums["unconfirmed"]},
		{"other_month", sums["entered"].minus(sums["tied"]).plus(sums["earlier"])},
		{"ledger", sums["ledger"]},
	}, func(p part) checkFigure { return checkFigure{Name: p.name, Amount: p.amount.text(currency)} })
}
