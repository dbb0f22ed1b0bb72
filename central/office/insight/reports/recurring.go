package reports

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const recurringName = "recurring-revenue"

// recurringReport sums list prices at both ends of the period, and what discounts and pauses take off them.
func recurringReport() definition {
	const before, after = `(opening_price - opening_off)`, `(closing_price - closing_off)`
	const joined, stayed = `opening_price = 0 AND from_file = 0`, `opening_price > 0 AND closing_price > 0`
	moved := func(name, title, condition string) measure {
		return sumOf(name, title, moneyKind, only(condition, after+` - `+before))
	}
	return definition{name: recurringName, title: web.Mark("Monthly recurring revenue"),
		text: web.Mark("The recurring fees of all services for one month, after discounts and without tax. " +
			"Paused services bring nothing, and unpaid ones count until they count as left. " +
			"The movements lead from the start to the end."),
		dimensions: "region branch offering month", by: "region", sort: "-closing", per: "customer", byService: true,
		facts: append(formerFeeFacts(), serviceFacts(withFees("fee"), ownListPrices), reductionFacts(), arrivalFacts()),
		users: reducedAccounts + ` UNION ALL ` + accountsOf(returns()),
		measures: []measure{
			sumOf("opening", web.Mark("At the start"), moneyKind, before),
			moved("new", web.Mark("New"), joined),
			moved("expansion", web.Mark("Expansion"), stayed+` AND `+after+` > `+before),
			moved("contraction", web.Mark("Contraction"), stayed+` AND `+after+` < `+before),
			moved("churn", web.Mark("Churn"), `closing_price = 0`),
			sumOf("closing", web.Mark("At the end"), moneyKind, after),
			sumOf("discounts", web.Mark("Discounts and pauses at the end"), moneyKind, `closing_off`),
			total("unpaid", web.Mark("Unpaid at the end"), moneyKind),
			moved("imported", web.Mark("Imported from a file"), `opening_price = 0 AND from_file > 0`),
			moved("returned", web.Mark("Of the new: returned"), joined+` AND came_back > 0`),
		},
	}
}

// Whether a service x was in force when the period of a fee p began, when it ended, and at any time in it.
const (
	whenOpened = `x.began < p.opens`
	whenClosed = `x.ended >= p.closes`
	inPeriod   = `x.began < p.closes AND x.ended >= p.opens`
)

// atPrices makes the fact's rows count with these amounts at both ends of each period p.
func (f fact) atPrices(opening, closing string) fact {
	f.where, f.opened = inPeriod, whenOpened
	f.columns, f.stored = ofService(), counts
	return f.with(columns{
		"month": `p.name`, "opening_price": only(whenOpened, opening), "closing_price": only(whenClosed, closing),
	})
}

func ownListPrices(f fact) fact { return f.atPrices(`p.opening`, `p.closing`).and(`NOT x.imported`) }

// formerFeeFacts are the services that ended before a takeover, at their old price, or else at that of their plan.
func formerFeeFacts() []fact {
	const rows = `(SELECT f.account, f.subscription, f.home, f.offering, f.began, f.ended, 0::INT8 AS taken,
			f.monthly AS amount, o.currency, 'fee'::TEXT AS kind, ''::TEXT AS invoice
		FROM published.former_services AS f JOIN published.accounts AS o ON o.id = f.account
		WHERE f.ended >= @start_us AND ` + allAccounts + ` OFFSET 0)`
	parts := strings.Replace(withParts, ` AS m `, ` AS p `, 1)
	priced := fact{from: withImportedTax(rows, `x.home`, dayOfMicros(`x.ended`)) + parts}
	listed := fact{from: rows + ` AS x` + withFees("fee")}
	return []fact{
		priced.atPrices(netAmount(), netAmount()).and(`x.amount > 0`),
		listed.atPrices(`p.opening`, `p.closing`).and(`x.amount = 0 AND NOT EXISTS (SELECT 1
			FROM published.imported_discounts AS free WHERE free.account = x.account AND free.subscription = x.subscription)`),
	}
}

