package uptime

// Queries of the centre to a region. Subjects and responses are JSON.
const (
	QueryLines = "uptime-lines" // LinesRequest, Lines
	QueryNAS   = "uptime-nas"   // a list of ids, a list of NAS
	QueryPorts = "uptime-ports" // PortsRequest, Ports
)

// LinesRequest asks what a region knows of some lines beyond its ledger.
type LinesRequest struct {
	Subscriptions []string `json:"subscriptions"`
	Since         int64    `json:"since"` // the outage's start
}

// Lines is in the order of the request, and has as many lines as the link carries. All earlier accounting is in the
// ledger up to Seq.
type Lines struct {
	Epoch uint64 `json:"epoch"`
	Seq   uint64 `json:"seq"`
	Lines []Line `json:"lines"`
}

// Line is what the open usage records of a subscription show.
type Line struct {
	Place          // of its newest session
	Worked   Spans `json:"worked,omitempty"`
	Unproven Spans `json:"unproven,omitempty"` // see the function Worked
}

// NAS is the state of one NAS. Times are Unix seconds of the real clock, and 0 for never.
type NAS struct {
	ID       string `json:"id"`
	Heard    int64  `json:"heard"`
	Fetched  int64  `json:"fetched"` // its address list
	Sessions int    `json:"sessions"`
	Silent   bool   `json:"silent"`             // the alarm nas_silent names it
	Doubtful uint64 `json:"doubtful,omitempty"` // its reports whose counters could be read in two ways

	// The sums of so many nodes, each since its start.
	Nodes   int    `json:"nodes"`
	Logins  uint64 `json:"logins"`
	Refused uint64 `json:"refused"`
}

// PortsRequest asks for the open sessions of a NAS in groups.
type PortsRequest struct {
	NAS    string `json:"nas"`
	By     string `json:"by"` // if empty, the region chooses
	Prefix string `json:"prefix"`
}

// Ports has the largest groups.
type Ports struct {
	By     string  `json:"by"`
	Groups []Group `json:"groups"`
	More   int     `json:"more"` // groups that are left out
}
