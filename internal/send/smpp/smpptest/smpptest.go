// Package smpptest runs an SMSC for tests. It is built on Perl's Net::SMPP (Debian: libnet-smpp-perl).
//
// The last digits of a number choose its fate: 404 is invalid, 410 is not delivered, 429 is throttled
// every other time, 500 drops the connection, and 010 gets a receipt whose only id is a decimal one.
// The receipt for 300 comes twice, after that of the next message, and is followed by a report of progress.
package smpptest

import (
	"bufio"
	_ "embed"
	"encoding/json"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// The accounts that the SMSC knows. They differ in the alphabet of data_coding 0, which is GSM for the first.
const (
	SystemID       = "meridian"
	Latin1SystemID = "latin1"
	Password       = "pw-smpp"
)

//go:embed smsc.pl
var script string

// Event is something that the SMSC received.
type Event struct {
	Kind                       string // sms for a whole message, or the name of a PDU
	To, From, Text             string
	Validity                   string
	Parts, Coding, TON, Status int
}

// Server is a running SMSC.
type Server struct {
	Addr string // host:port

	input  io.Writer
	mu     sync.Mutex
	events []Event
}

// Start starts an SMSC that ends with the test.
func Start(t testing.TB) *Server {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "perl", "-e", script)
	cmd.Stderr = t.Output()
	input, noInput := cmd.StdinPipe() // the script ends when this closes, also if the test is killed
	out, err := cmd.StdoutPipe()
	if noInput != nil || err != nil || cmd.Start() != nil {
		t.Fatal("perl cannot be started: run ops/setup.sh")
	}
	var wg sync.WaitGroup
	t.Cleanup(func() {
		wg.Wait()
		_ = cmd.Wait()
	})
	lines := bufio.NewScanner(out)
	if !lines.Scan() {
		t.Fatal("the SMSC did not start: run ops/setup.sh to install libnet-smpp-perl")
	}
	s := &Server{Addr: "127.0.0.1:" + lines.Text(), input: input}
	wg.Go(func() {
		for lines.Scan() {
			var e Event
			if json.Unmarshal(lines.Bytes(), &e) == nil {
				s.mu.Lock()
				s.events = append(s.events, e)
				s.mu.Unlock()
			}
		}
	})
	return s
}

// Say makes a subscriber send a short text. The SMSC keeps it until a session is bound, and then delivers it twice.
// Waiting texts come newest first.
func (s *Server) Say(t testing.TB, from, text string) {
	t.Helper()
	if err := json.NewEncoder(s.input).Encode([]string{from, text}); err != nil {
		t.Fatal(err)
	}
}

// Count returns how many events of a kind have happened.
func (s *Server) Count(kind string) int {
	return len(slices.DeleteFunc(s.Events(), func(e Event) bool { return e.Kind != kind }))
}

// Events returns what was received so far, oldest first.
func (s *Server) Events() []Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.events)
}

// Wait returns the first event of a kind whose number or text contains each of the words. It fails
// the test if none comes within two minutes.
func (s *Server) Wait(t testing.TB, kind string, words ...string) Event {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		for _, e := range s.Events() {
			if e.Kind == kind && !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(e.To+"\n"+e.Text, w) }) {
				return e
			}
		}
	}
	t.Fatalf("no %s with %q among %+v", kind, words, s.Events())
	return Event{}
}
