package records

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// In these expressions c is a customer, a an account and s a subscription.
const (
	// balanceSQL is the one balance, as in payments.Service.BalancesTx. It reads the general ledger, and
	// costs five index lookups however long the account's history is.
	balanceSQL = `(0 - coalesce((SELECT sum(b.amount) FROM ledger_balances AS b WHERE b.unit = a.currency AND b.account IN (
		'` + journal.CustomerPrepaid + `' || a.id, '` + journal.Receivable + `' || a.id, '` + journal.OfflineAllowance + `' || a.id,
		'` + journal.CreditLine + `' || a.id, '` + journal.RestoreExcess + `' || a.id)), 0))::INT8`
	statusSQL = `CASE WHEN s.terminated THEN 'terminated' WHEN s.barred THEN 'barred'
		WHEN (SELECT u.unpaid FROM published.subscription_status AS u WHERE u.subscription = s.id) THEN 'unpaid' ELSE 'active' END`
	// stateSQL also knows pauses. A suspension for debt counts before a holiday.
	stateSQL = `CASE WHEN s.terminated THEN 'terminated' WHEN s.barred THEN 'barred' ELSE coalesce(
		(SELECT max(CASE p.cause WHEN 'debt' THEN 'suspended' ELSE 'paused' END) FROM running_pauses AS p WHERE p.subscription = s.id),
		(SELECT 'unpaid' FROM published.subscription_status AS u WHERE u.subscription = s.id AND u.unpaid), 'active') END`
	// currentSQL is true for a service that has not left: it is neither terminated, nor prepaid and long unpaid. The
	// reports apply the same rule to any time, in serviceRows. TestHomeAgreesWithTheCustomerList holds the two equal.
	currentSQL = `NOT s.terminated AND s.closed_at = 0
		AND NOT EXISTS (SELECT 1 FROM published.unpaid_spells AS u
			WHERE u.account = s.account AND u.subscription = s.id AND u.left_at IS NOT NULL AND u.ended IS NULL)
		AND NOT EXISTS (SELECT 1 FROM published.branch_accounts AS m WHERE m.account = s.account AND m.rolled_back)`

	ofAccount  = ` FROM published.subscriptions AS s WHERE s.account = a.id`
	ofCustomer = ` FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id WHERE a.customer = c.id`
)

// query collects the conditions and arguments of a statement, and the faults of its filters.
// Unused filters stay out of the text, so that a cached plan uses the index of those that are given.
type query struct {
	db.Where
	user   access.Principal
	faults fault.Collector

	candidates []candidates
	few        bool // a filter names one customer, account or row, so candidates are not worth reading
}

// narrows reports whether the query has a condition.
func (q *query) narrows() bool { return q.SQL() != "true" }

// exists adds the conditions that build makes as a subquery, unless it makes none.
func (q *query) exists(from string, build func()) {
	outer := q.Where
	q.Where = db.Where{Args: outer.Args}
	if build(); q.narrows() {
		outer.Args = q.Args
		outer.And("EXISTS (SELECT 1" + from + " AND " + q.SQL() + ")")
	}
	q.Where = outer
}

// needs refuses a filter or sort order that would show what the user may not see.
func (q *query) needs(permission access.Permission, field string) {
	if !q.user.Can(permission) {
		q.faults.Add(fault.New(fault.Forbidden, field, "", "your role does not allow this", "ask an admin for a role with the permission "+string(permission)))
	}
}

// inRegions keeps the rows whose region is one of the user's.
func (q *query) inRegions(column string) {
	if q.user.Limited() {
		q.And(column+" = ANY(?::TEXT[])", q.user.Regions)
	}
}

// visibleCustomer keeps the customers c in the user's regions.
func (q *query) visibleCustomer() {
	if q.user.Limited() {
		q.And(corerows.Scope(q.Arg(q.user.Regions)).Customer("c.id"))
	}
}

// visibleAccount does the same for the accounts a.
func (q *query) visibleAccount() {
	if q.user.Limited() {
		q.And(corerows.Scope(q.Arg(q.user.Regions)).AccountOr("a.id", "a.customer"))
	}
}

// ServiceFilter selects by subscription. A customer or account matches if one subscription meets all of it.
type ServiceFilter struct {
	Region   string `doc:"The home region."  query:"region"`
	Offering string `doc:"The id of a plan." query:"offering"`
	Status   string `enum:"active,unpaid,barred,terminated" query:"status"`
	State    string `doc:"Unlike status, it knows pauses and suspensions for debt." enum:"active,unpaid,suspended,paused,barred,terminated" query:"state"`
}

