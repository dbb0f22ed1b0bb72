// Package care serves the staff who talk to customers: whether a customer's service works and why not, statements,
// history and notes, previews of orders, and the actions on a service. Its pages are in package pages.
//
// It prices nothing. A preview comes from the subscriber's region, or from the service's timeline
// while the region is offline.
package care

import (
	"sync"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// Channel is the sales channel of the console, for offerings that are limited to channels.
const Channel = tariff.OfficeChannel

type service struct {
	*feature.Env
	customers *records.Service
	asker     *asker
	responded sync.Map // by region, when it last did: see checkRegion

	assumed []contract.Discount // not given yet, but counted in estimates
}

// Register adds the routes.
func Register(env *feature.Env, base *records.Service) {
	s := &service{Env: env, customers: base, asker: newAsker(env.Core.Regions)}
	base.Hold(records.Holder{Name: "notes", Export: s.exportNotes, Erase: eraseNotes, Tables: []string{"customer_notes"}})
	env.Run(s.asker.probe)
	s.registerDiscounts()
	env.API.OrderWarnings = s.warningsWithAddOns

	op := func(path, id, summary string, need access.Permission, refs api.Refs) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Customer care", Permission: need, Scope: api.ByRef, Refs: refs}
	}
	filtered := func(o api.Op) api.Op {
		o.Scope = api.Filtered
		return o
	}
	customer, subscription := api.Refs{"id": api.CustomerRef}, api.Refs{"id": api.SubscriptionRef}
	sale := api.Refs{"id": api.CustomerRef, "account": api.AccountRef, "region": api.RegionRef}
	offers := api.Refs{"id": api.CustomerRef, "account": api.AccountRef, "region": api.RegionRef, "subscription": api.SubscriptionRef}

	api.Get(env.API, filtered(op("/v1/customers/{id}/overview", "get-customer-overview",
		"Get whether a customer's services work, with balances and allowances", access.CustomersRead, customer)), s.overview)
	api.Get(env.API, filtered(op("/v1/customers/{id}/history", "list-customer-history",
		"List a customer's history with notes, newest first", access.CustomersRead, customer)), s.history)
	api.Post(env.API, op("/v1/customers/{id}/notes", "add-note", "Add a note to a customer's history", access.CustomersWrite, customer), s.addNote)
	readtx.Get(env, op("/v1/accounts/{id}/activity", "get-account-activity",
		"Get an account's charges and payments, with usage summed by day", access.MoneyRead, api.Refs{"id": api.AccountRef}), s.activity)
	readtx.Get(env, op("/v1/accounts/{id}/next-bill", "get-next-bill",
		"Get an account's next invoice or debit, with its lines", access.MoneyRead, api.Refs{"id": api.AccountRef}), s.nextBill)

	readtx.Get(env, op("/v1/customers/{id}/offers", "list-customer-offers", "List the plans that a customer may buy", access.CustomersRead, offers), s.offers)
	readtx.Get(env, op("/v1/customers/{id}/service-preview", "preview-service",
		"Preview the first charges of a new service", access.CustomersRead, sale), s.previewService)
	api.Get(env.API, op("/v1/subscriptions/{id}/order-preview", "preview-order",
		"Preview what a plan change, an unbar or a termination will charge", access.CustomersRead, subscription), s.previewWithAddOns)
	api.Post(env.API, op("/v1/subscriptions/{id}/disconnect", "disconnect-subscription",
		"Disconnect a subscription's open sessions", access.SessionsDisconnect, subscription), s.disconnect)
}
