package extract

import (
	_ "embed" // for the template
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

// MaxQueries is the size of the largest file of queries, in bytes.
const MaxQueries = 1 << 20

// query is the SELECT for one table of the package.
type query struct {
	line int // of its heading
	sql  string
}

var (
	queryHeading    = regexp.MustCompile(`(?i)^[\s\p{Zs}]*--[\s\p{Zs}]*table[\s\p{Zs}]*:(.*)`)
	leadingComments = regexp.MustCompile(`^([\s\p{Zs}]|--.*|#.*|/\*(?s:.*?)\*/)*`)
	// The drivers refuse a second statement, so a query that begins like this cannot end the read-only transaction.
	selectStatement = regexp.MustCompile(`(?i)^[(\s]*(select|with)\b`)
)

// parseQueries splits a file at its lines `-- table: NAME`. A table whose section has only comments has no query.
func parseQueries(file string) (map[string]query, error) {
	if len(file) > MaxQueries {
		return nil, fmt.Errorf("the file is larger than %d KiB: check that it is the right one", MaxQueries>>10)
	}
	text, invalid := charset.Charset{}.Decode([]byte(file))
	if invalid != nil {
		return nil, fmt.Errorf("%w: save it as UTF-8", invalid)
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	queries := map[string]query{}
	table, heading := "", 0
	for i, line := range append(lines, "-- table:") {
		next := queryHeading.FindStringSubmatch(line)
		if next == nil {
			continue
		}
		body := strings.Join(lines[heading:i], "\n")
		q := query{line: max(heading, 1), sql: strings.TrimSpace(body[len(leadingComments.FindString(body)):])}
		if err := addQuery(queries, table, q); err != nil {
			return nil, fmt.Errorf("line %d: %w", q.line, err)
		}
		table, heading = strings.ToLower(strings.TrimSpace(next[1])), i+1
	}
	for _, needed := range []string{"customers", "accounts", "subscriptions"} {
		if queries[needed].sql == "" {
			return nil, fmt.Errorf("there is no query for %s: add one below a line `-- table: %[1]s`", needed)
		}
	}
	return queries, nil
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
