// Package smpp sends SMS through an SMSC as an SMPP 3.4 transceiver. Package send explains its errors.
//
// A text goes in the SMSC's default alphabet if it fits that, and otherwise in UCS-2. A long one goes
// as several SMS with a concatenation header.
package smpp

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"meridian/internal/send"
)

// Config describes an account at an SMSC.
type Config struct {
	Server     string // host:port
	TLS        bool
	SystemID   string
	Password   string
	SystemType string // often empty
	From       string // a number, or a name of up to 11 characters
	Alphabet   string // what the SMSC takes data_coding 0 for: GSM (the default), Latin1 or ASCII; or UCS2
	// DecimalReceipts says that the SMSC writes an id in hexadecimal when it takes a message, and
	// in decimal in the text of the receipt.
	DecimalReceipts bool
	Timeout         time.Duration // of one response; default: send.DefaultTimeout
	KeepAlive       time.Duration // between two enquire_link; default: 30 s
}

var (
	senderForm = regexp.MustCompile(`^(\+?[0-9]{1,20}|[ -~]{1,11})$`)
	numberForm = regexp.MustCompile(`^\+?[0-9]{3,20}$`)
	fieldForm  = regexp.MustCompile(`^[ -~]{0,64}$`) // many SMSCs take more than the standard's 15 and 8
)

// Validate reports everything that is wrong with the configuration.
func (c Config) Validate() error {
	var errs []error
	host, port, err := net.SplitHostPort(c.Server)
	if n, badPort := strconv.ParseUint(port, 10, 16); err != nil || badPort != nil || host == "" || n == 0 {
		errs = append(errs, send.BadField("server", "is not host:port", "write it like smpp.example.net:2775"))
	}
	if c.SystemID == "" {
		errs = append(errs, send.BadField("system_id", "is missing", "copy it from your provider's letter"))
	}
	for _, f := range [][2]string{{"system_id", c.SystemID}, {"password", c.Password}, {"system_type", c.SystemType}} {
		if !fieldForm.MatchString(f[1]) {
			errs = append(errs, send.BadField(f[0], "is too long or not ASCII", "copy it from your provider's letter"))
		}
	}
	if !senderForm.MatchString(c.From) {
		errs = append(errs, send.BadField("from", "is not an SMS sender", "write a number, or up to 11 Latin letters and digits"))
	}
	if !slices.Contains([]string{"", GSM, Latin1, ASCII, UCS2}, c.Alphabet) {
		errs = append(errs, send.BadField("alphabet", "is unknown", "use gsm, latin1, ascii or ucs2"))
	}
	return errors.Join(errs...)
}

// maxDeliveries is how many receipts and replies are handled at once. The SMSC is asked to repeat further ones.
const maxDeliveries = 64

// Handlers get what the SMSC delivers: late, in any order, possibly twice, and several at once. If one fails, the SMSC
// is asked to repeat the delivery. Either may be nil.
type Handlers struct {
	Receipt func(context.Context, Receipt) error // gets the final ones; without it none are requested
	Reply   func(context.Context, Reply) error
}

// Client is a bound session. It is safe for concurrent use. It does not reconnect: see Err.
type Client struct {
	cfg      Config
	conn     net.Conn
	on       Handlers
	life     context.Context // ends with the session
	end      context.CancelCauseFunc
	wg       sync.WaitGroup
	handling chan struct{}

	sequence, reference atomic.Uint32
	writing             sync.Mutex
	waiting             sync.Map // sequence number to chan pdu

	refusals   refusals
	noValidity atomic.Bool // the SMSC has refused a validity period
}

