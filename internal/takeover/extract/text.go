package extract

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"meridian/internal/takeover/pack"
)

// decode returns a value as UTF-8. A database converts the columns whose character set it knows, and passes on the bytes
// of the others. So --encoding applies to the values that are not UTF-8 yet.
func (x *extraction) decode(text string, at func() pack.Origin) string {
	if utf8.ValidString(text) {
		return text
	}
	whole, last := text[:len(text)-1], text[len(text)-1]
	if last >= 0xc2 && utf8.ValidString(whole) && len(whole)-utf8.RuneCountInString(whole) >= 3 {
		return whole // the column's width has cut the last letter in half
	}
	decoded, invalid := x.charset.Decode([]byte(text))
	if invalid != nil {
		x.fail(fmt.Errorf("%s has text that is not %s: pass --encoding with its encoding, such as windows-1251", at().Source, x.charset))
	}
	return decoded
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
	return firstMatch(name, "", "cashback", "bonus", "cashless", "bank", "безготів", "bank", "готів", "cash",
		"кориг", "adjustment", "термин", "other", "термін", "other", "paypal", "other", "custom", "other",
		"bonus", "bonus", "бонус", "bonus", "correct", "adjustment", "adjust", "adjustment", "коррект", "adjustment",
		"перерасч", "adjustment", "card", "card", "карт", "card", "bank", "bank", "wire", "bank", "банк", "bank",
		"безнал", "bank", "cash", "cash", "налич", "cash",
		"check", "other", "cheque", "other", "deposit", "other", "voucher", "other", "other", "other")
}

func vendorOf(name string) string {
	return firstMatch(name, "generic", "mikrotik", "mikrotik", "accel", "accel-ppp", "cisco", "cisco", "juniper",
		"juniper", "huawei", "huawei", "chilli", "coovachilli")
}
