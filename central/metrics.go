package central

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"meridian/central/api"
	"meridian/central/core/regions"
	"meridian/central/office"
	"meridian/ops/metrics"
	"meridian/replication/link"
)

// described are the server's metrics. Labels name regions, codes and outcomes;
// no subscriber, account or secret is one.
func described() []metrics.Metric {
	return append([]metrics.Metric{
		{Name: "ingest_batches_total", Help: "Batches of ledger entries ingested, including repeats."},
		{Name: "ingest_entries_total", Help: "Ledger entries ingested for the first time."},
		{Name: "ingest_seconds_total", Help: "Time spent ingesting batches. If its rate is 1 for each region with a backlog, the centre is the bottleneck, not the link."},
		{Name: "ingest_repeated_total", Help: "Entries received again after they had been accepted."},
		{Name: "ingest_suspended_total", Help: "Entries set aside for review."},
		{Name: "ingest_refused_total", Help: "Connections and batches of regions that ingestion refused."},
		{Name: "heads_total", Help: "Signed checkpoints received."},
		{Name: "heads_dropped_total", Help: "Signed checkpoints dropped because too many were waiting for their entries."},
		{Name: "heads_contradicted_total", Help: "Signed checkpoints that contradicted the ledger; each put a region on hold."},
		{Name: "region_signed_seq", Help: "Newest entry covered by a node's signed checkpoint, as seen by this server. Omits nodes a day behind the rest of their region.", Kind: metrics.Gauge, Labels: []string{"region", "node"}},
		{Name: "region_signed_time_seconds", Help: "Region time of a node's newest signed checkpoint, as seen by this server. Omits nodes a day behind the rest of their region.", Kind: metrics.Gauge, Labels: []string{"region", "node"}},
		{Name: "grants_total", Help: "Leases increased at a region's request."},
		{Name: "grants_unknown_total", Help: "Lease requests that named no lease of the region's current epoch."},
		{Name: "transactions_total", Help: "Database transactions started, excluding retries."},
		{Name: "transaction_retries_total", Help: "Transaction retries after serialization failures."},
		{Name: "transactions_given_up_total", Help: "Transactions abandoned after too many serialization failures."},
		{Name: "transactions_unknown_total", Help: "Commits with an unknown outcome."},
		{Name: "transactions_refused_total", Help: "Transactions that the database refused, by cause.", Labels: []string{"cause"}},
		{Name: "feed_steps_total", Help: "Rounds of the sequencer, which numbers feed rows."},
		{Name: "feed_rows_total", Help: "Feed rows numbered by this server."},
		{Name: "feed_failures_total", Help: "Failed rounds of the sequencer."},
		{Name: "link_sessions", Help: "1 for each region whose leader is connected to this server.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "link_streams_total", Help: "Connections opened by regions."},
		{Name: "link_takeovers_total", Help: "Connections replaced by a newer leader of the same region."},
		{Name: "link_silent_total", Help: "Connections closed because the region was silent."},
		{Name: "link_refusals_total", Help: "Refusals sent to regions, by code.", Labels: []string{"code"}},
		{Name: "link_ends_total", Help: "Connections of regions that ended or failed to open, by cause.", Labels: []string{"cause"}},
		{Name: "region_backlog_entries", Help: "A region's backlog, as last reported to this server.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "region_feed_lag_rows", Help: "Feed rows that a region has not applied, as last reported to this server.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "region_feed_held_back", Help: "1 while less urgent changes (payments to accounts with money left, offerings, imports, corrections) wait for a region to catch up.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "region_heard_seconds", Help: "Time since a region last reported its health to this server.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "region_clock_skew_seconds", Help: "A region's clock minus this server's, at its last health report.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "region_feature_level", Help: "A region's feature level, as last reported.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "region_offline_endurance_seconds", Help: "How much longer a region could last offline.", Kind: metrics.Gauge, Labels: []string{"region"}},
		{Name: "node_info", Help: "1, with a node's version as last reported.", Kind: metrics.Gauge, Labels: []string{"region", "node", "version"}},
		{Name: "node_certificate_expires_timestamp_seconds", Help: "Expiry time of a node's certificate, as last reported.", Kind: metrics.Gauge, Labels: []string{"region", "node"}},
		{Name: "build_info", Help: "1, with this server's version.", Kind: metrics.Gauge, Labels: []string{"version"}},
		{Name: "certificate_expires_timestamp_seconds", Help: "Expiry time of the certificate with which this server accepts links.", Kind: metrics.Gauge},
		{Name: "link_batches_total", Help: "Batches received from regions, before ingestion."},
		{Name: "link_entries_total", Help: "Ledger entries received from regions. Divide by link_batches_total for the batch size."},
		{Name: "link_bytes_total", Help: "Bytes of ledger entries received from regions."},
		{Name: "link_feed_rows_total", Help: "Feed rows sent."},
		{Name: "http_in_flight", Help: "API requests in progress.", Kind: metrics.Gauge},
		{Name: "http_in_flight_max", Help: "Limit of http_in_flight; further requests are refused.", Kind: metrics.Gauge},
		{Name: "http_requests_total", Help: "API requests, by class of response status.", Labels: []string{"class"}},
		{Name: "http_replayed_total", Help: "Repeated writes that got the stored response for their idempotency key."},
		{Name: "http_overload_total", Help: "API requests refused because too many were in progress."},
		{Name: "answers_purged_total", Help: "Expired idempotency records deleted by this server."},
		{Name: "audit_lines_purged_total", Help: "Expired audit log lines deleted by this server."},
		{Name: "audit_seal_failures_total", Help: "Failed rounds of sealing the audit log. If it keeps rising, read the centre's log and run meridian verify."},
		{Name: "purge_failures_total", Help: "Failed rounds of deleting expired rows."},
		{Name: "api_certificate_expires_timestamp_seconds", Help: "Expiry time of this server's API certificate; 0 without TLS.", Kind: metrics.Gauge},
		{Name: "db_connections", Help: "Connections to the database, by state.", Kind: metrics.Gauge, Labels: []string{"state"}},
		{Name: "db_connections_max", Help: "Limit of database connections.", Kind: metrics.Gauge},
		{Name: "db_waits_total", Help: "Times that a request waited for a database connection."},
		{Name: "db_waits_given_up_total", Help: "Waits for a database connection that timed out or were cancelled."},
		{Name: "alarm", Help: "1 while the alarm is raised. Each alarm has a runbook in ops/runbooks.", Kind: metrics.Gauge, Labels: []string{"alarm", "severity"}},
	}, append(loadMetrics(), office.Metrics()...)...)
}

// exportMetrics registers the server's figures until Close.
func (s *Server) exportMetrics() error {
	c, err := metrics.NewCollector("meridian_central", nil, described(), s.samples)
	if err != nil {
		return err
	}
	if err := s.cfg.Registry.Register(c); err != nil {
		return fmt.Errorf("register the centre's metrics: %w: give each server its own Registry", err)
	}
	s.undo = append(s.undo, func() { s.cfg.Registry.Unregister(c) })
	return nil
}

func (s *Server) samples() []metrics.Sample {
	out := append(s.office.Env.Samples(), s.loadSamples()...)
	add := func(name string, v float64, labels ...string) {
		out = append(out, metrics.Sample{Name: name, Value: v, Labels: labels})
	}
	count := func(name string, v *atomic.Uint64) { add(name, float64(v.Load())) }

	in := s.services.Regions.Stats()
	count("ingest_batches_total", &in.Batches)
	count("ingest_entries_total", &in.Entries)
	add("ingest_seconds_total", float64(in.Busy.Load())/1e6)
	count("ingest_repeated_total", &in.Repeated)
	count("ingest_suspended_total", &in.Suspended)
	count("ingest_refused_total", &in.Refused)
	count("heads_total", &in.Heads)
	count("heads_dropped_total", &in.HeadsDropped)
	count("heads_contradicted_total", &in.Contradicted)
	sessions := s.link.Sessions()
	for _, h := range signedHere(s.services.Regions.SignedHeads(), sessions) {
		add("region_signed_seq", float64(h.Seq), h.Region, h.Node)
		add("region_signed_time_seconds", float64(h.At/1e6), h.Region, h.Node)
	}
	count("grants_total", &in.Grants)
	count("grants_unknown_total", &in.UnknownAsk)
	for _, r := range s.services.Regions.Reports() {
		add("region_backlog_entries", float64(r.BacklogEntries), r.Region)
		head := s.services.Sequencer.Head(r.Region)
		add("region_feed_lag_rows", float64(head-min(head, r.FeedVersion)), r.Region)
		held := 0.0
		if s.services.Sequencer.Waits(r.Region) {
			held = 1
		}
		add("region_feed_held_back", held, r.Region)
		add("region_heard_seconds", time.Since(r.At).Seconds(), r.Region)
		skew := time.UnixMicro(r.ClockUnixMicros).Sub(r.At)
		if s.cfg.Sandbox != nil {
			skew = 0 // the nodes read this server's clock file
		}
		add("region_clock_skew_seconds", skew.Seconds(), r.Region)
	}
	tx := s.db.Stats()
	count("transactions_total", &tx.Transactions)
	count("transaction_retries_total", &tx.Retries)
	count("transactions_given_up_total", &tx.GivenUp)
	count("transactions_unknown_total", &tx.Unknown)
	for cause, n := range tx.Refused() {
		add("transactions_refused_total", float64(n), string(cause))
	}
	seq := s.services.Sequencer.Stats()
	count("feed_steps_total", &seq.Steps)
	count("feed_rows_total", &seq.Rows)
	count("feed_failures_total", &seq.Failures)

	for _, l := range sessions {
		add("link_sessions", 1, l.Region)
	}
	ls := s.link.Stats()
	add("link_streams_total", float64(ls.Streams))
	add("link_takeovers_total", float64(ls.Takeovers))
	add("link_silent_total", float64(ls.Silent))
	for _, code := range link.Codes() {
		add("link_refusals_total", float64(ls.Refusals[code]), code.String())
	}
	for _, cause := range link.Causes() {
		add("link_ends_total", float64(ls.Causes[cause]), cause.String())
	}
	add("link_batches_total", float64(ls.Batches))
	add("link_entries_total", float64(ls.Entries))
	add("link_bytes_total", float64(ls.Bytes))
	add("link_feed_rows_total", float64(ls.Rows))
	add("http_in_flight", float64(s.api.InFlight()))
	add("http_in_flight_max", api.MaxInFlight)
	for i := range s.answers {
		add("http_requests_total", float64(s.answers[i].Load()), strconv.Itoa(i+1)+"xx")
	}
	count("http_replayed_total", &s.api.Stats().Replayed)
	count("http_overload_total", &s.api.Stats().Overload)

	count("answers_purged_total", &s.purger.Stats().Answers)
	count("audit_lines_purged_total", &s.purger.Stats().AuditLines)
	add("audit_seal_failures_total", float64(s.auditSealer.Failures()))
	count("purge_failures_total", &s.purger.Stats().Failures)
	add("build_info", 1, s.cfg.Version)
	add("certificate_expires_timestamp_seconds", float64(s.certificateEnds().Unix()))
	add("api_certificate_expires_timestamp_seconds", float64(s.apiCert.Ends()))
	pool := s.db.Pool()
	add("db_connections", float64(pool.InUse), "in_use")
	add("db_connections", float64(pool.Idle), "idle")
	add("db_connections_max", float64(pool.Max))
	add("db_waits_total", float64(pool.Waits))
	add("db_waits_given_up_total", float64(pool.GivenUp))
	for _, a := range s.alarms.All() {
		active := 0.0
		if a.Active {
			active = 1
		}
		add("alarm", active, a.Name, string(a.Severity))
	}
	return out
}

// signedHere are the heads of regions that are connected to this server: what it had of
// others ages with nobody to renew it, and may be of nodes that are no members any more.
func signedHere(heads []regions.Signed, sessions []link.SessionInfo) []regions.Signed {
	return slices.DeleteFunc(heads, func(h regions.Signed) bool {
		return !slices.ContainsFunc(sessions, func(l link.SessionInfo) bool { return l.Region == h.Region })
	})
}

// answers counts answers by class of status: 1xx first.
type answers [5]atomic.Uint64

// count makes a handler that counts what next answers.
func (a *answers) count(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seen := &statusWriter{ResponseWriter: w, status: http.StatusOK}
		next.ServeHTTP(seen, r)
		a[min(max(seen.status/100, 1), len(a))-1].Add(1)
	})
}

// statusWriter remembers the status of an answer.
type statusWriter struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements http.ResponseWriter. The answer of http.TimeoutHandler
// says neither what it is nor when to come again.
func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	if h := w.Header(); status == http.StatusServiceUnavailable && h.Get("Retry-After") == "" {
		h.Set("Retry-After", "2")
		h.Set("Content-Type", "application/json")
	}
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
