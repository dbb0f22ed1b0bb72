package reports

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/billing/runs/monthend"
	"meridian/internal/pure/journal"
	"meridian/internal/web"
)

// dayEnd is an instant of a report in SQL, and the day that ends then.
type dayEnd struct {
	dayend.At
	day func(period) time.Time
}

func periodEnd() dayEnd {
	return dayEnd{dayend.At{Day: `@through`, Instant: `@end`, Micros: `@end_us`}, period.last}
}

func periodStart() dayEnd {
	at := dayend.At{Day: `(@from - 1)`, Instant: `@start`, Micros: `@start_us`}
	return dayEnd{at, func(p period) time.Time { return p.first.AddDate(0, 0, -1) }}
}

// endOfTime has all that is known now.
func endOfTime() dayEnd {
	at := dayend.At{Day: `'2999-12-31'::DATE`, Instant: `'3000-01-01T00:00:00Z'::TIMESTAMPTZ`, Micros: forever}
	return dayEnd{at, func(period) time.Time { return time.Date(2999, time.December, 31, 0, 0, 0, 0, time.UTC) }}
}

// from starts from the sums that were carried from a closed month.
func (e dayEnd) from(carried dayend.Carried) dayEnd {
	e.Carried = carried
	return e
}

// owedAt is what the account of a position owes.
const owedAt = `greatest(x.open, x.debt)`

// facts has the accounts' positions.
func (e dayEnd) facts(amounts columns) fact {
	return fact{from: e.Positions() + ` AS x`, where: `(x.open <> 0 OR x.debt <> 0)`, columns: amounts, positions: &e}.
		with(columns{"currency": `x.currency`})
}

// unexplainedFacts are the accounts whose balance in the general ledger is not their debt. Only these few need a region.
func unexplainedFacts() fact {
	codes, end := journal.BalanceCodes(), endOfTime()
	return fact{where: `TRUE`, columns: columns{"unexplained": `x.amount`}, positions: &end,
		from: `(SELECT account, sum(amount) AS amount FROM (SELECT account, 0 - debt AS amount FROM ` + end.Debts() + ` AS d
				UNION ALL SELECT account, amount FROM ` + corerows.CustomerDebts(codes[:]) + ` AS l) AS u
			GROUP BY account HAVING sum(amount) <> 0) AS x`}
}

func positionFacts(carried dayend.Carried) fact {
	return periodEnd().from(carried).facts(columns{"owed": owedAt, "open_items": `x.open`, "prepaid": owedAt + ` - x.debt`})
}

func balancesReport() definition {
	return definition{name: "customer-balances", title: web.Mark("Debts and prepayments"),
		text:       web.Mark("Debts and prepayments at the period's end. Unexplained is today's ledger balance less documents and charges."),
		dimensions: "region branch", by: "region",
		facts: []fact{positionFacts(dayend.Carried{}), unexplainedFacts()},
		measures: []measure{
			total(monthend.Owed, web.Mark("Customer debts"), moneyKind),
			total("open_items", web.Mark("Open items"), moneyKind),
			sumOf("not_invoiced", web.Mark("Not invoiced yet"), moneyKind, `owed - open_items`),
			total(monthend.Prepaid, web.Mark("Prepaid by customers"), moneyKind),
			total("unexplained", web.Mark("Unexplained"), moneyKind),
		},
	}
}

const deferredName = "deferred-revenue"

func deferredFacts(carried dayend.Carried) []fact {
	end := periodEnd().from(carried)
	untouched, reduced := unearnedFees(end.RunningFees(), `@through`)
	manual := manualTaxFacts().with(columns{monthend.Accrued: taxOf(`t.rate > 0`)})
	manual.where = `x.created_at < @end
		AND NOT EXISTS (SELECT 1 FROM published.invoices AS v WHERE v.id = x.invoice AND v.issue_date <= @through)`
	return []fact{manual, untouched, reduced,
		taxedCharges(end.UnbilledCharges(), columns{monthend.Accrued: `x.sign * ` + taxOf(`t.rate > 0`)})}
}

// useCarried lets deferred revenue and the accounts' positions start from the sums of a closed month.
func (p *plan) useCarried(ctx context.Context, tx store.Tx) error {
	if p.name == deferredName {
		carried, err := dayend.Read(ctx, tx, p.period.last())
		p.facts = deferredFacts(carried)
		return err
	}
	p.facts = slices.Clone(p.facts)
	for i, f := range p.facts {
		if f.positions == nil {
			continue
		}
		carried, err := dayend.ReadForPositions(ctx, tx, f.positions.day(p.period))
		if err != nil {
			return err
		}
		p.facts[i].from = strings.Replace(f.from, f.positions.Debts(), f.positions.from(carried).Debts(), 1)
	}
	return nil
}

func deferredReport() definition {
	return definition{name: deferredName, title: web.Mark("Deferred revenue and accrued tax"),
		text:       web.Mark("At the period's end: fees in advance for later days, without tax, and the tax that was not invoiced yet."),
		dimensions: "region branch offering", by: "region",
		facts: deferredFacts(dayend.Carried{}),
		measures: []measure{
			total(monthend.Deferred, web.Mark("Deferred revenue"), moneyKind),
			total(monthend.Accrued, web.Mark("Accrued tax"), moneyKind),
		},
	}
}

