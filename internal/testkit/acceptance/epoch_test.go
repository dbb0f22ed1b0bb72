package acceptance

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// calamity is a region of one node whose disk is lost, and the people who deal with it.
type calamity struct {
	*stopped
	second string // file of another admin's token
	node   *process
}

// TestLostRegionIsReconciled is the drill of a region that is lost for good, over the
// real link: its epoch is closed by two persons, it is founded anew on an empty disk, the
// old disk is found, its node is refused, and what it had written is uploaded, reported,
// approved by two persons and settled. Then the new disk is put back from a backup that
// is behind the centre's cursor: it spends nothing until it has a new epoch.
func TestLostRegionIsReconciled(t *testing.T) {
	t.Parallel()
	net, dir := network(6), t.TempDir()
	setUp := start(t, "demo", "--once", "--no-story", "--nodes", "1", "--dir", dir, "--network", net, "--subscribers", "40")
	if code := setUp.wait(t, 2*time.Minute); code != 0 {
		t.Fatalf("set-up ended with status %d", code)
	}
	dialCentre(t, dir, 1)
	store := runStore(t, dir)
	c := &calamity{stopped: &stopped{t: t, net: net, dir: dir, witness: filepath.Join(dir, "witness.jsonl"), token: readFile(t, dir, "keys", "admin.token")}}
	c.startCentre()
	c.secondAdmin()
	alone := c.writesAlone()
	c.foundedAnew()
	late := c.reconciled(alone)
	c.restored()
	c.end()
	c.centre.stop(t, promised)
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	for id, f := range findings(t, 0, "--dir", dir) {
		if !f.OK {
			t.Errorf("%s: %s", id, f.Detail)
		}
		if id == "V1" && !strings.Contains(f.Detail, fmt.Sprintf("%d late entries of ended epochs, 0 of them not settled", late)) {
			t.Errorf("V1: %s", f.Detail)
		}
	}
}

func (c *calamity) data(name string) string { return filepath.Join(c.dir, "data", name) }

func (c *calamity) begin(flags ...string) {
	c.t.Helper()
	c.node = start(c.t, append([]string{"edge", "--config", filepath.Join(c.dir, "north-1.yaml")}, flags...)...)
}

func (c *calamity) end() {
	c.t.Helper()
	c.node.stop(c.t, promised)
}

// state is what the test reads of the node.
type state struct {
	Role          string
	Epoch         uint64
	Seq, Backlog  uint64
	LinkConnected bool `json:"link_connected"`
	LinkRefusal   *struct {
		Code, Detail string
	} `json:"link_refusal"`
	Fenced bool
}

// until waits until the node says what is wanted.
func (c *calamity) until(what string, ok func(state) bool) (s state) {
	c.t.Helper()
	eventually(c.t, 30*time.Second, func() error {
		s = state{}
		status, err := ask(c.t, http.MethodGet, "http://"+c.net+".1.1:8090/status", "", "", &s)
		if err == nil && (status != http.StatusOK || !ok(s)) {
			err = fmt.Errorf("%s: status %d, %+v", what, status, s)
		}
		return err
	})
	return s
}

// ctl runs a command of the operator's client and returns its answers' JSON.
func (c *calamity) ctl(wantStatus int, tokenFile string, args ...string) []map[string]any {
	c.t.Helper()
	cmd := exec.CommandContext(c.t.Context(), binary, append([]string{"ctl", "--url", "http://" + c.net + ".0.1:8080", "--token-file", tokenFile}, args...)...)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		c.t.Fatal(err)
	}
	if code := cmd.ProcessState.ExitCode(); code != wantStatus {
		c.t.Fatalf("ctl %v ended with status %d, want %d\n%s%s", args, code, wantStatus, out, &errs)
	}
	var list []map[string]any
	for dec := json.NewDecoder(strings.NewReader(string(out))); dec.More(); {
		var one map[string]any
		if err := dec.Decode(&one); err != nil {
			c.t.Fatalf("ctl %v printed %s: %v", args, out, err)
		}
		list = append(list, one)
	}
	return list
}

func (c *calamity) first() string { return filepath.Join(c.dir, "keys", "admin.token") }

// decided proposes something and has the second admin approve it; nobody approves his own.
func (c *calamity) decided(args ...string) {
	c.t.Helper()
	answer := c.ctl(0, c.first(), append(args, "--region", "north", "--reason", "drill")...)[0]
	p, _ := answer["proposal"].(map[string]any)
	if p == nil {
		c.t.Fatalf("ctl %v proposed nothing: %v", args, answer)
	}
	c.ctl(1, c.first(), "proposal", "approve", p["id"].(string))
	c.ctl(0, c.second, "proposal", "approve", p["id"].(string))
}

