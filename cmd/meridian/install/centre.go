package install

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"time"

	"meridian/central"
	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/embedded"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/internal/process/clockfile"
	"meridian/replication/identity"
)

const (
	clusterName = "meridian"
	caValidity  = 30 * 365 * 24 * time.Hour
)

// Init prepares a centre on an external database, and migrates that database.
func (d *Dir) Init(ctx context.Context, o Options, storeURL string) error {
	if d.Prepared {
		return exitcode.Misuse("%s is already an installation: start it with meridian up --dir %s", d.root, d.root)
	}
	o = o.withDefaults(Centre)
	if err := checkFree(ctx, o.listeners(Centre)); err != nil {
		return err
	}
	if err := migrateEmpty(ctx, storeURL); err != nil {
		return err
	}
	return d.prepareCentre(Centre, o, storeURL)
}

// migrateEmpty brings a database to the current schema. It refuses one that belongs
// to another installation, whose credentials new keys could not open.
func migrateEmpty(ctx context.Context, storeURL string) error {
	cfg := cockroach.DefaultConfig()
	cfg.MigrationLog = slog.Default()
	db, err := cockroach.Open(ctx, storeURL, cfg)
	if err != nil {
		return exitcode.Missing("%w: check that the database exists and that the URL is right", err)
	}
	defer db.Close()
	if err := db.Migrate(ctx); err != nil {
		return exitcode.Missing("%w: check that the database is running and that the URL's user may create tables in it", err)
	}
	users, err := store.Read(ctx, db, "init", func(ctx context.Context, tx store.Tx) ([]access.Operator, error) {
		return db.Access(tx).Operators(ctx)
	})
	if err != nil {
		return exitcode.Missing("%w", err)
	}
	if len(users) > 0 {
		return exitcode.Misuse("the database already belongs to a Meridian installation: use an empty database, or restore that installation's directory")
	}
	return nil
}

// prepareCentre writes a new centre's keys and configuration. If it is interrupted,
// the next call starts over, since nothing has used the keys yet.
func (d *Dir) prepareCentre(kind Kind, o Options, storeURL string) error {
	d.state = state{Kind: kind, Options: o, Sandbox: !d.start.IsZero()}
	if err := d.save(); err != nil {
		return err
	}
	if err := d.createCentre(storeURL, func(*config.Central) {}); err != nil {
		return err
	}
	d.Prepared = true
	return d.save()
}

// createCentre writes new keys, and a configuration from the defaults, the options and adjust.
func (d *Dir) createCentre(storeURL string, adjust func(*config.Central)) error {
	ca, err := identity.NewCA("Meridian CA", time.Now(), caValidity)
	if err != nil {
		return err
	}
	key, err := identity.NewKey()
	if err != nil {
		return err
	}
	s := config.DefaultCentral()
	s.Cluster, s.StoreURLFile, s.BootstrapTokenFile, s.SingleAdmin = clusterName, storeURLFile, tokenFile, d.Kind == Single
	s.Identity = config.Identity{Cert: centreCertFile, Key: centreKeyFile, CA: caFile}
	s.Enrolment.CADir, s.Enrolment.RegionKeyDir = caDir, regionKeysDir
	s.AuditKeyFile, s.AuditCheckpointFile = auditKeyFile, checkpointFile
	s.DataKeyFile, s.ErasureFile = dataKeyFile, erasureFile
	s.DeriveUsageJournals = true
	if storeURL == "" { // with an external database, other servers may join, and all need one shared directory
		s.Archive.Dir = ArchiveDir
	}
	if d.Sandbox {
		s.SandboxClock = clockFile
		if err := clockfile.Create(d.path(clockFile), d.start); err != nil {
			return err
		}
	}
	applyToCentre(&s, Options{}, d.Options)
	adjust(&s)
	err = errors.Join(
		os.RemoveAll(d.path(caDir)), ca.Save(d.path(caDir)), d.write(caFile, ca.Certificate()), d.write(centreKeyFile, key),
		d.write(auditKeyFile, access.NewKeyFile()), d.write(dataKeyFile, datakey.NewFile()),
		d.write(tokenFile, []byte(rand.Text()+rand.Text()+"\n")), d.write(storeURLFile, []byte(storeURL+"\n")), d.write(centreConfig, s.Describe()),
	)
	if err != nil {
		return err
	}
	if _, err := d.certifyCentre(s); err != nil {
		return err
	}
	return d.writeClient()
}

