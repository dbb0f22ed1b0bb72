// Package status holds the overview of a customer, as the API returns it: whether each service works and why not,
// with balances and allowances.
package status

import (
	"cmp"
	"slices"
	"time"

	"meridian/central/office/customers/offerings/minterm"
)

// Overview is the response of GET /v1/customers/{id}/overview.
type Overview struct {
	ID    string    `json:"id"`
	Name  string    `json:"name,omitempty" needs:"personal:read"`
	Kind  string    `enum:"individual,company" json:"kind"`
	Since time.Time `json:"since"`

	Phone      string `doc:"The first phone number, masked." json:"phone,omitempty" needs:"personal:read"`
	Parent     string `doc:"The company or branch above this unit." json:"parent,omitempty"`
	ParentName string `json:"parent_name,omitempty" needs:"personal:read"`
	Erased     bool   `json:"erased,omitempty"`

	AccountCount int `json:"account_count"`
	InService    int `doc:"How many of the matching services are not terminated." json:"in_service"`
	Stopped      int `doc:"How many of those are barred or unpaid, by the centre's records." json:"stopped"`

	Accounts []Account `doc:"The first 100. Balances are given for those of the listed services, and for the first few others." json:"accounts" nullable:"false"`
	Services []Service `doc:"One page: stopped services first, terminated ones last." json:"services" nullable:"false"`
	Total    int       `doc:"How many services match, on all pages." json:"total"`
	Next     string    `doc:"The value of after for the next page of services." json:"next"`
}

// Account is an account with its balance.
type Account struct {
	ID       string `json:"id"`
	Number   string `json:"number,omitempty"`
	Currency string `json:"currency"`
	Region   string `json:"region,omitempty"`

	ImportedFrom string `doc:"The acquired branch that the account came from." json:"imported_from,omitempty"`

	Balance string    `json:"balance,omitempty" needs:"money:read"`
	ToPay   string    `doc:"The payment that starts the listed unpaid services." json:"to_pay,omitempty" needs:"money:read"`
	Debt    string    `doc:"What a payment clears first, such as a reversed payment." json:"debt,omitempty" needs:"money:read"`
	Live    bool      `doc:"The balance includes what the region has charged up to this moment." json:"live"`
	AsOf    time.Time `doc:"When the region was last heard, if the balance is not live." json:"as_of,omitzero"`

	ToRestore string `doc:"The payment that restores the listed services that are suspended for debt, and starts the unpaid ones." json:"to_restore,omitempty" needs:"money:read"`

	Postpaid    bool   `json:"postpaid,omitempty"`
	CreditLimit string `doc:"Of a postpaid account." json:"credit_limit,omitempty" needs:"money:read"`
	Promised    string `doc:"A running promised payment." json:"promised,omitempty" needs:"money:read"`
	Available   string `doc:"The balance plus the limit, the promised payment and uncounted fees, or zero." json:"available,omitempty" needs:"money:read"`
}

// States of a service.
const (
	Online     = "online"     // a session is open
	Ready      = "ready"      // a login would be accepted
	Limited    = "limited"    // it works at a lower speed or in a walled garden
	Failing    = "failing"    // a login would be accepted, but the latest attempts were refused
	Blocked    = "blocked"    // a login would be refused
	Pending    = "pending"    // the region does not have the subscription yet
	Terminated = "terminated" // it has ended
	Unchecked  = "unchecked"  // the region did not respond, and the centre knows of no problem
)

// PaymentInTransit is the cause of a Pending service for which the region has not received a payment yet.
const PaymentInTransit = "payment_in_transit"

// InSuspense is the cause of a Blocked service whose money an ended epoch of its region has.
const InSuspense = "in_suspense"

// Service is a subscription and whether it works.
type Service struct {
	ID      string `json:"id"`
	Account string `json:"account"`
	Region  string `json:"region"`
	Login   string `json:"login,omitempty" needs:"personal:read"`
	Plan    Plan   `json:"plan"`
	Barred  bool   `json:"barred"`

	State string `enum:"online,ready,limited,failing,blocked,pending,terminated,unchecked" json:"state"`
	Cause string `doc:"Why it is blocked or limited: barred, paused, suspended, over_limit, unpaid, no_money, allowance_used, overdue, plan_rule, moving, no_offering or region_unhealthy. When failing, the reason of the last refusal, such as password. When pending, it may be payment_in_transit." json:"cause,omitempty"`

	WaitsFor string `doc:"Of a suspended add-on: the subscription that it requires. The cause is then that one's." json:"waits_for,omitempty"`

	BarReason string    `json:"bar_reason,omitempty" needs:"personal:read"`
	ToPay     string    `doc:"The payment that starts an unpaid service." json:"to_pay,omitempty" needs:"money:read"`
	PaidUntil time.Time `json:"paid_until,omitzero"`
	NextFeeAt time.Time `json:"next_fee_at,omitzero"`
	NextFee   string    `json:"next_fee,omitempty" needs:"money:read"`
	DownBps   int64     `doc:"The download speed while the service is limited." json:"down_bps,omitempty"`

	LaterFees  []FeeRun    `doc:"The fees after the next one, with their discounts, for about a year. Absent if the plan has no promotions." json:"later_fees,omitempty" needs:"money:read"`
	Promotions []Promotion `doc:"The promotions that reduce the present or the next fee." json:"promotions,omitempty"`

	ScheduledFees []FeeRun `doc:"Set if an order, a pause or a new version lies ahead: every charge and refund of the next year, one by one." json:"scheduled_fees,omitempty" needs:"money:read"`

	Live        bool        `doc:"The region has responded just now. Otherwise the centre's records are shown." json:"live"`
	AsOf        time.Time   `doc:"When the region was last heard, if it did not respond." json:"as_of,omitzero"`
	OnlineSince time.Time   `doc:"The start of the oldest open session." json:"online_since,omitzero"`
	Allowances  []Allowance `json:"allowances,omitempty"`
	Sessions    []Session   `json:"sessions,omitempty" needs:"sessions:read"`
	Refusals    []Refusal   `doc:"The last refused logins, newest first." json:"refusals,omitempty"`
	Orders      []Order     `doc:"Orders that wait for the region." json:"orders,omitempty"`
	Pauses      []Pause     `doc:"Pauses that are running or scheduled." json:"pauses,omitempty"`
}

