package records

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/language"

	"meridian/central/base/fault"
	"meridian/central/office/customers/records/normal"
	"meridian/internal/format/taxdoc"
)

// Limits of a profile.
const (
	maxContacts = 10 // phones, e-mail addresses or postal addresses
	maxTags     = 20
	maxLabel    = 40 // characters of a tag, credit class or number
	maxLine     = 200
)

// Fields sets the fields of a profile. A field that is left out stays; an empty value removes it.
type Fields struct {
	Phones      *[]string       `doc:"Phone numbers in any notation. The first is the main one."   json:"phones,omitempty"`
	Emails      *[]string       `doc:"E-mail addresses. The first is the main one."                json:"emails,omitempty"`
	Addresses   *[]Address      `json:"addresses,omitempty"`
	Document    *Document       `json:"document,omitempty"`
	TaxNumber   *string         `json:"tax_number,omitempty"`
	Language    *string         `doc:"A language tag such as en, ru or ar."                        json:"language,omitempty"`
	CreditClass *string         `doc:"Your own label for creditworthiness, such as A."             json:"credit_class,omitempty"`
	Tags        *[]string       `json:"tags,omitempty"`
	Consents    map[string]bool `doc:"By purpose: marketing_email, marketing_sms, marketing_calls, data_sharing." json:"consents,omitempty"`
	Parent      *string         `doc:"The company or branch that this customer is a unit of."      json:"parent,omitempty"`
	Unit        *string         `doc:"With a parent: branch (the default) or department."          json:"unit,omitempty"`

	TaxBranchCode *string `doc:"The Russian KPP. With it, tax_number must be a valid INN." json:"tax_branch_code,omitempty"`

	Own map[string]string `doc:"The operator's own fields by key, personal ones too." json:"fields,omitempty"`
}

func (f *Fields) empty() bool { return reflect.ValueOf(*f).IsZero() }

func (f *Fields) personal() bool {
	return f.Phones != nil || f.Emails != nil || f.Addresses != nil || f.Document != nil || f.TaxNumber != nil || f.TaxBranchCode != nil
}

// applyPersonal validates and sets the personal fields. Its faults quote no value.
func (f *Fields) applyPersonal(c *fault.Collector, p *Personal) {
	if f.Phones != nil {
		p.Phones = phones(c, "phones", *f.Phones)
	}
	if f.Emails != nil {
		p.Emails = emails(c, "emails", *f.Emails)
	}
	if f.Addresses != nil {
		p.Addresses = addresses(c, *f.Addresses)
	}
	if f.Document != nil {
		p.Document = document(c, *f.Document)
	}
	if f.TaxNumber != nil {
		p.TaxNumber = code(c, "tax_number", *f.TaxNumber)
	}
	if f.TaxBranchCode != nil {
		p.TaxBranchCode = taxdoc.Compact(*f.TaxBranchCode)
	}
	if (f.TaxNumber != nil || f.TaxBranchCode != nil) && p.TaxBranchCode != "" {
		const typo = "check it for a typing error"
		country := taxdoc.OfBranchCode(p.TaxBranchCode)
		c.Need(country.BranchCode.Valid(p.TaxBranchCode), "tax_branch_code", "", country.BranchCode.Rule, typo)
		c.Need(p.TaxNumber == "" || country.TaxID.Valid(p.TaxNumber), "tax_number", "", country.TaxID.Rule, typo)
	}
}

// applyDetails validates and sets the other fields, except for the parent.
func (f *Fields) applyDetails(c *fault.Collector, d *Details, by string, now time.Time) {
	if f.Language != nil {
		if d.Language = text(c, "language", *f.Language, maxLabel); d.Language != "" {
			tag, err := language.Parse(d.Language)
			c.Need(err == nil, "language", d.Language, "not a language code", "write a code such as en, ru or ar")
			d.Language = tag.String()
		}
	}
	if f.CreditClass != nil {
		d.CreditClass = text(c, "credit_class", *f.CreditClass, maxLabel)
	}
	if f.Tags != nil {
		d.Tags = list(c, "tags", *f.Tags, maxTags, func(_ int, tag string) string {
			c.Need(!strings.Contains(tag, ","), "tags", tag, "a tag cannot contain a comma", "make two tags of it")
			return foldTag(text(c, "tags", tag, maxLabel))
		})
	}
	if f.Unit != nil {
		d.Unit = *f.Unit
	}
	d.Consents = slices.Clone(d.Consents)
	for _, purpose := range slices.Sorted(maps.Keys(f.Consents)) {
		consent := Consent{Purpose: choice(c, "consents", purpose, Purposes()), Given: f.Consents[purpose], At: now.UTC(), By: by}
		switch i := slices.IndexFunc(d.Consents, func(x Consent) bool { return x.Purpose == purpose }); {
		case i < 0:
			d.Consents = append(d.Consents, consent)
		case d.Consents[i].Given != consent.Given:
			d.Consents[i] = consent
		}
	}
}

