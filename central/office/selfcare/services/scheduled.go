package services

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/sales/changes"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const scheduledPath = "/my/scheduled"

// ScheduledChange is a connection, a plan change or a termination that waits for its date.
type ScheduledChange struct {
	Number       int64     `json:"number"`
	Kind         string    `enum:"new_connection,plan_change,termination" json:"kind"`
	Account      string    `json:"account"`
	Subscription string    `json:"subscription,omitempty"`
	Login        string    `json:"login"`
	Plan         string    `doc:"The plan's name." json:"plan"`
	At           time.Time `json:"at"`
	CanCancel    bool      `json:"can_cancel"`
}

func scheduledOf(x changes.Scheduled) ScheduledChange {
	return ScheduledChange{x.Number, string(x.Process), x.Account, x.Subscription, x.Login, x.Plan, x.At, !x.StaffOnly}
}

func (s *service) listScheduled(ctx context.Context, tx store.Tx, c *portal.Call, _ struct{}) (api.List[ScheduledChange], error) {
	list, err := s.flows.Scheduled(ctx, tx, c.Units)
	return api.List[ScheduledChange]{Items: append([]ScheduledChange{}, db.Column(list, scheduledOf)...)}, err
}

type scheduledRef struct {
	Account string `json:"account" own:"account"`
	Number  int64  `example:"12" json:"number"`
}

func (s *service) cancelScheduled(ctx context.Context, tx store.Tx, c *portal.Call, in scheduledRef) (ScheduledChange, error) {
	list, err := s.flows.Scheduled(ctx, tx, c.Units)
	i := slices.IndexFunc(list, func(x changes.Scheduled) bool {
		return x.Account == in.Account && x.Number == in.Number && !x.StaffOnly
	})
	if err != nil {
		return ScheduledChange{}, err
	}
	if i < 0 {
		return ScheduledChange{}, fault.New(fault.Conflict, "number", "",
			web.Mark("this is not a change that you can cancel"), web.Mark("contact support"))
	}
	c.Object = "sales-order/" + list[i].Order
	return scheduledOf(list[i]), s.Door.Withdraw(ctx, tx, list[i].Order)
}

func scheduledItem(ctx context.Context, x *ScheduledChange) portal.Item {
	title := map[changes.Process]string{
		changes.NewConnection: web.Mark("New service: {name}"), changes.PlanChange: web.Mark("New plan: {name}"),
		changes.Termination: web.Mark("End of service: {name}"),
	}[changes.Process(x.Kind)]
	return portal.Item{Title: web.T(ctx, title, x.Plan), Note: web.Join(ctx, x.Login, web.DateTime(ctx, x.At)), Tag: web.Tag(web.Info, web.T(ctx, "Scheduled"))}
}

// scheduledCard lists the scheduled changes that a page shows. It is empty if there are none.
func scheduledCard(r *portal.Request, shown func(*ScheduledChange) bool) templ.Component {
	var list api.List[ScheduledChange]
	if err := r.Get(scheduledRoute, &list); err != nil {
		return web.Notice(web.Warn, "", r.Explain(err))
	}
	var items []portal.Item
	for i := range list.Items {
		if x := &list.Items[i]; shown(x) {
			item := scheduledItem(r, x)
			item.Href = cancelLink(r, x)
			items = append(items, item)
		}
	}
	return listCard(web.T(r, "Scheduled changes"), items)
}

func cancelLink(r *portal.Request, x *ScheduledChange) string {
	return only(x.CanCancel && r.On(portal.PlanChange), web.URL(scheduledPath, "number", strconv.FormatInt(x.Number, 10)))
}

func scheduledPage(r *portal.Request) error {
	var list api.List[ScheduledChange]
	if err := r.Get(scheduledRoute, &list); err != nil {
		return err
	}
	i := slices.IndexFunc(list.Items, func(x ScheduledChange) bool { return strconv.FormatInt(x.Number, 10) == r.Query("number") })
	if i < 0 {
		return r.Redirect(listPath, "")
	}
	x, title := &list.Items[i], web.T(r, "Scheduled changes")
	if r.Submitted() && r.Submit(scheduledRoute+"/cancel", scheduledRef{x.Account, x.Number}, nil) {
		return r.Redirect(listPath, web.T(r, "The change is cancelled. Nothing was charged."))
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Services"), Href: listPath}}),
		cancelView(r.Form, scheduledItem(r, x)))
}
