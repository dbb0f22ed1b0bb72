package records

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// A list walks the index of its sort order until its page is full. That is fast if many rows pass its filters. For the
// other case, a filter names its candidates: an index that has every row which can pass. The first filter with few
// candidates limits the walk to them. The filter itself still decides, so candidates never change a result.

const (
	// maxCandidates is 1% of a million rows, at which a walk fills a page of 100 after as many rows.
	maxCandidates = 10_000
	// maxPayers is lower because each account has many payments.
	maxPayers = 500
)

// Columns that candidates are values of.
const (
	customerID     = "c.id"
	accountID      = "a.id"
	subscriptionID = "s.id"
	paymentID      = "p.id"
)

// candidates is a statement without LIMIT that selects values of a column.
type candidates struct {
	column, sql string
	args        []any
}

func (q *query) suggest(column, sql string, args ...any) {
	q.candidates = append(q.candidates, candidates{column, sql, args})
}

// narrow adds the condition of the first filter that has few candidates, and returns their column, or "". listed is the
// id column of the list.
func (q *query) narrow(ctx context.Context, tx store.Tx, listed string) (string, error) {
	for _, c := range q.candidates {
		most := maxCandidates
		if listed == paymentID && c.column != paymentID {
			most = maxPayers
		}
		ids, err := db.Values[string](ctx, tx, "find a filter's candidates", fmt.Sprintf("%s LIMIT %d", c.sql, most+1), c.args...)
		if err == nil && len(ids) > most {
			continue
		}
		if err == nil && c.column == subscriptionID && listed != subscriptionID {
			c.column = accountID
			ids, err = db.Values[string](ctx, tx, "find the candidates' accounts", `SELECT account
				FROM published.subscriptions WHERE id = ANY($1::TEXT[])`, ids)
		}
		if err == nil && c.column == accountID && listed == customerID {
			c.column = customerID
			ids, err = db.Values[string](ctx, tx, "find the candidates' customers", `SELECT customer FROM published.accounts WHERE id = ANY($1::TEXT[])`, ids)
		}
		q.And(c.column+" = ANY(?::TEXT[])", append([]string{}, ids...))
		return c.column, err
	}
	return "", nil
}

// In ledger_balances a debt is above zero, and a customer's money is below. The column rounded is within 5% of amount.
const (
	balanceOwner = `substr(account, strpos(account, ':') + 1)`
	endless      = `9000000000000000000` // see the column rounded
)

// balanceFrom keeps the accounts with at least a balance, in micro-units.
func (q *query) balanceFrom(least int64) {
	if q.And(balanceSQL+" >= ?", least); least > 0 {
		q.suggest(accountID, `SELECT `+balanceOwner+` FROM ledger_balances
			WHERE rounded <= $1::DECIMAL AND (amount <= $2::DECIMAL OR rounded = -`+endless+`)`, least/20-least, -least)
	}
}

// balanceUpTo keeps the accounts with at most a balance, in micro-units.
func (q *query) balanceUpTo(most int64) {
	if q.And(balanceSQL+" <= ?", most); most < 0 {
		q.suggest(accountID, `SELECT `+balanceOwner+` FROM ledger_balances WHERE rounded > 0 GROUP BY 1 HAVING 0 - sum(amount) <= $1::DECIMAL`, most)
	}
}
