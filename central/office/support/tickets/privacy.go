package tickets

import (
	"cmp"
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
)

// maxExportBytes bounds the files in one customer's export. Older files beyond it are listed without their content.
const maxExportBytes = 32 << 20

func ticketsOf(ctx context.Context, tx store.Tx, customer string) ([]string, error) {
	return db.Values[string](ctx, tx, "list a customer's tickets", `SELECT id FROM tickets WHERE customer = $1 ORDER BY updated_at DESC`, customer)
}

func (s *Service) exporter(by Actor) func(context.Context, store.Tx, string) (any, error) {
	return func(ctx context.Context, tx store.Tx, customer string) (any, error) {
		ids, err := ticketsOf(ctx, tx, customer)
		out, room := make([]Detail, len(ids)), maxExportBytes
		for i, id := range ids {
			if out[i], err = s.Get(ctx, tx, by, id); err != nil {
				return nil, err
			}
			for _, m := range out[i].Messages {
				for k, a := range m.Files {
					if room -= a.Size; room < 0 {
						break
					}
					f, err := s.File(ctx, tx, by, id, a.ID)
					if err != nil {
						return nil, err
					}
					m.Files[k].Data = f.Data
				}
			}
		}
		return out, err
	}
}

func (s *Service) eraseCustomer(ctx context.Context, tx store.Tx, customer string) error {
	ids, err := ticketsOf(ctx, tx, customer)
	for _, id := range ids {
		if err := s.eraseTicket(ctx, tx, id); err != nil {
			return err
		}
	}
	return err
}

func (s *Service) eraseTicket(ctx context.Context, tx store.Tx, id string) error {
	t, err := s.load(ctx, tx, System(), id) // not edit, which could announce something to the erased customer
	if err != nil {
		return err
	}
	return cmp.Or(s.erase(ctx, tx, t), s.save(ctx, tx, t))
}

// unlinked finds the tickets of unknown senders that came from one of a customer's addresses.
func (s *Service) unlinked(ctx context.Context, tx store.Tx, user access.Principal, r *records.Record) (out []records.Duplicate, _ error) {
	if len(r.Emails) == 0 {
		return nil, nil
	}
	found, err := db.Rows[record](ctx, tx, "list unknown senders", `SELECT id, wrapped_key, subject, sender
		FROM tickets WHERE customer = '' AND wrapped_key IS NOT NULL`)
	for i := range found {
		t := &found[i]
		key, err := s.keyOf(t)
		if err != nil {
			return nil, err
		}
		if by := r.Matches("", string(key.open("sender", t.Sender)), ""); by != nil {
			out = append(out, records.Duplicate{
				Kind: "ticket", ID: t.ID, Name: string(key.open("subject", t.Subject)), MatchedBy: by,
				Elsewhere: user.Limited(), // a ticket without a customer has no region
			})
		}
		if key.err != nil {
			return nil, key.err
		}
	}
	return out, err
}

func (s *Service) eraseUnknown(ctx context.Context, tx store.Tx, by Actor, in ticketRef) (Ticket, error) {
	return s.edit(ctx, tx, by, in.ID, func(t *record) error {
		if t.Customer != "" {
			return fault.New(fault.Conflict, "", "", "the ticket has a customer already", "erase the customer")
		}
		return s.erase(ctx, tx, t)
	})
}

// erase destroys a ticket's key, texts and files, and closes it. Its times and its rating stay for reports.
func (s *Service) erase(ctx context.Context, tx store.Tx, t *record) error {
	t.WrappedKey, t.Subject, t.Sender = nil, nil, nil
	for _, sql := range []string{`DELETE FROM ticket_files WHERE ticket = $1`, `UPDATE ticket_messages SET sealed = NULL WHERE ticket = $1`} {
		if _, err := db.Exec(ctx, tx, "erase a ticket", sql, t.ID); err != nil {
			return err
		}
	}
	if t.Disputed {
		return s.endDispute(ctx, tx, System(), t, Withdrawn, "")
	}
	return t.move(System(), Closed)
}
