package portal

import "meridian/central/core/access"

// Capability is a part of self-care that the operator can switch off.
type Capability string

// Capabilities.
const (
	Always           Capability = "always" // it has no switch
	Expenses         Capability = "expenses"
	Sessions         Capability = "sessions"
	Invoices         Capability = "invoices"
	CardPayments     Capability = "card_payments"
	Vouchers         Capability = "vouchers"
	AutoPay          Capability = "auto_pay"
	PromisedPayments Capability = "promised_payments"
	Transfers        Capability = "transfers"
	PlanChange       Capability = "plan_change"
	Packs            Capability = "packs"
	Turbo            Capability = "turbo"
	Pause            Capability = "pause"
	ServicePassword  Capability = "service_password"
	Referrals        Capability = "referrals"
	Contacts         Capability = "contacts"
	Notifications    Capability = "notifications"
	Consents         Capability = "consents"
	DataDownload     Capability = "data_download"
	Tickets          Capability = "tickets"
	Branches         Capability = "branches"
)

// Capabilities lists those that have a switch.
func Capabilities() []Capability {
	return []Capability{
		Expenses, Sessions, Invoices, CardPayments, Vouchers, AutoPay, PromisedPayments, Transfers, PlanChange, Packs, Turbo, Pause,
		ServicePassword, Referrals, Contacts, Notifications, Consents, DataDownload, Tickets, Branches,
	}
}

// viewPermissions are what an agent needs to look on. Every page shows the customer's name, and most show money.
func viewPermissions() []access.Permission {
	return []access.Permission{access.PortalView, access.CustomersRead, access.PersonalRead, access.MoneyRead}
}

// permission is what an agent needs beside viewPermissions to see this part.
func (c Capability) permission() access.Permission {
	switch c {
	case Sessions:
		return access.SessionsRead
	case Invoices:
		return access.InvoicesRead
	case Tickets:
		return access.TicketsRead
	default:
		return access.SignedIn
	}
}
