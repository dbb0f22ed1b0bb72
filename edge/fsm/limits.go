package fsm

import "meridian/edge/command"

// What each subscription adds to the limits. These numbers are part of the log's meaning, like the defaults below.
const (
	sessionsEach       = 2
	closedPerDayEach   = 10
	backlogEntriesEach = 300      // twice what a metered line writes in 30 days
	backlogBytesEach   = 64 << 10 // 30 days of a metered line with timelines
)

// grown returns a limit in force. One that is set below its default is a cap, and does not grow.
func (s *State) grown(set, standard, each int64) int64 {
	if s.Level < command.LevelAlwaysOn || set < standard {
		return set
	}
	return max(set, each*int64(s.subscriptions.len()))
}

func (s *State) maxSessions() int64 { return s.grown(s.Policy.MaxSessions, 2_000_000, sessionsEach) }

func (s *State) maxTombstones() int64 {
	days := min(s.Policy.TombstoneLife/86400, 366)
	return s.grown(s.Policy.MaxTombstones, 10_000_000, closedPerDayEach*days)
}

func (s *State) maxBacklogEntries() int64 {
	return s.grown(s.Policy.MaxBacklogEntries, 20_000_000, backlogEntriesEach)
}

func (s *State) maxBacklogBytes() int64 {
	return s.grown(s.Policy.MaxBacklogBytes, 8<<30, backlogBytesEach)
}

// PolicyInForce returns the policy with its limits grown to the number of subscriptions.
func (s *State) PolicyInForce() command.Policy {
	p := s.Policy
	p.MaxSessions, p.MaxTombstones = s.maxSessions(), s.maxTombstones()
	p.MaxBacklogEntries, p.MaxBacklogBytes = s.maxBacklogEntries(), s.maxBacklogBytes()
	return p
}
