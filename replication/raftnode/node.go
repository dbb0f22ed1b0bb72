package raftnode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
	"meridian/replication/identity"
)

// Peer is one voting member of a region.
type Peer struct {
	ID   string
	Addr string // host:port of its raft transport
}

// Node is a running member. Its methods are safe for concurrent use.
type Node struct {
	cfg       Config
	raft      *raft.Raft
	trans     raft.Transport
	store     *store
	verified  *verified
	lock      *Lock // nil: the owner's
	lead      leadership
	counters  *counters
	layer     *tlsLayer // nil when the transport is not ours
	requests  requests
	progress  *progress
	snapshots *snapshots
	calls     *receiving
	currency  currency

	losses    chan string // members whose connection has ended
	stop      chan struct{}
	wg        sync.WaitGroup
	handOnce  sync.Once
	stopBy    atomic.Int64 // Unix nanoseconds, 0 = no limit; see StopBy
	shut      atomic.Bool  // raft is shut down: see state
	founder   atomic.Bool  // Bootstrap was called
	closeOnce sync.Once
	closeErr  error
}

// Open locks and checks the directory, restores the newest snapshot into fsm,
// and starts the member. A BatchingFSM gets whole batches. Without state on
// disk the node waits to be bootstrapped or added by a leader. Errors wrap
// ErrInUse, ErrWrongDir, ErrWrongKeys or ErrLogDamaged where they apply.
func Open(cfg Config, fsm raft.FSM) (*Node, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if err := checkOwnName(cfg); err != nil {
		return nil, err
	}
	n, err := open(cfg, fsm, func(n *Node) (_ networkTransport, err error) {
		if n.layer, err = listenTLS(cfg, n.counters); err != nil {
			return nil, err
		}
		return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream: n.layer, MaxPool: maxPooledConns, MaxRPCsInFlight: cfg.MaxRPCsInFlight,
			Timeout: cfg.RPCTimeout, Logger: newHCLog(cfg.Logger, "raft-net"),
		}), nil
	})
	if err != nil {
		return nil, err
	}
	lost := n.lost
	n.layer.lost.Store(&lost)
	n.wg.Go(n.watchLosses)
	n.standIfAlone()
	return n, nil
}

func checkOwnName(cfg Config) error {
	leaf, err := leafOf(cfg.TLS)
	if err != nil {
		return err
	}
	own, err := identity.FromCertificate(leaf)
	if err != nil {
		return fmt.Errorf("raftnode config: TLS: %w", err)
	}
	if want := identity.Node(cfg.Region, cfg.NodeID); own != want {
		return fmt.Errorf("raftnode config: TLS certificate is for %s, this node is %s; issue one for it", own, want)
	}
	return nil
}

// open is Open with a transport of the caller's making.
func open(cfg Config, fsm raft.FSM, listen func(*Node) (networkTransport, error)) (_ *Node, err error) {
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("raftnode: %w", err)
	}
	n := &Node{cfg: cfg, counters: &counters{}, stop: make(chan struct{}), losses: make(chan string, 8), requests: requests{down: make(chan struct{})}}
	defer func() {
		if err != nil {
			err = errors.Join(err, n.release())
		}
	}()
	if n.cfg.Disk == nil {
		dc := disk.DefaultConfig()
		dc.Dir = cfg.Dir
		if n.cfg.Disk, err = disk.New(dc); err != nil {
			return nil, err
		}
	}
	if cfg.Lock == nil {
		if n.lock, err = LockDir(cfg.Dir); err != nil {
			return nil, err
		}
	}
	if err := claimDir(cfg.Dir, nodeInfo{Format: dirFormat, Cluster: cfg.Cluster, Region: cfg.Region, Node: cfg.NodeID, Log: logName(cfg.Log)}, cfg.Ring, n.cfg.Disk); err != nil {
		return nil, err
	}
	n.cfg.Disk.Sweep()
	snaps, err := openSnapshots(cfg.Dir, cfg.SnapshotsRetained, n.cfg.Disk, cfg.Logger)
	if err != nil {
		return nil, err
	}
	newest, err := newestSnapshot(snaps.FileSnapshotStore, cfg.Logger)
	if err != nil {
		return nil, err
	}
	snaps.before, snaps.start = cfg.Before, newest.id
	if n.store, err = openStore(cfg.Dir, cfg.Log, cfg.SegmentBytes, cfg.Ring, n.cfg.Disk, cfg.Logger, n.counters); err != nil {
		return nil, err
	}
	if err := n.store.check(newest.index, newest.term); err != nil {
		return nil, err
	}
	if err := n.sealOn(); err != nil {
		return nil, err
	}
	if err := n.reaches(newest.index); err != nil {
		return nil, err
	}
	if err := n.store.goOnAfter(newest.index, newest.term); err != nil {
		return nil, err
	}
	n.verified = newVerified(n.store, cfg.VerifyEach)
	cache, err := raft.NewLogCache(cfg.LogCache, n.verified)
	if err != nil {
		return nil, fmt.Errorf("raftnode: %w", err)
	}
	trans, err := listen(n)
	if err != nil {
		return nil, err
	}
	calls := &receiving{room: snaps.takes, hangUp: n.hangUp, committed: n.currency.tell, each: 2 * cfg.Heartbeat}
	n.trans, n.snapshots, n.calls = guarded(canvassing{trans}, n.store, calls), snaps, calls
	fsm, n.progress = watched(fsm)
	log := &applying{LogCache: cache, store: n.store, snapshots: snaps, taken: func() uint64 { return n.raft.AppliedIndex() }, lost: make(chan error)}
	if n.raft, err = newRaft(raftConfig(cfg), fsm, log, n.store, snaps, n.trans); err != nil {
		return nil, fmt.Errorf("raftnode: start node %s of region %s: %w", cfg.NodeID, cfg.Region, err)
	}
	n.store.owner = n
	n.store.running.Store(true)
	calls.applied, calls.waits, calls.heard, calls.former = n.raft.AppliedIndex, n.waits, n.raft.LastContact, n.former
	calls.member.Store(n.raft)
	go calls.pass()
	n.wg.Go(n.watchLeadership)
	n.wg.Go(n.watchCurrency)
	n.wg.Go(func() { n.replaceLost(log.lost) })
	return n, nil
}

