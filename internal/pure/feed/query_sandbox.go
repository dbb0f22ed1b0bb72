package feed

// QuerySettle asks a region of a sandbox to do all that is due by the sandbox's clock. The subject is a SettleRequest
// and the response a Settled, in JSON. Any other region responds with nothing.
const QuerySettle = "settle"

// SettleRequest is the subject of QuerySettle.
type SettleRequest struct {
	Feed uint64 `json:"feed"` // the row of the feed that must be applied first
}

// Settled is the response to QuerySettle.
type Settled struct {
	Done  bool   `json:"done"` // false: the time for one query is over, so ask again
	Epoch uint64 `json:"epoch"`
	Seq   uint64 `json:"seq"`  // the end of the ledger
	Next  int64  `json:"next"` // when the next renewal, expiry or order is due, in Unix seconds; 0 if none is
}
