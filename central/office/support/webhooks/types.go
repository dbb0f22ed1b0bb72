package webhooks

import (
	"slices"
	"strings"
)

// TestType is the type of the test event, which no filter holds back.
const TestType = "webhook.test"

// Types lists the event types that a filter may name. An endpoint without a filter gets any other too.
func Types() []string {
	return []string{
		"account.credit_limit_changed", "account.opened", "account.overdue", "account.payer_changed", "account.promise_changed",
		"adjustment.posted",
		"balance.low", "balance.short", "balance.used_up",
		"card.declined", "card.removed", "card.saved",
		"collection.restored", "collection.step",
		"contract.issued",
		"credit_check.decided",
		"customer.changed", "customer.created", "customer.erased", "customer.merged",
		"equipment.rented", "equipment.taken_back",
		"invoice.issued", "invoice.overdue", "invoice.paid", "invoice.reopened", "invoice.written_off",
		"lead.created", "lead.won",
		"note.added",
		"order.executed", "order.placed", "order.refused",
		"payment.received", "payment.reversed",
		"plan.altered", "plan.kept", "plan.retiring", "price.changed",
		"sales_order.activated", "sales_order.cancelled", "sales_order.created", "sales_order.provisioned", "sales_order.sent_back",
		"service.corrected", "service.pause_ended", "service.paused", "service.resumed", "service.suspended",
		"subscription.address_changed", "subscription.created", "subscription.password_reset",
		"termination.closed", "termination.started",
		"ticket.attached", "ticket.closed", "ticket.customer_replied", "ticket.dispute_ended", "ticket.opened", "ticket.rated", "ticket.reopened",
		"ticket.replied", "ticket.sla_breached", "ticket.sla_warning",
		"usage.threshold",
	}
}

// matches reports whether a filter lets a type pass. Its entries are types, or groups such as payment.*.
func matches(filter []string, kind string) bool {
	object, _, _ := strings.Cut(kind, ".")
	return len(filter) == 0 || slices.Contains(filter, kind) || slices.Contains(filter, object+".*")
}
