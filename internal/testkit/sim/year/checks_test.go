package year

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/books"
	"meridian/central/office/platform/projection"
	"meridian/central/office/testkit"
	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

var forever = firstDay.AddDate(100, 0, 0)

// verify runs the checks of meridian verify.
func (w *world) verify() {
	ctx := w.t.Context()
	var reports []verify.EdgeReport
	for _, r := range w.regions {
		reports = append(reports, r.report())
	}
	versions, err := w.Env.Core.Catalog.List(ctx, "", 0, 1000)
	w.must(err)
	var options verify.Options
	for i := range versions {
		options.Offerings = append(options.Offerings, &versions[i].Offering)
	}
	reader, err := w.Env.DB.Reader(ctx)
	w.must(err)
	core := verify.Check(ctx, reader, reports, nil, options)
	w.must(reader.Close(ctx))
	_, err = projection.Verify(ctx, w.Env.DB)
	w.must(err)
	documents, err := invoices.Verify(ctx, w.Env.DB)
	w.must(err)
	for _, f := range slices.Concat(core, documents) {
		if !f.OK || f.ID == invoices.CheckBalances && strings.Contains(f.Detail, "left out") {
			w.errorf("%s: %s", f.ID, f.Detail)
		}
	}
}

// sum is an account's part of all issued documents.
type sum struct {
	Account  string
	Billed   money.Amount // the printed lines for charges
	AddedTax money.Amount // on those
	Open     money.Amount

	// The amounts of these are modelled in package moneytest.
	Early     money.Amount // refunds and credits after the account's cut-off that have their notes
	TakenBack money.Amount // of refunds
	Reversed  money.Amount // of write-offs
	Notes     int64        // for refunds; each is rounded to the nearest cent
}

func (w *world) sums() map[string]sum {
	out := map[string]sum{}
	for _, s := range rows[sum](w, `SELECT account, sum(billed)::INT8 AS billed, sum(added)::INT8 AS added_tax, sum(open)::INT8 AS open,
			sum(early)::INT8 AS early, sum(taken)::INT8 AS taken_back, sum(reversed)::INT8 AS reversed, sum(notes)::INT8 AS notes FROM (
		SELECT l.account, l.amount AS billed, l.net + l.tax - l.amount AS added, 0 AS open, 0 AS early, 0 AS taken, 0 AS reversed,
				CASE WHEN l.corrects > 0 AND l.amount <> l.exact THEN 1 ELSE 0 END AS notes FROM invoice_lines AS l
			WHERE (SELECT i.state <> 'draft' AND (i.kind = 'invoice' OR i.booked) FROM invoices AS i WHERE i.id = l.invoice)
		UNION ALL SELECT account, 0, 0, open, 0, 0, 0, 0 FROM invoice_shares
		UNION ALL SELECT account, 0, 0, 0, amount, 0, 0, 0 FROM daily_charges JOIN billing_accounts USING (account)
		WHERE invoice <> '' AND first_at > billed_until
		UNION ALL SELECT account, 0, 0, 0, amount, 0, 0, 0 FROM adjustments JOIN billing_accounts USING (account)
		WHERE invoice <> '' AND created_at > billed_until
		UNION ALL SELECT account, 0, 0, 0, 0, -amount, 0, 0 FROM centre_movements WHERE kind = 'refund_reduced'
		UNION ALL SELECT account, 0, 0, 0, 0, 0, -amount, 0 FROM centre_movements WHERE kind = 'write_off_reversed') AS u GROUP BY account`) {
		out[s.Account] = s
	}
	return out
}

func (w *world) balances() map[string]payments.Balance {
	return read(w, func(ctx context.Context, tx store.Tx) (map[string]payments.Balance, error) {
		return w.Env.Core.Payments.BalancesTx(ctx, tx, db.Column(w.accounts, func(a *account) string { return a.id }))
	})
}

// checkBilled expects an account's invoices to hold its charges up to an instant, rounded down to a cent.
func (w *world) checkBilled(a *account, sums map[string]sum, until time.Time) {
	w.t.Helper()
	s := sums[a.id]
	charged, billed, slack := a.charged(until)+s.TakenBack, s.Billed, money.Amount(s.Notes)*cent/2
	if !until.Equal(forever) {
		charged += s.Early
	}
	if charged < billed-slack || charged >= billed+cent+slack {
		w.errorf("%s was charged %s up to %s, and invoiced %s; its last entries:%s", a.id, charged, until, billed,
			strings.Join(a.entries[max(len(a.entries)-30, 0):], ""))
	}
}

