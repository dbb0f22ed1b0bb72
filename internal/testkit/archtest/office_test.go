package archtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// crossReadsAllowed only goes down: lower it when a read leaves central/office/crossreads.txt.
const crossReadsAllowed = 133

func TestCrossReadsOnlyShrink(t *testing.T) {
	list, err := readAccesses(filepath.Join("..", "..", ".."), crossReadsFile)
	if err != nil {
		t.Fatal(err)
	}
	if len(list) != crossReadsAllowed {
		t.Errorf("%s lists %d reads and crossReadsAllowed is %d: add none, and lower the constant when one goes",
			crossReadsFile, len(list), crossReadsAllowed)
	}
}

func TestLayersAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/development/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	for root, folders := range layers {
		_, rest, _ := strings.Cut(string(page), "\n| `"+root+"/` |")
		rest, _, _ = strings.Cut(rest, "\n\n")
		for _, folder := range folders {
			var found bool
			if _, rest, found = strings.Cut(rest, "\n| `"+folder+"` |"); !found {
				t.Fatalf("docs/development/architecture.md lacks %s/%s, or has it out of order", root, folder)
			}
		}
	}
}

func TestOfficeWalls(t *testing.T) {
	base := map[string]string{
		ownersFile:                              "# owners\ninvoices: invoices open_invoices\ntickets: tickets\n",
		crossReadsFile:                          "",
		"central/office/support/tickets/doc.go": "",
		"central/database/cockroach/migrations/1.sql": "CREATE TABLE IF NOT EXISTS invoices (id TEXT)",
		"central/database/cockroach/migrations/2.sql": "CREATE TABLE IF NOT EXISTS tickets (id TEXT)",
		"central/database/cockroach/migrations/3.sql": "CREATE OR REPLACE VIEW open_invoices AS SELECT id FROM invoices",
	}
	const tickets = "central/office/support/tickets/a.go"
	for name, c := range map[string]struct {
		file, text, crossReads string
		want                   string // a part of the one violation; empty for none
	}{
		"an earlier area": {file: tickets, text: `import "meridian/central/office/billing/invoices"`},
		"the same area":   {file: tickets, text: `import "meridian/central/office/support/notify/pages"`},
		"a later area": {file: tickets, text: `import "meridian/central/office/selfcare/portal"`,
			want: "must not import central/office/selfcare/portal, which comes after support"},
		"the root":     {file: tickets, text: `import "meridian/central/office"`, want: "comes after support"},
		"test support": {file: tickets, text: `import "meridian/central/office/testkit"`, want: "is for tests"},
		"from the core": {file: "central/core/orders/a.go", text: `import "meridian/central/office/kit/jobs"`,
			want: "comes after core"},
		"from internal": {file: "internal/format/a/a.go", text: `import "meridian/central/base/fault"`,
			want: "internal is below the servers"},
		"from a pure package": {file: "edge/fsm/a.go", text: `import "meridian/edge/activity"`, want: "only pure ones"},
		"in no area":          {file: "central/office/loyalty/a.go", want: "has no folder loyalty"},
		"a lone binary":       {file: "central/office/payments/bank/a_test.go", text: `import "meridian/central/office/testkit"`, want: "belongs in"},
		"a suite":             {file: "central/office/payments/suite/a_test.go", text: `import "meridian/central"`},

		"an own table":  {file: tickets, text: `const q = "UPDATE tickets SET a = 1"`},
		"a view":        {file: tickets, text: `const q = "SELECT id FROM open_invoices"`},
		"a read":        {file: tickets, text: `const q = "SELECT t.id FROM tickets t JOIN " + "invoices i ON true"`, want: "tickets reads invoices"},
		"a listed read": {file: tickets, text: `const q = "SELECT id FROM invoices"`, crossReads: "tickets: invoices"},
		"against the order": {file: "central/office/billing/invoices/a.go", text: `const q = "SELECT id FROM tickets"`,
			crossReads: "invoices: tickets", want: "of a later area"},
		"a stale entry": {file: tickets, crossReads: "tickets: invoices", want: "no longer reads invoices"},
		"a write": {file: tickets, text: `const q = "DELETE FROM invoices WHERE id IN (SELECT id FROM invoices)"`,
			crossReads: "tickets: invoices", want: "tickets writes invoices"},
		"a write by name": {file: tickets, text: `var q, _ = "DELETE FROM " + name + " WHERE true", purge(ctx, "invoices")`, want: "tickets writes invoices"},
		"a settings row":  {file: tickets, text: `var r = settings.Row{Table: "invoices"}`, want: "tickets writes invoices"},
		"by the core":     {file: "central/database/cockroach/a.go", text: `const q = "INSERT INTO tickets (id) VALUES ('')"`, want: "core writes tickets"},
		"no owner": {file: "central/database/cockroach/migrations/4.sql",
			text: "CREATE TABLE IF NOT EXISTS points (id TEXT)", want: "points has no owner"},
		"a foreign view": {file: "central/database/cockroach/migrations/3.sql", text: "CREATE OR REPLACE VIEW open_invoices AS SELECT id FROM tickets",
			want: "invoices reads tickets"},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			write := func(name, text string) {
				if filepath.Ext(name) == ".go" {
					text = "// Package a is an example.\npackage a\n" + text
				}
				if err := os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o755); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			for name, text := range base {
				write(name, text)
			}
			write(c.file, c.text)
			write(crossReadsFile, c.crossReads)
			found, err := Check(root)
			if err != nil {
				t.Fatal(err)
			}
			if c.want == "" && len(found) > 0 || c.want != "" && (len(found) != 1 || !strings.Contains(found[0].Text, c.want)) {
				t.Errorf("found %v, want %q", found, c.want)
			}
		})
	}
}
