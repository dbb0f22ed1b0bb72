//go:build upgrade

package acceptance

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/web/webtest"
)

// demoPatience is how long a whole demo may take on a busy machine.
const demoPatience = 20 * time.Minute

func earlierBuild(t *testing.T) string {
	t.Helper()
	if *earlier == "" {
		t.Fatal("-from names no earlier build: run make test-upgrade")
	}
	return *earlier
}

// useEarlierBuild makes the earlier build the host's meridian, and billing its directory.
func (h *host) useEarlierBuild() {
	h.t.Helper()
	h.run("mkdir earlier && ln -s '" + earlierBuild(h.t) + "' earlier/meridian")
	h.env = "export MERIDIAN_DIR=billing PATH=$PWD/earlier:$PATH"
}

// TestReopenDemo opens the directory of an earlier build's demo. The API returns what it did, the scenario passes
// again, and the demo ends at a working console.
func TestReopenDemo(t *testing.T) {
	t.Parallel()
	const subscribers = 60
	old, net, dir := earlierBuild(t), network(113), t.TempDir()
	base := "http://" + net + ".0.1:8080"
	demo := func(build string, flags ...string) *process {
		args := []string{"demo", "--dir", dir, "--network", net, "--subscribers", fmt.Sprint(subscribers)}
		return startBuild(t, build, append(args, flags...)...)
	}
	serve := func(build string, flags ...string) *process {
		p := demo(build, flags...)
		p.prints(t, "The system goes on running", demoPatience)
		return p
	}
	story, idle := []string{"--phase-seconds", "2", "--sessions", "24"}, []string{"--no-story", "--no-showcase"}

	// The scenario of a release can fail on timing. Its directory must open all the same.
	first := demo(old, append(story, "--once")...)
	t.Logf("the earlier demo ended with status %d", first.wait(t, demoPatience))
	if !strings.Contains(first.output(), "drained: ") {
		t.Fatal("the earlier demo did not reach its last phase")
	}
	help := startBuild(t, old, "demo", "--help")
	help.wait(t, patience)
	oldIdle, covers := idle[:1], []string{"accounts/acc000001", "accounts/family-.*/statement", "subscriptions/sub.*"}
	if strings.Contains(help.output(), "--no-showcase") {
		serve(old, "--no-story").stop(t, demoPatience) // adds the sample data
		oldIdle, covers = idle, append(covers, "invoices/[^/]+", "tickets/[-0-9a-f]+", "voucher-batches/1", "branches/lakeside")
	}

	ids := map[string][]string{}
	for n := 1; n <= subscribers; n += 2 {
		ids["/v1/accounts"] = append(ids["/v1/accounts"], fmt.Sprintf("acc%06d", n))
		ids["/v1/subscriptions"] = append(ids["/v1/subscriptions"], fmt.Sprintf("sub%06d", n))
	}
	if run := regexp.MustCompile(`parent-(\w+)`).FindStringSubmatch(first.output()); run != nil {
		ids["/v1/accounts"] = append(ids["/v1/accounts"], "family-"+run[1])
	}
	api := testkit.NewClient(t, base, readFile(t, dir, "keys", "admin.token"))
	p := serve(old, oldIdle...)
	before := settledSnapshot(t, api, ids)
	before.requireCovers(t, covers...)
	p.stop(t, demoPatience)

	p = serve(binary, idle...)
	before.requireKept(t, api)
	p.stop(t, demoPatience)

	p = serve(binary, story...)
	p.prints(t, "  password ", patience)
	_, password, _ := strings.Cut(p.output(), "  password ")
	awaitShowcase(t, base, readFile(t, dir, "keys", "admin.token"))
	b := webtest.New(t, base)
	b.Open("/console/")
	b.Fill("Login", "admin")
	b.Fill("Password", strings.Fields(password)[0])
	b.Click("Sign in")
	b.Open("/console/search?q=bramley+james")
	b.See("James Bramley")
	b.Open("/console/customers/cus000001")
	b.See("user000001")
	b.Close()
	p.stop(t, demoPatience) // its status is 0 only if every check of the scenario passed
	findings(t, 0, "--dir", dir)
}
