package install

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/regions/enrolment"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/replication/identity"
)

// handover is what a new server of the centre gets from the one that invited it.
type handover struct {
	Options Options           `json:"options"`
	Files   map[string][]byte `json:"files"` // by their names in the directory
}

// InviteServer leaves the centre's keys and configuration for one new server, and returns its token.
func (d *Dir) InviteServer() (enrolment.Token, error) {
	if d.Kind != Centre || !d.Prepared {
		return enrolment.Token{}, exitcode.Misuse("%s holds no centre on an external database: give the --dir of meridian init", d.root)
	}
	s, err := d.centreSettings()
	if err != nil {
		return enrolment.Token{}, err
	}
	host, port, err := net.SplitHostPort(s.Enrolment.Listen)
	if err != nil {
		return enrolment.Token{}, exitcode.Misuse("this server enrols nobody: set enrolment.listen in %s", d.path(centreConfig))
	}
	secret, _ := enrolment.NewSecret()
	file := enrolment.CentreInvitation(d.Resolve(s.Enrolment.CADir), secret)
	h, err := d.pack(filepath.Dir(file))
	if err != nil {
		return enrolment.Token{}, err
	}
	ca, _ := pem.Decode(h.Files[caFile])
	if ca == nil {
		return enrolment.Token{}, fmt.Errorf("%s is not a certificate: restore it from a backup", d.CAFile())
	}
	token := enrolment.Token{Region: enrolment.CentreServer, Address: net.JoinHostPort(cmp.Or(s.Enrolment.Host, host), port),
		Authority: identity.Fingerprint(ca.Bytes), Secret: secret}
	invitations := &Dir{root: filepath.Dir(file)}
	if err := invitations.removeExpired(); err != nil {
		return token, err
	}
	return token, invitations.writeJSON(filepath.Base(file), h)
}

// removeExpired deletes the old files of a directory of invitations, which hold copies of the keys.
func (d *Dir) removeExpired() error {
	files, _ := os.ReadDir(d.root) // there may be none yet
	for _, f := range files {
		if info, err := f.Info(); err == nil && time.Since(info.ModTime()) > enrolment.InvitationTTL {
			if err := os.Remove(d.path(f.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

// pack reads the configuration, and all keys except this server's own and the directory skip.
func (d *Dir) pack(skip string) (handover, error) {
	config, err := os.ReadFile(d.path(centreConfig))
	if err != nil {
		return handover{}, err
	}
	h := handover{Options: d.Options, Files: map[string][]byte{centreConfig: config}}
	root := os.DirFS(d.root)
	return h, fs.WalkDir(root, keysDir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.path(name) == skip:
			return fs.SkipDir
		case entry.IsDir() || name == centreKeyFile || name == centreCertFile:
			return nil
		}
		h.Files[name], err = fs.ReadFile(root, name)
		return err
	})
}

// joinCentre redeems a token and makes this directory another server of that centre. o has its host.
func (d *Dir) joinCentre(ctx context.Context, o Options, token enrolment.Token) error {
	if o.hasNodeFlags() {
		return exitcode.Misuse("this invitation is for a centre server: give --radius, --site and --site-address on a node")
	}
	if err := checkFree(ctx, o.listeners(Centre)); err != nil {
		return err
	}
	var h handover
	if err := enrolment.JoinCentre(ctx, token, &h); err != nil {
		return joinFailure(token, err)
	}
	o.Currency, o.Zone, o.API = h.Options.Currency, h.Options.Zone, cmp.Or(o.API, h.apiOn(o.Host))
	d.state = state{Kind: Centre, Options: o}
	if err := d.save(); err != nil {
		return err
	}
	for name, data := range h.Files {
		if name != centreConfig && (name != filepath.Clean(name) || !strings.HasPrefix(name, keysDir+"/")) {
			return exitcode.Check("the centre sent the unexpected file %q: use the same version of Meridian on both servers", name)
		}
		if err := d.write(name, data); err != nil {
			return err
		}
	}
	if err := d.adoptCentre(h.Options); err != nil {
		return err
	}
	d.Prepared = true
	return d.save()
}

// apiOn returns the inviting server's API address, with host in place of an address of that machine.
func (h *handover) apiOn(host string) string {
	own, port, _ := net.SplitHostPort(h.Options.API) // Normalise has checked it
	if ip := net.ParseIP(own); ip.IsLoopback() || ip.IsUnspecified() {
		return h.Options.API
	}
	return net.JoinHostPort(host, port)
}

// adoptCentre gives the copied configuration this server's addresses, key and certificate.
func (d *Dir) adoptCentre(theirs Options) error {
	s, err := config.PeekCentral(d.path(centreConfig), nil)
	if err != nil {
		return err
	}
	applyToCentre(&s, theirs, d.Options)
	s.Enrolment.Host = d.Options.Advertise
	key, err := identity.NewKey()
	if err != nil {
		return err
	}
	if err := errors.Join(d.write(centreKeyFile, key), d.write(centreConfig, s.Describe())); err != nil {
		return err
	}
	if _, err := d.certifyCentre(s); err != nil {
		return err
	}
	client := map[string]string{"ca_file": caFile, "url": centreURL(s)}
	return d.writeJSON(clientFile, client) // not writeClient: files outside keys/ may have to be copied first
}

func joinFailure(token enrolment.Token, err error) error {
	if len(fault.List(err)) > 0 || errors.Is(err, enrolment.ErrWrongAuthority) {
		return exitcode.Check("%w", err)
	}
	return exitcode.Missing("cannot reach the centre at %s: %w: check that it is running and that a firewall allows the port, "+
		"then try again", token.Address, err)
}

// readServers returns the servers in a node's serversFile. A missing or damaged file lists none.
func readServers(path string) (servers []enrolment.Server) {
	if data, err := os.ReadFile(path); err != nil || json.Unmarshal(data, &servers) != nil { //nolint:gosec // the node's own file
		return nil
	}
	return servers
}

// LinksIn returns the link addresses of the centre's servers that a node has learnt and written to a file.
func LinksIn(path string) (links []string) {
	for _, s := range readServers(path) {
		links = append(links, s.Link)
	}
	return links
}

// learnEvery is how often a node asks for the centre's servers.
const learnEvery = 30 * time.Second

// learnsServers is false for the nodes beside a centre that has only one server.
func (d *Dir) learnsServers() bool { return d.Kind == Node && !d.Sandbox }

// keepLearning keeps serversFile current. While no server responds, the file stays as it is.
func (s *supervisor) keepLearning(ctx context.Context) {
	s.renewal.Go(func() {
		for pause := time.Duration(0); sleep(ctx, pause); pause = learnEvery {
			var servers []enrolment.Server
			err := s.callCentre(ctx, enrolment.ServersPath, struct{}{}, &servers)
			if err != nil || len(servers) == 0 || slices.Equal(servers, readServers(s.path(serversFile))) {
				continue
			}
			if err := s.writeJSON(serversFile, servers); err != nil {
				s.log.Warn("cannot store the addresses of the centre's servers", "error", err)
			}
		}
	})
}
