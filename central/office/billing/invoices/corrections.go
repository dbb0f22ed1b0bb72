package invoices

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/pure/money"
)

// maxReason is in bytes. With the invoice's number it must fit the reason of an adjustment.
const maxReason = 400

// CreditNoteRequest asks for a credit note.
type CreditNoteRequest struct {
	ID     string           `json:"-" path:"id"`
	Reason string           `doc:"Printed on the note." flag:",required" help:"{text} that says why" json:"reason"`
	Amount string           `doc:"With tax. It is spread over the lines in proportion." help:"a {decimal}, with tax (default: all that is left)" json:"amount,omitempty" minLength:"1"`
	Lines  []CreditNoteLine `json:"lines,omitempty" maxItems:"1000"`
}

// CreditNoteLine credits one line.
type CreditNoteLine struct {
	Line   int    `doc:"The number of the invoice's line, from 1." json:"line"`
	Amount string `doc:"With tax. The default is all that is left of the line." json:"amount,omitempty" minLength:"1"`
}

// DebitNoteRequest asks for a debit note.
type DebitNoteRequest struct {
	ID      string `json:"-" path:"id"`
	Reason  string `doc:"Printed as the note's line." flag:",required" help:"{text} that says why" json:"reason"`
	Amount  string `doc:"With tax." flag:",required" help:"a {decimal}, with tax" json:"amount"`
	TaxLike *int   `doc:"The invoice's line whose tax applies, or 0 for none. The default is its first line that is subject to tax." help:"the {number} of the invoice's line whose tax applies, or 0 for no tax (default 1, or the first line with tax)" json:"tax_like_line,omitempty"`
}

// InvoiceWriteOff asks to write off an invoice.
type InvoiceWriteOff struct {
	ID     string `json:"-" path:"id"`
	Reason string `flag:",required" help:"{text} that says why" json:"reason"`
	Amount string `doc:"The default is all that is open, up to the account's debt." help:"a {decimal}, with tax (default: all that is open)" json:"amount,omitempty" minLength:"1"`
}

// PaymentAssignment names a payment of one of the invoice's accounts.
type PaymentAssignment struct {
	ID      string `json:"-" path:"id"`
	Payment string `json:"payment"`
}

// positive reads an amount above zero. An empty text is 0.
func positive(c *fault.Collector, field, text string) money.Amount {
	a, err := money.Parse(text)
	c.Need(text == "" || err == nil && a > 0, field, text, "this is not an amount above zero", `write a decimal such as "25.00"`)
	return a
}

func checkReason(c *fault.Collector, reason string) string {
	reason = strings.TrimSpace(reason)
	c.Need(reason != "", "reason", "", "the reason is missing", "say why")
	c.Need(len(reason) <= maxReason, "reason", "", "the reason is too long", fmt.Sprintf("use at most %d bytes", maxReason))
	return reason
}

