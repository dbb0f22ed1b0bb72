package notify

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/internal/send"
)

const (
	chatPurpose = "telegram chat"
	linkLife    = 24 * time.Hour
)

// recipient is a customer with their preferences.
type recipient struct {
	*records.Record
	muted []Channel
	chat  []byte // sealed
}

func (s *Service) recipient(ctx context.Context, tx store.Tx, customer string) (*recipient, error) {
	found, err := s.recipients(ctx, tx, []string{customer})
	if err == nil && found[customer] == nil {
		return nil, fault.Missing("id", customer, "the customer", "find the id in the list of customers")
	}
	return found[customer], err
}

// recipients leaves out the customers that do not exist.
func (s *Service) recipients(ctx context.Context, tx store.Tx, ids []string) (map[string]*recipient, error) {
	found, err := s.customers.Unmasked(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	out := make(map[string]*recipient, len(found))
	for id, record := range found {
		out[id] = &recipient{Record: record}
	}
	stored, err := db.Rows[struct {
		Customer string
		Muted    []Channel
		Chat     []byte
	}](ctx, tx, "read preferences",
		`SELECT customer, muted, chat FROM notification_recipients WHERE customer = ANY($1::TEXT[])`, ids)
	for _, p := range stored {
		if r := out[p.Customer]; r != nil {
			r.muted, r.chat = p.Muted, p.Chat
		}
	}
	return out, err
}

func (r *recipient) hasAddress(c Channel) bool {
	return c == Email && len(r.Emails) > 0 || c == SMS && len(r.Phones) > 0 || c == Telegram && len(r.chat) > 0
}

// refuses gives the reason why the customer gets no message on a channel, or "".
func (r *recipient) refuses(c Channel, needsConsent bool) string {
	switch {
	case slices.Contains(r.muted, c):
		return Muted
	case !r.hasAddress(c) && !r.Locked:
		return NoAddress
	case needsConsent && !slices.ContainsFunc(r.Consents, func(k records.Consent) bool { return k.Given && k.Purpose == ConsentFor(c) }):
		return NoConsent
	}
	return ""
}

// address returns the main address on a channel, which the customer must have.
func (s *Service) address(r *recipient, c Channel) (string, error) {
	switch c {
	case Email:
		return r.Emails[0], nil
	case SMS:
		return r.Phones[0], nil
	default:
		chat, err := s.env.DataKey.Open(chatPurpose, r.ID, r.chat)
		return string(chat), err
	}
}

type customerRef struct {
	ID string `json:"-" path:"id"`
}

// ChannelPreference says whether a channel reaches a customer.
type ChannelPreference struct {
	Channel    Channel `enum:"email,sms,telegram" json:"channel"`
	Enabled    bool    `doc:"The channel is set up and on." json:"enabled"`
	HasAddress bool    `doc:"The customer has an address or a number, or has connected Telegram." json:"has_address"`
	Muted      bool    `doc:"The customer wants no messages on it." json:"muted"`

	SuppressedAt        *time.Time `doc:"When the main e-mail address bounced, if it is suppressed." json:"suppressed_at,omitempty"`
	SuppressedAddresses int        `doc:"How many of the customer's e-mail addresses are suppressed." json:"suppressed_addresses,omitempty"`
}

// NotificationPreferences is how a customer is reached.
type NotificationPreferences struct {
	Channels []ChannelPreference `json:"channels" nullable:"false"`
}

// PreferencesChange replaces a customer's preferences.
type PreferencesChange struct {
	ID    string    `json:"-" path:"id"`
	Muted []Channel `doc:"The channels on which the customer wants no messages." json:"muted" maxItems:"3" nullable:"false"`
}

func (s *Service) preferences(ctx context.Context, tx store.Tx, customer string) (out NotificationPreferences, err error) {
	r, err := s.recipient(ctx, tx, customer)
	if err != nil {
		return out, err
	}
	enabled, err := s.Enabled(ctx, tx)
	if err != nil {
		return out, err
	}
	since, err := s.suppressedSince(ctx, tx, r.Emails...)
	out.Channels = db.Column(Channels(), func(c Channel) ChannelPreference {
		p := ChannelPreference{Channel: c, Enabled: slices.Contains(enabled, c), HasAddress: r.hasAddress(c),
			Muted: slices.Contains(r.muted, c)}
		if c == Email && p.HasAddress {
			p.SuppressedAt, p.SuppressedAddresses = since[r.Emails[0]], len(since)
		}
		return p
	})
	return out, err
}

func (s *Service) getPreferences(
	ctx context.Context, tx store.Tx, _ *api.Call, in customerRef,
) (NotificationPreferences, error) {
	return s.preferences(ctx, tx, in.ID)
}

func (s *Service) setPreferences(ctx context.Context, tx store.Tx, c *api.Call, in PreferencesChange) (out NotificationPreferences, err error) {
	muted := []string{}
	for _, name := range in.Muted {
		if checkChannel(name) != nil {
			return out, fault.Bad("muted", string(name), "there is no such channel", "use email, sms or telegram")
		}
		muted = append(muted, string(name))
	}
	c.Object = "customer/" + in.ID
	if c.Before, err = s.preferences(ctx, tx, in.ID); err != nil {
		return out, err
	}
	if _, err := db.Exec(ctx, tx, "store preferences", `INSERT INTO notification_recipients (customer, muted) VALUES ($1, $2::TEXT[])
		ON CONFLICT (customer) DO UPDATE SET muted = excluded.muted`, in.ID, muted); err != nil {
		return out, err
	}
	return s.preferences(ctx, tx, in.ID)
}

// TelegramLink connects the chat of whoever opens it first.
type TelegramLink struct {
	URL       string    `doc:"It is shown once: a repeated request does not return it." json:"url,omitempty"`
	ExpiresAt time.Time `json:"expires_at"`
}

func linkHash(code string) string {
	sum := sha256.Sum256([]byte(code))
	return hex.EncodeToString(sum[:])
}

func (s *Service) makeLink(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (out TelegramLink, err error) {
	r, err := s.recipient(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	if r.ErasedAt != nil {
		return out, fault.New(fault.Conflict, "id", in.ID, "the customer's personal data has been erased", "create a new customer")
	}
	if err := records.NeedAllRegions(ctx, tx, c.User, "id", in.ID); err != nil {
		return out, err
	}
	stored, err := s.storedChannels(ctx, tx)
	if err != nil {
		return out, err
	}
	bot := stored[Telegram]
	if bot == nil || !bot.Enabled {
		return out, fault.New(fault.Conflict, "", "", "the Telegram channel is off", "set it up under Notifications")
	}
	code := rand.Text()
	out.ExpiresAt = s.env.Now().Add(linkLife).UTC()
	c.Object, c.Stored = "customer/"+in.ID, out
	out.URL = "https://t.me/" + bot.Username + "?start=" + code
	_, err = db.Exec(ctx, tx, "store a link", `INSERT INTO notification_recipients (customer, link, link_expires) VALUES ($1, $2, $3)
		ON CONFLICT (customer) DO UPDATE SET link = excluded.link, link_expires = excluded.link_expires`, in.ID, linkHash(code), out.ExpiresAt)
	return out, err
}

const setChat = `UPDATE notification_recipients SET chat = $2, link = '', link_expires = NULL WHERE customer = $1`

func (s *Service) unlink(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (out NotificationPreferences, err error) {
	c.Object = "customer/" + in.ID
	r, err := s.recipient(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	if r.hasAddress(Telegram) {
		err = s.customers.ChangeAccess(ctx, tx, in.ID, records.AccessTelegram)
	} else { // it still voids an open link
		err = records.NeedAllRegions(ctx, tx, c.User, "id", in.ID)
	}
	if err != nil {
		return out, err
	}
	if _, err := db.Exec(ctx, tx, "disconnect a chat", setChat, in.ID, []byte(nil)); err != nil {
		return out, err
	}
	return s.preferences(ctx, tx, in.ID)
}

// linker reads what the bot receives. Its offset is not stored: a link works once, so an update may be read twice.
type linker struct {
	*Service
	token  string // of the bot that the offset belongs to
	offset int64
	paused time.Time // after an error
}

// poll connects the chats that have opened a link. It calls Telegram only while a link is open.
func (l *linker) poll(ctx context.Context, c *channel) (err error) {
	if !c.Enabled || time.Now().Before(l.paused) { //meridian:wallclock
		return nil
	}
	defer func() {
		if err != nil {
			l.paused = time.Now().Add(max(firstPause, send.RetryAfter(err))) //meridian:wallclock
		}
	}()
	open, err := store.Read(ctx, l.env.DB, "notify.links", func(ctx context.Context, tx store.Tx) (bool, error) {
		return db.Value[bool](ctx, tx, "open links", `SELECT EXISTS (SELECT 1 FROM notification_recipients WHERE link_expires > $1)`, l.env.Now())
	})
	if err != nil {
		return err
	}
	token, err := l.secretToConnect(c)
	if token != l.token || !open { // Telegram may renumber its updates after a quiet week
		l.token, l.offset = token, 0
	}
	if err != nil || !open {
		return err
	}
	updates, err := c.bot(token).Updates(ctx, l.offset)
	for _, u := range updates {
		if code, ok := strings.CutPrefix(u.Text, "/start "); ok {
			if err := l.env.DB.Do(ctx, "notify.connect",
				func(ctx context.Context, tx store.Tx) error { return l.connect(ctx, tx, c, code, u.Chat) }); err != nil {
				return err
			}
		}
		l.offset = u.ID + 1
	}
	return err
}

// connect uses up a link, and queues a confirmation. It ignores a code that is not open.
func (s *Service) connect(ctx context.Context, tx store.Tx, c *channel, code, chat string) error {
	now := s.env.Now()
	owners, err := db.Values[string](ctx, tx, "find a link", `SELECT customer FROM notification_recipients
		WHERE link_expires > $1 AND link = $2`, now, linkHash(code))
	if err != nil || len(owners) == 0 {
		return err
	}
	r, err := s.recipient(ctx, tx, owners[0])
	if err != nil {
		return err
	}
	sealed, err := s.env.DataKey.Seal(chatPurpose, r.ID, []byte(chat))
	if err != nil {
		return err
	}
	if err := s.customers.ChangeAccess(ctx, tx, r.ID, records.AccessTelegram); err != nil { // first, to warn the old chat
		return err
	}
	if _, err := db.Exec(ctx, tx, "connect a chat", setChat, r.ID, sealed); err != nil {
		return err
	}
	text := phrase(languageOf(r, c), "connected")
	return insert(ctx, tx, []row{{Key: "telegram:" + s.env.NewID(), Customer: r.ID, Channel: Telegram, Topic: "telegram.connected", Priority: immediate,
		Subject: text, Body: text, CreatedAt: now, DueAt: now, ExpiresAt: now.Add(warningLife)}})
}

func (s *Service) export(ctx context.Context, tx store.Tx, customer string) (any, error) {
	r, err := s.recipient(ctx, tx, customer)
	if err != nil {
		return nil, err
	}
	out := map[string]any{"muted": r.muted}
	if r.hasAddress(Telegram) {
		if out["telegram_chat"], err = s.address(r, Telegram); err != nil {
			return nil, err
		}
	}
	if out["bounces"], err = s.exportBounces(ctx, tx, r); err != nil {
		return nil, err
	}
	user, _ := access.PrincipalFrom(ctx)
	out["messages"], err = readLog(ctx, tx, user, customer, LogFilter{Page: api.Page{Limit: 100_000}})
	return out, err
}

func erase(ctx context.Context, tx store.Tx, customer string) error {
	if _, err := db.Exec(ctx, tx, "erase messages", `DELETE FROM notifications WHERE customer = $1`, customer); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "erase bounces", `DELETE FROM notification_bounces WHERE customer = $1`, customer); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "erase preferences", `DELETE FROM notification_recipients WHERE customer = $1`, customer)
	return err
}
