package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
)

// The watermark is an instant of which the region says in its ledger: whatever was used
// from before it is in the entries before this one. It moves by full hours, so that it
// reaches the end of every zone's days and months, and an hour behind region time at the
// least: no event that is sold is dated before it, and a session whose Start was lost has
// been heard of.
const markEach = 3600

// hours counts open sessions by the hour in which their next usage record will begin,
// ascending. Only a cut moves a session: a report costs nothing here.
type hours []hour

type hour struct {
	begin    int64 // Unix seconds
	sessions int
}

func hourOf(at int64) int64 {
	if at < 0 { // a start that nobody can have meant
		return 0
	}
	return at - at%markEach
}

func (h *hours) add(at int64) {
	at = hourOf(at)
	i, found := h.find(at)
	if !found {
		*h = slices.Insert(*h, i, hour{begin: at})
	}
	(*h)[i].sessions++
}

func (h *hours) drop(at int64) {
	i, _ := h.find(hourOf(at))
	if (*h)[i].sessions--; (*h)[i].sessions == 0 {
		*h = slices.Delete(*h, i, i+1)
	}
}

func (h *hours) move(from, to int64) {
	if hourOf(from) != hourOf(to) {
		h.drop(from)
		h.add(to)
	}
}

// find looks at the newest first: nearly all sessions are there.
func (h hours) find(at int64) (int, bool) {
	if n := len(h); n > 0 && h[n-1].begin == at {
		return n - 1, true
	}
	return slices.BinarySearchFunc(h, at, func(x hour, at int64) int { return int(max(min(x.begin-at, 1), -1)) })
}

// closePeriods moves the watermark, by one entry however far, once all that fell due is
// done. It waits for sessions until they have reported and are cut, or went stale, and
// for fees that a person is asked about.
func (s *State) closePeriods() {
	if !s.serving() || s.RenewalsHeld {
		return
	}
	until := hourOf(s.seconds() - max(eventAge, s.Policy.RenewalSpread, s.minimumLag()))
	if s.ClosedUntil == 0 { // what was before the region serves is not its to close, until it closes more
		s.ClosedUntil = max(until, 1)
		return
	}
	if len(s.behind) > 0 {
		until = min(until, s.behind[0].begin)
	}
	if until <= s.ClosedUntil {
		return
	}
	s.ClosedUntil = until
	s.emit(journal.Entry{Kind: journal.KindWatermark, Quantity: until, Ref: s.dailyLag(), Detail: s.levelDetail()})
}

// levelDetail states the feature level in the ledger, so that verify knows which rules its fees must keep.
func (s *State) levelDetail() string {
	if s.Level < command.LevelPaidDays {
		return ""
	}
	return journal.LevelDetail(s.Level)
}

// afterwards notes of a session that comes, or comes back, with usage from before the
// watermark, that its records of then are adjustments. No other session has such usage.
func (s *State) afterwards(sess *Session) { sess.late = sess.CutMeter.Event < s.ClosedUntil }

// adjusts is the Detail of a usage record.
func (s *State) adjusts(sess *Session) string {
	if sess.late && sess.CutMeter.Event < s.ClosedUntil {
		return journal.Adjustment
	}
	return ""
}
