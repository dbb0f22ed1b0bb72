package aaa

import (
	"regexp"
	"strings"

	"meridian/internal/pure/numbers"
)

// notANumber matches what an access network puts into Called-Station-Id and could pass for a telephone number with
// separators: a MAC address of decimal digits, or anything with a dot, such as an IPv4 address.
var notANumber = regexp.MustCompile(`^(\d\d([- ]\d\d){5}|\d{4}(-\d{4}){2}|\d{6}-\d{6})$|\.`)

// minFormatted is the fewest digits of a number that has separators but no + or URI. Port and VLAN names are shorter.
const minFormatted = 7

// formattedNumber returns the digits of a Called-Station-Id that is a telephone number with separators, or a URI in a
// SIP header's form. It returns "" for anything else.
func formattedNumber(called string) string {
	if !strings.ContainsAny(called, "0123456789") {
		return ""
	}
	n, ok := numbers.Clean(called)
	if !ok || n[0] == '+' || strings.Contains(called, ":") {
		return n
	}
	if len(n) < minFormatted || notANumber.MatchString(called) {
		return ""
	}
	return n
}
