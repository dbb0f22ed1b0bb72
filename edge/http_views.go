package edge

import (
	"net/http"
	"strconv"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/setting/grant"
)

// The views of accounts and subscriptions have Go's field names, micro-units and Unix seconds.
// These types add the same in the API's usual form. They are nested, because many JSON decoders
// would take "available" for "Available".

type bucketResponse struct {
	fsm.AccountView
	Balance bucketBalance `json:"balance"`
}

type bucketBalance struct {
	Bucket        string       `json:"bucket"`
	Unit          journal.Unit `json:"unit"`
	Allowance     string       `json:"allowance,omitempty"`
	Subscription  string       `json:"subscription,omitempty"`
	Available     string       `json:"available"`
	Reserved      string       `json:"reserved"`
	Unrecorded    string       `json:"unrecorded"` // charged, and not yet in the ledger
	Granted       string       `json:"granted"`
	Spent         string       `json:"spent"`
	OfflineCredit string       `json:"offline_credit"`
	ExpiresAt     time.Time    `json:"expires_at,omitzero"`
	CreditLimit   string       `json:"credit_limit,omitempty"` // which Available includes
	Net           string       `json:"net"`                    // without credit, offline credit and debts
	Postpaid      bool         `json:"postpaid,omitempty"`
}

func bucketResponses(views []fsm.AccountView) []bucketResponse {
	out := make([]bucketResponse, len(views))
	for i, v := range views {
		decimal := func(n int64) string {
			if v.Unit.IsMoney() {
				return money.Amount(n).String()
			}
			return strconv.FormatInt(n, 10)
		}
		out[i] = bucketResponse{v, bucketBalance{
			Bucket: v.Bucket, Unit: v.Unit, Allowance: v.Allowance, Subscription: v.Subscription, ExpiresAt: timeOrZero(v.Expires),
			Available: decimal(v.Available), Reserved: decimal(v.Held), Unrecorded: decimal(v.Uncut),
			Granted: decimal(v.Granted), Spent: decimal(v.Spent), OfflineCredit: decimal(v.LentUnpaid),
			Net: decimal(v.Net()), Postpaid: v.Postpaid,
		}}
		if v.CreditLimit > 0 || v.Postpaid {
			out[i].Balance.CreditLimit = decimal(v.CreditLimit)
		}
	}
	return out
}

type subscriptionResponse struct {
	fsm.SubscriptionView
	State subscriptionState `json:"state"`
}

type subscriptionState struct {
	ID           string    `json:"id"`
	Account      string    `json:"account"`
	Login        string    `json:"login,omitempty"`
	Offering     string    `json:"offering"`
	Barred       bool      `json:"barred"`
	Terminated   bool      `json:"terminated"`
	Unpaid       bool      `json:"unpaid"`
	Paused       bool      `json:"paused,omitempty"`
	OverLimit    bool      `json:"over_limit,omitempty"`
	PaidUntil    time.Time `json:"paid_until,omitzero"`
	MovingTo     string    `json:"moving_to,omitempty"`
	OpenSessions int       `json:"open_sessions"`
	Charged      string    `json:"charged,omitempty"` // by the open sessions
}

func stateOf(r *http.Request, v *fsm.SubscriptionView) subscriptionState {
	out := subscriptionState{
		ID: v.ID, Account: v.Account, Offering: v.Offering, Barred: v.Barred, Terminated: v.Terminated, Unpaid: v.Lapsed,
		PaidUntil: timeOrZero(v.PaidUntil), MovingTo: v.MovingTo, OpenSessions: len(v.Sessions),
		Paused: len(v.Pauses) > 0, OverLimit: v.OverLimit,
	}
	caller, _ := callerOf(r)
	if caller.Can(grant.PersonalRead) {
		out.Login = v.Login
	}
	if caller.Can(grant.MoneyRead) {
		out.Charged = v.Charged.String()
	}
	return out
}

// timeOrZero converts Unix seconds. 0, and a time too late for RFC 3339, mean never.
func timeOrZero(seconds int64) time.Time {
	const year10000 = 253402300800
	if seconds <= 0 || seconds >= year10000 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}
