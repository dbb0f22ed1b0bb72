// Package tickets owns customers' requests: their conversations, attachments, SLA clocks, penalties, disputes of
// invoice lines and ratings. Staff reach it through its routes; self-care and incoming e-mail call Service with an
// Actor. See docs/office/tickets.md and docs/office/tickets.md.
package tickets

import (
	"time"

	"meridian/central/api"
	"meridian/central/office/kit/events"
	"meridian/central/office/support/tickets/sla"
)

// Limits. Input above one is refused.
const (
	MaxSubject     = 200     // characters
	MaxText        = 10_000  // characters
	MaxFiles       = 5       // of one message
	MaxFileBytes   = 3 << 20 // of one message's files together
	MaxTicketFiles = 30
	MaxTicketBytes = 20 << 20
	MaxMessages    = 300 // entries of a ticket, after which only staff can write, up to twice as many
	MaxPerDay      = 20  // tickets of a customer in 24 hours, after which only staff can open more
)

// Periods.
const (
	ReopenPeriod  = 14 * 24 * time.Hour // in which the customer can reopen a closed ticket
	WaitPeriod    = 7 * 24 * time.Hour  // after which a ticket stops waiting for the customer
	DisputePeriod = 14 * 24 * time.Hour // from an invoice's first dispute, in which its other lines can be disputed
)

// States of a ticket.
const (
	Open    = "open"
	Waiting = "waiting" // for the customer; the clocks are paused
	Closed  = "closed"
)

// Channels through which a ticket arrives.
const (
	ByAgent  = "agent"
	ByAPI    = "api"
	ByPortal = "portal"
	ByEmail  = "email"
)

// Kinds of events. Their data has ticket, and message (the entry's id).
const (
	EventOpened          events.Kind = "ticket.opened"
	EventAttached        events.Kind = "ticket.attached" // an unknown sender's ticket got its customer
	EventReplied         events.Kind = "ticket.replied"  // by staff, to the customer
	EventCustomerReplied events.Kind = "ticket.customer_replied"
	EventClosed          events.Kind = "ticket.closed"
	EventReopened        events.Kind = "ticket.reopened"
	EventRated           events.Kind = "ticket.rated"         // data: score
	EventWarning         events.Kind = "ticket.sla_warning"   // data: clock
	EventBreached        events.Kind = "ticket.sla_breached"  // data: clock
	EventDisputeEnded    events.Kind = "ticket.dispute_ended" // data: result
)

// Change is an event as observers get it. Customer is empty for an unknown sender.
type Change struct {
	Kind     events.Kind `json:"Kind"`
	Ticket   string      `json:"Ticket"`
	Customer string      `json:"Customer"`
	Message  string      `json:"Message"`
}

// Ticket is a request without its conversation.
type Ticket struct {
	ID           string     `doc:"The number that the customer is given." json:"id"`
	Customer     string     `doc:"Absent while the sender is unknown." json:"customer,omitempty"`
	CustomerName string     `json:"customer_name,omitempty" needs:"personal:read"`
	Account      string     `json:"account,omitempty"`
	Sender       string     `doc:"The e-mail address of an unknown sender." json:"sender,omitempty" needs:"personal:read,customers:reveal"`
	Subject      string     `doc:"Absent in the response to a write." json:"subject,omitempty" needs:"personal:read"`
	Channel      string     `enum:"agent,api,portal,email" json:"channel"`
	Queue        string     `json:"queue,omitempty"`
	Category     string     `json:"category"`
	Priority     string     `enum:"low,normal,high,urgent" json:"priority"`
	Assignee     string     `doc:"A staff user's login." json:"assignee,omitempty"`
	State        string     `enum:"open,waiting,closed" json:"state"`
	Policy       string     `doc:"The name of its SLA policy." json:"policy"`
	Response     sla.Clock  `json:"response"`
	Resolution   sla.Clock  `json:"resolution"`
	Disputed     bool       `doc:"It has a dispute that is not decided." json:"disputed,omitempty"`
	Rating       int        `doc:"From 1 to 5." json:"rating,omitempty"`
	CanReopen    bool       `json:"can_reopen,omitempty"`
	CanRate      bool       `json:"can_rate,omitempty"`
	Erased       bool       `json:"erased,omitempty"`
	CreatedAt    time.Time  `json:"created_at"`
	UpdatedAt    time.Time  `doc:"The last change that the customer can see." json:"updated_at"`
	ClosedAt     *time.Time `json:"closed_at,omitempty"`
}

// Detail is a ticket with its conversation, oldest entry first.
type Detail struct {
	Ticket
	Messages  []Message `json:"messages" nullable:"false"`
	Dispute   *Dispute  `json:"dispute,omitempty" needs:"invoices:read,money:read"`
	Penalties []Penalty `json:"penalties,omitempty" needs:"money:read"`
}

// Kinds of entries that people write. StepText names the others.
const (
	KindReply = "reply"
	KindNote  = "note"
)

