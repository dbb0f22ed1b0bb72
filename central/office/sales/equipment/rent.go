package equipment

import (
	"cmp"
	"context"
	"fmt"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/money"
)

const maxPerOrder = 20

// Wanted names an item to rent out.
type Wanted struct {
	Serial  string `json:"serial" maxLength:"100"`
	Model   string `doc:"Adds an item that is not in the stock list yet." json:"model,omitempty" maxLength:"100"`
	Deposit string `doc:"The default is the item's." form:"decimal" json:"deposit,omitempty" maxLength:"30"`
}

// Reservation is the equipment of an order.
type Reservation struct {
	Order, Customer, Region string
	Currency                money.Currency // of the account; the default is the installation's
	Items                   []Wanted
}

// Reserve replaces an order's reservations. It moves no money.
func (s *Service) Reserve(ctx context.Context, tx store.Tx, in Reservation) ([]Rental, error) {
	if len(in.Items) > maxPerOrder {
		return nil, fault.Bad("equipment", "", "an order has at most 20 items", "hand over the others from the customer's page")
	}
	if err := s.Cancel(ctx, tx, in.Order); err != nil {
		return nil, err
	}
	in.Currency = cmp.Or(in.Currency, postpaid.DefaultCurrency(s.env))
	for i, w := range in.Items {
		if _, err := s.reserve(ctx, tx, &in, fmt.Sprintf("equipment[%d].", i), w); err != nil {
			return nil, err
		}
	}
	return OfOrder(ctx, tx, in.Order)
}

// available returns an item in stock, which it adds if needed, and the deposit. prefix begins the fields of faults.
func available(ctx context.Context, tx store.Tx, prefix string, w Wanted, currency money.Currency) (item Item, deposit money.Amount, err error) {
	if item.Serial, err = parseSerial(prefix+"serial", w.Serial); err != nil {
		return item, 0, err
	}
	found, err := readItems(ctx, tx, `i.serial_number = $1`, item.Serial)
	switch {
	case err != nil:
	case len(found) == 0 && w.Model == "":
		err = fault.Bad(prefix+"serial", w.Serial, "this serial number is not in the stock list", "check it, or add the item under Equipment")
	case len(found) == 0:
		item.Model, err = parseModel(prefix+"model", w.Model)
	case found[0].Customer != "":
		err = errTaken(prefix+"serial", w.Serial)
	case found[0].State != InStock:
		err = fault.New(fault.Conflict, prefix+"serial", w.Serial, "this item is damaged, lost or retired", "choose another, or put it back in stock")
	case found[0].Currency != currency && w.Deposit == "":
		err = fault.Bad(prefix+"deposit", "", "the item's deposit is in another currency", "give the deposit in the account's currency")
	default:
		item = found[0]
	}
	if err != nil {
		return item, 0, err
	}
	if deposit, err = postpaid.ParseSum(prefix+"deposit", cmp.Or(w.Deposit, item.Deposit, "0"), currency); err == nil && len(found) == 0 {
		err = insertItems(ctx, tx, []string{item.Serial}, item.Model, deposit, currency)
	}
	return item, deposit, err
}

func (s *Service) reserve(ctx context.Context, tx store.Tx, in *Reservation, prefix string, w Wanted) (Rental, error) {
	item, deposit, err := available(ctx, tx, prefix, w, in.Currency)
	if err != nil {
		return Rental{}, err
	}
	id := s.env.NewID()
	if err := placeItem(ctx, tx, item.Serial, Reserved, id); err != nil {
		return Rental{}, err
	}
	if _, err := db.Exec(ctx, tx, "reserve an item", `INSERT INTO equipment_rentals
		(id, serial_number, model, sales_order, customer, account, subscription, region, state, deposit, charge, currency, started_at)
		VALUES ($1, $2, $3, $4, $5, '', '', $6, 'reserved', $7, 0, $8, $9)`,
		id, item.Serial, item.Model, in.Order, in.Customer, in.Region, int64(deposit), string(in.Currency), s.env.Now()); err != nil {
		return Rental{}, err
	}
	return readRental(ctx, tx, access.Principal{}, id)
}

