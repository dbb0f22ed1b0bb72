package books

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// periodChecks is what the accountant signs a month on.
type periodChecks struct {
	Month  string        `json:"month"`
	Closed bool          `doc:"The checks are those of the close. An earlier release has kept none." json:"closed"`
	Behind bool          `doc:"The figures are still being computed. Ask again later." json:"behind"`
	Items  []periodCheck `json:"items" nullable:"false"`

	Reason    string    `doc:"Why the month was closed although a check needed attention." json:"reason,omitempty"`
	CheckedAt time.Time `doc:"With background: when the job finished these checks." json:"checked_at,omitzero"`
	Job       *jobs.Job `doc:"With background: the job that the checks wait for." json:"job,omitempty"`
}

// periodCheck compares two records of the same thing.
type periodCheck struct {
	Name       string              `enum:"usage,billing,bank,receivables,tax,revenue" json:"name"`
	Currency   string              `json:"currency,omitempty"`
	OK         bool                `json:"ok"`
	Figures    []checkFigure       `json:"figures,omitempty"`
	Bridge     []checkFigure       `doc:"Of the bank: from its closing balance to the ledger's figure." json:"bridge,omitempty"`
	Difference string              `doc:"The ledger's figure less the other ones." json:"difference,omitempty"`
	Rows       []monthend.CheckRow `doc:"The first 100." json:"rows,omitempty"`
	More       bool                `doc:"There are further rows." json:"more,omitempty"`
}

func needAttention(checks []periodCheck) bool {
	return slices.ContainsFunc(checks, func(c periodCheck) bool { return !c.OK })
}

// checkFigure is an amount of a check.
type checkFigure struct {
	Name   string `json:"name"`
	Amount string `json:"amount"`
	Note   bool   `doc:"It is for information, and no part of the difference." json:"note,omitempty"`
}

type checksRequest struct {
	Month      string `json:"-" path:"month"`
	Background bool   `doc:"From 2000 customers on, leave the checks to a job. Return its progress, or its result of the last hour." json:"-" query:"background"`
	Since      int64  `doc:"With background: the job must have begun at this time or later, in Unix milliseconds." json:"-" minimum:"0" query:"since"`
}

func (s *service) checks(ctx context.Context, _ *api.Call, in checksRequest) (periodChecks, error) {
	out := periodChecks{Month: in.Month, Items: []periodCheck{}}
	if err := checkMonth(in.Month); err != nil {
		return out, err
	}
	if in.Month >= monthOf(s.today()) {
		return out, fault.New(fault.Conflict, "month", in.Month, "this month has not ended", "close it after its last day")
	}
	closed, err := store.Read(ctx, s.Reports, "books.closed", readPeriods)
	if err != nil {
		return out, err
	}
	if p := closed.covering(in.Month); p != nil {
		if out.Closed = true; p.Month == in.Month {
			out.Items = append(out.Items, p.Frozen.Checks...)
			out.Reason = p.Reason
		}
		return out, nil
	}
	current := s.catchUp(ctx, reportWait)
	large, err := s.isLarge(ctx)
	if err != nil {
		return out, err
	}
	if in.Background && large && current {
		if in.Since > s.Wall().Add(time.Minute).UnixMilli() { // servers' clocks may differ
			return out, fault.Bad("since", strconv.FormatInt(in.Since, 10), "this time has not come", "give an earlier time")
		}
		return s.keptChecks(ctx, out, time.UnixMilli(in.Since))
	}
	ends, err := s.monthEnds(ctx, wholeMonth(in.Month), reportWait)
	if out.Behind = !current || ends.behind; err != nil || out.Behind {
		return out, err
	}
	out.Items, err = s.runChecks(ctx, in.Month, ends)
	return out, err
}

// checker runs the checks of one month in one snapshot.
type checker struct {
	*service
	tx            store.Tx
	month         string
	dates         DateRange
	start, end    time.Time
	books         ledgerView
	now, previous *monthEnd
	currencies    []string
	done          []periodCheck
}

