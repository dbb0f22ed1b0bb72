// Package outages announces faults of the network to the affected customers, and answers their tickets together.
// See docs/network/outages.md.
package outages

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionactions"
	"meridian/central/office/support/notify"
	"meridian/central/office/support/outages/impact"
	"meridian/central/office/support/tickets"
	ticketpages "meridian/central/office/support/tickets/pages"
)

// Limits. A request above one is refused.
const (
	MaxTickets = 5000 // of one outage
	MaxUpdates = 100  // steps of one outage, after which it can only be resolved, and answered as often again
)

// ResolvedShown is how long customers see that an outage is over.
const ResolvedShown = 2 * time.Hour

const apiPath = "/v1/outages"

// Notice is what customers read.
type Notice struct {
	Text   string `doc:"For every language that has no text of its own." json:"text" maxLength:"1000"`
	TextEN string `json:"text_en,omitempty" maxLength:"1000"`
	TextRU string `json:"text_ru,omitempty" maxLength:"1000"`
	TextAR string `json:"text_ar,omitempty" maxLength:"1000"`
}

// In returns the text for a language.
func (n Notice) In(language string) string {
	return cmp.Or(map[string]string{"en": n.TextEN, "ru": n.TextRU, "ar": n.TextAR}[language], n.Text)
}

// Banner is an outage as customers see it.
type Banner struct {
	Notice     Notice     `json:"notice"`
	StartedAt  time.Time  `json:"started_at"`
	UpdatedAt  time.Time  `json:"updated_at"`
	ExpectedAt *time.Time `doc:"When it should be over." json:"expected_at,omitempty"`
	ResolvedAt *time.Time `json:"resolved_at,omitempty"`

	PlannedUntil *time.Time `doc:"Only of planned work: its end as it was announced ahead." json:"planned_until,omitempty"`
}

// Outage is an outage as staff see it. A user who is limited to regions gets only those, and their tickets.
type Outage struct {
	ID      string              `json:"id"`
	Title   string              `json:"title"`
	Regions []string            `doc:"Empty for all." json:"regions" nullable:"false"`
	Scope   *impact.OutageScope `doc:"Absent if it affects its regions as a whole." json:"scope,omitempty"`
	Banner
	Tickets     int64  `doc:"Linked tickets." json:"tickets"`
	OpenTickets int64  `doc:"Those that are not closed." json:"open_tickets"`
	CanChange   bool   `doc:"It is not resolved, and all of its regions are the user's." json:"can_change"`
	History     []Step `doc:"Oldest first. Absent in a list." json:"history,omitempty"`
}

// Step is something that staff did about an outage.
type Step struct {
	At      time.Time `json:"at"`
	Kind    string    `enum:"announced,updated,resolved,answered,corrected" json:"kind"`
	Author  string    `json:"author"`
	Text    string    `json:"text"`
	Tickets int       `doc:"How many tickets an answer is for." json:"tickets,omitempty"`
	Sent    int       `doc:"How many of them have got it so far." json:"sent,omitempty"`
}

type service struct {
	*feature.Env
	people   *records.Service
	tickets  *tickets.Service
	messages *notify.Service // may be nil
	surveys  *impact.Surveyor
}

// Register adds the routes, the pages and the jobs.
func Register(
	env *feature.Env, people *records.Service, desk *tickets.Service, deskPages *ticketpages.Pages,
	messages *notify.Service, actions *regionactions.Service,
) {
	s := &service{Env: env, people: people, tickets: desk, messages: messages}
	s.surveys = impact.Register(env, s.tell)
	s.followNodes(actions)
	s.impactRoutes()
	const read, write = access.TicketsRead, access.TicketsWrite
	readtx.Get(env, op("", "list-outages", "List outages", "The newest comes first.", read), s.list)
	readtx.Get(env, op("/regions", "list-outage-regions", "List the regions for which you can announce an outage", "", write),
		s.regions)
	api.Post(s.API, withList(op("", "announce-outage", "Announce an outage", "The affected customers see it in self-care.",
		write)), s.announce)
	readtx.Get(env, op("/{id}", "get-outage", "Get an outage with its history", "", read), s.get)
	api.Post(s.API, withList(op("/{id}", "update-outage", "Update an outage",
		"It replaces the title, the regions, the texts and the expected end.", write)), s.update)
	api.Post(s.API, op("/{id}/resolve", "resolve-outage", "Resolve an outage", "", write), s.resolve)
	readtx.Report(env, op("/{id}/tickets", "list-outage-tickets", "List an outage's tickets, or those that may belong to it", "The newest comes first.", read),
		s.listTickets)
	api.Post(s.API, op("/{id}/link", "link-outage-tickets", "Link tickets to an outage", "A ticket leaves any other outage.", write), s.link)
	api.Post(s.API, op("/{id}/unlink", "unlink-outage-tickets", "Take tickets out of an outage", "", write), s.unlink)
	api.Post(s.API, op("/{id}/answer", "answer-outage-tickets", "Reply to all linked tickets that are not closed",
		"A job sends the replies. The history shows its progress.", write), s.answer)
	readtx.Get(env, api.Op{Path: "/v1/customers/{id}/outages", ID: "list-customer-outages", Summary: "List the outages that affect a customer",
		Description: "These are the notices that the customer sees in self-care: up to five, ongoing ones first.", Tag: "Outages",
		Permission: access.CustomersRead, Scope: api.ByRef, Refs: api.Refs{"id": api.CustomerRef}}, s.ofCustomer)
	env.Jobs.Register(jobs.Kind{Name: answerJob, Run: jobs.Steps(s.answerSome)})
	registerPages(env.Console)
	deskPages.AddCard(ticketCard)
}

func op(path, id, summary, description string, need access.Permission) api.Op {
	return api.Op{Path: apiPath + path, ID: id, Summary: summary, Description: description, Tag: "Outages",
		Permission: need, Scope: api.Filtered}
}

type customerRequest struct {
	Customer string `json:"-" path:"id"`
}

// CustomerOutages lists the outages where a customer has a service.
type CustomerOutages struct {
	Items []Banner `json:"items" nullable:"false"`
}

func (s *service) ofCustomer(ctx context.Context, tx store.Tx, _ *api.Call, in customerRequest) (CustomerOutages, error) {
	found, err := Affecting(ctx, tx, []string{in.Customer}, s.Now())
	return CustomerOutages{append([]Banner{}, found...)}, err
}

// affects is the condition that the outage o affects a service of some customers, which are an SQL array.
func affects(customers string) string {
	return `EXISTS (SELECT 1 FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id
		WHERE a.customer = ANY(` + customers + `) AND NOT s.terminated
			AND (cardinality(o.regions) = 0 OR s.home = ANY(o.regions)) AND (o.scope IS NULL
				OR (SELECT true FROM outage_lines AS l WHERE l.outage = o.id AND l.subscription = s.id)))`
}

// Affecting returns the latest outages that affect the customers: ongoing ones first, then planned ones.
func Affecting(ctx context.Context, tx store.Tx, customers []string, now time.Time) ([]Banner, error) {
	return db.Rows[Banner](ctx, tx, "read a customer's outages", `
		SELECT notice, started_at, updated_at, expected_at, resolved_at, planned_until FROM outages AS o
		WHERE (resolved_at IS NULL OR resolved_at > $2 AND resolved_at >= started_at) AND `+affects(`$1::TEXT[]`)+`
		ORDER BY resolved_at IS NOT NULL, started_at > $3, started_at DESC LIMIT 5`, customers, now.Add(-ResolvedShown), now)
}
