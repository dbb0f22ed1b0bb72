package extract

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// sharedQuery is a SELECT that later queries use as the table {NAME}.
type sharedQuery struct{ name, sql string }

// maxStatement is the size of the largest query with its shared queries written out, in bytes.
const maxStatement = 16 * MaxQueries

var (
	plainName      = regexp.MustCompile(`^[a-z][a-z0-9_]{0,50}$`)
	placeholder    = regexp.MustCompile(`\{[a-z0-9_]+\}`)
	finalSemicolon = regexp.MustCompile(`;(\s|--.*)*$`)
)

// checkName refuses the name of a new shared query or input table.
func (f *queryFile) checkName(name string) error {
	isShared := slices.ContainsFunc(f.shared, func(q sharedQuery) bool { return q.name == name })
	switch {
	case !plainName.MatchString(name):
		return fmt.Errorf("%.60q is not a name: use Latin letters, digits and _", name)
	case isShared, f.isInput(name), name == "as_of", name == "today":
		return fmt.Errorf("the name %s is taken: choose another", name)
	}
	return nil
}

func (f *queryFile) addShared(name string, q query) error {
	if err := f.checkName(name); err != nil {
		return err
	}
	if !selectStatement.MatchString(q.sql) {
		return fmt.Errorf("the shared query %s begins with %.20q: write one SELECT", name, q.sql)
	}
	f.shared = append(f.shared, sharedQuery{name, q.sql})
	return nil
}

// allWords returns the words of all queries, in lower case.
func (f *queryFile) allWords() map[string]bool {
	words := map[string]bool{}
	add := func(sql string) {
		for word := range strings.FieldsFuncSeq(strings.ToLower(sql), notOfName) {
			words[word] = true
		}
	}
	for _, q := range f.queries {
		add(q.sql)
	}
	for _, q := range f.shared {
		add(q.sql)
	}
	return words
}

func subquery(sql string) string { return "(" + finalSemicolon.ReplaceAllString(sql, "") + "\n)" }

// expandQueries replaces the placeholders. MySQL 5 has no WITH, so a shared query is written out wherever it is used.
// PostgreSQL gets a WITH, and then runs it once.
func (x *extraction) expandQueries() {
	values := map[string]string{
		"{as_of}": strconv.FormatInt(x.At.Unix(), 10),
		"{today}": "DATE '" + x.At.In(x.zone).Format(time.DateOnly) + "'",
	}
	for _, in := range x.inputs {
		sql, err := x.db.selectInput(in)
		x.fail(err)
		values["{"+in.name+"}"] = sql
	}
	var with []string
	for _, q := range x.shared {
		sql := subquery(x.expand(q.sql, values))
		if !x.db.mysql {
			with = append(with, "shared_"+q.name+" AS "+sql)
			sql = "shared_" + q.name
		}
		values["{"+q.name+"}"] = sql
	}
	for table, q := range x.queries {
		q.sql = x.expand(q.sql, values)
		if with != nil {
			q.sql = "WITH " + strings.Join(with, ",\n") + ",\nresult AS " + subquery(q.sql) + " TABLE result"
		}
		x.queries[table] = q
	}
	x.words = nil
	if with != nil { // the planner knows nothing of a WITH's rows, and would compare each with all others
		x.fail(x.db.scan("SET LOCAL enable_nestloop = off", 0, nil))
		x.fail(x.db.scan("SELECT set_config(name, 'off', true) FROM pg_settings WHERE name = 'jit'", 1, ignoreRow))
	}
}

func (x *extraction) expand(sql string, values map[string]string) string {
	size := len(sql)
	return placeholder.ReplaceAllStringFunc(sql, func(name string) string {
		value, known := values[name]
		size += len(value)
		if size > maxStatement {
			x.fail(fmt.Errorf("a query is larger than %d MiB with %s in it: nest fewer queries", maxStatement>>20, name))
		}
		if !known || size > maxStatement {
			return name
		}
		return value
	})
}
