package mail_test

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"meridian/internal/send"
	"meridian/internal/send/mail"
	"meridian/internal/send/mail/mailtest"
)

func config(s *mailtest.Server) mail.Config {
	return mail.Config{Server: s.Addr, Security: mail.None, From: "Счета <billing@example.net>"}
}

func TestMessageArrivesWhole(t *testing.T) {
	s := mailtest.Start(t)
	const link = "https://example.net/unsubscribe/0123456789012345678901234567890123456789012345678901234567890123456789"
	err := mail.Send(t.Context(), config(s), mail.Message{
		To: []string{"anna@example.org"}, Subject: "Счёт فاتورة\r\nBcc: other@example.org", Text: "مرحبا\n.\nПривет\n", ID: "m1", Unsubscribe: link,
		Attachments: []mail.Attachment{{Name: "INV-1.pdf", ContentType: "application/pdf", Data: []byte("%PDF\x00\xff")}},
	})
	if err != nil {
		t.Fatal(err)
	}
	m := s.Wait(t, "anna@example.org")
	for _, c := range [][2]string{
		{m.Subject, "Счёт فاتورة  Bcc: other@example.org"}, {m.Header.Get("Bcc"), ""}, {strings.TrimSpace(m.Text), "مرحبا\n.\nПривет"},
		{string(m.Files["INV-1.pdf"]), "%PDF\x00\xff"}, {m.Header.Get("Message-Id"), "<m1@example.net>"}, {m.From, "billing@example.net"},
		{m.Header.Get("List-Unsubscribe"), "<" + link + ">"}, {m.Header.Get("List-Unsubscribe-Post"), "List-Unsubscribe=One-Click"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

// kindOf names what an error means for the queue.
func kindOf(err error) string {
	for _, kind := range []error{nil, send.ErrRejected, send.ErrDeferred, send.ErrUnconfirmed} {
		if errors.Is(err, kind) {
			return fmt.Sprint(kind)
		}
	}
	return "channel"
}

func TestErrorsSayWhetherToTryAgain(t *testing.T) {
	for want, cases := range map[string][][2]string{
		"rejected": {
			{"RCPT", "550 5.1.1 <sender@example.org>: unknown"}, {"RCPT", "552 5.2.2 over quota"}, {".", "550 5.1.10 RecipientNotFound"},
			{"RCPT", "550-5.2.1 the account\r\n550 5.2.1 is disabled"}, {"RCPT", "550 no such user"}, {"RCPT", "550 Unrouteable address"},
		},
		"deferred": {{"RCPT", "451 greylisted"}, {"RCPT", "450 4.1.2 Domain not found"}, {".", "552 5.3.4 too big"}},
		"channel": {
			{"RCPT", "554 Relay access denied"}, {"RCPT", "554 5.7.1 Relay access denied"}, {"RCPT", "454 4.7.1 Relay access denied"},
			{"RCPT", "550 relay not permitted"}, {"RCPT", "530 log in first"}, {"RCPT", "550 5.7.1 10.5.1.1 is blocked"},
			{"RCPT", "550 5.1.0 Sender address rejected: User unknown"}, {"RCPT", "553 5.1.8 Domain not found"},
			{"MAIL", "553 5.1.1 not your address"}, {"MAIL", mailtest.Hangup}, {".", "554 spam"}, {".", "452 disk full"},
			{".", "554 5.2.252 SendAsDenied"}, {".", "554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException"},
		},
		"no confirmation": {{".", mailtest.Hangup}},
	} {
		for _, c := range cases {
			s := mailtest.Start(t)
			s.Reply(c[0], c[1])
			if err := mail.Send(t.Context(), config(s), mail.Message{To: []string{"sender@example.org"}, Text: "x"}); kindOf(err) != want {
				t.Errorf("%q: want %s, got %v", c, want, err)
			}
		}
	}
	s := mailtest.Start(t)
	s.Reply("QUIT", mailtest.Hangup)
	if err := mail.Send(t.Context(), config(s), mail.Message{To: []string{"a@example.org"}, Text: "x"}); err != nil {
		t.Errorf("an accepted message failed at QUIT: %v", err)
	}
}

func TestTLSAndLogin(t *testing.T) {
	web := httptest.NewTLSServer(nil) // for its certificate
	web.Close()
	roots := x509.NewCertPool()
	roots.AddCert(web.Certificate())
	m := mail.Message{To: []string{"a@example.org"}, Text: "x"}
	for _, security := range []string{mail.StartTLS, mail.TLS} {
		s := mailtest.StartTLS(t, &tls.Config{Certificates: web.TLS.Certificates}, security == mail.TLS)
		c := config(s)
		c.Security, c.Username, c.Password = security, "user", "secret"
		if err := mail.Send(t.Context(), c, m); err == nil {
			t.Errorf("%s: an unknown certificate was trusted", security)
		}
		c.TLS = &tls.Config{RootCAs: roots}
		if err := mail.Send(t.Context(), c, m); err != nil {
			t.Fatal(security, err)
		}
		if got := s.Wait(t).Login; got != "user:secret" {
			t.Errorf("%s: login %q", security, got)
		}
	}
	c := config(mailtest.Start(t))
	c.Security = ""
	if err := mail.Send(t.Context(), c, m); err == nil {
		t.Error("the default fell back to clear text")
	}
}

func TestValidateNamesEveryField(t *testing.T) {
	err := mail.Config{Server: "host:70000", Security: "ssl", From: "nobody", Hello: "a\r\nb", OAuth: true}.Validate()
	for _, field := range []string{"server", "security", "from", "ehlo_name", "username"} {
		if err == nil || !strings.Contains(err.Error(), field+" is ") {
			t.Errorf("%s is not in %v", field, err)
		}
	}
}

func TestPoolReusesAndReplacesConnections(t *testing.T) {
	s := mailtest.Start(t)
	s.LimitMessages(3)
	var pool mail.Pool
	defer pool.Close()
	m := mail.Message{To: []string{"ann@example.net"}, Text: "Hello"}
	for range 7 {
		if err := pool.Send(t.Context(), config(s), m); err != nil {
			t.Fatal(err)
		}
	}
	s.Reply(".", mailtest.Hangup)
	if err := pool.Send(t.Context(), config(s), m); !errors.Is(err, send.ErrUnconfirmed) {
		t.Errorf("a message without a reply gives %v", err)
	}
	if got := len(s.Messages()); got != 7 || s.Connections() != 3 {
		t.Errorf("%d messages over %d connections, want 7 over 3", got, s.Connections())
	}
}
