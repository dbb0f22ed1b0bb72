package office

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/burst"
	"meridian/central/office/billing/collections"
	collectionpages "meridian/central/office/billing/collections/pages"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	invoicepages "meridian/central/office/billing/invoices/pages"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/billing/runs"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/customers/care"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/customers/records"
	customerpages "meridian/central/office/customers/records/pages"
	timelineview "meridian/central/office/customers/timeline/view"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/insight/analytics"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/insight/campaigns"
	"meridian/central/office/insight/churn"
	"meridian/central/office/insight/reports"
	"meridian/central/office/insight/setup"
	"meridian/central/office/insight/simulation"
	"meridian/central/office/insight/sitemap"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/network/alerts"
	"meridian/central/office/network/cdrsources"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/network/exporters"
	"meridian/central/office/network/iplookup"
	"meridian/central/office/network/live"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/network/nocaccess"
	"meridian/central/office/network/pools"
	"meridian/central/office/network/realms"
	"meridian/central/office/network/replies"
	"meridian/central/office/network/routermoves"
	"meridian/central/office/payments/bank"
	bankpages "meridian/central/office/payments/bank/pages"
	"meridian/central/office/payments/books"
	"meridian/central/office/payments/cashdesk"
	"meridian/central/office/payments/emergency"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/payments/intake"
	"meridian/central/office/payments/terminals"
	terminalpages "meridian/central/office/payments/terminals/pages"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/platform/backups"
	"meridian/central/office/platform/housekeeping"
	"meridian/central/office/platform/jobpages"
	"meridian/central/office/platform/outbox"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/regionactions"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/platform/restored"
	"meridian/central/office/platform/sandbox"
	sandboxpages "meridian/central/office/platform/sandbox/pages"
	"meridian/central/office/sales/advisor"
	"meridian/central/office/sales/changes"
	salespages "meridian/central/office/sales/changes/pages"
	"meridian/central/office/sales/contracts"
	"meridian/central/office/sales/dealers"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/launch"
	"meridian/central/office/sales/leads"
	"meridian/central/office/sales/mass"
	masspages "meridian/central/office/sales/mass/pages"
	"meridian/central/office/sales/mass/retire"
	"meridian/central/office/sales/screening"
	"meridian/central/office/sales/termination"
	"meridian/central/office/sales/termination/leaving"
	"meridian/central/office/selfcare/help"
	"meridian/central/office/selfcare/portal"
	portalpages "meridian/central/office/selfcare/portal/pages"
	"meridian/central/office/selfcare/profile"
	"meridian/central/office/selfcare/services"
	"meridian/central/office/selfcare/signup"
	"meridian/central/office/selfcare/wallet"
	"meridian/central/office/staff/auditlog"
	"meridian/central/office/staff/inbox"
	"meridian/central/office/staff/roles"
	"meridian/central/office/staff/signin"
	"meridian/central/office/support/mailbox"
	"meridian/central/office/support/notify"
	notifypages "meridian/central/office/support/notify/pages"
	"meridian/central/office/support/outages"
	"meridian/central/office/support/partners"
	"meridian/central/office/support/tickets"
	ticketpages "meridian/central/office/support/tickets/pages"
	"meridian/central/office/support/webhooks"
	webhookpages "meridian/central/office/support/webhooks/pages"
	"meridian/central/office/takeover/branches"
	branchpages "meridian/central/office/takeover/branches/pages"
	"meridian/central/office/takeover/merging"
	mergingpages "meridian/central/office/takeover/merging/pages"
)

// Office is the registered features.
type Office struct {
	Env       *feature.Env
	Customers *records.Service
	Invoices  *invoices.Service
	Billing   *runs.Service
	Dealers   *dealers.Service
	Leads     *leads.Service
	Intake    *intake.Service
	Notify    *notify.Service
	Portal    *portal.Portal
	Reports   *reports.Service
	Actions   *regionactions.Service

	Tickets     *tickets.Service
	TicketPages *ticketpages.Pages
	Screening   *screening.Service
	Contracts   *contracts.Service
	Equipment   *equipment.Service
	Termination *termination.Service
	Flows       *changes.Flows
}

