package changes

import (
	"cmp"
	"context"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/feed"
)

// CorrectionRequest says what should have been done in place of a service's last action.
type CorrectionRequest struct {
	Subscription string         `json:"-" path:"id"`
	Mistake      change.Mistake `doc:"The kind of the last action." enum:"sale,plan_change,pause,termination" flag:"mistake,required" help:"the {kind} of the last action: sale, plan_change, pause or termination" json:"mistake"`
	Undo         bool           `doc:"Nothing should have been done." help:"nothing should have been done" json:"undo,omitempty"`
	Offering     string         `doc:"The right plan of a sale or a plan change." help:"the {id} of the right plan" json:"offering,omitempty"`
	PromoCode    string         `doc:"For the right plan." help:"a promo {code} for the right plan" json:"promo_code,omitempty" maxLength:"100"`
	Date         string         `doc:"The right first day of the service, the plan or the pause, or the right last day of a termination." help:"the right first {day}, or the right last day of a termination" json:"date,omitempty" maxLength:"20"`
	Until        string         `doc:"The day on which service should resume after a pause." help:"the {day} on which service should resume after a pause" json:"until,omitempty" maxLength:"20"`
	Reason       string         `doc:"For the audit log. Leave personal data out. A preview needs none." help:"a {text} for the audit log" json:"reason,omitempty" maxLength:"200"`
}

func (in *CorrectionRequest) request() change.Request {
	order := feed.Order{Subscription: in.Subscription, Action: change.Correct, Offering: in.Offering,
		Reason: strings.TrimSpace(in.Reason)}
	return change.Request{Order: order, Cause: orders.ByCorrection, PromoCode: in.PromoCode,
		Correction: &change.Correction{Mistake: in.Mistake, Undo: in.Undo, Date: in.Date, Until: in.Until}}
}

// CorrectedService is the response of POST /v1/subscriptions/{id}/correction.
type CorrectedService struct {
	Successor   string    `doc:"The subscription that has taken the service's place, with its login." json:"successor,omitempty"`
	Order       string    `doc:"The sales order, if the right day is still ahead." json:"order,omitempty"`
	ScheduledAt time.Time `json:"scheduled_at,omitzero"`
	Termination string    `doc:"Of a sale that is taken back." json:"termination,omitempty"`
}

// LastAction is what a correction of a service would put right.
type LastAction struct {
	Mistake  change.Mistake `enum:"sale,plan_change,pause,termination" json:"mistake"`
	Date     string         `doc:"The first day of the service, the plan or the pause, or the last day of service." format:"date" json:"date"`
	Until    string         `doc:"The day on which a pause ends." format:"date" json:"until,omitempty"`
	Offering string         `doc:"The service's plan." json:"offering"`
	Earlier  string         `doc:"The name of the plan before a plan change." json:"earlier_plan,omitempty"`
}

// CorrectionPreview is what a correction will do.
type CorrectionPreview struct {
	Result   string   `enum:"runs,cancelled,ends,changes,paused,unpaused" json:"result"`
	Plan     string   `doc:"The name of the plan on which the service runs, or to which it changes." json:"plan"`
	From     string   `doc:"The day on which it changes or is paused, or its last day." format:"date" json:"from,omitempty"`
	Until    string   `doc:"The day on which it resumes." format:"date" json:"until,omitempty"`
	Replaces bool     `doc:"A new subscription takes the service's place, with its login and password." json:"replaces,omitempty"`
	AddOns   []string `doc:"The names of the add-ons that come back." json:"add_ons,omitempty"`

	Card *change.CostCard `json:"card,omitempty" needs:"money:read"`
}

func (s *service) correctionRoutes() {
	op := func(path, id, summary string, need access.Permission, and ...access.Permission) api.Op {
		return api.Op{Path: "/v1/subscriptions/{id}/" + path, ID: id, Summary: summary, Tag: "Sales orders", Permission: need,
			And: and, Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}}
	}
	readtx.Get(s.Env, op("last-action", "get-last-action",
		"Get the sale, plan change, pause or termination that a correction would put right", access.CustomersRead), s.lastAction)
	api.Query(s.API, op("correction/preview", "preview-correction", "Preview what a correction will credit and charge",
		access.CustomersRead, access.ServicesWrite), s.previewCorrectionRoute)
	write := op("correction", "correct-service", "Correct a service's last sale, plan change, pause or termination", access.ServicesWrite)
	write.MayWait = true
	api.Post(s.API, write, s.correctRoute)
}

type serviceRef struct {
	ID string `json:"-" path:"id"`
}

func (s *service) lastAction(ctx context.Context, tx store.Tx, _ *api.Call, in serviceRef) (LastAction, error) {
	a, err := s.readLastAction(ctx, tx, in.ID)
	if err != nil {
		return LastAction{}, err
	}
	out := LastAction{Mistake: a.mistake, Date: a.date(a.dated), Offering: a.sub.Offering}
	if a.mistake == change.WrongPause {
		out.Until = a.date(time.Unix(a.pause.Until, 0))
	}
	if a.mistake != change.WrongChange {
		return out, nil
	}
	before, err := s.before(ctx, tx, a)
	if err != nil {
		return out, err
	}
	plan, err := timeline.OnSale(ctx, tx, before.Offering, a.at)
	if err == nil {
		out.Earlier = plan.Name
	}
	return out, err
}

func (s *service) previewCorrection(ctx context.Context, tx store.Tx, in *CorrectionRequest) (out CorrectionPreview, _ error) {
	c, err := s.planCorrection(ctx, tx, new(in.request()))
	if err != nil {
		return out, err
	}
	o, offering := c.outcome, c.sub.Offering
	out = CorrectionPreview{Result: o.Result, From: o.From, Until: o.Until, Replaces: c.hasNext()}
	for i, x := range c.services {
		if x.next != nil && i > 0 {
			out.AddOns = append(out.AddOns, x.next.Plan.Name)
		} else if x.next != nil {
			offering = x.next.Plan.ID
		}
	}
	right, err := timeline.OnSale(ctx, tx, cmp.Or(o.Offering, offering), c.now)
	if err != nil {
		return out, err
	}
	plan, err := s.planOf(ctx, tx, c)
	if err != nil {
		return out, err
	}
	out.Plan = right.Name
	out.Card, err = s.card(ctx, tx, plan, nil)
	return out, err
}

func (s *service) previewCorrectionRoute(ctx context.Context, _ *api.Call, in CorrectionRequest) (CorrectionPreview, error) {
	return store.Read(ctx, s.DB, "sales.correction", func(ctx context.Context, tx store.Tx) (CorrectionPreview, error) {
		return s.previewCorrection(ctx, tx, &in)
	})
}

func (s *service) correctRoute(ctx context.Context, tx store.Tx, c *api.Call, in CorrectionRequest) (CorrectedService, error) {
	request := in.request()
	if request.Reason == "" {
		return CorrectedService{}, fault.Bad("reason", "", "this field is required", "fill it in")
	}
	c.Object = "subscription/" + in.Subscription
	made, err := s.Door.Submit(ctx, tx, request)
	return CorrectedService{made.Successor, made.SalesOrder, made.ScheduledAt, made.Termination}, err
}
