package view

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/office/kit/change"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// Links gives the addresses of the reader's pages. An empty address makes no link.
type Links struct {
	Document func(TimelineDocument) string
	Order    func(TimelineOrder) string
	Pauses   string // where a scheduled pause can be cancelled
	Correct  string // where the last action can be corrected
}

// shape is how the bar draws a row. It is a class of the style sheet.
type shape string

const (
	charged  shape = "charged"
	foreign  shape = "foreign" // someone else has paid
	coming   shape = "coming"
	returned shape = "returned"
	paused   shape = "paused"
	ordered  shape = "ordered"
)

// row is one line of the tables, and one mark of the bar.
type row struct {
	at          time.Time // by which it is sorted
	from, until time.Time
	shape       shape
	plan, fee   string
	servedUntil time.Time // of a period whose last days were given back, or zero
	what        web.Cell
	amount      string // formatted; empty if there is none, or the reader may not see it
	documents   []TimelineDocument
}

type drawing struct {
	*ServiceTimeline
	links        Links
	past, future []row
}

// Card draws the timeline as a bar, and says the same in tables.
func (t *ServiceTimeline) Card(ctx context.Context, links Links) templ.Component {
	d := &drawing{ServiceTimeline: t, links: links}
	for i := range t.Periods {
		d.addPeriod(ctx, &t.Periods[i])
	}
	for _, p := range t.Pauses {
		r := row{at: p.From, from: p.From, until: p.Until, shape: paused, what: web.Text(web.T(ctx, "Paused")).WithNote(p.text(ctx))}
		if p.From.After(web.LocaleOf(ctx).Now) {
			r.what.Href = links.Pauses
			d.future = append(d.future, r)
		} else {
			d.past = append(d.past, r)
		}
	}
	for _, o := range t.Changes {
		what := web.Text(orderText(ctx, o)).WithNote(o.text(ctx))
		d.past = append(d.past, row{at: o.At.Add(-time.Second), from: o.At, until: o.At, shape: ordered, what: what})
	}
	for _, o := range t.Orders {
		what := web.Link(orderText(ctx, o), links.Order(o)).WithNote(o.text(ctx))
		d.future = append(d.future, row{at: o.At, from: o.At, until: o.At, shape: ordered, what: what})
	}
	for _, c := range t.Corrections {
		what := web.Text(correctionText(ctx, c.Mistake)).WithNote(TimelineOrigin{Author: c.By}.text(ctx))
		d.past = append(d.past, row{at: c.At, from: c.At, until: c.At, shape: ordered, what: what})
	}
	for _, b := range t.Bills {
		d.addBill(ctx, b)
	}
	for _, rows := range [][]row{d.past, d.future} {
		slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.at.Unix(), b.at.Unix()) })
	}
	all := web.Action{Label: web.T(ctx, "Whole history"), Href: web.Here(ctx, "periods", "1000"), Hide: t.Earlier == 0}
	return card(d, barOf(ctx, slices.Concat(d.past, d.future)), all)
}

func correctionText(ctx context.Context, mistake change.Mistake) string {
	return web.T(ctx, map[change.Mistake]string{
		change.WrongSale: web.Mark("The sale was corrected"), change.WrongChange: web.Mark("The plan change was corrected"),
		change.WrongPause: web.Mark("The pause was corrected"), change.WrongEnd: web.Mark("The termination was corrected"),
	}[mistake])
}

func orderText(ctx context.Context, o TimelineOrder) string {
	switch feed.Action(o.Action) {
	case feed.ActionChange:
		return web.T(ctx, "New plan: {name}", o.Plan)
	case feed.ActionTerminate:
		return web.T(ctx, "End of service: {name}", o.Plan)
	case feed.ActionBar:
		return web.T(ctx, "The service is barred")
	default:
		return web.T(ctx, "The bar is lifted")
	}
}

func (d *drawing) money(ctx context.Context, sign, amount string) string {
	if amount == "" {
		return ""
	}
	return web.Money(ctx, sign+amount, d.Currency)
}

