package sitemap

import (
	"meridian/central/core/access"
	"meridian/internal/web"
)

// forCustomer begins the path of an action that first asks for the customer.
const forCustomer = "customers?do="

// actions are the tasks that the search box finds. The home page offers the user's first few, so the common ones lead.
var actions = []page{
	{label: web.Mark("New customer"), path: "customers/new", hint: web.Mark("Add, create or connect a subscriber")},
	{label: web.Mark("Take payment"), path: forCustomer + "pay", hint: web.Mark("Top up the balance")},
	{label: web.Mark("Upload statement"), path: "bank/upload", national: true, also: access.MoneyRead,
		hint: web.Mark("Import payments from a bank")},
	{label: web.Mark("New billing run"), path: "billing/new-run", national: true,
		hint: web.Mark("Preview and issue invoices")},
	{label: web.Mark("New plan"), path: "catalog/drafts/new", hint: web.Mark("Create a tariff")},
	{label: web.Mark("New ticket"), path: forCustomer + "new-ticket"},
	{label: web.Mark("New lead"), path: "leads/new"},
	{label: web.Mark("Announce an outage"), path: "outages/new", among: ownersAnd(access.NetworkRead)},
	{label: web.Mark("Add a NAS"), path: "regions", also: access.NASWrite, among: ownersAnd(access.RadiusConfigure),
		hint: web.Mark("Connect a router or a BNG")},
	{label: web.Mark("Redeem a voucher"), path: forCustomer + "voucher"},
	{label: web.Mark("Add service"), path: forCustomer + "add-service",
		hint: web.Mark("Connect an existing customer")},
	{label: web.Mark("Change plan"), path: forCustomer + "change-plan",
		hint: web.Mark("Move a service to another tariff")},
	{label: web.Mark("Holiday pause"), path: forCustomer + "pause", hint: web.Mark("Pause or resume a service")},
	{label: web.Mark("Terminate"), path: forCustomer + "terminate",
		hint: web.Mark("Cancel a service or end a contract")},
	{label: web.Mark("Hand over to another customer"), path: forCustomer + "hand-over"},
	{label: web.Mark("Correct a mistake"), path: forCustomer + "correct",
		hint: web.Mark("Undo what was last done to a service")},
	{label: web.Mark("Relocate"), path: forCustomer + "relocate"},
	{label: web.Mark("Bar"), path: forCustomer + "bar", hint: web.Mark("Block a service")},
	{label: web.Mark("Unbar"), path: forCustomer + "unbar", hint: web.Mark("Unblock a service")},
	{label: web.Mark("Reset password"), path: forCustomer + "password"},
	{label: web.Mark("Promised payment"), path: forCustomer + "promised-payment"},
	{label: web.Mark("Adjust balance"), path: forCustomer + "adjust",
		hint: web.Mark("Goodwill credit or a manual charge")},
	{label: web.Mark("Actions during outages"), path: "region-actions", also: access.AssuranceManage,
		hint: web.Mark("Review emergency credit, vouchers and repairs")},
	{label: web.Mark("Reverse payment"), path: forCustomer + "reverse-payment",
		hint: web.Mark("Chargeback or a mistyped payment")},
	{label: web.Mark("Pay out"), path: forCustomer + "payout", hint: web.Mark("Refund a credit balance")},
	{label: web.Mark("Erase personal data"), path: forCustomer + "erase"},
	{label: web.Mark("Close a month"), path: "books/periods", national: true, also: access.BooksClose,
		hint: web.Mark("Accounting periods")},
	{label: web.Mark("Print batch"), path: "invoices/print", also: access.CustomersExport,
		hint: web.Mark("Print invoices")},
	{label: web.Mark("New vouchers"), path: "vouchers/new", national: true},
	{label: web.Mark("New hotspot cards"), path: "vouchers/new?kind=hotspot", national: true},
	{label: web.Mark("Personal discount"), path: forCustomer + "discount"},
	{label: web.Mark("Promotions"), path: "promotions", hint: web.Mark("Discounts and promo codes")},
	{label: web.Mark("Retire plans"), path: "plan-forecasts/new", national: true},
	{label: web.Mark("New campaign"), path: "campaigns/new", national: true},
	{label: web.Mark("New user"), path: "users/new", hint: web.Mark("Invite a colleague")},
	{label: web.Mark("My profile"), path: "profile",
		hint: web.Mark("Language, time zone, password and two-step sign-in")},
}

// figures are the reports that people search for by an abbreviation.
var figures = []page{
	{label: web.Mark("Monthly recurring revenue"), path: "reports/recurring-revenue", also: access.MoneyRead, hint: "MRR"},
	{label: web.Mark("Average revenue per user"), path: "reports/arpu?period=last_30_days", also: access.MoneyRead, hint: "ARPU"},
}
