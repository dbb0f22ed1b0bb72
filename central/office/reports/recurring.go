package reports

import (
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"meridian/central/office/db"
	"meridian/central/office/projection"
	"meridian/internal/tariff"
	"meridian/internal/web"
)

const recurringName = "recurring-revenue"

// recurringReport sums list prices as opening and closing, and what discounts take off them.
func recurringReport() definition {
	const before, after = `(opening - opening_off)`, `(closing - closing_off)`
	moved := func(name, title, condition string) measure {
		return sumOf(name, title, moneyKind, only(condition, after+` - `+before))
	}
	return definition{name: recurringName, title: web.Mark("Monthly recurring revenue"),
		text: web.Mark("The recurring fees of all services for one month, after discounts and without tax. " +
			"Unpaid and paused services count. The movements lead from the start to the end."),
		dimensions: "region branch offering month", by: "region", sort: "-closing", per: "customer", byService: true,
		facts: []fact{serviceFacts(withFees("fee"), atListPrices), discountFacts(), formerFeeFacts()},
		users: discountedAccounts,
		measures: []measure{
			sumOf("opening", web.Mark("At the start"), moneyKind, before),
			moved("new", web.Mark("New"), `opening = 0`),
			moved("expansion", web.Mark("Expansion"), `opening > 0 AND closing > 0 AND `+after+` > `+before),
			moved("contraction", web.Mark("Contraction"), `opening > 0 AND closing > 0 AND `+after+` < `+before),
			moved("churn", web.Mark("Churn"), `closing = 0`),
			sumOf("closing", web.Mark("At the end"), moneyKind, after),
			sumOf("discounts", web.Mark("Discounts at the end"), moneyKind, `closing_off`),
		},
	}
}

// Whether a service x was in force when the period of a fee p began, when it ended, and at any time in it.
const (
	whenOpened = `x.began < p.opens`
	whenClosed = `x.ended >= p.closes`
	inPeriod   = `x.began < p.closes AND x.ended >= p.opens`
)

func atListPrices(f fact) fact {
	f.where = inPeriod
	return f.with(columns{
		"month": `p.name`, "opening": only(whenOpened, `p.opening`), "closing": only(whenClosed, `p.closing`),
	})
}

// formerFeeFacts are the accounts that had left a branch before its takeover, on the plan of their last charge.
func formerFeeFacts() fact {
	rows := `(SELECT f.account, f.home, f.began, f.ended, 0::INT8 AS taken, (SELECT h.offering FROM branch_entries AS h
			WHERE h.account = f.account AND h.side = 'charge' AND h.offering <> '' ORDER BY h.at DESC LIMIT 1) AS offering
		FROM ` + formerServices(allAccounts) + ` AS f WHERE f.ended >= @start_us OFFSET 0) AS x`
	return atListPrices(fact{from: rows + withFees("fee"), columns: columns{"region": `x.home`, "offering": `x.offering`}})
}

const (
	// discountDays is how long the discount of a fee counts if no other fee follows. It covers a yearly fee.
	discountDays       = `400`
	discountedAccounts = `SELECT account FROM ` + projection.DiscountedDays + ` AS d
		WHERE day >= least(@from, @as_of) - ` + discountDays + ` AND day <= @through + 1`
)

// discountFacts take from each list price the share that discounts took from that fee when it was last charged.
func discountFacts() fact {
	off := func(price, instant string) string {
		unit, day := minorUnit(`c.currency`), `least(`+dayOfMicros(instant)+`, @as_of)`
		last := `(SELECT c.currency, c.price, c.discount FROM ` + projection.PricedFees + ` AS c
			WHERE c.account = x.account AND c.day > ` + day + ` - ` + discountDays + ` AND c.day <= ` + day + ` + 1
				AND c.subscription = x.subscription AND c.offering = x.offering
				AND c.component = p.component AND c.first_at < ` + instantOf(instant) + `
			ORDER BY c.day DESC LIMIT 1) AS c`
		whole := `c.price::DECIMAL * ` + unit + `::DECIMAL`
		units := `div(2 * ` + price + `::DECIMAL * (c.price - c.discount)::DECIMAL + ` + whole + `, 2 * ` + whole + `)::INT8`
		return `coalesce((SELECT greatest(` + price + ` - ` + units + ` * ` + unit + `, 0)
			FROM ` + last + ` WHERE c.discount > 0), 0)`
	}
	return fact{from: serviceRows(`account IN (`+discountedAccounts+`)`) + ` AS x` + withFees("part"), where: inPeriod,
		columns: columns{
			"region": `x.home`, "offering": `x.offering`, "month": `p.name`,
			"opening_off": only(whenOpened, off(`p.opening`, `p.opens`)),
			"closing_off": only(whenClosed, off(`p.closing`, `p.closes`)),
		}}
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
	periods := []period{p.period}
	if p.uses("month") {
		periods = s.months(p.period)
	}
	var wholes, parts []fee
	for _, x := range periods {
		for _, versions := range c.offerings {
			for _, f := range c.fees(versions, s.midnight(x.first), s.midnight(x.end), s.env.Now()) {
				f.month = x.first.Format("2006-01")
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
