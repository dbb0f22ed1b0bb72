package reports

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/web"
)

func revenueReport() definition {
	return definition{name: "revenue", title: web.Mark("Revenue"),
		text: web.Mark("Fees, usage, manual charges and expired balances, less discounts, refunds and " +
			"credits. Revenue is without tax. Charged is with tax, and without expired balances. " +
			"Partners' shares are not deducted. A fee counts on the day it fell due, and usage on the day it began."),
		dimensions: "region branch offering service kind day month", by: "region",
		facts:    append(planRevenueFacts(), cardRevenue(), importedCharges()),
		measures: []measure{total("revenue", web.Mark("Revenue"), moneyKind), total("charged", web.Mark("Charged"), moneyKind)},
	}
}

func ledgerReport() definition {
	const credit, debit = `x.credit - x.debit`, `x.debit - x.credit` //nolint:gosec // credit is no credential
	return definition{name: "revenue-ledger", title: web.Mark("Revenue against the general ledger"),
		text: web.Mark("Revenue plus the tax in prices, usage not charged and the difference, less invoiced tax " +
			"and partners' shares, is the ledger's income. The difference is what the ledger booked on another day " +
			"or in another region. Over all time and regions it is zero."),
		needs: []access.Permission{access.BooksRead}, dimensions: "region branch day month", by: "region",
		facts: append(revenueFacts(), cardRevenue(),
			bookFacts(`x.account = '`+journal.OverrunAbsorbed+`'`, columns{"absorbed": debit}),
			bookFacts(`x.account LIKE 'income/%'`, columns{
				"income": credit, "tax": only(`x.account = 'income/tax-included'`, debit),
				"shares": only(`x.kind = 'share'`, debit),
			})),
		measures: []measure{
			total("revenue", web.Mark("Revenue"), moneyKind),
			sumOf("included_tax", web.Mark("Tax in prices"), moneyKind, `booked - revenue`),
			total("absorbed", web.Mark("Usage not charged"), moneyKind).ofBooks(),
			sumOf("difference", web.Mark("Difference"), moneyKind, `income + tax + shares - absorbed - booked`).ofBooks(),
			total("tax", web.Mark("Invoiced tax"), moneyKind).ofBooks(),
			total("shares", web.Mark("Partners' shares"), moneyKind).ofBooks(),
			total("income", web.Mark("Income before month-end entries"), moneyKind).ofBooks(),
		},
	}
}

const arpuName = "arpu"

// earningFacts are the revenue from customers, with imported history, and its deferral.
func earningFacts() []fact {
	imported := importedCharges().with(columns{"source": "", "imported": netAmount()})
	return slices.Concat(planRevenueFacts(), []fact{imported}, deferralFacts())
}

func arpuReport() definition { return arpuOf(allServices(), oneIf(`served > 0`)) }

// monthlyARPU divides by the customers of each month of a long period. A part of a month counts by its days.
func (s *Service) monthlyARPU(whole period) definition {
	served, terms := columns{}, []string{`0`}
	for i, m := range s.months(whole) {
		name := fmt.Sprint("served_", i)
		opens, closes := s.midnight(m.first).UnixMicro(), s.midnight(m.end).UnixMicro()
		served[name] = oneIf(fmt.Sprintf(`x.began < %d AND x.ended >= %d`, closes, opens))
		share := big.NewRat(int64(m.days()), int64(monthOf(m.first).AddDate(0, 1, -1).Day()))
		terms = append(terms, only(name+` > 0`, share.FloatString(9)+`::DECIMAL`))
	}
	return arpuOf(serviceFacts("", func(f fact) fact { return f.with(served) }), strings.Join(terms, ` + `))
}

func arpuOf(services fact, users string) definition {
	return definition{name: arpuName, title: web.Mark("Average revenue per user"),
		text: web.Mark("Earned revenue divided by the customers who had a service at any time in the period. " +
			"A fee in advance is earned over its days. A period of over 31 days gives the monthly average. " +
			"A branch's imported history counts too. " +
			"The running month has no ARPU yet: choose the last 30 days for a current figure."),
		dimensions: "region branch offering month", by: "region", per: "customer", byService: true,
		facts: append(earningFacts(), services),
		measures: []measure{
			ratio("arpu", web.Mark("ARPU by date of charge"), moneyKind, `revenue`, users),
			customers("customers", web.Mark("Customers"), `served > 0`),
			total("revenue", web.Mark("Revenue"), moneyKind),
			total("imported", web.Mark("Of which imported"), moneyKind),
			customers("churn", web.Mark("Churn"), `served > 0 AND closing = 0`), churnRate(), importedChurn(),
			sumOf("earned", web.Mark("Earned revenue"), moneyKind, earned),
			ratio("earned_arpu", web.Mark("ARPU"), moneyKind, earned, users),
		},
	}
}

