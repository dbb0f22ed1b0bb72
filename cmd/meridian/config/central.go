package config

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"maps"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/datakey"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/internal/process/clockfile"
	"meridian/internal/pure/money"
	"meridian/ops/logging"
	"meridian/replication/identity"
	"meridian/replication/kms"
	"meridian/replication/seal"
)

// Central is the file of `meridian central`. Paths are taken from the file's own
// folder.
type Central struct {
	Cluster      string `yaml:"cluster" doc:"name of the installation; the centre and all its regions must use the same" is:"name" need:"acme"`
	StoreURL     string `yaml:"store_url" doc:"URL of the PostgreSQL or CockroachDB database, without a password: postgresql://user@host:port/database"`
	StoreURLFile string `yaml:"store_url_file" doc:"file that holds the URL, which may then include a password; use instead of store_url" is:"secret file"`
	Migrate      bool   `yaml:"migrate" doc:"update the database schema at startup"`

	HTTP         string `yaml:"http" doc:"listen address of the API, metrics, health checks and profiling" is:"host:port" need:"127.0.0.1:8080"`
	HTTPCertFile string `yaml:"http_cert_file" doc:"TLS certificate of the API, in PEM, reloaded when the file changes; required unless http is a loopback address" is:"file"`
	HTTPKeyFile  string `yaml:"http_key_file" doc:"private key of http_cert_file, in PEM" is:"secret file"`
	Link         string `yaml:"link" doc:"listen address for regions, with mutual TLS" is:"host:port" need:"0.0.0.0:7000"`

	StoreConnections int64 `yaml:"store_connections" doc:"size of this server's main pool of database connections, at least 8; 0 means four for each CPU, from 16 to 40" min:"0" max:"1000"`
	Workers          int64 `yaml:"workers" doc:"jobs of each lane, and batches of regions, that this server runs at once; 0 means a quarter of store_connections" min:"0" max:"250"`

	Identity Identity          `yaml:"identity" doc:"certificate that identifies this process to the others"`
	Rings    map[string]string `yaml:"region_ring_files" doc:"key file of each region, by region name; it encrypts the passwords and NAS secrets of that region"`

	RingsKMS KMS `yaml:"region_rings_kms" doc:"key management system that wraps the keys of region_ring_files; without one they are in clear text"`

	Enrolment Enrolment `yaml:"enrolment" doc:"lets nodes join with meridian join and renew their certificates"`

	BootstrapLogin     string `yaml:"bootstrap_login" doc:"login of the first admin"`
	BootstrapTokenFile string `yaml:"bootstrap_token_file" doc:"file with the first admin's token; empty creates no admin" is:"secret file"`
	DebugTokenFile     string `yaml:"debug_token_file" doc:"file with the bearer token for /debug/pprof/; empty turns profiling off" is:"secret file"`

	AuditKeyFile        string `yaml:"audit_key_file" doc:"file with the audit key (openssl rand -hex 32), the same on every server; without it the audit log is not sealed, and a request replays only with the token that first sent it" is:"secret file"`
	AuditCheckpointFile string `yaml:"audit_checkpoint_file" doc:"file in which this server records the end of the audit chain, so that meridian verify detects a chain that was rolled back or replaced; needs audit_key_file"`

	DataKeyFile string `yaml:"data_key_file" doc:"file with the centre's data key (openssl rand -hex 32), the same on every server; it encrypts personal data and TOTP seeds, which are refused without it" is:"secret file"`

	ErasureFile string `yaml:"erasure_file" doc:"file in which this server lists erasures and revocations, so that it repeats them after a restore; without it, staff wait after a restore; best on another disk than the database"`
	Backup      Backup `yaml:"backup" doc:"scheduled backups and their alarm"`

	Archive      Archive       `yaml:"archive" doc:"moves old usage records and their charges from the database to files"`
	KeepSessions time.Duration `yaml:"keep_sessions" doc:"how long after its end a session and its IP addresses can be looked up: at least 24h, or 0s for ever" min:"0s" max:"876000h"`

	DeriveUsageJournals bool `yaml:"derive_usage_journals" doc:"save room by deriving the journals of usage charges from the ledger; set it only when no server older than 0.4.0 will run again"`

	Analytics Analytics `yaml:"analytics" doc:"the replica for reports, and the export to a data warehouse"`

	Console        Console  `yaml:"console" doc:"the staff's web console"`
	OIDC           OIDC     `yaml:"oidc" doc:"single sign-on to the console with OpenID Connect"`
	TrustedProxies []string `yaml:"trusted_proxies" doc:"addresses or networks of reverse proxies whose X-Forwarded-For header names the client, for throttling and the audit log"`

	PublicURL      string   `yaml:"public_url" doc:"address by which payers and payment gateways reach the paths under /public/, such as https://pay.example.com; empty means the address entered in the console, or else console.url"`
	PrivateTargets []string `yaml:"private_targets" doc:"private or loopback addresses and networks that the centre may call, for webhooks and gateways; public addresses need no entry"`
	TestGateway    bool     `yaml:"test_gateway" doc:"allow the test card gateway, which credits accounts without taking money; never set it in production"`

	SandboxClock string `yaml:"sandbox_clock" doc:"clock file of a sandbox, which meridian up --sandbox creates; empty in production" is:"file"`

	Portal Portal `yaml:"portal" doc:"the customers' self-care"`

	DefaultCurrency string `yaml:"default_currency" doc:"currency of accounts and payments that name none, such as EUR; empty: each must name its currency"`
	DefaultZone     string `yaml:"default_zone" doc:"IANA time zone of offerings that name none, such as Europe/Berlin; empty: UTC"`
	SingleAdmin     bool   `yaml:"single_admin" doc:"waive dual approval until a second admin has been created; the audit log records each waiver"`

	CatalogLeadTime time.Duration `yaml:"catalog_lead_time" doc:"minimum time from publishing an offering to its valid_from; set it to the longest region outage you expect, or 0s for none; at its default, the console can change it" min:"0s" max:"2160h"`
	TransferOnce    int64         `yaml:"transfer_once" doc:"largest single transfer between accounts, in whole currency units; 0 disables transfers" min:"0" max:"1_000_000_000"`
	TransferDay     int64         `yaml:"transfer_day" doc:"most that an account may transfer in 24 hours, in whole currency units" min:"0" max:"1_000_000_000"`
	KeepAnswers     time.Duration `yaml:"keep_answers" doc:"how long idempotency records are kept; after that, a repeated key counts as a new request" min:"24h" max:"8784h"`
	KeepAuditLog    time.Duration `yaml:"keep_audit_log" doc:"how long the audit log is kept: at least 8784h (a year), or 0s for ever" min:"0s" max:"876000h"`
	RequestTimeout  time.Duration `yaml:"request_timeout" doc:"time limit of one API request" min:"1s" max:"10m"`
	ShutdownTimeout time.Duration `yaml:"shutdown_timeout" doc:"how long running requests may take to finish after SIGTERM" min:"1s" max:"8s"`
	LanguagesDir    string        `yaml:"languages_dir" doc:"directory of PO files that add languages or reword texts; if empty, languages beside this file"`
	Log             Log           `yaml:"log" doc:"logging to standard error"`
}

