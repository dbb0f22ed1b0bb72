// Package edge puts one node of a region together: replicated state, RADIUS,
// link to the centre, and the node's own HTTP.
//
// It owns the wiring and the node's periodic work (region time, mode, cuts after
// an outage). Rules live in edge/fsm, protocols in radius and replication.
package edge

import (
	"context"
	"errors"
	"fmt"
	"html/template"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"meridian/edge/aaa"
	"meridian/edge/activity"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/internal/addresses"
	"meridian/edge/internal/collector"
	"meridian/edge/internal/creditcontrol"
	"meridian/edge/mediation"
	"meridian/edge/store"
	"meridian/edge/uplink"
	"meridian/internal/format/bounded"
	"meridian/internal/process/expiry"
	"meridian/ops/alarm"
	"meridian/ops/apicert"
	"meridian/radius"
	"meridian/radius/coa"
	"meridian/replication/disk"
	"meridian/replication/forward"
	"meridian/replication/gossip"
	"meridian/replication/identity"
	"meridian/replication/link"
	"meridian/replication/raftnode"
)

// Node is one node of a region. New → Start → Close.
type Node struct {
	cfg    Config
	logger *slog.Logger

	birth    string           // see birthFile
	founders []forward.Member // see foundersFile

	disk    *disk.Layer
	lock    *raftnode.Lock // of the directory
	store   *store.Store
	pool    *forward.Pool
	forward *forward.Server
	grpc    *grpc.Server
	peers   *peerGuard
	loss    packetLoss
	gossip  *gossip.Gossip
	radius  *radius.Server
	aaa     *aaa.Handler
	record  packetRecord
	memory  atomic.Uint64 // live heap when it was last looked at, octets
	effects *aaa.Effects
	coa     *coa.Client
	uplink  *uplink.Uplink
	link    *link.Client
	http    *http.Server
	httpLis net.Listener

	apiRefused atomic.Uint64        // connections
	httpBy     time.Time            // until when Close waits for calls; zero: no deadline
	apiCert    *apicert.Certificate // nil when the API is served in clear text
	subscribers
	lookups sync.Mutex // one call looks through the ledger at a time

	cancel context.CancelFunc
	wg     sync.WaitGroup
	once   sync.Once
	err    error

	clock      fsm.TimeGuard
	regionTime regionTime
	clocksSeen clocksSeen
	asking     atomic.Bool // members who did not answer at once are being asked on
	tickNow    chan struct{}

	mu     sync.Mutex
	modes  uplink.Standing // what follows from the link
	linked bool            // the link has been up since the node started
	led    uint64          // see ledTerm
	jumped time.Duration   // how far the clocks run ahead of what is plausible, 0 when they do not
	moved  time.Time       // when this leader moved region time last, or began to lead; zero while another leads

	heads       comparing
	stopServing context.CancelFunc // ends what makes commands of packets and of time
	radiusOnce  sync.Once
	skews       map[string]time.Duration // other nodes' clocks minus this one's, while this node leads

	radiusLimits radius.Config
	expires      time.Time // of this node's certificate
	chain        expiry.Identity
	issued       time.Time // when the certificate that it started with was issued
	started      time.Time
	page         *template.Template

	alarms   *alarm.Board
	watching []watched
	pools    poolCount
	rise     alarm.Rise // of watch's goroutine

	diameter  *creditcontrol.Server
	uncharged unchargedWatch
	history   activity.History
	throttle  throttle
	addresses addresses.Lists
	importer  *mediation.Importer
	uploads   *bounded.Bodies // of CDR files
	flows     *collector.Collector
	monitors
}

// New opens the node's data and ports; nothing is served before Start.
func New(cfg Config) (_ *Node, err error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	expires, err := cfg.Identity.Expires()
	if err != nil {
		return nil, err
	}
	n := &Node{tickNow: make(chan struct{}, 1), expires: expires, started: time.Now(), cfg: cfg, logger: cfg.Logger.With("region", cfg.Region, "node", cfg.Node)}
	n.chain = expiry.ReadIdentity(cfg.Identity.CertPEM, cfg.Identity.CAPEM)
	if n.issued, err = cfg.Identity.Issued(); err != nil {
		return nil, err
	}
	n.regionTime.sandbox, n.peers = cfg.Sandbox, newPeerGuard()
	n.warnOfReserve()
	defer func() {
		if err != nil {
			err = errors.Join(err, n.closeRADIUS(), n.release(), n.closeBook())
		}
	}()
	if err := n.openReplication(); err != nil {
		return nil, err
	}
	if err := n.openLink(); err != nil {
		return nil, err
	}
	if err := n.openRADIUS(); err != nil {
		return nil, err
	}
	n.importer, n.notifier, n.flows = n.newImporter(), n.newNotifier(), n.newCollector()
	if err := n.openAlarms(); err != nil {
		return nil, err
	}
	return n, n.openHTTP()
}

