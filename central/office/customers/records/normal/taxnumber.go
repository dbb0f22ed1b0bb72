package normal

import (
	"slices"
	"strings"
)

// This file compares tax numbers, which people write with or without their country's prefix.

// vatPrefixes are those of the EU's VAT numbers, and of other countries that write one. A longer prefix comes first.
var vatPrefixes = strings.Fields(`at be bg cy cz de dk ee el es fi fr gr hr hu ie it lt lu lv mt nl pl pt ro se si sk xi
	che ch gb is no al ba me mk rs tr by kz md ru ua ae bh om sa`)

// TaxNumberForms lists the notations that may mean the same taxpayer, as Code writes them. The number's own is the first.
// A number with a prefix has one more, without it. A number without a prefix has one for each country.
func TaxNumberForms(number string) []string {
	code := Code(number)
	for _, prefix := range vatPrefixes {
		if rest, ok := strings.CutPrefix(code, prefix); ok && isNational(rest) {
			return []string{code, rest}
		}
	}
	forms := []string{code}
	if isNational(code) {
		for _, prefix := range vatPrefixes {
			forms = append(forms, prefix+code)
		}
	}
	return forms
}

// isNational reports whether a code can follow a prefix. It may begin with one letter, as in Austria and Spain.
func isNational(code string) bool {
	const shortest = 5
	return len(code) >= shortest && strings.ContainsAny(code[:2], "0123456789")
}

// SameTaxNumber reports whether two numbers are equal, apart from punctuation and a prefix that only one of them has.
func SameTaxNumber(a, b string) bool { return slices.Contains(TaxNumberForms(a), Code(b)) }