// DefaultCentral returns the documented defaults; store and keys are the
// operator's to give.
func DefaultCentral() Central {
	d := central.DefaultConfig()
	console, oidc := defaultSecurity()
	return Central{
		Console: console, OIDC: oidc, TrustedProxies: []string{}, PrivateTargets: []string{}, Backup: defaultBackup(), Analytics: Analytics{ExportDays: 7},
		Migrate: d.Migrate, HTTP: d.HTTPListen, Link: d.LinkListen, BootstrapLogin: d.BootstrapLogin, Rings: map[string]string{}, RingsKMS: KMS{Timeout: kms.DefaultTimeout},
		CatalogLeadTime: d.Catalog.LeadTime, TransferOnce: int64(d.Transfers.Once / money.Micro), TransferDay: int64(d.Transfers.Day / money.Micro), KeepAnswers: d.Retention.Answers, KeepAuditLog: d.Retention.AuditLog,
		RequestTimeout: d.RequestTimeout, ShutdownTimeout: d.ShutdownTimeout, Log: defaultLog(), Enrolment: Enrolment{Validity: DefaultCertificateValidity},
	}
}

// LoadCentral reads the file, the environment (as os.Environ gives it) and every
// file that is named. All faults are told at once; each is a *Fault.
func LoadCentral(path string, environ []string) (central.Config, logging.Config, error) {
	s := DefaultCentral()
	l, err := load(path, environ, envCentral, &s)
	if err != nil {
		return central.Config{}, logging.Config{}, err
	}
	cfg := central.DefaultConfig()
	cfg.Cluster, cfg.StoreURL, cfg.Migrate = s.Cluster, l.store(s), s.Migrate
	cfg.HTTPListen, cfg.LinkListen = s.HTTP, s.Link
	l.listeners(s)
	cfg.Database.MaxConns, cfg.Workers = l.capacity(s, runtime.GOMAXPROCS(0))
	cfg.HTTPCertFile, cfg.HTTPKeyFile = l.path(s.HTTPCertFile), l.path(s.HTTPKeyFile)
	if b := l.bundle("identity", s.Identity); b != nil {
		if b.ID != identity.Centre() {
			l.fault("identity.cert", "the certificate was issued to %s: use the centre's certificate", b.ID)
		}
		cfg.CertFile, cfg.KeyFile, cfg.CAFile = l.path(s.Identity.Cert), l.path(s.Identity.Key), l.path(s.Identity.CA)
	}
	keeper := l.keeper("region_rings_kms", s.RingsKMS)
	if cfg.Keeper, err = keeper(); err != nil && !l.faulty("region_rings_kms") {
		l.fault("region_rings_kms", "%v", err)
	}
	cfg.RegionKeys = make(map[string]string, len(s.Rings))
	for _, region := range slices.Sorted(maps.Keys(s.Rings)) {
		field := "region_ring_files." + region
		if !identity.ValidName(region) {
			l.fault(field, "%q is not a valid region name: use 1 to 63 lower-case letters, digits and hyphens", region)
		}
		switch {
		case l.faulty(field):
		case s.Rings[region] == "":
			l.fault(field, "is empty: set it to the region's key file")
		default:
			l.checkText(field, "secret file", s.Rings[region])
		}
		read(l, field, s.Rings[region], func(file string) (*seal.Ring, error) {
			return seal.LoadRingBy(context.Background(), file, cfg.Keeper)
		})
		cfg.RegionKeys[region] = l.path(s.Rings[region])
	}
	cfg.Enrolment = l.enrolment(s.Enrolment)
	cfg.BootstrapLogin = s.BootstrapLogin
	cfg.BootstrapTokenHash = tokenHash(read(l, "bootstrap_token_file", s.BootstrapTokenFile, secret))
	if s.BootstrapTokenFile != "" && s.BootstrapLogin == "" {
		l.fault("bootstrap_login", "is empty: set it to the first admin's login")
	}
	cfg.DebugTokenHash = tokenHash(read(l, "debug_token_file", s.DebugTokenFile, secret))
	read(l, "audit_key_file", s.AuditKeyFile, access.LoadKey)
	cfg.AuditKeyFile, cfg.AuditCheckpointFile = l.path(s.AuditKeyFile), l.path(s.AuditCheckpointFile)
	if s.AuditCheckpointFile != "" && s.AuditKeyFile == "" {
		l.fault("audit_checkpoint_file", "has no effect without audit_key_file: set both")
	}
	read(l, "data_key_file", s.DataKeyFile, datakey.Load)
	cfg.DataKeyFile = l.path(s.DataKeyFile)
	cfg.Sandbox = read(l, "sandbox_clock", s.SandboxClock, clockfile.Open)
	cfg.Security = l.security(s)
	cfg.Outside = l.outside(s)
	cfg.Portal = l.portal(s)
	cfg.Backups = l.backups(s)
	cfg.Database.DeriveUsageJournals = s.DeriveUsageJournals
	cfg.Housekeeping = l.retention(s)
	cfg.Analytics = l.analytics(s.Analytics)
	cfg.Installation = l.installation(s)
	cfg.Catalog.LeadTime = s.CatalogLeadTime
	cfg.Transfers = orders.Limits{Once: money.Amount(s.TransferOnce) * money.Micro, Day: money.Amount(s.TransferDay) * money.Micro}
	cfg.Retention = access.Retention{Answers: s.KeepAnswers, AuditLog: s.KeepAuditLog}
	if s.KeepAuditLog != 0 && s.KeepAuditLog < access.MinAuditLog && !l.faulty("keep_audit_log") {
		l.fault("keep_audit_log", "%s is below the minimum of %s: use at least that, or 0s to keep the log for ever", s.KeepAuditLog, access.MinAuditLog)
	}
	cfg.RequestTimeout, cfg.ShutdownTimeout = s.RequestTimeout, s.ShutdownTimeout
	return cfg, s.Log.config(), l.err()
}

