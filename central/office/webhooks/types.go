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
		"account.credit_limit_changed", "account.opened", "account.payer_changed", "account.promise_changed",
		"adjustment.posted",
		"balance.low", "balance.short",
		"card.declined", "card.removed", "card.saved",
		"collection.restored", "collection.step",
		"customer.changed", "customer.created", "customer.erased",
		"invoice.issued", "invoice.overdue", "invoice.paid", "invoice.reopened", "invoice.written_off",
		"note.added",
		"order.executed", "order.placed", "order.refused",
		"payment.received", "payment.reversed",
		"price.changed",
		"service.pause_ended", "service.paused", "service.resumed", "service.suspended",
		"subscription.address_changed", "subscription.created", "subscription.password_reset",
		"usage.threshold",
	}
}

// matches reports whether a filter lets a type pass. Its entries are types, or groups such as payment.*.
func matches(filter []string, kind string) bool {
	object, _, _ := strings.Cut(kind, ".")
	return len(filter) == 0 || slices.Contains(filter, kind) || slices.Contains(filter, object+".*")
}
