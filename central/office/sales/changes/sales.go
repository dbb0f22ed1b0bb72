// Package changes guides an order through the steps of its process: new connection, plan change, relocation,
// termination or repair. See docs/office/orders.md. Its pages are in package pages.
//
// The steps before activation only collect data and reserve things, so they can be repeated or undone. Activation
// is the one step that changes a service or charges money. It happens at once, or on a date (schedule.go). A change that
// needs no further step goes straight to it (changes.go).
//
// The package is also the door through which other features change a service (door.go). Every route passes rules.go.
package changes

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/core/orders"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	restorehold "meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/sales/contracts"
	"meridian/central/office/sales/dealers"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/leads"
	"meridian/central/office/sales/screening"
	"meridian/central/office/sales/termination"
	"meridian/central/office/support/notify"
	"meridian/central/office/support/tickets"
	"meridian/internal/pure/money"
)

// States of an order.
const (
	Open      = "open"
	Waiting   = "waiting" // activation was sent, and the region or a partner's platform has not confirmed it
	Done      = "done"
	Cancelled = "cancelled"
)

// Events. Their data: sales_order, number, process, region, offering.
const (
	EventCreated     events.Kind = "sales_order.created"
	EventProvisioned events.Kind = "sales_order.provisioned"
	EventActivated   events.Kind = "sales_order.activated"
	EventSentBack    events.Kind = "sales_order.sent_back"
	EventCancelled   events.Kind = "sales_order.cancelled"
)

// Order is an order's position in its process. It holds no personal data, so writes respond with it.
type Order struct {
	ID           string     `json:"id"`
	Number       int64      `json:"number"`
	Version      int64      `doc:"Rises with every change." json:"version"`
	Process      Process    `enum:"new_connection,plan_change,relocation,termination,repair" json:"process"`
	Steps        []Step     `doc:"The steps that were switched on when the order began." json:"steps"`
	State        string     `enum:"open,waiting,done,cancelled" json:"state"`
	Step         Step       `doc:"The current step, or the last one reached." json:"step"`
	Owner        string     `doc:"The role that owns the current step." json:"owner,omitempty"`
	Assignee     string     `doc:"A staff user's login." json:"assignee,omitempty"`
	Customer     string     `json:"customer"`
	Account      string     `json:"account,omitempty"`
	Subscription string     `doc:"A new connection has none before activation." json:"subscription,omitempty"`
	Region       string     `doc:"Of a relocation: the new region." json:"region"`
	Lead         string     `json:"lead,omitempty"`
	Offering     string     `json:"offering,omitempty"`
	CreatedAt    time.Time  `json:"created_at"`
	DueAt        time.Time  `doc:"When the current step is due." json:"due_at"`
	ScheduledAt  *time.Time `doc:"When the confirmed order will be carried out. It stays open until then." json:"scheduled_at,omitempty"`
	ActivatedAt  *time.Time `json:"activated_at,omitempty"`
	ClosedAt     *time.Time `json:"closed_at,omitempty"`
	Ticket       string     `doc:"Of a repair." json:"ticket,omitempty"`

	Cause   orders.Cause `doc:"Why it was placed, if that is known." enum:"customer,operator,takeover,collections" json:"cause,omitempty"`
	Problem string       `doc:"Why a plan change that the provider has decided was cancelled on its date." json:"problem,omitempty"`
}

// Reversible reports whether the order can still be sent back or cancelled.
func (o *Order) Reversible() bool { return o.State == Open && o.ActivatedAt == nil }

// Passed lists the steps before the current one.
func (o *Order) Passed() []Step { return o.Steps[:slices.Index(o.Steps, o.Step)] }

