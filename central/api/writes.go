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

func (a *API) openAccount(ctx context.Context, tx store.Tx, c *Call, in OpenAccountRequest) (accountBody, error) {
	got, err := a.Accounts.OpenAccountsTx(ctx, tx, []accounts.NewAccount{{ID: in.ID, Customer: in.Customer, Currency: cmp.Or(in.Currency, a.Installation.Currency)}})
	if err != nil {
		return accountBody{}, err
	}
	c.Object = "account/" + got[0].ID
	return accountOf(got[0]), nil
}

// setOverdue takes over from billing since when an account owes an invoice.
func (a *API) setOverdue(ctx context.Context, tx store.Tx, c *Call, in SetOverdueRequest) (accountBody, error) {
	since, err := parseInstant("since", in.Since)
	if err != nil {
		return accountBody{}, err
	}
	before, after, err := a.Accounts.SetOverdueTx(ctx, tx, accounts.Overdue{Account: in.Account, Since: since / 1_000_000})
	if err != nil {
		return accountBody{}, err
	}
	c.Object, c.Before = "account/"+after.ID, accountOf(before)
	return accountOf(after), nil
}

func (a *API) subscribe(ctx context.Context, tx store.Tx, c *Call, in SubscribeRequest) (subscriptionBody, error) {
	got, err := a.Accounts.SubscribeTx(ctx, tx, []accounts.NewSubscription{{ID: in.ID, Account: in.Account, Home: in.Home,
		Login: in.Login, Password: in.Password, Offering: in.Offering, Channel: in.Channel, Address: in.Address, Since: in.Since, Birthday: in.Birthday, ReferredBy: in.ReferredBy, PromoCode: in.PromoCode}})
	if err != nil {
		return subscriptionBody{}, err
	}
	c.Object = "subscription/" + got[0].ID
	return subscriptionOf(got[0]), nil
}

func (a *API) setAddress(ctx context.Context, tx store.Tx, c *Call, in SetAddressRequest) (subscriptionBody, error) {
	before, after, err := a.Accounts.SetAddressTx(ctx, tx, accounts.NewAddress{Subscription: in.Subscription, Address: in.Address})
	if err != nil {
		return subscriptionBody{}, err
	}
	c.Object, c.Before = "subscription/"+after.ID, subscriptionOf(before)
	return subscriptionOf(after), nil
}

func (a *API) setBirthday(ctx context.Context, tx store.Tx, c *Call, in SetBirthdayRequest) (subscriptionBody, error) {
	before, after, err := a.Accounts.SetBirthdayTx(ctx, tx, accounts.NewBirthday{Subscription: in.Subscription, Birthday: in.Birthday})
	if err != nil {
		return subscriptionBody{}, err
	}
	c.Object, c.Before = "subscription/"+after.ID, subscriptionOf(before)
	return subscriptionOf(after), nil
}

func (a *API) setPassword(ctx context.Context, tx store.Tx, c *Call, in SetPasswordRequest) (passwordBody, error) {
	before, after, err := a.Accounts.SetPasswordTx(ctx, tx, accounts.NewPassword{Subscription: in.Subscription, Password: in.Password})
	if err != nil {
		return passwordBody{}, err
	}
	// The version shows that it changed. Neither password is written down.
	c.Object, c.Before = "subscription/"+after.ID, passwordOf(before)
	return passwordOf(after), nil
}

// chargeback books a payment that the bank or card company took back.
func (a *API) chargeback(ctx context.Context, tx store.Tx, c *Call, in ChargebackRequest) (claimBody, error) {
	taken := payments.Taken{Payment: in.Payment, Reason: in.Reason}
	if in.Amount != "" {
		var err error
		if taken.Amount, err = amount("amount", in.Amount); err != nil {
			return claimBody{}, err
		}
		if taken.Amount == 0 {
			return claimBody{}, fault.Bad("amount", in.Amount, "a chargeback must be more than zero", "give a positive amount, or omit it to reverse the whole payment")
		}
	}
	claim, err := a.Payments.ChargebackTx(ctx, tx, taken)
	if err != nil {
		return claimBody{}, err
	}
	c.Object = "claim/" + claim.ID
	return claimOf(claim), nil
}

func (a *API) placeOrder(ctx context.Context, tx store.Tx, c *Call, in PlaceOrderRequest) (orderBody, error) {
	notBefore, err := parseInstant("not_before", in.NotBefore)
	if err != nil {
		return orderBody{}, err
	}
	expires, err := parseInstant("expires", in.Expires)
	if err != nil {
		return orderBody{}, err
	}
	o := feed.Order{ID: in.ID, Subscription: in.Subscription, Action: feed.Action(in.Action), NotBefore: notBefore / 1e6, Expires: expires / 1e6,
		IfVersion: in.IfVersion, Offering: in.Offering, To: in.To, Reason: in.Reason}
	if in.Amount != "" {
		if o.Amount, err = amount("amount", in.Amount); err != nil {
			return orderBody{}, err
		}
	}
	before, err := a.Accounts.Subscription(ctx, tx, "subscription", in.Subscription)
	if err != nil {
		return orderBody{}, err
	}
	place := a.PlaceOrder
	if place == nil {
		place = a.Orders.SellTx
	}
	placed, err := place(ctx, tx, o, orders.Terms{Channel: in.Channel, PromoCode: in.PromoCode})
	if err != nil {
		return orderBody{}, err
	}
	body := orderOf(placed)
	if a.OrderWarnings != nil {
		body.Warnings, err = a.OrderWarnings(ctx, tx, placed.Order)
	}
	c.Object, c.Before = "order/"+placed.ID, subscriptionOf(before)
	return body, err
}

func (a *API) createRegion(ctx context.Context, tx store.Tx, c *Call, in CreateRegionRequest) (regionBody, error) {
	created, err := a.Registry.CreateTx(ctx, tx, in.Name)
	if err != nil {
		return regionBody{}, err
	}
	c.Object = "region/" + created.Name
	return regionOf(created), nil
}

// releaseRegion lets a region speak again that a signed head had put on hold.
func (a *API) releaseRegion(ctx context.Context, tx store.Tx, c *Call, in ReleaseRegionRequest) (releaseBody, error) {
	if in.Reason == "" || len(in.Reason) > 500 {
		return releaseBody{}, fault.Bad("reason", in.Reason, "a release needs a reason", "say what was found and done, in 1 to 500 bytes")
	}
	released, err := a.Regions.ReleaseTx(ctx, tx, in.Region, in.DiscardHeads)
	if err != nil {
		return releaseBody{}, err
	}
	before := releaseBody{Region: released.Region, Node: released.Node, Held: released.Reason, HeldAt: instant(released.At)}
	after := before
	after.Reason = in.Reason
	for _, h := range released.Discarded { // the audit log keeps what was given up
		after.Discarded = append(after.Discarded, hex.EncodeToString(h.Raw))
	}
	c.Object, c.Before = "region/"+released.Region, before
	return after, nil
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
