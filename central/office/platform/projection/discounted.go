package projection

// Subqueries for reports.
const (
	// PricedFees are the fees with their price and discount, without the empty rows that a rebuild leaves. A charge's own
	// discount includes what the unused days of another plan have paid, so it only divides that of the day's promotions.
	// The discount of a one-time charge is always a promotion's, and none of it belongs to a fee.
	PricedFees = `(SELECT account, day, subscription, offering, component, currency, first_at, amount + discount AS price,
			CASE WHEN discount > 0 THEN least(discount, coalesce(div(
				discount::DECIMAL * greatest(coalesce(promoted.total, 0) - coalesce(charged.one_time, 0), 0),
				nullif(charged.fees, 0)
			)::INT8, 0)) ELSE 0 END AS discount
		FROM daily_charges AS f
			LEFT JOIN LATERAL (SELECT sum(o.discount) AS total FROM daily_promotions AS o
				WHERE f.discount > 0 AND ` + sameDay + `) AS promoted ON TRUE
			LEFT JOIN LATERAL (SELECT sum(o.discount) FILTER (WHERE o.kind = 'one_time') AS one_time,
					sum(o.discount) FILTER (WHERE o.kind NOT IN ('usage', 'one_time')) AS fees
				FROM daily_charges AS o WHERE f.discount > 0 AND ` + sameDay + `) AS charged ON TRUE
		WHERE ` + isPricedFee + `)`
	isPricedFee = `kind = 'fee' AND amount + discount > 0`
	sameDay     = `o.account = f.account AND o.day = f.day AND o.subscription = f.subscription AND o.offering = f.offering`

	// PricedFeeDays are the rows of PricedFees without their amounts. It has no join, so an index gives its last day.
	PricedFeeDays = `(SELECT account, day, subscription, offering, component, first_at FROM daily_charges
		WHERE ` + isPricedFee + `)`

	// DiscountedDays are the days on which an account got a discount.
	DiscountedDays = `(SELECT account, day FROM daily_promotions WHERE discount > 0)`
)
