package entities

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/language"

	"meridian/central/base/fault"
	"meridian/internal/format/taxdoc"
)

var (
	idForm     = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,15}$`)
	ibanForm   = regexp.MustCompile(`^[A-Z]{2}[0-9]{2}[A-Z0-9]{11,30}$`)
	bicForm    = regexp.MustCompile(`^[A-Z0-9]{4}[A-Z]{2}[A-Z0-9]{2}([A-Z0-9]{3})?$`)
	emailForm  = regexp.MustCompile(`^[^@\s]+@[^@\s]+\.[^@\s]+$`)
	prefixForm = regexp.MustCompile(`^([\pL0-9/._-]|\{year\})*$`)
)

// compact is how bank codes are stored: in capitals, without spaces.
func compact(text string) string { return strings.ToUpper(strings.Join(strings.Fields(text), "")) }

// normalise trims an entity's texts, and reports everything that is wrong with them.
func (e *Entity) normalise() error {
	var c fault.Collector
	a, b := &e.Address, &e.Bank
	e.Footer = strings.TrimSpace(strings.ReplaceAll(e.Footer, "\r\n", "\n"))
	c.Need(!strings.ContainsFunc(strings.ReplaceAll(e.Footer, "\n", ""), unicode.IsControl), "footer", "", "it has a control character", "")
	for _, f := range []struct {
		name string
		text *string
	}{
		{"name", &e.Name}, {"trading_name", &e.TradingName}, {"tax_id", &e.TaxID},
		{"tax_branch_code", &e.TaxBranchCode}, {"registration_id", &e.RegistrationID},
		{"phone", &e.Phone}, {"email", &e.Email}, {"website", &e.Website}, {"address.street", &a.Street}, {"address.district", &a.District},
		{"address.city", &a.City}, {"address.postcode", &a.Postcode}, {"address.province", &a.Province}, {"bank.name", &b.Name}, {"bank.account", &b.Account},
	} {
		*f.text = strings.TrimSpace(*f.text)
		c.Need(!strings.ContainsFunc(*f.text, unicode.IsControl), f.name, *f.text, "it has a control character", "write it on one line")
	}
	a.Country = compact(a.Country)
	c.Need(e.Name != "", "name", "", "this field is required", "fill it in")
	c.Need(a.Country == "" || isCountry(a.Country), "address.country", a.Country, "not a country code", "use two letters of ISO 3166, such as DE")
	c.Need(e.Email == "" || emailForm.MatchString(e.Email), "email", e.Email, "not an e-mail address", "")
	e.checkTaxNumbers(&c)
	b.normalise(&c)
	return c.Err()
}

// checkTaxNumbers checks the numbers that are given, in a country that has its own tax documents.
func (e *Entity) checkTaxNumbers(c *fault.Collector) {
	const typo = "check it for a typing error"
	country := taxdoc.Of(e.Address.Country)
	if e.TaxID != "" && country.TaxID.Matches != nil {
		c.Need(country.TaxID.Valid(e.TaxID), "tax_id", e.TaxID, country.TaxID.Rule, typo)
		e.TaxID = taxdoc.Compact(e.TaxID)
	}
	if e.TaxBranchCode != "" && country.BranchCode.Matches != nil {
		c.Need(country.BranchCode.Valid(e.TaxBranchCode), "tax_branch_code", e.TaxBranchCode, country.BranchCode.Rule, typo)
		e.TaxBranchCode = taxdoc.Compact(e.TaxBranchCode)
	}
}

func isCountry(code string) bool {
	region, err := language.ParseRegion(code)
	return len(code) == 2 && err == nil && region.IsCountry() && region.Canonicalize().String() == code && code != "UK"
}

func (b *EntityBank) normalise(c *fault.Collector) {
	const typo = "check it for a typing error"
	b.IBAN, b.BIC, b.BIK, b.CorrespondentAccount = compact(b.IBAN), compact(b.BIC), compact(b.BIK), compact(b.CorrespondentAccount)
	c.Need(b.IBAN == "" || validIBAN(b.IBAN), "bank.iban", b.IBAN, "not a valid IBAN", typo)
	c.Need(b.BIC == "" || bicForm.MatchString(b.BIC), "bank.bic", b.BIC, "a BIC has 8 or 11 letters and digits", typo)
	if b.BIK == "" && b.CorrespondentAccount == "" {
		return
	}
	if !isDigits(b.BIK, 9) {
		c.Need(false, "bank.bik", b.BIK, "a BIK has 9 digits", typo)
		return
	}
	const mismatch = "the account must have 20 digits that match the BIK"
	b.Account = compact(b.Account)
	c.Need(validRussianAccount(b.BIK[6:], b.Account), "bank.account", b.Account, mismatch, typo)
	c.Need(validRussianAccount("0"+b.BIK[4:6], b.CorrespondentAccount), "bank.correspondent_account", b.CorrespondentAccount, mismatch, typo)
}

func isDigits(text string, n int) bool {
	return len(text) == n && strings.Trim(text, "0123456789") == ""
}

// validIBAN checks the form and the check digits (ISO 13616, mod 97).
func validIBAN(iban string) bool {
	if !ibanForm.MatchString(iban) {
		return false
	}
	rest := 0
	for _, r := range iban[4:] + iban[:4] {
		if r <= '9' {
			rest = (rest*10 + int(r-'0')) % 97
		} else {
			rest = (rest*100 + int(r-'A') + 10) % 97
		}
	}
	return rest == 1
}

// validRussianAccount checks the Bank of Russia's control key: with three digits of the BIK in front and the weights
// 7, 1, 3, the digits sum to a multiple of ten.
func validRussianAccount(bank, account string) bool {
	if !isDigits(account, 20) {
		return false
	}
	total := 0
	for i, r := range bank + account {
		total += int(r-'0') * [...]int{7, 1, 3}[i%3]
	}
	return total%10 == 0
}

// Limits of a series.
const (
	maxPrefix = 30
	maxNumber = 999_999_999_999
)

func (s NumberSeries) validate() error {
	var c fault.Collector
	c.Need(prefixForm.MatchString(s.Prefix) && len([]rune(s.Prefix)) <= maxPrefix, "prefix", s.Prefix,
		"not a valid prefix", "use up to 30 letters, digits and the signs - / . _")
	c.Need(s.First >= 1 && s.First <= maxNumber, "first", fmt.Sprint(s.First), "not a valid number", "use a whole number of up to 12 digits, from 1")
	return c.Err()
}

// mayCollide reports whether two prefixes could give the same number, in any letter case. A number ends in digits, so
// only what comes before the last digits tells series apart.
func mayCollide(a, b string) bool {
	const anyDigit = '?'
	stem := func(prefix string) []rune {
		return []rune(strings.TrimRight(strings.ToUpper(strings.ReplaceAll(prefix, yearMark, "????")), "?0123456789"))
	}
	x, y := stem(a), stem(b)
	if len(x) != len(y) {
		return false
	}
	for i := range x {
		if x[i] != y[i] && (x[i] != anyDigit || !unicode.IsDigit(y[i])) && (y[i] != anyDigit || !unicode.IsDigit(x[i])) {
			return false
		}
	}
	return true
}
