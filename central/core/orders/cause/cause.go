// Package cause names why an order was placed, and decides what follows from that. See docs/office/orders.md.
package cause

// Cause is stored with an order. It is empty for an order of POST /v1/orders or of an earlier release.
type Cause string

// Causes.
const (
	Customer    Cause = "customer" // also through staff
	Operator    Cause = "operator"
	Takeover    Cause = "takeover"
	Collections Cause = "collections"

	// Restore marks an order that a restored centre adopted from a region. Its cause and its waivers are lost.
	Restore Cause = "restore"

	// Repeat marks a bar of an imported service that is barred already. Such a bar changes nothing in the region.
	Repeat Cause = "repeat"
)

// Rules is what an order asks of the customer.
type Rules struct {
	Term    bool // the offer's minimum term begins
	SetUp   bool // the new plan's set-up charges are due
	ExitFee bool // an end within a minimum term costs its fee
}

// Rules returns the cause's rules.
func (c Cause) Rules() Rules {
	switch c {
	case Operator, Takeover:
		return Rules{}
	case Restore:
		return Rules{Term: true, SetUp: true}
	case Collections:
		return Rules{ExitFee: true}
	default:
		return Rules{Term: true, SetUp: true, ExitFee: true}
	}
}
