package launch

import (
	"cmp"
	"context"
	"net/url"
	"strconv"
	"strings"

	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/launch/form"
	"meridian/internal/web"
)

// The inputs of the preview are no part of the draft. They travel in the page's address.
const (
	samplePrefix = "sample."
	sampleStart  = samplePrefix + "start"
)

// samples is the preview beside the editor.
type samples struct {
	usage    []sampleRow
	forecast *Forecast // nil if there is a problem
	problem  string
}

// sampleRow is the inputs for what each customer uses of one component.
type sampleRow struct {
	title  string
	fields []web.Field
}

// sampleQuery returns the preview's inputs that are filled in.
func sampleQuery(values url.Values) url.Values {
	query := url.Values{}
	for name := range values {
		if value := values.Get(name); strings.HasPrefix(name, samplePrefix) && value != "" {
			query.Set(name, value)
		}
	}
	return query
}

// load runs the preview. A refusal takes its place, and leaves the editor usable.
func (s *samples) load(r *console.Request, v *editor) {
	for name, values := range sampleQuery(r.HTTP.URL.Query()) {
		if !r.Submitted() {
			v.values.Set(name, values...)
		}
	}
	o := read(v.content.YAML)
	s.problem = web.T(r, "The invoices appear here when the plan is complete.")
	if o == nil {
		return
	}
	d, ok := form.Of(o)
	if !ok {
		return
	}
	units, in := form.New(r, d, form.Options{}), ForecastRequest{Content: v.content, Start: v.values.Get(sampleStart), Customers: usualCustomers(o)}
	for i := range o.Usage {
		u := &o.Usage[i]
		if o.Aside(u.Name) {
			continue
		}
		q := units.QuantityOf(string(u.Unit))
		row := sampleRow{title: web.Join(r, naming.Of(r, u.Name, u.Names), q.Unit())}
		for level, c := range in.Customers {
			used, name := &c.Usage[len(s.usage)], samplePrefix+strconv.Itoa(level)+"."+u.Name
			row.fields = append(row.fields, web.Field{Name: name, Label: web.Join(r, row.title, web.T(r, c.Name)), Placeholder: q.Show(used.Quantity)})
			used.Quantity = cmp.Or(q.Read(form.Number(v.values, name)), used.Quantity)
		}
		s.usage = append(s.usage, row)
	}
	if err := r.Post(forecastRoute, in, &s.forecast); err != nil && len(v.errors) == 0 {
		s.problem = r.Explain(err)
	}
}

// invoiceRow is a line of the preview's table: a label, and an amount for each customer.
type invoiceRow struct {
	label  web.Cell
	amount func(*ForecastCustomer) string
}

func (f *Forecast) rows(ctx context.Context) (rows []invoiceRow) {
	for i, v := range f.Customers[0].Invoices {
		rows = append(rows, invoiceRow{web.Cell{Text: web.Day(ctx, v.Date), NoWrap: true}, func(c *ForecastCustomer) string { return c.Invoices[i].Total }})
	}
	return append(rows,
		invoiceRow{web.Tag(web.Info, web.T(ctx, "Total")), func(c *ForecastCustomer) string { return c.Total }},
		invoiceRow{web.Text(web.T(ctx, "Tax in it")), func(c *ForecastCustomer) string { return c.Tax }})
}

func (f *Forecast) columns(ctx context.Context) []web.Column[invoiceRow] {
	columns := []web.Column[invoiceRow]{{Title: web.T(ctx, "Invoice, in {currency}", f.Currency), Cell: func(r invoiceRow) web.Cell { return r.label }}}
	for i := range f.Customers {
		c := &f.Customers[i]
		columns = append(columns, web.Column[invoiceRow]{Title: web.T(ctx, c.Name), Numeric: true, Cell: func(r invoiceRow) web.Cell {
			return web.AmountCell(ctx, r.amount(c), f.Currency)
		}})
	}
	return columns
}
