package acceptance

import (
	"testing"
	"time"
)

// A new region gets each subscriber, and each payment that is made while they flow, once: the
// benchmark fails where a node has other money than it was sent.
func TestANewRegionTakesPaymentsWhileItsSubscribersFlow(t *testing.T) {
	t.Parallel()
	bench := start(t, "bench", "seed", "--subscribers", "20000", "--network", network(7))
	if code := bench.wait(t, 5*time.Minute); code != 0 {
		t.Fatalf("it ended with status %d", code)
	}
}
