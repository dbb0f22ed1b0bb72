package dayend

import (
	"context"
	"strconv"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Kinds of carried_sums.
const (
	debtKind = "debt" // an account's invoices, allocations and payments
	taxKind  = "tax"  // the tax on a service's documents
	feeKind  = "fee"  // a day on which an account has a fee that covers later days
)

// Carried names the sums of a closed month. The zero value stands for none.
//
// The sums have only rows that can no longer change: documents dated in closed months, and payments and allocations,
// which are only ever added with the present time. A late entry therefore never makes them wrong.
type Carried struct {
	day   time.Time // the month's last
	until time.Time // the sums have the payments and allocations before it

	later bool // the month ends after the day in question; see ReadForPositions
}

func (c Carried) isZero() bool { return c.day.IsZero() }

// Read returns the sums of a month that has ended by a day, or the zero value. Use them in the same transaction.
// Those of a month that was reopened since do not count.
func Read(ctx context.Context, tx store.Tx, day time.Time) (Carried, error) {
	found, err := db.Rows[struct{ First, Until time.Time }](ctx, tx, "read the carried month",
		`SELECT (c.month || '-01')::DATE AS first, c.until FROM carried_month AS c
		JOIN published.accounting_periods AS p ON p.month = c.month AND p.closed_at = c.closed_at WHERE c.id = 1`)
	if err != nil {
		return Carried{}, err
	}
	if len(found) == 0 || lastDay(found[0].First).After(day) {
		return Carried{}, nil
	}
	return Carried{day: lastDay(found[0].First), until: found[0].Until}, nil
}

func lastDay(first time.Time) time.Time { return first.AddDate(0, 1, -1) }

// rows returns the query for the sums of a kind, or no query if there are no sums.
func (c Carried) rows(kind, columns string) []string {
	if c.isZero() {
		return nil
	}
	return []string{`SELECT ` + columns + ` FROM carried_sums
		WHERE edition = (SELECT edition FROM carried_month WHERE id = 1) AND kind = '` + kind + `'`}
}

// join joins the rows that a query finds by a key. With sums there are few keys, and OFFSET 0 keeps PostgreSQL from
// scanning the whole table for them.
func (c Carried) join(query, alias string) string {
	if !c.isZero() {
		query += ` OFFSET 0`
	}
	return ` CROSS JOIN LATERAL (` + query + `) AS ` + alias
}

// daySQL is the last day that the sums have. Without sums it is before all rows.
func (c Carried) daySQL() string { return dateSQL(c.day) }

func dateSQL(day time.Time) string { return `'` + day.Format(time.DateOnly) + `'::DATE` }

func instantSQL(t time.Time) string { return `'` + t.UTC().Format(time.RFC3339) + `'::TIMESTAMPTZ` }

func microsSQL(t time.Time) string { return strconv.FormatInt(t.UnixMicro(), 10) }