// installation checks the default currency and time zone.
func (l *loader) installation(s Central) api.Installation {
	currency := money.Currency(s.DefaultCurrency)
	if err := (api.Installation{Currency: currency}).Validate(); err != nil {
		l.fault("default_currency", "use a three-letter ISO 4217 code in capitals, such as EUR")
	}
	if err := (api.Installation{Zone: s.DefaultZone}).Validate(); err != nil {
		l.fault("default_zone", "use an IANA time zone name, such as Europe/Berlin")
	}
	return api.Installation{Currency: currency, Zone: s.DefaultZone, SingleAdmin: s.SingleAdmin}
}

// tokenHash is the SHA-256 of a token in hexadecimal, empty when there is none.
func tokenHash(token string) string {
	if token == "" {
		return ""
	}
	hash := sha256.Sum256([]byte(token))
	return hex.EncodeToString(hash[:])
}

// store finds the database's URL. Its value is never shown: it may hold a password.
func (l *loader) store(s Central) string {
	switch {
	case s.StoreURL == "" && s.StoreURLFile == "":
		l.fault("store_url", "is required unless store_url_file is set: give the database's URL, e.g. postgresql://meridian@127.0.0.1:26257/meridian")
	case s.StoreURL != "" && s.StoreURLFile != "":
		l.faultOf("store_url", "", "store_url_file is also set: keep only one of them")
	case s.StoreURLFile != "":
		text := read(l, "store_url_file", s.StoreURLFile, secret)
		if problem := storeProblem(text, true); text != "" && problem != "" {
			l.fault("store_url_file", "the file's content %s", problem)
		}
		return text
	default:
		if problem := storeProblem(s.StoreURL, false); problem != "" {
			l.faultOf("store_url", "", "%s", problem)
		}
	}
	return s.StoreURL
}

