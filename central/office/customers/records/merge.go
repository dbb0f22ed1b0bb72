package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
)

// A merge leaves the duplicate as an empty record that names the survivor, so its id stays valid in messages, jobs and
// other systems. The record keeps its key, which opens the texts that were sealed with it, until the survivor is erased.

// notMergedSQL is a condition on the customer c.
const notMergedSQL = `(c.name <> '` + MergedName + `' OR NOT EXISTS (SELECT 1 FROM customer_merges AS m WHERE m.customer = c.id))`

// CheckOpen refuses a customer who was erased, or merged into another. The fault names field.
func (r *Record) CheckOpen(field string) error {
	switch {
	case r.ErasedAt != nil:
		return errErased(field, r.ID)
	case r.MergedInto != "":
		return errMerged(field, r.ID)
	}
	return nil
}

func errMerged(field, id string) error {
	return fault.New(fault.Conflict, field, id, "the record was merged into another customer", "use that customer, whom a search for this id finds")
}

// Survivors returns, for those of the records that were merged, the customer who has their accounts now.
func Survivors(ctx context.Context, tx store.Tx, ids []string) (map[string]string, error) {
	out := map[string]string{}
	if len(ids) == 0 {
		return out, nil
	}
	rows, err := db.Rows[struct{ Customer, Survivor string }](ctx, tx, "read merges", `SELECT customer, survivor
		FROM customer_merges WHERE customer = ANY($1::TEXT[])`, ids)
	for _, r := range rows {
		out[r.Customer] = r.Survivor
	}
	return out, err
}

// refuseMerged refuses merged records as the owners of new accounts. Those in fresh need no query.
func refuseMerged(ctx context.Context, tx store.Tx, owners, fresh []string) error {
	unknown := make(map[string]bool, len(owners))
	for _, id := range owners {
		unknown[id] = true
	}
	for _, id := range fresh {
		delete(unknown, id)
	}
	merged, err := Survivors(ctx, tx, slices.Collect(maps.Keys(unknown)))
	if len(merged) > 0 {
		return errMerged("customer", slices.Min(slices.Collect(maps.Keys(merged))))
	}
	return err
}

// mergedInto reads the records that were merged into a customer.
func (s *Service) mergedInto(ctx context.Context, tx store.Tx, customer string) (map[string]*profile, error) {
	ids, err := db.Values[string](ctx, tx, "list merged records", `SELECT customer FROM customer_merges WHERE survivor = $1`, customer)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	return s.profiles(ctx, tx, ids)
}

// openMerged opens a text that came to a customer in a merge.
func (s *Service) openMerged(ctx context.Context, tx store.Tx, customer, label string, text []byte) ([]byte, error) {
	merged, err := s.mergedInto(ctx, tx, customer)
	for _, p := range merged {
		aead, err := s.cipherOf(p)
		if err != nil {
			return nil, err
		}
		if plain, err := aead.Open(nil, nil, text, []byte(label)); err == nil {
			return plain, nil
		}
	}
	return nil, cmp.Or(err, errors.New("none of the customer's keys fits"))
}

// wipeMerged erases the records that were merged into a customer: their keys, and the copies of their names.
func (s *Service) wipeMerged(ctx context.Context, tx store.Tx, customer string) error {
	merged, err := s.mergedInto(ctx, tx, customer)
	for _, id := range slices.Sorted(maps.Keys(merged)) {
		if p := merged[id]; err == nil && p.ErasedAt == nil {
			_, err = s.wipe(ctx, tx, access.Principal{}, p, nil)
		}
	}
	return err
}

// Merger is a merge that has passed its checks. It is valid in their transaction.
type Merger struct {
	// From is the duplicate, Into the customer who stays, and Result that customer afterwards. All are masked.
	From, Into, Result Record

	s        *Service
	from, to edit
}

