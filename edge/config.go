package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"meridian/edge/command"
	"meridian/internal/process/clockfile"
	"meridian/ops/metrics"
	"meridian/replication/disk"
	"meridian/replication/identity"
	"meridian/replication/raftnode"
	"meridian/replication/seal"
)

// What the nodes of a region exchange (commands of the log, batches, snapshots) has
// one version; nodes whose ranges share none refuse each other.
const (
	minProtocol = 1
	maxProtocol = 1
)

// Peer is a member that founds the region.
type Peer struct {
	ID      string
	Raft    string // host:port
	Forward string // host:port
	Gossip  string // host:port
}

// Start is what a node does when its directory holds no state.
type Start uint8

// Ways to start.
const (
	Resume Start = iota // refuse: a node that has been a member must bring its state
	Found               // found the region together with Peers
	Join                // wait for the leader to add this node
)

// Config is one node of a region.
type Config struct {
	Cluster string // the installation: nodes and a centre of another are refused
	Region  string
	Node    string
	Dir     string

	// Site names the place that fails as a whole, such as a building. It may be empty. See fleet.CentreSite.
	Site string
	// SiteAddress is the RADIUS address that the site's nodes share, if they do. Something else assigns it.
	SiteAddress netip.Addr

	RadiusAuth netip.AddrPort // where Access-Requests come in
	RadiusAcct netip.AddrPort // where Accounting-Requests come in
	HTTP       string         // status, metrics and the node's API, host:port
	// HTTPCertFile and HTTPKeyFile are the certificate, PEM, by which HTTP is served
	// over TLS. Without them tokens and balances travel in clear text.
	HTTPCertFile, HTTPKeyFile string
	// Diameter is online charging for mobile cores and IMS.
	Diameter Diameter
	// SelfCare is the page for subscribers.
	SelfCare SelfCare

	Raft    string   // between nodes, mutual TLS, host:port
	Forward string   // between nodes, mutual TLS, host:port
	Gossip  string   // between nodes, encrypted, host:port
	Peers   []Peer   // all founding members, this node included
	Centre  []string // link servers of the centre, host:port
	// LearntCentres returns further link servers. It is called before each connection, and may be nil.
	LearntCentres func() []string

	Identity *identity.Bundle // names this node
	DataRing *seal.Ring       // seals log, segments and snapshots
	// ReadDataRing reads the data keys anew, for a rotation; nil: they cannot change
	// while the node runs.
	ReadDataRing func(context.Context) (*seal.Ring, error)
	Ring         *seal.Ring // the region's ring, with which the centre seals credentials
	GossipKey    []byte     // 32 octets, or several such keys: see gossip.Config

	// Start says what a node without state does. A member whose disk was lost must
	// not come back empty on its own: it would vote without what it acknowledged.
	Start Start

	// level is the highest feature level that the node offers: the version's, unless a
	// test makes it another version.
	level uint64
	// HoldLevel keeps the region at or below a feature level, until the centre raises it. 0 holds nothing.
	HoldLevel uint64

	Policy   command.Policy // given to the region when it is founded
	Version  string
	TickEach time.Duration // how often region time moves
	// IsolatedAfter is how long the link may be away before the region calls itself
	// isolated; see uplink.Standing.
	IsolatedAfter time.Duration
	// LinkRate is what the line to the centre carries, in bytes a second; 0 is not
	// limited.
	LinkRate int
	// StaleAfter is how long a node may be without a leader, or behind with its log, before
	// it accepts only what needs no exactness.
	StaleAfter time.Duration
	// RaftLog keeps raft's log; a directory keeps what it was begun with.
	RaftLog raftnode.Engine
	// SnapshotEntries is how many log entries make a new snapshot due.
	SnapshotEntries uint64
	// KeepAcknowledged and KeepAcknowledgedBytes limit the acknowledged entries that the node keeps for a
	// centre that is restored from a backup.
	KeepAcknowledged      time.Duration
	KeepAcknowledgedBytes int64
	// KeepPackets and KeepPacketsBytes limit the record of RADIUS packets. 0 keeps none.
	KeepPackets      time.Duration
	KeepPacketsBytes int64
	// HeadsEach is how often the node compares its heads with the other nodes', SignEach
	// how much region time may pass until it signs one.
	HeadsEach, SignEach time.Duration
	// MemoryLimit is how many octets of live heap the node may hold: from nine tenths of
	// it on it takes no new session. 0: no limit.
	MemoryLimit uint64
	// Disk are the limits of the data disk; its Dir is Dir.
	Disk disk.Config
	// Flows is where NetFlow and IPFIX come in while the region has an exporter; zero: port 2055 beside RadiusAcct.
	Flows netip.AddrPort
	// CDRDir has a watched folder for each CDR source; empty: cdr in Dir.
	CDRDir string
	// EAPCRLFile has the revocation lists for EAP-TLS; empty: eap.crl in Dir.
	EAPCRLFile string

	// Sandbox is the clock of a sandbox, which region time follows. It is nil in production.
	Sandbox *clockfile.Clock
	// ClockOffset is how far this node's clock is wrong by, for what it says of the
	// time; nil: it is the machine's. Tests put clocks wrong by it.
	ClockOffset func() time.Duration
	// TuneRaft changes raft's limits where a test needs others.
	TuneRaft func(*raftnode.Config)

	// ShutdownTimeout is how long the process waits for Close.
	ShutdownTimeout time.Duration
	// DebugTokenHash is the SHA-256, in hexadecimal, of the bearer token of
	// /debug/pprof/; empty serves none.
	DebugTokenHash string

	Logger   *slog.Logger
	Registry *metrics.Registry // nil: no metrics are exported
}

