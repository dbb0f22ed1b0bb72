package projection

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// Discounted names a subscription's charges of one day.
type Discounted struct {
	Subscription, Offering string
	Day                    int64 // Unix seconds of Charge.Day
}

// DiscountedOf returns the key of a charge.
func DiscountedOf(c *Charge) Discounted { return Discounted{c.Subscription, c.Offering, c.Day.Unix()} }

// ReductionsOf returns the ids of the promotions that have reduced some charges, in order, and the part of each
// reduction that no promotion gave. That part is the unused days of another plan.
func ReductionsOf(ctx context.Context, tx store.Tx, charges map[string][]Unbilled) (
	map[Discounted][]string, map[Discounted]money.Amount, error,
) {
	var accounts []string
	var since time.Time
	unexplained := map[Discounted]money.Amount{}
	for account, list := range charges {
		for i := range list {
			c := &list[i]
			if c.Discount != 0 {
				unexplained[DiscountedOf(&c.Charge)] += c.Discount
			}
			if c.Discount != 0 && (len(accounts) == 0 || c.Day.Before(since)) {
				since = c.Day
			}
			if c.Discount != 0 && (len(accounts) == 0 || accounts[len(accounts)-1] != account) {
				accounts = append(accounts, account)
			}
		}
	}
	out := map[Discounted][]string{}
	if len(accounts) == 0 {
		return out, unexplained, nil
	}
	rows, err := db.Rows[struct {
		Subscription, Offering, Promotion string
		Day                               time.Time
		Discount                          money.Amount
	}](ctx, tx, "promotions of charges", `SELECT subscription, offering, promotion, day, discount FROM daily_promotions
		WHERE account = ANY($1::TEXT[]) AND day >= $2::DATE AND discount <> 0 ORDER BY promotion`, accounts, since)
	for _, r := range rows {
		key := Discounted{r.Subscription, r.Offering, r.Day.Unix()}
		out[key] = append(out[key], r.Promotion)
		unexplained[key] -= r.Discount
	}
	return out, unexplained, err
}

// PromotionDiscounts returns what a promotion has taken off the charges of some offerings so far.
func PromotionDiscounts(ctx context.Context, tx store.Tx, promotion string, offerings []string) (money.Amount, error) {
	return db.Value[money.Amount](ctx, tx, "sum a promotion's discounts",
		`SELECT coalesce(sum(discount), 0)::INT8 FROM daily_promotions WHERE promotion = $1 AND offering = ANY($2::TEXT[])`, promotion, offerings)
}
