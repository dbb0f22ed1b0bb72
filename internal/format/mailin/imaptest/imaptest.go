// Package imaptest is an IMAP server for tests. It listens on loopback with TLS, and keeps one folder in memory.
package imaptest

import (
	"crypto/tls"
	"encoding/pem"
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapserver"
	"github.com/emersion/go-imap/v2/imapserver/imapmemserver"
	"github.com/emersion/go-sasl"
)

// The server's one user.
const (
	Username = "support"
	Password = "the-password-of-this-mailbox"
)

// Server is a running server.
type Server struct {
	Addr string // host:port
	CA   string // its certificate, as PEM
	user *imapmemserver.User
}

// Start starts a server that ends with the test.
func Start(t testing.TB) *Server { return StartOAuth(t, nil) }

// StartOAuth starts a server that behaves like Microsoft 365: it refuses passwords, and needs an XOAUTH2 response that
// the function accepts. Without a function it takes the password.
func StartOAuth(t testing.TB, accepts func(response string) bool) *Server {
	t.Helper()
	web := httptest.NewTLSServer(nil) // for its certificate
	web.Close()
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: web.TLS.Certificates, MinVersion: tls.VersionTLS12})
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Addr: l.Addr().String(), user: imapmemserver.NewUser(Username, Password),
		CA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}))}
	if err := s.user.Create("INBOX", nil); err != nil {
		t.Fatal(err)
	}
	memory := imapmemserver.New()
	memory.AddUser(s.user)
	server := imapserver.New(&imapserver.Options{Logger: log.New(io.Discard, "", 0),
		NewSession: func(*imapserver.Conn) (imapserver.Session, *imapserver.GreetingData, error) {
			if accepts != nil {
				return &oauthSession{memory.NewSession(), accepts}, nil, nil
			}
			return memory.NewSession(), nil, nil
		}})
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = server.Close() })
	return s
}

// Deliver adds a message, with flags such as \Seen.
func (s *Server) Deliver(t testing.TB, raw string, flags ...imap.Flag) {
	t.Helper()
	if _, err := s.user.Append("INBOX", strings.NewReader(raw), &imap.AppendOptions{Flags: flags}); err != nil {
		t.Fatal(err)
	}
}

// Unread counts the unread messages.
func (s *Server) Unread(t testing.TB) uint32 {
	t.Helper()
	status, err := s.user.Status("INBOX", &imap.StatusOptions{NumUnseen: true})
	if err != nil {
		t.Fatal(err)
	}
	return *status.NumUnseen
}

// oauthSession is also its own SASL server.
type oauthSession struct {
	imapserver.Session
	accepts func(response string) bool
}

func refusal(text string) error { return &imap.Error{Type: imap.StatusResponseTypeNo, Text: text} }

// Login refuses every password.
func (*oauthSession) Login(_, _ string) error { return refusal("LOGIN failed.") }

// AuthenticateMechanisms lists what the server offers.
func (*oauthSession) AuthenticateMechanisms() []string { return []string{"XOAUTH2"} }

// Authenticate begins an exchange.
func (s *oauthSession) Authenticate(mechanism string) (sasl.Server, error) {
	if mechanism != "XOAUTH2" {
		return nil, refusal("AUTHENTICATE failed.")
	}
	return s, nil
}

// Next judges the client's response.
func (s *oauthSession) Next(response []byte) (challenge []byte, done bool, err error) {
	if !s.accepts(string(response)) {
		return nil, false, refusal("AUTHENTICATE failed.")
	}
	return nil, true, s.Session.Login(Username, Password)
}
