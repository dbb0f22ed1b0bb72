package regionactions

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/region/local"
)

// Credits is the booked emergency credit of a region that counts against the limits of one more.
type Credits struct {
	Account, Staff, Region int64 // micro-units
	Count                  int64
	Ever                   int64 // how many the region has given, at any time
}

// CreditsBefore sums the emergency credit that was booked before an action.
func CreditsBefore(ctx context.Context, tx store.Tx, a *Action) (Credits, error) {
	return db.Row[Credits](ctx, tx, "sum emergency credit", `SELECT count(*) AS ever, count(*) FILTER (WHERE recent) AS count,
			least(coalesce(sum(amount) FILTER (WHERE recent), 0), 1e18)::INT8 AS region,
			least(coalesce(sum(amount) FILTER (WHERE recent AND account = $2), 0), 1e18)::INT8 AS account,
			least(coalesce(sum(amount) FILTER (WHERE recent AND user_id = $3), 0), 1e18)::INT8 AS staff
		FROM (SELECT account, user_id, amount, at > $4 AS recent FROM region_actions WHERE region = $1 AND kind = 'emergency_credit' AND booked) AS c`,
		a.Region, a.Account, a.UserID, a.At.Truncate(time.Second).Add((1-local.CreditWindow)*time.Second))
}
