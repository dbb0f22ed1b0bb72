package leads

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
)

// Purposes of the data key.
const (
	sealContact = "lead contact"
	sealNote    = "lead note"
)

// read returns leads with their contacts in clear text.
func (s *Service) read(ctx context.Context, tx store.Tx, where string, args ...any) ([]Lead, error) {
	type row struct {
		Lead
		Sealed []byte
	}
	rows, err := db.Rows[row](ctx, tx, "read leads", `SELECT id, state, source, kind, name, sealed, language, region, offering, code, owner, reason, customer,
			sales_order, next_call, consent_at, created_at, updated_at, coalesce((SELECT d.name FROM dealers AS d WHERE d.code = l.code), '') AS dealer
		FROM leads AS l WHERE `+where, args...)
	for i := range rows {
		plain, err := s.env.DataKey.Open(sealContact, rows[i].ID, rows[i].Sealed)
		if err == nil {
			err = json.Unmarshal(plain, &rows[i].Contact)
		}
		if err != nil {
			return nil, fmt.Errorf("open lead %s: %w", rows[i].ID, err)
		}
	}
	return db.Column(rows, func(r row) Lead { return r.Lead }), err
}

// load reads a lead of the user's regions.
func (s *Service) load(ctx context.Context, tx store.Tx, user access.Principal, id string) (*Lead, error) {
	found, err := s.read(ctx, tx, `id = $1`, id)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, fault.Missing("lead", id, "the lead", "choose one from the list of leads")
	}
	if !user.InRegion(found[0].Region) {
		return nil, fault.New(fault.Forbidden, "lead", id, "the lead is outside your regions", "ask a colleague of that region")
	}
	return &found[0], nil
}

// phoneSum hashes the end of a number, which its national and international forms share.
func (s *Service) phoneSum(phone string) ([]byte, error) {
	const tail = 9
	return s.env.DataKey.Sum("lead phone", []byte(phone[max(len(phone)-tail, 0):]))
}

// save stores a lead, and adds an entry to its history.
func (s *Service) save(ctx context.Context, tx store.Tx, l *Lead, e Entry) error {
	plain, encodeErr := json.Marshal(l.Contact)
	sealed, sealErr := s.env.DataKey.Seal(sealContact, l.ID, plain)
	note, noteErr := s.env.DataKey.Seal(sealNote, l.ID, []byte(strings.TrimSpace(e.Text)))
	phone, err := s.phoneSum(l.Phone)
	if err = cmp.Or(encodeErr, sealErr, noteErr, err); err != nil {
		return err
	}
	if l.UpdatedAt = s.env.Now().UTC(); !l.open() {
		l.NextCall = nil
	}
	if _, err := db.Exec(ctx, tx, "save a lead", `INSERT INTO leads (id, state, source, kind, name, words, phone_sum, sealed, language, region, offering, code,
			owner, reason, customer, sales_order, next_call, consent_at, created_at, updated_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20)
		ON CONFLICT (id) DO UPDATE SET state = $2, kind = $4, name = $5, words = $6, phone_sum = $7, sealed = $8, language = $9, region = $10, offering = $11,
			code = $12, owner = $13, reason = $14, customer = $15, sales_order = $16, next_call = $17, updated_at = $20`,
		l.ID, l.State, l.Source, l.Kind, l.Name, " "+strings.Join(normal.Words(l.Name), " "), phone, sealed, l.Language, l.Region, l.Offering, l.Code,
		l.Owner, l.Reason, l.Customer, l.Order, l.NextCall, l.ConsentAt, l.CreatedAt, l.UpdatedAt); err != nil {
		return err
	}
	user, _ := access.PrincipalFrom(ctx)
	seq, err := db.Value[int64](ctx, tx, "add to a lead's history", `INSERT INTO lead_history (lead_id, seq, at, kind, actor, detail, sealed)
		VALUES ($1, (SELECT count(*) + 1 FROM lead_history WHERE lead_id = $1), $2, $3, $4, $5, $6) RETURNING seq`,
		l.ID, l.UpdatedAt, e.Kind, user.Login, e.Detail, note)
	if seq > maxHistory && l.open() && e.Kind != entryCancelled {
		return fault.New(fault.Conflict, "", "", "the lead's history is full", "close this lead and add a new one")
	}
	return err
}

func (s *Service) history(ctx context.Context, tx store.Tx, id string) ([]Entry, error) {
	type row struct {
		Entry
		Sealed []byte
	}
	rows, err := db.Rows[row](ctx, tx, "read a lead's history", `SELECT at, kind, actor, detail, sealed FROM lead_history WHERE lead_id = $1 ORDER BY seq`, id)
	for i := range rows {
		text, err := s.env.DataKey.Open(sealNote, id, rows[i].Sealed)
		if err != nil {
			return nil, fmt.Errorf("open a note of lead %s: %w", id, err)
		}
		rows[i].Text = string(text)
	}
	return db.Column(rows, func(r row) Entry { return r.Entry }), err
}

// remove deletes leads with their history, and returns how many.
func remove(ctx context.Context, tx store.Tx, where string, args ...any) (int64, error) {
	ids, err := db.Values[string](ctx, tx, "find leads to delete", `SELECT id FROM leads WHERE `+where, args...)
	if len(ids) == 0 {
		return 0, err
	}
	if _, err := db.Exec(ctx, tx, "delete leads' history", `DELETE FROM lead_history WHERE lead_id = ANY($1::TEXT[])`, ids); err != nil {
		return 0, err
	}
	return db.Exec(ctx, tx, "delete leads", `DELETE FROM leads WHERE id = ANY($1::TEXT[])`, ids)
}
