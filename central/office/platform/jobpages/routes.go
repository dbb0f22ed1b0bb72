package jobpages

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
)

type jobFilter struct {
	api.Page
	State string `enum:"queued,running,done,failed,cancelled" json:"-" query:"state"`
	Kind  string `json:"-" maxLength:"100" query:"kind"`
}

type jobRef struct {
	ID string `json:"-" path:"id"`
}

type eventFilter struct {
	api.Page
	Customer string `json:"-" path:"id"`
	Kind     string `doc:"Only events of this kind, such as payment.received." json:"-" maxLength:"100" query:"kind"`
}

// CustomerEvent is an event as the API shows it.
type CustomerEvent struct {
	ID           string            `json:"id"`
	Kind         string            `doc:"What happened, as object.verb." json:"kind"`
	At           time.Time         `json:"at"`
	Account      string            `json:"account,omitempty"`
	Subscription string            `json:"subscription,omitempty"`
	Actor        string            `doc:"The login of the staff user. Absent when the system acted." json:"actor,omitempty"`
	Amount       string            `json:"amount,omitempty" needs:"money:read"`
	Currency     string            `json:"currency,omitempty" needs:"money:read"`
	Data         map[string]string `doc:"Ids and codes that depend on the kind." json:"data,omitempty"`
}

type routes struct{ *feature.Env }

func registerRoutes(env *feature.Env) {
	r := routes{env}
	op := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Jobs", Permission: need, Scope: api.National}
	}
	readtx.Get(env, op("/v1/jobs", "list-jobs", "List jobs, newest first", access.JobsRead), r.listJobs)
	readtx.Get(env, op("/v1/jobs/{id}", "get-job", "Get a job and its progress", access.JobsRead), r.getJob)
	api.Post(env.API, op("/v1/jobs/{id}/cancel", "cancel-job", "Stop a job, or dismiss a failed one", access.JobsManage), changeJob(env.Jobs.Cancel))
	api.Post(env.API, op("/v1/jobs/{id}/retry", "retry-job", "Resume a failed or cancelled job", access.JobsManage), changeJob(env.Jobs.Retry))
	readtx.Get(env, api.Op{Path: "/v1/customers/{id}/events", ID: "list-customer-events", Summary: "List a customer's events, newest first",
		Tag: "Customers", Permission: access.CustomersRead, Scope: api.Filtered, Refs: api.Refs{"id": api.CustomerRef}}, r.listEvents)
}

func (r routes) listJobs(ctx context.Context, tx store.Tx, _ *api.Call, in jobFilter) (api.List[jobs.Job], error) {
	list, err := r.Jobs.List(ctx, tx, jobs.Filter{State: jobs.State(in.State), Kind: in.Kind, After: in.After, Limit: in.Limit + 1})
	return api.ListOf(list, in.Limit, jobs.Job.Cursor), err
}

func (r routes) getJob(ctx context.Context, tx store.Tx, _ *api.Call, in jobRef) (jobs.Job, error) {
	return r.Jobs.Get(ctx, tx, in.ID)
}

func changeJob(change func(context.Context, store.Tx, string) (jobs.Job, error)) api.Writer[jobRef, jobs.Job] {
	return func(ctx context.Context, tx store.Tx, c *api.Call, in jobRef) (jobs.Job, error) {
		c.Object = "job/" + in.ID
		return change(ctx, tx, in.ID)
	}
}

func (r routes) listEvents(ctx context.Context, tx store.Tx, c *api.Call, in eventFilter) (api.List[CustomerEvent], error) {
	filter := events.Filter{Customer: in.Customer, Regions: c.User.Regions, After: in.After, Limit: in.Limit + 1}
	if in.Kind != "" {
		filter.Kinds = []events.Kind{events.Kind(in.Kind)}
	}
	found, err := r.DB.Accounts(tx).Customers(ctx, []string{in.Customer})
	if err != nil {
		return api.List[CustomerEvent]{}, err
	}
	if len(found) == 0 {
		return api.List[CustomerEvent]{}, fault.Missing("id", in.Customer, "the customer", "check the customer id")
	}
	list, err := events.List(ctx, tx, filter)
	page := api.ListOf(list, in.Limit, events.Event.Cursor)
	return api.List[CustomerEvent]{Next: page.Next, Items: db.Column(page.Items, func(e events.Event) CustomerEvent {
		out := CustomerEvent{ID: e.ID, Kind: string(e.Kind), At: e.At, Account: e.Account, Subscription: e.Subscription, Actor: e.Actor, Data: e.Data}
		if !c.User.Can(access.MoneyRead) {
			delete(out.Data, "result") // a region's refusal may quote the balance
		}
		if e.Amount != 0 {
			out.Amount, out.Currency = e.Amount.String(), string(e.Currency)
		}
		return out
	})}, err
}
