// Package books gives the accountant the general ledger: reports, the close of a period, the export to an accounting
// program, and partners' statements and payouts. See docs/office/books.md.
//
// The core's journals have no index by time, and there is one for each charge. So a loop copies them, once each, into a
// journal by booking date, with each region's entries summed by day. A journal whose month is closed is booked on the
// first open day. The reports read only that copy, so neither late entries nor archiving change a closed period.
package books

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/ledger"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/invariant"
)

// monthLayout is the form of a month. Days and months are strings in this package, which sort as the dates do.
const monthLayout = "2006-01"

type service struct {
	*feature.Env
	zone     *time.Location // of booking dates
	ledger   *ledger.Books
	posting  chan struct{} // lets one goroutine of this server post at a time
	dater    *projection.Dater
	unbilled monthend.Unbilled
	figures  monthend.Source
}

// Register adds the routes, the pages and the loop that keeps the books current.
func Register(env *feature.Env, unbilled monthend.Unbilled, figures monthend.Source) {
	s := &service{Env: env, zone: tz.Of(env.Installation), ledger: ledger.NewBooks(env.DB.Ledger),
		posting: make(chan struct{}, 1),
		dater:   projection.NewDater(env), unbilled: unbilled, figures: figures}
	env.Jobs.Register(jobs.Kind{Name: jobKind, Run: s.runJob})
	loop.Start(env, loop.Loop{Name: "book journals", Every: postEvery, FirstOnly: true,
		When: feature.Probe{Due: []string{`SELECT 1` + fromUnbookedEpochs, `SELECT 1` + fromUnbookedJournals}}, Step: func(ctx context.Context) error {
			s.catchUp(ctx, time.Minute) // it logs its own failures, because reports call it too
			return nil
		}})

	op := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{
			Path: "/v1/books/" + path, ID: id, Summary: summary, Tag: "Books", Permission: need,
			And: []access.Permission{access.MoneyRead}, Scope: api.National,
		}
	}
	api.Get(env.API, op("trial-balance", "get-trial-balance", "Get the trial balance of a period", access.BooksRead), s.trialBalance)
	api.Get(env.API, op("journal", "list-journal-lines", "List the journal's lines", access.BooksRead), s.journal)
	api.Get(env.API, op("receivables", "list-receivables", "List open invoices by account and age", access.BooksRead), s.receivables)
	api.Get(env.API, op("tax", "get-invoiced-tax", "Get the invoiced tax by legal entity and rate", access.BooksRead), s.tax)
	charged := op("", "get-tax-report", "Sum the invoiced tax by the days of the charges", access.BooksRead)
	charged.Path = "/v1/taxes/report"
	api.Get(env.API, charged, s.chargedTax)
	api.Get(env.API, op("branches", "get-branch-results", "Get revenue and cash by legal entity and region", access.BooksRead), s.branches)
	api.Get(env.API, op("summary", "get-summary-journal", "Get a period's summary journal for an accounting program", access.BooksRead), s.summary)
	readtx.Get(env, op("accounts", "list-book-accounts", "List the accounts with their mapping", access.BooksRead), s.accounts)
	api.Post(env.API, op("accounts", "map-book-accounts", "Map accounts to those of an accounting program", access.BillingConfigure), s.mapAccounts)

	api.Get(env.API, op("periods", "list-periods", "List the accounting periods", access.BooksRead), s.periods)
	api.Get(env.API, op("periods/{month}/checks", "check-period", "Check a month's books", access.BooksRead), s.checks)
	api.GetFile(env.API, op("periods/{month}/workbook", "get-period-workbook", "Get a closed month as a workbook",
		access.BooksRead), workbookType, s.workbook)
	closing := op("periods/{month}/close", "close-period", "Close a month", access.BooksClose)
	closing.Snapshot = true
	api.Post(env.API, closing, s.closePeriod)
	reopen := op("periods/{month}/reopen", "reopen-period", "Reopen the last closed month", access.BooksClose)
	reopen.DualApproval = true
	api.Post(env.API, reopen, s.reopenPeriod)

	api.Get(env.API, op("partners", "list-partner-statements", "List the partners' statements of a month", access.BooksRead), s.statements)
	payout := op("partner-payouts", "book-partner-payout", "Book the payout of a partner's statement", access.BooksClose)
	payout.Amount = "amount"
	api.Post(env.API, payout, s.payOut)

	s.registerPages()
}

