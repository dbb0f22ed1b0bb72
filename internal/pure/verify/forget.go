package verify

import "meridian/internal/pure/journal"

// In microseconds of region time.
const (
	forgetEvery = 7 * 86400 * 1_000_000
	forgetAfter = 2 * forgetEvery
)

// forgetting keeps the memory for sessions independent of a ledger's age. It loses no finding: if an entry names a session
// that may have been forgotten, Check runs once more, and then keeps that session.
type forgetting struct {
	known           map[shortKey]bool
	sweptAt         int64
	forgotten       int
	newestForgotten int64 // the latest start of those sessions
}

// forgetSessions drops the sessions that have had no entry for long, and that no later check asks about.
func (w *walk) forgetSessions() {
	if w.newestAt < w.sweptAt+forgetEvery || w.isLate || w.a.witness != nil {
		return
	}
	w.sweptAt = w.newestAt
	if w.known == nil {
		w.known = w.knownElsewhere()
	}
	for k, s := range w.sessions {
		if s.seen < w.newestAt-forgetAfter && s.overrun == 0 && !w.a.returned[k] && !w.known[shortKeyOf(k)] {
			delete(w.sessions, k)
			w.forgotten++
			w.newestForgotten = max(w.newestForgotten, k.Start)
		}
	}
}

// shortKey identifies a session as its tombstone does.
type shortKey struct {
	key   uint64
	start int64
}

func shortKeyOf(k journal.SessionKey) shortKey { return shortKey{TombstoneKey(k.NAS, k.ID), k.Start} }

// knownElsewhere lists the sessions that a node or a late entry names.
func (w *walk) knownElsewhere() map[shortKey]bool {
	known := map[shortKey]bool{}
	for _, r := range w.reports {
		for i := range r.Sessions {
			known[shortKeyOf(r.Sessions[i].Key)] = true
		}
		for i := range r.Tombstones {
			known[shortKey{r.Tombstones[i].Key, r.Tombstones[i].Start}] = true
		}
	}
	for _, sessions := range w.late {
		for k := range sessions {
			known[shortKeyOf(k)] = true
		}
	}
	return known
}
