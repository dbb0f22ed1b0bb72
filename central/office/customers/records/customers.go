// Package records is the customer base: profiles, company structure, account numbers, search,
// lists, and the sealing, export and erasure of personal data. Its pages are in package pages.
//
// The core owns a customer's id, kind, name and segment. This package keeps the rest, and the
// columns customers.indexed_name, customers.sounded_name, accounts.number and accounts.payer.
package records

import (
	"context"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/customers/records/basesettings"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
)

// ErasedName replaces the name of a customer whose personal data was erased.
const ErasedName = "Erased customer"

// MergedName replaces the name of a record that was merged into another customer.
const MergedName = "Merged customer"

// Events of this package, beside those of the core. A change of details is a customer.changed whose
// data names the fields.
const (
	Erased       events.Kind = "customer.erased"
	PayerChanged events.Kind = "account.payer_changed" // data: payer
	Merged       events.Kind = "customer.merged"       // of the record that is closed; data: into
	Absorbed     events.Kind = "customer.absorbed"     // of the customer who stays; data: from
)

// Statuses of a subscription. The first that applies counts.
const (
	Terminated = "terminated"
	Barred     = "barred"
	Unpaid     = "unpaid"
	Active     = "active"
)

// Record is a customer's own data. Personal fields are masked, except in an Export.
type Record struct {
	ID        string    `json:"id"`
	Kind      string    `enum:"individual,company" json:"kind"`
	Name      string    `json:"name"               needs:"personal:read"`
	Segment   string    `json:"segment,omitempty"`
	CreatedAt time.Time `json:"created_at"`
	Parent    string    `doc:"The company or branch that this unit belongs to." json:"parent,omitempty"`
	Details
	Personal

	// Locked is true if this server's data key cannot open the personal fields, which are then absent.
	Locked bool `doc:"This server lacks the data key, so the personal fields are absent." json:"personal_locked,omitempty"`

	MergedInto string `doc:"The customer who has all that belonged to this record." json:"merged_into,omitempty"`
}

// Details are the fields of a profile that are stored in clear text.
type Details struct {
	Unit        string     `doc:"What a customer with a parent is: branch or department." json:"unit,omitempty"`
	Language    string     `json:"language,omitempty"`
	CreditClass string     `json:"credit_class,omitempty"`
	Tags        []string   `json:"tags,omitempty"`
	Consents    []Consent  `json:"consents,omitempty"`
	ErasedAt    *time.Time `json:"erased_at,omitempty"`

	Own map[string]string `doc:"The operator's own fields, by key." json:"fields,omitempty"`
}

// Consent is a customer's latest decision on one use of their data.
type Consent struct {
	Purpose string    `json:"purpose"`
	Given   bool      `json:"given"`
	At      time.Time `json:"at"`
	By      string    `doc:"The staff user who recorded it." json:"by"`
}

// Purposes lists what a customer can consent to.
func Purposes() []string {
	return []string{"marketing_email", "marketing_sms", "marketing_calls", "data_sharing"}
}

// Personal is the data that is sealed with the customer's key.
type Personal struct {
	Phones    []string  `json:"phones,omitempty"     needs:"personal:read"`
	Emails    []string  `json:"emails,omitempty"     needs:"personal:read"`
	Addresses []Address `json:"addresses,omitempty"  needs:"personal:read"`
	Document  *Document `json:"document,omitempty"   needs:"personal:read"`
	TaxNumber string    `json:"tax_number,omitempty" needs:"personal:read"`

	TaxBranchCode string `doc:"The Russian KPP." json:"tax_branch_code,omitempty" needs:"personal:read"`

	OwnPersonal map[string]string `doc:"The operator's own personal fields." json:"personal_fields,omitempty" needs:"personal:read"`
}

// Address is a postal address.
type Address struct {
	Kind     string `doc:"home (the default), billing, service or legal." json:"kind,omitempty"`
	Street   string `doc:"Street, house and flat."                        json:"street,omitempty"`
	City     string `json:"city,omitempty"`
	Postcode string `json:"postcode,omitempty"`
	Country  string `json:"country,omitempty"`
}

// AddressKinds lists the values of Address.Kind.
func AddressKinds() []string { return []string{"home", "billing", "service", "legal"} }

// Document is an identity document.
type Document struct {
	Kind      string `doc:"passport (the default), id_card, residence_permit, driving_licence or other." json:"kind,omitempty"`
	Number    string `json:"number,omitempty"`
	IssuedBy  string `json:"issued_by,omitempty"`
	IssuedOn  string `doc:"A date such as 2027-01-31."                                                   json:"issued_on,omitempty"`
	ExpiresOn string `doc:"A date such as 2027-01-31."                                                   json:"expires_on,omitempty"`
}

// DocumentKinds lists the values of Document.Kind.
func DocumentKinds() []string {
	return []string{"passport", "id_card", "residence_permit", "driving_licence", "other"}
}

// Empty reports whether no personal field is set.
func (p *Personal) Empty() bool {
	return len(p.Phones)+len(p.Emails)+len(p.Addresses)+len(p.OwnPersonal) == 0 &&
		p.Document == nil && p.TaxNumber == "" && p.TaxBranchCode == ""
}

