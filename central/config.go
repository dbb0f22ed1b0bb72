package central

import (
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"os"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/catalog"
	"meridian/central/core/feed"
	"meridian/central/core/orders"
	"meridian/central/core/regions"
	"meridian/central/database/cockroach"
	"meridian/central/office/kit/feature"
	"meridian/internal/process/clockfile"
	"meridian/internal/pure/money"
	"meridian/ops/metrics"
	"meridian/replication/identity"
	"meridian/replication/link"
	"meridian/replication/seal"
)

// Config is all that a centre server is told. Nothing is read from the
// environment.
type Config struct {
	// Cluster names the installation: regions of another are refused.
	Cluster string `yaml:"cluster"`
	// Version is the program's, as the console and the metrics show it.
	Version string `yaml:"-"`
	// StoreURL names the database: postgresql://user@host:port/database, for
	// CockroachDB and PostgreSQL alike.
	StoreURL string `yaml:"store_url"`
	StoreDir string // of a database on this machine, whose free space counts for readiness; may be empty
	// Database sizes the connections to it.
	Database cockroach.Config `yaml:"-"`
	// Workers is how many jobs of a lane, and how many regions' batches, run at once. 0 means 4.
	Workers int `yaml:"-"`
	// Migrate brings the schema up to date at the start.
	Migrate bool `yaml:"migrate"`

	// HTTPListen is the API's host:port; port 0 picks a free one.
	HTTPListen string `yaml:"http_listen"`
	// HTTPCertFile and HTTPKeyFile are the API's certificate. They may be empty
	// only when the API listens on a loopback address.
	HTTPCertFile string `yaml:"http_cert_file"`
	HTTPKeyFile  string `yaml:"http_key_file"`

	// LinkListen is the host:port that regions connect to, always mutual TLS.
	LinkListen string `yaml:"link_listen"`
	// CertFile, KeyFile and CAFile are the centre's certificate and the
	// authority that regions' certificates come from.
	CertFile string `yaml:"cert_file"`
	KeyFile  string `yaml:"key_file"`
	CAFile   string `yaml:"ca_file"`
	// LinkTLS and Authority (in PEM) replace the three files; for programs that run
	// a centre inside. Without an Authority it takes no signed heads.
	LinkTLS   *tls.Config `yaml:"-"`
	Authority []byte      `yaml:"-"`

	// RegionKeys names the key file of each region whose credentials are sealed
	// here. A region without one can be connected but not sold in.
	RegionKeys map[string]string `yaml:"region_keys"`
	// Keeper wraps the keys of these files; nil: they are in clear text. It is asked at
	// the start.
	Keeper seal.Keeper `yaml:"-"`

	// Enrolment lets nodes join by invitation.
	Enrolment EnrolmentConfig `yaml:"-"`

	// BootstrapLogin and BootstrapTokenHash make the first admin: the hash is the
	// SHA-256 of its bearer token, in hexadecimal. Empty makes none.
	BootstrapLogin     string `yaml:"bootstrap_login"`
	BootstrapTokenHash string `yaml:"bootstrap_token_hash"`

	// AuditKeyFile holds the audit key (access.Key), the same on every server. It may be empty.
	AuditKeyFile string `yaml:"-"`
	// AuditCheckpointFile is where this server records the end of the audit chain. It may be empty.
	AuditCheckpointFile string `yaml:"-"`
	// DataKeyFile holds the data key (datakey.Key), the same on every server. It may be empty.
	DataKeyFile string `yaml:"-"`
	// Backups says where backups are watched and erasures are listed.
	Backups feature.Backups `yaml:"-"`
	// Housekeeping configures the archive and the retention of sessions.
	Housekeeping feature.Retention `yaml:"-"`
	// Analytics configures the replica for reports and the export to a data warehouse.
	Analytics feature.Analytics `yaml:"-"`
	// Security holds the settings of sign-in and throttling.
	Security feature.Security `yaml:"-"`
	// Outside holds the settings for payers, gateways and outgoing webhooks.
	Outside feature.Outside `yaml:"-"`
	// Portal gives self-care an address of its own.
	Portal feature.Portal `yaml:"-"`

	// Installation holds the default currency and time zone, and the single-admin waiver.
	Installation api.Installation `yaml:"-"`

	// Sandbox is the clock of a sandbox, for the core and the office. It is nil in production.
	Sandbox *clockfile.Clock `yaml:"-"`
	// OfficeClock is the clock of the office's features; nil is the machine's. Tests set it.
	OfficeClock func() time.Time `yaml:"-"`
	// CoreClock is the clock of the core's services; nil is the machine's. Tests set it.
	CoreClock func() time.Time `yaml:"-"`

	// Catalog is the policy of publishing.
	Catalog catalog.Config `yaml:"-"`
	// Transfers bounds what accounts may send each other.
	Transfers orders.Limits `yaml:"-"`
	// Retention is how long stored answers and the audit log are kept.
	Retention access.Retention `yaml:"-"`
	// Feed and Link bound the sequencer and the streams of regions.
	Feed feed.Config       `yaml:"-"`
	Link link.ServerConfig `yaml:"-"`

	// DebugTokenHash is the SHA-256, in hexadecimal, of the bearer token of
	// /debug/pprof/; empty serves none.
	DebugTokenHash string `yaml:"-"`

	// RequestTimeout bounds one API request, ShutdownTimeout the wait for running
	// ones in Close.
	RequestTimeout  time.Duration `yaml:"request_timeout"`
	ShutdownTimeout time.Duration `yaml:"shutdown_timeout"`

	// Unpacking, if set, is called before a request that reads a large file, and its result afterwards.
	Unpacking func() (done func()) `yaml:"-"`
	// Manual is served at /help of HTTPListen. It has the layout of the repository; nil serves none.
	Manual fs.FS `yaml:"-"`
	// Registry takes the server's metrics and has them served at GET /metrics of
	// HTTPListen, without a token; nil exports none.
	Registry *metrics.Registry `yaml:"-"`
	// Logger receives what the server does; it must be given.
	Logger *slog.Logger `yaml:"-"`
}

