package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central"
	"meridian/central/office/testkit"
	"meridian/ops/metrics"
)

func TestRequestsAreMeasuredByRoute(t *testing.T) {
	t.Parallel()
	registry, err := metrics.NewRegistry()
	testkit.Must(t, err)
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Registry = registry })
	c.Refused(http.StatusNotFound, http.MethodGet, "/v1/accounts/nobody", nil)
	exported := c.Do(http.MethodGet, "/metrics", "", nil).Body
	c.Contains(exported, `http_errors_total{class="4xx",route="GET /v1/accounts/{id}"} 1`,
		`http_request_seconds_count{route="GET /v1/accounts/{id}"} 1`, `db_pool_use_ratio{pool="reports"}`)
	c.Lacks(exported, "nobody")
	c.Await("the jobs' delays are exported", func() bool {
		return strings.Contains(c.Do(http.MethodGet, "/metrics", "", nil).Body, `job_delay_seconds{kind="jobs.purge"}`)
	})
}
