package fsm

import (
	"fmt"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

// A NAS reports a session's totals, of which an ended epoch has charged a part. The next epoch lists only the rest as
// uncharged, so that staff can collect it without charging anything twice.

// recordedKey names the record of how far the ledger has counted a session of an ended epoch.
func recordedKey(nas, id string) string { return fmt.Sprintf("recorded/%q%q", nas, id) }

func (s *State) noteRecorded(sessions []feed.Recorded, now int64) {
	if s.Level < command.LevelRecorded {
		return
	}
	for _, r := range sessions {
		key := recordedKey(r.NAS, r.ID)
		s.putRecord(key, fmt.Sprintf("%d %d %d", r.In, r.Out, r.Seconds))
		s.wakeRecord(key, now+s.Policy.TombstoneLife)
	}
}

// quarantineOfEndedEpoch records what a report adds to the ledger's count of its session.
func (s *State) quarantineOfEndedEpoch(c *command.Accounting) {
	e := s.quarantineEntry(c, "the session began in an epoch that has ended")
	if s.Level >= command.LevelRecorded {
		var had feed.Recorded
		_, _ = fmt.Sscan(s.records[recordedKey(c.NAS, c.SessionID)], &had.In, &had.Out, &had.Seconds) // none counts as 0
		u := e.Usage
		has := feed.Recorded{
			NAS: c.NAS, ID: c.SessionID, In: max(had.In, c.In), Out: max(had.Out, c.Out), Seconds: max(had.Seconds, u.Seconds),
		}
		u.InOctets, u.OutOctets, u.Seconds = has.In-had.In, has.Out-had.Out, has.Seconds-had.Seconds
		u.From = u.To - u.Seconds
		s.noteRecorded([]feed.Recorded{has}, s.seconds())
	}
	s.emit(e)
}
