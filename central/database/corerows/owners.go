package corerows

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Kinds of keys that Owners finds.
const (
	ByCustomer     = "customers"
	ByAccount      = "accounts"
	BySubscription = "subscriptions"
	ByLogin        = "login"
	ByNumber       = "number" // of an account; the keys must be decimal numbers
)

// Owner is what a key names: a customer, one of their accounts, or one subscription of that account.
type Owner struct{ Key, Customer, Account, Subscription string }

// Owners looks up keys of one kind, and leaves out those that name nothing.
func Owners(ctx context.Context, tx store.Tx, kind string, keys []string) ([]Owner, error) {
	const service = `, a.customer, a.id, s.id FROM subscriptions AS s JOIN accounts AS a ON a.id = s.account WHERE `
	var sql string
	switch kind {
	case ByCustomer:
		sql = `SELECT id, id, '', '' FROM customers WHERE id = ANY($1::TEXT[])`
	case ByAccount:
		sql = `SELECT id, customer, id, '' FROM accounts WHERE id = ANY($1::TEXT[])`
	case ByNumber:
		sql = `SELECT number::TEXT, customer, id, '' FROM accounts WHERE number = ANY($1::TEXT[]::INT8[])`
	case BySubscription:
		sql = `SELECT s.id` + service + `s.id = ANY($1::TEXT[])`
	case ByLogin:
		sql = `SELECT s.login` + service + `s.login = ANY($1::TEXT[])`
	default:
		return nil, fmt.Errorf("unknown kind of key %q", kind)
	}
	return db.Rows[Owner](ctx, tx, "find the owners of keys",
		`SELECT key, customer, account, subscription FROM (`+sql+`) AS t (key, customer, account, subscription)`, keys)
}
