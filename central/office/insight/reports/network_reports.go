package reports

import (
	"meridian/central/database/corerows"
	"meridian/central/office/platform/projection"
	"meridian/internal/web"
)

func trafficFacts() fact {
	return fact{from: `(SELECT t.day, t.subscription, t.bytes_in, t.bytes_out, t.seconds, s.account, s.home, s.offering
			FROM daily_traffic AS t JOIN published.subscriptions AS s ON s.id = t.subscription) AS x`, where: inDays, daily: []string{corerows.TrafficChanged},
		columns: columns{
			"day": `x.day`, "region": `x.home`, "offering": `x.offering`, "download": `x.bytes_out`,
			"upload": `x.bytes_in`, "online": `x.seconds`, "subscription": `x.subscription`,
		}}
}

func unixOf(instant string) string { return `date_part('epoch', ` + instant + `)::INT8` }

// A session's part of the period.
const (
	sessionFirst = `greatest(x.started_at, @start)`
	sessionLast  = `least(x.last_seen, @end)`
	sessionWhole = `(x.started_at >= @start AND x.last_seen <= @end)`
)

// sessionsIn has the sessions that touch the period. The counters of one that crosses its edge are divided by time.
func sessionsIn(from string) fact {
	inside := `(` + unixOf(sessionLast) + ` - ` + unixOf(sessionFirst) + `)`
	share := func(counter string) string {
		return `CASE WHEN ` + sessionWhole + ` THEN ` + counter + ` ELSE div(` + counter + `::DECIMAL * ` + inside +
			`::DECIMAL, greatest(` + unixOf(`x.last_seen`) + ` - ` + unixOf(`x.started_at`) + `, 1)::DECIMAL)::INT8 END`
	}
	return fact{from: from, where: `x.started_at < @end AND x.last_seen >= @start`, columns: columns{"nas": `x.nas`, "day": dayOf(sessionFirst),
		"sessions": `1`, "download": share(`x.bytes_out`), "upload": share(`x.bytes_in`), "online": `greatest(` + inside + `, 0)`}}
}

// sessionFacts gives the sessions that cross the period's edge what is left of their service's daily traffic.
func sessionFacts() fact {
	f := sessionsIn(`network_sessions AS x`)
	counted := func(name, counter string) string {
		sum := func(condition string) string {
			return `sum(` + only(condition, f.columns[name]) + `) OVER (PARTITION BY x.subscription)`
		}
		daily := `(SELECT sum(t.` + counter + `) FROM daily_traffic AS t
			WHERE t.subscription = x.subscription AND t.day BETWEEN @from AND @through)`
		left := `greatest(` + daily + ` - ` + sum(sessionWhole) + `, 0)`
		share := `div(` + left + ` * ` + f.columns[name] + `, greatest(` + sum(`NOT `+sessionWhole) + `, 1))::INT8`
		return `least(x.` + counter + `, CASE WHEN NOT ` + sessionWhole + ` THEN ` + share + ` END) AS ` + name
	}
	f.from = `(SELECT account, subscription, region, nas, session_id, started_at, last_seen, cause,
		` + counted("download", "bytes_out") + `, ` + counted("upload", "bytes_in") + `
		FROM ` + f.from + ` WHERE ` + f.where + `) AS x`
	f = f.with(columns{"download": `x.download`, "upload": `x.upload`, "subscription": `x.subscription`})
	return f.with(columns{"region": `x.region`, "sessions": oneIf(projection.IsConnection), "online": only(projection.IsConnection, f.columns["online"])})
}

func importedSessions() fact {
	f := sessionsIn(`branch_usage AS x`).with(columns{"source": importedSource, "branch": `x.branch`})
	f.imported = true
	return f
}

func trafficMeasures() []measure {
	return []measure{sumOf("traffic", web.Mark("Traffic"), bytesKind, `download + upload`),
		total("download", web.Mark("Downloaded"), bytesKind), total("upload", web.Mark("Uploaded"), bytesKind)}
}