// checkSteps is how many of the checks read the database.
const checkSteps = 5

func (s *service) runChecks(ctx context.Context, month string, ends monthEnds) ([]periodCheck, error) {
	return store.Read(ctx, s.Reports, "books.checks", func(ctx context.Context, tx store.Tx) (_ []periodCheck, err error) {
		c := checker{service: s, tx: tx, month: month, dates: wholeMonth(month), now: ends.of(month),
			previous: ends.of(addMonths(month, -1)), start: startOf(month, s.zone), end: startOf(addMonths(month, 1), s.zone)}
		if _, err := db.Exec(ctx, tx, "lengthen the timeout", `SET LOCAL statement_timeout = '2h'`); err != nil {
			return nil, err
		}
		if c.books, err = readView(ctx, tx, c.dates.From, c.dates.Through, "", ends); err != nil {
			return nil, err
		}
		c.currencies = distinct(db.Column(c.books.totals, func(t total) string { return t.Currency }))
		for _, check := range [checkSteps]func(context.Context) error{c.checkUsage, c.checkBilling, c.checkBank,
			c.checkDebts, c.checkTax} {
			if err := check(ctx); err != nil {
				return nil, err
			}
			monthend.Step(ctx)
		}
		c.checkRevenue()
		return c.done, nil
	})
}

