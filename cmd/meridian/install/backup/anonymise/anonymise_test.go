package anonymise

import (
	"context"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
)

const columnsFile = "central/office/columns.txt"

// replacedInGo are changed through their owners' functions.
const replacedInGo = `customers customer_labels customer_profiles customer_terms`

// stayReal hold only what docs/admin/backup.md lists as kept in an anonymised sandbox.
const stayReal = `card_tokens feed_pending feed_rows invoice_lines late_entries ledger_entries network_sessions
	orders region_settings sales_holds session_addresses subscriptions throttles former_addresses nat_events burst_periods
	address_changes`

func TestMain(m *testing.M) { testdb.Main(m) }

// declared returns the class of each "table.column". It is empty for a column without personal data.
func declared(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile("../../../../../" + columnsFile)
	if err != nil {
		t.Fatal(err)
	}
	classes := map[string]string{}
	for _, line := range regexp.MustCompile(`(?m)^(\w+):(.*)$`).FindAllStringSubmatch(string(text), -1) {
		for i, group := range strings.Split(line[2], "; ") {
			class := ""
			if i > 0 {
				if class, group, _ = strings.Cut(group, ": "); !slices.Contains([]string{"erased", "kept", "expires", "staff"}, class) {
					t.Errorf("%s: table %s has the unknown class %q", columnsFile, line[1], class)
				}
			}
			for column := range strings.FieldsSeq(group) {
				classes[line[1]+"."+column] = class
			}
		}
	}
	return classes
}

func TestEveryTextColumnIsDeclared(t *testing.T) {
	centre, err := cockroach.Open(t.Context(), testdb.Used(t), cockroach.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer centre.Close()
	if err := centre.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	columns, err := store.Read(t.Context(), centre, "columns", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list columns", `SELECT c.table_name || '.' || c.column_name FROM information_schema.columns AS c
		JOIN information_schema.tables AS t ON t.table_schema = c.table_schema AND t.table_name = c.table_name
		WHERE c.table_schema = 'public' AND t.table_type = 'BASE TABLE' AND c.data_type NOT IN
			('bigint', 'integer', 'smallint', 'boolean', 'numeric', 'double precision', 'date', 'timestamp with time zone')`)
	})
	if err != nil {
		t.Fatal(err)
	}
	classes := declared(t)
	for _, column := range columns {
		if _, ok := classes[column]; !ok {
			t.Errorf("%s: declare in %s whether it holds personal data", column, columnsFile)
		}
		delete(classes, column)
	}
	for column := range classes {
		t.Errorf("%s declares %s, which does not exist", columnsFile, column)
	}
}

// TestPersonalTablesAreAnonymised makes the author of a personal column decide what an anonymised sandbox may hold of it.
func TestPersonalTablesAreAnonymised(t *testing.T) {
	handled := strings.Fields(replacedInGo + " " + stayReal)
	for _, sql := range statements() {
		handled = append(handled, regexp.MustCompile(`^(?:UPDATE|DELETE FROM) (\w+)`).FindStringSubmatch(sql)[1])
	}
	for column, class := range declared(t) {
		if table, _, _ := strings.Cut(column, "."); class != "" && class != "staff" && !slices.Contains(handled, table) {
			t.Errorf("%s is personal: remove its data in statements, or list the table in stayReal", column)
		}
	}
}
