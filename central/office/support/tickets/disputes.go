package tickets

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// dispute is a row of ticket_disputes, with what other tables say about it.
type dispute struct {
	Invoice, InvoiceNumber, Account, State, HoldID string
	CreditNote, CreditNoteNumber                   string
	Line                                           int
	Amount, Held, Credited, CreditedBefore         money.Amount
	Currency                                       money.Currency
	CreatedAt                                      time.Time
}

// loadDispute returns store.ErrNotFound for a ticket without one. Credited of an open dispute is what any note has
// credited of its line since it began, so that a note issued from the invoice is not issued again from the ticket.
func loadDispute(ctx context.Context, tx store.Tx, ticket string) (dispute, error) {
	d, err := db.Row[dispute](ctx, tx, "read a dispute",
		`SELECT d.invoice, i.number AS invoice_number, i.account, d.state, d.hold_id, d.line, d.amount, d.currency,
			d.credited, d.credited_before, d.credit_note, coalesce((SELECT number FROM published.invoices WHERE id = d.credit_note), '') AS credit_note_number,
			coalesce((SELECT h.amount FROM collection_holds AS h WHERE h.account = i.account AND h.id = d.hold_id AND h.released_at IS NULL), 0) AS held
		FROM ticket_disputes AS d JOIN published.invoices AS i ON i.id = d.invoice WHERE d.ticket = $1`, ticket)
	if err != nil || d.State != Open {
		return d, err
	}
	credited, err := creditedOfLine(ctx, tx, d.Account, d.Invoice, d.Line)
	d.Credited = min(credited-d.CreditedBefore, d.Amount)
	return d, err
}

func creditedOfLine(ctx context.Context, tx store.Tx, account, invoice string, line int) (money.Amount, error) {
	sum, err := db.Value[money.Amount](ctx, tx, "sum a line's credits", `SELECT coalesce(sum(l.net + l.tax), 0)::INT8 FROM invoice_shares AS s
		JOIN published.invoices AS i ON i.id = s.invoice JOIN invoice_lines AS l ON l.invoice = i.id
		WHERE s.account = $1 AND i.corrects = $2 AND i.kind = 'credit_note' AND NOT i.booked AND i.state <> 'draft'
		AND l.corrects = $3`, account, invoice, line)
	return -sum, err
}

// disputeFor is loadDispute for an actor. Staff need the regions of all branches on a consolidated invoice.
func (s *Service) disputeFor(ctx context.Context, tx store.Tx, by Actor, ticket string) (dispute, error) {
	d, err := loadDispute(ctx, tx, ticket)
	if err == nil && by.user.Limited() {
		_, err = s.invoices.LoadFor(ctx, tx, by.user, d.Invoice)
	}
	return d, err
}

func (s *Service) showDispute(ctx context.Context, tx store.Tx, by Actor, ticket string) (*Dispute, error) {
	d, err := s.disputeFor(ctx, tx, by, ticket)
	if errors.Is(err, store.ErrNotFound) || fault.Is(err, fault.Forbidden) {
		return nil, nil
	}
	text := func(a money.Amount) string {
		if a <= 0 {
			return ""
		}
		return invoices.AmountText(a, d.Currency)
	}
	out := &Dispute{Invoice: d.Invoice, InvoiceNumber: d.InvoiceNumber, Line: d.Line, State: d.State, Currency: string(d.Currency), Amount: text(d.Amount),
		Held: text(d.Held), Credited: text(d.Credited), CreditNote: d.CreditNote, CreditNoteNumber: d.CreditNoteNumber}
	if d.State == Open {
		out.Creditable = text(d.Amount - d.Credited)
	}
	return out, err
}

func (s *Service) invoiceFor(ctx context.Context, tx store.Tx, by Actor, id string) (*invoices.Invoice, error) {
	if by.staff {
		return s.invoices.LoadFor(ctx, tx, by.user, id)
	}
	v, err := s.invoices.Load(ctx, tx, id)
	if fault.Is(err, fault.NotFound) || err == nil && (v.State == invoices.Draft || !slices.Contains(by.customers, v.Customer)) {
		return nil, fault.Missing("invoice", id, "the invoice", "choose one of your invoices")
	}
	return v, err
}

