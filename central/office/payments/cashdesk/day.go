package cashdesk

import (
	"cmp"
	"context"
	"net/url"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// DayCash is a day's cash of one shift, or from outside all shifts, in one currency.
type DayCash struct {
	Shift    int64  `doc:"Absent for cash that was posted through the API, outside a shift." json:"shift,omitempty"`
	Cashier  string `json:"cashier,omitempty"`
	Currency string `json:"currency"`
	Receipts int    `json:"receipts"`
	Received string `json:"received"`
	Reversed string `doc:"Reversals of receipts. Those of payments outside a shift are not listed." json:"reversed"`
	PaidOut  string `json:"paid_out"`
}

type dayRequest struct {
	Day string `doc:"A day in the installation's time zone, such as 2027-01-31. The default is today." maxLength:"30" query:"day"`
}

func (s *service) dayReport(ctx context.Context, tx store.Tx, c *api.Call, in dayRequest) (api.List[DayCash], error) {
	start, err := time.ParseInLocation(time.DateOnly, cmp.Or(in.Day, s.Now().In(s.zone).Format(time.DateOnly)), s.zone)
	if err != nil {
		return api.List[DayCash]{}, fault.Bad("day", in.Day, "not a valid date", "write a date such as 2027-01-31")
	}
	end := start.AddDate(0, 0, 1)
	type row struct {
		Shift                 int64
		Cashier               string
		Currency              money.Currency
		Receipts              int
		Taken, Undone, Handed money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "sum a day's cash", `SELECT e.shift, h.cashier_name AS cashier, a.currency,
			count(*) FILTER (WHERE p.id IS NOT NULL AND NOT e.reversal) AS receipts, coalesce(sum(p.amount) FILTER (WHERE NOT e.reversal), 0)::INT8 AS taken,
			coalesce(sum(p.amount) FILTER (WHERE e.reversal), 0)::INT8 AS undone, coalesce(sum(e.payout_amount), 0)::INT8 AS handed
		FROM cash_shifts AS h JOIN cash_entries AS e ON e.shift = h.number `+withAccount+`
		WHERE `+visible+` AND h.opened_at < $6 AND (h.closed_at IS NULL OR h.closed_at >= $5) AND e.at >= $5 AND e.at < $6
		GROUP BY e.shift, h.cashier_name, a.currency ORDER BY e.shift, a.currency`, viewer(c.User, start, end)...)
	if err == nil && !c.User.Limited() {
		var outside []row
		outside, err = db.Rows[row](ctx, tx, "sum the cash outside shifts", `SELECT 0::INT8 AS shift, ''::TEXT AS cashier, p.currency, count(*) AS receipts,
				sum(p.amount)::INT8 AS taken, 0::INT8 AS undone, 0::INT8 AS handed
			FROM published.payments AS p WHERE p.at_us >= $1 AND p.at_us < $2 AND lower(p.method) = 'cash'
				AND NOT EXISTS (SELECT 1 FROM cash_entries AS e WHERE e.payment = p.id)
			GROUP BY p.currency ORDER BY p.currency`, start.UnixMicro(), end.UnixMicro())
		rows = append(rows, outside...)
	}
	return api.List[DayCash]{Items: append([]DayCash{}, db.Column(rows, func(r row) DayCash {
		return DayCash{Shift: r.Shift, Cashier: r.Cashier, Currency: string(r.Currency), Receipts: r.Receipts,
			Received: r.Currency.Exact(r.Taken), Reversed: r.Currency.Exact(r.Undone), PaidOut: r.Currency.Exact(r.Handed)}
	})...)}, err
}

func dayPage(r *console.Request) error {
	amount := func(title string, get func(DayCash) string) web.Column[DayCash] {
		return web.Column[DayCash]{Title: title, Numeric: true, Cell: func(d DayCash) web.Cell { return web.AmountCell(r, get(d), d.Currency) }}
	}
	return console.List[DayCash]{
		Title: web.T(r, "Day's report"), Header: top(r, web.Head{}), Empty: web.T(r, "No cash was taken on this day."),
		Filters: []web.Field{{Name: "day", Label: web.T(r, "Date"), Type: "date"}},
		Fetch: func(query url.Values) (day api.List[DayCash], err error) {
			err = r.Get(web.URL("/v1/cash/day", "day", query.Get("day")), &day)
			return day, err
		},
		Columns: []web.Column[DayCash]{
			{Title: web.T(r, "Shift"), Cell: func(d DayCash) web.Cell {
				if d.Shift == 0 {
					return web.Tag(web.Warn, web.T(r, "Outside a shift")).WithNote(web.T(r, "Posted through the API, so no drawer counts it."))
				}
				return web.Link(web.T(r, "Shift {number}", d.Shift), shiftLink(d.Shift)).WithNote(d.Cashier)
			}},
			{Title: web.T(r, "Currency"), Cell: func(d DayCash) web.Cell { return web.ID(d.Currency) }},
			{Title: web.T(r, "Receipts"), Numeric: true, Cell: func(d DayCash) web.Cell { return web.Text(web.Number(r, d.Receipts)) }},
			amount(web.T(r, "Received"), func(d DayCash) string { return d.Received }),
			amount(web.T(r, "Handed back"), func(d DayCash) string { return d.Reversed }),
			amount(web.T(r, "Paid out"), func(d DayCash) string { return d.PaidOut }),
		},
	}.Serve(r)
}
