package reports

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/insight/reports/listprice"
	"meridian/central/office/kit/feature"
)

// The monthly rows include the services' differences from the list price, in rollup_differences. A fee that is never
// charged notes no account, so rollup_reviews says when each service may have missed one.

const (
	differenceKey     = `account, month, since, subscription, region, currency`
	differenceLabels  = differenceKey + `, customer, branch`
	differenceNumbers = `old_versions, promotions, own_prices, personal_discounts`
)

func differencesTable() monthsTable {
	return monthsTable{"rollup_differences", differenceKey, differenceLabels + `, ` + differenceNumbers}
}

func reviewsTable() monthsTable {
	return monthsTable{"rollup_reviews", `account, subscription`, `account, subscription, region, watermark`}
}

// accountsToReview selects the accounts whose stored differences may be incomplete.
const accountsToReview = `SELECT r.account FROM (SELECT n.name, coalesce(max(c.watermark), 0) AS watermark
		FROM published.regions AS n LEFT JOIN published.projection_cursors AS c ON c.region = n.name GROUP BY n.name) AS w
	CROSS JOIN LATERAL (SELECT account FROM rollup_reviews WHERE region = w.name AND watermark <= w.watermark OFFSET 0) AS r`

// storedDifferences is the fact of whole months, without the accounts of eachUnsummed.
func storedDifferences() fact {
	f := fact{from: `rollup_differences AS x`, columns: columns{},
		where: `x.` + inMonths + ` AND x.since >= @from AND x.account <> ALL(@scope)
			AND (` + strings.Join(each(namesIn(differenceNumbers), `x.%s <> 0`), ` OR `) + `)
			AND NOT EXISTS (SELECT 1 FROM (` + accountsToReview + `) AS due WHERE due.account = x.account)`}
	for _, name := range namesIn(`region, branch, currency, customer, subscription, ` + differenceNumbers) {
		f.columns[name] = `x.` + name
	}
	return f
}

// eachUnsummed passes on, in batches, the accounts that have changed, are to be reviewed, or differ in some months.
func eachUnsummed(ctx context.Context, tx store.Tx, changed []string, months []period, use func([]string) error) error {
	sources := []string{`SELECT unnest($3::TEXT[]) AS account`, accountsToReview}
	for _, m := range months {
		sources = append(sources, `SELECT account FROM rollup_differences WHERE month = '`+m.month()+`-01'::DATE`)
	}
	next := each(sources, `(SELECT DISTINCT account FROM (%s) AS a WHERE account > $1 ORDER BY account LIMIT $2)`)
	statement := `SELECT account FROM (` + strings.Join(next, ` UNION `) + `) AS u ORDER BY account LIMIT $2`
	for after := ""; ; {
		accounts, err := db.Values[string](ctx, tx, "list accounts for the timelines", statement,
			after, serviceBatch, changed)
		if len(accounts) == 0 {
			return err
		}
		if err := use(accounts); err != nil {
			return err
		}
		after = accounts[len(accounts)-1]
	}
}

// noteReviews has the accounts that are to be reviewed computed again. Most need no review after that.
func (s *Service) noteReviews(ctx context.Context) error {
	return s.env.Reports.View(ctx, "reports.reviews", func(ctx context.Context, tx store.Tx) error {
		return eachUnsummed(ctx, tx, nil, nil, func(accounts []string) error {
			since := map[string]time.Time{}
			for _, account := range accounts {
				since[account] = s.today()
			}
			return s.env.DB.Do(ctx, "reports.reviews", func(ctx context.Context, tx store.Tx) error {
				return corerows.NoteMonths(ctx, tx, since)
			})
		})
	})
}

// computeDifferences returns the cells of some accounts' rows, in the months from first through last.
// known must have the parameters of tax.
func computeDifferences(
	ctx context.Context, tx store.Tx, env *feature.Env, known parameters, accounts []string, first, last time.Time,
) (rows [][]string, _ []listprice.Review, _ error) {
	if err := awaitTimelines(ctx, tx); err != nil {
		return nil, nil, err
	}
	f := differenceFacts().with(columns{"account": `x.account`, "month": `x.month`, "since": `x.since`})
	sums := newDifferenceSums(&plan{keys: namesIn(differenceLabels)}, f, namesIn(differenceNumbers), known)
	reviews, err := listprice.ReadMonths(ctx, env, accounts, first, last, func(rows []listprice.Row) error {
		return sums.add(ctx, tx, rows)
	})
	for _, x := range sums.sums {
		month, since := x.Keys[1], x.Keys[2]
		if month == since || slices.ContainsFunc(x.Amounts, func(amount int64) bool { return amount != 0 }) {
			rows = append(rows, append(x.Keys, db.Column(x.Amounts, decimalOf)...))
		}
	}
	return rows, reviews, err
}

func decimalOf(n int64) string { return strconv.FormatInt(n, 10) }

// compareDifferences returns the rows of both tables that differ from the source, for the accounts of a monthsPlan.
func (s *Service) compareDifferences(ctx context.Context, tx store.Tx, p *plan, known parameters) ([]differingRow, error) {
	rows, reviews, err := computeDifferences(ctx, tx, s.env, known, p.scope, p.period.first, monthOf(p.period.last()))
	if err != nil {
		return nil, err
	}
	stored, err := differencesTable().read(ctx, tx, known, inScope+` AND month >= @since`)
	if err != nil {
		return nil, err
	}
	storedReviews, err := reviewsTable().read(ctx, tx, known, inScope)
	planned := db.Column(reviews, func(r listprice.Review) []string {
		return []string{r.Account, r.Subscription, r.Region, decimalOf(r.At)}
	})
	return append(differencesTable().differing(stored, rows), reviewsTable().differing(storedReviews, planned)...), err
}
