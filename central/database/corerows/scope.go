package corerows

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Scope is the rule for which customers and accounts a user with a region limit sees. Its value is an SQL expression
// for the user's regions, such as "$2". Its methods take an expression for an id, and return a condition.
//
//   - An account has the regions of its services. Without any, it has the region of the acquired branch that it came
//     from. Failing that, it follows its customer.
//   - A customer has the regions of their accounts. If those have none, the customer has the regions of their sales
//     orders and of the regional user who created them.
//   - Whatever is left without a region is in nobody's scope.
type Scope string

func (s Scope) has(region string) string { return region + ` = ANY(` + string(s) + `::TEXT[])` }

// Served says whether an account's services or branch are in scope. It is NULL for an account that has neither.
func (s Scope) Served(account string) string { return s.served(`bool_or`, account) }

func (s Scope) served(aggregate, account string) string {
	return `coalesce((SELECT ` + aggregate + `(` + s.has(`line.home`) + `)
		FROM subscriptions AS line WHERE line.account = ` + account + `), ` + s.has(branchRegion(account)) + `)`
}

// Account says whether an account is in scope.
func (s Scope) Account(account string) string {
	holder := `(SELECT held.customer FROM accounts AS held WHERE held.id = ` + account + `)`
	return s.AccountOr(account, holder)
}

// AccountOr is Account for a record that names its customer, and whose account may be empty.
func (s Scope) AccountOr(account, customer string) string {
	return `coalesce(` + s.Served(account) + `, ` + s.Customer(customer) + `)`
}

// Customer says whether one of a customer's regions is in scope.
func (s Scope) Customer(customer string) string { return s.customer(`bool_or`, customer) }

// WholeCustomer says whether a customer is in scope with all their accounts and services.
func (s Scope) WholeCustomer(customer string) string { return s.customer(`bool_and`, customer) }

func (s Scope) customer(aggregate, customer string) string {
	return `coalesce((SELECT ` + aggregate + `(` + s.served(aggregate, `owned.id`) + `)
			FROM accounts AS owned WHERE owned.customer = ` + customer + `),
		EXISTS (SELECT 1 FROM customer_regions AS made
			WHERE made.customer = ` + customer + ` AND ` + s.has(`made.region`) + `)
		OR EXISTS (SELECT 1 FROM published.order_regions AS ordered
			WHERE ordered.customer = ` + customer + ` AND ` + s.has(`ordered.region`) + `))`
}

// branchRegion is the region of the acquired branch that an account came from, or NULL.
func branchRegion(account string) string {
	return `(SELECT acquired.region FROM published.branch_regions AS acquired WHERE acquired.account = ` + account + `)`
}

// ShownRegion is AccountRegion, or else the region of the account's acquired branch.
func ShownRegion(account string) string {
	return `coalesce(nullif(` + AccountRegion(account) + `, ''), ` + branchRegion(account) + `, '')`
}

// CustomerOutside reports whether a customer exists and is outside some regions.
func CustomerOutside(ctx context.Context, tx store.Tx, id string, regions []string) (bool, error) {
	return db.Value[bool](ctx, tx, "check a customer's regions", `SELECT EXISTS (SELECT 1 FROM customers AS c
		WHERE c.id = $1 AND NOT `+Scope("$2").Customer(`c.id`)+`)`, id, regions)
}

// AccountOutside reports whether an account exists and is outside some regions.
func AccountOutside(ctx context.Context, tx store.Tx, id string, regions []string) (bool, error) {
	return db.Value[bool](ctx, tx, "check an account's regions", `SELECT EXISTS (SELECT 1 FROM accounts AS a
		WHERE a.id = $1 AND NOT `+Scope("$2").AccountOr(`a.id`, `a.customer`)+`)`, id, regions)
}

// PartlyOutside reports whether anything of these customers is outside some regions.
func PartlyOutside(ctx context.Context, tx store.Tx, customers, regions []string) (bool, error) {
	return db.Value[bool](ctx, tx, "check all of customers' regions", `SELECT EXISTS (SELECT 1 FROM customers AS c
		WHERE c.id = ANY($1::TEXT[]) AND NOT `+Scope("$2").WholeCustomer(`c.id`)+`)`, customers, regions)
}

// InheritRegions gives the customer who stays in a merge the regions in which the duplicate was created.
func InheritRegions(ctx context.Context, tx store.Tx, from, to string) error {
	return exec(ctx, tx, "inherit a duplicate's regions", `INSERT INTO customer_regions (customer, region)
		SELECT $2::TEXT, region FROM customer_regions WHERE customer = $1
		ON CONFLICT (customer, region) DO NOTHING`, from, to)
}

// CreatedIn records the regions of the user who has created some customers.
func CreatedIn(ctx context.Context, tx store.Tx, customers, regions []string) error {
	if len(customers) == 0 || len(regions) == 0 {
		return nil
	}
	return exec(ctx, tx, "record new customers' regions", `INSERT INTO customer_regions (customer, region)
		SELECT c.id, r.name FROM unnest($1::TEXT[]) AS c (id) CROSS JOIN unnest($2::TEXT[]) AS r (name)
		ON CONFLICT (customer, region) DO NOTHING`, customers, regions)
}
