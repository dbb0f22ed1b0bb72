package equipment

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Return ends a rental.
type Return struct {
	Rental    string `json:"-" path:"id"`
	Condition string `enum:"returned,damaged,lost" json:"condition"`
	Charge    string `doc:"For damage or loss, with tax, and at most the deposit. The default is the deposit for a lost item, otherwise none." form:"decimal" json:"charge,omitempty" maxLength:"30"`
	TaxCode   string `doc:"Of the charge; none for no tax. The default is the default tax." json:"tax_code,omitempty" maxLength:"32"`
}

// charge validates the request, and returns the part of the deposit that the customer loses.
func (in *Return) charge(deposit money.Amount, currency money.Currency) (money.Amount, error) {
	if in.Condition == Lost && in.Charge == "" {
		return deposit, nil
	}
	charge, err := postpaid.ParseSum("charge", cmp.Or(in.Charge, "0"), currency)
	switch {
	case !slices.Contains([]string{Returned, Damaged, Lost}, in.Condition):
		return 0, fault.Bad("condition", in.Condition, "this is not a condition", "use returned, damaged or lost")
	case charge > 0 && in.Condition == Returned:
		return 0, fault.Bad("charge", in.Charge, "only damage or loss is charged", "leave it empty")
	case charge > deposit:
		return 0, fault.Bad("charge", in.Charge, "this is more than the deposit", "book the rest as a manual charge")
	}
	return charge, err
}

func errNotRented(id string) error {
	return fault.New(fault.Conflict, "id", id, "the customer does not have this item now", "reload the page")
}

// Return ends a rental. The whole deposit goes back to the balance, and a charge for damage or loss is booked beside
// it, so that it is invoiced like any other revenue.
func (s *Service) Return(ctx context.Context, tx store.Tx, in Return) (Rental, error) {
	r, err := readRental(ctx, tx, access.Principal{}, in.Rental)
	if err != nil {
		return r, err
	}
	if r.State != OnRent {
		return r, errNotRented(in.Rental)
	}
	charge, err := in.charge(r.deposit, money.Currency(r.Currency))
	if err != nil {
		return r, err
	}
	if _, err := db.Exec(ctx, tx, "end a rental", `UPDATE equipment_rentals SET state = $2, charge = $3, ended_at = $4 WHERE id = $1`,
		r.ID, in.Condition, int64(charge), s.env.Now()); err != nil {
		return r, err
	}
	state := in.Condition
	if state == Returned {
		state = InStock
	}
	if err := placeItem(ctx, tx, r.Serial, state, ""); err != nil {
		return r, err
	}
	// The charge comes first, so that its part of the deposit never reaches the region as money to spend.
	if err := s.bookCharge(ctx, tx, &r, &in, charge); err != nil {
		return r, err
	}
	if err := s.moveDeposit(ctx, tx, &r, payments.DepositReleased); err != nil {
		return r, err
	}
	if err := s.env.Events.Emit(ctx, tx, events.Event{Kind: TakenBack, Account: r.Account, Subscription: r.Subscription,
		Data: map[string]string{"rental": r.ID, "number": r.Serial, "condition": in.Condition}}); err != nil {
		return r, err
	}
	return readRental(ctx, tx, access.Principal{}, r.ID)
}

func (s *Service) bookCharge(ctx context.Context, tx store.Tx, r *Rental, in *Return, charge money.Amount) error {
	if charge == 0 {
		return nil
	}
	customer, err := s.people.Masked(ctx, tx, r.Customer)
	if err != nil {
		return err
	}
	theirs := web.WithLocale(ctx, web.Locale{Language: customer.Language, Context: textContext})
	text := web.T(theirs, "Damaged equipment {serial}", r.Serial)
	if in.Condition == Lost {
		text = web.T(theirs, "Lost equipment {serial}", r.Serial)
	}
	fee := postpaid.Charge{Account: r.Account, Amount: charge, Text: web.Plain(text), TaxCode: in.TaxCode}
	_, err = postpaid.BookCharge(ctx, tx, s.env, fee)
	return err
}

func (s *Service) takeBack(ctx context.Context, tx store.Tx, c *api.Call, in Return) (Rental, error) {
	r, err := readRental(ctx, tx, c.User, in.Rental)
	if err != nil {
		return r, err
	}
	c.Object, c.Before = "equipment/"+r.Serial, r
	return s.Return(ctx, tx, in)
}
