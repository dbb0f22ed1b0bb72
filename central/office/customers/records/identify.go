package records

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/customers/records/payref"
)

// Identify returns the customer with an account number, phone number, e-mail address or service login, in that order.
// It returns "" if the text names nobody, or several customers.
func (s *Service) Identify(ctx context.Context, tx store.Tx, text string) (string, error) {
	for _, find := range []func(context.Context, store.Tx, string) ([]string, error){ownerOfNumber, s.ByPhone, s.ByEmail, ownerOfLogin} {
		found, err := find(ctx, tx, text)
		if err != nil {
			return "", err
		}
		if len(found) == 1 {
			return found[0], nil
		}
	}
	return "", nil
}

func ownerOfNumber(ctx context.Context, tx store.Tx, text string) ([]string, error) {
	number, ok := normal.AccountNumber(text)
	if !ok {
		return nil, nil
	}
	return db.Values[string](ctx, tx, "find an account number", `SELECT customer FROM published.accounts WHERE number = $1`, number)
}

func ownerOfLogin(ctx context.Context, tx store.Tx, login string) ([]string, error) {
	return db.Values[string](ctx, tx, "find a login", subscribersSQL+` WHERE s.login = $1 AND s.closed_at = 0 LIMIT 2`, login)
}

// WithUnits returns a customer's id, followed by those of all units below it.
func WithUnits(ctx context.Context, tx store.Tx, id string) ([]string, error) {
	ids, _, err := subtree(ctx, tx, id)
	return ids, err
}

// WithParents returns a customer's id, followed by those of the units above it.
func WithParents(ctx context.Context, tx store.Tx, id string) ([]string, error) {
	return lineage(ctx, tx, id)
}

// ownedBy selects the accounts of customers, except those that a second move of a takeover has replaced.
func ownedBy(user access.Principal, customers []string) *query {
	q := among(user, "a.customer", customers)
	q.And(payref.NotReplaced("a.id"))
	return q
}

// AccountsOfUnits reads the accounts of customers in all regions, in the customers' order and then oldest first.
func AccountsOfUnits(ctx context.Context, tx store.Tx, ids []string) ([]Account, error) {
	found, err := readAccounts(ctx, tx, ownedBy(access.Principal{}, ids))
	slices.SortStableFunc(found, func(a, b Account) int { return a.CreatedAt.Compare(b.CreatedAt) })
	return inOrderOf(ids, found, func(a Account) string { return a.Customer }), err
}

// SubscriptionsOfUnits is AccountsOfUnits for subscriptions.
func SubscriptionsOfUnits(ctx context.Context, tx store.Tx, ids []string) ([]Subscription, error) {
	found, err := readSubscriptions(ctx, tx, ownedBy(access.Principal{}, ids))
	slices.SortStableFunc(found, func(a, b Subscription) int { return a.CreatedAt.Compare(b.CreatedAt) })
	return inOrderOf(ids, found, func(s Subscription) string { return s.Customer }), err
}

func inOrderOf[T any](ids []string, rows []T, id func(T) string) []T {
	place := make(map[string]int, len(ids))
	for i, one := range ids {
		place[one] = i
	}
	slices.SortStableFunc(rows, func(a, b T) int { return place[id(a)] - place[id(b)] })
	return rows
}

// WithTag returns those of the customers who have a tag.
func WithTag(ctx context.Context, tx store.Tx, tag string, ids []string) ([]string, error) {
	return db.Values[string](ctx, tx, "find tagged customers",
		`SELECT customer FROM customer_terms WHERE word = $1 AND other = '' AND customer = ANY($2::TEXT[])`,
		tagMark+foldTag(tag), ids)
}
