package giveaway

import (
	"context"
	"reflect"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/pure/tariff"
)

// NamePromotions records the context's author for the promotions that a new version adds or changes.
func NamePromotions(ctx context.Context, tx store.Tx, before, o *tariff.Offering) error {
	var changed []string
	for i := range o.Promotions {
		if p := &o.Promotions[i]; !reflect.DeepEqual(p, before.Promotion(p.ID)) {
			changed = append(changed, p.ID)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	names := access.AuthorsOf(ctx)
	_, err := db.Exec(ctx, tx, "record the author of promotions", `INSERT INTO promotion_authors
			(offering, promotion, version, since, author, approver)
		SELECT $1::TEXT, p.id, $3::INT8, $4::TIMESTAMPTZ, $5::TEXT, $6::TEXT FROM unnest($2::TEXT[]) AS p (id)`,
		o.ID, changed, int64(o.Version), time.Unix(o.ValidFrom, 0), names.Author, names.Approver)
	return err
}
