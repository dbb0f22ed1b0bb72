package tickets

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/support/tickets/sla"
)

const (
	hasDispute = `EXISTS (SELECT 1 FROM ticket_disputes AS d WHERE d.ticket = t.id AND d.state = 'open')`
	hasPenalty = `t.id IN (SELECT ticket FROM ticket_penalties WHERE state = 'proposed')`
)

// opened is view with the personal data. The key of an erased ticket opens nothing.
func (s *Service) opened(by Actor, t *record) (out Ticket, key *ticketKey, err error) {
	if out, key = t.view(by), (&ticketKey{}); !out.Erased {
		if key, err = s.keyOf(t); err != nil {
			return out, nil, err
		}
	}
	out.CustomerName, out.Subject = t.CustomerName, string(key.open("subject", t.Subject))
	if by.sender || by.staff && (t.Customer == "" || by.user.Login == "") { // staff see customers' addresses only masked
		out.Sender = string(key.open("sender", t.Sender))
	}
	return out, key, key.err
}

// Get returns a ticket with as much of its conversation as the actor may see.
func (s *Service) Get(ctx context.Context, tx store.Tx, by Actor, id string) (Detail, error) {
	t, err := s.load(ctx, tx, by, id)
	if err != nil {
		return Detail{}, err
	}
	ticket, key, err := s.opened(by, t)
	if err != nil {
		return Detail{}, err
	}
	out := Detail{Ticket: ticket}
	if out.Messages, err = messages(ctx, tx, by, id, key); err != nil {
		return Detail{}, err
	}
	if out.Dispute, err = s.showDispute(ctx, tx, by, id); err != nil || !by.staff {
		return out, err
	}
	out.Penalties, err = penalties(ctx, tx, id)
	return out, err
}

func messages(ctx context.Context, tx store.Tx, by Actor, ticket string, key *ticketKey) ([]Message, error) {
	type message struct {
		Message
		Seq    int
		Sealed []byte
	}
	rows, err := db.Rows[message](ctx, tx, "read a ticket's messages", `SELECT seq, at, kind, from_customer, author, internal, value, sealed
		FROM ticket_messages WHERE ticket = $1 AND ($2::BOOL OR NOT internal) ORDER BY seq`, ticket, by.staff)
	if err != nil {
		return nil, err
	}
	files, err := db.Rows[struct {
		ID            string
		Message, Size int
		Name          []byte
	}](ctx, tx, "list a ticket's files", `SELECT id, message, name, size FROM ticket_files WHERE ticket = $1 AND part = 0 ORDER BY id`, ticket)
	out := db.Column(rows, func(m message) Message {
		m.ID, m.At = messageID(ticket, m.Seq), m.At.UTC()
		if m.Text = string(key.open(m.ID, m.Sealed)); !by.staff {
			m.Author = ""
		}
		for _, f := range files {
			if f.Message == m.Seq {
				m.Files = append(m.Files, Attachment{ID: f.ID, Name: string(key.open(f.ID, f.Name)), Size: f.Size})
			}
		}
		return m.Message
	})
	return out, cmp.Or(err, key.err)
}

// scope starts a condition on tickets AS t with the tickets that an actor reaches.
func scope(by Actor) (where db.Where) {
	switch {
	case by.staff && by.user.Limited():
		where.Args = []any{by.user.Regions}
		where.And(InRegions(1))
	case !by.staff && !by.sender:
		where.And(`t.customer = ANY(?::TEXT[]) AND t.customer <> ''`, by.customers)
	}
	return where
}

// List returns a page of tickets: with the state open in the order in which they are due, and otherwise the last
// changed first.
func (s *Service) List(ctx context.Context, tx store.Tx, by Actor, f Filter) (out api.List[Ticket], err error) {
	where := scope(by)
	where.Filter(`t.id = ?`, f.ID)
	where.Filter(`t.customer = ?`, f.Customer)
	where.Filter(`t.state = ?`, f.State)
	where.Filter(`t.queue = ?`, f.Queue)
	where.Filter(`t.category = ?`, f.Category)
	where.Filter(`t.priority = ?`, f.Priority)
	where.Filter(`t.assignee = ?`, f.Assignee)
	where.And(cmp.Or(map[string]string{"unassigned": `t.assignee = ''`, "unknown": `t.customer = ''`, "dispute": hasDispute,
		"penalty": hasPenalty, sla.Warning: `t.alert = 'warning'`, sla.Breach: `t.alert = 'breach'`}[f.Only], "true"))
	after, order, key := "(t.updated_at, t.id) <", "t.updated_at DESC, t.id DESC", func(t record) time.Time { return t.UpdatedAt }
	if f.State == Open {
		after, order, key = "(t.due_at, t.id) >", "t.due_at, t.id", func(t record) time.Time { return t.Timer.Due() }
	}
	if err := where.After(f.After, after+` (?::TIMESTAMPTZ, ?::TEXT)`, new(time.Time), new(string)); err != nil {
		return out, err
	}
	limit := cmp.Or(f.Limit, 100)
	sql := selectRecords + where.SQL() + ` ORDER BY ` + order + ` LIMIT ` + where.Arg(limit+1)
	rows, err := db.Rows[record](ctx, tx, "list tickets", sql, where.Args...)
	page := api.ListOf(rows, limit, func(t record) string { return db.Cursor(key(t), t.ID) })
	out = api.List[Ticket]{Items: make([]Ticket, len(page.Items)), Next: page.Next}
	for i := 0; i < len(page.Items) && err == nil; i++ {
		page.Items[i].now = s.now()
		out.Items[i], _, err = s.opened(by, &page.Items[i])
	}
	return out, err
}

// Counts is the work that waits in a user's regions.
type Counts struct {
	Open       int `json:"open"`
	Mine       int `doc:"Open, and assigned to the caller." json:"mine"`
	Unassigned int `json:"unassigned"`
	Warning    int `json:"warning"`
	Breach     int `json:"breach"`
	Disputes   int `json:"disputes"`
	Penalties  int `doc:"Tickets with a proposed penalty." json:"penalties"`
}

func counts(ctx context.Context, tx store.Tx, by Actor, _ struct{}) (Counts, error) {
	where := scope(by)
	me := where.Arg(by.user.Login)
	return db.Row[Counts](ctx, tx, "count tickets", fmt.Sprintf(`SELECT count(*) AS open, count(*) FILTER (WHERE t.assignee = %[2]s) AS mine,
			count(*) FILTER (WHERE t.assignee = '') AS unassigned,
			count(*) FILTER (WHERE t.alert = 'warning') AS warning, count(*) FILTER (WHERE t.alert = 'breach') AS breach,
			(SELECT count(*) FROM tickets AS t WHERE t.state IN ('open', 'waiting') AND `+hasDispute+` AND %[1]s) AS disputes,
			(SELECT count(*) FROM tickets AS t WHERE `+hasPenalty+` AND %[1]s) AS penalties
		FROM tickets AS t WHERE t.state = 'open' AND %[1]s`, where.SQL(), me), where.Args...)
}
