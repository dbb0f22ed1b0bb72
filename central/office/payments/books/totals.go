package books

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
)

// total is what one kind of journal posted to an account in a region and month.
type total struct {
	Account, Currency, Region, Kind, Month string
	Late                                   bool
	Before                                 bool // the report's first day
	Debit, Credit                          sum
	Branch, BranchName                     string // of deferred revenue
	Entity                                 string
}

func (t total) balance() sum { return t.Debit.minus(t.Credit) }

// ledgerView is the books up to a report's last day.
type ledgerView struct {
	totals    []total
	periods   closedPeriods
	directory entities.Directory
	ends      monthEnds
}

// readView reads the totals of one legal entity, or of all. An open month's regions belong to the entities that serve
// them now, and a closed month's to those that served them at the close.
func readView(ctx context.Context, tx store.Tx, from, through, entity string, ends monthEnds) (v ledgerView, err error) {
	if v.directory, err = entities.All(ctx, tx); err != nil {
		return v, err
	}
	if entity != "" {
		if _, err := entities.Get(ctx, tx, entity); err != nil {
			return v, err
		}
	}
	if v.periods, err = readPeriods(ctx, tx); err != nil {
		return v, err
	}
	v.totals, err = db.Rows[total](ctx, tx, "sum the books", `SELECT account, currency, region, kind, substr(day, 1, 7) AS month, late, day < $1 AS before,
		sum(debit)::TEXT AS debit, sum(credit)::TEXT AS credit FROM book_totals WHERE day <= $2 GROUP BY 1, 2, 3, 4, 5, 6, 7`, from, through)
	for k, amount := range ends.entries(through) {
		t := total{Account: k.account, Currency: k.Currency, Region: k.Region, Kind: k.kind, Month: monthOf(k.day),
			Before: k.day < from, Branch: k.Branch, BranchName: k.BranchName, Entity: k.Entity}
		t.Debit, t.Credit = amount.sides()
		v.totals = append(v.totals, t)
	}
	for i := range v.totals {
		t := &v.totals[i]
		t.Entity = cmp.Or(t.Entity, v.entityOf(t.Month, t.Region))
	}
	v.ends = ends
	v.totals = slices.DeleteFunc(v.totals, func(t total) bool { return entity != "" && t.Entity != entity })
	return v, err
}

func (v ledgerView) entityOf(month, region string) string {
	if p := v.periods.covering(month); p != nil {
		return cmp.Or(p.Frozen.Entities[region], entities.DefaultID)
	}
	return v.directory.ForRegion(region).ID
}

// view reads the books for a report.
func view[T any](ctx context.Context, s *service, r *Report[T], in entityQuery) (v ledgerView, err error) {
	var ends monthEnds
	if !in.WithoutMonthEnd {
		if ends, err = s.monthEnds(ctx, DateRange{r.From, r.Through}, endsWait); err != nil {
			return v, err
		}
	}
	v, err = store.Read(ctx, s.Reports, "books.view", func(ctx context.Context, tx store.Tx) (ledgerView, error) {
		return readView(ctx, tx, r.From, r.Through, in.Entity, ends)
	})
	r.Behind = r.Behind || ends.behind
	r.setClosed(v.periods.last())
	return v, err
}

func entityName(d entities.Directory, id string) string {
	e, _ := d.Find(id)
	return cmp.Or(e.Name, id)
}
