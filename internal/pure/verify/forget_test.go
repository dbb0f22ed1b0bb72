package verify

import (
	"fmt"
	"testing"

	"meridian/internal/pure/journal"
)

func TestOldSessionsAreForgottenUnlessTheyReturn(t *testing.T) {
	key := func(day int64) journal.SessionKey { return journal.SessionKey{ID: fmt.Sprint(day), Start: day * 86400} }
	a := &audit{returned: map[journal.SessionKey]bool{}}
	threeYears := func() *walk {
		w := &walk{a: a, sessions: map[journal.SessionKey]*ledgerSession{}}
		for day := range int64(3 * 365) {
			w.newestAt = day * 86400e6
			w.forgetSessions()
			w.session(key(day)).records++
			w.session(key(0)) // a line that stays online
		}
		return w
	}
	w := threeYears()
	if len(w.sessions) > 23 || len(a.returned) > 0 {
		t.Errorf("%d sessions are kept and %d have returned, want three weeks' and none", len(w.sessions), len(a.returned))
	}
	w.session(key(5))
	if got := threeYears().session(key(5)).records; got != 1 {
		t.Errorf("the second pass knows %d records of a session that has returned, want 1", got)
	}
}
