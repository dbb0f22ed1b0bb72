package pages

import (
	"maps"

	"meridian/internal/web"
)

// words are the labels of the API's classes, severities, totals and kinds. The catalogs also translate the titles of
// the check's rules and the causes in a parallel run.
func words() map[string]string {
	return map[string]string{
		"equal": web.Mark("Equal"), "differs": web.Mark("Differs"), "blocked": web.Mark("Held back"),
		"rounding": web.Mark("Rounding"), "explained": web.Mark("Explained"), "unexplained": web.Mark("Unexplained"),
		"critical": web.Mark("Critical"), "warning": web.Mark("Warning"), "error": web.Mark("Error"),

		"accounts": web.Mark("Accounts"), "subscriptions": web.Mark("Services"),
		"payments": web.Mark("Payments"), "charges": web.Mark("Charges"), "sessions": web.Mark("Sessions"), "invoices": web.Mark("Invoices"),
		"balances": web.Mark("Accounts in credit"), "debts": web.Mark("Accounts in debt"), "credit_notes": web.Mark("Credit notes"), "nas": "NAS",
		"changes": web.Mark("Changes to moved accounts"), "reversed": web.Mark("Opening balances reversed"), "handed_back": web.Mark("Handed back"),

		"other_price": web.Mark("The new plan has another price"), "other_tax": web.Mark("The new plan has another tax rate"),
		"other_day": web.Mark("Another billing day"), "stopped": web.Mark("A service is stopped"),
		"leaving": web.Mark("A service ends"), "discount_ends": web.Mark("A discount ends"),
		"first_bill": web.Mark("No earlier bill"), "extras": web.Mark("Usage, one-time charges or a new service"),
		"periods": web.Mark("Fees that are not monthly"),

		"same": web.Mark("Same customer"), "different": web.Mark("Different customers"),
		"document": web.Mark("Identity document"), "tax_id": web.Mark("Tax number"), "phone": web.Mark("Phone"), "email": web.Mark("E-mail"),
		"name_address": web.Mark("Name and address"),

		"payment": web.Mark("Payment"), "charge": web.Mark("Charge"), "invoice": web.Mark("Invoice"), "credit_note": web.Mark("Credit note"),
		"fee": web.Mark("Fee"), "usage": web.Mark("Usage"), "other": web.Mark("Other"), "cash": web.Mark("Cash"), "bank": web.Mark("Bank transfer"),
		"card": web.Mark("Card"), "bonus": web.Mark("Bonus"), "adjustment": web.Mark("Adjustment"), "transfer": web.Mark("Transfer"),
	}
}