func distinct(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// part is a named amount of a check.
type part struct {
	name   string
	amount sum
}

// list adds a check that passes if it has no rows.
func (c *checker) list(name string, rows []monthend.CheckRow) *periodCheck {
	c.done = append(c.done, periodCheck{Name: name, OK: len(rows) == 0,
		Rows: rows[:min(len(rows), monthend.MaxRows)], More: len(rows) > monthend.MaxRows})
	return &c.done[len(c.done)-1]
}

// compare also wants the parts to add up to the ledger's figure.
func (p *periodCheck) compare(currency string, booked sum, parts ...part) {
	difference := booked
	for _, x := range parts {
		difference = difference.minus(x.amount)
		p.Figures = append(p.Figures, checkFigure{Name: x.name, Amount: x.amount.text(currency)})
	}
	p.Figures = append(p.Figures, checkFigure{Name: "ledger", Amount: booked.text(currency)})
	p.Currency, p.Difference, p.OK = currency, difference.text(currency), p.OK && difference.sign() == 0
}

func (p *periodCheck) note(name string, amount sum) {
	p.Figures = append(p.Figures, checkFigure{Name: name, Amount: amount.text(p.Currency), Note: true})
}

// debits adds up the debits less credits of the totals that fit.
func (c *checker) debits(currency string, fits func(total) bool) (out sum) {
	for _, t := range c.books.totals {
		if t.Currency == currency && fits(t) {
			out = out.plus(t.balance())
		}
	}
	return out
}

// foundRow is a CheckRow as it is selected.
type foundRow struct {
	monthend.CheckRow
	Micro sum
}

func shownRows(found []foundRow) []monthend.CheckRow {
	return db.Column(found, func(r foundRow) monthend.CheckRow {
		r.Amount = r.Micro.text(r.Currency)
		return r.CheckRow
	})
}

func (c *checker) checkUsage(ctx context.Context) error {
	marks, err := readWatermarks(ctx, c.tx)
	var rows []monthend.CheckRow
	for _, m := range marks {
		row := monthend.CheckRow{Kind: "region", ID: m.Region}
		if m.Until > 0 {
			row.Day = time.Unix(m.Until, 0).In(c.zone).Format(time.DateOnly)
		}
		if m.Until < c.end.Unix() {
			rows = append(rows, row)
		}
	}
	c.list("usage", rows)
	return err
}

func (c *checker) checkBilling(ctx context.Context) error {
	rows, err := c.unbilled(ctx, c.tx, c.end)
	c.list("billing", rows)
	return err
}

func (c *checker) checkDebts(ctx context.Context) error {
	day := startOf(c.month, time.UTC).AddDate(0, 1, -1)
	carried, err := dayend.Read(ctx, c.tx, day)
	if err != nil {
		return err
	}
	odd := db.Column(money.WithoutCents(), func(c money.Currency) string { return string(c) })
	aged, err := db.Rows[agedRow](ctx, c.tx, "sum receivables",
		agedItems(carried)+`SELECT currency, sum(amount)::TEXT AS f FROM aged GROUP BY currency`,
		day, c.end, "", "", odd, db.Column(odd, minorUnit))
	open := map[string]sum{}
	for _, r := range aged {
		open[r.Currency] = r.F
	}
	ofCustomers := append(nettedAccounts(), customerBalances, rolledUp(journal.RestoreExcess))
	for _, currency := range c.currencies {
		owed, check := c.now.total(monthend.Owed, currency), c.list("receivables", nil)
		check.compare(currency, c.debits(currency, func(t total) bool { return slices.Contains(ofCustomers, t.Account) }),
			part{"open_items", open[currency]}, part{"not_invoiced", owed.minus(open[currency])},
			part{"prepaid", c.now.total(monthend.Prepaid, currency).negated()})
		check.note("owed", owed)
	}
	return err
}

func (c *checker) checkTax(ctx context.Context) error {
	rates, err := sumTax(ctx, c.tx, c.dates, "")
	if err != nil {
		return err
	}
	invoiced := map[string]sum{}
	for _, r := range rates {
		invoiced[r.Currency] = invoiced[r.Currency].plus(r.Tax)
	}
	for _, currency := range c.currencies {
		booked := c.debits(currency, func(t total) bool { return !t.Before && t.Account == journal.TaxPayable }).negated()
		var found []foundRow
		if booked.minus(invoiced[currency]).sign() != 0 {
			found, err = db.Rows[foundRow](ctx, c.tx, "list documents of another month",
				`SELECT 'document' AS kind, id, customer,
					issue_date::TEXT AS day, tax::TEXT AS micro, currency FROM published.invoices
				WHERE currency = $1 AND tax <> 0 AND state <> 'draft' AND kind <> 'pro_forma'
					AND (substr(issue_date::TEXT, 1, 7) = $2) <> (created_at >= $3 AND created_at < $4)
				ORDER BY issue_date, id LIMIT $5`, currency, c.month, c.start, c.end, monthend.MaxRows+1)
			if err != nil {
				return err
			}
		}
		check := c.list("tax", shownRows(found))
		check.compare(currency, booked, part{"documents", invoiced[currency]})
		check.note("accrued", c.now.total(monthend.Accrued, currency))
		rounding := c.debits(currency, func(t total) bool { return !t.Before && t.Account == roundingAccount })
		if rounding.value().CmpAbs(c.now.total(monthend.MayRound, currency).value()) > 0 {
			check.OK = false
			check.note("beyond_rounding", rounding)
		} else {
			check.note("rounding", rounding)
		}
	}
	return nil
}

func (c *checker) checkRevenue() {
	for _, currency := range c.currencies {
		var income, shares, absorbed, late sum
		for _, t := range c.books.totals {
			credit := t.balance().negated()
			switch {
			case t.Currency != currency || t.Before:
				continue
			case t.Account == journal.OverrunAbsorbed:
				absorbed = absorbed.minus(credit)
			case !strings.HasPrefix(t.Account, "income/"):
				continue
			default:
				income = income.plus(credit)
			}
			if t.Kind == shareKind {
				shares = shares.plus(credit)
			} else if t.Late {
				late = late.plus(credit)
			}
		}
		// The tax of earlier months has grown since their close by the tax in the late charges.
		earlierTax := c.now.total(monthend.TaxSoFar, currency).minus(c.now.total(monthend.TaxInPrices, currency))
		late = late.minus(earlierTax).plus(c.previous.total(monthend.TaxSoFar, currency))
		check := c.list("revenue", nil)
		check.compare(currency, income, part{"report", c.now.total(monthend.Revenue, currency)}, part{"late", late},
			part{"absorbed", absorbed}, part{"shares", shares})
		check.note("deferred", c.now.total(monthend.Deferred, currency))
	}
}
