package upgrade

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/office"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/network/nocaccess"
	"meridian/central/office/payments/bank"
	"meridian/central/office/sales/termination/leaving"
	"meridian/central/office/support/partners"
	"meridian/central/office/takeover/branches"
)

// The releases that steps name.
const (
	upTo040 cockroach.Release = 4
	upTo050 cockroach.Release = 5
)

// Steps lists the steps in their order. Each waits for those above it, so the short and urgent ones come first, and
// those that need the data key come last.
func Steps(o *office.Office) []Step {
	env := o.Env
	return []Step{
		// Any release may give built-in roles more permissions.
		{Name: "staff.grants", Until: cockroach.PreviousRelease, Run: nocaccess.Reconcile(env)},
		{Name: "staff.columns", Until: upTo050, Run: whole(env.DB.ConvertStaff)},
		{Name: "balances.order", Until: upTo040, Run: enqueue(env, records.BalancesJob)},
		{Name: "unpaid.spells", Until: upTo040, Run: enqueue(env, leaving.BackfillJob)},
		{Name: "branches.encodings", Until: upTo050, Run: whole(branches.AdoptEncodings)},
		{Name: "branches.logins", Until: upTo040, Run: enqueue(env, branches.KeepJob)},
		{Name: "billing.due-dates", Until: upTo050, Run: whole(o.Billing.SendSavedDueDates)},
		{Name: "sales.handovers", Until: upTo050, Run: o.Flows.AdoptHandovers},
		{Name: "discounts.follow", Until: upTo050, Run: care.AdoptDiscounts(env)},
		{Name: "accounts.numbers", Until: upTo040, Run: records.NumberOldAccounts},
		{Name: "customers.names", Until: upTo040, Run: records.IndexOldNames},
		{Name: "customers.sounds", Until: upTo040, Run: records.IndexOldSounds},
		{Name: "sales.moves", Until: upTo040, Run: o.Flows.AdoptMoves},
		{Name: "partners.own-prices", Until: upTo050, Run: partners.InheritPackages(env)},
		{Name: "bank.payers", Until: upTo050, Run: bank.ReviewPayers(env)},
	}
}

// whole makes a step of work that is small enough for one transaction.
func whole(work func(context.Context, store.Tx) error) jobs.Step {
	return func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Finished = true
		return work(ctx, tx)
	}
}

// enqueue makes a step that starts a feature's own job. It does not wait for that job, so no migration may rely on it.
func enqueue(env *feature.Env, kind string) jobs.Step {
	return whole(func(ctx context.Context, tx store.Tx) error {
		_, err := env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: kind})
		return err
	})
}
