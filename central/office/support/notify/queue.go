package notify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/kit/hold"
)

const (
	// personal selects the messages that overtake mass mailings. It is the condition of an index.
	personal = `priority <= 1 AND topic NOT IN ('invoice.issued', 'price.changed')`
	// stillQueued is n.state = 'queued' in a form that does not let the planner choose the index of the whole queue,
	// which it takes for empty when a billing run has just filled it.
	stillQueued = `n.state NOT IN ('sent', 'failed', 'skipped')`
)

// messageID identifies a message within its channel.
type messageID struct{ Key, Customer string }

func (r *row) id() messageID { return messageID{r.Key, r.Customer} }

// delivery is a due message with all that is needed to send it.
type delivery struct {
	row
	to         *recipient
	document   invoiceforms.Document
	unreadable error // why to or document is missing

	outcome outcome // zero until the message is sent or withheld
	round   round
}

// due reads the messages that are due, and that neither quiet hours nor a restore hold, in the order of sending.
func (s *Service) due(ctx context.Context, tx store.Tx, c *channel, limit int) (out []row, _ error) {
	now, lowest := s.env.Now(), bulk
	restore, err := s.env.Holds.Load(ctx, tx)
	if err != nil || restore.Holds(hold.Messages) {
		return nil, err
	}
	if restore.Holds(hold.Campaigns) {
		lowest = ordinary
	}
	if _, quiet := c.quietUntil(now.In(s.zone)); quiet && c.Enabled {
		lowest = immediate
	}
	for _, class := range []string{personal, `NOT (` + personal + `)`} {
		found, err := db.Rows[row](ctx, tx, "due messages", `SELECT `+rowColumns+`, sending, attempts, error
			FROM notifications WHERE channel = $1 AND state = 'queued' AND priority <= $2 AND due_at <= $3 AND `+class+`
			ORDER BY priority, due_at LIMIT $4`, string(c.name), lowest, now, limit-len(out))
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}

// deliveries adds the recipients to messages, and gives an outcome to those that must not be sent.
func (s *Service) deliveries(ctx context.Context, tx store.Tx, c *channel, h health, rows []row) ([]*delivery, error) {
	if len(rows) == 0 {
		return nil, nil
	}
	people, unreadable := s.recipients(ctx, tx, db.Column(rows, func(r row) string { return r.Customer }))
	out := make([]*delivery, len(rows))
	for i := range rows {
		d := &delivery{row: rows[i], to: people[rows[i].Customer], outcome: s.withheld(c, h, &rows[i])}
		if unreadable != nil { // one damaged profile must not stop the queue
			d.to, d.unreadable = s.recipient(ctx, tx, d.Customer)
		}
		switch out[i] = d; {
		case d.outcome.state != "" || d.unreadable != nil:
		case d.to == nil:
			d.outcome = outcome{state: Skipped, reason: NoAddress}
		case d.to.Locked:
			d.unreadable = fmt.Errorf("read the recipient: %w", s.env.DataKey.Err())
		case d.refusedBy(d.to) != "":
			d.outcome = outcome{state: Skipped, reason: d.refusedBy(d.to)}
		}
	}
	return out, cmp.Or(s.failSuppressed(ctx, tx, out), ctx.Err())
}

// addDocuments reads the invoices to attach. An invoice that cannot be read fails only its own message.
func (s *Service) addDocuments(ctx context.Context, tx store.Tx, list []*delivery) {
	list = slices.DeleteFunc(slices.Clone(list), func(d *delivery) bool {
		return d.Invoice == "" || d.outcome.state != "" || d.unreadable != nil
	})
	if len(list) == 0 || s.loadDocuments(ctx, tx, list) == nil {
		return
	}
	for i, d := range list {
		d.unreadable = s.loadDocuments(ctx, tx, list[i:i+1])
	}
}

func (s *Service) loadDocuments(ctx context.Context, tx store.Tx, list []*delivery) error {
	found, err := s.invoices.LoadMany(ctx, tx, db.Column(list, func(d *delivery) string { return d.Invoice }))
	if err != nil {
		return err
	}
	if len(found) != len(list) {
		return fmt.Errorf("the invoice to attach: %w", store.ErrNotFound)
	}
	documents, err := s.forms.Documents(ctx, tx, found, "")
	for i := range documents {
		list[i].document = documents[i]
	}
	return err
}

// claim leases messages, and returns those that nobody has changed since they were read.
func (s *Service) claim(ctx context.Context, tx store.Tx, list []*delivery) ([]*delivery, error) {
	if len(list) == 0 {
		return nil, nil
	}
	leased, err := db.Values[int](ctx, tx, "lease messages", `UPDATE notifications AS n SET sending = true, due_at = $5
		FROM unnest($2::TEXT[], $3::TEXT[], $4::TIMESTAMPTZ[]) WITH ORDINALITY AS t (key, customer, due_at, place)
		WHERE n.key = t.key AND n.customer = t.customer AND n.channel = $1 AND n.due_at = t.due_at AND `+stillQueued+`
		RETURNING t.place`, string(list[0].Channel),
		db.Column(list, func(d *delivery) string { return d.Key }),
		db.Column(list, func(d *delivery) string { return d.Customer }),
		db.Column(list, func(d *delivery) time.Time { return d.DueAt }),
		s.env.Now().Add(attemptTimeout(list[0].Channel)+leaseMargin))
	return db.Column(leased, func(place int) *delivery { return list[place-1] }), err
}

// record stores outcomes. The time that a message has waited for its first attempt is added to its life.
func (s *Service) record(ctx context.Context, tx store.Tx, list []*delivery) error {
	if len(list) == 0 {
		return nil
	}
	now := s.env.Now()
	text := func(get func(*delivery) string) []string { return db.Column(list, get) }
	retryAt := func(d *delivery) time.Time { return now.Add(min(firstRetry<<min(max(d.Attempts-1, 0), 10), lastRetry)) }
	expiresAt := func(d *delivery) time.Time {
		if d.Attempts == 1 {
			return d.ExpiresAt.Add(now.Sub(d.DueAt))
		}
		return d.ExpiresAt
	}
	_, err := db.Exec(ctx, tx, "record deliveries", `UPDATE notifications AS n
		SET sending = false, state = t.state, reason = t.reason, error = t.problem, attempts = t.attempts, due_at = t.due_at,
			expires_at = t.expires_at, finished_at = CASE WHEN t.state <> 'queued' THEN $10::TIMESTAMPTZ END
		FROM unnest($2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::INT8[], $8::TIMESTAMPTZ[], $9::TIMESTAMPTZ[])
			AS t (key, customer, state, reason, problem, attempts, due_at, expires_at)
		WHERE n.key = t.key AND n.customer = t.customer AND n.channel = $1`, string(list[0].Channel),
		text(func(d *delivery) string { return d.Key }), text(func(d *delivery) string { return d.Customer }),
		text(func(d *delivery) string { return d.outcome.state }), text(func(d *delivery) string { return d.outcome.reason }),
		text(func(d *delivery) string { return d.outcome.problem }),
		db.Column(list, func(d *delivery) int64 { return d.Attempts }), db.Column(list, retryAt), db.Column(list, expiresAt), now)
	return err
}
