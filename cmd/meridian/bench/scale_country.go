package bench

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/local/plant"
	"meridian/cmd/meridian/local/traffic"
	"meridian/replication/identity"
)

const maxRegions = 100

// country adds regions of one node, and a second centre server, to a local cluster. Region 0 is the cluster's own.
type country struct {
	*plant.Plant
	regions []site
	servers []*apiclient.Client
	scripts []script // of the customers' names

	centres, nodes []*plant.Process // besides the cluster's own
}

// site is one region.
type site struct {
	name, config string
	node         *apiclient.Client
	nas          traffic.NAS
}

// openCountry configures the regions and starts the centre's servers. The caller must close the result, also after an error.
func openCountry(ctx context.Context, p *plant.Plant, regions int) (*country, error) {
	c := &country{Plant: p, servers: []*apiclient.Client{p.Centre}, scripts: scripts()}
	for n := range regions {
		if err := c.configureRegion(n); err != nil {
			return c, err
		}
	}
	if regions == 1 {
		return c, nil
	}
	if err := c.startServers(ctx); err != nil || p.State.Founded {
		return c, err
	}
	copied, err := p.Centre.OpenRegions(ctx)
	for _, r := range c.regions[1:] {
		if err == nil && !slices.Contains(copied, r.name) {
			err = p.Centre.CreateRegion(ctx, r.name, r.name)
		}
		if err != nil {
			return c, err
		}
		nas := apiclient.NAS{ID: r.nas.ID, Region: r.name, Address: r.nas.CoA.Addr().String(), Vendor: "generic",
			Secret: plant.Secret}
		if err := p.Centre.RegisterNAS(ctx, nas.ID, nas); err != nil {
			return c, err
		}
	}
	return c, nil
}

// regionName returns names of one length, as package multiply needs them.
func regionName(n int) string {
	if n == 0 {
		return plant.Region
	}
	return fmt.Sprintf("r%0*d", len(plant.Region)-1, n+1)
}

// moved turns an address that ends in .1 into that of the n-th host after it.
func moved(address string, n int) string {
	return strings.Replace(address, ".1:", fmt.Sprintf(".%d:", n+1), 1)
}

// configureRegion writes a node's configuration with the default policy. The regions link to the servers by turns.
func (c *country) configureRegion(n int) error {
	s, err := config.PeekEdge(c.NodeConfig(1), nil)
	if err != nil {
		return err
	}
	s.Policy, s.Centre = config.DefaultEdge().Policy, []string{moved(c.CentreLink(), n%2)}
	nas := c.Traffic().NAS[0]
	if n > 0 {
		s.Region = regionName(n)
		s.Node = s.Region + "-1"
		s.Dir, s.Identity.Cert, s.Identity.Key = "data/"+s.Node, "keys/"+s.Node+".crt", "keys/"+s.Node+".key"
		for _, address := range []*string{&s.RadiusAuth, &s.RadiusAcct, &s.HTTP, &s.Raft, &s.Forward, &s.Gossip, &s.SelfCare.HTTP} {
			*address = moved(*address, n)
		}
		s.Peers = []config.Peer{{ID: s.Node, Raft: s.Raft, Forward: s.Forward, Gossip: s.Gossip}}
		nas.ID, nas.CoA = "nas-"+s.Region, c.GatewayCoA(n)
		nas.Auth, nas.Acct = []netip.AddrPort{c.Auth(n + 1)}, []netip.AddrPort{c.Acct(n + 1)}
		if err := errors.Join(c.certify(s.Region, s.Node), os.MkdirAll(filepath.Join(c.Dir, s.Dir), 0o700)); err != nil {
			return err
		}
	}
	r := site{name: s.Region, config: filepath.Join(c.Dir, s.Node+".yaml"), node: apiclient.New(s.HTTP, c.Token), nas: nas}
	c.regions = append(c.regions, r)
	return config.Write(r.config, s)
}

func (c *country) certify(region, node string) error {
	ca, err := identity.LoadCA(filepath.Dir(c.AuthorityFile()))
	if err != nil {
		return err
	}
	bundle, err := ca.Issue(identity.Node(region, node), time.Now(), 365*24*time.Hour)
	if err != nil {
		return err
	}
	return bundle.Save(filepath.Join(c.Dir, "keys"), node)
}

// startServers restarts the first server with the regions' keys, and starts the second.
func (c *country) startServers(ctx context.Context) error {
	s, err := config.PeekCentral(c.CentreConfig(), nil)
	if err != nil {
		return err
	}
	for _, r := range c.regions {
		s.Rings[r.name] = s.Rings[plant.Region]
	}
	if err := errors.Join(config.Write(c.CentreConfig(), s), c.KillCentre(), c.StartCentre(ctx)); err != nil {
		return err
	}
	s.HTTP, s.Link, s.AuditCheckpointFile = moved(s.HTTP, 1), moved(s.Link, 1), ""
	configFile := filepath.Join(c.Dir, "centre-2.yaml")
	if err := config.Write(configFile, s); err != nil {
		return err
	}
	c.servers = append(c.servers, apiclient.New(s.HTTP, c.Token))
	if err := c.launch(&c.centres, "centre-2", "central", "--config", configFile); err != nil {
		return err
	}
	return c.until(ctx, func() (bool, error) { return c.servers[1].Ready(ctx) == nil, nil })
}

func (c *country) launch(list *[]*plant.Process, name string, args ...string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	process, err := plant.Launch(self, name, filepath.Join(c.Dir, "logs", name+".log"), args...)
	if err == nil {
		*list = append(*list, process)
	}
	return err
}

// startNodes returns when every region follows the centre.
func (c *country) startNodes(ctx context.Context) error {
	if err := c.StartNodes(); err != nil {
		return err
	}
	for _, r := range c.regions[1:] {
		if err := c.launch(&c.nodes, r.name, "edge", "--config", r.config, fmt.Sprint("--found=", !c.State.Founded)); err != nil {
			return err
		}
	}
	for _, r := range c.regions {
		if err := c.until(ctx, func() (bool, error) {
			_, refused := r.node.Members(ctx)
			return refused == nil, nil
		}); err != nil {
			return err
		}
	}
	return c.Founded()
}

// until waits for a condition, or for the end of a process. A slow question is asked less often.
func (c *country) until(ctx context.Context, reached func() (bool, error)) error {
	for {
		began := time.Now()
		done, err := reached()
		for _, process := range slices.Concat(c.centres, c.nodes) {
			if process.Exited() {
				return process.ExitError()
			}
		}
		if err = errors.Join(err, c.Ended(), ctx.Err()); done || err != nil {
			return err
		}
		time.Sleep(min(max(20*time.Since(began), 100*time.Millisecond), 5*time.Second))
	}
}

func (c *country) close() (err error) {
	for _, process := range slices.Concat(c.nodes, c.centres) {
		err = errors.Join(err, process.Stop(time.Minute))
	}
	return err
}
