package feed

import "encoding/json"

// Held is one item of a region's inventory: an entity of the centre as the region holds it. A page of the inventory is
// a JSON array of items of one kind. Kinds come in the order table, offering, nas, operator, lease, subscription, order.
type Held struct {
	Kind    Kind            `json:"kind"`
	ID      string          `json:"id"`
	Version uint64          `json:"version,omitempty"` // of the newest row that the region has applied
	Body    json.RawMessage `json:"body,omitempty"`    // as in a row; none for a table

	// The rest describes an order. The region keeps no answered order, so the body of one has only what its ledger
	// entries say, and ActionUnknown unless it took money.
	Account string        `json:"account,omitempty"`
	Result  string        `json:"result,omitempty"`  // "" while the order waits
	Service *ServiceState `json:"service,omitempty"` // of its subscription now; nil if the region never served it
}

// ServiceState is what orders have made of a subscription.
type ServiceState struct {
	Offering   string `json:"offering,omitempty"` // "" once the subscription is closed
	Barred     bool   `json:"barred,omitempty"`
	Terminated bool   `json:"terminated,omitempty"`
}

// ActionUnknown stands in for the action of an answered order that the centre lost in a restore. It cannot be ordered.
const ActionUnknown Action = "unknown"
