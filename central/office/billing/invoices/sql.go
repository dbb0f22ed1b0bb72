package invoices

import (
	"context"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// column is one column of a set-based insert.
type column struct {
	name, sqlType string
	values        any
}

// columns collects the columns of an insert of rows.
type columns[R any] struct {
	rows []R
	list []column
}

func (c *columns[R]) text(name string, get func(R) string) {
	c.list = append(c.list, column{name, "TEXT", db.Column(c.rows, get)})
}

func (c *columns[R]) number(name string, get func(R) int64) {
	c.list = append(c.list, column{name, "INT8", db.Column(c.rows, get)})
}

func (c *columns[R]) amount(name string, get func(R) money.Amount) {
	c.number(name, func(r R) int64 { return int64(get(r)) })
}

func (c *columns[R]) flag(name string, get func(R) bool) {
	c.list = append(c.list, column{name, "BOOL", db.Column(c.rows, get)})
}

func (c *columns[R]) bytes(name string, get func(R) []byte) {
	c.list = append(c.list, column{name, "BYTEA", db.Column(c.rows, get)})
}

// time adds a DATE or TIMESTAMPTZ column. A zero time is NULL.
func (c *columns[R]) time(name, sqlType string, get func(R) time.Time) {
	times, values := db.Column(c.rows, get), make([]*time.Time, len(c.rows))
	for i := range times {
		if !times[i].IsZero() {
			values[i] = &times[i]
		}
	}
	c.list = append(c.list, column{name, sqlType, values})
}

// source returns the columns' names, and a table expression t with its arguments.
func (c *columns[R]) source() (names, from string, args []any) {
	var list, arrays []string
	for i, col := range c.list {
		list, arrays, args = append(list, col.name), append(arrays, fmt.Sprintf("$%d::%s[]", i+1, col.sqlType)), append(args, col.values)
	}
	names = strings.Join(list, ", ")
	return names, "unnest(" + strings.Join(arrays, ", ") + ") AS t (" + names + ")", args
}

func (c *columns[R]) insert(ctx context.Context, tx store.Tx, table string) error {
	if len(c.rows) == 0 {
		return nil
	}
	names, from, args := c.source()
	_, err := db.Exec(ctx, tx, "write "+table, `INSERT INTO `+table+` (`+names+`) SELECT `+names+` FROM `+from, args...)
	return err
}

// stored is a document with its parties as the table holds them.
type stored struct {
	*Invoice
	seller string
	buyer  []byte
}

// part is a line, tax or share with its document and its number there, from 1.
type part[T any] struct {
	of *Invoice
	n  int64
	v  *T
}

func partsOf[T any](docs []*Invoice, get func(*Invoice) []T) *columns[part[T]] {
	c := &columns[part[T]]{}
	for _, v := range docs {
		list := get(v)
		for i := range list {
			c.rows = append(c.rows, part[T]{v, int64(i + 1), &list[i]})
		}
	}
	c.text("invoice", func(p part[T]) string { return p.of.ID })
	c.number("n", func(p part[T]) int64 { return p.n })
	return c
}

func insertHeaders(ctx context.Context, tx store.Tx, docs []stored) error {
	c := columns[stored]{rows: docs}
	c.text("id", func(v stored) string { return v.ID })
	c.text("kind", func(v stored) string { return string(v.Kind) })
	c.text("state", func(v stored) string { return string(v.State) })
	c.text("entity", func(v stored) string { return v.Entity })
	c.text("series", func(v stored) string { return v.Series })
	c.number("seq", func(v stored) int64 { return v.Seq })
	c.text("number", func(v stored) string { return v.Number })
	c.text("customer", func(v stored) string { return v.Customer })
	c.text("account", func(v stored) string { return v.Account })
	c.text("region", func(v stored) string { return v.Region })
	c.text("currency", func(v stored) string { return string(v.Currency) })
	c.text("language", func(v stored) string { return v.Language })
	c.time("issue_date", "DATE", func(v stored) time.Time { return v.Date })
	c.time("due_date", "DATE", func(v stored) time.Time { return v.Due })
	c.time("period_from", "DATE", func(v stored) time.Time { return v.From })
	c.time("period_to", "DATE", func(v stored) time.Time { return v.To })
	c.time("created_at", "TIMESTAMPTZ", func(v stored) time.Time { return v.CreatedAt })
	c.text("run", func(v stored) string { return v.Run })
	c.text("corrects", func(v stored) string { return v.Corrects })
	c.text("reason", func(v stored) string { return v.Reason })
	c.flag("booked", func(v stored) bool { return v.Booked })
	c.text("seller", func(v stored) string { return v.seller })
	c.text("buyer_name", func(v stored) string { return v.Buyer.Name })
	c.bytes("buyer", func(v stored) []byte { return v.buyer })
	c.amount("net", func(v stored) money.Amount { return v.Net })
	c.amount("tax", func(v stored) money.Amount { return v.Tax })
	c.amount("total", func(v stored) money.Amount { return v.Total })
	c.amount("previous_balance", func(v stored) money.Amount { return v.PreviousBalance })
	c.amount("payments", func(v stored) money.Amount { return v.Payments })
	c.amount("adjustments", func(v stored) money.Amount { return v.Adjustments })
	c.amount("prepaid", func(v stored) money.Amount { return v.Prepaid })
	c.amount("open", func(v stored) money.Amount { return v.Open })
	c.amount("credited", func(v stored) money.Amount { return v.Credited })
	c.amount("written_off", func(v stored) money.Amount { return v.WrittenOff })
	return c.insert(ctx, tx, "invoices")
}

func insertLines(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	type row = part[Line]
	c := partsOf(docs, func(v *Invoice) []Line { return v.Lines })
	c.text("account", func(l row) string { return l.v.Account })
	c.text("subscription", func(l row) string { return l.v.Subscription })
	c.text("login", func(l row) string { return l.v.Login })
	c.text("service", func(l row) string { return l.v.Service })
	c.text("kind", func(l row) string { return l.v.Kind })
	c.text("offering", func(l row) string { return l.v.Offering })
	c.text("component", func(l row) string { return l.v.Component })
	c.text("ref", func(l row) string { return l.v.Ref })
	c.text("description", func(l row) string { return l.v.Description })
	c.time("period_from", "DATE", func(l row) time.Time { return l.v.From })
	c.time("period_to", "DATE", func(l row) time.Time { return l.v.To })
	c.number("quantity", func(l row) int64 { return l.v.Quantity })
	c.text("unit", func(l row) string { return l.v.Unit })
	c.amount("exact", func(l row) money.Amount { return l.v.Exact })
	c.amount("discount", func(l row) money.Amount { return l.v.Discount })
	c.amount("amount", func(l row) money.Amount { return l.v.Amount })
	c.flag("net_price", func(l row) bool { return l.v.NetPrice })
	c.text("tax_code", func(l row) string { return l.v.TaxCode })
	c.text("tax_category", func(l row) string { return l.v.TaxCategory })
	c.number("tax_rate", func(l row) int64 { return int64(l.v.TaxRate) })
	c.text("exemption", func(l row) string { return l.v.Exemption })
	c.amount("net", func(l row) money.Amount { return l.v.Net })
	c.amount("tax", func(l row) money.Amount { return l.v.Tax })
	c.number("corrects", func(l row) int64 { return int64(l.v.Corrects) })
	return c.insert(ctx, tx, "invoice_lines")
}

func insertTaxes(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	type row = part[Tax]
	c := partsOf(docs, func(v *Invoice) []Tax { return v.Taxes })
	c.text("code", func(t row) string { return t.v.Code })
	c.text("category", func(t row) string { return t.v.Category })
	c.number("rate", func(t row) int64 { return int64(t.v.Rate) })
	c.text("exemption", func(t row) string { return t.v.Exemption })
	c.amount("net", func(t row) money.Amount { return t.v.Net })
	c.amount("tax", func(t row) money.Amount { return t.v.Tax })
	c.amount("added", func(t row) money.Amount { return t.v.Added })
	return c.insert(ctx, tx, "invoice_taxes")
}

func insertShares(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	type row = part[Share]
	c := partsOf(docs, func(v *Invoice) []Share { return v.Shares })
	c.text("account", func(s row) string { return s.v.Account })
	c.text("name", func(s row) string { return s.v.Name })
	c.text("number", func(s row) string { return s.v.Number })
	c.text("kind", func(s row) string { return string(s.of.Kind) })
	c.time("issued_at", "TIMESTAMPTZ", func(s row) time.Time {
		if s.of.State == Draft {
			return time.Time{}
		}
		return s.of.CreatedAt
	})
	c.amount("total", func(s row) money.Amount { return s.v.Total })
	c.amount("added_tax", func(s row) money.Amount { return s.v.AddedTax })
	c.amount("carry", func(s row) money.Amount { return s.v.Carry })
	c.amount("open", func(s row) money.Amount { return s.v.Open })
	c.amount("debt_change", func(s row) money.Amount { return s.v.DebtChange })
	c.amount("payments", func(s row) money.Amount { return s.v.Payments })
	return c.insert(ctx, tx, "invoice_shares")
}
