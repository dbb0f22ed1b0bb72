package reports

import (
	"slices"

	"meridian/central/database/db"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/insight/reports/listprice"
	"meridian/internal/web"
)

const listPriceName = "list-price-to-cash"

// step is a bar of the waterfall.
type step struct {
	measure
	sign  int  // 1 if it adds to the bars before it, -1 if it takes off, and 0 for a subtotal
	named bool // staff give it, so it can be grouped by them
}

// steps lead from the list price to cash.
func steps() []step {
	const (
		belowList = `old_versions + promotions + own_prices + personal_discounts + unexplained`
		other     = `received - reversed - paid_out - revenue - tax + write_offs + bonuses + debts - prepayments`
	)
	sum := func(name, title, value string, sign int) step {
		return step{sumOf(name, title, moneyKind, value), sign, false}
	}
	plain := func(name, title string, sign int) step { return sum(name, title, name, sign) }
	given := func(name, title string) step { return step{total(name, title, moneyKind), -1, true} }
	return []step{
		sum("list", web.Mark("At list price"), `served - `+deferredFees+` + `+belowList, 0),
		plain("old_versions", web.Mark("Old versions"), -1),
		plain("promotions", web.Mark("Promotions"), -1),
		given("own_prices", web.Mark("Own prices")),
		given("personal_discounts", web.Mark("Personal discounts")),
		given("outage_credits", web.Mark("Outage credits")),
		given("other_credits", web.Mark("Other credits")),
		plain("charges", web.Mark("One-time and other charges"), 1),
		plain("unexplained", web.Mark("Unexplained"), -1),
		sum("earned", web.Mark("Earned revenue"), earned, 0),
		plain("tax", web.Mark("Tax"), 1),
		plain(monthend.Deferred, web.Mark("Growth of deferred revenue"), 1),
		given("write_offs", web.Mark("Write-offs")),
		given("bonuses", web.Mark("Bonuses")),
		plain("debts", web.Mark("Growth of debts"), -1),
		plain("prepayments", web.Mark("Growth of prepayments"), 1),
		sum("other", web.Mark("Other movements"), other, 1),
		sum("cash", web.Mark("Net cash received"), `received - reversed - paid_out`, 0),
	}
}

const granted = "granted"

func listPriceReport() definition {
	d := definition{name: listPriceName, title: web.Mark("From list price to cash"),
		text: web.Mark("All served days and usage at list price, less what was given away, is the earned revenue. " +
			"These figures are without tax. Unexplained is what the services' timelines have and the books lack. " +
			"Granted is the whole value of what was given in the period, at the customer's prices."),
		dimensions: "region branch employee approver kind reason", by: "region",
		facts: slices.Concat(incomeSteps(), belowListFacts(), cashSteps()),
	}
	d.measures = db.Column(steps(), func(s step) measure { return s.measure })
	d.measures = append(d.measures, total(granted, web.Mark("Granted"), moneyKind))
	return d
}

// byGiver reports whether the plan tells apart who gave something, or why.
func (p *plan) byGiver() bool {
	return p.name == listPriceName && slices.ContainsFunc([]string{"employee", "approver", "kind", "reason"}, p.uses)
}

// keepGiven drops the measures and facts that nobody gives.
func (p *plan) keepGiven() {
	names := []string{granted}
	for _, s := range steps() {
		if s.named {
			names = append(names, s.name)
		}
	}
	p.measures = slices.DeleteFunc(p.measures, func(m measure) bool { return !slices.Contains(names, m.name) })
	p.facts = slices.DeleteFunc(p.facts, func(f fact) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return f.columns[name] != "" })
	})
}

// withGift joins as w the give-away of a source. A note for several accounts has a row for each, with the same names.
func withGift(source string) string {
	return ` LEFT JOIN LATERAL (SELECT min(kind) AS kind, min(author) AS author, min(approver) AS approver,
		min(reason) AS reason FROM published.giveaways WHERE source = ` + source + `) AS w ON TRUE`
}

// givenBy gives a fact the names of the give-away of a source.
func (f fact) givenBy(source string) fact {
	return f.join(withGift(source)).with(columns{
		"employee": `coalesce(w.author, '')`, "approver": `coalesce(w.approver, '')`, "reason": `coalesce(w.reason, '')`,
		"kind": `coalesce(w.kind, ` + f.columns["kind"] + `)`,
	})
}

// movementSource is the id of the adjustment, note or write-off in the key of a movement x.
const movementSource = `split_part(x.key, '/', CASE WHEN x.key LIKE 'invoice/write-off/%' THEN 3 ELSE 2 END)`

// incomeSteps divide the facts of earned revenue among the bars.
func incomeSteps() (out []fact) {
	credits := func(f fact, source string) fact {
		const lowers = `x.kind IN ('manual_credit', 'credit_note', 'refund_reduced')`
		revenue := `(` + f.columns["revenue"] + `)`
		return f.givenBy(source).with(columns{
			"outage_credits": only(lowers+` AND w.kind = 'outage'`, `0 - `+revenue),
			"other_credits":  only(lowers+` AND coalesce(w.kind, '') <> 'outage'`, `0 - `+revenue),
			"charges":        only(`NOT `+lowers, revenue),
		})
	}
	for _, f := range includedTaxFacts() {
		out = append(out, credits(f, `x.id`))
	}
	returned := returnedTaxFacts()
	out = append(out, credits(movementFacts(incomeKinds), movementSource),
		returned.with(columns{"other_credits": `0 - (` + returned.columns["revenue"] + `)`}))
	for _, f := range append(expiryFacts(), cardRevenue()) {
		out = append(out, f.with(columns{"charges": f.columns["revenue"]}))
	}
	charges := chargeSteps(chargeFacts())
	charges.derive = chargeSteps
	return slices.Concat(db.Column(out, withIncludedTax), []fact{charges}, ownDeferralFacts(withLaterCredits))
}

