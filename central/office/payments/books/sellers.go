package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/runs/monthend"
)

// Journals are booked by region. A month-end entry moves their amounts to the legal entity that sold the service, where
// that is not the region's. Like the other entries it is computed from all history, so no closed month changes.

// betweenEntities holds what one legal entity owes another. It adds up to zero over all of them.
const betweenEntities = "asset/other-entities"

// sellerLine is a line of that entry, with the debits less credits of all months so far.
type sellerLine struct {
	place
	Kind    string `json:"kind"`
	Account string `json:"account"`
	Amount  sum    `json:"amount"`
}

// sellerEntry computes the entry for one month end.
type sellerEntry struct {
	end   *monthEnd
	books ledgerView // with the other month-end entries
	lines entries
}

// sellerLines returns nothing while there is one legal entity, or for the opening figures of a closed month.
func (s *service) sellerLines(ctx context.Context, tx store.Tx, e *monthEnd) (out []sellerLine, _ error) {
	directory, err := entities.All(ctx, tx)
	if err != nil {
		return nil, err
	}
	if len(directory) < 2 {
		return nil, nil
	}
	closed, err := readPeriods(ctx, tx)
	if err != nil {
		return nil, err
	}
	if monthOf(e.Day) <= closed.last() {
		return nil, nil
	}
	ends := closed.ends()
	ends.list = append(ends.list, e)
	v, err := readView(ctx, tx, e.Day, e.Day, "", ends)
	if err != nil {
		return nil, err
	}
	v.totals = slices.DeleteFunc(v.totals, func(t total) bool { return strings.HasPrefix(t.Kind, sellerKind) })
	if _, err := db.Exec(ctx, tx, "lengthen the timeout", `SET LOCAL statement_timeout = '2h'`); err != nil {
		return nil, err
	}
	day, _ := time.Parse(time.DateOnly, e.Day) // made from a valid month
	sales, err := readSales(ctx, tx, day, time.Date(day.Year(), day.Month(), day.Day()+1, 0, 0, 0, 0, s.zone))
	if err != nil {
		return nil, err
	}
	entry := sellerEntry{end: e, books: v, lines: entries{}}
	divisions, err := s.readDivisions(ctx, tx, day, entry.moveSales(sales))
	if err != nil {
		return nil, err
	}
	entry.moveSales(divisions)
	entry.moveFigure(monthend.Owed, customerDebts, customerBalances)
	entry.moveFigure(monthend.Deferred, deferredRevenue, deferralChange)
	entry.moveFigure(monthend.Accrued, accruedTax, taxIncluded)
	entry.clearBalances()
	for k, amount := range entry.lines {
		if amount.sign() != 0 {
			out = append(out, sellerLine{k.place, k.kind, k.account, amount})
		}
	}
	return out, nil
}

func (e sellerEntry) post(at place, kind, debit, credit string, amount sum) {
	to, from := entryKey{place: at, kind: kind, account: debit}, entryKey{place: at, kind: kind, account: credit}
	e.lines[to] = e.lines[to].plus(amount)
	e.lines[from] = e.lines[from].minus(amount)
}

func (e sellerEntry) sellerOf(f figure) string {
	return cmp.Or(f.Entity, e.books.directory.ForRegion(f.Region).ID)
}

// moveSales moves revenue, tax and cash, each with the customer's side of its journal. It returns what it has moved.
func (e sellerEntry) moveSales(sales []sale) (moved []sale) {
	for _, x := range sales {
		from := place{Currency: x.Currency, Region: x.Region, Entity: e.books.entityOf(x.Month, x.Region)}
		to := place{Currency: x.Currency, Region: x.SellerRegion, Entity: x.Seller}
		if to.Entity == "" && x.Region == "" {
			to.Entity = e.books.directory.ForRegion(to.Region).ID
		}
		if to.Entity == "" || to.Entity == from.Entity {
			continue
		}
		kind := cmp.Or(x.Kind, sellerKind)
		e.post(from, kind, customerBalances, x.Account, x.Amount)
		e.post(to, kind, x.Account, customerBalances, x.Amount)
		moved = append(moved, x)
	}
	return moved
}

// moveFigure replaces each entity's balance of an account by its own part of a figure.
func (e sellerEntry) moveFigure(name, account, against string) {
	for _, t := range e.books.totals {
		if t.Account == account {
			e.post(place{t.Currency, t.Region, t.Branch, t.BranchName, t.Entity}, sellerKind, against, account, t.balance())
		}
	}
	for _, f := range e.end.Figures {
		if f.Name != name {
			continue
		}
		at := f.bookedAt()
		at.Entity = e.sellerOf(f)
		if name == monthend.Owed {
			e.post(at, sellerKind, account, against, f.Amount)
		} else {
			e.post(at, sellerKind, against, account, f.Amount)
		}
	}
}

// clearBalances turns a balance that a customer has taken to another entity into a debt between the two. It only sets
// differences off against each other, so that it never hides one from the month's checks.
func (e sellerEntry) clearBalances() {
	excess := e.excessBalances()
	places := slices.SortedFunc(maps.Keys(excess), func(a, b place) int { return cmp.Compare(a.Entity, b.Entity) })
	for _, creditor := range places {
		for _, debtor := range places {
			amount, owed := excess[creditor], excess[debtor].negated()
			if owed.minus(amount).sign() < 0 {
				amount = owed
			}
			if creditor.Currency != debtor.Currency || amount.sign() <= 0 {
				continue
			}
			e.post(creditor, sellerKind, betweenEntities, customerBalances, amount)
			e.post(debtor, sellerKind, customerBalances, betweenEntities, amount)
			excess[creditor] = excess[creditor].minus(amount)
			excess[debtor] = excess[debtor].plus(amount)
		}
	}
}

// excessBalances returns, by entity and currency, the debit on customer balances that its customers do not explain.
func (e sellerEntry) excessBalances() map[place]sum {
	excess := map[place]sum{}
	add := func(entity, currency string, amount sum) {
		at := place{Currency: currency, Entity: entity}
		excess[at] = excess[at].plus(amount)
	}
	for _, t := range e.books.totals {
		if t.Account == customerBalances {
			add(t.Entity, t.Currency, t.balance())
		}
	}
	for k, amount := range e.lines {
		if k.account == customerBalances {
			add(k.Entity, k.Currency, amount)
		}
	}
	for _, f := range e.end.Figures {
		if f.Name == monthend.Prepaid {
			add(e.sellerOf(f), f.Currency, f.Amount)
		}
	}
	return excess
}