// DefaultConfig returns the limits and times; who, where and the keys are to be
// given.
func DefaultConfig() Config {
	policy := command.DefaultPolicy()
	policy.RenewalSpread, policy.RenewalsPerHour = 300, 0
	return Config{
		level: command.Level, TuneRaft: func(*raftnode.Config) {}, Policy: policy, TickEach: time.Second, IsolatedAfter: 10 * time.Second,
		StaleAfter: 10 * time.Second, SnapshotEntries: 8192, RaftLog: raftnode.EngineWAL,
		HeadsEach: time.Second, SignEach: 10 * time.Second, Disk: disk.DefaultConfig(),
		ShutdownTimeout: 8 * time.Second, KeepAcknowledged: 72 * time.Hour, KeepAcknowledgedBytes: 4 << 30,
		KeepPackets: 7 * 24 * time.Hour, KeepPacketsBytes: 2 << 30,
	}
}

// Validate reports every fault at once.
func (c *Config) Validate() error {
	var faults []error
	bad := func(format string, args ...any) { faults = append(faults, fmt.Errorf("edge config: "+format, args...)) }
	if !identity.ValidName(c.Region) || !identity.ValidName(c.Node) {
		bad("region %q, node %q: set both, each to 1 to 63 lower-case letters, digits and hyphens", c.Region, c.Node)
	}
	if !identity.ValidName(c.Cluster) {
		bad("cluster %q: use 1 to 63 lower-case letters, digits and hyphens", c.Cluster)
	}
	if c.Dir == "" {
		bad("dir is empty: set it to the node's data directory")
	}
	if !c.RadiusAuth.IsValid() || !c.RadiusAcct.IsValid() {
		bad("radius_auth %v, radius_acct %v: give both as address:port", c.RadiusAuth, c.RadiusAcct)
	}
	for name, addr := range map[string]string{"http": c.HTTP, "raft": c.Raft, "forward": c.Forward, "gossip": c.Gossip} {
		if _, _, err := net.SplitHostPort(addr); err != nil {
			bad("%s %q: write host:port", name, addr)
		}
	}
	if (c.HTTPCertFile == "") != (c.HTTPKeyFile == "") {
		bad("http_cert_file %q, http_key_file %q: set both or neither", c.HTTPCertFile, c.HTTPKeyFile)
	}
	self := false
	for _, p := range c.Peers {
		self = self || p.ID == c.Node
	}
	if !self {
		bad("peers: this node, %q, is not in the list: list all founding members", c.Node)
	}
	if len(c.Centre) == 0 {
		bad("centre is empty: give host:port of at least one link server")
	}
	if c.Identity == nil || c.DataRing == nil || c.Ring == nil || len(c.GossipKey) == 0 {
		bad("identity, data ring, region ring or gossip key is missing: name their files")
	}
	if c.Logger == nil {
		bad("logger is missing")
	}
	if c.TickEach <= 0 || c.IsolatedAfter <= 0 || c.StaleAfter <= 0 || c.SnapshotEntries < 1 || c.ShutdownTimeout <= 0 {
		bad("tick_each, isolated_after, stale_after, snapshot_entries and shutdown_timeout must be above 0")
	}
	if !c.RaftLog.Valid() {
		bad("raft_log %q: write %s or %s", c.RaftLog, raftnode.EngineWAL, raftnode.EngineBolt)
	}
	if c.HeadsEach <= 0 || c.SignEach <= 0 {
		bad("heads_each %s, sign_each %s: both must be above 0", c.HeadsEach, c.SignEach)
	}
	d := c.Disk
	d.Dir = c.Dir
	if err := d.Validate(); err != nil && c.Dir != "" {
		bad("%w", err)
	}
	if err := c.Policy.Validate(); err != nil {
		bad("%w: see DefaultPolicy for usable values", err)
	}
	return errors.Join(faults...)
}
