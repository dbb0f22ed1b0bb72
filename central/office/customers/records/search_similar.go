package records

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
)

// SimilarName is the Summary.MatchedBy of a name that sounds like the text, or differs from it by a typing error.
const SimilarName = "similar_name"

// Limits of the search for similar names.
const (
	maxSimilarWords = 5    // in the text
	maxHomophones   = 2000 // different words that are read for one sound key
	maxLonger       = 200  // and for the keys that it begins
	maxSpellings    = 32   // the closest ones, which are looked up for one typed word
	maxCompared     = 300  // names, beside an exact match
	minBeginning    = 3    // the shortest key for which longer ones are read, and the shortest word that is no initial
)

// spelling is a word of the index, and its distance from a typed word.
type spelling struct {
	word     string
	distance int
}

// probe is a range of the index: a word together with any other in [from, to).
type probe struct {
	word, from, to string
	distance       int
	verify         []string // the typed words, if the range covers only two of them
}

// bySimilarName finds the names that sound like the text in any script, and then those with one typing error. It
// finds the similar words of the index first, and reads the index for them as byName does for the typed ones.
func (x *search) bySimilarName(ctx context.Context, text string) error {
	typed := normal.Words(text)
	if len(typed) == 0 || len(typed) > maxSimilarWords || x.identified() || strings.Contains(text, "@") {
		return nil
	}
	probes, spellings := spaceProbes(typed), map[string][]spelling{}
	for _, words := range normal.Divisions(typed) {
		words = normal.LongestFirst(words)
		for _, word := range words[:min(len(words), 2)] {
			if spellings[word] != nil {
				continue
			}
			var err error
			if spellings[word], err = x.spellingsOf(ctx, word, len(words) == 1); err != nil {
				return err
			}
		}
		probes = append(probes, wordProbes(words, spellings)...)
	}
	slices.SortStableFunc(probes, func(a, b probe) int { return cmp.Compare(a.distance, b.distance) })
	hits, err := db.Matching(ctx, x.tx, "find similar names", firstPair,
		db.Column(probes, func(p probe) []string { return []string{p.word, p.from, p.to} }))
	if err != nil {
		return err
	}
	return x.follow(ctx, db.Column(hits, func(i int) probe { return probes[i] }))
}

// follow reads the index for probes, the closest first. Beside an exact match, it gives up on those that make it
// compare many names: namesakes in a large base must not slow down a search that has succeeded.
func (x *search) follow(ctx context.Context, probes []probe) error {
	exact, compared := len(x.found) > 0, 0
	for _, p := range probes {
		var verify verifier
		if p.verify != nil {
			if exact && compared >= maxCompared {
				continue
			}
			verify = func(ids []string) ([]string, error) {
				compared += len(ids)
				return x.withName(ctx, ids, func(name []string) bool {
					_, ok := normal.NameDistance(p.verify, name)
					return ok
				})
			}
		}
		if err := x.scanPairs(ctx, SimilarName, p.word, p.from, p.to, verify); err != nil {
			return err
		}
	}
	return nil
}

// identified reports whether the text is a number or id of somebody, and so no misspelt name.
func (x *search) identified() bool {
	return slices.ContainsFunc(x.found, func(id string) bool {
		return !slices.Contains([]string{"name", "address", "login", "id"}, x.matchedBy[id])
	})
}

// only is the end of the range that holds one word. The space sorts before every letter and digit.
func only(word string) string { return word + " " }

// spaceProbes covers a space that is missing or too many.
func spaceProbes(typed []string) (out []probe) {
	if strings.ContainsFunc(strings.Join(typed, ""), unicode.IsDigit) {
		return nil
	}
	switch len(typed) {
	case 1:
		for i := range typed[0] {
			if head, tail := typed[0][:i], typed[0][i:]; min(utf8.RuneCountInString(head), utf8.RuneCountInString(tail)) > 1 {
				out = append(out, probe{word: head, from: tail, to: only(tail), distance: normal.Typo})
			}
		}
	case 2:
		out = append(out, probe{word: typed[0] + typed[1], to: afterAll, distance: normal.Typo})
	}
	return out
}

