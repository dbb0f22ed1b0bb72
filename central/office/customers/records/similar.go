package records

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/customers/records/normal"
)

// maxSimilar is how many customers one value of Similar finds.
const maxSimilar = 20

// Similar finds the customers of all regions who share a document, tax number, phone, e-mail address or name with a
// person. It returns the names of the matching fields, in that order, by customer id.
func (s *Service) Similar(ctx context.Context, tx store.Tx, name string, p *Personal) (map[string][]string, error) {
	err := s.env.DataKey.Err()
	found, h := map[string][]string{}, hasher{s: s}
	find := func(field string, run func(x *search) error) {
		x := &search{s: s, tx: tx, filter: &customerFilter{}, want: maxSimilar, matchedBy: map[string]string{}}
		if err == nil {
			err = run(x)
		}
		for _, id := range x.found[:min(len(x.found), maxSimilar)] {
			found[id] = slices.Compact(append(found[id], field))
		}
	}
	exact := func(field string, words ...string) {
		find(field, func(x *search) error { return x.byPairs(ctx, field, words, "", nil) })
	}
	if p.Document != nil {
		exact("document", h.code(p.Document.Number))
	}
	if p.TaxNumber != "" {
		exact("tax_number", h.taxForms(p.TaxNumber)...)
	}
	for _, phone := range p.Phones {
		if digits, _ := normal.Digits(phone); len(digits) >= normal.MaxTail {
			word, other := h.phone(digits)
			find("phone", func(x *search) error {
				return x.byPairs(ctx, "phone", []string{word}, other, func(ids []string) ([]string, error) { return x.withPhone(ctx, digits, ids) })
			})
		}
	}
	for _, email := range p.Emails {
		exact("email", h.email(email))
	}
	if name != ErasedName {
		find("name", func(x *search) error { return x.byName(ctx, name) })
	}
	return found, err
}
