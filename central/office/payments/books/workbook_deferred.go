package books

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/runs/monthend"
	"meridian/internal/web"
)

// deferredRow is a row of the schedule of deferred revenue. All amounts are without tax.
type deferredRow struct{ opening, billed, closing sum }

func (r deferredRow) plus(o deferredRow) deferredRow {
	return deferredRow{r.opening.plus(o.opening), r.billed.plus(o.billed), r.closing.plus(o.closing)}
}

// cells adds earned revenue, which is revenue less the growth of deferred revenue, as in the reports.
func (r deferredRow) cells(currency string) []string {
	earned := r.opening.plus(r.billed).minus(r.closing)
	return []string{currency, r.opening.text(currency), r.billed.text(currency), earned.text(currency), r.closing.text(currency)}
}

// deferredSchedule has a month's rows. Their places have an entity, and no branch's name.
type deferredSchedule struct {
	rows     map[place]deferredRow
	branches map[string]string // names by id
}

// add adds one figure of a month end, which may be nil. sellers has the entities of the regions at that time.
func (d deferredSchedule) add(e *monthEnd, name string, sellers map[string]string, row func(sum) deferredRow) {
	if e == nil {
		return
	}
	for _, f := range e.Figures {
		if f.Name == name {
			at := place{Currency: f.Currency, Region: f.Region, Branch: f.Branch,
				Entity: cmp.Or(f.Entity, sellers[f.Region], entities.DefaultID)}
			d.rows[at] = d.rows[at].plus(row(f.Amount))
			d.branches[f.Branch] = f.BranchName
		}
	}
}

func (w *workbookWriter) schedule() deferredSchedule {
	d := deferredSchedule{rows: map[place]deferredRow{}, branches: map[string]string{}}
	frozen, before := w.period.Frozen, addMonths(w.period.Month, -1)
	d.add(w.closed.ends().of(before), monthend.Deferred, w.closed.covering(before).Frozen.Entities,
		func(a sum) deferredRow { return deferredRow{opening: a} })
	d.add(frozen.End, monthend.Revenue, frozen.Entities, func(a sum) deferredRow { return deferredRow{billed: a} })
	d.add(frozen.End, monthend.Deferred, frozen.Entities, func(a sum) deferredRow { return deferredRow{closing: a} })
	return d
}

// lateRevenue returns the revenue of closed months that was booked in this one, by currency.
func (w *workbookWriter) lateRevenue() (map[string]sum, error) {
	late := map[string]sum{}
	for _, c := range w.period.Frozen.Checks {
		for _, f := range c.Figures {
			if c.Name != "revenue" || f.Name != "late" {
				continue
			}
			var amount sum
			if err := amount.UnmarshalText([]byte(f.Amount)); err != nil {
				return nil, err
			}
			late[c.Currency] = amount
		}
	}
	return late, nil
}

// addDeferred adds the schedule of deferred revenue, unless the month was closed without month-end entries.
func (w *workbookWriter) addDeferred(ctx context.Context) error {
	if w.period.Frozen.End == nil {
		return nil
	}
	directory, err := store.Read(ctx, w.Reports, "books.entities", entities.All)
	if err != nil {
		return err
	}
	late, err := w.lateRevenue()
	if err != nil {
		return err
	}
	w.sheet(ctx, "Deferred revenue", "Legal entity", "Region", web.Mark("Branch"), "Currency",
		web.Mark("Deferred at the start"), web.Mark("Billed without tax"), web.Mark("Earned revenue"),
		web.Mark("Deferred at the end"))
	d, totals := w.schedule(), map[string]deferredRow{}
	add := func(currency string, r deferredRow, labels ...string) {
		w.row(append(labels, r.cells(currency)...)...)
		totals[currency] = totals[currency].plus(r)
	}
	for _, at := range slices.SortedFunc(maps.Keys(d.rows), comparePlaces) {
		add(at.Currency, d.rows[at], entityName(directory, at.Entity), at.Region, d.branches[at.Branch])
	}
	for _, currency := range slices.Sorted(maps.Keys(late)) {
		if late[currency].sign() != 0 {
			add(currency, deferredRow{billed: late[currency]}, web.T(ctx, "Of closed periods"), "", "")
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		w.row(append([]string{web.T(ctx, "Total"), "", ""}, totals[currency].cells(currency)...)...)
	}
	return nil
}

func comparePlaces(a, b place) int {
	return cmp.Or(cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.Entity, b.Entity), cmp.Compare(a.Region, b.Region),
		cmp.Compare(a.Branch, b.Branch))
}
