package invoices

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// fundRows lists the funds of the accounts $1. It leaves out the movements that this package makes for documents, whose
// shares count in their place, and manual charges and credits, which become invoice lines. An open item that is no
// document gives its total back to the fund whose debt it stands for.
const fundRows = `
	SELECT account, 'payment' AS kind, id AS source, amount, at_us AS at, key, reference FROM payments WHERE account = ANY($1::TEXT[])
	` + otherFundRows

const otherFundRows = `
	UNION ALL SELECT account, 'payment', payment, -amount, 0, '', '' FROM claims WHERE account = ANY($1::TEXT[]) AND kind = 'chargeback'
	UNION ALL SELECT account, 'owed', kind, -amount, at_us, '', '' FROM claims WHERE account = ANY($1::TEXT[]) AND kind = 'opening_debt'
	UNION ALL SELECT account,
			CASE kind WHEN 'write_off' THEN kind WHEN 'write_off_reversed' THEN 'write_off' WHEN 'deposit_released' THEN 'deposit'
				WHEN 'deposit_held' THEN 'owed' WHEN 'migration_debit' THEN 'owed' ELSE 'other' END,
			CASE kind WHEN 'write_off' THEN id WHEN 'write_off_reversed' THEN split_part(key, '/', 3) WHEN 'deposit_released' THEN id
				WHEN 'deposit_held' THEN 'deposit' WHEN 'migration_debit' THEN 'opening_debt' ELSE '' END,
			amount, CASE kind WHEN 'write_off_reversed' THEN 0 ELSE at_us END, CASE kind WHEN 'write_off' THEN key ELSE '' END, ''
		FROM centre_movements WHERE account = ANY($1::TEXT[]) AND key NOT LIKE '` + OffsetKey + `%'
			AND (kind IN ('write_off', 'write_off_reversed', 'payout', 'late_fee', 'migration_credit', 'migration_debit', 'deposit_held', 'deposit_released')
				OR kind = 'cashback_reversed'
				OR kind IN ('invoice_tax', 'debit_note', 'credit_note') AND key NOT LIKE 'invoice/%')
	UNION ALL SELECT account, 'owed', kind, total, 0, '', '' FROM invoice_shares WHERE account = ANY($1::TEXT[]) AND kind IN ('opening_debt', 'deposit')
	UNION ALL SELECT account, 'other', '', total, 0, '', '' FROM invoice_shares WHERE account = ANY($1::TEXT[]) AND kind IN ('chargeback', 'other_debt')
	UNION ALL SELECT m.account, 'other', '', m.amount, 9223372036854775807, '', '' FROM daily_movements AS m
		WHERE m.account = ANY($1::TEXT[]) AND m.currency = (SELECT a.currency FROM accounts AS a WHERE a.id = m.account)
	UNION ALL SELECT l.account, 'other', '', -l.amount, 0, '', '' FROM lapses AS l
		WHERE l.account = ANY($1::TEXT[]) AND l.unit = (SELECT a.currency FROM accounts AS a WHERE a.id = l.account)
	UNION ALL SELECT account, 'credit', invoice, -total, 0, '', '' FROM invoice_shares
		WHERE account = ANY($1::TEXT[]) AND total < 0 AND issued_at IS NOT NULL AND kind <> 'pro_forma'`

// OffsetKey begins the keys of two adjustments that cancel each other out, so that neither settles nor opens an item.
const OffsetKey = "offset/"

// readFunds reads the accounts' funds that are not exactly allocated.
func (p *plan) readFunds(ctx context.Context, tx store.Tx, accounts []string) error {
	err := p.addFunds(ctx, tx, withCheckpoints+`
		SELECT f.account, f.kind, f.source, f.free, coalesce(p.at_us, f.at) AS at,
			coalesce(p.reference, f.reference) AS reference, coalesce(t.invoice, '') AS target
		FROM (SELECT account, kind, source, sum(amount)::INT8 AS free, max(at) AS at, max(key) AS key, max(reference) AS reference
			FROM (SELECT x.account, 'payment' AS kind, id AS source, amount, at_us AS at, key, reference `+laterPayments+`
				UNION ALL SELECT x.account, kind, source, -amount, 0, '', '' `+laterAllocations+`
				UNION ALL SELECT account, kind, source, amount, 0, '', '' FROM invoice_checkpoint_funds
					WHERE account = ANY($1::TEXT[])`+otherFundRows+`) AS u
			GROUP BY account, kind, source HAVING sum(amount) <> 0) AS f
		LEFT JOIN payments AS p ON p.id = CASE WHEN f.kind = 'payment' AND f.key = '' THEN f.source END
		LEFT JOIN invoice_targets AS t ON t.key = coalesce(p.key, f.key) ORDER BY f.account, f.kind, f.source`, accounts)
	if err != nil {
		return err
	}
	return p.reserveAllowances(ctx, tx, accounts)
}

