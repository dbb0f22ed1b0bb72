package access

import "slices"

// Permission allows one kind of request. Its name is resource:verb.
type Permission string

// Permissions. Every route and page names one.
const (
	// SignedIn is held by every user. It guards the user's own profile and harmless settings.
	SignedIn Permission = "profile:use"

	// PersonalRead and MoneyRead also decide which fields of a response a user gets.
	PersonalRead Permission = "personal:read"
	MoneyRead    Permission = "money:read"

	CustomersRead   Permission = "customers:read"
	CustomersWrite  Permission = "customers:write"
	CustomersReveal Permission = "customers:reveal"
	CustomersExport Permission = "customers:export"
	CustomersErase  Permission = "customers:erase"
	CustomersImport Permission = "customers:import"
	ServicesWrite   Permission = "services:write"

	PaymentsTake    Permission = "payments:take"
	PaymentsReverse Permission = "payments:reverse"
	BalancesAdjust  Permission = "balances:adjust"
	BooksRead       Permission = "books:read"
	BooksCorrect    Permission = "books:correct"
	TaxesWrite      Permission = "taxes:write"
	BooksClose      Permission = "books:close"
	BankImport      Permission = "bank:import"
	CreditWrite     Permission = "credit:write"

	InvoicesRead     Permission = "invoices:read"
	InvoicesIssue    Permission = "invoices:issue"
	InvoicesCorrect  Permission = "invoices:correct"
	BillingConfigure Permission = "billing:configure"

	CashSupervise     Permission = "cash:supervise"
	VouchersManage    Permission = "vouchers:manage"
	CollectionsManage Permission = "collections:manage"
	ChannelsManage    Permission = "channels:manage"
	CampaignsSend     Permission = "campaigns:send"
	WebhooksManage    Permission = "webhooks:manage"

	SalesRead        Permission = "sales:read"
	SalesWrite       Permission = "sales:write"
	SalesConfigure   Permission = "sales:configure"
	DealersManage    Permission = "dealers:manage"
	TicketsRead      Permission = "tickets:read"
	TicketsWrite     Permission = "tickets:write"
	TicketsConfigure Permission = "tickets:configure"
	PortalView       Permission = "portal:view"
	PortalConfigure  Permission = "portal:configure"

	CatalogRead  Permission = "catalog:read"
	CatalogWrite Permission = "catalog:write"

	SessionsRead       Permission = "sessions:read"
	SessionsDisconnect Permission = "sessions:disconnect"
	SessionsTrace      Permission = "sessions:trace"
	NetworkRead        Permission = "network:read"
	NASWrite           Permission = "nas:write"
	RegionsManage      Permission = "regions:manage"
	RadiusConfigure    Permission = "radius:configure"
	UsageImport        Permission = "usage:import"
	RegionsHelp        Permission = "regions:help"

	BranchesRead    Permission = "branches:read"
	BranchesMigrate Permission = "branches:migrate"
	ReportsRead     Permission = "reports:read"
	ReportsManage   Permission = "reports:manage"
	AssuranceManage Permission = "assurance:manage"

	ApprovalsRead   Permission = "approvals:read"
	ApprovalsDecide Permission = "approvals:decide"
	StaffRead       Permission = "staff:read"
	StaffManage     Permission = "staff:manage"
	AuditRead       Permission = "audit:read"
	JobsRead        Permission = "jobs:read"
	JobsManage      Permission = "jobs:manage"
	ArchiveManage   Permission = "archive:manage"
)

// AllPermissions lists every permission.
func AllPermissions() []Permission {
	return []Permission{
		SignedIn, PersonalRead, MoneyRead,
		CustomersRead, CustomersWrite, CustomersReveal, CustomersExport, CustomersErase, CustomersImport, ServicesWrite,
		PaymentsTake, PaymentsReverse, BalancesAdjust, BooksRead, BooksCorrect, TaxesWrite, CatalogRead, CatalogWrite,
		BooksClose, BankImport, CreditWrite, InvoicesRead, InvoicesIssue, InvoicesCorrect, BillingConfigure,
		CashSupervise, VouchersManage, CollectionsManage, ChannelsManage, CampaignsSend, WebhooksManage,
		SessionsRead, SessionsDisconnect, SessionsTrace, NetworkRead, NASWrite, RegionsManage, RadiusConfigure, UsageImport, RegionsHelp,
		SalesRead, SalesWrite, SalesConfigure, DealersManage, TicketsRead, TicketsWrite, TicketsConfigure, PortalView, PortalConfigure,
		BranchesRead, BranchesMigrate, ReportsRead, ReportsManage, AssuranceManage,
		ApprovalsRead, ApprovalsDecide, StaffRead, StaffManage, AuditRead, JobsRead, JobsManage, ArchiveManage,
	}
}

// Known reports whether p is one of AllPermissions.
func (p Permission) Known() bool { return slices.Contains(AllPermissions(), p) }
