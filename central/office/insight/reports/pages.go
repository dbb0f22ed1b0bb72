package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("reports")

const (
	indexPath = "/console/reports"
	pageRows  = "100"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(indexPath, access.ReportsRead, indexPage)
	p.Get(indexPath+"/{name}", access.ReportsRead, reportPage)
	p.Form(indexPath+"/{name}/save", access.ReportsRead, savePage)
	p.Post("/console/saved-reports/{id}/delete", access.ReportsRead, deletePage)
	p.Home(access.ReportsRead, homeSection)
}

// url puts the query behind a path. Further parameters come as name, value, and replace the query's.
func (q *ReportQuery) url(path string, more ...string) string {
	var pairs []string
	for name, value := range q.values() {
		pairs = append(pairs, name, value)
	}
	return web.URL(path, append(pairs, more...)...)
}

// requested returns the report that a page's address names, and its query.
func requested(r *console.Request) (info ReportInfo, q *ReportQuery, err error) {
	var list api.List[ReportInfo]
	if err := r.Get("/v1/reports", &list); err != nil {
		return info, nil, err
	}
	i := slices.IndexFunc(list.Items, func(x ReportInfo) bool { return x.Name == r.Param("name") })
	if i < 0 {
		return info, nil, fault.New(fault.NotFound, "", "", web.T(r, "Your role has no such report."), "")
	}
	values := map[string]string{}
	for name := range r.HTTP.URL.Query() {
		values[name] = r.Query(name)
	}
	if second := values["then"]; second != "" {
		values["by"] = cmp.Or(values["by"], strings.Join(list.Items[i].By, ",")) + "," + second
	}
	err = json.Unmarshal([]byte(jsonOf(values)), &q)
	return list.Items[i], q, err
}

func indexPage(r *console.Request) error {
	var list api.List[ReportInfo]
	var saved api.List[SavedReport]
	if err := r.Get("/v1/reports", &list); err != nil {
		return err
	}
	if err := r.Get("/v1/saved-reports", &saved); err != nil {
		return err
	}
	return r.Render(web.T(r, "Reports"), indexView(list.Items, saved.Items))
}

func savedColumns(ctx context.Context) []web.Column[SavedReport] {
	return []web.Column[SavedReport]{
		{Title: web.T(ctx, "Report"), Cell: func(x SavedReport) web.Cell { return web.Link(x.Title, x.Query.url(web.Path(indexPath, x.Report))) }},
		{Title: web.T(ctx, "Users"), Cell: func(x SavedReport) web.Cell { return web.Text(web.Join(ctx, append([]string{x.Owner}, x.With...)...)) }},
		{Title: web.T(ctx, "Next e-mail"), Cell: func(x SavedReport) web.Cell {
			if x.NextAt == nil {
				return web.Cell{}
			}
			return web.TimeCell(ctx, *x.NextAt).WithNote(labelOf(scheduleOptions(ctx), x.Schedule))
		}},
		{Title: web.T(ctx, "Last e-mail"), Cell: func(x SavedReport) web.Cell {
			if x.Problem != "" {
				return web.Tag(web.Bad, web.T(ctx, "Not sent")).WithNote(x.Problem)
			} else if x.SentAt == nil {
				return web.Cell{}
			}
			return web.TimeCell(ctx, *x.SentAt)
		}},
		{Cell: func(x SavedReport) web.Cell {
			return web.Custom(web.TextButton(web.Action{Label: web.T(ctx, "Remove"), Href: web.Path("/console/saved-reports", x.ID, "delete"), Post: true}))
		}},
	}
}

func labelOf(options []web.Option, value string) string {
	if i := slices.IndexFunc(options, func(o web.Option) bool { return o.Value == value }); i >= 0 {
		return options[i].Label
	}
	return ""
}

func scheduleOptions(ctx context.Context) []web.Option {
	return []web.Option{{Label: web.T(ctx, "Never")}, {Value: "daily", Label: web.T(ctx, "Every day")},
		{Value: "weekly", Label: web.T(ctx, "Every Monday")}, {Value: "monthly", Label: web.T(ctx, "On the first of each month")}}
}

// newPeriod is the name of the field Period in a form that is shown with dates. So a choice there can replace them.
const newPeriod = "new_period"

