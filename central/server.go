package central

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"meridian/central/api"
	"meridian/central/base/datakey"
	"meridian/central/core"
	"meridian/central/core/access"
	"meridian/central/core/access/auditchain"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	"meridian/central/database/dbwatch"
	"meridian/central/office"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/network/live"
	"meridian/central/office/platform/help"
	"meridian/central/office/platform/help/reference"
	"meridian/central/office/selfcare/portal"
	"meridian/central/peers"
	"meridian/internal/process/expiry"
	"meridian/internal/process/requests"
	"meridian/internal/pure/journal"
	"meridian/ops/alarm"
	"meridian/ops/apicert"
	"meridian/ops/metrics"
	"meridian/ops/profile"
	"meridian/replication/identity"
	"meridian/replication/link"
	"meridian/replication/seal"
)

// Server is one centre server: stateless over its database, any number may run.
type Server struct {
	cfg      Config
	log      *slog.Logger
	db       *cockroach.DB
	watcher  *cockroach.Watcher
	services *core.Services
	api      *api.API
	office   *office.Office
	purger   *access.Purger
	http     *http.Server
	link     *link.Server
	grpc     *grpc.Server
	httpAddr net.Addr
	linkAddr net.Addr
	answers  answers
	requests requests.Meter
	refused  map[string]*atomic.Uint64 // connections, by listener
	reports  *cockroach.Reports
	apiCert  *apicert.Certificate // nil when the API is served in clear text
	expires  time.Time            // of the centre's certificate; zero when LinkTLS was given
	chain    expiry.Identity
	dbWatch  *dbwatch.Watch
	alarms   *alarm.Board
	watching []watched
	board    atomic.Pointer[alarm.Board] // alarms, for other goroutines
	rise     alarm.Rise                  // of the goroutine that watches

	identity  *identity.Bundle   // nil when LinkTLS was given
	keyDir    *enrolment.KeyDir  // nil without enrolment
	enrolment *enrolment.Service // nil without enrolment

	managed    *managedRings // nil without enrolment
	sharedKeys *peers.Keys   // nil unless other servers may need the regions' keys

	auditKey    *access.Key        // nil when none is configured
	auditSealer *auditchain.Sealer // nil without auditKey
	dataKey     *datakey.Key       // nil when none is configured

	sandboxSince time.Time // zero in production

	portalAddr string               // empty without a listener for self-care
	portalCert *apicert.Certificate // nil without TLS there

	wg     sync.WaitGroup
	failed chan error
	once   sync.Once
	undo   []func() // what Close takes down, last first
}

// New checks the configuration; nothing is opened yet.
func New(cfg Config) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("centre configuration: %w", err)
	}
	if cfg.Sandbox != nil {
		cfg.OfficeClock, cfg.CoreClock = cfg.Sandbox.Now, cfg.Sandbox.Now
	}
	cfg.Logger = requests.Logger(cfg.Logger)
	cfg.Link.Logger, cfg.Link.Cluster = cfg.Logger, cfg.Cluster
	return &Server{cfg: cfg, log: cfg.Logger, failed: make(chan error, 5), refused: refusalCounters()}, nil
}

