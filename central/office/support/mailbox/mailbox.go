// Package mailbox is the correspondence of tickets: it turns incoming e-mail into tickets and replies, and sends
// customers the messages about their tickets. See docs/office/tickets.md.
//
// The sender of an e-mail is never trusted. Messages about a customer's ticket go only to the customer's stored
// contacts, and an e-mail joins a ticket only by that ticket's token.
package mailbox

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/outbox"
	"meridian/central/office/support/notify"
	"meridian/central/office/support/tickets"
	ticketpages "meridian/central/office/support/tickets/pages"
	"meridian/internal/format/mailin"
	"meridian/internal/send/oauth"
	"meridian/internal/send/webhook"
)

const apiPath = "/v1/mailbox"

// Links returns the addresses of a ticket and of its survey in self-care. They are empty if customers cannot open them.
type Links func(ctx context.Context, tx store.Tx, ticket string) (conversation, survey string, err error)

type service struct {
	*feature.Env
	people  *records.Service
	tickets *tickets.Service
	notify  *notify.Service
	links   Links
	guard   webhook.Guard
	tokens  *oauth.Cache
}

// Register adds the routes, the pages, the polling loop and the messages about tickets.
func Register(env *feature.Env, people *records.Service, desk *tickets.Service, deskPages *ticketpages.Pages, messages *notify.Service, links Links) {
	s := &service{env, people, desk, messages, links, outbox.Guard(env), new(oauth.Cache)}
	s.routes()
	registerPages(env.Console)
	deskPages.AddCard(ticketCard)
	desk.OnChange(s.onChange)
	if env.Sandbox == nil {
		loop.Start(env, loop.Loop{Name: "poll the support mailbox", RealTime: true, Every: time.Second, Step: s.pollIfDue,
			When: feature.Probe{
				Due: []string{`SELECT 1 FROM mailbox WHERE id = 'support' AND due_at <= $1 AND settings->>'enabled' = 'true'`}, Args: env.AtNow,
			}})
	}
	env.Jobs.Register(jobs.Kind{Name: sendJob, Run: s.sendToStranger})
	env.Holds.Add(hold.Kind{Name: hold.Messages, Jobs: []string{sendJob},
		Discard: func(ctx context.Context, tx store.Tx, restoredAt time.Time) (int64, error) {
			return env.Jobs.Discard(ctx, tx, sendJob, restoredAt)
		}})
	env.Jobs.ScheduleChore(jobs.Kind{Name: "mailbox.purge", Run: jobs.Steps(s.purge)}, jobs.Every(24*time.Hour))
	people.Hold(records.Holder{Name: "incoming_mail", Export: s.export, Erase: erase, EraseContacts: s.eraseSenders, Tables: []string{"mailbox_messages"}})
}

func (s *service) routes() {
	op := func(path, id, summary, description string, need access.Permission) api.Op {
		return api.Op{Path: apiPath + path, ID: id, Summary: summary, Description: description, Tag: "Support mailbox", Permission: need, Scope: api.National}
	}
	readtx.Get(s.Env, op("", "get-mailbox", "Get the mailbox's settings and state", "", access.TicketsRead),
		readtx.Plain(s.status))
	api.Post(s.API, op("", "set-mailbox", "Set up the mailbox", "It replaces all settings.", access.TicketsConfigure), s.set)
	api.Query(s.API, op("/test", "test-mailbox", "Test the stored settings",
		"It signs in and counts the waiting messages, and takes none.", access.TicketsConfigure), s.test)
	api.Post(s.API, op("/poll", "poll-mailbox", "Fetch new e-mail now", "", access.TicketsWrite), s.pollNow)
	readtx.Report(s.Env, op("/messages", "list-mailbox-messages", "List incoming e-mail", "The newest comes first.", access.TicketsRead),
		s.list)

	deliver := op("/messages", "deliver-mailbox-message", "Deliver a raw e-mail",
		"A message that was taken before changes nothing. Keep the original if the response has a problem.", access.TicketsWrite)
	deliver.MaxBody, deliver.Unpacks = mailin.MaxSize/3*4+api.MaxBody, true
	api.Post(s.API, deliver, s.deliver)

	ofTicket := op("/tickets/{ticket}", "list-ticket-mail", "List the e-mail that a ticket has received", "The newest comes first.", access.TicketsRead)
	ofTicket.Scope = api.Filtered
	readtx.Get(s.Env, ofTicket, s.listOfTicket)
}
