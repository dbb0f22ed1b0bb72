package accounts

import (
	"context"
	"fmt"
	"slices"

	"meridian/internal/pure/money"
)

// CustomerKind says who a customer is.
type CustomerKind string

// Kinds of customers.
const (
	Individual CustomerKind = "individual"
	Company    CustomerKind = "company"
)

// Customer is a person or a company.
type Customer struct {
	ID        string
	Kind      CustomerKind
	Name      string
	Segment   string // by which offerings are sold, "" = none
	CreatedAt int64  // Unix microseconds
}

// Account is what a customer pays from, in one currency.
type Account struct {
	ID        string
	Customer  string
	Currency  money.Currency
	CreatedAt int64

	OverdueSince int64 // when its oldest unpaid invoice was due, Unix seconds; 0 = all are paid
}

// Subscription is a contract for an offering, served by its home region.
// Offering, Barred and Terminated follow what the home has reported.
type Subscription struct {
	ID         string
	Account    string
	Home       string
	Login      string
	Password   []byte // sealed with the home's key, as NTHash; the feed's vocabulary says how
	NTHash     []byte // of the password; none: the subscription cannot use MS-CHAPv2
	Offering   string
	Barred     bool
	Terminated bool
	Version    uint64 // of its feed row
	CreatedAt  int64
	ClosedAt   int64  // when its home closed and forgot it, region time in Unix microseconds; 0 = not
	MovingTo   string // region that becomes its home once the present one has released it, "" = none
	Address    string // fixed IPv4 address, unique in the home among those that are not closed; "" = of a pool
	Since      int64  // from when the customer's tenure counts, Unix seconds; 0 = from the activation
	Birthday   string // of the customer, month and day: 12-31; "" = not known
	ReferredBy string // account of who brought the customer, "" = nobody

	OverdueSince int64 // the account's
	SpeedCap     int64 // bits per second, 0 = none: see SetSpeedCapTx

	CutOver   int64 // when it was migrated from another billing system, Unix seconds; 0 = it was not
	PaidUntil int64 // the end of what that system had charged, Unix seconds

	Promotion string // that was sold with Offering, "" = none: see tariff.Offer

	FirstDay int64 // see NewSubscription
}

// NAS is a device that a region serves. Its secret is sealed with the region's
// key, associated data "nas/<id>".
type NAS struct {
	ID      string
	Region  string
	Address string
	Vendor  string
	Secret  []byte
	CoA     string
	Service string // that it gives, "" = the main one of each subscription
	Calls   string // of its sessions that name a number, "" = it gives no calls beside
	Version uint64
	Removed bool // it is not in the registry any more; region and version are what is left of it
}

// Store keeps customers, accounts, subscriptions and the NAS registry. Inserts
// take all rows or fail with store.ErrExists.
type Store interface {
	InsertCustomers(ctx context.Context, customers []Customer) error
	// SaveCustomer writes name and segment.
	SaveCustomer(ctx context.Context, c Customer) error
	InsertAccounts(ctx context.Context, accounts []Account) error
	InsertSubscriptions(ctx context.Context, subscriptions []Subscription) error
	InsertNAS(ctx context.Context, nas []NAS) error
	// RegisteredNAS returns the NAS, if there is one.
	RegisteredNAS(ctx context.Context, id string) ([]NAS, error)
	// ListNAS lists the NAS of a region, "" = of all, after one of them by id, at most limit.
	ListNAS(ctx context.Context, region, after string, limit int) ([]NAS, error)
	// GivenServices lists which services the NAS of each region give, each once, in order.
	GivenServices(ctx context.Context) ([]Given, error)
	// SaveNAS writes a NAS anew; store.ErrExists when another of its region has the address.
	SaveNAS(ctx context.Context, n NAS) error
	// RemoveNAS forgets a NAS but for its region and version.
	RemoveNAS(ctx context.Context, n NAS) error
	// RemovedNAS returns what is left of the NAS that was removed last with this id, if any was.
	RemovedNAS(ctx context.Context, id string) ([]NAS, error)
	// Customers, Accounts and Subscriptions return the rows that exist, by id.
	Customers(ctx context.Context, ids []string) ([]Customer, error)
	Accounts(ctx context.Context, ids []string) ([]Account, error)
	Subscriptions(ctx context.Context, ids []string) ([]Subscription, error)
	// AccountsOf lists the accounts of customers by id.
	AccountsOf(ctx context.Context, customers []string) ([]Account, error)
	// LoginsTaken returns those of the logins that have a subscription, sorted.
	LoginsTaken(ctx context.Context, logins []string) ([]string, error)
	// AddressesTaken returns those of the addresses that a subscription at home in a region has
	// which is not closed, sorted.
	AddressesTaken(ctx context.Context, home string, addresses []string) ([]string, error)
	// SaveAddress writes address and version.
	SaveAddress(ctx context.Context, s Subscription) error
	// SaveBirthday writes birthday and version.
	SaveBirthday(ctx context.Context, s Subscription) error
	// SubscriptionsOf lists an account's subscriptions by id.
	SubscriptionsOf(ctx context.Context, account string) ([]Subscription, error)
	// SubscriptionsOfAll lists the subscriptions of several accounts by id.
	SubscriptionsOfAll(ctx context.Context, accounts []string) ([]Subscription, error)
	// SubscriptionsAt lists a home's subscriptions after one of them by id, at most
	// limit.
	SubscriptionsAt(ctx context.Context, home, after string, limit int) ([]Subscription, error)
	// SealingKeys lists the ids of the keys that have sealed something for a region, ascending.
	SealingKeys(ctx context.Context, region string) ([]uint32, error)
	// SubscriptionsSealedBefore lists subscriptions at home in a region that an older key than this
	// one has sealed, at most limit; none that moves.
	SubscriptionsSealedBefore(ctx context.Context, region string, key uint32, limit int) ([]Subscription, error)
	// NASSealedBefore lists a region's NAS that such a key has sealed, by id, at most limit.
	NASSealedBefore(ctx context.Context, region string, key uint32, limit int) ([]NAS, error)
	// SavePassword writes password, NT hash and version.
	SavePassword(ctx context.Context, s Subscription) error
	// SaveHomes writes home, password, NT hash, address, moving_to and version.
	SaveHomes(ctx context.Context, subscriptions []Subscription) error
	// SaveState writes offering, promotion, barred, terminated, version, closed_at and moving_to.
	SaveState(ctx context.Context, subscriptions []Subscription) error
	// SaveOverdue writes overdue_since of an account and, with their versions, of
	// subscriptions.
	SaveOverdue(ctx context.Context, a Account, subscriptions []Subscription) error
}

// Served lists the subscriptions of an account that are not closed, by id.
func Served(ctx context.Context, st Store, account string) ([]Subscription, error) {
	all, err := st.SubscriptionsOf(ctx, account)
	if err != nil {
		return nil, fmt.Errorf("list the subscriptions of account %s: %w", account, err)
	}
	return slices.DeleteFunc(all, func(s Subscription) bool { return s.ClosedAt != 0 }), nil
}
