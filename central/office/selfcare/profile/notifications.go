package profile

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/customers/records"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

// OwnNotifications is how a customer gets messages.
type OwnNotifications struct {
	Channels []OwnChannel `doc:"Those that the provider has set up." json:"channels" nullable:"false"`
	Language string       `json:"language,omitempty"`
}

// OwnChannel is a customer's choice about a channel.
type OwnChannel struct {
	Channel   string `enum:"email,sms,telegram" json:"channel"`
	On        bool   `json:"on"`
	Reachable bool   `doc:"The customer has an address or a number, or has connected Telegram." json:"reachable"`
}

func staffRoute(c *portal.Call, path string) string {
	return web.Path("/v1/customers", c.Customer) + path
}

const preferencesPath = "/notification-preferences"

func (s *service) getNotifications(ctx context.Context, c *portal.Call, _ struct{}) (OwnNotifications, error) {
	var stored notify.NotificationPreferences
	if err := c.Get(ctx, staffRoute(c, preferencesPath), &stored); err != nil {
		return OwnNotifications{}, err
	}
	r, err := s.read(ctx, c)
	out := OwnNotifications{Channels: []OwnChannel{}, Language: r.Language}
	for _, p := range stored.Channels {
		if p.Enabled {
			out.Channels = append(out.Channels, OwnChannel{string(p.Channel), !p.Muted, p.HasAddress})
		}
	}
	return out, err
}

// NotificationsChange switches channels on or off. Whatever is left out stays.
type NotificationsChange struct {
	Channels map[string]bool `doc:"By channel: email, sms, telegram." json:"channels,omitempty"`
	Language string          `enum:"@languages" json:"language,omitempty"`
}

func (s *service) setNotifications(ctx context.Context, c *portal.Call, in NotificationsChange) (out OwnNotifications, err error) {
	for name := range in.Channels {
		if !slices.Contains(notify.Channels(), notify.Channel(name)) {
			return out, fault.Bad("channels", name, "there is no such channel", "use email, sms or telegram")
		}
	}
	var stored notify.NotificationPreferences
	if err := c.Get(ctx, staffRoute(c, preferencesPath), &stored); err != nil {
		return out, err
	}
	change := notify.PreferencesChange{Muted: []notify.Channel{}}
	for _, p := range stored.Channels {
		if on, named := in.Channels[string(p.Channel)]; !on && (named || p.Muted) {
			change.Muted = append(change.Muted, p.Channel)
		}
	}
	if err = c.Post(ctx, staffRoute(c, preferencesPath), change, nil); err == nil && in.Language != "" {
		err = c.Post(ctx, "/v1/customers/change", records.Change{Customer: c.Customer, Fields: records.Fields{Language: &in.Language}}, nil)
	}
	if err != nil {
		return out, err
	}
	return s.getNotifications(ctx, c, struct{}{})
}

// OwnTelegramLink connects the chat of whoever opens it first.
type OwnTelegramLink struct {
	URL       string    `json:"url"`
	ExpiresAt time.Time `json:"expires_at"`
}

func linkTelegram(ctx context.Context, c *portal.Call, _ struct{}) (out OwnTelegramLink, err error) {
	err = c.Post(ctx, staffRoute(c, "/telegram/link"), struct{}{}, &out)
	if fault.Is(err, fault.Conflict) || err == nil && out.URL == "" { // the channel is off, or a first attempt took the link
		err = fault.New(fault.Conflict, "", "", web.Mark("Telegram cannot be connected now"), web.Mark("try again later"))
	}
	return out, err
}

func (s *service) unlinkTelegram(ctx context.Context, c *portal.Call, _ struct{}) (OwnNotifications, error) {
	if err := c.Post(ctx, staffRoute(c, "/telegram/unlink"), struct{}{}, nil); err != nil {
		return OwnNotifications{}, err
	}
	return s.getNotifications(ctx, c, struct{}{})
}
