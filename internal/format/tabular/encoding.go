package tabular

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
)

// charset is a text encoding. UTF-8 has no codec: its bytes are only checked.
type charset struct {
	name  string
	codec encoding.Encoding
}

const nameUTF8 = "utf-8"

func charsetNamed(name string) *charset {
	codec, err := htmlindex.Get(name)
	if err != nil {
		return nil
	}
	canonical, err := htmlindex.Name(codec)
	if err != nil || codec == encoding.Replacement {
		return nil
	}
	if canonical == nameUTF8 {
		codec = nil
	}
	return &charset{canonical, codec}
}

// unicodeOf recognises a Unicode encoding by its byte-order mark, and UTF-16 without one by its zero bytes.
func unicodeOf(head []byte) (found *charset, markLength int) {
	for mark, name := range map[string]string{"\xef\xbb\xbf": nameUTF8, "\xff\xfe": "utf-16le", "\xfe\xff": "utf-16be"} {
		if bytes.HasPrefix(head, []byte(mark)) {
			return charsetNamed(name), len(mark)
		}
	}
	head = head[:min(len(head), 4096)]
	var zeros [2]int
	for i, c := range head {
		if c == 0 {
			zeros[i%2]++
		}
	}
	for i, name := range []string{"utf-16be", "utf-16le"} {
		if zeros[i] > len(head)/16 && zeros[i] > 8*zeros[1-i] {
			return charsetNamed(name), 0
		}
	}
	return nil, 0
}

// mostlyUTF8 also accepts UTF-8 with a few bad bytes, so that the rows that have them are reported and the others are not
// read in a wrong encoding.
func mostlyUTF8(sample []byte) bool {
	good, bad := 0, 0
	for len(sample) > 0 {
		r, size := utf8.DecodeRune(sample)
		if r == utf8.RuneError && size == 1 {
			bad++
		} else if size > 1 {
			good++
		}
		sample = sample[size:]
	}
	return good >= bad
}

// alphabet lists the non-ASCII letters of a script in three classes of frequency.
type alphabet struct {
	common, usual, rare string
	latin               bool // its words also have ASCII letters
}

// candidate is a single-byte encoding with the cost of reading a sample in it.
type candidate struct {
	name    string
	table   *charmap.Charmap
	letters alphabet
	handy   float64 // added to the cost: how much less often such files are met
	cost    float64
}

func candidates() []candidate {
	cyrillic := alphabet{common: "оеаинтсрвл", usual: "кмдпуяыьгзбчй", rare: "хжшюцщэфъёіїєґўјљњћђџ"}
	arabic := alphabet{common: "اليمونرب", usual: "تدعهةسحفقكأج", rare: "شصطخىزإضذثغئءظؤآپچژگک"}
	latin := alphabet{common: "éüäöáóíñçè", usual: "ßãàúêåøæôõâ", rare: "ëïîìòùûœšžÿýðþ", latin: true}
	return []candidate{
		{name: "windows-1252", table: charmap.Windows1252, letters: latin},
		{name: "windows-1251", table: charmap.Windows1251, letters: cyrillic},
		{name: "windows-1256", table: charmap.Windows1256, letters: arabic},
		{name: "koi8-r", table: charmap.KOI8R, letters: cyrillic, handy: 4},
		{name: "ibm866", table: charmap.CodePage866, letters: cyrillic, handy: 4},
	}
}

// Costs are rough negative logarithms of probabilities.
const (
	costUnlikely   = 7.0  // added for a letter in a place where the script does not have it
	costImpossible = 12.0 // a character that text does not have
	costPlausible  = 5.0  // the most that the average character may cost
	costMargin     = 3.0  // by which the best encoding must beat the next
)

// cost says how unlikely the non-ASCII character r is between its neighbours.
func (a alphabet) cost(before, r, after rune) float64 {
	var cost float64
	lower := unicode.ToLower(r)
	switch {
	case strings.ContainsRune("\u00a0«»–—‘’“”„…€£№°§·•،؛؟\u200e\u200f\u200cºª´®©™µ²³½×¿¡", r):
		if unicode.IsLetter(before) && unicode.IsLetter(after) && !strings.ContainsRune("\u00a0’´–—\u200c", r) {
			return costImpossible
		}
		if unicode.IsLetter(after) && strings.ContainsRune("£€§²³½", r) {
			return costImpossible
		}
		if r == '€' {
			return 2
		}
		return 4
	case strings.ContainsRune(a.common, lower):
		cost = 2.7
	case strings.ContainsRune(a.usual, lower):
		cost = 3.8
	case strings.ContainsRune(a.rare, lower):
		cost = 5.3
	case unicode.Is(unicode.Mn, r): // Arabic vowel signs
		cost = 6
	default:
		return costImpossible
	}
	return cost + a.placeCost(before, r, after)
}

