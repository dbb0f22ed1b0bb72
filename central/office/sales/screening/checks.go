package screening

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

// Listed is a credit check with its customer's name.
type Listed struct {
	CreditCheck
	CustomerName string `json:"customer_name" needs:"personal:read"`
}

// checksOf selects the checks that a user may see.
func checksOf(user access.Principal) *db.Where {
	where := &db.Where{Args: []any{!user.Limited(), user.Regions}}
	where.And(visibleSQL())
	return where
}

func readChecks(ctx context.Context, tx store.Tx, where string, args ...any) ([]Listed, error) {
	return db.Rows[Listed](ctx, tx, "read credit checks", `SELECT k.id, k.sales_order, k.customer, k.state, k.class, k.source, k.rule, k.problem, k.account,
			k.created_at, k.decided_by, c.name AS customer_name
		FROM credit_checks AS k JOIN published.customers AS c ON c.id = k.customer WHERE `+where, args...)
}

func loadCheck(ctx context.Context, tx store.Tx, user access.Principal, id string) (Listed, error) {
	where := checksOf(user)
	where.And(`k.id = ?`, id)
	found, err := readChecks(ctx, tx, where.SQL(), where.Args...)
	if err != nil {
		return Listed{}, err
	}
	if len(found) == 0 {
		return Listed{}, fault.Missing("id", id, "the credit check", "choose one from the list")
	}
	return found[0], nil
}

// CreditCheckOf returns an order's last check, or the zero value.
func (s *Service) CreditCheckOf(ctx context.Context, tx store.Tx, order string) (CreditCheck, error) {
	if order == "" {
		return CreditCheck{}, nil
	}
	found, err := readChecks(ctx, tx, `k.sales_order = $1 ORDER BY k.created_at DESC, k.seq DESC LIMIT 1`, order)
	return cmp.Or(found...).CreditCheck, err
}

func saveCheck(ctx context.Context, tx store.Tx, k *CreditCheck) error {
	_, err := db.Exec(ctx, tx, "save a credit check", `UPDATE credit_checks
		SET state = $2, class = $3, source = $4, rule = $5, problem = $6, account = $7, decided_by = $8
		WHERE id = $1`, k.ID, k.State, k.Class, k.Source, k.Rule, k.Problem, k.Account, k.DecidedBy)
	return err
}

func getCheck(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Listed, error) {
	return loadCheck(ctx, tx, c.User, in.ID)
}

type checkFilter struct {
	api.Page
	Customer string `query:"customer"`
	State    string `enum:"pending,manual,decided,declined" query:"state"`
}

func listChecks(ctx context.Context, tx store.Tx, c *api.Call, in checkFilter) (api.List[Listed], error) {
	where := checksOf(c.User)
	if err := where.After(in.After, `(k.created_at, k.id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return api.List[Listed]{}, err
	}
	where.Filter(`k.customer = ?`, in.Customer)
	where.Filter(`k.state = ?`, in.State)
	order := ` ORDER BY k.created_at DESC, k.id DESC LIMIT ` + where.Arg(in.Limit+1)
	found, err := readChecks(ctx, tx, where.SQL()+order, where.Args...)
	return api.ListOf(found, in.Limit, func(k Listed) string { return db.Cursor(k.CreatedAt, k.ID) }), err
}

func exportChecks(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return readChecks(ctx, tx, `k.customer = $1 ORDER BY k.seq`, customer)
}

func eraseChecks(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase credit checks", `DELETE FROM credit_checks WHERE customer = $1`, customer)
	return err
}
