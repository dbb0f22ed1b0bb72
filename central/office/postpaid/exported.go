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
	list, err := service{env}.classes(ctx, tx)
	return db.Column(list, class.public), err
}
