package numbers

import (
	"strconv"
	"strings"
)

// Country holds the dialling rules of one country. The zero value is an unknown country, where only + and 00 mark an
// international number.
type Country struct {
	ISO           string // ISO 3166 code: DE
	Code          string // calling code: 49
	Trunk         string // dialled before a national number: 0; "" if there is none
	International string // dialled before a calling code: 00
	digits        int    // of the longest mobile number, without the trunk prefix
}

// CountryOf returns the country in which an IANA time zone lies. It is unknown for UTC and other zones without one.
func CountryOf(timeZone string) Country {
	if !strings.Contains(timeZone, "/") {
		return Country{}
	}
	const firstZone = 5
	for line := range strings.Lines(countries) {
		if !strings.Contains(line, timeZone) {
			continue
		}
		f := strings.Fields(line)
		for _, name := range f[firstZone:] {
			if digits, err := strconv.Atoi(f[4]); name == timeZone && err == nil {
				return Country{ISO: f[0], Code: f[1], Trunk: strings.Trim(f[2], "-"), International: f[3], digits: digits}
			}
		}
	}
	return Country{}
}

// Lengths of numbers that have neither + nor a prefix. Shorter ones are short codes or local numbers.
const (
	minNational      = 7
	minHome          = 8 // with the home country's calling code
	minInternational = 11
)

// e164 returns a clean number's international digits (calling code first, without +), or "" if it has none, as a
// short code does. If the number carries no mark of its kind, the result is a guess from its length.
func (c Country) e164(number string) (digits string, guessed bool) {
	if rest, ok := c.abroad(number); ok {
		return rest, false
	}
	if rest, ok := c.national(number); ok {
		return c.Code + rest, false
	}
	switch n := len(number); {
	case number[0] == '0':
		return "", false
	case c.Code != "" && n >= minHome && strings.HasPrefix(number, c.Code), n >= minInternational:
		return number, true
	case c.Code != "" && n == c.digits:
		return c.Code + number, true
	case n > c.digits && n >= minInternational-1:
		return number, true
	}
	return "", false
}

// abroad cuts off a + or an international prefix. Switches send 00 in every country.
func (c Country) abroad(number string) (string, bool) {
	for _, mark := range [...]string{"+", c.International, "00"} {
		rest, ok := strings.CutPrefix(number, mark)
		if !ok || mark == "" || rest == "" || rest[0] == '0' && mark != "+" {
			continue
		}
		if mark[0] == '8' && len(number) <= len(c.Trunk)+c.digits { // 810 also starts national numbers
			continue
		}
		return rest, true
	}
	return "", false
}

// national returns the national significant number of a number that is dialled in the country's own form.
func (c Country) national(number string) (string, bool) {
	rest, trunk := strings.CutPrefix(number, c.Trunk)
	switch {
	case c.Code == "" || strings.HasPrefix(number, "00"):
		return "", false
	case c.zeroTrunk():
		return rest, trunk && rest != ""
	case c.Trunk != "" && trunk && len(rest) == c.digits:
		return rest, true
	case c.Trunk != "":
		return number, len(number) == c.digits
	}
	// Without a trunk prefix a leading 0 belongs to the number, as in Italy.
	return number, len(number) >= min(minNational, c.digits) && (len(number) <= c.digits || number[0] == '0')
}

// zeroTrunk reports whether national numbers start with 0, which no calling code does.
func (c Country) zeroTrunk() bool { return strings.HasPrefix(c.Trunk, "0") }
