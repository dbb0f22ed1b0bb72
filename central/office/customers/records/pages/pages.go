// Package pages is the console's search, its lists of customers, accounts, subscriptions, payments and
// orders, and the pages that show and change a customer's details.
package pages

import (
	"cmp"
	"context"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

const textContext = web.Context("customers/pages")

const (
	listPath = "/console/customers"
	newPath  = listPath + "/new"
	apiPath  = "/v1/customers"
)

// Register adds the pages.
func Register(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(console.SearchPath, access.SignedIn, searchPage)
	p.Get(listPath, access.CustomersRead, customersPage)
	p.Get("/console/accounts", access.CustomersRead, accountsPage)
	p.Get("/console/subscriptions", access.CustomersRead, subscriptionsPage)
	p.Get("/console/orders", access.CustomersRead, ordersPage)
	p.Get("/console/payments", access.MoneyRead, paymentsPage)

	p.Form(newPath, access.CustomersWrite, newPage)
	p.Get(listPath+"/{id}/details", access.CustomersRead, detailsPage)
	console.Extend(p, frame.Tab{Label: web.Mark("Details"), Page: "details", Order: 160})
	console.Extend(p, frame.Card(unitsCard))
	p.Post(listPath+"/{id}/details", access.CustomersReveal, detailsPage)
	p.Form(listPath+"/{id}/edit", access.CustomersWrite, editPage)
	p.Form(listPath+"/{id}/service-fields", access.CustomersWrite, serviceFieldsPage)
	p.Get(ownFieldsPath, access.SalesConfigure, ownFieldsPage)
	p.Form(baseSettingsPath, access.SalesConfigure, baseSettingsPage)
	p.Form(ownFieldsPath+"/edit", access.SalesConfigure, ownFieldPage)
	p.Form(listPath+"/{id}/payers", access.CustomersWrite, payersPage)
	p.Post(listPath+"/{id}/export", access.CustomersReveal, exportPage)
	p.Form(listPath+"/{id}/erase", access.CustomersErase, erasePage)
}

// nameOf stands in for a name that the user may not see.
func nameOf(ctx context.Context, name string) string {
	if name == records.ErasedName {
		return web.T(ctx, "Erased customer")
	}
	return cmp.Or(name, web.T(ctx, "Customer"))
}

// customerCell links a customer.
func customerCell(r *console.Request, id, name string) web.Cell {
	return web.Link(nameOf(r, name), frame.Link(id, chosenAction(r)))
}

// numberCell links an account's number to its customer. An account that waits for its number shows its id.
func numberCell(r *console.Request, customer, account, number string) web.Cell {
	return web.Cell{Text: cmp.Or(number, account), Href: customerCell(r, customer, "").Href, Code: true}
}

// label translates a code of the API.
func label(ctx context.Context, code string) string {
	return web.T(ctx, cmp.Or(map[string]string{
		"individual": web.Mark("Individual"), "company": web.Mark("Company"), "branch": web.Mark("Subsidiary"),
		"department":   web.Mark("Department"),
		records.Active: web.Mark("Active"), records.Unpaid: web.Mark("Unpaid"),
		records.Barred: web.Mark("Barred"), records.Terminated: web.Mark("Terminated"),
		feed.BlockedSuspended: web.Mark("Suspended for debt"), feed.BlockedPaused: web.Mark("Paused"),
		"open": web.Mark("Waiting for the region"), "executed": web.Mark("Done"), "refused": web.Mark("Refused"),
		"negative": web.Mark("In debt"), "zero": web.Mark("Zero"), "positive": web.Mark("In credit"),
		"home": web.Mark("Home address"), "billing": web.Mark("Billing address"),
		"service": web.Mark("Service address"), "legal": web.Mark("Registered address"),
		"passport": web.Mark("Passport"), "id_card": web.Mark("Identity card"), "residence_permit": web.Mark("Residence permit"),
		"driving_licence": web.Mark("Driving licence"), "other": web.Mark("Other document"),
		"marketing_email": web.Mark("Offers by e-mail"), "marketing_sms": web.Mark("Offers by SMS"), "marketing_calls": web.Mark("Offers by phone"),
		"data_sharing": web.Mark("Sharing data with partners"),
		"phone":        web.Mark("Phone"), "email": web.Mark("E-mail"), "document": web.Mark("Document or tax number"), "login": web.Mark("Login"),
		"ip": web.Mark("IP address"), "mac": web.Mark("MAC address"), "contract": web.Mark("Old contract number"),
		"address": web.Mark("Postal address"), records.SimilarName: web.Mark("Similar name"),
		"field": web.Mark("Own fields"), "old_invoice": web.Mark("Invoice number"), "bank_account": web.Mark("Bank account"),
		"cash": web.Mark("Cash"), "card": web.Mark("Card"), "bank": web.Mark("Bank transfer"), "opening balance": web.Mark("Opening balance"),
		"voucher": web.Mark("Voucher"), "import": web.Mark("First payment"),
	}[code], code))
}

func options(ctx context.Context, codes ...string) []web.Option {
	out := make([]web.Option, len(codes))
	for i, code := range codes {
		out[i] = web.Option{Value: code, Label: label(ctx, code)}
	}
	return out
}

func statusTag(ctx context.Context, status string) web.Cell {
	tones := map[string]web.Tone{records.Active: web.OK, records.Unpaid: web.Bad, records.Barred: web.Warn,
		"open": web.Info, "executed": web.OK, "refused": web.Bad,
		feed.BlockedSuspended: web.Bad}
	return web.Tag(cmp.Or(tones[status], web.Neutral), label(ctx, status))
}

// The API's refusals that staff can meet on these pages. The console translates them.
var _ = []string{
	web.Mark("not a phone number"), web.Mark("write 5 to 15 digits, such as +44 7700 900123"),
	web.Mark("not an e-mail address"), web.Mark("write an address such as ann@example.com"),
	web.Mark("the document expires before it was issued"), web.Mark("check both dates"),
	web.Mark("not a valid amount"), web.Mark("write a decimal such as 25.00 or -3.20"),
	web.Mark("the customer's personal data has been erased"), web.Mark("create a new customer"),
	web.Mark("the customer still has a service"), web.Mark("terminate all their services, wait until the region confirms it, and erase again"),
	web.Mark("the customer has branches or departments"), web.Mark("erase or move them first"),
	web.Mark("a unit cannot be placed below itself"), web.Mark("choose another parent"),
	web.Mark("the customer also has services outside your regions"), web.Mark("ask a colleague who works in all of the customer's regions"),
	web.Mark("a customer outside your regions has this contact too"),
}
