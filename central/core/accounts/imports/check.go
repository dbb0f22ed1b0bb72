package imports

import (
	"cmp"
	"context"
	"crypto/subtle"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func refusal(field, message, remedy string) error { return fault.Bad(field, "", message, remedy) }

// add checks one row and then accepts, skips or refuses it. An error fails the whole batch.
func (b *batch) add(ctx context.Context, i int, r *Row) error {
	var c fault.Collector
	balance := b.checkFormats(&c, r)
	if err := b.checkFields(ctx, &c, r); err != nil {
		return err
	}
	if err := b.checkSIM(ctx, &c, r); err != nil {
		return err
	}
	existing, exists := b.logins[r.Login]
	var err error
	if r.Offering, err = b.offeringID(ctx, r.Offering); err != nil {
		return err
	}
	switch {
	case !exists:
		err = b.checkNew(ctx, &c, r, balance)
	case c.Err() == nil:
		err = b.compare(&c, r, balance, &existing)
	}
	if err != nil {
		return err
	}
	refusals := fault.List(c.Err())
	for _, f := range refusals {
		b.result.Errors = append(b.result.Errors, RowError{Row: i, Field: f.Field, Message: f.Message, Remedy: f.Remedy})
	}
	switch {
	case len(refusals) > 0:
	case exists:
		b.result.Unchanged++
		b.noteContact(r, b.accounts[existing.Account].Customer, true)
		b.noteFields(r, b.accounts[existing.Account].Customer)
		b.noteSIM(r)
	default:
		return b.accept(i, r, balance)
	}
	return nil
}

func (r *Row) customer() accounts.NewCustomer {
	return accounts.NewCustomer{Name: r.Name, Kind: cmp.Or(accounts.CustomerKind(r.Kind), accounts.Individual), Segment: r.Segment}
}

func (r *Row) subscription() accounts.NewSubscription {
	return accounts.NewSubscription{Home: r.Region, Login: r.Login, Password: r.Password, Offering: r.Offering,
		Address: r.IPAddress, Since: r.Since, Birthday: r.Birthday}
}

// checkFormats checks what needs no stored data, and returns the row's balance.
func (b *batch) checkFormats(c *fault.Collector, r *Row) money.Amount {
	var formats fault.Collector
	accounts.CheckSubscriber(&formats, r.customer(), r.subscription())
	empty := map[string]bool{"name": r.Name == "", "login": r.Login == "", "password": r.Password == ""}
	for _, f := range fault.List(formats.Err()) {
		if empty[f.Field] {
			c.Add(refusal(f.Field, "the "+f.Field+" is empty", "fill it in"))
		} else {
			c.Add(f)
		}
	}
	for _, id := range [...]struct{ field, value string }{
		{"customer_id", r.CustomerID}, {"account_id", r.AccountID}, {"subscription_id", r.SubscriptionID},
	} {
		if id.value != "" {
			b.Accounts.CheckID(c, id.field, id.value)
		}
	}
	b.checkContact(c, Contact{Phone: r.Phone, Email: r.Email})
	if r.Currency != "" && money.Currency(r.Currency).Validate() != nil {
		c.Add(refusal("currency", "not a currency code", "write an ISO 4217 code such as EUR"))
	}
	if _, err := time.Parse(time.DateOnly, r.DueDate); err != nil && r.DueDate != "" {
		c.Add(refusal("due_date", "not a date", "write a date such as 2027-01-31, or leave it empty"))
	}
	b.checkState(c, r)
	if r.Balance == "" {
		return 0
	}
	balance, err := money.Parse(r.Balance)
	switch {
	case err != nil:
		c.Add(refusal("balance", "not an amount", "write a decimal with at most six places, like 12.50 or -3.20"))
	case balance > tariff.MaxPrice || balance < -tariff.MaxPrice:
		c.Add(refusal("balance", "the amount is too large", "the limit for a balance or a debt is "+tariff.MaxPrice.String()))
	default:
		return balance
	}
	return 0
}

// compare refuses a row whose login exists with other data. Optional fields that the row leaves
// empty are not compared.
func (b *batch) compare(c *fault.Collector, r *Row, balance money.Amount, sub *accounts.Subscription) error {
	a := b.accounts[sub.Account]
	customer := b.customers[a.Customer]
	differs := func(field, what string) {
		c.Add(refusal(field, "the login already exists with "+what,
			"an import changes no existing subscriber: correct the row or remove it, or give a new subscriber another login"))
	}
	if r.Name != customer.Name { // probably another person, so further differences say nothing
		differs("login", "another customer name, on account "+a.ID)
		return nil
	}
	for _, f := range [...]struct{ field, given, stored string }{
		{"offering", r.Offering, sub.Offering}, {"region", r.Region, sub.Home}, {"currency", r.Currency, string(a.Currency)},
		{"customer_id", r.CustomerID, a.Customer}, {"account_id", r.AccountID, a.ID}, {"subscription_id", r.SubscriptionID, sub.ID},
		{"kind", r.Kind, string(customer.Kind)}, {"segment", r.Segment, customer.Segment},
		{"ip_address", r.IPAddress, sub.Address}, {"birthday", r.Birthday, sub.Birthday},
	} {
		if f.given != "" && f.given != f.stored {
			differs(f.field, fmt.Sprintf("%s %q", f.field, f.stored))
		}
	}
	if since, err := time.Parse(time.RFC3339, r.Since); err == nil && since.Unix() != sub.Since {
		differs("since", "another start date")
	}
	if paidUntil := paidEnd(r, b.offerings[r.Offering]); paidUntil != 0 && paidUntil != sub.PaidUntil {
		differs("paid_until", "another paid time")
	}
	if statusOf(r) == blocked && !sub.Barred {
		differs("status", "a service that is not barred")
	}
	// The balance of a shared account may stand on just one of its rows.
	if balance != a.opening && (balance != 0 || a.services < 2) {
		c.Add(refusal("balance", "the login already exists with an opening balance of "+a.opening.String(),
			"an import changes no balance: restore the row, and correct account "+a.ID+" with a deposit or a debit order"))
	}
	password, err := b.Opener.Open(sub.Home, sub.Password, []byte(feed.PasswordAAD(sub.ID)))
	switch {
	case len(fault.List(err)) > 0:
		c.Add(err)
	case err != nil:
		return fmt.Errorf("open the password of subscription %s: %w", sub.ID, err)
	case subtle.ConstantTimeCompare(password, []byte(r.Password)) != 1:
		c.Add(refusal("password", "the login already exists with another password",
			"an import changes no password: remove the row, or use meridian ctl password --subscription "+sub.ID))
	}
	return nil
}

// checkNew checks a row with a new login against the catalog, its region, and the account and
// customer that it joins, if any.
func (b *batch) checkNew(ctx context.Context, c *fault.Collector, r *Row, balance money.Amount) error {
	home, err := b.region(ctx, r.Region)
	if err != nil {
		return err
	}
	c.Add(home.refusal)
	c.Add(b.checkAlias(r.Region, r.Login))
	if b.subscriptionIDs[r.SubscriptionID] {
		c.Add(refusal("subscription_id", "another login has this subscription id", "choose another, or leave it empty"))
	}
	if b.addresses[regionAddress{r.Region, r.IPAddress}] {
		c.Add(refusal("ip_address", "another subscription in the region has this address", "choose another, or leave it empty"))
	}
	a := b.accounts[r.AccountID]
	customer, known := b.customers[r.CustomerID]
	field := "customer_id"
	if a != nil {
		customer, known, field = b.customers[a.Customer], true, "account_id"
		a.checkJoin(c, r, balance)
	}
	if !known {
		customer.Kind, customer.Segment = r.customer().Kind, r.Segment
	} else if r.Name != customer.Name || cmp.Or(r.Kind, string(customer.Kind)) != string(customer.Kind) ||
		cmp.Or(r.Segment, customer.Segment) != customer.Segment {
		c.Add(refusal(field, "this id belongs to a customer with another name, kind or segment",
			"use another id, or write the customer the same way on each of their rows"))
	}
	if err := b.checkOffering(ctx, c, r, a, &customer); err != nil {
		return err
	}
	b.checkPaidTime(c, r)
	return nil
}

// checkJoin checks a row that adds a subscription to an account that exists.
func (a *account) checkJoin(c *fault.Collector, r *Row, balance money.Amount) {
	if r.CustomerID != "" && r.CustomerID != a.Customer {
		c.Add(refusal("customer_id", "the account belongs to customer "+a.Customer, "use that customer, or another account id"))
	}
	if r.Currency != "" && money.Currency(r.Currency) != a.Currency {
		c.Add(refusal("currency", "the account is kept in "+string(a.Currency), "use that currency, or another account id"))
	}
	switch {
	case a.moving:
		c.Add(refusal("account_id", "the account is moving to another region", "import the row when the move is complete"))
	case a.cash.Home == "" && len(a.cash.Leases) > 0:
		c.Add(refusal("account_id", "all subscriptions of the account are closed", "use another account id, or meridian ctl subscription create"))
	case a.cash.Home != "" && a.cash.Home != r.Region:
		c.Add(refusal("region", "the account's home region is "+a.cash.Home, "use that region, or another account id"))
	}
	switch {
	case balance == 0 || balance == a.opening:
	case a.opening != 0:
		c.Add(refusal("balance", "the account already has an opening balance of "+a.opening.String(),
			"an account has one balance: repeat it on each of its rows, or give it on one row only"))
	case a.cash.Credited != 0 || len(a.cash.Claims) > 0:
		c.Add(refusal("balance", "the account already has payments or debts, so it cannot get an opening balance",
			"leave the balance empty, and correct the account with a deposit or a debit order"))
	}
}

// checkOffering checks that the offering exists and may be sold to the customer. a is nil for a new account.
func (b *batch) checkOffering(ctx context.Context, c *fault.Collector, r *Row, a *account, customer *accounts.Customer) error {
	o, err := b.offering(ctx, r.Offering)
	if err != nil {
		return err
	}
	if o == nil {
		remedy, err := b.offeringRemedy(ctx)
		c.Add(refusal("offering", "unknown offering", remedy))
		return err
	}
	if r.IPAddress != "" && o.Profile.SessionLimit != 1 {
		c.Add(refusal("ip_address", "the offering allows several sessions at once, which cannot share an address",
			"use an offering with session_limit 1, or leave the address empty"))
	}
	currency := cmp.Or(money.Currency(r.Currency), o.Currency)
	buyer := accounts.Buyer{Account: r.AccountID, Kind: customer.Kind, Segment: customer.Segment, Home: r.Region, Channel: r.Channel, TakenOver: true}
	if a != nil {
		currency = a.Currency
		for _, id := range a.plans {
			held, err := b.offering(ctx, id)
			if err != nil {
				return err
			}
			if held != nil {
				buyer.Holds = append(buyer.Holds, *held)
			}
		}
	}
	if currency != o.Currency && currency.Validate() == nil {
		c.Add(refusal("offering", fmt.Sprintf("the offering is priced in %s, but the account is in %s", o.Currency, currency),
			"use an offering in the account's currency, or set the row's currency"))
	}
	var rules fault.Collector
	accounts.Eligible(&rules, "offering", o, &buyer, b.now/1_000_000)
	for _, f := range fault.List(rules.Err()) { // their messages quote the row's values
		c.Add(refusal("offering", "the offering's eligibility rules exclude this row's region, kind, segment, channel or account", f.Remedy))
	}
	return nil
}