// checkRepeat keeps disputes from holding off collections for ever: each line can be disputed once, and all within
// DisputePeriod of the first. A user who manages collections is exempt, but a line never has two open disputes.
func (s *Service) checkRepeat(ctx context.Context, tx store.Tx, by Actor, invoice string, line int) error {
	earlier, err := db.Rows[dispute](ctx, tx, "read an invoice's disputes", `SELECT line, state, created_at FROM ticket_disputes WHERE invoice = $1`, invoice)
	exempt := by.user.Can(access.CollectionsManage)
	for i := range earlier {
		switch d := &earlier[i]; {
		case d.Line == line && (d.State == Open || !exempt):
			return fault.New(fault.Conflict, "line", strconv.Itoa(line), "this line has been disputed before", "write in the ticket of that dispute")
		case !exempt && s.now().Sub(d.CreatedAt) > DisputePeriod:
			return fault.New(fault.Conflict, "", "", "the time for further disputes of this invoice is over", "open an ordinary ticket")
		}
	}
	return err
}

// Dispute opens a ticket on an invoice's line. As much of the amount as is unpaid stays out of collection until the
// dispute ends.
func (s *Service) Dispute(ctx context.Context, tx store.Tx, by Actor, in NewDispute) (Ticket, error) {
	v, err := s.invoiceFor(ctx, tx, by, in.Invoice)
	if err != nil {
		return Ticket{}, err
	}
	if in.Line < 1 || in.Line > len(v.Lines) {
		return Ticket{}, fault.Bad("line", strconv.Itoa(in.Line), "the invoice has no such line", "choose another line")
	}
	if err := s.checkNotErased(ctx, tx, v.Customer); err != nil {
		return Ticket{}, err
	}
	if err := s.checkRepeat(ctx, tx, by, v.ID, in.Line); err != nil {
		return Ticket{}, err
	}
	before, err := creditedOfLine(ctx, tx, v.Account, v.ID, in.Line)
	if err != nil {
		return Ticket{}, err
	}
	left, err := invoices.LineLeft(ctx, tx, v, in.Line)
	if err != nil {
		return Ticket{}, err
	}
	if left <= 0 {
		return Ticket{}, fault.New(fault.Conflict, "line", strconv.Itoa(in.Line), "this line has no charge left to dispute", "choose another line")
	}
	amount, err := amountUpTo(in.Amount, left, v.Currency)
	if err != nil {
		return Ticket{}, err
	}
	t := &record{Customer: v.Customer, Account: v.Account, Disputed: true}
	subject := web.Plain(web.T(s.speaking(ctx, v.Language), "Dispute of invoice {number}, line {line}", v.Number, strconv.Itoa(in.Line)))
	if err := s.begin(ctx, tx, by, t, NewTicket{Channel: in.Channel, Category: disputeCategory, Subject: subject, Text: in.Text, Files: in.Files}); err != nil {
		return Ticket{}, err
	}
	hold, err := s.collections.DisputeUpTo(ctx, tx, v, amount, "Ticket "+t.ID)
	if err != nil {
		return Ticket{}, err
	}
	if _, err := db.Exec(ctx, tx, "store a dispute", `INSERT INTO ticket_disputes (ticket, invoice, line, amount,
		currency, state, hold_id, credited_before, created_at)
		VALUES ($1, $2, $3, $4, $5, 'open', $6, $7, $8)`, t.ID, v.ID, in.Line, int64(amount), string(v.Currency), hold, int64(before), t.now); err != nil {
		return Ticket{}, err
	}
	return t.view(by), s.save(ctx, tx, t)
}

func errDecided() error {
	return fault.New(fault.Conflict, "", "", "the ticket has no open dispute", "see the ticket for what was decided")
}

// endDispute is the one way out of an open dispute: it releases the hold and closes the ticket.
func (s *Service) endDispute(ctx context.Context, tx store.Tx, by Actor, t *record, result, note string) error {
	if !t.Disputed {
		return errDecided()
	}
	d, err := s.disputeFor(ctx, tx, by, t.ID)
	if err == nil && d.HoldID != "" {
		_, err = s.collections.Release(ctx, tx, d.Account, d.HoldID)
	}
	if err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "end a dispute", `UPDATE ticket_disputes SET state = $2, credited = $3, credit_note = $4 WHERE ticket = $1`,
		t.ID, result, int64(d.Credited), note); err != nil {
		return err
	}
	t.Disputed = false
	t.add(entry{by: by, kind: "dispute_" + result, event: EventDisputeEnded, data: map[string]string{"result": result}})
	return t.move(by, Closed)
}