// FeeRun is a number of renewals in a row that cost the same.
type FeeRun struct {
	From   time.Time `doc:"When the first is due." json:"from"`
	Count  int       `json:"count"`
	Amount string    `json:"amount"`
}

// Promotion is a running discount on fees.
type Promotion struct {
	Name  string    `json:"name"`
	Until time.Time `doc:"The end of the last discounted period, if fees are paid on time. Absent if it has no end." json:"until,omitzero"`

	LastDay string `doc:"The last day of that period, in the plan's time zone. Pages and invoices print it." json:"last_day,omitempty"`

	Price    string `doc:"The fees of a whole period with the discount. Absent if none is still to come." json:"price,omitempty" needs:"money:read"`
	After    string `doc:"The fees of the first period after it." json:"after,omitempty" needs:"money:read"`
	Currency string `json:"currency,omitempty"`

	Term minterm.MinimumTerm `doc:"Of an offer: it replaces the plan's term." json:"term,omitzero"`
}

// Pause is a pause of a service in brief.
type Pause struct {
	ID      string `json:"id"`
	Cause   string `enum:"holiday,debt" json:"cause"`
	From    string `format:"date" json:"from"`
	Until   string `doc:"The day on which service resumes." format:"date" json:"until,omitempty"`
	Running bool   `json:"running"`
}

// Plan is an offering in brief.
type Plan struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	Currency string `json:"currency"`
	Fees     []Fee  `doc:"List prices, summed by period." json:"fees,omitempty" needs:"money:read"`
	Metered  bool   `doc:"Usage is charged too." json:"metered"`
	DownBps  int64  `json:"down_bps,omitempty"`

	Burstable bool `doc:"The 95th percentile above a committed rate is charged." json:"burstable,omitempty"`

	RenewsEarly bool `doc:"When its included volume is used, the next period can begin at once." json:"renews_early,omitempty"`

	Parts []BundlePart `doc:"Of a bundle." json:"parts,omitempty"`

	NeedsUsageMoney bool `doc:"It has no allowance, so a login needs money beside the fee." json:"needs_usage_money"`

	Promotions []Promotion `doc:"In a list of offers: what this customer would get without a code." json:"promotions,omitempty"`

	Term minterm.MinimumTerm `doc:"That a sale begins." json:"term,omitzero"`
}

// Fee is a recurring price.
type Fee struct {
	Amount string `json:"amount"`
	Unit   string `doc:"The unit of the period, such as day or month." json:"unit"`
	Count  int    `json:"count"`
	Daily  bool   `doc:"The amount is taken in daily shares." json:"daily,omitempty"`
}

// Allowance is what is left of an included volume, time or count.
type Allowance struct {
	Name  string    `json:"name,omitempty"`
	Unit  string    `json:"unit"`
	Left  int64     `json:"left"`
	Size  int64     `doc:"For the whole period. Known only from the region." json:"size,omitempty"`
	Until time.Time `json:"until,omitzero"`
}

// Session is an open session.
type Session struct {
	NAS      string    `json:"nas"`
	Since    time.Time `json:"since"`
	Address  string    `json:"address,omitempty" needs:"personal:read"`
	MAC      string    `json:"mac,omitempty" needs:"personal:read"`
	Download uint64    `json:"download_bytes"`
	Upload   uint64    `json:"upload_bytes"`
}

// Refusal is a login that was refused one or more times.
type Refusal struct {
	At      time.Time `json:"at"`
	Count   uint64    `json:"count"`
	NAS     string    `json:"nas,omitempty"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
}

// Order is an order that its region has not executed yet.
type Order struct {
	ID       string    `json:"id"`
	Action   string    `json:"action"`
	PlacedAt time.Time `json:"placed_at"`
}

// Account finds an account by id. It returns the zero value if the overview does not list it.
func (o *Overview) Account(id string) Account {
	if i := slices.IndexFunc(o.Accounts, func(a Account) bool { return a.ID == id }); i >= 0 {
		return o.Accounts[i]
	}
	return Account{}
}

// Active lists the services that are not terminated.
func (o *Overview) Active() []Service {
	return slices.DeleteFunc(slices.Clone(o.Services), func(s Service) bool { return s.State == Terminated })
}

// Label is the account's number, or its id until it has one.
func (a Account) Label() string {
	if a.Number != "" {
		return a.Number
	}
	return a.ID
}

// Troubled reports whether the customer would notice a problem with the service.
func (s Service) Troubled() bool {
	return s.State == Blocked || s.State == Failing || s.State == Limited || s.State == Pending
}

// TermOf returns the minimum term of a plan that is sold with promotions.
func TermOf(plan minterm.MinimumTerm, promotions []Promotion) minterm.MinimumTerm {
	for _, p := range promotions {
		plan = cmp.Or(p.Term, plan)
	}
	return plan
}

// EndingDiscount is a promotion or a personal discount that ends with a plan change.
type EndingDiscount struct {
	Name   string `json:"name"`
	Amount string `doc:"What it would have taken off the fees of the following year." json:"amount"`
}