// settlePeriod returns the page's address with the newer one of a named period and dates, if its form has sent both.
func settlePeriod(r *console.Request) string {
	switch {
	case r.Query(newPeriod) != "":
		return web.Here(r, "period", r.Query(newPeriod), "from", "", "through", "", newPeriod, "")
	case r.Query("period") != "" && r.Query("from")+r.Query("through") != "":
		return web.Here(r, "period", "")
	}
	return ""
}

func reportPage(r *console.Request) error {
	if address := settlePeriod(r); address != "" {
		return r.Redirect(address, "")
	}
	info, q, err := requested(r)
	if err != nil {
		return err
	}
	// The filter form keeps the order, though its column may have gone with a change of grouping.
	if column := strings.TrimPrefix(q.Sort, "-"); slices.Contains(info.Dimensions, column) && !slices.Contains(info.grouping(q), column) {
		q.Sort = ""
	}
	route := web.Path("/v1/reports", info.Name)
	// A link on another site must not use up the user's export limit.
	if format := r.Query("export"); format != "" && r.HTTP.Header.Get("Sec-Fetch-Site") != "cross-site" {
		return r.Relay(q.url(route, "format", format, "lang", web.LocaleOf(r).Language))
	}
	v := &view{ReportResult: &ReportResult{}, query: q, later: r.Query("after") != ""}
	v.customers, v.personal = r.Can(access.CustomersRead), r.Can(access.PersonalRead)
	var own api.List[ownfields.OwnField]
	if slices.ContainsFunc(info.Dimensions, fieldDimension.MatchString) && r.Get(ownfields.Route, &own) == nil {
		v.fields = own.Items
	}
	problem := ""
	switch err := r.Get(q.url(route, "limit", pageRows, "after", r.Query("after")), v.ReportResult); {
	case fault.Is(err, fault.Invalid):
		r.Status, problem = http.StatusBadRequest, r.Explain(err)
	case err != nil:
		return err
	}
	head := web.Head{Title: web.T(r, info.Title), Back: web.Action{Label: web.T(r, "Reports"), Href: indexPath}}
	if problem == "" {
		head.Details = v.dates(r)
		for _, format := range formatOptions() {
			head.Actions = append(head.Actions, web.Action{Label: format.Label, Href: web.Here(r, "after", "", "export", format.Value),
				Hide: (v.has("customer") || q.Customer != "") && !r.Can(access.CustomersExport)})
		}
		head.Actions = append(head.Actions, web.Action{Label: web.T(r, "Save"), Href: q.url(web.Path(indexPath, info.Name, "save")), Primary: true})
	}
	return r.Render(head.Title, web.Header(head), reportView(v, web.T(r, info.Definition), v.filterFields(r, &info), problem))
}

func formatOptions() []web.Option {
	return []web.Option{{Value: "xlsx", Label: "XLSX"}, {Value: "csv", Label: "CSV"}, {Value: "parquet", Label: "Parquet"}}
}

func (info *ReportInfo) grouping(q *ReportQuery) []string {
	if q.By == "" {
		return info.By
	}
	return strings.Split(q.By, ",")
}

// groupingFields choose the first and the second dimension.
func (v *view) groupingFields(r *console.Request, info *ReportInfo) (first, second web.Field) {
	label := func(keys ...string) string {
		return web.Join(r, db.Column(keys, func(key string) string { return dimensionTitle(r, v.fields, key) })...)
	}
	first = web.Field{Name: "by", Label: web.T(r, "Group by"), Options: []web.Option{{Label: label(info.By...)}}}
	second = web.Field{Name: "then", Label: web.T(r, "Then by"), Options: []web.Option{{Label: web.T(r, "None")}}}
	for _, key := range info.Dimensions {
		if key == "currency" || key == "source" || key == "customer" && !r.Can(access.CustomersRead) {
			continue
		}
		option := web.Option{Value: key, Label: label(key)}
		second.Options = append(second.Options, option)
		if !slices.Equal(info.By, []string{key}) {
			first.Options = append(first.Options, option)
		}
	}
	if by := r.Query("by"); labelOf(first.Options, by) == "" {
		first.Options = append(first.Options, web.Option{Value: by, Label: label(strings.Split(by, ",")...)})
	}
	return first, second
}

