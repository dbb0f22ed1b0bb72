package alerts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	netmail "net/mail"
	"net/url"
	"regexp"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/send"
	"meridian/internal/send/mail"
	"meridian/internal/send/telegram"
	"meridian/internal/send/webhook"
	"meridian/internal/setting/alerting"
)

const maxReceivers = 20 // of one region

var chatForm = regexp.MustCompile(`^(-?\d{1,20}|@\w{1,64})$`)

// AlarmReceiverName names a receiver.
type AlarmReceiverName struct {
	Region string `json:"region" minLength:"1"`
	Name   string `json:"name" pattern:"^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$" patternDescription:"up to 64 letters, digits, dots, hyphens and underscores"`
}

func (n AlarmReceiverName) ref() regionsettings.Ref {
	return regionsettings.Ref{Kind: alerting.KindReceiver, Region: n.Region, Key: n.Name}
}

// AlarmReceiver is a receiver without its secrets.
type AlarmReceiver struct {
	AlarmReceiverName
	alerting.Target
}

// AlarmReceiverChange creates or replaces a receiver. No route returns its secret or URL.
type AlarmReceiverChange struct {
	AlarmReceiver
	Secret string `doc:"SMTP password, bot token, or a webhook's optional signing key. Leave it out to keep the one for the same server." json:"secret,omitempty" maxLength:"300"`
	URL    string `doc:"Of a webhook. Leave it out to keep it." json:"url,omitempty"`
}

func (s service) setReceiver(ctx context.Context, tx store.Tx, c *api.Call, in AlarmReceiverChange) (out AlarmReceiver, err error) {
	c.Object = "alarm-receiver/" + in.Region + "/" + in.Name
	if _, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return out, err
	}
	region, err := read(ctx, tx, in.Region)
	if err != nil {
		return out, err
	}
	old, err := regionsettings.Get[alerting.Receiver](ctx, tx, in.ref())
	if err != nil {
		return out, err
	}
	if old == nil && len(region.Receivers) >= maxReceivers {
		return out, fault.Bad("name", in.Name, fmt.Sprintf("the region has %d receivers already", maxReceivers), "remove one first")
	}
	if old == nil || old.Channel != in.Channel {
		old = &alerting.Receiver{}
	}
	next, err := s.receiver(in, old)
	if err == nil && region.Thresholds == nil {
		err = regionsettings.Put(ctx, s.Env, tx, thresholdsRef(in.Region), alerting.DefaultThresholds())
	}
	if err != nil {
		return out, err
	}
	return AlarmReceiver{in.AlarmReceiverName, next.Target}, regionsettings.Put(ctx, s.Env, tx, in.ref(), next)
}

// receiver validates a change and seals its secrets. A secret is kept only if it goes where it went before.
func (s service) receiver(in AlarmReceiverChange, old *alerting.Receiver) (next alerting.Receiver, err error) {
	next = alerting.Receiver{Target: in.Target, URL: old.URL, Private: s.Outside.PrivateTargets, SavedAt: s.Now().UTC()}
	if in.Channel == alerting.Webhook {
		next.Target = alerting.Target{Channel: in.Channel, CriticalOnly: in.CriticalOnly, RegionOnly: in.RegionOnly, Server: old.Server}
		if u, err := url.Parse(in.URL); err == nil && in.URL != "" {
			next.Server = u.Host
		}
	}
	if next.Server == old.Server && next.Username == old.Username && cmp.Or(next.Security, mail.StartTLS) == cmp.Or(old.Security, mail.StartTLS) {
		next.Secret = old.Secret
	}
	if err := check(in, &next); err != nil {
		return next, err
	}
	if in.Secret != "" {
		next.Secret, err = s.Core.Accounts.Sealer.Seal(in.Region, []byte(in.Secret), []byte(alerting.SecretAAD(in.Name)))
	}
	if err == nil && in.URL != "" && in.Channel == alerting.Webhook {
		next.URL, err = s.Core.Accounts.Sealer.Seal(in.Region, []byte(in.URL), []byte(alerting.URLAAD(in.Name)))
	}
	return next, err
}

func check(in AlarmReceiverChange, kept *alerting.Receiver) error {
	var c fault.Collector
	reachable := func(field, address string) {
		err := webhook.Guard{Allowed: kept.Private}.CheckURL(address)
		c.Need(err == nil, field, "", fmt.Sprint(err), "give a public address, or one in the centre's private_targets")
	}
	hasSecret := in.Secret != "" || kept.Secret != nil
	switch in.Channel {
	case alerting.Email:
		if bad, ok := errors.AsType[*send.FieldError](mail.Config{Server: in.Server, Security: in.Security, From: in.From}.Validate()); ok {
			return fault.Bad(bad.Field, "", "this "+bad.Problem, bad.Remedy)
		}
		reachable("server", "http://"+in.Server)
		c.Need(len(in.To) > 0, "to", "", "there is no recipient", "give an e-mail address")
		for _, to := range in.To {
			_, err := netmail.ParseAddress(to)
			c.Need(err == nil && len(to) <= 300, "to", send.Quote(to), "this is not an e-mail address", "write it like noc@example.net")
		}
		c.Need(in.Username == "" || hasSecret, "secret", "", "this login has no password yet", "enter it")
	case alerting.Telegram:
		reachable("server", cmp.Or(in.Server, telegram.DefaultURL))
		c.Need(len(in.To) == 1 && chatForm.MatchString(in.To[0]), "to", "", "this is not one Telegram chat", "give its number, or @name of a channel")
		c.Need(hasSecret && (in.Secret == "" || telegram.Bot{Token: in.Secret}.Validate() == nil), "secret", "",
			"this is not a bot token", "copy it from @BotFather")
	case alerting.Webhook:
		if in.URL != "" || kept.URL == nil {
			reachable("url", in.URL)
		}
		_, err := webhook.ParseSecret(in.Secret)
		c.Need(in.Secret == "" || err == nil, "secret", "", "this is not a signing key", "make one with openssl rand -base64 32")
	}
	return c.Err()
}

func (s service) removeReceiver(ctx context.Context, tx store.Tx, c *api.Call, in AlarmReceiverName) (AlarmReceiverName, error) {
	c.Object = "alarm-receiver/" + in.Region + "/" + in.Name
	old, err := regionsettings.Get[alerting.Receiver](ctx, tx, in.ref())
	if err != nil {
		return in, err
	}
	if old == nil {
		return in, fault.Missing("name", in.Name, "the receiver", "check its name and region")
	}
	return in, regionsettings.Delete(ctx, s.Env, tx, in.ref())
}
