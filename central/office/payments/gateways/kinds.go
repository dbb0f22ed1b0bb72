package gateways

import (
	"context"
	"strings"
	"sync"

	"meridian/central/base/fault"
	"meridian/central/database/db"
	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const kindTest = "test"

// Remedies.
const (
	copyValue = "copy it from the gateway's dashboard"
	//nolint:gosec // a remedy
	copySecret = "copy it from the gateway's dashboard; a new API address needs the secrets again"
)

func testKind() provider.Gateway {
	calls := func(provider.Config) provider.Provider { return testGateway{step: money.Currency.MinorUnit} }
	return provider.Gateway{Kind: kindTest, Name: web.Mark("Test gateway"), New: calls}
}

func allKinds() []provider.Gateway { return append(provider.Gateways(), testKind()) }

var realKinds = sync.OnceValue(provider.Gateways)

// kindOf returns the test gateway for a kind that only a later version knows. Production starts no payment with it.
func kindOf(kind string) provider.Gateway {
	for _, k := range realKinds() {
		if k.Kind == kind {
			return k
		}
	}
	return testKind()
}

func isTestKey(kind, key string) bool {
	pattern := kindOf(kind).TestKeys
	return pattern != nil && pattern.MatchString(key)
}

// checkFields holds settings to the gateway's descriptor.
func checkFields(c *fault.Collector, kind string, s provider.Settings) {
	fields := kindOf(kind).Fields
	check := func(name, value, remedy string) {
		c.Need(value != "" || !fields[name].Required, name, "", "this gateway needs this setting", remedy)
		c.Need(value == "" || !fields[name].Numeric || number.MatchString(value), name, "", "this must be a number", remedy)
	}
	check("webhook_secret", s.WebhookSecret, copySecret)
	check("merchant_id", s.MerchantID, copyValue)
	check("public_key", s.PublicKey, copyValue)
	check("api_key", s.APIKey, copySecret)
	check("api_url", s.APIURL, copyValue)
	check("receipt_vat", s.ReceiptVAT, copyValue)
	check("tax_system", s.TaxSystem, copyValue)
	_, receipts := fields["receipt_vat"]
	c.Need(receipts || s.ReceiptVAT == "", "receipt_vat", s.ReceiptVAT, "this gateway sends no fiscal receipts",
		"leave it out")
}

func kindOptions(ctx context.Context) []web.Option {
	return db.Column(allKinds(), func(k provider.Gateway) web.Option {
		return web.Option{Value: k.Kind, Label: web.T(ctx, k.Name)}
	})
}

// fieldHint says which gateways use a setting, and how. The general sentences come first.
func fieldHint(ctx context.Context, name string, sentences ...string) string {
	for _, k := range realKinds() {
		switch field, used := k.Fields[name]; {
		case field.Hint != "":
			sentences = append(sentences, web.T(ctx, "For {gateway}: {hint}", k.Name, web.T(ctx, field.Hint)))
		case used:
			sentences = append(sentences, web.T(ctx, "For {gateway}.", k.Name))
		}
	}
	return strings.Join(sentences, " ")
}
