package edge

import (
	"fmt"
	"net/http"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/setting/grant"
)

// overLimit refuses a sale that the caller's role may not make alone. An edge has no approvals, and the price of a
// quantity is known only once it is charged, so a role with a limit sells one event at a time.
func overLimit(caller grant.Grant, sale *EventBody) *httpError {
	const remedy = "ask a user whose role has a higher limit, or none, to send the event"
	switch {
	case caller.Limit == nil:
	case sale.Amount != "" && money.Amount(*sale.Quantity) > *caller.Limit:
		return &httpError{"over_limit", fmt.Sprintf("amount is %s, and the limit of role %s is %s", sale.Amount, caller.Role, *caller.Limit), remedy}
	case sale.Amount == "" && (*sale.Quantity != 1 || *caller.Limit == 0):
		return &httpError{
			"over_limit", fmt.Sprintf("quantity is %d, and its price may exceed the limit of role %s, %s",
				*sale.Quantity, caller.Role, *caller.Limit), remedy,
		}
	}
	return nil
}

// restrictedSubscription lists what a user without money:read or personal:read may see of an fsm.SubscriptionView. A
// field that is added there stays hidden from such users until it is added here.
type restrictedSubscription struct {
	State subscriptionState `json:"state"`

	ID, Account, Offering      string
	Login                      string `json:",omitempty"`
	Version                    uint64
	Barred, Terminated, Lapsed bool
	PaidUntil                  int64
	MovingTo                   string
	Sessions                   []restrictedSession
	Charged                    *money.Amount `json:",omitempty"`
}

type restrictedSession struct {
	Key     journal.SessionKey
	Service string `json:",omitempty"`
	Open    bool
	In, Out uint64
	Seconds int64
}

// visibleSubscription leaves out the fields that the caller may not see.
func visibleSubscription(r *http.Request, v fsm.SubscriptionView) any {
	caller, _ := callerOf(r)
	if caller.Can(grant.MoneyRead) && caller.Can(grant.PersonalRead) {
		return subscriptionResponse{v, stateOf(r, &v)}
	}
	out := restrictedSubscription{ID: v.ID, Account: v.Account, Offering: v.Offering, Version: v.Version,
		Barred: v.Barred, Terminated: v.Terminated, Lapsed: v.Lapsed, PaidUntil: v.PaidUntil, MovingTo: v.MovingTo, State: stateOf(r, &v)}
	for i := range v.Sessions {
		s := &v.Sessions[i]
		out.Sessions = append(out.Sessions, restrictedSession{Key: s.Key, Service: s.Service, Open: s.Open, In: s.In, Out: s.Out, Seconds: s.Seconds})
	}
	if caller.Can(grant.PersonalRead) {
		out.Login = v.Login
	}
	if caller.Can(grant.MoneyRead) {
		out.Charged = &v.Charged
	}
	return out
}
