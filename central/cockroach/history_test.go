package cockroach

import (
	"testing"
	"time"
)

func TestOnlyALostCommitCountsAsALoss(t *testing.T) {
	state := func(started, replayed, position int64, wrote bool) serverState {
		return serverState{Started: time.Unix(started, 0), Replayed: replayed, Position: position, Wrote: wrote}
	}
	paid := state(1, 0, 500, true)
	for name, c := range map[string]struct {
		seen []serverState
		lost bool
	}{
		"a standby that had the commit":            {[]serverState{paid, state(2, 540, 900, false)}, false},
		"a standby that lacks it":                  {[]serverState{paid, state(2, 500, 900, false)}, true},
		"a standby that lacks unacknowledged work": {[]serverState{paid, state(1, 0, 800, false), state(2, 540, 900, false)}, false},
		"a standby before its promotion":           {[]serverState{paid, state(2, 300, 0, false)}, false},
		"a clean restart":                          {[]serverState{paid, state(2, 0, 600, false)}, false},
		"an older copy that starts cleanly":        {[]serverState{paid, state(2, 0, 400, false)}, true},
		"a late response of the old primary":       {[]serverState{paid, state(2, 540, 900, true), paid}, false},
		"a second failover without a commit":       {[]serverState{paid, state(2, 540, 900, false), state(3, 450, 900, false)}, true},
	} {
		var h history
		for _, s := range c.seen {
			h.observe(s)
		}
		if got := h.loss.Load(); (got != nil) != c.lost {
			t.Errorf("%s: the loss is %+v", name, got)
		}
	}
}
