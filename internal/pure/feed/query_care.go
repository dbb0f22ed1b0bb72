package feed

import "meridian/internal/pure/contract"

// Queries of the customer page.
const (
	// QueryQuote asks what an order would charge. The subject is a QuoteRequest and the response a
	// contract.Quote, both in JSON.
	QueryQuote = "quote"
	// QueryDisconnect has the region send a Disconnect for each open session of the subscription that the subject
	// names. The response is a Disconnected in JSON. Repeating it is harmless.
	QueryDisconnect = "disconnect"
)

// QuoteRequest names an order to quote: a change of offering, an unbar or a termination.
type QuoteRequest struct {
	Subscription string `json:"subscription"`
	Action       Action `json:"action"`
	Offering     string `json:"offering,omitempty"`
	Promotion    string `json:"promotion,omitempty"` // that is sold with Offering
}

// Disconnected is the outcome of QueryDisconnect.
type Disconnected struct {
	Queued int      `json:"queued"`           // sessions whose NAS is being sent a Disconnect
	Failed int      `json:"failed,omitempty"` // sessions for which none could be queued
	NoCoA  []string `json:"no_coa,omitempty"` // the NAS, among those of Failed, that have no CoA address
}

// Values of Standing.Blocked.
const (
	BlockedTerminated = "terminated"
	BlockedMoving     = "moving"
	BlockedBarred     = "barred"
	BlockedPaused     = "paused"
	BlockedSuspended  = "suspended"
	BlockedOverLimit  = "over_limit"
	BlockedUnpaid     = "unpaid"
	BlockedNoMoney    = "no_money"
	BlockedAllowance  = "allowance_used"
	BlockedOverdue    = "overdue"
	BlockedByPlan     = "plan_rule"
	BlockedNoOffering = "no_offering"
	BlockedRegion     = "region_unhealthy"
)

// Standing says whether a subscription's region would accept a login with the right password now.
type Standing struct {
	Blocked   string `json:"blocked,omitempty"` // why it would not; "" = it would
	Offering  string `json:"offering"`
	Version   uint32 `json:"version,omitempty"`
	PaidUntil int64  `json:"paid_until,omitempty"` // Unix seconds

	// Restricted is set while a profile is in force that is slower than the offering's own or has a walled garden.
	// It takes the values of Blocked.
	Restricted string `json:"restricted,omitempty"`
	DownBps    int64  `json:"down_bps,omitempty"` // of the profile in force
	Garden     bool   `json:"garden,omitempty"`

	// Granted is what the centre has granted to each bucket in all, as far as the region has received it.
	Granted map[string]int64 `json:"granted,omitempty"`

	Pauses []Pause `json:"pauses,omitempty"` // that are running

	// Resume is what starts the service if it is stopped, and the next fees.
	Resume contract.Quote `json:"resume"`
}
