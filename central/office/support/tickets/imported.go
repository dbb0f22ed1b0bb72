package tickets

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Imported is a ticket that is open in another billing system.
type Imported struct {
	Source                  string // identifies it among the account's tickets there
	Account                 string
	Subject, Text, Priority string
	Note                    string // for staff
	OpenedAt                time.Time
}

// importedOf selects the imported tickets of the accounts $1, each with the step m that says so.
const importedOf = `SELECT t.id FROM published.accounts AS a JOIN tickets AS t ON t.customer = a.customer AND t.account = a.id
	JOIN ticket_messages AS m ON m.ticket = t.id AND m.kind = '` + stepImported + `' WHERE a.id = ANY($1::TEXT[])`

// Import opens a ticket once, and tells nobody. Its clocks start now, so the old system's delay earns no penalty.
// It writes nothing if it returns a fault.
func (s *Service) Import(ctx context.Context, tx store.Tx, in Imported) error {
	known, err := db.Values[string](ctx, tx, "find an imported ticket", importedOf+` AND m.value = $2`,
		[]string{in.Account}, in.Source)
	if err != nil || len(known) > 0 {
		return err
	}
	t := &record{}
	if err := s.own(ctx, tx, System(), t, "", in.Account); err != nil {
		return err
	}
	request := NewTicket{Channel: ByAgent, Subject: in.Subject, Text: in.Text, Priority: in.Priority}
	if err := s.begin(ctx, tx, System(), t, request); err != nil {
		return err
	}
	if in.OpenedAt.Unix() > 0 && in.OpenedAt.Before(t.now) {
		t.CreatedAt = in.OpenedAt
	}
	t.add(entry{by: System(), kind: stepImported, value: in.Source, internal: true})
	if in.Note != "" {
		t.add(entry{by: System(), kind: KindNote, text: in.Note, internal: true})
	}
	t.dropEvents()
	return s.save(ctx, tx, t)
}

// HandBack closes the imported tickets of accounts that return to their old system, and tells nobody.
func (s *Service) HandBack(ctx context.Context, tx store.Tx, accounts []string) error {
	ids, err := db.Values[string](ctx, tx, "list imported tickets", importedOf+` AND t.state <> 'closed' ORDER BY t.id`, accounts)
	if err != nil {
		return err
	}
	closeSilently := func(t *record) error {
		t.add(entry{by: System(), kind: stepHandedBack, internal: true})
		err := t.move(System(), Closed)
		t.dropEvents()
		return err
	}
	for _, id := range ids {
		if _, err := s.edit(ctx, tx, System(), id, closeSilently); err != nil {
			return err
		}
	}
	return nil
}

// dropEvents keeps the entries that are yet to be saved from being announced.
func (t *record) dropEvents() {
	for i := range t.pending {
		t.pending[i].event = ""
	}
}