func (d *drawing) feeRow(ctx context.Context, fee *TimelineFee, notes ...string) row {
	if fee.Discount != "" {
		notes = append(notes, web.T(ctx, "After a discount of {amount}", d.money(ctx, "", fee.Discount)))
	}
	if fee.Counted != "" {
		notes = append(notes, web.T(ctx, "Unused days pay {amount}", d.money(ctx, "", fee.Counted)))
	}
	what := web.Text(web.Join(ctx, fee.Plan, fee.Component)).WithNote(web.Join(ctx, notes...))
	return row{at: fee.From, from: fee.From, until: fee.Until, plan: fee.Offering, fee: fee.Component, what: what,
		amount: d.money(ctx, "", fee.Amount)}
}

func (d *drawing) addPeriod(ctx context.Context, p *TimelinePeriod) {
	payers := map[string]string{
		"previous_holder": web.T(ctx, "Paid by the previous holder"),
		"previous_system": web.T(ctx, "Charged by the previous billing system"),
	}
	r := d.feeRow(ctx, &p.TimelineFee, payers[p.PaidBy])
	r.shape, r.documents = charged, p.Lines
	if payers[p.PaidBy] != "" {
		r.shape, r.amount = foreign, ""
	}
	for _, x := range p.Returned {
		if (x.Kind == "refunded" || x.Kind == "carried") && !x.Until.Before(p.Until) {
			r.servedUntil = x.From
		}
	}
	d.past = append(d.past, r)
	for _, x := range p.Returned {
		back := row{at: x.From, from: x.From, until: x.Until, shape: returned, documents: x.Notes, amount: d.money(ctx, "-", x.Amount)}
		switch x.Kind {
		case "carried":
			back.what, back.amount = web.Text(web.T(ctx, "Carried over to the next plan")).WithNote(d.money(ctx, "", x.Amount)), ""
		case "outage":
			back.what = web.Text(web.T(ctx, "Credit for an outage"))
		case "credited":
			back.what = web.Text(web.T(ctx, "Credit note"))
		default:
			back.what = web.Text(web.T(ctx, "Refund of unused days"))
		}
		d.past = append(d.past, back)
	}
}

func (d *drawing) addBill(ctx context.Context, b TimelineBill) {
	for i := range b.Lines {
		fee, due := &b.Lines[i], ""
		if day := web.Date(ctx, b.At); day != web.Date(ctx, fee.From) {
			due = web.T(ctx, "Charged on {date}", day)
		}
		r := d.feeRow(ctx, fee, due)
		r.at, r.shape = b.At, coming
		if fee.Kind == "refund" {
			r.shape, r.what = returned, web.Text(web.T(ctx, "Refund of unused days"))
		}
		d.future = append(d.future, r)
	}
}

// days words a row's time by its first and last day.
func (r *row) days(ctx context.Context) string {
	first, last := web.Date(ctx, r.from), web.Date(ctx, r.until.Add(-time.Minute))
	switch {
	case r.shape == ordered:
		return web.DateTime(ctx, r.from)
	case r.until.IsZero():
		return web.T(ctx, "From {date}", first)
	case first == last || r.until.Sub(r.from) < time.Minute:
		return first
	}
	unbroken := func(date string) string { return web.Isolate(ctx, strings.Replace(date, " ", "\u00a0", 1)) }
	return unbroken(first) + "\u00a0– " + unbroken(last)
}

func (d *drawing) table(ctx context.Context, rows []row, empty string) templ.Component {
	priced := slices.ContainsFunc(rows, func(r row) bool { return r.amount != "" })
	return web.Table([]web.Column[row]{
		{Title: web.T(ctx, "Period"), Cell: func(r row) web.Cell { return web.Text(r.days(ctx)) }},
		{Title: web.T(ctx, "Description"), Cell: func(r row) web.Cell {
			if len(r.documents) > 0 {
				r.what.Content = withDocuments(r.what.Text, r.documents, d.links)
			}
			return r.what
		}},
		{Title: web.T(ctx, "Amount"), Numeric: true, Hide: !priced, Cell: func(r row) web.Cell {
			return web.Cell{Text: r.amount, NoWrap: true}
		}},
	}, rows, empty)
}
