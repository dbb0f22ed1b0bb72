// Package mail sends plain-text e-mail with attachments through an SMTP server. Package send explains its errors.
package mail

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	netmail "net/mail"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	gomail "github.com/wneessen/go-mail"

	"meridian/internal/send"
)

// Ways to protect the connection.
const (
	StartTLS = "starttls" // the server must offer STARTTLS; usually port 587
	TLS      = "tls"      // TLS from the first byte; usually port 465
	None     = "none"     // clear text, for a relay on a trusted network
)

// Config describes an SMTP server.
type Config struct {
	Server   string // host:port
	Security string // StartTLS (the default), TLS or None
	Username string // empty if the server needs no login
	Password string
	OAuth    bool          // Password is an OAuth 2 access token, and is sent by XOAUTH2
	Hello    string        // the name in EHLO; default: the machine's if it has a domain, or else the domain of From
	From     string        // "billing@example.net" or "Billing <billing@example.net>"
	Timeout  time.Duration // of one Send; default: send.DefaultTimeout
	TLS      *tls.Config   // default: the system's certificate authorities
	// DataTimeout, if set, takes the place of Timeout once the server has accepted DATA. It covers the text and the reply.
	DataTimeout time.Duration
}

// AdvisedDataTimeout is how long a client should wait for the reply to a message (RFC 5321, 4.5.3.2.6).
const AdvisedDataTimeout = 10 * time.Minute

// helloForm is a domain or an address literal (RFC 5321, 4.1.1.1).
var helloForm = regexp.MustCompile(`^([A-Za-z0-9-]{1,63}(\.[A-Za-z0-9-]{1,63})*|\[(IPv6:)?[0-9A-Fa-f:.]+\])$`)

// Validate reports everything that is wrong with the configuration.
func (c Config) Validate() error {
	var errs []error
	host, port, err := net.SplitHostPort(c.Server)
	if n, _ := strconv.ParseUint(port, 10, 16); err != nil || host == "" || n == 0 || strconv.FormatUint(n, 10) != port {
		errs = append(errs, send.BadField("server", "is not host:port", "write it like smtp.example.net:587"))
	}
	if s := c.Security; s != "" && s != StartTLS && s != TLS && s != None {
		errs = append(errs, send.BadField("security", "is unknown", "use starttls, tls or none"))
	}
	if _, err := netmail.ParseAddress(c.From); err != nil {
		errs = append(errs, send.BadField("from", "is not an e-mail address", "write it like Billing <billing@example.net>"))
	}
	if c.Hello != "" && !helloForm.MatchString(c.Hello) {
		errs = append(errs, send.BadField("ehlo_name", "is not a host name", "write it like billing.example.net"))
	}
	if c.OAuth && c.Username == "" {
		errs = append(errs, send.BadField("username", "is missing", "enter the address of the mailbox that sends"))
	}
	if c.OAuth && c.Security == None && !send.IsLoopback(host) {
		errs = append(errs, send.BadField("security", "would send the OAuth token in clear text", "use starttls or tls"))
	}
	return errors.Join(errs...)
}

// hello returns the name for EHLO. Many servers refuse one without a domain, such as a container's.
func (c Config) hello() string {
	machine, _ := os.Hostname()
	domain := strings.TrimRight(c.From[strings.LastIndexByte(c.From, '@')+1:], "> ")
	for _, name := range []string{machine, domain} {
		if strings.Contains(name, ".") && helloForm.MatchString(name) {
			return cmp.Or(c.Hello, name)
		}
	}
	return cmp.Or(c.Hello, machine, "localhost")
}

// Attachment is a file in a message.
type Attachment struct {
	Name, ContentType string
	Data              []byte
}

// Message is one e-mail.
type Message struct {
	To          []string
	Subject     string // control characters become spaces
	Text        string
	ID          string // the Message-ID's part before the @; default: random
	ReplyTo     string // where replies go; default: the sender
	Unsubscribe string // a URL that unsubscribes the recipient on a POST (RFC 8058)
	Receipt     string // goes into a header of its own, which a bounce returns. Some relays replace the Message-ID.
	Attachments []Attachment
}

// Send delivers a message over a connection of its own.
func Send(ctx context.Context, c Config, m Message) error {
	var own Pool
	defer own.Close()
	return own.Send(ctx, c, m)
}

