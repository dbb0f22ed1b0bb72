// Package survey looks at the tables that another billing system has exported, and proposes a mapping for them.
// It keeps every earlier answer. Where a wrong guess could change money or service, it leaves the question open.
package survey

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"meridian/internal/format/tabular"
	"meridian/internal/takeover/pack"
)

const (
	// maxRows is how many rows of a file are searched for values. An unknown value in a later row is a bad row.
	maxRows = 200_000
	// maxValues is how many different values of one column are asked about.
	maxValues   = 60
	sampleRows  = 3
	sampleRunes = 60
)

// TableSurvey is a proposal, and what it leaves open.
type TableSurvey struct {
	Mapping   pack.Mapping           `json:"mapping"`
	Samples   map[string][][]string  `doc:"The first rows of each file, without passwords." json:"samples"`
	Questions []pack.MappingQuestion `json:"questions"`
	Guessed   bool                   `doc:"The mapping has proposals that nobody has confirmed." json:"guessed"`
}

// Settled reports whether the tables can be read without asking anybody.
func (s *TableSurvey) Settled() bool { return len(s.Questions) == 0 && !s.Guessed }

// TableAnswers is a mapping that a person has confirmed or corrected.
type TableAnswers struct {
	Mapping pack.Mapping `json:"mapping"`
	Draft   bool         `doc:"Only save it." json:"draft,omitempty"`
}

// file is what was seen in one exported file.
type file struct {
	columns []column
	rows    [][]string
	problem *tabular.Error
	guessed bool // what a column holds
}

type column struct {
	header string
	values []string // the first different ones
	empty  []string // those of pack.UsualEmptyValues that it has
	isNew  bool     // the earlier mapping lacks it, and it is not ignored
}

func (f *file) read(headers []string, r *tabular.Reader) error {
	for _, header := range headers {
		f.columns = append(f.columns, column{header: header})
	}
	for row, err := range r.Rows() {
		if err != nil || row.Line > maxRows {
			return err
		}
		if row.Err == nil {
			f.add(row)
		}
	}
	return nil
}

func (f *file) add(row *tabular.Row) {
	var sample []string
	for i := range f.columns {
		c := &f.columns[i]
		if raw := strings.TrimSpace(row.Raw(c.header)); slices.Contains(pack.UsualEmptyValues(), raw) && !slices.Contains(c.empty, raw) {
			c.empty = append(c.empty, raw)
		}
		if len(c.values) == maxValues {
			continue
		}
		cell := []rune(row.Text(c.header))
		text := string(cell[:min(len(cell), sampleRunes)])
		if text != "" && !slices.Contains(c.values, text) {
			c.values = append(c.values, text)
		}
		sample = append(sample, text)
	}
	if len(f.rows) < sampleRows {
		f.rows = append(f.rows, sample)
	}
}

// Run proposes a mapping for the tables that pack.OpenTables has found. earlier may be empty.
func Run(ctx context.Context, tables *pack.Package, earlier pack.Mapping) (TableSurvey, error) {
	out := TableSurvey{Mapping: earlier, Samples: map[string][][]string{}, Questions: []pack.MappingQuestion{}}
	m, names := &out.Mapping, tables.Exported()
	if len(earlier.Files) == 0 {
		m.Version = pack.MappingVersion
	}
	m.Currency, m.Files = strings.ToUpper(m.Currency), make([]pack.MappedFile, len(names))
	files, readable := make([]file, len(names)), m
	if m.Options().Validate() != nil { // Questions reports it
		readable = &pack.Mapping{}
	}
	for i, name := range names {
		err := tables.Explore(ctx, name, readable, files[i].read)
		if err != nil && !errors.As(err, &files[i].problem) {
			return out, err
		}
		m.Files[i] = files[i].recall(name, names, earlier.Files)
	}
	for i := range m.Files {
		mapped, seen := &m.Files[i], &files[i]
		if seen.problem != nil && mapped.Table != pack.Ignore {
			remedy := strings.NewReplacer("pass --", "set the mapping's ", "with --encoding", "in the mapping").Replace(seen.problem.Remedy)
			text := seen.problem.What + ": " + remedy
			out.Questions = append(out.Questions,
				pack.MappingQuestion{File: mapped.File, Field: seen.problem.Column, Text: text})
			continue
		}
		out.Questions = append(out.Questions, seen.propose(mapped, m.Fields(mapped.Table))...)
		out.Samples[mapped.File] = seen.sample(mapped)
		out.Guessed = out.Guessed || seen.guessed
	}
	proposeEmpty(m, files)
	raiseVersion(m, files)
	for _, old := range earlier.Files {
		exported := slices.ContainsFunc(m.Files, func(f pack.MappedFile) bool { return f.Table == old.Table })
		if !exported && slices.Contains(pack.MappedTables(), old.Table) {
			out.Questions = append(out.Questions, pack.MappingQuestion{File: old.File, Text: gone})
		}
	}
	out.Questions = append(out.Questions, m.Questions()...)
	return out, nil
}

