package equipment

import (
	"cmp"
	"context"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// importedPrefix begins the id of a rental that another billing system has started.
const importedPrefix = "old-"

// Imported is an item that another billing system has rented out. The customer has paid its deposit there.
type Imported struct {
	Serial, Model                   string // as CheckImport returns them
	Deposit                         money.Amount
	Since                           time.Time
	Customer, Account, Subscription string // the last is empty if the account has no service
}

// CheckImport returns an item's serial number and model as they are stored.
func CheckImport(serial, model string, deposit money.Amount, currency money.Currency) (item Item, err error) {
	if item.Serial, err = parseSerial("serial", serial); err != nil {
		return item, err
	}
	if deposit < 0 || deposit > tariff.MaxPrice || deposit%currency.MinorUnit() != 0 {
		return item, fault.Bad("deposit", deposit.String(), "the deposit is not a valid amount", "write a decimal such as 25.00")
	}
	name := []rune(cmp.Or(strings.Join(strings.Fields(model), " "), "?"))
	item.Model = string(name[:min(len(name), maxModel)])
	return item, nil
}

// Unavailable returns those of some serial numbers whose items are known and not in stock.
func Unavailable(ctx context.Context, tx store.Tx, serials []string) ([]string, error) {
	if len(serials) == 0 {
		return nil, nil
	}
	return db.Values[string](ctx, tx, "find unavailable items",
		`SELECT serial_number FROM equipment_items WHERE serial_number = ANY($1::TEXT[]) AND state <> 'in_stock'`, serials)
}

// Import starts rentals of available items, and adds the items that are not in the stock list. Each deposit comes from
// the opening balances, so the account's balance stays. It emits no event.
func Import(
	ctx context.Context, tx store.Tx, env *feature.Env, region string, currency money.Currency, reason string, list []Imported,
) error {
	if len(list) == 0 {
		return nil
	}
	text := func(get func(Imported) string) []string { return db.Column(list, get) }
	ids := text(func(Imported) string { return importedPrefix + env.NewID() })
	serials, models := text(func(x Imported) string { return x.Serial }), text(func(x Imported) string { return x.Model })
	deposits := db.Column(list, func(x Imported) int64 { return int64(x.Deposit) })
	if _, err := db.Exec(ctx, tx, "import items", `INSERT INTO equipment_items (serial_number, model, deposit, currency, state, rental)
		SELECT serial_number, model, deposit, $5::TEXT, 'rented', rental
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::TEXT[]) AS t (serial_number, model, deposit, rental)
		ON CONFLICT (serial_number) DO UPDATE SET state = excluded.state, rental = excluded.rental`,
		serials, models, deposits, ids, string(currency)); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "import rentals", `INSERT INTO equipment_rentals
			(id, serial_number, model, sales_order, customer, account, subscription, region, state, deposit, charge, currency, started_at)
		SELECT id, serial_number, model, '', customer, account, subscription, $9::TEXT, 'rented', deposit, 0, $10::TEXT, since
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::INT8[], $8::TIMESTAMPTZ[])
			AS t (id, serial_number, model, customer, account, subscription, deposit, since)`,
		ids, serials, models, text(func(x Imported) string { return x.Customer }),
		text(func(x Imported) string { return x.Account }), text(func(x Imported) string { return x.Subscription }),
		deposits, db.Column(list, func(x Imported) time.Time { return x.Since }), region, string(currency)); err != nil {
		return err
	}
	rentals := make([]Rental, len(list))
	for i, x := range list {
		rentals[i] = Rental{ID: ids[i], Serial: x.Serial, Account: x.Account, deposit: x.Deposit}
	}
	return moveDeposits(ctx, tx, env, rentals, reason, payments.MigrationCredit, payments.DepositHeld)
}

// HandBack removes the running imported rentals of accounts that return to their old system, with their items and deposits.
func HandBack(ctx context.Context, tx store.Tx, env *feature.Env, reason string, accounts []string) error {
	rentals, err := readRentals(ctx, tx, `r.customer IN (SELECT customer FROM published.accounts WHERE id = ANY($1::TEXT[]))
		AND r.account = ANY($1::TEXT[]) AND r.state = 'rented' AND r.id LIKE $2 ORDER BY r.id`, accounts, importedPrefix+"%")
	if len(rentals) == 0 {
		return err
	}
	ids := db.Column(rentals, func(r Rental) string { return r.ID })
	if _, err := db.Exec(ctx, tx, "remove imported rentals",
		`DELETE FROM equipment_rentals WHERE id = ANY($1::TEXT[])`, ids); err != nil {
		return err
	}
	serials := db.Column(rentals, func(r Rental) string { return r.Serial })
	if _, err := db.Exec(ctx, tx, "remove imported items",
		`DELETE FROM equipment_items WHERE serial_number = ANY($1::TEXT[])`, serials); err != nil {
		return err
	}
	return moveDeposits(ctx, tx, env, rentals, reason, payments.DepositReleased, payments.MigrationDebit)
}

// moveDeposits books each rental's deposit once for each kind: as a credit, and as a debit.
func moveDeposits(
	ctx context.Context, tx store.Tx, env *feature.Env, rentals []Rental, reason string, kinds ...payments.AdjustmentKind,
) error {
	var book []payments.Adjustment
	for i := range rentals {
		for _, kind := range kinds {
			if r := &rentals[i]; r.deposit > 0 {
				book = append(book, payments.Adjustment{
					Key: invoices.OffsetKey + string(kind) + "/" + r.ID, Account: r.Account, Kind: kind, Amount: r.deposit,
					Reason: r.Serial + ", " + reason,
				})
			}
		}
	}
	_, err := env.Core.Payments.AdjustAllTx(ctx, tx, book)
	return err
}

// SerialsOf lists the serial numbers of the items that an account rents, in order.
func SerialsOf(ctx context.Context, tx store.Tx, customer, account string) ([]string, error) {
	return db.Values[string](ctx, tx, "list rented items", `SELECT serial_number FROM equipment_rentals
		WHERE customer = $1 AND account = $2 AND state = 'rented' ORDER BY serial_number`, customer, account)
}
