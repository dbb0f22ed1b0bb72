package reports

import (
	"slices"
	"strings"
)

// A scope is a condition on a column account. fact.scoped finds allAccounts by its text.
const (
	allAccounts     = `account IS NOT NULL`
	changedAccounts = `account = ANY(@accounts)`
)

func microsOf(instant string) string { return unixOf(instant) + ` * 1000000` }

// planChanges has each change of plan, with the plan before it and the time of the change before it.
func planChanges(scope string) string {
	return `(SELECT subscription, account, region, done_at, offering, coalesce(old_at, 0) AS old_at, coalesce(old_offering, ` +
		fromEvent(`e.data::JSONB ->> 'offering'`, `o.account`, `'subscription.created:' || o.subscription`) + `) AS old_offering
		FROM (SELECT subscription, account, region, done_at, body::JSONB ->> 'offering' AS offering,
				lag(body::JSONB ->> 'offering') OVER w AS old_offering, lag(done_at) OVER w AS old_at
			FROM published.orders WHERE action = 'change_offering' AND status = 'executed' AND ` + scope + `
			WINDOW w AS (PARTITION BY subscription ORDER BY done_at, placed_at)) AS o)`
}

// lifetimes has when each subscription began and ended, in Unix microseconds. A migrated one began in its old system.
// If nothing says when, it began at 0, so that it is in no period's additions. One from a subscriber file began with its import.
func lifetimes(scope string) string {
	return `(SELECT s.id, s.account, s.home, s.offering, s.created_at, s.referred_by, CASE
		WHEN s.since > 0 THEN s.since * 1000000 WHEN s.cut_over = 0 THEN s.created_at
			ELSE coalesce((SELECT ` + microsOf(`m.began`) + ` FROM branch_lifetimes AS m WHERE m.account = s.account),
				(SELECT 0::INT8 FROM branch_accounts AS b WHERE b.account = s.account), s.created_at) END AS began,
		coalesce(t.done_at, nullif(s.closed_at, 0), CASE WHEN s.terminated THEN s.created_at ELSE ` + forever + ` END) AS ended
	FROM published.subscriptions AS s LEFT JOIN (SELECT subscription,
			min(least(done_at, ` + microsOf(`past.as_of`) + `)) AS done_at
		FROM published.orders LEFT JOIN published.backdated_ends AS past USING (subscription)
		WHERE action = 'terminate' AND status = 'executed' AND ` + scope + ` GROUP BY subscription) AS t ON t.subscription = s.id
	WHERE ` + scope + ` AND NOT EXISTS (SELECT 1 FROM branch_accounts AS r WHERE r.account = s.account AND r.rolled_back))`
}

// lapses has the times for which prepaid services counted as left, because they were unpaid for too long.
func lapses(scope string) string {
	return `(SELECT account, subscription, left_at, coalesce(ended, ` + forever + `) AS back_at
		FROM published.unpaid_spells WHERE left_at IS NOT NULL AND ` + scope + `)`
}

// serviceRows has a row for each time that a subscription has spent on one plan without leaving, and one for each
// service that ended in a branch's old system.
func serviceRows(scope string) string {
	plans := `(SELECT subscription, old_offering AS offering, old_at AS began, done_at AS ended
			FROM ` + planChanges(scope) + ` AS c
		UNION ALL SELECT subscription, NULL::TEXT, max(done_at), NULL::INT8 FROM published.orders
			WHERE action = 'change_offering' AND status = 'executed' AND ` + scope + ` GROUP BY subscription)`
	stays := `(SELECT subscription, lag(back_at) OVER (PARTITION BY subscription ORDER BY left_at) AS began,
			left_at AS ended FROM ` + lapses(scope) + ` AS u
		UNION ALL SELECT subscription, max(back_at), NULL::INT8 FROM ` + lapses(scope) + ` AS u GROUP BY subscription)`
	const ended = `least(l.ended, h.ended, u.ended)`
	return `(SELECT l.account, l.home, coalesce(h.offering, l.offering) AS offering,
			greatest(l.created_at, h.began) AS taken, greatest(l.began, h.began, u.began) AS began, ` + ended + ` AS ended,
			FALSE AS imported, l.id AS subscription
		FROM ` + lifetimes(scope) + ` AS l LEFT JOIN ` + plans + ` AS h ON h.subscription = l.id
			LEFT JOIN ` + stays + ` AS u ON u.subscription = l.id
		WHERE (greatest(h.began, u.began) >= ` + ended + `) IS NOT TRUE
		UNION ALL SELECT account, home, offering, 0::INT8, began, ended, TRUE, subscription
		FROM published.former_services WHERE ` + scope + `)`
}

// leavings has each time that a subscription has left. One that is terminated after it lapsed leaves only once.
func leavings() string {
	const same = `u.account = l.account AND u.subscription = l.id AND u.left_at <= l.ended`
	return `(SELECT l.account, l.id AS subscription, l.home, l.offering, l.ended, coalesce(t.reason, '') AS reason
		FROM ` + lifetimes(allAccounts) + ` AS l LEFT JOIN terminated_services AS t ON t.subscription = l.id
		WHERE l.id IN (SELECT id FROM published.subscriptions WHERE terminated AND ` + allAccounts + `
			UNION SELECT subscription FROM published.orders
			WHERE action = 'terminate' AND status = 'executed' AND ` + allAccounts + `)
		AND NOT EXISTS (SELECT 1 FROM ` + lapses(allAccounts) + ` AS u
			WHERE ` + same + ` AND u.back_at >= l.ended)
		UNION ALL SELECT l.account, l.id, l.home, l.offering, u.left_at, 'non_payment'
		FROM ` + lifetimes(allAccounts) + ` AS l JOIN ` + lapses(allAccounts) + ` AS u ON ` + same + `)`
}

