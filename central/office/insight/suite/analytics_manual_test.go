package suite_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central/database/testdb"
	"meridian/central/office/testkit"
)

const manualDir = "../../../../docs/"

var update = flag.Bool("update", false, "rewrite docs/reference/views.md")

// TestTwentyQuestions in internal/testkit/moneytest checks the answers after a year.
func TestTheManualsQueriesRun(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	furnish(c, time.Now().Add(-2*time.Hour))
	testkit.Must(t, c.Server.Office().Reports.RollUp(t.Context()))
	manual, err := os.ReadFile(manualDir + "analysis/sql.md")
	testkit.Must(t, err)
	var last []string
	for _, q := range regexp.MustCompile("(?s)```sql\n(.*?);\n```").FindAllStringSubmatch(string(manual), -1) {
		last = append(last, testkit.Value[string](t, c.Env.Reports, `SELECT coalesce(max(q::TEXT), '') FROM (`+q[1]+`) AS q`))
	}
	c.Equal("queries", len(last), 20)
	c.Contains(last[0], "-01,2)")
	c.Contains(last[10], "(EUR,7.000000,")
}

func TestViewsAreDocumented(t *testing.T) {
	if testdb.Cockroach(t) { // it gets no comments, so only the views' names can be compared
		page := string(must(os.ReadFile(manualDir + "reference/views.md")))
		testkit.Contains(t, page, testkit.Values[string](t, testkit.Shared(t).Env.Reports,
			`SELECT table_name::TEXT FROM information_schema.views WHERE table_schema = 'analytics'`)...)
		return
	}
	columns := testkit.Values[[]string](t, testkit.Shared(t).Env.Reports, `SELECT ARRAY[v.relname::TEXT,
			coalesce(obj_description(v.oid, 'pg_class'), ''), a.attname::TEXT, a.atttypid::REGTYPE::TEXT,
			coalesce(col_description(v.oid, a.attnum), '')]
		FROM pg_class AS v JOIN pg_attribute AS a ON a.attrelid = v.oid
		WHERE v.relnamespace = 'analytics'::REGNAMESPACE ORDER BY v.relname, a.attnum`)
	want := "# Views of the schema analytics\n\n<!-- Generated from the code. To update: make docs -->\n\n" +
		"[SQL and BI tools](../analysis/sql.md) says how to connect, and has example queries.\n"
	for i, c := range columns {
		view, about, column, kind, comment := c[0], c[1], c[2], c[3], c[4]
		if about == "" || comment == "" {
			t.Errorf("describe %s.%s in central/office/insight/analytics/views.go", view, column)
		}
		if i == 0 || view != columns[i-1][0] {
			want += fmt.Sprintf("\n## %s\n\n%s\n\n| column | type | meaning |\n| --- | --- | --- |\n", view, about)
		}
		want += fmt.Sprintf("| `%s` | %s | %s |\n", column, strings.Replace(kind, " with time zone", "tz", 1), comment)
	}
	const file = manualDir + "reference/views.md"
	if *update {
		testkit.Must(t, os.WriteFile(file, []byte(want), 0o644))
	}
	if got, _ := os.ReadFile(file); string(got) != want {
		t.Error("docs/reference/views.md is out of date: run make docs")
	}
}
