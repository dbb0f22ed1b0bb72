package feed

import "cmp"

// Queries of the centre's network pages. The responses are JSON with the field names of the edge's own API, which
// never change. A region of an older version responds with an empty body.
const (
	// QueryStatus asks for the leader's GET /status, without its amounts of money. A NAS's id as the subject adds "nas".
	QueryStatus = "status"
	// QuerySessions asks for open sessions, as in GET /v1/sessions, and "more". The subject is a NetworkSearch.
	QuerySessions = "sessions"
	// QueryOnline asks which of some subscriptions have an open session. Subject and response are lists of their ids.
	QueryOnline = "online"
	// QueryLogins asks for the login log, as in GET /v1/logins. The subject is a NetworkSearch.
	QueryLogins = "logins"
)

// NetworkSearch filters sessions or logins. An empty field matches everything.
type NetworkSearch struct {
	// Text is a login, a MAC address, or an IP address or prefix. For sessions it may also be the id of a session or
	// of a subscription.
	Text    string           `json:"text,omitempty"`
	NAS     string           `json:"nas,omitempty"`
	Refused bool             `json:"refused,omitempty"` // logins only
	After   *SessionPosition `json:"after,omitempty"`   // sessions only
	Limit   int              `json:"limit"`             // a response may hold fewer, to fit the link
}

// SessionPosition is a session's place in a list. It is unique across regions, as the ids of NAS are.
type SessionPosition struct {
	Start int64  `json:"start"` // Unix seconds
	NAS   string `json:"nas"`
	ID    string `json:"id"`
}

// Compare orders sessions newest first.
func (p SessionPosition) Compare(q SessionPosition) int {
	return cmp.Or(cmp.Compare(q.Start, p.Start), cmp.Compare(p.NAS, q.NAS), cmp.Compare(p.ID, q.ID))
}
