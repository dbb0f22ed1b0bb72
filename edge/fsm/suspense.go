package fsm

import (
	"strconv"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

// Money that an ended epoch had on lease is in suspense. It pays for no usage, but it keeps a service running: a fee
// that it covers is booked as owed, and the centre pays that debt when the suspense is released.

// suspenseRecord, followed by an account, has the cash in suspense that no debt needs yet.
const suspenseRecord = "suspense/"

func (s *State) noteSuspense(l *feed.Lease) {
	if s.Level >= command.LevelRebuilt && l.Bucket == l.Account+"/cash" {
		s.setSuspense(l.Account, l.InSuspense)
	}
}

func (s *State) setSuspense(account string, amount int64) {
	if amount > 0 {
		s.putRecord(suspenseRecord+account, strconv.FormatInt(amount, 10))
	} else if s.suspenseOf(account) > 0 {
		s.dropRecord(suspenseRecord + account)
	}
}

func (s *State) suspenseOf(account string) int64 {
	value, ok := s.records[suspenseRecord+account]
	if !ok {
		return 0
	}
	amount, _ := strconv.ParseInt(value, 10, 64) // setSuspense wrote it
	return amount
}

// pledgeSuspense sets money in suspense aside for a fee that will be owed. It reports whether there was enough.
func (s *State) pledgeSuspense(account string, amount int64) bool {
	free := s.suspenseOf(account)
	if free < amount {
		return false
	}
	s.setSuspense(account, free-amount)
	return true
}
