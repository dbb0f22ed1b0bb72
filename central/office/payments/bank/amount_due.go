package bank

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/internal/pure/money"
)

// The amount due is the weakest sign, because the customers of one plan owe the same. So it confirms a number only if no
// number that is one typing error away has the same amount due, or has paid it before.

// onlyNumber returns the number of a text whose quotes all mean the same account.
func (d *directory) onlyNumber(m *mentions, from *payer) (payref.Number, bool) {
	quotes := d.quotesOf(m, from)
	var accounts []string
	for _, q := range quotes {
		if q.Partial {
			return payref.Number{}, false
		}
		accounts = slices.Concat(accounts, q.accounts(), d.rivals(q, nil))
	}
	if len(distinct(accounts)) != 1 || accounts[0] == "" {
		return payref.Number{}, false
	}
	return quotes[0].Numbers[0], true
}

// creditByAmount credits the unmatched lines that quote one account, and pay exactly what it or its quoted invoice owes.
func (p *planner) creditByAmount(ctx context.Context, d *directory, lines []*line, named []mentions) error {
	quoted, near := map[int]payref.Number{}, map[int][]string{}
	var keys, accounts []string
	for i, l := range lines {
		if l.Reason != NoMatch || l.Amount <= 0 {
			continue
		}
		if n, ok := d.onlyNumber(&named[i], p.payerOf(d, l)); ok && !slices.Contains(d.rolledBack, n.Account) {
			quoted[i], near[i] = n, mistypings(n.Digits)
			keys, accounts = append(keys, near[i]...), append(accounts, n.Account)
		}
	}
	if len(quoted) == 0 {
		return nil
	}
	others, err := p.numbersWith(ctx, distinct(keys))
	if err != nil {
		return err
	}
	for _, numbers := range others {
		accounts = append(accounts, db.Column(numbers, func(n payref.Number) string { return n.Account })...)
	}
	owners, err := holders(ctx, p.tx, distinct(accounts))
	if err != nil {
		return err
	}
	paid, err := amountsPaid(ctx, p.tx, distinct(accounts))
	for i, n := range quoted {
		l := lines[i]
		due := func(x payref.Number) bool {
			return x.Total == l.Amount || owners[x.Account].Open == l.Amount.String() || paid[amountPaid{x.Account, l.Amount}]
		}
		meant := func(key string) bool {
			numbers := payref.Through(named[i].branch, others[key])
			return slices.ContainsFunc(numbers, func(x payref.Number) bool { return x.Account != n.Account && due(x) })
		}
		invoice := d.oldDebts.of(n)
		owed := invoice != nil && invoice.Open == l.Amount || owners[n.Account].Open == l.Amount.String()
		if !owed || slices.ContainsFunc(near[i], meant) {
			continue
		}
		l.credit(n.Account, reasonOf(d.quotesOf(&named[i], p.payerOf(d, l))))
		if invoice != nil {
			l.Reason, l.Bookings[0].Invoice, l.Bookings[0].InvoiceNumber = ByInvoice, invoice.ID, invoice.Number
		}
		d.admit(l)
	}
	return err
}

type amountPaid struct {
	Account string
	Amount  money.Amount
}

func amountsPaid(ctx context.Context, tx store.Tx, accounts []string) (map[amountPaid]bool, error) {
	rows, err := db.Rows[amountPaid](ctx, tx, "read the amounts that accounts have paid", `SELECT DISTINCT account, amount
		FROM published.payments WHERE account = ANY($1::TEXT[])`, accounts)
	paid := make(map[amountPaid]bool, len(rows))
	for _, r := range rows {
		paid[r] = true
	}
	return paid, err
}