func (c *calamity) secondAdmin() {
	c.t.Helper()
	const token = "the-second-admins-token-of-this-drill"
	c.second = filepath.Join(c.dir, "keys", "second.token")
	if err := os.WriteFile(c.second, []byte(token+"\n"), 0o600); err != nil {
		c.t.Fatal(err)
	}
	if status, err := ask(c.t, http.MethodPost, c.url("/v1/users"), c.token, `{"login":"second","role":"admin","token":"`+token+`"}`, nil); err != nil || status != http.StatusCreated {
		c.t.Fatalf("second admin: %d, %v", status, err)
	}
}

// load sends traffic until a number of packets more is acknowledged.
func (c *calamity) load(acks *ackCounter, packets int) {
	c.t.Helper()
	want := acks.count(c.t) + packets
	load := start(c.t, "load", "--dir", c.dir, "--witness", c.witness, "--seconds", "0", "--sessions", "12")
	eventually(c.t, 30*time.Second, func() error {
		if got := acks.count(c.t); got < want {
			return fmt.Errorf("%d of %d acknowledgements", got, want)
		}
		return nil
	})
	load.stop(c.t, time.Minute)
}

// writesAlone has the region work with the centre and then without it, and takes its
// disk away. It returns how many entries the centre never got.
func (c *calamity) writesAlone() uint64 {
	c.t.Helper()
	c.begin()
	c.until("connected", func(s state) bool { return s.Role == "leader" && s.LinkConnected })
	acks := &ackCounter{path: c.witness}
	c.load(acks, 60)
	c.until("drained", func(s state) bool { return s.Backlog == 0 && s.Seq > 1 })
	c.centre.signal(syscall.SIGKILL)
	c.centre.wait(c.t, promised)
	c.load(acks, 60)
	alone := c.until("written alone", func(s state) bool { return s.Backlog > 0 && !s.LinkConnected })
	c.end()
	if err := os.Rename(c.data("north-1"), c.data("found")); err != nil {
		c.t.Fatal(err)
	}
	c.startCentre()
	return alone.Backlog
}

// foundedAnew closes the region and founds it again on an empty disk.
func (c *calamity) foundedAnew() {
	c.t.Helper()
	c.decided("region", "close")
	c.decided("region", "new-epoch", "--heir", "new")
	pages := c.ctl(0, c.first(), "region", "new-epoch", "--heir", "new", "--region", "north", "--reason", "drill")
	if last := pages[len(pages)-1]; last["more"] != false || last["epoch"] != 2.0 {
		c.t.Fatalf("the new epoch: %v", last)
	}
	c.begin("--found")
	c.until("serving epoch 2", func(s state) bool { return s.Epoch == 2 && s.LinkConnected && s.Backlog == 0 })
	acks := &ackCounter{path: c.witness}
	acks.count(c.t)
	c.load(acks, 20)
	c.until("drained", func(s state) bool { return s.Backlog == 0 })
	c.end()
}

