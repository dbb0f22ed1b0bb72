// Package normal turns what people type into the forms that are stored and searched: the words of
// names, phone numbers, e-mail addresses, document numbers and account numbers. It also masks them.
//
// Stored search terms are found again by recomputing them. A change to Words, Pairs, SoundKeys,
// ReadAddress or Code therefore needs a migration that empties the index and has it rebuilt.
package normal

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// MaxWords is how many words of a name or a query count.
const MaxWords = 10

// The Arabic definite article, and the first part of names such as Abdullah.
const (
	article = "ال"
	abd     = "عبد"
)

// Words splits a name into folded words. Folding removes case, accents and Arabic vowel marks, and
// unifies ё with е, the variants of Arabic letters, and the digits of all scripts.
func Words(name string) []string {
	words := allWords(name)
	return words[:min(len(words), MaxWords)]
}

func allWords(name string) []string {
	var folded strings.Builder
	for _, r := range decompose(name) {
		switch {
		case unicode.In(r, unicode.Mn, unicode.Cf), strings.ContainsRune("'’ʼʻ`ـء", r):
		case unicode.IsDigit(r):
			folded.WriteRune(digit(r))
		case unicode.IsLetter(r) || unicode.IsMark(r):
			foldLetter(&folded, r)
		default:
			folded.WriteByte(' ')
		}
	}
	var words []string
	for word := range strings.FieldsSeq(folded.String()) {
		// People write the same name with and without the space, and search with and without the article.
		if rest, ok := strings.CutPrefix(word, abd); ok && rest != "" {
			words, word = append(words, abd), rest
		}
		if word = strings.TrimPrefix(word, article); word != "" {
			words = append(words, word)
		}
	}
	return words
}

func decompose(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return r > unicode.MaxASCII }) {
		return strings.ToLower(s)
	}
	return norm.NFKD.String(cases.Fold().String(norm.NFKD.String(s)))
}

// foldLetter handles the letters that Unicode does not decompose.
func foldLetter(b *strings.Builder, r rune) {
	switch r {
	case 'æ':
		b.WriteString("ae")
	case 'œ':
		b.WriteString("oe")
	case 'ø':
		b.WriteByte('o')
	case 'ł':
		b.WriteByte('l')
	case 'đ':
		b.WriteByte('d')
	case 'ı':
		b.WriteByte('i')
	case 'ٱ':
		b.WriteRune('ا')
	case 'ى', 'ی':
		b.WriteRune('ي')
	case 'ة':
		b.WriteRune('ه')
	case 'ک':
		b.WriteRune('ك')
	default:
		b.WriteRune(r)
	}
}

// digit returns the ASCII form of a decimal digit. Unicode encodes each script's digits in a row of ten.
func digit(r rune) rune {
	first := r
	for unicode.IsDigit(first - 1) {
		first--
	}
	return '0' + (r-first)%10
}

// Pairs lists every ordered pair of a name's words; a single word is paired with "". An index of
// pairs finds two common words without reading all the names that have only one of them.
func Pairs(words []string) [][2]string {
	if len(words) == 1 {
		return [][2]string{{words[0], ""}}
	}
	var pairs [][2]string
	for i, word := range words {
		for j, other := range words {
			if pair := [2]string{word, other}; i != j && !slices.Contains(pairs, pair) {
				pairs = append(pairs, pair)
			}
		}
	}
	return pairs
}

// LongestFirst returns the words by falling length. Longer words narrow a search more.
func LongestFirst(words []string) []string {
	return slices.SortedStableFunc(slices.Values(words), func(a, b string) int { return cmp.Compare(len(b), len(a)) })
}

// Matches reports whether each word of a query begins a different word of a name.
func Matches(name, query []string) bool {
	free := slices.Clone(name)
	for _, prefix := range LongestFirst(query) { // a shorter prefix fits wherever a longer one of the same word does
		i := slices.IndexFunc(free, func(word string) bool { return strings.HasPrefix(word, prefix) })
		if i < 0 {
			return false
		}
		free = slices.Delete(free, i, i+1)
	}
	return len(query) > 0
}

// Code folds a document or tax number: only its letters and digits count.
func Code(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsDigit(r):
			return digit(r)
		case unicode.IsLetter(r):
			return r
		}
		return -1
	}, decompose(s))
}
