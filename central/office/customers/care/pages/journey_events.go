package pages

import (
	"strings"

	"meridian/central/office/customers/care"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// journeyText describes in English an event of sales or support, or returns "" for another kind.
func journeyText(kind string) string {
	return map[string]string{
		"lead.created": web.Mark("First contact"), "lead.won": web.Mark("Lead won"),

		"sales_order.created": web.Mark("Order started"), "sales_order.provisioned": web.Mark("Order provisioned"),
		"sales_order.activated": web.Mark("Order carried out"), "sales_order.sent_back": web.Mark("Order sent back"),
		"sales_order.cancelled": web.Mark("Order cancelled"),

		"credit_check.decided": web.Mark("Credit checked"), "contract.issued": web.Mark("Contract prepared"),
		"equipment.rented": web.Mark("Equipment handed over"), "equipment.taken_back": web.Mark("Equipment rental ended"),
		"termination.started": web.Mark("Termination started"), "termination.closed": web.Mark("Termination settled"),
		"service.corrected": web.Mark("A mistake was corrected"),

		"ticket.opened": web.Mark("Ticket opened"), "ticket.attached": web.Mark("Ticket linked to the customer"),
		"ticket.replied": web.Mark("Ticket answered"), "ticket.customer_replied": web.Mark("Customer replied to a ticket"),
		"ticket.closed": web.Mark("Ticket closed"), "ticket.reopened": web.Mark("Ticket reopened"), "ticket.rated": web.Mark("Ticket rated"),
		"ticket.sla_warning": web.Mark("Ticket near its SLA deadline"), "ticket.sla_breached": web.Mark("Ticket breached its SLA"),
		"ticket.dispute_ended": web.Mark("Dispute decided"),
	}[kind]
}

// objectPage is the page of the sales order, lead, ticket or mass change that an entry is about, or "" if the reader may
// not open it. A mass change may reach beyond the reader's regions.
func objectPage(r *console.Request, e *care.HistoryEntry) string {
	object, _, _ := strings.Cut(e.Kind, ".")
	list := "/console/" + strings.ReplaceAll(object, "_", "-") + "s"
	if !r.CanOpen(list) || object == "mass_change" && r.User.Limited() {
		return ""
	}
	return web.Path(list, e.Object)
}
