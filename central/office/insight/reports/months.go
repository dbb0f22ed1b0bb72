package reports

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/platform/projection/rollup"
	"meridian/central/office/support/outages/impact"
)

// The monthly rows, in rollup_months, are the reports' own facts summed by service, plan and month. The views
// analytics.service_months and analytics.plan_months publish them. rollup_month_totals counts the customers whose rows
// of a month add up to the same numbers.

// storedPart names numbers of the monthly rows that reports read. Each change of their source notes the account.
type storedPart string

const (
	counts storedPart = `opening, closing, served, former, came_back, from_file, ` +
		`opening_price, closing_price, opening_off, closing_off, unpaid`
	deferrals storedPart = monthend.Deferred + `, ` + deferredFees + `, ` + deferredImported
)

// Columns of the two tables.
const (
	monthKey   = `account, month, subscription, offering, region, currency`
	monthFacts = `last_offering, since, left_on, reason`
	// refreshedNumbers can change without a note of the account. See refreshMonths.
	refreshedNumbers = `charged, revenue, imported, download, upload, unpaid_days, tickets, lost`

	monthNumbers = string(counts) + `, ` + string(deferrals) + `, ` + refreshedNumbers
	monthColumns = monthKey + `, customer, branch, ` + monthFacts + `, edition, ` + monthNumbers
	totalColumns = `month, region, branch, currency, customer, ` + string(counts)
)

func namesIn(columns string) []string { return strings.Split(columns, ", ") }

const inScope = `account = ANY(@scope)`

// narrowScopes are the queries that facts pass to among, by the names of the parameters that replace them within a scope.
// With a subquery the planner would expect one row, and compare the accounts in pairs. Most lists are also empty, and so
// cost no planning.
func narrowScopes() map[string]string {
	return map[string]string{
		"arrived_accounts": accountsOf(arrivals()), "moved_accounts": movedAccounts, "reduced_accounts": reducedOrUnpaid,
	}
}

// scoped keeps a fact to the accounts of plan.scope, and tells their customers apart.
func (f fact) scoped() fact {
	if !strings.Contains(f.from, allAccounts) {
		f = f.and(`x.` + inScope)
	}
	for name, accounts := range narrowScopes() {
		f.from = strings.ReplaceAll(f.from, among(accounts), `account = ANY(@`+name+`)`)
	}
	f.from, f.rolled, f.daily, f.running = strings.ReplaceAll(f.from, allAccounts, inScope), nil, nil, false
	return f.with(columns{"weight": `1`, "account": `x.account`})
}

// addNarrowScopes adds the parameters of narrowScopes that the plan's facts use.
func (p *plan) addNarrowScopes(ctx context.Context, tx store.Tx, known parameters) error {
	for name, accounts := range narrowScopes() {
		if !slices.ContainsFunc(p.facts, func(f fact) bool { return strings.Contains(f.from, `@`+name) }) {
			continue
		}
		if err := known.addUnbilledAccounts(ctx, tx, accounts, inScope); err != nil {
			return err
		}
		accounts = strings.ReplaceAll(accounts, allAccounts, inScope)
		sql, args := known.bind(`SELECT DISTINCT account FROM (` + accounts + `) AS a`)
		found, err := db.Values[string](ctx, tx, "narrow the scope of a fact", sql, args...)
		if err != nil {
			return err
		}
		known[name] = texts(found)
	}
	return nil
}

// unnamed stands for the month's last plan of a service, or for the oldest service of an account.
const unnamed = `'*'`

// experienceFacts are the traffic, unpaid days, tickets and lost time.
func experienceFacts() []fact {
	const unpaidUntil = `least(u.ended, u.left_at, x.ended, m.closes, @as_of_us)`
	unpaid := fact{where: `greatest(u.began, m.opens) < ` + unpaidUntil,
		from: lifetimes(allAccounts) + ` AS x JOIN published.unpaid_spells AS u
			ON u.account = x.account AND u.subscription = x.id` + withParts,
		columns: columns{"month": `m.name`, "region": `x.home`, "subscription": `x.id`,
			"unpaid_days": dayOfMicros(unpaidUntil) + ` - ` + dayOfMicros(`greatest(u.began, m.opens)`)}}
	seconds := `div(least(x.ended * 1000000, m.closes) - greatest(x.began * 1000000, m.opens), 1000000)`
	lost := fact{from: impact.Downtime(`@start`, `@end`) + ` AS x` + withParts, where: seconds + ` > 0`,
		columns: columns{"month": `m.name`, "subscription": `x.subscription`, "lost": seconds}}
	tickets := ticketFacts(`x.created_at`, columns{"subscription": unnamed, "tickets": `1`})
	tickets.from = `(SELECT x.customer, x.created_at, coalesce(nullif(x.account, ''), o.account) AS account
		FROM ` + tickets.from + ` JOIN (SELECT DISTINCT ON (customer) customer, id AS account FROM published.accounts
			WHERE id = ANY(@scope) ORDER BY customer, created_at, id) AS o ON o.customer = x.customer) AS x`
	sessions := importedSessions().with(columns{"subscription": unnamed})
	sessions.where = inTimes(`x.started_at`)
	sessions = sessions.with(columns{"download": `x.bytes_out`, "upload": `x.bytes_in`})
	all := []fact{trafficFacts(), sessions, unpaid, lost, tickets}
	return db.Column(all, func(f fact) fact { return f.with(columns{"offering": unnamed}) })
}

