package shadow

// OldServer is the request that sets up shadow mode for a branch.
type OldServer struct {
	Server        string `doc:"Its IP address, with a port unless that is 1812." json:"server" maxLength:"64"`
	Secret        string `doc:"The one that it has for the region's nodes. Leave it out to keep it." json:"secret,omitempty" maxLength:"128"`
	AllowUnsigned bool   `doc:"It sends no Message-Authenticator." json:"allow_unsigned,omitempty"`
}

// ShadowMode is a branch's proxy route. It is empty until shadow mode is set up.
type ShadowMode struct {
	Route         string        `json:"route,omitempty"`
	Server        string        `json:"server,omitempty"`
	AllowUnsigned bool          `json:"allow_unsigned,omitempty"`
	NAS           []string      `doc:"Without any, it takes all unknown logins of the region." json:"nas,omitempty"`
	Nodes         []ProbeResult `doc:"The result of a test." json:"nodes,omitempty"`
}

// ProbeQuery has each node of a region send the old server a login that nobody has. The subject is a Probe, and the
// response a list of ProbeResult.
const ProbeQuery = "probe-old-server"

// Probe has all that a node needs, because the route may still be on its way to the region.
type Probe struct {
	Route         string `json:"route"`
	Server        string `json:"server"`
	Secret        []byte `json:"secret"` // sealed as in the route
	AllowUnsigned bool   `json:"allow_unsigned"`
}

// Outcomes of a probe.
const (
	Answered    = "answered"
	Unsigned    = "unsigned"
	WrongSecret = "wrong_secret"
	PortClosed  = "port_closed"
	Silent      = "silent"
	NotSent     = "not_sent"
	NodeSilent  = "node_silent"
)

// ProbeResult is what one node has found.
type ProbeResult struct {
	Node    string `json:"node"`
	Address string `doc:"The node's RADIUS address, if it listens on only one." json:"address,omitempty"`
	Outcome string `enum:"answered,unsigned,wrong_secret,port_closed,silent,not_sent,node_silent" json:"outcome"`
	Detail  string `json:"detail,omitempty"`
}

// Advice names the cause of an outcome, and the remedy.
func Advice(outcome string) string {
	return map[string]string{
		Answered:    "The old server answers.",
		Unsigned:    "The old server answers, but does not sign its replies. Upgrade it, or allow unsigned replies.",
		WrongSecret: "The old server answers with another shared secret. Enter the one that it has for this node.",
		PortClosed:  "Nothing listens on this port. Check the address, and that the old server runs.",
		Silent:      "No reply. Add this node as a client of the old server, with the same secret, and check the firewall.",
		NotSent:     "The node could not send the request.",
		NodeSilent:  "The node did not run the test. Check that it is online, and runs this release.",
	}[outcome]
}
