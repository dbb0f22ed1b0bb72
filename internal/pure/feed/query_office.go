package feed

import "meridian/internal/pure/journal"

// Queries of the centre's projections.
const (
	// QueryFees asks whether subscriptions have paid their fees. The subject is a JSON array of their
	// ids, and the response is a FeeStatuses in JSON.
	QueryFees = "fees"
	// QueryAddress asks which open sessions have an IP address, or a prefix around it. The subject is
	// the address, and the response is an AddressHolders in JSON.
	QueryAddress = "address"
)

// FeeStatuses is the response to QueryFees.
type FeeStatuses struct {
	At            int64        `json:"at"`            // region time, Unix microseconds
	Subscriptions []*FeeStatus `json:"subscriptions"` // in the order asked; nil for one that is not served here
}

// FeeStatus says how a subscription's fees stand. Times are Unix seconds, and 0 means none.
type FeeStatus struct {
	UnpaidSince int64 `json:"unpaid_since,omitempty"` // when the fee fell due that could not be paid
	PaidUntil   int64 `json:"paid_until,omitempty"`
	Next        int64 `json:"next,omitempty"` // when the region will next look for fees that are due
	Terminated  bool  `json:"terminated,omitempty"`

	OverLimit bool `json:"over_limit,omitempty"` // a fee has exceeded the credit limit, so the service is stopped
	NoMoney   bool `json:"no_money,omitempty"`   // the fees are paid, but nothing is left to pay for usage

	MoneyUsedUp bool `json:"money_used_up,omitempty"` // NoMoney, for a prepaid account
	InDebt      bool `json:"in_debt,omitempty"`       // OverLimit, for a prepaid account whose plan charges into debt
}

// AddressHolders is the response to QueryAddress.
type AddressHolders struct {
	At       int64           `json:"at"` // region time, Unix microseconds
	Epoch    int64           `json:"epoch"`
	Seq      int64           `json:"seq"` // the last entry of the ledger, which has all sessions that are closed
	Sessions []AddressHolder `json:"sessions,omitempty"`
	More     bool            `json:"more,omitempty"` // there are more than MaxAddressHolders

	// Heard is the time since which every open session with an address has reported, in Unix seconds. 0 if there is none.
	Heard int64 `json:"heard,omitempty"`
}

// MaxAddressHolders bounds the sessions of an AddressHolders.
const MaxAddressHolders = 100

// AddressHolder is an open session that has the address.
type AddressHolder struct {
	LiveSession
	Subscription string `json:"subscription,omitempty"`
	Account      string `json:"account,omitempty"`
	NASPort      string `json:"nas_port,omitempty"`

	Networks []string      `json:"networks,omitempty"` // see journal.Remarks.Networks
	Clock    journal.Clock `json:"clock,omitzero"`
}
