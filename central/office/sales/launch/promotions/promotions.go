// Package promotions shows the promotions with an offer as objects of their own, across plans. It has no table: the
// catalog has their terms, and central/core/accounts decides and records who gets them. Launching one publishes a version of
// each of its plans. See docs/office/promotions.md.
package promotions

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/catalog"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/tariff"
)

const route = "/v1/promotions"

// States of a promotion.
const (
	waiting   = "waiting" // for approval
	scheduled = "scheduled"
	running   = "running"
	soldOut   = "sold_out"
	ended     = "ended"
)

type service struct{ env *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s := &service{env}
	op := func(path, id, summary string, need access.Permission, scope api.Scope) api.Op {
		return api.Op{Path: route + path, ID: id, Summary: summary, Tag: "Catalog", Permission: need, Scope: scope}
	}
	readtx.Get(env, op("", "list-promotions", "List the promotions that are offered with plans", access.CatalogRead, api.Shared), s.list)
	readtx.Get(env, op("/{id}", "get-promotion", "Get a promotion with its take-up and cost", access.CatalogRead, api.Shared), s.get)
	api.Query(env.API, op("/check", "check-promotion", "Say what a promotion would cost, and what launching it takes", access.CatalogWrite, api.National),
		readtx.Wrap(env.DB, "promotions.check", s.check))
	api.Post(env.API, op("", "launch-promotion", "Launch a promotion, or propose it if it needs approval", access.CatalogWrite, api.National), s.create)
	api.Post(env.API,
		op("/{id}", "change-promotion", "Replace a promotion's name, audience, dates and budget, or add plans",
			access.CatalogWrite, api.National), s.change)
	api.Post(env.API, op("/{id}/end", "end-promotion", "Stop offering a promotion; those who have it keep it", access.CatalogWrite, api.National), s.end)
	registerPages(env.Console.Pages(textContext))
}

// OfferedPromotion is a promotion and how far it has come. A user with a region limit gets no figures.
type OfferedPromotion struct {
	ID string `json:"id"`
	PromotionTerms
	Currency string    `json:"currency"`
	State    string    `enum:"waiting,scheduled,running,sold_out,ended" json:"state"`
	EndedAt  time.Time `doc:"When it was ended early." json:"ended_at,omitzero"`
	Proposal string    `doc:"The proposal that waits to launch or change it." json:"proposal_id,omitempty"`

	TakeUp   *int64 `doc:"The services and running orders that have it." json:"take_up,omitempty"`
	Promised string `doc:"The discounts that they are expected to get in all. It counts against the budget." json:"promised,omitempty" needs:"money:read"`
	Spent    string `doc:"The discounts that were given so far. Absent in lists." json:"spent,omitempty" needs:"money:read"`

	Prices []PromotedPlan `doc:"Absent in lists." json:"prices,omitempty" needs:"money:read"`
}

// found is a promotion in the catalog.
type found struct {
	id       string
	plans    []*tariff.Offering // their newest versions, or those of its proposal
	inForce  bool               // in a plan's version of today
	launched bool
	proposal string
}

func (f *found) rule() *tariff.Promotion { return f.plans[0].Promotion(f.id) }

// proposed is a version that waits for approval.
type proposed struct {
	proposal string
	*tariff.Offering
}

func (s *service) proposed(ctx context.Context, tx store.Tx) (out []proposed, _ error) {
	open, err := s.env.DB.Approvals(tx).Open(ctx, s.env.Now().Add(-approvals.Life).UnixMicro(), approvals.MaxOpen)
	for _, p := range open {
		if p.Action == approvals.Publish {
			drafts, _ := catalog.Parse("proposal", p.Body) // it was valid when it was proposed
			for i := range drafts {
				out = append(out, proposed{p.ID, &drafts[i]})
			}
		}
	}
	return out, err
}

func offersOf(o *tariff.Offering) []tariff.Promotion {
	return slices.DeleteFunc(slices.Clone(o.Promotions), func(p tariff.Promotion) bool { return p.Offer == nil })
}

// all returns the promotions of the catalog and of the waiting proposals, by id.
func (s *service) all(ctx context.Context, tx store.Tx) (map[string]*found, error) {
	plans, err := offerings.Load(ctx, tx, s.env)
	if err != nil {
		return nil, err
	}
	out := map[string]*found{}
	entry := func(id string) *found {
		out[id] = cmp.Or(out[id], &found{id: id})
		return out[id]
	}
	for _, plan := range plans {
		newest := &plan.Versions[len(plan.Versions)-1]
		for _, p := range offersOf(newest) {
			f := entry(p.ID)
			f.plans, f.launched = append(f.plans, newest), true
			f.inForce = f.inForce || plan.ValidFrom <= s.env.Now().Unix() && plan.Promotion(p.ID) != nil
		}
	}
	drafts, err := s.proposed(ctx, tx)
	for _, d := range drafts {
		for _, p := range offersOf(d.Offering) {
			f := entry(p.ID)
			if !f.launched {
				f.plans = append(f.plans, d.Offering)
			}
			if !f.launched || !reflect.DeepEqual(p.Offer, f.rule().Offer) ||
				!slices.ContainsFunc(f.plans, func(o *tariff.Offering) bool { return o.ID == d.ID }) {
				f.proposal = d.proposal
			}
		}
	}
	return out, err
}

