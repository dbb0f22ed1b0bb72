package bank

import (
	"context"
	"slices"

	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
)

// The amount due is the weakest sign, because the customers of one plan owe the same. So it confirms a number only if no
// number that is one typing error away has the same amount due.

// mistypings lists the words that differ from one in a digit, or in the order of two neighbouring digits.
func mistypings(w string) (out []string) {
	isDigit := func(i int) bool { return i < len(w) && w[i] >= '0' && w[i] <= '9' }
	for i := range len(w) {
		if !isDigit(i) {
			continue
		}
		for digit := '0'; digit <= '9'; digit++ {
			out = append(out, w[:i]+string(digit)+w[i+1:])
		}
		if isDigit(i + 1) {
			out = append(out, w[:i]+w[i+1:i+2]+w[i:i+1]+w[i+2:])
		}
	}
	return slices.DeleteFunc(out, func(other string) bool { return other == w })
}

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
	if len(distinct(accounts)) != 1 {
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
	for i, n := range quoted {
		l := lines[i]
		due := func(x payref.Number) bool { return x.Total == l.Amount || owners[x.Account].Open == l.Amount.String() }
		meant := func(key string) bool {
			return slices.ContainsFunc(others[key], func(x payref.Number) bool { return x.Account != n.Account && due(x) })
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

// numbersWith reads the old numbers and the logins with these keys.
func (p *planner) numbersWith(ctx context.Context, keys []string) (payref.Index, error) {
	index, err := payref.Load(ctx, p.tx, keys)
	if err != nil {
		return nil, err
	}
	logins, err := readLogins(ctx, p.tx, keys)
	for key, numbers := range logins {
		index[key] = append(index[key], numbers...)
	}
	return index, err
}