// monthsPlan has all facts of the monthly rows. The empty account stands for hotspot cards.
func monthsPlan(months period, accounts []string) *plan {
	facts := slices.Concat(recurringReport().facts, earningFacts(), experienceFacts(), []fact{allServices(), cardRevenue()})
	return &plan{period: months, scope: accounts, keys: namesIn(monthKey),
		definition: definition{name: recurringName, facts: db.Column(facts, fact.scoped)}}
}

// selectMonths computes the rows of a monthsPlan. Its joins are FULL so that the planner, which expects few rows,
// cannot compare them in pairs.
func (p *plan) selectMonths() string {
	numbers := namesIn(monthNumbers)
	facts := db.Column(p.facts, func(f fact) string { return p.selectFact(f, numbers) })
	ends := `(SELECT subscription, ended, reason FROM ` + strings.ReplaceAll(leavings(), allAccounts, inScope) + ` AS l
		UNION ALL SELECT subscription, ended, '' FROM published.former_services WHERE ` + inScope + `)`
	return `WITH served AS (SELECT DISTINCT ON (x.subscription, m.name) x.account, x.subscription, m.name AS month,
				x.offering, x.home, x.since
			FROM (SELECT account, subscription, offering, home, began, ended,
					min(began) OVER (PARTITION BY subscription) AS since
				FROM ` + serviceRows(inScope) + ` AS r) AS x` + withParts + `
			WHERE x.began < m.closes AND x.ended >= m.opens ORDER BY x.subscription, m.name, x.began DESC, x.ended DESC),
		named AS (SELECT subscription AS name, account, month, subscription, offering, home, since FROM served
			UNION ALL (SELECT DISTINCT ON (account, month) ` + unnamed + `::TEXT, account, month, subscription, offering,
				home, since FROM served ORDER BY account, month, offering <> ALL(@access_plans), since, subscription)),
		gone AS (SELECT DISTINCT ON (x.subscription, m.name) x.subscription, m.name AS month, x.ended, x.reason
			FROM ` + ends + ` AS x` + withParts + `
			WHERE x.ended >= m.opens AND x.ended < m.closes ORDER BY x.subscription, m.name, x.ended DESC)
		SELECT f.account, (f.month || '-01')::DATE AS month,
			coalesce(n.subscription, nullif(f.subscription, ` + unnamed + `), '') AS subscription,
			coalesce(nullif(f.offering, ` + unnamed + `), n.offering, '') AS offering,
			coalesce(CASE WHEN f.offering = ` + unnamed + ` THEN n.home END, f.region) AS region, f.currency,
			coalesce(a.customer, '') AS customer, coalesce(b.branch, '') AS branch, max(n.offering) AS last_offering,
			` + dayOfMicros(`nullif(max(n.since), 0)`) + ` AS since, ` + dayOfMicros(`max(g.ended)`) + ` AS left_on,
			nullif(max(g.reason), '') AS reason, @edition AS edition,
			` + list(each(numbers, `sum(f.%[1]s)::INT8 AS %[1]s`)) + `
		FROM (` + strings.Join(facts, ` UNION ALL `) + `) AS f
			FULL JOIN named AS n ON n.account = f.account AND n.name = f.subscription AND n.month = f.month
			FULL JOIN gone AS g ON g.subscription = f.subscription AND g.month = f.month
			LEFT JOIN published.accounts AS a ON a.id = f.account AND a.id = ANY(@scope)
			LEFT JOIN branch_accounts AS b ON b.account = f.account AND b.` + inScope + `
		GROUP BY 1, 2, 3, 4, 5, 6, 7, 8 HAVING ` + strings.Join(each(numbers, `sum(f.%s) <> 0`), ` OR `)
}

// freshAndStored is a subquery with the rows of a monthsPlan, with the sign 1, and those that are stored, with -1.
func (p *plan) freshAndStored() string {
	return `(SELECT ` + monthColumns + `, 1 AS sign FROM (` + p.selectMonths() + `) AS r
		UNION ALL SELECT ` + monthColumns + `, -1 FROM rollup_months WHERE ` + inScope + ` AND month >= @since)`
}

