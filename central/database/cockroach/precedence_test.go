package cockroach

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestATransactionThatKeepsFailingHoldsOtherWritesBack(t *testing.T) {
	for name, end := range map[string]func(*testing.T, *contender){
		"it commits": func(_ *testing.T, c *contender) { c.finish() },
		"it hangs":   func(*testing.T, *contender) { time.Sleep(longestPrecedence) },
		"it still fails": func(t *testing.T, c *contender) {
			if err := c.before(t.Context(), precedenceEvery+precedenceAttempts, true); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				shared := &precedence{}
				begin := func(write bool) chan error {
					begun := make(chan error, 1)
					go func() { begun <- (&contender{shared: shared}).before(t.Context(), 1, write) }()
					synctest.Wait()
					return begun
				}
				loser := &contender{shared: shared}
				defer loser.finish()
				var other chan error
				for attempt := 1; attempt < precedenceEvery+precedenceAttempts; attempt++ {
					if err := loser.before(t.Context(), attempt, true); err != nil {
						t.Fatal(err)
					}
					other = begin(true)
					if waits := len(other) == 0; waits != (attempt >= precedenceEvery) {
						t.Errorf("during attempt %d another write waits: %t", attempt, waits)
					}
					if len(begin(false)) == 0 {
						t.Errorf("during attempt %d a read waits", attempt)
					}
				}
				end(t, loser)
				synctest.Wait()
				if len(other) == 0 {
					t.Error("the other write still waits")
				}
			})
		})
	}
}