// checkCutOffs checks the accounts that were billed since the last call.
func (w *world) checkCutOffs() {
	w.t.Helper()
	sums := w.sums()
	for _, row := range rows[struct {
		Account     string
		BilledUntil time.Time
	}](w, `SELECT account, billed_until FROM billing_accounts`) {
		a := w.byID[row.Account]
		if !row.BilledUntil.Equal(a.until) && !a.payer.discarded {
			w.checkBilled(a, sums, row.BilledUntil)
		}
		a.until = row.BilledUntil
	}
	for _, a := range w.accounts {
		a.discarded = false
	}
}

// checkMoney compares the balances with the model, and what is open with the debts. Credit that has left the account
// before it is on a document is no debt, and neither is less than a cent.
func (w *world) checkMoney() {
	sums, balances := w.sums(), w.balances()
	wrong := map[string]money.Amount{} // by payer, since a company's payments move money to its branches
	for _, a := range w.accounts {
		s, balance, charged := sums[a.id], balances[a.id].Balance, a.charged(forever)+sums[a.id].TakenBack
		wrong[a.payer.id] += balance - (a.funds + a.relief - s.Reversed - charged - s.AddedTax)
		unbilled := charged - s.Billed
		// An allowance is in the balance, but settles only the usage that it has covered, once that is invoiced.
		reserved := a.unspent + min(a.covered, max(unbilled+a.unbilledRefunds(), 0))
		if debt := max(-balance-unbilled, 0); s.Open > max(reserved-balance-unbilled, 0) || s.Open < debt-a.unbilledRefunds()-cent {
			w.errorf("%s has a balance of %s and %s unbilled, so it owes %s, and %s is open", a.id, balance, unbilled, debt, s.Open)
		}
		if a.careful && !a.indebted && s.Billed > 0 {
			if w.seen["prepaid and paid"]++; s.Open > 0 {
				w.errorf("%s is prepaid and was never in debt, and %s is open; its balance is %s, with %s unbilled", a.id, s.Open, balance, unbilled)
			}
		}
	}
	for id, by := range wrong {
		if by != 0 {
			w.errorf("the balance of %s differs by %s from its payments and charges", id, by)
		}
	}
}

// checkSteadyFees expects every month's fee of a postpaid account, also when it was beyond its limit.
func (w *world) checkSteadyFees() {
	year, month, _ := w.now().Date()
	want := 2500 * cent * money.Amount(12*(year-firstDay.Year())+int(month))
	for _, a := range w.accounts {
		if !a.steady {
			continue
		}
		if got := money.Amount(w.number(`SELECT coalesce(sum(l.amount), 0)::INT8 FROM invoices AS i JOIN invoice_lines AS l ON l.invoice = i.id
			WHERE i.account = $1 AND (i.kind = 'invoice' OR i.booked) AND l.offering = 'flat'`, a.id)); got != want {
			w.errorf("%s was invoiced %s of fees, want %s", a.id, got, want)
		}
	}
}

// checkService expects service for the steady accounts, which have paid everything.
func (w *world) checkService() {
	for _, a := range w.accounts {
		if a.steady && !slices.ContainsFunc(w.regions, func(r *region) bool { return r.state.FindLogin(a.id, r.nas(), "").Reason == command.ReasonNone }) {
			w.errorf("%s has paid, and has no service", a.id)
		}
	}
}

func (w *world) checkNumbers() {
	series := rows[struct {
		Entity, Series            string
		Documents, Numbers, Texts int64
		Lowest, Highest           int64
	}](w, `SELECT entity, series, count(*) AS documents, count(DISTINCT seq) AS numbers,
		count(DISTINCT number) AS texts, min(seq) AS lowest, max(seq) AS highest
		FROM invoices WHERE `+invoices.DocumentSQL+` GROUP BY entity, series`)
	for _, s := range series {
		if s.Lowest != 1 || s.Highest != s.Documents || s.Numbers != s.Documents || s.Texts != s.Documents {
			w.errorf("a series has gaps or repeats: %+v", s)
		}
	}
	w.t.Log(series)
}

