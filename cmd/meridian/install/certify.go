package install

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"meridian/replication/identity"
)

// CertifyNode writes a new key and certificate for a node into the directory out, and returns the
// expiry. The node's next renewal adds its address to the certificate.
func (d *Dir) CertifyNode(region, node, out string) (time.Time, error) {
	if !d.Prepared || d.Kind == Node {
		return time.Time{}, fmt.Errorf("%s holds no centre: give the centre's directory as --dir", d.root)
	}
	if !identity.ValidName(node) || !strings.HasPrefix(node, region+"-") || !exists(filepath.Join(d.path(regionKeysDir), region+".ring")) {
		return time.Time{}, fmt.Errorf("region %q has no node %q: see the names in: meridian ctl region nodes %s", region, node, region)
	}
	cfg, err := d.centreSettings()
	if err != nil {
		return time.Time{}, err
	}
	ca, err := identity.LoadCA(d.path(caDir))
	if err != nil {
		return time.Time{}, err
	}
	key, err := identity.NewKey()
	if err != nil {
		return time.Time{}, err
	}
	public, err := identity.PublicKey(key)
	if err != nil {
		return time.Time{}, err
	}
	until := time.Now().Add(cfg.Enrolment.Validity)
	certificate, err := ca.Certify(identity.Node(region, node), public, until)
	if err != nil {
		return time.Time{}, err
	}
	target := Dir{root: out}
	if err := target.write(filepath.Base(nodeKeyFile), key); err != nil {
		return time.Time{}, err
	}
	return until, target.write(filepath.Base(nodeCertFile), certificate)
}
