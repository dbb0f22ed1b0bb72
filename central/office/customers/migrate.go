package customers

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/fault"
	"meridian/central/office/customers/normal"
	"meridian/central/office/db"
	"meridian/central/store"
)

// ReadPersonal reads another system's cells. It leaves out what is invalid, and returns the faults, which quote no value.
func ReadPersonal(phone, email, address, documentNumber, taxNumber string) (p Personal, faults []*fault.Error) {
	read := func(f Fields) {
		var c fault.Collector
		var one Personal
		if f.applyPersonal(&c, &one); c.Err() == nil {
			p.add(one)
		} else {
			faults = append(faults, fault.List(c.Err())...)
		}
	}
	for _, value := range cell(phone) {
		read(Fields{Phones: &[]string{value}})
	}
	for _, value := range cell(email) {
		read(Fields{Emails: &[]string{value}})
	}
	read(Fields{Addresses: &[]Address{{Street: strings.Join(strings.Fields(address), " ")}}})
	read(Fields{Document: &Document{Number: documentNumber}})
	read(Fields{TaxNumber: &taxNumber})
	return p, faults
}

// add adds contacts and fills empty fields.
func (p *Personal) add(more Personal) {
	p.Phones, p.Emails, p.Addresses = merge(p.Phones, more.Phones), merge(p.Emails, more.Emails), merge(p.Addresses, more.Addresses)
	p.Document, p.TaxNumber = cmp.Or(p.Document, more.Document), cmp.Or(p.TaxNumber, more.TaxNumber)
}

// Person is a customer with the result of ReadPersonal.
type Person struct {
	ID, Name string
	Personal
	New bool // for AddPersonal: the customer was created in the same transaction
}

// AddPersonal adds personal data to customers that exist. It replaces nothing.
func (s *Service) AddPersonal(ctx context.Context, tx store.Tx, people []Person) error {
	found, err := s.profiles(ctx, tx, db.Column(people, func(p Person) string { return p.ID }))
	if err != nil {
		return err
	}
	var edits []edit
	edited := map[string]bool{}
	for _, person := range people {
		p := found[person.ID]
		switch {
		case p.ErasedAt != nil:
			return errErased("customer", p.ID)
		case person.Empty():
			continue
		case !edited[p.ID]:
			edits, edited[p.ID] = append(edits, edit{p, p.Record, person.New}), true
		}
		p.add(person.Personal)
	}
	if len(edits) == 0 {
		return nil
	}
	return s.save(ctx, tx, edits...)
}

// Mark is a normalised value by which two records may be of one customer.
type Mark struct{ Kind, Value string }

// Marks lists the marks, the strongest first. Their kinds are document, tax_id, phone and email. A phone counts by its
// last nine digits, so that national and international notation agree.
func (p *Personal) Marks() (out []Mark) {
	add := func(kind, value string) {
		if len(value) >= 5 && strings.Trim(value, value[:1]) != "" { // not a placeholder such as 0000000
			out = append(out, Mark{kind, value})
		}
	}
	if p.Document != nil {
		add("document", normal.Code(p.Document.Number))
	}
	add("tax_id", normal.Code(p.TaxNumber))
	for _, phone := range p.Phones {
		add("phone", phone[max(len(phone)-9, 0):])
	}
	for _, email := range p.Emails {
		add("email", strings.ToLower(email))
	}
	return out
}

// Joins reports whether a shared mark makes two records likely duplicates. Strangers can share a contact, so their
// names must then share a word too.
func (m Mark) Joins(name, other string) bool {
	words := normal.Words(other)
	return m.Kind == "document" || m.Kind == "tax_id" || slices.ContainsFunc(normal.Words(name), func(w string) bool { return slices.Contains(words, w) })
}

// Match is a stored customer who may be a Person.
type Match struct{ ID, Name, By string }

// Matches finds the likely duplicates of people among the stored customers, by Person.ID.
func (s *Service) Matches(ctx context.Context, tx store.Tx, people []Person) (out map[string][]Match, err error) {
	var terms []term
	byID := make(map[string]*Person, len(people))
	for i := range people {
		p := &people[i]
		byID[p.ID] = p
		if terms, err = s.appendMarks(terms, &Record{ID: p.ID, Personal: p.Personal}); err != nil {
			return nil, err
		}
	}
	type pair struct{ Person, Customer string }
	pairs, err := db.PerKey[pair](ctx, tx, "match search terms",
		`SELECT ?::TEXT AS person, customer FROM customer_terms WHERE word = ? AND other = ? ORDER BY customer LIMIT 5`,
		db.Column(terms, func(t term) []any { return []any{t.Customer, t.Word, t.Other} }))
	if err != nil {
		return nil, err
	}
	slices.SortFunc(pairs, func(a, b pair) int {
		return cmp.Or(cmp.Compare(a.Person, b.Person), cmp.Compare(a.Customer, b.Customer))
	})
	pairs = slices.Compact(pairs)
	found, err := s.profiles(ctx, tx, db.Column(pairs, func(p pair) string { return p.Customer }))
	if err != nil {
		return nil, err
	}
	out = map[string][]Match{}
	for _, p := range pairs {
		person, stored := byID[p.Person], found[p.Customer]
		for _, mark := range person.Marks() {
			if slices.Contains(stored.Marks(), mark) && mark.Joins(person.Name, stored.Name) {
				out[p.Person] = append(out[p.Person], Match{stored.ID, stored.Name, mark.Kind})
				break
			}
		}
	}
	return out, nil
}