// checkDocuments checks each line's tax rate, that prepaid invoices were issued as paid, and that each invoice goes on from the last.
func (w *world) checkDocuments() {
	due := map[string]money.Amount{}
	for _, v := range read(w, func(ctx context.Context, tx store.Tx) ([]*invoices.Invoice, error) {
		ids, err := db.Values[string](ctx, tx, "test", `SELECT id FROM invoices WHERE kind = 'invoice' OR booked ORDER BY created_at`)
		if err != nil {
			return nil, err
		}
		return w.Server.Office().Invoices.LoadMany(ctx, tx, ids)
	}) {
		a := w.byID[v.Account]
		for i := range v.Lines {
			l, want := &v.Lines[i], tariff.Percent(200_000)
			if a.exempt {
				want = 0
			} else if l.Component == "rent" {
				want = 99_750
			}
			if l.Kind != invoices.LineRounding && (l.TaxRate != want || l.NetPrice != (l.Offering == "business")) {
				w.errorf("line %d of %s has the wrong tax: %+v", i+1, v.Number, *l)
			}
		}
		if v.Kind != invoices.KindInvoice {
			continue
		}
		if a.careful && !a.indebted && v.Prepaid != v.Total {
			w.errorf("%s of the prepaid account %s was issued with %s of %s paid", v.Number, a.id, v.Prepaid, v.Total)
		}
		owed := v.PreviousBalance - v.Payments + v.Adjustments + v.Total
		if company := slices.ContainsFunc(w.accounts, func(b *account) bool { return b != a && b.payer == a }); !company && v.PreviousBalance != due[a.id] {
			w.errorf("%s of %s has a previous balance of %s, and the last invoice ended with %s", v.Number, a.id, v.PreviousBalance, due[a.id])
		}
		due[a.id] = owed
	}
}

// closing returns the trial balance's closing debits less credits, by account.
func (w *world) closing() map[string]money.Amount {
	var report books.Report[books.TrialBalanceRow]
	testkit.Eventually(w.t, "the books catch up", func() bool {
		report = books.Report[books.TrialBalanceRow]{}
		w.Get("/v1/books/trial-balance?without_month_end=true", &report)
		return !report.Behind
	})
	out := map[string]money.Amount{}
	for _, row := range report.Items {
		if row.Currency == "EUR" {
			out[row.Account] = w.amount(row.ClosingDebit) - w.amount(row.ClosingCredit)
		}
	}
	return out
}

// checkBooks compares the trial balance, the tax report and the receivables with the documents and the model.
func (w *world) checkBooks() {
	docs := rows[struct{ Net, Tax, Open money.Amount }](w, `SELECT (sum(net) FILTER (WHERE `+invoices.DocumentSQL+`))::INT8 AS net,
		sum(tax)::INT8 AS tax, sum(open)::INT8 AS open FROM invoices WHERE kind <> 'pro_forma'`)[0]
	var carried, reversed, balances, all, income, customers, net, tax, open money.Amount
	sums, balance, closing := w.sums(), w.balances(), w.closing()
	for _, a := range w.accounts {
		carried, balances = carried+a.charged(forever)+sums[a.id].TakenBack-sums[a.id].Billed, balances+balance[a.id].Balance
		reversed += sums[a.id].Reversed
	}
	codes := journal.BalanceCodes()
	for name, amount := range closing {
		switch all += amount; {
		case strings.HasPrefix(name, "income/") && name != journal.RevenueExpired || name == journal.OverrunAbsorbed:
			income -= amount
		case slices.Contains(codes[:], name+":"):
			customers -= amount
		}
	}
	for _, year := range []string{"2025", "2026"} {
		var report books.Report[books.TaxRow]
		w.Get("/v1/books/tax?from="+year+"-01-01&through="+year+"-12-31", &report)
		for _, row := range report.Items {
			net, tax = net+w.amount(row.Net), tax+w.amount(row.Tax)
		}
	}
	var receivables books.Report[books.ReceivableRow]
	w.Get("/v1/books/receivables", &receivables)
	for _, row := range receivables.Totals {
		open += w.amount(row.Total)
	}
	for what, pair := range map[string][2]money.Amount{
		"debits less credits": {all, 0}, "income": {income, docs.Net + carried}, "customer balances": {customers, balances},
		"cash": {closing[journal.Cash], w.cash}, "bad debts": {closing[journal.BadDebt], w.badDebt - reversed},
		"transfers in transit": {closing[journal.Transfers], 0},
		"tax payable":          {-closing[journal.TaxPayable], docs.Tax}, "reported tax": {tax, docs.Tax},
		"reported net sales": {net, docs.Net}, "receivables": {open, docs.Open},
	} {
		if pair[0] != pair[1] {
			w.errorf("%s: the books have %s, want %s", what, pair[0], pair[1])
		}
	}
	w.t.Log(closing)
}