// DefaultConfig lacks only StoreURL, the certificates and the Logger.
func DefaultConfig() Config {
	l := link.DefaultServerConfig()
	l.MaxEntries = regions.MaxBatch
	return Config{
		Database: cockroach.DefaultConfig(), Migrate: true,
		HTTPListen: "127.0.0.1:8080", LinkListen: "127.0.0.1:7000", BootstrapLogin: "admin",
		Feed: feed.DefaultConfig(), Link: l, Catalog: catalog.Config{LeadTime: catalog.DefaultLeadTime, FirstAtOnce: true}, Retention: access.DefaultRetention(),
		Transfers:      orders.Limits{Once: 50 * money.Micro, Day: 200 * money.Micro},
		RequestTimeout: 30 * time.Second, ShutdownTimeout: 5 * time.Second,
	}
}

// Validate reports every fault at once.
func (c Config) Validate() error {
	var faults []error
	need := func(ok bool, format string, args ...any) {
		if !ok {
			faults = append(faults, fmt.Errorf(format, args...))
		}
	}
	need(identity.ValidName(c.Cluster), "cluster is %q: use 1 to 63 lower-case letters, digits and hyphens", c.Cluster)
	need(c.StoreURL != "", "store_url is empty: set it to the database's URL, e.g. postgresql://meridian@127.0.0.1:26257/meridian")
	need(c.Logger != nil, "Logger is missing: give one")
	need((c.HTTPCertFile == "") == (c.HTTPKeyFile == ""), "http_cert_file is %q and http_key_file is %q: set both or neither", c.HTTPCertFile, c.HTTPKeyFile)
	for _, l := range [...]struct{ name, addr string }{{"http_listen", c.HTTPListen}, {"link_listen", c.LinkListen}} {
		_, _, err := net.SplitHostPort(l.addr)
		need(err == nil, "%s is %q: write host:port", l.name, l.addr)
	}
	if err := c.Retention.Validate(); err != nil {
		faults = append(faults, err)
	}
	need(c.HTTPCertFile != "" || Loopback(c.HTTPListen), "http_listen is %q, which is not a loopback address, so tokens and passwords would travel in clear text: set http_cert_file and http_key_file", c.HTTPListen)
	need(c.LinkTLS != nil || (c.CertFile != "" && c.KeyFile != "" && c.CAFile != ""),
		"cert_file is %q, key_file is %q, ca_file is %q: set all three", c.CertFile, c.KeyFile, c.CAFile)
	if c.BootstrapTokenHash != "" {
		b, err := hex.DecodeString(c.BootstrapTokenHash)
		need(err == nil && len(b) == 32, "bootstrap_token_hash is not a SHA-256 in hexadecimal: write its 64 digits")
		need(c.BootstrapLogin != "", "bootstrap_login is empty: set it to the first admin's login")
	}
	for _, region := range slices.Sorted(maps.Keys(c.RegionKeys)) {
		need(identity.ValidName(region), "region_keys: %q is not a valid region name: use 1 to 63 lower-case letters, digits and hyphens", region)
		_, err := os.Stat(c.RegionKeys[region])
		need(err == nil, "region_keys.%s is %q: %v: set it to the region's key file", region, c.RegionKeys[region], err)
	}
	need(c.Catalog.LeadTime >= 0, "Catalog.LeadTime is %s: use 0 or more", c.Catalog.LeadTime)
	need(c.Workers >= 0, "workers is %d: use 0 or more", c.Workers)
	need(c.RequestTimeout > 0, "request_timeout is %s: use more than zero", c.RequestTimeout)
	need(c.ShutdownTimeout > 0, "shutdown_timeout is %s: use more than zero", c.ShutdownTimeout)
	need(c.Link.MaxEntries <= regions.MaxBatch, "Link.MaxEntries is %d: use at most %d", c.Link.MaxEntries, regions.MaxBatch)
	l := c.Link
	l.Logger = c.Logger
	return errors.Join(append(faults, c.Database.Validate(), c.Installation.Validate(), c.Feed.Validate(), l.Validate(), c.Enrolment.validate(c.LinkTLS == nil), validatePortal(c.Portal))...)
}

// Loopback tells whether host:port is reached from this machine only.
func Loopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return true // reported already
	}
	ip := net.ParseIP(host)
	return host == "localhost" || (ip != nil && ip.IsLoopback())
}