const (
	// discountDays is how long the discount of a fee counts if no other fee follows. It covers a yearly fee.
	discountDays   = `400`
	discountMicros = discountDays + ` * 86400000000`

	movedAccounts   = `SELECT account FROM unnest(@unbilled_accounts) AS moved (account) WHERE ` + allAccounts
	reducedAccounts = `SELECT account FROM ` + projection.DiscountedDays + ` AS d
			WHERE day >= least(@from, @as_of) - ` + discountDays + ` AND day <= @through + 1 AND ` + allAccounts + `
		UNION ALL SELECT account FROM published.imported_discounts WHERE ` + allAccounts + `
		UNION ALL SELECT account FROM published.holiday_pauses
			WHERE began < @end_us AND coalesce(ended, @end_us) >= @start_us AND ` + allAccounts + `
		UNION ALL ` + movedAccounts
	unpaidAccounts = `SELECT account FROM published.unpaid_spells
		WHERE began < @end_us AND coalesce(left_at, ended, @end_us) >= @start_us AND ` + allAccounts
	reducedOrUnpaid = reducedAccounts + ` UNION ALL ` + unpaidAccounts
)

// addUnbilledAccounts adds the parameter of movedAccounts, if a text uses it: the accounts whose rows of unbilledMoves
// may cover the start or the end of a part of the period. Most moves are billed at once, and cover neither.
func (known parameters) addUnbilledAccounts(ctx context.Context, tx store.Tx, text, scope string) error {
	const name = "unbilled_accounts"
	if _, found := known[name]; found || !strings.Contains(text, `@`+name) {
		return nil
	}
	moves := `(SELECT o.account, o.subscription, o.body::JSONB ->> 'offering' AS offering, o.done_at
		FROM (SELECT subscription, done_at FROM published.operator_changes
			WHERE done_at >= @start_us - ` + discountMicros + ` AND done_at < @end_us AND ` + scope + `) AS m
		JOIN published.orders AS o ON o.subscription = m.subscription AND o.done_at = m.done_at
		WHERE o.action = 'change_offering' AND o.status = 'executed')`
	sql, args := known.bind(`SELECT DISTINCT account
		FROM (SELECT account, done_at, ` + firstFeeAfter(`r.done_at`) + ` AS billed FROM ` + moves + ` AS r OFFSET 0) AS u
		JOIN unnest(@month_starts || @month_ends) AS e (at) ON done_at < e.at AND e.at <= coalesce(billed, e.at)`)
	found, err := db.Values[string](ctx, tx, "find moves that are not billed yet", sql, args...)
	known[name] = texts(found)
	return err
}

// firstFeeAfter is when the service r was first charged for its plan after a change, or NULL.
func firstFeeAfter(changed string) string {
	return `(SELECT ` + microsOf(`min(f.first_at)`) + ` FROM ` + projection.PricedFeeDays + ` AS f
		WHERE f.account = r.account AND f.subscription = r.subscription AND f.offering = r.offering
			AND f.day >= ` + dayOfMicros(changed) + ` - 1)`
}

// unbilledMoves keeps a service that the operator has moved at its old price, until the new plan's first fee shows
// what it pays. For that time it has a row that adds the old plan, and one that takes the new plan back. The changes are looked
// up by account and not joined, because the planner expects few moves and would compare all of a wave's in pairs.
func unbilledMoves() string {
	scope, firstFee := among(movedAccounts), firstFeeAfter(`c.done_at`)
	return `SELECT r.account, r.subscription, r.home, r.offering,
			CASE WHEN e.sign > 0 THEN c.old_offering ELSE r.offering END,
			CASE WHEN e.sign > 0 THEN greatest(s.created_at, c.old_at) ELSE r.taken END, r.began,
			greatest(r.began, least(r.ended, ` + firstFee + `, c.done_at + ` + discountMicros + `)), e.sign, e.sign
		FROM ` + serviceRows(scope) + ` AS r
			JOIN LATERAL ` + planChanges(`account = r.account AND subscription = r.subscription`) + ` AS c
				ON c.done_at = r.taken
			JOIN published.subscriptions AS s ON s.id = r.subscription CROSS JOIN (VALUES (1), (-1)) AS e (sign)
		WHERE r.offering = ANY(@fee_plans) AND (SELECT count(*) FROM published.operator_changes AS o
			WHERE o.account = r.account AND o.subscription = r.subscription AND o.done_at = r.taken) > 0`
}

