// Package mass applies one action to many customers. See docs/office/mass-changes.md.
//
// A job turns the selection into rows, and previews each by running the single action in a transaction that it rolls
// back. A second job runs the actions for good. It stores a row's result in the action's own transaction, so a crash
// repeats nothing. A loop then follows what regions and scheduled orders make of the rows.
package mass

import (
	"time"

	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/sales/changes"
	"meridian/central/office/support/notify"
)

// Route is the path of mass changes in the API.
const Route = "/v1/mass-changes"

// MaxRows bounds one mass change.
const MaxRows = 200_000

// EventApplied is the entry in a customer's history. Its data has mass_change and number.
const EventApplied events.Kind = "mass_change.applied"

// States of a mass change and of its rows.
const (
	Previewing = "previewing"
	Ready      = "ready" // of a row: its turn or its date has not come
	Done       = "done"
	Cancelled  = "cancelled"
	Failed     = "failed"

	// Only of a change. Its state Done is not stored: it is Running with no open row.
	Running    = "running"
	Paused     = "paused"
	Cancelling = "cancelling"

	// Only of a row.
	Skipped   = "skipped"   // by the preview
	Held      = "held"      // at the centre, because its region is offline
	Sent      = "sent"      // to the region, which has not answered
	Scheduled = "scheduled" // by the single action, for a later date
)

// Times other than a day.
const (
	Now       = changes.Now
	PeriodEnd = changes.PeriodEnd
)

const (
	// Servers of 0.4.0 cannot read packed keys, and do not claim this kind. They enqueue oldPreviewJob.
	previewJob    = "mass.prepare"
	oldPreviewJob = "mass.preview"
	runJob        = "mass.run"
)

// WriteBatch is how many rows of a change or a forecast one transaction writes or deletes at most.
const WriteBatch = 2000

// MassChange is one action on a fixed selection.
type MassChange struct {
	ID     string    `json:"id"`
	Number int64     `json:"number"`
	State  string    `enum:"previewing,ready,running,paused,done,cancelling,cancelled,failed" json:"state"`
	Terms  MassTerms `json:"terms"`

	FromFile *idfile.Summary `doc:"How the file of the selection was read." json:"from_file,omitempty"`

	Customers int64     `doc:"Those with a row that the preview did not skip." json:"customers"`
	Regions   []string  `doc:"The regions of a user with a region limit." json:"regions,omitempty"`
	Problem   string    `doc:"Why the preview failed, or why the job is delayed." json:"problem,omitempty"`
	Job       string    `json:"job"`
	CreatedBy string    `json:"created_by"`
	CreatedAt time.Time `json:"created_at"`

	Rows     map[string]int64 `db:"-" doc:"By state. Absent in lists, like the next three." json:"rows,omitempty"`
	Totals   []MassTotal      `db:"-" json:"totals,omitempty" needs:"money:read"`
	Notes    []MassNote       `db:"-" doc:"The commonest reasons and warnings." json:"notes,omitempty"`
	Proposal string           `db:"-" doc:"The request that waits for approval." json:"proposal,omitempty"`

	SelectedBy *MassFilter `db:"-" doc:"Of all rows of a list, until the change starts. Absent in lists." json:"selected_by,omitempty"`
}

// MassFilter is the filter that has selected a change's rows.
type MassFilter struct {
	List   string `enum:"customers,accounts,subscriptions" json:"list"`
	Filter string `doc:"Empty for the whole list." json:"filter" needs:"personal:read"`
}

// MassTotal sums the rows of one currency that are neither skipped, failed nor cancelled.
type MassTotal struct {
	Currency string `json:"currency"`
	Amount   string `doc:"Charges less refunds, credits and discounts." json:"amount"`
	Monthly  string `doc:"Of plan changes: how the customers' own bills change per month." json:"monthly"`
}

// MassNote counts the rows that have the same note.
type MassNote struct {
	State string `json:"state"`
	Note  string `json:"note"`
	Count int64  `json:"count"`
}

// MassSettings are the installation's rules for approving mass changes and give-aways.
type MassSettings struct {
	ApprovalAbove int64 `doc:"More customers than this in one user's changes of a day need a second person." json:"approval_above" minimum:"0"`
	giveaway.GiveawayRules
}

// Deps are the features whose single actions a mass change calls.
type Deps struct {
	Customers *records.Service
	Flows     *changes.Flows
	Pauses    *pauses.Service
	Notify    *notify.Service
	Billing   *runs.Service
}

type service struct {
	*feature.Env
	Deps
	discounts care.ComingDiscounts
	branches  Branches
}

// Register adds the routes, the jobs and the loop.
func Register(env *feature.Env, deps Deps) Waves {
	s := &service{Env: env, Deps: deps, discounts: care.NewComingDiscounts(env)}
	s.routes()
	s.Customers.Hold(records.Holder{Name: "mass_changes", Tables: []string{"mass_rows", "plan_forecast_rows"}})
	env.Jobs.Register(jobs.Kind{Name: previewJob, Run: s.preview, Irrevocable: true})
	env.Jobs.Register(jobs.Kind{Name: oldPreviewJob, Run: s.preview, Irrevocable: true})
	env.Jobs.Register(jobs.Kind{Name: runJob, Run: s.run, Irrevocable: true})
	env.Jobs.ScheduleChore(jobs.Kind{Name: "mass.purge", Run: jobs.Steps(s.purge)}, jobs.Every(24*time.Hour))
	loop.Start(env, loop.Loop{Name: "follow mass changes", Every: 2 * time.Second, Step: s.follow, FirstOnly: true,
		When: feature.Probe{Due: []string{`SELECT 1 FROM mass_rows WHERE ` + awaited}, Args: env.AtNow}})
	s.watchDisabledUsers()
	s.keepWithdrawals()
	return Waves{s}
}
