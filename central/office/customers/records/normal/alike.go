package normal

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Distances between a typed word and a word of a name. Those of several words add up.
const (
	nearSound = 10            // such as a for e. A short word may have one, and a longer one two.
	beginning = 3 * nearSound // the typed word begins the other, in another script
	// Typo is the distance of a typing error. It is more than all other distances of a name together.
	Typo = 1000

	far = 100 * Typo
)

// Distance says how unlike a typed word and a word of a name are. It is 0 if the typed word begins the other. ok is
// false unless they sound alike or differ by one typing error.
func Distance(typed, word string) (distance int, ok bool) {
	if strings.HasPrefix(word, typed) {
		return 0, true
	}
	if d := soundDistance(typed, word); d < far {
		return d + 1, true
	}
	return Typo, mayMistype(typed) && mayMistype(word) && oneEdit([]rune(typed), []rune(word))
}

// NameDistance is the least sum of distances at which each typed word fits a different word of a name. ok is false if
// there is none with at most one typing error.
func NameDistance(typed, name []string) (distance int, ok bool) {
	distances := make([][]int, len(typed))
	for i := range typed {
		for _, word := range name {
			d, ok := Distance(typed[i], word)
			if !ok {
				d = far
			}
			distances[i] = append(distances[i], d)
		}
	}
	least := map[uint]int{0: 0} // by the set of the name's words that are taken
	for _, row := range distances {
		next := map[uint]int{}
		for taken, sum := range least {
			for k, d := range row {
				with := taken | 1<<k
				if old, seen := next[with]; with != taken && sum+d < 2*Typo && (!seen || sum+d < old) {
					next[with] = sum + d
				}
			}
		}
		least = next
	}
	distance = far
	for _, sum := range least {
		distance = min(distance, sum)
	}
	return distance, len(least) > 0 && len(typed) > 0
}

// SameScript reports whether two words begin in the same script.
func SameScript(a, b string) bool { return scriptOf(a) == scriptOf(b) }

func soundDistance(typed, word string) int {
	from, to := scriptOf(typed), scriptOf(word)
	arabic := from == unicode.Arabic || to == unicode.Arabic
	if from == to && (arabic || utf8.RuneCountInString(typed) < 3) {
		return far
	}
	read, least := readings, far
	if arabic {
		read = readingsForArabic
	}
	others := read(word)
	for _, a := range read(typed) {
		for _, b := range others {
			limit := 3 * nearSound
			if min(len(a), len(b)) <= 4 {
				limit = 2 * nearSound
			}
			x := alignment{a, b, arabic}
			if from == unicode.Arabic {
				x.a, x.b = b, a
			}
			if d := x.cost(); d < limit {
				least = min(least, d)
			} else if !arabic && from != to && a != "" && strings.HasPrefix(b, a) {
				least = min(least, beginning)
			}
		}
	}
	return least
}

// alignment compares two readings. If arabic is set, b is the Arabic one.
type alignment struct {
	a, b   string
	arabic bool
}

// cost is the edit distance, in which only changes that keep the sound are possible.
func (x alignment) cost() int {
	row := make([]int, len(x.b)+1)
	for j := range len(x.b) {
		row[j+1] = row[j] + x.drop(x.b, j, false)
	}
	for i := range len(x.a) {
		diagonal, drop := row[0], x.drop(x.a, i, x.arabic)
		row[0] += drop
		for j := range len(x.b) {
			diagonal, row[j+1] = row[j+1], min(diagonal+x.change(x.a[i], x.b[j]), row[j+1]+drop, row[j]+x.drop(x.b, j, false))
		}
	}
	return row[len(x.b)]
}

func (x alignment) change(a, b byte) int {
	switch pair := string([]byte{a, b}); {
	case a == b, pair == "uU", pair == "Uu", b == '*' && isVowel(a):
		return 0
	case classOf(a) == classOf(b) && x.arabic && !strings.ContainsAny(pair, "gz"): // Arabic has one letter for both
		return 1
	case classOf(a) == classOf(b) && classOf(a) != 'b', pair == "ae", pair == "ea":
		return nearSound
	}
	return far
}

