package console

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/internal/format/tabular"
	"meridian/internal/web"
)

// Sizes of lists, in rows.
const (
	PageSize      = 50
	MaxExportRows = 20_000
	exportBatch   = 1000
)

// List is a page that shows a route's api.List[T], with filters, sorting, paging and export.
// The filters' values and the parameters sort and after are passed on to the route under the same names.
//
//	return console.List[Ticket]{Title: web.T(r, "Tickets"), Path: "/v1/tickets", Columns: …, Filters: …}.Serve(r)
type List[T any] struct {
	Title   string
	Path    string // of the route; it may have parameters of its own
	Columns []web.Column[T]
	Filters []web.Field
	Empty   string       // what to do when there is nothing, and no filter is set
	Actions []web.Action // beside the title

	// Personal marks a list of customers or their data. Exporting it needs customers:export, and counts
	// against the user's daily limit.
	Personal bool
	NoExport bool
	Live     time.Duration // reload the table at this interval

	Header templ.Component // replaces the title and actions, as on a tab of another page
	Above  templ.Component // between the header and the table
	Lead   templ.Component // between the filters and the rows; it is rendered after Fetch, and reloads with the rows

	// ExportColumns replace Columns in files.
	ExportColumns []web.Column[T]
	// Fetch replaces the call of Path.
	Fetch func(query url.Values) (api.List[T], error)
	// Count counts the rows that match, or up to a limit. Without it, the first 1000 are read and counted.
	Count func(query url.Values) (n int, more bool, err error)
}

// Export describes a list that is about to be handed over as a file.
type Export struct {
	Page     string `json:"page"`
	Format   string `json:"format"`
	Rows     int    `json:"rows"`
	Personal bool   `json:"personal"`
}

// Serve responds with the page, or with a file if the parameter export is csv or xlsx.
func (l List[T]) Serve(r *Request) error {
	read := func(target string, query url.Values, export bool) (_ listPage, err error) {
		var page api.List[T]
		if l.Fetch != nil {
			page, err = l.Fetch(query)
		} else {
			err = r.Get(target, &page)
		}
		columns := l.Columns
		if export && l.ExportColumns != nil {
			columns = l.ExportColumns
		}
		return listPage{web.GridOf(columns, page.Items), page.Next}, err
	}
	return list{
		title: l.Title, path: l.Path, empty: l.Empty, filters: l.Filters, actions: l.Actions,
		personal: l.Personal, noExport: l.NoExport, live: l.Live,
		header: l.Header, above: l.Above, lead: l.Lead, read: read, count: l.Count,
	}.serve(r)
}

// list is a List without the type of its rows, so that its code is compiled once.
type list struct {
	title, path, empty  string
	filters             []web.Field
	actions             []web.Action
	personal, noExport  bool
	live                time.Duration
	header, above, lead templ.Component

	read  func(target string, query url.Values, export bool) (listPage, error)
	count func(query url.Values) (n int, more bool, err error)
}

type listPage struct {
	web.Grid
	next string
}

func (l list) serve(r *Request) error {
	query, filtered := url.Values{}, false
	for _, f := range l.filters {
		if value := r.Query(f.Name); value != "" {
			query.Set(f.Name, value)
			filtered = filtered || !f.Required
		}
	}
	if sort := r.Query("sort"); sort != "" {
		query.Set("sort", sort)
	}
	// A link on another site must not use up the user's export limit.
	if format := r.Query("export"); format != "" && !l.noExport && r.HTTP.Header.Get("Sec-Fetch-Site") != "cross-site" {
		return l.export(r, query, format)
	}

	if r.Query("only") == "count" {
		return l.serveCount(r, query)
	}
	page, err := l.fetch(query, r.Query("after"), PageSize, false)
	view := listView{list: l, page: page, emptyText: cmp.Or(l.empty, web.T(r, "There is nothing here yet.")),
		export: !l.noExport && page.Rows > 0 && (!l.personal || r.Can(access.CustomersExport))}
	switch {
	case fault.Is(err, fault.Invalid):
		r.Status, view.problem = http.StatusBadRequest, r.Explain(err)
	case fault.Is(err, fault.Unavailable):
		r.Status, view.problem = http.StatusServiceUnavailable, r.Explain(err)
	case err != nil:
		return err
	case filtered:
		view.emptyText = web.T(r, "Nothing matches these filters. Change or clear them.")
	}
	counts := l.live == 0 || l.lead == nil // a live list's lead has its total
	if counts && r.Query("after") == "" {
		view.countText = countText(r, page.Rows, page.next != "")
	}
	if counts && (page.next != "" || r.Query("after") != "") {
		view.countLater = web.Here(r, "after", "", "only", "count")
	}
	if view.header == nil {
		view.header = web.Header(web.Head{Title: l.title, Actions: l.actions})
	}
	return r.Render(l.title, view.header, l.above, listCard(view))
}

type listView struct {
	list
	page                  listPage
	emptyText, problem    string
	countText, countLater string
	export                bool
}

func (l list) fetch(filters url.Values, after string, limit int, export bool) (page listPage, err error) {
	target, err := url.Parse(l.path)
	if err != nil {
		return page, err
	}
	query := maps.Clone(filters)
	maps.Copy(query, target.Query())
	query.Set("limit", strconv.Itoa(limit))
	if after != "" {
		query.Set("after", after)
	}
	target.RawQuery = query.Encode()
	return l.read(target.String(), query, export)
}

func (l list) export(r *Request, query url.Values, format string) error {
	if format != "csv" && format != "xlsx" {
		return fault.Bad("export", format, web.T(r, "A list can be exported as csv or xlsx."), "")
	}
	if l.personal && !r.Can(access.CustomersExport) {
		return r.forbidden(access.CustomersExport)
	}
	table, err := l.table(r, query)
	if err != nil {
		return err
	}
	write, contentType := table.WriteCSV, "text/csv; charset=utf-8"
	if format == "xlsx" {
		write, contentType = table.WriteXLSX, "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	}
	var file bytes.Buffer
	if err := write(&file); err != nil {
		return err
	}
	if allow := r.console.BeforeExport; allow != nil {
		if err := allow(r, Export{Page: r.HTTP.URL.EscapedPath(), Format: format, Rows: len(table.Rows), Personal: l.personal}); err != nil {
			return err
		}
	}
	locale := web.LocaleOf(r)
	return r.Download(path.Base(r.HTTP.URL.Path)+"-"+locale.Now.In(locale.Zone).Format(time.DateOnly)+"."+format, contentType, file.Bytes())
}

// table reads all pages. Columns without a title hold buttons, and are left out.
func (l list) table(r *Request, query url.Values) (table tabular.Table, err error) {
	for after := ""; ; {
		page, err := l.fetch(query, after, exportBatch, true)
		if err != nil {
			return table, err
		}
		columns := slices.DeleteFunc(page.Columns, func(c web.Column[int]) bool { return c.Title == "" })
		if after == "" {
			for _, c := range columns {
				table.Header, table.Numeric = append(table.Header, web.Plain(c.Title)), append(table.Numeric, c.Numeric)
			}
		}
		for n := range page.Rows {
			row := make([]string, len(columns))
			for i, c := range columns {
				row[i] = c.Cell(n).Exported()
			}
			table.Rows = append(table.Rows, row)
		}
		if len(table.Rows) > MaxExportRows {
			return table, fault.New(fault.TooLarge, "", "",
				web.T(r, "An export holds at most {limit} rows. Narrow the list with filters.",
					web.Number(r, MaxExportRows)), "")
		}
		if after = page.next; after == "" {
			return table, nil
		}
	}
}
