package bank

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/customers/records/payref"
	"meridian/internal/format/bankfile"
)

// The payers of an acquired branch continue to quote their old invoice and contract numbers. Such a number has no check
// digit, and may be another branch's or Meridian's own too. So it decides only together with a second sign: a name, a
// known payer or the amount due. The same holds for a login.

const (
	byContract Reason = "contract"
	byLogin    Reason = payref.Login
)

var (
	shortInvoiceLabel = regexp.MustCompile(`(?i)(?:^|\PL)(?:fv|fa|fs|fvat|f-?ra|faktur\pL+ vat)/?` + labelEnd)
	listSeparator     = regexp.MustCompile(`(?i)^[\s,;+&]*(?:and|und|oraz|i|и)?\s*$`)
	dayOrMonth        = regexp.MustCompile(
		`^(?:(?:[0-2]?\d|3[01])\D+){1,2}(?:19|20)?\d\d$|^20\d\d(?:\D+(?:[0-2]?\d|3[01])){1,2}$`)
)

// quote is an old number or a login in a transfer's text.
type quote struct {
	payref.Quote
	doubtful bool // it may be a date, an amount, a speed or an ordinary word
	ofBranch bool // it is a contract number of the branch whose bank account has the transfer
}

func (q quote) accounts() []string {
	return distinct(db.Column(q.Numbers, func(n payref.Number) string { return n.Account }))
}

// labelOf returns the kind of number that the end of a text announces, or "".
func labelOf(before string) string {
	switch {
	case accountLabel.MatchString(before), contractLabel.MatchString(before):
		return payref.Contract
	case invoiceLabel.MatchString(before), shortInvoiceLabel.MatchString(before):
		return payref.Invoice
	}
	return ""
}

// quotesIn lists the old numbers in a text. A label such as "invoice" says which kind a plain number is.
func quotesIn(text, branch string, index payref.Index) (out []quote) {
	const shortest, labelBytes = 5, 60
	label, end := "", 0
	for _, q := range index.Quotes(text, branch) {
		before := q.Before[max(len(q.Before)-labelBytes, 0):]
		if own := labelOf(before); own != "" || !listSeparator.MatchString(q.Before[end:]) { // a label applies to a whole list
			label = own
		}
		end = len(q.Before) + len(q.Typed)
		lettered := !q.Partial && slices.ContainsFunc(q.Numbers, func(n payref.Number) bool { return hasLetter(n.Number) })
		labelled := slices.DeleteFunc(slices.Clone(q.Numbers), func(n payref.Number) bool { return n.Kind != label })
		switch {
		case lettered:
		case len(labelled) > 0:
			q.Numbers = labelled
		case len(q.Typed) < shortest:
			out = append(out, quote{Quote: q, doubtful: true})
			continue
		case !hasLetter(q.Typed) && (label != "" || otherLabel.MatchString(before)):
			q.Partial = true
		}
		isDate := !lettered && label == "" && q.Typed != text && dayOrMonth.MatchString(q.Typed)
		out = append(out, quote{Quote: q, doubtful: isDate})
	}
	return out
}

// findQuotes sets the quotes of all texts, and returns their numbers.
func findQuotes(ctx context.Context, tx store.Tx, all []mentions) (found []payref.Number, _ error) {
	var keys []string
	for i := range all {
		keys = append(keys, payref.Keys(all[i].text)...)
	}
	index, err := payref.Load(ctx, tx, distinct(keys))
	for i := range all {
		all[i].quotes = quotesIn(all[i].text, all[i].branch, index)
		all[i].preferContracts()
		for _, q := range all[i].quotes {
			found = append(found, q.Numbers...)
		}
	}
	return found, err
}

// oldDebts holds the open items that old invoices have become, by account and old number.
type oldDebts map[[2]string]*invoices.Invoice

func readOldDebts(ctx context.Context, tx store.Tx, numbers []payref.Number) (oldDebts, error) {
	debts := oldDebts{}
	if len(numbers) == 0 {
		return debts, nil
	}
	rows, err := db.Rows[invoices.Invoice](ctx, tx, "find open old invoices", `SELECT id, account, reason AS number, open
		FROM published.invoices WHERE account = ANY($1::TEXT[]) AND open > 0 AND kind = $2 ORDER BY due_date DESC`,
		db.Column(numbers, func(n payref.Number) string { return n.Account }), string(invoices.KindOpeningDebt))
	for i := range rows {
		debts[[2]string{rows[i].Account, rows[i].Number}] = &rows[i]
	}
	return debts, err
}

func (o oldDebts) of(n payref.Number) *invoices.Invoice { return o[[2]string{n.Account, n.Number}] }

func (o oldDebts) suggest(n payref.Number) Suggestion {
	x := Suggestion{Holder: Holder{Account: n.Account}, Why: n.Kind, asked: n.Total}
	if v := o.of(n); v != nil {
		x.Invoice, x.asked = v.Number, v.Open
	}
	return x
}

// quotesOf leaves out the quotes that are something else, such as a part of one of Meridian's invoice numbers. A doubtful
// one counts only if it is written exactly as one of the payer's own numbers.
func (d *directory) quotesOf(m *mentions, from *payer) []quote {
	return slices.DeleteFunc(slices.Concat(m.quotes, m.logins), func(q quote) bool {
		if m.isPartOfLogin(q) {
			return true
		}
		if q.doubtful {
			return !slices.ContainsFunc(q.Numbers, func(n payref.Number) bool {
				return strings.Contains(n.Number, q.Typed) && d.agrees(from, n.Account)
			})
		}
		old := bankfile.Compact(q.Numbers[0].Number)
		return slices.ContainsFunc(m.invoices, func(number string) bool {
			own := bankfile.Compact(number)
			return d.invoices[number] != nil && own != old && strings.Contains(own, bankfile.Compact(q.Typed)) &&
				(q.Partial || strings.Contains(own, old))
		})
	})
}

