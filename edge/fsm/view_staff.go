package fsm

import (
	"bytes"

	"meridian/internal/pure/feed"
)

// FirstOperator returns the row that is not revoked and has the earliest of these values as its TokenHash. Unlike
// Operator it sorts nothing, which matters with thousands of staff users.
func (s *State) FirstOperator(tokenHashes ...[]byte) (row feed.Operator, found bool) {
	best := len(tokenHashes)
	for _, o := range s.staff {
		for i, hash := range tokenHashes {
			if !o.Revoked && len(hash) > 0 && bytes.Equal(o.TokenHash, hash) && (i < best || i == best && o.ID < row.ID) {
				row, found, best = *o, true, i
			}
		}
	}
	return row, found
}

// HasOperators reports whether the feed has brought any staff user yet.
func (s *State) HasOperators() bool { return len(s.staff) > 0 }
