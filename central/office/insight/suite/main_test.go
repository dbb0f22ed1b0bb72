//meridian:norace

package suite_test

import (
	"testing"
	"time"

	"meridian/central/database/storetest"
	"meridian/central/office/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

type body = testkit.Body

// beginLedger returns a region's ledger, whose first epoch begins at an instant of the test's choice.
func beginLedger(w *testkit.World, region string, at time.Time) *testkit.Ledger {
	l, epoch := w.Ledger(region), storetest.Epoch()
	l.Edge, epoch.At = storetest.NewEdge(region), at.UnixMicro()
	l.Add(epoch)
	return l
}
