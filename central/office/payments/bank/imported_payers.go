package bank

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/feature"
	"meridian/internal/format/bankfile"
)

// An old system knows a payer's bank account, but not how the bank writes the name. So the id of an imported payer is
// the key of the bank account alone, and the customer's name stands in for the payer's.

// ImportPayers adds known payers from another billing system. It sets their ids.
func ImportPayers(ctx context.Context, tx store.Tx, env *feature.Env, list []Payer) error {
	if len(list) == 0 {
		return nil
	}
	for i := range list {
		p := &list[i]
		p.BankAccount = bankfile.Compact(p.BankAccount)
		p.ID = payref.BankKey(env.DataKey, p.BankAccount)
	}
	return (&service{Env: env}).savePayers(ctx, tx, list)
}

// ForgetImportedPayers undoes ImportPayers for these accounts.
func ForgetImportedPayers(ctx context.Context, tx store.Tx, accounts []string) error {
	_, err := db.Exec(ctx, tx, "forget imported payers",
		`DELETE FROM bank_payers WHERE account = ANY($1::TEXT[]) AND payer = bank_key`, accounts)
	return err
}

// mostPaid is how many accounts a known payer can have. One with more forwards the payments of others.
const mostPaid = 50

// payer is the other party of a transaction.
type payer struct {
	name     string
	hash     string
	purpose  string
	paid     []string // the accounts that this name and bank account have paid for
	known    []string // the same if staff have confirmed one of them, or one has the payer's name; otherwise none
	imported []string // those that the bank account paid for in an old system, under any name
}

func (p *planner) payerOf(d *directory, l *line) *payer {
	hash := p.payerHash(&l.Details)
	from := &payer{name: l.Details.Party, hash: hash, purpose: l.Details.Text}
	from.imported = d.payers[payref.BankKey(p.DataKey, l.Details.PartyAccount)]
	if from.paid = slices.Concat(d.payers[hash], p.learned[hash]); len(from.paid) > mostPaid {
		return from
	}
	from.paid = distinct(from.paid)
	all := distinct(slices.Concat(from.paid, from.imported))
	if slices.ContainsFunc(all, func(id string) bool { return d.confirmed[[2]string{hash, id}] || d.isNamed(from, id) }) {
		from.paid, from.known = all, all
	}
	return from
}

func (d *directory) isNamed(from *payer, account string) bool {
	return payref.SameName(from.name, d.names[account])
}

// agrees reports whether a transfer has a sign of an account beside its numbers.
func (d *directory) agrees(from *payer, account string) bool {
	return slices.Contains(from.known, account) || d.vouches(from, account)
}

// vouches is agrees without what was learned from earlier transfers alone.
func (d *directory) vouches(from *payer, account string) bool {
	name := d.names[account]
	return d.confirmed[[2]string{from.hash, account}] || slices.Contains(from.imported, account) || d.isNamed(from, account) ||
		payref.Fit(from.name, name) > 0 && payref.PartOfName(from.name, name) || payref.Fit(from.purpose, name) > 0
}