// Dial connects and binds.
func Dial(ctx context.Context, cfg Config, on Handlers) (*Client, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Timeout, cfg.KeepAlive = cmp.Or(cfg.Timeout, send.DefaultTimeout), cmp.Or(cfg.KeepAlive, 30*time.Second)
	dialer := &net.Dialer{Timeout: cfg.Timeout}
	dial := dialer.DialContext
	if cfg.TLS {
		dial = (&tls.Dialer{NetDialer: dialer}).DialContext
	}
	conn, err := dial(ctx, "tcp", cfg.Server)
	if err != nil {
		return nil, fmt.Errorf("connect to the SMSC: %w", err)
	}
	c := &Client{cfg: cfg, conn: conn, on: on, handling: make(chan struct{}, maxDeliveries)}
	c.life, c.end = context.WithCancelCause(context.WithoutCancel(ctx))
	var first [1]byte
	rand.Read(first[:]) // so that two sessions do not number their long messages alike
	c.reference.Store(uint32(first[0]))
	c.wg.Go(func() { c.fail(c.read()) })

	const version = 0x34
	body := appendText(appendText(appendText(nil, cfg.SystemID), cfg.Password), cfg.SystemType)
	reply, _, err := c.call(ctx, bindTransceiver, append(body, version, 0, 0, 0))
	if err == nil && reply.status != 0 {
		err = errors.New(statusText(reply.status))
	}
	if err != nil {
		c.fail(err)
		c.wg.Wait()
		return nil, fmt.Errorf("bind to the SMSC: %w", err)
	}
	c.wg.Go(c.keepAlive)
	return c, nil
}

// Err returns why the session has ended, or nil while it lasts.
func (c *Client) Err() error { return context.Cause(c.life) }

// Close unbinds, and waits for the session's goroutines.
func (c *Client) Close() {
	ctx, cancel := context.WithTimeout(c.life, time.Second)
	defer cancel()
	_, _, _ = c.call(ctx, unbind, nil)
	c.fail(net.ErrClosed)
	c.wg.Wait()
}

func (c *Client) fail(err error) {
	c.end(err)
	_ = c.conn.Close()
}

// Send submits a text to a number, with + if it is international. It returns the id of the last
// part, which is the one that asks for a receipt.
func (c *Client) Send(ctx context.Context, to, text string) (id string, err error) {
	return c.SendWithin(ctx, to, text, 0)
}

// SendWithin is Send for a text that the SMSC is to drop if the phone stays off for this long. With zero, or more
// than two days, the SMSC's own limit applies.
func (c *Client) SendWithin(ctx context.Context, to, text string, valid time.Duration) (id string, err error) {
	if period := validityPeriod(valid); period != "" && !c.noValidity.Load() {
		if id, err = c.send(ctx, to, text, period); !errors.Is(err, errValidity) {
			return id, err
		}
		c.noValidity.Store(true)
	}
	return c.send(ctx, to, text, "")
}

// validityPeriod is a relative time (7.1.1.2), or empty. Many SMSCs refuse one of more than two days.
func validityPeriod(d time.Duration) string {
	if d < time.Second || d > 48*time.Hour {
		return ""
	}
	s := int(d / time.Second)
	return fmt.Sprintf("0000%02d%02d%02d%02d000R", s/86_400, s/3600%24, s/60%60, s%60)
}

func (c *Client) send(ctx context.Context, to, text, validity string) (id string, err error) {
	coding, parts := split(text, c.cfg.Alphabet)
	switch {
	case !numberForm.MatchString(to):
		return "", fmt.Errorf("%w: the recipient is not a phone number", send.ErrRejected)
	case len(parts) > MaxParts:
		return "", fmt.Errorf("%w: the text takes %d SMS, and the limit is %d", send.ErrRejected, len(parts), MaxParts)
	}
	reference := byte(c.reference.Add(1))
	for i, part := range parts {
		var class, receipt byte
		if len(parts) > 1 {
			class, part = classHeader, append([]byte{5, 0, 3, reference, byte(len(parts)), byte(i + 1)}, part...)
		}
		last := i == len(parts)-1
		if last && c.on.Receipt != nil {
			receipt = 1
		}
		body := appendAddress(appendAddress([]byte{0}, c.cfg.From), to)
		body = appendText(append(body, class, 0, 0, 0), validity)
		body = append(body, receipt, 0, coding, 0, byte(len(part)))
		if id, err = c.submit(ctx, to, append(body, part...), last); err != nil {
			return "", err
		}
	}
	return id, nil
}

