package roles

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
)

// dayTotals implements api.DayTotals. A day ends in the installation's time zone.
type dayTotals struct {
	now  func() time.Time
	zone *time.Location
}

func (d dayTotals) day() string { return d.now().In(d.zone).Format(time.DateOnly) }

// Today implements api.DayTotals.
func (d dayTotals) Today(ctx context.Context, tx store.Tx, user string, keys []string) (map[string]money.Amount, error) {
	rows, err := db.Rows[struct {
		Subject string
		Amount  money.Amount
	}](ctx, tx, "read a user's totals", `SELECT subject, amount FROM staff_day_totals
		WHERE staff = $1 AND day = $2 AND subject = ANY($3::TEXT[])`, user, d.day(), keys)
	sums := make(map[string]money.Amount, len(rows))
	for _, r := range rows {
		sums[r.Subject] = r.Amount
	}
	return sums, err
}

// Add implements api.DayTotals. It deletes more of the user's earlier rows than it adds, so the table needs no purge.
func (d dayTotals) Add(ctx context.Context, tx store.Tx, user string, sums map[string]money.Amount) error {
	const spare = 100
	day, keys := d.day(), slices.Sorted(maps.Keys(sums))
	if _, err := db.Exec(ctx, tx, "delete a user's old totals", `DELETE FROM staff_day_totals WHERE (staff, day, subject) IN
		(SELECT staff, day, subject FROM staff_day_totals WHERE staff = $1 AND day < $2 LIMIT $3)`, user, day, len(keys)+spare); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "add to a user's totals", `INSERT INTO staff_day_totals (staff, day, subject, amount)
		SELECT $1::TEXT, $2::TEXT, subject, amount FROM unnest($3::TEXT[], $4::INT8[]) AS t (subject, amount)
		ON CONFLICT (staff, day, subject) DO UPDATE SET amount = staff_day_totals.amount + excluded.amount`,
		user, day, keys, db.Column(keys, func(key string) int64 { return int64(sums[key]) }))
	return err
}

type accountRequest struct {
	Account string `json:"-" path:"id"`
}

// LimitsLeft is what the caller may still book on an account today without a second person.
type LimitsLeft struct {
	Left map[string]string `doc:"Decimal amounts by permission. A permission without one has no limit." json:"left" needs:"money:read"`
}

func (s *service) limitRoutes() {
	s.env.API.DayTotals = dayTotals{s.env.Now, tz.Of(s.env.Installation)}
	left := op(access.MoneyRead, api.ByRef, "/v1/accounts/{id}/limits", "get-limits-left", "Get what you may still book on an account today",
		"Credits and payouts are also bounded by your total over all accounts.")
	left.Refs = api.Refs{"id": api.AccountRef}
	readtx.Get(s.env, left, s.limitsLeft)
}

func (s *service) limitsLeft(ctx context.Context, tx store.Tx, c *api.Call, in accountRequest) (LimitsLeft, error) {
	if _, err := s.env.Core.Accounts.Account(ctx, tx, "id", in.Account); err != nil {
		return LimitsLeft{}, err
	}
	allowance, left := s.env.API.AllowanceOf(c.User), access.Limits{}
	for p := range c.User.Limits {
		var err error
		if left[p], err = allowance.Left(ctx, tx, api.Value{Limit: p, Account: in.Account}); err != nil {
			return LimitsLeft{}, err
		}
	}
	return LimitsLeft{limitTexts(left)}, nil
}
