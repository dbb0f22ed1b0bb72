//meridian:norace

package numbers_test

import (
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/numbers"
)

// table is a list of prefixes; each is its own zone.
type table []string

func (t table) Longest(number string) (zone, length int) {
	for i, p := range t {
		if strings.HasPrefix(number, p) && len(p) > length {
			zone, length = i, len(p)
		}
	}
	return zone, length
}

func (t table) Begins(start string) bool {
	return slices.ContainsFunc(t, func(p string) bool { return strings.HasPrefix(p, start) })
}

func TestClean(t *testing.T) {
	for text, want := range map[string]string{
		"+49 30 123-456": "+4930123456", "+49 (0)30 123": "+4930123", "(030) 123/45": "03012345", "112": "112",
		"\u202a+4930\u202c": "+4930", "\u200e+4930": "+4930", "+٤٩٣٠": "+4930", "۰۲۱": "021", "＋４９": "+49",
		"'+4930": "+4930", `="004930"`: "004930", "+49\u00a030\u20131": "+49301",
		"tel:+1-201-555.0123;ext=5": "+12015550123", "SIP:030@[::1]:5061": "030", "sips:%2B4930@host;user=phone": "+4930",
		`"Ann" <sip:+4930@host>;tag=1`: "+4930",
		"":                             "", "+": "", "abc": "", "++49": "", "4+9": "", "sip:alice@host": "", "sip:192.0.2.1": "", "*100#": "",
		"4.93012E+11": "", strings.Repeat("1", 33): "",
	} {
		if got, ok := numbers.Clean(text); got != want || ok != (want != "") {
			t.Errorf("Clean(%q) = %q, %v; want %q", text, got, ok, want)
		}
	}
}

func TestResolve(t *testing.T) {
	const shipped = "+49 0 +4915 015 +1 +3 +4 112"
	for _, c := range []struct {
		zone, prefixes, number string
		want, prefix           string
		doubt                  bool
	}{
		{"Europe/Berlin", shipped, "0012025550100", "+12025550100", "+1", false},
		{"Europe/Berlin", shipped, "004915112345678", "+4915112345678", "+4915", false},
		{"Europe/Berlin", shipped, "030123456", "030123456", "0", false},
		{"Europe/Berlin", shipped, "112", "112", "112", false},
		{"Europe/Berlin", shipped, "4930123456", "+4930123456", "+49", true},
		{"Europe/Berlin", shipped, "12025550100", "+12025550100", "+1", true},
		{"Europe/Berlin", shipped, "30123456", "30123456", "", true},
		{"Europe/Berlin", shipped, "0081312345678", "+81312345678", "", false},
		{"Europe/Berlin", "+49 +4915", "015112345678", "+4915112345678", "+4915", false},
		{"Europe/Berlin", "+49 0900", "+49900123456", "0900123456", "0900", false},
		{"Europe/Berlin", "0 00 001", "+12025550100", "0012025550100", "001", false},
		{"Europe/Berlin", "0 00", "+33123456789", "0033123456789", "00", false},
		{"Europe/Berlin", "0 00", "004930123456", "030123456", "0", false},
		{"Europe/Berlin", "49 30", "+4930123456", "4930123456", "49", false},
		{"Europe/Berlin", "49 30", "030123456", "4930123456", "49", false},
		{"Europe/Berlin", "+49 44", "+442012345678", "+442012345678", "", true},
		{"", "+49 0", "004930123456", "+4930123456", "+49", false},
		{"", "+49 0", "030123456", "030123456", "0", false},
		{"", "+49", "030123456", "030123456", "", true},
		{"", "911", "+911123456789", "+911123456789", "", false},
		{"America/New_York", "+1 +49 911", "2025550100", "+12025550100", "+1", false},
		{"America/New_York", "+1 +49 911", "0114930123456", "+4930123456", "+49", false},
		{"America/New_York", "+1 1800", "+18005550100", "18005550100", "1800", false},
		{"America/New_York", "212 911", "+212612345678", "+212612345678", "", true},
		{"America/New_York", "212 911", "+12125550100", "2125550100", "212", false},
		{"America/New_York", "1 20", "2025550100", "12025550100", "1", false},
		{"Europe/Moscow", "+7 +49 +84", "84951234567", "+74951234567", "+7", false},
		{"Europe/Moscow", "+7 +49", "8104930123456", "+4930123456", "+49", false},
		{"Europe/Moscow", "8 810", "+4930123456", "8104930123456", "810", false},
		{"Europe/Moscow", "7 84 81", "84951234567", "74951234567", "7", false},
		{"Europe/Moscow", "7 81 49", "+33123456789", "+33123456789", "", false},
		{"Europe/Rome", "+3906 +393", "0612345678", "+390612345678", "+3906", false},
		{"Europe/Rome", "+3906 +393", "3331234567", "+393331234567", "+393", false},
		{"Europe/Madrid", "6 9", "+34612345678", "612345678", "6", false},
		{"Europe/Madrid", "34 61", "612345678", "34612345678", "34", false},
		{"Australia/Sydney", "+1 +49", "00114930123456", "+4930123456", "+49", false},
		{"Europe/Budapest", "+361", "0612345678", "+3612345678", "+361", false},
	} {
		prefixes := table(strings.Fields(c.prefixes))
		got := numbers.CountryOf(c.zone).Resolve(c.number, prefixes)
		_, n := prefixes.Longest(got.Number)
		if got.Number != c.want || got.Number[:n] != c.prefix || (got.Doubt != "") != c.doubt {
			t.Errorf("%s in %q by %q: %+v by prefix %q; want %s by %q, doubt %v",
				c.number, c.zone, c.prefixes, got, got.Number[:n], c.want, c.prefix, c.doubt)
		}
	}
}

func TestResolveSuitsEveryTable(t *testing.T) {
	got := numbers.CountryOf("Europe/Berlin").Resolve("00499001234", table{"+1"}, table{"0900"})
	if got.Number != "09001234" {
		t.Errorf("got %q, want the form that the second table needs", got.Number)
	}
}

func FuzzResolve(f *testing.F) {
	f.Add("Europe/Berlin", "+49 0 00 112", "tel:0049 30")
	f.Add("Europe/Moscow", "7 8 810", "84951234567")
	f.Fuzz(func(t *testing.T, zone, prefixes, text string) {
		number, ok := numbers.Clean(text)
		if !ok {
			return
		}
		got := numbers.CountryOf(zone).Resolve(number, table(strings.Fields(prefixes))).Number
		if digits := strings.TrimPrefix(got, "+"); digits == "" || strings.Trim(digits, "0123456789") != "" {
			t.Errorf("%q became %q", text, got)
		}
	})
}