// newRaft is raft.NewRaft, which panics with the error where it cannot store its term or read its
// log. What else panics, in the state machine that is restored, is a programmer's error.
func newRaft(rc *raft.Config, fsm raft.FSM, log raft.LogStore, stable raft.StableStore, snaps raft.SnapshotStore, trans raft.Transport) (r *raft.Raft, err error) {
	defer func() {
		if p := recover(); p != nil {
			_, bug := p.(runtime.Error)
			if err, _ = p.(error); bug || err == nil {
				panic(p)
			}
		}
	}()
	return raft.NewRaft(rc, fsm, log, stable, snaps, trans)
}

// reaches refuses a directory that was replaced by an older copy of itself: the
// member would vote without what it had acknowledged.
func (n *Node) reaches(snapshot uint64) error {
	last, err := n.store.LastIndex()
	if err != nil {
		return fmt.Errorf("raftnode: %w", err)
	}
	if last = max(last, snapshot); last >= n.cfg.AtLeast {
		return nil
	}
	return fmt.Errorf("%w: %s ends at log index %d, node %s had applied index %d: remove this member at the leader, empty the directory and let the node join again",
		ErrRolledBack, n.cfg.Dir, last, n.cfg.NodeID, n.cfg.AtLeast)
}

func raftConfig(cfg Config) *raft.Config {
	rc := raft.DefaultConfig()
	rc.LocalID = raft.ServerID(cfg.NodeID)
	rc.HeartbeatTimeout = cfg.Heartbeat
	rc.ElectionTimeout = cfg.Election
	rc.LeaderLeaseTimeout = cfg.LeaderLease
	rc.CommitTimeout = cfg.CommitTimeout
	rc.MaxAppendEntries = cfg.MaxAppendEntries
	rc.BatchApplyCh = true
	rc.SnapshotThreshold = cfg.SnapshotThreshold
	rc.SnapshotInterval = cfg.SnapshotInterval
	rc.TrailingLogs = cfg.TrailingLogs
	rc.PreVoteDisabled = false // a node that was cut off must not depose a good leader
	rc.ShutdownOnRemove = false
	rc.NoLegacyTelemetry = true
	rc.Logger = newHCLog(cfg.Logger, "raft")
	return rc
}

func (n *Node) watchLeadership() {
	for {
		select {
		case leading := <-n.raft.LeaderCh():
			n.lead.set(leading)
		case <-n.stop:
			n.lead.close()
			return
		}
	}
}

