// Package screening checks an applicant: it finds duplicates and their debts, keeps the blocklist, and chooses a credit
// class by rules or by an outside service. See docs/office/applicant-checks.md.
package screening

import (
	"net/http"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/outbox"
	"meridian/internal/send/webhook"
)

const (
	searchRoute    = "/v1/screenings"
	blocklistRoute = "/v1/blocklist"
	checksRoute    = "/v1/credit-checks"
	policyRoute    = "/v1/credit-policy"
)

// Service screens applicants.
type Service struct {
	env    *feature.Env
	people *records.Service
	guard  webhook.Guard
	client *http.Client
}

// Register adds the routes, the pages and the job that asks the outside service.
func Register(env *feature.Env, people *records.Service) *Service {
	guard := outbox.Guard(env)
	s := &Service{env: env, people: people, guard: guard, client: guard.Client(outsideTimeout)}
	env.Jobs.Register(jobs.Kind{Name: askJob, Run: s.ask})
	env.Holds.Add(hold.Kind{Name: hold.CreditChecks, Jobs: []string{askJob}})
	people.Hold(records.Holder{Name: "credit_checks", Export: exportChecks, Erase: eraseChecks, Tables: []string{"credit_checks"}})

	op := func(path, id, summary string, scope api.Scope, need access.Permission, and ...access.Permission) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Applicant checks", Permission: need, And: and, Scope: scope}
	}
	ofCustomer := func(o api.Op) api.Op {
		o.Refs = api.Refs{"customer": api.CustomerRef}
		return o
	}
	a, read := env.API, access.SalesRead
	api.Query(a, ofCustomer(op(searchRoute, "screen-applicant", "Search for an applicant's duplicates, debts and blocklist entries",
		api.Filtered, read, access.PersonalRead, access.CustomersRead)), readtx.Wrap(env.DB, "screening.screen", s.screenRoute))

	readtx.Report(env, op(blocklistRoute, "list-blocklist", "List the blocklist, newest first", api.National, read), listBlocks)
	api.Post(a, op(blocklistRoute, "add-to-blocklist", "Block a document, phone or e-mail address", api.National, access.AssuranceManage), s.addBlock)
	api.Post(a, op(blocklistRoute+"/{id}/remove", "remove-from-blocklist", "Remove a blocklist entry", api.National, access.AssuranceManage), removeBlock)

	readtx.Report(env, ofCustomer(op(checksRoute, "list-credit-checks", "List credit checks, newest first", api.Filtered, read)), listChecks)
	readtx.Get(env, op(checksRoute+"/{id}", "get-credit-check", "Get a credit check", api.Filtered, read), getCheck)
	api.Post(a, ofCustomer(op(checksRoute, "start-credit-check", "Check a customer's credit outside an order", api.ByRef, access.SalesWrite)), s.checkRoute)
	api.Post(a, op(checksRoute+"/{id}/decide", "decide-credit-check", "Decide or overrule a credit check", api.Filtered, access.CreditWrite), s.decideRoute)
	readtx.Get(env, op(policyRoute, "get-credit-policy", "Get the rules of credit checks", api.Shared, access.SalesConfigure),
		readtx.Plain(loadPolicy))
	api.Post(a, op(policyRoute, "set-credit-policy", "Replace the rules of credit checks", api.National, access.SalesConfigure), s.setPolicy)
	registerPages(env.Console)
	return s
}

type byID struct {
	ID string `json:"-" path:"id"`
}

// visibleSQL says whether a user sees the customer c. $1 is true for a user with all regions, and $2 lists the regions.
func visibleSQL() string { return `($1::BOOL OR ` + corerows.Scope("$2").Customer(`c.id`) + `)` }
