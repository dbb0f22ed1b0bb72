package doctest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	createsTable = regexp.MustCompile(`(?m)^CREATE\s+TABLE\s+(?:IF\s+NOT\s+EXISTS\s+)?([\w.]+)`)
	// tableRow has names in its first column, and the reason in its second.
	tableRow = regexp.MustCompile("(?m)^\\| (`[^|]+`) \\| \\S[^|]* \\|$")
)

// Whoever adds a table must say what prunes it, what bounds it, or why it is kept.
func TestEveryTableSaysHowItGrows(t *testing.T) {
	const page = "docs/reference/tables.md"
	text, err := os.ReadFile("../../../" + page)
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]int{"schema_migrations": -1, "schema_lease": -1} // the migrator creates these itself
	for _, row := range tableRow.FindAllStringSubmatch(string(text), -1) {
		for _, name := range codeSpan.FindAllString(row[1], -1) {
			listed[strings.Trim(name, "`")]++
		}
	}
	migrations, err := filepath.Glob("../../../central/database/cockroach/migrations/*.sql")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range migrations {
		sql, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if m := createsTable.FindSubmatch(sql); m != nil {
			listed[string(m[1])]--
		}
	}
	for table, n := range listed {
		if n < 0 {
			t.Errorf("add the table %s to %s: say what prunes it, what bounds it, or why it is kept", table, page)
		} else if n > 0 {
			t.Errorf("%s lists %s twice, or no migration creates it", page, table)
		}
	}
}
