package notify

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/readtx"
)

func (s *Service) routes() {
	a := s.env.API
	setup := func(path, id, summary, description string) api.Op {
		return api.Op{
			Path: "/v1/" + path, ID: id, Summary: summary, Description: description, Tag: "Notifications",
			Permission: access.ChannelsManage, Scope: api.National,
		}
	}
	customer := func(path, id, summary, description string, need access.Permission) api.Op {
		o := setup("customers/{id}/"+path, id, summary, description)
		o.Permission, o.Scope, o.Refs = need, api.ByRef, api.Refs{"id": api.CustomerRef}
		return o
	}
	readtx.Get(s.env, setup("notification-channels", "list-notification-channels", "List the channels and their queues", ""),
		readtx.Plain(s.listChannels))
	api.Post(a, setup("notification-channels/{channel}", "set-notification-channel", "Set up a channel", "Only later events are sent."), s.setChannel)
	api.Query(a, setup("notification-channels/{channel}/test", "test-notification-channel", "Send a test message",
		"It uses the stored settings, also if the channel is off."), s.testChannel)
	api.Post(a, setup("notification-channels/{channel}/resend", "resend-notification-channel", "Send a channel's failed and waiting messages now",
		"It takes up to 10,000. Of the failed ones it leaves out warnings, collection steps, campaigns, those that "+
			"may have arrived, and those older than seven days."), s.resend)
	readtx.Get(s.env, setup("notification-topics", "list-notification-topics", "List the topics with their templates", ""),
		readtx.Plain(listTopics))
	api.Post(a, setup("notification-topics/{topic}", "set-notification-topic", "Change a topic's channels or templates", ""), s.setTopic)
	readtx.Report(s.env, setup("messages", "list-messages", "List the messages to all customers", "The newest come first."),
		listMessages)

	const read, write = access.CustomersRead, access.CustomersWrite
	readtx.Report(s.env, customer("messages", "list-customer-messages", "List the messages to a customer", "The newest come first.", read),
		listCustomerMessages)
	api.Post(a, customer("messages/retry", "retry-customer-message", "Send a failed or waiting message now",
		"It goes to the customer's present address.", write), s.retry)
	readtx.Get(s.env, customer("notification-preferences", "get-notification-preferences", "Get the channels that reach a customer", "", read),
		s.getPreferences)
	api.Post(a, customer("notification-preferences", "set-notification-preferences",
		"Set the channels that a customer does not want", "", write), s.setPreferences)
	api.Post(a, customer("email/lift-suppression", "lift-email-suppression", "Send e-mail again to a customer's bounced addresses",
		"Messages that have failed meanwhile stay failed until they are retried.", write), s.liftSuppression)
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
	Reason       string     `enum:"rejected,unconfirmed,expired,outdated,cancelled,channel_off,no_address,muted,no_consent,suppressed" json:"reason,omitempty"`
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

func listMessages(ctx context.Context, tx store.Tx, c *api.Call, in LogFilter) (api.List[CustomerMessage], error) {
	return listCustomerMessages(ctx, tx, c, customerLogFilter{LogFilter: in})
}

func listCustomerMessages(
	ctx context.Context, tx store.Tx, c *api.Call, in customerLogFilter,
) (api.List[CustomerMessage], error) {
	lines, err := readLog(ctx, tx, c.User, in.ID, in.LogFilter)
	return api.ListOf(lines, in.Limit, func(m CustomerMessage) string { return db.Cursor(m.CreatedAt, m.Key, m.Customer, string(m.Channel)) }), err
}

// readLog returns one line more than the limit, if there is one. An empty customer stands for all.
func readLog(ctx context.Context, tx store.Tx, user access.Principal, customer string, in LogFilter) ([]CustomerMessage, error) {
	var where db.Where
	if err := keepVisible(ctx, tx, &where, user, customer); err != nil {
		return nil, err
	}
	where.Filter(`n.customer = ?`, customer)
	where.Filter(`n.state = ?`, in.State)
	where.Filter(`n.channel = ?`, in.Channel)
	var before time.Time
	if err := where.After(in.After, `(n.created_at, n.key, n.customer, n.channel) < (?, ?, ?, ?)`,
		&before, new(string), new(string), new(string)); err != nil {
		return nil, err
	}
	where.Filter(`n.created_at <= ?`, before) // for the index, which has only this column of the cursor
	limit := where.Arg(in.Limit + 1)
	lines, err := db.Rows[CustomerMessage](ctx, tx, "read messages", `
		SELECT n.key, n.customer, c.name AS customer_name, n.channel, n.topic, n.subject, n.body AS text, n.state,
		n.reason, n.error, n.attempts, n.created_at, n.finished_at
		FROM notifications AS n JOIN published.customers AS c ON c.id = n.customer WHERE `+where.SQL()+`
		ORDER BY n.created_at DESC, n.key DESC, n.customer DESC, n.channel DESC LIMIT `+limit, where.Args...)
	for i := range lines {
		m := &lines[i]
		m.Subject, m.Text = withName(m.Subject, m.CustomerName), withName(m.Text, m.CustomerName)
	}
	return lines, err
}

// MessageRetry names a message of the delivery log.
type MessageRetry struct {
	ID      string  `json:"-" path:"id"`
	Key     string  `json:"key"`
	Channel Channel `enum:"email,sms,telegram" json:"channel"`
}

func (s *Service) retry(ctx context.Context, tx store.Tx, c *api.Call, in MessageRetry) (MessageRetry, error) {
	now := s.env.Now()
	visible := db.Where{Args: []any{in.Key, in.ID, string(in.Channel), now, now.Add(24 * time.Hour)}}
	if err := keepVisible(ctx, tx, &visible, c.User, in.ID); err != nil {
		return in, err
	}
	n, err := db.Exec(ctx, tx, "retry a message", `UPDATE notifications AS n
		SET state = 'queued', reason = '', finished_at = NULL, due_at = $4, expires_at = greatest(expires_at, $5)
		WHERE key = $1 AND customer = $2 AND channel = $3 AND state IN ('failed', 'queued') AND NOT sending AND `+visible.SQL(), visible.Args...)
	if c.Object = "customer/" + in.ID; err == nil && n == 0 {
		return in, fault.New(fault.Conflict, "key", in.Key, "the message has neither failed nor is it waiting", "reload the list of messages")
	} else if err != nil {
		return in, err
	}
	return in, resume(ctx, tx, in.Channel)
}
