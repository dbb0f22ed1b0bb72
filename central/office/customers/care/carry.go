package care

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
)

// CarryNote adds a note that was written earlier to a customer's history, with its own time and author.
func CarryNote(ctx context.Context, tx store.Tx, people *records.Service, log *events.Log, customer string, note Note) error {
	sealed, err := people.SealText(ctx, tx, customer, note.ID, note.Text)
	if err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "carry a note over", `INSERT INTO customer_notes (customer, id, sealed)
		VALUES ($1, $2, $3)`, customer, note.ID, sealed); err != nil {
		return err
	}
	return log.Emit(ctx, tx, events.Event{ID: note.ID, Kind: NoteAdded, At: note.At, Actor: note.Actor, Customer: customer})
}
