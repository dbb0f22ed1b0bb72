package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central"
	"meridian/central/office/testkit"
)

// On CockroachDB the other tests name a replica, to read what they just wrote. This one has none, as most installations.
// Its report therefore uses follower reads, and shows the payment some seconds later.
func TestAReportWithoutAReplicaCatchesUp(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t, func(cfg *central.Config) { cfg.Analytics.ReplicaURL = "" })
	w.Subscriber("Anna", "anna", "north", "123.45")
	w.Await("the report shows the payment", func() bool {
		answer := w.Do(http.MethodGet, "/v1/reports/payments?period=last_30_days", "", nil)
		return answer.Status == http.StatusOK && strings.Contains(answer.Body, "123.45")
	})
}
