package main

import (
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/datakey"
	"meridian/central/database/embedded"
	"meridian/internal/testkit/compat"
	"meridian/replication/identity"
)

func TestCompatibilityOfOpenAPI(t *testing.T) {
	url := startEmptyCentre(t)
	for name, path := range map[string]string{"staff-api": "/openapi.json", "self-care-api": "/my/api/openapi.json"} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+path, nil)
		stopOnError(t, err)
		response, err := http.DefaultClient.Do(request)
		stopOnError(t, err)
		document, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("GET %s: %s, error %v\n%s", path, response.Status, err, document)
		}
		facts, err := compat.OpenAPI(document)
		stopOnError(t, err)
		checkCompatibility(t, compat.API(name), facts)
	}
}

// startEmptyCentre runs a centre on a private PostgreSQL until the test ends, and returns its URL.
func startEmptyCentre(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "meridian-compat-") // PostgreSQL's user cannot enter t.TempDir
	stopOnError(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	database := embedded.DefaultConfig()
	database.Dir, database.Prefer, database.NoSync = dir, embedded.Postgres, true
	store, err := embedded.Start(t.Context(), database)
	stopOnError(t, err)
	t.Cleanup(func() { store.Close() })

	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	stopOnError(t, err)
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	stopOnError(t, err)
	cfg := central.DefaultConfig()
	cfg.LinkTLS, err = bundle.TLS(identity.AnyRegion())
	stopOnError(t, err)
	cfg.DataKeyFile = filepath.Join(t.TempDir(), "data.key")
	stopOnError(t, os.WriteFile(cfg.DataKeyFile, datakey.NewFile(), 0o600))
	cfg.Cluster, cfg.StoreURL, cfg.HTTPListen, cfg.LinkListen = "test", store.URL(), "127.0.0.1:0", "127.0.0.1:0"
	cfg.Installation.Currency, cfg.Installation.Zone = "EUR", "UTC"
	cfg.RequestTimeout = time.Minute // the description is built on first use, which is slow on a busy machine
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	server, err := central.New(cfg)
	stopOnError(t, err)
	stopOnError(t, server.Start(t.Context()))
	t.Cleanup(server.Close)
	return "http://" + server.HTTPAddr()
}

func stopOnError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