// Cancel puts an order's reserved items back in stock.
func (s *Service) Cancel(ctx context.Context, tx store.Tx, order string) error {
	serials, err := db.Values[string](ctx, tx, "cancel reservations", `DELETE FROM equipment_rentals
		WHERE sales_order = $1 AND state = 'reserved' RETURNING serial_number`, order)
	for _, serial := range serials {
		if err == nil {
			err = placeItem(ctx, tx, serial, InStock, "")
		}
	}
	return err
}

// Activate hands over an order's reserved items for a subscription, and takes their deposits. A repeat does nothing.
func (s *Service) Activate(ctx context.Context, tx store.Tx, order, subscription string) error {
	rentals, err := readRentals(ctx, tx, `r.sales_order = $1 AND r.state = 'reserved' ORDER BY r.serial_number`, order)
	if len(rentals) == 0 {
		return err
	}
	_, account, err := s.running(ctx, tx, subscription)
	for i := range rentals {
		if err == nil {
			err = s.handOver(ctx, tx, &rentals[i], subscription, account)
		}
	}
	return err
}

// running returns the region and the account of a subscription that is not terminated.
func (s *Service) running(ctx context.Context, tx store.Tx, id string) (region string, account accounts.Account, _ error) {
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", id)
	if err != nil {
		return "", account, err
	}
	if sub.Terminated {
		return "", account, fault.New(fault.Conflict, "subscription", id, "the subscription is terminated", "choose an active subscription")
	}
	account, err = s.env.Core.Accounts.Account(ctx, tx, "subscription", sub.Account)
	return sub.Home, account, err
}

func (s *Service) handOver(ctx context.Context, tx store.Tx, r *Rental, subscription string, account accounts.Account) error {
	if r.deposit > 0 && r.Currency != string(account.Currency) {
		return fault.New(fault.Conflict, "equipment", r.Serial, "the item's deposit is in another currency", "give the deposit in the account's currency")
	}
	r.State, r.Customer, r.Account, r.Subscription = OnRent, account.Customer, account.ID, subscription
	if _, err := db.Exec(ctx, tx, "start a rental", `UPDATE equipment_rentals SET state = $2, customer = $3, account = $4, subscription = $5, started_at = $6
		WHERE id = $1`, r.ID, r.State, r.Customer, r.Account, subscription, s.env.Now()); err != nil {
		return err
	}
	if err := placeItem(ctx, tx, r.Serial, OnRent, r.ID); err != nil {
		return err
	}
	if err := s.moveDeposit(ctx, tx, r, payments.DepositHeld); err != nil {
		return err
	}
	return s.env.Events.Emit(ctx, tx, events.Event{
		Kind: HandedOver, Account: r.Account, Subscription: subscription,
		Data: map[string]string{"rental": r.ID, "number": r.Serial},
	})
}

func (s *Service) moveDeposit(ctx context.Context, tx store.Tx, r *Rental, kind payments.AdjustmentKind) error {
	if r.deposit == 0 {
		return nil
	}
	_, err := s.env.Core.Payments.AdjustTx(ctx, tx, payments.Adjustment{
		Key: string(kind) + "/" + r.ID, Account: r.Account, Kind: kind, Amount: r.deposit, Reason: r.Serial,
	})
	return err
}

// NewRental is the request of POST /v1/equipment-rentals.
type NewRental struct {
	Subscription string `json:"subscription"`
	Wanted
}

func (s *Service) rent(ctx context.Context, tx store.Tx, c *api.Call, in NewRental) (Rental, error) {
	if in.Deposit != "" && !c.User.Can(access.SalesConfigure) { // a deposit can become a charge
		return Rental{}, fault.New(fault.Forbidden, "deposit", in.Deposit, "setting a deposit needs the permission sales:configure", "leave it empty")
	}
	region, account, err := s.running(ctx, tx, in.Subscription)
	if err != nil {
		return Rental{}, err
	}
	r, err := s.reserve(ctx, tx, &Reservation{Customer: account.Customer, Region: region, Currency: account.Currency}, "", in.Wanted)
	if err != nil {
		return r, err
	}
	c.Object = "equipment/" + r.Serial
	err = s.handOver(ctx, tx, &r, in.Subscription, account)
	return r, err
}