// returns has the services that came back after a lapse within the period.
func returns() string {
	return `(SELECT account, subscription, back_at AS at, 1 AS came_back FROM ` + lapses(allAccounts) + ` AS u
		WHERE ` + inMicros(`back_at`) + `)`
}

// arrivals adds those that came from a subscriber file.
func arrivals() string {
	return `(` + returns() + ` UNION ALL SELECT account, subscription, at, 0 FROM published.file_imports
		WHERE ` + inMicros(`at`) + ` AND ` + allAccounts + `)`
}

func accountsOf(rows string) string { return `SELECT account FROM ` + rows + ` AS n` }

// among is the scope of the accounts that a query selects.
func among(accounts string) string { return allAccounts + ` AND account IN (` + accounts + `)` }

// ofService gives the dimensions of a row of serviceRows.
func ofService() columns {
	return columns{"region": `x.home`, "offering": `x.offering`, "subscription": `x.subscription`}
}

// arrivalFacts goes with serviceFacts, whose roll-up tells by itself which rows came from a file.
func arrivalFacts() fact {
	of := func(rows string) fact {
		return fact{stored: counts, where: `TRUE`, columns: ofService(),
			from: serviceRows(among(accountsOf(rows))) + ` AS x
				JOIN ` + rows + ` AS n ON n.subscription = x.subscription AND n.at = x.began`,
		}.with(columns{"day": dayOfMicros(`n.at`), "came_back": `n.came_back`, "from_file": `1 - n.came_back`})
	}
	f := of(arrivals())
	f.rolled = func(func(string) string) fact { return of(returns()) }
	return f
}

// Whether a row of serviceFacts was in force when the period began, and when it ended.
const (
	atOpening = `x.began < @start_us`
	atClosing = `x.ended >= @end_us`
)

// serviceFacts has the rows of serviceRows that touch the period. more is joined to them, and change may alter the fact.
func serviceFacts(more string, change func(fact) fact) fact {
	f := change(fact{services: true, stored: counts, opened: atOpening, columns: ofService(),
		from: serviceRows(allAccounts) + ` AS x` + more, where: `x.began < @end_us AND x.ended >= @start_us`,
	}.with(columns{
		"opening": oneIf(atOpening), "closing": oneIf(atClosing), "served": `1`, "former": oneIf(`x.imported`),
	}))
	rolled := f.with(columns{"customer": `x.customer`, "branch": `x.branch`, "currency": `x.currency`, "weight": `x.weight`,
		"from_file": oneIf(`x.from_file AND NOT ` + f.opened)})
	f.rolled = func(rows func(string) string) fact {
		rolled.from = rows(`@start_us`) + ` AS x` + more
		return rolled
	}
	return f
}

func allServices() fact { return serviceFacts("", func(f fact) fact { return f }) }

// byMonth repeats the rows of serviceFacts for each month of the period, which then takes the period's place.
func (f fact) byMonth() fact {
	inMonth := strings.NewReplacer(`@start_us`, `m.opens`, `@end_us`, `m.closes`).Replace
	f.from += withParts
	f.where = inMonth(f.where)
	f = f.with(columns{"month": `m.name`})
	for _, name := range []string{"opening", "closing", "from_file"} {
		f = f.with(columns{name: inMonth(f.columns[name])})
	}
	return f
}

func (p *plan) uses(dimension string) bool {
	return slices.Contains(p.keys, dimension) || p.filters[dimension] != nil
}

// months returns the parts of a period in each month that has begun.
func (s *Service) months(whole period) (parts []period) {
	for first := whole.first; first.Before(whole.end) && !monthOf(first).After(s.today()); {
		end := earlier(monthOf(first).AddDate(0, 1, 0), whole.end)
		parts, first = append(parts, period{first, end}), end
	}
	return parts
}

// parts returns the plan's period, or its months if the plan tells them apart.
func (s *Service) parts(p *plan) []period {
	if p.uses("month") {
		return s.months(p.period)
	}
	return []period{p.period}
}

// withParts repeats each row for the parts m of the period.
const withParts = ` CROSS JOIN unnest(@months, @month_starts, @month_ends) AS m (name, opens, closes)`

// addParts adds the parameters of withParts.
func (s *Service) addParts(to parameters, p *plan) {
	var names []string
	starts, ends := []int64{}, []int64{}
	for _, m := range s.parts(p) {
		names = append(names, m.month())
		starts, ends = append(starts, s.midnight(m.first).UnixMicro()), append(ends, s.midnight(m.end).UnixMicro())
	}
	to["months"], to["month_starts"], to["month_ends"] = texts(names), parameter{"INT8[]", starts}, parameter{"INT8[]", ends}
}

// withSharer joins what gives sharer. It groups the rows of serviceFacts that are of one customer, and is empty if the row
// is the customer's only one.
const (
	withSharer = ` LEFT JOIN (SELECT id, customer FROM published.accounts WHERE customer IN (SELECT customer
		FROM published.accounts GROUP BY customer HAVING count(*) > 1))
			AS several ON several.id = x.account
		LEFT JOIN (SELECT account FROM published.subscriptions GROUP BY account HAVING count(*) > 1
			UNION SELECT account FROM published.former_services
			UNION SELECT account FROM published.unpaid_spells WHERE left_at >= @start_us
			UNION SELECT account FROM published.orders WHERE action = 'change_offering' AND status = 'executed'
			AND done_at >= @start_us) AS busy ON busy.account = x.account`
	sharer = `coalesce('c' || several.customer, 'a' || busy.account, '')`
)
