package books

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/format/tabular"
	"meridian/internal/web"
)

const workbookType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

// maxSheetRows bounds the workbook's lists of accounts and of journal lines.
const maxSheetRows = 100_000

type workbookRequest struct {
	Month    string `json:"-" path:"month"`
	Language string `default:"en" enum:"@languages" json:"-" query:"lang"`
}

// workbook names accounts by their ids, so it holds no personal data.
func (s *service) workbook(ctx context.Context, c *api.Call, in workbookRequest) (api.File, error) {
	if err := checkMonth(in.Month); err != nil {
		return api.File{}, err
	}
	closed, err := store.Read(ctx, s.Reports, "books.closed", readPeriods)
	if err != nil {
		return api.File{}, err
	}
	p := closed.covering(in.Month)
	if p == nil || p.Month != in.Month {
		return api.File{}, fault.New(fault.Conflict, "month", in.Month, "this month is not closed", "close it first")
	}
	ctx = web.WithLocale(ctx, web.Locale{Language: in.Language, Zone: s.zone, Now: s.Now(),
		Context: textContext})
	w := workbookWriter{service: s, closed: closed, period: p, query: entityQuery{DateRange: wholeMonth(in.Month)}}
	w.addChecks(ctx)
	for _, add := range []func(context.Context) error{w.addLedger, w.addResults, w.addDeferred, w.addLists} {
		if err := add(ctx); err != nil {
			return api.File{}, err
		}
	}
	err = s.DB.Do(ctx, "books.workbook", func(ctx context.Context, tx store.Tx) error {
		return s.Core.Access.Record(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From, Action: "export",
			Object: "period/" + in.Month, Before: []byte("null"), After: []byte(`{"format":"xlsx"}`)})
	})
	name := "books_" + in.Month + ".xlsx"
	if s.Sandbox != nil {
		name = "sample_" + name
	}
	return api.File{Name: name, Write: func(out io.Writer) error { return tabular.WriteWorkbook(out, w.sheets...) }}, err
}

type workbookWriter struct {
	*service
	closed closedPeriods
	period *closedPeriod
	query  entityQuery
	sheets []tabular.Worksheet
}

// sheet begins a sheet. The columns after "Currency" are numbers. The pages mark these texts for translation.
func (w *workbookWriter) sheet(ctx context.Context, name string, titles ...string) {
	s := tabular.Worksheet{Name: web.T(ctx, name)}
	for i, title := range titles {
		s.Header = append(s.Header, web.T(ctx, title))
		s.Numeric = append(s.Numeric, i > slices.Index(titles, "Currency"))
	}
	w.sheets = append(w.sheets, s)
}

func (w *workbookWriter) row(cells ...string) {
	last := &w.sheets[len(w.sheets)-1]
	last.Rows = append(last.Rows, cells)
}

func (w *workbookWriter) addChecks(ctx context.Context) {
	w.sheet(ctx, "Checks", "Checks", "Name", "Currency", "Amount")
	w.row(web.T(ctx, "Month"), w.period.Month)
	w.row(web.T(ctx, "Closed on"), w.period.ClosedAt.In(w.zone).Format(time.RFC3339))
	w.row(web.T(ctx, "Closed by"), w.period.ClosedBy)
	if w.period.Reason != "" {
		w.row(web.T(ctx, "Reason for closing"), w.period.Reason)
	}
	words := checkWords()
	for _, c := range w.period.Frozen.Checks {
		w.row(web.T(ctx, words[c.Name]), c.verdict(ctx).Text, c.Currency, c.Difference)
		for _, f := range slices.Concat(c.Bridge, c.Figures) {
			w.row("", web.T(ctx, words[f.Name]), c.Currency, f.Amount)
		}
		for _, r := range c.Rows {
			details := strings.Fields(r.ID + " " + r.Since + " " + r.Day)
			w.row("", web.T(ctx, words[r.Kind])+": "+strings.Join(details, " "), r.Currency, r.Amount)
		}
	}
}

func (w *workbookWriter) addLedger(ctx context.Context) error {
	balances, err := w.balancesOf(ctx, w.query, withoutCreditLimits)
	if err != nil {
		return err
	}
	w.sheet(ctx, "Trial balance", "Ledger account", "Name", "Currency", "Opening debit", "Opening credit", "Debit", "Credit",
		"Closing debit", "Closing credit")
	for _, r := range slices.Concat(balances.Items, balances.Totals) {
		w.row(r.Account, web.T(ctx, cmp.Or(r.Name, "Total")), r.Currency, r.OpeningDebit, r.OpeningCredit, r.Debit, r.Credit,
			r.ClosingDebit, r.ClosingCredit)
	}
	w.row("", web.T(ctx, "Debit and credit leave out credit limits. The journal lists them."))
	summary, err := w.summary(ctx, nil, w.query)
	w.sheet(ctx, "Summary journal", "Legal entity", "Code", "Name", "Currency", "Debit", "Credit")
	for _, r := range summary.Items {
		w.row(r.EntityName, r.Code, r.title(ctx), r.Currency, r.Debit, r.Credit)
	}
	return err
}

func (w *workbookWriter) addResults(ctx context.Context) error {
	results, err := w.branches(ctx, nil, w.query)
	if err != nil {
		return err
	}
	w.sheet(ctx, "Revenue and cash", "Legal entity", "Region", "Currency", "Charged", "Other income", "Tax",
		"Partners' shares",
		"Income in the ledger", "Of closed periods", "Cash received", "Paid out")
	for _, r := range results.Items {
		w.row(r.EntityName, r.Region, r.Currency, r.Charged, r.Other, r.Tax, r.Partners, r.Revenue, r.Late,
			r.Received, r.PaidOut)
	}
	tax, err := w.tax(ctx, nil, w.query)
	w.sheet(ctx, "Tax", "Legal entity", "Category", "Currency", "Rate, %", "Net", "Tax", "Gross", "Tax on credit notes")
	for _, r := range tax.Items {
		w.row(r.EntityName, r.Category, r.Currency, r.Rate, r.Net, r.Tax, r.Gross, r.Credited)
	}
	return err
}

func (w *workbookWriter) addLists(ctx context.Context) error {
	page := api.Page{Limit: maxSheetRows}
	sayIfCut := func(next string) {
		if next != "" {
			w.row(web.T(ctx, "This sheet has only the first 100 000 rows. The API lists all of them."))
		}
	}
	debts, err := w.receivables(ctx, nil, receivablesQuery{Page: page, Through: w.query.Through})
	if err != nil {
		return err
	}
	w.sheet(ctx, "Receivables", "Customer account", "Currency", "Not due", "1 to 30 days", "31 to 60 days", "61 to 90 days",
		"Over 90 days", "Total")
	sayIfCut(debts.Next)
	for _, r := range slices.Concat(debts.Items, debts.Totals) {
		w.row(cmp.Or(r.Account, web.T(ctx, "Total")), r.Currency, r.NotDue, r.Days30, r.Days60, r.Days90, r.Older, r.Total)
	}
	lines, err := w.journal(ctx, nil, journalQuery{Page: page, DateRange: w.query.DateRange})
	w.sheet(ctx, "Journal", "Date", "Date of the operation", "Reference", "Operation", "Region", "Ledger account", "Currency",
		"Debit", "Credit")
	sayIfCut(lines.Next)
	kinds := kindNames()
	for _, r := range lines.Items {
		w.row(r.Day, r.Dated, r.Source, web.T(ctx, cmp.Or(kinds[r.Kind], r.Kind)), r.Region, r.Account, r.Currency,
			r.Debit, r.Credit)
	}
	return err
}