// withLastFee joins, under a name, the price and the discount that the fee p of a service x had when it was last
// charged before an instant. It looks only if a condition holds. It finds the day first, so that only that day's
// discount is computed.
func withLastFee(name, instant, condition string) string {
	day := `least(` + dayOfMicros(instant) + `, @as_of)`
	sameFee := `c.account = x.account AND c.subscription = x.subscription AND c.offering = x.offering
		AND c.component = p.component AND c.first_at < ` + instantOf(instant)
	newest := `SELECT max(c.day) AS day FROM ` + projection.PricedFeeDays + ` AS c
		WHERE c.day > ` + day + ` - ` + discountDays + ` AND c.day <= ` + day + ` + 1 AND ` + sameFee + ` AND ` + condition
	return ` LEFT JOIN LATERAL (SELECT DISTINCT ON (c.account) c.price, c.discount
		FROM (` + newest + `) AS newest JOIN ` + projection.PricedFees + ` AS c ON c.day = newest.day
		WHERE ` + sameFee + ` ORDER BY c.account, c.first_at DESC) AS ` + name + ` ON TRUE`
}

// withOldDiscount joins the price and the discount that a service x had in the old system.
const withOldDiscount = ` LEFT JOIN published.imported_discounts AS imported
	ON imported.account = x.account AND imported.subscription = x.subscription AND imported.offering = x.offering`

// withUnpaid joins how many spells without payment a service x is in when the period of a fee p ends.
const withUnpaid = ` LEFT JOIN LATERAL (SELECT count(*) AS spells FROM published.unpaid_spells AS u
	WHERE u.account = x.account AND u.subscription = x.subscription
		AND u.began < p.closes AND coalesce(u.ended, p.closes) >= p.closes) AS arrears ON TRUE`

// withPause joins, under a name, whether a service x is paused just before an instant. An add-on is paused with the last
// of its account's other services.
func withPause(name, instant string) string {
	const ofAccount = `published.holiday_pauses AS h WHERE h.account = x.account`
	running := `h.began < ` + instant + ` AND coalesce(h.ended, ` + instant + `) >= ` + instant
	plans := `SELECT bool_and(s.id IN (SELECT h.subscription FROM ` + ofAccount + ` AND ` + running + `))
		FROM published.subscriptions AS s WHERE s.account = x.account AND s.offering <> ALL(@add_on_plans)
			AND (s.cut_over <> 0 OR s.created_at < ` + instant + `) AND (NOT s.terminated OR s.closed_at >= ` + instant + `)`
	return ` LEFT JOIN LATERAL (SELECT count(*) > 0 AS paused FROM ` + ofAccount + ` AND ` + running + `
		AND (h.subscription = x.subscription OR x.offering = ANY(@add_on_plans) AND (` + plans + `))) AS ` + name + ` ON TRUE`
}

// discountOf takes from a list price the share that discounts took from a fee of withLastFee, or else from the fee in
// the old system.
func discountOf(price, lastFee string) string {
	listed := `coalesce(` + lastFee + `.price, imported.price)`
	discount := `coalesce(` + lastFee + `.discount, imported.discount)`
	unit := minorUnit(`o.currency`)
	whole := `nullif(` + listed + `, 0)::DECIMAL * ` + unit + `::DECIMAL`
	paid := price + `::DECIMAL * (` + listed + ` - ` + discount + `)::DECIMAL`
	units := `div(2 * ` + paid + ` + ` + whole + `, 2 * ` + whole + `)::INT8`
	return `greatest(coalesce(` + price + ` - ` + units + ` * ` + unit + `, 0), 0)`
}

