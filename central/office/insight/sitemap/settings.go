package sitemap

import (
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const contractText = "contract-templates/en"

// settings is what is set once, in the groups of the Settings page.
var settings = []section{
	{web.Mark("Company and staff"), []page{
		{label: web.Mark("First steps"), path: "setup", national: true,
			hint: web.Mark("The checklist of a new installation")},
		{label: web.Mark("Legal entities"), path: "entities", national: true, among: ownersAnd(access.BillingConfigure),
			hint: web.Mark("Company details, bank account and invoice numbers")},
		{label: web.Mark("Users"), path: "users", hint: web.Mark("Staff, their regions and passwords")},
		{label: web.Mark("Roles"), path: "roles", hint: web.Mark("Permissions and amount limits")},
		{label: web.Mark("Rules for approval"), path: "mass-change-rules", national: true,
			hint: web.Mark("When a second person is needed")},
	}},
	{web.Mark("Billing"), []page{
		{label: web.Mark("Tax"), path: "billing/tax", among: ownersAnd(access.BillingConfigure),
			hint: web.Mark("VAT rates and net prices")},
		{label: web.Mark("Billing settings"), path: "billing/settings", national: true,
			hint: web.Mark("Schedule, cycle day and due date")},
		{label: web.Mark("Credit classes"), path: "credit-classes", among: ownersAnd(access.CreditWrite),
			hint: web.Mark("Credit limits and promised payments")},
		{label: web.Mark("Emergency credit"), path: "emergency-credit", national: true, also: access.MoneyRead,
			hint: web.Mark("What a region may lend while it is cut off")},
		{label: web.Mark("Collection policies"), path: "collections/policies", among: ownersAnd(access.CollectionsManage),
			hint: web.Mark("Dunning: reminders, late fees and suspension")},
		{label: web.Mark("Working calendar"), path: "collections/calendar", national: true,
			hint: web.Mark("Days off and holidays")},
		{label: web.Mark("Chart of accounts"), path: "books/summary/mapping", national: true,
			hint: web.Mark("Codes for the export to an accounting program")},
		{label: web.Mark("Compensation for outages"), path: "compensation-rule", national: true,
			hint: web.Mark("What customers get for time without service")},
	}},
	{web.Mark("Payments"), []page{
		{label: web.Mark("Card gateways"), path: "card-gateways", national: true, owns: "card-gateway",
			hint: web.Mark("Online payments by card")},
		{label: web.Mark("Column mappings"), path: "bank/mappings", national: true,
			hint: web.Mark("How to read a bank’s CSV or XLSX file")},
	}},
	{web.Mark("Sales"), []page{
		{label: web.Mark("Catalog lead time"), path: "lead-time", national: true,
			hint: web.Mark("How soon a published plan can start")},
		{label: web.Mark("Order settings"), path: "sales-processes", national: true,
			hint: web.Mark("Steps, required fields and due times")},
		{label: web.Mark("Own fields"), path: "own-fields", national: true,
			hint: web.Mark("What you record about customers; churn of unpaid services, town and tags")},
		{label: web.Mark("Contract text"), path: contractText, national: true,
			hint: web.Mark("The template in each language")},
		{label: web.Mark("Credit rules"), path: "screening/rules", national: true,
			hint: web.Mark("How an applicant gets a credit class")},
		{label: web.Mark("Application form"), path: "lead-settings", national: true,
			hint: web.Mark("The public form for leads")},
	}},
	{web.Mark("Customer contact"), []page{
		{label: web.Mark("Self-care"), path: "portal", national: true,
			hint: web.Mark("The customer portal: its look and what customers may do")},
		{label: web.Mark("Notifications"), path: "notifications/channels", national: true,
			hint: web.Mark("E-mail (SMTP), SMS and Telegram")},
		{label: web.Mark("Message templates"), path: "notifications/templates", national: true,
			hint: web.Mark("The texts that customers get")},
		{label: web.Mark("Customer warnings"), path: "warnings", national: true,
			hint: web.Mark("Low balance and a fee that is due soon")},
		{label: web.Mark("Ticket settings"), path: "ticket-settings", national: true,
			hint: web.Mark("Queues, categories, canned replies and SLA")},
		{label: web.Mark("Mailbox settings"), path: "mailbox/settings", national: true,
			hint: web.Mark("Incoming e-mail (IMAP)")},
	}},
	{web.Mark("Network"), []page{
		{label: web.Mark("RADIUS replies"), path: "replies",
			hint: web.Mark("Attributes, vendor profiles, dictionaries and walled garden")},
		{label: web.Mark("Login rules"), path: "login-rules", hint: web.Mark("Realms, MAC and line binding")},
		{label: web.Mark("Address pools"), path: "address-pools", hint: web.Mark("Ranges of IP addresses")},
		{label: web.Mark("NAT rules"), path: "nat-rules", hint: web.Mark("Fixed ports, for the IP lookup")},
		{label: web.Mark("Traffic classes"), path: "traffic-classes", hint: web.Mark("Local, peering and world addresses")},
		{label: web.Mark("EAP, RadSec and proxy"), path: "radius-access",
			hint: web.Mark("Wi-Fi, certificates and roaming partners")},
		{label: web.Mark("CDR sources"), path: "cdr-sources", hint: web.Mark("Files of call records")},
		{label: web.Mark("Regional access"), path: "profile/regional",
			hint: web.Mark("Your credential for a region that is cut off")},
	}},
	{web.Mark("System"), []page{
		{label: web.Mark("Data retention"), path: "retention", national: true,
			hint: web.Mark("How long sessions and usage are kept")},
		{label: web.Mark("Public address"), path: "public-url", national: true,
			hint: web.Mark("The URL in links that customers get")},
		{label: web.Mark("Backups"), path: "backups", national: true, among: ownersAnd(access.JobsManage),
			hint: web.Mark("Their state and schedule")},
		{label: web.Mark("Import subscribers"), path: "import",
			hint: web.Mark("Customers from a CSV or XLSX file")},
		acquiredBranches,
		{label: web.Mark("Webhooks"), path: "webhooks", national: true, also: access.MoneyRead,
			hint: web.Mark("Events for other systems")},
		{label: web.Mark("Partner platforms"), path: "partner-platforms", national: true,
			hint: web.Mark("TV and other services that partners deliver")},
		{label: web.Mark("Jobs"), path: "jobs", national: true, hint: web.Mark("Background work and its errors")},
		{label: web.Mark("After a restore"), path: "recovery", national: true, among: ownersAnd(access.JobsManage),
			hint: web.Mark("What is on hold after a restore from a backup")},
	}},
}

// settingsPage lists the user's settings. With a search, it lists all pages and actions that match.
func settingsPage(r *console.Request) error {
	q, groups := r.Query("q"), keep(r, settings, page.listed)
	title, empty := web.T(r, "Settings"), web.T(r, "Your role has no settings.")
	if q != "" {
		title = web.T(r, "Search")
		groups, empty = find(r, q, true), web.T(r, "No page, setting or action matches. Try another word, or search the manual.")
	}
	return r.Render(title, web.Header(web.Head{Title: title}),
		web.Filters(web.Field{Name: "q", Label: web.T(r, "Find a setting, page or action"), Type: "search"}), index(r, groups, empty))
}
