package extract

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// input is a table of the old system that a file of queries declares. Queries use it as {NAME}, and it then has all its
// columns, whichever of them the installation has.
type input struct {
	name     string
	from     string // a pattern of the database's tables, or a path of the API
	optional bool
	columns  []inputColumn
}

type inputColumn struct {
	name     string
	kind     string // a key of inputKinds
	required bool
	headers  *regexp.Regexp // other names that it may have in a file
}

// inputKinds gives the type that each kind of column has in the scratch database.
var inputKinds = map[string]string{
	"text": "text", "int": "integer", "number": "numeric", "money": "numeric", "date": "date", "time": "timestamp",
}

var lineComment = regexp.MustCompile(`--.*`)

func (f *queryFile) isInput(name string) bool {
	return slices.ContainsFunc(f.inputs, func(in input) bool { return in.name == name })
}

// addInput reads the heading NAME [FROM], and columns such as `paid date required ~pay_?date`, separated by commas.
func (f *queryFile) addInput(heading string, optional bool, body string) error {
	name, from, _ := strings.Cut(heading, " ")
	if err := f.checkName(name); err != nil {
		return err
	}
	in := input{name: name, from: cmp.Or(strings.TrimSpace(from), name), optional: optional}
	for text := range strings.SplitSeq(lineComment.ReplaceAllString(body, ""), ",") {
		c, err := parseInputColumn(strings.Fields(text))
		if err != nil {
			return fmt.Errorf("the input table %s: %w", name, err)
		}
		in.columns = append(in.columns, c)
	}
	f.inputs = append(f.inputs, in)
	return nil
}

func parseInputColumn(words []string) (c inputColumn, err error) {
	if len(words) == 0 || !plainName.MatchString(strings.ToLower(words[0])) {
		return c, fmt.Errorf("%.60q is not a column: list names, separated by commas", strings.Join(words, " "))
	}
	c = inputColumn{name: strings.ToLower(words[0]), kind: "text"}
	for _, word := range words[1:] {
		switch {
		case word == "required":
			c.required = true
		case inputKinds[word] != "":
			c.kind = word
		case strings.HasPrefix(word, "~"):
			if c.headers, err = regexp.Compile("^(" + word[1:] + ")$"); err != nil {
				return c, fmt.Errorf("the column %s: %w", c.name, err)
			}
		default:
			return c, fmt.Errorf("the column %s is %.40q: write required, ~PATTERN, or one of %s",
				c.name, word, strings.Join(slices.Sorted(maps.Keys(inputKinds)), ", "))
		}
	}
	return c, nil
}

// selectInput returns what stands for {NAME}. A missing column is NULL, and a missing optional table has no rows.
func (db *database) selectInput(in input) (string, error) {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(db.tables)) {
		if matches, _ := path.Match(in.from, name); !matches && name != in.name { // a bad pattern matches nothing
			continue
		}
		t := db.tables[name]
		for _, c := range in.columns {
			if c.required && !db.hasColumn(name, c.name) {
				return "", fmt.Errorf("table %s has no column %s: check --system, and that the user may read it", name, c.name)
			}
		}
		complete := !slices.ContainsFunc(in.columns, func(c inputColumn) bool { return !db.hasColumn(name, c.name) })
		if name == in.name && complete {
			return db.quote(t.name), nil
		}
		parts = append(parts, db.selectColumns(in, t)+" FROM "+db.quote(t.name))
	}
	switch {
	case parts != nil:
		return subquery(strings.Join(parts, " UNION ALL ")), nil
	case in.optional:
		return subquery(db.selectColumns(in, &table{}) + " LIMIT 0"), nil
	}
	return "", fmt.Errorf(
		"the database has no table %s: check --system, the database's name, and that the user may read it", in.name)
}

func (db *database) selectColumns(in input, t *table) string {
	var list []string
	for _, c := range in.columns {
		value := "NULL"
		if stored, has := t.columns[c.name]; has {
			value = db.quote(stored.name)
		} else if !db.mysql {
			value += "::" + inputKinds[c.kind]
		}
		list = append(list, value+" AS "+db.quote(c.name))
	}
	return "SELECT " + strings.Join(list, ", ")
}

// load creates the input in the scratch database. next returns a text or nil for each column, and nil at the end.
// The further column `line` counts the rows.
func (in input) load(ctx context.Context, conn *pgx.Conn, next func() ([]any, error)) error {
	table := pgx.Identifier{in.name}
	var names, columns, changes []string
	for _, c := range in.columns {
		quoted := pgx.Identifier{c.name}.Sanitize()
		names, columns = append(names, c.name), append(columns, quoted+" text")
		changes = append(changes, fmt.Sprintf("ALTER %s TYPE %s USING %[1]s::%[2]s", quoted, inputKinds[c.kind]))
	}
	create := fmt.Sprintf("CREATE UNLOGGED TABLE %s (line bigserial, %s)", table.Sanitize(), strings.Join(columns, ", "))
	if _, err := conn.Exec(ctx, create); err != nil {
		return err
	}
	var unreadable error // the driver would wrap it in the server's message
	_, err := conn.CopyFrom(ctx, table, names, pgx.CopyFromFunc(func() (row []any, _ error) {
		row, unreadable = next()
		return row, unreadable
	}))
	if err != nil {
		return cmp.Or(unreadable, err)
	}
	_, err = conn.Exec(ctx, fmt.Sprintf("ALTER TABLE %s %s; ANALYZE %[1]s", table.Sanitize(), strings.Join(changes, ", ")))
	return err
}

func noRows() ([]any, error) { return nil, nil }

// noteUnread names the columns of a file or an API's list that have values, and that no query reads.
func (x *extraction) noteUnread(place string, columns map[string]bool) {
	if len(columns) > 0 {
		names := strings.Join(slices.Sorted(maps.Keys(columns)), ", ")
		x.unread = append(x.unread, fmt.Sprintf("these columns of %s are not read: %s", place, names))
	}
}
