package notifier

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"meridian/internal/send"
	"meridian/internal/send/mail"
	"meridian/internal/send/telegram"
	"meridian/internal/send/webhook"
	"meridian/internal/setting/alerting"
	"meridian/ops/alarm"
)

// States of a Change.
const (
	Raised  = "raised"
	Cleared = "cleared"
	Test    = "test"
)

// centreType is the Type of the centre's messages, which have no Region.
const centreType = "centre.alarms"

// Change is one piece of news.
type Change struct {
	State    string         `json:"state"`
	Alarm    string         `json:"alarm,omitempty"`
	Severity alarm.Severity `json:"severity,omitempty"`
	At       time.Time      `json:"at"`
	Means    string         `json:"means,omitempty"`
	Detail   string         `json:"detail,omitempty"`
}

// Message is the body of a webhook. E-mail and Telegram get its Text.
type Message struct {
	ID      string   `json:"id"`
	Type    string   `json:"type"`
	Region  string   `json:"region"`
	Node    string   `json:"node"`
	Changes []Change `json:"changes"`
	Text    string   `json:"text"`
}

func (m Message) compose() (subject, text string) {
	var titles []string
	parts := []string{fmt.Sprintf("Meridian, region %s, node %s", m.Region, m.Node)}
	if m.Type == centreType {
		parts[0] = "Meridian, centre, server " + m.Node
	}
	for _, c := range m.Changes {
		word, body := c.State, c.Means
		if c.State == Raised {
			word, body = string(c.Severity), fmt.Sprintf("%s\n%s\nRunbook: ops/runbooks/%s.md", c.Means, c.Detail, c.Alarm)
		}
		title := strings.TrimSpace(strings.ToUpper(word) + " " + c.Alarm)
		titles = append(titles, title)
		parts = append(parts, strings.TrimSpace(fmt.Sprintf("%s at %s UTC\n%s", title, c.At.UTC().Format(time.DateTime), body)))
	}
	return fmt.Sprintf("[%s] %s", m.Node, strings.Join(titles, ", ")), strings.Join(parts, "\n\n")
}

// Secrets returns a receiver's secret and address, which open decrypts. Either may be empty.
func Secrets(name string, to *alerting.Receiver, open func(sealed, aad []byte) ([]byte, error)) (secret, address string, err error) {
	text := func(sealed []byte, aad string) string {
		if len(sealed) == 0 {
			return ""
		}
		plain, failure := open(sealed, []byte(aad))
		err = cmp.Or(err, failure)
		return string(plain)
	}
	secret, address = text(to.Secret, alerting.SecretAAD(name)), text(to.URL, alerting.URLAAD(name))
	return secret, address, err
}

func (n *Notifier) open(name string, to *alerting.Receiver) (secret, address string, _ error) {
	if n.Open != nil {
		return n.Open(name, to)
	}
	return Secrets(name, to, func(sealed, aad []byte) ([]byte, error) { return n.Ring.Open(nil, sealed, aad) })
}

func (n *Notifier) deliver(ctx context.Context, name string, to *alerting.Receiver, m Message) error {
	ctx, cancel := context.WithTimeout(ctx, send.DefaultTimeout)
	defer cancel()
	secret, address, err := n.open(name, to)
	if err != nil {
		return fmt.Errorf("open the receiver's secrets with the region's key: %w", err)
	}
	guard := webhook.Guard{Allowed: to.Private}
	subject, text := m.compose()
	switch to.Channel {
	case alerting.Email:
		if err := checkHost(ctx, guard, "smtp://"+to.Server); err != nil {
			return err
		}
		return mail.Send(ctx, mail.Config{Server: to.Server, Security: to.Security, Username: to.Username, Password: secret, From: to.From},
			mail.Message{To: to.To, Subject: subject, Text: text, ID: m.ID})
	case alerting.Telegram:
		if err := checkHost(ctx, guard, to.Server); err != nil {
			return err
		}
		return telegram.Bot{Token: secret, URL: to.Server}.Send(ctx, cmp.Or(to.To...), text)
	case alerting.Webhook:
		m.Text = text
		return post(ctx, guard, address, secret, m)
	}
	return errors.New("this version does not know the receiver's channel: upgrade the node")
}

// checkHost applies the guard to a sender that makes its own connections. An empty address is the sender's default.
func checkHost(ctx context.Context, guard webhook.Guard, address string) error {
	u, err := url.Parse(address)
	if err != nil || address == "" {
		return err
	}
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", u.Hostname())
	for _, addr := range found {
		err = cmp.Or(err, guard.Check(addr))
	}
	return err
}

func post(ctx context.Context, guard webhook.Guard, address, secret string, m Message) error {
	var keys []webhook.Secret
	if secret != "" {
		key, err := webhook.ParseSecret(secret)
		if err != nil {
			return err
		}
		keys = append(keys, key)
	}
	body, err := json.Marshal(m)
	if err != nil {
		return err
	}
	client := guard.Client(send.DefaultTimeout)
	defer client.CloseIdleConnections()
	_, err = webhook.Post(ctx, client, address, webhook.Message{ID: m.ID, At: time.Now(), Body: body}, keys...)
	return err
}
