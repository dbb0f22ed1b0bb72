package analytics

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/format/parquetfile"
)

// changes says how an export finds the old days of a large view whose rows may have changed. It always compares the
// days since the last export.
type changes struct {
	rollUps []string // that must compute a changed day again
	// more returns further days, given the time and the ledgers' entries since the last export. It may be nil.
	more func(ctx context.Context, tx store.Tx, since time.Time, entries []projection.Span) ([]time.Time, error)
	// own returns a SELECT of some columns from at least Meridian's own rows of the days $1. It is nil if an index has
	// the view's day.
	own func(columns string) string
}

// ofDays returns a subquery with the view's rows of the days or months $1.
func (t table) ofDays() string {
	columns := strings.Join(db.Column(t.all, func(c parquetfile.Column) string { return `"` + c.Name + `"` }), ", ")
	rows := `analytics.` + t.name
	if t.changes != nil && t.changes.own != nil {
		rows = `(` + t.changes.own(columns) + ` UNION ALL SELECT ` + columns + ` FROM ` + rows + ` WHERE source <> 'meridian')`
	}
	return `(SELECT ` + columns + ` FROM ` + rows + ` AS r WHERE ` + t.layout.key() + ` = ANY($1::DATE[])) AS chosen`
}

func monthChanges() *changes { return &changes{rollUps: []string{corerows.MonthsChanged}} }

func trafficChanges() *changes { return &changes{rollUps: []string{corerows.TrafficChanged}} }

// chargeChanges has the manual charges that have been put on an invoice.
func chargeChanges() *changes {
	return &changes{rollUps: []string{corerows.FeesChanged, corerows.UsageChanged},
		more: daysSince(`SELECT DISTINCT (j.created_at AT TIME ZONE 'UTC')::DATE
			FROM adjustments AS j JOIN published.invoices AS i ON i.id = j.invoice WHERE i.created_at >= $1`)}
}

// invoiceChanges has the invoices that were paid, reopened, written off or credited, and the other open items, which
// can be dated back.
func invoiceChanges() *changes {
	return &changes{rollUps: []string{corerows.InvoicesChanged},
		more: daysSince(`WITH notes AS (SELECT id, corrects FROM published.invoices
				WHERE kind <> 'invoice' AND created_at >= $1)
			SELECT DISTINCT issue_date FROM published.invoices WHERE id = ANY(ARRAY(
				SELECT invoice FROM published.allocations WHERE at >= $1
				UNION SELECT id FROM notes UNION SELECT corrects FROM notes))`)}
}

// eachDay begins a subquery with a row d for each of the days $1, which has its first instant.
const eachDay = `(SELECT day::TIMESTAMP AT TIME ZONE 'UTC' AS first FROM unnest($1::DATE[]) AS t (day)) AS d`

// paymentChanges needs no sources, because payments and reversals are only added, with the present time.
func paymentChanges() *changes {
	const (
		first = `extract(epoch FROM d.first)::INT8 * 1000000`
		inDay = `at_us >= ` + first + ` AND at_us < ` + first + ` + 86400000000`
	)
	return &changes{own: func(columns string) string {
		return `SELECT ` + columns + ` FROM (
			SELECT p.id FROM ` + eachDay + `, LATERAL (SELECT id FROM published.payments WHERE ` + inDay + ` OFFSET 0) AS p
			UNION SELECT payment FROM ` + eachDay + `, published.claims WHERE kind = 'chargeback' AND ` + inDay + `) AS k,
			LATERAL (SELECT ` + columns + ` FROM analytics.payments WHERE payment = k.id AND source = 'meridian' OFFSET 0) AS v`
	}}
}

func sessionChanges() *changes {
	return &changes{more: startDays, own: func(columns string) string {
		return `SELECT ` + columns + ` FROM ` + eachDay + `, LATERAL (SELECT ` + columns + ` FROM analytics.sessions
			WHERE started_at >= d.first AND started_at < d.first + INTERVAL '24 hours' AND source = 'meridian' OFFSET 0) AS v`
	}}
}

func daysSince(sql string) func(context.Context, store.Tx, time.Time, []projection.Span) ([]time.Time, error) {
	return func(ctx context.Context, tx store.Tx, since time.Time, _ []projection.Span) ([]time.Time, error) {
		return db.Values[time.Time](ctx, tx, "list changed days", sql, since)
	}
}

// startDays returns the days on which the sessions of some entries began.
func startDays(ctx context.Context, tx store.Tx, _ time.Time, entries []projection.Span) ([]time.Time, error) {
	days := map[time.Time]bool{}
	for _, span := range entries {
		starts, err := span.Sessions(ctx, tx)
		if err != nil {
			return nil, err
		}
		for _, s := range starts {
			days[s.At.Truncate(24*time.Hour)] = true
		}
	}
	return slices.Collect(maps.Keys(days)), nil
}

// owners has checksums of what the rows of any day depend on: the customer, region and branch of each account and
// service, the imported history and the time zone. A move, a merge or a takeover changes them.
type owners struct {
	All    string `json:"all"`
	Newest int64  `json:"newest"` // when the last account or service was created, in microseconds
	Known  string `json:"-"`      // is All without those that were created since the last export
}

func readOwners(ctx context.Context, tx store.Tx, knownUntil int64) (owners, error) {
	imported := func(view, amount string) string {
		return ` UNION ALL SELECT 0, ` + hashOf(`branch, region, count(*)::TEXT, sum(`+amount+`)::TEXT`) +
			` FROM ` + view + ` GROUP BY branch, region`
	}
	rows, err := db.Rows[owners](ctx, tx, "compare the owners of rows", `SELECT sum(hash)::TEXT AS "all",
			max(created_at) AS newest, sum(CASE WHEN created_at <= $1 THEN hash ELSE 0 END)::TEXT AS known
		FROM (SELECT a.created_at, `+hashOf(`a.id, a.customer, b.region, b.branch, b.wave::TEXT`)+` AS hash
				FROM published.accounts AS a JOIN analytics.balances AS b ON b.account = a.id
			UNION ALL SELECT created_at, `+hashOf(`id, account, home`)+` FROM published.subscriptions
			UNION ALL SELECT 0, coalesce(sum(`+hashOf(`zone`)+`), 0)::INT8 FROM analytics.installation`+
		imported(`branch_entries`, `amount`)+imported(`branch_documents`, `total`)+imported(`branch_usage`, `bytes_out`)+
		`) AS u`, knownUntil)
	if err != nil {
		return owners{}, err
	}
	return rows[0], nil
}
