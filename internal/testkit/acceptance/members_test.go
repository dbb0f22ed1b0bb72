package acceptance

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"
)

// TestMembersChangeByCtl has an operator shrink a region of five processes to one, grow it to five again
// and replace a node whose disk is lost, while NAS report. Every node is started by the same command line.
// Nothing that was acknowledged is lost, and the replicas are equal.
func TestMembersChangeByCtl(t *testing.T) {
	t.Parallel()
	net, dir := network(5), t.TempDir()
	setUp := start(t, "demo", "--once", "--no-story", "--dir", dir, "--network", net, "--subscribers", "100", "--nodes", "5")
	if code := setUp.wait(t, 2*time.Minute); code != 0 {
		t.Fatalf("set-up ended with status %d", code)
	}
	s := &stopped{t: t, net: net, dir: dir, witness: filepath.Join(dir, "witness.jsonl")}
	m := members{stopped: s, nodes: map[string]*process{}}
	m.run("north-1", "north-2", "north-3", "north-4", "north-5")
	m.want("north-1", "north-2", "north-3", "north-4", "north-5")
	load := start(t, "load", "--dir", dir, "--witness", s.witness, "--seconds", "0", "--sessions", "48")
	acks := &ackCounter{path: s.witness}

	for _, size := range [][]string{{"north-5", "north-4"}, {"north-3", "north-2"}} {
		for _, id := range size {
			m.ctl("remove", id)
			m.lose(id)
		}
		s.goesOn(acks)
	}
	m.want("north-1")
	for _, size := range [][]string{{"north-2", "north-3"}, {"north-4", "north-5"}} {
		m.run(size...)
		for _, id := range size {
			m.ctl("add", id)
		}
		s.goesOn(acks)
	}
	m.lose("north-3")
	replace := start(t, m.args("replace", "north-3", "north-3")...)
	replace.prints(t, "start it with an empty directory", time.Minute)
	m.run("north-3")
	if code := replace.wait(t, time.Minute); code != 0 {
		t.Fatalf("replace ended with status %d", code)
	}
	s.goesOn(acks)
	m.want("north-1", "north-2", "north-3", "north-4", "north-5")

	load.stop(t, time.Minute)
	for _, p := range m.nodes {
		p.stop(t, promised)
	}
	for id, f := range findings(t, 0, "--dir", dir, "--witness", s.witness) {
		if !f.OK || f.Checked == 0 && id == "V3" {
			t.Errorf("%s: ok %v, checked %d: %s", id, f.OK, f.Checked, f.Detail)
		}
	}
}

// members are the running nodes of a region, by name.
type members struct {
	*stopped
	nodes map[string]*process
}

func (m members) run(ids ...string) {
	for _, id := range ids {
		m.nodes[id] = start(m.t, "edge", "--config", filepath.Join(m.dir, id+".yaml"))
	}
}

// lose kills a node and takes its disk away.
func (m members) lose(id string) {
	m.t.Helper()
	m.nodes[id].signal(syscall.SIGKILL)
	m.nodes[id].wait(m.t, promised)
	if err := os.RemoveAll(filepath.Join(m.dir, "data", id)); err != nil {
		m.t.Fatal(err)
	}
}

func (m members) args(words ...string) []string {
	return slices.Concat([]string{"ctl", "edge"}, words, []string{"--url", fmt.Sprintf("http://%s.1.1:8090", m.net), "--token-file", filepath.Join(m.dir, "keys", "admin.token")})
}

func (m members) ctl(words ...string) {
	m.t.Helper()
	if code := start(m.t, m.args(words...)...).wait(m.t, 2*time.Minute); code != 0 {
		m.t.Fatalf("ctl edge %v ended with status %d", words, code)
	}
}

// want waits until these are the members, and all of them vote and answer.
func (m members) want(ids ...string) {
	m.t.Helper()
	eventually(m.t, 30*time.Second, func() error {
		out, err := exec.CommandContext(m.t.Context(), binary, m.args("members")...).Output()
		if err != nil {
			return err
		}
		var got struct {
			Members []struct {
				ID             string
				Voter, Answers bool
			}
		}
		if err := json.Unmarshal(out, &got); err != nil {
			return err
		}
		var voters []string
		for _, x := range got.Members {
			if x.Voter && x.Answers {
				voters = append(voters, x.ID)
			}
		}
		if slices.Sort(voters); len(got.Members) != len(ids) || !slices.Equal(voters, ids) {
			return fmt.Errorf("the members are %+v, not %v", got.Members, ids)
		}
		return nil
	})
}