// Register adds every feature's routes, pages, jobs and loops to env.
// The areas are those of docs/development/architecture.md, in their order.
func Register(env *feature.Env) (*Office, error) {
	o := &wiring{Office: &Office{Env: env}}
	simulated := simulation.Register(env) // of insight, but it must be first on a sandbox's agenda

	if err := o.platform(env); err != nil {
		return nil, err
	}
	o.staff(env)
	o.customers(env)
	o.billing(env)
	o.payments(env)
	o.network(env)
	o.support(env)
	o.sales(env)
	o.takeover(env)
	o.selfcare(env)
	o.insight(env)

	simulated.PayThrough(o.Intake)
	restored.Watch(context.Background(), env)
	return o.Office, nil
}

// wiring holds what one area hands to later ones.
type wiring struct {
	*Office
	projector *projection.Projector
	advance   func(context.Context, store.Tx, time.Time) error
	guard     *throttle.Guard
	holidays  *pauses.Service
	forms     *invoiceforms.Service
	debts     *collections.Service
	waves     mass.Waves
}

func (o *wiring) platform(env *feature.Env) error {
	jobpages.Register(env)
	o.projector = projection.Register(env)
	o.Actions = regionactions.Register(env, o.projector)
	regionsettings.Register(env)
	o.advance = sandbox.Register(env)
	outbox.Register(env)
	sandboxpages.Register(env)
	restored.Register(env)
	auditExports(env)
	backups.Register(env)
	o.guard = throttle.Register(env)
	return housekeeping.Register(env)
}

func (o *wiring) staff(env *feature.Env) {
	roles.Register(env)
	inbox.Register(env)
	signin.Register(env, o.guard)
	auditlog.Register(env)
}

func (o *wiring) customers(env *feature.Env) {
	o.Customers = records.Register(env)
	customerpages.Register(env.Console)
	care.Register(env, o.Customers)
	carepages.Register(env.Console)
	o.holidays = pauses.Register(env)
	timelineview.Register(env)
	warnings.Register(env)
	offerings.Register(env, runs.DefaultTaxCode)
}

func (o *wiring) billing(env *feature.Env) {
	postpaid.Register(env, runs.PayerOf)
	entities.Register(env)
	o.Invoices = invoices.Register(env, o.Customers)
	o.projector.OnMovements(o.Invoices.ObserveMovements)
	invoicepages.Register(env.Console)
	o.Billing = runs.Register(env, o.Invoices)
	o.projector.OnRefunds(o.Billing.ObserveRefunds)
	burst.Register(env, o.projector, o.Billing)
	o.forms = invoiceforms.Register(env, o.Invoices)
	o.debts = collections.Register(env, o.Customers, o.Invoices)
	collectionpages.Register(env.Console)
}

func (o *wiring) payments(env *feature.Env) {
	figures := func(ctx context.Context, day time.Time) ([]monthend.Figures, error) {
		return o.Reports.MonthEnd(ctx, day) // insight registers the reports later
	}
	books.Register(env, o.Billing.Unbilled, figures)
	o.Intake = intake.Register(env)
	cashdesk.Register(env, o.Intake)
	vouchers.Register(env, o.Intake, o.guard)
	vouchers.FollowRegions(env, o.Intake, o.Actions)
	emergency.Register(env, o.Actions)
	bank.Register(env, o.Customers, o.Intake)
	bankpages.Register(env.Console)
	terminals.Register(env, o.Customers, o.Intake)
	terminalpages.Register(env.Console)
	gateways.Register(env, o.Customers, o.Intake)
}

func (o *wiring) network(env *feature.Env) {
	live.Register(env)
	loginrules.Register(env)
	loginrules.HoldIdentifiers(env, o.Customers)
	alerts.Register(env)
	cdrsources.Register(env)
	pools.Register(env)
	routermoves.Register(env)
	cgnat.Register(env)
	iplookup.Register(env)
	exporters.Register(env)
	replies.Register(env)
	nocaccess.Register(env)
	realms.Register(env)
}

