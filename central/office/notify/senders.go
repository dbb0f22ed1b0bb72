package notify

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"meridian/central/office/internal/outbox"
	"meridian/internal/send/httpsms"
	"meridian/internal/send/mail"
	"meridian/internal/send/smpp"
	"meridian/internal/send/telegram"
	"meridian/internal/webhook"
)

// letter is a message that is ready to go.
type letter struct {
	to, subject, text, unsubscribe string
	files                          []mail.Attachment // Telegram sends only the first
	thread                         Thread
}

func (c *channel) smtp(secret string) mail.Config {
	return mail.Config{Server: c.Server, Security: c.Security, Username: c.Username, Password: secret, From: c.From}
}

func (c *channel) smpp(secret string) smpp.Config {
	return smpp.Config{Server: c.Server, TLS: c.Security == mail.TLS, SystemID: c.Username, Password: secret, SystemType: c.SystemType, From: c.From}
}

func (c *channel) httpGateway(secret string) httpsms.Config {
	return httpsms.Config{URL: c.URL, Body: c.Body, Header: c.Header, Success: c.Success, From: c.From, Secret: secret}
}

func (c *channel) bot(secret string) telegram.Bot { return telegram.Bot{Token: secret, URL: c.URL} }

// secretToConnect returns a channel's secret to those who connect with it, and refuses them in a sandbox.
func (s *Service) secretToConnect(c *channel) (string, error) {
	if s.env.Sandbox != nil {
		return "", webhook.ErrSandbox
	}
	return s.secretOf(c)
}

// transmit makes one attempt. Package send explains its errors.
func (s *Service) transmit(ctx context.Context, c *channel, l *letter) error {
	if s.env.Sandbox != nil {
		return outbox.Send(ctx, s.env, l.item(c.name))
	}
	secret, err := s.secretToConnect(c)
	switch {
	case err != nil:
		return err
	case c.name == Email:
		return mail.Send(ctx, c.smtp(secret), mail.Message{To: []string{l.to}, Subject: l.subject, Text: l.text, Unsubscribe: l.unsubscribe, Attachments: l.files,
			ID: l.thread.ID, ReplyTo: l.thread.ReplyTo})
	case c.name == Telegram && len(l.files) > 0:
		return c.bot(secret).SendFile(ctx, l.to, l.text, l.files[0].Name, l.files[0].Data)
	case c.name == Telegram:
		return c.bot(secret).Send(ctx, l.to, l.text)
	case c.Gateway == "http":
		return httpsms.Send(ctx, c.httpGateway(secret), l.to, l.text)
	}
	client, err := s.smsc.bound(ctx, c.smpp(secret))
	if err == nil {
		_, err = client.Send(ctx, l.to, l.text)
	}
	return err
}

// checkBot proves that the token works and belongs to the bot that links name.
func (s *Service) checkBot(ctx context.Context, c *channel) error {
	secret, err := s.secretToConnect(c)
	if err != nil {
		return err
	}
	name, err := c.bot(secret).Username(ctx)
	if err == nil && !strings.EqualFold(name, c.Username) {
		return fmt.Errorf("the token belongs to the bot %s: correct the username", name)
	}
	return err
}

// smscSession is the server's one SMPP session. Providers limit how many an account may have.
type smscSession struct {
	mu     sync.Mutex
	config smpp.Config
	client *smpp.Client
}

// bound returns the session, and binds a new one if it has ended or the settings have changed.
func (x *smscSession) bound(ctx context.Context, config smpp.Config) (client *smpp.Client, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.client != nil && x.client.Err() == nil && x.config == config {
		return x.client, nil
	}
	if x.client != nil {
		x.client.Close()
	}
	x.config = config
	x.client, err = smpp.Dial(ctx, config, nil)
	return x.client, err
}

func (x *smscSession) close() {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.client != nil {
		x.client.Close()
		x.client = nil
	}
}
