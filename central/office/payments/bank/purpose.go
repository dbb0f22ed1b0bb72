package bank

import (
	"cmp"
	"context"
	"regexp"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

// A transfer waits if its signs disagree. A known payer decides only if the purpose names nobody else: any sign of another
// account is enough, also one that is too weak to credit it. A number that may be mistyped does not decide against a name.

// forwardedFor finds the name that a bank adds to a payment which it forwards.
var forwardedFor = regexp.MustCompile(
	`(?:^|\PL)(?i:payer|on behalf of|zahler|auftraggeber|p[łl]atnik|платник|плательщик|фио|піб|الدافع)[\s:=-]+` +
		`([\p{Lu}\p{Lo}][\pL'’-]+[\s.]+[\p{Lu}\p{Lo}][\pL'’-]*)`)

// otherParty is somebody whom a purpose names in place of the account's customer.
type otherParty struct {
	named   bool
	account string // empty if only a customer or a name is known
	// customer is set for a name that is a customer's.
	customer string
}

// needsNoOtherName reports whether a credit must wait if the transfer names another customer. Only a labelled account
// number, which has a check digit, and a number with a second sign from the payer are safe from a typing error.
func (d *directory) needsNoOtherName(l *line, m *mentions, from *payer) bool {
	switch l.Reason {
	case ByPayer, byContract, byLogin:
		return l.State == Credited
	case ByInvoice, ByAccount:
		vouched := slices.ContainsFunc(l.Bookings, func(b booking) bool { return d.vouches(from, b.Account) })
		return !vouched && len(d.accountsOf(m.accounts...)) == 0
	default:
		return false
	}
}

// othersNamed examines the credited lines. The result is in the order of lines.
func (p *planner) othersNamed(ctx context.Context, d *directory, lines []*line, named []mentions) ([]otherParty, error) {
	var texts []string
	payers := make([]*payer, len(lines))
	for i, l := range lines {
		if from := p.payerOf(d, l); d.needsNoOtherName(l, &named[i], from) {
			payers[i], texts = from, append(texts, named[i].text, from.name)
		}
	}
	names, err := payref.LoadNames(ctx, p.tx, texts)
	out := make([]otherParty, len(lines))
	for i, from := range payers {
		if from != nil {
			out[i] = d.otherNamed(lines[i], &named[i], from, names)
		}
	}
	return out, err
}

func (d *directory) otherNamed(l *line, m *mentions, from *payer, names payref.Names) otherParty {
	own := l.Bookings[0].Account
	if l.Reason == ByPayer {
		credited := l.accounts()
		for _, id := range d.accountsNumbered(m, from, own) {
			if credited[id] == 0 {
				return otherParty{named: true, account: id}
			}
		}
	}
	customer := names.Other(m.text, d.names[own], from.name)
	if !d.agrees(from, own) || l.Reason == ByInvoice || l.Reason == ByAccount {
		customer = cmp.Or(customer, names.Other(from.name, d.names[own], from.name))
	}
	forwarded := l.Reason != ByInvoice && l.Reason != ByAccount && forwardsForAnother(m.text, d.names[own], from.name)
	return otherParty{named: customer != "" || forwarded, customer: customer}
}

// accountsNumbered lists the accounts that have a number of the text, as their own, an invoice's or a contract's. A
// number that the account own has too is left out.
func (d *directory) accountsNumbered(m *mentions, from *payer, own string) (ids []string) {
	var meanings [][]string
	for _, q := range slices.Concat(d.quotesOf(m, from), m.logins) {
		if !q.Partial {
			meanings = append(meanings, q.accounts())
		}
	}
	for _, key := range payref.Keys(m.text) {
		meanings = append(meanings, d.contracts[key])
	}
	for _, number := range slices.Concat(m.invoices, m.accounts, m.numbered, m.bare, m.other) {
		owners := d.accountsOf(number)
		for _, v := range d.invoices[number] {
			owners = append(owners, v.Account)
		}
		meanings = append(meanings, owners)
	}
	for _, owners := range meanings {
		if !slices.Contains(owners, own) {
			ids = append(ids, owners...)
		}
	}
	return ids
}

// forwardsForAnother reports whether a text calls somebody the payer who is neither the customer nor the sender.
func forwardsForAnother(text, customer, sender string) bool {
	m := forwardedFor.FindStringSubmatch(text)
	return m != nil && !payref.PartOfName(m[1], customer) && !payref.PartOfName(m[1], sender)
}

// holdInDoubt takes back a credit, and what it has taught about its payer.
func (p *planner) holdInDoubt(l *line) {
	if hash, credited := p.payerHash(&l.Details), l.accounts(); l.Reason != ByPayer {
		p.learned[hash] = slices.DeleteFunc(p.learned[hash], func(id string) bool { return credited[id] != 0 })
	}
	l.set(Unidentified, Ambiguous)
}

// holdForOthers leaves for a person the lines whose signs disagree.
func (p *planner) holdForOthers(ctx context.Context, d *directory, lines []*line, named []mentions) error {
	others, err := p.othersNamed(ctx, d, lines, named)
	for i, other := range others {
		if other.named {
			p.holdInDoubt(lines[i])
		}
	}
	return err
}

// Misdirected is a transfer that was credited for its known payer, although its purpose names somebody else.
type Misdirected struct {
	Transaction   string
	Day           string
	Account       string // that got the money
	OtherCustomer string // empty if the purpose names no customer
	Amount        money.Amount
	Currency      money.Currency
}

// FindMisdirected looks at some of the transactions of earlier releases whose ids follow after. It returns the last of
// them, or "" at the end.
func FindMisdirected(ctx context.Context, tx store.Tx, env *feature.Env, after string) (found []Misdirected, last string, _ error) {
	s := &service{Env: env}
	lines, err := s.readLines(ctx, tx, `id > $1 AND state = 'credited' AND reason = 'payer' AND NOT purpose_checked
		ORDER BY id LIMIT $2`, after, stepLines)
	if err != nil || len(lines) == 0 {
		return nil, "", err
	}
	last = lines[len(lines)-1].ID
	standing, err := db.Values[string](ctx, tx, "check payments", `SELECT p.id FROM published.payments AS p
		WHERE p.id = ANY($1::TEXT[]) AND `+intake.Unreversed, db.Column(lines, func(l *line) string { return l.Bookings[0].Payment }))
	if err != nil {
		return nil, "", err
	}
	lines = slices.DeleteFunc(lines, func(l *line) bool { return !slices.Contains(standing, l.Bookings[0].Payment) })
	p, err := s.newPlanner(ctx, tx, access.Principal{}, nil)
	if err != nil {
		return nil, "", err
	}
	d, named, err := p.directoryFor(ctx, lines)
	if err != nil {
		return nil, "", err
	}
	others, err := p.othersNamed(ctx, d, lines, named)
	if err != nil {
		return nil, "", err
	}
	owners, err := holders(ctx, tx, db.Column(others, func(o otherParty) string { return o.account }))
	for i, l := range lines {
		if other := others[i]; other.named {
			found = append(found, Misdirected{Transaction: l.ID, Day: l.Day, Account: l.Bookings[0].Account,
				OtherCustomer: cmp.Or(other.customer, owners[other.account].Customer), Amount: l.Amount, Currency: l.Currency})
		}
	}
	return found, last, err
}