// selectTotals counts the stored rows that meet a condition, which must take all or none of a customer's month.
// Only customers of several regions, branches or currencies keep their id.
func selectTotals(condition, sign string) string {
	sums := list(each(namesIn(string(counts)), `sum(%[1]s)::INT8 AS %[1]s`))
	return `SELECT ` + totalColumns + `, ` + sign + ` * count(*) AS weight
		FROM (SELECT month, region, branch, currency, ` + sums + `,
				CASE WHEN count(*) OVER (PARTITION BY r.customer, month) > 1 THEN r.customer ELSE '' END AS customer
			FROM rollup_months AS r WHERE served > 0 AND ` + condition + `
			GROUP BY r.customer, month, region, branch, currency) AS c GROUP BY ` + totalColumns
}

func (p *plan) reads(part storedPart) bool {
	return slices.ContainsFunc(p.facts, func(f fact) bool { return f.stored == part })
}

// useMonths replaces the facts that the monthly rows have. Accounts that have changed are read from the source.
func (p *plan) useMonths(ctx context.Context, tx store.Tx, state rollup.State, known parameters) error {
	kept := parseMonthSettings(state.Settings())
	covered := !p.period.first.Before(kept.First)
	helps := p.byService && p.period.wholeMonths() && covered
	if p.name == listPriceName { // no fee is older than the first month, unless that is the oldest that is kept
		helps = covered || kept.First.After(kept.oldest())
	}
	if !helps || p.period.first.After(kept.Last) {
		return nil
	}
	changed, err := db.Values[string](ctx, tx, "list changed accounts", `SELECT
		CASE WHEN topic = $1::TEXT THEN substr(key, 9) ELSE key END FROM `+corerows.Changes+` AS c
		WHERE topic = $1::TEXT AND key < $2 OR topic IN ($3, $4) LIMIT $5`, corerows.MonthsChanged,
		monthOf(p.period.last()).AddDate(0, 1, 0).Format(monthLayout),
		corerows.ServicesChanged, corerows.SellerChanged, maxChanged+1)
	if err != nil {
		return err
	}
	if len(changed) > maxChanged {
		return nil
	}
	if changed, err = ofSameCustomers(ctx, tx, changed); err != nil {
		return err
	}
	p.changed, known["scope"] = append([]string{}, changed...), texts(changed)
	if !p.period.wholeMonths() {
		return nil
	}
	p.scope = changed
	if p.name == listPriceName {
		p.replace(deferrals, storedOwnDeferrals())
		return nil
	}
	p.replace(deferrals, storedRows(deferrals).and(`x.`+monthend.Deferred+` <> 0`))
	switch {
	case p.period.days() > 31 && !p.uses("month"): // a customer must be followed across months
	case p.needsCustomers() || p.uses("offering") && p.name == recurringName:
		p.replace(counts, storedRows(counts).and(`x.served > 0`))
	case !p.uses("offering"):
		p.replace(counts, storedTotals())
	}
	return p.addNarrowScopes(ctx, tx, known)
}

func (p *plan) replace(part storedPart, stored fact) {
	if !p.reads(part) {
		return
	}
	facts := []fact{stored}
	for _, f := range p.facts {
		if f.stored != part {
			facts = append(facts, f)
		} else if len(p.scope) > 0 {
			facts = append(facts, f.scoped())
		}
	}
	p.facts = facts
}

const inMonths = `month BETWEEN @from AND @through`

func storedRows(part storedPart) fact {
	f := fact{from: `rollup_months AS x`, where: `x.` + inMonths + ` AND x.account <> ALL(@scope)`,
		columns: columns{"month": `substr(x.month::TEXT, 1, 7)`}}
	for _, name := range namesIn(`region, branch, currency, customer, offering, subscription, ` + string(part)) {
		f.columns[name] = `x.` + name
	}
	return f
}

func storedTotals() fact {
	f := storedRows(counts).with(columns{"weight": `x.weight`})
	f.from = `(SELECT ` + totalColumns + `, weight FROM rollup_month_totals WHERE ` + inMonths + `
		UNION ALL ` + selectTotals(inScope+` AND `+inMonths, `-1`) + `) AS x`
	f.where, f.services = `TRUE`, true
	return f
}

// ofSameCustomers adds the other accounts of the same customers.
func ofSameCustomers(ctx context.Context, tx store.Tx, accounts []string) ([]string, error) {
	return db.Values[string](ctx, tx, "read customers' accounts", `SELECT id FROM published.accounts
		WHERE customer = ANY(ARRAY(SELECT customer FROM published.accounts WHERE id = ANY($1::TEXT[])))
		UNION SELECT unnest($1::TEXT[])`, accounts)
}
