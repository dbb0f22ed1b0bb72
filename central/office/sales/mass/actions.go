package mass

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
)

// step works on one row. A fault refuses that row, and any other error stops the job.
type step func(w *worker, ctx context.Context, tx store.Tx, r *row) error

// Action is one thing that a mass change can do.
type Action struct {
	Name       string
	Permission access.Permission
	Opposite   string // empty if nothing undoes it

	unit               string // what a row is
	required, optional string // fields of MassTerms
	early              bool   // on a date, it must come before the renewal of that instant
	tries              bool   // estimate runs the action, so a preview does not call apply
	readsAhead         bool   // it changes only the row's own customer, so package readahead may serve it

	estimate step // optional: gives a row of the preview its amounts and its warning
	apply    step // sets Command, SalesOrder and EffectiveAt if the row is to wait for them
	withdraw step // set if the single action itself takes a later date
}

// Actions lists them in the order of the console.
func Actions() []Action {
	const (
		customer, account, line = corerows.ByCustomer, corerows.ByAccount, corerows.BySubscription
		edit, adjust, order     = access.CustomersWrite, access.BalancesAdjust, access.ServicesWrite
	)
	return []Action{
		{Name: "change_plan", Permission: order, Opposite: "change_plan", unit: line, optional: "offering force",
			readsAhead: true,
			estimate:   (*worker).estimatePlan, tries: true, apply: (*worker).changePlan, withdraw: (*worker).cancelOrder},
		{Name: "discount", Permission: adjust, Opposite: "end_discount", unit: line,
			required: "until", optional: "percent amount currency",
			estimate: (*worker).estimateDiscount, apply: (*worker).discount, withdraw: (*worker).withdrawDiscount},
		{Name: "end_discount", Permission: adjust, Opposite: "discount", unit: line, early: true,
			apply: (*worker).endDiscount},
		{Name: "credit", Permission: adjust, Opposite: "charge", unit: account,
			required: "amount", optional: "currency tax_code", estimate: (*worker).estimateAmount, apply: (*worker).adjust},
		{Name: "charge", Permission: adjust, Opposite: "credit", unit: account,
			required: "amount", optional: "currency tax_code force", estimate: (*worker).estimateAmount, apply: (*worker).charge},
		{Name: CreditLimit, Permission: access.CreditWrite, unit: account, optional: "amount currency kind force",
			estimate: (*worker).setLimit, tries: true, apply: (*worker).setLimit},
		{Name: "pause", Permission: order, Opposite: "resume", unit: line, required: "until", readsAhead: true,
			estimate: (*worker).estimatePause, apply: (*worker).pause, withdraw: (*worker).cancelPause},
		{Name: "resume", Permission: order, Opposite: "pause", unit: line,
			estimate: (*worker).estimateResume, apply: (*worker).resume},
		{Name: "bar", Permission: order, Opposite: "unbar", unit: line, early: true, apply: (*worker).bar},
		{Name: "unbar", Permission: order, Opposite: "bar", unit: line,
			estimate: (*worker).estimateRestart, apply: (*worker).bar},
		{Name: "tag", Permission: edit, Opposite: "untag", unit: customer, required: "tag", apply: (*worker).tag},
		{Name: "untag", Permission: edit, Opposite: "tag", unit: customer, required: "tag", apply: (*worker).tag},
		{Name: "message", Permission: edit, unit: customer, required: "channel text", optional: "subject",
			apply: (*worker).message},
		{Name: "terminate", Permission: order, unit: line, optional: "cause caused_by force", readsAhead: true,
			estimate: (*worker).estimateEnd, apply: (*worker).terminate, withdraw: (*worker).cancelOrder},
	}
}

// ActionNamed returns an action, or nil.
func ActionNamed(name string) *Action {
	for _, a := range append(Actions(), *waveAction(), *outageAction(), *routerAction(), branchAction(CatchUp), branchAction(ConvertBars)) {
		if a.Name == name {
			return &a
		}
	}
	return nil
}

// missing returns a permission that a user lacks for the action, or "".
func (a *Action) missing(user access.Principal) access.Permission {
	switch {
	case !user.Can(a.Permission):
		return a.Permission
	case a.Name == RetirePlan && !user.Can(access.ServicesWrite):
		return access.ServicesWrite
	case a.Name == MoveRouter && !user.Can(access.NASWrite):
		return access.NASWrite
	case a.Name == MoveRouter && !user.Can(access.RadiusConfigure):
		return access.RadiusConfigure
	case a.Requires("branch") && !user.Can(access.BranchesMigrate):
		return access.BranchesMigrate
	}
	return ""
}

// PerService reports whether each row is a service.
func (a *Action) PerService() bool { return a.unit == corerows.BySubscription }

// IDs returns the ids of a row, from its customer down to what the action changes.
func (a *Action) IDs(r MassRow) []string {
	switch a.unit {
	case corerows.ByCustomer:
		return []string{r.Customer}
	case corerows.ByAccount:
		return []string{r.Customer, r.Account}
	}
	return []string{r.Customer, r.Account, r.Subscription}
}

// Requires reports whether a field of MassTerms must be given.
func (a *Action) Requires(field string) bool {
	return slices.Contains(strings.Fields(a.required), field)
}

// Takes reports whether a field of MassTerms may be given.
func (a *Action) Takes(field string) bool {
	return a.Requires(field) || slices.Contains(strings.Fields(a.optional), field)
}
