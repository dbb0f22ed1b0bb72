package vouchers

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// CardCheck is the id of the finding on hotspot cards.
const CardCheck = "H1"

// cardBalances is the balance, debit less credit, that each account of hotspot cards should have in a currency.
type cardBalances struct {
	Currency                      string
	Cards                         int64
	Unused, Unpaid, Used, Expired money.Amount
}

// VerifyCards compares the accounts of hotspot cards in the general ledger with the cards, and with the entries that
// the reports read. The centre may be running.
func VerifyCards(ctx context.Context, database *cockroach.DB) (verify.Finding, error) {
	return store.Read(ctx, database, "vouchers.verify", func(ctx context.Context, tx store.Tx) (verify.Finding, error) {
		f := verify.Finding{ID: CardCheck, OK: true, Detail: "the books and the reports agree with the hotspot cards that were sold, used and expired"}
		exist, err := db.Value[bool](ctx, tx, "find the tables of hotspot cards", `SELECT EXISTS (SELECT 1 FROM information_schema.tables
			WHERE table_schema = current_schema() AND table_name = 'hotspot_entries')`)
		sums, ok := database.Ledger(tx).(ledger.MovementStore)
		if err != nil || !exist || !ok {
			return f, err
		}
		booked, err := sums.Sums(ctx, []string{CardsUnused, CardsUnpaid, CardsUsed, CardsExpired})
		if err != nil {
			return f, err
		}
		for _, source := range [...][2]string{{"the cards", balancesOfCards}, {"the reports' entries", balancesOfEntries}} {
			rows, err := db.Rows[cardBalances](ctx, tx, "sum hotspot cards", source[1])
			if err != nil {
				return f, err
			}
			off := map[string]money.Amount{}
			for _, b := range booked {
				off[b.Account+" in "+string(b.Unit)] += money.Amount(b.Amount)
			}
			for _, r := range rows {
				f.Checked += r.Cards
				for account, want := range map[string]money.Amount{CardsUnused: r.Unused, CardsUnpaid: r.Unpaid, CardsUsed: r.Used, CardsExpired: r.Expired} {
					off[account+" in "+r.Currency] -= want
				}
			}
			for _, account := range slices.Sorted(maps.Keys(off)) {
				if off[account] != 0 {
					f.OK, f.Detail = false, fmt.Sprintf("the balance of %s differs from %s by %s", account, source[0], off[account])
					return f, nil
				}
			}
		}
		return f, nil
	})
}

const balancesOfCards = `SELECT b.currency, count(*) AS cards,
		sum(CASE WHEN c.earned = '' THEN c.tax - b.amount ELSE 0 END)::INT8 AS unused,
		sum(CASE WHEN c.method = 'unpaid' THEN b.amount ELSE 0 END)::INT8 AS unpaid,
		sum(CASE WHEN c.earned = 'hotspot_use' THEN 0 - b.amount ELSE 0 END)::INT8 AS used,
		sum(CASE WHEN c.earned = 'hotspot_expiry' THEN 0 - b.amount ELSE 0 END)::INT8 AS expired
	FROM hotspot_cards AS c JOIN voucher_batches AS b ON b.number = c.batch WHERE c.batch > 0 AND c.method <> '' GROUP BY b.currency`

const balancesOfEntries = `SELECT currency,
		sum(CASE kind WHEN 'hotspot_sale' THEN tax - gross WHEN 'hotspot_payment' THEN 0 ELSE gross - tax END)::INT8 AS unused,
		sum(CASE WHEN kind = 'hotspot_payment' THEN 0 - gross WHEN kind = 'hotspot_sale' AND method = 'unpaid' THEN gross ELSE 0 END)::INT8 AS unpaid,
		sum(CASE WHEN kind = 'hotspot_use' THEN 0 - gross ELSE 0 END)::INT8 AS used,
		sum(CASE WHEN kind = 'hotspot_expiry' THEN 0 - gross ELSE 0 END)::INT8 AS expired
	FROM hotspot_entries WHERE region > '' GROUP BY currency`