// reductionFacts have what the list prices leave out: discounts, pauses, unbilledMoves, and the fees that are unpaid.
func reductionFacts() fact {
	rows := `(SELECT account, subscription, home, offering AS plan, offering, taken, began, ended, 1 AS sign, 0 AS listed
		FROM ` + serviceRows(among(reducedOrUnpaid)) + ` AS r WHERE NOT imported
		UNION ALL ` + unbilledMoves() + ` OFFSET 0) AS x JOIN published.accounts AS o ON o.id = x.account`
	rows += withFees("part") + withOldDiscount + withUnpaid +
		withLastFee(`opening_fee`, `p.opens`, whenOpened) + withLastFee(`closing_fee`, `p.closes`, whenClosed)
	rows += withPause(`opening_pause`, `p.opens`) + withPause(`closing_pause`, `p.closes`)
	openingOff := `CASE WHEN opening_pause.paused THEN p.opening ELSE ` + discountOf(`p.opening`, `opening_fee`) + ` END`
	closingOff := `CASE WHEN closing_pause.paused THEN p.closing ELSE ` + discountOf(`p.closing`, `closing_fee`) + ` END`
	return fact{from: rows}.atPrices(`x.listed * p.opening`, `x.listed * p.closing`).with(columns{
		"offering":    `x.plan`,
		"opening_off": only(whenOpened, `x.sign * `+openingOff),
		"closing_off": only(whenClosed, `x.sign * `+closingOff),
		"unpaid":      only(whenClosed+` AND arrears.spells > 0`, `x.sign * (p.closing - `+closingOff+`)`),
	})
}

// fee is a monthly list price at both ends of a period, for those who took the offering from since until upto.
type fee struct {
	offering, component, month string
	since, upto, opens, closes int64
	opening, closing           int64
}

// withFees joins a table of addFeeTable as p.
func withFees(table string) string {
	names := strings.Fields(`offering component name since upto opens closes opening closing`)
	return ` JOIN unnest(` + list(each(names, `@`+table+`_%s`)) + `) AS p (` + list(names) + `)
		ON p.offering = x.offering AND x.taken >= p.since AND x.taken < p.upto`
}

func (known parameters) addFeeTable(table string, fees []fee) {
	known[table+"_offering"] = texts(db.Column(fees, func(f fee) string { return f.offering }))
	known[table+"_component"] = texts(db.Column(fees, func(f fee) string { return f.component }))
	known[table+"_name"] = texts(db.Column(fees, func(f fee) string { return f.month }))
	for i, name := range []string{"since", "upto", "opens", "closes", "opening", "closing"} {
		known[table+"_"+name] = parameter{"INT8[]", db.Column(fees, func(f fee) int64 {
			return [...]int64{f.since, f.upto, f.opens, f.closes, f.opening, f.closing}[i]
		})}
	}
}

// addFees adds the tables fee, of whole offerings, and part, of their components.
func (s *Service) addFees(to parameters, p *plan, c catalog) {
	var wholes, parts []fee
	for _, x := range s.parts(p) {
		for _, versions := range c.offerings {
			for _, f := range c.fees(versions, s.midnight(x.first), s.midnight(x.end), s.env.Now()) {
				f.month = x.month()
				if f.component == "" {
					wholes = append(wholes, f)
				} else {
					parts = append(parts, f)
				}
			}
		}
	}
	to.addFeeTable("fee", wholes)
	to.addFeeTable("part", parts)
}

// fees returns what those who took each version of an offering pay at both ends of a period.
func (c catalog) fees(versions []*tariff.Offering, start, end, now time.Time) (out []fee) {
	upto := int64(math.MaxInt64)
	for _, turn := range slices.Backward(append([]int64{0}, tariff.Turns(versions)...)) {
		o, since := tariff.OnSale(versions, turn), time.Unix(max(turn, 0), 0).UnixMicro()
		at := func(t time.Time) map[string]int64 {
			return monthlyFees(tariff.Held(versions, o.Version, max(secondBefore(t), turn)), c.tax, t)
		}
		opening, closing := at(earlier(start, now)), at(earlier(end, now))
		names := maps.Clone(opening)
		maps.Copy(names, closing)
		for name := range names {
			out = append(out, fee{offering: o.ID, component: name, since: since, upto: upto,
				opens: start.UnixMicro(), closes: end.UnixMicro(), opening: opening[name], closing: closing[name]})
		}
		upto = since
	}
	return out
}
