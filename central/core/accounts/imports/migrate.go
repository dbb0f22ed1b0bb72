package imports

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Migration is a batch of new accounts that continue those of another billing system. Unlike a row of an import, an
// account is taken whole or not at all, and needs no subscription.
type Migration struct {
	Region   string
	Currency money.Currency
	Accounts []MigratedAccount
}

// MigratedAccount is one account of a Migration.
type MigratedAccount struct {
	ID            string
	Customer      accounts.NewCustomer // created unless its id exists
	Balance       money.Amount
	Source        string     // the row that the balance comes from
	Due           []DebtPart // of a negative balance, oldest first; the rest is due at once
	Credit        buckets.Credit
	Subscriptions []MigratedSubscription
}

// MigratedSubscription is a subscription with the state that its old system left it in.
type MigratedSubscription struct {
	accounts.NewSubscription
	PaidUntil int64 // Unix seconds
	Barred    bool
}

// Refusal says why an account of a Migration is left out. Like a RowError, it repeats no value.
type Refusal struct {
	Account, Subscription  int // positions; Subscription is -1 for the account itself
	Field, Message, Remedy string
}

func (m *Migration) row(a *MigratedAccount, sub *MigratedSubscription) Row {
	return Row{Name: a.Customer.Name, Kind: string(a.Customer.Kind), CustomerID: a.Customer.ID, Region: m.Region, Currency: string(m.Currency),
		Login: sub.Login, Offering: sub.Offering, IPAddress: sub.Address, Channel: sub.Channel}
}

// PrepareMigrationTx checks a batch and builds the records of its good accounts. It only reads.
func (s *Service) PrepareMigrationTx(ctx context.Context, tx store.Tx, m Migration) (*Records, []Refusal, error) {
	b := s.newBatch(tx)
	home, err := b.region(ctx, m.Region)
	if err = errors.Join(err, home.refusal); err != nil {
		return nil, nil, err
	}
	var rows []Row
	for i := range m.Accounts {
		a := &m.Accounts[i]
		rows = append(rows, Row{CustomerID: a.Customer.ID})
		for k := range a.Subscriptions {
			rows = append(rows, m.row(a, &a.Subscriptions[k]))
		}
	}
	if err := b.load(ctx, rows); err != nil {
		return nil, nil, err
	}
	for _, row := range rows { // the old system has sold these add-ons already
		if o, err := b.offering(ctx, row.Offering); err != nil {
			return nil, nil, err
		} else if o != nil {
			o.DropRequirements()
		}
	}
	var all []Refusal
	for i := range m.Accounts {
		refused, err := b.checkMigrated(ctx, &m, i)
		if err == nil && len(refused) == 0 {
			err = b.acceptMigrated(&m, &m.Accounts[i])
		}
		if err != nil {
			return nil, nil, fmt.Errorf("migrate %s: %w", m.Accounts[i].Source, err)
		}
		all = append(all, refused...)
	}
	return &b.records, all, b.finish()
}

// WriteMigrationTx stores what PrepareMigrationTx has built in the same transaction.
func (s *Service) WriteMigrationTx(ctx context.Context, tx store.Tx, r *Records) error {
	return s.write(ctx, tx, r)
}

func (b *batch) checkMigrated(ctx context.Context, m *Migration, i int) (out []Refusal, err error) {
	in := &m.Accounts[i]
	if in.Balance > tariff.MaxPrice || in.Balance < -tariff.MaxPrice || in.Credit.Limit < 0 || in.Credit.Limit > int64(tariff.MaxPrice) {
		out = append(out, Refusal{i, -1, "balance", "the balance or the credit limit is out of range", "the limit is " + tariff.MaxPrice.String()})
	}
	customer, known := b.customers[in.Customer.ID]
	if !known {
		customer.Kind, customer.Segment = in.Customer.Kind, in.Customer.Segment
	}
	held := &account{Account: accounts.Account{Currency: m.Currency}}
	for k := range in.Subscriptions {
		var c fault.Collector
		sub := &in.Subscriptions[k]
		accounts.CheckSubscriber(&c, in.Customer, sub.NewSubscription)
		if _, taken := b.logins[sub.Login]; taken {
			c.Add(refusal("login", "the login is taken", "give the subscriber another login"))
		}
		c.Add(b.checkAlias(m.Region, sub.Login))
		if b.addresses[regionAddress{m.Region, sub.Address}] {
			c.Add(refusal("ip_address", "another subscription in the region has this address", "change one of the two"))
		}
		if err := b.checkOffering(ctx, &c, new(m.row(in, sub)), held, &customer); err != nil {
			return nil, err
		}
		held.add(&accounts.Subscription{Offering: sub.Offering})
		for _, f := range fault.List(c.Err()) {
			out = append(out, Refusal{i, k, f.Field, f.Message, f.Remedy})
		}
	}
	return out, nil
}

func (b *batch) acceptMigrated(m *Migration, in *MigratedAccount) error {
	a := b.openAccount(0, &Row{AccountID: in.ID, CustomerID: in.Customer.ID, Name: in.Customer.Name, Kind: string(in.Customer.Kind),
		Segment: in.Customer.Segment}, m.Currency)
	a.opening, a.source, a.due, a.book = in.Balance, in.Source, in.Due, in.Balance != 0
	b.changed = append(b.changed, a)
	for _, request := range in.Subscriptions {
		request.Account, request.Home = a.ID, m.Region
		sub, err := b.Accounts.BuildSubscription(request.NewSubscription, b.now)
		if err != nil {
			return err
		}
		sub.CutOver, sub.PaidUntil, sub.Barred = b.now/1_000_000, request.PaidUntil, request.Barred
		sub.FirstDay = request.FirstDay
		if err := b.subscribe(a, sub); err != nil {
			return err
		}
	}
	journals, _, err := a.cash.SetCredit(in.Credit, "opening-"+a.ID, b.now, "")
	b.records.Journals = append(b.records.Journals, journals...)
	return err
}

// LoginStore is a Store that can free logins.
type LoginStore interface {
	// ReleaseLogins renames the terminated subscriptions of accounts after their ids, and takes their fixed addresses.
	ReleaseLogins(ctx context.Context, accounts []string) error
}

// ReleaseLoginsTx frees the logins and addresses of the accounts' terminated subscriptions, so that a migration that
// was rolled back can be repeated. The region needs no update: it gives a login to the newest subscription.
func (s *Service) ReleaseLoginsTx(ctx context.Context, tx store.Tx, ids []string) error {
	st, ok := s.Stores(tx).(LoginStore)
	if !ok {
		return errors.New("this backend cannot release logins")
	}
	return st.ReleaseLogins(ctx, ids)
}