// filterFields has the region, the branch if there is one, and every filter that is set. Others are set by a click on a row.
func (v *view) filterFields(r *console.Request, info *ReportInfo) []web.Field {
	q, branches := v.query, v.Branches
	first, second := v.groupingFields(r, info)
	values, field := q.values(), "period"
	periods := []web.Option{{Label: web.T(r, "This month")}}
	if q.From+q.Through != "" {
		field = newPeriod
		periods = []web.Option{{Label: web.T(r, "These dates")}, {Value: "this_month", Label: web.T(r, "This month")}}
	}
	for name := range strings.FieldsSeq("last_month yesterday last_week last_30_days this_quarter last_quarter this_year last_12_months") {
		periods = append(periods, web.Option{Value: name, Label: web.T(r, periodTitle(name))})
	}
	fields := []web.Field{
		{Name: field, Label: web.T(r, "Period"), Options: periods},
		{Name: "from", Label: web.T(r, "Or from"), Type: "date"}, {Name: "through", Label: web.T(r, "Through"), Type: "date"},
		first, second,
		{Name: "compare", Label: web.T(r, "Compare with"),
			Options: []web.Option{{Label: web.T(r, "No comparison")}, {Value: "previous", Label: web.T(r, "Previous period")}}},
	}
	var known struct{ Regions []struct{ Name string } }
	for _, key := range info.Dimensions {
		field := web.Field{Name: key, Label: dimensionTitle(r, v.fields, key)}
		if key == "region" && q.Region != emptyValue && r.Get("/v1/regions", &known) == nil {
			field.Options = web.Options(db.Column(known.Regions, func(x struct{ Name string }) string { return x.Name })...)
		}
		if key == "branch" && len(branches) > 0 && (q.Branch == "" || q.Branch == emptyValue || branches[q.Branch] != "") {
			for _, id := range slices.Sorted(maps.Keys(branches)) {
				field.Options = append(field.Options, web.Option{Value: id, Label: branches[id]})
			}
			field.Options = append(field.Options, web.Option{Value: emptyValue, Label: web.T(r, "Own customers")})
		}
		if key == "region" || field.Options != nil || values[key] != "" {
			fields = append(fields, field)
		}
	}
	if q.Fields != "" {
		fields = append(fields, web.Field{Name: "fields", Label: web.T(r, "Own fields")})
	}
	return fields
}

// chosen names the filters that are set, because their form is folded away.
func (v *view) chosen(ctx context.Context, fields []web.Field) (texts []string) {
	values := v.query.values()
	for _, f := range fields {
		if value := values[f.Name]; value != "" && (isDimension(f.Name) || f.Name == "fields") {
			texts = append(texts, f.Label+": "+web.Isolate(ctx, cmp.Or(labelOf(f.Options, value), value)))
		}
	}
	return texts
}

func savePage(r *console.Request) error {
	info, q, err := requested(r)
	if err != nil {
		return err
	}
	f := r.Form
	if !r.Submitted() {
		f.Set("title", web.T(r, info.Title))
	} else if r.Submit("/v1/saved-reports", SavedReportDraft{Title: f.Get("title"), Report: info.Name, Query: *q, Schedule: f.Get("schedule"),
		Format: f.Get("format"), With: strings.Fields(strings.ReplaceAll(f.Get("with"), ",", " "))}, nil) {
		return r.Redirect(indexPath, web.T(r, "The report was saved."))
	}
	back := web.Action{Label: web.T(r, info.Title), Href: q.url(web.Path(indexPath, info.Name))}
	return r.Render(web.T(r, "Save the report"), saveView(f, back, r.Can(access.ReportsManage)))
}

func deletePage(r *console.Request) error {
	if err := r.Post(web.Path("/v1/saved-reports", r.Param("id"), "delete"), nil, nil); err != nil {
		return err
	}
	return r.Redirect(indexPath, web.T(r, "The saved report was removed."))
}

// firstView is the address at which the index opens a report. The running month has no ARPU.
func firstView(report string) string {
	if report == arpuName {
		return web.URL(web.Path(indexPath, report), "period", "last_30_days")
	}
	return web.Path(indexPath, report)
}