func storeProblem(text string, passwordAllowed bool) string {
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "postgresql" && u.Scheme != "postgres") {
		return "is not a database URL: write postgresql://user@host:port/database"
	}
	_, has := u.User.Password()
	if (has || u.Query().Has("password") || u.Query().Has("sslpassword")) && !passwordAllowed {
		return "contains a password, which anyone who reads this file could see: put the URL in a file with mode 0600 and set store_url_file"
	}
	return ""
}

func (l *loader) listeners(s Central) {
	l.api(s.HTTP, s.HTTPCertFile, s.HTTPKeyFile)
	if s.HTTP == s.Link && !strings.HasSuffix(s.HTTP, ":0") {
		l.faultOf("link", s.Link, "http uses the same address: give each listener its own")
	}
}

// api checks where an API listens and what it is served by.
func (l *loader) api(addr, certFile, keyFile string) { l.listener("", addr, certFile, keyFile) }

// listener is api for the keys that begin with prefix.
func (l *loader) listener(prefix, addr, certFile, keyFile string) {
	switch {
	case (certFile == "") != (keyFile == ""):
		l.fault(prefix+"http_cert_file", "http_cert_file is %q and http_key_file is %q: set both or neither", certFile, keyFile)
	case certFile != "" && !l.faulty(prefix+"http_cert_file") && !l.faulty(prefix+"http_key_file"):
		if _, err := tls.LoadX509KeyPair(l.path(certFile), l.path(keyFile)); err != nil {
			l.fault(prefix+"http_cert_file", "%v: set it to a PEM certificate, and http_key_file to the matching PEM key", err)
		}
	}
	if certFile == "" && addr != "" && !l.faulty(prefix+"http") && !central.Loopback(addr) {
		l.faultOf(prefix+"http", addr, "not a loopback address, so tokens and passwords would travel in clear text: set http_cert_file and http_key_file")
	}
}

// indexed is the path of a list's element.
func indexed(path string, i int) string { return fmt.Sprintf("%s[%d]", path, i) }
