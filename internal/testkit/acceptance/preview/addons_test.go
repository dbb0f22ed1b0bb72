package preview

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/care"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/termination"
	"meridian/central/office/testkit/portaltest"
	"meridian/edge/command"
)

const refundable = `every: month, anchor: calendar, proration: actual-days, cancel: unused`

const addOnPlans = `
- {id: line, name: Line, ` + common + `, recurring: [{name: fee, price: 62, ` + refundable + `}]}
- {id: other, name: Other, ` + common + `, recurring: [{name: fee, price: 93, ` + refundable + `}]}
- {id: tv, name: Television, ` + common + `, requires: [line], recurring: [{name: fee, price: 31, ` + refundable + `}]}
- {id: year, name: Year, ` + common + `, recurring: [{name: fee, price: 730, every: year, anchor: calendar, proration: actual-days}]}
`

// withTV pays for the last five days of December: 10.00 for the line, and 5.00 for its add-on.
func (w *feeWorld) withTV(id string) {
	w.open(id, "")
	w.pay(id, 16_000_000)
	w.subscribe(id, "line")
	w.must(w.c.Env.Core.Accounts.Subscribe(w.t.Context(),
		accounts.NewSubscription{ID: "tv-" + id, Account: id, Home: "north", Login: "tv-" + id,
			Password: "password", Offering: "tv"}))
	w.feed("tv-" + id)
	w.passTo(w.now().Add(time.Second))
}

// execute has the region execute the orders up to one, and the centre take the results.
func (w *feeWorld) execute(order string) {
	w.feed(order)
	w.passTo(w.now().Add(2 * time.Second))
}

// endsOf lists the states of a subscription's terminate orders.
func (w *feeWorld) endsOf(subscription string) (ids, states []string) {
	var list struct {
		Items []struct{ ID, Action, Status string }
	}
	w.c.Get("/v1/orders?subscription="+subscription, &list)
	for _, o := range list.Items {
		if o.Action == "terminate" {
			ids, states = append(ids, o.ID), append(states, o.Status)
		}
	}
	return ids, states
}

func (w *feeWorld) wantEnded(account, balance string) {
	w.t.Helper()
	var sub struct{ Terminated bool }
	w.c.Get("/v1/subscriptions/tv-"+account, &sub)
	_, states := w.endsOf("tv-" + account)
	w.want("the add-on of "+account, fmt.Sprint(sub.Terminated, states), "true [executed]")
	w.want("the balance of "+account, w.overview(account).Accounts[0].Balance, balance)
}

//meridian:deep
func TestWhatDependsOnAPlanFollowsIt(t *testing.T) {
	w := startFees(t)
	w.c.Post("/v1/offerings", addOnPlans, nil)
	for _, step := range []func(*feeWorld){addOnEndsWithAChange, addOnEndsWithATermination, addOnPauses,
		cheaperPlanWaits, addOnEndsAtLevelSeven} {
		step(w)
	}
}

func addOnEndsWithAChange(w *feeWorld) {
	w.withTV("ann")
	var p care.OrderPreview
	w.c.Get("/v1/subscriptions/line-ann/order-preview?offering=other", &p)
	w.want("the add-ons", p.AddOns, "[{tv-ann tv-ann Television -4.00  }]")
	w.want("15.00 are paid by 1.00 and refunds of 10.00 and 4.00", fmt.Sprint(p.Short, " ", p.Left), "false 0.00")
	w.contains(w.c.SubmitPage(w.c.User("clerk", access.Agent),
		"/console/customers/ann/change-plan?service=line-ann", "offering", "other").Text(),
		"The add-on Television ends too.", "Television · Refund for unused days", "−4.00")
	var placed struct{ Warnings []string }
	w.c.Post("/v1/orders", object{"id": "change-ann", "subscription": "line-ann", "action": "change_offering",
		"offering": "other"}, &placed)
	w.contains(fmt.Sprint(placed.Warnings), "the add-on Television (subscription tv-ann) ends with this plan: 4.00 EUR is refunded")
	w.execute("change-ann")
	w.wantEnded("ann", "0.00")
	w.want("why", w.explained("ann"), "[10.00 5.00 4.00 10.00 15.00]")
}

