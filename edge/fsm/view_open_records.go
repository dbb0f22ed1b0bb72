package fsm

// OpenRecords counts the sessions with usage that has waited for its record since before, Unix seconds, or longer.
// If accounts has any, only their sessions count. Daily records charge nothing, and do not count.
func (s *State) OpenRecords(before int64, accounts map[string]bool) (n int) {
	for _, sess := range s.sessions {
		if sess.Uncut != 0 && sess.Uncut <= before && !sess.isDaily() && (len(accounts) == 0 || accounts[sess.Account]) {
			n++
		}
	}
	return n
}
