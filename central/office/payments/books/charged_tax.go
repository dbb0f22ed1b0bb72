package books

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/payments/vouchers"
	"meridian/internal/pure/tariff"
)

type chargedTaxQuery struct {
	From string `doc:"The first day, such as 2027-01-01. The default is no limit." json:"-" query:"from"`
	To   string `doc:"The day after the last. The default is no limit." json:"-" query:"to"`
}

// ChargedTax is what was invoiced with one tax code, rate and currency.
type ChargedTax struct {
	Code     string `doc:"Empty for hotspot cards, and for an entity's rate of charges without a code." json:"code"`
	Percent  string `json:"percent,omitempty"`
	Currency string `json:"currency"`
	Charged  string `doc:"With tax." json:"charged"`
	Tax      string `json:"tax"`
	Net      string `json:"net"`
}

// ChargedTaxes is the invoiced tax by the days of the charges.
type ChargedTaxes struct {
	Taxes []ChargedTax `json:"taxes" nullable:"false"`
}

func (in chargedTaxQuery) days() (from, to time.Time, _ error) {
	var faults fault.Collector
	parse := func(field, text, otherwise string) time.Time {
		day, err := time.Parse(time.DateOnly, cmp.Or(text, otherwise))
		faults.Need(err == nil, field, text, "not a valid date", "write a date such as 2027-01-01")
		return day
	}
	from, to = parse("from", in.From, "1970-01-01"), parse("to", in.To, "9999-12-31")
	if faults.Err() == nil && !to.After(from) {
		return from, to, fault.Bad("to", in.To, "the period is empty", "set to later than from; the day in to is not included")
	}
	return from, to, faults.Err()
}

// chargedTax sums the same documents as the report tax, but counts a line of an invoice on its first day. A note counts
// on its own date, so that it changes no earlier period.
func (s *service) chargedTax(ctx context.Context, _ *api.Call, in chargedTaxQuery) (ChargedTaxes, error) {
	from, to, err := in.days()
	if err != nil {
		return ChargedTaxes{}, err
	}
	type row struct {
		Code, Currency string
		Rate           tariff.Percent
		Net, Tax       sum
	}
	const day = `CASE WHEN v.kind = 'invoice' AND l.period_from < v.issue_date THEN l.period_from ELSE v.issue_date END`
	rows, err := store.Read(ctx, s.Reports, "books.charged_tax", func(ctx context.Context, tx store.Tx) ([]row, error) {
		return db.Rows[row](ctx, tx, "sum the tax of invoiced charges", `
			SELECT code, currency, rate, sum(net)::TEXT AS net, sum(tax)::TEXT AS tax FROM (
				SELECT l.tax_code AS code, v.currency, l.tax_rate AS rate, l.net, l.tax, `+day+` AS day
				FROM published.invoices AS v JOIN `+invoices.LineTaxes+` AS l ON l.invoice = v.id
				WHERE v.issue_date >= $1::DATE AND v.state <> 'draft' AND v.kind <> 'pro_forma'
				UNION ALL SELECT ''::TEXT, currency, rate, gross - tax, tax, day
				FROM `+vouchers.CardEntries+` AS h WHERE kind = '`+vouchers.CardSale+`') AS x
			WHERE day >= $1::DATE AND day < $2::DATE AND (code <> '' OR rate <> 0)
			GROUP BY code, currency, rate ORDER BY code, currency, rate`, from, to)
	})
	out := ChargedTaxes{Taxes: []ChargedTax{}}
	for _, r := range rows {
		amounts := columns{r.Net.plus(r.Tax), r.Tax, r.Net}.texts(r.Currency)
		out.Taxes = append(out.Taxes, ChargedTax{Code: r.Code, Percent: r.Rate.Text(), Currency: r.Currency,
			Charged: amounts[0], Tax: amounts[1], Net: amounts[2]})
	}
	return out, err
}
