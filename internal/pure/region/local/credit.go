package local

import (
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// EmergencyCredit lends Amount until Until. A request without an amount gets as much as the limits allow.
const EmergencyCredit Kind = "emergency_credit"

// Settings of emergency credit.
const (
	// CreditSetting holds CreditLimits under CreditKey.
	CreditSetting feed.SettingKind = "emergency_credit"
	CreditKey     string           = "limits"
	// DeniedSetting lists, under CreditKey, the accounts that get none.
	DeniedSetting feed.SettingKind = "credit_denied"
	// GivenSetting holds each Given that the centre has booked, so that a new epoch counts it. Its keys are the
	// numbers below MaxCredits, used in turn.
	GivenSetting feed.SettingKind = "credit_given"
)

const (
	// CreditWindow is the time over which the limits count, in seconds.
	CreditWindow = 30 * 86400
	// MaxCredits is how many credits a region gives within CreditWindow.
	MaxCredits = 10_000
)

// Refusals of emergency credit.
const (
	CreditOff       Refusal = "credit_off"        // no limits are set for this currency, or for customers
	CreditDenied    Refusal = "credit_denied"     // by the account's credit class
	CreditConnected Refusal = "region_connected"  // the centre's promised payment is the way
	CreditNoUse     Refusal = "credit_not_needed" // money is not what stops the service
	CreditTooSmall  Refusal = "credit_too_small"  // it would not restore the service
	AccountLimit    Refusal = "account_limit"
	StaffLimit      Refusal = "staff_limit"
	RegionLimit     Refusal = "region_limit"
)

// CreditLimits say how much a region may lend within CreditWindow, in micro-units. What was repaid still counts.
type CreditLimits struct {
	Currency  money.Currency `json:"currency"`
	Account   int64          `json:"account"` // to one account
	Staff     int64          `json:"staff"`   // by one staff user
	Region    int64          `json:"region"`
	Seconds   int64          `json:"seconds"`   // after which the unused part is withdrawn
	Customers bool           `json:"customers"` // they may take it themselves
}

// Given is a credit that counts against the limits.
type Given struct {
	ID      string `json:"id"`
	Account string `json:"account"`
	User    string `json:"user,omitempty"` // empty if the customer took it
	Amount  int64  `json:"amount"`
	At      int64  `json:"at"` // Unix seconds
}

// Lent is what counts against each limit for one request.
type Lent struct{ Account, Staff, Region, Count int64 }

// Left returns the most that a request can get, and the limit that decides that.
func (l *CreditLimits) Left(lent Lent, byStaff bool) (money.Amount, Refusal) {
	left, by := l.Account-lent.Account, AccountLimit
	if n := l.Staff - lent.Staff; byStaff && n < left {
		left, by = n, StaffLimit
	}
	if n := l.Region - lent.Region; n < left {
		left, by = n, RegionLimit
	}
	if lent.Count >= MaxCredits {
		return 0, RegionLimit
	}
	return money.Amount(max(left, 0)), by
}

// Standing is what a node tells subscribers about themselves.
type Standing struct {
	Login, Subscription, Account string

	Currency money.Currency
	Balance  money.Amount // negative while credit is in use
	Stopped  string       // one of feed's Blocked values; empty while the service runs
	Short    money.Amount // what is missing for fees that are due

	Credit      money.Amount // emergency credit that is running
	CreditUntil int64        // Unix seconds
	Offer       money.Amount // emergency credit that the subscriber can take now
	OfferFor    int64        // seconds
}
