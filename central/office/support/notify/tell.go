package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/invariant"
	"meridian/internal/send/mail"
)

const (
	letterPurpose = "notification letter"
	// maxChatValue is how many characters of a private value go into an SMS or a Telegram message.
	maxChatValue = 1500
)

// Notice is a feature's message on one of the topics in the list told.
type Notice struct {
	Key      string // a customer gets one message with this key on a channel
	Topic    string
	Customer string
	Account  string            // optional; it fills {account} and {balance}
	Offering string            // optional; its name in the customer's language fills {plan}
	Values   map[string]string // by placeholder
	Private  map[string]string // values that are stored only sealed, and hidden in the delivery log
	Only     Channel           // optional; no other channel is used
	Thread   Thread
}

// Thread lets a reply to an e-mail find its way back.
type Thread struct {
	ID        string `json:"ID"` // the Message-ID's part before the @
	ReplyTo   string `json:"ReplyTo"`
	Reference string `json:"Reference"` // printed below the text, because some relays replace the Message-ID
}

// sealedLetter is a message with its private values.
type sealedLetter struct {
	Subject string `json:"Subject"`
	Text    string `json:"Text"`
	Thread  Thread `json:"Thread"`
	To      string `json:"To,omitempty"` // see row.pinned
}

// Tell queues a notice on every channel that reaches the customer, in the customer's language.
func (s *Service) Tell(ctx context.Context, tx store.Tx, n Notice) error {
	t, o, channels, err := s.topicChannels(ctx, tx, &n)
	if err != nil || len(channels) == 0 {
		return err
	}
	to, err := s.recipient(ctx, tx, n.Customer)
	if err != nil {
		return err
	}
	f := facts{Event: &events.Event{}}
	if n.Account != "" {
		if f.account, err = records.AccountByID(ctx, tx, n.Account); err != nil {
			return err
		}
	}
	if n.Offering != "" {
		if f.offering, err = s.env.Core.Catalog.Latest(ctx, tx, "offering", n.Offering); err != nil {
			return err
		}
	}
	var rows []row
	now := s.env.Now()
	for _, c := range channels {
		if to.refuses(c.name, false) != "" {
			continue
		}
		template, values := t.template(o, languageOf(to, c)), map[string]string{}
		if n.Account != "" || n.Offering != "" {
			values = f.values(template.Language)
		}
		r := row{
			Key: n.Key, Customer: to.ID, Channel: c.name, Topic: t.name, About: n.Account, Priority: t.priority,
			CreatedAt: now, DueAt: now, ExpiresAt: now.Add(t.life),
		}
		r.Subject, r.Body = n.render(template, c.name, values, 0)
		if len(n.Private) > 0 || n.Thread != (Thread{}) {
			if r.Sealed, err = s.seal(ctx, tx, to.ID, n.letter(template, c.name, values, to.Name)); err != nil {
				return err
			}
		}
		rows = append(rows, r)
	}
	return insert(ctx, tx, rows)
}

// TellAll queues one notice for many customers, in a few statements. values gives its placeholders in a language.
func (s *Service) TellAll(ctx context.Context, tx store.Tx, n Notice, ids []string,
	values func(language string) map[string]string) error {
	t, o, channels, err := s.topicChannels(ctx, tx, &n)
	if err != nil || len(channels) == 0 {
		return err
	}
	people, err := s.recipients(ctx, tx, ids)
	if err != nil {
		return err
	}
	var rows []row
	now := s.env.Now()
	for _, to := range people {
		for _, c := range channels {
			if to.refuses(c.name, false) != "" {
				continue
			}
			r := row{Key: n.Key, Customer: to.ID, Channel: c.name, Topic: t.name, Priority: t.priority,
				CreatedAt: now, DueAt: now, ExpiresAt: now.Add(t.life)}
			language := languageOf(to, c)
			r.Subject, r.Body = n.render(t.template(o, language), c.name, values(language), 0)
			r.Body = gsm.Replace(r.Body)
			rows = append(rows, r)
		}
	}
	return insert(ctx, tx, rows)
}

