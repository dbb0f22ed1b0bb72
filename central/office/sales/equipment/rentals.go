package equipment

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// Rental is one customer's time with one item.
type Rental struct {
	ID           string     `json:"id"`
	Serial       string     `db:"serial_number" json:"serial"`
	Model        string     `json:"model"`
	Order        string     `db:"sales_order" json:"order,omitempty"`
	Customer     string     `json:"customer"`
	Account      string     `json:"account,omitempty"`
	Subscription string     `json:"subscription,omitempty"`
	Region       string     `json:"region"`
	State        string     `enum:"reserved,rented,returned,damaged,lost" json:"state"`
	Deposit      string     `json:"deposit" needs:"money:read"`
	Charge       string     `doc:"What was charged for damage or loss." json:"charge,omitempty" needs:"money:read"`
	Currency     string     `json:"currency"`
	StartedAt    time.Time  `json:"started_at"`
	EndedAt      *time.Time `json:"ended_at,omitempty"`

	deposit money.Amount
}

// regionSQL is the region of a rental r. It follows a service that moves.
const regionSQL = `coalesce((SELECT s.home FROM published.subscriptions AS s WHERE s.id = r.subscription), r.region)`

func readRentals(ctx context.Context, tx store.Tx, where string, args ...any) ([]Rental, error) {
	type row struct {
		Rental
		Held, Kept money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read rentals", `SELECT r.id, r.serial_number, r.model, r.sales_order, r.customer, r.account, r.subscription,
			`+regionSQL+` AS region, r.state, r.deposit AS held, r.charge AS kept, r.currency, r.started_at, r.ended_at
		FROM equipment_rentals AS r WHERE `+where, args...)
	return db.Column(rows, func(r row) Rental {
		if r.deposit, r.Deposit = r.Held, r.Held.String(); r.Kept > 0 {
			r.Charge = r.Kept.String()
		}
		return r.Rental
	}), err
}

func readRental(ctx context.Context, tx store.Tx, user access.Principal, id string) (Rental, error) {
	found, err := readRentals(ctx, tx, `r.id = $1`, id)
	if err != nil {
		return Rental{}, err
	}
	if len(found) == 0 || !user.InRegion(found[0].Region) {
		return Rental{}, fault.Missing("id", id, "the rental", "choose one from the list")
	}
	return found[0], nil
}

// OfOrder lists an order's rentals.
func OfOrder(ctx context.Context, tx store.Tx, order string) ([]Rental, error) {
	return readRentals(ctx, tx, `r.sales_order = $1 AND r.sales_order <> '' ORDER BY r.serial_number`, order)
}

// Rented lists the items that customers still have for some subscriptions.
func Rented(ctx context.Context, tx store.Tx, subscriptions []string) ([]Rental, error) {
	return readRentals(ctx, tx, `r.subscription = ANY($1::TEXT[]) AND r.state = 'rented' ORDER BY r.serial_number`, subscriptions)
}

// PassRentals gives a service's rented items to the subscription that takes its place on the same account.
func PassRentals(ctx context.Context, tx store.Tx, from, to string) error {
	_, err := db.Exec(ctx, tx, "pass rented items on",
		`UPDATE equipment_rentals SET subscription = $2 WHERE subscription = $1 AND state = 'rented'`, from, to)
	return err
}

// Deposits sums the deposits of results of Rented or OfOrder.
func Deposits(rentals []Rental) (sum money.Amount) {
	for i := range rentals {
		sum += rentals[i].deposit
	}
	return sum
}

type byID struct {
	ID string `json:"-" path:"id"`
}

func getRental(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Rental, error) {
	return readRental(ctx, tx, c.User, in.ID)
}

type rentalFilter struct {
	api.Page
	Customer string `query:"customer"`
	Serial   string `maxLength:"100" query:"serial"`
	State    string `enum:"reserved,rented,returned,damaged,lost" query:"state"`
}

func listRentals(ctx context.Context, tx store.Tx, c *api.Call, in rentalFilter) (api.List[Rental], error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	if err := where.After(in.After, `(r.started_at, r.id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return api.List[Rental]{}, err
	}
	where.Filter(`r.customer = ?`, in.Customer)
	where.Filter(`r.serial_number = ?`, foldSerial(in.Serial))
	where.Filter(`r.state = ?`, in.State)
	where.Filter(regionSQL+` = ANY(?::TEXT[])`, c.User.Regions)
	found, err := readRentals(ctx, tx, where.SQL()+` ORDER BY r.started_at DESC, r.id DESC LIMIT $1`, where.Args...)
	return api.ListOf(found, in.Limit, func(r Rental) string { return db.Cursor(r.StartedAt, r.ID) }), err
}