// reconciled has the old node come back, uploads what it has, at least what it said last,
// and settles it. It returns how many entries that were.
func (c *calamity) reconciled(alone uint64) (late uint64) {
	t := c.t
	t.Helper()
	swap := func(from, to string) {
		if err := os.Rename(c.data(from), c.data(to)); err != nil {
			t.Fatal(err)
		}
	}
	swap("north-1", "anew")
	swap("found", "north-1")
	c.begin()
	s := c.until("refused and fenced", func(s state) bool { return s.Role == "leader" && s.LinkRefusal != nil && s.Fenced })
	if s.Epoch != 1 || s.LinkRefusal.Code != "STALE_EPOCH" {
		t.Errorf("the old node is in epoch %d, refused with %+v", s.Epoch, s.LinkRefusal)
	}
	up := c.ctl(0, c.first(), "region", "late", "upload", "--edge", "http://"+c.net+".1.1:8090")
	got := up[len(up)-1]
	if late = uint64(got["new"].(float64)); late < alone || got["last"].(float64)-got["accepted"].(float64) != float64(late) {
		t.Errorf("uploaded from the node: %v, want at least %d new entries", got, alone)
	}
	eventually(t, 30*time.Second, func() error { // it signs where it stands every ten seconds
		c.ctl(0, c.first(), "region", "late", "upload", "--edge", "http://"+c.net+".1.1:8090")
		signed := c.ctl(0, c.first(), "region", "late", "show", "--region", "north", "--epoch", "1")[0]["signed"].(map[string]any)
		if signed["vouched_up_to"] != got["last"] || signed["contradicted"] != nil {
			return fmt.Errorf("the node's signed heads do not vouch for what it wrote: %v, want %v", signed, got["last"])
		}
		return nil
	})
	c.end()
	swap("north-1", "found")
	swap("anew", "north-1")
	file := filepath.Join(c.dir, "found.late")
	ring := filepath.Join(c.dir, "keys", "north.data.ring")
	if out, err := exec.CommandContext(t.Context(), binary, "ctl", "region", "late", "export", "--dir", c.data("found"), "--key-file", ring, "--out", file).CombinedOutput(); err != nil {
		t.Fatalf("export: %v\n%s", err, out)
	}
	for _, source := range [][]string{{"--file", file}, {"--dir", c.data("found"), "--key-file", ring}} {
		up = c.ctl(0, c.first(), append([]string{"region", "late", "upload"}, source...)...)
		if got := up[len(up)-1]; got["new"] != 0.0 || got["repeated"] != float64(late) {
			t.Errorf("uploaded from %v: %v, want %d repeated", source, got, late)
		}
	}
	report := c.ctl(0, c.first(), "region", "late", "show", "--region", "north", "--epoch", "1")[0]
	if len(report["lines"].([]any)) == 0 {
		t.Errorf("the report has no lines: %v", report)
	}
	c.decided("region", "late", "reconcile", "--epoch", "1", "--through", fmt.Sprintf("%.0f", report["last"]), "--hash", report["hash"].(string))
	for range 2 {
		pages := c.ctl(0, c.first(), "region", "late", "settle", "--region", "north", "--epoch", "1", "--reason", "drill")
		if last := pages[len(pages)-1]; last["more"] != false {
			t.Errorf("settled: %v", last)
		}
	}
	return late
}

// restored puts the region's disk back from a copy that is behind the centre.
func (c *calamity) restored() {
	t := c.t
	t.Helper()
	if err := os.CopyFS(c.data("backup"), os.DirFS(c.data("north-1"))); err != nil {
		t.Fatal(err)
	}
	c.begin()
	c.until("connected", func(s state) bool { return s.Role == "leader" && s.LinkConnected })
	acks := &ackCounter{path: c.witness}
	acks.count(t)
	c.load(acks, 20)
	c.until("drained", func(s state) bool { return s.Backlog == 0 })
	c.end()
	if err := errors.Join(os.Rename(c.data("north-1"), c.data("lost")), os.Rename(c.data("backup"), c.data("north-1"))); err != nil {
		t.Fatal(err)
	}
	c.begin()
	before := c.until("fenced", func(s state) bool { return s.Role == "leader" && s.Fenced && s.LinkRefusal != nil })
	if out, ok := c.login(); ok {
		t.Errorf("a fenced region let somebody in: %s", out)
	}
	if now := c.until("still fenced", func(s state) bool { return s.Fenced }); now.Seq != before.Seq {
		t.Errorf("a fenced region wrote entries %d to %d", before.Seq+1, now.Seq)
	}
	_, heir, ok := strings.Cut(before.LinkRefusal.Detail, "ends at ")
	if !ok {
		t.Fatalf("the refusal says %q", before.LinkRefusal.Detail)
	}
	heir, _, _ = strings.Cut(heir, ",")
	c.centre.stop(t, promised) // a server that has not heard the region takes it for away at once
	c.startCentre()
	c.decided("region", "new-epoch", "--heir", heir)
	c.ctl(0, c.first(), "region", "new-epoch", "--heir", heir, "--region", "north", "--reason", "drill")
	c.until("serving epoch 3", func(s state) bool { return s.Epoch == 3 && s.LinkConnected && !s.Fenced && s.Backlog == 0 })
	if out, ok := c.login(); !ok {
		t.Errorf("a region that serves in a new epoch refuses a login: %s", out)
	}
}

// login logs a subscriber of the flat rate in.
func (c *calamity) login() (string, bool) {
	c.t.Helper()
	return radclient(c.t, c.net+".1.1:1812", "auth", secret, `User-Name = "user000003"`, `User-Password = "pw-user000003"`, "NAS-IP-Address = 127.0.0.1", "NAS-Port = 7",
		`Acct-Session-Id = "drill"`, "Message-Authenticator = 0x00")
}
