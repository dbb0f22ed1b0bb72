package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/accounts"
	"meridian/central/core/catalog"
	"meridian/internal/pure/money"
)

var (
	_ accounts.PromotionStore = accountStore{}
	_ catalog.SalesStore      = catalogStore{}
)

const (
	promotionSaleColumns = `id, promotion, offering, account, subscription, command, currency, worth, at_us`
	standingSale         = ` AND (p.command = '' OR NOT EXISTS (SELECT 1 FROM orders AS o WHERE o.id = p.command AND o.status = 'refused'))`
)

func scanPromotionSale(r pgx.CollectableRow) (x accounts.PromotionSale, err error) {
	var currency string
	var worth int64
	err = r.Scan(&x.ID, &x.Promotion, &x.Offering, &x.Account, &x.Subscription, &x.Command, &currency, &worth, &x.At)
	x.Currency, x.Worth = money.Currency(currency), money.Amount(worth)
	return x, err
}

func (t accountStore) PromotionSale(ctx context.Context, id string) ([]accounts.PromotionSale, error) {
	return rows(ctx, t.tx, "sale of a promotion", scanPromotionSale, `SELECT `+promotionSaleColumns+` FROM promotion_sales WHERE id = $1`, id)
}

func (t accountStore) PromotionSalesOf(ctx context.Context, ids []string) ([]accounts.PromotionSale, error) {
	return rows(ctx, t.tx, "promotions of accounts", scanPromotionSale,
		`SELECT `+promotionSaleColumns+` FROM promotion_sales AS p WHERE account = ANY($1::TEXT[])`+standingSale+` ORDER BY id`, ids)
}

func (t accountStore) SavePromotionSale(ctx context.Context, x accounts.PromotionSale) error {
	_, err := t.exec(ctx, "save the sale of a promotion", `INSERT INTO promotion_sales (`+promotionSaleColumns+`) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)
		ON CONFLICT (id) DO UPDATE SET subscription = excluded.subscription, command = excluded.command`,
		x.ID, x.Promotion, x.Offering, x.Account, x.Subscription, x.Command, string(x.Currency), int64(x.Worth), x.At)
	return err
}

func (t accountStore) DeletePromotionSale(ctx context.Context, id string) error {
	_, err := t.exec(ctx, "delete the sale of a promotion", `DELETE FROM promotion_sales WHERE id = $1`, id)
	return err
}

func (t accountStore) PromotionUse(ctx context.Context, promotion string, currency money.Currency) (accounts.PromotionUse, error) {
	return row(ctx, t.tx, "use of a promotion", func(r pgx.CollectableRow) (u accounts.PromotionUse, err error) {
		var promised int64
		err = r.Scan(&u.Sales, &promised, &u.EndedAt)
		u.Promised = money.Amount(promised)
		return u, err
	}, `SELECT count(*), coalesce(sum(worth), 0)::INT8, coalesce((SELECT at_us FROM promotion_ends WHERE promotion = $1), 0)
		FROM promotion_sales AS p WHERE promotion = $1 AND currency = $2`+standingSale, promotion, string(currency))
}

func (t catalogStore) SoldPromotions(ctx context.Context, offering string, promotions []string) ([]catalog.SoldPromotion, error) {
	return rows(ctx, t.tx, "sold promotions", pgx.RowToStructByPos[catalog.SoldPromotion],
		`SELECT p.promotion, max(greatest(p.at_us, coalesce(s.created_at, 0))), bool_or(s.id IS NULL)
		FROM promotion_sales AS p LEFT JOIN subscriptions AS s ON s.id = p.subscription
		WHERE p.promotion = ANY($1::TEXT[]) AND p.offering = $2 AND NOT coalesce(s.terminated, FALSE)`+standingSale+`
		GROUP BY p.promotion ORDER BY p.promotion`, promotions, offering)
}

func (t accountStore) EndPromotion(ctx context.Context, promotion string, at int64) error {
	_, err := t.exec(ctx, "end a promotion", `INSERT INTO promotion_ends (promotion, at_us) VALUES ($1, $2) ON CONFLICT (promotion) DO NOTHING`, promotion, at)
	return err
}

func (t accountStore) HasPaidFees(ctx context.Context, subscription string) (bool, error) {
	entries, err := ledgerStore(t).ServiceOf(ctx, []string{subscription})
	for i := range entries {
		if entries[i].Kind.Fee() {
			return true, err
		}
	}
	return false, err
}
