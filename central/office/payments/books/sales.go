package books

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/bookregion"
	"meridian/central/office/billing/runs"
	"meridian/internal/pure/journal"
)

// sale is a sum of postings against customers' balances, with where it was booked and who the seller is.
type sale struct {
	Account, Currency string
	Month, Region     string // in which it was booked
	Seller            string // the entity of its invoice or billing profile; empty if there is neither
	SellerRegion      string
	Kind              string // of the entry that moves it; empty for sellerKind
	Amount            sum    // debits less credits
}

// readSales sums the postings up to a day, which ends at an instant.
func readSales(ctx context.Context, tx store.Tx, day, end time.Time) ([]sale, error) {
	charges, err := db.Rows[sale](ctx, tx, "sum the charges by seller", selectCharges+` UNION ALL `+selectMovements(), day)
	if err != nil {
		return nil, err
	}
	journals, err := db.Rows[sale](ctx, tx, "sum the journals by seller", selectJournals(),
		day, end, day.Format(time.DateOnly), nettedAccounts())
	return append(charges, journals...), err
}

// selectCharges reads the daily charges, because the books have only each region's sums.
const selectCharges = `SELECT CASE WHEN x.kind IN ('fee', 'fee_refund') THEN '` + journal.RevenueRecurring + `'
			WHEN x.kind = 'one_time' THEN '` + journal.RevenueOneTime + `'
			WHEN x.kind = 'debit' THEN '` + journal.RevenueOther + `' ELSE '` + journal.RevenueUsage + `' END AS account,
		x.currency, substr(x.day::TEXT, 1, 7) AS month, x.region, x.region AS seller_region,
		coalesce(x.entity, tp.entity, '') AS seller, (0 - sum(x.amount))::TEXT AS amount
	FROM ` + bookregion.Charges + ` AS x LEFT JOIN ` + runs.AccountTaxes + ` AS tp ON tp.account = x.account
	WHERE x.day <= $1::DATE GROUP BY 1, 2, 3, 4, 5, 6`

// selectMovements reads the bonuses, expiries and cash that regions have booked, where the billing profile names an entity.
func selectMovements() string {
	return `SELECT CASE x.kind WHEN 'bonus' THEN '` + journal.Allowances + `'
				WHEN 'expiry' THEN '` + journal.RevenueExpired + `' ELSE '` + rolledUp(journal.RegionCash) + `' END,
			x.currency, substr(x.day::TEXT, 1, 7), x.region, x.region, tp.entity, sum(x.amount)::TEXT
		FROM ` + bookregion.Movements() + ` AS x JOIN ` + runs.AccountTaxes + ` AS tp ON tp.account = x.account
		WHERE x.day <= $1::DATE AND x.kind <> 'transfer_out' AND tp.entity <> '' GROUP BY 1, 2, 3, 4, 5, 6`
}

// selectJournals reads the centre's journals, apart from re-rating, which is in the daily charges. The settled part of a
// payment or write-off follows the open item. When a company pays for a branch, both sides of the transfer go to one
// entity, where they cancel out.
func selectJournals() string {
	const booked = `account, currency, month, region, kind`
	return `WITH owned AS (SELECT day, source, account, currency, region, kind, owner, debit - credit AS amount,
				max(owner) OVER (PARTITION BY day, source) AS holder
			FROM book_lines WHERE day > '' AND day <= $3
				AND split_part(source, '/', 1) NOT IN ('summary', 'correction', 'share')),
		sold AS (SELECT b.source, b.account, b.currency, substr(b.day, 1, 7) AS month, b.region, b.amount,
				CASE b.kind WHEN 'payout' THEN '` + sellerPayoutKind + `' ELSE '' END AS kind,
				CASE WHEN b.kind IN ('paid_for_account', 'paid_by_account') THEN '` + entities.DefaultID + `'
					ELSE coalesce(d.entity, tp.entity, '') END AS seller,
				coalesce(nullif(b.region, ''), ` + bookregion.First(`b.holder`) + `) AS seller_region
			FROM owned AS b LEFT JOIN ` + bookregion.Documented + ` AS d ON d.source = b.source
			LEFT JOIN ` + runs.AccountTaxes + ` AS tp ON tp.account = b.holder
			WHERE b.owner = '' AND b.account <> ALL($4::TEXT[]) AND b.kind <> '` + payoutKind + `'),
		settled AS (SELECT b.account, b.currency, b.month, b.region, b.kind, b.seller, b.seller_region,
				` + bookregion.ItemSeller + ` AS item_seller, x.region AS item_region, x.amount::DECIMAL AS amount
			FROM sold AS b JOIN ` + bookregion.Settled(`$1::DATE`, `$2::TIMESTAMPTZ`) + ` AS x ON x.source = b.source
			LEFT JOIN ` + runs.AccountTaxes + ` AS tp ON tp.account = x.account WHERE b.amount > 0)
		SELECT ` + booked + `, seller, seller_region, sum(amount)::TEXT AS amount
		FROM (SELECT ` + booked + `, seller, seller_region, amount FROM sold
			UNION ALL SELECT ` + booked + `, seller, seller_region, 0 - amount FROM settled
			UNION ALL SELECT ` + booked + `, item_seller, item_region, amount FROM settled) AS u
		GROUP BY ` + booked + `, seller, seller_region`
}
