package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/bookregion"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/billing/runs"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/platform/projection/rollup"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type receivablesQuery struct {
	api.Page
	Through string `doc:"As at the end of this day, YYYY-MM-DD. Default: today." json:"-" query:"through"`
	Entity  string `doc:"Only open items of this legal entity." json:"-" maxLength:"64" query:"entity"`
	Region  string `json:"-" maxLength:"100" query:"region"`
}

// ReceivableRow is what one account owed on its open items, by days past the due date.
type ReceivableRow struct {
	Currency     string `json:"currency"`
	Account      string `json:"account,omitempty"`
	Customer     string `json:"customer,omitempty"`
	CustomerName string `json:"customer_name,omitempty" needs:"personal:read"`
	NotDue       string `json:"not_due"`
	Days30       string `json:"days_1_30"`
	Days60       string `json:"days_31_60"`
	Days90       string `json:"days_61_90"`
	Older        string `json:"days_over_90"`
	Total        string `json:"total"`
}

// agedItems has each item's open amount at the end of day $1, which is the instant $2. $5 and $6 are the currencies
// without cents and their minor units.
func agedItems(carried dayend.Carried) string {
	end := dayend.At{Day: `$1::DATE`, Instant: `$2::TIMESTAMPTZ`, Carried: carried}
	return `WITH aged AS (SELECT currency, x.account, customer, amount, $1::DATE - due_date AS days FROM ` +
		end.Receivables(`coalesce(($6::INT8[])[array_position($5::TEXT[], v.currency)], 10000)`) + ` AS x
		LEFT JOIN ` + runs.AccountTaxes + ` AS tp ON tp.account = x.account
		WHERE $3::TEXT IN ('', ` + bookregion.ItemSeller + `) AND $4::TEXT IN ('', region)) `
}

const ageColumns = `sum(CASE WHEN days <= 0 THEN amount ELSE 0 END)::TEXT AS a, sum(CASE WHEN days BETWEEN 1 AND 30 THEN amount ELSE 0 END)::TEXT AS b,
	sum(CASE WHEN days BETWEEN 31 AND 60 THEN amount ELSE 0 END)::TEXT AS c, sum(CASE WHEN days BETWEEN 61 AND 90 THEN amount ELSE 0 END)::TEXT AS d,
	sum(CASE WHEN days > 90 THEN amount ELSE 0 END)::TEXT AS e, sum(amount)::TEXT AS f`

type agedRow struct {
	Currency, Account, Customer, Name string
	A, B, C, D, E, F                  sum
}

func (r agedRow) shown() ReceivableRow {
	t := columns{r.A, r.B, r.C, r.D, r.E, r.F}.texts(r.Currency)
	return ReceivableRow{r.Currency, r.Account, r.Customer, r.Name, t[0], t[1], t[2], t[3], t[4], t[5]}
}

func (s *service) receivables(ctx context.Context, _ *api.Call, in receivablesQuery) (out Report[ReceivableRow], err error) {
	out.Through = cmp.Or(in.Through, s.today())
	day, err := time.Parse(time.DateOnly, out.Through)
	if err != nil || !isDay(out.Through) {
		return out, fault.Bad("through", in.Through, "not a valid date", "write it as YYYY-MM-DD")
	}
	var after agedRow
	if err := db.ParseCursor(in.After, &after.Currency, &after.Account, &after.Customer); err != nil {
		return out, err
	}
	end := time.Date(day.Year(), day.Month(), day.Day()+1, 0, 0, 0, 0, s.zone)
	err = s.Reports.View(ctx, "books.receivables", func(ctx context.Context, tx store.Tx) error {
		closed, err := lastClosed(ctx, tx)
		if err != nil {
			return err
		}
		out.setClosed(closed)
		carried, err := dayend.Read(ctx, tx, day)
		if err != nil {
			return err
		}
		currencies := db.Column(money.WithoutCents(), func(c money.Currency) string { return string(c) })
		args := []any{day, end, in.Entity, in.Region, currencies, db.Column(currencies, minorUnit)}
		totals, err := db.Rows[agedRow](ctx, tx, "sum receivables",
			agedItems(carried)+`SELECT currency, `+ageColumns+` FROM aged GROUP BY currency ORDER BY currency`, args...)
		if err != nil {
			return err
		}
		rows, err := db.Rows[agedRow](ctx, tx, "list receivables", agedItems(carried)+`SELECT currency, account, customer,
				(SELECT name FROM published.customers WHERE id = aged.customer) AS name, `+ageColumns+`
			FROM aged WHERE (currency, account, customer) > ($7, $8, $9) GROUP BY currency, account, customer ORDER BY currency, account, customer LIMIT $10`,
			append(args, after.Currency, after.Account, after.Customer, in.Limit+1)...)
		page := api.ListOf(db.Column(rows, agedRow.shown), in.Limit, func(r ReceivableRow) string { return db.Cursor(r.Currency, r.Account, r.Customer) })
		out.Items, out.Next, out.Totals = page.Items, page.Next, db.Column(totals, agedRow.shown)
		return err
	})
	return out, err
}