// Start opens the database, migrates it, and serves the API and the link. When
// it fails, everything is taken down again. It is called once; ctx bounds the
// start, not the life of the server.
func (s *Server) Start(ctx context.Context) (err error) {
	defer func() {
		if err != nil {
			s.Close()
		}
	}()
	rings, err := s.rings(ctx)
	if err != nil {
		return err
	}
	sealer, rings, err := s.sealer(rings)
	if err != nil {
		return err
	}
	linkTLS, authority, err := s.linkTLS()
	if err != nil {
		return err
	}
	verify, err := headVerifier(authority)
	if err != nil {
		return err
	}
	if s.auditKey, err = access.LoadKey(s.cfg.AuditKeyFile); err != nil {
		return err
	}
	s.cfg.Database.MigrationLog = s.log
	if s.db, err = cockroach.Open(ctx, s.cfg.StoreURL, s.cfg.Database); err != nil {
		return err
	}
	s.undo = append(s.undo, s.db.Close)
	if err := s.openSchema(ctx); err != nil {
		return err
	}
	if err := s.openDBWatch(ctx); err != nil {
		return err
	}
	if err := s.checkSandbox(ctx); err != nil {
		return err
	}
	if s.reports, err = s.db.OpenReports(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	s.undo = append(s.undo, s.reports.Close)
	s.services = core.NewServices(s.db, core.Deps{Now: s.coreClock(), Wall: s.wallClock(), NewID: newID, Sealer: sealer,
		NewRegion: s.createRegionKeys, Feed: s.cfg.Feed, Catalog: s.cfg.Catalog, Transfers: s.cfg.Transfers, Log: s.log, VerifyHead: verify,
		Workers: s.cfg.Workers})
	if err := s.checkKeys(ctx, rings); err != nil {
		return err
	}
	if err := s.openDataKey(ctx); err != nil {
		return err
	}
	if rings, err = s.shareKeys(ctx, rings); err != nil {
		return err
	}
	if err := s.bootstrap(ctx); err != nil {
		return err
	}
	if err := s.startFeed(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	s.watchFloor(context.WithoutCancel(ctx))
	s.startSealing(ctx)
	if err := s.startPurging(ctx); err != nil {
		return err
	}
	s.openAPI()
	s.services.Changes.Subscribe(api.CountChanges)
	if err := s.openOffice(ctx); err != nil {
		return err
	}
	if err := s.checkKeys(ctx, rings); err != nil { // again, for what the office's features have sealed
		return err
	}
	if err := s.serveLink(ctx, linkTLS); err != nil {
		return err
	}
	if err := s.openAlarms(); err != nil {
		return err
	}
	enrolling, err := s.openEnrolment(ctx)
	if err != nil {
		return err
	}
	if err := s.serveHTTP(ctx); err != nil {
		return err
	}
	s.serveEnrolment(enrolling)
	if err := s.servePortal(ctx); err != nil {
		return err
	}
	s.startWatching(context.WithoutCancel(ctx))
	s.log.Info("the centre serves", slog.String("http", s.HTTPAddr()), slog.String("link", s.LinkAddr()))
	return nil
}

// startFeed starts the watcher and the sequencer, which run until Close.
func (s *Server) startFeed(ctx context.Context) (err error) {
	if s.watcher, err = s.db.StartWatcher(ctx, s.log); err != nil {
		return err
	}
	sequencer := s.services.Sequencer
	s.watcher.Add(cockroach.FeedGrew(s.cfg.Feed.Poll), sequencer.Wake)
	s.watcher.Add(cockroach.FeedWaits(sequencer.Watched()), sequencer.Wake)
	s.watcher.Add(cockroach.QueriesWait(), s.services.Regions.Watched())
	sequencer.Start(ctx)
	s.undo = append(s.undo, s.watcher.Close, sequencer.Close)
	return nil
}

func (s *Server) rings(ctx context.Context) (core.Rings, error) {
	rings := make(core.Rings, len(s.cfg.RegionKeys))
	var faults []error
	for region, file := range s.cfg.RegionKeys {
		ring, err := seal.LoadRingBy(ctx, file, s.cfg.Keeper)
		if err != nil {
			faults = append(faults, fmt.Errorf("keys of region %s: %w", region, err))
			continue
		}
		rings[region] = ring
	}
	return rings, errors.Join(faults...)
}

// checkKeys refuses key files that lack a key which the database needs.
func (s *Server) checkKeys(ctx context.Context, rings core.Rings) error {
	var faults []error
	for _, region := range slices.Sorted(maps.Keys(rings)) {
		faults = append(faults, s.services.Accounts.CheckKeys(ctx, region, s.ringFile(region), rings[region].IDs()))
	}
	return errors.Join(faults...)
}

func (s *Server) linkTLS() (_ *tls.Config, authority []byte, err error) {
	if s.cfg.LinkTLS != nil {
		return s.cfg.LinkTLS, s.cfg.Authority, nil
	}
	bundle, err := identity.LoadBundle(s.cfg.CertFile, s.cfg.KeyFile, s.cfg.CAFile)
	if err != nil {
		return nil, nil, fmt.Errorf("the centre's certificate: %w", err)
	}
	if s.expires, err = bundle.Expires(); err != nil {
		return nil, nil, fmt.Errorf("the centre's certificate: %w", err)
	}
	if err := bundle.Follow(s.cfg.CertFile); err != nil {
		return nil, nil, err
	}
	s.identity, s.chain = bundle, expiry.ReadIdentity(bundle.CertPEM, bundle.CAPEM)
	config, err := bundle.TLS(identity.AnyRegion())
	return config, bundle.CAPEM, err
}

// headVerifier checks that a head was signed by the node that it names; nil
// without an authority.
func headVerifier(authority []byte) (func(journal.SignedHead) error, error) {
	if len(authority) == 0 {
		return nil, nil
	}
	v, err := identity.NewVerifier(authority)
	if err != nil {
		return nil, err
	}
	v = v.AnyTime()
	return func(h journal.SignedHead) error {
		return v.Verify(h.Certificate, h.Message(), h.Signature, identity.Node(h.Region, h.Node), time.UnixMicro(h.At))
	}, nil
}

func (s *Server) bootstrap(ctx context.Context) error {
	if s.cfg.BootstrapTokenHash == "" {
		return nil
	}
	b, err := hex.DecodeString(s.cfg.BootstrapTokenHash)
	if err != nil {
		return fmt.Errorf("bootstrap_token_hash: %w", err)
	}
	valid, err := s.services.Access.Bootstrap(ctx, s.cfg.BootstrapLogin, [32]byte(b))
	if err == nil && !valid {
		s.log.Warn("the first admin's token in the configuration lets nobody in, since he was revoked or has another one: take it out, or name another bootstrap_login, who is made an admin",
			slog.String("bootstrap_login", s.cfg.BootstrapLogin))
	}
	return err
}

// startPurging deletes old rows until Close.
func (s *Server) startPurging(ctx context.Context) (err error) {
	if s.purger, err = access.NewPurger(s.cfg.Retention, s.services.Access, s.log); err != nil {
		return err
	}
	s.purger.Start(context.WithoutCancel(ctx))
	s.undo = append(s.undo, s.purger.Close)
	return nil
}

func (s *Server) serveLink(ctx context.Context, tlsConfig *tls.Config) (err error) {
	cfg := s.cfg.Link
	revoked := &revocationList{db: s.db}
	s.watcher.Add(live.RevocationsChanged(), func() { revoked.changes.Add(1) })
	cfg.Queries, cfg.Revoked = s.services.Regions, revoked
	cfg.Gate = levelGate()
	if s.link, err = link.NewServer(cfg, s.services.Recovery); err != nil {
		return err
	}
	listener, err := s.listen(ctx, listenLink, s.cfg.LinkListen)
	if err != nil {
		return fmt.Errorf("link: %w: free the address or change link_listen", err)
	}
	s.linkAddr = listener.Addr()
	s.grpc = grpc.NewServer(s.cfg.Link.GRPCOptions(tlsConfig)...)
	s.link.Register(s.grpc)
	s.undo = append(s.undo, func() {
		if err := s.link.Close(); err != nil {
			s.log.Warn("the link did not close cleanly", slog.Any("error", err))
		}
		s.grpc.Stop()
	})
	s.wg.Go(func() {
		if err := s.grpc.Serve(listener); err != nil {
			s.failed <- fmt.Errorf("link: %w", err)
		}
	})
	return nil
}

func (s *Server) openAPI() {
	sv := s.services
	s.api = api.New(api.Deps{Runner: s.db, Explain: sv.Explain, Imports: sv.Imports, Access: sv.Access, Approvals: sv.Approvals, Budgets: sv.Budgets, Rerating: sv.Rerating, Usage: sv.Usage, Revenue: sv.Revenue, Accounts: sv.Accounts, Catalog: sv.Catalog, Orders: sv.Orders, Payments: sv.Payments,
		Registry: sv.Registry, Regions: sv.Regions, Statement: sv.Statement, AccountRows: s.db.Accounts, BucketRows: s.db.Buckets,
		OrderRows: s.db.Orders, LedgerRows: s.db.Ledger, FeedRows: s.db.Feed, Ready: s.ready, Links: s.links, Log: s.log,
		CustomerOutside: corerows.CustomerOutside, AccountOutside: corerows.AccountOutside,
		Installation: s.cfg.Installation, Directory: s.db.Directory, AuditTail: s.db.AuditTail, AuditKey: s.auditKey, Unpacking: s.cfg.Unpacking})
}

func (s *Server) serveHTTP(ctx context.Context) error {
	s.api.Enrolment = s.enrolment
	handler, err := s.handler()
	if err != nil {
		return err
	}
	if s.apiCert, err = apicert.Open(s.cfg.HTTPCertFile, s.cfg.HTTPKeyFile); err != nil {
		return err
	}
	listener, err := s.listen(ctx, listenAPI, s.cfg.HTTPListen)
	if err != nil {
		return fmt.Errorf("API: %w: free the address or change http_listen", err)
	}
	s.httpAddr = listener.Addr()
	s.http = s.serveOn(listener, "API", handler, s.apiCert)
	return nil
}

// serveOn serves HTTP until Close, with TLS unless cert is nil.
func (s *Server) serveOn(listener net.Listener, name string, handler http.Handler, cert *apicert.Certificate) *http.Server {
	server := &http.Server{
		Handler:           requests.Handler(&s.requests, throttle.BehindProxies(s.cfg.Security.TrustedProxies, s.withBanner(handler))),
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: s.cfg.RequestTimeout, WriteTimeout: s.cfg.RequestTimeout + 5*time.Second,
		IdleTimeout: 2 * time.Minute, TLSConfig: cert.TLS(), MaxHeaderBytes: 16 << 10, ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelWarn),
	}
	s.undo = append(s.undo, func() {
		stop, cancel := context.WithTimeout(context.Background(), s.cfg.ShutdownTimeout)
		defer cancel()
		if err := server.Shutdown(stop); err != nil {
			s.log.Warn("requests were cut off", slog.Any("error", errors.Join(err, server.Close())))
		}
	})
	s.wg.Go(func() {
		err := error(nil)
		if cert != nil {
			err = server.ServeTLS(listener, "", "")
		} else {
			err = server.Serve(listener)
		}
		if !errors.Is(err, http.ErrServerClosed) {
			s.failed <- fmt.Errorf("%s: %w", name, err)
		}
	})
	return server
}

// links is what the API tells of the regions' streams on this server.
func (s *Server) links() map[string]api.Link {
	out := map[string]api.Link{}
	for _, e := range s.link.Ends() {
		out[e.Region] = api.Link{Node: e.Node, Cause: e.Cause.String(), Reason: e.Reason, EndedAt: e.At.UTC().Format(time.RFC3339Nano)}
	}
	for _, l := range s.link.Sessions() {
		now := out[l.Region]
		now.Connected, now.Node = true, l.Node
		out[l.Region] = now
	}
	return out
}

// handler serves the API, counted, and beside it metrics, health and profiles.
func (s *Server) handler() (http.Handler, error) {
	// The timeout's own answer keeps the API's error body.
	counted := s.answers.count(http.TimeoutHandler(s.api, s.cfg.RequestTimeout,
		`{"code":"unavailable","message":"the request took too long","remedy":"repeat it with the same Idempotency-Key"}`))
	mux := http.NewServeMux()
	mux.Handle("/", counted)
	for _, route := range s.api.Routes() {
		if route.MediaType != "" { // the timeout's handler would hold the whole file in memory
			mux.Handle(route.Pattern(), s.answers.count(s.api))
		}
	}
	mux.Handle("/console/", s.office.Env.Console)
	if s.office.Portal != nil {
		mux.Handle(portal.HomePath, s.office.Portal.Handler(s.cfg.RequestTimeout, portal.WithViews))
	}
	mux.Handle(feature.PublicPath, s.office.Env.PublicHandler(s.cfg.RequestTimeout))
	mux.Handle("GET /{$}", http.RedirectHandler("/console/", http.StatusFound))
	if err := profile.Register(mux, s.cfg.DebugTokenHash); err != nil {
		return nil, err
	}
	mux.Handle(reference.Base+"/", reference.Handler(s.api.OpenAPI, s.log))
	if s.cfg.Manual != nil {
		help.Link(s.office.Env.Console)
		mux.Handle(help.Base+"/", help.Handler(s.cfg.Manual, s.log))
	}
	if s.cfg.Registry == nil {
		return mux, nil
	}
	if err := s.exportMetrics(); err != nil {
		return nil, err
	}
	mux.Handle("GET /metrics", metrics.Handler(s.cfg.Registry, func(err error) {
		s.log.Warn("a metric was left out", slog.Any("error", err))
	}))
	return mux, nil
}

// HTTPAddr is where the API listens, after Start.
func (s *Server) HTTPAddr() string { return s.httpAddr.String() }

// LinkAddr is where the link listens, after Start.
func (s *Server) LinkAddr() string { return s.linkAddr.String() }

// Services gives the domain services, after Start.
func (s *Server) Services() *core.Services { return s.services }

// Database gives the database, after Start: for verify's reader and statistics.
func (s *Server) Database() *cockroach.DB { return s.db }

// API gives the API, after Start, for its statistics.
func (s *Server) API() *api.API { return s.api }

// Link gives the link's server, after Start, for its sessions and statistics.
func (s *Server) Link() *link.Server { return s.link }

// Failed delivers an error when a listener ends by itself, or the schema floor rises above this release.
func (s *Server) Failed() <-chan error { return s.failed }

// Close stops serving, waits for running requests up to ShutdownTimeout and for
// every goroutine, and closes the database. It may be called more than once.
func (s *Server) Close() {
	s.once.Do(func() {
		for i := len(s.undo) - 1; i >= 0; i-- {
			s.undo[i]()
		}
		s.wg.Wait()
	})
}

// newID returns a random UUID (RFC 9562, version 4): made here and not by the
// database, so that a repeated closure needs no answer from it.
func newID() string {
	var b [16]byte
	rand.Read(b[:])
	b[6] = b[6]&0x0f | 0x40
	b[8] = b[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