func (s *Service) buildCredit(ctx context.Context, tx store.Tx, user access.Principal, in CreditNoteRequest) (*Invoice, error) {
	var c fault.Collector
	credit := Credit{Reason: checkReason(&c, in.Reason), Amount: positive(&c, "amount", in.Amount)}
	c.Need(in.Lines == nil || len(in.Lines) > 0, "lines", "", "no line is named", "name a line, or leave lines out to credit the whole invoice")
	for i, l := range in.Lines {
		credit.Lines = append(credit.Lines, LineCredit{l.Line, positive(&c, fmt.Sprintf("lines[%d].amount", i), l.Amount)})
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	v, _, err := s.visible(ctx, tx, user, in.ID)
	if err != nil {
		return nil, err
	}
	note, err := CreditNote(ctx, tx, v, credit)
	if err != nil {
		return nil, err
	}
	return note, s.CheckCarried(ctx, tx, note)
}

func (s *Service) previewCredit(ctx context.Context, tx store.Tx, c *api.Call, in CreditNoteRequest) (InvoiceDetail, error) {
	note, err := s.buildCredit(ctx, tx, c.User, in)
	if err != nil {
		return InvoiceDetail{}, err
	}
	note.State, note.Date, note.Due = Draft, s.Today(), s.Today()
	return note.detail(note.Date, nil), nil
}

func (s *Service) credit(ctx context.Context, tx store.Tx, c *api.Call, in CreditNoteRequest) (InvoiceSummary, error) {
	note, err := s.buildCredit(ctx, tx, c.User, in)
	if err != nil {
		return InvoiceSummary{}, err
	}
	return s.issueNote(ctx, tx, c, note)
}

func (s *Service) debit(ctx context.Context, tx store.Tx, c *api.Call, in DebitNoteRequest) (InvoiceSummary, error) {
	var faults fault.Collector
	d := Debit{Reason: checkReason(&faults, in.Reason), Amount: positive(&faults, "amount", in.Amount)}
	if err := faults.Err(); err != nil {
		return InvoiceSummary{}, err
	}
	v, _, err := s.visible(ctx, tx, c.User, in.ID)
	if err != nil {
		return InvoiceSummary{}, err
	}
	d.TaxLike = 1 + slices.IndexFunc(v.Lines, func(l Line) bool { return l.TaxCategory != TaxOutside })
	if in.TaxLike != nil {
		d.TaxLike = *in.TaxLike
	}
	note, err := DebitNote(v, d)
	if err != nil {
		return InvoiceSummary{}, err
	}
	return s.issueNote(ctx, tx, c, note)
}

func (s *Service) issueNote(ctx context.Context, tx store.Tx, c *api.Call, note *Invoice) (InvoiceSummary, error) {
	if err := s.Issue(ctx, tx, []*Invoice{note}); err != nil {
		return InvoiceSummary{}, err
	}
	c.Object, c.Moved = "invoice/"+note.ID, &api.Moved{Account: note.Account, Amount: abs(note.Total)}
	return audited(c, note.summary(s.Today()), note.Reason), nil
}

// audited puts the reason into the audit log beside the response.
func audited(c *api.Call, out InvoiceSummary, reason string) InvoiceSummary {
	c.After = struct {
		InvoiceSummary
		Reason string `json:"reason"`
	}{out, reason}
	return out
}

func (s *Service) writeOff(ctx context.Context, tx store.Tx, c *api.Call, in InvoiceWriteOff) (InvoiceSummary, error) {
	var faults fault.Collector
	reason, amount := checkReason(&faults, in.Reason), positive(&faults, "amount", in.Amount)
	if err := faults.Err(); err != nil {
		return InvoiceSummary{}, err
	}
	out, err := s.settle(ctx, tx, c, in.ID, func(v *Invoice) error {
		written, err := s.WriteOff(ctx, tx, v, amount, reason)
		c.Moved = &api.Moved{Account: v.Account, Amount: written}
		return err
	})
	return audited(c, out, reason), err
}

func (s *Service) assign(ctx context.Context, tx store.Tx, c *api.Call, in PaymentAssignment) (InvoiceSummary, error) {
	return s.settle(ctx, tx, c, in.ID, func(v *Invoice) error { return s.Assign(ctx, tx, v, in.Payment) })
}

// settle changes what is open on a document, and returns the document as it is then.
func (s *Service) settle(ctx context.Context, tx store.Tx, c *api.Call, id string, change func(*Invoice) error) (InvoiceSummary, error) {
	v, _, err := s.visible(ctx, tx, c.User, id)
	if err != nil {
		return InvoiceSummary{}, err
	}
	c.Object, c.Before = "invoice/"+v.ID, v.summary(s.Today())
	if err := change(v); err != nil {
		return InvoiceSummary{}, err
	}
	if v, err = s.Load(ctx, tx, v.ID); err != nil {
		return InvoiceSummary{}, err
	}
	return v.summary(s.Today()), nil
}
