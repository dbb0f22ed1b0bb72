package extract

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"meridian/internal/takeover/pack"
)

// decode returns UTF-8. It judges each value by itself, since one column may hold several character sets.
func (x *extraction) decode(text string, at func() pack.Origin) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return text
	}
	if utf8.ValidString(text) {
		// Bytes that were once taken for latin1 and converted: Ð˜Ð²Ð°Ð½ or Èâàí.
		original, run := asLatin1(text)
		if run > 0 && utf8.ValidString(original) {
			return original
		}
		if _, singleByte := x.charset.(*charmap.Charmap); run < 3 || !singleByte {
			return text
		}
		text = original
	} else if whole := text[:len(text)-1]; text[len(whole)] >= 0xc2 && utf8.ValidString(whole) && len(whole)-utf8.RuneCountInString(whole) >= 3 {
		return whole // UTF-8 that the column's width has cut in the middle of a letter
	}
	if x.charset == nil {
		text = strings.TrimLeftFunc(text, func(r rune) bool { return r < utf8.RuneSelf })
		read := func(c *charmap.Charmap) string {
			word, _ := c.NewDecoder().String(text) // single-byte decoders do not fail
			return word
		}
		x.fail(fmt.Errorf("%s has text that is not UTF-8: pass --encoding windows-1251 (%.12q), windows-1256 (%.12q), windows-1252 (%.12q) or another",
			at().Source, read(charmap.Windows1251), read(charmap.Windows1256), read(charmap.Windows1252)))
		return ""
	}
	decoded, err := x.charset.NewDecoder().String(text)
	if err != nil || strings.ContainsRune(decoded, utf8.RuneError) {
		x.changed(at(), "", "some characters are not %s, and were replaced", x.Encoding)
	}
	return decoded
}

// asLatin1 returns the text in MySQL's latin1, and its longest run of non-ASCII bytes. The run is 0 if it does not fit.
func asLatin1(text string) (string, int) {
	var out []byte
	run, longest := 0, 0
	for _, r := range text {
		b, ok := charmap.Windows1252.EncodeRune(r)
		if r < 256 {
			b = byte(r)
		} else if !ok {
			return "", 0
		}
		if run++; b < utf8.RuneSelf {
			run = 0
		}
		out, longest = append(out, b), max(longest, run)
	}
	return string(out), longest
}

var cardLike = regexp.MustCompile(`\b([2-6]\d{3}([ -]?\d{4}){3}|3\d{3}[ -]?\d{6}[ -]?\d{5})\b`)

// withoutCards removes numbers of 15 or 16 digits that pass the Luhn check.
func withoutCards(text string) string {
	return cardLike.ReplaceAllStringFunc(text, func(number string) string {
		sum, double := 0, false
		for _, c := range slices.Backward([]byte(number)) {
			if c >= '0' {
				digit := int(c - '0')
				if double {
					digit = digit*2%10 + digit/5
				}
				sum, double = sum+digit, !double
			}
		}
		if sum%10 != 0 {
			return number
		}
		return "[card number]"
	})
}

// join joins the parts that are not empty.
func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

// firstMatch returns the value of the first pair whose word the name contains.
func firstMatch(name, otherwise string, pairs ...string) string {
	name = strings.ToLower(name)
	for pair := range slices.Chunk(pairs, 2) {
		if strings.Contains(name, pair[0]) {
			return pair[1]
		}
	}
	return otherwise
}

// methodOf classifies a payment method by the name that the site gave it. It is empty for an unknown one.
func methodOf(name string) string {
	return firstMatch(name, "", "bonus", "bonus", "бонус", "bonus", "correct", "adjustment", "adjust", "adjustment", "коррект", "adjustment",
		"перерасч", "adjustment", "card", "card", "карт", "card", "bank", "bank", "wire", "bank", "банк", "bank",
		"безнал", "bank", "cash", "cash", "налич", "cash",
		"check", "other", "cheque", "other", "deposit", "other", "voucher", "other", "other", "other")
}

func vendorOf(name string) string {
	return firstMatch(name, "generic", "mikrotik", "mikrotik", "accel", "accel-ppp", "cisco", "cisco", "juniper",
		"juniper", "huawei", "huawei", "chilli", "coovachilli")
}
