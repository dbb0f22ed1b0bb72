package notify

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
)

// An account that a wave has moved arrives in some state: cut off, short of money, or overdue. Meridian finds that out
// and writes its events, but it is no news to the customer.

// foundWithin is how long after a wave a region may take to report the state of its services.
const foundWithin = 30 * time.Minute

// reportsState reports whether the event's message is about a state, which began at the event's since or else with it.
func (f *facts) reportsState() bool {
	switch topicOf(f.Event).name {
	case "service.suspended", "service.limit_reached", "balance.low", "balance.short", "account.overdue":
		return true
	}
	return false
}

// arrival is when an account moved, with the first end of a period that its old system had charged beyond that.
type arrival struct {
	Account    string
	LoadedAt   time.Time
	PaidUntil  int64 // Unix seconds, or 0
	RolledBack bool
}

// restates reports whether the event only repeats the state in which the account arrived, or is of one that has left again.
func (f *facts) restates(a arrival) bool {
	began := f.At
	if since, err := time.Parse(time.RFC3339, f.Data["since"]); err == nil {
		began = since
	}
	renewed := a.PaidUntil != 0 && began.Unix() >= a.PaidUntil
	return a.RolledBack || !renewed && began.Before(a.LoadedAt.Add(foundWithin))
}

// withoutArrivals leaves out the messages that a wave of a takeover would cause.
func withoutArrivals(ctx context.Context, tx store.Tx, all []*facts) ([]*facts, error) {
	var accounts []string
	for _, f := range all {
		if f.reportsState() && payref.MayHaveMoved(f.Account) {
			accounts = append(accounts, f.Account)
		}
	}
	if len(accounts) == 0 {
		return all, nil
	}
	found, err := db.Rows[arrival](ctx, tx, "read when accounts moved", `SELECT b.account, b.loaded_at,
			(SELECT count(*) FROM published.returned_accounts AS r WHERE r.account = b.account) > 0 AS rolled_back,
			coalesce((SELECT min(s.paid_until) FROM published.subscriptions AS s
				WHERE s.account = b.account AND s.paid_until > s.cut_over), 0) AS paid_until
		FROM published.branch_accounts AS b WHERE b.account = ANY($1::TEXT[])`, accounts)
	arrivals := byKey(found, func(a arrival) string { return a.Account })
	return slices.DeleteFunc(all, func(f *facts) bool {
		a, moved := arrivals[f.Account]
		return moved && f.reportsState() && f.restates(a)
	}), err
}
