package reports

import "meridian/internal/web"

func baseReport() definition {
	return definition{name: "customer-base", title: web.Mark("Customer base"),
		text:       web.Mark("Customers with a service that is not terminated. An addition had none at the start, and a churned customer has none at the end. The churn rate is the share of the starting customers who left."),
		dimensions: "region branch offering", by: "region", sort: "-closing", per: "customer", byService: true, facts: []fact{serviceFacts()},
		measures: []measure{
			customers("opening", web.Mark("At the start"), `opening > 0`),
			customers("additions", web.Mark("Additions"), `opening = 0`),
			customers("churn", web.Mark("Churn"), `closing = 0`),
			sumOf("net_change", web.Mark("Net change"), countKind, oneIf(`closing > 0`)+` - `+oneIf(`opening > 0`)),
			customers("closing", web.Mark("At the end"), `closing > 0`),
			ratio("churn_rate", web.Mark("Churn rate"), percentKind, oneIf(`opening > 0 AND closing = 0`), oneIf(`opening > 0`)),
		},
	}
}

func activityReport() definition {
	const active, inactive = `served > 0 AND used > 0`, `served > 0 AND used = 0`
	return definition{name: "activity", title: web.Mark("Active and inactive customers"),
		text:       web.Mark("Of the customers who had a service in the period, the active ones used traffic or time in it. Sessions imported from a branch count too."),
		dimensions: "region branch", by: "region", per: "customer",
		facts: []fact{serviceFacts(), trafficFacts().and(`x.bytes_in + x.bytes_out + x.seconds > 0`).with(columns{"used": `1`}),
			importedSessions().with(columns{"source": "", "used": `1`})},
		measures: []measure{
			customers("customers", web.Mark("Customers"), `served > 0`),
			customers("active", web.Mark("Active"), active), customers("inactive", web.Mark("Inactive"), inactive),
			ratio("active_share", web.Mark("Share of active"), percentKind, oneIf(active), oneIf(`served > 0`)),
		},
	}
}

func cohortsReport() definition {
	f := fact{from: `(SELECT o.customer, min(l.account) AS account, min(l.home) AS home, min(l.began) AS began, max(l.ended) AS ended
			FROM ` + lifetimes + ` AS l JOIN accounts AS o ON o.id = l.account WHERE l.began < @end_us GROUP BY o.customer) AS x`,
		where: `x.began >= @cohorts_us`,
		columns: columns{"cohort": `substr(` + dayOfMicros(`x.began`) + `::TEXT, 1, 7)`, "customer": `x.customer`, "region": `x.home`,
			"customers": `1`, "remaining": oneIf(atClosing)}}
	measures := []measure{total("customers", web.Mark("Customers"), countKind), total("remaining", web.Mark("At the end"), countKind)}
	for _, age := range [][2]string{{"30", web.Mark("After 30 days")}, {"90", web.Mark("After 90 days")}, {"180", web.Mark("After 180 days")}, {"365", web.Mark("After 365 days")}} {
		reached, kept, then := "reached_"+age[0], "kept_"+age[0], `x.began + 86400000000 * `+age[0]
		f.columns[reached], f.columns[kept] = oneIf(then+` < @as_of_us`), oneIf(then+` < least(@as_of_us, x.ended)`)
		measures = append(measures, ratio("after_"+age[0], age[1], percentKind, kept, reached))
	}
	return definition{name: "cohorts", title: web.Mark("Cohort retention"),
		text:       web.Mark("Customers by the month of their first service, for the period and the 24 months before it. Retention is the share who had not left for good after so many days, among those who joined at least that long ago."),
		dimensions: "cohort region branch", by: "cohort", facts: []fact{f}, measures: measures}
}

func planChangesReport() definition {
	return definition{name: "plan-changes", title: web.Mark("Plan changes"),
		text:       web.Mark("Changes of plan that a region carried out in the period."),
		dimensions: "old_offering offering region branch day month", by: "old_offering offering", per: "customer",
		facts: []fact{{from: planChanges() + ` AS x`, where: inMicros(`x.done_at`), columns: columns{
			"day": dayOfMicros(`x.done_at`), "region": `x.region`, "offering": `x.offering`, "old_offering": `x.old_offering`, "changes": `1`}}},
		measures: []measure{total("changes", web.Mark("Changes"), countKind), customers("customers", web.Mark("Customers"), `TRUE`)},
	}
}
