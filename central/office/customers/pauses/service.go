package pauses

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/zones"
)

// Service pauses and resumes subscriptions.
type Service struct{ env *feature.Env }

// Register adds the routes, the page and the events.
func Register(env *feature.Env) *Service {
	s := &Service{env}
	env.Core.Changes.Subscribe(s.observe)
	op := func(path, id, summary string, need access.Permission, ref api.Kind) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Pauses", Permission: need, Scope: api.ByRef, Refs: api.Refs{"id": ref}}
	}
	readtx.Get(env, op("/v1/subscriptions/{id}/pauses", "list-pauses", "List a subscription's pauses, newest first",
		access.CustomersRead, api.SubscriptionRef), s.list)
	readtx.Get(env, op("/v1/subscriptions/{id}/pause-preview", "preview-pause",
		"Preview what a holiday pause will refund and charge", access.CustomersRead, api.SubscriptionRef), s.preview)
	api.Post(env.API, op("/v1/subscriptions/{id}/pauses", "add-pause", "Pause a subscription's service and fees",
		access.ServicesWrite, api.SubscriptionRef), s.add)
	api.Post(env.API, op("/v1/subscriptions/{id}/resume", "resume-subscription",
		"End all running pauses of a subscription", access.ServicesWrite, api.SubscriptionRef), s.resume)
	api.Post(env.API, op("/v1/pauses/{id}/end", "end-pause", "End a pause now, or cancel it before it starts", access.ServicesWrite, api.OrderRef), s.end)
	registerPages(env.Console)
	return s
}

// subscription reads a subscription with its pauses and the time zone in which its plan counts days.
func (s *Service) subscription(ctx context.Context, tx store.Tx, id string) (sub accounts.Subscription, list []orders.Pause, zone *time.Location, err error) {
	if sub, err = s.env.Core.Accounts.Subscription(ctx, tx, "id", id); err != nil {
		return sub, nil, nil, err
	}
	offering, err := s.env.Core.Catalog.Latest(ctx, tx, "offering", sub.Offering)
	if err != nil {
		return sub, nil, nil, err
	}
	if zone, err = zones.Load(zones.Latest, offering.Zone); err != nil {
		return sub, nil, nil, err
	}
	list, err = orders.Pauses(ctx, s.env.DB.Orders(tx), []string{id})
	return sub, list, zone, err
}

// Add checks a pause and orders it.
func (s *Service) Add(ctx context.Context, tx store.Tx, in Request) (Pause, error) {
	_, others, zone, err := s.subscription(ctx, tx, in.Subscription)
	if err != nil {
		return Pause{}, err
	}
	p, err := Plan(in, others, s.env.Now().In(zone))
	if err != nil {
		return Pause{}, err
	}
	made, err := s.env.Door.Submit(ctx, tx, change.Pause(p))
	p.ID, p.PlacedAt, p.State = made.Command.ID, made.Command.PlacedAt, orders.PauseScheduled
	return view(p, zone), err
}

// Preview checks a pause as Add does, and estimates its cost.
func (s *Service) Preview(ctx context.Context, tx store.Tx, in Request) (care.PausePreview, error) {
	all, err := s.PreviewAll(ctx, tx, in)
	return all.PausePreview, err
}

type previewRequest struct {
	Subscription string `json:"-" path:"id"`
	From         string `doc:"The first day without service. The default is today." json:"-" query:"from"`
	Until        string `doc:"The day on which service resumes." json:"-" query:"until"`
}

func (s *Service) preview(ctx context.Context, tx store.Tx, _ *api.Call, in previewRequest) (PreviewWithAddOns, error) {
	return s.PreviewAll(ctx, tx, Request{Subscription: in.Subscription, From: in.From, Until: in.Until})
}

