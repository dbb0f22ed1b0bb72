package bank

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/payments/intake"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

const maxSuggestions = 10

func because(why string, accounts []string) []Suggestion {
	return db.Column(accounts, func(id string) Suggestion { return Suggestion{Holder: Holder{Account: id}, Why: why} })
}

func (d *directory) suggestInvoices(numbers []string) (out []Suggestion) {
	for _, number := range numbers {
		for _, v := range d.invoices[number] {
			out = append(out, Suggestion{Holder: Holder{Account: v.Account}, Why: "invoice", Invoice: v.Number, asked: v.Open})
		}
	}
	return out
}

// suggest lists the accounts that a line points to, the likeliest first. For a debit, it lists their payments.
func (s *service) suggest(ctx context.Context, tx store.Tx, l *line, q string) (out []Suggestion, _ error) {
	p, err := s.newPlanner(ctx, tx, access.Principal{}, nil)
	if err != nil {
		return nil, err
	}
	if q == "" {
		out, err = p.suggestAccounts(ctx, l)
	} else {
		var found api.List[Suggestion]
		found, err = findAccounts(ctx, tx, nil, findRequest{q})
		if out = found.Items; err == nil && len(out) == 0 {
			out, err = p.suggestMistyped(ctx, l, "invoice "+q)
		}
	}
	if err == nil && l.Amount < 0 {
		out, err = suggestPayments(ctx, tx, -l.Amount, out)
	}
	if err != nil {
		return nil, err
	}
	return complete(ctx, tx, out)
}

func (p *planner) suggestAccounts(ctx context.Context, l *line) (out []Suggestion, _ error) {
	if l.Amount < 0 {
		found, err := p.originals(ctx, l)
		if err != nil {
			return nil, err
		}
		for _, o := range found {
			out = append(out, because("original", db.Column(o.Bookings, func(b booking) string { return b.Account }))...)
		}
	}
	d, named, err := p.directoryFor(ctx, []*line{l})
	if err != nil {
		return nil, err
	}
	more, err := p.candidates(ctx, d, l, &named[0])
	return append(out, more...), err
}

// candidates lists the accounts that a line's text and payer point to, each once for every reason.
func (p *planner) candidates(ctx context.Context, d *directory, l *line, m *mentions) ([]Suggestion, error) {
	text := m.text
	for _, q := range slices.Backward(m.quotes) { // the digits of an old number are no mistyped number of Meridian's
		if !q.Partial && !q.doubtful {
			text = q.Before + ";" + text[len(q.Before)+len(q.Typed):]
		}
	}
	mistyped, err := p.suggestMistyped(ctx, l, text+" ; "+l.Details.Reference)
	if err != nil {
		return nil, err
	}
	similar, err := byName(ctx, p.tx, l.Details.Party)
	from := p.payerOf(d, l)
	payers := because("payer", slices.Concat(from.known, from.imported))
	if len(from.known) == 0 && len(from.paid) == 1 {
		payers = append(payers, Suggestion{Holder: Holder{Account: from.paid[0]}, Why: "payer", guessed: true})
	}
	out := slices.Concat(d.suggestInvoices(slices.Concat(m.invoices, m.numbered, m.bare)), because("account", d.accountsOf(m.accounts...)),
		d.suggestOld(m, from), mistyped, payers, because(payref.Contract, slices.Concat(db.Column(m.shortNumbers(), quote.accounts)...)),
		because("account", d.accountsOf(slices.Concat(m.bare, m.numbered, m.other, m.yielded)...)), because("name", similar))
	unusable := func(x Suggestion) bool {
		return x.Account == "" || l.Amount > 0 && slices.Contains(d.rolledBack, x.Account)
	}
	return slices.DeleteFunc(out, unusable), err
}

// suggestPayments lists the accounts' bank payments that could cover a debit.
func suggestPayments(ctx context.Context, tx store.Tx, amount money.Amount, accounts []Suggestion) (out []Suggestion, _ error) {
	for _, a := range accounts[:min(len(accounts), maxSuggestions)] {
		paid, err := db.Rows[struct {
			ID     string
			Amount money.Amount
			At     int64
		}](ctx, tx, "find payments to reverse", `SELECT p.id, p.amount, p.at_us AS at FROM published.payments AS p
			WHERE p.account = $1 AND p.method = $2 AND p.amount >= $3 AND `+intake.Unreversed+
			` ORDER BY p.amount, p.at_us DESC LIMIT 3`, a.Account, Channel, int64(amount))
		if err != nil {
			return nil, err
		}
		for _, x := range paid {
			a.Payment, a.Amount, a.Date = x.ID, x.Amount.String(), time.UnixMicro(x.At).UTC().Format(time.DateOnly)
			out = append(out, a)
		}
	}
	return out, nil
}

