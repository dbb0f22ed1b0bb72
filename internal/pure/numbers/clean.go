// Package numbers normalises called telephone numbers, so that +4930123, 004930123, 030123 and sip:+4930123@host get
// one price whichever of these forms a prefix table uses.
//
// Edge nodes run it inside the replicated state machine. It is therefore pure and depends on no data that could
// change between builds, not even the Unicode tables. Changing a result needs a new feature level.
package numbers

import "strings"

// MaxDigits bounds a number: E.164 allows 15 digits, and access codes may precede them.
const MaxDigits = 32

// Clean returns the digits of a number, with its leading + if it has one. It accepts tel, sip and sips URIs, common
// separators, Arabic, Persian and full-width digits, direction marks, and the quotes that spreadsheets add to text
// cells. It returns false if the text is not a number.
func Clean(text string) (string, bool) {
	s := strings.Trim(strings.Map(toASCII, text), ` '"=`)
	s = userOfURI(s)
	if strings.HasPrefix(s, "+") || strings.HasPrefix(s, "00") {
		s = strings.Replace(s, "(0)", "", 1) // +49 (0)30: the 0 is dialled only inside the country
	}
	s = strings.Map(dropSeparator, s)
	digits := strings.TrimPrefix(s, "+")
	if digits == "" || len(digits) > MaxDigits || strings.Trim(digits, "0123456789") != "" {
		return "", false
	}
	return s, true
}

// toASCII maps digits, spaces and dashes of other scripts to ASCII, and drops invisible marks.
func toASCII(r rune) rune {
	switch {
	case r >= 0x0660 && r <= 0x0669: // Arabic-Indic
		return '0' + r - 0x0660
	case r >= 0x06f0 && r <= 0x06f9: // Persian
		return '0' + r - 0x06f0
	case r >= 0xff01 && r <= 0xff5e: // full-width ASCII
		return '!' + r - 0xff01
	case r == '\t', r == 0xa0, r == 0x202f, r == 0x3000, r >= 0x2000 && r <= 0x200a:
		return ' '
	case r == 0x2212, r >= 0x2010 && r <= 0x2015:
		return '-'
	case r == 0x061c, r == 0xfeff, r >= 0x200b && r <= 0x200f, r >= 0x202a && r <= 0x202e, r >= 0x2066 && r <= 0x2069:
		return -1
	}
	return r
}

func dropSeparator(r rune) rune {
	if strings.ContainsRune(" -./()", r) {
		return -1
	}
	return r
}

// userOfURI returns the number part of a tel URI (RFC 3966) or a SIP URI (RFC 3261, section 19.1), which may stand in
// angle brackets after a display name. It returns any other text unchanged.
func userOfURI(s string) string {
	uri := s
	if _, rest, ok := strings.Cut(s, "<"); ok {
		uri, _, _ = strings.Cut(rest, ">")
	}
	scheme, user, _ := strings.Cut(uri, ":")
	if !strings.EqualFold(scheme, "tel") && !strings.EqualFold(scheme, "sip") && !strings.EqualFold(scheme, "sips") {
		return s
	}
	if !strings.EqualFold(scheme, "tel") && !strings.Contains(user, "@") && strings.Contains(user, ".") {
		return s // sip:192.0.2.1 is a host
	}
	if end := strings.IndexAny(user, "@;?"); end >= 0 {
		user = user[:end]
	}
	if len(user) >= 3 && strings.EqualFold(user[:3], "%2b") {
		return "+" + user[3:]
	}
	return user
}