// MailTo prepares a notice for an address that belongs to no customer. The result sends it at once, without the queue,
// the log and quiet hours. It is nil if e-mail or the topic is off. An empty language stands for the channel's.
func (s *Service) MailTo(ctx context.Context, tx store.Tx, address, language string, n Notice, files ...mail.Attachment) (func(context.Context) error, error) {
	n.Only = Email
	t, o, channels, err := s.topicChannels(ctx, tx, &n)
	if err != nil || len(channels) == 0 {
		return nil, err
	}
	language = cmp.Or(language, channels[0].Language, "en")
	l := n.letter(t.template(o, language), Email, map[string]string{}, phrase(language, "stranger"))
	return func(ctx context.Context) error {
		return s.transmitNow(ctx, channels[0], &letter{to: address, subject: l.Subject, text: l.Text, thread: l.Thread, files: files})
	}, nil
}

// topicChannels returns a notice's topic, and the channels that are on for it.
func (s *Service) topicChannels(ctx context.Context, tx store.Tx, n *Notice) (t *topic, o overrides, on []*channel, err error) {
	t = topicNamed(n.Topic)
	invariant.Check(t != nil, "there is no topic %s", n.Topic)
	stored, err := s.storedChannels(ctx, tx)
	if err != nil || len(stored) == 0 {
		return t, o, nil, err
	}
	o, err = t.load(ctx, tx)
	for _, name := range Channels() {
		if c := stored[name]; c != nil && c.Enabled && !slices.Contains(o.Off, name) && cmp.Or(n.Only, name) == name {
			on = append(on, c)
		}
	}
	return t, o, on, err
}

// render fills a template, with private values cut after limit characters. A negative limit cuts nothing.
func (n *Notice) render(template NotificationTemplate, via Channel, common map[string]string, limit int) (subject, text string) {
	values := maps.Clone(common)
	maps.Copy(values, n.Values)
	for name, value := range n.Private {
		if runes := []rune(value); limit >= 0 && len(runes) > limit {
			value = string(runes[:limit]) + "…"
		}
		values[name] = value
	}
	if via == SMS {
		template.Text = template.SMS
	}
	lines := strings.Split(template.Text, "\n")
	if values["link"] == "" && len(lines) > 1 {
		lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, "{link}") })
	}
	return fill(template.Subject, values), fill(strings.Join(lines, "\n"), values)
}

func (n *Notice) letter(template NotificationTemplate, via Channel, common map[string]string, name string) sealedLetter {
	limit, footer := maxChatValue, ""
	if via == Email {
		if limit = -1; n.Thread.Reference != "" {
			footer = "\n\n" + phrase(template.Language, "reference") + "\n" + n.Thread.Reference
		}
	}
	subject, text := n.render(template, via, common, limit)
	return sealedLetter{Subject: withName(subject, name), Text: withName(text, name) + footer, Thread: n.Thread}
}

// unseal puts a row's sealed letter, if it has one, into l.
func (s *Service) unseal(ctx context.Context, r *row, l *letter) error {
	if len(r.Sealed) == 0 {
		return nil
	}
	_, err := store.Read(ctx, s.env.DB, "notify.unseal", func(ctx context.Context, tx store.Tx) (struct{}, error) {
		return struct{}{}, s.unsealTx(ctx, tx, r, l)
	})
	return err
}

func (s *Service) unsealTx(ctx context.Context, tx store.Tx, r *row, l *letter) error {
	texts, err := s.customers.OpenTexts(ctx, tx, r.Customer, map[string][]byte{letterPurpose: r.Sealed})
	if err != nil {
		return err
	}
	var full sealedLetter
	if err := json.Unmarshal([]byte(texts[letterPurpose]), &full); err != nil {
		return fmt.Errorf("open a sealed message: %w", err)
	}
	l.to, l.subject, l.text, l.thread = full.To, full.Subject, full.Text, full.Thread
	return nil
}
