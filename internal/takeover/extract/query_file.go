package extract

import (
	"embed"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"meridian/internal/takeover/pack"

	"meridian/internal/format/charset"
)

// QueryTemplate is a commented file of queries to start from.
//
//go:embed template.sql
var QueryTemplate string

//go:embed systems/*.sql
var systemFiles embed.FS

// QuerySystems lists the readers that are files of queries.
func QuerySystems() []string { return []string{"ubilling", "uisp", "splynx"} }

// SystemQueries returns the file of one of QuerySystems, or "" for another name.
func SystemQueries(system string) string {
	file, _ := systemFiles.ReadFile("systems/" + system + ".sql") // the other readers have none
	return string(file)
}

// MaxQueries is the size of the largest file of queries, in bytes.
const MaxQueries = 1 << 20

// query is the SELECT for one table of the package.
type query struct {
	line int // of its heading
	sql  string
}

// queryFile is a parsed file of queries.
type queryFile struct {
	queries map[string]query // by table
	shared  []sharedQuery    // in the file's order
	inputs  []input
}

// The kinds of headings, besides "table".
const (
	sharedHeading   = "shared query"
	inputHeading    = "input table"
	optionalHeading = "optional input table"
)

var (
	queryHeading = regexp.MustCompile(`(?i)^[\s\p{Zs}]*--[\s\p{Zs}]*(table|` +
		sharedHeading + "|" + inputHeading + "|" + optionalHeading + `)[\s\p{Zs}]*:(.*)`)
	leadingComments = regexp.MustCompile(`^([\s\p{Zs}]|--.*|#.*|/\*(?s:.*?)\*/)*`)
	// The drivers refuse a second statement, so a query that begins like this cannot end the read-only transaction.
	selectStatement = regexp.MustCompile(`(?i)^[(\s]*(select|with)\b`)
)

// parseQueries splits a file at headings such as `-- table: NAME`. A table whose section has only comments has no query.
func parseQueries(file string) (f queryFile, _ error) {
	if len(file) > MaxQueries {
		return f, fmt.Errorf("the file is larger than %d KiB: check that it is the right one", MaxQueries>>10)
	}
	text, invalid := charset.Charset{}.Decode([]byte(file))
	if invalid != nil {
		return f, fmt.Errorf("%w: save it as UTF-8", invalid)
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	f.queries = map[string]query{}
	kind, name, heading := "table", "", 0
	for i, line := range append(lines, "-- table:") {
		next := queryHeading.FindStringSubmatch(line)
		if next == nil {
			continue
		}
		body := strings.Join(lines[heading:i], "\n")
		q := query{line: max(heading, 1), sql: strings.TrimSpace(body[len(leadingComments.FindString(body)):])}
		if err := f.add(kind, name, q); err != nil {
			return f, fmt.Errorf("line %d: %w", q.line, err)
		}
		kind, name, heading = strings.ToLower(next[1]), strings.ToLower(strings.TrimSpace(next[2])), i+1
	}
	for _, needed := range []string{"customers", "accounts", "subscriptions"} {
		if f.queries[needed].sql == "" {
			return f, fmt.Errorf("there is no query for %s: add one below a line `-- table: %[1]s`", needed)
		}
	}
	return f, nil
}

func (f *queryFile) add(kind, name string, q query) error {
	switch kind {
	case sharedHeading:
		return f.addShared(name, q)
	case inputHeading, optionalHeading:
		return f.addInput(name, kind == optionalHeading, q.sql)
	}
	return addQuery(f.queries, name, q)
}

func addQuery(queries map[string]query, table string, q query) error {
	tables := pack.Tables()
	switch {
	case q.sql == "":
		return nil
	case table == "":
		return fmt.Errorf("the query %.20q names no table: put a line such as `-- table: customers` above it", q.sql)
	case !slices.Contains(tables, table):
		return fmt.Errorf("a package has no table %.40q: use one of %s", table, strings.Join(tables, ", "))
	case queries[table].sql != "":
		return fmt.Errorf("%s already has a query in line %d: join the two with UNION ALL", table, queries[table].line)
	case !selectStatement.MatchString(q.sql):
		return fmt.Errorf("the query for %s begins with %.20q: write one SELECT, which may begin with WITH", table, q.sql)
	}
	queries[table] = q
	return nil
}
