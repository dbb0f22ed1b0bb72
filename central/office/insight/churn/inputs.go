package churn

import (
	"math"

	"meridian/central/office/platform/projection"
	"meridian/internal/web"
)

// lookBack is the most days before a prediction that an input reads.
const lookBack = 90

// input is one thing that the model knows of a customer.
type input struct {
	name, title string
	// source selects an account, a TIMESTAMPTZ and an INT8. They are summed by customer and day.
	source string
	// value gets the days before the prediction, so it cannot see the future. It may return NaN for "unknown".
	value func(past series, today day) float64
}

// inputs is all that the model reads. A new input needs an entry here, and its title's translations.
func inputs() []input {
	visits := ofCustomer(`portal_activity`, `x.day::TIMESTAMPTZ, 1`)
	return []input{
		{"days_since_payment", web.Mark("Days since the last payment"), payments, daysSince},
		{"payments", web.Mark("Payments in 90 days"), payments, sumOf(lookBack)},
		{"payment_problems", web.Mark("Stops and reminders for non-payment in 90 days"), `SELECT a.id, e.at, 1 FROM published.accounts AS a
			JOIN events AS e ON e.customer = a.customer AND e.account = a.id WHERE e.kind IN ('service.suspended', 'collection.step')`, sumOf(lookBack)},
		{"traffic_trend", web.Mark("Traffic in % of earlier months"), traffic, trend},
		{"traffic", web.Mark("Gigabytes in 30 days"), traffic, func(past series, today day) float64 { return past.sum(today-30) / 1e9 }},
		{"days_since_online", web.Mark("Days since last online"), traffic, daysSince},
		{"refusals", web.Mark("Refused logins in 30 days"), `SELECT s.account, r.day::TIMESTAMPTZ, r.refusals FROM published.subscriptions AS s
			JOIN login_refusals AS r ON r.subscription = s.id`, sumOf(30)},
		// Acct-Terminate-Cause (RFC 2866): Lost-Carrier, Lost-Service, Port-Error, NAS-Error, NAS-Reboot, Service-Unavailable.
		{"drops", web.Mark("Dropped connections in 30 days"), `SELECT s.account, n.last_seen, 1 FROM published.subscriptions AS s
			JOIN network_sessions AS n ON n.subscription = s.id WHERE n.cause IN (2, 3, 8, 9, 11, 15) AND ` + projection.IsConnection, sumOf(30)},
		// A ticket's row changes later, so a breach and a rating count from their own time.
		{"tickets", web.Mark("Tickets in 90 days"), ofCustomer(`tickets`, `x.created_at, 1`), sumOf(lookBack)},
		{"sla_breaches", web.Mark("Missed SLA targets in 90 days"), ofCustomer(`events`, `x.at, 1`) + ` AND x.kind = 'ticket.sla_breached'`, sumOf(lookBack)},
		{"bad_ratings", web.Mark("Support rated 1 or 2 in 90 days"), ofCustomer(`tickets`, `x.rated_at, 1`) + ` AND x.rating IN (1, 2)`, sumOf(lookBack)},
		{"self_care_days", web.Mark("Days with a self-care visit in 30 days"), visits, sumOf(30)},
		{"days_since_self_care", web.Mark("Days since the last self-care visit"), visits, daysSince},
	}
}

// ofCustomer is a source from a table by customer. It names one of their accounts, so that each row counts once.
func ofCustomer(table, columns string) string {
	return `SELECT a.id, ` + columns + ` FROM published.accounts AS a JOIN ` + table + ` AS x ON x.customer = a.customer
		WHERE a.id = (SELECT min(b.id) FROM published.accounts AS b WHERE b.customer = a.customer)`
}

// The sources that show since when a customer has records. Each includes the history of migrated branches.
const (
	payments = `SELECT account, to_timestamp(at_us::FLOAT8 * 0.000001), 1 FROM published.payments WHERE key NOT LIKE 'opening/%'
		UNION ALL SELECT account, at, 1 FROM branch_history WHERE side = 'payment' AND amount > 0 AND kind NOT IN ('bonus', 'adjustment', 'transfer')`
	charges = `SELECT account, first_at, 1 FROM daily_charges WHERE kind IN ('fee', 'usage') AND amount > 0
		UNION ALL SELECT account, at, 1 FROM branch_history WHERE side = 'charge' AND amount > 0`
	traffic = `SELECT s.account, d.day::TIMESTAMPTZ, d.bytes_in + d.bytes_out FROM published.subscriptions AS s JOIN daily_traffic AS d ON d.subscription = s.id
		UNION ALL SELECT account, coalesce(stopped_at, started_at), up_bytes + down_bytes FROM branch_sessions`
)

func sumOf(days day) func(series, day) float64 {
	return func(past series, today day) float64 { return past.sum(today - days) }
}

func daysSince(past series, today day) float64 {
	if len(past) == 0 {
		return lookBack
	}
	return float64(today - past[len(past)-1].day)
}

func trend(past series, today day) float64 {
	before := past.between(today-lookBack, today-30).sum(0)
	if before <= 0 {
		return math.NaN()
	}
	return min(100*past.sum(today-30)/(before/2), 1000)
}
