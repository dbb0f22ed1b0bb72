package changes

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
)

func op(path, id, summary string, need access.Permission) api.Op {
	return api.Op{Path: path, ID: id, Summary: summary, Tag: "Sales orders", Permission: need, Scope: api.Filtered}
}

const orderPath = "/v1/sales-orders/{id}"

func (s *service) routes() {
	list := op("/v1/sales-orders", "list-sales-orders", "List orders, or a queue of them", access.SalesRead)
	list.Refs = api.Refs{"customer": api.CustomerRef, "region": api.RegionRef}
	readtx.Get(s.Env, list, s.list)
	readtx.Get(s.Env, op(orderPath, "get-sales-order", "Get an order with its data and log", access.SalesRead), s.get)

	start := op("/v1/sales-orders", "start-sales-order", "Start an order with its application", access.SalesWrite)
	start.And, start.Refs = Application.needs()[1:], api.Refs{"customer": api.CustomerRef, "subscription": api.SubscriptionRef, "region": api.RegionRef}
	api.Post(s.API, start, s.start)

	stepRoute(s, Application, "Correct the application of an order that was sent back", s.reapply)
	stepRoute(s, Identity, "Pass the identity check", s.identify)
	stepRoute(s, Credit, "Pass the credit check once it is decided", s.acceptCredit)
	stepRoute(s, Offer, "Choose an order's plan and account", s.offer)
	stepRoute(s, Contract, "Prepare the contract, or record that it is signed", s.contract)
	stepRoute(s, Installation, "Schedule or complete the installation", s.install)
	stepRoute(s, Provisioning, "Reserve the login and the IP address", s.provision)
	stepRoute(s, Activation, "Confirm an order: start, change, move or terminate the service, now or on a date", s.activate)
	stepRoute(s, Welcome, "Send the welcome message", s.welcome)

	api.Post(s.API, op(orderPath+"/assign", "assign-sales-order", "Assign an order to a staff user", access.SalesWrite), handler(s, s.assign))
	api.Post(s.API, op(orderPath+"/send-back", "send-back-sales-order", "Send an order back to an earlier step", access.SalesWrite), handler(s, s.sendBack))
	api.Post(s.API, op(orderPath+"/cancel", "cancel-sales-order", "Cancel an order before its activation", access.SalesWrite), handler(s, s.cancel))

	preview := op(orderPath+"/preview", "preview-sales-order", "Preview what confirming an order will charge", access.SalesRead)
	preview.And = []access.Permission{access.CustomersRead}
	api.Get(s.API, preview, s.previewOrder)
	s.changeRoutes()
	s.correctionRoutes()
	visits := op("/v1/visits", "list-visits", "List a technician's installations and repairs of a day", access.SalesWrite)
	visits.And = Installation.needs()[1:]
	readtx.Get(s.Env, visits, s.visits)

	read := op("/v1/sales-processes", "list-sales-processes", "List the order processes with their steps", access.SalesRead)
	set := op("/v1/sales-processes/{process}", "set-sales-process", "Set a process's steps, required fields, owners and due times", access.SalesConfigure)
	read.Scope, read.Or, set.Scope = api.Shared, []access.Permission{access.SalesConfigure}, api.National
	readtx.Get(s.Env, read, readtx.Plain(s.listProcesses))
	api.Post(s.API, set, s.setProcess)
}

func stepRoute[In request](s *service, step Step, summary string, do action[In]) {
	o := op(orderPath+"/"+string(step), "sales-order-"+string(step), summary, access.SalesWrite)
	o.And, o.MayWait = step.needs()[1:], step == Contract || step == Activation
	api.Post(s.API, o, handler(s, func(ctx context.Context, tx store.Tx, c *api.Call, order *record, in In) error {
		if err := s.admit(ctx, tx, c.User, order, step); err != nil {
			return err
		}
		return do(ctx, tx, c, order, in)
	}))
}

func (s *service) changeRoutes() {
	const path = "/v1/service-changes"
	write := op(path, "change-service", "Connect a customer, change a plan or terminate a service, now or on a date", access.ServicesWrite)
	preview := op(path+"/preview", "preview-service-change", "Preview what a connection, a plan change or a termination will charge", access.CustomersRead)
	write.Refs = api.Refs{"customer": api.CustomerRef, "account": api.AccountRef, "subscription": api.SubscriptionRef, "region": api.RegionRef}
	preview.Refs, preview.And = write.Refs, []access.Permission{access.ServicesWrite}
	write.MayWait = true
	api.Post(s.API, write, s.makeChange)
	api.Query(s.API, preview, s.previewChange)
	api.Post(s.API, op(path+"/{id}/cancel", "cancel-service-change", "Cancel a scheduled order", access.ServicesWrite), handler(s, s.unschedule))

	list := op("/v1/customers/{id}/service-changes", "list-service-changes", "List a customer's scheduled orders and minimum terms", access.CustomersRead)
	list.Refs = api.Refs{"id": api.CustomerRef}
	readtx.Get(s.Env, list, s.outlook)
}