func chargeSteps(f fact) fact {
	const isServed = `x.kind IN ('fee', 'fee_refund', 'usage', 'correction')`
	revenue := f.columns["revenue"]
	return withIncludedTax(f.with(columns{"served": only(isServed, revenue), "charges": only(`NOT `+isServed, revenue)}))
}

func withIncludedTax(f fact) fact {
	tax := `0 - (` + f.columns["revenue"] + `)`
	if booked := f.columns["booked"]; booked != "" {
		tax += ` + (` + booked + `)`
	}
	return f.with(columns{"tax": tax})
}

// withLaterCredits makes a fact of deferral count a credit for later days in their months.
func withLaterCredits(f fact) fact {
	later := `(` + f.columns[monthend.Deferred] + `) - (` + f.columns[deferredFees] + `)`
	return f.with(columns{"other_credits": later, "kind": `'later_days'`})
}

// storedOwnDeferrals is the deferral in the monthly rows, without that of imported history.
func storedOwnDeferrals() fact {
	f := storedRows(deferrals).and(`(x.deferred <> 0 OR x.deferred_fees <> 0 OR x.deferred_imported <> 0)`)
	return withLaterCredits(f.with(columns{monthend.Deferred: `x.deferred - x.deferred_imported`}))
}

// differenceFacts are the rows of package listprice.
func differenceFacts() fact {
	basis := chargeTaxBasis()
	basis.home, basis.invoiced, basis.scheduled = `x.region`, nil, nil
	net := withoutTax(`x.amount`)
	fees := fact{from: listprice.Rows(`@`+differencesName) + ` AS x` + withTaxRate(basis), where: `TRUE`, columns: columns{
		"region": `x.region`, "currency": `x.currency`, "subscription": `x.subscription`,
		"employee": `coalesce(x.author, '')`, "approver": `coalesce(x.approver, '')`, "reason": `coalesce(x.reason, '')`,
		"kind": `CASE x.bar WHEN 'own_prices' THEN 'own_price' ELSE 'discount' END`,
	}}
	for _, bar := range listprice.Bars() {
		fees.columns[string(bar)] = only(`x.bar = '`+string(bar)+`'`, net)
	}
	return fees
}

// belowListFacts are the differences of fees, the promotions on usage, and the whole value of what was given.
func belowListFacts() []fact {
	usage := chargeFacts()
	usage.daily = nil // the roll-up has no discounts
	usage.where = inDays + ` AND x.kind = 'usage' AND x.discount <> 0`
	usage.columns = columns{"region": homeRegion, "currency": `x.currency`, "subscription": `x.subscription`,
		"promotions": withoutTax(`x.discount`)}
	gifts := fact{from: `published.giveaways AS x`, where: inTimes(`x.at`), columns: columns{
		"currency": `x.currency`, "subscription": `x.subscription`, "kind": `x.kind`,
		"employee": `x.author`, "approver": `x.approver`, "reason": `x.reason`, granted: `x.amount`,
	}}
	return []fact{differenceFacts(), usage, gifts}
}

// bonusFacts name whoever had last changed a bonus's promotion by the day of the bonus.
func bonusFacts() fact {
	f := promotionFacts().and(`x.bonus <> 0`)
	return f.join(` LEFT JOIN published.promotion_authors AS w
		ON w.offering = ` + f.columns["offering"] + ` AND w.promotion = x.promotion
		AND w.version = (SELECT max(n.version) FROM published.promotion_authors AS n
			WHERE n.offering = w.offering AND n.promotion = w.promotion AND ` + dayOf(`n.since`) + ` <= x.day)`).with(columns{
		"employee": `coalesce(w.author, '')`, "approver": `coalesce(w.approver, '')`,
		"reason": `x.promotion`, "kind": `'bonus'`,
	})
}

// cashSteps are what lies between earned revenue and cash, besides deferral and the tax in prices.
func cashSteps() []fact {
	moved := func(kinds string, more columns) fact {
		return movementFacts(kinds).with(untaxed("")).with(more)
	}
	positions := func(at dayEnd, sign string) fact {
		return at.facts(columns{"debts": sign + ` * ` + owedAt, "prepayments": sign + ` * (` + owedAt + ` - x.debt)`})
	}
	payments := slices.DeleteFunc(paymentFacts(), func(f fact) bool { return f.imported })
	return append(payments, bonusFacts(),
		moved(`'invoice_tax'`, columns{"tax": `0 - x.amount`}),
		moved(`'cashback_reversed'`, columns{"bonuses": `x.amount`}),
		moved(`'payout'`, columns{"paid_out": `0 - x.amount`}),
		moved(`'write_off', 'write_off_reversed'`, columns{"write_offs": `x.amount`}).givenBy(movementSource),
		positions(periodEnd(), `1`), positions(periodStart(), `-1`))
}