// drop is the cost of a sound that the other reading lacks. unwritten means that the other is Arabic, which leaves
// out short vowels.
func (x alignment) drop(reading string, i int, unwritten bool) int {
	sound, last := reading[i], i == len(reading)-1
	glide := sound == 'i' && (i > 0 && isVowel(reading[i-1]) || !last && isVowel(reading[i+1]))
	switch {
	case sound == '*':
		return 0
	case !x.arabic && glide && !last: // Yelena and Elena
		return 2
	case sound == 'e' && (last || !x.arabic): // Alexander and Alexandr
		return nearSound
	case !unwritten || !isVowel(sound) || glide || last:
		return far
	case i <= 1 || sound == 'a' || sound == 'e':
		return 1
	case sound == 'U':
		return far
	}
	return nearSound / 2
}

func mayMistype(word string) bool {
	n := utf8.RuneCountInString(word)
	return n >= 3 && n <= maxLetters && !strings.ContainsFunc(word, unicode.IsDigit)
}

// oneEdit reports whether a letter was added, left out or replaced, or two neighbours were swapped.
func oneEdit(a, b []rune) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return max(len(a), len(b)) == 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}

// Corrections lists the words that differ from a typed one by one typing error, in the alphabets that it uses.
func Corrections(typed string) []string {
	if !mayMistype(typed) {
		return nil
	}
	word := []rune(typed)
	alphabet := slices.Clone(word)
	for _, letters := range []string{"abcdefghijklmnopqrstuvwxyz", "абвгдежзиклмнопрстуфхцчшщъыьэюяіє", "ابتثجحخدذرزسشصضطظعغفقكلمنهوي"} {
		if strings.ContainsAny(typed, letters) {
			alphabet = append(alphabet, []rune(letters)...)
		}
	}
	var out []string
	for i := range len(word) + 1 {
		head, rest, tail := string(word[:i]), string(word[i:]), string(word[min(i+1, len(word)):])
		for _, letter := range alphabet {
			out = append(out, head+string(letter)+rest, head+string(letter)+tail)
		}
		if out = append(out, head+tail); i+1 < len(word) {
			out = append(out, head+string(word[i+1])+string(word[i])+string(word[i+2:]))
		}
	}
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(w string) bool { return w == typed || !mayMistype(w) })
}

var compound = regexp.MustCompile(`^(abd|абд)(?:[aeiouаеиоу][lл]?ь?)?(\pL{2,})$`)

// Divisions returns the typed words, and the other ways in which Arabic names are divided into words: without an
// article that stands alone, and with names such as Abdullah in one word or in two.
func Divisions(typed []string) [][]string {
	var apart, joined, assimilated []string
	for i := 0; i < len(typed); i++ {
		m := compound.FindStringSubmatch(typed[i])
		switch word := typed[i]; {
		case len(typed) > 1 && slices.Contains([]string{"al", "el", "аль", "эль"}, word):
		case m != nil:
			apart, joined, assimilated = append(apart, m[1], m[2]), append(joined, word), append(assimilated, word)
		case word == abd && i+1 < len(typed):
			i++
			apart = append(apart, word, typed[i])
			joined, assimilated = append(joined, abd+"ل"+strings.TrimPrefix(typed[i], "ل")), append(assimilated, abd+typed[i])
		default:
			apart, joined, assimilated = append(apart, word), append(joined, word), append(assimilated, word)
		}
	}
	out := [][]string{typed}
	for _, words := range [][]string{apart, joined, assimilated} {
		if len(words) > 0 && !slices.ContainsFunc(out, func(seen []string) bool { return slices.Equal(seen, words) }) {
			out = append(out, words)
		}
	}
	return out
}