// wordProbes combines the spellings of the first two words. Either may also be the beginning of a word, as in byName.
func wordProbes(words []string, spellings map[string][]spelling) (out []probe) {
	add := func(word, from, to string, distance int) {
		if p := (probe{word: word, from: from, to: to, distance: distance}); distance < 2*normal.Typo {
			if len(words) > 2 {
				p.verify = words
			}
			out = append(out, p)
		}
	}
	for _, a := range spellings[words[0]] {
		if len(words) == 1 {
			add(a.word, "", afterAll, a.distance)
			continue
		}
		add(a.word, words[1], words[1]+afterAll, a.distance)
		for _, b := range spellings[words[1]][1:] {
			add(a.word, b.word, only(b.word), a.distance+b.distance)
		}
		// An initial has no sound key, so in another script it is compared with all who have the first word.
		if utf8.RuneCountInString(words[1]) < minBeginning && !normal.SameScript(a.word, words[1]) {
			out = append(out, probe{word: a.word, to: afterAll, distance: a.distance + normal.Typo/2, verify: words})
		}
	}
	if len(words) > 1 {
		for _, b := range spellings[words[1]][1:] {
			add(b.word, words[0], words[0]+afterAll, b.distance)
		}
	}
	return out
}

// spellingsOf returns a typed word, followed by the closest other words of the index. A word of three letters is too
// near too many others, so if it stands alone it is corrected only to longer ones.
func (x *search) spellingsOf(ctx context.Context, typed string, alone bool) ([]spelling, error) {
	corrections := slices.DeleteFunc(normal.Corrections(typed), func(word string) bool {
		return alone && max(utf8.RuneCountInString(typed), utf8.RuneCountInString(word)) < 4
	})
	words, err := x.wordsWith(ctx, corrections, "", afterAll)
	if err != nil {
		return nil, err
	}
	for _, key := range normal.SoundKeys(typed) {
		more, err := x.wordsWithKey(ctx, key)
		if err != nil {
			return nil, err
		}
		words = append(words, more...)
	}
	var found []spelling
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		if d, ok := normal.Distance(typed, word); ok && d > 0 && (d < normal.Typo || slices.Contains(corrections, word)) {
			found = append(found, spelling{word, d})
		}
	}
	slices.SortStableFunc(found, func(a, b spelling) int { return cmp.Compare(a.distance, b.distance) })
	return append([]spelling{{word: typed}}, found[:min(len(found), maxSpellings)]...), nil
}

// wordsWithKey lists the different words that have a sound key, or one that begins with it.
func (x *search) wordsWithKey(ctx context.Context, key string) ([]string, error) {
	prefix := soundMark + key
	terms, err := x.leadWords(ctx, prefix+" ", prefix+" "+afterAll, maxHomophones)
	if err == nil && len(key) >= minBeginning {
		var longer []string
		longer, err = x.leadWords(ctx, prefix+" "+afterAll, prefix+afterAll, maxLonger)
		terms = append(terms, longer...)
	}
	return db.Column(terms, func(term string) string { return term[strings.IndexByte(term, ' ')+1:] }), err
}

// awaitsBackfill reports whether some customers cannot be found by a similar name or an address yet.
func (x *search) awaitsBackfill(ctx context.Context) (bool, error) {
	names, err := db.Values[string](ctx, x.tx, "find names without sounds", unsoundedSQL, 1)
	if usable := x.s.env.DataKey.Err() == nil; err != nil || len(names) > 0 || !usable {
		return len(names) > 0, err
	}
	addresses, err := db.Values[string](ctx, x.tx, "find unindexed addresses", unaddressedSQL, 1)
	return len(addresses) > 0, err
}