// inState filters by statusSQL or stateSQL. The database expects few rows to equal such an expression, and would read
// all unpaid services to sort them. From the table of statuses it knows how many there are.
func (q *query) inState(sql, wanted string) {
	if wanted != Unpaid {
		q.Filter(sql+" = ?", wanted)
		return
	}
	q.And(`s.id IN (SELECT subscription FROM published.subscription_status WHERE unpaid)`)
	q.And(sql + ` NOT IN ('terminated', 'barred', 'suspended', 'paused', 'active')`)
}

func (f *ServiceFilter) apply(q *query) {
	q.Filter("s.home = ?", f.Region)
	q.Filter("s.offering = ?", f.Offering)
	q.inState(statusSQL, f.Status)
	q.inState(stateSQL, f.State)
	switch cmp.Or(f.State, f.Status) {
	case feed.BlockedSuspended, feed.BlockedPaused:
		q.suggest(subscriptionID, `SELECT subscription FROM running_pauses`)
	case Unpaid:
		q.suggest(subscriptionID, `SELECT subscription FROM published.subscription_status WHERE unpaid`)
	case Barred:
		q.suggest(accountID, `SELECT account FROM published.subscriptions WHERE barred AND NOT terminated`)
	case Terminated:
		q.suggest(accountID, `SELECT account FROM published.subscriptions WHERE terminated`)
	}
	if f.Offering != "" {
		q.suggest(accountID, `SELECT account FROM published.subscriptions WHERE offering = $1 AND NOT terminated
			UNION ALL SELECT account FROM published.subscriptions WHERE offering = $1 AND terminated`, f.Offering)
	}
	if f.Region != "" {
		q.suggest(accountID, `SELECT account FROM published.subscriptions WHERE home = $1`, f.Region)
	}
	if *f != (ServiceFilter{}) {
		q.inRegions("s.home")
	}
}

// BalanceFilter selects by an account's balance, in the account's currency.
type BalanceFilter struct {
	Balance    string `enum:"negative,zero,positive"     query:"balance"`
	MinBalance string `doc:"The lowest balance to list."  query:"min_balance"`
	MaxBalance string `doc:"The highest balance to list." query:"max_balance"`
}

func (f *BalanceFilter) apply(q *query) {
	if *f == (BalanceFilter{}) {
		return
	}
	q.needs(access.MoneyRead, "balance")
	switch f.Balance { // less than a minor unit is never a debt
	case "negative":
		q.And(balanceSQL + " <= 0 - " + minorUnitSQL())
		q.suggest(accountID, `SELECT `+balanceOwner+` FROM ledger_balances WHERE rounded > 0`)
	case "zero":
		q.And(balanceSQL + " BETWEEN 1 - " + minorUnitSQL() + " AND 0")
	case "positive":
		q.balanceFrom(1)
	}
	if f.MinBalance != "" {
		q.balanceFrom(q.amount("min_balance", f.MinBalance))
	}
	if f.MaxBalance != "" {
		q.balanceUpTo(q.amount("max_balance", f.MaxBalance))
	}
}

// minorUnitSQL is the minor unit of the currency of account a, in micro-units.
func minorUnitSQL() string {
	var sql strings.Builder
	for _, c := range money.WithoutCents() {
		fmt.Fprintf(&sql, " WHEN '%s' THEN %d", c, int64(c.MinorUnit()))
	}
	return fmt.Sprintf("(CASE a.currency%s ELSE %d END)", sql.String(), money.Micro/100)
}

// amount reads a filter's amount, in micro-units.
func (q *query) amount(field, text string) int64 {
	amount, err := money.Parse(text)
	q.faults.Need(err == nil, field, text, "not a valid amount", "write a decimal such as 25.00 or -3.20")
	return int64(amount)
}

func (q *query) tagged(tag string) {
	if tag != "" {
		q.And("EXISTS (SELECT 1 FROM customer_terms AS t WHERE t.word = ? AND t.other = '' AND t.customer = c.id)",
			tagMark+foldTag(tag))
		q.suggest(customerID, `SELECT customer FROM customer_terms WHERE word = $1 AND other = ''`, tagMark+foldTag(tag))
	}
}

// noBranch selects the accounts that came from no acquired branch, as it does in a report.
const noBranch = "-"