// rivals lists the accounts that have a quoted number in Meridian itself, as their own, an invoice's or a contract's.
func (d *directory) rivals(q quote, named []*invoices.Invoice) (ids []string) {
	for _, n := range q.Numbers {
		if !q.ofBranch {
			ids = append(ids, d.accountsOf(n.Number)...)
		}
		if strings.HasSuffix(normal.Code(contractNumber(n.Digits)), normal.Code(n.Number)) {
			ids = append(ids, d.contracts[n.Digits]...)
		}
		for _, v := range slices.Concat(d.invoices[n.Number], named) {
			if payref.Digits(v.Number) == n.Digits {
				ids = append(ids, v.Account)
			}
		}
	}
	return ids
}

// matchOld corrects a decision by the old numbers in the text.
func (d *directory) matchOld(l *line, m *mentions, from *payer) {
	quotes := slices.DeleteFunc(d.quotesOf(m, from), func(q quote) bool { return q.Partial })
	named := d.invoicesOf(m, l.Amount)
	owners := d.confirmedOwners(quotes, named, from)
	if l.Reason == ByPayer && len(owners) == 0 && d.mayPayForAnother(m, from) {
		l.set(Unidentified, Ambiguous)
		return
	}
	if len(quotes) == 0 {
		return
	}
	accounts, reason := distinct(db.Column(l.Bookings, func(b booking) string { return b.Account })), l.Reason
	if reason != ByInvoice && reason != ByAccount {
		others := d.accountsOf(slices.Concat(m.accounts, m.bare)...)
		others = append(others, db.Column(named, func(v *invoices.Invoice) string { return v.Account })...)
		if len(owners) > 0 && len(distinct(append(others, owners...))) == len(owners) && !slices.Equal(owners, accounts) {
			accounts, reason = owners, reasonOf(quotes)
			if slices.Contains(from.known, owners[0]) {
				reason = ByPayer
			}
		}
	}
	if len(accounts) == 0 {
		return
	}
	if slices.ContainsFunc(quotes, func(q quote) bool { return d.contradicts(q, named, from, accounts, reason) }) {
		l.set(Unidentified, Ambiguous)
		return
	}
	if named = append(named, d.oldInvoices(quotes, accounts)...); len(named) > 0 {
		if l.Reason == ByPayer && d.paysUnknownToo(l.Amount, named, m) {
			l.set(Unidentified, Ambiguous)
			return
		}
		l.Bookings = spread(l.Amount, named, len(accounts) > 1)
		reason = ByInvoice
	} else {
		l.Bookings = []booking{{Account: accounts[0], Amount: l.Amount}}
	}
	if len(l.accounts()) != len(accounts) { // the amount does not say how to split it
		l.set(Unidentified, Ambiguous)
		return
	}
	l.set(Credited, reason)
}

// reasonOf says what has found an account.
func reasonOf(quotes []quote) Reason {
	if quotes[0].Numbers[0].Kind == string(byLogin) { // old numbers come first
		return byLogin
	}
	return byContract
}

// confirmedOwners lists, for each quote, the only one of its accounts with which the transfer agrees.
func (d *directory) confirmedOwners(quotes []quote, named []*invoices.Invoice, from *payer) (ids []string) {
	for _, q := range quotes {
		owners := distinct(append(q.accounts(), d.rivals(q, named)...))
		if owners = slices.DeleteFunc(owners, func(id string) bool { return !d.agrees(from, id) }); len(owners) == 1 {
			ids = append(ids, owners[0])
		}
	}
	return distinct(ids)
}

// contradicts reports whether a quote points away from the accounts that a transfer would be credited to.
func (d *directory) contradicts(q quote, named []*invoices.Invoice, from *payer, accounts []string, reason Reason) bool {
	credited := func(id string) bool { return slices.Contains(accounts, id) }
	agrees := func(id string) bool { return d.agrees(from, id) }
	switch {
	case slices.ContainsFunc(q.accounts(), credited):
		return false
	case slices.ContainsFunc(d.rivals(q, named), credited): // the number has two meanings, so the payer decides
		return !slices.ContainsFunc(accounts, agrees) || slices.ContainsFunc(q.accounts(), agrees)
	case reason == ByInvoice || reason == ByAccount:
		return q.Numbers[0].Kind == payref.Invoice
	}
	return true
}

// oldInvoices lists the accounts' quoted invoices, each once. One that is paid has no id.
func (d *directory) oldInvoices(quotes []quote, accounts []string) (out []*invoices.Invoice) {
	for _, q := range quotes {
		for _, n := range q.Numbers {
			v := d.oldDebts.of(n)
			if n.Kind != payref.Invoice || !slices.Contains(accounts, n.Account) || slices.Contains(out, v) {
				continue
			}
			if v == nil {
				v = &invoices.Invoice{Account: n.Account, Number: n.Number}
			}
			out = append(out, v)
		}
	}
	return out
}

// suggestOld lists the accounts whose old numbers a text quotes, with the open invoices first.
func (d *directory) suggestOld(m *mentions, from *payer) []Suggestion {
	var open, others []Suggestion
	for _, q := range d.quotesOf(m, from) {
		for _, n := range q.Numbers {
			if x := d.oldDebts.suggest(n); x.Invoice != "" {
				open = append(open, x)
			} else {
				others = append(others, x)
			}
		}
	}
	return append(open, others...)
}
