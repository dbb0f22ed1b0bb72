package install

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"meridian/central/base/fault"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/edge"
	"meridian/replication/raftnode"
)

const (
	// reportEach is how often a slow start says what it is waiting for.
	reportEach = 15 * time.Second
)

// Serving describes a running installation. Fields of parts it lacks are empty.
type Serving struct {
	Kind                  Kind
	Dir                   string
	API, TokenFile        string
	Region, Node, NodeAPI string
	Auth, Acct            string
	Currency              string // the default one, if it was chosen
	Sandbox               bool
	Restored              bool     // the sandbox was made from a backup
	Next                  *Serving // the node of a sandbox's next region, if any

	Site       string // the scheme and host of the console
	Portal     string // and of self-care
	Admin      string // the first admin's login
	SignInLink string // see Dir.FirstSignInLink; Run leaves it empty

	Backups, PassphraseFile, Passphrase string // of the scheduled backups; Run leaves them empty
}

// supervisor runs the parts of one directory.
type supervisor struct {
	*Dir
	log     *slog.Logger
	binary  string
	serving Serving
	stops   []func() error // in order of starting
	renewal sync.WaitGroup
	member  sync.Mutex // guards Node.Member, which a restart reads
	patient bool       // a part that fails to start is tried again; see startNodeFirst
}

// Run starts the directory's parts, calls ready once they serve, and keeps them
// running until ctx ends.
func (d *Dir) Run(ctx context.Context, log *slog.Logger, ready func(Serving)) error {
	binary, err := os.Executable()
	if err != nil {
		return exitcode.Missing("find this program: %w", err)
	}
	s := &supervisor{Dir: d, log: log, binary: binary, serving: Serving{Kind: d.Kind, Dir: d.root, Currency: d.Options.Currency, Sandbox: d.Sandbox}}
	s.serving.Restored = d.Policy != nil
	ctx, cancel := context.WithCancel(ctx)
	if err = s.start(ctx); err == nil {
		ready(s.serving)
		<-ctx.Done()
	}
	interrupted := err != nil && ctx.Err() != nil
	cancel()
	err = errors.Join(err, s.stop())
	if interrupted { // a part that is told to stop while it starts may exit in any way
		return nil
	}
	var known *exitcode.Error
	if err != nil && !errors.As(err, &known) {
		return exitcode.Missing("%w", err)
	}
	return err
}

// stop stops the parts in reverse order. The context of start must have ended.
func (s *supervisor) stop() (err error) {
	s.renewal.Wait()
	for _, stop := range slices.Backward(s.stops) {
		err = errors.Join(err, stop())
	}
	return err
}

func (s *supervisor) start(ctx context.Context) error {
	if err := os.MkdirAll(s.path(logsDir), 0o700); err != nil {
		return err
	}
	if s.Node != nil && s.Node.Member && s.shortOfSpace() && s.Kind == Single && s.checkNodeData() == nil {
		if err := s.startNodeFirst(ctx); err != nil || !s.Sandbox {
			return err
		}
		return s.startOtherRegions(ctx)
	}
	if s.Kind != Node {
		if err := s.startCentre(ctx); err != nil {
			return err
		}
	}
	if s.Kind == Centre {
		return nil
	}
	err := s.checkNodeData()
	if err != nil && s.Kind == Single {
		err = s.foundRebuiltRegion(ctx, err)
	}
	if err != nil && s.Kind == Single { // the centre is needed to invite a replacement
		s.log.Error("the centre runs without its node", "error", err)
		return nil
	}
	if err != nil {
		return err
	}
	if err := s.startNode(ctx); err != nil || !s.Sandbox || s.Kind != Single {
		return err
	}
	return s.startOtherRegions(ctx)
}

