package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/outbox"
	"meridian/internal/send"
	"meridian/internal/send/mail"
	"meridian/internal/send/webhook"
)

const secretPurpose = "notification channel"

// ChannelSettings says how a channel sends. Each channel uses some of the fields.
type ChannelSettings struct {
	Enabled    bool   `json:"enabled"`
	Gateway    string `doc:"SMS: smpp (the default) or http." enum:"smpp,http" json:"gateway,omitempty"`
	Server     string `doc:"E-mail and SMPP: host:port." json:"server,omitempty" maxLength:"300"`
	Security   string `doc:"E-mail: starttls (the default), tls or none. SMPP: tls or none (the default)." enum:"starttls,tls,none" json:"security,omitempty"`
	Username   string `doc:"E-mail: the login, if any. SMPP: the system id. Telegram: the bot's username." json:"username,omitempty" maxLength:"200"`
	From       string `doc:"E-mail and SMS: the sender." json:"from,omitempty" maxLength:"200"`
	SystemType string `doc:"SMPP: the system type, if any." json:"system_type,omitempty" maxLength:"64"`
	Alphabet   string `doc:"SMPP: what the SMSC takes data_coding 0 for. The default is gsm; ucs2 avoids that coding." enum:"gsm,latin1,ascii,ucs2" json:"alphabet,omitempty"`
	EHLOName   string `doc:"E-mail: the name in EHLO. The default is the machine's if it has a domain, or else the sender's domain." json:"ehlo_name,omitempty" maxLength:"253"`
	URL        string `doc:"HTTP gateway: the request's URL, with {to}, {text}, {from} and {secret}. Telegram: your own Bot API server, if any." json:"url,omitempty" maxLength:"2000"`
	Body       string `doc:"HTTP gateway: JSON or a form to post. Empty for a GET." json:"body,omitempty" maxLength:"4000"`
	Header     string `doc:"HTTP gateway: one more header, such as Authorization: Bearer {secret}." json:"header,omitempty" maxLength:"500"`
	Success    string `doc:"HTTP gateway: text that a successful response contains." json:"success,omitempty" maxLength:"200"`
	Language   string `doc:"For customers who have no language. The default is en." enum:"@languages" json:"language,omitempty"`
	QuietFrom  string `doc:"The start of quiet hours in the installation's time zone, such as 21:00." json:"quiet_from,omitempty"`
	QuietTo    string `doc:"Their end, such as 09:00." json:"quiet_to,omitempty"`
	Window     int    `doc:"The most messages in flight at once. 0 is the channel's default." json:"window,omitempty" minimum:"0" maximum:"500"`
	PerMinute  int    `doc:"The most messages in a minute. 0 is no limit." json:"per_minute,omitempty" minimum:"0" maximum:"1000000"`
	OAuth
}

// ChannelChange replaces a channel's settings.
type ChannelChange struct {
	Channel Channel `doc:"email, sms or telegram." json:"-" path:"channel"`
	ChannelSettings
	Secret string `doc:"The password, OAuth client secret, API key or bot token. If it is left out, the stored one stays." json:"secret,omitempty" maxLength:"2000"`
}

// NotificationChannel is a channel's settings and the state of its queue.
type NotificationChannel struct {
	Channel Channel `enum:"email,sms,telegram" json:"channel"`
	ChannelSettings
	SetUp     bool   `json:"set_up"`
	HasSecret bool   `json:"has_secret"`
	Waiting   int64  `doc:"Messages in the queue." json:"waiting"`
	Error     string `doc:"Why a waiting message could not be sent." json:"error,omitempty" needs:"personal:read"`
	ChannelHealth
	PausedUntil *time.Time `doc:"After a failure, the queue waits until then." json:"paused_until,omitempty"`
}

// channel is a stored channel.
type channel struct {
	ChannelSettings
	name   Channel
	sealed []byte
	// unbound is why the SMSC has refused the session for the present batch.
	unbound error
	// connections is the pool of the queue's sender. Without it, an e-mail gets a connection of its own.
	connections *mail.Pool
}

func checkChannel(c Channel) error {
	if !slices.Contains(Channels(), c) {
		return fault.Missing("channel", string(c), "the channel", "use email, sms or telegram")
	}
	return nil
}

func (s *Service) storedChannels(ctx context.Context, tx store.Tx) (map[Channel]*channel, error) {
	rows, err := db.Rows[struct {
		Channel  Channel
		Settings string
		Secret   []byte
	}](ctx, tx, "read channels", `SELECT channel, settings, secret FROM notification_channels`)
	if err == nil && len(rows) == 0 && s.env.Sandbox != nil {
		return sandboxChannels(), nil
	}
	out := map[Channel]*channel{}
	for _, r := range rows {
		c := &channel{name: r.Channel, sealed: r.Secret}
		if err := json.Unmarshal([]byte(r.Settings), &c.ChannelSettings); err != nil {
			return nil, fmt.Errorf("read the channel %s: %w", r.Channel, err)
		}
		out[r.Channel] = c
	}
	return out, err
}

