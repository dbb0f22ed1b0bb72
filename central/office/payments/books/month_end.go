package books

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs/monthend"
	"meridian/internal/pure/journal"
)

// Accounts of the month-end entries.
const (
	customerDebts    = "asset/receivable"
	customerBalances = "liability/prepaid"
	accruedTax       = "liability/tax-accrued"
	deferredRevenue  = "liability/deferred-revenue"
	deferralChange   = "deferral/revenue" // not under income/, because revenue stays as charged
	earlierPeriods   = "equity/earlier-periods"
)

// Kinds of the month-end entries.
const (
	balancesKind = "month_end_balances"
	taxKind      = "month_end_tax"
	deferralKind = "month_end_deferral"
	openingKind  = "month_end_opening"

	sellerKind       = "month_end_entities"
	sellerPayoutKind = "month_end_entities_payout" // reports show payouts apart from payments
	sellerShareKind  = "month_end_entities_share"  // and partners' shares apart from charges
)

// nettedAccounts are the technical parts of customers' balances. A month-end entry clears them.
func nettedAccounts() []string {
	return []string{customerDebts, "asset/offline-lent", creditLimits, journal.Promotions}
}

// place is where a figure or a month-end entry belongs.
type place struct {
	Currency   string `json:"currency"`
	Region     string `json:"region,omitempty"`
	Branch     string `json:"branch,omitempty"`
	BranchName string `json:"branch_name,omitempty"`
	Entity     string `json:"entity,omitempty"` // empty for that of the region
}

// figure is an amount of package monthend, or the balance of one of the nettedAccounts.
type figure struct {
	place
	Name   string `json:"name"`
	Amount sum    `json:"amount"`
}

// bookedAt is the place of the figure's own entry. Only deferred revenue is booked by branch.
func (f figure) bookedAt() place {
	at := place{Currency: f.Currency, Region: f.Region}
	if f.Name == monthend.Deferred {
		at.Branch, at.BranchName = f.Branch, f.BranchName
	}
	return at
}

// monthEnd is the figures at the end of a month, or of today in the running month. A close stores it.
type monthEnd struct {
	Day     string       `json:"day"`
	Figures []figure     `json:"figures"`
	Sellers []sellerLine `json:"sellers,omitempty"`
}

// total adds up one figure. e may be nil.
func (e *monthEnd) total(name, currency string) (out sum) {
	for i := 0; e != nil && i < len(e.Figures); i++ {
		if f := &e.Figures[i]; f.Name == name && f.Currency == currency {
			out = out.plus(f.Amount)
		}
	}
	return out
}

func (s *service) computeEnd(ctx context.Context, day string) (*monthEnd, error) {
	date, _ := time.Parse(time.DateOnly, day) // made from a valid month
	rows, err := s.figures(ctx, date)
	if err != nil {
		return nil, err
	}
	var figures []figure
	for _, r := range rows {
		for name, text := range r.Amounts {
			f := figure{place: place{r.Currency, r.Region, r.Branch, r.BranchName, r.Entity}, Name: name}
			if err := f.Amount.UnmarshalText([]byte(text)); err != nil {
				return nil, err
			}
			if f.Amount.sign() != 0 {
				figures = append(figures, f)
			}
		}
	}
	return store.Read(ctx, s.Reports, "books.netted", func(ctx context.Context, tx store.Tx) (*monthEnd, error) {
		netted, err := db.Rows[figure](ctx, tx, "sum customers' accounts", `SELECT account AS name, currency, region,
			sum(debit - credit)::TEXT AS amount FROM book_totals WHERE account = ANY($1::TEXT[]) AND day <= $2 GROUP BY 1, 2, 3`,
			nettedAccounts(), day)
		if err != nil {
			return nil, err
		}
		e := &monthEnd{Day: day, Figures: append(netted, figures...)}
		e.Sellers, err = s.sellerLines(ctx, tx, e)
		return e, err
	})
}

// entryKey names a line of a month-end entry.
type entryKey struct {
	place
	day, kind, account string
}

// entries has the lines' debits less credits.
type entries map[entryKey]sum

