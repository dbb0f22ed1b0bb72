package records

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/ownfields"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/why"
)

const (
	accountsFrom      = `accounts AS a JOIN customers AS c ON c.id = a.customer`
	joinOwner         = ` JOIN customers AS c ON c.id = a.customer`
	subscriptionsFrom = `subscriptions AS s JOIN published.accounts AS a ON a.id = s.account` + joinOwner
	paymentsFrom      = `payments AS p JOIN published.accounts AS a ON a.id = p.account` + joinOwner
	ordersFrom        = `orders AS o JOIN published.accounts AS a ON a.id = o.account` + joinOwner

	numberSQL = `coalesce(a.number::TEXT, '')`
	ownerSQL  = `c.id AS customer, c.name AS customer_name, ` + numberSQL + ` AS account_number`
)

// among starts a query for the rows whose column has one of the values.
func among(user access.Principal, column string, values []string) *query {
	q := &query{user: user}
	q.And(column+" = ANY(?::TEXT[])", values)
	return q
}

func readAccounts(ctx context.Context, tx store.Tx, q *query) ([]Account, error) {
	q.visibleAccount()
	type row struct {
		Account
		Overdue, Created, Micros, LimitMicros, PromisedMicros, FeeMicros int64
	}
	rows, err := db.Rows[row](ctx, tx, "read accounts", `
		SELECT a.id, a.customer, a.currency, a.payer, a.overdue_since AS overdue, a.created_at AS created, c.name AS customer_name,
			`+numberSQL+` AS number, `+balanceSQL+` AS micros, k.postpaid, k.credit_limit AS limit_micros, k.promised AS promised_micros,
			least(k.fees_uncounted - k.fees_cleared, k.owed) + CASE WHEN k.overdue THEN 0 ELSE k.charges_waiting END AS fee_micros,
			`+corerows.ShownRegion(`a.id`)+` AS region
		FROM `+accountsFrom+` JOIN buckets AS k ON k.id = a.id || '/cash' WHERE `+q.SQL()+` ORDER BY a.id`, q.Args...)
	return db.Column(rows, func(r row) Account {
		a := r.Account
		a.OverdueSince, a.CreatedAt = instant(r.Overdue*1e6), time.UnixMicro(r.Created).UTC()
		a.Balance, a.Payer = money.Amount(r.Micros).String(), cmp.Or(a.Payer, a.Customer)
		if a.Available = money.Amount(max(r.Micros+r.LimitMicros+r.PromisedMicros+r.FeeMicros, 0)).String(); a.Postpaid {
			a.CreditLimit = money.Amount(r.LimitMicros).String()
		}
		return a
	}), err
}

func readSubscriptions(ctx context.Context, tx store.Tx, q *query) ([]Subscription, error) {
	q.inRegions("s.home")
	type row struct {
		Subscription
		Closed, Tenure, Created int64
		Shown                   *ownfields.Values
	}
	rows, err := db.Rows[row](ctx, tx, "read subscriptions", `
		SELECT s.id, s.account, s.home, s.login, s.offering, s.barred, s.terminated, s.moving_to, s.address, s.birthday, s.referred_by,
			s.closed_at AS closed, s.since AS tenure, s.created_at AS created, `+statusSQL+` AS status, `+stateSQL+` AS state, `+ownerSQL+`,
			(SELECT f.plain::JSONB FROM service_fields AS f WHERE f.subscription = s.id) AS shown
		FROM `+subscriptionsFrom+` WHERE `+q.SQL()+` ORDER BY s.id`, q.Args...)
	return db.Column(rows, func(r row) Subscription {
		s := r.Subscription
		s.ClosedAt, s.Since, s.CreatedAt = instant(r.Closed), instant(r.Tenure*1e6), time.UnixMicro(r.Created).UTC()
		if r.Shown != nil {
			s.Own, s.OwnPersonal = unlessNone(r.Shown.Plain), unlessNone(r.Shown.Personal)
		}
		return s
	}), err
}

// Payment is money that an account received.
type Payment struct {
	ID            string    `json:"id"`
	Account       string    `json:"account"`
	AccountNumber string    `json:"account_number,omitempty"`
	Customer      string    `json:"customer"`
	CustomerName  string    `json:"customer_name" needs:"personal:read"`
	Amount        string    `json:"amount"        needs:"money:read"`
	Reversed      string    `doc:"The part that was charged back." json:"reversed,omitempty" needs:"money:read"`
	Currency      string    `json:"currency"`
	Method        string    `json:"method"`
	Reference     string    `json:"reference,omitempty" needs:"personal:read"`
	At            time.Time `json:"at"`
}

