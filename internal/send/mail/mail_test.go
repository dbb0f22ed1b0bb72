package mail_test

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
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

func TestErrorsSayWhetherToTryAgain(t *testing.T) {
	for _, c := range []struct {
		command, reply        string
		rejected, unconfirmed bool
	}{
		{"RCPT", "550 no such user", true, false}, {"RCPT", "451 greylisted", false, false}, {"RCPT", "530 log in first", false, false},
		{"MAIL", "553 not your address", false, false}, {"MAIL", mailtest.Hangup, false, false},
		{".", "554 spam", true, false}, {".", "452 disk full", false, false}, {".", mailtest.Hangup, false, true},
	} {
		s := mailtest.Start(t)
		s.Reply(c.command, c.reply)
		err := mail.Send(t.Context(), config(s), mail.Message{To: []string{"a@example.org"}, Text: "x"})
		if err == nil || errors.Is(err, send.ErrRejected) != c.rejected || errors.Is(err, send.ErrUnconfirmed) != c.unconfirmed {
			t.Errorf("%s %s: %v", c.command, c.reply, err)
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
	err := mail.Config{Server: "host:70000", Security: "ssl", From: "nobody"}.Validate()
	for _, field := range []string{"server", "security", "from"} {
		if err == nil || !strings.Contains(err.Error(), field+" is ") {
			t.Errorf("%s is not in %v", field, err)
		}
	}
}
