package reports

import "meridian/internal/web"

func baseReport() definition {
	return definition{name: "customer-base", title: web.Mark("Customer base"),
		text: web.Mark("Customers with a service that is neither terminated nor prepaid and long unpaid. " +
			"An addition had none at the start, and a churned customer has none at the end. " +
			"The churn rate is the share of the starting customers who left."),
		dimensions: "region branch offering month", by: "region", sort: "-closing", per: "customer", byService: true,
		facts: []fact{allServices(), arrivalFacts()}, users: accountsOf(returns()),
		measures: []measure{
			customers("opening", web.Mark("At the start"), `opening > 0`),
			customers("additions", web.Mark("Additions"), `opening = 0 AND from_file = 0`),
			customers("churn", web.Mark("Churn"), `closing = 0`),
			sumOf("net_change", web.Mark("Net change"), countKind, oneIf(`closing > 0`)+` - `+oneIf(`opening > 0`)),
			customers("closing", web.Mark("At the end"), `closing > 0`),
			churnRate(), importedChurn(),
			customers("imported", web.Mark("Imported from a file"), `opening = 0 AND from_file > 0`),
			customers("returned", web.Mark("Of the new: returned"), `opening = 0 AND from_file = 0 AND came_back > 0`),
		},
	}
}

func churnRate() measure {
	return ratio("churn_rate", web.Mark("Churn rate"), percentKind, oneIf(`opening > 0 AND closing = 0`), oneIf(`opening > 0`))
}

func importedChurn() measure {
	return customers("imported_churn", web.Mark("Churn in the old system"), `former > 0 AND former = served AND closing = 0`)
}

// withUsage selects the period's rows of daily_traffic, as t, that show usage.
const withUsage = `SELECT 1 FROM daily_traffic AS t WHERE t.day BETWEEN @from AND @through
	AND t.bytes_in + t.bytes_out + t.seconds > 0`

// anyUsage holds if the period has any row of daily_traffic.
const anyUsage = `(SELECT max(day) FROM daily_traffic WHERE day BETWEEN @from AND @through) IS NOT NULL`

// silentAccounts have a service without usage in the period, while others have some. The margin covers the time between
// the end of a service and the result of its order.
const silentAccounts = `SELECT s.account FROM published.subscriptions AS s WHERE ` + anyUsage + `
	AND (s.closed_at = 0 OR s.closed_at >= @start_us - 86400000000)
	AND NOT EXISTS (` + withUsage + ` AND t.subscription = s.id)`

// usedServices marks the services of the accounts that have usage in the service's region. Most have, so the roll-up names
// only the silent ones, and counts the others together.
func usedServices() fact {
	// It counts, because PostgreSQL would answer an EXISTS by reading the traffic of all services.
	const own = `(SELECT count(*) FROM published.subscriptions AS s WHERE s.account = x.account AND s.home = x.home
		AND EXISTS (` + withUsage + ` AND t.subscription = s.id)) > 0`
	const unnamed = `x.customer = '' AND NOT x.imported AND ` + anyUsage
	f := allServices().with(columns{"used": `(` + own + `)::INT4`})
	rolled := f.rolled
	f.rolled = func(rows func(string) string) fact {
		return rolled(rows).with(columns{"used": `(` + unnamed + ` OR x.customer <> '' AND ` + own + `)::INT4`})
	}
	return f
}

func activityReport() definition {
	const active, inactive = `served > 0 AND used > 0`, `served > 0 AND used = 0`
	imported := importedSessions().with(columns{"source": "", "used": `1`})
	return definition{name: "activity", title: web.Mark("Active and inactive customers"),
		text: web.Mark(
			"Of the customers who had a service in the period, the active ones used traffic or time in it. " +
				"Sessions imported from a branch count too."),
		dimensions: "region branch", by: "region", per: "customer",
		facts: []fact{usedServices(), imported},
		users: silentAccounts + ` UNION ALL SELECT x.account FROM ` + imported.from + ` WHERE ` + imported.where,
		measures: []measure{
			customers("customers", web.Mark("Customers"), `served > 0`),
			customers("active", web.Mark("Active"), active), customers("inactive", web.Mark("Inactive"), inactive),
			ratio("active_share", web.Mark("Share of active"), percentKind, oneIf(active), oneIf(`served > 0`)),
		},
	}
}

