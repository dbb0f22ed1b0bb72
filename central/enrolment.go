package central

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"meridian/central/core"
	"meridian/central/core/accounts"
	"meridian/central/core/regions/enrolment"
	"meridian/central/office/network/live"
	"meridian/internal/process/requests"
	"meridian/internal/pure/feed"
	"meridian/replication/identity"
)

// EnrolmentConfig lets nodes join by invitation. With an empty Listen they cannot.
type EnrolmentConfig struct {
	Listen string // host:port, always TLS
	// Host is the name or address by which nodes reach this server. It defaults to
	// the hosts of Listen and LinkListen.
	Host         string
	CADir        string // holds ca.crt and ca.key
	RegionKeyDir string // the key files of new regions are created here
	Validity     time.Duration
}

func (c EnrolmentConfig) validate(hasCertificate bool) error {
	if c.Listen == "" {
		return nil
	}
	host, _, err := net.SplitHostPort(c.Listen)
	switch {
	case err != nil:
		return fmt.Errorf("enrolment.listen is %q: write host:port", c.Listen)
	case c.Host == "" && (host == "" || net.ParseIP(host).IsUnspecified()):
		return errors.New("enrolment.host is empty: give the name or address by which nodes reach this server")
	case c.CADir == "" || c.RegionKeyDir == "" || c.Validity <= 0 || !hasCertificate:
		return errors.New("enrolment.listen is set: also give enrolment.ca_dir, enrolment.region_key_dir, enrolment.certificate_validity and identity")
	}
	return nil
}

// sealer returns what seals credentials, and every ring that exists now.
func (s *Server) sealer(configured core.Rings) (accounts.Sealer, core.Rings, error) {
	if s.cfg.Enrolment.Listen == "" {
		return configured, configured, nil
	}
	s.keyDir = &enrolment.KeyDir{Path: s.cfg.Enrolment.RegionKeyDir}
	s.managed = &managedRings{dir: s.keyDir, fetch: s.fetchKeys, rings: configured}
	all, err := s.managed.all()
	return s.managed, all, err
}

// createRegionKeys gives a new region its keys, unless the configuration names some.
func (s *Server) createRegionKeys(region string) error {
	if s.keyDir == nil || s.cfg.RegionKeys[region] != "" {
		return nil
	}
	if s.sharedKeys != nil {
		return s.sharedKeys.Create(region)
	}
	return s.keyDir.Create(region)
}

// ringFile names the file of a region's credential keys.
func (s *Server) ringFile(region string) string {
	if file := s.cfg.RegionKeys[region]; file != "" || s.keyDir == nil {
		return file
	}
	return s.keyDir.File(region, enrolment.CredentialsSuffix)
}

// openEnrolment builds the enrolment service and opens its port. It returns a nil
// listener when enrolment is off.
func (s *Server) openEnrolment(ctx context.Context) (net.Listener, error) {
	cfg := s.cfg.Enrolment
	if cfg.Listen == "" {
		return nil, nil
	}
	ca, err := identity.LoadCA(cfg.CADir)
	if err != nil {
		return nil, fmt.Errorf("enrolment.ca_dir: %w", err)
	}
	signer, err := s.identity.Signer()
	if err != nil {
		return nil, err
	}
	config, err := s.enrolmentTLS(ca)
	if err != nil {
		return nil, err
	}
	listener, err := s.listen(ctx, listenEnrolment, cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("enrolment: %w: free the address or change enrolment.listen", err)
	}
	s.undo = append(s.undo, func() { _ = listener.Close() }) // the HTTP server may have closed it
	s.enrolment = &enrolment.Service{Deps: enrolment.Deps{
		Runner: s.db, Stores: s.enrolmentStore, Registry: s.services.Registry, Audit: s.services.Access.Record,
		Members: s.members, Now: time.Now, //meridian:wallclock
		CA: ca, Centre: signer, Keys: s.keyDir, FetchKeys: s.fetchKeys, Validity: cfg.Validity, Revocations: live.Revocations,
		Cluster: s.cfg.Cluster, Address: advertised(cfg.Host, listener.Addr()), Link: advertised(cfg.Host, s.linkAddr),
	}}
	return tls.NewListener(listener, config), nil
}

// enrolmentTLS presents the CA behind the centre's certificate, so that a new node
// can compare it with the pin in its token. A client certificate is optional.
func (s *Server) enrolmentTLS(ca *identity.CA) (*tls.Config, error) {
	own, err := s.identity.TLS(identity.AnyRegion())
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca.Certificate())
	return &tls.Config{MinVersion: tls.VersionTLS13, ClientAuth: tls.VerifyClientCertIfGiven, ClientCAs: roots,
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			current, err := own.GetCertificate(hello)
			if err != nil {
				return nil, err
			}
			return &tls.Certificate{Certificate: [][]byte{current.Certificate[0], ca.DER()}, PrivateKey: current.PrivateKey}, nil
		}}, nil
}

func advertised(host string, listening net.Addr) string {
	bound, port, _ := net.SplitHostPort(listening.String()) // a TCP address always splits
	return net.JoinHostPort(cmp.Or(host, bound), port)
}

func (s *Server) serveEnrolment(listener net.Listener) {
	if listener == nil {
		return
	}
	server := &http.Server{
		Handler: requests.Handler(nil, s.meetPeers()), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second,
		IdleTimeout: 5 * time.Second, MaxHeaderBytes: 4 << 10, ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
	s.undo = append(s.undo, func() { _ = server.Close() }) // nodes repeat what is cut off
	s.wg.Go(func() {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			s.failed <- fmt.Errorf("enrolment: %w", err)
		}
	})
}

func (s *Server) members(ctx context.Context, region string) ([]string, error) {
	body, err := s.services.Regions.Ask(ctx, region, feed.QueryMembers, "")
	if err != nil {
		return nil, err
	}
	var names []string
	if err := json.Unmarshal(body, &names); err != nil {
		return nil, fmt.Errorf("members of region %s: %w", region, err)
	}
	return names, nil
}

// certificateEnds is when the certificate in use expires; zero when LinkTLS was given.
func (s *Server) certificateEnds() time.Time {
	if ends, renewed := s.identity.RenewedUntil(); renewed {
		return ends
	}
	return s.expires
}
