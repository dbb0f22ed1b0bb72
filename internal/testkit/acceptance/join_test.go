package acceptance

import (
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"meridian/central/database/embedded"
	"meridian/edge"
)

// ownDatabase starts a PostgreSQL that Meridian does not manage. Its URL names a Unix
// socket, which works from any network namespace.
func ownDatabase(t *testing.T) string {
	t.Helper()
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer, cfg.NoSync = t.TempDir(), embedded.Postgres, true
	db, err := embedded.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	u, err := url.Parse(db.URL())
	if err != nil {
		t.Fatal(err)
	}
	u.Host, u.RawQuery = "", fmt.Sprintf("host=%s&port=%d", filepath.Join(cfg.Dir, "postgres", "data"), db.Port())
	return u.String()
}

func (h *host) votersAre(want ...string) {
	h.t.Helper()
	eventually(h.t, patience, func() error {
		var region edge.Membership
		if err := h.decode("meridian ctl edge members --url https://192.0.2.11:8090", &region); err != nil {
			return err
		}
		var got []string
		for _, m := range region.Members {
			if m.Voter && m.Answers {
				got = append(got, m.ID)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) || len(region.Members) != len(want) {
			return fmt.Errorf("the members are %+v, want %v", region.Members, want)
		}
		return nil
	})
}

// TestJoinThreeNodes follows docs/admin/deployment.md: eight commands build a centre and a
// region on four machines. Then a node is replaced, one is revoked and certified again, and one is removed.
func TestJoinThreeNodes(t *testing.T) {
	t.Parallel()
	blocks := shellBlocks(t, "docs/admin/deployment.md")
	setUp, invite, join, check, replace := strings.Split(blocks[0], "\n"), blocks[1], blocks[2]+" < invitation", blocks[3], blocks[4]
	plug := newLAN(t)
	centre := plug(newHost(t), "192.0.2.1")
	centre.write("database.url", ownDatabase(t))
	// Certificates are renewed after a tenth of their validity.
	centre.env = "export MERIDIAN_DIR=centre MERIDIAN_CENTRAL_ENROLMENT_CERTIFICATE_VALIDITY=2m"
	centre.run(setUp[0])
	up := centre.serve(setUp[1])

	var hosts []*host
	var nodes []*process
	for n := 1; n <= 3; n++ { // all at once, as a provisioning tool would
		h := plug(newHost(t), fmt.Sprint("192.0.2.1", n))
		h.write("invitation", centre.run(invite))
		h.run(join + " --no-start")
		hosts = append(hosts, h)
	}
	for _, h := range hosts {
		nodes = append(nodes, h.start(join))
	}
	for _, p := range nodes {
		p.prints(t, "Meridian is ready", patience)
	}
	centre.votersAre("north-1", "north-2", "north-3")

	centre.run(`meridian catalog example starter > starter.yaml; meridian ctl catalog publish starter.yaml
		printf 'name,login,password,offering,balance\nAnna,anna,anna-password,starter,10\n' | meridian ctl import subscribers -
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 192.0.2.1 --vendor generic`)
	centre.session("anna", "192.0.2.13", "s1")
	centre.statementIs("anna", "0.10", "9.90")
	centre.run("meridian ctl edge account --region north --login anna")
	centre.run(check)

	stranger := plug(newHost(t), "192.0.2.20")
	stranger.write("invitation", readFile(t, hosts[0].dir, "invitation"))
	stranger.refuses(join, "already used by node north-1")

	var before edge.Status
	eventually(t, patience, func() error {
		var now edge.Status
		if err := hosts[0].decode("meridian ctl edge status --dir node", &now); err != nil {
			return err
		}
		if before.Started.IsZero() {
			before = now
		}
		if !now.CertificateEnds.After(before.CertificateEnds) || !now.Started.Equal(before.Started) {
			return fmt.Errorf("the running node still uses the certificate that ends at %s", now.CertificateEnds)
		}
		return nil
	})

	// north-2 loses its disk, and a new node takes its address.
	nodes[1].stop(t, patience)
	hosts[1].run("rm -r node/data")
	hosts[1].refuses("meridian up --dir node", "--replace north-2")
	hosts[1].run("rm -r node")
	hosts[1].write("invitation", centre.run(replace))
	running := map[string]*process{"north-3": nodes[2], "north-4": hosts[1].serve(join)}
	centre.votersAre("north-1", "north-3", "north-4")

	// The founder restarts while the centre is down, and the region keeps charging.
	up.stop(t, patience)
	nodes[0].stop(t, patience)
	running["north-1"] = hosts[0].serve("meridian up --dir node")
	centre.session("anna", "192.0.2.12", "s2")
	centre.serve(setUp[1])
	centre.statementIs("anna", "0.20", "9.80")
	centre.run(check)

	revokeAndCertify(centre, map[string]*host{"north-1": hosts[0], "north-4": hosts[1], "north-3": hosts[2]}, running)
	centre.run(check)

	centre.run("meridian ctl edge remove north-3 --url https://192.0.2.11:8090")
	running["north-3"].prints(t, "the node is not a member of its region", patience)
}
