package acceptance

import (
	"flag"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"meridian/central/database/embedded"
	"meridian/edge/command"
	"meridian/internal/pure/verify"
	"meridian/internal/testkit/sim/mutation"
)

var earlier = flag.String("from", "", "`path` of an earlier meridian: TestRollingUpgrade goes from it to this build")

// nextVersion is a build that can do one feature level more. On it cutting all sessions is a
// command that versions before do not know, and each report is cut at once.
func nextVersion(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	next := mutation.Mutation{Name: "next-version", Edits: []mutation.Edit{
		{File: "edge/command/level.go", Old: "	Level      = ", New: "	Level      = 1 + "},
		{File: "edge/command/level.go", Old: "func LevelOf(c Command) uint64 {\n", New: `func LevelOf(c Command) uint64 {
	if _, is := c.(*CutAll); is {
		return Level
	}
`},
		{File: "edge/command/codec.go", Old: "func (*CutAll) kind() kind      { return kindCutAll }", New: "func (*CutAll) kind() kind { return 200 }"},
		{File: "edge/command/codec.go", Old: "	case kindCutAll:\n", New: "	case kindCutAll, 200:\n"},
		{File: "edge/fsm/accounting.go", Old: "func (s *State) cutsNow(sess *Session) bool {\n", New: `func (s *State) cutsNow(sess *Session) bool {
	if s.Level >= command.Level {
		return sess.Uncut != 0
	}
`},
	}}
	files, err := next.Apply(root)
	if err != nil {
		t.Fatal(err)
	}
	out := filepath.Join(t.TempDir(), "meridian-next")
	if err := mutation.Build(t.Context(), root, files, "./cmd/meridian", out); err != nil {
		t.Fatal(err)
	}
	return out
}

// upgrade is a centre and a region whose processes change their version while traffic and
// settlement go on.
type upgrade struct {
	*stopped
	old, next string // paths of the builds
	store     *embedded.Store
	load      *process
	acks      *ackCounter
	paid      int
}

// TestRollingUpgrade upgrades the centre, then three nodes one after the other, each a process
// of the one or of the other build. Nothing that a node of before cannot read comes into the log
// before all are upgraded, and nothing is done otherwise: ledger and state of all nodes are the same
// at each step. One that goes back then stops by name and takes part again when it is upgraded. The
// books are equal afterwards, and no node took another for damaged.
//
// It goes from this build to nextVersion or, by make test-upgrade, from the last release to this.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	if *earlier != "" {
		upgradeFrom(t, *earlier)
		return
	}
	u := beginUpgrade(t, network(4), binary, nextVersion(t))
	u.reaches(command.Level) // it was founded with the lowest
	u.stopsOnlyOne(u.old)
	u.lists(reportsAll(command.Level, 0))
	u.roll(func(n int) {
		if status := u.cut(n); status != http.StatusServiceUnavailable {
			t.Errorf("north-%d proposes what the others do not know: %d", n, status)
		}
		u.region[n-1].prints(t, "upgrade every node", promised)
		u.alike(someUncut)
	})
	u.reaches(command.Level + 1)
	if status := u.cut(1); status != http.StatusNoContent {
		t.Errorf("the new command: %d", status)
	}
	u.alike(allCut)
	u.back()
	u.alike(allCut)
	u.end()
}

func upgradeFrom(t *testing.T, old string) {
	t.Helper()
	u := beginUpgrade(t, network(4), old, binary)
	level := u.roll(func(int) { u.alike(someUncut) })
	u.reaches(command.Level)
	if t.Logf("from feature level %d to %d", level, command.Level); level < command.Level {
		u.back()
	}
	u.alike(someUncut)
	u.end()
}

func someUncut(_, uncut int) bool { return uncut > 0 }

func allCut(open, uncut int) bool { return open > 0 && uncut == 0 }

