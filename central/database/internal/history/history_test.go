package history

import (
	"testing"
	"time"
)

func TestOnlyALostCommitCountsAsALoss(t *testing.T) {
	state := func(started, replayed, position int64, wrote bool) Server {
		return Server{Started: time.Unix(started, 0), Replayed: replayed, Position: position, Wrote: wrote}
	}
	paid := state(1, 0, 500, true)
	for name, c := range map[string]struct {
		seen []Server
		lost bool
	}{
		"a standby that had the commit":            {[]Server{paid, state(2, 540, 900, false)}, false},
		"a standby that lacks it":                  {[]Server{paid, state(2, 500, 900, false)}, true},
		"a standby that lacks unacknowledged work": {[]Server{paid, state(1, 0, 800, false), state(2, 540, 900, false)}, false},
		"a standby before its promotion":           {[]Server{paid, state(2, 300, 0, false)}, false},
		"a clean restart":                          {[]Server{paid, state(2, 0, 600, false)}, false},
		"an older copy that starts cleanly":        {[]Server{paid, state(2, 0, 400, false)}, true},
		"a late response of the old primary":       {[]Server{paid, state(2, 540, 900, true), paid}, false},
		"a second failover without a commit":       {[]Server{paid, state(2, 540, 900, false), state(3, 450, 900, false)}, true},
	} {
		var h Tracker
		for _, s := range c.seen {
			h.Observe(s)
		}
		if got := h.Loss.Load(); (got != nil) != c.lost {
			t.Errorf("%s: the loss is %+v", name, got)
		}
	}
}
