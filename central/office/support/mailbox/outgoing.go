package mailbox

import (
	"context"
	"errors"
	"slices"
	"strings"
	"unicode"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/support/notify"
	"meridian/central/office/support/tickets"
	"meridian/internal/send"
	"meridian/internal/send/mail"
)

// sendJob mails a sender who is no customer, and so has no queue in package notify.
const sendJob = "mailbox.send"

var topics = map[events.Kind]string{tickets.EventOpened: "ticket.received", tickets.EventReplied: "ticket.reply", tickets.EventClosed: "ticket.closed"}

func (s *service) onChange(ctx context.Context, tx store.Tx, c tickets.Change) error {
	if topics[c.Kind] == "" {
		return nil
	}
	if c.Kind == tickets.EventOpened {
		channel, err := db.Value[string](ctx, tx, "read a ticket's channel", `SELECT channel FROM tickets WHERE id = $1`, c.Ticket)
		if err != nil || channel == tickets.ByEmail { // receive knows whether a person wrote it
			return err
		}
	}
	return s.tell(ctx, tx, c)
}

// tell queues the message about a change.
func (s *service) tell(ctx context.Context, tx store.Tx, c tickets.Change) error {
	if c.Customer == "" {
		_, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: sendJob, Args: c})
		return err
	}
	if on, err := s.notify.Enabled(ctx, tx); err != nil || len(on) == 0 {
		return err
	}
	t, err := s.tickets.Get(ctx, tx, tickets.Sender(), c.Ticket)
	if err != nil || t.Erased {
		return err
	}
	n, err := s.notice(ctx, tx, c, &t)
	if err != nil {
		return err
	}
	return s.notify.Tell(ctx, tx, n)
}

func messageOf(t *tickets.Detail, id string) tickets.Message {
	if i := slices.IndexFunc(t.Messages, func(m tickets.Message) bool { return m.ID == id }); i >= 0 {
		return t.Messages[i]
	}
	return tickets.Message{}
}

// notice words a change. t must be the customer's view of the ticket, which has no internal note.
func (s *service) notice(ctx context.Context, tx store.Tx, c tickets.Change, t *tickets.Detail) (notify.Notice, error) {
	n := notify.Notice{
		Key: topics[c.Kind] + ":" + t.ID + ":" + c.Message, Topic: topics[c.Kind], Customer: t.Customer,
		Values: map[string]string{"number": t.ID},
	}
	link, survey, err := s.links(ctx, tx, t.ID)
	if err != nil {
		return n, err
	}
	if c.Kind == tickets.EventClosed && t.CanRate {
		link = survey
	} else if c.Kind == tickets.EventClosed || t.Customer == "" {
		link = ""
	}
	n.Private = map[string]string{"link": link, "subject": t.Subject, "text": messageOf(t, c.Message).Text}
	if c.Kind == tickets.EventOpened && t.Channel == tickets.ByEmail {
		n.Only = notify.Email // a forged e-mail must cost no SMS
	}
	b, err := load(ctx, tx)
	if err != nil || b.Settings.Address == "" {
		return n, err
	}
	reference, err := MakeToken(s.DataKey, ReplyToken, t.ID)
	n.Thread = notify.Thread{ID: reference + "." + n.Topic + c.Message, ReplyTo: b.Settings.Address, Reference: reference}
	return n, err
}

// sendToStranger logs a message that cannot be delivered as a bounce, which the ticket's page shows.
func (s *service) sendToStranger(ctx context.Context, r *jobs.Run) error {
	var c tickets.Change
	if err := r.Decode(&c); err != nil {
		return err
	}
	var t tickets.Detail
	transmit, err := store.Read(ctx, s.DB, "mailbox.compose", func(ctx context.Context, tx store.Tx) (_ func(context.Context) error, err error) {
		if t, err = s.tickets.Get(ctx, tx, tickets.Sender(), c.Ticket); err != nil {
			return nil, err
		}
		return s.compose(ctx, tx, c, &t)
	})
	if err != nil {
		return err
	}
	delivered := transmit != nil || c.Kind != tickets.EventReplied
	if transmit != nil {
		if err = transmit(ctx); errors.Is(err, send.ErrRejected) {
			delivered = false
		} else if err != nil && !errors.Is(err, send.ErrUnconfirmed) {
			return errors.New(strings.ReplaceAll(err.Error(), t.Sender, "…"))
		}
	}
	return r.Commit(ctx, func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		if p.Finished = true; delivered {
			return nil
		}
		return s.record(ctx, tx, &entry{Received: Received{ID: job.ID, ReceivedAt: s.Now(), Outcome: Bounced, Ticket: t.ID}})
	})
}

// compose returns nil if nothing is to be sent. A ticket that is closed without a reply is usually spam.
func (s *service) compose(ctx context.Context, tx store.Tx, c tickets.Change, t *tickets.Detail) (func(context.Context) error, error) {
	answered := slices.ContainsFunc(t.Messages, func(m tickets.Message) bool { return m.Kind == tickets.KindReply && !m.FromCustomer })
	if t.Sender == "" || c.Kind == tickets.EventClosed && !answered {
		return nil, nil
	}
	n, err := s.notice(ctx, tx, c, t)
	if err != nil {
		return nil, err
	}
	var files []mail.Attachment
	if c.Kind == tickets.EventReplied {
		for _, a := range messageOf(t, c.Message).Files {
			f, err := s.tickets.File(ctx, tx, tickets.Sender(), t.ID, a.ID)
			if err != nil {
				return nil, err
			}
			files = append(files, mail.Attachment{Name: f.Name, ContentType: tickets.FileType, Data: f.Data})
		}
	}
	return s.notify.MailTo(ctx, tx, t.Sender, languageOf(t.Subject), n, files...)
}

// languageOf goes by the script. It returns "" for Latin letters, which may be any language.
func languageOf(text string) string {
	for _, r := range text {
		if unicode.Is(unicode.Cyrillic, r) {
			return "ru"
		} else if unicode.Is(unicode.Arabic, r) {
			return "ar"
		}
	}
	return ""
}