// submit sends one part. It waits out throttling for a moment, so that a long message is not cut off.
func (c *Client) submit(ctx context.Context, to string, body []byte, last bool) (id string, err error) {
	for pause := 100 * time.Millisecond; ; pause *= 2 {
		reply, written, err := c.call(ctx, submitSM, body)
		switch {
		case err != nil && written && last: // without its last part a message is incomplete, so it may be repeated
			return "", fmt.Errorf("%w from the SMSC: %w", send.ErrUnconfirmed, err)
		case err != nil:
			return "", fmt.Errorf("submit to the SMSC: %w", err)
		case reply.status == 0 && reply.command != genericNack:
			c.refusals.accepted()
			return normalID(untilNUL(reply.body)), nil
		case reply.status != statusThrottled && reply.status != statusQueueFull || pause > 2*time.Second:
			return "", c.refusals.explain(reply, to)
		}
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(pause):
		}
	}
}

// call sends a request and waits for its response. A response that stays away ends the session.
func (c *Client) call(ctx context.Context, command uint32, body []byte) (reply pdu, written bool, err error) {
	if err := cmp.Or(c.Err(), ctx.Err()); err != nil {
		return reply, false, err
	}
	sequence, replies := (c.sequence.Add(1)-1)%0x7FFFFFFF+1, make(chan pdu, 1)
	c.waiting.Store(sequence, replies)
	defer c.waiting.Delete(sequence)
	if err := c.write(pdu{command: command, sequence: sequence, body: body}); err != nil {
		return reply, false, err
	}
	select {
	case reply = <-replies:
		return reply, true, nil
	case <-ctx.Done():
	case <-c.life.Done():
	case <-time.After(c.cfg.Timeout):
		c.fail(fmt.Errorf("no response within %s", c.cfg.Timeout))
	}
	select {
	case reply = <-replies: // it came just before the end
		return reply, true, nil
	default:
		return reply, true, cmp.Or(c.Err(), ctx.Err())
	}
}

func (c *Client) write(p pdu) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	err := c.conn.SetWriteDeadline(time.Now().Add(c.cfg.Timeout))
	if err == nil {
		_, err = c.conn.Write(p.encode())
	}
	if err != nil {
		c.fail(err)
	}
	return err
}

// respond ignores a failure, which has ended the session.
func (c *Client) respond(to pdu, status uint32, body ...byte) {
	_ = c.write(pdu{to.command | response, status, to.sequence, body})
}

func (c *Client) read() error {
	for {
		p, err := readPDU(c.conn)
		switch {
		case err != nil:
			return fmt.Errorf("the connection ended: %w", err)
		case p.command&response != 0:
			if replies, ok := c.waiting.LoadAndDelete(p.sequence); ok {
				replies.(chan pdu) <- p
			}
		case p.command == enquireLink:
			c.respond(p, 0)
		case p.command == unbind:
			c.respond(p, 0)
			return errors.New("the SMSC ended the session")
		case p.command == deliverSM:
			c.deliver(p)
		case p.command != alertNotice:
			_ = c.write(pdu{command: genericNack, status: statusBadCommand, sequence: p.sequence})
		}
	}
}

// handlerOf returns the work for the body of a deliver_sm, or nil if there is none.
func (c *Client) handlerOf(body []byte) func() error {
	d, err := parseDelivery(body)
	if err != nil {
		return nil
	}
	if r, ok := d.reply(c.cfg.Alphabet); ok && c.on.Reply != nil {
		return func() error { return c.on.Reply(c.life, r) }
	}
	r, final, fromText := d.receipt()
	if !final || c.on.Receipt == nil {
		return nil
	}
	if n, err := strconv.ParseUint(r.ID, 10, 64); err == nil && fromText && c.cfg.DecimalReceipts {
		r.ID = strconv.FormatUint(n, 16)
	}
	r.State = r.State[:min(len(r.State), 16)]
	return func() error { return c.on.Receipt(c.life, r) }
}

// deliver passes on a receipt or a reply. Anything else is acknowledged and dropped.
func (c *Client) deliver(p pdu) {
	handle := c.handlerOf(p.body)
	if handle == nil {
		c.respond(p, 0, 0)
		return
	}
	select {
	case c.handling <- struct{}{}:
		c.wg.Go(func() {
			var status uint32
			if handle() != nil {
				status = statusTryLater
			}
			<-c.handling
			c.respond(p, status, 0)
		})
	default:
		c.respond(p, statusTryLater, 0)
	}
}

func (c *Client) keepAlive() {
	for {
		select {
		case <-c.life.Done():
			return
		case <-time.After(c.cfg.KeepAlive):
			_, _, _ = c.call(c.life, enquireLink, nil) // silence ends the session
		}
	}
}
