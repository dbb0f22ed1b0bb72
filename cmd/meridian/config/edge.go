package config

import (
	"context"
	"net/netip"
	"time"

	"meridian/edge"
	"meridian/internal/process/clockfile"
	"meridian/ops/logging"
	"meridian/replication/gossip"
	"meridian/replication/identity"
	"meridian/replication/kms"
	"meridian/replication/raftnode"
	"meridian/replication/seal"
)

// Edge is the file of `meridian edge`. Paths are taken from the file's own
// folder.
type Edge struct {
	Cluster string `yaml:"cluster" doc:"name of the installation; the centre and all its regions must use the same" is:"name" need:"acme"`
	Region  string `yaml:"region" doc:"name of the region" is:"name" need:"north"`
	Node    string `yaml:"node" doc:"name of this node; it must be in peers and must never be reused for another machine" is:"name" need:"north-1"`
	Dir     string `yaml:"dir" doc:"data directory" need:"data"`

	Site        string `yaml:"site" doc:"the place that fails as a whole, such as a building; centre marks a node beside the centre, which leaves leadership to the other sites" is:"name"`
	SiteAddress string `yaml:"site_address" doc:"IP address for RADIUS that the nodes of the site share, by keepalived or routing; the console gives it to routers"`

	RadiusAuth string `yaml:"radius_auth" doc:"listen address for RADIUS Access-Requests" is:"address:port" need:"192.0.2.11:1812"`
	RadiusAcct string `yaml:"radius_acct" doc:"listen address for RADIUS Accounting-Requests" is:"address:port" need:"192.0.2.11:1813"`
	HTTP       string `yaml:"http" doc:"listen address of the node's API, status and metrics" is:"host:port" need:"192.0.2.11:8090"`

	HTTPCertFile string `yaml:"http_cert_file" doc:"TLS certificate of the API, in PEM, reloaded when the file changes; required unless http is a loopback address" is:"file"`
	HTTPKeyFile  string `yaml:"http_key_file" doc:"private key of http_cert_file, in PEM" is:"secret file"`

	Diameter Diameter `yaml:"diameter" doc:"online charging, served on the address of radius_auth once a Diameter peer is registered"`

	SelfCare SelfCare `yaml:"self_care" doc:"the page for subscribers, to which a walled garden can point"`

	Raft    string   `yaml:"raft" doc:"address for Raft replication between nodes, with mutual TLS" is:"host:port" need:"192.0.2.11:7001"`
	Forward string   `yaml:"forward" doc:"address for commands forwarded between nodes, with mutual TLS" is:"host:port" need:"192.0.2.11:7002"`
	Gossip  string   `yaml:"gossip" doc:"address for encrypted membership gossip between nodes, TCP and UDP" is:"address:port" need:"192.0.2.11:7946"`
	Centre  []string `yaml:"centre" doc:"link addresses of the centre's servers, tried in turn" is:"host:port" need:"[\"198.51.100.1:7000\"]"`
	Peers   []Peer   `yaml:"peers" doc:"the founding nodes of the region, including this one, each with id, raft, forward and gossip" need:"the four fields of this node"`

	Identity       Identity `yaml:"identity" doc:"certificate that identifies this process to the others"`
	DataRingFile   string   `yaml:"data_ring_file" doc:"key file that encrypts the Raft log, ledger segments and snapshots; the same on all nodes" is:"secret file" need:"keys/north.data.ring"`
	DataRingKMS    KMS      `yaml:"data_ring_kms" doc:"key management system that wraps the keys of data_ring_file; without one they are in clear text"`
	RingFile       string   `yaml:"region_ring_file" doc:"key file with which the centre encrypts the region's passwords and NAS secrets" is:"secret file" need:"keys/north.ring"`
	RingKMS        KMS      `yaml:"region_ring_kms" doc:"key management system that wraps the keys of region_ring_file; without one they are in clear text"`
	GossipKeyFile  string   `yaml:"gossip_key_file" doc:"file with 32 bytes in hexadecimal, the same on all nodes; it has a second line during a key change" is:"secret file" need:"keys/north.gossip"`
	DebugTokenFile string   `yaml:"debug_token_file" doc:"file with the bearer token for /debug/pprof/; empty turns profiling off" is:"secret file"`

	Policy          Policy        `yaml:"policy" doc:"rules of the region, in whole seconds; read only when the region is created, and changed later with meridian ctl edge set-policy"`
	TickEach        time.Duration `yaml:"tick_each" doc:"interval at which region time advances" min:"10ms" max:"1m"`
	IsolatedAfter   time.Duration `yaml:"isolated_after" doc:"how long the link may be down before the region is isolated and grants offline credit; it is degraded after half of this, and connected again after a fifth of it with a link" min:"100ms" max:"24h"`
	StaleAfter      time.Duration `yaml:"stale_after" doc:"how long a node may be without a leader, or behind with its log, before it accepts only requests that need no exact state" min:"1s" max:"1h"`
	LinkRate        int           `yaml:"link_rate" doc:"capacity of the link to the centre in bytes per second; batches are compressed, sized and paced for it, and 0 turns that off" min:"0" max:"1_000_000_000"`
	RaftLog         string        `yaml:"raft_log" doc:"storage engine of the Raft log, wal or boltdb; an existing data directory keeps its engine"`
	SnapshotEntries uint64        `yaml:"snapshot_entries" doc:"number of log entries between snapshots" min:"16" max:"100_000_000"`
	MemoryLimitMiB  uint64        `yaml:"memory_limit_mib" doc:"memory limit in MiB, also for the garbage collector; at 90% the node answers no new logins; 0 means 75% of the cgroup's or machine's memory" min:"0" max:"10_000_000"`
	Disk            Disk          `yaml:"disk" doc:"thresholds for a low, full or stalled data disk"`
	ShutdownTimeout time.Duration `yaml:"shutdown_timeout" doc:"time allowed after SIGTERM to hand over leadership and answer pending requests" min:"1s" max:"9s"`
	LanguagesDir    string        `yaml:"languages_dir" doc:"directory of PO files that add languages or reword texts; if empty, languages beside this file"`
	Log             Log           `yaml:"log" doc:"logging to standard error"`

	KeepAcknowledged    time.Duration `yaml:"keep_acknowledged" doc:"how long the node keeps ledger entries that the centre has acknowledged, to resend them if the centre is restored from a backup; 0 keeps none" min:"0s" max:"8760h"`
	KeepAcknowledgedMiB int64         `yaml:"keep_acknowledged_mib" doc:"disk space in MiB for those entries; the oldest go first, and all go when the disk is low" min:"0" max:"10_000_000"`

	KeepPackets    time.Duration `yaml:"keep_packets" doc:"how long the node keeps RADIUS requests and its replies, without their secrets; 0 keeps none, and the login log then ends with a restart" min:"0s" max:"2160h"`
	KeepPacketsMiB int64         `yaml:"keep_packets_mib" doc:"disk space in MiB for those packets; the oldest go first, and all go before the disk is low" min:"0" max:"65_536"`

	HoldLevel uint64 `yaml:"hold_level" doc:"feature level above which the region rises only by meridian ctl region raise-level; 1 to 8 count as 9; 0 lets it rise with its last upgraded node" min:"0" max:"1000"`

	Flows string `yaml:"flows" doc:"listen address for NetFlow and IPFIX, opened while the region has an exporter; empty means the address of radius_acct with its port plus 242, so 2055 beside 1813" is:"address:port"`

	CDRDir string `yaml:"cdr_dir" doc:"directory with a watched folder for each source of CDR files; empty means cdr in the data directory"`

	EAPCRLFile string `yaml:"eap_crl_file" doc:"revocation lists for EAP-TLS, in PEM or DER, read again when the file changes; empty means eap.crl in the data directory"`

	SandboxClock string `yaml:"sandbox_clock" doc:"clock file of a sandbox, the same as its centre's; empty in production" is:"file"`
}

