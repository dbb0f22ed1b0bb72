// Package mailtest is an SMTP server for tests. It listens on loopback and keeps what it receives.
// Like a strict Postfix, it refuses commands out of order, and an EHLO name without a domain.
package mailtest

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Message is a received e-mail, decoded.
type Message struct {
	From    string   // of the envelope
	To      []string // of the envelope
	Login   string   // "user:password", or "XOAUTH2", if the client logged in
	Hello   string   // the name in EHLO
	Header  mail.Header
	Subject string
	Text    string            // with \n as the line end
	Files   map[string][]byte // attachments by name
}

// Hangup is a reply that closes the connection instead.
const Hangup = "hangup"

// Server is a running SMTP server.
type Server struct {
	Addr string // host:port

	connections, limit atomic.Int64

	tls      *tls.Config
	mu       sync.Mutex
	messages []Message
	replies  map[string]string
	accepts  func(response string) bool
	held     <-chan struct{}
}

// Start starts a clear-text server that ends with the test.
func Start(t testing.TB) *Server { return StartTLS(t, nil, false) }

// StartTLS starts a server that offers STARTTLS or, if implicit, speaks TLS from the first byte.
func StartTLS(t testing.TB, config *tls.Config, implicit bool) *Server {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Addr: l.Addr().String(), tls: config, replies: map[string]string{}}
	if implicit {
		l, s.tls = tls.NewListener(l, config), nil
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			s.connections.Add(1)
			stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
			wg.Go(func() {
				s.serve(conn)
				stop()
				_ = conn.Close()
			})
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		cancel()
		wg.Wait()
	})
	return s
}

// Reply makes the server give this reply, such as "451 try later", to a command such as "RCPT".
// The command "." is the end of the message. An empty reply restores the usual one.
func (s *Server) Reply(command, reply string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replies[command] = reply
}

// HoldNext makes the server keep the next message, but delay its reply until release is called or the test ends.
func (s *Server) HoldNext(t testing.TB) (release func()) {
	ctx, release := context.WithCancel(t.Context())
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = ctx.Done()
	return release
}

// RequireOAuth makes the server behave like Microsoft 365: it refuses passwords, and takes mail only after an XOAUTH2
// response that the function accepts.
func (s *Server) RequireOAuth(accepts func(response string) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.accepts = accepts
}

// Messages returns what was received so far, oldest first.
func (s *Server) Messages() []Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.messages)
}

// Connections returns how many connections the server has accepted.
func (s *Server) Connections() int { return int(s.connections.Load()) }

// LimitMessages makes the server close each connection after n messages.
func (s *Server) LimitMessages(n int64) { s.limit.Store(n) }

// Wait returns the first message whose recipients, subject or text contain each of the words. It
// fails the test if none comes within two minutes.
func (s *Server) Wait(t testing.TB, words ...string) Message {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		for _, m := range s.Messages() {
			all := strings.Join(m.To, " ") + "\n" + m.Subject + "\n" + m.Text
			if !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(all, w) }) {
				return m
			}
		}
	}
	var got []string
	for _, m := range s.Messages() {
		got = append(got, strings.Join(m.To, " ")+": "+m.Subject+": "+m.Text)
	}
	t.Fatalf("no e-mail with %q among %q", words, got)
	return Message{}
}

func (s *Server) scripted(command string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.replies[command]
}

func (s *Server) serve(conn net.Conn) {
	text := textproto.NewConn(conn)
	var m Message
	var received int64
	for reply := "220 mailtest"; reply != Hangup && text.PrintfLine("%s", reply) == nil; {
		line, err := text.ReadLine()
		if err != nil || received > 0 && received == s.limit.Load() {
			return
		}
		command, rest, _ := strings.Cut(line, " ")
		if reply = s.scripted(command); reply != "" {
			continue
		}
		switch command {
		case "STARTTLS":
			_ = text.PrintfLine("220 go ahead")
			s.serveSecure(conn)
			return
		case "DATA":
			if reply = "554 5.5.1 Error: no valid recipients"; len(m.To) > 0 {
				reply = s.receive(text, m)
				received++
			}
		default:
			reply = s.answer(&m, command, rest)
		}
	}
}

