// Package notify sends messages to customers by e-mail, SMS and Telegram. See docs/office/notifications.md.
//
// An event becomes one queued row for each channel. Each channel has a loop of its own that delivers its rows, so
// a dead channel delays nothing else. A message that may have arrived is never sent again.
package notify

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
	"meridian/internal/send/oauth"
)

// Channel is a way of reaching a customer.
type Channel string

// Channels. SMS goes by SMPP or through an HTTP gateway, whichever is set up.
const (
	Email    Channel = "email"
	SMS      Channel = "sms"
	Telegram Channel = "telegram"
)

// Channels lists every channel.
func Channels() []Channel { return []Channel{Email, SMS, Telegram} }

// States of a message.
const (
	Queued  = "queued"
	Sent    = "sent"
	Failed  = "failed"
	Skipped = "skipped"
)

// Reasons why a message failed or was skipped.
const (
	Rejected    = "rejected"    // the other side refused it for good
	Unconfirmed = "unconfirmed" // it was handed over, and no reply came
	Expired     = "expired"
	Outdated    = "outdated" // a later event made it untrue
	Cancelled   = "cancelled"
	ChannelOff  = "channel_off"
	NoAddress   = "no_address"
	Muted       = "muted"
	NoConsent   = "no_consent"
	Suppressed  = "suppressed" // the address has bounced
)

// Priorities. A lower one is sent first.
const (
	immediate = iota // answers what the customer just did, so quiet hours do not hold it
	ordinary
	marketing // needs consent
	bulk      // of a campaign, but not marketing
)

// How long a message is worth sending.
const (
	warningLife = 6 * time.Hour
	messageLife = 3 * 24 * time.Hour
)

// Service queues and delivers messages.
type Service struct {
	env       *feature.Env
	customers *records.Service
	invoices  *invoices.Service
	forms     *invoiceforms.Service
	zone      *time.Location
	smsc      *smscSession
	tokens    oauth.Cache
	rates     *rates
}

// Register adds the routes, the consumer of events and the delivery loop.
func Register(env *feature.Env, people *records.Service, documents *invoices.Service, forms *invoiceforms.Service) *Service {
	s := &Service{env: env, customers: people, invoices: documents, forms: forms, zone: tz.Of(env.Installation)}
	s.rates = &rates{}
	s.smsc = &smscSession{turn: make(chan struct{}, 1), onReply: s.onReply}
	s.routes()
	wanted := `EXISTS (SELECT 1 FROM notification_channels WHERE enabled)`
	if env.Sandbox != nil {
		wanted = `(` + wanted + ` OR NOT EXISTS (SELECT 1 FROM notification_channels))` // see sandboxChannels
		s.serveSandbox()
	} else {
		s.startServing()
	}
	s.keepChatsEnded()
	people.OnAccessChange(s.onAccessChange)
	env.Events.ConsumeBatches(batchJob, eventJob, followed(), wanted, s.onEvents)
	s.holdAfterRestore()
	people.Hold(records.Holder{Name: "notifications", Export: s.export, Erase: erase, Merge: s.merge,
		Tables: []string{"notifications", "notification_bounces"}})
	return s
}

// Message is a text for one customer on one channel. {name} in Subject and Text stands for the customer's name.
type Message struct {
	Key           string // a customer gets one message with this key on a channel
	Customer      string
	Channel       Channel
	Subject, Text string
	Marketing     bool   // it is sent only if the customer consents at that time
	Unsubscribe   string // the URL for an e-mail's List-Unsubscribe header
	NotBefore     time.Time
}

// row is a message as it is stored. It holds no name and no address: those are read when it is sent.
type row struct {
	Key, Customer                       string
	Channel                             Channel
	Topic, About                        string
	Priority                            int64
	Subject, Body, Unsubscribe, Invoice string
	CreatedAt, DueAt, ExpiresAt         time.Time
	Sending                             bool
	Attempts                            int64
	Error                               string
	Sealed                              []byte // a sealedLetter, which is sent in place of Subject and Body
}

const rowColumns = `key, customer, channel, topic, about, priority, subject, body, unsubscribe, invoice, created_at, due_at, expires_at, sealed`