// zones has the time zone of each offering.
func (c catalog) zones() map[string]string {
	names := map[string]string{}
	for id, versions := range c.offerings {
		names[id] = cmp.Or(versions[len(versions)-1].Zone, "UTC")
	}
	return names
}

// zoneNames lists the zones of the offerings and of the reports, in order.
func (c catalog) zoneNames(reports *time.Location) []string {
	names := slices.AppendSeq([]string{reports.String()}, maps.Values(c.zones()))
	slices.Sort(names)
	return slices.Compact(names)
}

// monthEndPlans lists the statements of MonthEnd.
func monthEndPlans(day time.Time, bySeller bool, carried dayend.Carried) []plan {
	month := period{monthOf(day), day.AddDate(0, 0, 1)}
	balances := balancesReport()
	balances.facts = []fact{positionFacts(carried)}
	balances.measures = []measure{total(monthend.Owed, "", moneyKind), total(monthend.Prepaid, "", moneyKind)}
	documents := fact{where: `TRUE`,
		from: periodEnd().from(carried).IncludedTaxes() + ` AS x` + withSubscription +
			` LEFT JOIN buckets AS h ON h.id = x.account || '/cash'`,
		columns: columns{"region": `coalesce(s.home, ` + accountRegion(`h`) + `)`, "currency": `x.currency`,
			monthend.Invoiced: `x.tax`,
			monthend.MayRound: only(`x.day >= @from`, `x.charges * `+minorUnit(`x.currency`))}}
	income := revenueFacts()
	for i, f := range income {
		if f.columns["charged"] == "" && f.columns["booked"] != "" { // an expiry is not charged, and has no tax on top
			income[i] = f.with(columns{"charged": f.columns["booked"]})
		}
	}
	cards := cardRevenue().with(columns{"booked": `x.gross - x.tax`, "charged": `x.gross - x.tax`})
	deferred := deferredReport()
	deferred.facts = deferredFacts(carried)
	byRegion := []string{"region", "branch", "currency"}
	keys := byRegion
	if bySeller {
		keys = append([]string{sellerKey}, byRegion...)
		balances.facts = balancesBySeller(balances.facts[0])
		deferred.facts = chargesBySeller(deferred.facts)
		income = chargesBySeller(income)
	}
	taxed := append(includedTaxFacts(), chargeFacts(), returnedTaxFacts()) // all other revenue has no tax
	return []plan{
		{period: month, keys: keys, definition: balances},
		{period: month, keys: keys, definition: deferred, closing: true},
		{period: month, keys: keys, definition: definition{facts: append(income, cards, documents), measures: []measure{
			total(monthend.Revenue, "", moneyKind), total(monthend.Invoiced, "", moneyKind),
			total(monthend.MayRound, "", moneyKind), sumOf(monthend.TaxInPrices, "", moneyKind, `booked - revenue`),
			sumOf(monthend.TaxOnTop, "", moneyKind, `charged - booked`)}}},
		{period: period{time.Unix(0, 0).UTC(), month.end}, keys: byRegion, definition: definition{facts: taxed,
			measures: []measure{sumOf(monthend.TaxSoFar, "", moneyKind, `booked - revenue`)}}},
	}
}

// MonthEnd is the monthend.Source. It never reads a replica, because a close keeps its figures for ever.
func (s *Service) MonthEnd(ctx context.Context, day time.Time) (out []monthend.Figures, _ error) {
	c, err := store.Read(ctx, s.env.DB, "reports.catalog", s.readCatalog)
	if err != nil {
		return nil, err
	}
	err = s.env.Reports.View(ctx, "reports.month-end", func(ctx context.Context, tx store.Tx) error {
		out = nil
		if _, err := db.Exec(ctx, tx, "lengthen the timeout", `SET LOCAL statement_timeout = '2h'`); err != nil {
			return err
		}
		sellers, err := entities.All(ctx, tx)
		if err != nil {
			return err
		}
		carried, err := dayend.Read(ctx, tx, monthOf(day).AddDate(0, 0, -1))
		if err != nil {
			return err
		}
		for _, p := range monthEndPlans(day, len(sellers) > 1, carried) {
			p.sort, p.limit = "region", maxRows
			items, _, err := s.readOnce(ctx, tx, p, c, nil)
			if err != nil {
				return err
			}
			if err := p.addBranches(ctx, tx, &ReportResult{Items: items}); err != nil {
				return err
			}
			for _, r := range items {
				f := monthend.Figures{Region: r["region"], Branch: r["branch"], Currency: r["currency"], Amounts: row{}}
				f.Entity = r[sellerKey]
				if f.Branch != "" {
					f.BranchName = r["branch"+nameSuffix]
				}
				for _, m := range p.measures {
					f.Amounts[m.name] = r[m.name]
				}
				out = append(out, f)
			}
			monthend.Step(ctx)
		}
		return nil
	})
	return out, err
}
