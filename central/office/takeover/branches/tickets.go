package branches

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/internal/takeover/pack"
)

func (s *source) readTickets(ctx context.Context) error {
	return each(ctx, s.pack, func(row pack.Ticket, bad *pack.RowError) error {
		switch i, known := s.positions[row.Account]; {
		case row.Closed:
		case bad != nil:
			return s.report(ctx, row.Account, badRow(Warning, row.Origin, bad))
		case !known:
			return s.report(ctx, row.Account, problem(Warning, row.Origin,
				"the row's account is not in the package, so it is left out", "find out whose it is"))
		case s.chosen[i] || s.moved[i]:
			return s.openTickets.add(s.file, i, row)
		}
		return nil
	})
}

// checkTickets lists what a wave changes about an account's tickets.
func (u *unit) checkTickets() {
	for i := range u.tickets {
		row := &u.tickets[i]
		t := importedTicket(u, row)
		if t.Priority != row.Priority {
			u.note(Warning, row.Origin, "the ticket's priority is unknown, so it gets the usual one",
				"write low, normal, high or urgent")
		}
		if len([]rune(row.Text)) > tickets.MaxText || len([]rune(row.Note)) > tickets.MaxText {
			u.note(Warning, row.Origin, "the ticket's text is shortened", "")
		}
	}
}

func importedTicket(u *unit, row *pack.Ticket) tickets.Imported {
	text := strings.TrimSpace(row.Text)
	t := tickets.Imported{
		Source: oneLine(row.ID, maxText), Account: u.target.ID, OpenedAt: row.OpenedAt,
		Note:    firstRunes(row.Note, tickets.MaxText),
		Subject: cmp.Or(oneLine(row.Subject, maxText), oneLine(text, maxText), oneLine(row.ID, maxText)),
	}
	t.Text = cmp.Or(firstRunes(text, tickets.MaxText), t.Subject)
	if slices.Contains(sla.Priorities(), row.Priority) {
		t.Priority = row.Priority
	}
	return t
}

func firstRunes(text string, most int) string {
	runes := []rune(text)
	return string(runes[:min(len(runes), most)])
}

// writeTickets opens those of an account's tickets that no earlier wave has opened.
func (l *loader) writeTickets(ctx context.Context, tx store.Tx, u *unit) error {
	for i := range u.tickets {
		err := l.tickets.Import(ctx, tx, importedTicket(u, &u.tickets[i]))
		if refused := fault.List(err); len(refused) > 0 {
			u.note(Warning, u.tickets[i].Origin, "the ticket is left out: "+refused[0].Message, refused[0].Remedy)
		} else if err != nil {
			return err
		}
	}
	return nil
}
