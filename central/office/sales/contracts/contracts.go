// Package contracts issues numbered service contracts from editable texts, and prints them as PDF. An issued
// contract's text is sealed with the customer's key and never changes. See docs/office/contracts.md.
package contracts

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/internal/web"
)

// Issued is the event of a new contract. Its data: contract, number.
const Issued events.Kind = "contract.issued"

const (
	route          = "/v1/contracts"
	templatesRoute = "/v1/contract-templates"
	columns        = `id, number, sales_order, customer, region, language, issued_at, voided_at`
)

// Contract describes an issued contract. It holds no personal data.
type Contract struct {
	ID       string     `json:"id"`
	Number   string     `json:"number"`
	Order    string     `db:"sales_order" json:"order,omitempty"`
	Customer string     `json:"customer"`
	Region   string     `json:"region"`
	Language string     `json:"language"`
	IssuedAt time.Time  `json:"issued_at"`
	VoidedAt *time.Time `doc:"When it was replaced, or its order cancelled." json:"voided_at,omitempty"`
}

// Service issues contracts.
type Service struct {
	env    *feature.Env
	people *records.Service
	zone   *time.Location
}

// Register adds the routes and pages.
func Register(env *feature.Env, people *records.Service) *Service {
	s := &Service{env: env, people: people, zone: tz.Of(env.Installation)}
	people.Hold(records.Holder{Name: "contracts", Export: s.export, Own: s.export, Erase: erase, Tables: []string{"contracts"}})

	op := func(path, id, summary string, need access.Permission, scope api.Scope) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Contracts", Permission: need, Scope: scope}
	}
	list := op(route, "list-contracts", "List contracts, newest first", access.SalesRead, api.Filtered)
	list.Refs = api.Refs{"customer": api.CustomerRef}
	readtx.Report(env, list, listContracts)
	file := op(route+"/{id}/pdf", "get-contract-pdf", "Get a contract as PDF", access.SalesRead, api.Filtered)
	file.And, file.Description = []access.Permission{access.CustomersReveal, access.PersonalRead}, "Each call is audited and counts as revealing a customer."
	api.GetFile(env.API, file, "application/pdf", s.print)

	const template, configure = templatesRoute + "/{language}", access.SalesConfigure
	readtx.Get(env, op(template, "get-contract-template", "Get the contract text of a language", configure, api.Shared), getTemplate)
	api.Post(env.API, op(template, "set-contract-template", "Set the text of future contracts", configure, api.National), setTemplate)
	api.GetFile(env.API, op(template+"/sample", "get-contract-sample",
		"Get the contract text as PDF, with its placeholders", configure, api.Shared), "application/pdf", s.sample)
	registerPages(env.Console)
	return s
}

// in returns a context for the texts and formats of a language.
func (s *Service) in(ctx context.Context, language string) context.Context {
	longAgo := time.Unix(0, 0) // the formats leave out the current year
	return web.WithLocale(ctx, web.Locale{Language: language, Zone: s.zone, Now: longAgo, Context: textContext})
}