func (s *supervisor) startCentre(ctx context.Context) error {
	cfg, err := s.centreSettings()
	if err != nil {
		return err
	}
	if err := checkFree(ctx, []listener{{"tcp", cfg.HTTP, "--api"}, {"tcp", cfg.Link, "--host"}, {"tcp", cfg.Enrolment.Listen, "--host"}}); err != nil {
		return err
	}
	ends, err := s.certifyCentre(cfg)
	if noSpace(err) { // the last certificate serves until a renewal succeeds
		ends, err = time.Now(), nil
	}
	if err != nil {
		return err
	}
	args := []string{"central", "--config", s.path(centreConfig)}
	if s.Kind == Single {
		args = append(args, "--store-dir", s.path(storeDir))
		port := 0 // a restarted database must keep the port that the centre knows
		_, err := s.keep(ctx, "database", func(ctx context.Context) (part, error) {
			db, err := s.StartStore(ctx, port, s.log)
			if err != nil {
				return nil, err
			}
			port = db.Port()
			return database{db, s}, nil
		})
		if err != nil {
			return err
		}
	}
	exits, err := s.keep(ctx, "centre", func(context.Context) (part, error) {
		return s.launch("centre", args...)
	})
	if err != nil {
		return err
	}
	if s.patient {
		exits = nil
	}
	s.serving.API, s.serving.TokenFile = centreURL(cfg), s.path(tokenFile)
	s.serving.Site, s.serving.Admin = consoleSite(cfg), cfg.BootstrapLogin
	s.serving.Portal = portalSite(cfg)
	if err := s.await(ctx, "the centre", exits, 50*time.Millisecond, func() error { return probe(ctx, s.serving.API+"/readyz", nil) }); err != nil {
		return err
	}
	s.keepRenewed(ctx, "centre", centreCertFile, renewIn(ends), func() (time.Time, error) { return s.certifyCentre(cfg) })
	switch {
	case s.Kind != Single || s.Node != nil:
		return nil
	case s.Sandbox:
		return s.enrolSandboxNode(ctx, cfg)
	}
	return s.enrolLocalNode(ctx, cfg)
}

// checkNodeData refuses to start a member without its data. It would vote, or found
// a second region, without the entries that it has acknowledged.
func (s *supervisor) checkNodeData() error {
	cfg, err := s.NodeSettings()
	if err != nil {
		return err
	}
	dir := s.Resolve(cfg.Dir)
	has, err := raftnode.HasState(dir)
	if err == nil && !has && s.Node.Member {
		err = fmt.Errorf("node %s has lost its data in %s: mount its disk, or replace the node: run meridian ctl region invite %s --replace %s "+
			"at the centre, then meridian join with an empty --dir", s.Node.Name, dir, s.Node.Region, s.Node.Name)
	}
	return err
}

func (s *supervisor) startNode(ctx context.Context) error {
	ready, err := s.launchNode(ctx)
	if err != nil {
		return err
	}
	return ready()
}

// launchNode starts the node's process. ready waits until it serves.
func (s *supervisor) launchNode(ctx context.Context) (ready func() error, err error) {
	cfg, err := s.NodeSettings()
	if err != nil {
		return nil, err
	}
	if err := checkFree(ctx, nodeListeners(addressesOf(cfg), cfg.RadiusAuth, cfg.RadiusAcct)); err != nil {
		return nil, err
	}
	if err := s.checkNodeCertificate(); err != nil {
		return nil, err
	}
	exits, err := s.keep(ctx, "node", func(context.Context) (part, error) {
		s.member.Lock()
		defer s.member.Unlock()
		args := []string{"edge", "--config", s.path(nodeConfig)}
		if s.learnsServers() {
			args = append(args, "--centres-file", s.path(serversFile))
		}
		if s.Node.Founder && !s.Node.Member {
			args = append(args, "--found")
		}
		if err := s.checkNodeData(); err != nil {
			return nil, err
		}
		return s.launch("node", args...)
	})
	if err == nil && s.learnsServers() {
		s.keepLearning(ctx)
	}
	return func() error { return s.awaitNode(ctx, cfg, exits) }, err
}