func foldTag(tag string) string { return strings.ToLower(strings.TrimSpace(tag)) }

// list cleans each value, and drops empty and repeated ones.
func list[T comparable](c *fault.Collector, field string, in []T, most int, clean func(int, T) T) []T {
	if len(in) > most {
		c.Add(fault.Bad(field, "", "the list is too long", fmt.Sprintf("give at most %d", most)))
		return nil
	}
	var out []T
	var zero T
	for i, v := range in {
		if v = clean(i, v); v != zero && !slices.Contains(out, v) {
			out = append(out, v)
		}
	}
	return out
}

func contacts(c *fault.Collector, field string, in []string, read func(string) (string, bool), message, remedy string) []string {
	return list(c, field, in, maxContacts, func(_ int, given string) string {
		value, ok := read(given)
		c.Need(ok || strings.TrimSpace(given) == "", field, "", message, remedy)
		return value
	})
}

func phones(c *fault.Collector, field string, in []string) []string {
	return contacts(c, field, in, normal.Phone, "not a phone number", "write 5 to 15 digits, such as +44 7700 900123")
}

func emails(c *fault.Collector, field string, in []string) []string {
	return contacts(c, field, in, normal.Email, "not an e-mail address", "write an address such as ann@example.com")
}

func addresses(c *fault.Collector, in []Address) []Address {
	return list(c, "addresses", in, maxContacts, func(i int, a Address) Address {
		field := fmt.Sprintf("addresses[%d].", i)
		out := Address{
			Street: text(c, field+"street", a.Street, maxLine), City: text(c, field+"city", a.City, maxLine),
			Postcode: text(c, field+"postcode", a.Postcode, maxLabel), Country: text(c, field+"country", a.Country, maxLine),
		}
		if out != (Address{}) {
			out.Kind = choice(c, field+"kind", cmp.Or(a.Kind, "home"), AddressKinds())
		}
		return out
	})
}

func document(c *fault.Collector, in Document) *Document {
	d := Document{
		Number: code(c, "document.number", in.Number), IssuedBy: text(c, "document.issued_by", in.IssuedBy, maxLine),
		IssuedOn: date(c, "document.issued_on", in.IssuedOn), ExpiresOn: date(c, "document.expires_on", in.ExpiresOn),
	}
	if d == (Document{}) {
		return nil
	}
	c.Need(d.Number != "", "document.number", "", "this field is required", "fill it in")
	c.Need(d.ExpiresOn == "" || d.ExpiresOn >= d.IssuedOn, "document.expires_on", "", "the document expires before it was issued", "check both dates")
	d.Kind = choice(c, "document.kind", cmp.Or(in.Kind, "passport"), DocumentKinds())
	return &d
}

func text(c *fault.Collector, field, s string, most int) string {
	s = strings.TrimSpace(s)
	c.Need(utf8.RuneCountInString(s) <= most, field, "", "the text is too long", fmt.Sprintf("use at most %d characters", most))
	c.Need(!strings.ContainsFunc(s, unicode.IsControl), field, "", "the text contains a control character", "write it on one line")
	c.Need(!strings.Contains(s, "•••"), field, "", "this is a masked value", "write the whole value, or leave the field out")
	return s
}

func code(c *fault.Collector, field, s string) string {
	s = text(c, field, s, maxLabel)
	c.Need(s == "" || normal.Code(s) != "", field, "", "the number has no letter or digit", "write the number, or leave the field empty")
	return s
}

func date(c *fault.Collector, field, s string) string {
	_, err := time.Parse(time.DateOnly, s)
	c.Need(s == "" || err == nil, field, "", "not a date", "write a date such as 2027-01-31")
	return s
}

func choice(c *fault.Collector, field, value string, choices []string) string {
	c.Need(slices.Contains(choices, value), field, value, "the value is not one of the choices", "use one of "+strings.Join(choices, ", "))
	return value
}
