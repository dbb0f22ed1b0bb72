package cdrsources

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/format/cdr"
	"meridian/internal/web"
)

const textContext = web.Context("cdrsources")

const home = "/console/cdr-sources"

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(home, access.NetworkRead, listPage)
	pages.Form(home+"/edit", access.UsageImport, editPage)
	pages.Form(home+"/remove", access.UsageImport, removePage)
}

func listPage(r *console.Request) error {
	var list api.List[CDRSourceState]
	if err := r.Get(Path, &list); err != nil {
		return err
	}
	return r.Render(web.T(r, "CDR sources"), listView(!r.Can(access.UsageImport), list.Items, []web.Column[CDRSourceState]{
		{Title: "NAS", Cell: func(s CDRSourceState) web.Cell {
			c := web.ID(s.NAS).WithNote(s.Region)
			if r.Can(access.UsageImport) {
				c.Href = web.URL(home+"/edit", "nas", s.NAS)
			}
			return c
		}},
		{Title: web.T(r, "Format"), Cell: func(s CDRSourceState) web.Cell { return web.ID(s.Format).WithNote(s.Zone) }},
		{Title: web.T(r, "Last file"), Cell: func(s CDRSourceState) web.Cell {
			if len(s.Nodes) == 0 {
				return web.Tag(web.Neutral, web.T(r, "No figures from the region"))
			}
			last := slices.MaxFunc(s.Nodes, func(a, b cdr.Intake) int { return a.LastFile.Compare(b.LastFile) })
			return web.Text(web.Ago(r, last.LastFile)).WithNote(last.Node + ":" + last.Folder)
		}},
		{Title: web.T(r, "Error queue"), Cell: func(s CDRSourceState) web.Cell {
			var queues []string
			for _, node := range s.Nodes {
				if node.Errors > 0 {
					queues = append(queues, fmt.Sprintf("%s: %d", node.Node, node.Errors))
				}
			}
			if len(queues) == 0 {
				return web.Cell{}
			}
			return web.Tag(web.Warn, strings.Join(queues, ", "))
		}},
	}))
}

func editPage(r *console.Request) error {
	var list api.List[CDRSourceState]
	if err := r.Get(Path, &list); err != nil {
		return err
	}
	index := func(nas string) int {
		return slices.IndexFunc(list.Items, func(s CDRSourceState) bool { return s.NAS == nas })
	}
	s, title := CDRSource{}, web.T(r, "Add a source")
	if i := index(r.Query("nas")); i >= 0 {
		s, title = list.Items[i].CDRSource, web.T(r, "CDR files of {nas}", r.Query("nas"))
	}
	if r.Submitted() {
		in := readForm(r, s.NAS)
		if s.NAS == "" && index(in.NAS) >= 0 {
			r.Form.Fail("nas", web.T(r, "This NAS already has a source."))
		}
		if r.Submit(Path, in, nil) {
			return r.Redirect(home, web.T(r, "The source was saved."))
		}
	} else {
		s.MaxAgeDays = cmp.Or(s.MaxAgeDays, cdr.DefaultMaxAgeDays)
		r.Form.Fill(s.Source)
		for field, column := range s.Columns {
			r.Form.Set("columns."+field, column)
		}
	}
	return r.Render(title, formView(title, r.Form, s.NAS))
}

func readForm(r *console.Request, nas string) CDRSource {
	f := r.Form
	in := web.Bind(r, f, CDRSource{CDRSourceName{nas}, cdr.Source{Columns: map[string]string{}}})
	for _, field := range cdr.Fields() {
		if column := f.Get("columns." + field); column != "" {
			in.Columns[field] = column
		}
	}
	return in
}

func removePage(r *console.Request) error {
	if r.Form.Confirmed() && r.Submit(Path+"/remove", CDRSourceName{r.Query("nas")}, nil) {
		return r.Redirect(home, web.T(r, "The source was removed."))
	}
	title := web.T(r, "CDR files of {nas}", r.Query("nas"))
	return r.Render(title, removeView(title, r.Form))
}
