package acceptance

import (
	"fmt"
	"slices"
	"strings"

	"meridian/edge"
)

// linkIs waits until a wanted node holds the link of the only region, and returns its name.
func (h *host) linkIs(want func(node string) bool) (node string) {
	h.t.Helper()
	eventually(h.t, patience, func() error {
		var list struct {
			Regions []struct {
				Link struct {
					Connected bool
					Node      string
				}
			}
		}
		if err := h.decode("meridian ctl region list", &list); err != nil {
			return err
		}
		l := list.Regions[0].Link
		if node = l.Node; !l.Connected || !want(l.Node) {
			return fmt.Errorf("the link is %+v", l)
		}
		return nil
	})
	return node
}

// revokeAndCertify revokes the leader of TestJoinThreeNodes' region while it runs, and gives it a new
// certificate as the manual says.
func revokeAndCertify(centre *host, hosts map[string]*host, running map[string]*process) {
	t, addresses := centre.t, map[string]string{"north-1": "192.0.2.11", "north-4": "192.0.2.12", "north-3": "192.0.2.13"}
	revoked := centre.linkIs(func(string) bool { return true })
	centre.refuses("meridian ctl region revoke-certificate --region north --node north-9 --reason typo", "region nodes north")
	centre.run("meridian ctl region revoke-certificate --region north --reason stolen --node " + revoked)
	leader := centre.linkIs(func(node string) bool { return node != revoked })
	eventually(t, patience, func() error {
		var region edge.Membership
		if err := centre.decode("meridian ctl edge members --url https://"+addresses[leader]+":8090", &region); err != nil {
			return err
		}
		if slices.ContainsFunc(region.Members, func(m edge.Member) bool { return m.Answers == (m.ID == revoked) }) {
			return fmt.Errorf("%s is revoked, and the members are %+v", revoked, region.Members)
		}
		return nil
	})
	eventually(t, patience, func() error { // Raft's connections have ended too
		var status edge.Status
		if err := hosts[revoked].decode("meridian ctl edge status --dir node", &status); err != nil || status.Leader != "" {
			return fmt.Errorf("the revoked node follows %q: %w", status.Leader, err)
		}
		return nil
	})
	running[revoked].prints(t, "the node's certificate is revoked", patience)
	if nodes := centre.run("meridian ctl region nodes north"); strings.Count(nodes, "revoked_at") != 1 {
		t.Errorf("one node is revoked, and the list is %s", nodes)
	}

	running[revoked].stop(t, patience)
	centre.run(fmt.Sprintf("meridian certify --dir centre --region north --node %s --out %s/node/keys", revoked, hosts[revoked].dir))
	running[revoked] = hosts[revoked].serve("meridian up --dir node")
	centre.votersAre("north-1", "north-3", "north-4")
	eventually(t, patience, func() error {
		if nodes := centre.run("meridian ctl region nodes north"); strings.Contains(nodes, "revoked_at") {
			return fmt.Errorf("the new certificate was not renewed: %s", nodes)
		}
		return nil
	})
}
