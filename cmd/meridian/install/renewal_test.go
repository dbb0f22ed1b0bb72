package install

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"meridian/replication/identity"
)

func TestAFailingRenewalIsReportedAfterAnHourUntilItWorks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &supervisor{Dir: &Dir{root: t.TempDir()}, log: slog.New(slog.DiscardHandler)}
		ca, err := identity.NewCA("test", time.Now(), time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		node, err := ca.Issue(identity.Node("north", "north-1"), time.Now(), time.Hour)
		if err != nil || node.Follow(s.path(nodeCertFile)) != nil {
			t.Fatal(err)
		}
		var works atomic.Bool
		ctx, stop := context.WithCancel(t.Context())
		defer s.renewal.Wait()
		defer stop()
		s.keepRenewed(ctx, "node", nodeCertFile, time.Second, func() (time.Time, error) {
			if !works.Load() {
				return time.Time{}, errors.New("port 7010 is closed")
			}
			return time.Now().AddDate(1, 0, 0), nil
		})
		after := func(d time.Duration, reported bool) {
			t.Helper()
			time.Sleep(d)
			synctest.Wait()
			if err := node.RenewalError(); reported != (err != nil) || reported && !strings.Contains(err.Error(), "7010") {
				t.Errorf("after %s: %v", d, err)
			}
		}
		after(50*time.Minute, false)
		after(30*time.Minute, true)
		works.Store(true)
		after(maxRenewPause, false)
		works.Store(false)
		after(renewEach+30*time.Minute, false)
		after(time.Hour, true)
	})
}
