package extract

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/internal/takeover/pack"
)

// This file follows internet_sheduler in ABillS's Internet/Periodic.pm. The action of a plan change is SERVICE:PLAN, or
// with the module Dv only the plan.

// abillsPlanChange is a row of shedule that changes a service's plan.
type abillsPlanChange struct {
	pack.Origin
	account, text string
	plan          *abillsPlan
	day           time.Time
	used          bool
}

func (a *abills) leaveOutChange(c *abillsPlanChange) {
	a.leaveOut(c.Origin, c.account, 0, "the scheduled change of %s must be made again", c.text)
}

// readSchedule keeps each service's first plan change, and lists all other scheduled changes as left out.
func (a *abills) readSchedule() {
	a.planChanges = map[string]*abillsPlanChange{}
	for r := range a.optional("shedule", "id uid type | module action y m d") {
		date := r.raw("y") + "-" + r.raw("m") + "-" + r.raw("d")
		c := &abillsPlanChange{Origin: r.origin(), account: a.user(r).account}
		c.text = fmt.Sprintf("%s to %.40q on %s", r.text("type"), r.text("action"), date)
		service, plan, _ := strings.Cut(r.raw("action"), ":")
		if a.old {
			service, plan = r.raw("uid"), r.raw("action")
		}
		day, err := time.ParseInLocation("2006-1-2", date, a.zone) // a star stands for every year, month or day
		c.plan, c.day = a.plans[plan], day
		internet := slices.Contains([]string{"", "Internet", "Dv"}, r.raw("module"))
		switch earlier := a.planChanges[service]; {
		case err != nil, r.raw("type") != "tp", !internet, c.plan == nil, day.Before(a.midnight(a.At)):
			a.leaveOutChange(c)
		case earlier == nil:
			a.planChanges[service] = c
		case earlier.day.After(day):
			a.leaveOutChange(earlier)
			a.planChanges[service] = c
		default:
			a.leaveOutChange(c)
		}
	}
}

func (a *abills) setNextPlan(v *abillsService) {
	if c := a.planChanges[v.ID]; c != nil && c.account == v.Account {
		v.NextPlan, v.NextPlanAt, c.used = c.plan.ID, c.day, true
	}
}

// priceNextPlan lets a service's forecast pay the next plan's price from its day on.
func (a *abills) priceNextPlan(v *abillsService, fee *renewal) {
	if v.NextPlan == "" {
		return
	}
	next := v.Subscription
	next.Price = nil
	fee.fullPrice, fee.fullFrom = next.OldPrice(a.planChanges[v.ID].plan.Plan, v.NextPlanAt, a.Currency), v.NextPlanAt
}

func (a *abills) listUnusedPlanChanges() {
	for _, service := range slices.Sorted(maps.Keys(a.planChanges)) {
		if c := a.planChanges[service]; !c.used {
			a.leaveOutChange(c)
		}
	}
}
