// Package services lets customers manage their services in self-care: plan changes, packs and turbo, holiday pauses
// and the network password. See docs/office/self-care-services.md.
//
// It has no table and prices nothing. A change is an order, which the subscription's region executes or refuses.
package services

import (
	"context"
	"slices"
	"time"
	"unicode/utf8"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/burst"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/kit/feature"
	"meridian/central/office/sales/changes"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// Channel is the sales channel of self-care.
const Channel = tariff.SelfCareChannel

const (
	route          = "/my/api/services"
	scheduledRoute = "/my/api/scheduled"
	orderRoute     = "/my/api/orders"
	orderReason    = "Self-care" // staff see it beside the order

	minPassword  = 8 // characters
	offlineAfter = 30 * time.Second
)

type service struct {
	*feature.Env
	pauses *pauses.Service
	flows  *changes.Flows
}

// Register adds the routes and pages.
func Register(env *feature.Env, p *portal.Portal, holidays *pauses.Service, flows *changes.Flows) {
	s := &service{env, holidays, flows}
	op := func(path, id, summary string, need portal.Capability) portal.Op {
		return portal.Op{Path: path, ID: id, Summary: summary, Tag: "Services", Capability: need}
	}
	const one = route + "/{subscription}"
	portal.Read(p, op(route, "list-services", "List the services", portal.Always), s.list)
	portal.Get(p, op(one, "get-service", "Get a service with its newest orders", portal.Always), s.get)
	portal.Get(p, op(one+"/timeline", "get-own-timeline", "Get a service's periods and its next bills", portal.Always), getTimeline)
	portal.Read(p, op(orderRoute+"/{order}", "get-order", "Get the result of a plan change or a purchase", portal.Always), s.getOrder)

	portal.Get(p, op(one+"/plans", "list-plans", "List the plans that a service can change to", portal.PlanChange), s.listPlans)
	portal.Get(p, op(one+"/plan-preview", "preview-plan", "Preview what a plan change will charge", portal.PlanChange), s.previewPlan)
	portal.Write(p, op(one+"/plan", "change-plan", "Change the plan", portal.PlanChange), s.changePlan)
	portal.Read(p,
		op(scheduledRoute, "list-scheduled", "List the connections, plan changes and terminations that wait for their date", portal.Always), s.listScheduled)
	portal.Write(p, op(scheduledRoute+"/cancel", "cancel-scheduled", "Cancel a scheduled change", portal.PlanChange), s.cancelScheduled)

	portal.Get(p, op(one+"/packs", "list-packs", "List the packs on sale", portal.Packs), s.listExtras(packs))
	portal.Write(p, op(one+"/packs", "buy-pack", "Buy a pack", portal.Packs), s.buy(packs))
	portal.Get(p, op(one+"/renewal", "preview-renewal", "Preview beginning the next period now", portal.Packs), s.previewRenewal)
	portal.Write(p, op(one+"/renewal", "renew-early", "Begin the next period now", portal.Packs), s.renew)
	portal.Get(p, op(one+"/turbo", "list-turbo", "List the turbo times on sale", portal.Turbo), s.listExtras(turbo))
	portal.Write(p, op(one+"/turbo", "buy-turbo", "Buy turbo time", portal.Turbo), s.buy(turbo))

	portal.Get(p, op(one+"/pauses", "list-pauses", "List the holiday pauses", portal.Pause), s.listPauses)
	portal.Read(p, op(one+"/pause-preview", "preview-pause", "Preview what a pause will refund and charge", portal.Pause), s.previewPause)
	portal.Write(p, op(one+"/pauses", "add-pause", "Pause a service", portal.Pause), s.addPause)
	portal.Write(p, op(one+"/pauses/{order}/end", "end-pause", "End a holiday pause, or cancel it", portal.Pause), s.endPause)

	portal.Write(p, op(one+"/password", "set-service-password", "Change the network password", portal.ServicePassword), s.setPassword)
	portal.Read(p, op(one+"/viewer-tokens", "list-viewer-tokens", "Get the tokens for TV players", portal.Always), s.listViewerTokens)
	registerPages(p)
}

// ServiceSummary is a service that is not terminated.
type ServiceSummary struct {
	ID     string `json:"id"`
	Login  string `json:"login"`
	Plan   string `doc:"The plan's name." json:"plan"`
	Branch string `doc:"The name of the company's unit that has it." json:"branch,omitempty"`
}

type listRequest struct{ api.Page }

func (s *service) list(
	ctx context.Context, tx store.Tx, c *portal.Call, in listRequest,
) (api.List[ServiceSummary], error) {
	var login, id string
	if err := db.ParseCursor(in.After, &login, &id); err != nil {
		return api.List[ServiceSummary]{}, err
	}
	rows, err := db.Rows[ServiceSummary](ctx, tx, "list services", `
		SELECT s.id, s.login, s.offering AS plan, CASE WHEN c.id = $2 THEN '' ELSE c.name END AS branch
		FROM published.customers AS c JOIN published.accounts AS a ON a.customer = c.id JOIN published.subscriptions AS s ON s.account = a.id
		WHERE c.id = ANY($1::TEXT[]) AND NOT s.terminated AND (s.login, s.id) > ($3, $4) ORDER BY s.login, s.id LIMIT $5`,
		c.Units, c.Customer, login, id, in.Limit+1)
	if err != nil {
		return api.List[ServiceSummary]{}, err
	}
	plans, err := s.latest(ctx, tx, db.Column(rows, func(r ServiceSummary) string { return r.Plan }))
	for i := range rows {
		rows[i].Plan = plans[rows[i].Plan].Name
	}
	return api.ListOf(rows, in.Limit, func(r ServiceSummary) string { return db.Cursor(r.Login, r.ID) }), err
}

// ServiceDetails is a service and what can be done with it.
type ServiceDetails struct {
	ID       string         `json:"id"`
	Account  string         `json:"account"`
	Login    string         `json:"login"`
	Plan     ServicePlan    `json:"plan"`
	Obstacle string         `doc:"Why the plan cannot be changed and nothing can be bought now." enum:"terminated,barred,suspended,moving,changing,paused" json:"obstacle,omitempty"`
	Offline  bool           `doc:"The region is out of contact, so changes will wait." json:"offline"`
	HasPacks bool           `json:"has_packs"`
	HasTurbo bool           `json:"has_turbo"`
	Pauses   []HolidayPause `doc:"Running or scheduled." json:"pauses,omitempty"`
	Orders   []ServiceOrder `doc:"The newest plan changes and purchases." json:"orders,omitempty"`

	RenewsEarly bool `doc:"When the included volume is used, the next period can begin at once." json:"renews_early,omitempty"`

	NextChangeAt time.Time `doc:"After a plan change in self-care, or in a contract's minimum term: when the plan can be changed." json:"next_change_at,omitzero"`
	TermEndsAt   time.Time `doc:"The end of a running minimum term." json:"term_ends_at,omitzero"`
	ExitFee      string    `doc:"For leaving within that term, with tax." json:"exit_fee,omitempty"`

	Burst *burst.BurstPeriod `doc:"The running month of a burstable line." json:"burst,omitempty"`
}

type serviceRef struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
}

