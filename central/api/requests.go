package api

import (
	"meridian/central/core/access/approvals"
	"meridian/internal/pure/money"
)

// The request bodies of the core's routes. The services validate the values.

type openAccountRequest struct {
	ID       string         `json:"id,omitempty"`
	Customer string         `json:"customer"`
	Currency money.Currency `json:"currency,omitempty"`

	OverdueSince string `doc:"It is ignored: use POST /v1/accounts/overdue." json:"overdue_since,omitempty"`
}

type setOverdueRequest struct {
	Account string `json:"account"`
	Since   string `json:"since,omitempty"`
}

type subscribeRequest struct {
	ID         string `json:"id,omitempty"`
	Account    string `json:"account"`
	Home       string `json:"home"`
	Login      string `json:"login"`
	Password   string `json:"password"`
	Offering   string `json:"offering"`
	Channel    string `json:"channel,omitempty"`
	Address    string `json:"address,omitempty"`
	Since      string `json:"since,omitempty"`
	Birthday   string `json:"birthday,omitempty"`
	ReferredBy string `json:"referred_by,omitempty"`
	PromoCode  string `json:"promo_code,omitempty"`
}

type setAddressRequest struct {
	Subscription string `json:"subscription"`
	Address      string `json:"address,omitempty"`
}

type setBirthdayRequest struct {
	Subscription string `json:"subscription"`
	Birthday     string `json:"birthday,omitempty"`
}

type setPasswordRequest struct {
	Subscription string `json:"subscription"`
	Password     string `json:"password"`
}

type chargebackRequest struct {
	Payment string `json:"payment"`
	Amount  string `json:"amount,omitempty"`
	Reason  string `json:"reason"`
}

type placeOrderRequest struct {
	ID           string `json:"id,omitempty"`
	Subscription string `json:"subscription"`
	Action       string `json:"action"`
	NotBefore    string `json:"not_before,omitempty"`
	Expires      string `json:"expires,omitempty"`
	IfVersion    uint64 `json:"if_version,omitempty"`
	Offering     string `json:"offering,omitempty"`
	Amount       string `json:"amount,omitempty"`
	Reason       string `json:"reason,omitempty"`
	Channel      string `json:"channel,omitempty"`
	To           string `json:"to,omitempty"`
	PromoCode    string `json:"promo_code,omitempty"`
}

type createRegionRequest struct {
	Name string `json:"name"`
}

type releaseRegionRequest struct {
	Region       string `json:"region"`
	Reason       string `json:"reason"`
	DiscardHeads bool   `json:"discard_heads,omitempty"`
}

type registerNASRequest struct {
	ID      string `json:"id,omitempty"`
	Region  string `json:"region"`
	Address string `json:"address"`
	Vendor  string `json:"vendor"`
	Secret  string `json:"secret"`
	CoA     string `json:"coa,omitempty"`
	Service string `json:"service,omitempty"`
	Calls   string `json:"calls,omitempty"`
}

type setNASServicesRequest struct {
	NAS     string `json:"nas"`
	Service string `json:"service,omitempty"`
	Calls   string `json:"calls,omitempty"`
}

type changeNASRequest struct {
	NAS     string `json:"nas"`
	Address string `json:"address,omitempty"`
	Vendor  string `json:"vendor,omitempty"`
	Secret  string `json:"secret,omitempty"`
	CoA     string `json:"coa,omitempty"`
}

type removeNASRequest struct {
	NAS string `json:"nas"`
}

type decideRequest struct {
	ID      string            `json:"id"`
	Outcome approvals.Outcome `json:"outcome"`
}

type resealRequest struct {
	Region string `json:"region"`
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