// KMS names the one provider that wraps the keys of a file.
type KMS struct {
	KeyringFile string        `yaml:"keyring_file" doc:"key file whose keys do the wrapping" is:"secret file"`
	Command     []string      `yaml:"command" doc:"program, with its arguments, that wraps and unwraps keys"`
	Socket      string        `yaml:"socket" doc:"Unix socket of a server that wraps and unwraps keys"`
	Timeout     time.Duration `yaml:"timeout" doc:"how long to wait for the program or server" min:"10ms" max:"1m"`
}

// Peer is a founding member of the region.
type Peer struct {
	ID      string `yaml:"id" doc:"the node's name" is:"name" need:"north-1"`
	Raft    string `yaml:"raft" doc:"its raft address" is:"host:port" need:"192.0.2.11:7001"`
	Forward string `yaml:"forward" doc:"its forward address" is:"host:port" need:"192.0.2.11:7002"`
	Gossip  string `yaml:"gossip" doc:"its gossip address" is:"host:port" need:"192.0.2.11:7946"`
}

// Disk are the limits of the data disk.
type Disk struct {
	LowMiB     uint64        `yaml:"low_mib" doc:"with less free space, in MiB, the node is not ready, and hands over leadership or takes only flat-rate logins" min:"1" max:"10_000_000"`
	ReserveMiB uint64        `yaml:"reserve_mib" doc:"with less free space, in MiB, nothing is appended to the log; at most low_mib" min:"1" max:"10_000_000"`
	StallAfter time.Duration `yaml:"stall_after" doc:"a write or sync that takes longer makes the node give up leadership" min:"100ms" max:"1m"`
}