// Bootstrap makes the first configuration of a new region. It does nothing when
// the node has any state, so that every node may call it at every start with the
// same peers; peers must name this node. The last of them stands for election at once:
// in a new region there is no leader to wait for.
func (n *Node) Bootstrap(peers []Peer) error {
	var conf raft.Configuration
	self := false
	for _, p := range peers {
		self = self || p.ID == n.cfg.NodeID
		conf.Servers = append(conf.Servers, raft.Server{
			Suffrage: raft.Voter, ID: raft.ServerID(p.ID), Address: raft.ServerAddress(p.Addr),
		})
	}
	if !self {
		return fmt.Errorf("raftnode: bootstrap peers %v do not name this node %q; give all members, itself included", peers, n.cfg.NodeID)
	}
	n.founder.Store(true)
	if n.raft.LastIndex() > 0 { // also while the disk fails: the node is not refused for what it does not need
		return nil
	}
	answer := make(chan error, 1)
	go func() { answer <- n.raft.BootstrapCluster(conf).Error() }()
	var err error
	select {
	case err = <-answer:
	case <-n.cfg.Disk.Failing(): // raft may have ended by that, and answers nothing until the node is closed
		err = n.cfg.Disk.Err()
	}
	switch {
	case errors.Is(err, raft.ErrCantBootstrap):
		return nil
	case err != nil:
		return fmt.Errorf("raftnode: bootstrap with %v: %w", peers, err)
	case n.layer != nil && peers[len(peers)-1].ID == n.cfg.NodeID:
		n.stand()
	}
	return nil
}

// Barrier returns when everything that was committed before has been applied
// here. Only the leader can.
func (n *Node) Barrier(ctx context.Context) error {
	return n.ask(ctx, "barrier", func() raft.Future { return n.raft.Barrier(0) })
}

// VerifyLeader returns nil when a majority still follows this node at a moment
// after the call.
func (n *Node) VerifyLeader(ctx context.Context) error {
	return n.ask(ctx, "verify leader", n.raft.VerifyLeader)
}

// Snapshot makes a snapshot now. It returns nil also when there is nothing new
// since the last.
func (n *Node) Snapshot(ctx context.Context) error {
	err := n.ask(ctx, "snapshot", func() raft.Future { return n.raft.Snapshot() })
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return err
}

// TransferLeadership hands over to the most advanced follower.
func (n *Node) TransferLeadership(ctx context.Context) error {
	return n.ask(ctx, "transfer leadership", n.raft.LeadershipTransfer)
}

// AddVoter gives a member its vote, adds one, or changes the address of one. Only
// the leader can. The member must run and prove to be that node: once it votes, a
// region of two cannot commit anything without it, not even its removal.
func (n *Node) AddVoter(ctx context.Context, p Peer) error {
	return n.add(ctx, "add voter", p, n.raft.AddVoter)
}

// AddNonvoter adds a member that gets the log and does not count towards the
// majority. Only the leader can; the member must run and prove to be that node.
func (n *Node) AddNonvoter(ctx context.Context, p Peer) error {
	return n.add(ctx, "add non-voter", p, n.raft.AddNonvoter)
}

func (n *Node) add(ctx context.Context, what string, p Peer, by func(raft.ServerID, raft.ServerAddress, uint64, time.Duration) raft.IndexFuture) error {
	if n.layer != nil {
		if err := n.layer.prove(ctx, p); err != nil {
			return fmt.Errorf("raftnode: %s %s: %w; start that node first and check its address", what, p.ID, err)
		}
	}
	return n.ask(ctx, what+" "+p.ID, func() raft.Future {
		return by(raft.ServerID(p.ID), raft.ServerAddress(p.Addr), 0, enqueueTimeout(ctx))
	})
}

// TransferTo hands leadership over to a voter.
func (n *Node) TransferTo(ctx context.Context, p Peer) error {
	return n.ask(ctx, "transfer leadership to "+p.ID, func() raft.Future {
		return n.raft.LeadershipTransferToServer(raft.ServerID(p.ID), raft.ServerAddress(p.Addr))
	})
}

// RemoveServer removes a member. Only the leader can.
func (n *Node) RemoveServer(ctx context.Context, id string) error {
	return n.ask(ctx, "remove server "+id, func() raft.Future {
		return n.raft.RemoveServer(raft.ServerID(id), 0, enqueueTimeout(ctx))
	})
}

// Server is a member by raft's configuration.
type Server struct {
	Peer
	Voter bool
}

// Servers are all members by the newest configuration that this node knows.
func (n *Node) Servers() ([]Server, error) {
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return nil, fmt.Errorf("raftnode: configuration: %w", err)
	}
	var out []Server
	for _, s := range f.Configuration().Servers {
		out = append(out, Server{Peer: Peer{ID: string(s.ID), Addr: string(s.Address)}, Voter: s.Suffrage == raft.Voter})
	}
	return out, nil
}

// Peers are the voting ones of Servers.
func (n *Node) Peers() ([]Peer, error) {
	servers, err := n.Servers()
	var out []Peer
	for _, s := range servers {
		if s.Voter {
			out = append(out, s.Peer)
		}
	}
	return out, err
}

// enqueueTimeout is what remains of ctx; 0, without a deadline, waits on.
func enqueueTimeout(ctx context.Context) time.Duration {
	if d, ok := ctx.Deadline(); ok {
		return max(time.Until(d), time.Millisecond)
	}
	return 0
}
