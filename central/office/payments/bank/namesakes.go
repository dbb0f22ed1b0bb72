package bank

import (
	"context"
	"slices"

	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
)

// An old number has no check digit, so a typing error can give the number of a namesake.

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

// numbersWith reads the old numbers and the logins with these keys.
func (p *planner) numbersWith(ctx context.Context, keys []string) (payref.Index, error) {
	index, err := payref.Load(ctx, p.tx, keys)
	if err != nil {
		return nil, err
	}
	logins, err := payref.LoadLogins(ctx, p.tx, keys)
	for key, numbers := range logins {
		index[key] = append(index[key], numbers...)
	}
	return index, err
}

// decidedByName returns the number that has credited a line, unless its payer was known for that account before.
func (d *directory) decidedByName(l *line, m *mentions, from *payer) (payref.Number, bool) {
	if l.State != Credited || len(l.accounts()) != 1 {
		return payref.Number{}, false
	}
	own := l.Bookings[0].Account
	if slices.Equal(d.payers[from.hash], []string{own}) || slices.Contains(from.imported, own) {
		return payref.Number{}, false
	}
	for _, q := range d.quotesOf(m, from) {
		if i := slices.IndexFunc(q.Numbers, func(n payref.Number) bool { return n.Account == own }); i >= 0 && !q.Partial {
			return q.Numbers[i], true
		}
	}
	return payref.Number{}, false
}

// holdForNamesakes leaves for a person the lines whose name fits another customer as well, one typing error away.
func (p *planner) holdForNamesakes(ctx context.Context, d *directory, lines []*line, named []mentions) error {
	near := map[int][]string{}
	var keys, accounts []string
	for i, l := range lines {
		if n, ok := d.decidedByName(l, &named[i], p.payerOf(d, l)); ok {
			near[i] = mistypings(n.Digits)
			keys, accounts = append(keys, near[i]...), append(accounts, n.Account)
		}
	}
	others, err := p.numbersWith(ctx, distinct(keys))
	if err != nil || len(others) == 0 {
		return err
	}
	for _, numbers := range others {
		accounts = append(accounts, db.Column(numbers, func(n payref.Number) string { return n.Account })...)
	}
	rows, err := db.Rows[struct{ ID, Customer, Name string }](ctx, p.tx, "read the names of accounts", `SELECT a.id, a.customer, c.name
		FROM published.accounts AS a JOIN published.customers AS c ON c.id = a.customer
		WHERE a.id = ANY($1::TEXT[])`, distinct(accounts))
	customers := map[string]string{}
	for _, r := range rows {
		customers[r.ID], d.names[r.ID] = r.Customer, r.Name
	}
	for i, keys := range near {
		l := lines[i]
		from, own := p.payerOf(d, l), l.Bookings[0].Account
		fit := func(id string) int {
			return max(payref.Fit(from.name, d.names[id]), payref.Fit(from.purpose, d.names[id]))
		}
		least := fit(own)
		fits := func(n payref.Number) bool {
			return customers[n.Account] != customers[own] && fit(n.Account) >= least && d.vouches(from, n.Account)
		}
		meant := func(key string) bool { return slices.ContainsFunc(payref.Through(named[i].branch, others[key]), fits) }
		if slices.ContainsFunc(keys, meant) {
			p.holdInDoubt(l)
		}
	}
	return err
}