// Data is what the steps have collected. It is sealed with the customer's key.
type Data struct {
	Address     Address    `doc:"The street is masked, except in a running order for users with sales:write." json:"address,omitzero" needs:"personal:read"`
	Code        string     `doc:"A dealer's or referrer's code." json:"code,omitempty"`
	PromoCode   string     `json:"promo_code,omitempty"`
	Reason      string     `doc:"Of a termination." json:"reason,omitempty"`
	Note        string     `json:"note,omitempty" needs:"personal:read"`
	FromRegion  string     `doc:"The region that a relocation leaves." json:"from_region,omitempty"`
	Contract    string     `json:"contract,omitempty"`
	Language    string     `doc:"Of the contract." json:"language,omitempty"`
	TermMonths  int        `json:"term_months,omitempty"`
	ExitFee     string     `doc:"For leaving within the term, with tax." json:"exit_fee,omitempty" needs:"money:read"`
	Date        string     `doc:"The date that was asked for." json:"date,omitempty"`
	Channel     string     `doc:"The sales channel, if it is not office." json:"channel,omitempty"`
	Replaces    string     `doc:"Of a change that the provider has decided: the plan that is retired." json:"replaces,omitempty"`
	Appointment time.Time  `json:"appointment,omitzero"`
	Installer   string     `json:"installer,omitempty"`
	Login       string     `json:"login,omitempty" needs:"personal:read"`
	Password    string     `doc:"Deleted when the order closes." json:"password,omitempty" needs:"personal:read,services:write,sales:write"`
	IPAddress   string     `json:"ip_address,omitempty" needs:"personal:read"`
	CommandNote string     `doc:"The reason that the command carries." json:"command_note,omitempty"`
	Command     string     `doc:"The id under /v1/orders of the plan change or move." json:"command,omitempty"`
	Termination string     `json:"termination,omitempty"`
	Log         []LogEntry `doc:"The last 200 changes, oldest first." json:"log,omitempty"`

	Promotion string    `doc:"The id of the promotion that was sold." json:"promotion,omitempty"`
	Offered   bool      `doc:"The plan or the promotion sets the term and its fee." json:"term_offered,omitempty"`
	Declining bool      `doc:"That fee falls with each completed month." json:"declining,omitempty"`
	TermFrom  time.Time `doc:"The start of a term that began before the activation." json:"term_from,omitzero"`
	TermUntil time.Time `doc:"The end of a term that was agreed in another billing system." json:"term_until,omitzero"`
	FeePassed bool      `doc:"The term and its fee were taken over from the previous holder." json:"term_taken_over,omitempty"`
	Phone     string    `doc:"For the visit. It is masked like the street." json:"phone,omitempty" needs:"personal:read"`
}

// Address is where a service is delivered.
type Address struct {
	Street   string `doc:"Street, house and flat." json:"street,omitempty" maxLength:"200"`
	City     string `json:"city,omitempty" maxLength:"200"`
	Postcode string `json:"postcode,omitempty" maxLength:"40"`
}

// String puts the address on one line.
func (a Address) String() string {
	return strings.Join(slices.DeleteFunc([]string{a.Street, a.City, a.Postcode}, func(s string) bool { return s == "" }), ", ")
}

// LogEntry is one change of an order.
type LogEntry struct {
	At     time.Time `json:"at"`
	By     string    `doc:"Absent when the system acted." json:"by,omitempty"`
	Action string    `enum:"passed,saved,sent,refused,assigned,sent_back,cancelled,scheduled,failed" json:"action"`
	Step   Step      `json:"step"`
	Note   string    `doc:"The reason, or the new assignee." json:"note,omitempty" needs:"personal:read"`
}

// Actions in an order's log.
const (
	LogPassed    = "passed"
	LogSaved     = "saved"
	LogSent      = "sent"
	LogRefused   = "refused"
	LogAssigned  = "assigned"
	LogSentBack  = "sent_back"
	LogCancelled = "cancelled"
	LogScheduled = "scheduled"
	LogFailed    = "failed" // it could not be carried out on its date
)