// beginUpgrade has the old build set up centre and region, and serve traffic.
func beginUpgrade(t *testing.T, net, old, next string) *upgrade {
	t.Helper()
	dir := t.TempDir()
	setUp := startBuild(t, old, "demo", "--once", "--no-story", "--dir", dir, "--network", net, "--subscribers", "100")
	if code := setUp.wait(t, 2*time.Minute); code != 0 {
		t.Fatalf("set-up ended with status %d", code)
	}
	u := &upgrade{old: old, next: next, store: runStore(t, dir)}
	u.stopped = &stopped{t: t, net: net, dir: dir, witness: filepath.Join(dir, "witness.jsonl"), token: readFile(t, dir, "keys", "admin.token")}
	u.acks = &ackCounter{path: u.witness}
	u.startCentreOf(old)
	for n := 1; n <= nodes; n++ {
		dialCentre(t, dir, n)
		u.runs(n, old)
	}
	for n := 1; n <= nodes; n++ {
		u.follows(n)
	}
	u.load = startBuild(t, old, "load", "--dir", dir, "--witness", u.witness, "--seconds", "0", "--sessions", "24")
	u.settles()
	return u
}

// roll upgrades the centre and each node, and calls mixed with each node that runs beside old ones.
// It returns the feature level that the region kept meanwhile.
func (u *upgrade) roll(mixed func(n int)) (kept uint64) {
	t := u.t
	t.Helper()
	beside := u.sideBySide()
	u.centre.stop(t, promised)
	u.startCentreOf(u.next)
	beside.stop(t, promised)
	for n := 1; n <= nodes; n++ {
		u.settles()
		lead, _ := u.leader()
		if level := u.level(lead); n == 1 {
			kept = level
		} else if level != kept {
			t.Fatalf("%d of %d nodes are upgraded, and the region's level went from %d to %d", n-1, nodes, kept, level)
		}
		u.region[n-1].stop(t, promised)
		u.runs(n, u.next)
		if u.follows(n); n < nodes {
			mixed(n)
		}
	}
	return kept
}

// end stops everything, and wants equal books and no alarm about a peer.
func (u *upgrade) end() {
	t := u.t
	t.Helper()
	u.load.stop(t, time.Minute)
	u.drained()
	for _, p := range append(u.region[:], u.centre) {
		p.stop(t, promised)
	}
	suspects := regexp.MustCompile(`alarm=(heads_differ|raft_log_differs|ledger_diverged|ledger_healed|peer_refused|version_unfit) .*`)
	for _, p := range u.all {
		for _, raised := range suspects.FindAllString(p.output(), -1) {
			t.Errorf("%v: %s", p.cmd.Args, raised)
		}
	}
	if err := u.store.Close(); err != nil {
		t.Fatal(err)
	}
	for id, f := range findingsBy(t, u.next, 0, "--dir", u.dir, "--witness", u.witness) {
		if !f.OK || f.Checked == 0 && id != "V8" { // nobody took the centre away
			t.Errorf("%s: ok %v, checked %d: %s", id, f.OK, f.Checked, f.Detail)
		}
	}
}

// settles waits until traffic has gone on, a payment was taken, and the centre has what the
// region wrote until then.
func (u *upgrade) settles() {
	t := u.t
	t.Helper()
	u.goesOn(u.acks)
	u.paid++
	if status, err := deposit(u.url("/v1/deposits"), u.token, fmt.Sprintf("upgrade-%d", u.paid)); err != nil || status != http.StatusCreated {
		t.Errorf("deposit: %d, %v", status, err)
	}
	_, before := u.leader()
	eventually(t, 30*time.Second, func() error {
		if _, now := u.leader(); now.Acked <= before.Seq {
			return fmt.Errorf("the region had written %d entries, the centre has %d", before.Seq, now.Acked)
		}
		return nil
	})
}

// drained waits until the centre has all that the region wrote.
func (u *upgrade) drained() {
	u.t.Helper()
	eventually(u.t, 30*time.Second, func() error {
		if _, v := u.leader(); v.Acked < v.Seq {
			return fmt.Errorf("the region wrote %d entries, the centre has %d", v.Seq, v.Acked)
		}
		return nil
	})
}

func (u *upgrade) runs(n int, build string) {
	u.t.Helper()
	u.region[n-1] = startBuild(u.t, build, "edge", "--config", filepath.Join(u.dir, fmt.Sprintf("north-%d.yaml", n)))
	u.all = append(u.all, u.region[n-1])
}

