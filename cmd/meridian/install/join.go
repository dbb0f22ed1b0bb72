package install

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/regions/enrolment"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/config"
	"meridian/edge"
	"meridian/replication/identity"
)

// mainRegion is the region of a single-machine installation.
const mainRegion = "main"

// Invite asks the centre for an invitation and returns it as a token.
func Invite(ctx context.Context, client *apiclient.Client, region, replaces string) (enrolment.Token, enrolment.Invited, error) {
	var invited enrolment.Invited
	secret, hash := enrolment.NewSecret()
	response, err := client.Send(ctx, "/v1/regions/invite", rand.Text(), map[string]string{"region": region, "replaces": replaces, "secret_sha256": hash})
	if err == nil {
		err = json.Unmarshal([]byte(response), &invited)
	}
	return enrolment.Token{Region: region, Address: invited.Address, Authority: invited.Authority, Secret: secret}, invited, err
}

// Join redeems a token, and writes the keys and configuration of the node or the centre server that it invites.
func (d *Dir) Join(ctx context.Context, o Options, token enrolment.Token) error {
	if o.Host == "" {
		// A UDP socket sends nothing; it only shows which address the route would use.
		route, err := (&net.Dialer{}).DialContext(ctx, "udp", token.Address)
		if err != nil {
			return exitcode.Missing("cannot reach the centre at %s: %w", token.Address, err)
		}
		o.Host, _, _ = net.SplitHostPort(route.LocalAddr().String())
		_ = route.Close()
	}
	if token.Region == enrolment.CentreServer {
		return d.joinCentre(ctx, o, token)
	}
	if o.API != "" || o.Advertise != "" {
		return exitcode.Misuse("this invitation is for a node: give --api and --advertise on a centre server")
	}
	o = o.withDefaults(Node)
	if err := o.checkSite(); err != nil {
		return err
	}
	if err := checkFree(ctx, o.listeners(Node)); err != nil {
		return err
	}
	d.state = state{Kind: Node, Options: o}
	if err := d.save(); err != nil {
		return err
	}
	return d.enrol(ctx, token)
}

// enrolLocalNode makes this machine the first node of the main region, by the same
// protocol as any other node.
func (d *Dir) enrolLocalNode(ctx context.Context, centre config.Central) error {
	client, err := d.adminClient(centre)
	if err != nil {
		return err
	}
	defer client.Close()
	token, _, err := Invite(ctx, client, mainRegion, "")
	if err != nil {
		return fmt.Errorf("create region %s: %w", mainRegion, err)
	}
	// An interrupted first run may have enrolled a node that never started.
	nodes, err := EnrolledNodes(ctx, client, mainRegion)
	if n := len(nodes); err == nil && n > 0 && nodes[n-1].RenewedAt == nil {
		token, _, err = Invite(ctx, client, mainRegion, nodes[n-1].Name)
	}
	if err != nil {
		return err
	}
	token.Address = centre.Enrolment.Listen // the advertised name may not work from here
	return d.enrol(ctx, token)
}

// EnrolledNodes lists the nodes that were enrolled in a region.
func EnrolledNodes(ctx context.Context, client *apiclient.Client, region string) ([]enrolment.Node, error) {
	var list struct{ Items []enrolment.Node }
	response, err := client.Raw(ctx, "/v1/regions/"+region+"/nodes")
	if err == nil {
		err = json.Unmarshal([]byte(response), &list)
	}
	return list.Items, err
}