// post adds the entries that bring the ledger to a month end's figures, or takes them back. e may be nil.
func (lines entries) post(e *monthEnd, day string, back bool) {
	if e == nil {
		return
	}
	for _, l := range e.Sellers {
		if back {
			l.Amount = l.Amount.negated()
		}
		k := entryKey{l.place, day, l.Kind, l.Account}
		lines[k] = lines[k].plus(l.Amount)
	}
	for _, f := range e.Figures {
		if back {
			f.Amount = f.Amount.negated()
		}
		f.place = f.bookedAt()
		move := func(kind, debit, credit string) {
			to, from := entryKey{f.place, day, kind, debit}, entryKey{f.place, day, kind, credit}
			lines[to], lines[from] = lines[to].plus(f.Amount), lines[from].minus(f.Amount)
		}
		switch {
		case f.Name == monthend.Owed:
			move(balancesKind, customerDebts, customerBalances)
		case slices.Contains(nettedAccounts(), f.Name):
			move(balancesKind, customerBalances, f.Name)
		case f.Name == monthend.Deferred:
			move(deferralKind, deferralChange, deferredRevenue)
		// Income loses the tax of each charge. The part that is neither invoiced nor accrued is rounding.
		case f.Name == monthend.TaxSoFar:
			move(taxKind, taxIncluded, roundingAccount)
		case f.Name == monthend.Invoiced:
			move(taxKind, roundingAccount, taxIncluded)
		case f.Name == monthend.Accrued:
			move(taxKind, roundingAccount, accruedTax)
		}
	}
}

// open adds the opening entry for months that were closed without month-end entries. It leaves the result alone.
func (lines entries) open(e *monthEnd) {
	plain := entries{}
	plain.post(e, addMonths(monthOf(e.Day), 1)+"-01", false)
	for k, amount := range plain {
		if k.account == taxIncluded || k.account == roundingAccount || k.account == deferralChange {
			k.account = earlierPeriods
		}
		k.kind = openingKind
		lines[k] = lines[k].plus(amount)
	}
}

// monthEnds has the month ends that a report needs, oldest first.
type monthEnds struct {
	list    []*monthEnd
	opening *monthEnd // the one in list whose month was closed without entries; may be nil
	behind  bool      // an open month's is not ready
}

// of returns nil for a month without figures.
func (m monthEnds) of(month string) *monthEnd {
	if i := slices.IndexFunc(m.list, func(e *monthEnd) bool { return monthOf(e.Day) == month }); i >= 0 {
		return m.list[i]
	}
	return nil
}

// entries returns the lines up to a day. Each month's are the change since the month end before.
func (m monthEnds) entries(through string) entries {
	lines := entries{}
	var previous *monthEnd
	for _, e := range m.list {
		if e == m.opening {
			lines.open(e)
		} else {
			lines.post(previous, e.Day, true)
			lines.post(e, e.Day, false)
		}
		previous = e
	}
	maps.DeleteFunc(lines, func(k entryKey, amount sum) bool { return amount.sign() == 0 || k.day > through })
	return lines
}

// ends returns the month ends that the closes have stored.
func (p closedPeriods) ends() (m monthEnds) {
	for _, c := range p {
		if c.Frozen.Opening != nil {
			m.list, m.opening = append(m.list, c.Frozen.Opening), c.Frozen.Opening
		}
		if c.Frozen.End != nil {
			m.list = append(m.list, c.Frozen.End)
		}
	}
	return m
}

// monthEnds reads those of the closed months, and computes those of the open months in and just before a period.
func (s *service) monthEnds(ctx context.Context, dates DateRange, wait time.Duration) (monthEnds, error) {
	plan, err := s.planEnds(ctx, dates)
	if err != nil {
		return monthEnds{}, err
	}
	fresh, err := s.openEnds(ctx, plan.days, wait)
	return plan.with(fresh), err
}

// endsPlan says which month ends a period needs.
type endsPlan struct {
	closed monthEnds
	days   []string // of those that no close has stored, oldest first
	opens  bool     // the first day ends a month that was closed without entries
}

// with completes the month ends with those of the plan's days.
func (p endsPlan) with(fresh []*monthEnd) monthEnds {
	m := p.closed
	if m.behind = len(fresh) < len(p.days); m.behind {
		return m
	}
	if m.list = append(m.list, fresh...); p.opens {
		m.opening = fresh[0]
	}
	return m
}

func (s *service) planEnds(ctx context.Context, dates DateRange) (p endsPlan, _ error) {
	var closed closedPeriods
	var first string
	today := s.today()
	err := s.Reports.View(ctx, "books.month-ends", func(ctx context.Context, tx store.Tx) (err error) {
		if closed, err = readPeriods(ctx, tx); err != nil {
			return err
		}
		first, err = firstMonth(ctx, tx, monthOf(today))
		return err
	})
	if err != nil {
		return p, err
	}
	p.closed = closed.ends()
	p.opens = len(closed) > 0 && len(p.closed.list) == 0 && monthOf(dates.Through) > closed.last()
	if p.opens {
		p.days = append(p.days, wholeMonth(closed.last()).Through)
	}
	first = max(first, min(addMonths(monthOf(dates.From), -1), monthOf(today)))
	for month := first; month <= monthOf(today); month = addMonths(month, 1) {
		if day := min(wholeMonth(month).Through, today); month > closed.last() && day <= dates.Through {
			p.days = append(p.days, day)
		}
	}
	return p, nil
}