func addOnEndsWithATermination(w *feeWorld) {
	w.withTV("bob")
	request := object{"process": "termination", "subscription": "line-bob", "reason": "moving"}
	var p changes.Preview
	w.c.Post("/v1/service-changes/preview", request, &p)
	last := p.Termination.Services[len(p.Termination.Services)-1]
	w.want("the preview", []any{last.Plan, last.AddOn, last.Change, p.Termination.Final, p.Termination.Refund},
		"[Television true 4.00 true 13.00]")
	var made changes.Change
	w.c.Post("/v1/service-changes", request, &made)
	ids, _ := w.endsOf("line-bob")
	w.execute(ids[0])
	w.wantEnded("bob", "13.00")
	var t termination.Details
	w.c.Get("/v1/terminations/"+made.Termination, &t)
	w.want("the services, and the final invoice", fmt.Sprint(len(t.Services), t.Final), "2 true")
}

func addOnPauses(w *feeWorld) {
	w.passTo(w.now().Add(2 * time.Hour)) // a watermark states the region's feature level
	w.withTV("eve")
	day := func(n int) string { return w.now().AddDate(0, 0, n).Format(time.DateOnly) }
	w.contains(w.body("/v1/subscriptions/line-eve/pause-preview?until="+day(3)),
		`"add_ons":[{"subscription":"tv-eve","plan":"Television","at_start":"0.00","at_end":"-3.00"}]`)
	w.contains(portaltest.New(w.t, w.c).SignIn("eve").SubmitPage("/my/services/line-eve/pause", "from", day(1),
		"until", day(3)).Text(),
		"The add-on Television is paused too.", "Television · Refund for unused days", "−2.00")
	var pause struct{ ID string }
	w.c.Post("/v1/subscriptions/line-eve/pauses", object{"until": day(3)}, &pause)
	w.execute(pause.ID)
	w.want("the balance", w.overview("eve").Accounts[0].Balance, "1.00")
	w.contains(w.c.Page(w.c.User("agent", access.Agent), "/console/customers/eve").Text(),
		"the plan that this add-on requires is paused.")
}

// The year costs 2.00 a day and is not refunded. The line costs 744.00 a year, and the plan daily 365.00.
func cheaperPlanWaits(w *feeWorld) {
	w.open("kim", "500")
	w.subscribe("kim", "year")
	end := w.newYear.Add(-15 * time.Minute)
	for _, c := range []struct {
		offering, date string
		at             time.Time
	}{{"daily", "", end}, {"daily", changes.PeriodEnd, end}, {"daily", changes.Now, time.Time{}}, {"line", "", time.Time{}}} {
		var p changes.Preview
		w.c.Post("/v1/service-changes/preview", object{"process": "plan_change", "subscription": "line-kim",
			"offering": c.offering, "date": c.date}, &p)
		w.want(c.offering+" on "+c.date, fmt.Sprint(p.At, p.Waits), fmt.Sprint(c.at, c.date == "" && !c.at.IsZero()))
	}
	clerk, page := w.c.User("desk", access.Agent), "/console/customers/kim/change-plan?service=line-kim"
	w.contains(w.c.SubmitPage(clerk, page, "offering", "daily").Text(), "waits for the period's end", "Schedule for")
	w.contains(w.c.SubmitPage(clerk, page, "offering", "daily", "now", "true").Text(), "Change to Daily")
	kim := portaltest.New(w.t, w.c).SignIn("kim")
	w.contains(kim.Page("/my/services/line-kim/plan?offering=daily").Text(), "you keep your present plan until it ends")
	var order struct {
		StartsAt time.Time `json:"starts_at"`
	}
	kim.Post("/my/api/services/line-kim/plan", object{"offering": "daily"}, &order)
	w.want("the change in self-care", order.StartsAt.UTC(), end.String())
}

func addOnEndsAtLevelSeven(w *feeWorld) {
	w.withTV("lee")
	w.state.Level = command.LevelAddOns - 1
	w.c.Post("/v1/orders", object{"id": "end-lee", "subscription": "line-lee", "action": "terminate"}, nil)
	w.execute("end-lee")
	ids, states := w.endsOf("tv-lee")
	if w.want("the centre's order", states, "[open]"); len(ids) == 1 {
		w.execute(ids[0])
		w.wantEnded("lee", "13.00")
	}
}
