package books

import (
	"context"
	"time"

	"meridian/central/office/billing"
	"meridian/central/office/db"
	"meridian/central/office/internal/invoices/bookregion"
	"meridian/central/revenue"
	"meridian/central/store"
	"meridian/internal/journal"
)

// saleDay groups the charges that one entity sold in a region of another.
type saleDay struct {
	Day            time.Time
	Region, Seller string
}

// readDivisions returns the parts of bundles and the partners' shares in the charges that move to another entity.
func (s *service) readDivisions(ctx context.Context, tx store.Tx, through time.Time, moved []sale) (out []sale, _ error) {
	if len(moved) == 0 {
		return nil, nil
	}
	days, err := readMovedCharges(ctx, tx, through, moved)
	if err != nil {
		return nil, err
	}
	for at, charges := range days {
		const secondsPerDay = 24 * 60 * 60
		parts, shares, err := s.Core.Revenue.Divide(ctx, int32(at.Day.Unix()/secondsPerDay), charges)
		if err != nil {
			return nil, err
		}
		for kind, postings := range map[string][]journal.Posting{sellerKind: parts.Postings, sellerShareKind: shares.Postings} {
			for _, p := range postings {
				out = append(out, sale{Account: rolledUp(p.Account), Currency: string(p.Unit), Amount: sumOf(p.Amount),
					Month: at.Day.Format("2006-01"), Region: at.Region, Seller: at.Seller, SellerRegion: at.Region, Kind: kind})
			}
		}
	}
	return out, nil
}

func readMovedCharges(ctx context.Context, tx store.Tx, through time.Time, moved []sale) (map[saleDay][]revenue.Sum, error) {
	type row struct {
		Day                                           time.Time
		Region, Seller, Offering, Component, Currency string
		Amount                                        int64
	}
	rows, err := db.Rows[row](ctx, tx, "sum the charges of other sellers", `SELECT x.day, x.region,
			coalesce(x.entity, tp.entity) AS seller, x.offering, x.component, x.currency, sum(x.amount)::INT8 AS amount
		FROM `+bookregion.Charges+` AS x LEFT JOIN `+billing.AccountTaxes+` AS tp ON tp.account = x.account
		WHERE x.day <= $1::DATE AND x.component <> ''
			AND substr(x.day::TEXT, 1, 7) || '/' || x.region || '/' || coalesce(x.entity, tp.entity) = ANY($2::TEXT[])
		GROUP BY 1, 2, 3, 4, 5, 6`,
		through, db.Column(moved, func(x sale) string { return x.Month + "/" + x.Region + "/" + x.Seller }))
	days := map[saleDay][]revenue.Sum{}
	for _, r := range rows {
		at := saleDay{r.Day, r.Region, r.Seller}
		key := revenue.Key{Region: r.Region, Offering: r.Offering, Component: r.Component, Unit: journal.Unit(r.Currency)}
		days[at] = append(days[at], revenue.Sum{Key: key, Amount: r.Amount})
	}
	return days, err
}