// answer handles a command of one line.
func (s *Server) answer(m *Message, command, rest string) (reply string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, address, _ := strings.Cut(rest, "<")
	address, _, _ = strings.Cut(address, ">")
	switch command {
	case "EHLO":
		if m.Hello, reply = rest, "250-mailtest\r\n"; s.tls != nil {
			reply += "250-STARTTLS\r\n"
		}
		return reply + "250 AUTH PLAIN XOAUTH2"
	case "AUTH":
		mechanism, encoded, _ := strings.Cut(rest, " ")
		response, _ := base64.StdEncoding.DecodeString(encoded)
		switch {
		case mechanism == "PLAIN" && s.accepts == nil:
			m.Login = strings.ReplaceAll(strings.TrimPrefix(string(response), "\x00"), "\x00", ":")
		case mechanism != "XOAUTH2":
			return "535 5.7.139 Authentication unsuccessful, basic authentication is disabled"
		case s.accepts == nil || !s.accepts(string(response)):
			return "535 5.7.3 Authentication unsuccessful"
		default:
			m.Login = mechanism
		}
		return "235 2.7.0 ok"
	case "MAIL":
		if s.accepts != nil && m.Login == "" {
			return "530 5.7.57 Client not authenticated to send mail"
		}
		*m = Message{From: address, Login: m.Login, Hello: m.Hello}
	case "RCPT":
		if m.From == "" {
			return "503 5.5.1 Error: need MAIL command"
		} else if !strings.Contains(m.Hello, ".") {
			return "504 5.5.2 Helo command rejected: need fully-qualified hostname"
		}
		m.To = append(m.To, address)
	case "RSET":
		m.From, m.To = "", nil
	case "QUIT":
		return "221 2.0.0 bye"
	default:
		return "502 5.5.2 Error: command not recognized"
	}
	return "250 2.0.0 ok"
}

// serveSecure continues after STARTTLS, where the server sends no second greeting.
func (s *Server) serveSecure(conn net.Conn) { s.serve(&noGreeting{Conn: tls.Server(conn, s.tls)}) }

type noGreeting struct {
	net.Conn
	dropped bool
}

func (c *noGreeting) Write(p []byte) (int, error) {
	if !c.dropped {
		c.dropped = true
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func (s *Server) receive(text *textproto.Conn, m Message) (reply string) {
	_ = text.PrintfLine("354 go ahead")
	data, err := text.ReadDotBytes()
	if err != nil {
		return Hangup
	}
	if reply := s.scripted("."); reply != "" {
		return reply
	}
	parsed, err := mail.ReadMessage(bytes.NewReader(data))
	if err == nil {
		m.Header, m.Files = parsed.Header, map[string][]byte{}
		m.Subject, err = new(mime.WordDecoder).DecodeHeader(parsed.Header.Get("Subject"))
	}
	if err != nil || m.read(textproto.MIMEHeader(parsed.Header), parsed.Body) != nil {
		return "554 the message is malformed"
	}
	s.mu.Lock()
	held := s.held
	s.messages, s.held = append(s.messages, m), nil
	s.mu.Unlock()
	if held != nil {
		<-held
	}
	return "250 ok"
}

// read decodes one MIME part into the text or the files.
func (m *Message) read(header textproto.MIMEHeader, body io.Reader) error {
	if _, params, _ := mime.ParseMediaType(header.Get("Content-Type")); params["boundary"] != "" {
		for parts := multipart.NewReader(body, params["boundary"]); ; {
			part, err := parts.NextRawPart()
			if errors.Is(err, io.EOF) {
				return nil
			}
			if err == nil {
				err = m.read(part.Header, part)
			}
			if err != nil {
				return err
			}
		}
	}
	switch header.Get("Content-Transfer-Encoding") {
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	}
	data, err := io.ReadAll(body)
	if _, params, _ := mime.ParseMediaType(header.Get("Content-Disposition")); params["filename"] != "" {
		m.Files[params["filename"]] = data
	} else {
		m.Text += string(data)
	}
	return err
}
