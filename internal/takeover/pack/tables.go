// Package pack is the migration package: a ZIP of CSV files that describes one branch, whatever system it came from.
// Each type here is one file, and each csv tag is a column. docs/reference/package.md describes the format for users.
package pack

import (
	"time"

	"meridian/internal/pure/money"
)

// Origin says where a row came from. Every row type embeds it.
type Origin struct {
	File   string `csv:"-"` // set by the reader
	Line   int    `csv:"-"`
	Source string `csv:"source"` // the old system's table and key, such as bills:17; may be empty
}

// Branch is the one row of branch.csv.
type Branch struct {
	Origin
	Name        string    `csv:"name,required"`
	System      string    `csv:"system"`
	Currency    string    `csv:"currency,required"`
	Zone        string    `csv:"time_zone,required"`    // for times written without an offset
	ExtractedAt time.Time `csv:"extracted_at,required"` // balances are as of this time
	HistoryFrom time.Time `csv:"history_from"`          // zero when the history is complete
	NoMoney     bool      `csv:"no_money"`              // the source keeps no prices or balances
	IgnoreCase  bool      `csv:"logins_ignore_case"`
	// WholeReplies says that a subscription's reply has every attribute that the old server sends.
	WholeReplies bool `csv:"whole_replies"`
	// These settle how files from a spreadsheet are read, where their content does not.
	Encoding  string `csv:"encoding"`
	Decimal   string `csv:"decimal"`    // point or comma
	DateOrder string `csv:"date_order"` // dmy, mdy or ymd
}

// Customer is a row of customers.csv.
type Customer struct {
	Origin
	ID       string    `csv:"id,required"`
	Name     string    `csv:"name"`
	Company  bool      `csv:"company"`
	Phone    string    `csv:"phone"`
	Email    string    `csv:"email"`
	Address  string    `csv:"address"`
	Document string    `csv:"document"`
	TaxID    string    `csv:"tax_id"`
	Note     string    `csv:"note"`
	Since    time.Time `csv:"since"`

	Segment  string `csv:"segment" json:",omitempty"`
	Birthday string `csv:"birthday" json:",omitempty"` // month and day: 12-31
	Language string `csv:"language" json:",omitempty"` // such as ru; empty is the default

	Fields *map[string]string `csv:"-" json:",omitempty"` // the operator's own, from the columns fields.KEY
	// BadFields has the own fields that cannot be read. They do not make the row a bad one.
	BadFields *[]RowError `csv:"-" json:"-"`

	status string // in a mapped table: it applies to the customer's services
}

// Account is a row of accounts.csv: one balance.
type Account struct {
	Origin
	ID          string       `csv:"id,required"`
	Customer    string       `csv:"customer,required"`
	Number      string       `csv:"number"`          // the contract number that payers quote
	Balance     money.Amount `csv:"balance"`         // negative is debt, open invoices included
	Before      money.Amount `csv:"earlier_balance"` // the balance before the first row of history
	CreditLimit money.Amount `csv:"credit_limit"`
	Unlimited   bool         `csv:"unlimited_credit"`
	CreditUntil time.Time    `csv:"credit_until"` // zero is no end
	Postpaid    bool         `csv:"postpaid"`
	ClosedAt    time.Time    `csv:"closed_at"`
	Closed      bool         `csv:"closed"`
	Group       string       `csv:"group"` // a district or another label, to choose waves by

	BillingDay    int64  `csv:"billing_day" json:",omitempty"`    // of the month; 0 is the day on which its fees fall due
	DaysToPay     string `csv:"days_to_pay" json:",omitempty"`    // a whole number; empty is the term of its last invoice
	PayerAccounts string `csv:"payer_accounts" json:",omitempty"` // bank accounts that pay for it, separated by commas

	Currency string    `csv:"currency" json:",omitempty"` // if given, it must be the branch's
	DueDate  time.Time `csv:"due_date" json:",omitzero"`  // of debt that is on no open invoice

	CashbackPercent string `csv:"cashback_percent" json:",omitempty"` // of each payment, given as a bonus
}

