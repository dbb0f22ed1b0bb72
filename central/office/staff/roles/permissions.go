package roles

import (
	"slices"

	"meridian/central/core/access"
	"meridian/internal/web"
)

// Permission describes one permission.
type Permission struct {
	Name        access.Permission `json:"name"`
	Group       string            `json:"group"`
	Description string            `json:"description"`
	Limited     bool              `doc:"A role can give it an amount limit." json:"limited"`
}

// permissions lists what a role can hold, by group. A new permission needs a line here.
func permissions() []Permission { //nolint:funlen // a table
	var out []Permission
	group := ""
	add := func(name access.Permission, description string) {
		out = append(out, Permission{Name: name, Group: group, Description: description, Limited: slices.Contains(access.LimitedPermissions(), name)})
	}
	group = web.Mark("Visible data")
	add(access.PersonalRead, web.Mark("See names, logins and network addresses"))
	add(access.MoneyRead, web.Mark("See balances, payments and charges"))

	group = web.Mark("Customers")
	add(access.CustomersRead, web.Mark("Find and open customers"))
	add(access.CustomersWrite, web.Mark("Create and edit customers and accounts"))
	add(access.CustomersReveal, web.Mark("Reveal phones, addresses and documents"))
	add(access.CustomersExport, web.Mark("Export customer data"))
	add(access.CustomersErase, web.Mark("Erase a person's data"))
	add(access.CustomersImport, web.Mark("Import subscribers"))
	add(access.ServicesWrite, web.Mark("Add, change, bar and terminate services"))

	group = web.Mark("Sales and support")
	add(access.SalesRead, web.Mark("See leads, orders and rented equipment"))
	add(access.SalesWrite, web.Mark("Work on leads and orders"))
	add(access.SalesConfigure, web.Mark("Set up order steps, checks and contracts"))
	add(access.DealersManage, web.Mark("Manage dealers and their commissions"))
	add(access.TicketsRead, web.Mark("See tickets and outages"))
	add(access.TicketsWrite, web.Mark("Answer tickets and announce outages"))
	add(access.TicketsConfigure, web.Mark("Set up ticket queues, SLA policies and mailboxes"))
	add(access.PortalView, web.Mark("View self-care as the customer"))
	add(access.PortalConfigure, web.Mark("Set up self-care"))

	group = web.Mark("Money")
	add(access.PaymentsTake, web.Mark("Take payments"))
	add(access.PaymentsReverse, web.Mark("Reverse payments"))
	add(access.BalancesAdjust, web.Mark("Debit and transfer balances"))
	add(access.BooksRead, web.Mark("Read revenue, tax and usage reports"))
	add(access.BooksCorrect, web.Mark("Re-rate usage"))
	add(access.TaxesWrite, web.Mark("Set tax rates"))
	add(access.CreditWrite, web.Mark("Set credit limits"))
	add(access.BankImport, web.Mark("Import bank statements"))
	add(access.BooksClose, web.Mark("Close periods and pay partners"))
	add(access.InvoicesRead, web.Mark("See invoices"))
	add(access.InvoicesIssue, web.Mark("Run billing and issue invoices"))
	add(access.InvoicesCorrect, web.Mark("Issue credit and debit notes, and write off invoices"))
	add(access.BillingConfigure, web.Mark("Set up legal entities, credit classes and billing"))
	add(access.CashSupervise, web.Mark("See all cash shifts and their differences"))
	add(access.VouchersManage, web.Mark("Create, print and block vouchers"))
	add(access.CollectionsManage, web.Mark("Set collection policies and holds"))

	group = web.Mark("Products")
	add(access.CatalogRead, web.Mark("Read the catalog"))
	add(access.CatalogWrite, web.Mark("Publish plans"))
	add(access.CampaignsSend, web.Mark("Send campaigns"))

	group = web.Mark("Network")
	add(access.SessionsRead, web.Mark("See sessions and the login log"))
	add(access.SessionsDisconnect, web.Mark("Disconnect sessions"))
	add(access.SessionsTrace, web.Mark("Look up who had an IP address"))
	add(access.NetworkRead, web.Mark("See regions, nodes and NAS"))
	add(access.NASWrite, web.Mark("Add, change and remove NAS"))
	add(access.RegionsManage, web.Mark("Create, close and recover regions"))
	add(access.RadiusConfigure, web.Mark("Change a region's RADIUS settings, such as address pools"))
	add(access.UsageImport, web.Mark("Import CDR files and fix their rows"))
	add(access.RegionsHelp, web.Mark("Give emergency credit and repair logins at a region's nodes"))

	group = web.Mark("Analysis")
	add(access.ReportsRead, web.Mark("Run reports"))
	add(access.ReportsManage, web.Mark("Schedule reports and exports, and train the churn model"))
	add(access.AssuranceManage, web.Mark("Work on revenue assurance cases"))
	add(access.BranchesRead, web.Mark("See the migration of branches and its findings"))
	add(access.BranchesMigrate, web.Mark("Migrate branches and roll them back"))

	group = web.Mark("Company")
	add(access.ApprovalsRead, web.Mark("Open the approvals inbox"))
	add(access.ApprovalsDecide, web.Mark("Approve the requests of others"))
	add(access.StaffRead, web.Mark("See users and roles"))
	add(access.StaffManage, web.Mark("Manage users and roles"))
	add(access.AuditRead, web.Mark("Read the audit log"))
	add(access.JobsRead, web.Mark("See jobs"))
	add(access.JobsManage, web.Mark("Start, retry and cancel jobs"))
	add(access.ArchiveManage, web.Mark("Archive and restore old ledger entries"))
	add(access.ChannelsManage, web.Mark("Set up payment gateways, agents and message channels"))
	add(access.WebhooksManage, web.Mark("Manage webhooks"))
	return out
}

func usualDescription(role access.Role) string {
	return map[access.Role]string{
		access.Admin:    web.Mark("Does everything."),
		access.Agent:    web.Mark("Serves customers: details, services and small payments."),
		access.Cashier:  web.Mark("Finds customers and takes payments."),
		access.Finance:  web.Mark("Corrects balances, reads the books and approves large amounts."),
		access.Marketer: web.Mark("Creates and publishes plans. Sees no customers."),
		access.NOC:      web.Mark("Runs the network and its sessions. Sees no money."),
		access.Analyst:  web.Mark("Reads figures and usage. Sees no personal data."),
		access.Security: web.Mark("Reads the audit log, traces addresses and handles personal data requests."),
		access.Writer:   web.Mark("For programs: changes customers, payments and NAS, without amount limits."),
		access.ReadOnly: web.Mark("Reads everything and changes nothing."),
	}[role]
}
