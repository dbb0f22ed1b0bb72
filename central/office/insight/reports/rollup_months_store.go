package reports

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection/rollup"
)

// partRows is how many monthly rows fill a transaction. It also writes their totals.
const partRows = 2000

// differingRow is a monthly row to insert, or else to delete. Its cells are JSON.
type differingRow struct {
	Account, Cells string
	Fresh          bool
}

// monthsPart is what one transaction stores. It has all accounts of its customers.
type monthsPart struct {
	accounts []string
	rows     []differingRow
}

// divide sets the batch's parts.
func (b *monthsBatch) divide(ctx context.Context, tx store.Tx, differing []differingRow) error {
	if len(differing) <= partRows {
		b.parts = []monthsPart{{b.accounts, differing}}
		return nil
	}
	owned, err := db.Rows[ownedAccount](ctx, tx, "read accounts' customers",
		`SELECT id, customer FROM published.accounts WHERE id = ANY($1::TEXT[])`, b.accounts)
	customerOf := map[string]string{}
	for _, a := range owned {
		customerOf[a.ID] = a.Customer
	}
	accounts, rows := map[string][]string{}, map[string][]differingRow{}
	for _, id := range b.accounts {
		accounts[customerOf[id]] = append(accounts[customerOf[id]], id)
	}
	for _, r := range differing {
		rows[customerOf[r.Account]] = append(rows[customerOf[r.Account]], r)
	}
	var part monthsPart
	for _, customer := range slices.Sorted(maps.Keys(accounts)) {
		if len(part.rows) >= partRows {
			b.parts, part = append(b.parts, part), monthsPart{}
		}
		part.accounts = append(part.accounts, accounts[customer]...)
		part.rows = append(part.rows, rows[customer]...)
	}
	b.parts = append(b.parts, part)
	return err
}

// store writes the parts. The last one moves the walk on. The changes are forgotten after it, so a batch that is
// interrupted is computed again.
func (b *monthsBatch) store(ctx context.Context, database store.Runner) error {
	parts := b.parts
	if len(parts) == 0 {
		parts = []monthsPart{{}}
	}
	for i, part := range parts {
		state := b.before
		if i == len(parts)-1 {
			state = b.state
		}
		state.Version += int64(i)
		err := database.Do(ctx, "reports.roll_months", func(ctx context.Context, tx store.Tx) error {
			if err := state.Save(ctx, tx); err != nil {
				return err
			}
			return b.exchange(ctx, tx, part)
		})
		if err != nil {
			return err
		}
	}
	for changes := range slices.Chunk(b.changes, serviceBatch) {
		forget := func(ctx context.Context, tx store.Tx) error { return rollup.Forget(ctx, tx, changes) }
		if err := database.Do(ctx, "reports.roll_months", forget); err != nil {
			return err
		}
	}
	return nil
}

func (b *monthsBatch) exchange(ctx context.Context, tx store.Tx, part monthsPart) error {
	if len(part.rows) == 0 {
		return nil
	}
	cells := map[bool][]string{}
	for _, r := range part.rows {
		cells[r.Fresh] = append(cells[r.Fresh], r.Cells)
	}
	known := parameters{"scope": texts(part.accounts), "since": {"DATE", b.from}, "edition": {"INT8", b.state.Edition},
		"wrong": {"JSONB", "[" + list(cells[false]) + "]"}, "right": {"JSONB", "[" + list(cells[true]) + "]"}}
	for _, statement := range exchangeStatements() {
		sql, args := known.bind(statement)
		if _, err := db.Exec(ctx, tx, "store monthly rows", sql, args...); err != nil {
			return err
		}
	}
	return nil
}

// selectCells reads the first columns of the JSON rows in a parameter.
func selectCells(columns, rows string) string {
	var cells []string
	for i, name := range namesIn(columns) {
		sqlType := "TEXT"
		if slices.Contains(namesIn(monthNumbers), name) || name == "edition" {
			sqlType = "INT8"
		} else if name == "month" || name == "since" || name == "left_on" {
			sqlType = "DATE"
		}
		cells = append(cells, fmt.Sprintf(`(t.cells ->> %d)::%s`, i, sqlType))
	}
	return `SELECT ` + list(cells) + ` FROM jsonb_array_elements(` + rows + `) AS t (cells)`
}

// exchangeStatements exchange the rows, and their part of the totals.
func exchangeStatements() []string {
	count := func(sign string) string {
		return `INSERT INTO rollup_month_totals AS t (` + totalColumns + `, weight) ` +
			selectTotals(inScope+` AND month >= @since AND edition = @edition`, sign) + `
			ON CONFLICT (` + totalColumns + `) DO UPDATE SET weight = t.weight + excluded.weight`
	}
	return []string{
		count(`-1`),
		`DELETE FROM rollup_months WHERE (` + monthKey + `) IN (` + selectCells(monthKey, `@wrong`) + `)`,
		`INSERT INTO rollup_months (` + monthColumns + `) ` + selectCells(monthColumns, `@right`),
		count(`1`),
		`DELETE FROM rollup_month_totals WHERE weight = 0`,
	}
}
