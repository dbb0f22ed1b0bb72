package notify

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/platform/outbox"
	"meridian/internal/send"
	"meridian/internal/send/httpsms"
	"meridian/internal/send/mail"
	"meridian/internal/send/smpp"
	"meridian/internal/send/telegram"
	"meridian/internal/send/webhook"
)

// letter is a message that is ready to go.
type letter struct {
	to, subject, text, unsubscribe string
	files                          []mail.Attachment // Telegram sends only the first
	thread                         Thread
	secret                         string        // a part of the text, such as a one-time code
	valid                          time.Duration // how long an SMSC may keep it; zero for the SMSC's own limit
}

// problem returns an error's text for storing. A server's reply often repeats the address, which is stored only sealed.
func (l *letter) problem(err error) string {
	text, address := err.Error(), strings.TrimPrefix(l.to, "+")
	for _, private := range []string{l.text, address, strings.ToLower(address), l.secret} {
		if private != "" {
			text = strings.ReplaceAll(text, private, "…")
		}
	}
	return send.Quote(text)
}

func (c *channel) usesOAuth() bool { return c.Used() }

func (c *channel) usesSMPP() bool { return c.name == SMS && c.Gateway != "http" }

func (c *channel) smtp(secret string) mail.Config {
	return mail.Config{Server: c.Server, Security: c.Security, Username: c.Username, Password: secret, From: c.From,
		Hello: c.EHLOName, OAuth: c.usesOAuth()}
}

func (c *channel) smpp(secret string) smpp.Config {
	return smpp.Config{Server: c.Server, TLS: c.Security == mail.TLS, SystemID: c.Username, Password: secret, SystemType: c.SystemType, From: c.From,
		Alphabet: c.Alphabet}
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

// transmitNow makes one attempt outside the queue, also while the channel pauses, and records the channel's health.
func (s *Service) transmitNow(ctx context.Context, c *channel, l *letter) error {
	s.rates.of(c).Reserve() // the queue waits in this message's place
	err := s.transmit(ctx, c, l)
	s.observe(ctx, c, l, err)
	return err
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
		return s.sendMail(ctx, c, secret, l)
	case c.name == Telegram && len(l.files) > 0:
		return c.bot(secret).SendFile(ctx, l.to, l.text, l.files[0].Name, l.files[0].Data)
	case c.name == Telegram:
		return c.bot(secret).Send(ctx, l.to, l.text)
	case c.Gateway == "http":
		return httpsms.Send(ctx, c.httpGateway(secret), l.to, l.text)
	case c.unbound != nil:
		return c.unbound
	}
	client, _, err := s.smsc.bound(ctx, c.smpp(secret))
	if err == nil {
		_, err = client.SendWithin(ctx, l.to, l.text, l.valid)
	}
	return err
}

func (s *Service) sendMail(ctx context.Context, c *channel, secret string, l *letter) (err error) {
	if c.usesOAuth() {
		if secret, err = s.tokens.Token(ctx, outbox.Guard(s.env).Client(send.DefaultTimeout), c.Application(secret)); err != nil {
			return err
		}
	}
	config, now := c.smtp(secret), s.env.Now()
	if c.connections != nil { // outside the queue, a person or a job waits
		config.DataTimeout = mail.AdvisedDataTimeout
	}
	receipt, _ := s.receipt(l.to, now) // a server without the data key still sends tests and mail to staff
	err = c.connections.Send(ctx, config, mail.Message{To: []string{l.to}, Subject: l.subject, Text: l.text,
		Unsubscribe: l.unsubscribe, Attachments: l.files,
		ID: l.thread.ID, ReplyTo: l.thread.ReplyTo, Receipt: receipt})
	if errors.Is(err, mail.ErrBadAddress) {
		s.report(ctx, s.env.DB.Do(ctx, "notify.suppress", func(ctx context.Context, tx store.Tx) error {
			return s.suppress(ctx, tx, l.to, now)
		}))
	}
	if err != nil && !errors.Is(err, send.ErrRejected) && !errors.Is(err, send.ErrDeferred) {
		s.tokens.Forget()
	}
	return err
}

// bind makes sure of the SMPP session before a batch, so that a refused login is tried once and not for each message.
// It also keeps the session open while nothing is sent, because replies arrive on it.
func (s *Service) bind(ctx context.Context, c *channel) (fresh bool, err error) {
	secret, err := s.secretToConnect(c)
	if err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	_, fresh, err = s.smsc.bound(ctx, c.smpp(secret))
	return fresh, err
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
	turn    chan struct{} // a lock whose wait can be given up
	onReply func(context.Context, smpp.Reply) error
	config  smpp.Config
	client  *smpp.Client
}

// bound returns the session, and binds a fresh one if it has ended or the settings have changed.
func (x *smscSession) bound(ctx context.Context, config smpp.Config) (client *smpp.Client, fresh bool, err error) {
	select {
	case x.turn <- struct{}{}:
		defer func() { <-x.turn }()
	case <-ctx.Done():
		return nil, false, fmt.Errorf("wait for the SMSC to answer an earlier bind: %w", ctx.Err())
	}
	if x.client != nil && x.client.Err() == nil && x.config == config {
		return x.client, false, nil
	}
	if x.client != nil {
		x.client.Close()
	}
	x.config = config
	x.client, err = smpp.Dial(ctx, config, smpp.Handlers{Reply: x.onReply})
	return x.client, err == nil, err
}

func (x *smscSession) close() {
	x.turn <- struct{}{}
	defer func() { <-x.turn }()
	if x.client != nil {
		x.client.Close()
		x.client = nil
	}
}