// Message is an entry of a conversation.
type Message struct {
	ID           string       `json:"id"`
	At           time.Time    `json:"at"`
	Kind         string       `doc:"reply, note, or a step such as closed." json:"kind"`
	FromCustomer bool         `json:"from_customer,omitempty"`
	Author       string       `doc:"The staff user who entered it." json:"author,omitempty"`
	Internal     bool         `doc:"The customer does not see it." json:"internal,omitempty"`
	Value        string       `doc:"What a step has set, such as the assignee or the score." json:"value,omitempty"`
	Text         string       `json:"text,omitempty" needs:"personal:read"`
	Files        []Attachment `json:"files,omitempty" needs:"personal:read"`
}

// Attachment describes a stored file.
type Attachment struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Size int    `doc:"In bytes." json:"size"`
	Data []byte `doc:"Only in the export of a customer's data." json:"data,omitempty"`
}

// File is an attachment's name and content.
type File struct {
	Name string `json:"name"`
	Data []byte `json:"data"`
}

// NewTicket opens a ticket. Only staff can set Priority and Assignee.
type NewTicket struct {
	Customer string `doc:"Give it, or account, or sender." json:"customer,omitempty"`
	Account  string `doc:"The default is the customer's oldest account with an SLA policy, or else the oldest." json:"account,omitempty"`
	Sender   string `doc:"The e-mail address of someone who is not known as a customer." json:"sender,omitempty" maxLength:"254"`
	Channel  string `doc:"The default is api." enum:"agent,api,portal,email" json:"channel,omitempty"`
	Category string `doc:"The default is question." json:"category,omitempty"`
	Queue    string `doc:"The default is the category's." json:"queue,omitempty"`
	Priority string `doc:"The default is the category's." enum:"low,normal,high,urgent" json:"priority,omitempty"`
	Assignee string `json:"assignee,omitempty"`
	Subject  string `json:"subject"`
	Text     string `doc:"The customer's request. The customer can see it." json:"text"`
	Files    []File `json:"files,omitempty"`
}

// Reply adds a message. Only staff can set the fields after Files.
type Reply struct {
	Text         string `json:"text,omitempty"`
	Files        []File `json:"files,omitempty"`
	Internal     bool   `doc:"A note that the customer does not see." json:"internal,omitempty"`
	FromCustomer bool   `doc:"It records what the customer said, and opens the ticket again." json:"from_customer,omitempty"`
	State        string `doc:"The ticket's state after a reply to the customer. By default it stays." enum:"open,waiting,closed" json:"state,omitempty"`
}

// Rating is the customer's answer to the survey.
type Rating struct {
	Score   int    `doc:"From 1 (bad) to 5 (good)." json:"score"`
	Comment string `json:"comment,omitempty"`
}

// NewDispute opens a ticket on an invoice's line.
type NewDispute struct {
	Invoice string `json:"invoice"`
	Line    int    `doc:"The line's number, from 1." json:"line"`
	Amount  string `doc:"With tax. The default is all of the line that is not credited." json:"amount,omitempty" maxLength:"30"`
	Channel string `enum:"agent,api,portal,email" json:"channel,omitempty"`
	Text    string `json:"text"`
	Files   []File `json:"files,omitempty"`
}

// Ends of a dispute. Until then it is Open.
const (
	Credited  = "credited"
	Refused   = "refused"
	Withdrawn = "withdrawn"
)

// Dispute is a customer's objection to an invoice's line.
type Dispute struct {
	Invoice          string `json:"invoice"`
	InvoiceNumber    string `json:"invoice_number"`
	Line             int    `json:"line"`
	State            string `enum:"open,credited,refused,withdrawn" json:"state"`
	Currency         string `json:"currency"`
	Amount           string `json:"amount"`
	Held             string `doc:"What is kept out of collection now." json:"held,omitempty"`
	Creditable       string `doc:"What an open dispute can still credit." json:"creditable,omitempty"`
	Credited         string `json:"credited,omitempty"`
	CreditNote       string `json:"credit_note,omitempty"`
	CreditNoteNumber string `json:"credit_note_number,omitempty"`
}

// States of a penalty.
const (
	Proposed = "proposed"
	Granted  = "granted"
	Declined = "declined"
)

// Penalty is the credit for a breached clock.
type Penalty struct {
	Clock    string `enum:"response,resolution" json:"clock"`
	Amount   string `json:"amount"`
	Currency string `json:"currency"`
	State    string `enum:"proposed,granted,declined" json:"state"`
}

// Filter selects tickets.
type Filter struct {
	api.Page
	ID       string `json:"-" query:"number"`
	Customer string `json:"-" query:"customer"`
	State    string `enum:"open,waiting,closed" json:"-" query:"state"`
	Queue    string `json:"-" query:"queue"`
	Category string `json:"-" query:"category"`
	Priority string `enum:"low,normal,high,urgent" json:"-" query:"priority"`
	Assignee string `json:"-" query:"assignee"`
	Only     string `doc:"warning and breach: of a running clock. dispute and penalty: not yet decided. unknown: without a customer." enum:"unassigned,warning,breach,dispute,penalty,unknown" json:"-" query:"only"`
}