func (a alphabet) placeCost(before, r, after rune) float64 {
	ascii := func(c rune) bool { return c < utf8.RuneSelf && unicode.IsLetter(c) }
	cost, inLatinWord := 0.0, ascii(before) || ascii(after)
	switch {
	case a.latin && !inLatinWord && !unicode.IsLetter(before) && !unicode.IsLetter(after):
		cost += 1.5 // à, é
	case a.latin != inLatinWord:
		cost += costUnlikely
	}
	if consonant(before) && consonant(r) && consonant(after) {
		cost += 2
	}
	switch {
	case unicode.IsLower(before) && unicode.IsUpper(r),
		unicode.IsUpper(before) && unicode.IsUpper(r) && unicode.IsLower(after),
		!unicode.IsLetter(before) && strings.ContainsRune("ъыьЪЫЬة", r),
		unicode.IsLetter(after) && strings.ContainsRune("ةى", r):
		cost += costUnlikely
	case unicode.IsUpper(before) && unicode.IsUpper(r):
		cost += 0.3
	}
	return cost
}

func consonant(r rune) bool {
	return strings.ContainsRune("бвгджзклмнпрстфхцчшщ", unicode.ToLower(r))
}

// detect chooses the encoding of a sample that has non-ASCII bytes. If none is clearly best, it returns only the
// contenders. With a choice it returns them too: they all read this sample alike.
func detect(sample []byte) (found *charset, contenders []candidate) {
	if mostlyUTF8(sample) {
		return charsetNamed(nameUTF8), nil
	}
	const enough = 20_000
	list, count := candidates(), 0
	for i := 0; i < len(sample) && count < enough; i++ {
		if sample[i] < utf8.RuneSelf {
			continue
		}
		count++
		before, after := byte(' '), byte(' ')
		if i > 0 {
			before = sample[i-1]
		}
		if i+1 < len(sample) {
			after = sample[i+1]
		}
		for j := range list {
			c := &list[j]
			c.cost += c.letters.cost(c.table.DecodeByte(before), c.table.DecodeByte(sample[i]), c.table.DecodeByte(after))
		}
	}
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Compare(a.cost+a.handy, b.cost+b.handy) })
	best := list[0]
	if best.cost > costPlausible*float64(count)+costMargin {
		return nil, candidates()[:3]
	}
	margin := math.Max(costMargin, 0.1*float64(count))
	list = slices.DeleteFunc(list, func(c candidate) bool { return c.cost+c.handy >= best.cost+best.handy+margin })
	if slices.ContainsFunc(list, func(c candidate) bool { return !sameReading(c.table, best.table, sample) }) {
		return nil, list
	}
	return &charset{best.name, best.table}, list
}

func sameReading(a, b *charmap.Charmap, sample []byte) bool {
	return !slices.ContainsFunc(sample, func(c byte) bool { return a.DecodeByte(c) != b.DecodeByte(c) })
}

// firstForeignWord returns the first word of a sample that has a non-ASCII byte, as the codec reads it.
func firstForeignWord(sample []byte, codec encoding.Encoding) string {
	inWord := func(c byte) bool { return c >= utf8.RuneSelf || unicode.IsLetter(rune(c)) }
	from := max(slices.IndexFunc(sample, func(c byte) bool { return c >= utf8.RuneSelf }), 0)
	to := from
	for from > 0 && inWord(sample[from-1]) {
		from--
	}
	for to < len(sample) && inWord(sample[to]) {
		to++
	}
	word, _ := codec.NewDecoder().Bytes(sample[from:to]) // single-byte decoders do not fail
	return shorten(string(word))
}

// encodingChoices writes the flags to choose from, each with a word as it would be read.
func encodingChoices(contenders []candidate, sample []byte, secret bool) string {
	choices := make([]string, len(contenders))
	for i, c := range contenders {
		choices[i] = "--encoding " + c.name
		if !secret {
			choices[i] += fmt.Sprintf(" (%q)", firstForeignWord(sample, c.table))
		}
	}
	return "pass " + strings.Join(choices, " or ") + " or another encoding's name, or save the file as UTF-8"
}
