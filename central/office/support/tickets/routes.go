package tickets

import (
	"context"
	"io"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
)

// maxBody holds a message with its files in base64.
const maxBody = 5 << 20

type ticketRef struct {
	ID string `json:"-" path:"id"`
}

type replyRequest struct {
	ID string `json:"-" path:"id"`
	Reply
}

type ratingRequest struct {
	ID string `json:"-" path:"id"`
	Rating
}

type attachRequest struct {
	ID       string `json:"-" path:"id"`
	Customer string `json:"customer,omitempty"`
	Account  string `json:"account,omitempty"`
}

type fileRef struct {
	ID   string `json:"-" path:"id"`
	File string `json:"-" path:"file"`
}

func op(path, id, summary, description string, need access.Permission, and ...access.Permission) api.Op {
	return api.Op{Path: "/v1/" + path, ID: id, Summary: summary, Description: description, Tag: "Tickets", Permission: need, And: and, Scope: api.Filtered}
}

func get[In, Out any](s *Service, o api.Op, fn func(context.Context, store.Tx, Actor, In) (Out, error)) {
	readtx.Get(s.env, o, func(ctx context.Context, tx store.Tx, c *api.Call, in In) (Out, error) {
		return fn(ctx, tx, Staff(c.User), in)
	})
}

func post[In any](s *Service, o api.Op, fn func(context.Context, store.Tx, Actor, In) (Ticket, error)) {
	api.Post(s.env.API, o, func(ctx context.Context, tx store.Tx, c *api.Call, in In) (Ticket, error) {
		t, err := fn(ctx, tx, Staff(c.User), in)
		c.Object = "ticket/" + t.ID
		return t, err
	})
}

func byID[Out any](fn func(context.Context, store.Tx, Actor, string) (Out, error)) func(context.Context, store.Tx, Actor, ticketRef) (Out, error) {
	return func(ctx context.Context, tx store.Tx, by Actor, in ticketRef) (Out, error) {
		return fn(ctx, tx, by, in.ID)
	}
}

func (s *Service) routes() {
	const read, write, one = access.TicketsRead, access.TicketsWrite, "tickets/{id}/"
	owners := api.Refs{"customer": api.CustomerRef, "account": api.AccountRef}

	list := op("tickets", "list-tickets", "List tickets", "With state=open, in the order in which they are due. Otherwise the last changed comes first.", read)
	list.Refs = api.Refs{"customer": api.CustomerRef}
	api.Get(s.env.API, list, s.listRoute)
	get(s, op("tickets/counts", "count-tickets", "Count the tickets that need work", "", read), counts)
	get(s, op("tickets/{id}", "get-ticket", "Get a ticket with its conversation", "Internal notes are included.", read), byID(s.Get))
	api.GetFile(s.env.API, op(one+"files/{file}", "get-ticket-file", "Download an attachment", "", read, access.PersonalRead), FileType, s.fileRoute)

	open := op("tickets", "open-ticket", "Open a ticket", "", write)
	open.Refs, open.MaxBody = owners, maxBody
	post(s, open, s.Open)
	reply := op(one+"messages", "reply-to-ticket", "Add a reply or an internal note", "", write)
	reply.MaxBody = maxBody
	post(s, reply, func(ctx context.Context, tx store.Tx, by Actor, in replyRequest) (Ticket, error) {
		return s.Reply(ctx, tx, by, in.ID, in.Reply)
	})
	post(s, op(one+"change", "change-ticket", "Change a ticket's queue, category, priority or assignee", "", write), s.route)
	post(s, op(one+"close", "close-ticket", "Close a ticket", "It must have no open dispute.", write), byID(s.Close))
	post(s, op(one+"reopen", "reopen-ticket", "Return a closed or waiting ticket to its queue", "", write), byID(s.Reopen))
	attach := op(one+"attach", "attach-ticket", "Give an unknown sender's ticket to a customer", "", write)
	attach.Refs = owners
	post(s, attach, func(ctx context.Context, tx store.Tx, by Actor, in attachRequest) (Ticket, error) {
		return s.Attach(ctx, tx, by, in.ID, in.Customer, in.Account)
	})
	post(s, op(one+"erase", "erase-ticket", "Erase an unknown sender's ticket", "", access.CustomersErase, read), s.eraseUnknown)
	post(s, op(one+"rating", "rate-ticket", "Record the customer's rating from an outside survey", "Once, after closing.", access.TicketsConfigure),
		func(ctx context.Context, tx store.Tx, by Actor, in ratingRequest) (Ticket, error) {
			return s.Rate(ctx, tx, by, in.ID, in.Rating)
		})

	dispute := op("tickets/disputes", "open-dispute", "Open a ticket that disputes an invoice's line",
		"The amount stays out of collection until the dispute ends.", write, access.InvoicesRead, access.MoneyRead)
	dispute.MaxBody = maxBody
	post(s, dispute, s.Dispute)
	credit := op(one+"dispute/credit", "credit-dispute", "End a dispute with a credit note",
		"It releases the hold and closes the ticket.", access.InvoicesCorrect, read)
	credit.Amount = "amount"
	api.Post(s.env.API, credit, s.creditDispute)
	post(s, op(one+"dispute/refuse", "refuse-dispute", "Refuse a dispute",
		"It releases the hold and closes the ticket.", access.InvoicesCorrect, read), s.refuseDispute)
	post(s, op(one+"dispute/withdraw", "withdraw-dispute", "Record that the customer withdraws a dispute", "", write, access.InvoicesRead), s.withdrawDispute)

	grant := op(one+"penalties/{clock}/grant", "grant-sla-penalty", "Grant an SLA credit", "It is booked as a manual credit.", access.BalancesAdjust, read)
	grant.Amount = "amount"
	api.Post(s.env.API, grant, s.grantPenalty)
	post(s, op(one+"penalties/{clock}/decline", "decline-sla-penalty", "Decline an SLA credit", "", access.BalancesAdjust, read), s.declinePenalty)
}