// recountFunds is readFunds without the checkpoints and the allowances, for Verify.
func (p *plan) recountFunds(ctx context.Context, tx store.Tx, accounts []string) error {
	return p.addFunds(ctx, tx, `SELECT f.account, f.kind, f.source, f.free, f.at, f.reference, coalesce(t.invoice, '') AS target
		FROM (SELECT account, kind, source, sum(amount)::INT8 AS free, max(at) AS at, max(key) AS key, max(reference) AS reference
			FROM (`+fundRows+`
				UNION ALL SELECT account, kind, source, -amount, 0, '', '' FROM invoice_allocations WHERE account = ANY($1::TEXT[])) AS u
			GROUP BY account, kind, source HAVING sum(amount) <> 0) AS f
		LEFT JOIN invoice_targets AS t ON t.key = f.key ORDER BY f.account, f.kind, f.source`, accounts)
}

func (p *plan) addFunds(ctx context.Context, tx store.Tx, sql string, accounts []string) error {
	funds, err := db.Rows[fund](ctx, tx, "read funds", sql, accounts)
	for i := range funds {
		p.funds[funds[i].Account] = append(p.funds[funds[i].Account], &funds[i])
	}
	return err
}

// openIDs selects the items in which the accounts $1 owe something, or which they pay.
const openIDs = `SELECT invoice FROM invoice_shares WHERE account = ANY($1::TEXT[]) AND open > 0
	UNION SELECT id FROM invoices WHERE account = ANY($1::TEXT[]) AND open > 0`

// readOpen starts a plan with the accounts' open items, and the written-off ones of the accounts in recovering. Without
// any, it takes one statement.
func readOpen(ctx context.Context, tx store.Tx, accounts []string, recovering ...string) (*plan, error) {
	ids, err := db.Values[string](ctx, tx, "find open invoices", openIDs+`
		UNION SELECT id FROM invoices WHERE account = ANY($2::TEXT[]) AND written_off > 0`, accounts, append([]string{}, recovering...))
	if err != nil {
		return nil, err
	}
	p := newPlan()
	return p, p.readDocs(ctx, tx, ids)
}

// readDocs adds stored documents with their shares, unless the plan has them.
func (p *plan) readDocs(ctx context.Context, tx store.Tx, ids []string) error {
	if ids = slices.DeleteFunc(ids, func(id string) bool { return id == "" || p.docs[id] != nil }); len(ids) == 0 {
		return nil
	}
	docs, err := readHeaders(ctx, tx, ids)
	if err != nil {
		return err
	}
	for i := range docs {
		p.docs[docs[i].ID], p.before[docs[i].ID] = &docs[i], docs[i]
	}
	return loadShares(ctx, tx, ids, p.docs)
}

func readHeaders(ctx context.Context, tx store.Tx, ids []string) ([]Invoice, error) {
	return db.Rows[Invoice](ctx, tx, "read invoices", `SELECT `+headerColumns+` FROM invoices AS i WHERE i.id = ANY($1::TEXT[])`, ids)
}

// readCorrected adds the invoices that new notes refer to.
func (p *plan) readCorrected(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	if err := p.readDocs(ctx, tx, db.Column(docs, func(v *Invoice) string { return v.Corrects })); err != nil {
		return err
	}
	for _, v := range docs {
		if v.Corrects == "" {
			continue
		}
		c := p.docs[v.Corrects]
		if c == nil || !c.isCorrectable() || c.Currency != v.Currency {
			return fault.Bad("corrects", v.Corrects, "a note cannot refer to this document", "name an issued invoice or debit note in the same currency")
		}
		v.CorrectsNumber, v.CorrectsDate = c.Number, c.Date
	}
	return nil
}

// isDebt reports whether the customer must pay it.
func (v *Invoice) isDebt() bool {
	return v.State != Draft && v.Kind != KindCreditNote && v.Kind != KindProForma
}

// datedAllocation has the time of its payment, in Unix microseconds, or 0 for any other fund.
type datedAllocation struct {
	allocation
	At int64
}

// solve reads what the plan needs to release allocations and to open items, if it may have to, and runs it.
func (s *Service) solve(ctx context.Context, tx store.Tx, p *plan) error {
	if accounts := p.unsettled(); len(accounts) > 0 {
		held, err := db.Rows[datedAllocation](ctx, tx, "read allocations", `SELECT h.account, h.kind, h.source, h.invoice, h.debtor, h.amount,
				coalesce((SELECT p.at_us FROM payments AS p WHERE p.id = h.source), 0) AS at
			FROM (SELECT account, kind, source, invoice, debtor, sum(amount)::INT8 AS amount
				FROM invoice_allocations WHERE account = ANY($1::TEXT[]) AND kind <> 'credit'
				GROUP BY account, kind, source, invoice, debtor HAVING sum(amount) > 0) AS h
			ORDER BY h.account, h.kind, at DESC, h.source, h.invoice, h.debtor`, accounts)
		if err != nil {
			return err
		}
		for i := range held {
			p.held[held[i].Account] = append(p.held[held[i].Account], &held[i].allocation)
			p.arrived[held[i].Source] = held[i].At
		}
		if err := p.readDocs(ctx, tx, db.Column(held, func(a datedAllocation) string { return a.Invoice })); err != nil {
			return err
		}
		if p.frozen, err = projection.Rebuilding(ctx, tx); err != nil {
			return err
		}
		if err := s.readPositions(ctx, tx, p, accounts); err != nil {
			return err
		}
	}
	p.newItem = s.newItem
	p.run()
	return nil
}