// fromBranch keeps the accounts that came from an acquired branch.
func (q *query) fromBranch(branch string) {
	if branch == noBranch {
		q.And("NOT EXISTS (SELECT 1 FROM published.branch_accounts AS m WHERE m.account = a.id AND NOT m.rolled_back)")
	} else if branch != "" {
		q.And("EXISTS (SELECT 1 FROM published.branch_accounts AS m WHERE m.account = a.id AND m.branch = ? AND NOT m.rolled_back)", branch)
		q.suggest(accountID, `SELECT account FROM published.branch_accounts WHERE branch = $1`, branch)
	}
}

// Listing is the parameters that all lists share.
type Listing struct {
	Limit int       `default:"100" doc:"The most items to return." maximum:"500" minimum:"1" query:"limit"`
	After string    `doc:"The value of next in the previous page's response." query:"after"`
	From  time.Time `doc:"Only items created at or after this time."          query:"from"`
	To    time.Time `doc:"Only items created before this time."               query:"to"`
}

func (l *Listing) apply(q *query, created string) {
	if !l.From.IsZero() {
		q.And(created+" >= ?", l.From.UnixMicro())
	}
	if !l.To.IsZero() {
		q.And(created+" < ?", l.To.UnixMicro())
	}
}

// order is how a list is sorted: by key, then by id. A unique key has no id and is its own cursor.
type order struct {
	key, id    string
	numeric    bool
	descending bool
}

// orderBy picks an order by the parameter sort, in which a leading minus reverses it.
func orderBy(sort string, choices map[string]order) order {
	name, descending := strings.CutPrefix(sort, "-")
	o := choices[name]
	o.descending = descending
	return o
}

// page selects the ids of one page. from is the statement's FROM clause, and id the column to return.
func (q *query) page(ctx context.Context, tx store.Tx, id, from string, o order, l *Listing) (api.List[string], error) {
	beyond, direction := " > ", ""
	if o.descending {
		beyond, direction = " < ", " DESC"
	}
	if l.After != "" {
		q.after(o, beyond, l.After)
	}
	if err := q.faults.Err(); err != nil {
		return api.List[string]{}, err
	}
	sorted := o.key
	if !q.few {
		narrowed, err := q.narrow(ctx, tx, id)
		switch {
		case err != nil:
			return api.List[string]{}, err
		case narrowed == "" || narrowed == o.key:
		case o.numeric: // an expression has no index, so the database starts from the candidates and does not walk the list
			sorted += " + 0"
		default:
			sorted += " || ''"
		}
	}
	if sorted += direction; o.id != "" {
		sorted += ", " + o.id + direction
	}
	type row struct{ ID, Position string }
	text := fmt.Sprintf("SELECT %s AS id, (%s)::TEXT AS position FROM %s WHERE %s ORDER BY %s LIMIT %d", id, o.key, from, q.SQL(), sorted, l.Limit+1)
	rows, err := db.Rows[row](ctx, tx, "list a page", text, q.Args...)
	list := api.ListOf(rows, l.Limit, func(r row) string {
		if o.id == "" {
			return r.Position
		}
		return db.Cursor(r.Position, r.ID)
	})
	return api.List[string]{Items: db.Column(list.Items, func(r row) string { return r.ID }), Next: list.Next}, err
}

func (q *query) after(o order, beyond, cursor string) {
	position, id := cursor, ""
	if o.id != "" {
		if err := db.ParseCursor(cursor, &position, &id); err != nil {
			q.faults.Add(err)
			return
		}
	}
	var key string
	if o.numeric {
		n, err := strconv.ParseInt(position, 10, 64)
		q.faults.Need(err == nil, "after", cursor, "this is not a position in the list",
			"use the value of next from the previous page, with the same filters and sorting")
		key = q.Arg(n) + "::INT8"
	} else {
		key = q.Arg(position) + "::TEXT"
	}
	if o.id == "" {
		q.And(o.key + beyond + key)
	} else {
		q.And("(" + o.key + ", " + o.id + ")" + beyond + "(" + key + ", " + q.Arg(id) + "::TEXT)")
	}
}

// inOrder returns the rows in the order of ids.
func inOrder[T any](ids []string, rows []T, id func(*T) string) []T {
	at := make(map[string]int, len(rows))
	for i := range rows {
		at[id(&rows[i])] = i
	}
	out := make([]T, 0, len(ids))
	for _, id := range ids {
		if i, ok := at[id]; ok {
			out = append(out, rows[i])
		}
	}
	return out
}
