package outages

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/support/outages/impact"
)

const rulePath = "/compensation-rule"

func (s *service) impactRoutes() {
	const read, write = access.TicketsRead, access.TicketsWrite
	lines := op("/{id}/lines", "list-outage-lines", "List the services that an outage affects", "", read)
	lines.And = []access.Permission{access.CustomersRead}
	readtx.Get(s.Env, lines, s.listLines)
	readtx.Report(s.Env, op("/{id}/impact", "get-outage-impact", "Count an outage's lines and credits",
		"A mass change with the action compensate credits them.", read), summarise)
	api.Query(s.API, withList(op("/preview", "preview-outage", "Find the lines that an outage would affect", "", write)),
		s.preview)
	api.Post(s.API, op("/{id}/measure", "measure-outage", "List and measure an outage's lines again", "", write), s.measure)
	api.Post(s.API, withList(op("/{id}/correct", "correct-outage", "Correct the scope or the times of a resolved outage",
		"It is refused once a line is credited.", write)), s.correct)

	get := op(rulePath, "get-compensation-rule", "Get the rule for compensating outages", "", read)
	set := op(rulePath, "set-compensation-rule", "Set the rule for compensating outages", "", access.BillingConfigure)
	get.Scope, get.Or, set.Scope = api.Shared, []access.Permission{access.BillingConfigure}, api.National
	readtx.Get(s.Env, get, readtx.Plain(impact.LoadRule))
	api.Post(s.API, set, s.setRule)
}

func (s *service) listLines(
	ctx context.Context, tx store.Tx, c *api.Call, in impact.LinesRequest,
) (none api.List[impact.OutageLine], _ error) {
	o, err := load(ctx, tx, c.User, in.ID)
	if err != nil {
		return none, err
	}
	lines, err := s.surveys.Lines(ctx, tx, c.User, in, o.StartedAt)
	return api.ListOf(lines, in.Limit, func(l impact.OutageLine) string { return l.Subscription }), err
}

func summarise(ctx context.Context, tx store.Tx, c *api.Call, in ref) (impact.OutageImpact, error) {
	if _, err := load(ctx, tx, c.User, in.ID); err != nil {
		return impact.OutageImpact{}, err
	}
	return impact.Summarise(ctx, tx, c.User, in.ID)
}

func (s *service) measure(ctx context.Context, tx store.Tx, c *api.Call, in ref) (Outage, error) {
	o, err := load(ctx, tx, c.User, in.ID)
	if err != nil {
		return o, err
	}
	if err := s.surveys.Start(ctx, tx, o.ID); err != nil {
		return o, err
	}
	return respond(ctx, tx, c, o)
}

func (s *service) setRule(
	ctx context.Context, tx store.Tx, c *api.Call, in impact.CompensationRule,
) (impact.CompensationRule, error) {
	before, err := impact.LoadRule(ctx, tx)
	if err != nil {
		return in, err
	}
	c.Before = before
	err = in.Save(ctx, tx, s.Installation.Currency)
	return in, err
}

// outageDraft has the fields of an Announcement that choose its lines.
type outageDraft struct {
	Regions    []string            `json:"regions,omitempty"`
	AllRegions bool                `json:"all_regions,omitempty"`
	StartedAt  *time.Time          `json:"started_at,omitempty"`
	Scope      *impact.OutageScope `json:"scope,omitempty"`
	Customers  []string            `json:"customers,omitempty" maxItems:"10000"`
}

func (s *service) preview(ctx context.Context, c *api.Call, in outageDraft) (impact.OutagePreview, error) {
	terms := Announcement{Regions: in.Regions, AllRegions: in.AllRegions, Scope: in.Scope, Customers: in.Customers}
	d, err := store.Read(ctx, s.DB, "outages.preview", func(ctx context.Context, tx store.Tx) (impact.Draft, error) {
		var o Outage
		listed, err := s.setScope(ctx, tx, c.User, &o, &terms)
		return impact.Draft{Regions: o.Regions, Services: listed, Scope: *cmp.Or(o.Scope, &impact.OutageScope{}),
			StartedAt: *cmp.Or(in.StartedAt, new(s.Now()))}, err
	})
	if err != nil {
		return impact.OutagePreview{}, err
	}
	return s.surveys.Preview(ctx, d)
}
