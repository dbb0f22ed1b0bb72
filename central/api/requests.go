package api

import (
	"meridian/central/core/access/approvals"
	"meridian/internal/pure/money"
)

// The request bodies of the core's routes. The services validate them.

type changeCustomerRequest struct {
	Customer string  `json:"customer"`
	Name     *string `json:"name"`
	Segment  *string `json:"segment"`
}

type setOverdueRequest struct {
	Account string `json:"account"`
	Since   string `json:"since"`
}

type subscribeRequest struct {
	ID         string `json:"id"`
	Account    string `json:"account"`
	Home       string `json:"home"`
	Login      string `json:"login"`
	Password   string `json:"password"`
	Offering   string `json:"offering"`
	Channel    string `json:"channel"`
	Address    string `json:"address"`
	Since      string `json:"since"`
	Birthday   string `json:"birthday"`
	ReferredBy string `json:"referred_by"`
	PromoCode  string `json:"promo_code"`
}

type setAddressRequest struct {
	Subscription string `json:"subscription"`
	Address      string `json:"address"`
}

type setBirthdayRequest struct {
	Subscription string `json:"subscription"`
	Birthday     string `json:"birthday"`
}

type setPasswordRequest struct {
	Subscription string `json:"subscription"`
	Password     string `json:"password"`
}

type depositRequest struct {
	Account   string         `json:"account"`
	Amount    string         `json:"amount"`
	Currency  money.Currency `json:"currency"`
	Method    string         `json:"method"`
	Reference string         `json:"reference"`
}

type chargebackRequest struct {
	Payment string `json:"payment"`
	Amount  string `json:"amount"`
	Reason  string `json:"reason"`
}

type placeOrderRequest struct {
	ID           string `json:"id"`
	Subscription string `json:"subscription"`
	Action       string `json:"action"`
	NotBefore    string `json:"not_before"`
	Expires      string `json:"expires"`
	IfVersion    uint64 `json:"if_version"`
	Offering     string `json:"offering"`
	Amount       string `json:"amount"`
	Reason       string `json:"reason"`
	Channel      string `json:"channel"`
	To           string `json:"to"`
	PromoCode    string `json:"promo_code"`
}

type createRegionRequest struct {
	Name string `json:"name"`
}

type releaseRegionRequest struct {
	Region       string `json:"region"`
	Reason       string `json:"reason"`
	DiscardHeads bool   `json:"discard_heads"`
}

type registerNASRequest struct {
	ID      string `json:"id"`
	Region  string `json:"region"`
	Address string `json:"address"`
	Vendor  string `json:"vendor"`
	Secret  string `json:"secret"`
	CoA     string `json:"coa"`
	Service string `json:"service"`
	Calls   string `json:"calls"`
}

type setNASServicesRequest struct {
	NAS     string `json:"nas"`
	Service string `json:"service"`
	Calls   string `json:"calls"`
}

type changeNASRequest struct {
	NAS     string `json:"nas"`
	Address string `json:"address"`
	Vendor  string `json:"vendor"`
	Secret  string `json:"secret"`
	CoA     string `json:"coa"`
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
	Replaces string `json:"replaces"`
	Hash     string `json:"secret_sha256"`
}
