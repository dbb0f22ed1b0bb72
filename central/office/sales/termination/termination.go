// Package termination ends services and settles their account: it records the reason, waits for the region and the
// last usage, issues the final invoice, and follows the return of equipment and the refund. It pays nothing out
// itself. See docs/office/terminate.md.
package termination

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/sales/equipment"
)

// States, in their order. A termination skips those that do not apply.
const (
	Ending    = "ending"    // the region has not confirmed the end of every service
	Invoicing = "invoicing" // the final invoice waits for the last usage
	Equipment = "equipment" // the customer still has rented items
	Refund    = "refund"    // money is left to pay out
	Closed    = "closed"
)

// What a termination waits for.
const (
	forRegion      = "region"
	forSessions    = "sessions"
	forHeldInvoice = "held_invoice"
)

// Events. Their data: termination, reason.
const (
	Started events.Kind = "termination.started"
	Settled events.Kind = "termination.closed"
)

const route = "/v1/terminations"

// Reasons lists why a service can end.
func Reasons() []string {
	return []string{"moving", "price", "quality", "support", "competitor", "not_needed", "non_payment", "other"}
}

// Termination is the end of some services of one account. It holds no personal data.
type Termination struct {
	ID          string     `json:"id"`
	Order       string     `db:"sales_order" json:"order,omitempty"`
	Customer    string     `json:"customer"`
	Account     string     `json:"account"`
	Region      string     `json:"region"`
	Reason      string     `json:"reason"`
	State       string     `enum:"ending,invoicing,equipment,refund,closed" json:"state"`
	Waiting     string     `enum:"region,sessions,held_invoice" json:"waiting_for,omitempty"`
	Problem     string     `doc:"Why the last attempt failed. It is repeated." json:"problem,omitempty"`
	Final       bool       `doc:"The account gets a final invoice and is settled. Otherwise the charges go on a regular invoice." json:"final"`
	Invoice     string     `doc:"The id of the final invoice or credit note. Absent if nothing was left to bill." json:"invoice,omitempty"`
	RequestedAt time.Time  `json:"requested_at"`
	RequestedBy string     `json:"requested_by,omitempty"`
	ClosedAt    *time.Time `json:"closed_at,omitempty"`
	AsOf        *time.Time `doc:"The end of a last day of service in the past. Later days are credited." json:"as_of,omitempty"`
}

// Invoiced reports whether the services have ended, and the final invoice is issued if one was due.
func (t Termination) Invoiced() bool {
	return t.State == Equipment || t.State == Refund || t.State == Closed
}

func (t Termination) event(kind events.Kind) events.Event {
	return events.Event{Kind: kind, Customer: t.Customer, Account: t.Account, Data: map[string]string{"termination": t.ID, "reason": t.Reason}}
}

// Service runs terminations.
type Service struct {
	// Collections tells a preview which late fees a backdated end takes back. It may be nil.
	Collections *collections.Service

	env      *feature.Env
	people   *records.Service
	billing  *runs.Service
	invoiced []func(context.Context, store.Tx, Termination) error
}

// Register adds the routes, the pages and the loop that advances terminations.
func Register(env *feature.Env, people *records.Service, bills *runs.Service) *Service {
	s := &Service{env: env, people: people, billing: bills}
	people.Hold(records.Holder{Name: "terminations", Export: s.export, Own: exportOwn, Erase: erase,
		Tables: []string{"terminations", "terminated_services"}})
	env.Jobs.Register(jobs.Kind{Name: addOnDebtJob, Run: s.waiveAddOnDebt})
	env.Core.Changes.Subscribe(s.observe)
	env.Events.Consume("termination.equipment", []events.Kind{equipment.TakenBack}, func(ctx context.Context, tx store.Tx, e events.Event) error {
		return s.wake(ctx, tx, []string{e.Account})
	})
	loop.Start(env, loop.Loop{Name: "charge fees for leaving early", Every: pollEvery, Step: s.chargeFees,
		When: feature.Probe{Due: []string{`SELECT 1 FROM exit_fees WHERE ended_at IS NOT NULL`}}})
	loop.Start(env, loop.Loop{Name: "advance terminations", Every: pollEvery, Step: s.follow,
		When: feature.Probe{Due: []string{`SELECT 1 FROM terminations WHERE next_at IS NOT NULL AND next_at <= $1`}, Args: env.AtNow},
		// Once it is invoiced, or after its first hours, a termination waits for people. The clock's daily stop is enough.
		Next: agenda.Earliest(`SELECT min(next_at) FROM terminations WHERE next_at < requested_at + INTERVAL '3 hours'
			AND state IN ('ending', 'invoicing')`)})

	op := func(path, id, summary string, refs api.Refs, need access.Permission, and ...access.Permission) api.Op {
		return api.Op{Path: route + path, ID: id, Summary: summary, Tag: "Terminations", Permission: need, And: and, Scope: api.Filtered, Refs: refs}
	}
	a, services := env.API, api.Refs{"subscriptions": api.SubscriptionRef}
	api.Query(a, op("/preview", "preview-termination", "Preview what ending services does to their account", services,
		access.SalesRead, access.CustomersRead), s.preview)
	api.Post(a, op("", "start-termination", "End services now, and settle their account", services, access.SalesWrite, access.ServicesWrite), s.startRoute)
	readtx.Report(env, op("", "list-terminations", "List terminations, newest first", api.Refs{"customer": api.CustomerRef}, access.SalesRead), list)
	readtx.Get(env, op("/{id}", "get-termination", "Get a termination with what is left to settle", nil, access.SalesRead), s.get)
	api.Post(a, op("/{id}/close", "close-termination", "Close a termination, and leave the remainder on the account", nil, access.SalesWrite), s.closeRoute)
	api.Post(a, api.Op{Path: "/v1/subscriptions/{id}/waive-exit-fee", ID: "waive-exit-fee",
		Summary: "Waive a service's fee for leaving early", Tag: "Terminations",
		Permission: access.BalancesAdjust, Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}, MayWait: true}, s.waive)
	registerPages(env.Console)
	return s
}

// OnInvoiced has fn called once for each termination, in the transaction that makes Invoiced true. Call it while the
// features register.
func (s *Service) OnInvoiced(fn func(context.Context, store.Tx, Termination) error) {
	s.invoiced = append(s.invoiced, fn)
}