func (s *supervisor) awaitNode(ctx context.Context, cfg config.Edge, exits <-chan error) error {
	url := nodeURL(cfg)
	s.serving.Region, s.serving.Node, s.serving.NodeAPI, s.serving.Auth, s.serving.Acct = cfg.Region, cfg.Node, url, cfg.RadiusAuth, cfg.RadiusAcct
	founding := s.Node.Founder && !s.Node.Member
	if !s.Node.Member {
		if err := s.becomeMember(ctx, url, exits); err != nil {
			return err
		}
		s.member.Lock()
		s.Node.Member = true
		s.member.Unlock()
		if err := s.save(); err != nil {
			return err
		}
	}
	if s.Kind == Single {
		exits = nil // a failing node must not take the centre down
	}
	if err := s.await(ctx, "the region", exits, 50*time.Millisecond, func() error { return s.nodeServes(ctx, url, founding) }); err != nil {
		return err
	}
	first := time.Second
	// A renewal also reports the node's addresses, which the next invitation needs.
	if s.Kind == Single || s.Sandbox {
		if ends, err := s.renewNode(ctx, cfg); err == nil {
			first = renewIn(ends)
		}
	}
	s.keepRenewed(ctx, "node", nodeCertFile, first, func() (time.Time, error) { return s.renewNode(ctx, cfg) })
	return nil
}

// checkNodeCertificate handles a node that was switched off until its certificate expired.
func (s *supervisor) checkNodeCertificate() error {
	own, err := s.nodeIdentity()
	if err != nil {
		return err
	}
	ends, err := own.Expires()
	switch {
	case err != nil || time.Now().Before(ends):
		return err
	case s.Kind == Single:
		return s.certifyLocalNode()
	}
	return fmt.Errorf("the certificate of node %s expired at %s: check this machine's clock, then see \"Certificates\" in docs/admin/deployment.md",
		s.Node.Name, ends.UTC().Format(time.RFC3339))
}

func (s *supervisor) becomeMember(ctx context.Context, url string, exits <-chan error) error {
	if s.Node.Founder {
		return s.await(ctx, "the new region", exits, 50*time.Millisecond, func() error { return probe(ctx, url+"/readyz", nil) })
	}
	// The node serves its API once it has found the region's leader.
	if err := s.await(ctx, "the region's other nodes", exits, 100*time.Millisecond, func() error { return probe(ctx, url+"/healthz", nil) }); err != nil {
		return err
	}
	return s.await(ctx, "admission to the region", exits, 500*time.Millisecond, func() error { return s.seekAdmission(ctx) })
}

// nodeServes returns nil once the node answers RADIUS with data from the centre.
func (s *supervisor) nodeServes(ctx context.Context, url string, founding bool) error {
	if err := probe(ctx, url+"/readyz", nil); err != nil {
		return err
	}
	var status edge.Status
	if err := probe(ctx, url+"/status", &status); err != nil {
		return err
	}
	if status.FeedVersion == 0 || ((s.Kind == Single || s.Sandbox) && status.Role == "leader" && !status.LinkConnected) {
		return fmt.Errorf("the region is not connected to the centre yet: %s", status.LinkError)
	}
	if founding && s.Sandbox && status.Fenced {
		return errors.New("the region is still reading its subscribers from the centre")
	}
	return nil
}

// await repeats try until it succeeds, the part exits, or the centre refuses for good.
func (s *supervisor) await(ctx context.Context, what string, exits <-chan error, pause time.Duration, try func() error) error {
	for reported := time.Now(); ; {
		err := try()
		if err == nil || fault.Is(err, fault.Forbidden) {
			return err
		}
		if time.Since(reported) > reportEach {
			reported = time.Now()
			s.log.Warn("still waiting", "for", what, "reason", err, "logs", s.path(logsDir))
		}
		select {
		case err := <-exits:
			return err
		default:
		}
		if !sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

// probe reads a public route of a part that this process started. It sends no token.
func probe(ctx context.Context, url string, out any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	config := &tls.Config{InsecureSkipVerify: true} //nolint:gosec // the user may serve the API with a certificate for another name
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }() // the body was only read
	if resp.StatusCode != http.StatusOK {
		why, _ := io.ReadAll(io.LimitReader(resp.Body, 500)) // the status alone will do
		return fmt.Errorf("%s responded with %s: %s", url, resp.Status, bytes.TrimSpace(why))
	}
	if out == nil {
		return nil
	}
	return json.NewDecoder(resp.Body).Decode(out)
}
