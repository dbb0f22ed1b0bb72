package sitemap

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const (
	maxSuggestions = 5
	maxQuery       = 200 // bytes; no page has a longer name
	minStem        = 3   // letters that two forms of a word must share
	maxEnding      = 2   // letters in which they may differ
)

// words folds a text as the search for customers does.
func words(texts ...string) (out []string) {
	for field := range strings.FieldsSeq(web.Plain(strings.Join(texts, " "))) {
		out = append(out, normal.Words(field)...)
	}
	return out
}

// sameWord reports whether two words differ at most in a short ending, as invoice and invoices, or налоги and налогов.
func sameWord(a, b string) bool {
	x, y := []rune(a), []rune(b)
	stem := 0
	for stem < min(len(x), len(y)) && x[stem] == y[stem] {
		stem++
	}
	ending := max(len(x), len(y)) - stem
	return a == b || stem >= minStem && ending <= maxEnding && stem > 2*ending
}

// matches reports whether a text has every word of the query. With typing, the beginning of a word is enough.
// Short words, such as articles, need no match in a longer query.
func matches(query, text []string, typing bool) bool {
	found := 0
	for _, q := range query {
		if slices.ContainsFunc(text, func(w string) bool { return sameWord(q, w) || typing && strings.HasPrefix(w, q) }) {
			found++
		} else if utf8.RuneCountInString(q) > minStem {
			return false
		}
	}
	return found > 0 && 2*found > len(query)
}

// rank is 1 if the query is the page's name, 2 if the name has its words, 3 if the hint helps, and 0 without a match.
func (p page) rank(r *console.Request, query []string, typing bool) int {
	english, local := words(p.label), words(web.T(r, p.label))
	name := slices.Concat(english, local)
	switch {
	case slices.EqualFunc(query, english, sameWord) || slices.EqualFunc(query, local, sameWord):
		return 1
	case matches(query, name, typing):
		return 2
	case matches(query, append(name, words(p.hint, web.T(r, p.hint))...), typing):
		return 3
	}
	return 0
}

// find returns the pages, settings and actions that the user may open and that match, in English or the user's language.
func find(r *console.Request, q string, typing bool) []section {
	if len(q) > maxQuery {
		return nil
	}
	groups := []section{{label: web.Mark("Pages")}, {web.Mark("Actions"), actions}, {label: web.Mark("Settings")}}
	groups = append(groups, section{web.Mark("Reports"), figures})
	for _, s := range daily {
		groups[0].pages = append(groups[0].pages, s.pages...)
	}
	for _, s := range settings {
		groups[2].pages = append(groups[2].pages, s.pages...)
	}
	groups[2].pages = slices.DeleteFunc(groups[2].pages, func(setting page) bool { // one match for a page in both places
		return slices.ContainsFunc(groups[0].pages, func(p page) bool { return p.path == setting.path })
	})
	query := words(q)
	return keep(r, groups, func(p page, r *console.Request) bool {
		return len(query) > 0 && p.allowed(r) && p.rank(r, query, typing) > 0
	})
}

// suggest returns the best matches for the search box. Once the search is submitted, only whole words count, so that the
// name Ann does not find "Announce an outage", and a page of exactly that name is the only match.
func suggest(r *console.Request, q string) (cells []web.Cell) {
	type match struct {
		cell web.Cell
		rank int
	}
	var found []match
	query := words(q[:min(len(q), maxQuery)])
	for _, s := range find(r, q, r.Suggesting()) {
		for _, p := range s.pages {
			found = append(found, match{p.link(r).WithNote(web.Join(r, web.T(r, s.label), web.T(r, p.hint))), p.rank(r, query, r.Suggesting())})
		}
	}
	slices.SortStableFunc(found, func(a, b match) int { return cmp.Compare(a.rank, b.rank) })
	for _, m := range found[:min(len(found), maxSuggestions)] {
		if r.Suggesting() || found[0].rank > 1 || m.rank == 1 {
			cells = append(cells, m.cell)
		}
	}
	return cells
}
