package corerows

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
)

// InsertIndexedCustomers inserts customers whose names the caller indexes in the same transaction.
func InsertIndexedCustomers(ctx context.Context, tx store.Tx, list []accounts.Customer) error {
	type row = accounts.Customer
	return exec(ctx, tx, "insert indexed customers", `
		INSERT INTO customers (id, kind, name, indexed_name, sounded_name, created_at, segment)
		SELECT id, kind, name, name, name, created_at, segment
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::INT8[], $5::TEXT[]) AS t (id, kind, name, created_at, segment)`,
		db.Column(list, func(c row) string { return c.ID }), db.Column(list, func(c row) string { return string(c.Kind) }),
		db.Column(list, func(c row) string { return c.Name }), db.Column(list, func(c row) int64 { return c.CreatedAt }),
		db.Column(list, func(c row) string { return c.Segment }))
}

// MarkIndexed records that the customers' present names are in the search index.
func MarkIndexed(ctx context.Context, tx store.Tx, customers []string) error {
	return exec(ctx, tx, "mark names as indexed",
		`UPDATE customers SET indexed_name = name, sounded_name = name WHERE id = ANY($1::TEXT[])`, customers)
}

// InsertNumberedAccounts inserts accounts, each with the number at its index.
func InsertNumberedAccounts(ctx context.Context, tx store.Tx, list []accounts.Account, numbers []int64) error {
	type row = accounts.Account
	return exec(ctx, tx, "insert numbered accounts", `
		INSERT INTO accounts (id, customer, currency, created_at, number)
		SELECT id, customer, currency, created_at, number
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::INT8[], $5::INT8[]) AS t (id, customer, currency, created_at, number)`,
		db.Column(list, func(a row) string { return a.ID }), db.Column(list, func(a row) string { return a.Customer }),
		db.Column(list, func(a row) string { return string(a.Currency) }),
		db.Column(list, func(a row) int64 { return a.CreatedAt }), numbers)
}

// NumberAccounts gives each account the number at its index, unless it has one.
func NumberAccounts(ctx context.Context, tx store.Tx, ids []string, numbers []int64) error {
	return exec(ctx, tx, "number accounts", `UPDATE accounts SET number = coalesce(accounts.number, t.number)
		FROM unnest($1::TEXT[], $2::INT8[]) AS t (id, number) WHERE accounts.id = t.id`, ids, numbers)
}

// PassNumbers takes the numbers of some accounts, and gives each to the account at its index in to.
func PassNumbers(ctx context.Context, tx store.Tx, from, to []string, numbers []int64) error {
	if err := exec(ctx, tx, "free account numbers", `UPDATE accounts SET number = NULL WHERE id = ANY($1::TEXT[])`, from); err != nil {
		return err
	}
	return exec(ctx, tx, "pass account numbers on", `UPDATE accounts SET number = t.number
		FROM unnest($1::TEXT[], $2::INT8[]) AS t (id, number) WHERE accounts.id = t.id`, to, numbers)
}

// SetPayer sets the customer who is invoiced for an account.
func SetPayer(ctx context.Context, tx store.Tx, account, payer string) error {
	return exec(ctx, tx, "set the payer", `UPDATE accounts SET payer = $2 WHERE id = $1`, account, payer)
}

// RenameCustomers sets customers' names, without events. The caller indexes them.
func RenameCustomers(ctx context.Context, tx store.Tx, ids, names []string) error {
	return exec(ctx, tx, "rename customers", `UPDATE customers SET name = t.name
		FROM unnest($1::TEXT[], $2::TEXT[]) AS t (id, name) WHERE customers.id = t.id`, ids, names)
}

// MoveAccounts gives all accounts of one customer to another.
func MoveAccounts(ctx context.Context, tx store.Tx, from, to string) error {
	return exec(ctx, tx, "move accounts", `WITH moved AS (UPDATE accounts SET customer = $2, payer = CASE WHEN payer = $1 THEN $2 ELSE payer END
		WHERE customer = $1 RETURNING id) INSERT INTO rollup_changes (topic, key) SELECT '`+ServicesChanged+`', id FROM moved`, from, to)
}
