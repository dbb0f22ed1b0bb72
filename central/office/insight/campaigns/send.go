package campaigns

import (
	"context"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

const sendJob = "campaigns.send"

// sendBatch queues one minute's messages and enqueues the next minute's job. Messages that still wait count against
// the rate, so quiet hours or a dead channel do not end in a burst. The audience is read outside the writing
// transaction, which then cannot conflict with payments.
func (s *service) sendBatch(ctx context.Context, r *jobs.Run) error {
	var id string
	if err := r.Decode(&id); err != nil {
		return err
	}
	var room int
	recipients, err := store.Read(ctx, s.Reports, "campaigns.recipients", func(ctx context.Context, tx store.Tx) ([]records.Recipient, error) {
		c, err := load(ctx, tx, id)
		if err != nil || c.State != Sending {
			return nil, err
		}
		counts, err := notify.Counts(ctx, tx, c.key())
		if err != nil {
			return nil, err
		}
		room = max(c.PerMinute-int(counts[notify.Queued]), 0)
		return c.Audience.Recipients(ctx, tx, c.purpose(), c.reached, room+1)
	})
	if err != nil {
		return err
	}
	return r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Finished = true
		c, err := load(ctx, tx, id)
		if err != nil || c.State != Sending {
			return err
		}
		batch := recipients[:min(room, len(recipients))]
		if err := s.queue(ctx, tx, &c, batch); err != nil {
			return err
		}
		if p.Done = int64(len(batch)); len(batch) == len(recipients) {
			c.State = Done
		} else if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: sendJob, Args: id, RunAt: s.Now().Add(time.Minute)}); err != nil {
			return err
		}
		return save(ctx, tx, &c)
	})
}

func (s *service) queue(ctx context.Context, tx store.Tx, c *Campaign, batch []records.Recipient) error {
	if len(batch) == 0 {
		return nil
	}
	c.reached = batch[len(batch)-1].ID
	batch, err := holdBack(ctx, tx, c, batch)
	if err != nil || len(batch) == 0 {
		return err
	}
	messages := make([]notify.Message, len(batch))
	for i, to := range batch {
		link, err := s.unsubscribeURL(to.ID)
		if err != nil {
			return err
		}
		messages[i] = s.message(ctx, c, to, link)
	}
	return s.notify.Queue(ctx, tx, messages...)
}

// message is the campaign's text with a customer's unsubscribe link.
func (s *service) message(ctx context.Context, c *Campaign, to records.Recipient, link string) notify.Message {
	const place = "{unsubscribe}"
	text := c.Text
	if !strings.Contains(text, place) {
		text += "\n\n" + web.T(s.inLanguage(ctx, to.Language), "Unsubscribe") + ": " + place
	}
	return notify.Message{Key: c.key(), Customer: to.ID, Channel: notify.Channel(c.Channel), Subject: c.Subject,
		Text: strings.ReplaceAll(text, place, link), Marketing: true, Unsubscribe: link}
}

func (s *service) inLanguage(ctx context.Context, language string) context.Context {
	if !web.IsLanguage(language) {
		language = "en"
	}
	return web.WithLocale(ctx, web.Locale{Language: language, Context: textContext})
}

// cancelStarted cancels the campaigns that were started until a restore and have messages left to send.
func cancelStarted(ctx context.Context, tx store.Tx, restoredAt time.Time) (cancelled int64, _ error) {
	started, err := read(ctx, tx, `state IN ('sending', 'done') AND started_at <= $1`, restoredAt)
	for i := range started {
		c := &started[i]
		counts, err := notify.Counts(ctx, tx, c.key())
		if err != nil {
			return 0, err
		}
		if c.State == Done && counts[notify.Queued] == 0 {
			continue
		}
		if err := stop(ctx, tx, c); err != nil {
			return 0, err
		}
		cancelled++
	}
	return cancelled, err
}

// stop cancels a campaign and its waiting messages.
func stop(ctx context.Context, tx store.Tx, c *Campaign) error {
	c.State = Cancelled
	if err := notify.Cancel(ctx, tx, c.key()); err != nil {
		return err
	}
	return save(ctx, tx, c)
}