func (c *channel) view() NotificationChannel {
	return NotificationChannel{Channel: c.name, ChannelSettings: c.ChannelSettings, SetUp: true, HasSecret: len(c.sealed) > 0}
}

// connection returns the settings on which the channel's health depends.
func (c *channel) connection() ChannelSettings {
	out := c.ChannelSettings
	out.Enabled, out.Language, out.QuietFrom, out.QuietTo = false, "", "", ""
	out.Window, out.PerMinute = 0, 0
	return out
}

func (s *Service) secretOf(c *channel) (string, error) {
	if len(c.sealed) == 0 {
		return "", nil
	}
	plain, err := s.env.DataKey.Open(secretPurpose, string(c.name), c.sealed)
	return string(plain), err
}

const clock = "15:04"

// quietUntil returns the end of the quiet hours that contain now, by the clock of now's location.
func (c *ChannelSettings) quietUntil(now time.Time) (end time.Time, quiet bool) {
	from, to, at := c.QuietFrom, c.QuietTo, now.Format(clock)
	if from == to || from < to && (at < from || at >= to) || from > to && at < from && at >= to {
		return now, false
	}
	day := now.Day()
	if at >= to {
		day++
	}
	t, err := time.Parse(clock, to)
	return time.Date(now.Year(), now.Month(), day, t.Hour(), t.Minute(), 0, 0, now.Location()), err == nil
}

var (
	clockForm   = regexp.MustCompile(`^([01][0-9]|2[0-3]):[0-5][0-9]$`)
	botNameForm = regexp.MustCompile(`^[A-Za-z0-9_]{5,32}$`)
)

// check reports every mistake in the settings, under the names of the API's fields.
func (c *channel) check(secret string, guard webhook.Guard) error {
	var faults fault.Collector
	if c.QuietFrom != "" || c.QuietTo != "" {
		const remedy = "write both ends of the quiet hours like 21:00, or neither"
		faults.Need(clockForm.MatchString(c.QuietFrom), "quiet_from", c.QuietFrom, "not a time of day", remedy)
		faults.Need(clockForm.MatchString(c.QuietTo), "quiet_to", c.QuietTo, "not a time of day", remedy)
	}
	var err error
	switch {
	case c.name == Email:
		c.Check(&faults, guard)
		faults.Need(!c.usesOAuth() || secret != "", "secret", "", "this field is required", "enter the client secret")
		err = c.smtp(secret).Validate()
	case c.name == Telegram:
		faults.Need(botNameForm.MatchString(c.Username), "username", c.Username, "not a bot's username", "copy it from @BotFather, such as example_bot")
		err = c.bot(secret).Validate()
	case c.Gateway == "http":
		err = c.httpGateway(secret).Validate()
	default:
		faults.Need(c.Security != "starttls", "security", c.Security, "SMPP has no STARTTLS", "use tls or none")
		err = c.smpp(secret).Validate()
	}
	addFieldErrors(&faults, err)
	return faults.Err()
}

func addFieldErrors(faults *fault.Collector, err error) {
	if joined, ok := err.(interface{ Unwrap() []error }); ok { //nolint:errorlint // each part of a joined error is needed
		for _, part := range joined.Unwrap() {
			addFieldErrors(faults, part)
		}
	} else if bad, ok := errors.AsType[*send.FieldError](err); ok {
		field := cmp.Or(map[string]string{"token": "secret", "password": "secret", "system_id": "username"}[bad.Field], bad.Field)
		faults.Add(fault.Bad(field, "", "the value "+bad.Problem, bad.Remedy))
	} else if err != nil {
		faults.Add(err)
	}
}

// destination names who gets the secret.
func (c *channel) destination() string {
	if c.name == Email || c.usesSMPP() {
		return strings.Join([]string{c.Server, c.Security, c.TokenURL, c.ClientID, c.Scope}, "\n")
	}
	if c.name == SMS { // a changed request could put the secret into the message
		return c.URL + "\n" + c.Body + "\n" + c.Header
	}
	scheme, rest, _ := strings.Cut(c.URL, "://")
	if end := strings.IndexAny(rest, "/?"); end >= 0 {
		rest = rest[:end]
	}
	return scheme + "://" + rest
}

