package taxdoc

import (
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"meridian/internal/pure/money"
)

// countries lists the countries that have rules of their own.
var countries = sync.OnceValue(func() []Country {
	return []Country{russia(), saudiArabia(), emirates(), bahrain(), oman()}
})

// Country describes the tax documents of the sellers in one country. Every field but Code may be left out.
type Country struct {
	Code     string   // ISO 3166-1 alpha-2
	Aliases  []string // what people write in addresses besides its usual names, in lower case
	Language string   // the default language of invoices

	TaxID      Number
	BranchCode Number // a second number, of a company's place of business
	// DomesticBank says that transfers name a bank code and a correspondent account in place of an IBAN.
	DomesticBank bool
	StreetLast   bool // addresses run from the country to the street

	Forms           []Form
	Currency        money.Currency // the only one in which the forms may be issued
	UTCOffset       time.Duration  // of the time of issue that the forms state
	SimplifiedBelow money.Amount   // the limit of a simplified invoice, without tax; 0 for none
	QRCode          bool           // the tax invoice has a QR code in ZATCA's format

	// SellerLacks and BuyerLacks return missing fields. The seller's name and address, and that tax numbers are valid,
	// are checked for every country with forms.
	SellerLacks func(seller *Party) []string
	BuyerLacks  func(c Country, f *Facts) []string
	// Additions returns what the plain invoice adds when it is in Language.
	Additions func(f *Facts, total money.Amount) Additions
}

// Number is a kind of registration number.
type Number struct {
	Label   string                    // in English, for a page to translate
	Rule    string                    // the error for an invalid one
	Matches func(compact string) bool // nil if the country has no such rule
}

// Valid reports whether a number, as somebody typed it, follows the rule.
func (n Number) Valid(number string) bool { return n.Matches == nil || n.Matches(Compact(number)) }

// Form is a national document that is made from an invoice or a note. Package layout draws it.
type Form struct {
	ID               string
	Title, NoteTitle string   // in English, for a page to translate
	Languages        []string // the first is the file's; lines are in the invoice's language if listed, or else in the last
	OnlyTaxed        bool     // it exists only if a line is within the scope of VAT
	Replaces         bool     // it is sent in place of the plain invoice, and not beside it
}

// Additions are a country's details on the plain invoice.
type Additions struct {
	Title             string // replaces that of an invoice or a pro-forma invoice
	PayeeLabel, Payee string // the first row of the payment details
	Footnotes         []string
}

// Of returns a country's rules, which are empty for a country that has none.
func Of(code string) Country {
	for _, c := range countries() {
		if c.Code == code {
			return c
		}
	}
	return Country{Code: code}
}

// OfBranchCode returns the country of a customer's branch code: the first whose rule it follows, or else the first that
// has such codes. The address cannot decide, because most name no country.
func OfBranchCode(code string) Country {
	with := slices.DeleteFunc(slices.Clone(countries()), func(c Country) bool { return c.BranchCode.Matches == nil })
	at := slices.IndexFunc(with, func(c Country) bool { return c.BranchCode.Valid(code) })
	return with[max(at, 0)]
}

// FormOf returns the national form with an id, or else an empty one.
func FormOf(id string) Form {
	for _, c := range countries() {
		if at := slices.IndexFunc(c.Forms, func(f Form) bool { return f.ID == id }); at >= 0 {
			return c.Forms[at]
		}
	}
	return Form{}
}

// FormIDs lists the plain invoice and all national forms.
func FormIDs() []string {
	ids := []string{Invoice}
	for _, c := range countries() {
		for _, f := range c.Forms {
			if !slices.Contains(ids, f.ID) {
				ids = append(ids, f.ID)
			}
		}
	}
	return ids
}

// countryCodes has the ISO 3166-1 alpha-2 codes, by code and by name in lower case.
var countryCodes = sync.OnceValue(func() map[string]string {
	codes := map[string]string{}
	for _, c := range countries() {
		for _, alias := range c.Aliases {
			codes[alias] = c.Code
		}
	}
	for a := 'A'; a <= 'Z'; a++ {
		for b := 'A'; b <= 'Z'; b++ {
			region, err := language.ParseRegion(string([]rune{a, b}))
			if region = region.Canonicalize(); err != nil || !region.IsCountry() {
				continue
			}
			for _, name := range []string{string([]rune{a, b}), region.ISO3(), display.English.Regions().Name(region),
				display.Russian.Regions().Name(region), display.Arabic.Regions().Name(region)} {
				if name != "" {
					codes[strings.ToLower(name)] = region.String()
				}
			}
		}
	}
	return codes
})

// CountryCode reads the free text of a customer's address. It returns "" for an unknown country.
func CountryCode(text string) string {
	return countryCodes()[strings.ToLower(strings.Join(strings.Fields(text), " "))]
}
