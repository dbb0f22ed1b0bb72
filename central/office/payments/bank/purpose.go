package bank

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

// A known payer decides only if the purpose names nobody else. Any sign of another account is enough to let a transfer
// wait, also one that is too weak to credit it.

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

// othersNamed examines the purposes of the lines that a known payer has decided. The result is in the order of lines.
func (p *planner) othersNamed(ctx context.Context, d *directory, lines []*line, named []mentions) ([]otherParty, error) {
	texts := make([]string, len(lines))
	for i, l := range lines {
		if l.Reason == ByPayer {
			texts[i] = named[i].text
		}
	}
	logins, err := accountsByLogin(ctx, p.tx, texts)
	if err != nil {
		return nil, err
	}
	names, err := payref.LoadNames(ctx, p.tx, texts)
	if err != nil {
		return nil, err
	}
	out := make([]otherParty, len(lines))
	for i, l := range lines {
		if l.Reason != ByPayer {
			continue
		}
		own := l.Bookings[0].Account
		accounts := d.accountsNumbered(&named[i], p.payerOf(d, l), own)
		for _, word := range loginsIn(texts[i]) {
			accounts = append(accounts, logins[word]...)
		}
		credited := l.accounts()
		accounts = slices.DeleteFunc(accounts, func(id string) bool { return credited[id] != 0 })
		customer := names.Other(texts[i], d.names[own], l.Details.Party)
		switch {
		case len(accounts) > 0:
			out[i] = otherParty{named: true, account: accounts[0]}
		case customer != "":
			out[i] = otherParty{named: true, customer: customer}
		default:
			out[i].named = forwardsForAnother(texts[i], d.names[own], l.Details.Party)
		}
	}
	return out, nil
}

// accountsNumbered lists the accounts that have a number of the text, as their own, an invoice's or a contract's. A
// number that the account own has too is left out.
func (d *directory) accountsNumbered(m *mentions, from *payer, own string) (ids []string) {
	var meanings [][]string
	for _, q := range d.quotesOf(m, from) {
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

// loginsIn lists the words of a text that may be logins. A short number is more likely a year or a speed.
func loginsIn(text string) (words []string) {
	const shortest, shortestNumber = 3, 5
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;:=#№()"«»`, r) }
	for w := range strings.FieldsFuncSeq(text, separates) {
		w = strings.Trim(w, ".")
		if len(w) >= shortestNumber || len(w) >= shortest && hasLetter(w) {
			words = append(words, w, strings.ToLower(w))
		}
	}
	return words[:min(len(words), 2*maxMentions)]
}

func accountsByLogin(ctx context.Context, tx store.Tx, texts []string) (map[string][]string, error) {
	words := distinct(slices.Concat(db.Column(texts, loginsIn)...))
	accounts := map[string][]string{}
	if len(words) == 0 {
		return accounts, nil
	}
	rows, err := db.Rows[struct{ Login, Account string }](ctx, tx, "find quoted logins", `SELECT login, account
		FROM published.subscriptions WHERE login = ANY($1::TEXT[])`, words)
	for _, r := range rows {
		accounts[r.Login] = append(accounts[r.Login], r.Account)
	}
	return accounts, err
}

// forwardsForAnother reports whether a text calls somebody the payer who is neither the customer nor the sender.
func forwardsForAnother(text, customer, sender string) bool {
	m := forwardedFor.FindStringSubmatch(text)
	return m != nil && !payref.PartOfName(m[1], customer) && !payref.PartOfName(m[1], sender)
}

// holdForOthers leaves for a person the lines whose known payer and purpose disagree.
func (p *planner) holdForOthers(ctx context.Context, d *directory, lines []*line, named []mentions) error {
	others, err := p.othersNamed(ctx, d, lines, named)
	for i, other := range others {
		if other.named {
			lines[i].set(Unidentified, Ambiguous)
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