func (s *service) get(ctx context.Context, _ *portal.Call, in serviceRef) (ServiceDetails, error) {
	return readLine(ctx, s, in.Subscription, func(ctx context.Context, tx store.Tx, l *line) (out ServiceDetails, err error) {
		out = ServiceDetails{ID: l.ID, Account: l.Account, Login: l.Login, Obstacle: l.obstacle(), Offline: l.offline,
			HasPacks: len(extras(l.plan, packs)) > 0, HasTurbo: len(extras(l.plan, turbo)) > 0,
			RenewsEarly:  contract.RenewsEarly(l.plan),
			NextChangeAt: l.nextChange, TermEndsAt: l.term.EndsAt, ExitFee: l.term.ExitFee,
			Pauses: slices.DeleteFunc(l.holidays(), func(p HolidayPause) bool { return !p.live() })}
		if out.Plan, err = s.describe(ctx, tx, l, l.plan); err != nil {
			return out, err
		}
		if l.plan.Burst() != nil {
			if out.Burst, err = burst.Find(ctx, tx, s.Env, l.ID, s.Now()); err != nil {
				return out, err
			}
		}
		out.Orders, err = s.newestOrders(ctx, tx, l.ID)
		return out, err
	})
}

// ServicePassword is a new network (RADIUS) password.
type ServicePassword struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	Password     string `doc:"At least 8 characters." example:"seven-green-kites" json:"password"`
}

// ServicePasswordSet confirms a new network password.
type ServicePasswordSet struct {
	Waiting bool `doc:"The region is out of contact, and accepts the old password until it is back." json:"waiting"`
}

func (s *service) setPassword(ctx context.Context, tx store.Tx, c *portal.Call, in ServicePassword) (out ServicePasswordSet, err error) {
	switch {
	case utf8.RuneCountInString(in.Password) < minPassword:
		return out, fault.Bad("password", "", web.Mark("the password is too short"), web.Mark("use at least 8 characters"))
	case len(in.Password) > accounts.MaxPassword:
		return out, fault.Bad("password", "", web.Mark("the password is too long"), web.Mark("use a shorter one"))
	}
	l, err := s.line(ctx, tx, in.Subscription)
	if err != nil {
		return out, err
	}
	if l.Terminated || l.MovingTo != "" {
		return out, refusal(l.obstacle())
	}
	c.Object = "subscription/" + l.ID
	_, _, err = s.Core.Accounts.SetPasswordTx(ctx, tx, accounts.NewPassword{Subscription: l.ID, Password: in.Password})
	return ServicePasswordSet{Waiting: l.offline}, err
}
