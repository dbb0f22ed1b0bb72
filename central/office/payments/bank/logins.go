package bank

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
)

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
	return distinct(words[:min(len(words), 2*maxMentions)])
}

// readLogins returns the words that are logins, with their accounts.
func readLogins(ctx context.Context, tx store.Tx, words []string) (map[string][]payref.Number, error) {
	found := map[string][]payref.Number{}
	if len(words) == 0 {
		return found, nil
	}
	rows, err := db.Rows[struct{ Login, Account string }](ctx, tx, "find quoted logins", `SELECT DISTINCT login, account
		FROM published.subscriptions WHERE login = ANY($1::TEXT[]) ORDER BY login, account`, distinct(words))
	for _, r := range rows {
		login := payref.Number{Number: r.Login, Digits: r.Login, Kind: string(byLogin), Account: r.Account}
		found[r.Login] = append(found[r.Login], login)
	}
	return found, err
}

// findLogins sets the logins of all texts, and returns their accounts.
func findLogins(ctx context.Context, tx store.Tx, all []mentions) (accounts []string, _ error) {
	words := db.Column(all, func(m mentions) []string { return loginsIn(m.text) })
	found, err := readLogins(ctx, tx, slices.Concat(words...))
	for i := range all {
		for _, w := range words[i] {
			if found[w] != nil {
				q := quote{payref.Quote{Numbers: found[w], Typed: w}, !hasDigit(w)}
				all[i].logins, accounts = append(all[i].logins, q), append(accounts, q.accounts()...)
			}
		}
	}
	return accounts, err
}

// isPartOfLogin reports whether a quote is only the digits of a login in the same text.
func (m *mentions) isPartOfLogin(q quote) bool {
	glued := func(login quote) bool {
		letters, found := strings.CutSuffix(login.Typed, q.Typed)
		return found && letters != "" && strings.HasSuffix(strings.ToLower(q.Before), strings.ToLower(letters))
	}
	return slices.ContainsFunc(m.logins, glued)
}
