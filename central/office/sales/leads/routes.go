package leads

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/revocation"
	"meridian/central/office/kit/throttle"
)

// Service keeps the leads.
type Service struct {
	env    *feature.Env
	people *records.Service
	guard  *throttle.Guard
}

// Register adds the routes, the console's pages, and the job that deletes old leads.
func Register(env *feature.Env, people *records.Service, guard *throttle.Guard) *Service {
	s := &Service{env: env, people: people, guard: guard}
	s.routes()
	registerPages(env.Console)
	people.Hold(records.Holder{Name: "leads", Export: s.export, Own: s.exportOwn, Erase: s.erase,
		Unlinked: s.unlinked, EraseUnlinked: s.eraseLead, Tables: []string{"leads"}})
	revocation.On(env.Revocations, revokedLead,
		func(ctx context.Context, tx store.Tx, id string, _ revocation.Ended) error {
			return s.eraseLead(ctx, tx, id)
		})
	env.Jobs.ScheduleChore(jobs.Kind{Name: "leads.purge", Run: jobs.Steps(s.purge)}, jobs.Every(24*time.Hour))
	return s
}

const (
	leadsRoute    = "/v1/leads"
	settingsRoute = "/v1/lead-settings"
)

func (s *Service) routes() {
	op := func(need access.Permission, path, id, summary string, refs api.Refs) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Leads", Permission: need, Scope: api.Filtered, Refs: refs}
	}
	const one, read, write = leadsRoute + "/{id}", access.SalesRead, access.SalesWrite
	a, region := s.env.API, api.Refs{"region": api.RegionRef}
	readtx.Report(s.env, op(read, leadsRoute, "list-leads", "List leads", nil), s.list)
	readtx.Get(s.env, op(read, one, "get-lead", "Get a lead with its history", nil), s.get)
	reveal := op(write, one+"/contact", "reveal-lead", "Reveal a lead's contacts", nil)
	reveal.And, reveal.Description = []access.Permission{access.PersonalRead}, "Each call is audited and counts against the user's hourly limit."
	api.Get(a, reveal, s.reveal)

	api.Post(a, op(write, leadsRoute, "create-lead", "Add a lead", region), s.create)
	api.Post(a, op(write, one, "change-lead", "Change a lead's details or owner", region), s.change)
	api.Post(a, op(write, one+"/notes", "add-lead-note", "Record a contact, and set the next call", nil), s.addNote)
	api.Post(a, op(write, one+"/lose", "lose-lead", "Close a lead as lost", nil), s.lose)
	api.Post(a, op(write, one+"/reopen", "reopen-lead", "Reopen a lost lead", nil), s.reopen)
	win := op(write, one+"/win", "win-lead", "Close a lead as won without an order", api.Refs{"customer": api.CustomerRef})
	win.And = []access.Permission{access.CustomersWrite}
	api.Post(a, win, s.winWithoutOrder)
	api.Post(a, op(access.CustomersErase, one+"/delete", "delete-lead", "Delete a lead with its history", nil), s.delete)

	readtx.Get(s.env, op(access.SalesConfigure, settingsRoute, "get-lead-settings", "Get the settings of the public form and of retention", nil),
		readtx.Plain(s.getSettings))
	set := op(access.SalesConfigure, settingsRoute, "set-lead-settings", "Replace the settings of the public form and of retention", nil)
	set.Scope = api.National
	api.Post(a, set, s.setSettings)
}