// record is an order with its data and the present settings of its process.
type record struct {
	Order
	Data
	settings  Settings
	notBefore int64 // of a command that is sent ahead, in Unix seconds
	expires   int64 // of a command that must come before a renewal

	standby   string // the id of the copy that its region had when the order was read: see standby.go
	commandID string // for its command; empty for a new one

	move      *moves.Move // of a plan change that the provider has decided
	trial     bool        // the move is only checked, so it reserves nothing
	overtakes bool        // the service already waits for another such change, which gives way
	replaced  bool        // this one is cancelled because it gives way

	shortfall money.Amount // of a plan change that waits for the period's end: the payment that would start it now

	past      time.Time // the start of the first day of service, or the end of the last, if that is before today
	takenOver *handover // of a connection that continues another customer's service
}

// Deps are the features that the steps call.
type Deps struct {
	Customers   *records.Service
	Screening   *screening.Service
	Contracts   *contracts.Service
	Equipment   *equipment.Service
	Termination *termination.Service
	Leads       *leads.Service
	Dealers     *dealers.Service
	Notify      *notify.Service
	Tickets     *tickets.Service
	Billing     *runs.Service
}

type service struct {
	*feature.Env
	Deps
	wake    loop.Signal
	planner moves.Planner
}

// Register adds the routes, and the loops that carry out scheduled orders and follow activations.
func Register(env *feature.Env, deps Deps) *Flows {
	s := &service{Env: env, Deps: deps, wake: loop.NewSignal()}
	s.planner = moves.Planner{Env: env, Billing: deps.Billing, Discounts: care.NewComingDiscounts(env)}
	s.routes()
	s.Customers.Hold(records.Holder{Name: "sales_orders", Export: s.export, Own: s.exportOwn, Erase: s.erase, Tables: []string{"sales_orders"}})
	env.Core.Changes.Subscribe(guardHolds)
	env.Core.Changes.Subscribe(s.guardBlocklist)
	env.Core.Changes.Subscribe(s.watchEnds)
	env.Core.Changes.Subscribe(s.watchMoves)
	env.Core.Changes.Subscribe(s.watchStandbys)
	env.Core.Changes.Subscribe(s.watchDelays)
	env.Jobs.Register(jobs.Kind{Name: reviewJob, Run: s.reviewStandby, AnyOrder: true})
	env.Jobs.Register(jobs.Kind{Name: delayJob, Run: s.creditDelay})
	env.Core.Changes.Subscribe(s.bindDirectSales)
	env.Core.Changes.Subscribe(s.watchCorrections)
	env.Jobs.Register(jobs.Kind{Name: correctionJob, Run: s.settleCorrection, Irrevocable: true})
	env.Events.Consume("sales.prices", []events.Kind{warnings.PriceChanged}, s.watchPrices)
	env.Events.Consume("sales.renewals", []events.Kind{events.ServiceResumed, events.PauseEnded}, s.watchRenewals)
	s.Termination.OnInvoiced(s.farewell)
	env.Holds.Add(restorehold.Kind{Name: restorehold.Background, Waiting: s.countDue})
	loop.Start(env, loop.Loop{Name: "carry out scheduled orders", Every: scheduleEvery, Step: s.carryOutDue,
		When: feature.Probe{Due: []string{`SELECT 1 FROM sales_orders WHERE state = 'open' AND scheduled_at <= $1`}, Args: env.AtNow},
		Next: agenda.Earliest(`SELECT min(scheduled_at) FROM sales_orders WHERE state = 'open' AND scheduled_at IS NOT NULL`)})
	if env.Sandbox == nil { // its clock waits for the orders
		loop.Start(env, loop.Loop{Name: "send plan changes ahead", Every: scheduleEvery, Step: s.sendAhead, FirstOnly: true,
			When: feature.Probe{Due: []string{crowded}, Args: func() []any { return []any{s.Now().Add(ahead)} }}})
	}
	env.Run(s.follow)
	env.Agenda.Add(agenda.Task{Name: "follow orders", Step: func(ctx context.Context) error {
		s.followAll(ctx) // it logs its own failures
		return nil
	}})
	return &Flows{s}
}
