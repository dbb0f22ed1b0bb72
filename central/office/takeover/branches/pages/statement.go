package pages

import (
	"bytes"
	"io"

	"github.com/a-h/templ"

	"meridian/central/office/takeover/branches"
	"meridian/internal/format/bounded"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/web"
)

// statement shows the latest acquisition statement, and makes another.
func (v *view) statement() error {
	run := v.latest(acquisition.Kind)
	if v.Submitted() && v.startStatement(&run) || run.State == branches.Running {
		return v.follow(run)
	}
	head := web.Head{Title: web.T(v, "Acquisition statement"), Back: web.Action{Label: v.branch.Name, Href: v.page}}
	var rule acquisition.QualifyingRule
	var figures templ.Component
	if all := run.Result.Statements; len(all) > 0 {
		d := acquisition.NewDocument(all, web.LocaleOf(v).Language, func(text string) string { return web.T(v, text) })
		switch v.Query("format") {
		case "pdf":
			return v.download("pdf", "application/pdf", d.WritePDF)
		case "xlsx":
			return v.download("xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", d.WriteXLSX)
		}
		rule, figures = all[0].Rule, statementView(v, &d)
		head.Actions = []web.Action{
			{Label: web.T(v, "Download as PDF"), Href: v.page + "/statement?format=pdf"},
			{Label: web.T(v, "Download as XLSX"), Href: v.page + "/statement?format=xlsx"},
		}
	} else if run.State == branches.Failed {
		figures = result(v, run, nil)
	}
	if !v.Submitted() {
		if v.Form.Fill(rule.WithDefaults()); rule.Claimed == 0 {
			v.Form.Set("claimed")
		}
	}
	return v.Render(head.Title, web.Header(head), web.Group(figures), statementForm(v))
}

func (v *view) startStatement(run *branches.Run) bool {
	in := acquisition.StatementRequest{QualifyingRule: web.Bind(v, v.Form, acquisition.QualifyingRule{})}
	if text := v.fileText("earlier"); text != "" && bounded.JSON([]byte(text), &in.Earlier) != nil {
		v.Form.Fail("earlier", web.T(v, "Choose the JSON file that meridian branch statement wrote."))
	}
	return !v.Form.Failed() && v.Submit(v.route+"/statements", in, run)
}

func (v *view) download(extension, contentType string, write func(io.Writer) error) error {
	var file bytes.Buffer
	if err := write(&file); err != nil {
		return err
	}
	return v.Download(v.branch.ID+"-statement."+extension, contentType, file.Bytes())
}

func (v *view) statementTable(d *acquisition.Document) templ.Component {
	type row = acquisition.Row
	columns := []web.Column[row]{{Title: v.branch.Name, Cell: func(r row) web.Cell {
		if r.Heading || r.Result {
			return web.Custom(strong(r.Label))
		}
		return web.Text(r.Label)
	}}}
	for i, c := range d.Columns {
		columns = append(columns, web.Column[row]{Title: web.Join(v, c.Name, web.Day(v, c.Day)), Numeric: true, Cell: func(r row) web.Cell {
			if r.Heading {
				return web.Custom(templ.NopComponent)
			}
			return web.Text(web.Decimal(v, r.Values[i]))
		}})
	}
	return web.Table(columns, d.Rows, "")
}
