package normal

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A reading is one way to pronounce a word, with a byte for each sound. Most sounds are their Latin letters. The others:
//
//	S sh    C ch    J zh or j    U a long u, which Arabic always writes    * any vowel or none

const (
	maxReadings = 16
	// maxLetters is the length of the longest word that is compared by its sounds or corrected.
	maxLetters = 24
)

// spellings gives the sounds of letters, the usual ones first. ^ and $ stand for the ends of a word, and - for silence.
// The letters are folded by Words, so й is и, and ة is ه.
var spellings = func() map[string][]string {
	const table = `
		a:a b:b c:k d:d e:e f:f g:g h:h i:i j:i,J k:k l:l m:m n:n o:o p:p q:k r:r s:s t:t u:u v:v w:v,u x:ks y:i z:z
		shch:S sch:S,sk tch:C dzh:J dj:J zh:J sh:S ch:C,h,k kh:h gh:g ph:f th:t,s dh:d,z ck:k tz:ts qu:ku,kv cz:C sz:S
		ce:se,tse ci:si,tsi cy:si,tsi ic$:ik,iC ge:ge,Je geo:geo,Jo gi:gi,Ji ohn:on ah$:ah,a eh$:eh,e
		ee:i,e oo:U ou:U yo:io,e io:io,e you:iU

		а:a б:b в:v г:g д:d е:e ж:J з:z и:i к:k л:l м:m н:n о:o п:p р:r с:s т:t у:u ф:f х:h ц:ts ч:C ш:S щ:S ъ:- ы:i ь:-
		э:e ю:iu я:ia дж:J і:i є:e ґ:g ә:a ғ:g қ:k ң:n ө:o ұ:u ү:u һ:h ҳ:h ҷ:J ј:i љ:l њ:n ћ:C ђ:J џ:J

		^ا:* ا:a ب:b پ:p ت:t ث:t,s ج:J,g ح:h خ:h د:d ذ:z,d ر:r ز:z س:s ش:S ص:s ض:d,z ط:t ظ:z,d ع:* غ:g ف:f ڤ:v ق:k ك:k
		گ:g ل:l م:m ن:n ه:h و:u,v ي:i چ:C ژ:J تش:C,tS ه$:a,h ي$:i,a`
	out := map[string][]string{}
	for rule := range strings.FieldsSeq(table) {
		letters, sounds, _ := strings.Cut(rule, ":")
		out[letters] = strings.Split(strings.ReplaceAll(sounds, "-", ""), ",")
	}
	return out
}()

// longestSpelling is the most letters in a key of spellings.
const longestSpelling = 4

// readings returns nil for a word with a digit, or with a letter of another script than Latin, Cyrillic and Arabic.
func readings(word string) []string {
	letters, out := []rune("^"+word+"$"), []string{""}
	if len(letters) > maxLetters+2 {
		return nil
	}
	for len(letters) > 0 {
		n := min(longestSpelling, len(letters))
		for n > 0 && spellings[string(letters[:n])] == nil {
			n--
		}
		if n == 0 && letters[0] != '^' && letters[0] != '$' {
			return nil
		}
		if n > 0 {
			out = extend(out, spellings[string(letters[:n])])
		}
		letters = letters[max(n, 1):]
	}
	if scriptOf(word) == unicode.Arabic { // it writes a double sound once, so two letters have a vowel between them
		return out
	}
	for i, reading := range out {
		out[i] = string(slices.Compact([]byte(reading)))
	}
	return out
}

// extend appends each of some sounds to each reading.
func extend(readings, sounds []string) []string {
	out := make([]string, 0, len(readings)*len(sounds))
	for _, sound := range sounds {
		for _, reading := range readings {
			out = append(out, reading+sound)
		}
	}
	return out[:min(len(out), maxReadings)]
}

// readingsForArabic adds the readings without the article, which Words removes from Arabic.
func readingsForArabic(word string) []string {
	all := readings(word)
	if scriptOf(word) == unicode.Arabic {
		return all
	}
	for _, r := range all {
		switch {
		case len(r) > 4 && (r[:2] == "al" || r[:2] == "el"):
			all = append(all, r[2:], strings.TrimPrefix(r[2:], "e")) // Alexander loses its beginning too
		case len(r) == 5 && r[:3] == "abd" && r[4] == 'l': // Abdul, Abdel
			all = append(all, "abd")
		}
	}
	return all
}

// scriptOf returns the script of a word's first letter. It is nil for other scripts.
func scriptOf(word string) *unicode.RangeTable {
	first, _ := utf8.DecodeRuneInString(word)
	for _, script := range []*unicode.RangeTable{unicode.Latin, unicode.Cyrillic, unicode.Arabic} {
		if unicode.Is(script, first) {
			return script
		}
	}
	return nil
}

func isVowel(sound byte) bool { return strings.IndexByte("aeiouU*", sound) >= 0 }

// classOf joins the sounds that one script tells apart and another does not.
func classOf(sound byte) byte {
	if i := strings.IndexByte("pvzgCoUe", sound); i >= 0 {
		return "bfskSuui"[i]
	}
	return sound
}

// maxKeys bounds the index rows of one word.
const maxKeys = 6

// SoundKeys returns the keys under which a word is indexed by its sound. Words that sound alike share one, in any
// script. A key has the classes of the consonants, after an a if the word begins with a vowel.
func SoundKeys(word string) (keys []string) {
	if utf8.RuneCountInString(word) < 2 {
		return nil
	}
	for _, reading := range readingsForArabic(word) {
		var key []byte
		for i := range len(reading) {
			if !isVowel(reading[i]) {
				key = append(key, classOf(reading[i]))
			} else if i == 0 {
				key = append(key, 'a')
			}
		}
		if text := string(slices.Compact(key)); text != "" && len(keys) < maxKeys && !slices.Contains(keys, text) {
			keys = append(keys, text)
		}
	}
	return keys
}