func (s *service) today() string { return s.Now().In(s.zone).Format(time.DateOnly) }

// DateRange is the booking dates of a report.
type DateRange struct {
	From    string `doc:"The first day, as YYYY-MM-DD. Default: the first of the month of through." json:"-" query:"from"`
	Through string `doc:"The last day, included. Default: the last of the month of from, or of this month." json:"-" query:"through"`
}

// resolve fills in the defaults and checks the dates.
func (r DateRange) resolve(today string) (DateRange, error) {
	var c fault.Collector
	c.Need(r.From == "" || isDay(r.From), "from", r.From, "not a valid date", "write it as YYYY-MM-DD")
	c.Need(r.Through == "" || isDay(r.Through), "through", r.Through, "not a valid date", "write it as YYYY-MM-DD")
	if err := c.Err(); err != nil {
		return r, err
	}
	switch {
	case r.From == "" && r.Through == "":
		r = wholeMonth(monthOf(today))
	case r.From == "":
		r.From = wholeMonth(monthOf(r.Through)).From
	case r.Through == "":
		r.Through = wholeMonth(monthOf(r.From)).Through
	}
	if r.Through < r.From {
		return r, fault.Bad("through", r.Through, "the period ends before it begins", "choose a later last day")
	}
	return r, nil
}

func isDay(text string) bool {
	t, err := time.Parse(time.DateOnly, text)
	return err == nil && t.Year() >= 1970 && t.Year() < 9999
}

func checkMonth(month string) error {
	if !isDay(month + "-01") {
		return fault.Bad("month", month, "not a valid month", "write it as YYYY-MM")
	}
	return nil
}

func monthOf(day string) string { return day[:len(monthLayout)] }

// startOf returns the first instant of a valid month in a zone.
func startOf(month string, zone *time.Location) time.Time {
	t, err := time.Parse(monthLayout, month)
	invariant.Check(err == nil, "the month %q was not checked", month)
	return time.Date(t.Year(), t.Month(), 1, 0, 0, 0, 0, zone)
}

func addMonths(month string, n int) string {
	return startOf(month, time.UTC).AddDate(0, n, 0).Format(monthLayout)
}

func wholeMonth(month string) DateRange {
	return DateRange{From: month + "-01", Through: startOf(month, time.UTC).AddDate(0, 1, -1).Format(time.DateOnly)}
}

// Report is the rows of a report, with a total for each currency.
type Report[T any] struct {
	From    string `json:"from,omitempty"`
	Through string `json:"through"`
	Closed  bool   `doc:"The whole period is closed, so its figures are final." json:"closed"`
	Behind  bool   `doc:"Journals still wait to be booked, so the figures are incomplete. Ask again later." json:"behind"`
	Items   []T    `json:"items" nullable:"false"`
	Totals  []T    `doc:"One for each currency, over all pages." json:"totals" nullable:"false"`
	Next    string `doc:"The value of after for the next page. Empty on the last page." json:"next"`
}

// begin checks a report's dates and brings the books up to date.
func begin[T any](ctx context.Context, s *service, dates DateRange) (Report[T], error) {
	dates, err := dates.resolve(s.today())
	if err != nil {
		return Report[T]{}, err
	}
	return Report[T]{From: dates.From, Through: dates.Through, Behind: !s.catchUp(ctx, reportWait), Items: []T{}, Totals: []T{}}, nil
}

// setClosed takes the last closed month. The journals that still wait cannot change a closed period.
func (r *Report[T]) setClosed(last string) {
	r.Closed = monthOf(r.Through) <= last
	r.Behind = r.Behind && !r.Closed
}