// applyToCentre sets the keys whose option has changed. Other keys keep the user's edits.
func applyToCentre(s *config.Central, old, o Options) {
	if o.Currency != old.Currency {
		s.DefaultCurrency = o.Currency
	}
	if o.Zone != old.Zone {
		s.DefaultZone = o.Zone
	}
	if o.Host != old.Host {
		s.Link, s.Enrolment.Listen = o.at(portLink), o.at(portEnrolment)
	}
	if o.Advertise != old.Advertise {
		s.Enrolment.Host = o.Advertise
	}
	if o.API == old.API {
		return
	}
	// A sandbox is its own public address, so that payment links work.
	own := s.SandboxClock != "" && (s.PublicURL == "" || s.PublicURL == centreURL(*s))
	s.HTTP = o.API
	switch {
	case s.HTTPCertFile == "" && !central.Loopback(s.HTTP):
		s.HTTPCertFile, s.HTTPKeyFile = centreCertFile, centreKeyFile
	case s.HTTPCertFile == centreCertFile && central.Loopback(s.HTTP):
		s.HTTPCertFile, s.HTTPKeyFile = "", ""
	}
	if own {
		s.PublicURL = centreURL(*s)
	}
}

// certifyCentre issues a new certificate for the centre's key and returns its expiry.
func (d *Dir) certifyCentre(s config.Central) (time.Time, error) {
	apiHost, _, _ := net.SplitHostPort(s.HTTP) // the configuration was checked
	machine, _ := os.Hostname()                // one name fewer if it is unknown
	hosts := slices.DeleteFunc([]string{loopback, "localhost", machine, d.Options.Host, s.Enrolment.Host, apiHost}, func(h string) bool {
		ip := net.ParseIP(h)
		return h == "" || ip.IsUnspecified() || (ip == nil && !isHostName(h))
	})
	slices.Sort(hosts)
	until := time.Now().Add(s.Enrolment.Validity)
	return until, d.certify(identity.Centre(), centreKeyFile, centreCertFile, until, slices.Compact(hosts)...)
}

// certify signs a key of this directory with the directory's own CA.
func (d *Dir) certify(id identity.ID, keyFile, certFile string, until time.Time, hosts ...string) error {
	ca, err := identity.LoadCA(d.path(caDir))
	if err != nil {
		return fmt.Errorf("restore %s from a backup: %w", d.path(caDir), err)
	}
	public, err := d.publicKey(keyFile)
	if err != nil {
		return err
	}
	certificate, err := ca.Certify(id, public, until, hosts...)
	if err != nil {
		return err
	}
	return d.write(certFile, certificate)
}

func (d *Dir) publicKey(keyFile string) ([]byte, error) {
	key, err := os.ReadFile(d.path(keyFile))
	if err != nil {
		return nil, err
	}
	return identity.PublicKey(key)
}

// StartStore starts the embedded database and records its URL. Port 0 picks its last port, or a free one.
func (d *Dir) StartStore(ctx context.Context, port int, log *slog.Logger) (*embedded.Store, error) {
	// The node enrols only after the database has been created.
	if d.Node != nil && !exists(d.path(storeDir)) {
		return nil, fmt.Errorf("the database directory %s is missing: restore it from a backup", d.path(storeDir))
	}
	if port == 0 {
		port = d.lastStorePort(ctx)
	}
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Port, cfg.Log = d.path(storeDir), port, log
	db, err := embedded.Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := d.write(storeURLFile, []byte(db.URL()+"\n")); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}
