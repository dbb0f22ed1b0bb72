package reports

import (
	"slices"

	"meridian/central/office/platform/projection/evidence"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/web"
)

// secondsWithin is the part of the period, up to now, that lies between two Unix microseconds.
func secondsWithin(began, ended string) string {
	return `div(greatest(least(` + ended + `, @as_of_us) - greatest(` + began + `, @start_us), 0), 1000000)`
}

// lossesByNAS has the seconds that each line lost at each NAS, the running sum from its largest loss on, and its total.
func lossesByNAS(lost string) string {
	return `(SELECT subscription, nas, seconds, (sum(seconds) OVER (PARTITION BY subscription))::INT8 AS total,
			(sum(seconds) OVER (PARTITION BY subscription ORDER BY seconds DESC, nas))::INT8 AS running
		FROM (SELECT subscription, nas, sum(` + lost + `)::INT8 AS seconds
			FROM ` + impact.Downtime(`@start`, `@end`) + ` AS x GROUP BY subscription, nas) AS sums WHERE seconds > 0)`
}

// availabilityFacts has the time for which lines existed, and the time that they lost. A line often comes back on another
// NAS, so its time is divided among those at which it lost some, in proportion.
func availabilityFacts() []fact {
	lost := secondsWithin(`x.began * 1000000`, `x.ended * 1000000`)
	existed := secondsWithin(`x.created_at`, `x.ended`) + `::INT8`
	partFor := func(seconds string) string { return `div(` + existed + ` * (` + seconds + `), loss.total)` }
	return []fact{
		{from: lifetimes(allAccounts) + ` AS x LEFT JOIN ` + lossesByNAS(lost) + ` AS loss ON loss.subscription = x.id`,
			where: `x.created_at < @end_us AND x.ended > @start_us AND x.offering = ANY(@access_plans)`,
			columns: columns{
				"region": `x.home`,
				"nas":    `coalesce(loss.nas, ` + evidence.LastNAS(`x.id`, `@end`) + `)`,
				"lines":  only(`loss.nas IS NULL OR loss.running = loss.seconds`, `1`),
				"owed": `coalesce(` + partFor(`loss.running`) + ` - ` + partFor(`loss.running - loss.seconds`) + `, ` +
					existed + `)`,
			}},
		{from: impact.Downtime(`@start`, `@end`) + ` AS x`, where: `TRUE`,
			columns: columns{"region": `x.region`, "nas": `x.nas`, "lost": lost, "planned": only(`x.planned`, lost)}},
	}
}

func availabilityReport() definition {
	share := ratio("availability", web.Mark("Availability"), percentKind, `owed - lost`, `owed`)
	share.places = 4
	return definition{name: "availability", title: web.Mark("Availability"),
		text:       web.Mark("The share of the lines' time that no resolved outage took. A line counts for the NAS where it lost time, or else its last."),
		dimensions: "region nas branch", by: "region nas", sort: "-lost", facts: availabilityFacts(),
		measures: []measure{
			total("lost", web.Mark("Time lost"), secondsKind), total("planned", web.Mark("In planned work"), secondsKind),
			total("lines", web.Mark("Lines"), countKind),
			share,
		},
	}
}

// compensationReport is apart from availabilityReport, because the NOC may not see money.
func compensationReport() definition {
	d := availabilityReport()
	d.name, d.title = "compensation", web.Mark("Compensation for outages")
	d.text = web.Mark("The credits, with tax, for the outages that began in the period, beside the availability.")
	d.sort = "-compensation"
	d.facts = append(d.facts, fact{from: impact.Credits + ` AS x`, where: inTimes(`x.started_at`),
		columns: columns{"region": `x.region`, "nas": `x.nas`, "currency": `x.currency`, "credits": `1`,
			"compensation": `x.amount`}})
	d.measures = slices.Insert(d.measures, 0,
		total("compensation", web.Mark("Compensation"), moneyKind), total("credits", web.Mark("Lines credited"), countKind))
	return d
}