// explain turns the library's error into one that package send describes.
func explain(c Config, m Message, err error) error {
	failure, ok := errors.AsType[*gomail.SendError](err)
	switch {
	case !ok:
		return fmt.Errorf("connect to %s: %s", c.Server, send.Quote(fmt.Sprint(err)))
	case failure.Reason == gomail.ErrSMTPDataClose && failure.ErrorCode() == 0:
		return fmt.Errorf("%w: %s", send.ErrUnconfirmed, send.Quote(failure.Error()))
	}
	if kind := classify(failure, m.To); kind != nil {
		if errors.Is(kind, send.ErrRejected) && refusesAddress(failure, m.To) {
			kind = ErrBadAddress
		}
		return fmt.Errorf("%w: %s", kind, send.Quote(failure.Error()))
	}
	return errors.New(send.Quote(failure.Error()))
}

// client returns a client whose connection is closed when ctx ends.
func (c Config) client(ctx context.Context) (*gomail.Client, error) {
	host, _, _ := net.SplitHostPort(c.Server)
	secure := &tls.Config{MinVersion: tls.VersionTLS12}
	if c.TLS != nil {
		secure = c.TLS.Clone()
	}
	secure.ServerName = cmp.Or(secure.ServerName, host)
	policy := gomail.TLSMandatory
	if c.Security == TLS || c.Security == None {
		policy = gomail.NoTLS // no STARTTLS
	}
	options := []gomail.Option{
		gomail.WithTLSPolicy(policy), gomail.WithTLSConfig(secure), gomail.WithTimeout(cmp.Or(c.Timeout, send.DefaultTimeout)),
		gomail.WithoutNoop(), gomail.WithoutRset(), gomail.WithHELO(c.hello()),
		gomail.WithDialContextFunc(func(dial context.Context, network, _ string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(dial, network, c.Server)
			if err != nil {
				return nil, err
			}
			context.AfterFunc(ctx, func() { _ = conn.Close() })
			if c.Security == TLS {
				return tls.Client(conn, secure), nil
			}
			return conn, nil
		}),
	}
	if c.OAuth {
		options = append(options, gomail.WithUsername(c.Username), gomail.WithPassword(c.Password), gomail.WithSMTPAuth(gomail.SMTPAuthXOAUTH2))
	} else if c.Username != "" {
		// PLAIN and LOGIN refuse a clear-text connection to another machine.
		options = append(options, gomail.WithUsername(c.Username), gomail.WithPassword(c.Password),
			gomail.WithOpportunisticSMTPAuth(gomail.SMTPAuthPlain, gomail.SMTPAuthLogin, gomail.SMTPAuthSCRAMSHA256, gomail.SMTPAuthCramMD5))
	}
	return gomail.NewClient(host, options...)
}

func compose(c Config, m Message, limit *timeLimit) (*gomail.Msg, error) {
	msg := gomail.NewMsg(gomail.WithNoDefaultUserAgent(), gomail.WithMiddleware(limit))
	from, err := netmail.ParseAddress(c.From)
	if err != nil {
		return nil, err
	}
	msg.FromMailAddress(from)
	if len(m.To) == 0 {
		return nil, errors.New("the message has no recipient")
	}
	if err := msg.To(m.To...); err != nil {
		return nil, errors.New("the recipient is not an e-mail address")
	}
	msg.Subject(oneLine(m.Subject))
	msg.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834: no out-of-office replies
	if m.ID != "" {
		msg.SetMessageIDWithValue(oneLine(m.ID) + from.Address[strings.LastIndexByte(from.Address, '@'):])
	}
	if m.ReplyTo != "" {
		if err := msg.ReplyTo(m.ReplyTo); err != nil {
			return nil, errors.New("the address for replies is not an e-mail address")
		}
	}
	if m.Receipt != "" {
		msg.SetGenHeaderPreformatted("X-Meridian-Receipt", oneLine(m.Receipt))
	}
	if m.Unsubscribe != "" {
		msg.SetGenHeaderPreformatted("List-Unsubscribe", "<"+oneLine(m.Unsubscribe)+">")
		msg.SetListUnsubscribePost()
	}
	msg.SetBodyString(gomail.TypeTextPlain, m.Text)
	for _, a := range m.Attachments {
		if err := msg.AttachReader(oneLine(a.Name), bytes.NewReader(a.Data), gomail.WithFileContentType(gomail.ContentType(a.ContentType))); err != nil {
			return nil, err
		}
	}
	return msg, nil
}

// oneLine keeps a header's value from starting another header.
func oneLine(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, s)
}