// Queue stores messages in the caller's transaction. They yield to the messages about events. The address,
// the preferences, the consent and quiet hours are checked when a message is due.
func (s *Service) Queue(ctx context.Context, tx store.Tx, messages ...Message) error {
	now := s.env.Now()
	rows := make([]row, len(messages))
	for i, m := range messages {
		if err := checkChannel(m.Channel); err != nil {
			return fmt.Errorf("queue the message %s: %w", m.Key, err)
		}
		r := row{Key: m.Key, Customer: m.Customer, Channel: m.Channel, Priority: bulk, Subject: m.Subject, Body: m.Text,
			Unsubscribe: m.Unsubscribe, CreatedAt: now, DueAt: later(now, m.NotBefore)}
		if r.ExpiresAt = r.DueAt.Add(messageLife); m.Marketing {
			r.Priority = marketing
		}
		rows[i] = r
	}
	return insert(ctx, tx, rows)
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func insert(ctx context.Context, tx store.Tx, rows []row) error {
	if len(rows) == 0 {
		return nil
	}
	text := func(get func(row) string) []string { return db.Column(rows, get) }
	at := func(get func(row) time.Time) []time.Time { return db.Column(rows, get) }
	_, err := db.Exec(ctx, tx, "queue messages", `INSERT INTO notifications (`+rowColumns+`) SELECT `+rowColumns+`
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::TEXT[], $8::TEXT[], $9::TEXT[], $10::TEXT[],
			$11::TIMESTAMPTZ[], $12::TIMESTAMPTZ[], $13::TIMESTAMPTZ[], $14::BYTEA[]) AS t (`+rowColumns+`)
		ON CONFLICT (key, customer, channel) DO NOTHING`,
		text(func(r row) string { return r.Key }), text(func(r row) string { return r.Customer }), text(func(r row) string { return string(r.Channel) }),
		text(func(r row) string { return r.Topic }), text(func(r row) string { return r.About }), db.Column(rows, func(r row) int64 { return r.Priority }),
		text(func(r row) string { return r.Subject }), text(func(r row) string { return r.Body }),
		text(func(r row) string { return r.Unsubscribe }), text(func(r row) string { return r.Invoice }),
		at(func(r row) time.Time { return r.CreatedAt }), at(func(r row) time.Time { return r.DueAt }), at(func(r row) time.Time { return r.ExpiresAt }),
		db.Column(rows, func(r row) []byte { return r.Sealed }))
	return err
}

// ConsentFor returns the purpose (see records.Purposes) that marketing on a channel needs.
func ConsentFor(c Channel) string {
	if c == Email {
		return "marketing_email"
	}
	return "marketing_sms"
}

// WithdrawConsent ends marketing messages to a customer on all channels.
func (s *Service) WithdrawConsent(ctx context.Context, tx store.Tx, customer string) error {
	return s.customers.WithdrawConsents(ctx, tx, customer, ConsentFor(Email), ConsentFor(SMS))
}

// Enabled lists the channels that are set up and on.
func (s *Service) Enabled(ctx context.Context, tx store.Tx) ([]Channel, error) {
	stored, err := s.storedChannels(ctx, tx)
	return slices.DeleteFunc(Channels(), func(c Channel) bool { return stored[c] == nil || !stored[c].Enabled }), err
}

// Counts returns how many messages with a key are in each state.
func Counts(ctx context.Context, tx store.Tx, key string) (map[string]int64, error) {
	rows, err := db.Rows[struct {
		State string
		N     int64
	}](ctx, tx, "count messages", `SELECT state, count(*) AS n FROM notifications WHERE key = $1 GROUP BY state`, key)
	out := map[string]int64{}
	for _, r := range rows {
		out[r.State] = r.N
	}
	return out, err
}

// Cancel skips the messages with a key that still wait.
func Cancel(ctx context.Context, tx store.Tx, key string) error {
	_, err := db.Exec(ctx, tx, "cancel messages", `UPDATE notifications SET state = 'skipped', reason = $2
		WHERE key = $1 AND state = 'queued' AND NOT sending`, key, Cancelled)
	return err
}

// CancelSome is Cancel for a limited number of messages. It returns how many it skipped.
func CancelSome(ctx context.Context, tx store.Tx, key string, limit int) (int64, error) {
	return db.Exec(ctx, tx, "cancel some messages", `UPDATE notifications SET state = 'skipped', reason = $2
		WHERE key = $1 AND (customer, channel) IN (SELECT customer, channel FROM notifications
			WHERE key = $1 AND state = 'queued' AND NOT sending LIMIT $3)`, key, Cancelled, limit)
}
