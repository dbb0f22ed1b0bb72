package assurance

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/bankfile"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/check"
)

// accountColumns fill a finding from accounts AS a.
func accountColumns() string {
	return `a.id AS subject, a.customer, a.currency, ` + corerows.AccountRegion(`a.id`) + ` AS region`
}

// neverInvoiced waits for two cycles and some days, because a late charge goes on the next invoice. An account may follow
// the cycle of its payer or its head office. An installation that issues no invoices has no findings.
func (s *scan) neverInvoiced(ctx context.Context) ([]finding, error) {
	return query[finding](ctx, s, `WITH RECURSIVE company (customer, cycle) AS (
			SELECT o.customer, b.cycle FROM billing_profiles AS b JOIN published.accounts AS o ON o.id = b.account WHERE b.consolidated
			UNION SELECT p.customer, company.cycle FROM customer_profiles AS p JOIN company ON p.parent = company.customer AND p.parent <> '')
		SELECT `+accountColumns()+`, c.since, c.count, c.amount FROM published.accounts AS a JOIN (
			SELECT account, currency, min(first_at) AS since, count(*) AS count, sum(amount)::INT8 AS amount FROM daily_charges
			WHERE invoice = '' AND amount <> 0 AND first_at < $1 GROUP BY account, currency) AS c ON c.account = a.id AND c.currency = a.currency
		WHERE c.amount >= $2 AND EXISTS (SELECT 1 FROM published.invoices WHERE number <> '' AND `+invoices.DocumentSQL+`)
			AND (SELECT sum(o.amount) FROM daily_charges AS o WHERE o.account = a.id AND o.invoice = '') > 0
			AND NOT EXISTS (SELECT 1 FROM (SELECT cycle FROM billing_profiles WHERE account = a.id
			UNION ALL SELECT cycle FROM company WHERE customer IN (a.customer, a.payer)) AS b
				WHERE b.cycle = 'quarterly' AND c.since > $3 OR b.cycle = 'yearly' AND c.since > $4)`,
		s.ago(70*day), int64(money.Micro), s.ago(190*day), s.ago(740*day))
}

func (s *scan) balanceMismatch(ctx context.Context) ([]finding, error) {
	gaps := map[string]money.Amount{}
	for after, first := "", true; first || after != ""; first = false {
		last, err := store.Read(ctx, s.DB, "assurance.balances", func(ctx context.Context, tx store.Tx) (string, error) {
			batch, last, err := invoices.Mismatches(ctx, tx, s.Core.Payments, after)
			maps.Copy(gaps, batch)
			return last, err
		})
		if after = last; err != nil {
			return nil, err
		}
	}
	found, err := query[finding](ctx, s, `SELECT `+accountColumns()+` FROM published.accounts AS a
		WHERE a.id = ANY($1::TEXT[])`, slices.Collect(maps.Keys(gaps)))
	for i := range found {
		found[i].Amount = gaps[found[i].Subject]
		found[i].Key = found[i].Amount.String() // accepting one difference must not hide the next
	}
	return found, err
}

func (s *scan) endlessCredit(ctx context.Context) ([]finding, error) {
	return query[finding](ctx, s, `SELECT `+accountColumns()+`, i.since, i.count, i.amount FROM published.accounts AS a JOIN (
			SELECT account, min(due_date)::TIMESTAMPTZ AS since, count(*) AS count, sum(open)::INT8 AS amount FROM published.invoices
			WHERE open > 0 AND number <> '' AND kind <> 'pro_forma' AND due_date < $1 GROUP BY account) AS i ON i.account = a.id
		WHERE i.since < $2 AND EXISTS (SELECT 1 FROM published.subscriptions AS l
		JOIN daily_traffic AS d ON d.subscription = l.id WHERE l.account = a.id AND d.day > $3)`,
		s.now, s.ago(check.CreditMonths*month), s.ago(week))
}

func (s *scan) cashDifference(ctx context.Context) (out []finding, _ error) {
	shifts, err := query[struct {
		CaseEvidence
		Drawers []struct {
			Currency                           money.Currency
			Float, Received, Reversed, Counted money.Amount
		}
	}](ctx, s, `SELECT number::TEXT AS subject, coalesce(regions[1], '') AS region, closed_at AS since, drawers,
		coalesce((SELECT o.login FROM operators AS o WHERE o.id = cashier), '') AS employee FROM cash_shifts WHERE differs AND closed_at > $1`, s.ago(month))
	for _, shift := range shifts {
		for _, d := range shift.Drawers {
			if missing := d.Float + d.Received - d.Reversed - d.Counted; missing != 0 {
				out = append(out, finding{CaseEvidence: shift.CaseEvidence, Amount: missing, Currency: d.Currency})
			}
		}
	}
	return out, err
}