// TaxRow is what one legal entity invoiced, or sold as hotspot cards, at one rate. Credit notes count as negative.
type TaxRow struct {
	Currency   string `json:"currency"`
	Entity     string `json:"entity,omitempty"`
	EntityName string `json:"entity_name,omitempty"`
	Category   string `doc:"As in EN 16931: S standard, Z zero-rated, E exempt, AE reverse charge, O not subject to tax." json:"category,omitempty"`
	Rate       string `doc:"In per cent." json:"rate,omitempty"`
	Documents  int64  `doc:"Absent from the totals, because a document may have several rates." json:"documents,omitempty"`
	Net        string `json:"net"`
	Tax        string `json:"tax"`
	Gross      string `json:"gross"`
	Credited   string `doc:"The part of tax that is on credit notes." json:"credited_tax"`
}

type taxSum struct {
	Currency, Entity, Category string
	Rate, Documents            int64
	Net, Tax, Credited         sum
}

// taxOfDays sums, by day, the tax of the documents whose date meets a condition.
func taxOfDays(condition string) string {
	return `SELECT v.issue_date AS day, v.currency, v.entity, t.category, t.rate::TEXT AS rate, count(DISTINCT v.id)::DECIMAL AS documents,
			sum(t.net) AS net, sum(t.tax) AS tax, sum(CASE WHEN v.kind = 'credit_note' THEN t.tax ELSE 0 END) AS credited
		FROM published.invoices AS v JOIN invoice_taxes AS t ON t.invoice = v.id
		WHERE v.issue_date ` + condition + ` AND v.state <> 'draft' AND v.kind <> 'pro_forma' GROUP BY v.issue_date, v.currency, v.entity, t.category, t.rate`
}

// TaxRollUp is the invoiced tax by day. The package reports keeps it current, with its own roll-ups.
func TaxRollUp() rollup.Daily {
	return rollup.Daily{Name: corerows.TaxesChanged, From: "invoices", Day: "issue_date",
		Labels: []string{"currency", "entity", "category", "rate"}, Sums: []string{"documents", "net", "tax", "credited"},
		Source: func(_ string, day time.Time) (string, []any, error) { return taxOfDays(`= $1::DATE`), []any{day}, nil }}
}

func sumTax(ctx context.Context, tx store.Tx, dates DateRange, entity string) ([]taxSum, error) {
	first, _ := time.Parse(time.DateOnly, dates.From) // resolve has checked both
	last, _ := time.Parse(time.DateOnly, dates.Through)
	v, err := rollup.Read(ctx, tx)
	if err != nil {
		return nil, err
	}
	daily := TaxRollUp()
	changed, usable, err := daily.Changed(ctx, tx, v, "", first, last)
	if err != nil {
		return nil, err
	}
	const period = `BETWEEN $1::DATE AND $2::DATE`
	days, args := taxOfDays(period), []any{first, last, entity}
	if usable {
		days = taxOfDays(`= ANY($4::DATE[])`) + ` UNION ALL SELECT day, currency, entity, category, rate, documents, net, tax, credited
			FROM ` + daily.Rows() + ` AS r WHERE day ` + period + ` AND day <> ALL($4::DATE[])`
		args = append(args, changed)
	}
	days += ` UNION ALL SELECT day, currency, entity, category, rate::TEXT, 0::DECIMAL, (gross - tax)::DECIMAL, tax::DECIMAL, least(tax, 0)::DECIMAL
		FROM ` + vouchers.CardEntries + ` AS h WHERE kind = '` + vouchers.CardSale + `' AND day ` + period
	return db.Rows[taxSum](ctx, tx, "sum invoiced tax", `SELECT currency, entity, category, rate::INT8 AS rate, sum(documents)::INT8 AS documents,
			sum(net)::TEXT AS net, sum(tax)::TEXT AS tax, sum(credited)::TEXT AS credited
		FROM (`+days+`) AS d WHERE $3::TEXT IN ('', entity) GROUP BY 1, 2, 3, 4 ORDER BY 1, 2, 4 DESC, 3`, args...)
}

func (s *service) tax(ctx context.Context, _ *api.Call, in entityQuery) (Report[TaxRow], error) {
	dates, err := in.resolve(s.today())
	out := Report[TaxRow]{From: dates.From, Through: dates.Through, Items: []TaxRow{}, Totals: []TaxRow{}}
	if err != nil {
		return out, err
	}
	var directory entities.Directory
	rows, err := store.Read(ctx, s.Reports, "books.tax", func(ctx context.Context, tx store.Tx) ([]taxSum, error) {
		closed, err := lastClosed(ctx, tx)
		if err != nil {
			return nil, err
		}
		out.setClosed(closed)
		if directory, err = entities.All(ctx, tx); err != nil {
			return nil, err
		}
		return sumTax(ctx, tx, dates, in.Entity)
	})
	amounts := func(currency string, c columns) TaxRow {
		t := c.texts(currency)
		return TaxRow{Currency: currency, Net: t[0], Tax: t[1], Gross: t[2], Credited: t[3]}
	}
	totals := map[string]columns{}
	for _, r := range rows {
		c := columns{r.Net, r.Tax, r.Net.plus(r.Tax), r.Credited}
		row := amounts(r.Currency, c)
		row.Entity, row.EntityName, row.Category, row.Rate, row.Documents = r.Entity, entityName(directory, r.Entity),
			r.Category, percent(tariff.Percent(r.Rate)), r.Documents
		out.Items, totals[r.Currency] = append(out.Items, row), totals[r.Currency].plus(c)
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		out.Totals = append(out.Totals, amounts(currency, totals[currency]))
	}
	return out, err
}

func percent(p tariff.Percent) string { return strings.TrimSuffix(p.Text(), "%") }
