package collections

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/readtx"
)

func (s *Service) routes() {
	a := s.env.API
	op := func(path, id, summary, description string, need access.Permission, scope api.Scope) api.Op {
		o := api.Op{Path: "/v1/" + path, ID: id, Summary: summary, Description: description, Tag: "Collections", Permission: need, Scope: scope}
		if scope == api.ByRef {
			o.Refs = api.Refs{"id": api.AccountRef}
		}
		return o
	}
	const read, manage = access.InvoicesRead, access.CollectionsManage

	readtx.Get(s.env, op("collections/policies", "list-collection-policies", "List the collection policy of each credit class",
		"A class without a policy has a template, which is off.", read, api.Shared), s.listPolicies)
	api.Post(a, op("collections/policies", "set-collection-policy", "Create or replace a collection policy",
		"Steps that were taken are not repeated. Turning a policy off lifts its restrictions.", manage, api.National), s.setPolicy)
	readtx.Get(s.env, op("collections/calendar", "get-collection-calendar",
		"Get the days and hours in which services may be cut off", "", read, api.Shared), s.getCalendar)
	api.Post(a, op("collections/calendar", "set-collection-calendar",
		"Set the days and hours in which services may be cut off", "", manage, api.National), s.setCalendar)

	readtx.Get(s.env, op("collections/debtors", "list-debtors",
		"List the accounts with overdue invoices, and their next steps", sparse, read, api.Filtered), s.listDebtors)
	readtx.Get(s.env, op("collections/dry-run", "dry-run-collections", "List what a collections run would do", sparse, manage, api.National), s.dryRun)
	api.Post(a, op("collections/runs", "start-collection-run", "Take the collection steps that are due now",
		"A run also starts every hour.", manage, api.National), s.startRun)

	api.Get(a, op("collections/handovers", "list-handovers", "List the invoices that were handed over to agencies", "", manage, api.National), s.listHandovers)
	file := op("collections/handovers/file", "export-handovers", "Export the handed-over invoices with the debtors' contacts",
		"A CSV file for the agency. It is audited, and counts against the user's export limit.", manage, api.National)
	file.And = []access.Permission{access.CustomersExport, access.PersonalRead, access.MoneyRead}
	api.GetFile(a, file, "text/csv", s.handoverFile)

	readtx.Get(s.env, op("accounts/{id}/collections", "get-account-collections",
		"Get an account's overdue invoices, collection steps and holds", "", read, api.ByRef), s.getAccount)
	api.Post(a, op("accounts/{id}/collection-holds", "hold-collections", "Keep an account out of collection",
		"Its restrictions are lifted at once.", manage, api.ByRef), s.holdRoute)
	api.Post(a, op("accounts/{id}/collection-holds/{hold}/release", "release-collection-hold",
		"End a hold or a dispute", "", manage, api.ByRef), s.releaseRoute)
	api.Post(a, op("invoices/{id}/disputes", "dispute-invoice", "Keep a disputed amount of an invoice out of collection",
		"The steps continue for the rest of the invoice, except termination, hand-over and write-off.", manage, api.Filtered), s.disputeRoute)
}

const sparse = "A page may have fewer items than limit, or none, although next is set."

// policies returns one policy for each credit class.
func (s *Service) policies(ctx context.Context, tx store.Tx) ([]CollectionPolicy, error) {
	stored, err := storedPolicies(ctx, tx)
	if err != nil {
		return nil, err
	}
	classes, err := postpaid.Classes(ctx, tx, s.env)
	return db.Column(classes, func(k postpaid.CreditClass) CollectionPolicy {
		p := stored[k.ID]
		if p == nil {
			p = &CollectionPolicy{Class: k.ID, Currency: k.Currency, Steps: template(), Template: true}
		}
		p.Name = k.Name
		return *p
	}), err
}

func errNoClass(class string) error {
	return fault.Bad("class", class, "there is no such credit class", "choose one from the list of credit classes")
}

func (s *Service) listPolicies(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (api.List[CollectionPolicy], error) {
	list, err := s.policies(ctx, tx)
	return api.List[CollectionPolicy]{Items: list}, err
}

func (s *Service) setPolicy(ctx context.Context, tx store.Tx, c *api.Call, in CollectionPolicy) (CollectionPolicy, error) {
	classes, err := postpaid.Classes(ctx, tx, s.env)
	if err != nil {
		return in, err
	}
	i := slices.IndexFunc(classes, func(k postpaid.CreditClass) bool { return k.ID == in.Class })
	if i < 0 {
		return in, errNoClass(in.Class)
	}
	in.Name, in.Currency, in.Template, in.Steps = classes[i].Name, classes[i].Currency, false, append([]CollectionStep{}, in.Steps...)
	if err := in.check(); err != nil {
		return in, err
	}
	stored, err := storedPolicies(ctx, tx)
	if err != nil {
		return in, err
	}
	body, err := json.Marshal(in)
	if err != nil {
		return in, fmt.Errorf("encode a collection policy: %w", err)
	}
	if _, err := db.Exec(ctx, tx, "store a collection policy",
		`INSERT INTO collection_policies (class, body) VALUES ($1, $2)
			ON CONFLICT (class) DO UPDATE SET body = excluded.body`, in.Class, string(body)); err != nil {
		return in, err
	}
	c.Object = "collection-policy/" + in.Class
	if before := stored[in.Class]; before != nil {
		if c.Before = before; before.Active && !in.Active {
			_, err = s.startRun(ctx, tx, c, struct{}{})
		}
	}
	return in, err
}

func (s *Service) getCalendar(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (calendar.Calendar, error) {
	return calendar.Load(ctx, tx, calendarName)
}

func (s *Service) setCalendar(ctx context.Context, tx store.Tx, c *api.Call, in calendar.Calendar) (out calendar.Calendar, err error) {
	if c.Before, err = calendar.Load(ctx, tx, calendarName); err != nil {
		return out, err
	}
	return calendar.Save(ctx, tx, calendarName, in)
}