// duplicatePayment lists the payments that were flagged on arrival, and are neither dismissed nor reversed.
func (s *scan) duplicatePayment(ctx context.Context) ([]finding, error) {
	found, err := query[finding](ctx, s, `SELECT `+accountColumns()+`, p.id AS key, p.amount, to_timestamp(p.at_us::FLOAT8 * 0.000001) AS since
		FROM payment_duplicates AS d JOIN published.payments AS p ON p.id = d.payment JOIN published.accounts AS a ON a.id = p.account
		WHERE NOT EXISTS (SELECT 1 FROM published.claims AS c WHERE c.payment IN (d.payment, d.earlier))`)
	for i := range found {
		found[i].Subject = found[i].Key
	}
	return found, err
}

// paymentToClosed leaves out what pays a final debt.
func (s *scan) paymentToClosed(ctx context.Context) ([]finding, error) {
	found, err := query[finding](ctx, s, `SELECT `+accountColumns()+`, p.since, p.count, p.amount FROM published.accounts AS a JOIN (
			SELECT p.account, to_timestamp(min(p.at_us)::FLOAT8 * 0.000001) AS since, count(*) AS count,
			sum(p.amount)::INT8 AS amount FROM published.payments AS p
			JOIN (SELECT account, max(closed_at) AS at_us FROM published.subscriptions GROUP BY account
			HAVING min(closed_at) > 0) AS closed ON closed.account = p.account
			WHERE p.at_us > $1 AND p.at_us > closed.at_us AND p.key NOT LIKE 'opening/%' AND NOT EXISTS (SELECT 1
			FROM published.claims AS c WHERE c.payment = p.id)
			GROUP BY p.account) AS p ON p.account = a.id`, s.ago(month).UnixMicro())
	if err != nil || len(found) == 0 {
		return nil, err
	}
	balances, err := store.Read(ctx, s.DB, "assurance.closed", func(ctx context.Context, tx store.Tx) (map[string]payments.Balance, error) {
		return s.Core.Payments.BalancesTx(ctx, tx, db.Column(found, func(f finding) string { return f.Subject }))
	})
	for i := range found {
		found[i].Amount = min(found[i].Amount, balances[found[i].Subject].Balance)
	}
	return slices.DeleteFunc(found, func(f finding) bool { return f.Amount < money.Micro }), err
}

func (s *scan) paymentToUnknown(ctx context.Context) ([]finding, error) {
	return query[finding](ctx, s, `SELECT l.id AS subject, l.amount, l.currency, i.created_at AS since
		FROM bank_lines AS l JOIN bank_imports AS i ON i.id = l.import_id
		WHERE l.state = 'unidentified' AND l.amount > 0 AND i.created_at < $1`, s.ago(week))
}

// foreignBankAccount finds imported statements of an account that no legal entity has, if any has one.
func (s *scan) foreignBankAccount(ctx context.Context) ([]finding, error) {
	directory, err := store.Read(ctx, s.DB, "assurance.entities", entities.All)
	var own []string
	for i := range directory {
		own = append(own, strings.Fields(compact(directory[i].Bank.IBAN)+" "+compact(directory[i].Bank.Account))...)
	}
	if err != nil || len(own) == 0 {
		return nil, err
	}
	statements, err := query[struct {
		Summary bankfile.Summary
		Since   time.Time
	}](ctx, s, `SELECT summary, min(created_at) AS since FROM (SELECT jsonb_array_elements(summary::JSONB -> 'statements') AS summary, created_at
		FROM bank_imports WHERE state <> 'draft' AND created_at > $1) AS i GROUP BY summary ORDER BY since DESC`, s.ago(month))
	found := map[string]finding{}
	for i := range statements {
		st := &statements[i].Summary
		credits, err := money.Parse(st.Credits)
		if err != nil {
			return nil, err
		}
		// A statement may give a bank code and a national number, or add the currency.
		number := compact(strings.TrimSuffix(st.Account[strings.LastIndexByte(st.Account, '/')+1:], st.Currency))
		if credits > 0 && !slices.ContainsFunc(own, func(o string) bool { return strings.Contains(o, number) || strings.Contains(number, o) }) {
			sum := found[number+st.Currency]
			found[number+st.Currency] = finding{CaseEvidence: CaseEvidence{Subject: st.Account, Since: &statements[i].Since, Count: sum.Count + 1},
				Amount: sum.Amount + credits, Currency: money.Currency(st.Currency)}
		}
	}
	return slices.Collect(maps.Values(found)), err
}

func compact(account string) string {
	return strings.ToUpper(strings.NewReplacer(" ", "", "-", "", ".", "").Replace(account))
}
