// Package office lists the features that stand on the settlement core. See docs/development/design/office.md.
package office

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/advisor"
	"meridian/central/office/alerts"
	"meridian/central/office/analytics"
	"meridian/central/office/assurance"
	"meridian/central/office/auditlog"
	"meridian/central/office/backups"
	"meridian/central/office/bank"
	bankpages "meridian/central/office/bank/pages"
	"meridian/central/office/billing"
	"meridian/central/office/books"
	"meridian/central/office/branches"
	branchpages "meridian/central/office/branches/pages"
	"meridian/central/office/campaigns"
	"meridian/central/office/care"
	carepages "meridian/central/office/care/pages"
	"meridian/central/office/cashdesk"
	"meridian/central/office/cdrsources"
	"meridian/central/office/churn"
	"meridian/central/office/collections"
	collectionpages "meridian/central/office/collections/pages"
	"meridian/central/office/contracts"
	"meridian/central/office/customers"
	customerpages "meridian/central/office/customers/pages"
	"meridian/central/office/dealers"
	"meridian/central/office/entities"
	"meridian/central/office/equipment"
	"meridian/central/office/feature"
	"meridian/central/office/gateways"
	"meridian/central/office/housekeeping"
	"meridian/central/office/inbox"
	"meridian/central/office/intake"
	"meridian/central/office/internal/billing/burst"
	"meridian/central/office/internal/billing/monthend"
	timelineview "meridian/central/office/internal/customers/timeline/view"
	"meridian/central/office/internal/insight/setup"
	"meridian/central/office/internal/insight/simulation"
	"meridian/central/office/internal/insight/sitemap"
	"meridian/central/office/internal/network/cgnat"
	"meridian/central/office/internal/network/exporters"
	"meridian/central/office/internal/payments/emergency"
	"meridian/central/office/internal/platform/outbox"
	"meridian/central/office/internal/platform/sandbox"
	sandboxpages "meridian/central/office/internal/platform/sandbox/pages"
	"meridian/central/office/internal/sales/launch"
	"meridian/central/office/internal/sales/leaving"
	"meridian/central/office/internal/sales/mass"
	masspages "meridian/central/office/internal/sales/mass/pages"
	"meridian/central/office/internal/sales/mass/retire"
	"meridian/central/office/internal/support/partners"
	"meridian/central/office/internal/takeover/merging"
	mergingpages "meridian/central/office/internal/takeover/merging/pages"
	"meridian/central/office/invoiceforms"
	"meridian/central/office/invoices"
	invoicepages "meridian/central/office/invoices/pages"
	"meridian/central/office/leads"
	"meridian/central/office/loginrules"
	"meridian/central/office/mailbox"
	"meridian/central/office/network"
	"meridian/central/office/nocaccess"
	"meridian/central/office/notify"
	notifypages "meridian/central/office/notify/pages"
	"meridian/central/office/offerings"
	"meridian/central/office/outages"
	"meridian/central/office/pauses"
	"meridian/central/office/platform"
	"meridian/central/office/pools"
	"meridian/central/office/portal"
	portalpages "meridian/central/office/portal/pages"
	"meridian/central/office/postpaid"
	"meridian/central/office/projection"
	"meridian/central/office/realms"
	"meridian/central/office/regionactions"
	"meridian/central/office/regionsettings"
	"meridian/central/office/replies"
	"meridian/central/office/reports"
	"meridian/central/office/restored"
	"meridian/central/office/roles"
	"meridian/central/office/sales"
	salespages "meridian/central/office/sales/pages"
	"meridian/central/office/screening"
	"meridian/central/office/selfcare/help"
	"meridian/central/office/selfcare/profile"
	"meridian/central/office/selfcare/services"
	"meridian/central/office/selfcare/wallet"
	"meridian/central/office/signin"
	"meridian/central/office/terminals"
	terminalpages "meridian/central/office/terminals/pages"
	"meridian/central/office/termination"
	"meridian/central/office/throttle"
	"meridian/central/office/tickets"
	ticketpages "meridian/central/office/tickets/pages"
	"meridian/central/office/vouchers"
	"meridian/central/office/warnings"
	"meridian/central/office/webhooks"
	webhookpages "meridian/central/office/webhooks/pages"
)