func billedReport() definition {
	return definition{name: "charged-invoiced-collected", title: web.Mark("Charged, invoiced and collected"),
		text: web.Mark("Charges with tax; invoices and notes by their date; and payments less reversals. " +
			"Each counts in its own period, so a month's usage is usually invoiced in the next."),
		dimensions: "region branch day month", by: "region",
		facts: append(paymentFacts(), chargeFacts(), cardRevenue(), movementFacts(incomeKinds), returnedTaxFacts(),
			importedCharges(), documentFacts(), importedDocuments()),
		measures: []measure{
			total("charged", web.Mark("Charged"), moneyKind),
			total("invoiced", web.Mark("Invoiced"), moneyKind),
			sumOf("collected", web.Mark("Collected"), moneyKind, `received - reversed`),
			ratio("collection_rate", web.Mark("Collected of charged"), percentKind, `received - reversed`, `charged`),
		},
	}
}

func paymentsReport() definition {
	return definition{name: "payments", title: web.Mark("Payments by channel"),
		text:       web.Mark("Money received, and reversals on the day they were made. Opening balances, bonuses and transfers are not payments."),
		dimensions: "channel method region branch day month", by: "channel", sort: "-collected", facts: paymentFacts(),
		measures: []measure{
			total("payments", web.Mark("Payments"), countKind),
			total("received", web.Mark("Received"), moneyKind),
			total("reversed", web.Mark("Reversed"), moneyKind),
			sumOf("collected", web.Mark("Collected"), moneyKind, `received - reversed`),
		},
	}
}

func receivablesReport() definition {
	const owed, days = `x.amount`, `@as_of - x.due_date`
	return definition{name: "receivables", title: web.Mark("Receivables by age"),
		text: web.Mark("Invoices, debit notes, chargebacks, imported debts and deposits that were unpaid at " +
			"the end of the period, by days past the due date. Charges that are not invoiced yet do not count."),
		dimensions: "region branch", by: "region",
		facts: []fact{{from: invoices.ReceivablesSQL(`@through`, `@end`, minorUnit(`v.currency`)) + ` AS x`, where: `TRUE`,
			columns: columns{"region": `x.region`, "currency": `x.currency`, "owed": owed,
				"not_due": only(days+` <= 0`, owed), "days_1_30": only(days+` BETWEEN 1 AND 30`, owed), "days_31_60": only(days+` BETWEEN 31 AND 60`, owed),
				"days_61_90": only(days+` BETWEEN 61 AND 90`, owed), "days_over_90": only(days+` > 90`, owed)}}},
		measures: []measure{
			total("owed", web.Mark("Owed"), moneyKind), total("not_due", web.Mark("Not yet due"), moneyKind),
			total("days_1_30", web.Mark("1–30 days"), moneyKind), total("days_31_60", web.Mark("31–60 days"), moneyKind),
			total("days_61_90", web.Mark("61–90 days"), moneyKind), total("days_over_90", web.Mark("Over 90 days"), moneyKind),
			sumOf("overdue", web.Mark("Overdue"), moneyKind, `owed - not_due`),
		},
	}
}

func debtorsReport() definition {
	d := receivablesReport()
	d.name, d.title, d.by, d.top = "top-debtors", web.Mark("Top debtors"), "customer", 100
	d.text = web.Mark("The customers who owed most on open items at the end of the period.")
	return d
}

const adjustmentsName = "adjustments"

func adjustmentsReport() definition {
	signed := func(f fact, credit string) fact {
		return f.with(columns{"adjustments": `1`, "credited": `greatest(` + credit + `, 0)`, "debited": `0 - least(` + credit + `, 0)`})
	}
	debits := fact{from: `orders AS x`,
		where: inMicros(`x.done_at`) + ` AND x.action = 'debit' AND x.status = 'executed'
			AND coalesce(x.body::JSONB ->> 'bucket', '') IN ('', x.account || '/cash')`,
		columns: columns{
			"day": dayOfMicros(`x.done_at`), "region": `x.region`, "kind": `x.action`,
			"employee": fromEvent(`e.actor`, `x.account`, `'order.placed:' || x.id`),
		}}
	return definition{name: adjustmentsName, title: web.Mark("Adjustments by employee"),
		text:  web.Mark("Manual charges and credits, notes that moved money, write-offs, payouts and debits, by the employee who made them."),
		needs: []access.Permission{access.CustomersRead}, dimensions: "employee kind region branch day month", by: "employee", sort: "-credited",
		facts: []fact{
			signed(movementFacts(`'manual_charge', 'exit_fee', 'manual_credit', 'debit_note', 'credit_note', 'write_off', 'payout'`), `x.amount`).
				join(withGift(movementSource)).
				with(columns{"employee": `coalesce(w.author, ` + fromEvent(`e.actor`, `x.account`, `'adjustment.posted:' || x.id`) + `)`}),
			signed(movementFacts(`'write_off_reversed'`), `x.amount`),
			signed(debits, `0 - (x.body::JSONB ->> 'amount_micro')::INT8`),
			signed(historyFacts("payment").and(`x.kind = 'adjustment'`), `x.amount`),
			signed(historyFacts("charge").and(`x.kind = 'other' AND x.employee <> ''`), `0 - x.amount`),
		},
		measures: []measure{
			total("adjustments", web.Mark("Adjustments"), countKind),
			total("credited", web.Mark("Added to balances"), moneyKind),
			total("debited", web.Mark("Taken from balances"), moneyKind),
		},
	}
}

