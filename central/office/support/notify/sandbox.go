package notify

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/outbox"
	"meridian/internal/send"
)

// outboxBatch is how many messages one transaction moves to a sandbox's outbox.
const outboxBatch = 200

// serveSandbox takes the place of serve. A message leaves the queue in the transaction that puts it into the outbox,
// so it needs no lease, and a crash neither loses nor repeats it.
func (s *Service) serveSandbox() {
	loop.Start(s.env, loop.Loop{Name: "deliver notifications", Every: poll, Step: loop.Drain(s.divert), Next: s.nextDue,
		When: feature.Probe{Due: []string{anyDue}, Args: s.env.AtNow}})
	s.env.Jobs.ScheduleChore(jobs.Kind{Name: "notify.purge", Run: jobs.Steps(
		func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
			deleted, err := s.purgeBatch(ctx, tx)
			p.Done, p.Finished = p.Done+deleted, deleted == 0
			return err
		})}, jobs.Every(24*time.Hour))
	s.customers.Hold(records.Holder{Name: "sandbox_outbox", Export: outbox.Exporter(s.env), Erase: outbox.Erase})
}

// sandboxChannels are on in a sandbox until a channel is saved.
func sandboxChannels() map[Channel]*channel {
	return map[Channel]*channel{
		Email: {name: Email, ChannelSettings: ChannelSettings{
			Enabled: true, Server: "sandbox.invalid:587", From: "billing@sandbox.invalid"}},
		SMS: {name: SMS, ChannelSettings: ChannelSettings{
			Enabled: true, Server: "sandbox.invalid:2775", Username: "sandbox", From: "Sandbox"}},
	}
}

// item returns a letter as the outbox keeps it.
func (l *letter) item(by Channel) outbox.Item {
	c := outbox.Content{To: l.to, Masked: normal.MaskPhone(l.to), Text: l.text, Private: true}
	if by == Email {
		c.Masked, c.Subject = normal.MaskEmail(l.to), l.subject
	}
	for _, f := range l.files {
		c.Files = append(c.Files, f.Name)
	}
	return outbox.Item{Kind: string(by), Content: c}
}

// divert moves a batch of each channel's due messages to the outbox.
func (s *Service) divert(ctx context.Context) (more bool, _ error) {
	return store.Run(ctx, s.env.DB, "notify.divert", func(ctx context.Context, tx store.Tx) (more bool, _ error) {
		waiting, err := db.Values[Channel](ctx, tx, "channels with due messages", `
			SELECT DISTINCT channel FROM notifications
			WHERE channel IN ('email', 'sms', 'telegram') AND state = 'queued' AND due_at <= $1 ORDER BY channel`, s.env.Now())
		if err != nil || len(waiting) == 0 {
			return false, err
		}
		stored, err := s.storedChannels(ctx, tx)
		for _, name := range waiting {
			var batch []row
			if c := stored[name]; c != nil && err == nil {
				if batch, err = s.due(ctx, tx, c, outboxBatch); len(batch) > 0 && err == nil {
					err = s.divertBatch(ctx, tx, c, batch)
				}
			}
			more = more || len(batch) == outboxBatch
		}
		return more, err
	})
}

func (s *Service) divertBatch(ctx context.Context, tx store.Tx, c *channel, batch []row) error {
	list, err := s.deliveries(ctx, tx, c, health{}, batch)
	if err != nil {
		return err
	}
	var items []outbox.Item
	for _, d := range list {
		if d.unreadable != nil {
			d.outcome = outcome{state: Skipped, reason: NoAddress}
		}
		if d.outcome.state != "" {
			continue
		}
		d.Attempts++
		item, err := s.itemOf(ctx, tx, &d.row, d.to)
		if err != nil { // one message that cannot be opened must not stop the clock
			d.outcome = outcome{Failed, Rejected, send.Quote(err.Error())}
			continue
		}
		d.outcome, items = outcome{state: Sent}, append(items, item)
	}
	if err := s.record(ctx, tx, list); err != nil {
		return err
	}
	return outbox.Put(ctx, tx, s.env, items...)
}

// itemOf addresses a message. It only names an attached invoice, because rendering each would slow an advance.
func (s *Service) itemOf(ctx context.Context, tx store.Tx, r *row, to *recipient) (item outbox.Item, err error) {
	l := letterOf(r, to)
	if len(r.Sealed) > 0 {
		if err := s.unsealTx(ctx, tx, r, l); err != nil {
			return item, err
		}
	}
	if err := s.addressLetter(r, to, l); err != nil {
		return item, err
	}
	item = l.item(r.Channel)
	item.Customer, item.Topic, item.Private = r.Customer, r.Topic, len(r.Sealed) > 0
	if r.Invoice != "" {
		item.Files = []string{"invoice.pdf"}
	}
	return item, nil
}

// nextDue returns when the next message is due and not held by quiet hours.
func (s *Service) nextDue(ctx context.Context, tx store.Tx) (next time.Time, _ error) {
	firsts, err := db.Rows[struct {
		Channel  Channel
		Priority int64
		DueAt    time.Time
	}](ctx, tx, "find the next due message", `SELECT channel, priority, min(due_at) AS due_at FROM notifications
		WHERE channel IN ('email', 'sms', 'telegram') AND state = 'queued' GROUP BY channel, priority`)
	if err != nil || len(firsts) == 0 {
		return next, err
	}
	stored, err := s.storedChannels(ctx, tx)
	for _, f := range firsts {
		c, at := stored[f.Channel], later(f.DueAt, s.env.Now())
		if c == nil {
			continue
		}
		if end, quiet := c.quietUntil(at.In(s.zone)); quiet && c.Enabled && f.Priority != immediate {
			at = end
		}
		if next.IsZero() || at.Before(next) {
			next = at
		}
	}
	return next, err
}
