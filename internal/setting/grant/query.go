package grant

// QueryConsoles is the kind of the centre's query for a region's Consoles. Its subject is the SHA-256 of a regional
// credential, in hexadecimal. A leader of the first release responds with nothing.
const QueryConsoles = "consoles"

// ConsolePath is where a node serves its console, on its API address.
const ConsolePath = "/console/"

// Consoles is the response to QueryConsoles, in JSON.
type Consoles struct {
	URLs     []string `json:"urls"`     // of the nodes that the leader sees, by node name
	Received bool     `json:"received"` // the region knows the credential
}