// ErrNoState: the node's directory is empty and it was not told to found or join.
var ErrNoState = errors.New("edge: no data in the node's directory")

// mayStart refuses to bring an empty member back: the others count on what it
// acknowledged before.
func (n *Node) mayStart() error {
	has, err := raftnode.HasState(n.cfg.Dir)
	if err != nil || has || n.cfg.Start != Resume {
		return err
	}
	return fmt.Errorf("%w %s: for a new region, start the node with --found together with all its peers; to rejoin a region, remove "+
		"it there (meridian ctl edge remove %s), start it with --join, and add it again (meridian ctl edge add %s)",
		ErrNoState, n.cfg.Dir, n.cfg.Node, n.cfg.Node)
}

func (n *Node) openReplication() error {
	if err := n.mayStart(); err != nil {
		return err
	}
	if err := n.checkSandbox(); err != nil {
		return err
	}
	var err error
	if n.disk, err = n.cfg.diskLayer(); err != nil {
		return err
	}
	if n.lock, err = raftnode.LockDir(n.cfg.Dir); err != nil {
		return err
	}
	if err := n.openHeads(); err != nil {
		return err
	}
	fc, err := n.cfg.forwardConfig()
	if err != nil {
		return err
	}
	fc.Logger, fc.Dial = n.logger, n.peers.dial
	n.peers.protect(fc.TLS)
	if n.pool, err = forward.NewPool(fc); err != nil {
		return err
	}
	gc := n.cfg.gossipConfig()
	gc.Logger = n.logger
	sc := store.DefaultConfig()
	sc.Raft.Cluster = n.cfg.Cluster
	sc.Raft.NodeID, sc.Raft.Region, sc.Raft.Dir, sc.Raft.Bind = n.cfg.Node, n.cfg.Region, n.cfg.Dir, n.cfg.Raft
	sc.Raft.TLS, sc.Raft.Logger, sc.Raft.Lock = fc.TLS, n.logger, n.lock
	sc.Raft.SnapshotThreshold, sc.Retention = n.cfg.SnapshotEntries, store.Retention{Age: n.cfg.KeepAcknowledged, Bytes: n.cfg.KeepAcknowledgedBytes}
	sc.Raft.Log, sc.Raft.Listen, sc.Raft.Dial = n.cfg.RaftLog, n.peers.listen, n.peers.dial
	n.cfg.TuneRaft(&sc.Raft)
	sc.Layer, sc.Level, sc.Others, sc.Lending = n.disk, n.cfg.level, n.others, n.lend
	if sc.Raft.AtLeast, err = n.reached(); err != nil {
		return err
	}
	sc.Ring, sc.Logger, sc.Found = n.cfg.DataRing, n.logger, n.cfg.Start == Found
	sc.Receipts = n.record.receipts(n.cfg)
	if err := n.readLife(&sc); err != nil {
		return err
	}
	if n.gossip, err = gossip.New(gc); err != nil {
		return err
	}
	if n.store, err = store.Open(sc, n.pool, n.forwardAddress); err != nil {
		return err
	}
	if n.forward, err = forward.NewServer(fc, n.store, n.status); err != nil {
		return err
	}
	n.forward.HearTime(func(now time.Time) { n.regionTime.set(now, time.Now()) })
	n.forward.AnswerHeads(n.answerHeads)
	n.forward.AnswerEntries(n.store.Lend)
	n.forward.AnswerLogins(n.answerLogins)
	n.forward.AnswerTraffic(n.answerTraffic)
	n.grpc = grpc.NewServer(fc.GRPCOptions()...)
	n.forward.Register(n.grpc)
	return nil
}

