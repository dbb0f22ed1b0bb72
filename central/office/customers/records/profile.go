package records

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

const (
	keyPurpose = "customer key"
	keySize    = 32
)

// profile is a customer as stored. Its Record is not masked.
type profile struct {
	Record
	wrappedKey []byte // nil until the customer has personal data, and after erasure
	sealed     []byte
	stored     bool // it has a row in customer_profiles
}

// view is the record as staff see it.
func (p *profile) view() Record {
	r := p.Record
	r.Personal = p.masked()
	return r
}

// profiles reads those of the customers that exist, by id.
func (s *Service) profiles(ctx context.Context, tx store.Tx, ids []string) (map[string]*profile, error) {
	rows, err := db.Rows[struct {
		ID, Kind, Name, Segment, Parent, Details, MergedInto string
		CreatedAt                                            int64
		WrappedKey, Personal                                 []byte
	}](ctx, tx, "read customers", `
		SELECT c.id, c.kind, c.name, c.segment, c.created_at, coalesce(p.parent, '') AS parent, coalesce(p.details, '') AS details, p.wrapped_key, p.personal,
			coalesce((SELECT m.survivor FROM customer_merges AS m WHERE m.customer = c.id), '') AS merged_into
		FROM customers AS c LEFT JOIN customer_profiles AS p ON p.customer = c.id WHERE c.id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return nil, err
	}
	out := make(map[string]*profile, len(rows))
	for _, r := range rows {
		p := &profile{
			Record: Record{
				ID: r.ID, Kind: r.Kind, Name: r.Name, Segment: r.Segment, CreatedAt: time.UnixMicro(r.CreatedAt).UTC(),
				Parent: r.Parent, MergedInto: r.MergedInto,
			},
			wrappedKey: r.WrappedKey, sealed: r.Personal, stored: r.Details != "",
		}
		if err := s.decode(p, r.Details); err != nil {
			return nil, fmt.Errorf("read the profile of customer %s: %w", p.ID, err)
		}
		out[p.ID] = p
	}
	return out, nil
}

func (s *Service) decode(p *profile, details string) error {
	if !p.stored {
		return nil
	}
	if err := json.Unmarshal([]byte(details), &p.Details); err != nil {
		return err
	}
	// Without the key, staff can still serve the customer by name.
	if p.Locked = p.sealed != nil && s.env.DataKey.Err() != nil; p.Locked || p.sealed == nil {
		return nil
	}
	aead, err := s.cipherOf(p)
	if err != nil {
		return err
	}
	plain, err := aead.Open(nil, nil, p.sealed, []byte(p.ID))
	if err != nil {
		return err
	}
	return json.Unmarshal(plain, &p.Personal)
}

// profile reads one customer, or returns a fault that names field.
func (s *Service) profile(ctx context.Context, tx store.Tx, field, id string) (*profile, error) {
	read := func(ids []string) (map[string]*profile, error) { return s.profiles(ctx, tx, ids) }
	found, err := readahead.ShareOwn(ctx, tx, "profiles", readahead.Customer, id, id, read)
	if err != nil {
		return nil, err
	}
	if found[id] == nil {
		return nil, fault.Missing(field, id, "the customer", "find the id in the list of customers")
	}
	return found[id], nil
}

// cipherOf returns the customer's cipher, and makes their key if they have none.
func (s *Service) cipherOf(p *profile) (aead cipher.AEAD, err error) {
	key := make([]byte, keySize)
	if p.wrappedKey == nil {
		rand.Read(key)
		p.wrappedKey, err = s.env.DataKey.Seal(keyPurpose, p.ID, key)
	} else {
		key, err = s.env.DataKey.Open(keyPurpose, p.ID, p.wrappedKey)
	}
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func (s *Service) seal(p *profile) error {
	if p.Locked {
		return nil
	}
	if p.sealed = nil; p.Empty() {
		return nil
	}
	aead, err := s.cipherOf(p)
	if err != nil {
		return err
	}
	plain, err := json.Marshal(p.Personal)
	p.sealed = aead.Seal(nil, nil, plain, []byte(p.ID))
	return err
}

// edit is a profile with its changes, and its record before them.
type edit struct {
	*profile
	before Record
	// unguarded spares the edit the guard of access.go: the customer is new in this transaction, or is being erased
	// or anonymised.
	unguarded bool
}

func editOf(p *profile) edit { return edit{profile: p, before: p.Record} }

func unguardedEditOf(p *profile) edit { return edit{profile: p, before: p.Record, unguarded: true} }

// save stores profiles and brings their search terms up to date. Names are the core's to store. It is the only way to
// store a contact or a parent, so it also guards their changes. After an error, tx must be rolled back.
func (s *Service) save(ctx context.Context, tx store.Tx, edits ...edit) error {
	var old, fresh, first []term // first are of new customers, who have none of these terms yet
	details := make([]string, len(edits))
	var labelled []*profile
	for i, e := range edits {
		if e.mayHaveLabels() || e.before.mayHaveLabels() {
			labelled = append(labelled, e.profile)
		}
		if err := s.seal(e.profile); err != nil {
			return err
		}
		text, err := json.Marshal(e.Details)
		if err != nil {
			return err
		}
		details[i] = string(text)
		if old, err = s.appendTerms(old, &e.before); err != nil {
			return err
		}
		to := &fresh
		if !e.stored && e.unguarded {
			to = &first
		}
		if *to, err = s.appendTerms(*to, &e.Record); err != nil {
			return err
		}
	}
	_, err := db.Exec(ctx, tx, "save profiles", `
		INSERT INTO customer_profiles (customer, parent, details, wrapped_key, personal, addresses_indexed)
		SELECT customer, parent, details, wrapped_key, personal, opened
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::BYTEA[], $5::BYTEA[], $6::BOOL[]) AS t (customer, parent, details, wrapped_key, personal, opened)
		ON CONFLICT (customer) DO UPDATE SET parent = excluded.parent, details = excluded.details,
		wrapped_key = excluded.wrapped_key, personal = excluded.personal,
			addresses_indexed = excluded.addresses_indexed, compared = false`,
		db.Column(edits, func(e edit) string { return e.ID }), db.Column(edits, func(e edit) string { return e.Parent }), details,
		db.Column(edits, func(e edit) []byte { return e.wrappedKey }), db.Column(edits, func(e edit) []byte { return e.sealed }),
		db.Column(edits, func(e edit) bool { return !e.Locked }))
	if err != nil {
		return err
	}
	if err := saveLabels(ctx, tx, labelled); err != nil {
		return err
	}
	if err = replaceTerms(ctx, tx, old, fresh); err == nil {
		err = insertTerms(ctx, tx, first, "")
	}
	for i := 0; err == nil && i < len(edits); i++ {
		err = s.guardEdit(ctx, tx, edits[i])
	}
	return err
}
