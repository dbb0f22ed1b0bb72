package testkit

import (
	"encoding/hex"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/datakey"
	"meridian/central/core/access"
	"meridian/central/database/testdb"
	"meridian/central/office/kit/feature"
	"meridian/replication/identity"
	"meridian/replication/seal"
)

// AdminToken is the API token of the user admin.
const AdminToken = "the-admin-token-of-this-test" //nolint:gosec // of a test's centre

// Offerings is the catalog that StartCentre publishes: home has a monthly fee, and metered has none.
const Offerings = `
id: home
name: Home 100
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 20.00, every: month, anchor: calendar, proration: actual-days, cancel: unused}]
profile: {session_limit: 1, interim: 60s, up: 20Mbit, down: 100Mbit}
overrun: owed
---
id: metered
name: Pay as you go
currency: EUR
service: internet
usage: [{name: usage, unit: bytes, rates: [{price: 1.00 per GB}]}]
profile: {session_limit: 1, interim: 60s, up: 10Mbit, down: 50Mbit}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
`

// Centre is a running centre. Its Client calls the API as admin.
type Centre struct {
	*Client
	Server *central.Server
	Env    *feature.Env
	Config central.Config // start another server on the same database with Serve
	URL    string         // http://host:port
	CA     *identity.CA
}

// StartCentre runs a centre in EUR and UTC with the regions north and south, which have no nodes, and
// with Offerings. Each change may edit the configuration first. The test's end stops the centre.
func StartCentre(t testing.TB, changes ...func(*central.Config)) *Centre {
	t.Helper()
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	Must(t, err)
	cfg := config(t, ca)
	for _, change := range changes {
		change(&cfg)
	}
	c := Serve(t, cfg)
	c.CA = ca
	c.Post("/v1/regions", `{"name":"north"}`, nil)
	c.Post("/v1/regions", `{"name":"south"}`, nil)
	c.Post("/v1/offerings", Offerings, nil)
	return c
}

// Serve runs a server with a configuration, such as the Config of another Centre.
func Serve(t testing.TB, cfg central.Config) *Centre {
	t.Helper()
	s, err := central.New(cfg)
	Must(t, err)
	Must(t, s.Start(t.Context()))
	t.Cleanup(s.Close)
	url := "http://" + s.HTTPAddr()
	return &Centre{Client: NewClient(t, url, AdminToken), Server: s, Env: s.Office().Env, Config: cfg, URL: url}
}

func config(t testing.TB, ca *identity.CA) central.Config {
	t.Helper()
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	Must(t, err)
	cfg := central.DefaultConfig()
	cfg.Database.DeriveUsageJournals = true // as in a new installation
	cfg.RequestTimeout = 5 * time.Minute    // tests share their machine, and some run under the race detector
	cfg.Database.MaxConns = 8               // each new connection parses and plans every statement again
	cfg.LinkTLS, err = bundle.TLS(identity.AnyRegion())
	Must(t, err)
	dir := t.TempDir()
	cfg.RegionKeys = map[string]string{}
	for _, region := range []string{"north", "south"} {
		cfg.RegionKeys[region] = filepath.Join(dir, region+".keys")
		_, err := seal.Generate(cfg.RegionKeys[region])
		Must(t, err)
	}
	cfg.AuditKeyFile = filepath.Join(dir, "audit.key")
	Must(t, os.WriteFile(cfg.AuditKeyFile, access.NewKeyFile(), 0o600))
	cfg.DataKeyFile = filepath.Join(dir, "data.key")
	Must(t, os.WriteFile(cfg.DataKeyFile, datakey.NewFile(), 0o600))
	hash := access.HashToken(AdminToken)
	cfg.Cluster, cfg.BootstrapTokenHash = "test", hex.EncodeToString(hash[:])
	cfg.StoreURL, cfg.HTTPListen, cfg.LinkListen = testdb.Used(t), "127.0.0.1:0", "127.0.0.1:0"
	if testdb.Cockroach(t) { // tests expect reports of what they just wrote, and a replica is read as it is now
		cfg.Analytics.ReplicaURL = cfg.StoreURL
	}
	cfg.Installation = api.Installation{Currency: "EUR", Zone: "UTC"}
	cfg.Catalog.LeadTime = 0
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	return cfg
}

// Eventually waits until done returns true, and fails the test if it does not within a minute.
func Eventually(t testing.TB, what string, done func() bool) {
	t.Helper()
	for start := time.Now(); !done(); {
		waited := time.Since(start)
		if waited > time.Minute {
			t.Fatalf("never happened: %s", what)
		}
		time.Sleep(min(20*time.Millisecond+waited/8, 250*time.Millisecond))
	}
}