func (o *wiring) support(env *feature.Env) {
	o.Tickets = tickets.Register(env, o.Customers, o.Invoices, o.debts)
	o.TicketPages = ticketpages.Register(env.Console)
	webhooks.Register(env)
	webhookpages.Register(env.Console)
	partners.Register(env, o.projector)
	o.Notify = notify.Register(env, o.Customers, o.Invoices, o.forms)
	notifypages.Register(env.Console)
	outages.Register(env, o.Customers, o.Tickets, o.TicketPages, o.Notify, o.Actions)
}

func (o *wiring) sales(env *feature.Env) {
	o.Screening = screening.Register(env, o.Customers)
	o.Contracts = contracts.Register(env, o.Customers)
	o.Equipment = equipment.Register(env, o.Customers)
	o.Termination = termination.Register(env, o.Customers, o.Billing)
	o.Termination.Collections = o.debts
	o.debts.TerminateWith(o.Termination.EndForDebt)
	leaving.Register(env, o.projector, o.Billing, o.Termination)
	advisor.Register(env, o.Billing)
	launch.Register(env, o.Billing)
	o.Dealers = dealers.Register(env)
	vouchers.RegisterHotspots(env, o.Actions, o.Dealers.CardsSold) // of payments, but dealers sell the cards
	o.Leads = leads.Register(env, o.Customers, o.guard)
	o.Flows = changes.Register(env, changes.Deps{
		Customers: o.Customers, Screening: o.Screening, Contracts: o.Contracts, Equipment: o.Equipment,
		Termination: o.Termination, Leads: o.Leads, Dealers: o.Dealers, Notify: o.Notify, Tickets: o.Tickets,
		Billing: o.Billing,
	})
	env.Door, env.API.PlaceOrder = o.Flows, o.Flows.PlaceDirect
	salespages.Register(env.Console)
	o.TicketPages.AddCard(salespages.VisitsCard())
	o.waves = mass.Register(env, mass.Deps{
		Customers: o.Customers, Flows: o.Flows, Pauses: o.holidays, Notify: o.Notify, Billing: o.Billing,
	})
	retire.Register(env, retire.Deps{Waves: o.waves, Billing: o.Billing, AtRisk: churn.AtHighRisk})
	masspages.Register(env.Console)
}

func (o *wiring) takeover(env *feature.Env) {
	branches.Register(env, o.Customers, o.Billing, o.Notify, o.Tickets, o.waves)
	branches.RegisterRehearsal(env, o.advance)
	branchpages.Register(env.Console)
	merging.Register(env, o.Customers, o.Billing)
	mergingpages.Register(env.Console)
}

func (o *wiring) selfcare(env *feature.Env) {
	o.Portal = portal.Register(env, o.Customers, o.Notify, o.guard)
	portalpages.Register(env.Console)
	signup.Register(o.Portal, o.Leads)
	wallet.Register(env, o.Portal, o.Customers, o.Invoices, o.forms)
	services.Register(env, o.Portal, o.holidays, o.Flows)
	profile.Register(env, o.Portal, o.Customers, o.guard)
	helpDesk := help.Register(env, o.Portal, o.Tickets, o.Invoices)
	// The mailbox is of support, but its replies link to self-care.
	mailbox.Register(env, o.Customers, o.Tickets, o.TicketPages, o.Notify, helpDesk.Links)
}

func (o *wiring) insight(env *feature.Env) {
	// The home page shows these three in this order: the checklist, the list of work and the dashboard.
	setup.Register(env)
	sitemap.Register(env.Console)
	o.Reports = reports.Register(env, o.Notify)
	analytics.Register(env, o.Customers, o.Reports.RollUp)
	assurance.Register(env)
	churn.Register(env)
	campaigns.Register(env, o.Customers, o.Notify)
}
