package feed

// QueryCut asks a region to close the usage records of its open sessions, so that an invoice can include them. The
// subject is a CutRequest and the response a CutResult, both in JSON. A region of an older version responds with an
// empty body.
const QueryCut = "cut"

// CutRequest is the subject of QueryCut.
type CutRequest struct {
	// Before limits it to usage that has waited since this region time, Unix seconds. 0 means now.
	Before int64 `json:"before,omitempty"`
	// Accounts ends the work once these have no open record. Older records of other accounts are closed on the way.
	Accounts []string `json:"accounts,omitempty"`
}

// CutResult is the response to QueryCut.
type CutResult struct {
	Before int64 `json:"before"`         // to repeat in the next request
	Left   int   `json:"left,omitempty"` // records that are still open; ask again
	Epoch  int64 `json:"epoch"`
	Seq    int64 `json:"seq"` // the last entry of the ledger
}
