package branches

import (
	"cmp"
	"context"
	"hash/maphash"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/takeover/merging"
)

// maxNamesakes is how many earlier customers with the same name and number an address is compared with.
const maxNamesakes = 20

// seenCustomers indexes the customers of a package for the rule of records.Person.Resembles. It keeps hashes of their
// marks, so that a large package fits into memory.
type seenCustomers struct {
	seed  maphash.Seed
	first map[uint64]*seenCustomer
}

type seenCustomer struct {
	id, name, street, flat string
	namesake               *seenCustomer // an earlier one with the same name and number
}

func newSeenCustomers() *seenCustomers {
	return &seenCustomers{maphash.MakeSeed(), map[uint64]*seenCustomer{}}
}

// add indexes a customer, and returns an earlier one who may be the same, if there is any.
func (s *seenCustomers) add(p *records.Person) (match records.Match) {
	self := &seenCustomer{id: strings.Clone(p.ID), name: strings.Clone(p.Name)}
	for _, mark := range p.Marks() {
		forms := []string{mark.Value}
		if mark.Kind == "tax_id" {
			forms = normal.TaxNumberForms(mark.Value)
		}
		for _, form := range forms {
			other := s.first[maphash.Comparable(s.seed, records.Mark{Kind: mark.Kind, Value: form})]
			if other != nil && match.ID == "" && other.id != p.ID && mark.Joins(p.Name, other.name) {
				match = records.Match{ID: other.id, Name: other.name, By: mark.Kind}
			}
		}
		if hash := maphash.Comparable(s.seed, mark); s.first[hash] == nil {
			s.first[hash] = self
		}
	}
	if len(p.Addresses) == 0 {
		return match
	}
	self.street = strings.Clone(p.Addresses[0].Street)
	address := normal.ReadAddress(self.street)
	self.flat = address.Flat
	house := cmp.Or(address.StreetNumbers()...)
	hash := maphash.Comparable(s.seed, records.Mark{Kind: records.NameKey(p.Name), Value: house})
	self.namesake, s.first[hash] = s.first[hash], self
	for other, n := self.namesake, 0; other != nil && n < maxNamesakes && match.ID == ""; other, n = other.namesake, n+1 {
		if self.flat != "" && other.flat != "" && self.flat != other.flat { // Resembles says the same, far more slowly
			continue
		}
		resident := records.Person{Name: other.name, Personal: records.Personal{Addresses: []records.Address{{Street: other.street}}}}
		if by := p.Resembles(&resident); by != "" && other.id != p.ID {
			match = records.Match{ID: other.id, Name: other.name, By: by}
		}
	}
	return match
}

// followDecisions notes who was decided to be different, and follows the stored customers that were merged since the map.
func (l *loader) followDecisions(ctx context.Context, tx store.Tx, duplicates []Duplicate, decided map[string]decision) error {
	survivors, err := records.Survivors(ctx, tx, db.Column(duplicates, func(d Duplicate) string { return d.Other }))
	l.apart = map[string][]*Duplicate{}
	for i := range duplicates {
		d := &duplicates[i]
		if d.Existing {
			d.Other = cmp.Or(survivors[d.Other], d.Other)
		}
		if decided[d.Key].Value != Different {
			continue
		}
		if l.apart[d.Customer] = append(l.apart[d.Customer], d); !d.Existing {
			l.apart[d.Other] = append(l.apart[d.Other], d)
		}
	}
	return err
}

// customerID returns the id in Meridian that an old customer has, or gets in this wave. It is empty for one without
// an account.
func (l *loader) customerID(old string) string {
	id := cmp.Or(l.past.owners[old], l.customerOf[l.root(old)])
	if id == "" && len(l.owned[old]) > 0 {
		return l.id("c", int(l.owned[old][0]))
	}
	return id
}

// keepApart carries over the decisions that customers are different, so that staff are not asked again.
func (l *loader) keepApart(ctx context.Context, tx store.Tx, units []unit) error {
	var pairs []merging.CustomerPair
	for i := range units {
		for _, d := range l.apart[units[i].Customer] {
			pair := merging.CustomerPair{Customer: l.customerID(d.Customer), Other: d.Other}
			if !d.Existing {
				pair.Other = l.customerID(d.Other)
			}
			if pair.Customer != "" && pair.Other != "" {
				pairs = append(pairs, pair)
			}
		}
	}
	return merging.MarkDifferent(ctx, tx, pairs...)
}