// End orders a pause to end now, or to be cancelled if it has not started.
func (s *Service) End(ctx context.Context, tx store.Tx, id string) (Pause, error) {
	start, found, err := s.env.Core.Orders.FindTx(ctx, tx, id)
	if err != nil {
		return Pause{}, err
	}
	if !found || start.Action != feed.ActionPause {
		return Pause{}, fault.Missing("id", id, "the pause", "list the subscription's pauses")
	}
	_, list, zone, err := s.subscription(ctx, tx, start.Subscription)
	if err != nil {
		return Pause{}, err
	}
	p := list[slices.IndexFunc(list, func(p orders.Pause) bool { return p.ID == id })]
	if !p.Live() {
		return Pause{}, fault.New(fault.Conflict, "id", id, "the pause is "+p.State+" already", "choose a pause that is running or scheduled")
	}
	if !p.Ending {
		_, err = s.env.Door.Submit(ctx, tx, change.Resume(p.Subscription, p.ID))
	}
	p.Ending = true
	return view(p, zone), err
}

type byID struct {
	ID string `json:"-" path:"id"`
}

// List is the response of GET /v1/subscriptions/{id}/pauses.
type List struct {
	Items []Pause `json:"items" nullable:"false"`
	Today string  `doc:"In the time zone of the subscription's plan." format:"date" json:"today"`
}

func (s *Service) list(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (List, error) {
	return s.Of(ctx, tx, in.ID)
}

// Of lists a subscription's pauses, newest first.
func (s *Service) Of(ctx context.Context, tx store.Tx, subscription string) (List, error) {
	sub, list, zone, err := s.subscription(ctx, tx, subscription)
	if err != nil {
		return List{}, err
	}
	out := List{Items: []Pause{}, Today: s.env.Now().In(zone).Format(time.DateOnly)}
	for _, p := range slices.Backward(list) {
		if sub.Terminated && p.Live() {
			p.State, p.Ending = map[string]string{orders.PauseScheduled: orders.PauseCancelled, orders.PauseActive: orders.PauseEnded}[p.State], false
		}
		out.Items = append(out.Items, view(p, zone))
	}
	return out, nil
}

func (s *Service) add(ctx context.Context, tx store.Tx, c *api.Call, in Request) (Pause, error) {
	c.Object = "subscription/" + in.Subscription
	return s.Add(ctx, tx, in)
}

func (s *Service) end(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Pause, error) {
	p, err := s.End(ctx, tx, in.ID)
	c.Object = "subscription/" + p.Subscription
	return p, err
}

// Resumption is the response of POST /v1/subscriptions/{id}/resume.
type Resumption struct {
	Order string `doc:"GET /v1/orders/{id} has the region's result." json:"order"`
}

// resume also ends a pause that the centre does not know, as after a restore from a backup.
func (s *Service) resume(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Resumption, error) {
	c.Object = "subscription/" + in.ID
	made, err := s.env.Door.Submit(ctx, tx, change.Resume(in.ID, ""))
	return Resumption{made.Command.ID}, err
}

// observe writes the events of pauses that a region has started or ended.
func (s *Service) observe(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var subscriptions []string
	executed := map[string]bool{}
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.OrderExecuted && (c.Action == string(feed.ActionPause) || c.Action == string(feed.ActionResume)) {
			subscriptions, executed[c.Order] = append(subscriptions, c.Subscription), true
		}
	}
	if len(subscriptions) == 0 {
		return nil
	}
	list, err := orders.Pauses(ctx, s.env.DB.Orders(tx), subscriptions)
	if err != nil {
		return err
	}
	var out []events.Event
	for _, p := range list {
		add := func(kind events.Kind, at int64) {
			out = append(out, events.Event{ID: string(kind) + ":" + p.ID, Kind: kind, At: time.UnixMicro(max(at, p.PlacedAt+2)), Account: p.Account,
				Subscription: p.Subscription, Data: map[string]string{"pause": p.ID, "cause": p.Cause}})
		}
		if executed[p.ID] {
			add(events.PauseStarted, p.StartedAt)
		}
		if executed[p.EndedBy] {
			add(events.PauseEnded, p.EndedAt)
		}
	}
	return s.env.Events.Emit(ctx, tx, out...)
}

// refusal puts a region's refusal into words for staff.
func refusal(detail string) string {
	text := strings.TrimPrefix(detail, "refused: ")
	if text == "expired" {
		return "the region received the pause after its end"
	}
	return text
}
