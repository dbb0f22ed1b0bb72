//meridian:norace

package suite_test

import (
	"testing"
	"time"

	"meridian/central/database/storetest"
	"meridian/central/office/testkit/fixture"
)

func TestMain(m *testing.M) { fixture.Main(m, nil) }

type body = fixture.Body

// beginLedger returns a region's ledger, whose first epoch begins at an instant of the test's choice.
func beginLedger(w *fixture.World, region string, at time.Time) *fixture.Ledger {
	l, epoch := w.Ledger(region), storetest.Epoch()
	l.Edge, epoch.At = storetest.NewEdge(region), at.UnixMicro()
	l.Add(epoch)
	return l
}