// mappingWords are the labels of the tables, fields and choices of a mapping that words lacks, or has in another sense.
func mappingWords() map[string]string {
	words := map[string]string{
		"ignore":           web.Mark("Do not read"),
		"customers":        web.Mark("Customers"),
		"plans":            web.Mark("Old plans"),
		"currency":         web.Mark("Currency"),
		"time_zone":        web.Mark("Time zone"),
		"id":               web.Mark("Id of the row"),
		"name":             web.Mark("Name"),
		"company":          web.Mark("Is a company"),
		"address":          web.Mark("Address"),
		"note":             web.Mark("Note"),
		"since":            web.Mark("Date of joining"),
		"status":           web.Mark("Status"),
		"customer":         web.Mark("Id of the customer"),
		"account":          web.Mark("Id of the account or customer"),
		"number":           web.Mark("Contract or invoice number"),
		"balance":          web.Mark("Balance (debt is negative)"),
		"debt":             web.Mark("Debt (credit is negative)"),
		"earlier_balance":  web.Mark("Balance before the history"),
		"credit_limit":     web.Mark("Credit limit"),
		"unlimited_credit": web.Mark("Has unlimited credit"),
		"credit_until":     web.Mark("End of the credit"),
		"postpaid":         web.Mark("Is postpaid"),
		"closed_at":        web.Mark("Date of closing"),
		"closed":           web.Mark("Closed for good"),
		"group":            web.Mark("Group for waves"),
		"price":            web.Mark("Price"),
		"tax_included":     web.Mark("The price includes tax"),
		"period":           web.Mark("Period of the fee"),
		"down_kbps":        web.Mark("Download, kbit/s"),
		"up_kbps":          web.Mark("Upload, kbit/s"),
		"down_mbps":        web.Mark("Download, Mbit/s"),
		"up_mbps":          web.Mark("Upload, Mbit/s"),
		"included_mb":      web.Mark("Included MB"),
		"price_per_mb":     web.Mark("Price per MB"),
		"speed_unknown":    web.Mark("Speed not known"),
		"max_sessions":     web.Mark("Sessions at once"),
		"plan":             web.Mark("Id or name of the plan"),
		"login":            web.Mark("Login"),
		"password":         web.Mark("Password"),
		"password_type":    web.Mark("Type of the password's hash"),
		"free_until":       web.Mark("Free until"),
		"paid_until":       web.Mark("Paid until"),
		"starts_at":        web.Mark("No service before"),
		"ends_at":          web.Mark("End of the service"),
		"ip_address":       web.Mark("IP address"),
		"mac":              web.Mark("MAC address"),
		"reply":            web.Mark("RADIUS attributes"),
		"secret":           web.Mark("Shared secret"),
		"vendor":           web.Mark("Vendor"),
		"date":             web.Mark("Date"),
		"time":             web.Mark("Date"),
		"due":              web.Mark("Due date"),
		"total":            web.Mark("Amount"),
		"amount":           web.Mark("Amount"),
		"open":             web.Mark("Still to pay"),
		"method":           web.Mark("Payment method"),
		"reference":        web.Mark("Receipt or reference"),
		"paid_to":          web.Mark("Bank account that received it"),
		"employee":         web.Mark("Employee"),
		"subscription":     web.Mark("Id of the service"),
		"kind":             web.Mark("Kind of charge"),
		"direction":        web.Mark("Debit or credit"),
		"start":            web.Mark("Start of the session"),
		"stop":             web.Mark("End of the session"),
		"up_bytes":         web.Mark("Bytes uploaded"),
		"down_bytes":       web.Mark("Bytes downloaded"),
		"active":           web.Mark("In service"),
		"suspended":        web.Mark("Stopped until the debt is paid"),
		"blocked":          web.Mark("Barred until staff lift it"),
		"paused":           web.Mark("Paused"),
		"keep":             web.Mark("Take the amount as it is"),
		"reverse":          web.Mark("Reverse the amount's sign"),
		"skip":             web.Mark("Leave the row out"),
		"yes":              web.Mark("Yes"),
		"no":               web.Mark("No"),
	}
	maps.Copy(words, contractWords())
	return words
}

// contractWords are the mappingWords for the terms of a contract.
func contractWords() map[string]string {
	return map[string]string{
		"billing_day":         web.Mark("Day of the month for bills"),
		"days_to_pay":         web.Mark("Days to pay an invoice"),
		"payer_accounts":      web.Mark("Payers' bank accounts"),
		"service":             web.Mark("Kind of service"),
		"add_on":              web.Mark("Add-on"),
		"tax_rate":            web.Mark("Tax rate, %"),
		"net_price":           web.Mark("The price excludes tax"),
		"price_without_tax":   web.Mark("Price without tax"),
		"in_arrears":          web.Mark("Is charged at the period's end"),
		"calendar":            web.Mark("Is charged for calendar months"),
		"discount_percent":    web.Mark("Discount, %"),
		"discount_amount":     web.Mark("Discount as an amount"),
		"discount_until":      web.Mark("End of the discount"),
		"term_from":           web.Mark("Start of the minimum term"),
		"term_until":          web.Mark("End of the minimum term"),
		"exit_fee":            web.Mark("Exit fee with tax"),
		"exit_fee_declines":   web.Mark("The exit fee declines"),
		"paused_until":        web.Mark("End of the pause"),
		"segment":             web.Mark("Segment"),
		"channel":             web.Mark("Channel"),
		"birthday":            web.Mark("Birthday"),
		"due_date":            web.Mark("Due date"),
		"internet":            web.Mark("Internet"),
		"tv":                  web.Mark("Television"),
		"voice":               web.Mark("Telephony"),
		"partner":             web.Mark("Other, without network access"),
		"last_covered_day":    web.Mark("The last day that is covered"),
		"first_uncovered_day": web.Mark("The first day that is not covered"),
	}
}
