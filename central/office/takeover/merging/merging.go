// Package merging finds customers who may be one person, and lets staff merge them or mark them as different. The rule
// is records.Person.Resembles. See docs/office/customers.md.
package merging

import (
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
)

// PairsPath is where the API lists likely duplicates.
const PairsPath = "/v1/duplicate-customers"

type service struct {
	*feature.Env
	customers *records.Service
	billing   *runs.Service
}

// Register adds the routes, and the loop that compares each changed customer with the others.
func Register(env *feature.Env, base *records.Service, bills *runs.Service) {
	const tag = "Customers"
	s := &service{env, base, bills}
	base.Hold(records.Holder{Name: "duplicates", Merge: movePairs})
	readtx.Get(env, api.Op{Path: PairsPath, ID: "list-duplicate-customers", Summary: "List pairs of customers who may be one person", Tag: tag,
		Permission: access.CustomersRead, And: []access.Permission{access.PersonalRead}, Scope: api.Filtered,
		Refs: api.Refs{"customer": api.CustomerRef}}, s.list)
	api.Post(env.API, api.Op{Path: PairsPath + "/different", ID: "mark-customers-different",
		Summary: "Record that two customers are different people", Tag: tag,
		Permission: access.CustomersWrite, Scope: api.ByRef, Refs: api.Refs{"customer": api.CustomerRef, "other": api.CustomerRef}}, s.markDifferent)

	both := api.Refs{"id": api.CustomerRef, "into": api.CustomerRef}
	readtx.Get(env, api.Op{Path: "/v1/customers/{id}/merge-preview", ID: "preview-customer-merge",
		Summary: "Preview the merge of a duplicate into another customer", Tag: tag,
		Permission: access.CustomersErase, And: []access.Permission{access.CustomersRead}, Scope: api.ByRef, Refs: both}, s.preview)
	api.Post(env.API, api.Op{Path: "/v1/customers/{id}/merge", ID: "merge-customer", Summary: "Merge a duplicate into another customer", Tag: tag,
		Description: "It moves no money, and cannot be undone.",
		Permission:  access.CustomersErase, And: []access.Permission{access.CustomersWrite}, Scope: api.ByRef, Refs: both}, s.merge)

	loop.Start(env, loop.Loop{Name: "find duplicate customers", RealTime: true, Every: time.Second, FirstOnly: true,
		Step: loop.Drain((&afterImports{env: env, work: s.compare}).batch),
		When: feature.Probe{Due: []string{records.UncomparedSQL + ` AND $1::BOOL`}, Args: func() []any { return []any{env.DataKey.Err() == nil} }}})
}
