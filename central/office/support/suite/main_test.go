//meridian:norace

package suite_test

import (
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m, testkit.Victims{"webhooks": webhookVictim}) }

type body = testkit.Body

// stillWorld is a world whose office clock moves only when a test moves it, so that deadlines and waits are exact.
type stillWorld struct {
	*testkit.World
	seconds *atomic.Int64
}

func startStill(t *testing.T, now time.Time, changes ...func(*central.Config)) stillWorld {
	t.Helper()
	w := stillWorld{seconds: new(atomic.Int64)}
	w.SetClock(now)
	clock := w.Now
	w.World = testkit.Start(t, append(changes, func(cfg *central.Config) { cfg.OfficeClock = clock })...)
	return w
}

func (w stillWorld) Now() time.Time         { return time.Unix(w.seconds.Load(), 0).UTC() }
func (w stillWorld) SetClock(now time.Time) { w.seconds.Store(now.Unix()) }
func (w stillWorld) Pass(d time.Duration)   { w.seconds.Add(int64(d / time.Second)) }
