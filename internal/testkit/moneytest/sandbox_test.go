//meridian:simulation

package moneytest

import (
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/internal/testkit/loopback"
	"meridian/internal/testkit/migrated"
)

// patience is how long a start or an advance may take on a busy machine.
const patience = 20 * time.Minute

var binary = flag.String("binary", "", "the meridian `program` to test (default: build this tree)")

var emptyDatabase migrated.Template

func TestMain(m *testing.M) { os.Exit(buildAndRun(m)) }

func buildAndRun(m *testing.M) int {
	dir, err := os.MkdirTemp("", "meridian-moneytest-")
	if err != nil {
		fmt.Fprintln(os.Stderr, "moneytest:", err)
		return 1
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if flag.Parse(); *binary == "" {
		*binary = filepath.Join(dir, "meridian")
		build := exec.Command("go", "build", "-buildvcs=false", "-o", *binary, "meridian/cmd/meridian")
		if out, err := build.CombinedOutput(); err != nil {
			fmt.Fprintf(os.Stderr, "moneytest: build meridian: %v\n%s", err, out)
			return 1
		}
	}
	emptyDatabase.Program, emptyDatabase.Dir = *binary, dir
	return m.Run()
}

// sandbox is a running installation on a loopback address of its own.
type sandbox struct {
	t         *testing.T
	dir, host string
	token     string
	stop      func()
	portShift int // of the RADIUS ports: 100 for the second region
}

func (s *sandbox) radiusAddress(port int) string { return fmt.Sprint(s.host, ":", port+s.portShift) }

// newSandbox starts an empty sandbox in the zone of its start, which ends with the test.
func newSandbox(t *testing.T, start time.Time) *sandbox {
	t.Helper()
	return newInstallation(t, "--sandbox", "--start", start.Format("2006-01-02 15:04"), "--zone", start.Location().String())
}

func newInstallation(t *testing.T, flags ...string) *sandbox {
	t.Helper()
	host, _, _ := net.SplitHostPort(loopback.Free(t))
	s := &sandbox{t: t, dir: filepath.Join(t.TempDir(), "billing"), host: host}
	emptyDatabase.CopyTo(t, s.dir)
	s.up(append(flags, "--host", host, "--api", host)...)
	t.Cleanup(func() {
		s.stop()
		s.logErrorsIfFailed()
	})
	token, err := os.ReadFile(filepath.Join(s.dir, "keys", "admin.token"))
	s.must(err)
	s.token = strings.TrimSpace(string(token))
	return s
}

func (s *sandbox) logErrorsIfFailed() {
	if !s.t.Failed() {
		return
	}
	log, _ := os.ReadFile(filepath.Join(s.dir, "logs", "centre.log"))
	for _, line := range regexp.MustCompile(`.*ERROR.*`).FindAllString(string(log), 5) {
		s.t.Log(line)
	}
}

func (s *sandbox) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// up runs meridian up, and returns when it is ready.
func (s *sandbox) up(flags ...string) {
	s.t.Helper()
	log, err := os.Create(s.dir + ".log")
	s.must(err)
	defer func() { _ = log.Close() }()
	cmd := exec.Command(*binary, append([]string{"up", "--dir", s.dir}, flags...)...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	// Each new connection parses and plans every statement again. With tables this small, a plan for each call's own
	// arguments only costs time.
	cmd.Env = append(os.Environ(), "MERIDIAN_CENTRAL_STORE_CONNECTIONS=8", "PGOPTIONS=-c plan_cache_mode=force_generic_plan")
	leaveCPU, err := cpus.start(cmd)
	s.must(err)
	ended := make(chan struct{})
	go func() { _ = cmd.Wait(); leaveCPU(); close(ended) }()
	s.stop = func() { _ = cmd.Process.Signal(syscall.SIGTERM); <-ended }
	s.await("meridian up", func() bool {
		out, _ := os.ReadFile(log.Name())
		select {
		case <-ended:
			s.t.Fatalf("meridian up has ended:\n%s", out)
		default:
		}
		return strings.Contains(string(out), "Meridian is ready")
	})
}

func (s *sandbox) await(what string, done func() bool) {
	s.t.Helper()
	deadline := time.Now().Add(patience)
	// Each look is a request, which takes CPU time from the work that it waits for.
	for pause := 25 * time.Millisecond; !done(); pause = min(pause+pause/4, 200*time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("still waiting for %s", what)
		}
		time.Sleep(pause)
	}
}

// client returns a new client of the centre, with the admin's token.
func (s *sandbox) client() *client { return &client{url: "http://" + s.host + ":8080", token: s.token} }

// post makes a change that must succeed.
func (s *sandbox) post(path string, body any) {
	s.t.Helper()
	c := s.client()
	c.post(path, body, nil)
	s.must(c.err)
}

// advance moves the clock, and returns when all that is due has been done and booked.
func (s *sandbox) advance(request object) {
	s.t.Helper()
	s.post("/v1/clock/advance", request)
	var clock struct {
		Advance struct {
			State, Waiting string
			Summary        []struct{ Kind string }
		}
	}
	var stuck time.Time
	s.await("the clock", func() bool {
		c := s.client()
		clock.Advance.Waiting = ""
		c.get("/v1/clock", &clock)
		s.must(c.err)
		if clock.Advance.Waiting == "" {
			stuck = time.Now()
		} else if !stuck.IsZero() && time.Since(stuck) > patience/10 {
			s.t.Fatalf("the clock waits: %s", clock.Advance.Waiting)
		}
		return clock.Advance.State == "done"
	})
	for _, line := range clock.Advance.Summary {
		if line.Kind == "job.failed" {
			var jobs any
			s.client().get("/v1/jobs?state=failed&limit=3", &jobs)
			s.t.Errorf("a job failed in the advance %v: %v", request, jobs)
		}
	}
}

// settle lets the regions and the background jobs finish what requests have begun.
func (s *sandbox) settle() { s.advance(object{"by": "1minute"}) }

func (s *sandbox) program(args ...string) *exec.Cmd {
	return exec.CommandContext(s.t.Context(), *binary, args...)
}

// run runs a command on the sandbox's directory, and returns what it prints.
func (s *sandbox) run(args ...string) []byte {
	s.t.Helper()
	var problems strings.Builder
	cmd := s.program(append(args, "--dir", s.dir)...)
	cmd.Stderr = &problems
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("meridian %v: %v\n%s%s", args, err, out, &problems)
	}
	return out
}