// PlanMerge checks that the user may merge a duplicate into a customer. Its faults name the fields id and into.
func (s *Service) PlanMerge(ctx context.Context, tx store.Tx, user access.Principal, duplicate, into string) (*Merger, error) {
	if duplicate == into {
		return nil, fault.Bad("into", into, "a customer cannot be merged with themselves", "choose another customer")
	}
	from, err := s.mergeable(ctx, tx, user, "id", duplicate)
	if err != nil {
		return nil, err
	}
	to, err := s.mergeable(ctx, tx, user, "into", into)
	if err != nil {
		return nil, err
	}
	units, _, err := subtree(ctx, tx, from.ID)
	if err != nil {
		return nil, err
	}
	if from.Parent != "" || len(units) > 1 {
		return nil, fault.New(fault.Conflict, "id", from.ID, "the duplicate is part of a company's structure",
			"merge in the other direction, or take it out of the structure first")
	}
	m := &Merger{From: from.view(), Into: to.view(), s: s, from: unguardedEditOf(from), to: unguardedEditOf(to)}
	if err := to.absorb(&from.Record); err != nil {
		return nil, err
	}
	m.Result = to.view()
	return m, nil
}

func (s *Service) mergeable(ctx context.Context, tx store.Tx, user access.Principal, field, id string) (*profile, error) {
	p, err := s.profile(ctx, tx, field, id)
	if err != nil {
		return nil, err
	}
	return p, cmp.Or(s.env.DataKey.Err(), NeedAllRegions(ctx, tx, user, field, id), p.CheckOpen(field))
}

func union[T any](have, more []T, same func(a, b T) bool) []T {
	have = slices.Clone(have)
	for _, value := range more {
		if !slices.ContainsFunc(have, func(own T) bool { return same(own, value) }) {
			have = append(have, value)
		}
	}
	return have
}

// Do gives all that belongs to the duplicate to the other customer, and closes the duplicate's record.
func (m *Merger) Do(ctx context.Context, tx store.Tx) error {
	s, from, to := m.s, m.from, m.to
	for _, h := range s.holders {
		if err := h.merge(ctx, tx, from.ID, to.ID); err != nil {
			return fmt.Errorf("merge %s: %w", h.Name, err)
		}
	}
	if err := corerows.MoveAccounts(ctx, tx, from.ID, to.ID); err != nil {
		return err
	}
	if err := corerows.InheritRegions(ctx, tx, from.ID, to.ID); err != nil {
		return err
	}
	if _, err := s.cipherOf(to.profile); err != nil { // OpenTexts takes a customer without a key for an erased one
		return err
	}
	from.Personal, from.Details = Personal{}, Details{}
	if err := s.save(ctx, tx, from, to); err != nil {
		return err
	}
	if to.Segment != to.before.Segment {
		if _, _, err := s.env.Core.Accounts.ChangeCustomerTx(ctx, tx, accounts.CustomerChange{Customer: to.ID, Segment: &to.Segment}); err != nil {
			return err
		}
	}
	if err := closeRecord(ctx, tx, from.ID, to.ID); err != nil {
		return err
	}
	if err := s.guard(ctx, tx, "into", AccessContacts, to); err != nil { // each side's contacts now open the other's accounts
		return err
	}
	return s.env.Events.Emit(ctx, tx, events.Event{Kind: Merged, Customer: from.ID, Data: map[string]string{"into": to.ID}},
		events.Event{Kind: Absorbed, Customer: to.ID, Data: map[string]string{"from": from.ID}})
}

func (h Holder) merge(ctx context.Context, tx store.Tx, from, to string) (err error) {
	if h.Merge != nil {
		err = h.Merge(ctx, tx, from, to)
	}
	for i := 0; i < len(h.Tables) && err == nil; i++ {
		_, err = db.Exec(ctx, tx, "move "+h.Tables[i], `UPDATE `+h.Tables[i]+` SET customer = $2 WHERE customer = $1`, from, to)
	}
	return err
}

// closeRecord points a record, and those that were merged into it, to the survivor. No search finds it by name.
func closeRecord(ctx context.Context, tx store.Tx, id, survivor string) error {
	if _, err := db.Exec(ctx, tx, "follow earlier merges", `UPDATE customer_merges SET survivor = $2 WHERE survivor = $1`, id, survivor); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "store a merge", `INSERT INTO customer_merges (customer, survivor) VALUES ($1, $2)`, id, survivor); err != nil {
		return err
	}
	if err := corerows.RenameCustomers(ctx, tx, []string{id}, []string{MergedName}); err != nil {
		return err
	}
	if err := indexNames(ctx, tx, []string{id}); err != nil {
		return err
	}
	return replaceTerms(ctx, tx, appendNameTerms(nil, id, MergedName), nil)
}

// MovedTables lists the tables that the features have declared in Holder.Tables.
func (s *Service) MovedTables() (tables []string) {
	for _, h := range s.holders {
		tables = append(tables, h.Tables...)
	}
	return tables
}
