package records

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/feature"
)

// importBase is the customer base as the subscriber import uses it.
type importBase struct{ s *Service }

// ImportBase gives an import outside a server the customer base. It uses only env's data key.
func ImportBase(env *feature.Env) imports.Base { return importBase{&Service{env: env}} }

// cell splits a cell that holds several values.
func cell(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ';' || r == '\n' })
}

// CheckContact implements imports.Base.
func (b importBase) CheckContact(c *fault.Collector, contact imports.Contact) {
	phones(c, "phone", cell(contact.Phone))
	emails(c, "email", cell(contact.Email))
	c.Add(b.s.env.DataKey.Err())
}

// Insert implements imports.Base. It writes each row once, already indexed and numbered.
func (b importBase) Insert(ctx context.Context, tx store.Tx, customers []accounts.Customer, opened []accounts.Account) error {
	if len(opened) == 0 {
		return nil
	}
	if err := refuseMerged(ctx, tx, db.Column(opened, func(a accounts.Account) string { return a.Customer }),
		db.Column(customers, func(c accounts.Customer) string { return c.ID })); err != nil {
		return err
	}
	if err := corerows.InsertIndexedCustomers(ctx, tx, customers); err != nil {
		return err
	}
	var terms []term
	for _, c := range customers {
		terms = appendNameTerms(terms, c.ID, c.Name)
	}
	if err := insertTerms(ctx, tx, terms, ""); err != nil {
		return err
	}
	numbers, err := newNumbers(ctx, tx, len(opened))
	if err != nil {
		return err
	}
	return corerows.InsertNumberedAccounts(ctx, tx, opened, numbers)
}

// AddContacts implements imports.Base. A customer keeps the first maxContacts of each kind.
func (b importBase) AddContacts(ctx context.Context, tx store.Tx, contacts []imports.Contact) error {
	found, err := b.s.profiles(ctx, tx, db.Column(contacts, func(c imports.Contact) string { return c.Customer }))
	if err != nil {
		return err
	}
	var edits []edit
	var faults fault.Collector
	edited := map[string]bool{}
	for _, c := range contacts {
		p := found[c.Customer]
		if p.CheckOpen("") != nil || (c.Repeated && p.wrappedKey != nil) {
			continue
		}
		if !edited[p.ID] {
			edits, edited[p.ID] = append(edits, edit{p, p.Record, c.New}), true
		}
		p.Phones, p.Emails = merge(p.Phones, phones(&faults, "phone", cell(c.Phone))), merge(p.Emails, emails(&faults, "email", cell(c.Email)))
	}
	if err := faults.Err(); err != nil || len(edits) == 0 {
		return err
	}
	return b.s.save(ctx, tx, edits...)
}

func merge[T comparable](have, more []T) []T {
	have = slices.Clone(have)
	for _, value := range more {
		if len(have) < maxContacts && !slices.Contains(have, value) {
			have = append(have, value)
		}
	}
	return have
}

// FieldCheck returns the check of a row's own fields. Package imports finds this method and AddFields by their names.
func (b importBase) FieldCheck(ctx context.Context, tx store.Tx) (func(*fault.Collector, map[string]string), error) {
	all, err := ownfields.Load(ctx, tx)
	return func(c *fault.Collector, cells map[string]string) {
		if v := all.Apply(c, ownfields.Values{}, cells); len(v.Personal) > 0 {
			c.Add(b.s.env.DataKey.Err())
		}
	}, err
}

// AddFields stores checked values. It replaces none, so that a repeated import undoes no correction.
func (b importBase) AddFields(ctx context.Context, tx store.Tx, rows []imports.FieldValues) error {
	all, err := ownfields.Load(ctx, tx)
	if err != nil {
		return err
	}
	people, err := b.s.profiles(ctx, tx, db.Column(rows, func(r imports.FieldValues) string { return r.Customer }))
	if err != nil {
		return err
	}
	var c fault.Collector
	edits, cells := map[string]edit{}, map[string]map[string]string{}
	ofCustomers, ofServices := all.Of(ownfields.Customer), all.Of(ownfields.Service)
	for _, r := range rows {
		p := people[r.Customer]
		if p.CheckOpen("") != nil {
			continue
		}
		cells[r.Subscription] = r.Values
		v := ofCustomers.Fill(&c, p.ownValues(), r.Values)
		if _, edited := edits[p.ID]; !edited && !reflect.DeepEqual(v, p.ownValues()) {
			edits[p.ID] = editOf(p)
		}
		p.Own, p.OwnPersonal = v.Plain, v.Personal
	}
	services, err := b.s.readServiceFields(ctx, tx, slices.Collect(maps.Keys(cells)))
	if err != nil {
		return err
	}
	for i, f := range services {
		services[i].values = ofServices.Fill(&c, f.values, cells[f.id])
	}
	if err := c.Err(); err != nil {
		return err
	}
	if err := b.s.save(ctx, tx, slices.Collect(maps.Values(edits))...); err != nil {
		return err
	}
	return b.s.saveServiceFields(ctx, tx, services...)
}