// edit replaces a text in a file of the sandbox.
func (s *sandbox) edit(name, old, replacement string) {
	s.t.Helper()
	file := filepath.Join(s.dir, name)
	text, err := os.ReadFile(file)
	if s.must(err); !strings.Contains(string(text), old) {
		s.t.Fatalf("%s lacks %s", name, old)
	}
	s.must(os.WriteFile(file, []byte(strings.Replace(string(text), old, replacement, 1)), 0o600))
}

// wantNoWrongFees checks that revenue assurance, which runs after each advance, has listed no account's fees.
func (s *sandbox) wantNoWrongFees() {
	s.t.Helper()
	for _, rule := range []string{"overcharged-fees", "undercharged-fees"} {
		var cases struct{ Items []object }
		c := s.client()
		c.get("/v1/assurance/cases?limit=5&rule="+rule, &cases)
		if s.must(c.err); len(cases.Items) > 0 {
			s.t.Errorf("revenue assurance lists %s: %v", rule, cases.Items)
		}
	}
}

// verify runs meridian verify, and wants nothing unexplained between list price and cash.
func (s *sandbox) verify() {
	s.t.Helper()
	if out, err := s.program("verify", "--dir", s.dir).CombinedOutput(); err != nil {
		s.t.Errorf("meridian verify: %v\n%s", err, out)
	}
	var clock struct{ Now time.Time }
	c := s.client()
	c.get("/v1/clock", &clock)
	c.compareListPrice("?from=" + dayOf(clock.Now.AddDate(-2, 0, 0)).String() + "&through=" + dayOf(clock.Now).String())
	if c.err != nil {
		s.t.Error(c.err)
	}
}