func (s *Service) settingRoutes() {
	const read, configure = access.TicketsRead, access.TicketsConfigure
	in := func(scope api.Scope, o api.Op) api.Op {
		if o.Scope = scope; scope == api.ByRef {
			o.Refs = api.Refs{"id": api.AccountRef}
		}
		return o
	}
	a := s.env.API
	api.Get(a, op("ticket-assignees", "list-ticket-assignees", "List the users who answer tickets", "", read), s.assignees)
	get(s, in(api.Shared, op("ticket-settings", "list-ticket-settings", "List queues, categories and canned replies", "", read)), listChoices)
	api.Post(a, in(api.National, op("ticket-settings", "set-ticket-setting",
		"Create or replace a queue, category or canned reply", "", configure)), s.setChoice)
	get(s, in(api.Shared, op("sla-policies", "list-sla-policies", "List SLA policies", "The first is the default.", read)), s.listPolicies)
	api.Post(a, in(api.National, op("sla-policies", "set-sla-policy", "Create or replace an SLA policy",
		"Existing tickets keep their targets, calendar and penalties.", configure, access.MoneyRead)), s.setPolicy)
	get(s, in(api.ByRef, op("accounts/{id}/sla-policy", "get-account-sla-policy", "Get an account's SLA policy", "", read)), s.getAccountPolicy)
	api.Post(a, in(api.ByRef, op("accounts/{id}/sla-policy", "set-account-sla-policy", "Choose an account's SLA policy",
		"It applies to new tickets.", configure)), s.setAccountPolicy)
}

func (s *Service) listRoute(ctx context.Context, c *api.Call, in Filter) (api.List[Ticket], error) {
	pool := s.env.Reports // a search among closed tickets may read many
	if in.ID != "" || in.Customer != "" || in.State == Open || in.State == Waiting {
		pool = s.env.DB
	}
	return store.Read(ctx, pool, "tickets.list", func(ctx context.Context, tx store.Tx) (api.List[Ticket], error) {
		return s.List(ctx, tx, Staff(c.User), in)
	})
}

func (s *Service) fileRoute(ctx context.Context, c *api.Call, in fileRef) (api.File, error) {
	f, err := store.Read(ctx, s.env.DB, "tickets.file", func(ctx context.Context, tx store.Tx) (File, error) {
		return s.File(ctx, tx, Staff(c.User), in.ID, in.File)
	})
	return api.File{Name: f.Name, Write: func(w io.Writer) error {
		_, err := w.Write(f.Data)
		return err
	}}, err
}
