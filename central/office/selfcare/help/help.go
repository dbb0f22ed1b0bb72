// Package help is support in self-care: tickets as conversations, disputes, the satisfaction survey and the banner
// of outages. It reaches tickets only as tickets.Customer, which gets nothing internal. See docs/office/tickets.md.
package help

import (
	"context"
	"io"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/support/outages"
	"meridian/central/office/support/tickets"
)

// Limits on what a customer and their branches post, besides those of package tickets.
const (
	MaxMessagesPerHour = 60
	MaxBytesPerDay     = 30 << 20
)

const ticketsAPI = "/my/api/tickets"

// Service serves the routes.
type Service struct {
	env      *feature.Env
	portal   *portal.Portal
	tickets  *tickets.Service
	invoices *invoices.Service
}

// Register adds the routes and the pages.
func Register(env *feature.Env, p *portal.Portal, desk *tickets.Service, documents *invoices.Service) *Service {
	s := &Service{env, p, desk, documents}
	p.KindSQL("ticket", `SELECT customer FROM tickets WHERE id = $1`)
	op := func(path, id, summary string) portal.Op {
		return portal.Op{Path: "/my/api/" + path, ID: id, Summary: summary, Tag: "Help", Capability: portal.Tickets}
	}
	upload := func(o portal.Op) portal.Op {
		o.MaxBody = tickets.MaxFileBytes/3*4 + 2*api.MaxBody
		return o
	}
	portal.Read(p, op("ticket-categories", "list-ticket-categories", "List what a ticket can be about"), categories)
	portal.Read(p, op("tickets", "list-tickets", "List your tickets"), s.list)
	portal.Write(p, upload(op("tickets", "open-ticket", "Open a ticket")), s.open)
	portal.Read(p, op("tickets/{ticket}", "get-ticket", "Get a ticket with its conversation"), s.get)
	portal.GetFile(p, op("tickets/{ticket}/files/{file}", "get-ticket-file", "Download an attachment"),
		tickets.FileType, readtx.Wrap(s.env.DB, "help.read", s.file))
	portal.Write(p, upload(op("tickets/{ticket}/messages", "reply-to-ticket", "Reply, which reopens a closed ticket")), s.reply)
	portal.Write(p, op("tickets/{ticket}/close", "close-ticket", "Close a ticket, and withdraw its dispute"), s.close)
	portal.Write(p, op("tickets/{ticket}/rating", "rate-ticket", "Rate a closed ticket"), s.rate)
	portal.Read(p, op("invoices/{invoice}/lines/{line}/dispute", "get-disputed-line", "Get an invoice's line and the ticket that disputes it"), s.charge)
	portal.Write(p, upload(op("invoices/{invoice}/lines/{line}/dispute", "dispute-line", "Dispute an invoice's line")), s.dispute)
	banner := op("outages", "list-outages", "List the outages that affect you")
	banner.Capability = portal.Always
	portal.Read(p, banner, s.outages)
	s.pages()
	return s
}

func actor(c *portal.Call) tickets.Actor { return tickets.Customer(c.Units...) }

func (s *Service) outages(ctx context.Context, tx store.Tx, c *portal.Call, _ struct{}) (api.List[outages.Banner], error) {
	found, err := outages.Affecting(ctx, tx, c.Units, s.env.Now())
	return api.ListOf(found, len(found), nil), err
}

// Category is what a ticket can be about.
type Category struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

func categories(ctx context.Context, tx store.Tx, _ *portal.Call, _ struct{}) (api.List[Category], error) {
	out := api.List[Category]{Items: []Category{}}
	all, err := tickets.Choices(ctx, tx, tickets.Category)
	for _, c := range all {
		if !c.Retired {
			out.Items = append(out.Items, Category{c.ID, c.Name})
		}
	}
	return out, err
}

func (s *Service) list(ctx context.Context, tx store.Tx, c *portal.Call, in api.Page) (api.List[tickets.Ticket], error) {
	return s.tickets.List(ctx, tx, actor(c), tickets.Filter{Page: in})
}

// Ref names a ticket.
type Ref struct {
	Ticket string `json:"-" own:"ticket" path:"ticket"`
}

func (s *Service) get(ctx context.Context, tx store.Tx, c *portal.Call, in Ref) (tickets.Detail, error) {
	return s.tickets.Get(ctx, tx, actor(c), in.Ticket)
}

type fileRef struct {
	Ref
	File string `json:"-" own:"-" path:"file"` // looked up within the ticket
}

func (s *Service) file(ctx context.Context, tx store.Tx, c *portal.Call, in fileRef) (api.File, error) {
	f, err := s.tickets.File(ctx, tx, actor(c), in.Ticket, in.File)
	return api.File{Name: f.Name, Write: func(w io.Writer) error {
		_, err := w.Write(f.Data)
		return err
	}}, err
}

// Message is what a customer writes.
type Message struct {
	Text  string         `example:"The light on the router is red." json:"text,omitempty"`
	Files []tickets.File `json:"files,omitempty"`
}

