package testdb

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/cockroachdb/cockroach-go/v2/testserver"

	"meridian/central/database/embedded"
)

// startBackend picks and starts the server; see the package's comment.
func startBackend() (backend, error) {
	if binary := os.Getenv("COCKROACH_BINARY"); binary != "" {
		return startCockroach(binary)
	}
	if serverURL := os.Getenv("TEST_POSTGRES_URL"); serverURL != "" {
		return backend{adminURL: serverURL}, nil
	}
	return startPostgres()
}

// startCockroach runs a single node in memory. The path is always given:
// without one, testserver would download a binary.
func startCockroach(binary string) (backend, error) {
	if _, err := os.Stat(binary); err != nil {
		return backend{}, fmt.Errorf("COCKROACH_BINARY: %w: name an existing cockroach binary or unset it", err)
	}
	const patienceSeconds = 120 // for a loaded machine; it starts in a few
	ts, err := testserver.NewTestServer(
		testserver.CockroachBinaryPathOpt(binary),
		testserver.SetStoreMemSizeOpt(0.15),
		testserver.InitTimeoutOpt(patienceSeconds),
		testserver.PollListenURLTimeoutOpt(patienceSeconds),
	)
	if err != nil {
		return backend{}, fmt.Errorf("start %s: %w", binary, err)
	}
	b := backend{
		adminURL: ts.PGURL().String(), cockroach: true,
		stop: func() error { ts.Stop(); return nil },
	}
	for _, sql := range forTests() {
		if err := b.exec(context.Background(), sql); err != nil { // it costs time, not truth
			fmt.Fprintln(os.Stderr, "testdb: a setting that this CockroachDB does not have:", err)
		}
	}
	return b, nil
}

// forTests are the settings that CockroachDB's manual recommends for tests, which change
// schemas often (https://www.cockroachlabs.com/docs/v25.4/local-testing).
func forTests() []string {
	return []string{
		`SET CLUSTER SETTING kv.range_merge.queue_interval = '50ms'`,
		`SET CLUSTER SETTING jobs.registry.interval.gc = '30s'`,
		`SET CLUSTER SETTING jobs.registry.interval.cancel = '180s'`,
		`SET CLUSTER SETTING jobs.retention_time = '15s'`,
		`SET CLUSTER SETTING sql.stats.automatic_collection.enabled = false`,
		`SET CLUSTER SETTING kv.range_split.by_load_merge_delay = '5s'`,
		`ALTER RANGE default CONFIGURE ZONE USING "gc.ttlseconds" = 600`,
		`ALTER DATABASE system CONFIGURE ZONE USING "gc.ttlseconds" = 600`,
	}
}

// startPostgres runs a private PostgreSQL in a temporary directory.
func startPostgres() (b backend, err error) {
	dir, err := os.MkdirTemp("", "meridian-testdb-")
	if err != nil {
		return backend{}, fmt.Errorf("directory for the test server: %w", err)
	}
	ctx, runDir := context.Background(), os.Getenv(preparedVariable)
	if runDir != "" {
		err = copyPrepared(ctx, runDir, dir)
	}
	if err == nil {
		b, err = runPostgres(ctx, dir)
	}
	if err != nil {
		return backend{}, errors.Join(err, os.RemoveAll(dir))
	}
	stop := b.stop
	b.prepared, b.stop = runDir != "", func() error { return errors.Join(stop(), os.RemoveAll(dir)) }
	return b, nil
}

// runPostgres runs the server of a directory, and creates it if there is none.
func runPostgres(ctx context.Context, dir string) (backend, error) {
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer, cfg.NoSync = dir, embedded.Postgres, true
	store, err := embedded.Start(ctx, cfg)
	if errors.Is(err, embedded.ErrNotInstalled) {
		return backend{}, fmt.Errorf("no database server: %s: %w", setup, err)
	} else if err != nil {
		return backend{}, fmt.Errorf("start a private PostgreSQL: %w", err)
	}
	b := backend{adminURL: store.URL(), stop: store.Close}
	if err := b.cheapenLogin(ctx); err != nil {
		return backend{}, errors.Join(err, b.stop())
	}
	return b, nil
}