// Plan is a row of plans.csv.
type Plan struct {
	Origin
	ID         string       `csv:"id,required"`
	Name       string       `csv:"name"`
	Price      money.Amount `csv:"price"`  // per period; with tax, unless NetPrice is set
	Period     string       `csv:"period"` // a count and a unit: 1 month, 30 days, 12 hours; empty is 1 month
	DownKbps   int64        `csv:"down_kbps"`
	UpKbps     int64        `csv:"up_kbps"`
	IncludedMB int64        `csv:"included_mb"`  // per period; 1 MB is 1 048 576 bytes
	PricePerMB money.Amount `csv:"price_per_mb"` // beyond IncludedMB, both directions
	// SpeedUnknown says that a speed applies which the reader cannot read. Such a plan cannot be grandfathered.
	SpeedUnknown bool  `csv:"speed_unknown"`
	Sessions     int64 `csv:"max_sessions"` // 0 is one

	Service  string `csv:"service" json:",omitempty"`    // the kind, such as tv; empty is internet
	AddOn    bool   `csv:"add_on" json:",omitempty"`     // it needs another service of the account, and follows it
	TaxRate  string `csv:"tax_rate" json:",omitempty"`   // per cent; empty is the default tax
	NetPrice bool   `csv:"net_price" json:",omitempty"`  // its prices and discounts are without tax
	Arrears  bool   `csv:"in_arrears" json:",omitempty"` // the fee is due at the end of its period
	Calendar bool   `csv:"calendar" json:",omitempty"`   // its periods begin on the 1st, whenever the customer pays

	Daily    bool   `csv:"daily" json:",omitempty"`     // the monthly price is taken in daily shares
	IntoDebt string `csv:"into_debt" json:",omitempty"` // DebtAlways, DebtOnce, or empty if a fee waits for money
	// WholeMonths says that a pause refunds nothing, and that the rest of the month in which it ends is free.
	WholeMonths bool `csv:"whole_months" json:",omitempty"`
}

// The values of a plan's IntoDebt. With both, service stops while the balance is below the account's credit.
const (
	DebtAlways = "yes"  // every fee is charged
	DebtOnce   = "once" // no fee is charged while service is stopped for debt
)

// NoSessionLimit is the max_sessions of a login that has no limit.
const NoSessionLimit = 1_000_000

// Subscription is a row of subscriptions.csv: one login. A further row of an account's login needs a MAC of its own.
type Subscription struct {
	Origin
	ID           string        `csv:"id,required"`
	Account      string        `csv:"account,required"`
	Plan         string        `csv:"plan"`
	Login        string        `csv:"login"` // an internet service needs one
	Password     string        `csv:"password,secret"`
	PasswordType string        `csv:"password_type"` // clear (or empty), or a type of package passhash
	Status       string        `csv:"status"`        // active (or empty), suspended (until its debt is paid), blocked, paused, closed
	Price        *money.Amount `csv:"price"`         // what this subscriber pays per period, where it is not the plan's price
	FreeUntil    time.Time     `csv:"free_until"`
	PaidUntil    time.Time     `csv:"paid_until"`
	Since        time.Time     `csv:"since"`
	StartsAt     time.Time     `csv:"starts_at"` // there is no service and no fee before it
	EndsAt       time.Time     `csv:"ends_at"`   // service ends then, whatever the balance
	DownKbps     int64         `csv:"down_kbps"` // 0 is the plan's
	UpKbps       int64         `csv:"up_kbps"`
	Address      string        `csv:"ip_address"`   // fixed
	MAC          string        `csv:"mac"`          // bound
	Sessions     int64         `csv:"max_sessions"` // 0 is the plan's
	Reply        string        `csv:"reply"`        // RADIUS attributes, each on a line as Name = value

	Arrears         bool         `csv:"in_arrears" json:",omitempty"` // whatever its plan says
	DiscountPercent string       `csv:"discount_percent" json:",omitempty"`
	DiscountAmount  money.Amount `csv:"discount_amount" json:",omitempty"` // per period, after the percentage
	DiscountUntil   time.Time    `csv:"discount_until" json:",omitzero"`   // zero is no end
	TermUntil       time.Time    `csv:"term_until" json:",omitzero"`       // the end of the minimum term
	TermFrom        time.Time    `csv:"term_from" json:",omitzero"`        // zero is Since
	ExitFee         money.Amount `csv:"exit_fee" json:",omitempty"`        // with tax
	ExitFeeDeclines bool         `csv:"exit_fee_declines" json:",omitempty"`
	PausedUntil     time.Time    `csv:"paused_until" json:",omitzero"` // zero is until staff resume it

	NextPlan   string    `csv:"next_plan" json:",omitempty"`   // that the customer has ordered
	NextPlanAt time.Time `csv:"next_plan_at" json:",omitzero"` // zero is the 1st after the extract

	Channel string `csv:"channel" json:",omitempty"` // of the sale, for offerings that require one

	IMSI   string `csv:"imsi" json:",omitempty"`
	MSISDN string `csv:"msisdn" json:",omitempty"`

	Fields *map[string]string `csv:"-" json:",omitempty"` // the operator's own, from the columns fields.KEY
	// BadFields has the own fields that cannot be read. They do not make the row a bad one.
	BadFields *[]RowError `csv:"-" json:"-"`
}

