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

// findLogins sets the logins of all texts, and returns their accounts.
func findLogins(ctx context.Context, tx store.Tx, all []mentions) (accounts []string, _ error) {
	words := db.Column(all, func(m mentions) []string { return loginsIn(m.text) })
	found, err := payref.LoadLogins(ctx, tx, slices.Concat(words...))
	for i := range all {
		for _, w := range words[i] {
			if logins := payref.Through(all[i].branch, found[w]); len(logins) > 0 {
				q := quote{Quote: payref.Quote{Numbers: logins, Typed: w}, doubtful: !hasDigit(w)}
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
