package mass

import "meridian/central/office/sales/changes"

// BegunTerms is a subquery with the minimum terms that mass changes of 0.4.0 began. A row for a later day names its sales
// order. Any other row names only the command, which was placed while the order held the service.
const BegunTerms = `(SELECT DISTINCT o.id AS sales_order, o.subscription, o.activated_at, o.term_ends_at
	FROM ` + changes.TermsOfPlanChanges + ` AS o
	JOIN mass_rows AS r ON r.customer = o.customer AND r.subscription = o.subscription AND r.target = o.offering
	LEFT JOIN published.orders AS c ON c.id = r.command AND c.status = 'executed'
	WHERE r.sales_order = o.id OR r.sales_order = '' AND to_timestamp(c.placed_at::FLOAT8 * 0.000001)
		BETWEEN o.created_at - INTERVAL '1 second' AND o.activated_at + INTERVAL '1 second')`
