package fsm

// heardSample bounds the sessions that LastReportAt looks at.
const heardSample = 1000

// LastReportAt is the newest report among a sample of a NAS's open sessions, in Unix seconds; 0 if it has none.
// Replicas may differ, so no rule may use it.
func (s *State) LastReportAt(nas string) (at int64) {
	n, left := s.nas[nas], heardSample
	if n == nil {
		return 0
	}
	for sess := range n.open {
		if at, left = max(at, sess.Seen), left-1; left == 0 {
			break
		}
	}
	return at
}