// proposeEmpty adds the empty values of new columns. Earlier columns alone never change what a mapping means.
func proposeEmpty(m *pack.Mapping, files []file) {
	for _, f := range files {
		for _, c := range f.columns {
			if c.isNew {
				m.Empty = slices.Concat(m.Empty, slices.DeleteFunc(c.empty, func(v string) bool { return slices.Contains(m.Empty, v) }))
			}
		}
	}
	for _, f := range m.Files {
		for _, c := range f.Columns {
			maps.DeleteFunc(c.Values, func(value, _ string) bool { return slices.Contains(m.Empty, value) })
		}
	}
}

// raiseVersion makes a mapping ask about the end dates of new columns. Its earlier ones keep their meaning.
func raiseVersion(m *pack.Mapping, files []file) {
	hasNew := func(f file) bool { return slices.ContainsFunc(f.columns, func(c column) bool { return c.isNew }) }
	if m.Version != 0 || !slices.ContainsFunc(files, hasNew) {
		return
	}
	for i, f := range m.Files {
		for k, c := range f.Columns {
			if files[i].problem != nil || !files[i].columns[k].isNew {
				f.Columns[k].End = m.EndOf(c)
			}
		}
	}
	m.Version = pack.MappingVersion
}

const gone = "this was read before and is missing now: export it again, or save the mapping without it"

// recall finds a file's earlier answers by its name, or else by its headers, since a name may carry a date.
func (f *file) recall(name string, names []string, earlier []pack.MappedFile) (found pack.MappedFile) {
	sameHeader := func(a pack.MappedColumn, b column) bool { return key(a.Header) == key(b.header) }
	for _, old := range earlier {
		if old.File == name || strings.EqualFold(old.File, name) && !slices.Contains(names, old.File) {
			found = old
			break
		}
		if !slices.Contains(names, old.File) && slices.EqualFunc(old.Columns, f.columns, sameHeader) {
			found = old
		}
	}
	if found.Table == "" {
		found = pack.MappedFile{Table: guessTable(name)}
	}
	found.File = name
	return found
}

// propose gives each column its earlier answer or a guess. It returns questions about the columns that are gone.
func (f *file) propose(mapped *pack.MappedFile, fields []string) (questions []pack.MappingQuestion) {
	earlier, taken := map[string]pack.MappedColumn{}, map[string]bool{}
	for _, old := range mapped.Columns {
		if slices.ContainsFunc(f.columns, func(c column) bool { return key(c.header) == key(old.Header) }) {
			earlier[key(old.Header)], taken[old.Field] = old, true
		} else if slices.Contains(fields, old.Field) || fields != nil && pack.OwnKey(old.Field) != "" {
			questions = append(questions, pack.MappingQuestion{File: mapped.File, Header: old.Header, Text: gone})
		}
	}
	mapped.Columns = make([]pack.MappedColumn, len(f.columns))
	for i, seen := range f.columns {
		c, known := earlier[key(seen.header)]
		if !known && fields != nil {
			c.Field = guessField(mapped.Table, seen.header, fields, taken)
			taken[c.Field], f.guessed = true, f.guessed || c.Field != ""
			if c.Field == "" && seen.holdsNothing() { // only a person may leave out a column that has data
				c.Field = pack.Ignore
			}
			f.columns[i].isNew = c.Field != pack.Ignore
		}
		mapped.Columns[i] = pack.MappedColumn{Header: seen.header, Field: c.Field, Values: seen.meanings(c), End: c.End}
	}
	return questions
}

// holdsNothing reports whether a column is empty, or only numbers the rows of a table that needs no ids.
func (c *column) holdsNothing() bool { return len(c.values) == 0 || key(c.header) == "id" }

func (c *column) meanings(earlier pack.MappedColumn) map[string]string {
	choices := pack.Choices(earlier.Field)
	if choices == nil || secretHeader.MatchString(c.header) {
		return nil
	}
	meanings := map[string]string{}
	for _, value := range c.values {
		meanings[value] = guessValue(earlier.Field, value)
	}
	for value, meaning := range earlier.Values {
		meanings[value] = meaning
	}
	return meanings
}

func (f *file) sample(mapped *pack.MappedFile) [][]string {
	for _, row := range f.rows {
		for i, c := range mapped.Columns {
			if pack.IsSecret(c.Field) || secretHeader.MatchString(c.Header) {
				row[i] = "•••"
			}
		}
	}
	return f.rows
}