// position is what a plan knows of an account besides its funds and items.
type position struct {
	Account           string
	Currency          money.Currency
	Unbilled          money.Amount // charges less refunds and credits
	Goodwill          money.Amount // the manual credits among those
	Served, Reversals bool         // it has a service that is not terminated; it has had a chargeback
	Since             int64        // see money_rules
	balance           money.Amount
}

func (s *Service) readPositions(ctx context.Context, tx store.Tx, p *plan, accounts []string) error {
	rows, err := db.Rows[position](ctx, tx, "read accounts' positions", `SELECT a.id AS account, a.currency,
			(coalesce((SELECT sum(amount) FROM daily_charges WHERE account = a.id AND invoice = '' AND currency = a.currency), 0)
				+ coalesce((SELECT sum(amount) FROM adjustments WHERE account = a.id AND invoice = '' AND kind <> 'write_off'), 0))::INT8 AS unbilled,
			coalesce((SELECT -sum(amount) FROM adjustments WHERE account = a.id AND invoice = '' AND kind = 'manual_credit'), 0)::INT8 AS goodwill,
			EXISTS (SELECT 1 FROM subscriptions WHERE account = a.id AND NOT terminated) AS served,
			EXISTS (SELECT 1 FROM claims WHERE account = a.id AND kind = 'chargeback') AS reversals, `+sinceSQL+` AS since
		FROM accounts AS a WHERE a.id = ANY($1::TEXT[])`, accounts)
	if err != nil {
		return err
	}
	balances, err := s.env.Core.Payments.BalancesTx(ctx, tx, accounts)
	for _, r := range rows {
		r.balance = balances[r.Account].Balance
		p.positions[r.Account] = r
	}
	return err
}

// standing is an account's position for the summary of its next invoice.
type standing struct {
	Account  string
	Previous money.Amount // the debt after the previous invoice, or the imported one
	Payments money.Amount // since then
	debt     money.Amount // now
}

// summarise sets the previous balance, payments and adjustments of new invoices, before they enter the plan.
func (p *plan) summarise(ctx context.Context, tx store.Tx, accounts []string, docs []*Invoice) error {
	rows, err := db.Rows[standing](ctx, tx, "read previous balances", withCheckpoints+`
		SELECT account, sum(previous)::INT8 AS previous, sum(payments)::INT8 AS payments FROM (
		SELECT account, previous, payments FROM k
		UNION ALL SELECT x.account, `+shareStanding+laterShares+`
		UNION ALL SELECT x.account, `+paymentStanding+laterPayments+`
		UNION ALL SELECT account, CASE kind WHEN 'chargeback' THEN 0 ELSE amount END, CASE kind WHEN 'chargeback' THEN -amount ELSE 0 END
			FROM claims WHERE account = ANY($1::TEXT[]) AND kind IN ('chargeback', 'opening_debt')
		UNION ALL SELECT account, 0, amount FROM daily_movements WHERE account = ANY($1::TEXT[]) AND kind = 'region_cash') AS u GROUP BY account`, accounts)
	if err != nil {
		return err
	}
	of := make(map[string]standing, len(accounts))
	for _, r := range rows {
		of[r.Account] = r
	}
	owe := func(account string, amount money.Amount) {
		s := of[account]
		s.debt += amount
		of[account] = s
	}
	for account, funds := range p.funds {
		for _, f := range funds {
			owe(account, f.reserved-f.Free)
		}
	}
	for _, v := range p.docs {
		for i := range v.Shares {
			owe(v.Shares[i].Account, v.Shares[i].Open)
		}
	}
	for _, v := range docs {
		if v.Kind == KindProForma {
			continue
		}
		for i := range v.Shares {
			owe(v.Shares[i].Account, v.Shares[i].Total)
		}
		if v.Kind == KindInvoice {
			v.summarise(of)
		}
	}
	return nil
}

// summarise takes the accounts' standings, which include the invoice, and starts their next period.
func (v *Invoice) summarise(of map[string]standing) {
	var sum standing
	for i := range v.Shares {
		share := &v.Shares[i]
		s := of[share.Account]
		share.DebtChange, share.Payments = s.debt-s.Previous, s.Payments
		sum.Previous, sum.Payments, sum.debt = sum.Previous+s.Previous, sum.Payments+s.Payments, sum.debt+s.debt
		of[share.Account] = standing{Previous: s.debt, debt: s.debt}
	}
	unit := v.Currency.MinorUnit()
	v.PreviousBalance, v.Payments = floor(sum.Previous, unit), floor(sum.Payments, unit)
	v.Adjustments = floor(sum.debt, unit) - v.PreviousBalance + v.Payments - v.Total
}
