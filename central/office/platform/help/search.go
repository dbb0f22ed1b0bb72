package help

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

const (
	maxQueryBytes = 400
	maxQueryWords = 10
	excerptWords  = 32
)

// hit is a section that has every word of a query.
type hit struct {
	*section
	score int
	stems []string
}

// stem makes the common forms of an English word equal: invoice, invoices, invoiced, invoicing.
func stem(word string) string {
	for _, ending := range []string{"ing", "ies", "ed", "es", "s", "e", "y"} {
		shortest := 3
		if ending[0] == 'e' { // or note would be not
			shortest = 4
		}
		if rest, ok := strings.CutSuffix(word, ending); ok && len(rest) >= shortest && !strings.HasSuffix(word, "ss") {
			return rest
		}
	}
	return word
}

func stems(text string) []string {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	for i, word := range words {
		words[i] = stem(word)
	}
	return words
}

func countStems(text string) map[string]int {
	out := map[string]int{}
	for _, s := range stems(text) {
		out[s]++
	}
	return out
}

// phraseOf joins stems so that one phrase contains another only as whole words.
func phraseOf(stems []string) string { return " " + strings.Join(stems, " ") + " " }

// fillers are the stems that a question has and its answer need not.
var fillers = stems("a an and can do does for how i in is my of on the to what when where why")

// search returns the best sections that have each word of the query in their text, their heading or their page's title.
func (m *manual) search(query string, limit int) (hits []hit) {
	all := stems(query[:min(len(query), maxQueryBytes)])
	wanted := slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(fillers, s) })
	if len(wanted) == 0 {
		wanted = all
	}
	wanted = wanted[:min(len(wanted), maxQueryWords)]
	for _, p := range m.pages {
		for _, s := range p.sections {
			if score := s.score(wanted); score > 0 {
				hits = append(hits, hit{s, score * p.weight(), wanted})
			}
		}
	}
	slices.SortStableFunc(hits, func(a, b hit) int { return cmp.Compare(b.score, a.score) })
	return hits[:min(len(hits), limit)]
}

// weight puts the pages about tasks before reference material, and that before the pages for developers.
func (p *page) weight() int {
	switch {
	case !strings.Contains(p.file, "/") || strings.HasPrefix(p.file, "docs/development/"):
		return 1
	case strings.HasPrefix(p.file, "docs/reference/") || strings.HasPrefix(p.file, "ops/"):
		return 2
	}
	return 4
}

// score is 0 unless the section has every stem. The last may be unfinished, because the reader is still typing.
func (s *section) score(wanted []string) (total int) {
	for i, word := range wanted {
		count := func(words map[string]int) int {
			if n := words[word]; n > 0 || i < len(wanted)-1 {
				return 2 * n
			}
			for known := range words {
				if strings.HasPrefix(known, word) {
					return 1
				}
			}
			return 0
		}
		score := 8*min(count(s.titled), 2) + 2*min(count(s.page.sections[0].titled), 2) + min(count(s.words), 10)
		if score == 0 {
			return 0
		}
		total += score
	}
	if len(wanted) > 1 { // words that stand together count more
		total += 12 * min(strings.Count(s.phrase, phraseOf(wanted)), 4)
	}
	return total
}

// place names the page of a section, unless the section is the page's beginning.
func (s *section) place() string {
	if s.level == 1 {
		return ""
	}
	return s.page.title
}

// excerpt returns the words around the first match.
func (h hit) excerpt() string {
	words := strings.Fields(h.text)
	first := slices.IndexFunc(words, func(word string) bool {
		return slices.ContainsFunc(stems(word), func(s string) bool { return slices.Contains(h.stems, s) })
	})
	from := max(first-excerptWords/3, 0)
	to := min(from+excerptWords, len(words))
	out := strings.Join(words[from:to], " ")
	if from > 0 {
		out = "… " + out
	}
	if to < len(words) {
		out += " …"
	}
	return out
}