// Customer is the response of GET /v1/customers/{id}. A user who is limited to regions gets only
// the accounts and subscriptions there.
type Customer struct {
	Record
	ParentName    string         `json:"parent_name,omitempty" needs:"personal:read"`
	Accounts      []Account      `json:"accounts"              nullable:"false"`
	Subscriptions []Subscription `json:"subscriptions"         nullable:"false"`
}

// Account is an account with its number and balance.
type Account struct {
	ID           string     `json:"id"`
	Customer     string     `json:"customer"`
	Currency     string     `json:"currency"`
	OverdueSince *time.Time `json:"overdue_since,omitempty" needs:"money:read"`
	CustomerName string     `json:"customer_name,omitempty" needs:"personal:read"`
	Balance      string     `doc:"Money less debt. It does not include credit." json:"balance,omitempty" needs:"money:read"`
	Postpaid     bool       `json:"postpaid,omitempty"`
	CreditLimit  string     `doc:"Of a postpaid account." json:"credit_limit,omitempty" needs:"money:read"`
	Available    string     `doc:"The balance plus the limit, a promised payment and uncounted fees, or zero." json:"available,omitempty" needs:"money:read"`
	Number       string     `doc:"The number for payment slips. Its last digit is a Luhn check digit." json:"number,omitempty"`
	Region       string     `doc:"The home region. Empty without a subscription."                      json:"region,omitempty"`
	Payer        string     `doc:"The customer who pays: the owner, or a unit above it."               json:"payer"`
	CreatedAt    time.Time  `json:"created_at"`
}

// Subscription is a service of a customer.
type Subscription struct {
	ID         string     `json:"id"`
	Account    string     `json:"account"`
	Home       string     `json:"home"`
	Login      string     `json:"login" needs:"personal:read"`
	Offering   string     `json:"offering"`
	Barred     bool       `json:"barred"`
	Terminated bool       `json:"terminated"`
	ClosedAt   *time.Time `json:"closed_at,omitempty"`
	MovingTo   string     `json:"moving_to,omitempty"`
	Address    string     `doc:"The fixed IP address." json:"address,omitempty" needs:"personal:read"`
	Since      *time.Time `json:"since,omitempty"`
	Birthday   string     `json:"birthday,omitempty" needs:"personal:read"`
	ReferredBy string     `json:"referred_by,omitempty"`

	CustomerName  string    `json:"customer_name" needs:"personal:read"`
	Customer      string    `json:"customer"`
	AccountNumber string    `json:"account_number,omitempty"`
	Status        string    `enum:"active,unpaid,barred,terminated" json:"status"`
	State         string    `doc:"Unlike status, it knows pauses and suspensions for debt." enum:"active,unpaid,suspended,paused,barred,terminated" json:"state"`
	CreatedAt     time.Time `json:"created_at"`

	// These are pointers, so that a Subscription stays comparable.
	Own         *map[string]string `db:"-" doc:"The operator's own fields, by key." json:"fields,omitempty"`
	OwnPersonal *map[string]string `db:"-" doc:"The personal ones, masked." json:"personal_fields,omitempty" needs:"personal:read"`
}

// Service is the customer base.
type Service struct {
	env      *feature.Env
	holders  []Holder
	onAccess []func(context.Context, store.Tx, AccessChange) error

	lastErasure atomic.Int64 // when this server last began one, in Unix microseconds
}

// Register adds the routes, and the upkeep of search terms and account numbers.
func Register(env *feature.Env) *Service {
	s := &Service{env: env, holders: []Holder{
		{Name: "history", Export: exportHistory, Merge: events.Move}, {Name: "sessions", Export: exportSessions, Own: exportSessions},
		{Name: "ip_addresses", Export: exportAddresses, Own: exportAddresses, Erase: eraseAddresses},
	}}
	s.Hold(Holder{Name: "customers", Unlinked: s.similarCustomers})
	env.Jobs.Register(jobs.Kind{Name: BalancesJob, Run: compareAllBalances, Irrevocable: true})
	env.Jobs.Register(jobs.Kind{Name: responsesJob, Run: s.forgetResponses, Irrevocable: true, AnyOrder: true})
	env.Jobs.Register(jobs.Kind{Name: basesettings.LabelsJob, Run: jobs.Steps(s.relabel), Irrevocable: true})
	s.recordRoutes()
	s.companyRoutes()
	s.privacyRoutes()
	s.listRoutes()
	s.registerOwnFields()
	env.Core.Accounts.Changes.Subscribe(s.observe)
	if env.Core.Imports != nil {
		env.Core.Imports.Base = importBase{s}
	}
	if env.DataKey.Err() == nil {
		loop.Start(env, loop.Loop{Name: "index addresses", RealTime: true, Every: time.Second, Step: loop.Drain(s.indexPending),
			When: feature.Probe{Due: []string{`SELECT 1 FROM customer_profiles WHERE NOT addresses_indexed`}}})
	}
	env.Run(s.keepErasures)
	return s
}

// instant converts Unix microseconds. The core writes 0 for no time.
func instant(us int64) *time.Time {
	if us == 0 {
		return nil
	}
	return new(time.UnixMicro(us).UTC())
}