// byName returns the accounts of the customers whose names share most pairs of words with a name.
func byName(ctx context.Context, tx store.Tx, name string) ([]string, error) {
	const mostWords, mostCustomers = 8, 5
	words := normal.Words(name)
	if words = words[:min(len(words), mostWords)]; len(words) == 0 {
		return nil, nil
	}
	if len(words) == 1 {
		return db.Values[string](ctx, tx, "find customers by one word", `SELECT a.id FROM published.accounts AS a WHERE a.customer IN (
			SELECT customer FROM customer_terms WHERE word = $1 LIMIT 200) AND `+payref.NotReplaced("a.id")+`
			ORDER BY a.id LIMIT 10`, words[0])
	}
	var pairs [][]any
	for _, word := range words {
		for _, other := range slices.Concat(words, []string{""}) {
			pairs = append(pairs, []any{word, other})
		}
	}
	hits, err := db.PerKey[struct{ Customer string }](ctx, tx, "find customers by name",
		`SELECT customer FROM customer_terms WHERE word = ? AND other = ? LIMIT 200`, pairs)
	if err != nil || len(hits) == 0 {
		return nil, err
	}
	shared := map[string]int64{}
	for _, h := range hits {
		shared[h.Customer]++
	}
	best := slices.SortedFunc(maps.Keys(shared), func(a, b string) int { return cmp.Or(cmp.Compare(shared[b], shared[a]), cmp.Compare(a, b)) })
	best = best[:min(len(best), mostCustomers)]
	return db.Values[string](ctx, tx, "find the accounts of customers", `SELECT a.id FROM unnest($1::TEXT[], $2::INT8[]) AS best (customer, pairs)
		JOIN published.accounts AS a ON a.customer = best.customer WHERE `+payref.NotReplaced("a.id")+`
		ORDER BY best.pairs DESC, a.id LIMIT 10`, best,
		db.Column(best, func(id string) int64 { return shared[id] }))
}

// complete drops repeats, and adds the customers.
func complete(ctx context.Context, tx store.Tx, all []Suggestion) ([]Suggestion, error) {
	out := []Suggestion{}
	for _, x := range all {
		if len(out) < maxSuggestions && !slices.ContainsFunc(out, func(y Suggestion) bool { return x.Account == y.Account && x.Payment == y.Payment }) {
			out = append(out, x)
		}
	}
	owners, err := holders(ctx, tx, db.Column(out, func(x Suggestion) string { return x.Account }))
	for i := range out {
		out[i].Holder = owners[out[i].Account]
	}
	return out, err
}

type findRequest struct {
	Q string `doc:"An account's number, id or old contract number, an invoice number, a login, or a customer's name or surname." maxLength:"200" query:"q"`
}

// findAccounts tries the name only if nothing else matches.
func findAccounts(ctx context.Context, tx store.Tx, _ *api.Call, in findRequest) (out api.List[Suggestion], _ error) {
	q := tabular.Clean(in.Q)
	numbers := []string{q, strings.ToUpper(q)}
	d, err := lookUp(ctx, tx, []mentions{{invoices: numbers, accounts: []string{q}}}, nil)
	if err != nil {
		return out, err
	}
	old, err := payref.Find(ctx, tx, q)
	if err != nil {
		return out, err
	}
	debts, err := readOldDebts(ctx, tx, old)
	if err != nil {
		return out, err
	}
	found := slices.Concat(because("account", d.accountsOf(q)), d.suggestInvoices(numbers), db.Column(old, debts.suggest))
	if user, _ := access.PrincipalFrom(ctx); len(found) == 0 && user.Can(access.PersonalRead) {
		why := "login"
		ids, err := db.Values[string](ctx, tx, "find a login", `SELECT account FROM published.subscriptions WHERE login = $1`, q)
		if err == nil && len(ids) == 0 {
			why = "name"
			ids, err = byName(ctx, tx, q)
		}
		if err != nil {
			return out, err
		}
		found = because(why, ids)
	}
	out.Items, err = complete(ctx, tx, found)
	return out, err
}