func (s *Service) setChannel(ctx context.Context, tx store.Tx, call *api.Call, in ChannelChange) (out NotificationChannel, err error) {
	if err := checkChannel(in.Channel); err != nil {
		return out, err
	}
	stored, err := s.storedChannels(ctx, tx)
	if err != nil {
		return out, err
	}
	c, secret := &channel{name: in.Channel, ChannelSettings: in.ChannelSettings}, in.Secret
	if c.name == Telegram {
		c.Username = strings.TrimPrefix(c.Username, "@")
	}
	old := stored[c.name]
	if old != nil {
		call.Before = old.view()
		if needed := c.name != Email || c.Username != ""; secret == "" && len(old.sealed) > 0 && needed {
			if old.destination() != c.destination() {
				return out, fault.Bad("secret", "", "the stored secret is not sent to another server or in another request",
					"enter the password, key or token again")
			}
			if secret, err = s.secretOf(old); err != nil {
				return out, err
			}
		}
	}
	if err := c.check(secret, outbox.Guard(s.env)); err != nil {
		return out, err
	}
	if secret != "" {
		if c.sealed, err = s.env.DataKey.Seal(secretPurpose, string(c.name), []byte(secret)); err != nil {
			return out, err
		}
	}
	settings, err := json.Marshal(c.ChannelSettings)
	if err != nil {
		return out, fmt.Errorf("encode a channel: %w", err)
	}
	call.Object = "notification-channel/" + string(c.name)
	_, err = db.Exec(ctx, tx, "store a channel", `INSERT INTO notification_channels (channel, enabled, settings, secret) VALUES ($1, $2, $3, $4)
		ON CONFLICT (channel) DO UPDATE SET enabled = excluded.enabled, settings = excluded.settings, secret = excluded.secret`,
		string(c.name), c.Enabled, string(settings), c.sealed)
	if err != nil {
		return out, err
	}
	if old != nil && old.connection() == c.connection() && in.Secret == "" {
		err = resume(ctx, tx, c.name)
	} else {
		err = ResetHealth(ctx, tx, c.name)
	}
	if err != nil {
		return out, err
	}
	out = c.view()
	call.After = out // like Before, without the health
	out.ChannelHealth, err = HealthOf(ctx, tx, c.name)
	return out, err
}

func (s *Service) listChannels(ctx context.Context, tx store.Tx) (out api.List[NotificationChannel], err error) {
	stored, err := s.storedChannels(ctx, tx)
	if err != nil {
		return out, err
	}
	for _, name := range Channels() {
		item := NotificationChannel{Channel: name}
		if c := stored[name]; c != nil {
			item = c.view()
		}
		queue, err := db.Row[struct {
			Waiting int64
			Error   string
		}](ctx, tx, "read a queue", `SELECT count(*) AS waiting, coalesce(max(error), '') AS error FROM notifications
			WHERE channel = $1 AND state = 'queued'`, string(name))
		if err != nil {
			return out, err
		}
		h, err := loadHealth(ctx, tx, name)
		if err != nil {
			return out, err
		}
		item.Waiting, item.Error, item.ChannelHealth = queue.Waiting, queue.Error, h.view()
		if h.paused(s.env.Now()) {
			item.PausedUntil = h.PausedUntil
		}
		out.Items = append(out.Items, item)
	}
	return out, nil
}

// ChannelTest asks for a test message.
type ChannelTest struct {
	Channel Channel `doc:"email, sms or telegram." json:"-" path:"channel"`
	To      string  `doc:"An e-mail address, a phone number or a Telegram chat id. Without a chat id, only the bot's token is checked." json:"to,omitempty" maxLength:"200"`
}

// ChannelTestResult is the outcome of a test.
type ChannelTestResult struct {
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`
}

// testTimeout ends a test before the request's own time limit does.
const testTimeout = 8 * time.Second

func (s *Service) testChannel(ctx context.Context, _ *api.Call, in ChannelTest) (out ChannelTestResult, err error) {
	if err := checkChannel(in.Channel); err != nil {
		return out, err
	}
	stored, err := store.Read(ctx, s.env.DB, "notify.test", s.storedChannels)
	if err != nil {
		return out, err
	}
	c := stored[in.Channel]
	if c == nil {
		return out, fault.New(fault.Conflict, "channel", string(in.Channel), "the channel is not set up", "save its settings first")
	}
	if s.env.Sandbox != nil {
		return ChannelTestResult{Error: webhook.ErrSandbox.Error()}, nil
	}
	if in.To == "" && c.name != Telegram {
		return out, fault.Bad("to", "", "the test has no recipient", "enter your own address or number")
	}
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	text := phrase(c.Language, "test")
	l := &letter{to: in.To, subject: text, text: text}
	if c.usesSMPP() { // these characters show a wrong alphabet, unless the text needs UCS-2
		l.text = phrase("en", "test") + " @ _ $"
	}
	if c.name == Telegram {
		err = s.checkBot(ctx, c)
	}
	if err == nil && in.To != "" {
		err = s.transmit(ctx, c, l)
	}
	s.observe(ctx, c, l, err)
	if out.OK = err == nil; !out.OK {
		out.Error = err.Error()
	}
	return out, nil
}
