package help

import "strings"

// Section returns the address of the manual's section about a page of the console, or "" if there is none.
// A path in the table also covers the pages below it. The longest one applies, and of equals the one with fewest ids.
func Section(path string) string {
	segments := strings.Split(strings.TrimPrefix(path, "/console/"), "/")
	best, highest := "", 0
	for _, s := range sections {
		for pattern := range strings.SplitSeq(s.pages, " ") {
			if n := fit(segments, strings.Split(pattern, "/")); n > highest {
				best, highest = Base+"/"+s.section, n
			}
		}
	}
	return best
}

// fit is 0 unless the path begins with the pattern, and is higher the more the pattern says.
func fit(segments, pattern []string) (n int) {
	for i, want := range pattern {
		switch {
		case i < len(segments) && want == segments[i]:
			n += 11
		case i < len(segments) && want == "*":
			n += 10
		default:
			return 0
		}
	}
	return n
}

// sections has addresses below Base, each with its pages as paths below /console/. A * stands for an id.
var sections = []struct{ section, pages string }{
	{"start/console", ""},
	{"start/console#finding-your-way", "settings"},
	{"office/customers#search", "search"},
	{"admin/sign-in#passwords-codes-and-sessions", "profile"},
	{"start/getting-started#follow-the-checklist", "setup"},
	{"start/sandbox#the-outbox", "sandbox"},

	{"office/customers#lists", "customers accounts subscriptions payments"},
	{"office/customers#change-a-subscription", "orders"},
	{"office/customers#record-and-reverse-payments", "duplicate-payments"},
	{"office/customer-care", "customers/*"},
	{"office/burstable", "customers/*/burst"},
	{"office/customers#records", "customers/new customers/*/details customers/*/edit"},
	{"office/customers#companies", "customers/*/payers"},
	{"office/customers#duplicates", "customers/duplicates customers/*/merge"},
	{"office/customers#erasure", "customers/*/erase"},
	{"office/customers#pay-out-a-credit-balance", "customers/*/payout"},
	{"office/customer-care#statement", "customers/*/statement customers/*/why"},
	{"office/customer-care#history-and-notes", "customers/*/history customers/*/note"},
	{"office/customer-care#actions",
		"customers/*/pay customers/*/reverse-payment customers/*/bar customers/*/unbar customers/*/password customers/*/disconnect"},
	{"office/bundles#ending-a-part", "customers/*/end-part"},
	{"office/connect", "customers/*/add-service"},
	{"office/change-a-plan", "customers/*/change-plan"},
	{"office/terminate", "customers/*/terminate"},
	{"office/order-dates#on-a-later-date", "customers/*/cancel-change"},
	{"office/minimum-terms#waive-the-fee", "customers/*/waive-fee"},
	{"office/corrections", "customers/*/correct"},
	{"office/pauses", "customers/*/pause"},
	{"office/self-care#helping-a-customer", "customers/*/self-care"},
	{"office/self-care#set-it-up", "portal"},

	{"office/orders", "sales-orders customers/*/orders customers/*/new-order customers/*/relocate"},
	{"office/own-fields", "own-fields customers/*/service-fields"},
	{"office/hand-over", "customers/*/hand-over"},
	{"office/send-a-technician", "tickets/*/visit sales-orders/visits"},
	{"office/orders#settings-and-permissions", "sales-processes"},
	{"office/applicant-checks", "screening"},
	{"office/applicant-checks#blocklist", "screening/blocklist"},
	{"office/applicant-checks#credit-check", "screening/rules credit-checks"},
	{"office/contracts", "contracts contract-templates customers/*/contracts"},
	{"office/equipment", "equipment equipment-rentals customers/*/equipment customers/*/rent-equipment"},
	{"office/terminate#what-a-termination-waits-for", "terminations"},
	{"office/leads", "leads"},
	{"office/leads#the-public-form", "lead-settings"},
	{"office/leads#plan-advisor", "advisor customers/*/advisor"},
	{"office/leads#dealers-and-referrals", "dealers dealer-statements"},

	{"office/tickets", "tickets ticket-settings customers/*/tickets customers/*/new-ticket"},
	{"office/tickets#disputes", "invoices/*/dispute tickets/*/credit tickets/*/refuse tickets/*/withdraw"},
	{"office/tickets#sla-policies", "ticket-settings/policy customers/*/sla"},
	{"office/tickets#penalties", "tickets/*/penalties"},
	{"office/tickets#support-by-e-mail", "mailbox"},
	{"network/outages", "outages"},
	{"network/outages#compensate", "compensation-rule"},
	{"network/address-lists", "nas/*/address-list"},

	{"office/cash-desk", "cash customers/*/cash"},
	{"office/cash-desk#vouchers", "vouchers customers/*/voucher"},
	{"office/bank", "bank"},
	{"office/bank#unidentified-payments", "bank/unidentified bank/transactions"},
	{"office/bank#column-mappings", "bank/mappings bank/mapping"},
	{"office/bank#agents", "bank/agents"},
	{"admin/migration-payments", "bank/branch-accounts"},
	{"office/terminals", "terminals"},
	{"office/cards#adding-a-gateway", "card-gateways card-gateway"},
	{"office/cards#refunds-and-chargebacks", "card-notices"},
	{"office/cards#payment-links", "customers/*/card-payments"},
	{"office/postpaid", "customers/*/credit"},
	{"office/postpaid#credit-limit", "customers/*/credit-limit"},
	{"admin/migration-contracts#cashback", "customers/*/end-cashback"},
	{"office/postpaid#promised-payment", "customers/*/promised-payment customers/*/end-promise"},
	{"office/postpaid#adjustments", "customers/*/adjust"},
	{"network/outage-help#emergency-credit", "emergency-credit"},
	{"office/postpaid#credit-classes", "credit-classes"},
	{"office/collections", "collections customers/*/collections"},
	{"office/collections#runs-and-holds", "customers/*/collection-hold customers/*/dispute"},

	{"office/legal-entities", "entities"},
	{"office/legal-entities#after-a-restore", "entities/_confirm"},
	{"office/legal-entities#number-series", "entities/*/series"},
	{"office/billing#month-end", "billing"},
	{"office/billing#settings", "billing/settings"},
	{"office/billing#tax", "billing/tax"},
	{"office/billing#billing-profiles", "customers/*/billing accounts/*/billing-profile"},
	{"office/billing#one-account", "accounts/*/invoice-now accounts/*/pro-forma"},
	{"office/invoices", "invoices customers/*/invoices"},
	{"office/invoices#what-to-do-when", "invoices/*/credit invoices/*/debit invoices/*/write-off invoices/*/assign"},
	{"office/invoices#print-batch", "invoices/print"},
	{"office/books#reports", "books"},
	{"office/books#closing-a-month", "books/periods"},
	{"office/books#export-to-an-accounting-program", "books/summary"},
	{"office/books#partners", "books/partners"},

	{"office/tariffs#in-the-console", "catalog"},
	{"office/promotions", "promotions"},
	{"office/tariffs#launch", "catalog/drafts/*/review"},
	{"office/notifications", "notifications"},
	{"office/notifications#topics-and-templates", "notifications/templates"},
	{"office/notifications#delivery", "notifications/log customers/*/messages"},
	{"office/notifications#customer-warnings", "warnings"},
	{"office/campaigns", "campaigns"},
	{"office/mass-changes", "mass-changes"},
	{"admin/giveaways", "mass-change-rules"},
	{"office/retiring-plans", "plan-forecasts"},
	{"office/discounts", "customers/*/discount"},

	{"network/noc-console#regions", "regions"},
	{"network/noc-console#servers-and-nodes", "nodes"},
	{"network/noc-console#sessions-and-the-login-log", "sessions"},
	{"network/noc-console#get-a-credential-before-you-need-it", "profile/regional"},
	{"network/troubleshooting#why-was-a-login-refused", "logins"},
	{"network/troubleshooting#what-did-the-router-send", "logins/packets"},
	{"network/nas#register-the-nas", "nas/*/edit nas/*/remove regions/*/add-nas"},
	{"network/outages#watch-the-routers", "nas"},
	{"network/nas#settings-to-copy", "nas/*/connect"},
	{"network/logins#message-authenticator", "nas/*/security"},
	{"network/logins#login-rules", "login-rules"},
	{"network/logins#identifiers", "customers/*/devices"},
	{"network/sessions#who-had-an-ip-address", "ip-lookup"},
	{"network/nat#fixed-rules", "nat-rules"},
	{"network/replies#extra-attributes", "replies"},
	{"network/replies#vendor-profiles", "replies/profiles"},
	{"network/replies#dictionaries", "replies/dictionaries"},
	{"network/replies#walled-garden", "replies/gardens"},
	{"network/replies#test-a-login", "test-login"},
	{"network/replies#address-pools", "address-pools"},
	{"network/eap-radsec-proxy", "radius-access"},
	{"network/flows#register-an-exporter", "nas/*/flows"},
	{"network/flows#traffic-classes", "traffic-classes"},
	{"network/alarms", "region-alarms"},
	{"network/cdr#set-up-a-source", "cdr-sources"},

	{"analysis/reports", "reports"},
	{"analysis/list-price", "reports/list-price-to-cash"},
	{"analysis/assurance#rules", "assurance"},
	{"analysis/assurance#actions-during-outages", "region-actions"},
	{"analysis/assurance#cases", "assurance-cases"},
	{"analysis/churn", "churn"},
	{"analysis/churn#when-a-customer-has-left", "own-fields/analysis"},

	{"admin/staff#users", "users"},
	{"admin/staff#roles", "roles"},
	{"admin/staff#approvals", "approvals"},
	{"admin/sign-in#helping-a-user", "users/*/sign-in"},
	{"admin/sign-in#searching-the-audit-log", "audit"},
	{"admin/jobs", "jobs"},
	{"admin/import", "import"},
	{"admin/backup#in-the-console", "backups"},
	{"start/getting-started#before-you-go-live", "public-url lead-time"},
	{"admin/archive#choose-the-periods", "retention"},
	{"admin/recovery", "recovery"},
	{"admin/webhooks", "webhooks"},
	{"admin/partner-platforms", "partner-platforms"},
	{"admin/partner-platforms#packages-of-a-plan", "catalog/*/on"},
	{"admin/partner-platforms#viewer-tokens", "customers/*/viewer-tokens"},
	{"admin/migration", "branches new-branch customers/*/imported customers/*/imported-sessions"},
	{"admin/migration-extract", "branches/*/extract"},
	{"admin/migration-tables", "branches/*/extract/tables"},
	{"admin/migration-extract#shadow-mode", "branches/*/shadow"},
	{"admin/acquisition", "branches/*/statement"},
	{"admin/migration-map", "branches/*/map branches/*/plan branches/*/grandfather"},
	{"admin/migration-check", "branches/*/check branches/*/waive"},
	{"admin/migration-dry-run", "branches/*/dry-run"},
	{"admin/migration-access", "branches/*/dry-run/access"},
	{"admin/migration-parallel-run", "branches/*/parallel branches/*/new-parallel-run"},
	{"admin/migration-cut-over", "branches/*/wave branches/*/new-wave"},
	{"admin/migration-rehearsal", "branches/*/rehearsal"},
	{"admin/migration-roll-back", "branches/*/roll-back"},
}
