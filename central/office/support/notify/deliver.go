package notify

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"
	"unicode"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/loop"
	"meridian/internal/send"
	"meridian/internal/send/mail"
)

// Limits of delivery.
const (
	poll        = time.Second
	sendTimeout = 3 * time.Minute
	leaseMargin = 2 * time.Minute  // by which a lease outlasts its attempt
	firstRetry  = 30 * time.Second // it doubles with each attempt
	lastRetry   = 30 * time.Minute
	leastValid  = time.Hour // at an SMSC, for a message that has waited long for its turn
	logKept     = 400 * 24 * time.Hour
)

const anyDue = `SELECT 1 FROM notifications WHERE channel IN ('email', 'sms', 'telegram') AND state = 'queued' AND due_at <= $1`

// startServing delivers messages while some are due, a Telegram link is open, or a channel has changed.
func (s *Service) startServing() {
	deliver := loop.Loop{Name: "deliver notifications", Every: poll, When: feature.Probe{Args: s.env.AtNow,
		Due:   []string{anyDue, `SELECT 1 FROM notification_recipients WHERE link_expires > $1`},
		State: `SELECT string_agg(settings, ' ' ORDER BY channel) FROM notification_channels WHERE channel > ''`}}.Watched(s.env)
	s.env.Run(func(ctx context.Context) { s.serve(ctx, deliver) })
	loop.Start(s.env, loop.Loop{Name: "delete old notifications", Every: time.Minute,
		Step: func(ctx context.Context) error { return s.env.DB.Do(ctx, "notify.purge", s.purge) }})
}

// serve reads the channels at each step of deliver, and hands each to the workers that are idle.
func (s *Service) serve(ctx context.Context, deliver loop.Loop) {
	var wg sync.WaitGroup
	defer s.smsc.close()
	defer wg.Wait()
	worker := func(work func(context.Context, *channel) error) chan<- *channel {
		turns := make(chan *channel)
		wg.Go(func() {
			for {
				select {
				case <-ctx.Done():
					return
				case c := <-turns:
					s.report(ctx, work(ctx, c))
				}
			}
		})
		return turns
	}
	links := linker{Service: s}
	workers := map[Channel][]chan<- *channel{Telegram: {worker(links.poll)}}
	for _, name := range Channels() {
		workers[name] = append(workers[name], worker((&sender{Service: s}).drain))
	}
	deliver.Step = func(ctx context.Context) error {
		stored, err := store.Read(ctx, s.env.DB, "notify.poll", func(ctx context.Context, tx store.Tx) (map[Channel]*channel, error) {
			if held, err := s.env.Holds.Held(ctx, tx, hold.Messages); err != nil || held {
				return nil, err
			}
			return s.storedChannels(ctx, tx)
		})
		for name, c := range stored {
			for _, turns := range workers[name] {
				select {
				case turns <- c:
				default:
				}
			}
		}
		return err
	}
	deliver.Run(ctx, s.env.Log)
}

func (s *Service) report(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		s.env.Log.Warn("notifications are delayed", slog.Any("error", err))
	}
}

func (s *Service) purge(ctx context.Context, tx store.Tx) error {
	_, err := s.purgeBatch(ctx, tx)
	return err
}

func (s *Service) purgeBatch(ctx context.Context, tx store.Tx) (deleted int64, _ error) {
	return db.Exec(ctx, tx, "purge old messages", `DELETE FROM notifications WHERE (key, customer, channel) IN (
		SELECT key, customer, channel FROM notifications WHERE created_at < $1 AND state <> 'queued'
		ORDER BY created_at LIMIT 2000)`, s.env.Now().Add(-logKept))
}

// outcome is what became of an attempt.
type outcome struct{ state, reason, problem string }

// withheld returns the outcome of a message that is not to be sent any more, or else the zero outcome.
//
// Waiting for its turn does not expire a message. It expires if it was stale when it was queued, if its own attempts
// have failed for its whole life, or if the channel has been failing since before its life ended.
func (s *Service) withheld(c *channel, h health, r *row) outcome {
	outage := h.Failures > 0 && (h.WorkedAt == nil || h.WorkedAt.Before(r.ExpiresAt))
	switch expired := s.env.Now().After(r.ExpiresAt); {
	case r.Sending: // a server stopped while it had the lease
		return outcome{state: Failed, reason: Unconfirmed}
	case !c.Enabled:
		return outcome{state: Skipped, reason: ChannelOff}
	case expired && r.Attempts > 0 && (outage || r.DueAt.After(r.ExpiresAt)):
		return outcome{Failed, Expired, r.Error}
	case expired && (outage || r.DueAt.After(r.ExpiresAt)):
		return outcome{state: Skipped, reason: Expired}
	}
	return outcome{}
}

// attemptTimeout limits one attempt of the queue.
func attemptTimeout(c Channel) time.Duration {
	if c == Email {
		return sendTimeout + mail.AdvisedDataTimeout
	}
	return sendTimeout
}

// attempt sends a message, and says what that shows about the channel.
func (s *Service) attempt(ctx context.Context, c *channel, d *delivery) (outcome, round) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout(c.name))
	defer cancel()
	l, err := s.prepare(ctx, d)
	if err != nil {
		return outcome{state: Queued, problem: send.Quote(err.Error())}, round{}
	}
	err = s.transmit(ctx, c, l)
	result := c.roundOf(l, err)
	switch {
	case err == nil:
		return outcome{state: Sent}, result
	case errors.Is(err, send.ErrRejected):
		return outcome{Failed, Rejected, l.problem(err)}, result
	case errors.Is(err, send.ErrUnconfirmed):
		return outcome{Failed, Unconfirmed, l.problem(err)}, result
	}
	return outcome{state: Queued, problem: l.problem(err)}, result
}

// prepare addresses a message and attaches its invoice.
func (s *Service) prepare(ctx context.Context, d *delivery) (*letter, error) {
	if d.unreadable != nil {
		return nil, d.unreadable
	}
	l := letterOf(&d.row, d.to)
	l.valid = max(d.ExpiresAt.Sub(s.env.Now()), leastValid)
	if err := s.unseal(ctx, &d.row, l); err != nil {
		return nil, err
	}
	if err := s.addressLetter(&d.row, d.to, l); err != nil || d.Invoice == "" {
		return l, err
	}
	file, err := s.invoicePDF(d.document)
	l.files = []mail.Attachment{file}
	return l, err
}

func letterOf(r *row, to *recipient) *letter {
	return &letter{subject: withName(r.Subject, to.Name), text: withName(r.Body, to.Name), unsubscribe: r.Unsubscribe}
}

func withName(text, name string) string { return strings.ReplaceAll(text, "{name}", name) }

func (s *Service) invoicePDF(d invoiceforms.Document) (mail.Attachment, error) {
	var pdf bytes.Buffer
	_, err := s.forms.PDF(&pdf, d)
	words := strings.FieldsFunc(d.Invoice.Number, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return mail.Attachment{Name: strings.Join(words, "-") + ".pdf", ContentType: "application/pdf", Data: pdf.Bytes()}, err
}
