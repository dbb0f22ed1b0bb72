package normal

import (
	"net/mail"
	"slices"
	"strings"
	"unicode"
)

// Limits of phone numbers, in digits. E.164 allows at most 15.
const (
	MinPhone = 5
	MaxPhone = 15
	// MinTail is how many last digits are needed to search for a phone number, and MaxTail how many the index holds.
	MinTail = 4
	MaxTail = 7

	maxEmail = 254
	dots     = "•••"
)

// Digits returns the digits of something written like a phone number, in ASCII. It reports false
// for any other text.
func Digits(s string) (string, bool) {
	var digits strings.Builder
	for _, r := range strings.Replace(s, "(0)", "", 1) { // as in +44 (0)20 …
		switch {
		case unicode.IsDigit(r):
			digits.WriteRune(digit(r))
		case r == '+' && digits.Len() == 0:
		case !unicode.IsSpace(r) && !unicode.In(r, unicode.Pd, unicode.Cf) && !strings.ContainsRune("()./", r):
			return "", false
		}
	}
	return digits.String(), digits.Len() > 0
}

// Phone returns a phone number as digits, after a plus sign if it had one. A national number stays
// national, because an installation may serve several countries.
func Phone(s string) (string, bool) {
	digits, ok := Digits(s)
	if !ok || len(digits) < MinPhone || len(digits) > MaxPhone {
		return "", false
	}
	if strings.Contains(s, "+") {
		return "+" + digits, true
	}
	return digits, true
}

// SamePhone reports whether digits are a notation of a stored phone number, or its end. Either of
// them may have a trunk prefix where the other has a country code: 0 in most countries, 8 in
// Russia and its neighbours, 80 in Belarus, 06 in Hungary.
func SamePhone(stored, digits string) bool {
	a, b := strings.TrimPrefix(stored, "+"), digits
	common := 0
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b, common = a[:len(a)-1], b[:len(b)-1], common+1
	}
	if b == "" {
		return common >= MinTail
	}
	trunks := []string{"", "0", "8", "80", "06"}
	return common >= MaxTail && (slices.Contains(trunks, a) || slices.Contains(trunks, b))
}

// Email returns an e-mail address without surrounding space. It refuses a display name or a list.
func Email(s string) (string, bool) {
	s = strings.TrimFunc(s, blank)
	if len(s) > maxEmail || strings.ContainsFunc(s, blank) {
		return "", false
	}
	parsed, err := mail.ParseAddress(s)
	if err != nil || parsed.Address != s || !strings.Contains(s[strings.LastIndex(s, "@"):], ".") {
		return "", false
	}
	return s, true
}

func blank(r rune) bool { return unicode.IsSpace(r) || unicode.In(r, unicode.Cc, unicode.Cf) }

// MaskPhone keeps the last two digits, and the beginning of a long number.
func MaskPhone(phone string) string {
	const long = 10
	head := 0
	if len(phone) >= long {
		head = 4
	}
	return phone[:head] + strings.Repeat("•", max(len(phone)-head-2, 0)) + phone[max(len(phone)-2, 0):]
}

// MaskEmail keeps the first letter and the domain.
func MaskEmail(email string) string {
	at := strings.LastIndex(email, "@")
	if local := []rune(email[:max(at, 0)]); len(local) > 1 {
		return string(local[0]) + dots + email[at:]
	}
	return dots + email[max(at, 0):]
}

// MaskCode keeps the last two characters of a document or tax number, unless it is short.
func MaskCode(code string) string {
	const short = 5
	if runes := []rune(code); len(runes) > short {
		return dots + string(runes[len(runes)-2:])
	}
	return MaskText(code)
}

// MaskText shows only that there is a text.
func MaskText(text string) string {
	if text == "" {
		return ""
	}
	return dots
}
