package api

import (
	"cmp"
	"context"
	"encoding/hex"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/internal/pure/feed"
)

func (a *API) createCustomer(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in customerBody
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	got, err := a.Accounts.CreateCustomersTx(ctx, tx, []accounts.NewCustomer{{ID: in.ID, Kind: in.Kind, Name: in.Name, Segment: in.Segment}})
	if err != nil {
		return outcome{}, err
	}
	c := got[0]
	return outcome{object: "customer/" + c.ID, after: customerOf(c)}, nil
}

// changeCustomer gives a customer another name or segment: what the body leaves out stays.
func (a *API) changeCustomer(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in changeCustomerRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.ChangeCustomerTx(ctx, tx, accounts.CustomerChange(in))
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "customer/" + after.ID, before: customerOf(before), after: customerOf(after)}, nil
}

func (a *API) openAccount(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in accountBody
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	got, err := a.Accounts.OpenAccountsTx(ctx, tx, []accounts.NewAccount{{ID: in.ID, Customer: in.Customer, Currency: cmp.Or(in.Currency, a.Installation.Currency)}})
	if err != nil {
		return outcome{}, err
	}
	c := got[0]
	return outcome{object: "account/" + c.ID, after: accountOf(c)}, nil
}

// setOverdue takes over from billing since when an account owes an invoice.
func (a *API) setOverdue(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setOverdueRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	since, err := parseInstant("since", in.Since)
	if err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetOverdueTx(ctx, tx, accounts.Overdue{Account: in.Account, Since: since / 1_000_000})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "account/" + after.ID, before: accountOf(before), after: accountOf(after)}, nil
}

func (a *API) subscribe(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in subscribeRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	got, err := a.Accounts.SubscribeTx(ctx, tx, []accounts.NewSubscription{{ID: in.ID, Account: in.Account, Home: in.Home,
		Login: in.Login, Password: in.Password, Offering: in.Offering, Channel: in.Channel, Address: in.Address, Since: in.Since, Birthday: in.Birthday, ReferredBy: in.ReferredBy, PromoCode: in.PromoCode}})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "subscription/" + got[0].ID, after: subscriptionOf(got[0])}, nil
}

func (a *API) setAddress(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setAddressRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetAddressTx(ctx, tx, accounts.NewAddress{Subscription: in.Subscription, Address: in.Address})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "subscription/" + after.ID, before: subscriptionOf(before), after: subscriptionOf(after)}, nil
}

func (a *API) setBirthday(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setBirthdayRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetBirthdayTx(ctx, tx, accounts.NewBirthday{Subscription: in.Subscription, Birthday: in.Birthday})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "subscription/" + after.ID, before: subscriptionOf(before), after: subscriptionOf(after)}, nil
}

func (a *API) setPassword(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setPasswordRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetPasswordTx(ctx, tx, accounts.NewPassword{Subscription: in.Subscription, Password: in.Password})
	if err != nil {
		return outcome{}, err
	}
	// That it changed is told by the version; neither password is written down.
	return outcome{object: "subscription/" + after.ID, before: passwordOf(before), after: passwordOf(after)}, nil
}

// paymentKey makes a caller's key its own among all operators'.
func paymentKey(r request) string { return r.operator.ID + "/" + r.key }

func (a *API) deposit(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in depositRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	sum, err := amount("amount", in.Amount)
	if err != nil {
		return outcome{}, err
	}
	got, err := a.Payments.DepositsTx(ctx, tx, []payments.Deposit{{Key: paymentKey(r), Account: in.Account, Amount: sum,
		Currency: cmp.Or(in.Currency, a.Installation.Currency), Method: in.Method, Reference: in.Reference}})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "payment/" + got[0].ID, after: paymentOf(got[0])}, nil
}

// chargeback books a payment that the bank or card company took back.
func (a *API) chargeback(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in chargebackRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	taken := payments.Taken{Payment: in.Payment, Reason: in.Reason}
	if in.Amount != "" {
		var err error
		if taken.Amount, err = amount("amount", in.Amount); err != nil {
			return outcome{}, err
		}
		if taken.Amount == 0 {
			return outcome{}, fault.Bad("amount", in.Amount, "a chargeback must be more than zero", "give a positive amount, or omit it to reverse the whole payment")
		}
	}
	claim, err := a.Payments.ChargebackTx(ctx, tx, taken)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "claim/" + claim.ID, after: claimOf(claim)}, nil
}

func (a *API) placeOrder(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in placeOrderRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	notBefore, err := parseInstant("not_before", in.NotBefore)
	if err != nil {
		return outcome{}, err
	}
	expires, err := parseInstant("expires", in.Expires)
	if err != nil {
		return outcome{}, err
	}
	o := feed.Order{ID: in.ID, Subscription: in.Subscription, Action: feed.Action(in.Action), NotBefore: notBefore / 1e6, Expires: expires / 1e6,
		IfVersion: in.IfVersion, Offering: in.Offering, To: in.To, Reason: in.Reason}
	if in.Amount != "" {
		if o.Amount, err = amount("amount", in.Amount); err != nil {
			return outcome{}, err
		}
	}
	before, err := a.Accounts.Subscription(ctx, tx, "subscription", in.Subscription)
	if err != nil {
		return outcome{}, err
	}
	placed, err := a.Orders.SellTx(ctx, tx, o, orders.Terms{Channel: in.Channel, PromoCode: in.PromoCode})
	if err != nil {
		return outcome{}, err
	}
	body := orderOf(placed)
	if a.OrderWarnings != nil {
		body.Warnings, err = a.OrderWarnings(ctx, tx, placed.Order)
	}
	return outcome{object: "order/" + placed.ID, before: subscriptionOf(before), after: body}, err
}

func (a *API) createRegion(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in createRegionRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	created, err := a.Registry.CreateTx(ctx, tx, in.Name)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "region/" + created.Name, after: regionOf(created)}, nil
}

// releaseRegion lets a region speak again that a signed head had put on hold.
func (a *API) releaseRegion(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in releaseRegionRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	if in.Reason == "" || len(in.Reason) > 500 {
		return outcome{}, fault.Bad("reason", in.Reason, "a release needs a reason", "say what was found and done, in 1 to 500 bytes")
	}
	released, err := a.Regions.ReleaseTx(ctx, tx, in.Region, in.DiscardHeads)
	if err != nil {
		return outcome{}, err
	}
	before := releaseBody{Region: released.Region, Node: released.Node, Held: released.Reason, HeldAt: instant(released.At)}
	after := before
	after.Reason = in.Reason
	for _, h := range released.Discarded { // the audit log keeps what was given up
		after.Discarded = append(after.Discarded, hex.EncodeToString(h.Raw))
	}
	return outcome{object: "region/" + released.Region, before: before, after: after}, nil
}

// orderByID reads one order.
func (a *API) orderByID(ctx context.Context, tx store.Tx, id string) (orders.Order, error) {
	found, err := a.OrderRows(tx).Get(ctx, []string{id})
	if err != nil {
		return orders.Order{}, err
	}
	if len(found) == 0 {
		return orders.Order{}, fault.Missing("id", id, "the order", "check the order id")
	}
	return found[0], nil
}
