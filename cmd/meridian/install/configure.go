package install

import (
	"context"
	"net"
	"os"
	"slices"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/replication/identity"
)

// Configure prepares a new single-machine installation, or applies changed options
// to an existing directory of any kind.
func (d *Dir) Configure(ctx context.Context, o Options) error {
	switch {
	case d.Prepared:
		if err := d.addDataKey(); err != nil {
			return err
		}
		if err := d.addErasureFile(); err != nil {
			return err
		}
		return d.change(ctx, o.over(d.Options))
	case d.Restoring:
		return exitcode.Misuse("the restore into %s was interrupted: run meridian restore --sandbox again", d.root)
	case d.Kind == Node:
		return exitcode.Misuse("%s has not finished joining: run meridian join --dir %s again", d.root, d.root)
	case d.Kind == Centre:
		return exitcode.Misuse("%s has not finished its set-up: run meridian init or join --dir %s again", d.root, d.root)
	}
	o = o.withDefaults(Single)
	if err := o.checkSite(); err != nil {
		return err
	}
	if err := checkFree(ctx, o.listeners(Single)); err != nil {
		return err
	}
	return d.prepareCentre(Single, o, "")
}

func (d *Dir) change(ctx context.Context, o Options) error {
	old := d.Options
	switch {
	case o == old:
		return nil
	case d.Kind == Node && (o.Currency != "" || o.Zone != "" || o.API != "" || o.Advertise != ""):
		return exitcode.Misuse("%s holds only a node: give --currency, --zone, --api and --advertise at the centre", d.root)
	case d.Kind == Centre && o.hasNodeFlags():
		return exitcode.Misuse("%s holds only a centre: give --radius, --site and --site-address on a node", d.root)
	case o.Host != old.Host && d.Node != nil && (d.Kind == Node || !net.ParseIP(old.Host).IsLoopback()):
		return exitcode.Misuse("--host cannot change from %s, because the region knows node %s by that address: "+
			"add a node at the new address with meridian ctl region invite %s, then remove this one", old.Host, d.Node.Name, d.Node.Region)
	}
	if err := o.checkSite(); err != nil {
		return err
	}
	// Only new addresses are tried, because the user may have edited the others.
	kept := old.listeners(d.Kind)
	if err := checkFree(ctx, slices.DeleteFunc(o.listeners(d.Kind), func(l listener) bool { return slices.Contains(kept, l) })); err != nil {
		return err
	}
	d.Options = o
	if d.Kind != Node {
		s, err := config.ReadCentral(d.path(centreConfig), nil)
		if err != nil {
			return exitcode.Misuse("%w", err)
		}
		applyToCentre(&s, old, o)
		if err := d.write(centreConfig, s.Describe()); err != nil {
			return err
		}
	}
	if d.Node != nil {
		if err := d.changeNode(old, o); err != nil {
			return err
		}
	}
	if err := d.writeClient(); err != nil {
		return err
	}
	return d.save()
}

func (d *Dir) changeNode(old, o Options) error {
	s, err := config.ReadEdge(d.path(nodeConfig), nil)
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	applyToNode(&s, old, o)
	if o.Host != old.Host { // only the node beside the centre can move
		s.Centre, d.Node.Enrolment = []string{o.at(portLink)}, o.at(portEnrolment)
		if err := d.certifyLocalNode(); err != nil {
			return err
		}
	}
	return d.write(nodeConfig, s.Describe())
}

// certifyLocalNode gives the node beside the centre a certificate that lets it
// connect. The ordinary renewal replaces it within seconds.
func (d *Dir) certifyLocalNode() error {
	return d.certify(identity.Node(d.Node.Region, d.Node.Name), nodeKeyFile, nodeCertFile, time.Now().Add(config.DefaultCertificateValidity), d.Options.Host)
}

// applyToNode sets the keys whose option has changed. Other keys keep the user's edits.
func applyToNode(s *config.Edge, old, o Options) {
	if o.RADIUS != old.RADIUS {
		s.RadiusAuth, s.RadiusAcct = o.RADIUS, o.accounting()
	}
	if o.Site != old.Site {
		s.Site = o.Site
	}
	if o.SiteAddress != old.SiteAddress {
		s.SiteAddress = o.SiteAddress
	}
	if o.Host == old.Host {
		return
	}
	a := o.nodeAddresses()
	s.Raft, s.Forward, s.Gossip, s.HTTP = a.Raft, a.Forward, a.Gossip, a.API
	if a.APITLS && s.HTTPCertFile == "" {
		s.HTTPCertFile, s.HTTPKeyFile = nodeCertFile, nodeKeyFile
	}
	s.Peers = slices.DeleteFunc(s.Peers, func(p config.Peer) bool { return p.ID == s.Node })
	s.Peers = append(s.Peers, config.Peer{ID: s.Node, Raft: a.Raft, Forward: a.Forward, Gossip: a.Gossip})
}

// writeClient writes the file by which `meridian ctl --dir` finds the APIs.
func (d *Dir) writeClient() error {
	client := map[string]string{"ca_file": caFile}
	if d.Kind != Node {
		s, err := d.centreSettings()
		if err != nil {
			return err
		}
		client["url"] = centreURL(s)
	}
	if d.Node != nil {
		s, err := d.NodeSettings()
		if err != nil {
			return err
		}
		client["edge_url"] = nodeURL(s)
	}
	return d.writeJSON(clientFile, client)
}

func (d *Dir) centreSettings() (config.Central, error) {
	s, err := config.ReadCentral(d.path(centreConfig), os.Environ())
	if err != nil {
		return s, exitcode.Misuse("%w", err)
	}
	return s, nil
}

// AuditFiles returns the centre's audit key and checkpoint files. A path that is not configured is empty.
func (d *Dir) AuditFiles() (key, checkpoint string, err error) {
	if d.Kind == Node || !d.Prepared {
		return "", "", nil
	}
	s, err := d.centreSettings()
	if s.AuditKeyFile != "" {
		key = d.Resolve(s.AuditKeyFile)
	}
	if s.AuditCheckpointFile != "" {
		checkpoint = d.Resolve(s.AuditCheckpointFile)
	}
	return key, checkpoint, err
}

// NodeSettings returns the node's configuration.
func (d *Dir) NodeSettings() (config.Edge, error) {
	s, err := config.ReadEdge(d.path(nodeConfig), os.Environ())
	if err != nil {
		return s, exitcode.Misuse("%w", err)
	}
	return s, nil
}

func centreURL(s config.Central) string { return localURL(s.HTTP, s.HTTPCertFile != "") }

func nodeURL(s config.Edge) string { return localURL(s.HTTP, s.HTTPCertFile != "") }