func readPayments(ctx context.Context, tx store.Tx, q *query) ([]Payment, error) {
	type row struct {
		Payment
		Micros, Claimed, AtUS int64
	}
	rows, err := db.Rows[row](ctx, tx, "read payments", `
		SELECT p.id, p.account, p.currency, p.method, p.reference, p.amount AS micros, p.at_us, `+ownerSQL+`,
			coalesce((SELECT sum(k.amount) FROM published.claims AS k WHERE k.payment = p.id), 0)::INT8 AS claimed
		FROM `+paymentsFrom+` WHERE `+q.SQL()+` ORDER BY p.at_us, p.id`, q.Args...)
	return db.Column(rows, func(r row) Payment {
		p := r.Payment
		p.Amount, p.Reversed, p.At = money.Amount(r.Micros).String(), unlessZero(money.Amount(r.Claimed)), time.UnixMicro(r.AtUS).UTC()
		return p
	}), err
}

func unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}

// Order is a change of a subscription that its region carries out.
type Order struct {
	ID            string     `json:"id"`
	Subscription  string     `json:"subscription"`
	Login         string     `json:"login" needs:"personal:read"`
	Account       string     `json:"account"`
	AccountNumber string     `json:"account_number,omitempty"`
	Customer      string     `json:"customer"`
	CustomerName  string     `json:"customer_name" needs:"personal:read"`
	Region        string     `json:"region"`
	Action        string     `json:"action"`
	Offering      string     `json:"offering,omitempty"`
	To            string     `json:"to,omitempty"`
	Amount        string     `json:"amount,omitempty" needs:"money:read"`
	Currency      string     `json:"currency"`
	Reason        string     `json:"reason,omitempty" needs:"personal:read"`
	Status        string     `enum:"open,executed,refused" json:"status"`
	Result        string     `json:"result,omitempty" needs:"money:read"`
	PlacedAt      time.Time  `json:"placed_at"`
	DoneAt        *time.Time `json:"done_at,omitempty"`
}

func readOrders(ctx context.Context, tx store.Tx, q *query) ([]Order, error) {
	rows, err := db.Rows[struct {
		Order
		Body, Detail string
		Placed, Done int64
	}](ctx, tx, "read orders", `
		SELECT o.id, o.subscription, o.account, o.region, o.action, o.status, o.body, o.detail, o.placed_at AS placed, o.done_at AS done, a.currency,
			coalesce((SELECT s.login FROM published.subscriptions AS s WHERE s.id = o.subscription), '') AS login, `+ownerSQL+`
		FROM `+ordersFrom+` WHERE `+q.SQL()+` ORDER BY o.placed_at, o.id`, q.Args...)
	out := make([]Order, len(rows))
	for i := range rows {
		r := &rows[i]
		var body feed.Order
		if err := json.Unmarshal([]byte(r.Body), &body); err != nil {
			return nil, fmt.Errorf("read order %s: %w", r.ID, err)
		}
		r.Offering, r.To, r.Reason, r.Amount = body.Offering, body.To, body.Reason, unlessZero(body.Amount)
		r.Result, r.PlacedAt, r.DoneAt = why.PlainDetail(journal.KindOrder, r.Detail), time.UnixMicro(r.Placed).UTC(), instant(r.Done)
		out[i] = r.Order
	}
	return out, err
}

// withServices adds a customer's accounts and subscriptions to a record.
func withServices(ctx context.Context, tx store.Tx, user access.Principal, r *Record) (out Customer, err error) {
	out.Record = *r
	if out.ParentName, err = ParentName(ctx, tx, user, r); err != nil {
		return out, err
	}
	if out.Accounts, err = readAccounts(ctx, tx, among(user, "a.customer", []string{r.ID})); err != nil {
		return out, err
	}
	out.Subscriptions, err = readSubscriptions(ctx, tx, among(user, "a.customer", []string{r.ID}))
	return out, err
}

// ParentName returns the name of the unit above a customer, or "" if there is none in the user's regions.
func ParentName(ctx context.Context, tx store.Tx, user access.Principal, r *Record) (string, error) {
	if r.Parent == "" {
		return "", nil
	}
	parent := among(user, "c.id", []string{r.Parent})
	parent.visibleCustomer()
	return db.Value[string](ctx, tx, "read the parent's name", `SELECT coalesce(max(c.name), '') FROM customers AS c WHERE `+parent.SQL(), parent.Args...)
}
