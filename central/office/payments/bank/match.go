package bank

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records/normal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type account struct {
	ID       string
	Number   int64
	Name     string // of its customer
	Currency money.Currency
}

// directory holds the invoices, accounts and payers that some lines may name.
type directory struct {
	invoices map[string][]*invoices.Invoice // by number
	accounts map[string][]string            // ids, by id and by number
	currency map[string]money.Currency      // by account
	payers   map[string][]string            // accounts by the payer's hash; "" for an agent
	// confirmed has the payers' hashes and accounts that staff have confirmed.
	confirmed map[[2]string]bool

	names      map[string]string // of customers, by account
	oldDebts   oldDebts
	rolledBack []string            // accounts that a roll-back has taken out of use
	contracts  map[string][]string // the accounts of customers, by the digits of their sales contracts
	takingOver bool                // old numbers may exist that have not moved yet
}

// lookUp reads what the texts name, the payers, and the accounts with these ids.
func lookUp(ctx context.Context, tx store.Tx, all []mentions, payerHashes []string, ids ...string) (*directory, error) {
	d := &directory{
		invoices: map[string][]*invoices.Invoice{}, accounts: map[string][]string{},
		currency: map[string]money.Currency{}, payers: map[string][]string{}, names: map[string]string{},
		confirmed: map[[2]string]bool{},
	}
	old, err := findQuotes(ctx, tx, all)
	if err != nil {
		return nil, err
	}
	if d.oldDebts, err = readOldDebts(ctx, tx, old); err != nil {
		return nil, err
	}
	users, err := findLogins(ctx, tx, all)
	if err != nil {
		return nil, err
	}
	ids = append(ids, users...)
	var numbers []string
	for _, n := range old {
		numbers = append(numbers, n.Number)
		ids = append(ids, n.Number, n.Account)
	}
	for _, m := range all {
		numbers = append(numbers, slices.Concat(m.invoices, m.numbered, m.bare)...)
		ids = append(ids, slices.Concat(m.accounts, m.bare, m.numbered, m.other)...)
	}
	var accountNumbers []int64
	for _, id := range ids {
		if n, ok := normal.AccountNumber(id); ok {
			accountNumbers = append(accountNumbers, n)
		}
		if lower := strings.ToLower(id); lower != id { // many banks write capitals only
			ids = append(ids, lower)
		}
	}
	docs, err := invoices.ByNumbers(ctx, tx, numbers)
	if err != nil {
		return nil, err
	}
	for i := range docs {
		if v := &docs[i]; v.Kind != invoices.KindCreditNote {
			d.invoices[v.Number], d.currency[v.Account] = append(d.invoices[v.Number], v), v.Currency
			ids = append(ids, v.Account)
		}
	}
	known, err := db.Rows[struct {
		Payer, Account string
		Confirmed      bool
	}](ctx, tx, "read known payers", `SELECT payer, account, confirmed
		FROM bank_payers WHERE payer = ANY($1::TEXT[])`, payerHashes)
	if err != nil {
		return nil, err
	}
	for _, k := range known {
		d.payers[k.Payer], ids = append(d.payers[k.Payer], k.Account), append(ids, k.Account)
		d.confirmed[[2]string{k.Payer, k.Account}] = k.Confirmed
	}
	found, err := db.Rows[account](ctx, tx, "find accounts", `SELECT id, number, currency,
			(SELECT c.name FROM published.customers AS c WHERE c.id = a.customer) AS name
		FROM (SELECT id, coalesce(number, 0) AS number, currency, customer FROM published.accounts WHERE id = ANY($1::TEXT[])
			UNION SELECT id, number, currency, customer FROM published.accounts WHERE number = ANY($2::INT8[])) AS a`, ids, accountNumbers)
	if err != nil {
		return nil, err
	}
	for _, a := range found {
		d.names[a.ID] = a.Name
		d.currency[a.ID], d.accounts[a.ID] = a.Currency, append(d.accounts[a.ID], a.ID)
		if number := strconv.FormatInt(a.Number, 10); a.Number != 0 {
			d.accounts[number] = append(d.accounts[number], a.ID)
		}
	}
	if err := d.addContracts(ctx, tx, all); err != nil {
		return nil, err
	}
	if err := d.addTakeovers(ctx, tx); err != nil {
		return nil, err
	}
	return d, d.addRolledBack(ctx, tx)
}

