package pages

import (
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

// ticketNumber reads a number as customers quote it from a subject line, such as [#1042].
func ticketNumber(q string) string { return strings.ToUpper(strings.Trim(q, "[]#№ ")) }

func findTickets(r *console.Request, q string) (cells []web.Cell) {
	if !r.Can(access.TicketsRead) || !strings.ContainsAny(q, "0123456789") {
		return nil
	}
	var found api.List[tickets.Ticket]
	_ = r.Get(web.URL("/v1/tickets", "number", ticketNumber(q)), &found) // the search for customers reports failures
	for i := range found.Items {
		t := &found.Items[i]
		cells = append(cells, web.Link(web.T(r, "Ticket {number}", t.ID), web.Path(listPath, t.ID)).
			WithNote(web.Join(r, t.CustomerName, t.Subject)))
	}
	return cells
}
