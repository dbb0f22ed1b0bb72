package projection

import (
	"strings"

	"meridian/internal/pure/journal"
)

// A row of network_sessions is a connection that RADIUS or Diameter has reported, with two exceptions. They carry bytes
// that no other row has, and are neither a session to count nor time online:
//
//   - a rating group after the first, whose id is the Diameter Session-Id (which has a semicolon, by RFC 6733, section
//     8.8), then "#" and the group;
//   - the flows of a fixed address in one class.
const (
	// NotFlows is the condition in SQL that a row is not made of flows.
	NotFlows = `session_id NOT LIKE '` + journal.FlowsPrefix + `%'`
	// IsConnection is the condition in SQL that a row is neither of the two.
	IsConnection = `(` + NotFlows + ` AND session_id NOT LIKE '%;%#%')`
)

// OfFlows reports whether the session is the flows of a fixed address, which have no duration.
func (s *Session) OfFlows() bool { return journal.SessionKey{ID: s.SessionID}.OfFlows() }

func furtherGroup(k journal.SessionKey) bool {
	_, rest, _ := strings.Cut(k.ID, ";")
	return strings.Contains(rest, "#")
}

// inOtherSession reports whether a record is of flows whose bytes a RADIUS session has, or may have. Only the flows of
// a fixed address without such a session name their address.
func inOtherSession(e *journal.Entry) bool { return e.Session.OfFlows() && e.Usage.FramedIP == "" }

// trafficOf says whether a record's bytes and seconds count as traffic. Where flows are charged, they give the bytes
// and RADIUS gives the time. A line that is priced by time keeps its RADIUS records, which then give both.
func trafficOf(e *journal.Entry, t *terms) (bytes, seconds bool) {
	switch {
	case e.Session.NAS == journal.SoldNAS:
		return false, false
	case e.Kind == journal.KindQuarantine:
		return false, e.Detail == journal.DetailFlows
	}
	return !t.timed || !inOtherSession(e), !furtherGroup(e.Session)
}
