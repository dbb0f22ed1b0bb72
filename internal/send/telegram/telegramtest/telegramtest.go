// Package telegramtest is a stand-in for Telegram's Bot API server, for tests.
package telegramtest

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// The only bot that the server knows, and a chat whose user has blocked it.
const (
	Token    = "123456:example-token" //nolint:gosec // invented
	Username = "example_bot"
	Blocked  = "403"
)

// Message is what the bot sent.
type Message struct {
	Chat, Text, FileName string
	File                 []byte
}

// Server is a running stand-in.
type Server struct {
	URL string

	mu       sync.Mutex
	messages []Message
	updates  []map[string]any
}

// Start starts a server that ends with the test.
func Start(t testing.TB) *Server {
	s := &Server{}
	web := httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(web.Close)
	s.URL = web.URL
	return s
}

// Say makes a user write to the bot in a private chat.
func (s *Server) Say(chat int64, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.updates = append(s.updates, map[string]any{"update_id": len(s.updates) + 1,
		"message": map[string]any{"text": text, "chat": map[string]any{"id": chat, "type": "private"}}})
}

// Messages returns what the bot has sent, oldest first.
func (s *Server) Messages() []Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.messages)
}

// Wait returns the first message whose chat or text contains each of the words. It fails the test if
// none comes within two minutes.
func (s *Server) Wait(t testing.TB, words ...string) Message {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		for _, m := range s.Messages() {
			if !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(m.Chat+"\n"+m.Text, w) }) {
				return m
			}
		}
	}
	t.Fatalf("no Telegram message with %q among %.300q", words, s.Messages())
	return Message{}
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, 50<<20)
	status, result := s.answer(r)
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{"ok": status == http.StatusOK, "description": http.StatusText(status), "result": result})
}

func (s *Server) answer(r *http.Request) (status int, result any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	method, known := strings.CutPrefix(r.URL.Path, "/bot"+Token+"/")
	switch {
	case !known:
		return http.StatusUnauthorized, nil
	case method == "getMe":
		return http.StatusOK, map[string]any{"username": Username}
	case method == "getUpdates":
		offset, _ := strconv.Atoi(r.FormValue("offset"))
		return http.StatusOK, slices.Clone(s.updates[min(max(offset-1, 0), len(s.updates)):])
	case method != "sendMessage" && method != "sendDocument":
		return http.StatusNotFound, nil
	case r.FormValue("chat_id") == Blocked:
		return http.StatusForbidden, nil
	}
	m := Message{Chat: r.FormValue("chat_id"), Text: r.FormValue("text") + r.FormValue("caption")}
	if file, header, err := r.FormFile("document"); err == nil {
		m.FileName = header.Filename
		m.File, _ = io.ReadAll(file)
	}
	s.messages = append(s.messages, m)
	return http.StatusOK, map[string]any{"message_id": len(s.messages)}
}
