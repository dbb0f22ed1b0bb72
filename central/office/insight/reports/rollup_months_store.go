package reports

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection/rollup"
)

// partRows is how many monthly rows fill a transaction. It also writes their totals.
const partRows = 2000

// differingRow is a monthly row to insert, or else to delete. Its cells are JSON.
type differingRow struct {
	Account, Cells string
	Month          time.Time // zero unless the row is of rollup_months
	Fresh          bool
	Target         string // the table
}

// monthsTable is a table of the monthly rows. Its first column is the account.
type monthsTable struct{ name, key, columns string }

func serviceMonthsTable() monthsTable { return monthsTable{"rollup_months", monthKey, monthColumns} }

// read returns the cells of the rows that meet a condition. NULL becomes an empty cell.
func (t monthsTable) read(ctx context.Context, tx store.Tx, known parameters, condition string) ([][]string, error) {
	cells := textArray(each(namesIn(t.columns), `coalesce(%s::TEXT, '')`))
	sql, args := known.bind(`SELECT ` + cells + ` FROM ` + t.name + ` WHERE ` + condition)
	return db.Values[[]string](ctx, tx, "read monthly rows", sql, args...)
}

// differing returns the rows that only one of two lists has.
func (t monthsTable) differing(stored, fresh [][]string) []differingRow {
	rows := map[string]differingRow{}
	for i, cells := range slices.Concat(stored, fresh) {
		text := jsonOf(cells)
		if _, both := rows[text]; both {
			delete(rows, text)
		} else {
			rows[text] = differingRow{Account: cells[0], Cells: text, Fresh: i >= len(stored), Target: t.name}
		}
	}
	return slices.Collect(maps.Values(rows))
}

// monthsPart is what one transaction stores. It has all accounts of its customers.
type monthsPart struct {
	accounts []string
	rows     []differingRow
}

// groupByCustomer returns the accounts of each customer.
func groupByCustomer(ctx context.Context, tx store.Tx, accounts []string) ([][]string, error) {
	return db.Values[[]string](ctx, tx, "group accounts by customer", `SELECT array_agg(n.id)
		FROM unnest($1::TEXT[]) AS n (id) LEFT JOIN published.accounts AS a ON a.id = n.id
		GROUP BY a.customer ORDER BY min(n.id)`, accounts)
}

// divide returns the parts that store the differing rows of some accounts.
func divide(ctx context.Context, tx store.Tx, accounts []string, differing []differingRow) (parts []monthsPart, _ error) {
	if len(differing) <= partRows {
		return []monthsPart{{accounts, differing}}, nil
	}
	rows := map[string][]differingRow{}
	for _, r := range differing {
		rows[r.Account] = append(rows[r.Account], r)
	}
	customers, err := groupByCustomer(ctx, tx, accounts)
	var part monthsPart
	for _, own := range customers {
		if len(part.rows) >= partRows {
			parts, part = append(parts, part), monthsPart{}
		}
		part.accounts = append(part.accounts, own...)
		for _, account := range own {
			part.rows = append(part.rows, rows[account]...)
		}
	}
	return append(parts, part), err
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
	for _, t := range []monthsTable{serviceMonthsTable(), differencesTable(), reviewsTable()} {
		if err := b.exchangeIn(ctx, tx, t, part); err != nil {
			return err
		}
	}
	return nil
}

func (b *monthsBatch) exchangeIn(ctx context.Context, tx store.Tx, t monthsTable, part monthsPart) error {
	cells := map[bool][]string{}
	for _, r := range part.rows {
		if r.Target == t.name {
			cells[r.Fresh] = append(cells[r.Fresh], r.Cells)
		}
	}
	if len(cells) == 0 {
		return nil
	}
	known := parameters{"scope": texts(part.accounts), "since": {"DATE", b.from}, "edition": {"INT8", b.state.Edition},
		"wrong": {"JSONB", "[" + list(cells[false]) + "]"}, "right": {"JSONB", "[" + list(cells[true]) + "]"}}
	for _, statement := range t.exchangeStatements() {
		sql, args := known.bind(statement)
		if _, err := db.Exec(ctx, tx, "store monthly rows", sql, args...); err != nil {
			return err
		}
	}
	months := db.Column(part.rows, func(r differingRow) time.Time { return r.Month })
	return rollup.NoteWritten(ctx, tx, b.state.Name, slices.DeleteFunc(months, time.Time.IsZero))
}

// selectCells reads the first columns of the JSON rows in a parameter.
func selectCells(columns, rows string) string {
	var cells []string
	for i, name := range namesIn(columns) {
		sqlType := "TEXT"
		if slices.Contains(namesIn(monthNumbers+`, `+differenceNumbers+`, edition, watermark`), name) {
			sqlType = "INT8"
		} else if name == "month" || name == "since" || name == "left_on" {
			sqlType = "DATE"
		}
		cells = append(cells, fmt.Sprintf(`(t.cells ->> %d)::%s`, i, sqlType))
	}
	return `SELECT ` + list(cells) + ` FROM jsonb_array_elements(` + rows + `) AS t (cells)`
}

// exchangeStatements exchange the rows, and their part of the totals.
func (t monthsTable) exchangeStatements() []string {
	remove := `DELETE FROM ` + t.name + ` WHERE (` + t.key + `) IN (` + selectCells(t.key, `@wrong`) + `)`
	insert := `INSERT INTO ` + t.name + ` (` + t.columns + `) ` + selectCells(t.columns, `@right`)
	if t != serviceMonthsTable() {
		return []string{remove, insert}
	}
	count := func(sign string) string {
		return `INSERT INTO rollup_month_totals AS t (` + totalColumns + `, weight) ` +
			selectTotals(inScope+` AND month >= @since AND edition = @edition`, sign) + `
			ON CONFLICT (` + totalColumns + `) DO UPDATE SET weight = t.weight + excluded.weight`
	}
	return []string{count(`-1`), remove, insert, count(`1`), `DELETE FROM rollup_month_totals WHERE weight = 0`}
}
