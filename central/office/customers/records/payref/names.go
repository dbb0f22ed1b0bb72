package payref

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
)

// maxTextWords bounds the look-ups for one text.
const maxTextWords = 40

var textWord = regexp.MustCompile(`[\pL\pM'’ʼ]+\.?`)

// nameClue is two neighbouring words of a text that may be part of a name. other is empty for a name of one word.
type nameClue struct {
	word, other string
	initial     bool // other is the first letter of a word
}

func (c nameClue) fits(other string) bool {
	return other == c.other || c.initial && strings.HasPrefix(other, c.other)
}

// within reports whether a name has the clue's words.
func (c nameClue) within(name string) bool {
	words := normal.Words(name)
	for _, word := range slices.Clone(words) {
		words = append(words, umlauts.Replace(word))
	}
	return slices.Contains(words, c.word) && (c.other == "" || slices.ContainsFunc(words, c.fits))
}

// wordsOf folds the words of a text. A capital with a full stop, or one that ends the text, is an initial, and other
// single letters are left out.
func wordsOf(text string) (words []string) {
	for _, typed := range textWord.FindAllString(text, maxTextWords) {
		isInitial := typed != strings.ToLower(typed) && (strings.HasSuffix(typed, ".") || strings.HasSuffix(text, typed))
		for _, word := range normal.Words(typed) {
			if isInitial || !isLetter(word) {
				words = append(words, word)
			}
		}
	}
	return words
}

func isLetter(word string) bool { return utf8.RuneCountInString(word) == 1 }

func cluesIn(text string) (clues []nameClue) {
	add := func(word, other string) {
		if !isLetter(word) && !slices.Contains(legalForms, word) {
			clues = append(clues, nameClue{word, other, isLetter(other)},
				nameClue{umlauts.Replace(word), umlauts.Replace(other), isLetter(other)})
		}
	}
	words := wordsOf(text)
	for i, word := range words {
		add(word, "")
		if i > 0 {
			add(word, words[i-1])
			add(words[i-1], word)
		}
	}
	return slices.Compact(clues)
}

// PartOfName reports whether a name has each word and initial of a text.
func PartOfName(text, name string) bool {
	words := nameWords(name)
	return !slices.ContainsFunc(wordsOf(text), func(word string) bool {
		clue := nameClue{other: umlauts.Replace(word), initial: isLetter(word)}
		return !slices.Contains(legalForms, word) && !slices.ContainsFunc(words, clue.fits)
	})
}

// Fit rates the best run of a text's words and initials as a name: two points for a word, and one for an initial. It is
// zero without the name's first word and another, because a given name and a patronymic alone are too common.
func Fit(text, name string) (best int) {
	words := slices.DeleteFunc(normal.Words(name), func(word string) bool { return slices.Contains(legalForms, word) })
	words = db.Column(words, umlauts.Replace)
	typed := db.Column(wordsOf(text), umlauts.Replace)
	between := func(i int) bool { return i > 0 && i < len(typed) && isLetter(typed[i-1]) && isLetter(typed[i]) }
	for from := range typed {
		for to := from + 2; to <= min(from+len(words), len(typed)); to++ {
			if !between(from) && !between(to) {
				best = max(best, fitOf(typed[from:to], words))
			}
		}
	}
	return best
}

// fitOf takes the initials for the name's other words, in their order.
func fitOf(run, name []string) (points int) {
	left := slices.Clone(name)
	var initials []string
	for _, word := range run {
		switch i := slices.Index(left, word); {
		case isLetter(word):
			initials = append(initials, word)
		case i < 0:
			return 0
		default:
			left, points = slices.Delete(left, i, i+1), points+2
		}
	}
	for i, initial := range initials {
		if !strings.HasPrefix(left[i], initial) {
			return 0
		}
	}
	if points == 0 || slices.Contains(left[len(initials):], name[0]) {
		return 0
	}
	return points + len(initials)
}

type namedCustomer struct{ Word, Other, ID, Name, Kind string }

// Names holds the customers whose names some texts may have, by a word of the name.
type Names map[string][]namedCustomer

// LoadNames reads the customers that these texts may name.
func LoadNames(ctx context.Context, tx store.Tx, texts []string) (Names, error) {
	var words, first, last []string
	asked := map[nameClue]bool{}
	for _, text := range texts {
		for _, c := range cluesIn(text) {
			if asked[c] {
				continue
			}
			asked[c] = true
			end := c.other
			if letter, _ := utf8.DecodeRuneInString(c.other); c.initial {
				end = string(letter + 1)
			}
			words, first, last = append(words, c.word), append(first, c.other), append(last, end)
		}
	}
	names := Names{}
	if len(words) == 0 {
		return names, nil
	}
	rows, err := db.Rows[namedCustomer](ctx, tx, "find customers that texts name", `SELECT t.word, t.other, c.id, c.name, c.kind
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS k (word, first_other, last_other)
		JOIN customer_terms AS t ON t.word = k.word AND t.other >= k.first_other AND t.other <= k.last_other
		JOIN published.customers AS c ON c.id = t.customer ORDER BY c.id`, words, first, last)
	for _, r := range rows {
		names[r.Word] = append(names[r.Word], r)
	}
	return names, err
}

// Other returns the id of the customer whom a text names best, other than the one called own, or "". Two neighbouring
// words name a person, as do a word and an initial. A company needs its whole name, because its words may be ordinary
// ones. So does a person whose words are in the name of the text's sender too.
func (n Names) Other(text, own, sender string) (id string) {
	inText := db.Column(wordsOf(text), umlauts.Replace)
	best := 0
	for _, clue := range cluesIn(text) {
		if clue.within(own) {
			continue
		}
		for _, c := range n[clue.word] {
			if !clue.fits(c.Other) {
				continue
			}
			words := slices.DeleteFunc(nameWords(c.Name), isLetter)
			whole := len(words)
			found := len(slices.DeleteFunc(words, func(word string) bool { return !slices.Contains(inText, word) }))
			partWillDo := c.Kind == "individual" && !clue.within(sender)
			if found > best && (found == whole || partWillDo) {
				id, best = c.ID, found
			}
		}
	}
	return id
}
