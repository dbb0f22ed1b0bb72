package moves

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/office/network/replies"
	"meridian/internal/pure/contract/addon"
)

// AddOnsEnd is the refusal of a move that would end an add-on, and the warning where staff can accept that.
const AddOnsEnd = "add-ons end with it"

// defaultService is the kind of every offering that names none, so it does not say what an add-on is.
const defaultService = "internet"

func refuse(why string) error {
	return fault.New(fault.Conflict, "offering", "", why, "preview the change again")
}

// SameKind reports whether the target can take the place of the service's plan. An add-on can become a service of its
// own only if it is of another kind than the plan that it requires, such as TV on an internet line.
func (a *Arrival) SameKind() bool {
	from, to := a.held(), a.Target()
	switch {
	case from.Service != to.Service:
		return false
	case !from.IsAddOn():
		return !to.IsAddOn()
	case to.IsAddOn():
		return true
	}
	extends := func(s addon.Service) bool {
		return s.Offering.Service == from.Service && from.Needs(s.Offering)
	}
	return from.Service != defaultService && !slices.ContainsFunc(a.account, extends)
}

// checkFit refuses a new move whose target the service cannot have.
func checkFit(ctx context.Context, tx store.Tx, m *Move, a *Arrival) error {
	if m.Undoes == nil && !a.SameKind() {
		return refuse("it is another kind of service")
	}
	if m.Notice && a.line.Unmoved().Leaves() {
		return refuse(scheduledToEnd)
	}
	if m.Notice {
		return checkAttributes(ctx, tx, m, a)
	}
	return nil
}

// checkAttributes refuses to retire a plan whose reply attributes the target lacks.
func checkAttributes(ctx context.Context, tx store.Tx, m *Move, a *Arrival) error {
	lists, err := readahead.Once(ctx, tx, "reply attributes of plans", func() (replies.PlanAttributes, error) {
		return replies.LoadPlanAttributes(ctx, tx)
	})
	if err != nil {
		return err
	}
	if lists.Drops(a.held().ID, m.Target, a.line.Home) {
		return refuse("the new plan lacks reply attributes of the old one")
	}
	return nil
}

const scheduledToEnd = "the service is scheduled to end"

// checkAddOns refuses a move that ends an add-on unannounced. It also refuses to detach an add-on from a plan that
// stops, because the add-on would then be charged on.
func (a *Arrival) checkAddOns(m *Move, e Effects) error {
	if len(e.AddOns) > 0 && m.KeepsAddOns() {
		return refuse(AddOnsEnd)
	}
	if !e.Detached {
		return nil
	}
	switch unmoved := a.line.Unmoved(); {
	case unmoved.Leaves():
		return refuse(scheduledToEnd)
	case unmoved.WaitsForPlan(a.at.Unix()):
		return refuse("the add-on is paused with its plan")
	}
	return nil
}
