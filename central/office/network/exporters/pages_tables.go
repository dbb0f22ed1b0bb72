package exporters

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/flowrule"
	"meridian/internal/web"
)

const (
	tablesHome = "/console/traffic-classes"
	maxEdited  = 5000 // rows; a longer table is replaced by a file
)

func tablesPage(r *console.Request) error {
	var list api.List[ClassTable]
	if err := r.Get(tablesPath, &list); err != nil {
		return err
	}
	return r.Render(web.T(r, "Traffic classes"), tablesView(r, list.Items))
}

func (n ClassTableName) link(page string) string {
	return web.URL(tablesHome+page, "region", n.Region, "at", n.From.UTC().Format(time.RFC3339))
}

func tableColumns(r *console.Request) []web.Column[ClassTable] {
	return []web.Column[ClassTable]{
		{Title: web.T(r, "Applies from"), Cell: func(t ClassTable) web.Cell { return web.Text(web.DateTime(r, t.From)) }},
		{Title: web.T(r, "Region"), Cell: func(t ClassTable) web.Cell { return web.Text(cmp.Or(t.Region, web.T(r, "All regions"))) }},
		{Title: web.T(r, "Status"), Cell: func(t ClassTable) web.Cell {
			return map[string]web.Cell{"current": web.Tag(web.OK, web.T(r, "In force")), "scheduled": web.Tag(web.Info, web.T(r, "Scheduled")),
				"replaced": web.Tag(web.Neutral, web.T(r, "Replaced"))}[t.State]
		}},
		{Title: web.T(r, "Prefixes"), Cell: func(t ClassTable) web.Cell {
			var parts []string
			for _, class := range slices.Sorted(maps.Keys(t.Prefixes)) {
				parts = append(parts, class+": "+web.Number(r, t.Prefixes[class]))
			}
			cell := web.Text(web.Join(r, parts...))
			if len(t.Unpriced) > 0 && t.State != "replaced" {
				cell = cell.WithNote(unpriced(r, t))
			}
			return cell
		}},
		{Title: web.T(r, "Class of other addresses"), Cell: func(t ClassTable) web.Cell { return web.ID(t.Default) }},
		{Cell: func(t ClassTable) web.Cell {
			may := r.Can(access.RadiusConfigure)
			return web.Custom(links(
				web.Action{Label: web.T(r, "Edit"), Href: t.link("/edit"), Hide: !may || t.State == "replaced"},
				web.Action{Label: web.T(r, "Download"), Href: t.link("/download")},
				web.Action{Label: web.T(r, "Remove"), Href: t.link("/remove"), Hide: !may || t.State != "scheduled"}))
		}},
	}
}

func unpriced(r *console.Request, t ClassTable) string {
	return web.T(r, "No plan has these classes, so they get the main price: {classes}", web.Join(r, t.Unpriced...))
}

func readTable(r *console.Request) (t ClassTable, err error) {
	err = r.Get(web.URL(tablesPath+"/table", "region", r.Query("region"), "at", r.Query("at")), &t)
	return t, err
}

func (t *ClassTable) text(separator string) string {
	var b strings.Builder
	for _, row := range t.Rows {
		fmt.Fprint(&b, row.Prefix, separator, row.Class, "\n")
	}
	return b.String()
}

func downloadPage(r *console.Request) error {
	if r.Query("at") == "" {
		return r.Redirect(tablesHome, "")
	}
	t, err := readTable(r)
	if err != nil {
		return err
	}
	// A class begins with a letter or digit and has no separator, so no cell needs quotes or can be a formula.
	return r.Download("traffic-classes.csv", "text/csv; charset=utf-8", []byte("prefix,class\n"+t.text(",")))
}

func editTablePage(r *console.Request) error {
	f := r.Form
	if r.Submitted() {
		var saved ClassTable
		if in, ok := readTableForm(r); ok && r.Submit(tablesPath, in, &saved) {
			if len(saved.Unpriced) > 0 {
				saved.Warnings = append(saved.Warnings, unpriced(r, saved))
			}
			tone := web.OK
			if len(saved.Warnings) > 0 {
				tone = web.Warn
			}
			return r.RedirectWith(tablesHome, tone, strings.Join(append([]string{web.T(r, "The table was published.")}, saved.Warnings...), " "))
		}
	} else if f.Set("default", flowrule.DefaultClass); r.Query("at") != "" {
		t, err := readTable(r)
		if err != nil {
			return err
		}
		f.Set("region", t.Region)
		f.Set("default", t.Default)
		if len(t.Rows) <= maxEdited {
			f.Set("content", t.text(" "))
		}
		if t.State == "scheduled" {
			f.Set("from", t.From.In(web.LocaleOf(r).Zone).Format("2006-01-02T15:04:05"))
		}
	}
	var regions api.List[struct{ Name string }]
	if err := r.Get("/v1/network/regions", &regions); err != nil {
		return err
	}
	var options []web.Option
	if !r.User.Limited() {
		options = []web.Option{{Label: web.T(r, "All regions")}}
	}
	for _, region := range regions.Items {
		options = append(options, web.Options(region.Name)...)
	}
	title := web.T(r, "Publish a table")
	return r.Render(title, tableForm(title, f, options))
}

func readTableForm(r *console.Request) (NewClassTable, bool) {
	f := r.Form
	in := NewClassTable{Region: f.Get("region"), Default: f.Get("default"), Name: web.T(r, "Prefixes"), Content: []byte(f.Values.Get("content"))}
	if from := f.Time(r, "from"); !from.IsZero() {
		in.From = &from
	}
	if file := f.File(r.HTTP, "file"); file != nil {
		in.Name, in.Content, in.Encoding = fmt.Sprintf("%.200s", file.Name), file.Data, f.Get(web.EncodingField)
		return in, !f.Failed()
	}
	return in, f.Require(r, "content") && !f.Failed()
}

func removeTablePage(r *console.Request) error {
	if r.Query("at") == "" {
		return r.Redirect(tablesHome, "")
	}
	from, err := time.Parse(time.RFC3339, r.Query("at"))
	if err != nil {
		return fault.Missing("at", r.Query("at"), "the table", "choose one from the list")
	}
	if r.Form.Confirmed() && r.Submit(tablesPath+"/remove", ClassTableName{r.Query("region"), from}, nil) {
		return r.Redirect(tablesHome, web.T(r, "The table was removed."))
	}
	title := web.T(r, "Remove the table of {time}", web.DateTime(r, from))
	return r.Render(title, removeTableView(title, r.Form))
}
