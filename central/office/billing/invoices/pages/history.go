package pages

import (
	"context"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/events"
	"meridian/internal/web"
)

// invoiceText describes an event of an invoice or note, or returns "" for a kind that it does not know.
func invoiceText(ctx context.Context, e *care.HistoryEntry) string {
	number, sum := web.LTR(ctx, e.InvoiceNumber), web.Money(ctx, e.Amount, e.Currency)
	if kind := invoices.Kind(e.InvoiceKind); !kind.IsDocument() {
		state := invoices.Overdue
		if events.Kind(e.Kind) == invoices.EventWrittenOff { // an item has no other event
			state = invoices.WrittenOff
		}
		return web.Join(ctx, kind.Name(ctx)+" "+number, stateTag(ctx, state).Text, sum)
	}
	switch events.Kind(e.Kind) {
	case invoices.EventPaid:
		return web.T(ctx, "Invoice {number} paid", number)
	case invoices.EventOverdue:
		return web.T(ctx, "Invoice {number} is overdue: {amount}", number, sum)
	case invoices.EventReopened:
		return web.T(ctx, "Invoice {number} is unpaid again: {amount}", number, sum)
	case invoices.EventWrittenOff:
		return web.T(ctx, "Invoice {number} written off: {amount}", number, sum)
	case invoices.EventIssued:
		return web.T(ctx, map[invoices.Kind]string{
			invoices.KindInvoice: web.Mark("Invoice {number} issued: {amount}"), invoices.KindCreditNote: web.Mark("Credit note {number} issued: {amount}"),
			invoices.KindDebitNote: web.Mark("Debit note {number} issued: {amount}"), invoices.KindProForma: web.Mark("Pro-forma {number} issued: {amount}"),
		}[invoices.Kind(e.InvoiceKind)], number, sum)
	default:
		return ""
	}
}
