//go:build release

package acceptance

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
)

// TestReleaseAnsible runs the playbook under RADIUS traffic: an upgrade with the level held, a run that must stop at a
// region which cannot spare a node, and the way back. With -from it starts at that release. The test stands in for dpkg
// and systemd.
func TestReleaseAnsible(t *testing.T) {
	u := beginUpgrade(t, network(4), cmp.Or(*earlier, binary), binary)
	p := newPlaybook(u)
	lead, _ := u.leader()
	held := u.level(lead)
	hold, back := fmt.Sprint("meridian_hold_level=", held), fmt.Sprint("meridian_back_to_level=", held)
	region := []string{"north-1", "north-2", "north-3"}

	p.run(u.next, hold, "", append([]string{"centre"}, region...))
	heldAt := held % command.Level // 0 if this build has no higher level
	u.lists(reportsAll(held, heldAt))
	if !strings.Contains(readFile(t, u.dir, "north-2.yaml"), fmt.Sprint("\nhold_level: ", held)) {
		t.Error("the playbook has not set the hold")
	}
	p.run(u.old, fmt.Sprint("meridian_back_to_level=", held-1), "failed_when_result", nil)
	p.run(u.old, back, "", region)
	u.reaches(held)
	u.settles()
	u.alike(someUncut)

	u.region[2].stop(t, promised)
	p.run(u.old, back+" meridian_wait=2", "north-3 does not respond", nil)
	u.runs(3, u.old)
	u.follows(3)
	u.settles()

	u.end()
	lines := strings.Split(u.load.output(), "\n")
	total := lines[len(lines)-1]
	if !regexp.MustCompile(`auth [1-9]\d* ok \d+ rejected 0 timed out  acct [1-9]\d* acked 0 given up`).MatchString(total) {
		t.Errorf("requests were lost: %s", total)
	}
	t.Log(total)
}

// playbook runs deploy/ansible/upgrade.yml against the processes of an upgrade.
type playbook struct {
	*upgrade
	work     string
	restarts chan string // the hosts that are to restart
	done     chan struct{}
}

func newPlaybook(u *upgrade) *playbook {
	p := &playbook{u, u.t.TempDir(), make(chan string), make(chan struct{})}
	manager := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case p.restarts <- r.URL.Path[1:]:
		case <-u.t.Context().Done():
		}
		select {
		case <-p.done:
		case <-u.t.Context().Done():
		}
	}))
	u.t.Cleanup(manager.Close)
	type object = map[string]any
	hosts := object{}
	for n := 1; n <= nodes; n++ {
		hosts[fmt.Sprint("north-", n)] = object{"meridian_region": "north", "meridian_url": u.node(n, "")}
	}
	inventory, _ := json.Marshal(object{
		"centre": object{"hosts": object{"centre-1": object{"meridian_url": u.url("")}}},
		"nodes":  object{"hosts": hosts},
		"all": object{"vars": object{
			"ansible_connection": "local", "ansible_become": false, "ansible_python_interpreter": "/usr/bin/python3",
			"meridian_program":     binary,
			"meridian_node_config": u.dir + "/{{ inventory_hostname }}.yaml",
			"meridian_install":     "install -m 0755 package " + p.work + "/{{ inventory_hostname }}",
			"meridian_restart": `/usr/bin/python3 -c "import urllib.request as r; ` +
				`r.build_opener(r.ProxyHandler({})).open('` + manager.URL + `/{{ inventory_hostname }}')"`,
		}},
	})
	if err := os.WriteFile(filepath.Join(p.work, "inventory.json"), inventory, 0o600); err != nil {
		u.t.Fatal(err)
	}
	return p
}

// run requires the hosts to restart in an order. If failure is set, the playbook must fail with that text.
func (p *playbook) run(program, variables, failure string, want []string) {
	t := p.t
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "ansible-playbook", "-i", filepath.Join(p.work, "inventory.json"),
		"../../../deploy/ansible/upgrade.yml", "-e", "meridian_package="+program+" "+variables)
	cmd.Env = append(os.Environ(), "LC_ALL=C.UTF-8", "ANSIBLE_HOME="+p.work, "ANSIBLE_REMOTE_TMP="+p.work+"/tmp",
		"MERIDIAN_TOKEN_FILE="+filepath.Join(p.dir, "keys", "admin.token"))
	cmd.WaitDelay = time.Second
	var out []byte
	ended := make(chan error, 1)
	go func() {
		var err error
		out, err = cmd.CombinedOutput()
		ended <- err
	}()
	var restarted []string
	for {
		select {
		case host := <-p.restarts:
			restarted = append(restarted, p.restart(host))
			p.done <- struct{}{}
		case err := <-ended:
			if (err != nil) != (failure != "") || !strings.Contains(string(out), failure) || !slices.Equal(restarted, want) {
				t.Fatalf("%s: %v; restarted %v, want %v and the failure %q\n%s", variables, err, restarted, want, failure, out)
			}
			return
		}
	}
}

// restart starts the program that the playbook has installed. Like systemctl, it does not wait until a node is ready.
func (p *playbook) restart(host string) (name string) {
	installed := filepath.Join(p.work, host)
	n, err := strconv.Atoi(strings.TrimPrefix(host, "north-"))
	if err != nil {
		p.centre.stop(p.t, promised)
		p.startCentreOf(installed)
		return "centre"
	}
	if lead, _ := p.leader(); lead == n {
		p.t.Errorf("%s is restarted while it leads", host)
	}
	p.region[n-1].stop(p.t, promised)
	p.runs(n, installed)
	return host
}