// Policy is given to the region once, when it is founded.
type Policy struct {
	CutAge            time.Duration `yaml:"cut_age" doc:"age at which the usage of a session is written to the ledger as a partial record; longer once the region has been isolated for half a day; from 1h on, usage without a price is written daily" min:"1s" max:"24h" json:"CutAge"`
	CutAmount         int64         `yaml:"cut_amount" doc:"cost, in millionths of the currency, at which a partial record is written; 0 turns this off" min:"0" max:"1_000_000_000_000_000" json:"CutAmount"`
	StaleAfter        time.Duration `yaml:"stale_after" doc:"a session without accounting requests for this long is closed" min:"1m" max:"168h" json:"StaleAfter"`
	TombstoneLife     time.Duration `yaml:"tombstone_life" doc:"how long closed sessions are remembered; usage that arrives later is recorded but not charged" min:"1h" max:"8760h" json:"TombstoneLife"`
	ReservationTTL    time.Duration `yaml:"reservation_ttl" doc:"how long the reservation of a login waits for its Accounting-Start" min:"1s" max:"1h" json:"ReservationTTL"`
	MaxBacklogEntries int64         `yaml:"max_backlog_entries" doc:"number of ledger entries not yet acknowledged by the centre at which new sessions are refused" min:"1" max:"10_000_000_000" json:"MaxBacklogEntries"`
	DuePerTick        int64         `yaml:"due_per_tick" doc:"most scheduled items, such as renewals and expiries, that one tick handles" min:"1" max:"1_000_000" json:"DuePerTick"`
	MaxBacklogMiB     int64         `yaml:"max_backlog_mib" doc:"size in MiB of the unacknowledged ledger entries at which new sessions are refused" min:"1" max:"10_000_000" json:"MaxBacklogMiB"`
	MaxBacklogAge     time.Duration `yaml:"max_backlog_age" doc:"age of the oldest unacknowledged ledger entry at which new sessions are refused" min:"1h" max:"8760h" json:"MaxBacklogAge"`
	MaxTombstones     int64         `yaml:"max_tombstones" doc:"most closed sessions and charged events that are remembered; beyond it, usage of new sessions is recorded but not charged, and events are refused from 75% of it" min:"1" max:"1_000_000_000" json:"MaxTombstones"`
	MaxSessions       int64         `yaml:"max_sessions" doc:"most open sessions in the region; usage of further sessions is recorded but not charged" min:"1" max:"100_000_000" json:"MaxSessions"`
	RenewalSpread     time.Duration `yaml:"renewal_spread" doc:"renewals due at the same instant are spread over this long, while service continues" min:"0s" max:"24h" json:"RenewalSpread"`
	RenewalsPerHour   int64         `yaml:"renewals_per_hour" doc:"most renewals per hour; beyond it, none is charged until the limit is raised; 0 means the number of subscriptions plus 100" min:"0" max:"1_000_000_000" json:"RenewalsPerHour"`
	MaxNASSessions    int64         `yaml:"max_nas_sessions" doc:"most open sessions of one NAS; usage of further sessions is recorded but not charged" min:"1" max:"100_000_000" json:"MaxNASSessions"`
}

