package projection

// Subqueries for reports.
const (
	// PricedFees are the fees with their discounts, without the empty rows that a rebuild leaves.
	PricedFees = `(SELECT account, day, subscription, offering, component, currency, first_at, amount, discount
		FROM daily_charges WHERE kind = 'fee' AND amount + discount > 0)`
	// DiscountedDays are the days on which an account got a discount.
	DiscountedDays = `(SELECT account, day FROM daily_promotions WHERE discount > 0)`
)