// alike has the nodes audited until, of the sessions that are open, as many have usage that is
// not cut as is wanted. Each time ledger and state are the same on all nodes.
func (u *upgrade) alike(want func(open, uncut int) bool) {
	t := u.t
	t.Helper()
	eventually(t, 30*time.Second, func() error {
		var asked struct {
			AskedBy string
			AskedAt int64
		}
		n, _ := u.leader()
		if status, err := ask(t, http.MethodPost, u.node(n, "/v1/audit"), u.token, "", &asked); err != nil || status != http.StatusOK {
			return fmt.Errorf("audit: %d, %w", status, err)
		}
		var reports [nodes]verify.EdgeReport
		for i := range reports {
			eventually(t, 30*time.Second, func() error {
				r := &reports[i]
				*r = verify.EdgeReport{}
				status, err := ask(t, http.MethodGet, u.node(i+1, "/v1/audit"), u.token, "", r)
				if err == nil && (r.AskedBy != asked.AskedBy || r.AskedAt != asked.AskedAt) {
					err = fmt.Errorf("north-%d has not come to the audit: %d", i+1, status)
				}
				return err
			})
			if a, b := reports[0], reports[i]; a.Index != b.Index || a.Seq != b.Seq || a.Head != b.Head || a.StateHash != b.StateHash {
				t.Fatalf("at log index %d north-1 has entry %d, %x, and state %x; at %d north-%d has %d, %x, and %x",
					a.Index, a.Seq, a.Head, a.StateHash, b.Index, i+1, b.Seq, b.Head, b.StateHash)
			}
		}
		open, uncut := 0, 0
		for _, s := range reports[0].Sessions {
			if s.Open {
				open++
			}
			if s.Open && (s.In != s.CutIn || s.Out != s.CutOut) {
				uncut++
			}
		}
		if !want(open, uncut) {
			return fmt.Errorf("%d of %d open sessions have usage that is not cut", uncut, open)
		}
		return nil
	})
}

// follows waits until a node has applied what the leader has now: raft counts an entry a moment
// before the state has it, by which it knows who may ask.
func (u *upgrade) follows(n int) {
	u.t.Helper()
	_, lead := u.leader()
	eventually(u.t, 30*time.Second, func() error {
		v, err := u.view(n)
		if err == nil && v.Applied < lead.Applied {
			err = fmt.Errorf("north-%d has applied %d of %d", n, v.Applied, lead.Applied)
		}
		if err == nil {
			var status int
			if status, err = ask(u.t, http.MethodGet, u.node(n, "/v1/members"), u.token, "", nil); err == nil && status != http.StatusOK {
				err = fmt.Errorf("north-%d answers %d", n, status)
			}
		}
		return err
	})
}

// back starts a follower by the version of before, and upgrades it again.
func (u *upgrade) back() {
	t := u.t
	t.Helper()
	u.settles()
	lead, _ := u.leader()
	n := lead%nodes + 1
	u.region[n-1].stop(t, promised)
	u.runs(n, u.old)
	u.region[n-1].prints(t, "upgrade this node", 30*time.Second)
	u.settles()
	u.region[n-1].signal(9)
	u.region[n-1].wait(t, promised)
	u.all = u.all[:len(u.all)-1] // its alarm is wanted
	u.runs(n, u.next)
	u.follows(n)
	u.settles()
}

// level is the region's feature level, as a node has it.
func (u *upgrade) level(n int) uint64 {
	u.t.Helper()
	var m struct{ Level uint64 }
	if status, err := ask(u.t, http.MethodGet, u.node(n, "/v1/members"), u.token, "", &m); err != nil || status != http.StatusOK {
		u.t.Fatalf("members: %d, %v", status, err)
	}
	return m.Level
}

func (u *upgrade) node(n int, path string) string {
	return fmt.Sprintf("http://%s.1.%d:8090%s", u.net, n, path)
}

// cut has all sessions cut.
func (u *upgrade) cut(n int) (status int) {
	u.t.Helper()
	status, err := ask(u.t, http.MethodPost, u.node(n, "/v1/cut"), u.token, "", nil)
	if err != nil {
		u.t.Fatal(err)
	}
	return status
}

// reaches waits until all nodes have a feature level.
func (u *upgrade) reaches(want uint64) {
	u.t.Helper()
	eventually(u.t, 30*time.Second, func() error {
		for n := 1; n <= nodes; n++ { // a follower hears of it a moment after the leader
			if level := u.level(n); level != want {
				return fmt.Errorf("the region's level is %d for north-%d, not %d", level, n, want)
			}
		}
		return nil
	})
}
