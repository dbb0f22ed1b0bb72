// Package payref finds accounts by the references that payers give: their bank accounts, their logins, and the invoice
// and contract numbers of an acquired branch's old system. Staff search, terminals and bank statements share it.
package payref

import (
	"encoding/hex"
	"regexp"
	"slices"
	"strings"

	"meridian/central/base/datakey"
	"meridian/central/office/customers/records/normal"
)

var iban = regexp.MustCompile(`^[a-z]{2}\d\d.{11,}`)

// IsBankAccount reports whether a text can be a bank account. A placeholder such as 000000 cannot.
func IsBankAccount(text string) bool {
	const shortest, longest = 5, 34
	code := normal.Code(text)
	return len(code) >= shortest && len(code) <= longest && strings.ContainsAny(code, "123456789")
}

func withoutCountry(bankAccount string) string {
	code := normal.Code(bankAccount)
	if iban.MatchString(code) {
		return code[2:]
	}
	return code
}

// SameBankAccount reports whether two texts are one bank account, with or without an IBAN's country.
func SameBankAccount(a, b string) bool { return withoutCountry(a) == withoutCountry(b) }

// BankKey is the keyed hash of a bank account. It leaves out an IBAN's country, as Polish banks do. It is empty for a
// text that is no bank account, and without a usable key.
func BankKey(key *datakey.Key, bankAccount string) string {
	if !IsBankAccount(bankAccount) {
		return ""
	}
	sum, err := key.Sum("bank", []byte("bank account"), []byte(withoutCountry(bankAccount)))
	if err != nil {
		return ""
	}
	return hex.EncodeToString(sum[:16])
}

var (
	legalForms = strings.Fields("sp z o oo zoo spolka gmbh ag kg co ltd limited llc inc ооо оао зао ао ип")
	umlauts    = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u") // banks write Müller as MUELLER or MULLER
)

func nameWords(name string) (words []string) {
	for _, word := range normal.Words(name) {
		if !slices.Contains(legalForms, word) {
			words = append(words, umlauts.Replace(word))
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// SameName reports whether a payer's name is a customer's, in any order, case and diacritics. If they share at least
// two words, one of them may have more, such as a middle name or the address that some banks append.
func SameName(a, b string) bool {
	short, long := nameWords(a), nameWords(b)
	if len(short) > len(long) {
		short, long = long, short
	}
	if len(short) < 2 {
		return len(short) == 1 && slices.Equal(short, long)
	}
	return !slices.ContainsFunc(short, func(word string) bool { return !slices.Contains(long, word) })
}