// Office is the registered features.
type Office struct {
	Env       *feature.Env
	Customers *customers.Service
	Invoices  *invoices.Service
	Billing   *billing.Service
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
	flows     *sales.Flows
	waves     mass.Waves
}

func (o *wiring) platform(env *feature.Env) error {
	platform.Register(env)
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
	o.Customers = customers.Register(env)
	customerpages.Register(env.Console)
	care.RegisterWithCheck(env, o.Customers, func(ctx context.Context, tx store.Tx, subscription, offering string, at time.Time) error {
		return o.Billing.CheckCarriedValue(ctx, tx, subscription, offering, at) // billing is registered later
	})
	carepages.Register(env.Console)
	o.holidays = pauses.Register(env)
	timelineview.Register(env)
	warnings.Register(env)
	offerings.RegisterWithTax(env, billing.DefaultTaxCode)
}

func (o *wiring) billing(env *feature.Env) {
	postpaid.RegisterWithPayers(env, billing.PayerOf)
	entities.Register(env)
	o.Invoices = invoices.Register(env, o.Customers)
	o.projector.OnMovements(o.Invoices.ObserveMovements)
	invoicepages.Register(env.Console)
	o.Billing = billing.Register(env, o.Invoices)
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
	books.RegisterWithMonthEnd(env, o.Billing.Unbilled, figures)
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
	network.Register(env)
	loginrules.Register(env)
	loginrules.HoldIdentifiers(env, o.Customers)
	alerts.Register(env)
	cdrsources.Register(env)
	pools.Register(env)
	cgnat.Register(env)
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
	outages.RegisterWithMessages(env, o.Customers, o.Tickets, o.TicketPages, o.Notify, o.Actions)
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
	o.flows = sales.RegisterFlows(env, sales.Deps{
		Customers: o.Customers, Screening: o.Screening, Contracts: o.Contracts, Equipment: o.Equipment,
		Termination: o.Termination, Leads: o.Leads, Dealers: o.Dealers, Notify: o.Notify, Tickets: o.Tickets,
		Billing: o.Billing,
	})
	salespages.Register(env.Console)
	o.TicketPages.AddCard(salespages.VisitsCard())
	o.waves = mass.Register(env, mass.Deps{
		Customers: o.Customers, Flows: o.flows, Pauses: o.holidays, Notify: o.Notify, Billing: o.Billing,
	})
	retire.Register(env, retire.Deps{Waves: o.waves, Billing: o.Billing, AtRisk: churn.AtHighRisk})
	masspages.Register(env.Console)
}

func (o *wiring) takeover(env *feature.Env) {
	branches.RegisterWithFollowUp(env, o.Customers, o.Billing, o.Notify, o.waves)
	branches.RegisterRehearsal(env, o.advance)
	branchpages.Register(env.Console)
	merging.Register(env, o.Customers, o.Billing)
	mergingpages.Register(env.Console)
}

func (o *wiring) selfcare(env *feature.Env) {
	o.Portal = portal.Register(env, o.Customers, o.Notify, o.guard)
	portalpages.Register(env.Console)
	o.Leads.ServeForm(o.Portal)
	wallet.RegisterWithCustomers(env, o.Portal, o.Customers, o.Invoices, o.forms)
	services.RegisterWithFlows(env, o.Portal, o.holidays, o.flows)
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
	analytics.RegisterWithSources(env, o.Customers, o.Reports.RollUp)
	assurance.Register(env)
	churn.Register(env)
	campaigns.Register(env, o.Customers, o.Notify)
}
