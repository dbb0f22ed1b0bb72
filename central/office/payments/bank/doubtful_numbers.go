package bank

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records/payref"
	"meridian/internal/pure/money"
)

var (
	contractDigits = regexp.MustCompile(`^\d{4} \d{6,}$`)
	// documentShape tells a number without a label from a speed or a house number.
	documentShape = regexp.MustCompile(`\d{5}|/.+/|[-/]20\d\d$|^20\d\d[-/]|\pL[-/]\d`)
)

// contractNumber writes the number of a sales contract as package contracts does.
func contractNumber(digits string) string { return "C-" + strings.ReplaceAll(digits, " ", "-") }

// addContracts reads the sales contracts that the texts may quote.
func (d *directory) addContracts(ctx context.Context, tx store.Tx, all []mentions) error {
	var numbers []string
	for i := range all {
		for _, key := range payref.Keys(all[i].text) {
			if contractDigits.MatchString(key) {
				numbers = append(numbers, contractNumber(key))
			}
		}
	}
	if len(numbers) == 0 {
		return nil
	}
	rows, err := db.Rows[struct{ Number, Account string }](ctx, tx, "find sales contracts", `SELECT k.number, a.id AS account
		FROM published.contracts AS k JOIN published.accounts AS a ON a.customer = k.customer
		WHERE k.number = ANY($1::TEXT[])`, numbers)
	d.contracts = map[string][]string{}
	for _, r := range rows {
		digits := payref.Digits(r.Number)
		d.contracts[digits] = append(d.contracts[digits], r.Account)
	}
	return err
}

// addTakeovers completes a directory that has its payers.
func (d *directory) addTakeovers(ctx context.Context, tx store.Tx) (err error) {
	if len(d.payers) > 0 {
		d.takingOver, err = db.Value[bool](ctx, tx, "look for takeovers", `SELECT under_way FROM published.takeovers`)
	}
	return err
}

// mayPayForAnother reports whether the known payer of one account quotes a number that may be another account's.
func (d *directory) mayPayForAnother(m *mentions, from *payer) bool {
	own := from.known[0]
	ownContract := func(number string) bool { return slices.Contains(d.contracts[payref.Digits(number)], own) }
	for _, q := range slices.Concat(d.quotesOf(m, from), m.shortNumbers()) {
		if q.Partial && ownContract(q.Typed) {
			continue
		}
		if slices.ContainsFunc(append(q.accounts(), d.rivals(q, nil)...), func(id string) bool { return id != own }) {
			return true
		}
	}
	return d.takingOver && len(slices.DeleteFunc(m.unknownNumbers(), ownContract)) > 0
}

// dropAmountAndYear leaves out the doubtful numbers that are a line's amount or its year.
func (m *mentions) dropAmountAndYear(l *line) {
	year := midnight(l.Day).Year()
	m.quotes = slices.DeleteFunc(m.quotes, func(q quote) bool {
		n, err := strconv.Atoi(q.Typed)
		return q.doubtful && err == nil && (n >= year-1 && n <= year+1 || money.Amount(n)*money.Micro == l.Amount)
	})
}

// shortNumbers lists the doubtful old numbers in a text that cannot be a day or a month.
func (m *mentions) shortNumbers() []quote {
	const lastDay = 31
	return slices.DeleteFunc(slices.Clone(m.quotes), func(q quote) bool {
		n, err := strconv.Atoi(q.Typed)
		return !q.doubtful || q.Partial || err != nil || n <= lastDay || m.isPartOfLogin(q)
	})
}

// paysUnknownToo reports whether a transfer exceeds its invoices, and the rest may be for one that has not moved.
func (d *directory) paysUnknownToo(amount money.Amount, named []*invoices.Invoice, m *mentions) bool {
	for _, v := range named {
		amount -= v.Open
	}
	return d.takingOver && amount > 0 && len(m.unknownNumbers()) > 0
}

// unknownNumbers lists the words that look like the number of an invoice or a contract, and are no moved account's.
func (m *mentions) unknownNumbers() (out []string) {
	const labelBytes = 60
	for _, at := range word.FindAllStringIndex(m.text, -1) {
		w := m.text[at[0]:at[1]]
		overlaps := func(q quote) bool { return len(q.Before) < at[1] && at[0] < len(q.Before)+len(q.Typed) }
		isLogin := func(q quote) bool { return strings.EqualFold(q.Typed, w) }
		if !hasDigit(w) || slices.ContainsFunc(m.quotes, overlaps) || slices.ContainsFunc(m.logins, isLogin) {
			continue
		}
		start := max(at[0]-labelBytes, 0)
		before, beforeDigits := m.text[start:at[0]], m.text[start:at[0]+strings.IndexFunc(w, unicode.IsDigit)]
		labelled := labelOf(before) != "" || labelOf(beforeDigits) != ""
		isDate := w != m.text && !hasLetter(w) && dayOrMonth.MatchString(w)
		if labelled || documentShape.MatchString(w) && !isDate && !otherLabel.MatchString(before) {
			out = append(out, w)
		}
	}
	return out
}