// post writes a message within the customer's limits. E-mail does not count, because anybody can forge it.
func (s *Service) post(ctx context.Context, tx store.Tx, c *portal.Call, m Message, write func() (tickets.Ticket, error)) (t tickets.Ticket, err error) {
	now := s.env.Now()
	used, err := db.Row[struct{ Messages, Size int }](ctx, tx, "count what a customer has posted", `
		SELECT count(DISTINCT m.ticket || ' ' || m.seq::TEXT) FILTER (WHERE m.at > $3) AS messages, coalesce(sum(f.size), 0)::INT8 AS size
		FROM tickets AS t JOIN ticket_messages AS m ON m.ticket = t.id LEFT JOIN ticket_files AS f ON f.ticket = m.ticket AND f.message = m.seq AND f.part = 0
		WHERE t.customer = ANY($1::TEXT[]) AND t.updated_at > $2 AND m.at > $2 AND m.from_customer
		AND m.value <> 'email'`, c.Units, now.Add(-24*time.Hour), now.Add(-time.Hour))
	for _, f := range m.Files {
		used.Size += len(f.Data)
	}
	switch {
	case err != nil:
		return t, err
	case used.Messages >= MaxMessagesPerHour:
		return t, fault.New(fault.Throttled, "", "", "you have sent too many messages", "try again in an hour")
	case len(m.Files) > 0 && used.Size > MaxBytesPerDay:
		return t, fault.New(fault.Throttled, "files", "", "you have sent too many files today", "send the message without files")
	}
	t, err = write()
	c.Object = "ticket/" + t.ID
	return t, err
}

type newTicket struct {
	Account  string `doc:"The account or branch that it is about." json:"account,omitempty" own:"account,optional"`
	Category string `json:"category,omitempty" pattern:"^[ -~]*$" patternDescription:"the id of a category"`
	Subject  string `example:"No internet" json:"subject"`
	Message
}

func (s *Service) open(ctx context.Context, tx store.Tx, c *portal.Call, in newTicket) (tickets.Ticket, error) {
	t := tickets.NewTicket{Account: in.Account, Channel: tickets.ByPortal, Category: in.Category, Subject: in.Subject, Text: in.Text, Files: in.Files}
	if in.Account == "" {
		t.Customer = c.Customer
	}
	return s.post(ctx, tx, c, in.Message, func() (tickets.Ticket, error) { return s.tickets.Open(ctx, tx, actor(c), t) })
}

type reply struct {
	Ref
	Message
}

func (s *Service) reply(ctx context.Context, tx store.Tx, c *portal.Call, in reply) (tickets.Ticket, error) {
	return s.post(ctx, tx, c, in.Message, func() (tickets.Ticket, error) {
		return s.tickets.Reply(ctx, tx, actor(c), in.Ticket, tickets.Reply{Text: in.Text, Files: in.Files})
	})
}

func (s *Service) close(ctx context.Context, tx store.Tx, c *portal.Call, in Ref) (tickets.Ticket, error) {
	c.Object = "ticket/" + in.Ticket
	return s.tickets.Close(ctx, tx, actor(c), in.Ticket)
}

// LineRef names an invoice's line.
type LineRef struct {
	Invoice string `json:"-" own:"invoice" path:"invoice"`
	Line    int    `example:"1" json:"-" own:"-" path:"line"`
}

// Charge is an invoice's line.
type Charge struct {
	InvoiceNumber string `json:"invoice_number"`
	Description   string `json:"description"`
	Amount        string `doc:"With tax." json:"amount"`
	Currency      string `json:"currency"`
	Ticket        string `doc:"Of its latest dispute." json:"ticket,omitempty"`
}

func (s *Service) charge(ctx context.Context, tx store.Tx, _ *portal.Call, in LineRef) (Charge, error) {
	v, err := s.invoices.Load(ctx, tx, in.Invoice)
	if err != nil {
		return Charge{}, err
	}
	if in.Line < 1 || in.Line > len(v.Lines) {
		return Charge{}, fault.New(fault.NotFound, "line", strconv.Itoa(in.Line), "the invoice has no such line", "choose another line")
	}
	line := &v.Lines[in.Line-1]
	ticket, err := db.Value[string](ctx, tx, "find a line's dispute",
		`SELECT coalesce((SELECT ticket FROM ticket_disputes WHERE invoice = $1 AND line = $2 ORDER BY created_at DESC LIMIT 1), '')`, v.ID, in.Line)
	return Charge{v.Number, line.Description, invoices.AmountText(line.Net+line.Tax, v.Currency), string(v.Currency), ticket}, err
}

type newDispute struct {
	LineRef
	Amount string `doc:"With tax. The default is all of the line that is not credited." json:"amount,omitempty" maxLength:"30"`
	Message
}

func (s *Service) dispute(ctx context.Context, tx store.Tx, c *portal.Call, in newDispute) (tickets.Ticket, error) {
	return s.post(ctx, tx, c, in.Message, func() (tickets.Ticket, error) {
		return s.tickets.Dispute(ctx, tx, actor(c), tickets.NewDispute{
			Invoice: in.Invoice, Line: in.Line, Amount: in.Amount, Channel: tickets.ByPortal, Text: in.Text,
			Files: in.Files,
		})
	})
}
