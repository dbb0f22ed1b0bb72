package verify

import (
	"strings"

	"meridian/internal/pure/journal"
)

// importedPrefix begins the session id of each record of a CDR file.
const importedPrefix = "cdr-"

// isImported reports whether a usage record is the whole of a session from a CDR file. Such a session had no
// reservation and was over when the region heard of it, so only its price bounds its overrun, which V2 checks.
// A session with a second report could have been disconnected, so it keeps the bound whatever its id is.
func isImported(e *journal.Entry) bool {
	if e.Usage.Number != 1 || !strings.HasPrefix(e.Session.ID, importedPrefix) {
		return false
	}
	reports := 0
	for range e.Usage.Reports() {
		reports++
	}
	return reports <= 1
}

// worstOverrun is the largest overrun of one session, in micro-units.
type worstOverrun struct {
	amount  int64
	session string
}

func (x *worstOverrun) add(session journal.SessionKey, amount int64) {
	if amount > x.amount || amount == x.amount && amount > 0 && session.String() < x.session {
		x.amount, x.session = amount, session.String()
	}
}

// remarksLevel is the feature level from which usage records say whether the conditions of the overrun bound held.
const remarksLevel = 9

// excuseEarlierOverrun follows a ledger to a level. When that is remarksLevel, the overrun before it is only reported.
func (w *walk) excuseEarlierOverrun(level uint64) {
	if level < remarksLevel || w.level >= remarksLevel {
		return
	}
	for _, s := range w.sessions {
		s.unbounded = s.unbounded || s.overrun > 0
	}
}