// DefaultEdge returns the documented defaults; who, where and the keys are the
// operator's to give.
func DefaultEdge() Edge {
	d := edge.DefaultConfig()
	p := d.Policy
	return Edge{
		Dir: "data", TickEach: d.TickEach, IsolatedAfter: d.IsolatedAfter, StaleAfter: d.StaleAfter,
		SnapshotEntries: d.SnapshotEntries, RaftLog: string(d.RaftLog), ShutdownTimeout: d.ShutdownTimeout, Log: defaultLog(),
		KeepAcknowledged: d.KeepAcknowledged, KeepAcknowledgedMiB: d.KeepAcknowledgedBytes >> 20,
		KeepPackets: d.KeepPackets, KeepPacketsMiB: d.KeepPacketsBytes >> 20,
		DataRingKMS: KMS{Timeout: kms.DefaultTimeout}, RingKMS: KMS{Timeout: kms.DefaultTimeout},
		Disk: Disk{LowMiB: d.Disk.LowBytes >> 20, ReserveMiB: d.Disk.ReserveBytes >> 20, StallAfter: d.Disk.StallAfter},
		Policy: Policy{
			CutAge: seconds(p.CutAge), CutAmount: p.CutAmount, StaleAfter: seconds(p.StaleAfter), TombstoneLife: seconds(p.TombstoneLife),
			ReservationTTL: seconds(p.ReservationTTL), MaxBacklogEntries: p.MaxBacklogEntries, DuePerTick: p.DuePerTick,
			MaxBacklogMiB: p.MaxBacklogBytes >> 20, MaxBacklogAge: seconds(p.MaxBacklogAge), MaxTombstones: p.MaxTombstones, MaxSessions: p.MaxSessions, MaxNASSessions: p.MaxNASSessions,
			RenewalSpread: seconds(p.RenewalSpread), RenewalsPerHour: p.RenewalsPerHour,
		},
	}
}

func seconds(n int64) time.Duration { return time.Duration(n) * time.Second }

