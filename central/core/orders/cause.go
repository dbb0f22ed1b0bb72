package orders

// This file names why an order was placed, and decides what follows from that. See docs/office/minimum-terms.md.

// Cause is stored with an order. It is empty for an order of POST /v1/orders or of an earlier release.
type Cause string

// Causes.
const (
	Direct        Cause = ""         // POST /v1/orders
	ByCustomer    Cause = "customer" // also through staff
	ByOperator    Cause = "operator"
	ByTakeover    Cause = "takeover"
	ByCollections Cause = "collections"

	// ByRestore marks an order that a restored centre adopted from a region. Its cause and its waivers are lost.
	ByRestore Cause = "restore"

	// ByCorrection ends a service that a correction replaces or takes back.
	ByCorrection Cause = "correction"

	// Repeated marks a bar of an imported service that is barred already. Such a bar changes nothing in the region.
	Repeated Cause = "repeat"
)

// CauseRules is what an order asks of the customer.
type CauseRules struct {
	Term    bool // the offer's minimum term begins
	SetUp   bool // the new plan's set-up charges are due
	ExitFee bool // an end within a minimum term costs its fee
}

// Rules returns the cause's rules.
func (c Cause) Rules() CauseRules {
	switch c {
	case ByOperator, ByTakeover, ByCorrection:
		return CauseRules{}
	case ByRestore:
		return CauseRules{Term: true, SetUp: true}
	case ByCollections:
		return CauseRules{ExitFee: true}
	default:
		return CauseRules{Term: true, SetUp: true, ExitFee: true}
	}
}
