package bank

import (
	"meridian/central/database/corerows"
	"meridian/central/office/payments/intake"
)

// Subqueries with which the books are agreed with the statements.
const (
	// Transactions has the statements' lines, each once.
	Transactions = `(SELECT id, day, amount, currency, state = 'unidentified' AS waits, state <> 'ignored' AS of_customer
		FROM bank_lines WHERE state <> 'repeated')`

	// Bookings has the payments and reversals that each line stands for.
	Bookings = `(SELECT l.id AS line, l.day, l.currency, b.value->>'payment' AS payment,
			(b.value->>'amount')::DECIMAL * CASE WHEN l.amount < 0 THEN -1 ELSE 1 END AS amount
		FROM bank_lines AS l, jsonb_array_elements(l.bookings::JSONB) AS b (value))`

	// Journals has the sources of the journals for bank transfers and their reversals. entered marks those that no
	// statement has made. Other channels' transfers arrive as an agent's sum, so they are left out.
	Journals = `(SELECT 'payment/' || p.id AS source, p.id AS payment, a.customer, p.at_us,
			p.key NOT LIKE ` + lineKeys + ` AS entered, TRUE AS paid
			FROM published.payments AS p JOIN published.accounts AS a ON a.id = p.account WHERE ` + isTransfer + `
		UNION ALL SELECT 'claim/' || c.id || '/0', p.id, a.customer, c.at_us, NOT ` + byStatement + `, FALSE
			FROM ` + corerows.Chargebacks + ` AS c JOIN published.payments AS p ON p.id = c.payment JOIN published.accounts AS a ON a.id = p.account
			WHERE (` + isTransfer + ` OR ` + byStatement + `))`

	ownKeys    = intake.KeyPrefix + Channel + `:`
	lineKeys   = `'` + ownKeys + intake.LinePrefix + `%'`
	isTransfer = `(p.method = 'bank' AND (p.key LIKE '` + ownKeys + `%' OR p.key NOT LIKE '` + intake.KeyPrefix + `%')
		OR EXISTS (SELECT 1 FROM ` + intake.Ties + ` AS tie WHERE tie.payment = p.id))`
	byStatement = `(c.reason LIKE '` + returnedByBank + `%' OR c.reason LIKE '` + byMistake + `%')`
)
