package pages

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/takeover/branches"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/survey"
	"meridian/internal/web"
)

const (
	tablesPage = "/extract/tables"
	endSuffix  = "-end" // after a column's name in the form, for what its end dates mean
)

// tables asks which uploaded table and column is which.
func (v *view) tables() error {
	if v.Query("format") == "json" {
		return v.Relay(v.route + "/mapping.json")
	}
	if !v.branch.Unmapped {
		return v.Redirect(v.page+"/extract", "")
	}
	var found survey.TableSurvey
	if err := v.Get(v.route+"/tables", &found); err != nil {
		return err
	}
	var saved branches.Package
	if v.Submitted() && v.Submit(v.route+"/tables", survey.TableAnswers{Mapping: v.answered(found.Mapping)}, &saved) {
		return v.afterUpload(&saved)
	}
	if !v.Submitted() {
		v.Form.Fill(found.Mapping)
		v.Form.Set("empty_values", strings.Join(found.Mapping.Empty, "\n"))
	}
	var own api.List[ownfields.OwnField]
	if v.Can(access.CustomersRead) {
		if err := v.Get(ownfields.Route, &own); err != nil {
			return err
		}
	}
	return v.Render(v.branch.Name, v.top(extractStep), tablesForm(v, &found, own.Items))
}

// columnChoices adds the operator's own fields to those of a file's table.
func columnChoices(file *pack.MappedFile, fields []string, own ownfields.List) []string {
	var names []string
	if pack.HasOwnFields(file.Table) {
		for _, f := range own {
			names = append(names, pack.OwnPrefix+f.Key)
		}
		for _, c := range file.Columns {
			if pack.OwnKey(c.Field) != "" && !slices.Contains(names, c.Field) {
				names = append(names, c.Field)
			}
		}
	}
	return slices.Concat([]string{pack.Ignore}, fields, names)
}

func fieldName(positions ...any) string {
	return fmt.Sprintf("file-%d-%d-%d"[:len("file")+3*len(positions)], positions...)
}

func valuesOf(c *pack.MappedColumn) []string { return slices.Sorted(maps.Keys(c.Values)) }

// answered returns the mapping with the form's answers. A changed table or column gets new proposals.
func (v *view) answered(shown pack.Mapping) pack.Mapping {
	m := web.Bind(v, v.Form, pack.Mapping{Version: pack.MappingVersion, Files: []pack.MappedFile{}})
	for i, old := range shown.Files {
		file := pack.MappedFile{File: old.File, Table: v.Form.Get(fieldName(i))}
		for k := 0; k < len(old.Columns) && (file.Table == old.Table || file.Table == pack.Ignore); k++ {
			c := pack.MappedColumn{Header: old.Columns[k].Header, Field: v.Form.Get(fieldName(i, k)),
				Values: map[string]string{}}
			if pack.EndChoices(c.Field) != nil {
				c.End = v.Form.Get(fieldName(i, k) + endSuffix)
			}
			for n, value := range valuesOf(&old.Columns[k]) {
				if c.Field == old.Columns[k].Field {
					c.Values[value] = v.Form.Get(fieldName(i, k, n))
				}
			}
			file.Columns = append(file.Columns, c)
		}
		m.Files = append(m.Files, file)
	}
	return m
}

func (v *view) mappingWord(name string) string {
	return cmp.Or(web.T(v, mappingWords()[name]), v.word(name))
}

// choice is a drop-down list. One without an answer is marked.
func (v *view) choice(name, label, answer string, choices []string) templ.Component {
	field := web.Field{Name: name, Label: label, Options: []web.Option{{Label: web.None}}}
	for _, c := range choices {
		field.Options = append(field.Options, web.Option{Value: c, Label: v.mappingWord(c)})
	}
	if !v.Submitted() {
		v.Form.Set(name, answer)
	}
	if !slices.Contains(choices, answer) {
		v.Form.Asking = !v.Submitted()
		v.Form.Fail(name, web.T(v, "This needs your answer."))
	}
	return v.Form.Select(field)
}

func (v *view) sampleRows(f *pack.MappedFile, rows [][]string) templ.Component {
	var columns []web.Column[[]string]
	for i, c := range f.Columns {
		columns = append(columns, web.Column[[]string]{Title: c.Header,
			Cell: func(row []string) web.Cell { return web.Text(row[i]) }})
	}
	return web.Table(columns, rows, "")
}

// objections shows the questions that no drop-down list asks, about a file or, for "", about the rest.
func (v *view) objections(found *survey.TableSurvey, file string) templ.Component {
	var notices []templ.Component
	for _, q := range found.Questions {
		shown := slices.ContainsFunc(found.Mapping.Files, func(f pack.MappedFile) bool { return f.File == q.File })
		if q.Choices == nil && (q.File == file || file == "" && !shown) {
			place := web.Join(v, q.File, q.Header, v.mappingWord(q.Field))
			notices = append(notices, web.Notice(web.Warn, place, web.Sentence(web.T(v, q.Text))))
		}
	}
	return web.Group(notices...)
}
