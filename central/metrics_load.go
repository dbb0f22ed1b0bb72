package central

import (
	"meridian/central/database/cockroach"
	"meridian/internal/process/requests"
	"meridian/ops/metrics"
)

// loadMetrics show where a server spends its time and its connections.
func loadMetrics() []metrics.Metric {
	return []metrics.Metric{
		{Name: "http_request_seconds", Kind: metrics.Histogram, Labels: []string{"route"},
			Help: "Duration of requests to the APIs and pages, by route. A route appears with its first request."},
		{Name: "http_errors_total", Labels: []string{"route", "class"},
			Help: "Responses with a status of 4xx or 5xx, by route."},
		{Name: "connections_refused_total", Labels: []string{"listener"},
			Help: "Connections closed at once because their address had too many open."},
		{Name: "db_pool_use_ratio", Kind: metrics.Gauge, Labels: []string{"pool"},
			Help: "Share of a pool's database connections that are in use. The pools are main and reports."},
		{Name: "db_pool_wait_seconds_total", Labels: []string{"pool"},
			Help: "Time spent waiting for a pool's database connections."},
		{Name: "db_busy_seconds_total", Labels: []string{"kind"},
			Help: "Time for which a kind of work has held database connections. The names of the kinds may change."},
		{Name: "db_statements_total", Labels: []string{"kind"},
			Help: "SQL statements that a kind of work has sent. The names of the kinds may change."},
	}
}

func (s *Server) loadSamples() (out []metrics.Sample) {
	add := func(name string, v float64, labels ...string) {
		out = append(out, metrics.Sample{Name: name, Value: v, Labels: labels})
	}
	for route, t := range s.requests.Routes() {
		latency := &metrics.Hist{Bounds: requests.Bounds(), Counts: t.Counts, Sum: t.Seconds}
		out = append(out, metrics.Sample{Name: "http_request_seconds", Labels: []string{route}, Hist: latency})
		add("http_errors_total", float64(t.ClientErrors), route, "4xx")
		add("http_errors_total", float64(t.ServerErrors), route, "5xx")
	}
	for name, refused := range s.refused {
		add("connections_refused_total", float64(refused.Load()), name)
	}
	for name, p := range map[string]cockroach.PoolStats{"main": s.db.Pool(), "reports": s.reports.Pool()} {
		add("db_pool_use_ratio", float64(p.InUse)/float64(p.Max), name)
		add("db_pool_wait_seconds_total", p.Waited.Seconds(), name)
	}
	for work, took := range s.db.Busy() {
		add("db_busy_seconds_total", took.Seconds(), work)
	}
	for work, sent := range s.db.Statements() {
		add("db_statements_total", float64(sent), work)
	}
	return out
}
