package imports

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/feed"
	"meridian/central/core/payments"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Records are the database rows of a batch, each in its final state, so that a new subscriber
// needs inserts only.
type Records struct {
	Customers     []accounts.Customer
	Accounts      []accounts.Account
	Subscriptions []accounts.Subscription
	Buckets       []buckets.Bucket
	Leases        []buckets.Lease
	Credits       []payments.Payment
	Debts         []buckets.Claim
	Journals      []journal.Journal
	Feed          []feed.Change
	Contacts      []Contact
	fields        []FieldValues
	sims          SIMBatch

	// Stored accounts that get another subscription need updates too.
	changedBuckets []buckets.Bucket
	changedClaims  []buckets.Claim

	due map[string][]DebtPart // for each account in Debts
}

// Creates reports whether a customer is new in these records.
func (r *Records) Creates(customer string) bool {
	return slices.ContainsFunc(r.Customers, func(c accounts.Customer) bool { return c.ID == customer })
}

// accept builds the records of a row that passed all checks.
func (b *batch) accept(i int, r *Row, balance money.Amount) error {
	offering := b.offerings[r.Offering]
	a := b.accounts[r.AccountID]
	if a == nil {
		a = b.openAccount(i, r, offering.Currency)
	}
	request := r.subscription()
	request.ID, request.Account = b.id(r.SubscriptionID, "s", i), a.ID
	sub, err := b.Accounts.BuildSubscription(request, b.now)
	if err != nil {
		return err
	}
	sub.OverdueSince = a.OverdueSince
	b.continueService(&sub, r, a, cmp.Or(a.opening, balance, b.balances[r.AccountID]))
	if err := b.subscribe(a, sub); err != nil {
		return err
	}
	if balance != 0 && a.opening == 0 {
		a.opening, a.book = balance, true
	}
	if due, err := time.Parse(time.DateOnly, r.DueDate); err == nil && balance < 0 && a.due == nil {
		a.due = []DebtPart{{Amount: -balance, Due: due}}
	}
	if !a.changed {
		a.changed, b.changed = true, append(b.changed, a)
	}
	b.noteContact(r, a.Customer, false)
	b.noteFields(r, a.Customer)
	b.noteSIM(r)
	b.result.Imported = append(b.result.Imported, Imported{Row: i, Customer: a.Customer, Account: a.ID, Subscription: sub.ID})
	return nil
}

// subscribe adds a new subscription to the records and to its account.
func (b *batch) subscribe(a *account, sub accounts.Subscription) error {
	change, err := accounts.Row(sub)
	if err != nil {
		return err
	}
	b.records.Subscriptions = append(b.records.Subscriptions, sub)
	b.records.Feed = append(b.records.Feed, change)

	b.logins[sub.Login], b.subscriptionIDs[sub.ID] = sub, true
	if sub.Address != "" {
		b.addresses[regionAddress{sub.Home, sub.Address}] = true
	}
	a.add(&sub)
	a.cash.Home, a.cash.Allowance = sub.Home, max(a.cash.Allowance, int64(b.offerings[sub.Offering].OfflineAllowance))
	return nil
}

// openAccount adds a row's account, and its customer unless that one is known.
func (b *batch) openAccount(i int, r *Row, currency money.Currency) *account {
	customer, known := b.customers[r.CustomerID]
	if !known {
		customer = accounts.Customer{ID: b.id(r.CustomerID, "c", i), Kind: r.customer().Kind, Name: r.Name, Segment: r.Segment, CreatedAt: b.now}
		b.customers[customer.ID] = customer
		b.records.Customers = append(b.records.Customers, customer)
	}
	a := &account{Account: accounts.Account{ID: b.id(r.AccountID, "a", i), Customer: customer.ID, Currency: currency, CreatedAt: b.now}}
	a.cash.Bucket = buckets.Bucket{ID: buckets.CashID(a.ID), Account: a.ID, Unit: journal.Unit(currency)}
	b.accounts[a.ID] = a
	b.records.Accounts = append(b.records.Accounts, a.Account)
	return a
}

