package acceptance

import (
	"fmt"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"meridian/edge"
)

// TestRebuildALostRegion follows docs/admin/lost-region.md. All three nodes are lost with a charge that the centre never
// got. New nodes take their addresses, a prepaid line is served at once, and an old disk is settled afterwards.
func TestRebuildALostRegion(t *testing.T) {
	t.Parallel()
	plug := newLAN(t)
	centre := plug(newHost(t), "192.0.2.1")
	centre.write("database.url", ownDatabase(t))
	centre.env = "export MERIDIAN_DIR=centre"
	centre.run("meridian init --dir centre --host 192.0.2.1 --store-url-file database.url")
	up := centre.serve("meridian up --dir centre")
	var hosts []*host
	for n := 1; n <= 3; n++ {
		hosts = append(hosts, plug(newHost(t), fmt.Sprint("192.0.2.1", n)))
	}
	join := func(invitations []string) (nodes []*process) {
		for i, h := range hosts {
			h.write("invitation", invitations[len(invitations)-1-i]) // any order will do
			h.run("meridian join --dir node --no-start < invitation")
		}
		for _, h := range hosts {
			nodes = append(nodes, h.start("meridian up --dir node"))
		}
		for _, p := range nodes {
			p.prints(t, "Meridian is ready", patience)
		}
		return nodes
	}
	nodes := join(strings.Fields(centre.run("for n in 1 2 3; do meridian ctl region invite north; done")))
	centre.run(`meridian catalog example starter > starter.yaml; meridian ctl catalog publish starter.yaml
		printf 'name,login,password,offering,balance\nAnna,anna,anna-password,starter,10\nBen,ben,ben-password,starter,10\n' |
			meridian ctl import subscribers -
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 192.0.2.1 --vendor generic
		(umask 077; echo the-token-of-the-second-admin-of-this-test > second.token)
		meridian ctl api POST /v1/users --data '{"login":"second","role":"admin","token":"'$(cat second.token)'"}'`)
	const asSecond = " --token-file second.token"
	send := func(login, attributes, to string) {
		centre.run(fmt.Sprintf("echo 'User-Name=%s, NAS-Port=2, %s' | radclient -r 20 -t 2 192.0.2.11:%s my-radius-secret",
			login, attributes, to))
	}
	report := func(login, status string, seconds, bytes int) {
		send(login, fmt.Sprintf("Acct-Session-Id=%s, Acct-Status-Type=%s, Acct-Session-Time=%d, Acct-Output-Octets=%d",
			login, status, seconds, bytes), "1813 acct")
	}
	centre.session("anna", "192.0.2.11", "a1")
	report("ben", "Start", 0, 0)
	report("ben", "Interim-Update", 10, 10_000_000)
	centre.run("meridian ctl api POST /v1/cut --url https://192.0.2.11:8090")
	centre.statementIs("ben", "0.10", "9.90")
	centre.statementIs("anna", "0.10", "9.90")
	blocks := regexp.MustCompile("```sh\n +(.*)").FindAllStringSubmatch(readFile(t, "../../..", "docs/admin/lost-region.md"), -1)
	step := func(n int) string { return blocks[n][1] }
	centre.refuses(step(0), "the region is not lost")

	up.stop(t, patience)
	centre.session("anna", "192.0.2.12", "a2")
	for _, p := range nodes {
		p.signal(syscall.SIGTERM)
	}
	for i, p := range nodes {
		p.wait(t, patience)
		hosts[i].run("mv node found")
	}
	centre.serve("meridian up --dir centre")

	rebuild := centre.start(step(0))
	rebuild.prints(t, "meridian ctl proposal approve", patience)
	centre.run(regexp.MustCompile(`meridian ctl proposal approve \S+`).FindString(rebuild.output()) + asSecond)
	if code := rebuild.wait(t, patience); code != 0 {
		t.Fatalf("the rebuild ended with status %d:\n%s", code, rebuild.output())
	}
	var again struct{ Invitations []string }
	if err := centre.decode(step(0), &again); err != nil || len(again.Invitations) != 3 {
		t.Fatalf("the repeated command printed %d invitations: %v", len(again.Invitations), err)
	}
	join(again.Invitations)
	centre.votersAre("north-4", "north-5", "north-6")
	send("anna", "User-Password=anna-password", "1812 auth")
	report("anna", "Start", 0, 0)
	report("anna", "Stop", 10, 10_000_000)
	centre.statementIs("anna", "0.20", "9.80")

	report("ben", "Interim-Update", 900, 25_000_000)
	report("ben", "Stop", 901, 30_000_000)
	eventually(t, patience, func() error {
		var list edge.UnchargedList
		err := centre.decode("meridian ctl edge uncharged --url https://192.0.2.11:8090", &list)
		var bytes uint64
		for _, row := range list.Uncharged {
			if row.Reason == "old_epoch" {
				bytes += row.Out
			}
		}
		if err == nil && bytes != 20_000_000 {
			err = fmt.Errorf("the rows of ben's session have %d bytes, want the 20 MB that were not charged", bytes)
		}
		return err
	})
	centre.run("meridian verify --dir centre")

	centre.run(strings.ReplaceAll(step(1), "/mnt/found", hosts[1].dir+"/found"))
	var late struct {
		Last int
		Hash string
	}
	var proposed struct{ Proposal struct{ ID string } }
	if err := centre.decode(step(2), &late); err != nil {
		t.Fatal(err)
	}
	if err := centre.decode(strings.NewReplacer("SEQ", fmt.Sprint(late.Last), "HASH", late.Hash).Replace(step(3)), &proposed); err != nil {
		t.Fatal(err)
	}
	centre.run("meridian ctl proposal approve " + proposed.Proposal.ID + asSecond)
	centre.run(step(4))
	centre.statementIs("anna", "0.20", "9.80")
	if out := centre.run("meridian verify --dir centre"); !strings.Contains(out, "100000 written off for ended epochs") {
		t.Errorf("verify does not name the provider's loss of 0.10:\n%s", out)
	}
}
