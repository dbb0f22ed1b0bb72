// Package moves has the rules for a plan change that the provider has decided: when it happens, what it may cost, and
// which discounts come with it. Package sales places its order. See docs/office/mass-changes.md.
package moves

import (
	"time"

	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
)

// EventKept tells a customer that a move of which they had a notice will not happen.
const EventKept events.Kind = "plan.kept"

// EventAltered tells a customer of the Effects of a move that has no notice of its own. Its amount is the rise of the
// monthly bill, or 0.
const EventAltered events.Kind = "plan.altered"

// Move is stored with the sales order.
type Move struct {
	Subscription string `json:"subscription"`
	Target       string `json:"target"`
	Reason       string `json:"reason,omitempty"`

	// The timing rule. The move happens at At, or at once if that is zero. With AtRenewal, it waits from then on for
	// the end of the running period.
	At        time.Time `json:"at,omitzero"`
	AtRenewal bool      `json:"at_renewal,omitempty"`
	First     time.Time `json:"first,omitzero"` // At before any renewal shifted; the move never comes earlier

	Undoes *Undone `json:"undoes,omitempty"`

	// What was announced. The first Check sets it, except for the Rise of a notice, which the forecast gives.
	Notice      bool         `json:"notice,omitempty"` // the customer gets a notice of the move
	AnnouncedAt time.Time    `json:"announced_at"`
	Version     uint32       `json:"version"`    // of the target
	Bill        money.Amount `json:"bill_micro"` // that version's fees for a month
	Rise        money.Amount `json:"rise_micro"` // of the customer's own monthly bill

	Told       bool `json:"told,omitempty"`         // the customer has got EventAltered
	Throttled  bool `json:"throttled,omitempty"`    // by the forecast, a fair-use limit lowers the speed
	AddOnsStay bool `json:"add_ons_stay,omitempty"` // it ended no add-on when it was placed
	Waits      bool `json:"waits,omitempty"`        // it has been postponed until the region answers the order of an add-on

	// Loses has the personal discounts that the notice takes into account. It is nil if they are not recorded.
	Loses []contract.Discount `json:"loses,omitzero"`

	// Along has the new plans of the add-ons that will move first, by subscription. Only a preview may rely on it.
	Along map[string]string `json:"-"`

	Taper []contract.Discount `json:"taper,omitempty"` // one step for each month from At on
	Given []contract.Discount `json:"given,omitempty"` // the discounts that the service has got for the move
}

// KeepsAddOns reports whether the move must be refused if it would end an add-on.
func (m *Move) KeepsAddOns() bool { return m.Notice || m.AddOnsStay }

// Undone is an executed move that another one reverses.
type Undone struct {
	Rise     money.Amount `json:"rise_micro"`
	JudgedAt time.Time    `json:"judged_at"` // both moves are judged by the usage before this instant
}

// RestoredBy reports whether the rise of the opposite move leaves the bill no higher than before both.
func (u *Undone) RestoredBy(rise money.Amount) bool { return u != nil && u.Rise+rise <= 0 }

// Request asks for a move.
type Request struct {
	Move
	Date  string // as in a customer's change; it takes the place of the timing rule
	Quote bool   // the result is to have the cost
	Trial bool   // the move is only checked, and nothing is written; it gets no promotion
}

// Result is what a move will do.
type Result struct {
	At      time.Time // in the plan's zone; it is now for a move that is due
	Renewal bool      // the old plan would be renewed at At
	Rise    money.Amount
	Frees   bool // the bill rises or the speed falls, so the customer may leave without an exit fee
	Effects Effects

	// Set if a quote was asked for.
	Cost      care.OrderPreview
	Uncovered bool // without a payment, the move will be refused on its day

	// Set when the order is placed.
	Order, Command string
	ScheduledAt    time.Time
	LeaveBefore    time.Time           // without an exit fee
	Taper          []contract.Discount // from At on
}

// Planner applies the rules.
type Planner struct {
	*feature.Env
	Billing   *runs.Service // without it, prices are compared as the catalog states them
	Discounts care.ComingDiscounts
}
