package mailbox

import (
	"context"
	"encoding/hex"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/support/tickets"
)

// Outcomes of a message.
const (
	Opened  = "opened"
	Replied = "replied"
	Ignored = "ignored" // an automatic reply
	Bounced = "bounced" // a report that one of our messages was not delivered
	Failed  = "failed"
)

// Problems, for which somebody should read the original.
const (
	Unreadable     = "unreadable"
	TooMany        = "too_many"
	Incomplete     = "incomplete"
	FilesLeftOut   = "files_left_out"
	CharsetAssumed = "charset_assumed"
)

const (
	logPurpose = "mailbox log"
	logDays    = 90 // for messages that are in no ticket
)

// Received says what became of an e-mail.
type Received struct {
	ID         string    `json:"id"`
	ReceivedAt time.Time `json:"received_at"`
	Outcome    string    `enum:"opened,replied,ignored,bounced,failed" json:"outcome"`
	Problem    string    `enum:"unreadable,too_many,incomplete,files_left_out,charset_assumed" json:"problem,omitempty"`
	Ticket     string    `json:"ticket,omitempty"`
	Sender     string    `doc:"Masked, and not verified." json:"sender,omitempty" needs:"personal:read"`
	Subject    string    `doc:"Only of a message that is in no ticket." json:"subject,omitempty" needs:"personal:read"`
}

// entry is a row of the log.
type entry struct {
	Received
	Customer   string // who has the sender's address
	SenderHash string
	Sealed     []byte
}

func (s *service) record(ctx context.Context, tx store.Tx, e *entry) (err error) {
	plain := e.Sender
	if e.Outcome != Opened && e.Outcome != Replied {
		plain += "\n" + e.Subject
	}
	if e.Sealed, err = s.DataKey.Seal(logPurpose, e.ID, []byte(plain)); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "log an e-mail", `INSERT INTO mailbox_messages (id, received_at, outcome, problem, ticket, customer, sender_hash, sealed)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT (id) DO UPDATE SET received_at = excluded.received_at, outcome = excluded.outcome,
			problem = excluded.problem, ticket = excluded.ticket, customer = excluded.customer, sender_hash = excluded.sender_hash, sealed = excluded.sealed`,
		e.ID, e.ReceivedAt, e.Outcome, e.Problem, e.Ticket, e.Customer, e.SenderHash, e.Sealed)
	return err
}

func (s *service) entries(ctx context.Context, tx store.Tx, condition string, args ...any) ([]Received, error) {
	rows, err := db.Rows[entry](ctx, tx, "read incoming e-mail",
		`SELECT id, received_at, outcome, problem, ticket, sealed FROM mailbox_messages WHERE `+condition, args...)
	out := make([]Received, len(rows))
	for i, e := range rows {
		if out[i] = e.Received; len(e.Sealed) > 0 {
			plain, err := s.DataKey.Open(logPurpose, e.ID, e.Sealed)
			if err != nil {
				return nil, err
			}
			out[i].Sender, out[i].Subject, _ = strings.Cut(string(plain), "\n")
		}
	}
	return out, err
}

func (s *service) page(ctx context.Context, tx store.Tx, p api.Page, ticket, outcome string) (api.List[Received], error) {
	var where db.Where
	where.Filter(`ticket = ?`, ticket)
	where.Filter(`outcome = ?`, outcome)
	if err := where.After(p.After, `(received_at, id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return api.List[Received]{}, err
	}
	limit := where.Arg(p.Limit + 1)
	rows, err := s.entries(ctx, tx, where.SQL()+` ORDER BY received_at DESC, id DESC LIMIT `+limit, where.Args...)
	return api.ListOf(rows, p.Limit, func(r Received) string { return db.Cursor(r.ReceivedAt, r.ID) }), err
}

type logFilter struct {
	api.Page
	Outcome string `enum:"opened,replied,ignored,bounced,failed" json:"-" query:"outcome"`
}

func (s *service) list(ctx context.Context, tx store.Tx, _ *api.Call, in logFilter) (api.List[Received], error) {
	return s.page(ctx, tx, in.Page, "", in.Outcome)
}

type ticketFilter struct {
	api.Page
	Ticket string `json:"-" path:"ticket"`
}

func (s *service) listOfTicket(
	ctx context.Context, tx store.Tx, c *api.Call, in ticketFilter,
) (api.List[Received], error) {
	if _, err := s.tickets.Get(ctx, tx, tickets.Staff(c.User), in.Ticket); err != nil {
		return api.List[Received]{}, err
	}
	return s.page(ctx, tx, in.Page, in.Ticket, "")
}

func (s *service) purge(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	n, err := db.Exec(ctx, tx, "purge the log of e-mail", `DELETE FROM mailbox_messages WHERE id IN (
		SELECT id FROM mailbox_messages WHERE outcome IN ('ignored', 'bounced', 'failed') AND received_at < $1 LIMIT 1000)`, s.Now().AddDate(0, 0, -logDays))
	p.Done, p.Finished = p.Done+n, n == 0
	return err
}

const ofCustomer = `id IN (SELECT id FROM mailbox_messages WHERE customer = $1
	UNION SELECT m.id FROM tickets AS t JOIN mailbox_messages AS m ON m.ticket = t.id WHERE t.customer = $1)`

func (s *service) export(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return s.entries(ctx, tx, ofCustomer+` ORDER BY received_at`, customer)
}

// erase keeps the rows, so that the messages are not taken again.
func erase(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase incoming e-mail", `UPDATE mailbox_messages SET sender_hash = '', sealed = NULL WHERE `+ofCustomer, customer)
	return err
}

func (s *service) senderHash(address string) (string, error) {
	sum, err := s.DataKey.Sum("mailbox sender", []byte(strings.ToLower(address)))
	return hex.EncodeToString(sum), err
}

// eraseSenders erases the messages that came from a person's addresses before a customer had them.
func (s *service) eraseSenders(ctx context.Context, tx store.Tx, p *records.Personal) error {
	for _, address := range p.Emails {
		hash, err := s.senderHash(address)
		if err == nil {
			_, err = db.Exec(ctx, tx, "erase a sender", `UPDATE mailbox_messages SET sender_hash = '', sealed = NULL
				WHERE sender_hash = $1 AND customer = ''`, hash)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
