package taxdoc

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	euForm = regexp.MustCompile(`^(ATU\d{8}|BE[01]\d{9}|BG\d{9,10}|CY\d{8}[A-Z]|CZ\d{8,10}|(DE|EE|EL|PT)\d{9}|(DK|FI|HU|LU|MT|SI)\d{8}|` +
		`ES[A-Z\d]\d{7}[A-Z\d]|FR[A-Z\d]{2}\d{9}|(HR|IT|LV)\d{11}|IE\d[A-Z\d+*]\d{5}[A-Z]{1,2}|(LT|XI)\d{9}(\d{3})?|` +
		`NL\d{9}B\d{2}|(PL|SK)\d{10}|RO\d{2,10}|SE\d{12})$`)
)

// Compact returns a tax number in capitals and Western digits, without spaces, dots and hyphens.
func Compact(number string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= '٠' && r <= '٩':
			return r - '٠' + '0'
		case unicode.IsSpace(r) || r == '.' || r == '-':
			return -1
		}
		return unicode.ToUpper(r)
	}, number)
}

func matching(pattern, rule string) Number {
	return Number{Rule: rule, Matches: regexp.MustCompile(pattern).MatchString}
}

// IsEUVAT reports whether a number has the prefix and the form of a member state's VAT numbers.
func IsEUVAT(number string) bool { return euForm.MatchString(Compact(number)) }

func inEU(country string) bool {
	return slices.Contains(strings.Fields("AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IT LT LU LV MT NL PL PT RO SE SI SK"), country)
}

// ReverseCharge is the mention that Article 226(11a) of Directive 2006/112/EC requires.
const ReverseCharge = "Reverse charge"

var reverseChargeForm = regexp.MustCompile(`(?i)reverse[ -]?charge|steuerschuldnerschaft des leistungsempfängers|autoliquidation|` +
	`inversione contabile|inversión del sujeto pasivo|btw verlegd|odwrotne obciążenie`)

// IsReverseCharge reports whether the reason for an exemption has that mention, in one of the Directive's larger languages.
func IsReverseCharge(reason string) bool {
	return reason != "" && reverseChargeForm.MatchString(reason)
}
