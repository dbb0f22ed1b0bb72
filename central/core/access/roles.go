package access

import "slices"

// Built-in roles beside Admin, Writer and ReadOnly.
const (
	Agent    Role = "agent"
	Cashier  Role = "cashier"
	Finance  Role = "finance"
	Marketer Role = "marketer"
	NOC      Role = "noc"
	Analyst  Role = "analyst"
	Security Role = "security"
)

// BuiltInRoles returns the default permissions of each built-in role.
func BuiltInRoles() map[Role][]Permission {
	auditor := []Permission{
		PersonalRead, MoneyRead, CustomersRead, BooksRead, CatalogRead, SessionsRead, NetworkRead, ApprovalsRead, StaffRead, AuditRead, JobsRead,
		InvoicesRead, ReportsRead, SalesRead, TicketsRead,
	}
	return map[Role][]Permission{
		Admin:    AllPermissions(),
		ReadOnly: auditor,
		Writer: slices.Concat(auditor, []Permission{
			CustomersWrite, CustomersImport, ServicesWrite, PaymentsTake, PaymentsReverse, BalancesAdjust, SessionsDisconnect, NASWrite,
			CreditWrite, InvoicesIssue, SalesWrite, TicketsWrite,
		}),
		Agent: {
			PersonalRead, MoneyRead, CustomersRead, CustomersWrite, CustomersReveal, ServicesWrite, PaymentsTake, CatalogRead, SessionsRead, SessionsDisconnect,
			ApprovalsRead, InvoicesRead, SalesRead, SalesWrite, TicketsRead, TicketsWrite, PortalView,
		},
		Cashier: {PersonalRead, MoneyRead, CustomersRead, PaymentsTake, CatalogRead, ApprovalsRead, InvoicesRead},
		Finance: {
			PersonalRead, MoneyRead, CustomersRead, CustomersExport, PaymentsTake, PaymentsReverse, BalancesAdjust, BooksRead, BooksCorrect, TaxesWrite,
			CatalogRead, ApprovalsRead, ApprovalsDecide, JobsRead,
			BooksClose, BankImport, CreditWrite, InvoicesRead, InvoicesIssue, InvoicesCorrect, BillingConfigure,
			CashSupervise, VouchersManage, CollectionsManage, BranchesRead, ReportsRead, AssuranceManage,
			SalesRead, DealersManage, TicketsRead, TicketsWrite,
		},
		Marketer: {MoneyRead, CatalogRead, CatalogWrite, ApprovalsRead, CampaignsSend, ReportsRead},
		NOC: {
			PersonalRead, CustomersRead, SessionsRead, SessionsDisconnect, SessionsTrace, NetworkRead, NASWrite, RadiusConfigure, UsageImport, ReportsRead,
			TicketsRead, TicketsWrite, RegionsHelp,
		},
		Analyst: {MoneyRead, CustomersRead, CustomersExport, BooksRead, CatalogRead, ReportsRead, ReportsManage},
		Security: {
			PersonalRead, MoneyRead, CustomersRead, CustomersReveal, CustomersExport, CustomersErase, CatalogRead, SessionsRead, SessionsTrace,
			NetworkRead, ApprovalsRead, StaffRead, AuditRead, InvoicesRead, BranchesRead, ReportsRead, AssuranceManage, SalesRead, TicketsRead,
		},
	}
}
