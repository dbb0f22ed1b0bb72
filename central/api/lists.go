package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
)

// maxSearch bounds the text of a search, in bytes.
const maxSearch = 200

var errNoLists = errors.New("the API was built without Deps.Directory or Deps.AuditTail")

// listBody is one page of a list. Next is the `after` of the next page, and empty on the last.
type listBody[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next"`
}

// listPage reads the page that limit and after select. fetch gets one row more than the limit, which
// shows whether another page follows.
func listPage[T any](a *API, r *http.Request, key func(T) string, fetch func(context.Context, store.Tx, accounts.Page) ([]T, error)) (listBody[T], error) {
	out := listBody[T]{Items: []T{}}
	limit, err := limitOf(r.URL.Query().Get("limit"))
	if err != nil {
		return out, err
	}
	if a.Directory == nil {
		return out, errNoLists
	}
	items, err := store.Read(r.Context(), a.Runner, r.Pattern, func(ctx context.Context, tx store.Tx) ([]T, error) {
		return fetch(ctx, tx, accounts.Page{After: r.URL.Query().Get("after"), Limit: limit + 1})
	})
	if len(items) > limit {
		items, out.Next = items[:limit], key(items[limit-1])
	}
	out.Items = append(out.Items, items...)
	return out, err
}

func mapped[R, T any](rows []R, to func(R) T) []T {
	out := make([]T, len(rows))
	for i := range rows {
		out[i] = to(rows[i])
	}
	return out
}

func (a *API) listCustomers(r *http.Request) (any, error) {
	search := r.URL.Query().Get("search")
	if len(search) > maxSearch {
		return nil, fault.Bad("search", "", "the search text is too long", fmt.Sprintf("use at most %d bytes", maxSearch))
	}
	return listPage(a, r, func(c customerBody) string { return c.ID }, func(ctx context.Context, tx store.Tx, page accounts.Page) ([]customerBody, error) {
		rows, err := a.Directory(tx).ListCustomers(ctx, search, page)
		return mapped(rows, customerOf), err
	})
}

type customerView struct {
	customerBody
	Accounts      []accountItem      `json:"accounts"`
	Subscriptions []subscriptionBody `json:"subscriptions"`
}

// getCustomer returns a customer with their accounts, balances and subscriptions.
func (a *API) getCustomer(r *http.Request) (any, error) {
	id := r.PathValue("id")
	out, err := store.Read(r.Context(), a.Runner, r.Pattern, func(ctx context.Context, tx store.Tx) (out customerView, err error) {
		rows := a.AccountRows(tx)
		found, err := rows.Customers(ctx, []string{id})
		if err != nil {
			return out, err
		}
		if len(found) == 0 {
			return out, fault.Missing("id", id, "the customer", "find the id in the list of customers")
		}
		owned, err := rows.AccountsOf(ctx, []string{id})
		if err != nil {
			return out, err
		}
		subs, err := rows.SubscriptionsOfAll(ctx, mapped(owned, func(x accounts.Account) string { return x.ID }))
		return customerView{
			customerBody: customerOf(found[0]), Subscriptions: mapped(subs, subscriptionOf),
			Accounts: mapped(owned, func(x accounts.Account) accountItem { return accountItem{accountBody: accountOf(x)} }),
		}, err
	})
	if err != nil {
		return nil, err
	}
	return out, a.addBalances(r.Context(), out.Accounts)
}

type accountItem struct {
	accountBody
	CustomerName string `json:"customer_name,omitempty" needs:"personal:read"`
	Balance      string `json:"balance,omitempty" needs:"money:read"`
	creditBody
}

func (a *API) listAccounts(r *http.Request) (any, error) {
	q := r.URL.Query()
	out, err := listPage(a, r, func(x accountItem) string { return x.ID }, func(ctx context.Context, tx store.Tx, page accounts.Page) ([]accountItem, error) {
		rows, err := a.Directory(tx).ListAccounts(ctx, q.Get("customer"), page)
		if err != nil {
			return nil, err
		}
		names, err := a.ownerNames(ctx, tx, rows)
		return mapped(rows, func(x accounts.Account) accountItem {
			return accountItem{accountBody: accountOf(x), CustomerName: names[x.ID]}
		}), err
	})
	if err == nil && q.Get("balances") == "true" {
		err = a.addBalances(r.Context(), out.Items)
	}
	return out, err
}

// ownerNames returns the customer's name for each account, by account id.
func (a *API) ownerNames(ctx context.Context, tx store.Tx, owned []accounts.Account) (map[string]string, error) {
	owners, err := a.AccountRows(tx).Customers(ctx, mapped(owned, func(x accounts.Account) string { return x.Customer }))
	byCustomer, byAccount := map[string]string{}, map[string]string{}
	for _, c := range owners {
		byCustomer[c.ID] = c.Name
	}
	for _, x := range owned {
		byAccount[x.ID] = byCustomer[x.Customer]
	}
	return byAccount, err
}

type subscriptionItem struct {
	subscriptionBody
	CustomerName string `json:"customer_name" needs:"personal:read"`
}

func (a *API) listSubscriptions(r *http.Request) (any, error) {
	q := r.URL.Query()
	filter := accounts.SubscriptionFilter{Login: q.Get("login"), Account: q.Get("account"), Home: q.Get("region"), Offering: q.Get("offering")}
	return listPage(a, r, func(s subscriptionItem) string { return s.Login },
		func(ctx context.Context, tx store.Tx, page accounts.Page) ([]subscriptionItem, error) {
			rows, err := a.Directory(tx).ListSubscriptions(ctx, filter, page)
			if err != nil {
				return nil, err
			}
			owned, err := a.AccountRows(tx).Accounts(ctx, mapped(rows, func(s accounts.Subscription) string { return s.Account }))
			if err != nil {
				return nil, err
			}
			names, err := a.ownerNames(ctx, tx, owned)
			return mapped(rows, func(s accounts.Subscription) subscriptionItem {
				return subscriptionItem{subscriptionBody: subscriptionOf(s), CustomerName: names[s.Account]}
			}), err
		})
}

// auditLines reads the audit log, oldest first: the lines after a position, or with tail=true the last.
func (a *API) auditLines(r *http.Request, after int64, limit int) ([]access.Audit, error) {
	q := r.URL.Query()
	switch {
	case q.Get("tail") != "true":
		return a.Access.AuditAfter(r.Context(), after, q.Get("after_id"), limit)
	case after != 0:
		return nil, fault.Bad("tail", "true", "tail cannot be combined with after", "leave out one of them")
	case a.AuditTail == nil:
		return nil, errNoLists
	}
	lines, err := store.Read(r.Context(), a.Runner, r.Pattern, func(ctx context.Context, tx store.Tx) ([]access.Audit, error) {
		return a.AuditTail(tx).NewestAudit(ctx, limit)
	})
	slices.Reverse(lines)
	return lines, err
}
