package projection

import (
	"context"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

const promotionColumns = `account, day, subscription, offering, promotion`

type promotionKey struct {
	account                           string
	day                               time.Time
	subscription, offering, promotion string
}

type promotionCost struct{ discount, bonus money.Amount }

func (b *batch) addPromotion(c Charge, promotion string, cost promotionCost) {
	key := promotionKey{c.Account, c.Day, c.Subscription, c.Offering, promotion}
	sum := b.promotions[key]
	b.promotions[key] = promotionCost{sum.discount + cost.discount, sum.bonus + cost.bonus}
}

// addFeeDiscounts divides an entry's discount among the promotions that it names. The only remainder is the share that
// the unused days of another plan have paid.
func (b *batch) addFeeDiscounts(key Charge, e *journal.Entry, discount money.Amount) {
	if discount == 0 {
		return
	}
	var named []rating.Reduction
	whole := bounded(e.Counted())
	for part := range strings.SplitSeq(e.Detail, "; ") {
		if r, ok := journal.Off(part); ok && r.Amount > 0 {
			r.Amount = bounded(r.Amount)
			named, whole = append(named, r), whole+r.Amount
		}
	}
	for _, r := range named {
		share, _ := money.MulDiv(int64(discount), int64(r.Amount), int64(whole), money.HalfUp) // at most discount, so it fits
		b.addPromotion(key, r.Promotion, promotionCost{discount: money.Amount(share)})
		discount, whole = discount-money.Amount(share), whole-r.Amount
	}
}

// addBonus books a bonus or its clawback, if e is one. Its detail is "name (id)" of the promotion.
func (b *batch) addBonus(e *journal.Entry, t *terms, amount money.Amount) {
	switch {
	case e.Kind != journal.KindBonus && e.Kind != journal.KindBonusBack || amount == 0:
		return
	case !e.Unit.IsMoney():
		amount = 0 // the row still shows the uptake
	case e.Kind == journal.KindBonusBack:
		amount = -amount
	}
	id := strings.TrimSuffix(e.Detail[strings.LastIndex(e.Detail, "(")+1:], ")")
	key := Charge{Account: e.Account, Day: t.day(time.UnixMicro(e.At).Unix()), Subscription: e.Subscription, Offering: e.Offering}
	b.addPromotion(key, id, promotionCost{bonus: amount})
}

func (b *batch) writePromotions(ctx context.Context, tx store.Tx) error {
	if len(b.promotions) == 0 {
		return nil
	}
	keys := sortedKeys(b.promotions, func(k *promotionKey) string { return k.account })
	text := func(get func(promotionKey) string) []string { return db.Column(keys, get) }
	const columns = promotionColumns + `, discount, bonus`
	_, err := db.Exec(ctx, tx, "project promotions", `INSERT INTO daily_promotions AS p (`+columns+`) SELECT `+columns+`
		FROM unnest($1::TEXT[], $2::DATE[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::INT8[]) AS t (`+columns+`)
		ON CONFLICT (`+promotionColumns+`) DO UPDATE SET discount = p.discount + excluded.discount, bonus = p.bonus + excluded.bonus`,
		text(func(k promotionKey) string { return k.account }), db.Column(keys, func(k promotionKey) time.Time { return k.day }),
		text(func(k promotionKey) string { return k.subscription }), text(func(k promotionKey) string { return k.offering }),
		text(func(k promotionKey) string { return k.promotion }),
		db.Column(keys, func(k promotionKey) int64 { return int64(b.promotions[k].discount) }),
		db.Column(keys, func(k promotionKey) int64 { return int64(b.promotions[k].bonus) }))
	return err
}