// LoadEdge reads the file, the environment (as os.Environ gives it) and every file
// that is named. All faults are told at once; each is a *Fault.
func LoadEdge(path string, environ []string) (edge.Config, logging.Config, error) {
	s := DefaultEdge()
	l, err := load(path, environ, envEdge, &s)
	if err != nil {
		return edge.Config{}, logging.Config{}, err
	}
	cfg := edge.DefaultConfig()
	cfg.Cluster, cfg.Region, cfg.Node, cfg.Dir = s.Cluster, s.Region, s.Node, l.path(s.Dir)
	cfg.RadiusAuth, _ = netip.ParseAddrPort(s.RadiusAuth) // checked by load
	cfg.RadiusAcct, _ = netip.ParseAddrPort(s.RadiusAcct)
	cfg.Site, cfg.SiteAddress = s.Site, l.siteAddress(s)
	cfg.HTTP, cfg.Raft, cfg.Forward, cfg.Gossip, cfg.Centre = s.HTTP, s.Raft, s.Forward, s.Gossip, s.Centre
	l.api(s.HTTP, s.HTTPCertFile, s.HTTPKeyFile)
	cfg.HTTPCertFile, cfg.HTTPKeyFile = l.path(s.HTTPCertFile), l.path(s.HTTPKeyFile)
	cfg.SelfCare = l.selfCare(s.SelfCare)
	cfg.Flows, _ = netip.ParseAddrPort(s.Flows)
	cfg.Diameter = l.diameter(s.Diameter)
	cfg.CDRDir, cfg.EAPCRLFile = l.path(s.CDRDir), l.path(s.EAPCRLFile)
	cfg.Sandbox = read(l, "sandbox_clock", s.SandboxClock, clockfile.Open)
	for _, p := range s.Peers {
		cfg.Peers = append(cfg.Peers, edge.Peer(p))
	}
	l.peers(s)
	cfg.Identity = l.bundle("identity", s.Identity)
	if cfg.Identity != nil && cfg.Identity.ID != identity.Node(s.Region, s.Node) {
		l.fault("identity.cert", "the certificate was issued to %s: use the certificate of node %s in region %s", cfg.Identity.ID, s.Node, s.Region)
	}
	if cfg.Identity != nil {
		if err := cfg.Identity.Follow(l.path(s.Identity.Cert)); err != nil {
			l.fault("identity.cert", "%v", err)
		}
	}
	cfg.ReadDataRing = l.ring(l.path(s.DataRingFile), "data_ring_kms", s.DataRingKMS)
	cfg.DataRing = read(l, "data_ring_file", s.DataRingFile, func(string) (*seal.Ring, error) { return cfg.ReadDataRing(context.Background()) })
	readRing := l.ring(l.path(s.RingFile), "region_ring_kms", s.RingKMS)
	cfg.Ring = read(l, "region_ring_file", s.RingFile, func(string) (*seal.Ring, error) { return readRing(context.Background()) })
	cfg.GossipKey = read(l, "gossip_key_file", s.GossipKeyFile, gossip.LoadKey)
	cfg.DebugTokenHash = tokenHash(read(l, "debug_token_file", s.DebugTokenFile, secret))
	cfg.TickEach, cfg.IsolatedAfter, cfg.StaleAfter = s.TickEach, s.IsolatedAfter, s.StaleAfter
	cfg.LinkRate, cfg.HoldLevel = s.LinkRate, s.HoldLevel
	cfg.SnapshotEntries, cfg.ShutdownTimeout = s.SnapshotEntries, s.ShutdownTimeout
	cfg.KeepAcknowledged, cfg.KeepAcknowledgedBytes = s.KeepAcknowledged, s.KeepAcknowledgedMiB<<20
	cfg.KeepPackets, cfg.KeepPacketsBytes = s.KeepPackets, s.KeepPacketsMiB<<20
	if cfg.RaftLog = raftnode.Engine(s.RaftLog); !cfg.RaftLog.Valid() {
		l.fault("raft_log", "write wal or boltdb")
	}
	if cfg.MemoryLimit = s.MemoryLimitMiB << 20; s.MemoryLimitMiB != 0 && s.MemoryLimitMiB < 64 {
		l.fault("memory_limit_mib", "too little even for an empty node: give at least 64, or 0 for 75%% of the available memory")
	}
	if cfg.MemoryLimit == 0 {
		cfg.MemoryLimit = memoryShare()
	}
	cfg.Disk.LowBytes, cfg.Disk.ReserveBytes, cfg.Disk.StallAfter = s.Disk.LowMiB<<20, s.Disk.ReserveMiB<<20, s.Disk.StallAfter
	if s.Disk.ReserveMiB > s.Disk.LowMiB {
		l.fault("disk.reserve_mib", "must not exceed disk.low_mib (%d), so that new work is refused before the reserve is used", s.Disk.LowMiB)
	}
	p := &cfg.Policy
	p.CutAge, p.CutAmount = l.seconds("policy.cut_age", s.Policy.CutAge), s.Policy.CutAmount
	p.StaleAfter = l.seconds("policy.stale_after", s.Policy.StaleAfter)
	p.TombstoneLife = l.seconds("policy.tombstone_life", s.Policy.TombstoneLife)
	p.ReservationTTL = l.seconds("policy.reservation_ttl", s.Policy.ReservationTTL)
	p.MaxBacklogEntries, p.DuePerTick = s.Policy.MaxBacklogEntries, s.Policy.DuePerTick
	p.MaxBacklogBytes, p.MaxBacklogAge = s.Policy.MaxBacklogMiB<<20, l.seconds("policy.max_backlog_age", s.Policy.MaxBacklogAge)
	p.MaxTombstones, p.MaxSessions, p.MaxNASSessions = s.Policy.MaxTombstones, s.Policy.MaxSessions, s.Policy.MaxNASSessions
	p.RenewalSpread, p.RenewalsPerHour = l.seconds("policy.renewal_spread", s.Policy.RenewalSpread), s.Policy.RenewalsPerHour
	return cfg, s.Log.config(), l.err()
}