// creditRequest has no free text, because a request that waits for approval is stored in clear.
type creditRequest struct {
	ID     string `json:"-" path:"id"`
	Amount string `doc:"With tax. The default, and the most, is what is disputed and not yet credited." json:"amount,omitempty" maxLength:"30" minLength:"1"`
}

func (s *Service) creditDispute(ctx context.Context, tx store.Tx, c *api.Call, in creditRequest) (Ticket, error) {
	by := Staff(c.User)
	return s.edit(ctx, tx, by, in.ID, func(t *record) error {
		if !t.Disputed {
			return errDecided()
		}
		d, err := loadDispute(ctx, tx, t.ID)
		if err != nil {
			return err
		}
		v, err := s.invoiceFor(ctx, tx, by, d.Invoice)
		if err != nil {
			return err
		}
		left, err := invoices.LineLeft(ctx, tx, v, d.Line)
		if err != nil {
			return err
		}
		if left = min(left, d.Amount-d.Credited); left <= 0 {
			return fault.New(fault.Conflict, "amount", in.Amount, "this charge has been refunded already", "refuse or withdraw the dispute")
		}
		amount, err := amountUpTo(in.Amount, left, d.Currency)
		if err != nil {
			return err
		}
		reader := s.speaking(ctx, v.Language)
		note, err := invoices.CreditNote(ctx, tx, v, invoices.Credit{
			Reason: web.Plain(web.T(reader, "Dispute in ticket {number}", t.ID)), Lines: []invoices.LineCredit{{Line: d.Line, Amount: amount}}})
		if err != nil {
			return err
		}
		if err := s.invoices.CheckCarried(ctx, tx, note); err != nil {
			return err
		}
		if err := s.invoices.Issue(ctx, tx, []*invoices.Invoice{note}); err != nil {
			return err
		}
		moved(c, t, -note.Total, d.Currency)
		t.answer(entry{by: by, text: web.T(reader, "We have issued credit note {number} for the disputed charge.", note.Number)})
		return s.endDispute(ctx, tx, by, t, Credited, note.ID)
	})
}

type refusalRequest struct {
	ID   string `json:"-" path:"id"`
	Text string `doc:"The reason, which is sent to the customer." json:"text"`
}

func (s *Service) refuseDispute(ctx context.Context, tx store.Tx, by Actor, in refusalRequest) (Ticket, error) {
	var faults fault.Collector
	text := checkText(&faults, "text", in.Text, MaxText, true)
	return s.edit(ctx, tx, by, in.ID, func(t *record) error {
		if err := faults.Err(); err != nil {
			return err
		}
		t.answer(entry{by: by, text: text})
		return s.endDispute(ctx, tx, by, t, Refused, "")
	})
}

func (s *Service) withdrawDispute(ctx context.Context, tx store.Tx, by Actor, in ticketRef) (Ticket, error) {
	return s.edit(ctx, tx, by, in.ID, func(t *record) error { return s.endDispute(ctx, tx, by, t, Withdrawn, "") })
}

// noticeCreditNotes has the next Check look at the open disputes of invoices that got a credit note.
func (s *Service) noticeCreditNotes(ctx context.Context, tx store.Tx, list []events.Event) error {
	var notes []string
	for i := range list {
		if e := &list[i]; e.Kind == invoices.EventIssued && e.Data["kind"] == string(invoices.KindCreditNote) {
			notes = append(notes, e.Data["invoice"])
		}
	}
	if len(notes) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "mark credited disputes", `UPDATE tickets SET check_at = $2 WHERE id IN (SELECT d.ticket FROM published.invoices AS n
		JOIN ticket_disputes AS d ON d.invoice = n.corrects WHERE n.id = ANY($1::TEXT[]) AND d.state = 'open')`, notes, s.now())
	return err
}

// endIfCredited ends a dispute whose whole amount was credited outside its ticket.
func (s *Service) endIfCredited(ctx context.Context, tx store.Tx, t *record) error {
	if !t.Disputed {
		return nil
	}
	d, err := loadDispute(ctx, tx, t.ID)
	if err != nil || d.Credited < d.Amount {
		return err
	}
	return s.endDispute(ctx, tx, System(), t, Credited, "")
}
