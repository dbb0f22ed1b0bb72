package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	forecasts = "/v1/plan-forecasts"
	exitDays  = 30
)

func (s *service) yearlyOn(d day) (sum amount) {
	for _, f := range s.feesOn(d) {
		sum += f.yearly()
	}
	return sum
}

// priceHasRisen reports whether a recent version costs more. All versions are published before any contract.
func (s *service) priceHasRisen(today day) bool {
	return slices.ContainsFunc(s.plan.versions[1:], func(v version) bool {
		recent := v.from.start() > s.planSince && v.from <= today && today <= v.from+exitDays
		return recent && s.yearlyOn(v.from) > s.yearlyOn(v.from-1)
	})
}

func (s *service) waiveAfter(rise day) {
	for i := range s.terms {
		s.terms[i].waivedThrough = max(s.terms[i].waivedThrough, rise+exitDays)
	}
}

// withdraw cancels the change that waits, and its waiver.
func (s *service) withdraw() {
	for i := range min(len(s.terms), len(s.waiting.terms)) {
		s.terms[i].waivedThrough = s.waiting.terms[i].waivedThrough
	}
	s.waiting = nil
}

type planForecast struct {
	ID             string
	Ready, Stopped bool
	States         map[string]int
	All            struct{ Change, Discount amount }
	Empty          []string `json:"empty_plans"`
	Results        []struct{ Compared, Equal int }
}

type forecastRow struct {
	Subscription, Target, State, Reason string
	Note                                string
	At                                  time.Time
	Old                                 amount `json:"old_bill"`
	New                                 amount `json:"new_bill"`
	Discount, Expected, Invoiced        amount
	InvoiceTo                           string `json:"invoice_to"`
}

// forecast posts terms to a route, and waits for the forecast.
func (c *client) forecast(route string, terms object) (f planForecast) {
	terms["name"] = "One catalog"
	c.post(route, terms, &f)
	for deadline := time.Now().Add(patience); c.err == nil && !f.Ready; time.Sleep(50 * time.Millisecond) {
		if c.get(forecasts+"/"+f.ID, &f); f.Stopped || time.Now().After(deadline) {
			var failed any
			c.get("/v1/jobs?kind=mass.forecast&limit=1", &failed)
			c.err = fmt.Errorf("the forecast has stopped: %v", failed)
		}
	}
	return f
}

func (c *client) forecastRows(id string) map[string]forecastRow {
	rows := map[string]forecastRow{}
	for after, more := "", true; more; more = after != "" {
		var page struct {
			Items []forecastRow
			Next  string
		}
		c.get(forecasts+"/"+id+"/rows?limit=500&after="+after, &page)
		for _, r := range page.Items {
			rows[r.Subscription] = r
		}
		after = page.Next
	}
	return rows
}

// wave starts one, unless all its rows are skipped, and waits until its rows are scheduled.
func (c *client) wave(forecast string, services int) (m massChange) {
	c.post(forecasts+"/"+forecast+"/waves", object{"services": services}, &m)
	if c.awaitMass(&m, func() bool { return m.State != "previewing" }); m.Rows["ready"] > 0 {
		c.post("/v1/mass-changes/"+m.ID+"/start", object{}, nil)
		c.awaitMass(&m, func() bool { return m.Rows["ready"]+m.Rows["held"] == 0 })
	}
	return m
}

// retirePlan moves the service by a wave, in which all others stay. Like changeLater, it keeps to the ends of months.
func retirePlan(t *turn) string {
	s := t.service
	if !t.changeable() || s.pause != nil || len(t.services) > 1 || len(s.plan.versions) > 1 ||
		!slices.Contains(t.plans(), s.plan) {
		return ""
	}
	if !s.renewsOnAFirst() {
		return ""
	}
	p := pick(t, t.plans(), func(p *plan) bool { return s.canTakeLater(p) && len(p.versions) == 1 })
	terms := object{"plans": []string{s.plan.id()}, "targets": []string{p.id()}, "notice_days": 1,
		"day": (t.today + 1).String()}
	f := t.forecast(forecasts, terms)
	for id := range t.forecastRows(f.ID) {
		t.try(forecasts+"/"+f.ID+"/overrule", object{"subscription": id, "stay": true}, nil)
	}
	t.post(forecasts+"/"+f.ID+"/overrule", object{"subscription": s.id, "target": p.id()}, nil)
	if t.err != nil && strings.Contains(t.err.Error(), "the credit limit does not cover") {
		t.err = nil
		return "try to retire the plan"
	}
	row, at := t.forecastRows(f.ID)[s.id], s.fees[0].due()
	t.same("the time of the move", instantOf(row.At), at)
	m := t.wave(f.ID, 0)
	terms["plans"] = []string{unsoldPlan(s.plan.currency).id()} // so that the real one stays on sale when it is empty
	t.forecast(forecasts+"/"+f.ID, terms)
	var outlook struct{ Scheduled []struct{ Order string } }
	if t.get("/v1/customers/"+t.id+"/service-changes", &outlook); len(outlook.Scheduled) == 0 {
		t.same(fmt.Sprint("the moves of a wave with the notes ", m.Notes), len(outlook.Scheduled), 1)
		return "try to retire the plan"
	}
	s.waiting = &waitingChange{order: outlook.Scheduled[0].Order, plan: p, at: at - 15, imposed: true,
		terms: slices.Clone(s.terms)}
	if row.New > row.Old {
		s.waiveAfter(at.day())
	}
	return "retire the plan for " + p.name
}

func unsoldPlan(c currency) *plan { return newPlan("unsold", c, plans(c)[0].feesOn(0)...) }