// ring reads a key file, now and again when its keys are rotated.
func (l *loader) ring(path, field string, by KMS) func(context.Context) (*seal.Ring, error) {
	keeper := l.keeper(field, by)
	return func(ctx context.Context) (*seal.Ring, error) {
		k, err := keeper()
		if err != nil {
			return nil, err
		}
		return seal.LoadRingBy(ctx, path, k)
	}
}

// keeper makes what wraps the keys of a file; nil where nothing does.
func (l *loader) keeper(field string, by KMS) func() (seal.Keeper, error) {
	kc := kms.Config{KeyringFile: l.path(by.KeyringFile), Command: by.Command, Socket: l.path(by.Socket), Timeout: by.Timeout}
	if err := kc.Validate(); err != nil {
		l.fault(field, "%v", err)
	}
	return func() (seal.Keeper, error) { return kms.New(kc) }
}

// seconds wants whole seconds, the unit of the region's policy.
func (l *loader) seconds(field string, d time.Duration) int64 {
	if d%time.Second != 0 && !l.faulty(field) {
		l.fault(field, "write whole seconds")
	}
	return int64(d / time.Second)
}

// peers checks the members against each other and against this node's addresses.
func (l *loader) peers(s Edge) {
	if len(s.Peers) == 0 || l.faulty("peers") {
		return
	}
	self := false
	seen := map[string]string{}
	once := func(path, value string) {
		if first, twice := seen[value]; twice && value != "" {
			l.fault(path, "the same as %s: each must be unique", first)
			return
		}
		seen[value] = path
	}
	for i, p := range s.Peers {
		at := indexed("peers", i)
		once(at+".id", p.ID)
		once(at+".raft", p.Raft)
		once(at+".forward", p.Forward)
		once(at+".gossip", p.Gossip)
		if p.ID != s.Node {
			continue
		}
		self = true
		for _, own := range []struct{ name, here, there string }{{"raft", s.Raft, p.Raft}, {"forward", s.Forward, p.Forward}, {"gossip", s.Gossip, p.Gossip}} {
			if own.here != own.there {
				l.fault(at+"."+own.name, "this node's own %s is %q: use the same value in both places", own.name, own.here)
			}
		}
	}
	if !self && s.Node != "" {
		l.fault("peers", "this node, %q, is not in the list: list all founding members", s.Node)
	}
	l.apart(s)
}

// apart wants an address of its own for each of the node's listeners.
func (l *loader) apart(s Edge) {
	type listener struct{ name, addr string }
	for _, group := range [][]listener{
		{{"raft", s.Raft}, {"forward", s.Forward}, {"gossip", s.Gossip}, {"http", s.HTTP}},
		{{"gossip", s.Gossip}, {"radius_auth", s.RadiusAuth}, {"radius_acct", s.RadiusAcct}, {"flows", s.Flows}},
	} {
		seen := map[string]string{}
		for _, x := range group {
			if first, twice := seen[x.addr]; twice && x.addr != "" {
				l.fault(x.name, "%s uses the same address: give each listener its own", first)
			}
			seen[x.addr] = x.name
		}
	}
}
