package sheet

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// The manual's list of fields is generated from the table that the reader uses.
func TestReferenceListsEveryField(t *testing.T) {
	const page, mark = "../../../docs/reference/tariff-language.md", "-rewrite -->\n"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	rules, _, found := strings.Cut(string(text), mark)
	if !found {
		t.Fatalf("%s has no generated part", page)
	}
	var b strings.Builder
	b.WriteString(rules + mark + "\nFields in bold are required.\n")
	for _, table := range language() {
		fmt.Fprintf(&b, "\n### `%s`\n\n%s\n\n| field | type | meaning |\n| --- | --- | --- |\n", table.name, table.doc)
		for _, f := range table.fields {
			name := "`" + f.name + "`"
			if f.required {
				name = "**" + name + "**"
			}
			fmt.Fprintf(&b, "| %s | %s | %s |\n", name, typeName(&f), f.doc)
		}
	}
	golden(t, page, b.String())
}

func typeName(f *field) string {
	name := map[form]string{
		words: "text", count: "integer", yesNo: "boolean", amount: "amount", instant: "timestamp", clock: "time of day",
		span: "duration", speed: "speed", measure: "quantity", percent: "percentage", price: "price", ratio: "ratio",
		period: "period", date: "date", weekday: "weekday", csvFile: "file name", digits: "prefix",
		threshold: "quantity or percentage", choice: "`" + strings.Join(f.choices, "`, `") + "`",
		record: fmt.Sprintf("[%s](#%s)", f.of, f.of),
	}[f.form]
	if f.many {
		return "list of " + name
	}
	return name
}
