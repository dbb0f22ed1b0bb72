package install

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/config"
	"meridian/replication/identity"
)

// The node of each further region of a sandbox has the first node's ports plus a multiple of portStep.
const (
	portStep     = 100
	maxPortShift = 200 * portStep
)

// LocalNodes returns the directories of the enrolled nodes that d runs: d itself, and in a sandbox one for each
// further region.
func (d *Dir) LocalNodes() ([]*Dir, error) {
	var nodes []*Dir
	if d.Node != nil {
		nodes = append(nodes, d)
	}
	if !d.Sandbox {
		return nodes, nil
	}
	entries, err := os.ReadDir(d.path(regionsDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		node, err := Load(filepath.Join(d.path(regionsDir), e.Name()))
		if err != nil {
			return nil, err
		}
		if node.Node != nil {
			nodes = append(nodes, node)
		}
	}
	return nodes, nil
}

// inStore runs one transaction in the running embedded database.
func (d *Dir) inStore(ctx context.Context, do func(context.Context, *cockroach.DB, store.Tx) error) error {
	url, err := d.StoreURL()
	if err != nil {
		return err
	}
	db, err := cockroach.Open(ctx, url, cockroach.DefaultConfig())
	if err != nil {
		return err
	}
	defer db.Close()
	return db.Do(ctx, "sandbox.nodes", func(ctx context.Context, tx store.Tx) error { return do(ctx, db, tx) })
}

// openRegions lists the regions that are not closed, by name.
func (d *Dir) openRegions(ctx context.Context) (names []string, err error) {
	var all []regions.Region
	err = d.inStore(ctx, func(ctx context.Context, db *cockroach.DB, tx store.Tx) (err error) {
		all, err = db.Regions(tx).List(ctx)
		return err
	})
	for i := range all {
		if !all[i].Revoked {
			names = append(names, all[i].Name)
		}
	}
	return names, err
}

// enrolAlone makes node the only node of a region. It writes the invitation to the database, because the API of a
// sandbox issues none.
func (d *Dir) enrolAlone(ctx context.Context, centre *config.Central, node *Dir, region string) error {
	ca, err := identity.LoadCA(d.path(caDir))
	if err != nil {
		return err
	}
	secret, digits := enrolment.NewSecret()
	hash, err := hex.DecodeString(digits)
	if err != nil {
		return err
	}
	err = d.inStore(ctx, func(ctx context.Context, db *cockroach.DB, tx store.Tx) error {
		return db.Enrolment(tx).PutInvitation(ctx, enrolment.Invitation{Hash: hash, Region: region,
			Replaces: enrolment.ReplaceAll, InvitedBy: "system", ExpiresAt: time.Now().Add(enrolment.InvitationTTL)})
	})
	if err != nil {
		return err
	}
	token := enrolment.Token{
		Region: region, Address: centre.Enrolment.Listen, Authority: identity.Fingerprint(ca.DER()), Secret: secret,
	}
	return node.enrol(ctx, token)
}

// enrolSandboxNode enrols a sandbox's first node: in the main region, unless a backup has brought only others.
func (d *Dir) enrolSandboxNode(ctx context.Context, centre config.Central) error {
	open, err := d.openRegions(ctx)
	switch {
	case err != nil:
		return err
	case len(open) == 0:
		client, err := d.adminClient(centre)
		if err != nil {
			return err
		}
		defer client.Close()
		if err := client.CreateRegion(ctx, rand.Text(), mainRegion); err != nil {
			return fmt.Errorf("create region %s: %w", mainRegion, err)
		}
	case !slices.Contains(open, mainRegion):
		return d.enrolAlone(ctx, &centre, d, open[0])
	}
	return d.enrolAlone(ctx, &centre, d, mainRegion)
}

// startOtherRegions runs one node for each further open region of a sandbox, and enrols those that are missing.
func (s *supervisor) startOtherRegions(ctx context.Context) error {
	centre, err := s.centreSettings()
	if err != nil {
		return err
	}
	open, err := s.openRegions(ctx)
	if err != nil {
		return err
	}
	for _, region := range open {
		if region == s.Node.Region {
			continue
		}
		node, err := s.regionNode(ctx, &centre, region)
		if err != nil {
			return fmt.Errorf("prepare the node of region %s: %w", region, err)
		}
		other := &supervisor{Dir: node, log: s.log.With("region", region), binary: s.binary}
		s.stops = append(s.stops, other.stop)
		if err := other.start(ctx); err != nil {
			return fmt.Errorf("start the node of region %s: %w", region, err)
		}
		last := &s.serving
		for last.Next != nil {
			last = last.Next
		}
		last.Next = new(other.serving)
	}
	return nil
}

// regionNode returns the directory of a further region's node, ready to start.
func (d *Dir) regionNode(ctx context.Context, centre *config.Central, region string) (*Dir, error) {
	name := filepath.Join(regionsDir, region)
	node, err := Load(d.path(name))
	if err != nil {
		return nil, err
	}
	if node.Node == nil {
		o, err := d.freePorts(ctx)
		if err != nil {
			return nil, err
		}
		node.state = state{Kind: Node, Options: o, Sandbox: true, Policy: d.Policy}
		node.clock = filepath.Join("..", "..", clockFile)
		return node, d.enrolAlone(ctx, centre, node, region)
	}
	// The node follows a change of --host or --radius, and its certificate may have expired while it was stopped.
	cfg, err := config.ReadEdge(node.path(nodeConfig), nil)
	if err != nil {
		return nil, err
	}
	o := d.shifted(node.Options.PortShift)
	applyToNode(&cfg, node.Options, o)
	cfg.Centre, node.Options, node.Node.Enrolment = []string{centre.Link}, o, centre.Enrolment.Listen
	err = d.certify(identity.Node(region, node.Node.Name), filepath.Join(name, nodeKeyFile), filepath.Join(name, nodeCertFile),
		time.Now().Add(centre.Enrolment.Validity), o.Host)
	return node, errors.Join(err, node.write(nodeConfig, cfg.Describe()), node.writeClient(), node.save())
}

// shifted returns the options of a node whose ports are those of d plus shift.
func (d *Dir) shifted(shift int) Options {
	auth := netip.MustParseAddrPort(d.Options.RADIUS)
	port := (int(auth.Port()) + shift) % math.MaxUint16
	return Options{Host: d.Options.Host, RADIUS: hostPort(auth.Addr().String(), port), PortShift: shift}
}

// freePorts returns the options for a new node, with ports that no other node or program has.
func (d *Dir) freePorts(ctx context.Context) (o Options, err error) {
	nodes, err := d.LocalNodes()
	if err != nil {
		return o, err
	}
	for shift := portStep; shift <= maxPortShift; shift += portStep {
		if slices.ContainsFunc(nodes, func(n *Dir) bool { return n.Options.PortShift == shift }) {
			continue
		}
		o = d.shifted(shift)
		if err = checkFree(ctx, o.listeners(Node)); err == nil {
			return o, nil
		}
	}
	return o, errors.Join(errors.New("no ports are free for another node: choose another --host"), err)
}