// finish books the opening balances and leases each account's money to its home region.
func (b *batch) finish() error {
	// MaxRows amounts of at most tariff.MaxPrice cannot overflow.
	type sums struct{ credit, debt money.Amount }
	totals := map[money.Currency]sums{}
	for _, a := range b.changed {
		if a.book {
			if err := b.bookOpening(a); err != nil {
				return err
			}
			t := totals[a.Currency]
			totals[a.Currency] = sums{t.credit + max(a.opening, 0), t.debt + max(-a.opening, 0)}
		}
		if err := b.lease(a); err != nil {
			return fmt.Errorf("lease the money of account %s: %w", a.ID, err)
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		t := totals[currency]
		b.result.Totals = append(b.result.Totals, Total{Currency: currency, Credit: t.credit.String(), Debt: t.debt.String()})
	}
	feed.As(feed.Bulk, b.records.Feed) // payments and orders of other subscribers overtake an import
	return nil
}

func (b *batch) bookOpening(a *account) error {
	if a.opening < 0 {
		debt := buckets.NewOpeningDebt(a.ID, a.cash.Unit, int64(-a.opening), b.now)
		if a.source != "" {
			debt.Reason += ": " + a.source
		}
		a.cash.Claims, b.records.due[a.ID] = append(a.cash.Claims, debt), a.due
		b.records.Debts, b.records.Journals = append(b.records.Debts, debt), append(b.records.Journals, debt.Owed())
		return nil
	}
	credit, booked := payments.NewOpeningBalance(a.ID, a.opening, a.Currency, b.now)
	credit.Reference = a.source
	b.records.Credits, b.records.Journals = append(b.records.Credits, credit), append(b.records.Journals, booked)
	return a.cash.Credit(int64(a.opening))
}

func (b *batch) lease(a *account) error {
	epoch := b.regions[a.cash.Home].epoch
	out, err := a.cash.Rebalance(epoch, b.now)
	if err != nil {
		return err
	}
	// The region needs the lease and its offline allowance even when nothing was granted.
	if a.cash.Home != "" && !slices.ContainsFunc(out.Leases, func(l buckets.Lease) bool { return l.Region == a.cash.Home && l.Epoch == epoch }) {
		home, _ := a.cash.Open(a.cash.Home, epoch)
		change, err := a.cash.Announce(home)
		if err != nil {
			return err
		}
		out.Leases, out.Rows = append(out.Leases, *home), append(out.Rows, change)
	}
	r := &b.records
	r.Leases, r.Feed = append(r.Leases, out.Leases...), append(r.Feed, out.Rows...)
	r.Journals, r.changedClaims = append(r.Journals, out.Journals...), append(r.changedClaims, out.Claims...)
	if a.stored || a.cash.Terms != (buckets.Credit{}) { // an insert leaves the credit terms out
		r.changedBuckets = append(r.changedBuckets, a.cash.Bucket)
	}
	if !a.stored {
		r.Buckets = append(r.Buckets, a.cash.Bucket)
	}
	return nil
}

// changes lists the new customers, accounts and subscriptions for the observers.
func (r *Records) changes() []observe.Change {
	out := accounts.Created(r.Customers, r.Accounts, r.Subscriptions)
	for i := range out {
		out[i].Imported = true
	}
	return out
}

func (s *Service) openDebts(ctx context.Context, tx store.Tx, r *Records) error {
	if s.OpenDebts == nil || len(r.due) == 0 {
		return nil
	}
	return s.OpenDebts(ctx, tx, r.due)
}

// write stores the records with one statement for each table.
func (s *Service) write(ctx context.Context, tx store.Tx, r *Records) error {
	var writer string
	switch {
	case len(r.Subscriptions) > 0:
		writer = r.Subscriptions[0].ID
	case len(r.Accounts) > 0:
		writer = r.Accounts[0].ID
	default:
		return nil
	}
	people, cash := s.Accounts.Stores(tx), s.Accounts.Buckets(tx)
	for _, step := range []func() error{
		func() error { return s.insertCustomers(ctx, tx, r) },
		func() error { return people.InsertSubscriptions(ctx, r.Subscriptions) },
		func() error { return cash.InsertBuckets(ctx, r.Buckets) },
		func() error { return cash.SaveBuckets(ctx, r.changedBuckets) },
		func() error { return cash.SaveLeases(ctx, r.Leases) },
		func() error { return s.Payments(tx).Insert(ctx, r.Credits) },
		func() error { return s.Stores(tx).InsertClaims(ctx, r.Debts) },
		func() error { return cash.SaveClaims(ctx, r.changedClaims) },
		func() error { return s.Books.Post(ctx, tx, "import/"+writer, r.Journals) },
		func() error { return s.Accounts.Feed.Append(ctx, tx, r.Feed...) },
		func() error { return s.openDebts(ctx, tx, r) },
		func() error { return s.Accounts.Changes.Notify(ctx, tx, r.changes) },
	} {
		if err := step(); err != nil {
			return fmt.Errorf("import %d subscribers: %w", len(r.Subscriptions), err)
		}
	}
	return nil
}
