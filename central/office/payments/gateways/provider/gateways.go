package provider

import (
	"regexp"

	"meridian/internal/pure/money"
)

// Gateways lists the supported gateways, in the order in which the console offers them.
func Gateways() []Gateway {
	return []Gateway{stripeGateway(), yooKassaGateway(), paymobGateway()}
}

// Gateway describes a kind of card gateway. The API, its checks and the console's form are derived from it.
type Gateway struct {
	Kind string // its id in the API and in the database; it never changes
	Name string // as staff know it

	// Fields are the Settings that it uses, by their JSON names. secret_key is always required, and api_url always
	// allowed. A gateway with receipt_vat gets an Order.Receipt when that is set.
	Fields map[string]Field
	// TestKeys matches the secret keys that move no money. Only a test installation accepts them.
	TestKeys *regexp.Regexp
	// NeedsPhone fills Order.Payer, and refuses a payment if the customer has no phone number.
	NeedsPhone bool
	// Minimum returns the smallest amount that the gateway charges. It may be nil.
	Minimum func(money.Currency) money.Amount

	// New returns the gateway's calls. They may also implement Charger, Finder, Lister, Inquirer, Expirer and Tester.
	New func(Config) Provider
}

// Field says how a gateway uses one of the Settings.
type Field struct {
	Hint     string // a sentence for the form, in English; it is translated if the catalogs have it
	Required bool
	Numeric  bool // a value must be a positive whole number
}
