package pages

import (
	"context"
	"slices"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/platform/sandbox"
	"meridian/internal/web"
)

// label names one kind of the summary.
type label struct{ kind, text string }

// labels lists the kinds that get a line of their own, in the order of the page.
func labels() []label {
	return []label{
		{"fee.charged", web.Mark("Fees charged")},
		{"fee.refunded", web.Mark("Fees refunded")},
		{"usage.charged", web.Mark("Usage charges")},
		{"invoice.issued", web.Mark("Invoices and notes issued")},
		{"invoice.paid", web.Mark("Invoices paid")},
		{"invoice.overdue", web.Mark("Invoices that became overdue")},
		{"invoice.written_off", web.Mark("Invoices written off")},
		{"payment.received", web.Mark("Payments received")},
		{"payment.reversed", web.Mark("Payments reversed")},
		{"card.declined", web.Mark("Card payments declined")},
		{"adjustment.posted", web.Mark("Balance adjustments")},
		{"collection.step", web.Mark("Collection steps taken")},
		{"collection.restored", web.Mark("Debtors restored after payment")},
		{"service.suspended", web.Mark("Services suspended")},
		{"service.resumed", web.Mark("Services resumed")},
		{"service.paused", web.Mark("Pauses started")},
		{"service.pause_ended", web.Mark("Pauses ended")},
		{"order.executed", web.Mark("Service changes carried out")},
		{"order.refused", web.Mark("Service changes refused")},
		{"balance.low", web.Mark("Low balance warnings")},
		{"balance.short", web.Mark("Warnings before a renewal")},
		{"usage.threshold", web.Mark("Usage warnings")},
		{"price.changed", web.Mark("Price change notices")},
		{"ticket.sla_warning", web.Mark("Tickets near their deadline")},
		{"ticket.sla_breached", web.Mark("Tickets past their deadline")},
		{"ticket.closed", web.Mark("Tickets closed")},
		{"termination.closed", web.Mark("Contracts ended")},
		{"job.failed", web.Mark("Background jobs that failed")},
	}
}

// grouped orders a summary and replaces its kinds with their labels. All other kinds share the last line.
func grouped(summary []sandbox.ClockSummary) (out []sandbox.ClockSummary) {
	other := sandbox.ClockSummary{Kind: web.Mark("Other events")}
	for _, line := range summary {
		other.Count += line.Count
	}
	for _, l := range labels() {
		for _, line := range summary {
			if line.Kind == l.kind {
				line.Kind, other.Count = l.text, other.Count-line.Count
				out = append(out, line)
			}
		}
	}
	return slices.DeleteFunc(append(out, other), func(line sandbox.ClockSummary) bool { return line.Count == 0 })
}

func summaryColumns(ctx context.Context) []web.Column[sandbox.ClockSummary] {
	type line = sandbox.ClockSummary
	return []web.Column[line]{
		{Title: web.T(ctx, "What happened"), Cell: func(l line) web.Cell { return web.Text(web.T(ctx, l.Kind)) }},
		{Title: web.T(ctx, "How many"), Numeric: true, Cell: func(l line) web.Cell { return web.Text(web.Number(ctx, l.Count)) }},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(l line) web.Cell { return web.MoneyCell(ctx, l.Amount, l.Currency) }},
	}
}

// seesSummary reports whether the API gives the user the summary.
func seesSummary(r *console.Request) bool { return r.Can(access.JobsRead) && !r.User.Limited() }

func heading(ctx context.Context, state string) string {
	switch state {
	case sandbox.Advancing:
		return web.T(ctx, "The clock is advancing")
	case sandbox.Stopping:
		return web.T(ctx, "The advance is stopping")
	case sandbox.Stopped:
		return web.T(ctx, "The advance was stopped before its end")
	}
	return web.T(ctx, "The advance is done")
}
