package api

import (
	"meridian/central/core/access/approvals"
	"meridian/internal/pure/money"
)

// The request bodies of the core's routes. The services validate the values.

// OpenAccountRequest is the request to open an account.
type OpenAccountRequest struct {
	ID       string         `help:"the new account's {id} (default: a random one)" json:"id,omitempty"`
	Customer string         `flag:",required" help:"the customer's {id}" json:"customer"`
	Currency money.Currency `json:"currency,omitempty"`

	OverdueSince string `doc:"It is ignored: use POST /v1/accounts/overdue." json:"overdue_since,omitempty"`
}

// SetOverdueRequest is the request to mark an account as overdue.
type SetOverdueRequest struct {
	Account string `json:"account"`
	Since   string `json:"since,omitempty"`
}

// SubscribeRequest is the request to create a subscription.
type SubscribeRequest struct {
	ID         string `help:"the new subscription's {id} (default: a random one)" json:"id,omitempty"`
	Account    string `flag:",required" help:"{id} of the account that pays" json:"account"`
	Home       string `json:"home"`
	Login      string `flag:",required" help:"the RADIUS user {name}" json:"login"`
	Password   string `json:"password"`
	Offering   string `flag:",required" help:"the offering's {id}" json:"offering"`
	Channel    string `help:"sales {channel}, for offerings that are sold through certain channels only" json:"channel,omitempty"`
	Address    string `json:"address,omitempty"`
	Since      string `json:"since,omitempty"`
	Birthday   string `json:"birthday,omitempty"`
	ReferredBy string `help:"{account} of the customer who referred this one; the first payment triggers any referral promotion" json:"referred_by,omitempty"`
	PromoCode  string `help:"a promotion's {code} (default: the best promotion that needs none)" json:"promo_code,omitempty"`
}

// SetAddressRequest is the request to change a subscription's fixed address.
type SetAddressRequest struct {
	Subscription string `json:"subscription"`
	Address      string `help:"an IPv4 {address} (default: none; the address comes from the profile's pool)" json:"address,omitempty"`
}

// SetBirthdayRequest is the request to change a subscriber's birthday.
type SetBirthdayRequest struct {
	Subscription string `json:"subscription"`
	Birthday     string `flag:"day" help:"{month-day}, without the year (default: none; the birthday is removed)" json:"birthday,omitempty"`
}

// SetPasswordRequest is the request to change a subscription's password.
type SetPasswordRequest struct {
	Subscription string `json:"subscription"`
	Password     string `json:"password"`
}

// ChargebackRequest is the request to reverse a payment.
type ChargebackRequest struct {
	Payment string `flag:",required" help:"the payment's {id}" json:"payment"`
	Amount  string `help:"the amount as a {decimal} (default: all that has not been reversed yet)" json:"amount,omitempty"`
	Reason  string `flag:",required" help:"{text} that says who reversed the payment and why" json:"reason"`
}

// PlaceOrderRequest is the request to place an order.
type PlaceOrderRequest struct {
	ID           string `json:"id,omitempty"`
	Subscription string `json:"subscription"`
	Action       string `flag:",required" help:"the {action}: bar, unbar, change_offering, renew, terminate, move, debit or transfer" json:"action"`
	NotBefore    string `json:"not_before,omitempty"`
	Expires      string `json:"expires,omitempty"`
	IfVersion    uint64 `json:"if_version,omitempty"`
	Offering     string `help:"the new offering's {id}, for change_offering" json:"offering,omitempty"`
	Amount       string `help:"the amount as a {decimal}, for debit and transfer" json:"amount,omitempty"`
	Reason       string `help:"{text} that says why" json:"reason,omitempty"`
	Channel      string `help:"sales {channel}, for change_offering to an offering that is sold through certain channels only" json:"channel,omitempty"`
	To           string `help:"{target}: the new home region for move, or the receiving account for transfer" json:"to,omitempty"`
	PromoCode    string `help:"a promotion's {code}, for change_offering (default: the best promotion that needs none)" json:"promo_code,omitempty"`
}

// CreateRegionRequest is the request to create a region.
type CreateRegionRequest struct {
	Name string `json:"name"`
}

// ReleaseRegionRequest is the request to resume a region that is on hold.
type ReleaseRegionRequest struct {
	Region       string `flag:",required" help:"the region's {name}" json:"region"`
	Reason       string `flag:",required" help:"{text} that says what was found and done" json:"reason"`
	DiscardHeads bool   `help:"drop the pending checkpoints, because the ledger entries are right" json:"discard_heads,omitempty"`
}

// RegisterNASRequest is the request to register a NAS.
type RegisterNASRequest struct {
	ID      string `flag:",required" help:"an {id} of your choice for the NAS" json:"id,omitempty"`
	Region  string `json:"region"`
	Address string `flag:",required" help:"source IP {address} of its RADIUS packets, or a prefix for many devices" json:"address"`
	Vendor  string `json:"vendor"`
	Secret  string `json:"secret"`
	CoA     string `help:"{address:port} where the NAS accepts CoA and Disconnect requests, or only :port at its own address" json:"coa,omitempty"`
	Service string `help:"the {service} of its sessions, as offerings name it (default: each subscription's main service)" json:"service,omitempty"`
	Calls   string `help:"the {service} of sessions whose Called-Station-Id is a telephone number" json:"calls,omitempty"`
}

// SetNASServicesRequest is the request to set the services of a NAS.
type SetNASServicesRequest struct {
	NAS     string `flag:",required" help:"the NAS's {id}" json:"nas"`
	Service string `help:"the {service} of its sessions, as offerings name it (default: each subscription's main service)" json:"service,omitempty"`
	Calls   string `help:"the {service} of sessions whose Called-Station-Id is a telephone number" json:"calls,omitempty"`
}

// ChangeNASRequest is the request to change a NAS.
type ChangeNASRequest struct {
	NAS     string `flag:",required" help:"the NAS's {id}" json:"nas"`
	Address string `help:"source IP {address} of its RADIUS packets, or a prefix for many devices" json:"address,omitempty"`
	Vendor  string `json:"vendor,omitempty"`
	Secret  string `json:"secret,omitempty"`
	CoA     string `help:"{address:port} where the NAS accepts CoA and Disconnect requests, or only :port at its own address" json:"coa,omitempty"`
}

// RemoveNASRequest is the request to remove a NAS.
type RemoveNASRequest struct {
	NAS string `flag:",required" help:"the NAS's {id}" json:"nas"`
}

// DecideRequest is the request to approve or reject a proposal.
type DecideRequest struct {
	ID      string            `json:"id"`
	Outcome approvals.Outcome `json:"outcome"`
	Reason  string            `doc:"For the proposer. Required to reject another user's proposal. Leave personal data out." json:"reason,omitempty"`
}

// ResealRequest is the request to encrypt a region's credentials again.
type ResealRequest struct {
	Region string `flag:",required" help:"the region's {name}" json:"region"`
}

type inviteRequest struct {
	Region   string `json:"region"`
	Replaces string `json:"replaces,omitempty"`
	Hash     string `json:"secret_sha256"`
}

type catalogUpload struct {
	File            []byte `upload:"application/yaml"`
	Urgent          string `query:"urgent"`
	CancelScheduled string `query:"cancel_scheduled"`
}

type tableUpload struct {
	Encoding string `doc:"Of the file. The default is UTF-8." query:"encoding"`
	File     []byte `upload:"text/csv"`
	ID       string `query:"id" required:"true"`
}
