package runs

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
)

// lineCredit is an amount to give back of an invoice's line, with the dates that it is for.
type lineCredit struct {
	amount      money.Amount
	whole       money.Amount // that would credit all of the line; 0 stands for the line's exact amount
	first, last time.Time
}

// lineCredits has the credits of one invoice by the numbers of its lines.
type lineCredits map[int]*lineCredit

func (all lineCredits) add(line int, amount money.Amount, p *timeline.Period, days uptime.Span) {
	first, last := p.Dates(days)
	if all[line] == nil {
		all[line] = &lineCredit{first: first, last: last}
	}
	c := all[line]
	c.amount, c.first, c.last = c.amount+amount, earlier(c.first, first), later(c.last, last)
}

// issueForDays issues a credit note whose lines state the days that they give back. The amounts include tax.
func (s *Service) issueForDays(
	ctx context.Context, tx store.Tx, v *invoices.Invoice, credits lineCredits, reason string,
) error {
	request := invoices.Credit{Reason: reason}
	var first, last time.Time
	for line, c := range credits {
		request.Lines = append(request.Lines, invoices.LineCredit{Line: line, Amount: c.amount})
		if first.IsZero() || c.first.Before(first) {
			first = c.first
		}
		last = later(last, c.last)
	}
	note, err := invoices.CreditNote(ctx, tx, v, request)
	if err != nil {
		return err
	}
	note.From, note.To = first, last
	for i := range note.Lines {
		if c := credits[note.Lines[i].Corrects]; c != nil {
			note.Lines[i].From, note.Lines[i].To = c.first, c.last
		}
	}
	return s.invoices.Issue(ctx, tx, []*invoices.Invoice{note})
}
