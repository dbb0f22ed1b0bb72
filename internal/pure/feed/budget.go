package feed

import "strings"

// budgets begins the accounts of promotions' limits. No customer's account can be named
// so: ids have no '/'.
const budgets = "promotion/"

// Buckets of a promotion's limits for all customers together, on an account of its own
// that belongs to the operator. Regions draw on slices of them.
const (
	budgetSuffix = "/budget" // in the offering's currency
	countSuffix  = "/count"  // in events
)

// BudgetAccount is the account that a promotion's limits are kept on.
func BudgetAccount(offering, promotion string) string {
	return budgets + offering + "/" + promotion
}

// BudgetBucket is the bucket of what a promotion may give in money.
func BudgetBucket(offering, promotion string) string {
	return BudgetAccount(offering, promotion) + budgetSuffix
}

// CountBucket is the bucket of how often a promotion may be given.
func CountBucket(offering, promotion string) string {
	return BudgetAccount(offering, promotion) + countSuffix
}

// IsBudget tells whether an account or a bucket is of a promotion's limits.
func IsBudget(id string) bool { return strings.HasPrefix(id, budgets) }