// PastState is a row of service_history.csv: a subscription's plan, price or status from a time on. An empty cell means
// that it has not changed.
type PastState struct {
	Origin
	Subscription string        `csv:"subscription,required"`
	Time         time.Time     `csv:"time,required"`
	Plan         string        `csv:"plan"`
	Price        *money.Amount `csv:"price"`  // where it is not the plan's present price
	Status       string        `csv:"status"` // as of a Subscription, but active is written out
}

// The answers of an Access row.
const (
	Accept = "accept"
	Reject = "reject"
)

// Access is a row of access.csv: how the old system would answer one login at extracted_at, given the right password.
// A login with several services has a row for each.
type Access struct {
	Origin
	Login        string    `csv:"login,required"`
	Answer       string    `csv:"answer,required"` // Accept or Reject
	Subscription string    `csv:"subscription"`    // empty for a login that the extract left out
	Reason       string    `csv:"reason"`          // the old system's cause
	DownKbps     int64     `csv:"down_kbps"`       // 0 if no speed is sent
	UpKbps       int64     `csv:"up_kbps"`
	SpeedUnknown bool      `csv:"speed_unknown"` // a speed applies that the reader cannot read
	Address      string    `csv:"ip_address"`
	EndsAt       time.Time `csv:"ends_at"` // when service would end with no further payment; zero is never
}

// NAS is a row of nas.csv.
type NAS struct {
	Origin
	Name    string `csv:"name"`
	Address string `csv:"address,required"` // an address or a network
	Secret  string `csv:"secret,secret"`
	Vendor  string `csv:"vendor"`
}

// Invoice is a row of invoices.csv. A negative total is a credit note.
type Invoice struct {
	Origin
	ID      string       `csv:"id,required"`
	Account string       `csv:"account,required"`
	Number  string       `csv:"number"`
	Date    time.Time    `csv:"date,required"`
	Due     time.Time    `csv:"due"`
	Total   money.Amount `csv:"total"`
	Open    money.Amount `csv:"open"` // still to pay
}

// Payment is a row of payments.csv. Balance = earlier balance + payments - charges.
type Payment struct {
	Origin
	ID        string       `csv:"id,required"`
	Account   string       `csv:"account"`
	Time      time.Time    `csv:"time,required"`
	Amount    money.Amount `csv:"amount"` // negative takes money away
	Method    string       `csv:"method"` // cash, bank, card, other; or no money received: bonus, adjustment, transfer
	Reference string       `csv:"reference"`
	PaidTo    string       `csv:"paid_to"` // the bank account that received it
	Employee  string       `csv:"employee"`
	Note      string       `csv:"note"`
}

// Charge is a row of charges.csv.
type Charge struct {
	Origin
	ID           string       `csv:"id,required"`
	Account      string       `csv:"account,required"`
	Subscription string       `csv:"subscription"`
	Time         time.Time    `csv:"time,required"`
	Amount       money.Amount `csv:"amount"` // positive takes money from the balance
	Kind         string       `csv:"kind"`   // fee, usage, other
	Employee     string       `csv:"employee"`
	Note         string       `csv:"note"`
}

// Session is a row of sessions.csv.
type Session struct {
	Origin
	ID        string    `csv:"id"`
	Login     string    `csv:"login,required"`
	Start     time.Time `csv:"start,required"`
	Stop      time.Time `csv:"stop"` // zero while online
	UpBytes   int64     `csv:"up_bytes"`
	DownBytes int64     `csv:"down_bytes"`
	NAS       string    `csv:"nas"`
	Address   string    `csv:"ip_address"`
	MAC       string    `csv:"mac"`
}

// BankAccount is a row of bank_accounts.csv: an account that belongs to the company.
type BankAccount struct {
	Origin
	Number string `csv:"number,required"`
}

// Problem is a row of problems.csv: a row of the old system that the extract could not carry over, or had to change.
type Problem struct {
	Origin
	What    string       `csv:"problem,required"`
	Account string       `csv:"account"`
	Amount  money.Amount `csv:"amount"`
	Carried bool         `csv:"carried_over"` // the row is in the package all the same

	ChangesBill bool `csv:"changes_bill"` // the account waits until staff waive the finding
}

// Row is any of the row types.
type Row interface {
	Branch | Customer | Account | Plan | Subscription | PastState | Access | NAS |
		Invoice | Payment | Charge | Session | Ticket | Equipment | BankAccount | Problem
}
