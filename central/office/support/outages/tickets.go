package outages

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/support/tickets"
)

const (
	answerJob   = "outages.answer"
	answerBatch = 20             // tickets in one transaction
	noticedLate = 24 * time.Hour // how long before its announcement an outage may have begun
)

type ticketFilter struct {
	api.Page
	ID         string `json:"-" path:"id"`
	Candidates bool   `doc:"List the tickets of its customers and time that are neither closed nor linked." json:"-" query:"candidates"`
	Category   string `json:"-" query:"category"`
}

func (s *service) listTickets(
	ctx context.Context, tx store.Tx, c *api.Call, in ticketFilter,
) (out api.List[tickets.Ticket], err error) {
	where := db.Where{Args: []any{regionsOf(c.User)}}
	if err := where.After(in.After, `(t.created_at, t.id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return out, err
	}
	o, err := load(ctx, tx, c.User, in.ID)
	if err != nil {
		return out, err
	}
	where.And(inRegions(1))
	where.Filter(`t.category = ?`, in.Category)
	if in.Candidates {
		where.And(`t.state IN ('open', 'waiting') AND t.created_at > ?
			AND NOT EXISTS (SELECT 1 FROM outage_tickets WHERE ticket = t.id)`, o.StartedAt.Add(-noticedLate))
		where.Arg(o.Regions)
		where.And(`(t.customer = '' OR ` + inRegions(len(where.Args)) + `)`) // an unknown sender may be anywhere
		if o.Scope != nil {
			where.And(`EXISTS (SELECT 1 FROM outages AS o WHERE o.id = ? AND `+affects(`ARRAY[t.customer]`)+`)`, o.ID)
		}
	} else {
		where.And(`t.id IN (SELECT ticket FROM outage_tickets WHERE outage = ?)`, o.ID)
	}
	limit := where.Arg(in.Limit + 1)
	ids, err := db.Values[string](ctx, tx, "list an outage's tickets", `SELECT t.id FROM tickets AS t WHERE `+where.SQL()+`
		ORDER BY t.created_at DESC, t.id DESC LIMIT `+limit, where.Args...)
	var rows []tickets.Ticket
	for i := 0; err == nil && i < len(ids); i++ {
		out, err = s.tickets.List(ctx, tx, tickets.Staff(c.User), tickets.Filter{ID: ids[i]})
		rows = append(rows, out.Items...)
	}
	return api.ListOf(rows, in.Limit, func(t tickets.Ticket) string { return db.Cursor(t.CreatedAt, t.ID) }), err
}

// Selection names tickets.
type Selection struct {
	ID      string   `json:"-" path:"id"`
	Tickets []string `doc:"Their numbers." json:"tickets" maxItems:"1000" nullable:"false"`
}

// check refuses a selection with an outage or a ticket that the user cannot see.
func (in *Selection) check(ctx context.Context, tx store.Tx, c *api.Call) error {
	if _, err := load(ctx, tx, c.User, in.ID); err != nil {
		return err
	}
	if len(in.Tickets) == 0 || strings.Contains(strings.Join(in.Tickets, ""), "\x00") {
		return fault.Bad("tickets", "", "no ticket is chosen", "choose one from the list")
	}
	found, err := db.Values[string](ctx, tx, "find tickets", `SELECT t.id FROM tickets AS t
		WHERE t.id = ANY($1::TEXT[]) AND `+inRegions(2), in.Tickets, regionsOf(c.User))
	if err != nil {
		return err
	}
	for _, id := range in.Tickets {
		if !slices.Contains(found, id) {
			return fault.Missing("tickets", id, "the ticket", "choose one from the list")
		}
	}
	c.Object, in.Tickets = "outage/"+in.ID, found
	return nil
}

func (s *service) link(ctx context.Context, tx store.Tx, c *api.Call, in Selection) (Selection, error) {
	if err := in.check(ctx, tx, c); err != nil {
		return in, err
	}
	if _, err := db.Exec(ctx, tx, "link tickets", `INSERT INTO outage_tickets (ticket, outage) SELECT ticket, $2::TEXT FROM unnest($1::TEXT[]) AS n (ticket)
		ON CONFLICT (ticket) DO UPDATE SET outage = excluded.outage`, in.Tickets, in.ID); err != nil {
		return in, err
	}
	n, err := db.Value[int](ctx, tx, "count linked tickets", `SELECT count(*) FROM outage_tickets WHERE outage = $1`, in.ID)
	if n > MaxTickets {
		return in, fault.New(fault.TooLarge, "tickets", strconv.Itoa(n), "an outage holds at most 5000 tickets", "announce a new outage")
	}
	return in, err
}

func (s *service) unlink(ctx context.Context, tx store.Tx, c *api.Call, in Selection) (Selection, error) {
	if err := in.check(ctx, tx, c); err != nil {
		return in, err
	}
	_, err := db.Exec(ctx, tx, "unlink tickets", `DELETE FROM outage_tickets WHERE ticket = ANY($1::TEXT[]) AND outage = $2`, in.Tickets, in.ID)
	return in, err
}

// Answer is a text for an outage's customers.
type Answer struct {
	ID string `json:"-" path:"id"`
	Notice
	CloseTickets bool `doc:"Close the linked tickets with this reply. One with an undecided dispute gets the reply and stays open." json:"close_tickets,omitempty"`
}

// answering is the argument of answerJob.
type answering struct {
	Answer
	Outage  string   `json:"Outage"`
	Step    int      `json:"Step"` // in the outage's history
	Tickets []string `json:"Tickets"`
}

func (s *service) answer(ctx context.Context, tx store.Tx, c *api.Call, in Answer) (Outage, error) {
	o, err := load(ctx, tx, c.User, in.ID)
	if err != nil {
		return o, err
	}
	if err := in.check(); err != nil {
		return o, err
	}
	if len(o.History) >= 2*MaxUpdates {
		return o, errLongHistory()
	}
	if n, err := s.enqueueAnswer(ctx, tx, c.User, &o, in); err != nil {
		return o, err
	} else if n == 0 {
		return o, fault.New(fault.Conflict, "id", o.ID, "the outage has no open ticket", "link tickets first")
	}
	return commit(ctx, tx, c, o)
}

// enqueueAnswer starts the job for the open tickets in the user's regions, and returns their number.
func (s *service) enqueueAnswer(ctx context.Context, tx store.Tx, user access.Principal, o *Outage, in Answer) (int, error) {
	ids, err := db.Values[string](ctx, tx, "list open tickets", `SELECT t.id FROM outage_tickets AS l JOIN tickets AS t ON t.id = l.ticket
		WHERE l.outage = $1 AND t.state <> 'closed' AND `+inRegions(2)+` ORDER BY t.created_at`, o.ID, regionsOf(user))
	if err != nil || len(ids) == 0 {
		return 0, err
	}
	_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: answerJob, Args: answering{in, o.ID, len(o.History), ids}})
	o.History = append(o.History, Step{At: s.Now(), Kind: "answered", Author: user.Login, Text: in.Text, Tickets: len(ids)})
	return len(ids), err
}

// answerSome answers the next tickets. It passes over one that was closed or unlinked meanwhile, or is full.
func (s *service) answerSome(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var a answering
	if err := job.Decode(&a); err != nil {
		return err
	}
	o, err := load(ctx, tx, access.Principal{}, a.Outage)
	if err != nil {
		return err
	}
	step, end := &o.History[a.Step], min(int(p.Done)+answerBatch, len(a.Tickets))
	batch, err := db.Rows[struct {
		ID, Customer string
		Disputed     bool
	}](ctx, tx, "read tickets to answer", `SELECT t.id, t.customer, EXISTS (SELECT 1 FROM ticket_disputes AS d
		WHERE d.ticket = t.id AND d.state = 'open') AS disputed
		FROM outage_tickets AS l JOIN tickets AS t ON t.id = l.ticket
		WHERE l.ticket = ANY($1::TEXT[]) AND l.outage = $2 AND t.state <> 'closed'`, a.Tickets[p.Done:end], o.ID)
	if err != nil {
		return err
	}
	author := access.Principal{Operator: access.Operator{Login: step.Author}}
	ctx = access.WithPrincipal(ctx, author)
	for _, t := range batch {
		reply := tickets.Reply{Text: a.Text}
		if t.Customer != "" {
			customer, err := s.people.Masked(ctx, tx, t.Customer)
			if err != nil {
				return err
			}
			language, _, _ := strings.Cut(customer.Language, "-")
			reply.Text = a.In(language)
		}
		if a.CloseTickets && !t.Disputed {
			reply.State = tickets.Closed
		}
		if _, err := s.tickets.Reply(ctx, tx, tickets.Staff(author), t.ID, reply); err == nil {
			step.Sent++
		} else if !fault.Is(err, fault.Conflict) && !fault.Is(err, fault.TooLarge) {
			return err
		}
	}
	p.Done, p.Total, p.Finished = int64(end), int64(len(a.Tickets)), end == len(a.Tickets)
	return save(ctx, tx, &o)
}
