//go:build release

package acceptance

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/edge"
	amounts "meridian/internal/pure/money"
	"meridian/ops/alarm"
)

// siteNode is a node's machine.
type siteNode struct {
	*host
	name, site, address, shared string
	lan                         *wanSite
	node, keepalived            *process
}

// threeSites is the installation of docs/admin/sites.md.
type threeSites struct {
	t              *testing.T
	wan            *wan
	page           string
	centre, router *host
	server         *process
	nodes          []*siteNode
	sessions       [siteLines]int
}

// command returns the first line of the manual that contains a text.
func (s *threeSites) command(text string) string {
	line := regexp.MustCompile(`(?m)^ +(meridian .*` + text + `.*)$`).FindStringSubmatch(s.page)
	if line == nil {
		s.t.Fatalf("the manual has no command with %q", text)
	}
	return line[1]
}

func (s *threeSites) join(lan *wanSite, site, address, shared string) *siteNode {
	n := &siteNode{
		host: lan.host(s.t, address), name: fmt.Sprint("north-", len(s.nodes)+1),
		site: site, address: address, shared: shared, lan: lan,
	}
	n.write("invitation", s.centre.run(s.command("region invite")))
	n.node = n.serve(s.command("--site "+site) + " < invitation")
	if shared != "" {
		_, conf, _ := strings.Cut(s.page, "```text\n")
		conf, _, _ = strings.Cut(conf, "```")
		n.write("keepalived.conf", strings.NewReplacer("198.51.100.11", address, "198.51.100.10", shared).Replace(conf))
		n.startKeepalived()
	}
	s.nodes = append(s.nodes, n)
	return n
}

func (n *siteNode) startKeepalived() {
	n.run("rm -f keepalived.pid vrrp.pid")
	n.keepalived = n.start("keepalived -nlGP -f $PWD/keepalived.conf -p $PWD/keepalived.pid -r $PWD/vrrp.pid")
}

func (n *siteNode) holdsAddress() bool { return strings.Contains(n.run("ip -o addr"), n.shared+"/") }

func (n *siteNode) status() (status edge.Status, err error) {
	err = n.decode("curl -fsk -m 5 https://"+n.address+":8090/status", &status)
	return status, err
}

// killGroup ends a process and its children as a power cut would.
func killGroup(p *process) {
	if p != nil {
		_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL) // it may have ended
		<-p.done
	}
}

// survivalIs waits for the verdict of ctl, followed by the sites that the region cannot lose.
func (s *threeSites) survivalIs(want ...string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		var list struct {
			Items []struct {
				Survives string
				Fatal    []string `json:"stops_without"`
			}
		}
		if err := s.centre.decode(s.command("region sites"), &list); err != nil {
			return err
		}
		if len(list.Items) != 1 || !slices.Equal(append([]string{list.Items[0].Survives}, list.Items[0].Fatal...), want) {
			return fmt.Errorf("the verdict is %+v, want %v", list.Items, want)
		}
		return nil
	})
}

// whole waits until every node is ready, and every site has its address.
func (s *threeSites) whole() {
	s.t.Helper()
	for _, n := range s.nodes {
		eventually(s.t, patience, func() error {
			if n.shared != "" && !n.holdsAddress() {
				return fmt.Errorf("%s lacks its site's address", n.name)
			}
			_, err := n.try("curl -fsk -m 5 https://" + n.address + ":8090/readyz")
			return err
		})
	}
	s.survivalIs("yes")
}

func (s *threeSites) lead(n *siteNode) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		_, err := s.centre.try("meridian ctl edge transfer " + n.name + " --url https://" + n.address + ":8090")
		return err
	})
}

func (s *threeSites) ownSiteLeads(askedAt *siteNode) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		status, err := askedAt.status()
		if err == nil && status.Leader != "north-1" && status.Leader != "north-2" {
			err = fmt.Errorf("the leader is %q", status.Leader)
		}
		return err
	})
}

// connect returns the servers that the console gives the router.
func (s *threeSites) connect() (servers []string) {
	var contact struct{ Servers []struct{ Address string } }
	if err := s.centre.decode("meridian ctl api GET /v1/network/nas/nas1", &contact); err != nil {
		s.t.Fatal(err)
	}
	for _, server := range contact.Servers {
		servers = append(servers, server.Address)
	}
	return servers
}

