package postpaid

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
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

// PromiseEnd returns the time at which an account's last promised payment expires, or the start of 1970.
func PromiseEnd(ctx context.Context, tx store.Tx, account string) (time.Time, error) {
	return db.Value[time.Time](ctx, tx, "read the end of a promised payment",
		`SELECT coalesce(max(promised_until), '1970-01-01T00:00:00Z'::TIMESTAMPTZ) FROM account_credit WHERE account = $1`, account)
}
