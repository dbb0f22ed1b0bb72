package notify

import (
	"context"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/db"
	"meridian/central/store"
)

func (s *Service) routes() {
	a := s.env.API
	setup := func(path, id, summary, description string) api.Op {
		return api.Op{Path: "/v1/" + path, ID: id, Summary: summary, Description: description, Tag: "Notifications", Permission: access.ChannelsManage, Scope: api.National}
	}
	customer := func(path, id, summary, description string, need access.Permission) api.Op {
		o := setup("customers/{id}/"+path, id, summary, description)
		o.Permission, o.Scope, o.Refs = need, api.ByRef, api.Refs{"id": api.CustomerRef}
		return o
	}
	api.Get(a, setup("notification-channels", "list-notification-channels", "List the channels and their queues", ""), s.listChannels)
	api.Post(a, setup("notification-channels/{channel}", "set-notification-channel", "Set up a channel", "Only later events are sent."), s.setChannel)
	api.Query(a, setup("notification-channels/{channel}/test", "test-notification-channel", "Send a test message",
		"It uses the stored settings, also if the channel is off."), s.testChannel)
	api.Get(a, setup("notification-topics", "list-notification-topics", "List the topics with their templates", ""), s.listTopics)
	api.Post(a, setup("notification-topics/{topic}", "set-notification-topic", "Change a topic's channels or templates", ""), s.setTopic)
	api.Get(a, setup("messages", "list-messages", "List the messages to all customers", "The newest come first."), s.listMessages)

	const read, write = access.CustomersRead, access.CustomersWrite
	api.Get(a, customer("messages", "list-customer-messages", "List the messages to a customer", "The newest come first.", read), s.listCustomerMessages)
	api.Post(a, customer("messages/retry", "retry-customer-message", "Send a failed or waiting message now", "It goes to the customer's present address.", write), s.retry)
	api.Get(a, customer("notification-preferences", "get-notification-preferences", "Get the channels that reach a customer", "", read), s.getPreferences)
	api.Post(a, customer("notification-preferences", "set-notification-preferences", "Set the channels that a customer does not want", "", write), s.setPreferences)
	api.Post(a, customer("telegram/link", "create-telegram-link", "Make a link that connects a customer's Telegram",
		"It works once, for 24 hours, and replaces an earlier link.", write), s.makeLink)
	api.Post(a, customer("telegram/unlink", "disconnect-telegram", "Disconnect a customer's Telegram", "", write), s.unlink)
}

// CustomerMessage is a line of the delivery log.
type CustomerMessage struct {
	Key          string     `doc:"The event or campaign that caused it." json:"key"`
	Customer     string     `json:"customer"`
	CustomerName string     `json:"customer_name" needs:"personal:read"`
	Channel      Channel    `enum:"email,sms,telegram" json:"channel"`
	Topic        string     `doc:"Absent for a campaign." json:"topic,omitempty"`
	Subject      string     `json:"subject" needs:"personal:read,money:read"`
	Text         string     `json:"text" needs:"personal:read,money:read"`
	State        string     `enum:"queued,sent,failed,skipped" json:"state"`
	Reason       string     `enum:"rejected,unconfirmed,expired,outdated,cancelled,channel_off,no_address,muted,no_consent" json:"reason,omitempty"`
	Error        string     `doc:"Why the last attempt failed." json:"error,omitempty" needs:"personal:read"`
	Attempts     int64      `json:"attempts"`
	CreatedAt    time.Time  `json:"created_at"`
	FinishedAt   *time.Time `json:"finished_at,omitempty"`
}

// LogFilter selects lines of the delivery log.
type LogFilter struct {
	api.Page
	State   string `enum:"queued,sent,failed,skipped" json:"-" query:"state"`
	Channel string `enum:"email,sms,telegram" json:"-" query:"channel"`
}

type customerLogFilter struct {
	ID string `json:"-" path:"id"`
	LogFilter
}

// readLog returns one line more than the limit, if there is one. An empty customer stands for all.
func readLog(ctx context.Context, tx store.Tx, customer string, f LogFilter) ([]CustomerMessage, error) {
	before, key, whose, via := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC), "", "", ""
	if err := db.ParseCursor(f.After, &before, &key, &whose, &via); err != nil {
		return nil, err
	}
	args, only := []any{before, key, whose, via, f.State, f.Channel, f.Limit + 1}, ""
	if customer != "" {
		args, only = append(args, customer), ` AND n.customer = $8`
	}
	lines, err := db.Rows[CustomerMessage](ctx, tx, "read messages", `
		SELECT n.key, n.customer, c.name AS customer_name, n.channel, n.topic, n.subject, n.body AS text, n.state, n.reason, n.error, n.attempts, n.created_at, n.finished_at
		FROM notifications AS n JOIN customers AS c ON c.id = n.customer
		WHERE n.created_at <= $1 AND (n.created_at, n.key, n.customer, n.channel) < ($1, $2, $3, $4) AND $5::TEXT IN ('', n.state) AND $6::TEXT IN ('', n.channel)`+only+`
		ORDER BY n.created_at DESC, n.key DESC, n.customer DESC, n.channel DESC LIMIT $7`, args...)
	for i := range lines {
		m := &lines[i]
		m.Subject, m.Text = withName(m.Subject, m.CustomerName), withName(m.Text, m.CustomerName)
	}
	return lines, err
}

func (s *Service) listMessages(ctx context.Context, c *api.Call, in LogFilter) (api.List[CustomerMessage], error) {
	return s.listCustomerMessages(ctx, c, customerLogFilter{LogFilter: in})
}

func (s *Service) listCustomerMessages(ctx context.Context, _ *api.Call, in customerLogFilter) (api.List[CustomerMessage], error) {
	lines, err := store.Read(ctx, s.env.Reports, "notify.log", func(ctx context.Context, tx store.Tx) ([]CustomerMessage, error) {
		return readLog(ctx, tx, in.ID, in.LogFilter)
	})
	return api.ListOf(lines, in.Limit, func(m CustomerMessage) string { return db.Cursor(m.CreatedAt, m.Key, m.Customer, string(m.Channel)) }), err
}

// MessageRetry names a message of the delivery log.
type MessageRetry struct {
	ID      string  `json:"-" path:"id"`
	Key     string  `json:"key"`
	Channel Channel `enum:"email,sms,telegram" json:"channel"`
}

func (s *Service) retry(ctx context.Context, tx store.Tx, c *api.Call, in MessageRetry) (MessageRetry, error) {
	now := s.env.Now()
	n, err := db.Exec(ctx, tx, "retry a message", `UPDATE notifications SET state = 'queued', reason = '', finished_at = NULL, due_at = $4, expires_at = greatest(expires_at, $5)
		WHERE key = $1 AND customer = $2 AND channel = $3 AND state IN ('failed', 'queued') AND NOT sending`, in.Key, in.ID, string(in.Channel), now, now.Add(24*time.Hour))
	if c.Object = "customer/" + in.ID; err == nil && n == 0 {
		return in, fault.New(fault.Conflict, "key", in.Key, "the message has neither failed nor is it waiting", "reload the list of messages")
	}
	return in, err
}