// during runs a fault under traffic. The lines must be served while it lasts, and after it.
func (s *threeSites) during(what string, servers []string, fault, repair func()) {
	traffic := dial(s.router, servers)
	traffic.goesOn()
	fault()
	traffic.goesOn()
	repair()
	traffic.goesOn()
	traffic.stop()
	for line, n := range traffic.counts() {
		s.sessions[line] += n
	}
	s.t.Logf("%s: no login was accepted for %s, and the slowest request took %s", what,
		traffic.pause.Round(10*time.Millisecond), traffic.slowest.Round(10*time.Millisecond))
}

// lose kills a site, and later cuts it off. Each time it has the leader, and is the router's first server.
func (s *threeSites) lose(n *siteNode, servers []string) {
	first := slices.IndexFunc(servers, func(a string) bool { return a == n.shared || a == n.address })
	servers = slices.Concat(servers[first:], servers[:first])
	what := fmt.Sprintf("%s apart, %s", s.wan.roundTrip, n.site)
	s.during(what+" killed", servers, func() {
		s.lead(n)
		s.wan.change(func() { n.lan.dark = true })
		killGroup(n.node)
		killGroup(n.keepalived)
		if n.site == "centre" {
			killGroup(s.server)
		}
	}, func() {
		if n.site != "centre" {
			others := slices.DeleteFunc([]string{"no", "centre", "east", "west"}, func(site string) bool { return site == n.site })
			s.survivalIs(others...)
			if got := s.connect(); len(got) != len(servers) || slices.Contains(got, "") {
				s.t.Errorf("without %s, the console lists %q", n.site, got)
			}
		}
		s.wan.change(func() { n.lan.dark = false })
		if n.site == "centre" {
			s.server = s.centre.serve("meridian up --dir centre")
		} else {
			n.startKeepalived()
		}
		n.node = n.serve("meridian up --dir node")
		s.whole()
	})
	s.during(what+" cut off", servers, func() {
		s.lead(n)
		s.wan.change(func() { n.lan.cut = true })
	}, func() {
		s.wan.change(func() { n.lan.cut = false })
		s.whole()
	})
}

func (s *threeSites) packetLossIsAnAlarm(n *siteNode, servers []string) {
	raised := func() error {
		status, err := n.status()
		if err == nil && !slices.ContainsFunc(status.Alarms, func(a alarm.Alarm) bool { return a.Name == "packets_lost" }) {
			err = fmt.Errorf("the alarms are %+v", status.Alarms)
		}
		return err
	}
	if raised() == nil {
		s.t.Error("the alarm is raised before any packet is lost")
	}
	s.during("the leader loses 3% of its packets", servers, func() {
		s.lead(n)
		s.wan.change(func() { n.lan.loss = 0.03 })
		eventually(s.t, patience, raised)
	}, func() { s.wan.change(func() { n.lan.loss = 0 }) })
}

// addressMoves gives the east a second node, stops the one that has the site's address, and removes it.
func (s *threeSites) addressMoves() {
	old := s.nodes[0]
	next := s.join(old.lan, "east", "198.51.100.12", old.shared)
	s.survivalIs("no", "east")
	if !old.holdsAddress() {
		old, next = next, old
	}
	s.during("the node with the site's address stopped", []string{old.shared}, func() { killGroup(old.node) }, func() {})
	if old.holdsAddress() || !next.holdsAddress() {
		s.t.Error("the site's address has not moved")
	}
	s.centre.run("meridian ctl edge remove " + old.name + " --region north")
	s.survivalIs("yes")
	var list struct {
		Items []struct {
			Name    string
			Removed bool
		}
	}
	if err := s.centre.decode("meridian ctl region nodes north", &list); err != nil || len(list.Items) != 4 {
		s.t.Fatalf("the nodes are %+v: %v", list.Items, err)
	}
	for _, n := range list.Items {
		if n.Removed != (n.Name == old.name) {
			s.t.Errorf("%s was removed, and the list has %+v", old.name, n)
		}
	}
}

