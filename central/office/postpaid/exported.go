package postpaid

import (
	"context"

	"meridian/central/office/db"
	"meridian/central/office/feature"
	"meridian/central/store"
)

// ClassSQL is an account's credit class, in a query with customers AS c and a left join of account_credit AS k.
const ClassSQL = `coalesce(nullif(k.class, ''), CASE WHEN c.kind = 'company' THEN '` + BusinessClass + `' ELSE '` + StandardClass + `' END)`

// Classes lists the credit classes, the built-in ones first.
func Classes(ctx context.Context, tx store.Tx, env *feature.Env) ([]CreditClass, error) {
	list, err := service{Env: env}.classes(ctx, tx)
	return db.Column(list, class.public), err
}

// DeniedCredit lists, by id, up to limit accounts that were given a class without promised payments. It scans a table.
func DeniedCredit(ctx context.Context, tx store.Tx, env *feature.Env, limit int) ([]string, error) {
	list, err := service{Env: env}.classes(ctx, tx)
	if err != nil {
		return nil, err
	}
	var none []string
	for _, c := range list {
		if c.PromiseAmount == 0 {
			none = append(none, c.ID)
		}
	}
	return db.Values[string](ctx, tx, "accounts without credit", `SELECT account FROM account_credit
		WHERE class = ANY($1::TEXT[]) ORDER BY account LIMIT $2`, none, limit)
}
