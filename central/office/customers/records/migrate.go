package records

import (
	"cmp"
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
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
	Language string // for AddPersonal: a language tag
	New      bool   // for AddPersonal: the customer was created in the same transaction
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
		case p.CheckOpen("customer") != nil:
			return p.CheckOpen("customer")
		case person.Empty() && person.Language == "":
			continue
		case !edited[p.ID]:
			edits, edited[p.ID] = append(edits, edit{p, p.Record, person.New}), true
		}
		p.add(person.Personal)
		p.Language = cmp.Or(p.Language, person.Language)
	}
	if len(edits) == 0 {
		return nil
	}
	return s.save(ctx, tx, edits...)
}
