package projection

// Subqueries for reports.
const (
	// PricedFees are the fees with their price and discount, without the empty rows that a rebuild leaves. A charge's own
	// discount includes what the unused days of another plan have paid, so it only divides that of the day's promotions.
	// The discount of a one-time charge is always a promotion's, and none of it belongs to a fee.
	PricedFees = `(SELECT account, day, subscription, offering, component, currency, first_at, amount + discount AS price,
			CASE WHEN discount > 0 THEN least(discount, coalesce(div(
				discount::DECIMAL * greatest(coalesce((SELECT sum(o.discount) FROM daily_promotions AS o WHERE ` + sameDay + `), 0)
					- coalesce((SELECT sum(o.discount) FROM daily_charges AS o WHERE ` + sameDay + ` AND o.kind = 'one_time'), 0), 0),
				(SELECT nullif(sum(o.discount), 0) FROM daily_charges AS o
					WHERE ` + sameDay + ` AND o.kind NOT IN ('usage', 'one_time'))
			)::INT8, 0)) ELSE 0 END AS discount
		FROM daily_charges AS f WHERE kind = 'fee' AND amount + discount > 0)`
	sameDay = `o.account = f.account AND o.day = f.day AND o.subscription = f.subscription AND o.offering = f.offering`

	// DiscountedDays are the days on which an account got a discount.
	DiscountedDays = `(SELECT account, day FROM daily_promotions WHERE discount > 0)`
)