// readLife tells who founds the region: those that settled it, or, when the node was
// told to found, all peers.
func (n *Node) readLife(sc *store.Config) (err error) {
	if n.founders, err = readFounders(n.cfg.Dir); err != nil {
		return err
	}
	if birth, err := os.ReadFile(filepath.Join(n.cfg.Dir, birthFile)); err == nil {
		n.birth = strings.TrimSpace(string(birth))
	}
	for _, p := range n.cfg.Peers {
		sc.Peers = append(sc.Peers, raftnode.Peer{ID: p.ID, Addr: p.Raft})
	}
	if len(n.founders) == 0 {
		return nil
	}
	sc.Found, sc.Peers = true, nil // it does nothing once there is a log
	for _, f := range n.founders {
		sc.Peers = append(sc.Peers, raftnode.Peer{ID: f.Node, Addr: f.Raft})
	}
	return nil
}

func (n *Node) openLink() error {
	tlsConfig, err := n.cfg.Identity.TLS(identity.TheCentre())
	if err != nil {
		return err
	}
	n.uplink = uplink.New(n.cfg.Region, n.cfg.Node, n.cfg.Version, n.store, n.ledTerm, n.now, n.logger)
	n.uplink.CarryHeads(n.heads.book)
	n.uplink.ShowRefusals(n.lastRefusals)
	n.uplink.OnOffering(n.tickSoon)
	lc := link.DefaultClientConfig()
	lc.Region, lc.Node, lc.Addresses, lc.TLS = n.cfg.Region, n.cfg.Node, n.cfg.Centre, tlsConfig
	lc.Cluster, lc.LineRate, lc.Learnt = n.cfg.Cluster, n.cfg.LinkRate, n.cfg.LearntCentres
	lc.SoftwareVersion, lc.Logger, lc.Answer = n.cfg.Version, n.logger, n.answerCentre
	n.link, err = link.NewClient(lc, n.uplink, n.uplink)
	return err
}

// ledTerm is the newest raft term in which this node is known to have led. A leader
// that is just being deposed has the term of its successor already: with that one
// it would claim the successor's place at the centre.
func (n *Node) ledTerm() uint64 {
	term := n.store.Raft().Term()
	n.mu.Lock()
	defer n.mu.Unlock()
	// Raft leaves the lead before it takes a newer term, so a node that leads
	// after the term was read leads in that term.
	if n.store.IsLeader() {
		n.led = max(n.led, term)
	}
	return n.led
}

// forwardAddress finds where a member takes commands: as it tells by gossip, or
// as it was configured.
func (n *Node) forwardAddress(id string) (string, bool) {
	if m, ok := n.gossip.Member(id); ok && m.ForwardAddr != "" {
		return m.ForwardAddr, true
	}
	for _, p := range n.cfg.Peers {
		if p.ID == id {
			return p.Forward, true
		}
	}
	return "", false
}

func (n *Node) status() forward.Status {
	r, st := n.store.Raft(), n.unready()
	st.Term, st.AppliedIndex, st.Leader = r.Term(), r.AppliedIndex(), r.IsLeader()
	if members, err := r.Servers(); err == nil { // else raft is stopping: it knows of none
		for _, m := range members {
			st.Members = append(st.Members, forward.Member{Node: m.ID, Raft: m.Addr, Voter: m.Voter})
		}
	}
	return st
}

// Start serves. ctx's end stops the node's own work at once, RADIUS included, and
// nobody is handed over to: to stop in order, call Close and leave ctx alone. Close
// is needed in either case.
func (n *Node) Start(ctx context.Context) error {
	ctx, n.cancel = context.WithCancel(ctx)
	serving, stopServing := context.WithCancel(ctx)
	n.stopServing = stopServing
	lis, err := n.peers.listen(n.cfg.Forward)
	if err != nil {
		return fmt.Errorf("edge: listen for other nodes: %w", err)
	}
	n.wg.Go(func() { n.served("forward", n.grpc.Serve(lis)) })
	n.wg.Go(func() { n.served("http", n.serveHTTP()) })
	if err := n.gossip.Start(ctx); err != nil {
		return err
	}
	for _, start := range []func(context.Context) error{n.aaa.Start, n.coa.Start, n.effects.Start, n.radius.Start, n.diameter.Start} {
		if err := start(ctx); err != nil {
			return err
		}
	}
	n.wg.Go(func() { n.refresh(ctx) })
	n.startMonitors(ctx)
	n.wg.Go(func() { n.scanFolders(serving) })
	n.wg.Go(func() { n.recordTraffic(ctx) })
	n.wg.Go(func() { n.lead(serving) })
	n.wg.Go(func() { n.compareHeads(ctx) })
	return nil
}