// newAddress follows "Moving or removing a node" in docs/admin/deployment.md. The site's address is now a routed one.
func (s *threeSites) newAddress(old *siteNode) {
	const address = "203.0.113.12"
	s.centre.run("meridian ctl edge prepare-stop --url https://" + old.address + ":8090")
	old.node.stop(s.t, patience)
	old.keepalived.stop(s.t, patience)
	old.run(fmt.Sprintf("mv node old; ip addr flush dev eth0; ip addr add %s/24 dev eth0; ip route add default via %s",
		address, old.lan.gateway()))
	old.write("invitation", s.centre.run("meridian ctl region invite north --replace "+old.name))
	old.serve(s.command("--site "+old.site) + " < invitation")
	old.run("ip addr add " + old.shared + "/32 dev lo")
	old.lan.router.run("ip route add " + old.shared + "/32 via " + address)
	s.survivalIs("yes")
	eventually(s.t, patience, func() error {
		if got := s.connect(); !slices.Contains(got, address) || slices.Contains(got, old.address) {
			return fmt.Errorf("the console lists %q", got)
		}
		return nil
	})
	s.during("only the routed address is asked", []string{old.shared}, func() {}, func() {})
}

// TestReleaseThreeSites follows docs/admin/sites.md, and loses each site in turn under traffic, with round trips of
// 20 and 80 ms. No login is rejected, and every acknowledged session is charged once.
func TestReleaseThreeSites(t *testing.T) {
	w := &wan{t: t, roundTrip: 20 * time.Millisecond}
	s := &threeSites{t: t, wan: w, page: readFile(t, "../../..", "docs/admin/sites.md")}
	head := w.site("192.0.2.0/24", false)
	s.centre, s.router = head.host(t, "192.0.2.1"), w.site("10.0.0.0/24", true).host(t, "10.0.0.1")
	s.centre.write("database.url", ownDatabase(t))
	s.centre.env = "export MERIDIAN_DIR=centre"
	setUp := strings.Split(shellBlocks(t, "docs/admin/deployment.md")[0], "\n")
	s.centre.run(setUp[0])
	s.server = s.centre.serve(setUp[1])

	east := s.join(w.site("198.51.100.0/24", false), "east", "198.51.100.11", "198.51.100.10")
	s.survivalIs("no", "east")
	s.join(w.site("203.0.113.0/24", false), "west", "203.0.113.11", "203.0.113.10")
	beside := s.join(head, "centre", "192.0.2.11", "")
	s.whole()
	const verdict = "sites of north: it survives the loss of any one of centre, east, west"
	if out, _ := s.centre.try("meridian doctor --dir centre"); !strings.Contains(out, verdict) { // the test's database does not sync
		t.Errorf("doctor says:\n%s", out)
	}
	s.lead(beside)
	s.ownSiteLeads(beside)

	lines := "name,login,password,offering,balance\n"
	for line := range siteLines {
		lines += fmt.Sprintf("Line,line%d,line-password,starter,100\n", line)
	}
	s.centre.write("lines.csv", lines)
	s.centre.run(`meridian catalog example starter > starter.yaml; meridian ctl catalog publish starter.yaml
		meridian ctl import subscribers lines.csv
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 10.0.0.1 --vendor generic`)
	servers := s.connect()
	if want := []string{"198.51.100.10", "203.0.113.10", "198.51.100.11", "203.0.113.11", "192.0.2.11"}; !slices.Equal(servers, want) {
		t.Fatalf("the console lists %q, want %q", servers, want)
	}

	s.packetLossIsAnAlarm(east, servers)
	for _, apart := range []time.Duration{20 * time.Millisecond, 80 * time.Millisecond} {
		w.change(func() { w.roundTrip = apart })
		for _, n := range s.nodes {
			s.lose(n, servers)
		}
	}
	s.addressMoves()
	s.newAddress(s.nodes[1])

	for line, sessions := range s.sessions {
		eventually(t, patience, func() error {
			got, err := s.centre.usedBy(fmt.Sprint("line", line))
			if want := amounts.Amount(sessions) * amounts.Micro / 100; err == nil && got != want {
				err = fmt.Errorf("line%d was charged %v for %d sessions, want %v", line, got, sessions, want)
			}
			return err
		})
	}
	s.centre.run("meridian verify --dir centre")
}