func promotionFacts() fact {
	return fact{from: `daily_promotions AS x` + withSubscription, where: inDays, columns: columns{"day": `x.day`, "region": homeRegion,
		"subscription": `x.subscription`,
		"promotion":    `x.promotion`, "offering": `coalesce(nullif(x.offering, ''), s.offering, '')`, "discounts": `x.discount`, "bonuses": `x.bonus`}}
}

func promotionsReport() definition {
	reversed := movementFacts(`'cashback_reversed'`).
		with(columns{"promotion": `'` + feed.CashbackPromotion + `'`, "bonuses": `x.amount`})
	return definition{name: "promotions", title: web.Mark("Promotion cost and uptake"),
		text: web.Mark("Discounts, and bonuses less clawbacks, with the customers who got them. " +
			"A bonus in traffic or minutes has no cost here. A plain percentage off usage is part of the price and does not appear."),
		dimensions: "promotion offering region branch day month", by: "promotion", per: "customer",
		facts: []fact{promotionFacts(), reversed},
		measures: []measure{
			sumOf("cost", web.Mark("Cost"), moneyKind, `discounts + bonuses`),
			total("discounts", web.Mark("Discounts"), moneyKind), total("bonuses", web.Mark("Bonuses"), moneyKind),
			customers("customers", web.Mark("Customers"), `TRUE`),
			ratio("cost_per_customer", web.Mark("Cost per customer"), moneyKind, `discounts + bonuses`, `1`),
		},
	}
}

func referralsReport() definition {
	joined := func(account, column string) fact {
		return fact{from: `(SELECT ` + account + ` AS account, began FROM ` + lifetimes(allAccounts) + ` AS l
			WHERE referred_by <> '') AS x`, where: inMicros(`x.began`),
			columns: columns{"day": dayOfMicros(`x.began`), column: `1`}}
	}
	return definition{name: "referrals", title: web.Mark("Referrals"),
		text: web.Mark("Customers who joined by referral, those who referred them, and the bonuses of both. " +
			"Revenue is the period's charges, without tax, of all services that ever came by referral."),
		dimensions: "region branch day month", by: "region", per: "customer",
		facts: []fact{joined(`account`, "joined"), joined(`referred_by`, "referrals"), chargeFacts().and(`s.referred_by <> '' AND s.account = x.account`),
			promotionFacts().and(`x.promotion = ANY(@referral_promotions)`)},
		measures: []measure{
			customers("joined", web.Mark("Joined"), `joined > 0`), total("referrals", web.Mark("Referrals made"), countKind),
			total("bonuses", web.Mark("Bonuses"), moneyKind), total("revenue", web.Mark("Revenue"), moneyKind),
		},
	}
}

func partnersReport() definition {
	charges := chargeFacts().with(columns{"partner": `p.partner`}).
		join(` JOIN unnest(@shared_components, @partners) AS p (component, partner) ON p.component = x.offering || ' ' || x.component`)
	return definition{name: "partner-shares", title: web.Mark("Partners' shares"),
		text: web.Mark("What each partner earned and was paid, from the general ledger, and the charges for the " +
			"components that it shares in. A charge counts once for each of its partners."),
		needs: []access.Permission{access.BooksRead}, dimensions: "partner region branch day month", by: "partner",
		facts: []fact{charges, bookFacts(`x.account LIKE '`+journal.Partner+`%'`, columns{"partner": `substr(x.account, strpos(x.account, ':') + 1)`,
			"earned": only(`x.kind <> 'partner_payout'`, `x.credit - x.debit`), "paid": only(`x.kind = 'partner_payout'`, `x.debit - x.credit`)})},
		measures: []measure{
			total("charged", web.Mark("Charged"), moneyKind),
			total("earned", web.Mark("Earned"), moneyKind).ofBooks(), total("paid", web.Mark("Paid out"), moneyKind).ofBooks(),
		},
	}
}