func (d *Dir) enrol(ctx context.Context, token enrolment.Token) error {
	// The key is saved first, so that a repeated attempt is recognised as the same node.
	if !exists(d.path(nodeKeyFile)) {
		key, err := identity.NewKey()
		if err == nil {
			err = d.write(nodeKeyFile, key)
		}
		if err != nil {
			return err
		}
	}
	public, err := d.publicKey(nodeKeyFile)
	if err != nil {
		return err
	}
	joined, err := enrolment.Join(ctx, token, public, d.Options.nodeAddresses())
	if err != nil {
		return joinFailure(token, err)
	}
	s := config.DefaultEdge()
	s.Cluster, s.Region, s.Node, s.Dir, s.Centre = joined.Cluster, joined.Node.Region, joined.Node.Name, dataDir, []string{joined.Link}
	if d.Kind == Single {
		s.Centre = []string{d.Options.at(portLink)}
	}
	if d.Sandbox {
		s.SandboxClock = cmp.Or(d.clock, clockFile)
	}
	if d.Policy != nil {
		s.Policy = *d.Policy
	}
	s.Identity = config.Identity{Cert: nodeCertFile, Key: nodeKeyFile, CA: caFile}
	s.RingFile, s.DataRingFile, s.GossipKeyFile = nodeRingFile, nodeDataRing, nodeGossipFile
	for _, p := range joined.Peers {
		s.Peers = append(s.Peers, config.Peer{ID: p.Name, Raft: p.Raft, Forward: p.Forward, Gossip: p.Gossip})
	}
	applyToNode(&s, Options{}, d.Options)
	err = errors.Join(d.write(caFile, joined.Authority), d.write(nodeCertFile, joined.Certificate), d.write(nodeRingFile, joined.Keys.Credentials),
		d.write(nodeDataRing, joined.Keys.Data), d.write(nodeGossipFile, joined.Keys.Gossip), d.write(nodeConfig, s.Describe()))
	if err != nil {
		return err
	}
	d.Node = &nodeState{Region: s.Region, Name: s.Node, Enrolment: token.Address, Founder: joined.Node.Founder}
	if err := d.writeClient(); err != nil {
		return err
	}
	d.Prepared = true
	return d.save()
}

func (d *Dir) nodeIdentity() (*identity.Bundle, error) {
	return identity.LoadBundle(d.path(nodeCertFile), d.path(nodeKeyFile), d.CAFile())
}

// callCentre calls an enrolment listener with the node's certificate. It tries the centre's servers in turn.
func (d *Dir) callCentre(ctx context.Context, path string, in, out any) error {
	own, err := d.nodeIdentity()
	if err != nil {
		return err
	}
	config, err := own.TLS(identity.TheCentre())
	if err != nil {
		return err
	}
	err = enrolment.Post(ctx, config, "https://"+d.Node.Enrolment+path, in, out)
	for _, other := range readServers(d.path(serversFile)) {
		if refused := len(fault.List(err)) > 0 && !fault.Is(err, fault.Unavailable); err == nil || refused {
			break
		}
		if other.Enrolment != d.Node.Enrolment {
			err = enrolment.Post(ctx, config, "https://"+other.Enrolment+path, in, out)
		}
	}
	return err
}

// seekAdmission presents an admission to the region's other nodes, one of which
// leads. It returns nil once this node is a voter.
func (d *Dir) seekAdmission(ctx context.Context) error {
	var admitted enrolment.Admitted
	if err := d.callCentre(ctx, enrolment.AdmissionPath, struct{}{}, &admitted); err != nil {
		return fmt.Errorf("get an admission from the centre: %w", err)
	}
	own, err := d.nodeIdentity()
	if err != nil {
		return err
	}
	config, err := own.TLS(identity.NodesOf(d.Node.Region))
	if err != nil {
		return err
	}
	// This node is asked too: it may have become the leader before a restart.
	self := enrolment.Node{Name: d.Node.Name, Addresses: d.Options.nodeAddresses()}
	var refusals []error
	for _, peer := range append(admitted.Peers, self) {
		var region edge.Membership
		call, cancel := context.WithTimeout(ctx, 12*time.Second)
		err := enrolment.Post(call, config, peer.URL()+"/v1/admission", admitted.Admission, &region)
		cancel()
		switch {
		case err != nil:
			refusals = append(refusals, fmt.Errorf("%s: %w", peer.Name, err))
		case slices.ContainsFunc(region.Members, func(m edge.Member) bool { return m.ID == d.Node.Name && m.Voter }):
			return nil
		default:
			return errors.New("the node is copying the region's data")
		}
	}
	return errors.Join(refusals...)
}

// renewNode replaces the node's certificate and returns the new expiry.
func (d *Dir) renewNode(ctx context.Context, s config.Edge) (time.Time, error) {
	var renewed enrolment.Renewed
	if err := d.callCentre(ctx, enrolment.RenewPath, addressesOf(s), &renewed); err != nil {
		return time.Time{}, err
	}
	own, err := d.nodeIdentity()
	if err != nil {
		return time.Time{}, err
	}
	own.CertPEM = renewed.Certificate
	if _, err := own.Signer(); err != nil {
		return time.Time{}, err
	}
	if err := d.write(nodeCertFile, renewed.Certificate); err != nil {
		return time.Time{}, err
	}
	return own.Expires()
}

func addressesOf(s config.Edge) enrolment.Addresses {
	return enrolment.Addresses{Raft: s.Raft, Forward: s.Forward, Gossip: s.Gossip, API: s.HTTP, APITLS: s.HTTPCertFile != ""}
}
