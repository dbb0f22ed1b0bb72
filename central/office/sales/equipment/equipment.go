// Package equipment rents out items by serial number, and holds their deposits. See docs/office/equipment.md.
//
// An item's row names its one open rental, so it is never with two customers. A deposit moves from the account's
// balance to a liability and back, by two adjustments whose keys hold the rental's id. Cash enters and leaves only as
// ordinary payments and payouts.
package equipment

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
)

// States of items and rentals. Only an item is InStock or Retired, and only a rental is Returned.
const (
	InStock  = "in_stock"
	Reserved = "reserved"
	OnRent   = "rented"
	Returned = "returned"
	Damaged  = "damaged"
	Lost     = "lost"
	Retired  = "retired"
)

// Events. Their data: rental, number (the serial number), and for TakenBack the condition.
const (
	HandedOver events.Kind = "equipment.rented"
	TakenBack  events.Kind = "equipment.taken_back"
)

const (
	itemsRoute   = "/v1/equipment"
	rentalsRoute = "/v1/equipment-rentals"
)

// Service keeps the stock and the rentals.
type Service struct {
	env    *feature.Env
	people *records.Service
}

// Register adds the routes and pages.
func Register(env *feature.Env, people *records.Service) *Service {
	s := &Service{env: env, people: people}
	export := func(ctx context.Context, tx store.Tx, customer string) (any, error) {
		return readRentals(ctx, tx, `r.customer = $1 ORDER BY r.started_at, r.id`, customer)
	}
	people.Hold(records.Holder{Name: "equipment", Export: export, Own: export, Tables: []string{"equipment_rentals"}})

	op := func(path, id, summary string, need access.Permission, refs api.Refs) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Equipment", Permission: need, Scope: api.Filtered, Refs: refs}
	}
	a, read, write := env.API, access.SalesRead, access.SalesWrite
	readtx.Report(env, op(itemsRoute, "list-equipment", "List equipment by serial number", read, nil), listItems)
	api.Post(a, op(itemsRoute, "add-equipment", "Add items of one model to the stock", access.SalesConfigure, nil), s.addItems)
	api.Post(a, op(itemsRoute+"/change", "change-equipment", "Change an item that no customer has", access.SalesConfigure, nil), changeItem)
	readtx.Report(env, op(rentalsRoute, "list-rentals", "List rentals, newest first", read, api.Refs{"customer": api.CustomerRef}), listRentals)
	readtx.Get(env, op(rentalsRoute+"/{id}", "get-rental", "Get a rental", read, nil), getRental)
	api.Post(a, op(rentalsRoute, "rent-equipment", "Hand over an item for a running service, and take its deposit", write,
		api.Refs{"subscription": api.SubscriptionRef}), s.rent)
	api.Post(a, op(rentalsRoute+"/{id}/return", "end-rental", "End a rental, and return its deposit to the balance", write, nil), s.takeBack)
	registerPages(env.Console)
	return s
}
