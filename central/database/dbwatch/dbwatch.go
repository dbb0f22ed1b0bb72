// Package dbwatch finds what will stop the centre's database some day: a certificate or password that ends, a
// replication slot that keeps the write-ahead log, and a disk that fills up.
//
// It uses a short connection of its own, because the pool's connections stay open after a certificate or password
// has ended, and show an old certificate after it was replaced.
package dbwatch

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"meridian/internal/process/expiry"
)

const (
	// lookEvery is the time between two looks. While there is a problem it is recheckEvery, so that its alarm ends soon
	// after the cure.
	lookEvery, recheckEvery = time.Hour, time.Minute
	lookTimeout             = 10 * time.Second
	// maxSlotBytes is how much of the write-ahead log a slot may keep without an alarm.
	maxSlotBytes = 1 << 30
)

// Watch holds the result of the last look that succeeded. Its methods are safe for concurrent use.
type Watch struct {
	config    *pgx.ConnConfig
	log       *slog.Logger
	slotBytes int64

	mu    sync.Mutex
	facts facts
	disk  disk
}

type facts struct {
	terms []expiry.Term
	slots []string // that keep too much, or have lost their place
}

// New reads the files that the URL names, once, as the pool does. dir is the directory of a database on this machine,
// or empty.
func New(url, dir string, log *slog.Logger) (*Watch, error) {
	pool, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("database URL: %w", err)
	}
	config := pool.ConnConfig
	config.DefaultQueryExecMode = pgx.QueryExecModeSimpleProtocol // suits a pooler too
	if len(config.Fallbacks) > 0 && config.ValidateConnect == nil {
		config.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	}
	config.ConnectTimeout = lookTimeout / 4 // for each host
	return &Watch{config: config, log: log, slotBytes: maxSlotBytes, disk: disk{dir: dir}}, nil
}

// Run repeats Look until ctx ends.
func (w *Watch) Run(ctx context.Context) {
	for {
		pause := lookEvery
		if w.Expiring(time.Now()) != nil || w.Filling() != nil { //meridian:wallclock
			pause = recheckEvery
		}
		select {
		case <-time.After(pause):
			w.Look(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// Look examines the database. If that fails, the earlier result stays: it may name the very reason.
func (w *Watch) Look(ctx context.Context) {
	found, err := w.read(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		w.facts = found
	}
	if err := errors.Join(err, w.disk.measure()); err != nil && ctx.Err() == nil {
		w.log.Warn("cannot examine the database's certificates, slots and disk", slog.Any("error", err))
	}
}

// Expiring names the certificates and the password that need renewal.
func (w *Watch) Expiring(now time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return expiry.Problem(now, w.facts.terms...)
}

// Filling says why the database's disk is filling up.
func (w *Watch) Filling() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	var slots error
	if len(w.facts.slots) > 0 {
		slots = fmt.Errorf("replication slots are over %d MiB behind, or lost: %s: start their consumers, or drop the slots",
			w.slotBytes>>20, strings.Join(w.facts.slots, ", "))
	}
	return errors.Join(slots, w.disk.problem())
}

func (w *Watch) read(ctx context.Context) (f facts, _ error) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	conn, err := pgx.ConnectConfig(ctx, w.config)
	if err != nil {
		return f, fmt.Errorf("connect: %w", err)
	}
	defer func() { _ = conn.Close(ctx) }()
	if secure, ok := conn.PgConn().Conn().(*tls.Conn); ok && w.config.TLSConfig != nil {
		f.terms = certificates(w.config.TLSConfig, secure.ConnectionState())
	}
	ends, err := values[time.Time](ctx, conn, `SELECT rolvaliduntil FROM pg_roles
		WHERE rolname = current_user AND rolvaliduntil BETWEEN '1970-01-01' AND '9999-01-01'`)
	if err != nil {
		return f, fmt.Errorf("read the password's end: %w", err)
	}
	for _, until := range ends {
		f.terms = append(f.terms, expiry.Term{What: fmt.Sprintf("the password of %q", w.config.User), Until: until})
	}
	if conn.PgConn().ParameterStatus("crdb_version") != "" {
		return f, nil
	}
	f.slots, err = values[string](ctx, conn, `SELECT slot_name::TEXT FROM pg_replication_slots WHERE NOT pg_is_in_recovery()
		AND (wal_status = 'lost' OR pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn) > $1::INT8) ORDER BY 1`, w.slotBytes)
	if err != nil {
		return f, fmt.Errorf("read the replication slots: %w", err)
	}
	return f, nil
}

func values[T any](ctx context.Context, conn *pgx.Conn, sql string, args ...any) ([]T, error) {
	rows, err := conn.Query(ctx, sql, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	return pgx.CollectRows(rows, pgx.RowTo[T])
}

// certificates returns the terms on which a connection depends. The server's certificate counts only if it is verified.
func certificates(config *tls.Config, state tls.ConnectionState) (terms []expiry.Term) {
	chains := state.VerifiedChains
	if config.VerifyPeerCertificate != nil { // sslmode=verify-ca, for which pgx keeps no chain
		options := x509.VerifyOptions{Roots: config.RootCAs, Intermediates: x509.NewCertPool()}
		for _, c := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(c)
		}
		chains, _ = state.PeerCertificates[0].Verify(options) // the handshake has just done the same
	}
	var longest []*x509.Certificate
	for _, chain := range chains {
		if longest == nil || endOf(chain).After(endOf(longest)) {
			longest = chain
		}
	}
	terms = expiry.OfChain("the server certificate", longest)
	for _, own := range config.Certificates {
		if own.Leaf != nil {
			terms = append(terms, expiry.Of("the client certificate", own.Leaf))
		}
	}
	return terms
}

func endOf(chain []*x509.Certificate) time.Time {
	end := chain[0].NotAfter
	for _, c := range chain {
		if c.NotAfter.Before(end) {
			end = c.NotAfter
		}
	}
	return end
}