func (n *Node) served(what string, err error) {
	if err != nil && !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, grpc.ErrServerStopped) {
		n.logger.Error("server ended", "server", what, "error", err)
	}
}

// Close hands leadership over while the node still serves, then stops taking
// packets, answers those it has and stops. Nothing that was acknowledged is lost.
func (n *Node) Close() error {
	n.once.Do(func() {
		n.stopBy(time.Now())
		n.flows.Close(n.cfg.ShutdownTimeout / 8)
		n.store.Raft().HandOver()
		n.err = n.closeRADIUS()
		n.logger.Info("RADIUS closed", "in_flight", n.radius.Stats().InFlight)
		if n.cancel != nil {
			n.cancel()
		}
		n.err = errors.Join(n.err, n.release())
		n.wg.Wait()
		n.err = errors.Join(n.err, n.closeBook())
	})
	return n.err
}

func (n *Node) release() error {
	var err error
	n.closeSelfCare()
	if n.http != nil {
		by := time.Now().Add(time.Second)
		if !n.httpBy.IsZero() && n.httpBy.Before(by) {
			by = n.httpBy
		}
		ctx, cancel := context.WithDeadline(context.Background(), by)
		if n.http.Shutdown(ctx) != nil { // a call takes longer than we have
			err = n.http.Close()
		}
		cancel()
	}
	if n.httpLis != nil {
		n.httpLis.Close() // a second close of a served listener tells nothing new
	}
	if n.store != nil {
		err = errors.Join(err, n.store.Close())
	}
	if n.forward != nil {
		err = errors.Join(err, n.forward.Close())
		n.grpc.Stop()
	}
	if n.pool != nil {
		err = errors.Join(err, n.pool.Close())
	}
	if n.gossip != nil {
		err = errors.Join(err, n.gossip.Close())
	}
	return err
}

// lead does the leader's work while this node leads.
func (n *Node) lead(ctx context.Context) {
	leading := n.store.Raft().Leadership()
	stop := func() {}
	defer func() { stop() }()
	for {
		select {
		case is, open := <-leading:
			stop()
			stop = func() {}
			if !open { // the disk failed: there will be another member
				n.pause(ctx, retryPause)
				leading = n.store.Raft().Leadership()
			}
			if is {
				stop = n.reign(ctx)
			}
		case <-ctx.Done():
			return
		}
	}
}

// reign begins the leader's work and returns what ends it.
func (n *Node) reign(ctx context.Context) (stop func()) {
	n.logger.Info("this node leads the region")
	ctx, cancel := context.WithCancel(ctx)
	n.mu.Lock()
	n.modes.Lead(time.Since(n.started))
	n.mu.Unlock()
	var work sync.WaitGroup
	work.Go(func() {
		n.catchUp(ctx)
		n.found(ctx)
		n.keepTime()
		work.Go(func() { n.runLink(ctx) })
		n.tick(ctx)
	})
	return func() {
		cancel()
		work.Wait()
		n.mu.Lock()
		n.skews, n.jumped, n.moved = nil, 0, time.Time{}
		n.mu.Unlock()
	}
}

// catchUp waits until this replica has applied all that earlier leaders committed:
// what it tells the centre must not be older than what they told.
func (n *Node) catchUp(ctx context.Context) {
	for ctx.Err() == nil && n.store.Raft().Barrier(ctx) != nil {
		n.pause(ctx, retryPause)
	}
}

// retryPause is the wait between tries while the region settles.
const retryPause = 20 * time.Millisecond

func (n *Node) runLink(ctx context.Context) {
	if err := n.link.Run(ctx); err != nil && ctx.Err() == nil {
		n.logger.Error("link ended", "error", err)
	}
}

func (n *Node) meta() command.Meta {
	return command.Meta{At: n.now().UnixMicro(), Node: n.cfg.Node}
}
