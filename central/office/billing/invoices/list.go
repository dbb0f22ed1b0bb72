package invoices

import (
	"context"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

type invoiceFilter struct {
	api.Page
	Account  string `doc:"Documents that the account pays or has a share in." json:"-" query:"account"`
	Customer string `doc:"Documents to the customer, or with a share of one of their accounts." json:"-" query:"customer"`
	State    string `doc:"open is anything with an amount to pay." enum:"open,draft,issued,partly_paid,paid,overdue,credited,written_off" json:"-" query:"state"`
	Kind     string `enum:"invoice,credit_note,debit_note,pro_forma" json:"-" query:"kind"`
	Entity   string `json:"-" query:"entity"`
	Region   string `json:"-" query:"region"`
	Number   string `doc:"The printed number or its beginning, in capitals or as printed." json:"-" maxLength:"100" query:"number"`
	Run      string `doc:"The id of a billing run." json:"-" query:"run"`
	From     string `doc:"The first date, such as 2027-01-01." json:"-" query:"from"`
	To       string `doc:"The last date." json:"-" query:"to"`
	Sort     string `default:"-date" enum:"date,-date" json:"-" query:"sort"`

	id, corrects, buyer string
}

// conditions builds a WHERE clause on invoices AS i.
func (f *invoiceFilter) conditions(user access.Principal, today time.Time) (*db.Where, error) {
	c := &db.Where{}
	if c.Filter(`i.id = ?`, f.id); f.id == "" {
		c.And(`i.` + DocumentSQL)
	}
	c.Filter(`i.corrects = ? AND i.corrects <> ''`, f.corrects)
	c.Filter(`i.id IN (SELECT invoice FROM invoice_shares WHERE account = ?)`, f.Account)
	c.Filter(`i.customer = ?`, f.buyer)
	if c.Filter(`i.kind = ?`, f.Kind); f.Kind != "" && Kind(f.Kind) != KindInvoice {
		c.And(`i.kind <> 'invoice'`) // for the index invoices_kind
	}
	c.Filter(`i.entity = ?`, f.Entity)
	c.Filter(`i.region = ?`, f.Region)
	c.Filter(`i.run <> '' AND i.run = ?`, f.Run)
	if f.Customer != "" {
		// A company may pay for accounts of the units below it without having an account of its own.
		c.And(`i.id IN (WITH RECURSIVE units (id) AS (SELECT ?::TEXT UNION SELECT p.customer
			FROM customer_profiles AS p JOIN units ON p.parent = units.id WHERE p.parent <> '')
			SELECT s.invoice FROM units JOIN accounts AS a ON a.customer = units.id JOIN invoice_shares AS s ON s.account = a.id
			JOIN invoices AS d ON d.id = s.invoice WHERE ?::TEXT IN (a.customer, d.customer))`, f.Customer, f.Customer)
	}
	if n := strings.TrimSpace(f.Number); n != "" {
		const last = "\U0010FFFF"
		c.And(`i.number <> '' AND (i.number = ? OR i.number >= ? AND i.number < ?)`, n, strings.ToUpper(n), strings.ToUpper(n)+last)
	}
	switch State(f.State) {
	case "open":
		c.And(`i.open > 0`)
	case Draft: // as a constant, for the index invoices_drafts
		c.And(`i.state = 'draft'`)
	case Overdue:
		c.And(`i.open > 0 AND i.due_date < ?::DATE`, today)
	case Issued, PartlyPaid:
		c.And(`i.state = ? AND i.state <> 'paid' AND (i.open = 0 OR i.due_date >= ?::DATE)`, f.State, today)
	case Paid, "":
		c.Filter(`i.state = ?`, f.State)
	default: // the constant is for the index invoices_state
		c.And(`i.state = ? AND i.state <> 'paid'`, f.State)
	}
	for _, bound := range [][3]string{{"from", f.From, `i.issue_date >= ?::DATE`}, {"to", f.To, `i.issue_date <= ?::DATE`}} {
		if day, err := time.Parse(time.DateOnly, bound[1]); err == nil {
			c.And(bound[2], day)
		} else if bound[1] != "" {
			return nil, fault.Bad(bound[0], bound[1], "this is not a date", "write a date such as 2027-01-31")
		}
	}
	if user.Limited() {
		c.Args = append(c.Args, user.Regions)
		c.And(InRegions(len(c.Args)))
	}
	return c, nil
}

func (s *Service) list(ctx context.Context, tx store.Tx, c *api.Call, in invoiceFilter) (api.List[InvoiceSummary], error) {
	rows, err := s.summaries(ctx, tx, c.User, in)
	return api.ListOf(rows, in.Limit, func(v InvoiceSummary) string { return v.cursor }), err
}

// summaries reads one row more than the filter's limit.
func (s *Service) summaries(ctx context.Context, tx store.Tx, user access.Principal, f invoiceFilter) ([]InvoiceSummary, error) {
	today := s.Today()
	c, err := f.conditions(user, today)
	if err != nil {
		return nil, err
	}
	var last Invoice
	if err := db.ParseCursor(f.After, &last.Date, &last.CreatedAt, &last.Seq, &last.ID); err != nil {
		return nil, err
	}
	// The whole list follows an index. One customer's few documents can be sorted by the time of day too.
	key, marks, values := "i.issue_date, i.seq, i.id", "?::DATE, ?::INT8, ?::TEXT", []any{last.Date, last.Seq, last.ID}
	if f.Account != "" || f.Customer != "" {
		key, marks, values = "i.issue_date, i.created_at, i.seq, i.id", "?::DATE, ?::TIMESTAMPTZ, ?::INT8, ?::TEXT",
			[]any{last.Date, last.CreatedAt, last.Seq, last.ID}
	}
	beyond, order := "<", strings.ReplaceAll(key, ",", " DESC,")+" DESC"
	if f.Sort == "date" {
		beyond, order = ">", key
	}
	if f.After != "" {
		c.And(`(`+key+`) `+beyond+` (`+marks+`)`, values...)
	}
	type row struct {
		Invoice
		CustomerName, PayerNumber string
	}
	rows, err := db.Rows[row](ctx, tx, "list invoices",
		`SELECT `+headerColumns+`, (SELECT name FROM customers WHERE id = i.customer) AS customer_name,
		(SELECT coalesce(number::TEXT, '') FROM accounts WHERE id = i.account) AS payer_number
		FROM invoices AS i WHERE `+c.SQL()+` ORDER BY `+order+` LIMIT `+strconv.Itoa(f.Limit+1), c.Args...)
	return db.Column(rows, func(r row) InvoiceSummary {
		out := r.summary(today)
		out.CustomerName, out.AccountNumber, out.cursor = r.CustomerName, r.PayerNumber, db.Cursor(r.Date, r.CreatedAt, r.Seq, r.ID)
		return out
	}), err
}

// export lists a customer's documents for the export of their data.
func (s *Service) export(ctx context.Context, tx store.Tx, customer string) (any, error) {
	const most = 100_000
	return s.summaries(ctx, tx, access.Principal{}, invoiceFilter{Page: api.Page{Limit: most}, Customer: customer, Sort: "date", buyer: customer})
}

// mergeCustomers files a customer's documents under another. Their buyer and seller stay as they were printed.
func mergeCustomers(ctx context.Context, tx store.Tx, from, to string) error {
	_, err := db.Exec(ctx, tx, "move invoices", `UPDATE invoices SET customer = $2 WHERE customer = $1
		AND id IN (SELECT s.invoice FROM accounts AS a JOIN invoice_shares AS s ON s.account = a.id WHERE a.customer = $1)`, from, to)
	return err
}