func trafficReport() definition {
	var facts []fact
	for _, f := range []fact{sessionFacts(), importedSessions()} {
		// A session has a row for its start, with its counters, and one for its end.
		f.from += ` CROSS JOIN (VALUES (1), (-1)) AS e (delta)`
		delta := `e.delta * ` + f.columns["sessions"]
		for _, name := range []string{"sessions", "download", "upload"} {
			f.columns[name] = only(`e.delta = 1`, f.columns[name])
		}
		facts = append(facts, f.with(columns{"delta": delta,
			"instant": `CASE WHEN e.delta = 1 THEN ` + sessionFirst + ` ELSE greatest(x.started_at, ` + sessionLast + `) END`}))
	}
	return definition{name: "traffic", title: web.Mark("Traffic and peak sessions"),
		text: web.Mark("The sessions of the period, their traffic, and the most that were open at once. " +
			"Traffic counts on the day it was used. An open session counts up to its last usage record."),
		dimensions: "region nas branch", by: "region nas", per: "instant", facts: facts,
		measures: append(trafficMeasures(), total("sessions", web.Mark("Sessions"), countKind),
			measure{name: "peak_sessions", title: web.Mark("Peak sessions"), kind: countKind, sql: `max(level)`}),
	}
}

func topUsersReport() definition {
	return definition{name: "top-users", title: web.Mark("Top users"),
		text:       web.Mark("Traffic and time online, on the day they were used. The plan is the service's present one."),
		dimensions: "region branch offering day month", by: "customer", top: 100, facts: []fact{trafficFacts(), importedSessions()},
		measures: append(trafficMeasures(), total("online", web.Mark("Time online"), secondsKind)),
	}
}

// dropCauses are the values of Acct-Terminate-Cause (RFC 2866, 5.10) that nobody intended: Lost Carrier, Lost Service,
// Port Error, NAS Error, NAS Reboot and Service Unavailable.
const dropCauses = `2, 3, 8, 9, 11, 15`

func qualityReport() definition {
	const speed, offering = `coalesce((@speeds ->> s.offering)::DECIMAL, 0)`, `coalesce(s.offering, '')`
	f := sessionFacts()
	f.from, f.where = f.from+withSubscription, f.where+` AND `+projection.NotFlows
	f = f.with(columns{"offering": offering, "drops": oneIf(`x.last_seen < @end AND x.cause IN (` + dropCauses + `) AND ` + projection.IsConnection),
		"plan_bits": speed + ` * ` + f.columns["online"] + `::DECIMAL`, "plan_download": only(`(@speeds ->> s.offering) IS NOT NULL`, f.columns["download"])})
	refusals := fact{from: `(SELECT x.day, x.region, x.nas, x.refusals, x.subscription, s.account, ` + offering + ` AS offering
		FROM login_refusals AS x` + withSubscription + `) AS x`,
		where: inDays, columns: columns{"region": `x.region`, "nas": `x.nas`, "offering": `x.offering`, "refusals": `x.refusals`,
			"subscription": `x.subscription`}}
	return definition{name: "connection-quality", title: web.Mark("Connection quality"),
		text: web.Mark("A drop is a session that ended by a lost carrier or service, or by a fault of the " +
			"port or NAS. Refusals are sampled from the login logs, and may be too few. " +
			"Throughput is the average download rate while online, idle time included."),
		dimensions: "region nas branch offering", by: "region nas", sort: "-drops", facts: []fact{f, refusals},
		measures: []measure{
			total("sessions", web.Mark("Sessions"), countKind), total("drops", web.Mark("Drops"), countKind),
			ratio("drop_rate", web.Mark("Drop rate"), percentKind, `drops`, `sessions`), total("refusals", web.Mark("Refusals"), countKind),
			ratio("throughput", web.Mark("Throughput"), speedKind, `download * 8`, `online`),
			ratio("of_plan", web.Mark("Of the plan's speed"), percentKind, `plan_download * 8`, `plan_bits`),
		},
	}
}
