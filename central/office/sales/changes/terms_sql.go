package changes

// TermsOfPlanChanges is a subquery with the plan changes that began a minimum term.
const TermsOfPlanChanges = `(SELECT id, customer, subscription, offering, created_at, activated_at, term_ends_at
	FROM sales_orders WHERE process = 'plan_change' AND term_ends_at IS NOT NULL)`
