package branches

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/internal/format/passhash"
	"meridian/internal/pure/feed"
)

// changeList has what staff and customers changed in a wave's accounts. It is stored by the roll-back, which then frees
// the logins and addresses. A repeated attempt keeps it.
const changeList = "changes"

// Kinds of changes.
const (
	planChange     = "plan"
	passwordChange = "password"
	statusChange   = "status"
	addressChange  = "ip_address"
	customerChange = "customer"
	newService     = "new_service"
)

// change is the last value of something that has changed since the cut-over.
type change struct {
	Account string    `json:"Account"`
	Number  string    `json:"Number"`
	Login   string    `json:"Login"`
	Kind    string    `json:"Kind"`
	Value   string    `json:"Value"`
	ID      string    `json:"ID"`
	At      time.Time `json:"At"`
}

// history is what has happened to the customers of some accounts.
type history struct {
	events []events.Event
	paused map[string][]feed.Pause
}

func (w *worker) readHistory(ctx context.Context, tx store.Tx, r *Run, b *waveBatch, owners []string) (h history, err error) {
	if h.events, err = events.Since(ctx, tx, owners, time.Time{}, observe.OrderPlaced, observe.PasswordReset,
		observe.AddressChanged, observe.CustomerChanged, observe.SubscriptionCreated); err != nil {
		return h, err
	}
	placed, err := w.DB.Orders(tx).Get(ctx, db.Column(h.events, func(e events.Event) string { return e.Data["order"] }))
	if err != nil {
		return h, err
	}
	done := map[string]bool{}
	for _, o := range placed {
		done[o.ID] = o.Status == orders.Executed && o.Reason != rollBackName(r.Branch, r.Number) &&
			o.Reason != asBefore(r.Branch)
	}
	h.events = slices.DeleteFunc(h.events,
		func(e events.Event) bool { return e.Kind == observe.OrderPlaced && !done[e.Data["order"]] })
	h.paused, err = w.Core.Orders.Running(ctx, tx,
		db.Column(b.subscriptions, func(s accounts.Subscription) string { return s.ID }))
	return h, err
}

// listChanges stores the changes of the accounts that are not rolled back yet.
func (w *worker) listChanges(ctx context.Context, tx store.Tx, r *Run, b *waveBatch) error {
	type row struct {
		Account, SourceID, Number, Customer string
		LoadedAt                            time.Time
	}
	rows, err := db.Rows[row](ctx, tx, "read the owners of a wave's accounts",
		`SELECT b.account, b.source_id, b.number, b.loaded_at,
			(SELECT customer FROM published.accounts WHERE id = b.account) AS customer
		FROM branch_accounts AS b WHERE b.account = ANY($1::TEXT[]) AND NOT b.rolled_back ORDER BY b.account`, b.ids)
	if err != nil {
		return err
	}
	h, err := w.readHistory(ctx, tx, r, b, db.Column(rows, func(a row) string { return a.Customer }))
	if err != nil {
		return err
	}
	var lines []line
	for _, a := range rows {
		changes := h.ofCustomer(a.Customer, a.LoadedAt)
		for i := range b.subscriptions {
			if sub := &b.subscriptions[i]; sub.Account == a.Account {
				changes = append(changes, w.serviceChanges(&h, sub)...)
			}
		}
		for _, c := range changes {
			c.Account, c.Number = a.SourceID, a.Number
			lines = append(lines, line{list: changeList, subjects: subject("account", a.SourceID), value: c})
		}
	}
	return w.insertLines(ctx, tx, r, lines)
}

// ofCustomer names the changed fields. Their values stay on the customer's page.
func (h *history) ofCustomer(customer string, since time.Time) (changes []change) {
	for _, e := range h.events {
		if e.Kind == observe.CustomerChanged && e.Customer == customer && e.At.After(since) {
			changes = append(changes, change{Kind: customerChange, Value: cmp.Or(e.Data["fields"], "name"), ID: e.ID, At: e.At})
		}
	}
	return changes
}

func (w *worker) serviceChanges(h *history, sub *accounts.Subscription) (changes []change) {
	for _, e := range h.events {
		if e.Subscription != sub.ID {
			continue
		}
		set := func(kind, value string) {
			changes = slices.DeleteFunc(changes, func(c change) bool { return c.Kind == kind })
			login := strings.TrimSuffix(sub.Login, w.branch.uniqueLogin(""))
			changes = append(changes, change{Login: login, Kind: kind, Value: value, ID: sub.ID + "/" + kind, At: e.At})
		}
		switch action := feed.Action(e.Data["action"]); {
		case e.Kind == observe.SubscriptionCreated && sub.CutOver == 0:
			set(newService, sub.Offering)
			set(passwordChange, w.passwordOf(sub))
		case e.Kind == observe.PasswordReset:
			set(passwordChange, w.passwordOf(sub))
		case e.Kind == observe.AddressChanged:
			set(addressChange, sub.Address)
		case action == feed.ActionChange:
			set(planChange, sub.Offering)
		case slices.Contains([]feed.Action{feed.ActionBar, feed.ActionUnbar, feed.ActionPause, feed.ActionResume, feed.ActionTerminate}, action):
			set(statusChange, h.statusOf(sub))
		}
	}
	return changes
}

// statusOf is the status, as a package writes it, that a subscription had before the roll-back ended it.
func (h *history) statusOf(sub *accounts.Subscription) string {
	ended := func(e events.Event) bool {
		return e.Subscription == sub.ID && e.Data["action"] == string(feed.ActionTerminate)
	}
	switch pauses := h.paused[sub.ID]; {
	case slices.ContainsFunc(h.events, ended):
		return statusClosed
	case sub.Barred:
		return "blocked"
	case slices.ContainsFunc(pauses, func(p feed.Pause) bool { return p.Cause == feed.PauseDebt }):
		return statusSuspended
	case len(pauses) > 0:
		return statusPaused
	}
	return "active"
}

// passwordOf returns "" for a password that is a hash, or that this server cannot open.
func (w *worker) passwordOf(sub *accounts.Subscription) string {
	password, err := w.Core.Imports.Opener.Open(sub.Home, sub.Password, []byte(feed.PasswordAAD(sub.ID)))
	if _, hashed := passhash.Stored(password); err != nil || hashed {
		return ""
	}
	return string(password)
}
