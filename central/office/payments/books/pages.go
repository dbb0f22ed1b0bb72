package books

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("books")

// Addresses of the pages.
const (
	booksPath    = "/console/books"
	journalPath  = booksPath + "/journal"
	summaryPath  = booksPath + "/summary"
	mappingPath  = booksPath + "/summary/mapping"
	periodsPath  = booksPath + "/periods"
	partnersPath = booksPath + "/partners"
)

func (s *service) registerPages() {
	pages := s.Console.Pages(textContext)
	pages.Get(booksPath, access.BooksRead, branchesPage)
	pages.Get(booksPath+"/trial-balance", access.BooksRead, trialBalancePage)
	pages.Get(journalPath, access.BooksRead, journalPage)
	pages.Get(booksPath+"/receivables", access.BooksRead, receivablesPage)
	pages.Get(booksPath+"/tax", access.BooksRead, taxPage)
	pages.Get(summaryPath, access.BooksRead, summaryPage)
	pages.Form(mappingPath, access.BillingConfigure, mappingPage)
	pages.Get(periodsPath, access.BooksRead, periodsPage)
	pages.Form(periodsPath+"/{month}/close", access.BooksRead, s.closePage)
	pages.Get(periodsPath+"/{month}/workbook", access.BooksRead, workbookPage)
	pages.Form(periodsPath+"/{month}/reopen", access.BooksClose, reopenPage)
	pages.Get(partnersPath, access.BooksRead, partnersPage)
	pages.Get(partnersPath+"/statement", access.BooksRead, statementPage)
	pages.Form(partnersPath+"/payout", access.BooksClose, payoutPage)
}

// header is the top of each tab. The tabs keep the chosen period and legal entity.
func header(r *console.Request, actions ...web.Action) templ.Component {
	tab := func(label, path string) web.NavLink {
		return web.NavLink{Label: label, Current: path == r.HTTP.URL.Path,
			Href: web.URL(path, "from", r.Query("from"), "through", r.Query("through"), "entity", r.Query("entity"))}
	}
	title := web.T(r, "Books")
	return web.Group(web.Header(web.Head{Title: title, Actions: actions}), web.Tabs(title,
		tab(web.T(r, "Revenue and cash"), booksPath), tab(web.T(r, "Trial balance"), booksPath+"/trial-balance"), tab(web.T(r, "Journal"), journalPath),
		tab(web.T(r, "Receivables"), booksPath+"/receivables"), tab(web.T(r, "Tax"), booksPath+"/tax"), tab(web.T(r, "Partners"), partnersPath),
		tab(web.T(r, "Summary journal"), summaryPath), tab(web.T(r, "Periods"), periodsPath)))
}

// reportPage shows a Report as a list, with each currency's total after its rows.
type reportPage[T any] struct {
	console.List[T]
	currency func(T) string // nil leaves the totals out
	note     string
}

func (p reportPage[T]) serve(r *console.Request) error {
	lead := &reportLead{note: p.note}
	p.Header, p.Lead, p.Empty = header(r, p.Actions...), lead, cmp.Or(p.Empty, web.T(r, "Nothing was booked in this period."))
	p.Fetch = func(query url.Values) (api.List[T], error) {
		var report Report[T]
		err := r.Get(p.Path+"?"+query.Encode(), &report)
		lead.from, lead.through, lead.closed, lead.behind = report.From, report.Through, report.Closed, report.Behind
		rows := report.Items
		// A file has the totals once, and a page always.
		if p.currency != nil && (report.Next == "" || r.Query("export") == "") {
			rows = append(rows, report.Totals...)
			if report.Next == "" && query.Get("after") == "" {
				slices.SortStableFunc(rows, func(a, b T) int { return cmp.Compare(p.currency(a), p.currency(b)) })
			}
		}
		if report.Behind && r.Query("export") != "" {
			return api.List[T]{}, errBehind()
		}
		return api.List[T]{Items: rows, Next: report.Next}, err
	}
	return p.Serve(r)
}

func dateFilters(r *console.Request) []web.Field {
	return []web.Field{{Name: "from", Label: web.T(r, "First day"), Type: "date"}, {Name: "through", Label: web.T(r, "Last day"), Type: "date"}}
}

// entityFilter is hidden while there is one legal entity.
func entityFilter(r *console.Request) web.Field {
	var list api.List[entities.Entity]
	_ = r.Get("/v1/entities?limit=1000", &list) // the report itself shows what is wrong
	f := web.Field{Name: "entity", Label: web.T(r, "Legal entity"), Type: "hidden"}
	if len(list.Items) > 1 {
		f.Type = ""
		for _, e := range list.Items {
			f.Options = append(f.Options, web.Option{Value: e.ID, Label: e.Name})
		}
	}
	return f
}

// amountCell leaves a zero out, except in exports.
func amountCell(r *console.Request, amount, currency string) web.Cell {
	if amount == (sum{}).text(currency) {
		return web.Cell{Export: amount, NoWrap: true}
	}
	return web.AmountCell(r, amount, currency)
}

// table builds a report's columns. Its total rows are bold.
type table[T any] struct {
	r        *console.Request
	currency func(T) string
	isTotal  func(T) bool
}

func (t table[T]) column(title string, numeric bool, cell func(T) web.Cell) web.Column[T] {
	return web.Column[T]{Title: title, Numeric: numeric, Cell: func(row T) web.Cell {
		c := cell(row)
		if t.isTotal != nil && t.isTotal(row) {
			return web.Cell{Content: bold(c), Export: c.Exported()}
		}
		return c
	}}
}

// label is a row's first column, which says Total in a total row.
func (t table[T]) label(title string, cell func(T) web.Cell) web.Column[T] {
	return t.column(title, false, func(row T) web.Cell {
		if t.isTotal(row) {
			return web.Text(web.T(t.r, "Total"))
		}
		return cell(row)
	})
}

func (t table[T]) text(title string, get func(T) string) web.Column[T] {
	return t.column(title, false, func(row T) web.Cell { return web.Text(get(row)) })
}

func (t table[T]) amount(title string, get func(T) string) web.Column[T] {
	return t.column(title, true, func(row T) web.Cell { return amountCell(t.r, get(row), t.currency(row)) })
}

func (t table[T]) currencyColumn() web.Column[T] {
	return t.column(web.T(t.r, "Currency"), false, func(row T) web.Cell { return web.ID(t.currency(row)) })
}

func dayCell(r *console.Request, day string) web.Cell {
	return web.Cell{Text: web.Day(r, day), Export: day, NoWrap: true}
}

// monthName takes the middle of the month, which is in it in every time zone.
func monthName(r *console.Request, month string) string {
	t, err := time.Parse(monthLayout, month)
	if err != nil {
		return month
	}
	return web.Month(r, t.AddDate(0, 0, 14))
}
