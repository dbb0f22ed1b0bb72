package care

import (
	"context"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
)

// NoteAdded is the event of a note. It has the note's id.
const NoteAdded events.Kind = "note.added"

type noteRequest struct {
	Customer string `json:"-" path:"id"`
	Text     string `json:"text" maxLength:"2000" minLength:"1"`
}

// Note is what a staff user wrote about a customer. The response to adding one leaves the text out, because
// responses are stored and audited.
type Note struct {
	ID    string    `json:"id"`
	At    time.Time `json:"at"`
	Actor string    `json:"actor"`
	Text  string    `json:"text,omitempty"`
}

func (s *service) addNote(ctx context.Context, tx store.Tx, c *api.Call, in noteRequest) (Note, error) {
	text := strings.TrimSpace(in.Text)
	if text == "" {
		return Note{}, fault.Bad("text", "", "this field is required", "fill it in")
	}
	note := Note{ID: s.NewID(), At: s.Now().UTC(), Actor: c.User.Login}
	sealed, err := s.customers.SealText(ctx, tx, in.Customer, note.ID, text)
	if err != nil {
		return Note{}, err
	}
	_, err = db.Exec(ctx, tx, "store a note", `INSERT INTO customer_notes (customer, id, sealed) VALUES ($1, $2, $3)`, in.Customer, note.ID, sealed)
	if err != nil {
		return Note{}, err
	}
	c.Object = "customer/" + in.Customer
	return note, s.Events.Emit(ctx, tx, events.Event{ID: note.ID, Kind: NoteAdded, At: note.At, Customer: in.Customer})
}

// noteTexts opens notes, by id.
func (s *service) noteTexts(ctx context.Context, tx store.Tx, customer string, ids []string) (map[string]string, error) {
	if len(ids) == 0 {
		return map[string]string{}, nil
	}
	rows, err := db.Rows[struct {
		ID     string
		Sealed []byte
	}](ctx, tx, "read notes", `SELECT id, sealed FROM customer_notes WHERE customer = $1 AND id = ANY($2::TEXT[])`, customer, ids)
	if err != nil {
		return nil, err
	}
	sealed := make(map[string][]byte, len(rows))
	for _, r := range rows {
		sealed[r.ID] = r.Sealed
	}
	return s.customers.OpenTexts(ctx, tx, customer, sealed)
}

// exportNotes returns all notes for the export of a customer's data.
func (s *service) exportNotes(ctx context.Context, tx store.Tx, customer string) (any, error) {
	notes, err := db.Rows[Note](ctx, tx, "list notes", `SELECT id, at, actor FROM events
		WHERE customer = $1 AND kind = $2 ORDER BY at, id`, customer, string(NoteAdded))
	if err != nil {
		return nil, err
	}
	texts, err := s.noteTexts(ctx, tx, customer, db.Column(notes, func(n Note) string { return n.ID }))
	for i := range notes {
		notes[i].Text = texts[notes[i].ID]
	}
	return append([]Note{}, notes...), err
}

func eraseNotes(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase notes", `DELETE FROM customer_notes WHERE customer = $1`, customer)
	return err
}