func (s *service) find(ctx context.Context, tx store.Tx, id string) (*found, error) {
	all, err := s.all(ctx, tx)
	if err == nil && all[id] == nil {
		err = fault.Missing("id", id, "the promotion", "choose one from the list of promotions")
	}
	return all[id], err
}

func (s *service) describe(ctx context.Context, tx store.Tx, user access.Principal, f *found) (out OfferedPromotion, _ error) {
	offer, now, currency := f.rule().Offer, s.env.Now().Unix(), f.plans[0].Currency
	out = OfferedPromotion{ID: f.id, PromotionTerms: termsOf(f), Currency: string(currency), State: running, Proposal: f.proposal}
	records, err := s.env.Core.Accounts.Promotions(tx)
	if err != nil {
		return out, err
	}
	use, err := records.PromotionUse(ctx, f.id, currency)
	if err != nil {
		return out, err
	}
	cheapest := tariff.MaxPrice
	for _, o := range f.plans {
		row, worth, err := price(ctx, o, f.id, max(now, offer.From))
		if err != nil {
			return out, err
		}
		out.Prices, cheapest = append(out.Prices, row), min(cheapest, worth)
	}
	switch {
	case use.EndedAt != 0:
		out.State, out.EndedAt = ended, time.UnixMicro(use.EndedAt).UTC()
	case !f.launched:
		out.State = waiting
	case offer.Over(now):
		out.State = ended
	case !f.inForce || now < offer.From:
		out.State = scheduled
	case offer.Budget > 0 && use.Promised+cheapest > offer.Budget:
		out.State = soldOut
	}
	if !user.Limited() {
		out.TakeUp, out.Promised = &use.Sales, use.Promised.String()
	}
	return out, nil
}

type listRequest struct {
	api.Page
	Query string `doc:"Part of the name or the code, in any letter case." query:"q"`
	State string `enum:"waiting,scheduled,running,sold_out,ended" query:"state"`
}

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, in listRequest) (out api.List[OfferedPromotion], _ error) {
	var name, id string
	if err := db.ParseCursor(in.After, &name, &id); err != nil {
		return out, err
	}
	all, err := s.all(ctx, tx)
	if err != nil {
		return out, err
	}
	versus := func(f *found, name, id string) int {
		return cmp.Or(cmp.Compare(f.rule().Name, name), cmp.Compare(f.id, id))
	}
	var items []OfferedPromotion
	for _, f := range slices.SortedFunc(maps.Values(all), func(a, b *found) int { return versus(a, b.rule().Name, b.id) }) {
		p := f.rule()
		words := strings.Join([]string{p.Name, p.Names.EN, p.Names.RU, p.Names.AR, p.Offer.Code}, "\n")
		if len(items) > in.Limit || versus(f, name, id) <= 0 || !strings.Contains(strings.ToLower(words), strings.ToLower(in.Query)) {
			continue
		}
		item, err := s.describe(ctx, tx, c.User, f)
		if err != nil {
			return out, err
		}
		if item.Prices = nil; in.State == "" || in.State == item.State {
			items = append(items, item)
		}
	}
	return api.ListOf(items, in.Limit, func(p OfferedPromotion) string { return db.Cursor(p.Name, p.ID) }), nil
}

type ref struct {
	ID string `json:"-" path:"id"`
}

func (s *service) get(ctx context.Context, tx store.Tx, c *api.Call, in ref) (OfferedPromotion, error) {
	f, err := s.find(ctx, tx, in.ID)
	if err != nil {
		return OfferedPromotion{}, err
	}
	out, err := s.describe(ctx, tx, c.User, f)
	if err != nil || c.User.Limited() {
		return out, err
	}
	spent, err := projection.PromotionDiscounts(ctx, tx, f.id, out.Plans)
	out.Spent = spent.String()
	return out, err
}

// end needs no version, because regions never decide who gets a promotion.
func (s *service) end(ctx context.Context, tx store.Tx, c *api.Call, in ref) (OfferedPromotion, error) {
	if _, err := s.find(ctx, tx, in.ID); err != nil {
		return OfferedPromotion{}, err
	}
	records, err := s.env.Core.Accounts.Promotions(tx)
	if err != nil {
		return OfferedPromotion{}, err
	}
	if err := records.EndPromotion(ctx, in.ID, s.env.Now().UnixMicro()); err != nil {
		return OfferedPromotion{}, err
	}
	c.Object = "promotion/" + in.ID
	return s.get(ctx, tx, c, in)
}