func distinct(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

func (d *directory) accountsOf(words ...string) (ids []string) {
	for _, w := range words {
		if ids = append(ids, d.accounts[w]...); d.accounts[w] == nil {
			ids = append(ids, d.accounts[strings.ToLower(w)]...)
		}
	}
	return distinct(ids)
}

// invoicesOf returns the invoices that a text names, in its order. A number without letters counts only if the
// amount is the invoice's too, because the payer may mean another company's invoice or any other number.
func (d *directory) invoicesOf(m *mentions, amount money.Amount) (out []*invoices.Invoice) {
	for _, number := range slices.Concat(m.invoices, m.numbered, m.bare) {
		for _, v := range d.invoices[number] {
			if !slices.Contains(out, v) && (hasLetter(number) || v.Open == amount || v.AmountDue() == amount) {
				out = append(out, v)
			}
		}
	}
	return out
}

// looksLikeAccount reports whether a word has the shape of an account number.
func looksLikeAccount(w string) bool {
	return len(w) >= 5 && len(w) <= 9 && strings.Trim(w, "0123456789") == ""
}

// match decides a credit.
func (d *directory) match(l *line, m *mentions, from *payer) {
	payers := from.known
	named, labelled, bare := d.invoicesOf(m, l.Amount), d.accountsOf(m.accounts...), d.accountsOf(m.bare...)
	numbers := slices.DeleteFunc(distinct(m.bare), func(w string) bool { return !looksLikeAccount(w) })
	l.set(Unidentified, Ambiguous)
	switch {
	case len(named) > 0:
		owners := distinct(db.Column(named, func(v *invoices.Invoice) string { return v.Account }))
		unpaid := slices.ContainsFunc(named, func(v *invoices.Invoice) bool { return v.Open > 0 })
		// A number without letters may be somebody's account number as well.
		disputed := !hasLetter(named[0].Number) && len(d.accountsOf(named[0].Number)) > 0 && len(labelled) == 0 && (!unpaid || len(m.numbered) == 0)
		if !disputed && len(distinct(append(labelled, owners...))) == len(owners) {
			if l.Bookings = spread(l.Amount, named, len(owners) > 1); l.Bookings != nil {
				l.set(Credited, ByInvoice)
			}
		}
	case len(labelled) > 1:
	case len(labelled) == 1:
		l.credit(labelled[0], ByAccount)
	case slices.ContainsFunc(m.accounts, looksLikeAccount): // mistyped, and perhaps not the payer's usual account
		l.set(Unidentified, NoMatch)
	case len(bare) > 0:
		if len(bare) == 1 && (slices.Contains(payers, bare[0]) || len(payers) == 0 && len(numbers) <= 1) {
			l.credit(bare[0], ByAccount)
		}
	case len(payers) == 1:
		l.credit(payers[0], ByPayer)
	case len(payers) == 0:
		l.set(Unidentified, NoMatch)
	}
	d.matchOld(l, m, from)
	d.admit(l)
}

// admit leaves for a person a credit that its accounts cannot take.
func (d *directory) admit(l *line) {
	if slices.ContainsFunc(l.Bookings, func(b booking) bool { return slices.Contains(d.rolledBack, b.Account) }) {
		l.set(Unidentified, NoMatch)
	}
	if slices.ContainsFunc(l.Bookings, func(b booking) bool { return d.currency[b.Account] != l.Currency }) {
		l.set(Unidentified, OtherCurrency)
	} else if l.Amount > tariff.MaxPrice {
		l.set(Unidentified, TooLarge)
	}
}

func (l *line) credit(account string, reason Reason) {
	l.Bookings = []booking{{Account: account, Amount: l.Amount}}
	l.set(Credited, reason)
}

// spread gives each invoice what is open of it, and the last one the rest. If exact is set, the amount must be
// the sum of what is open; otherwise spread returns nil.
func spread(amount money.Amount, named []*invoices.Invoice, exact bool) (out []booking) {
	left := amount
	for _, v := range named {
		if exact && (v.Open <= 0 || v.Open > left) {
			return nil
		}
		if part := min(v.Open, left); part > 0 {
			out, left = append(out, booking{Account: v.Account, Amount: part, Invoice: v.ID, InvoiceNumber: v.Number}), left-part
		}
	}
	switch {
	case exact && left != 0:
		return nil
	case out == nil:
		return []booking{{Account: named[0].Account, Amount: amount, InvoiceNumber: named[0].Number}}
	}
	out[len(out)-1].Amount += left
	return out
}