// cohortFacts has a row for each customer, or for alike ones with their number as weight.
func cohortFacts(rows string, more columns) fact {
	f := fact{from: rows + ` AS x`, where: `x.began >= @cohorts_us`, columns: columns{"cohort": `substr(x.first_day::TEXT, 1, 7)`, "region": `x.home`,
		"customers": `x.weight`, "remaining": only(atClosing, `x.weight`)}}.with(more)
	for _, age := range cohortAges() {
		then := `x.first_day + ` + age[0]
		f.columns["reached_"+age[0]], f.columns["kept_"+age[0]] = only(then+` <= @as_of`, `x.weight`), only(then+` <= least(@as_of, x.last_day)`, `x.weight`)
	}
	return f
}

func cohortAges() [][2]string {
	return [][2]string{
		{"30", web.Mark("After 30 days")}, {"90", web.Mark("After 90 days")}, {"180", web.Mark("After 180 days")},
		{"365", web.Mark("After 365 days")},
	}
}

func cohortsReport() definition {
	span := `min(l.home) AS home, min(l.began) AS began, max(l.ended) AS ended, ` + dayOfMicros(`min(l.began)`) + ` AS first_day, ` +
		dayOfMicros(`least(max(l.ended), @end_us)`) + ` AS last_day`
	f := cohortFacts(`(SELECT o.customer, min(l.account) AS account, 1 AS weight, `+span+`
		FROM `+serviceRows(allAccounts)+` AS l JOIN published.accounts AS o ON o.id = l.account WHERE l.began < @end_us
			GROUP BY o.customer)`, columns{"customer": `x.customer`})
	f.rolled = func(rows func(string) string) fact {
		begun := ` FROM ` + rows(`0`) + ` AS l WHERE l.began < @end_us`
		return cohortFacts(`(SELECT l.branch, sum(l.weight)::INT8 AS weight, `+span+begun+` AND l.customer = '' AND l.began >= @cohorts_us
				GROUP BY l.home, l.branch, l.began, l.ended HAVING sum(l.weight) > 0
			UNION ALL SELECT (array_agg(l.branch ORDER BY l.account))[1], 1::INT8, `+span+begun+` AND l.customer <> ''
			GROUP BY l.customer)`, columns{"branch": `x.branch`})
	}
	measures := []measure{total("customers", web.Mark("Customers"), countKind), total("remaining", web.Mark("At the end"), countKind)}
	for _, age := range cohortAges() {
		measures = append(measures, ratio("after_"+age[0], age[1], percentKind, "kept_"+age[0], "reached_"+age[0]))
	}
	return definition{name: "cohorts", title: web.Mark("Cohort retention"),
		text: web.Mark("Customers by the month of their first service, for the period and the 24 months " +
			"before it. Retention is the share who had not left for good after so many days, among those who joined at least that long ago."),
		dimensions: "cohort region branch", by: "cohort", facts: []fact{f}, measures: measures}
}

func planChangesReport() definition {
	return definition{name: "plan-changes", title: web.Mark("Plan changes"),
		text:       web.Mark("Changes of plan that a region carried out in the period."),
		dimensions: "old_offering offering region branch day month", by: "old_offering offering", per: "customer",
		facts: []fact{{from: planChanges(allAccounts) + ` AS x`, where: inMicros(`x.done_at`), columns: columns{
			"day": dayOfMicros(`x.done_at`), "region": `x.region`, "offering": `x.offering`, "old_offering": `x.old_offering`,
			"subscription": `x.subscription`, "changes": `1`}}},
		measures: []measure{total("changes", web.Mark("Changes"), countKind), customers("customers", web.Mark("Customers"), `TRUE`)},
	}
}
